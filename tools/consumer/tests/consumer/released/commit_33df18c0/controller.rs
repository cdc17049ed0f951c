//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_controller::EvaluationArgs as _;
use ashlar_controller::JobMode as _;
use ashlar_controller::JobMode::{Default as _, Disabled as _, Optional as _, Required as _};
use ashlar_controller::LogFormat as _;
use ashlar_controller::LogFormat::{Json as _, Text as _};
use ashlar_controller::OperatorArgs as _;
use ashlar_controller::Preview as _;
use ashlar_controller::PreviewError as _;
use ashlar_controller::PreviewError::{Invalid as _, Unresolved as _};
use ashlar_controller::ServiceAccountMode as _;
use ashlar_controller::ServiceAccountMode::{Disabled as _, Optional as _, Required as _};
use ashlar_controller::StateUsers as _;
use ashlar_controller::StopOperatorArgs as _;
use ashlar_controller::run as _;
use ashlar_controller::run_job as _;
use ashlar_controller::state_slot as _;
use ashlar_controller::stop_operator as _;

// ashlar_controller::EvaluationArgs
const _: () = {
    fn fields(value: ashlar_controller::EvaluationArgs) {
        let _: *const Option<u32> = &value.max_instances;
        let _: *const Option<u32> = &value.max_planned_mib;
        let _: *const Option<u32> = &value.max_evaluation_mib;
        let _: *const Option<u32> = &value.max_value_depth;
        let _: *const Option<u32> = &value.max_evaluation_seconds;
    }
    fn call_settings(a0: &ashlar_controller::EvaluationArgs) -> ashlar_runner::EvaluationSettings {
        <ashlar_controller::EvaluationArgs>::settings(a0)
    }
    fn traits_0(
        value: ashlar_controller::EvaluationArgs,
    ) -> impl Send + Sync + Unpin + clap::FromArgMatches + clap::Args + Clone + std::fmt::Debug + Default
    {
        value
    }
};

// ashlar_controller::JobMode
const _: () = {
    fn variants(value: &ashlar_controller::JobMode) {
        match value {
            ashlar_controller::JobMode::Disabled => {}
            ashlar_controller::JobMode::Optional => {}
            ashlar_controller::JobMode::Default => {}
            ashlar_controller::JobMode::Required => {}
            _ => {}
        }
    }
    fn traits_0(
        value: ashlar_controller::JobMode,
    ) -> impl Send + Sync + Unpin + clap::ValueEnum + Clone + Copy + std::fmt::Debug + Default + PartialEq + Eq
    {
        value
    }
};

