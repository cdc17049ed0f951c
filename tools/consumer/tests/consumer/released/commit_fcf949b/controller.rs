//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_controller::LogFormat as _;
use ashlar_controller::LogFormat::{Json as _, Text as _};
use ashlar_controller::OperatorArgs as _;
use ashlar_controller::run as _;

// ashlar_controller::LogFormat
const _: () = {
    fn variants(value: &ashlar_controller::LogFormat) {
        match value {
            ashlar_controller::LogFormat::Json => {}
            ashlar_controller::LogFormat::Text => {}
            _ => {}
        }
    }
};

// ashlar_controller::OperatorArgs
const _: () = {
    fn fields(value: ashlar_controller::OperatorArgs) {
        let _ = &value.namespaces;
        let _ = &value.operator_namespace;
        let _ = &value.key_secret;
        let _ = &value.mirrors;
        let _ = &value.cache_dir;
        let _ = &value.work_dir;
        let _ = &value.writable;
        let _ = &value.concurrency_plan;
        let _ = &value.concurrency_apply;
        let _ = &value.provider_grace;
        let _ = &value.concurrency_fetch;
        let _ = &value.sources;
        let _ = &value.sources.allow_cross_namespace_refs;
        let _ = &value.sources.permit_networks;
        let _ = &value.sources.source_cache_dir;
        let _ = &value.sources.source_cache_mib;
        let _ = &value.sources.source_package_mib;
        let _ = &value.sources.source_unpacked_mib;
        let _ = &value.sources.source_files;
        let _ = &value.sources.source_git_mib;
        let _ = &value.sources.source_timeout;
        let _ = &value.sidecars;
        let _ = &value.processes;
        let _ = &value.processes.provider_uid;
        let _ = &value.processes.provider_memory_mib;
        let _ = &value.processes.provider_open_files;
        let _ = &value.processes.provider_file_mib;
        let _ = &value.processes.provider_processes;
        let _ = &value.processes.provider_cgroup_mib;
        let _ = &value.processes.provider_cgroup_millicores;
        let _ = &value.processes.provider_cgroup_tasks;
        let _ = &value.warm;
        let _ = &value.warm.warm_idle;
        let _ = &value.warm.warm_age;
        let _ = &value.warm.warm_mib;
        let _ = &value.warm.warm_provider_mib;
        let _ = &value.warm.warm_per_workspace;
        let _ = &value.warm.warm_count;
        let _ = &value.metrics_address;
        let _ = &value.providers;
        let _ = &value.providers.provider_installation;
        let _ = &value.providers.provider_secret_dir;
        let _ = &value.providers.provider_cache_mib;
        let _ = &value.providers.provider_package_mib;
        let _ = &value.providers.provider_unpacked_mib;
        let _ = &value.providers.provider_timeout;
        let _ = &value.replica_id;
        let _ = &value.log_format;
        let _ = &value.require_fence;
        let _ = &value.allow_local_exec;
    }
};