// ashlar_controller::LogFormat
const _: () = {
    fn variants(value: &ashlar_controller::LogFormat) {
        match value {
            ashlar_controller::LogFormat::Json => {}
            ashlar_controller::LogFormat::Text => {}
            _ => {}
        }
    }
    fn traits_0(
        value: ashlar_controller::LogFormat,
    ) -> impl Send + Sync + Unpin + clap::ValueEnum + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_controller::OperatorArgs
const _: () = {
    fn fields(value: ashlar_controller::OperatorArgs) {
        let _: *const Vec<String> = &value.namespaces;
        let _: *const String = &value.operator_namespace;
        let _: *const String = &value.key_secret;
        let _: *const Vec<std::path::PathBuf> = &value.mirrors;
        let _: *const std::path::PathBuf = &value.cache_dir;
        let _: *const std::path::PathBuf = &value.work_dir;
        let _: *const Vec<std::path::PathBuf> = &value.writable;
        let _: *const u16 = &value.concurrency_plan;
        let _: *const Option<u16> = &value.concurrency_check;
        let _: *const u16 = &value.concurrency_apply;
        let _: *const u16 = &value.concurrency_preview;
        let _: *const u32 = &value.provider_grace;
        let _: *const u16 = &value.concurrency_fetch;
        // Only the name is checked, because `SourceArgs` is not exported.
        let _ = &value.sources;
        let _: *const bool = &value.sources.allow_cross_namespace_refs;
        let _: *const Vec<ipnet::IpNet> = &value.sources.permit_networks;
        let _: *const ashlar_sources::PublicRegistry = &value.sources.public_registry;
        let _: *const Option<std::path::PathBuf> = &value.sources.source_cache_dir;
        let _: *const u32 = &value.sources.source_cache_mib;
        let _: *const u32 = &value.sources.source_package_mib;
        let _: *const u32 = &value.sources.source_unpacked_mib;
        let _: *const u32 = &value.sources.source_files;
        let _: *const u32 = &value.sources.source_git_mib;
        let _: *const u32 = &value.sources.source_timeout;
        let _: *const String = &value.sidecars;
        // Only the name is checked, because `ProcessArgs` is not exported.
        let _ = &value.processes;
        let _: *const u32 = &value.processes.provider_uid;
        let _: *const u32 = &value.processes.provider_memory_mib;
        let _: *const u32 = &value.processes.provider_open_files;
        let _: *const u32 = &value.processes.provider_file_mib;
        let _: *const u32 = &value.processes.plan_files_mib;
        let _: *const u32 = &value.processes.provider_processes;
        let _: *const u32 = &value.processes.provider_cgroup_mib;
        let _: *const u32 = &value.processes.provider_cgroup_millicores;
        let _: *const u32 = &value.processes.provider_cgroup_tasks;
        let _: *const ashlar_controller::EvaluationArgs = &value.evaluation;
        // Only the name is checked, because `WarmArgs` is not exported.
        let _ = &value.warm;
        let _: *const u32 = &value.warm.warm_idle;
        let _: *const u32 = &value.warm.warm_age;
        let _: *const u32 = &value.warm.warm_mib;
        let _: *const u32 = &value.warm.warm_provider_mib;
        let _: *const u16 = &value.warm.warm_per_workspace;
        let _: *const u16 = &value.warm.warm_count;
        let _: *const bool = &value.warm.warm_share_for_checks;
        let _: *const Option<std::net::SocketAddr> = &value.metrics_address;
        let _: *const Option<String> = &value.otlp_endpoint;
        let _: *const Option<String> = &value.events_address;
        let _: *const Option<std::net::SocketAddr> = &value.health_address;
        let _: *const Option<std::net::SocketAddr> = &value.webhook_address;
        let _: *const Option<ashlar_api::ConsoleUrl> = &value.console_url;
        let _: *const bool = &value.previews_require_identity;
        let _: *const bool = &value.previews_require_jobs;
        // Only the name is checked, because `ProviderArgs` is not exported.
        let _ = &value.providers;
        let _: *const Option<String> = &value.providers.provider_installation;
        let _: *const bool = &value.providers.provider_downloads;
        let _: *const bool = &value.providers.require_provider_signatures;
        let _: *const Option<std::path::PathBuf> = &value.providers.provider_secret_dir;
        let _: *const u32 = &value.providers.provider_cache_mib;
        let _: *const u32 = &value.providers.provider_package_mib;
        let _: *const u32 = &value.providers.provider_unpacked_mib;
        let _: *const u32 = &value.providers.provider_timeout;
        let _: *const Option<String> = &value.replica_id;
        let _: *const ashlar_controller::LogFormat = &value.log_format;
        let _: *const bool = &value.require_fence;
        let _: *const bool = &value.allow_local_exec;
        let _: *const Vec<ashlar_install::Pattern> = &value.allowed_providers;
        // Only the name is checked, because `ApprovalArgs` is not exported.
        let _ = &value.approvals;
        let _: *const String = &value.approvals.admission_policy;
        let _: *const bool = &value.approvals.require_policy_access;
        let _: *const bool = &value.approvals.restricted_spec;
        let _: *const Vec<String> = &value.approvals.automation_users;
        let _: *const Option<String> = &value.watch_label_selector;
        let _: *const Option<u32> = &value.shutdown_grace;
        let _: *const ashlar_controller::ServiceAccountMode = &value.service_accounts;
        let _: *const Vec<String> = &value.service_account_names;
        let _: *const bool = &value.protect_namespaces;
        let _: *const Option<String> = &value.rescue_binding;
        let _: *const Option<String> = &value.namespace_annotation_prefix;
        // Only the name is checked, because `JobArgs` is not exported.
        let _ = &value.jobs;
        let _: *const ashlar_controller::JobMode = &value.jobs.jobs;
        let _: *const Option<String> = &value.jobs.job_template;
        let _: *const Vec<String> = &value.jobs.job_allowed_images;
        let _: *const Option<std::path::PathBuf> = &value.jobs.job_ca_file;
        let _: *const bool = &value.jobs.job_share_provider_secret;
        let _: *const Option<std::net::SocketAddr> = &value.jobs.job_provider_cache_address;
        let _: *const Option<String> = &value.jobs.job_provider_cache_host;
    }
    fn traits_0(
        value: ashlar_controller::OperatorArgs,
    ) -> impl Send + Sync + Unpin + clap::FromArgMatches + clap::Args + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_controller::Preview
const _: () = {
    fn call_new(
        a0: &ashlar_api::Workspace,
        a1: &[k8s_openapi::api::core::v1::ConfigMap],
        a2: &[k8s_openapi::api::core::v1::Secret],
    ) -> Result<ashlar_controller::Preview, ashlar_controller::PreviewError> {
        <ashlar_controller::Preview>::new(a0, a1, a2)
    }
    fn call_files<'this>(
        a0: &'this ashlar_controller::Preview,
    ) -> Option<&'this std::collections::BTreeMap<String, std::sync::Arc<[u8]>>> {
        <ashlar_controller::Preview>::files(a0)
    }
    fn call_env(a0: &ashlar_controller::Preview) -> Vec<(std::ffi::OsString, std::ffi::OsString)> {
        <ashlar_controller::Preview>::env(a0)
    }
    fn call_public_env(a0: &ashlar_controller::Preview) -> Vec<String> {
        <ashlar_controller::Preview>::public_env(a0)
    }
    fn call_options<'this>(a0: &'this ashlar_controller::Preview) -> &'this ashlar_plan::Options {
        <ashlar_controller::Preview>::options(a0)
    }
    fn call_variables(
        a0: &ashlar_controller::Preview,
        a1: &std::path::Path,
    ) -> Result<std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input>, ashlar_diag::Diags>
    {
        <ashlar_controller::Preview>::variables(a0, a1)
    }
    fn call_suggest_variable_files(
        a0: &ashlar_controller::Preview,
        a1: &std::path::Path,
        a2: &mut ashlar_diag::Diags,
    ) {
        <ashlar_controller::Preview>::suggest_variable_files(a0, a1, a2)
    }
    fn call_redact(a0: &ashlar_controller::Preview, a1: &str) -> String {
        <ashlar_controller::Preview>::redact(a0, a1)
    }
    fn traits_0(value: ashlar_controller::Preview) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_controller::PreviewError
const _: () = {
    fn variants(value: &ashlar_controller::PreviewError) {
        match value {
            ashlar_controller::PreviewError::Unresolved(f_0) => {
                let _: *const Vec<String> = f_0;
            }
            ashlar_controller::PreviewError::Invalid(f_0) => {
                let _: *const String = f_0;
            }
        }
    }
    fn traits_0(value: ashlar_controller::PreviewError) -> impl Send + Sync + Unpin + std::fmt::Debug {
        value
    }
};

// ashlar_controller::ServiceAccountMode
const _: () = {
    fn variants(value: &ashlar_controller::ServiceAccountMode) {
        match value {
            ashlar_controller::ServiceAccountMode::Disabled => {}
            ashlar_controller::ServiceAccountMode::Optional => {}
            ashlar_controller::ServiceAccountMode::Required => {}
            _ => {}
        }
    }
    fn traits_0(
        value: ashlar_controller::ServiceAccountMode,
    ) -> impl Send + Sync + Unpin + clap::ValueEnum + Clone + Copy + std::fmt::Debug + Default + PartialEq + Eq
    {
        value
    }
};

// ashlar_controller::StateUsers
const _: () = {
    async fn call_load(
        a0: &mut ashlar_controller::StateUsers,
        a1: &kube::Client,
        a2: &str,
    ) -> kube::Result<()> {
        <ashlar_controller::StateUsers>::load(a0, a1, a2).await
    }
    async fn call_retained(
        a0: &kube::Client,
        a1: Vec<ashlar_store::kube::StateEntry>,
    ) -> kube::Result<Vec<ashlar_store::kube::StateEntry>> {
        <ashlar_controller::StateUsers>::retained(a0, a1).await
    }
    fn call_naming<'this>(
        a0: &'this ashlar_controller::StateUsers,
        a1: &ashlar_store::kube::Slot,
    ) -> Vec<&'this str> {
        <ashlar_controller::StateUsers>::naming(a0, a1)
    }
    fn call_user_of(
        a0: &ashlar_controller::StateUsers,
        a1: &ashlar_store::kube::StateEntry,
    ) -> Option<String> {
        <ashlar_controller::StateUsers>::user_of(a0, a1)
    }
    fn traits_0(value: ashlar_controller::StateUsers) -> impl Send + Sync + Unpin + Default {
        value
    }
};

// ashlar_controller::StopOperatorArgs
const _: () = {
    fn fields(value: ashlar_controller::StopOperatorArgs) {
        let _: *const String = &value.namespace;
        let _: *const String = &value.deployment;
        let _: *const String = &value.selector;
    }
    fn traits_0(
        value: ashlar_controller::StopOperatorArgs,
    ) -> impl Send + Sync + Unpin + clap::FromArgMatches + clap::Args + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_controller::run
const _: () = {
    async fn call_run(a0: ashlar_controller::OperatorArgs) -> anyhow::Result<()> {
        ashlar_controller::run(a0).await
    }
};

// ashlar_controller::run_job
const _: () = {
    async fn call_run_job(a0: ashlar_controller::OperatorArgs) -> anyhow::Result<()> {
        ashlar_controller::run_job(a0).await
    }
};

// ashlar_controller::state_slot
const _: () = {
    fn call_state_slot(a0: &ashlar_api::Workspace) -> Result<ashlar_store::kube::Slot, ashlar_diag::Diags> {
        ashlar_controller::state_slot(a0)
    }
};

// ashlar_controller::stop_operator
const _: () = {
    async fn call_stop_operator(a0: ashlar_controller::StopOperatorArgs) -> anyhow::Result<()> {
        ashlar_controller::stop_operator(a0).await
    }
};
