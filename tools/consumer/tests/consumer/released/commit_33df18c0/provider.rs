//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_provider::Anchor as _;
use ashlar_provider::Binary as _;
use ashlar_provider::BlockType as _;
use ashlar_provider::BlockType::{
    Action as _, Data as _, Ephemeral as _, List as _, Provider as _, Resource as _,
};
use ashlar_provider::Bounds as _;
use ashlar_provider::Builtin as _;
use ashlar_provider::CgroupLimits as _;
use ashlar_provider::DEFAULT_KUBECONFIG as _;
use ashlar_provider::Ended as _;
use ashlar_provider::Ended::{
    Age as _, ApplyError as _, Count as _, Crashed as _, Failed as _, Idle as _, Memory as _, Shutdown as _,
    Stopped as _, Tenant as _, Unkept as _,
};
use ashlar_provider::Ending as _;
use ashlar_provider::Ending::{Exited as _, Stopped as _};
use ashlar_provider::Environment as _;
use ashlar_provider::Environment::{Inherited as _, Only as _};
use ashlar_provider::Fence as _;
use ashlar_provider::Fence::{BestEffort as _, Off as _, Required as _};
use ashlar_provider::FileDigest as _;
use ashlar_provider::FilterError as _;
use ashlar_provider::FilterError::{Apply as _, Make as _};
use ashlar_provider::KeepAlive as _;
use ashlar_provider::LaunchError as _;
use ashlar_provider::LaunchError::{
    Bounds as _, Cgroup as _, Exec as _, Fence as _, Filter as _, Limit as _, NoLandlock as _, Orphan as _,
    Sandbox as _, Usage as _,
};
use ashlar_provider::LaunchOptions as _;
use ashlar_provider::Launcher as _;
use ashlar_provider::Listen as _;
use ashlar_provider::Listen::{Tcp as _, Unix as _};
use ashlar_provider::ListenAddress as _;
use ashlar_provider::ListenAddress::{Tcp as _, Unix as _};
use ashlar_provider::Listener as _;
use ashlar_provider::MemoryGate as _;
use ashlar_provider::PluginOptions as _;
use ashlar_provider::Plugins as _;
use ashlar_provider::PoolMetrics as _;
use ashlar_provider::PrivateInputs as _;
use ashlar_provider::ProcessLimits as _;
use ashlar_provider::Program as _;
use ashlar_provider::ProgramOutcome as _;
use ashlar_provider::ProgramOutcome::{Exited as _, Stopped as _};
use ashlar_provider::ProviderLog as _;
use ashlar_provider::ProviderLog::{Unredacted as _, Withheld as _};
use ashlar_provider::Purpose as _;
use ashlar_provider::Purpose::{Change as _, Check as _, SharedCheck as _};
use ashlar_provider::REATTACH as _;
use ashlar_provider::REATTACH_VARIABLE as _;
use ashlar_provider::Redactor as _;
use ashlar_provider::RelayOutcome as _;
use ashlar_provider::RelayOutcome::{Ended as _, Stopped as _};
use ashlar_provider::Sandbox as _;
use ashlar_provider::SandboxError as _;
use ashlar_provider::SandboxError::{NoLandlock as _, NoSeccomp as _, NoSignalScope as _};
use ashlar_provider::SandboxMode as _;
use ashlar_provider::SandboxMode::{BestEffort as _, Off as _, Required as _};
use ashlar_provider::SchemaCache as _;
use ashlar_provider::SecretListener as _;
use ashlar_provider::Served as _;
use ashlar_provider::Served::{Ended as _, Stopped as _};
use ashlar_provider::Sidecar as _;
use ashlar_provider::SidecarGuard as _;
use ashlar_provider::SidecarLocks as _;
use ashlar_provider::StopReason as _;
use ashlar_provider::StopReason::{
    Age as _, ApplyError as _, Count as _, Crashed as _, Failed as _, Idle as _, Memory as _, Shutdown as _,
    Stopped as _, Tenant as _, Unkept as _,
};
use ashlar_provider::Taken as _;
use ashlar_provider::Timeouts as _;
use ashlar_provider::Turns as _;
use ashlar_provider::UpstreamSchemas as _;
use ashlar_provider::UuidGenerator as _;
use ashlar_provider::Uuids as _;
use ashlar_provider::Validation as _;
use ashlar_provider::Validation::{
    Action as _, Data as _, Ephemeral as _, List as _, Provider as _, Resource as _,
};
use ashlar_provider::WarmCounts as _;
use ashlar_provider::WarmLimits as _;
use ashlar_provider::WarmPool as _;
use ashlar_provider::container_memory_limit as _;
use ashlar_provider::container_memory_percent as _;
use ashlar_provider::decode_backend as _;
use ashlar_provider::has_spare_memory as _;
use ashlar_provider::launch as _;
use ashlar_provider::launch::Fence as _;
use ashlar_provider::launch::Fence::{BestEffort as _, Off as _, Required as _};
use ashlar_provider::launch::LaunchError as _;
use ashlar_provider::launch::LaunchError::{
    Bounds as _, Cgroup as _, Exec as _, Fence as _, Filter as _, Limit as _, NoLandlock as _, Orphan as _,
    Sandbox as _, Usage as _,
};
use ashlar_provider::launch::SandboxMode as _;
use ashlar_provider::launch::SandboxMode::{BestEffort as _, Off as _, Required as _};
use ashlar_provider::launch::run as _;
use ashlar_provider::relay as _;
use ashlar_provider::relay_with_launcher as _;
use ashlar_provider::relay_with_log as _;

// ashlar_provider::Anchor
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::Anchor>) {
        let _: std::marker::PhantomData<std::sync::Arc<dyn std::any::Any + Send + Sync>> = value;
    }
};

// ashlar_provider::Binary
const _: () = {
    fn fields(value: ashlar_provider::Binary) {
        let _: *const std::path::PathBuf = &value.path;
        let _: *const Option<String> = &value.digest;
        let _ = ashlar_provider::Binary {
            path: value.path,
            digest: value.digest,
        };
    }
    fn traits_0(
        value: ashlar_provider::Binary,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + From<std::path::PathBuf> {
        value
    }
};

// ashlar_provider::BlockType
const _: () = {
    fn variants<'a>(value: &ashlar_provider::BlockType<'a>) {
        match value {
            ashlar_provider::BlockType::Provider => {}
            ashlar_provider::BlockType::Resource(f_0) => {
                let _: *const &'a str = f_0;
            }
            ashlar_provider::BlockType::Data(f_0) => {
                let _: *const &'a str = f_0;
            }
            ashlar_provider::BlockType::Ephemeral(f_0) => {
                let _: *const &'a str = f_0;
            }
            ashlar_provider::BlockType::List(f_0) => {
                let _: *const &'a str = f_0;
            }
            ashlar_provider::BlockType::Action(f_0) => {
                let _: *const &'a str = f_0;
            }
        }
    }
    fn traits_0<'a>(
        value: ashlar_provider::BlockType<'a>,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug {
        value
    }
};

// ashlar_provider::Bounds
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::Bounds>) {
        let _: std::marker::PhantomData<ashlar_provider::ProcessLimits> = value;
    }
};

// ashlar_provider::Builtin
const _: () = {
    fn call_new(
        a0: ashlar_provider::UuidGenerator,
        a1: std::sync::Arc<dyn ashlar_port::RemoteStateReader>,
    ) -> ashlar_provider::Builtin {
        <ashlar_provider::Builtin>::new(a0, a1)
    }
    fn call_with_dialect(
        a0: ashlar_provider::Builtin,
        a1: ashlar_value::Dialect,
    ) -> ashlar_provider::Builtin {
        <ashlar_provider::Builtin>::with_dialect(a0, a1)
    }
    fn call_provider_schema() -> std::sync::Arc<ashlar_value::schema::ProviderSchema> {
        <ashlar_provider::Builtin>::provider_schema()
    }
    fn traits_0(value: ashlar_provider::Builtin) -> impl Send + Sync + Unpin + ashlar_port::Provider {
        value
    }
};

// ashlar_provider::CgroupLimits
const _: () = {
    fn fields(value: ashlar_provider::CgroupLimits) {
        let _: *const Option<u64> = &value.memory;
        let _: *const Option<u64> = &value.millicores;
        let _: *const Option<u64> = &value.tasks;
        let _ = ashlar_provider::CgroupLimits {
            memory: value.memory,
            millicores: value.millicores,
            tasks: value.tasks,
        };
    }
    fn call_prepare(a0: &ashlar_provider::CgroupLimits) -> std::io::Result<()> {
        <ashlar_provider::CgroupLimits>::prepare(a0)
    }
    fn traits_0(
        value: ashlar_provider::CgroupLimits,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
};

// ashlar_provider::DEFAULT_KUBECONFIG
const _: () = {
    const _: &str = ashlar_provider::DEFAULT_KUBECONFIG;
};

// ashlar_provider::Ended
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::Ended>) {
        let _: std::marker::PhantomData<ashlar_provider::StopReason> = value;
    }
};

// ashlar_provider::Ending
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::Ending>) {
        let _: std::marker::PhantomData<ashlar_provider::ProgramOutcome> = value;
    }
};

// ashlar_provider::Environment
const _: () = {
    fn variants(value: &ashlar_provider::Environment) {
        match value {
            ashlar_provider::Environment::Inherited(f_0) => {
                let _: *const Vec<(std::ffi::OsString, std::ffi::OsString)> = f_0;
            }
            ashlar_provider::Environment::Only(f_0) => {
                let _: *const Vec<(std::ffi::OsString, std::ffi::OsString)> = f_0;
            }
        }
    }
    fn traits_0(value: ashlar_provider::Environment) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_provider::Fence
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::Fence>) {
        let _: std::marker::PhantomData<ashlar_provider::SandboxMode> = value;
    }
};

// ashlar_provider::FileDigest
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::FileDigest>) {
        let _: std::marker::PhantomData<
            std::sync::Arc<dyn Fn(&std::path::Path) -> std::io::Result<String> + Send + Sync>,
        > = value;
    }
};

// ashlar_provider::FilterError
const _: () = {
    fn variants(value: &ashlar_provider::FilterError) {
        match value {
            ashlar_provider::FilterError::Make(f_0) => {
                let _: *const seccompiler::BackendError = f_0;
            }
            ashlar_provider::FilterError::Apply(f_0) => {
                let _: *const seccompiler::Error = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_provider::FilterError,
    ) -> impl Send + Sync + Unpin + std::fmt::Debug + std::error::Error + std::fmt::Display {
        value
    }
};

// ashlar_provider::KeepAlive
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::KeepAlive>) {
        let _: std::marker::PhantomData<std::sync::Arc<dyn std::any::Any + Send + Sync>> = value;
    }
};

// ashlar_provider::LaunchError
const _: () = {
    fn variants(value: &ashlar_provider::LaunchError) {
        match value {
            ashlar_provider::LaunchError::Usage(f_0) => {
                let _: *const &'static str = f_0;
            }
            ashlar_provider::LaunchError::Orphan => {}
            ashlar_provider::LaunchError::Limit(f_0) => {
                let _: *const std::io::Error = f_0;
            }
            ashlar_provider::LaunchError::Bounds(f_0) => {
                let _: *const std::io::Error = f_0;
            }
            ashlar_provider::LaunchError::Cgroup(f_0) => {
                let _: *const std::io::Error = f_0;
            }
            ashlar_provider::LaunchError::Fence(f_0) => {
                let _: *const landlock::RulesetError = f_0;
            }
            ashlar_provider::LaunchError::Filter(f_0) => {
                let _: *const ashlar_provider::FilterError = f_0;
            }
            ashlar_provider::LaunchError::NoLandlock => {}
            ashlar_provider::LaunchError::Sandbox(f_0) => {
                let _: *const ashlar_provider::SandboxError = f_0;
            }
            ashlar_provider::LaunchError::Exec(f_0, f_1) => {
                let _: *const std::path::PathBuf = f_0;
                let _: *const std::io::Error = f_1;
            }
        }
    }
    fn traits_0(
        value: ashlar_provider::LaunchError,
    ) -> impl Send
    + Sync
    + Unpin
    + std::fmt::Debug
    + std::error::Error
    + std::fmt::Display
    + From<ashlar_provider::SandboxError> {
        value
    }
};

// ashlar_provider::LaunchOptions
const _: () = {
    fn fields(value: ashlar_provider::LaunchOptions) {
        let _: *const ashlar_provider::Launcher = &value.launcher;
        let _: *const ashlar_provider::SandboxMode = &value.fence;
        let _: *const ashlar_provider::ProcessLimits = &value.bounds;
        let _: *const ashlar_provider::Environment = &value.environment;
        let _: *const std::path::PathBuf = &value.working_folder;
        let _: *const std::path::PathBuf = &value.scratch;
        let _: *const Vec<std::path::PathBuf> = &value.readable;
        let _: *const Vec<std::path::PathBuf> = &value.writable;
        let _: *const ashlar_provider::Redactor = &value.redact;
        let _: *const std::time::Duration = &value.handshake;
        let _ = ashlar_provider::LaunchOptions {
            launcher: value.launcher,
            fence: value.fence,
            bounds: value.bounds,
            environment: value.environment,
            working_folder: value.working_folder,
            scratch: value.scratch,
            readable: value.readable,
            writable: value.writable,
            redact: value.redact,
            handshake: value.handshake,
        };
    }
    fn traits_0(value: ashlar_provider::LaunchOptions) -> impl Send + Sync + Unpin + Clone {
        value
    }
};

// ashlar_provider::Launcher
const _: () = {
    fn fields(value: ashlar_provider::Launcher) {
        let _: *const std::path::PathBuf = &value.program;
        let _: *const Vec<std::ffi::OsString> = &value.arguments;
        let _ = ashlar_provider::Launcher {
            program: value.program,
            arguments: value.arguments,
        };
    }
    fn traits_0(value: ashlar_provider::Launcher) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_provider::Listen
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::Listen>) {
        let _: std::marker::PhantomData<ashlar_provider::ListenAddress> = value;
    }
};

// ashlar_provider::ListenAddress
const _: () = {
    fn variants(value: &ashlar_provider::ListenAddress) {
        match value {
            ashlar_provider::ListenAddress::Unix(f_0) => {
                let _: *const std::path::PathBuf = f_0;
            }
            ashlar_provider::ListenAddress::Tcp(f_0) => {
                let _: *const std::net::SocketAddr = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_provider::ListenAddress,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + std::fmt::Display
    + std::str::FromStr<Err = String> {
        value
    }
};

// ashlar_provider::Listener
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::Listener>) {
        let _: std::marker::PhantomData<
            std::sync::Arc<dyn Fn(&ashlar_value::Value, &ashlar_value::Value) + Send + Sync>,
        > = value;
    }
};

// ashlar_provider::MemoryGate
const _: () = {
    fn call_for_cgroup(
        a0: std::path::PathBuf,
        a1: std::time::Duration,
    ) -> std::sync::Arc<ashlar_provider::MemoryGate> {
        <ashlar_provider::MemoryGate>::for_cgroup(a0, a1)
    }
    fn call_waiting(a0: &ashlar_provider::MemoryGate) -> usize {
        <ashlar_provider::MemoryGate>::waiting(a0)
    }
    fn traits_0(value: ashlar_provider::MemoryGate) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_provider::PluginOptions
const _: () = {
    fn fields(value: ashlar_provider::PluginOptions) {
        let _: *const ashlar_provider::LaunchOptions = &value.launch;
        let _: *const ashlar_provider::Timeouts = &value.timeouts;
        let _: *const String = &value.terraform_version;
        let _: *const ashlar_provider::SecretListener = &value.secrets;
        let _ = ashlar_provider::PluginOptions {
            launch: value.launch,
            timeouts: value.timeouts,
            terraform_version: value.terraform_version,
            secrets: value.secrets,
        };
    }
    fn traits_0(value: ashlar_provider::PluginOptions) -> impl Send + Sync + Unpin + Clone {
        value
    }
};

// ashlar_provider::Plugins
const _: () = {
    fn call_attached(
        a0: ashlar_provider::Plugins,
        a1: std::collections::BTreeMap<ashlar_addr::Provider, ashlar_provider::Sidecar>,
        a2: std::sync::Arc<ashlar_provider::SidecarLocks>,
    ) -> ashlar_provider::Plugins {
        <ashlar_provider::Plugins>::attached(a0, a1, a2)
    }
    fn call_kept_warm(
        a0: ashlar_provider::Plugins,
        a1: std::sync::Arc<ashlar_provider::WarmPool>,
        a2: std::sync::Arc<str>,
        a3: ashlar_provider::KeepAlive,
    ) -> ashlar_provider::Plugins {
        <ashlar_provider::Plugins>::kept_warm(a0, a1, a2, a3)
    }
    async fn call_give_back(
        a0: &ashlar_provider::Plugins,
        a1: &ashlar_addr::Provider,
        a2: std::sync::Arc<dyn ashlar_port::Provider>,
    ) {
        <ashlar_provider::Plugins>::give_back(a0, a1, a2).await
    }
    fn call_new(
        a0: std::collections::BTreeMap<ashlar_addr::Provider, ashlar_provider::Binary>,
        a1: ashlar_provider::PluginOptions,
        a2: std::sync::Arc<ashlar_provider::SchemaCache>,
        a3: std::sync::Arc<dyn ashlar_port::HostServices>,
        a4: std::sync::Arc<dyn ashlar_port::RemoteStateReader>,
    ) -> ashlar_provider::Plugins {
        <ashlar_provider::Plugins>::new(a0, a1, a2, a3, a4)
    }
    fn call_with_file_digest(
        a0: ashlar_provider::Plugins,
        a1: ashlar_provider::FileDigest,
    ) -> ashlar_provider::Plugins {
        <ashlar_provider::Plugins>::with_file_digest(a0, a1)
    }
    fn call_with_dialect(
        a0: ashlar_provider::Plugins,
        a1: ashlar_value::Dialect,
    ) -> ashlar_provider::Plugins {
        <ashlar_provider::Plugins>::with_dialect(a0, a1)
    }
    fn call_with_memory_gate(
        a0: ashlar_provider::Plugins,
        a1: std::sync::Arc<ashlar_provider::MemoryGate>,
    ) -> ashlar_provider::Plugins {
        <ashlar_provider::Plugins>::with_memory_gate(a0, a1)
    }
    fn call_with_private_inputs(
        a0: ashlar_provider::Plugins,
        a1: std::collections::BTreeMap<ashlar_addr::Provider, ashlar_provider::PrivateInputs>,
    ) -> ashlar_provider::Plugins {
        <ashlar_provider::Plugins>::with_private_inputs(a0, a1)
    }
    fn call_with_sidecars(
        a0: ashlar_provider::Plugins,
        a1: std::collections::BTreeMap<ashlar_addr::Provider, ashlar_provider::Sidecar>,
        a2: std::sync::Arc<ashlar_provider::SidecarLocks>,
    ) -> ashlar_provider::Plugins {
        <ashlar_provider::Plugins>::with_sidecars(a0, a1, a2)
    }
    fn call_with_purpose(
        a0: ashlar_provider::Plugins,
        a1: ashlar_provider::Purpose,
    ) -> ashlar_provider::Plugins {
        <ashlar_provider::Plugins>::with_purpose(a0, a1)
    }
    fn call_with_pool(
        a0: ashlar_provider::Plugins,
        a1: std::sync::Arc<ashlar_provider::WarmPool>,
        a2: std::sync::Arc<str>,
        a3: ashlar_provider::KeepAlive,
    ) -> ashlar_provider::Plugins {
        <ashlar_provider::Plugins>::with_pool(a0, a1, a2, a3)
    }
    async fn call_close(a0: &ashlar_provider::Plugins) {
        <ashlar_provider::Plugins>::close(a0).await
    }
    async fn call_release_unconfigured(
        a0: &ashlar_provider::Plugins,
        a1: &ashlar_addr::Provider,
        a2: std::sync::Arc<dyn ashlar_port::Provider>,
    ) {
        <ashlar_provider::Plugins>::release_unconfigured(a0, a1, a2).await
    }
    async fn call_validate(
        a0: &ashlar_provider::Plugins,
        a1: &ashlar_addr::Provider,
        a2: ashlar_provider::BlockType<'_>,
        a3: &ashlar_value::Value,
        a4: impl Future<Output = Result<std::sync::Arc<dyn ashlar_port::Provider>, ashlar_diag::Diags>>,
    ) -> Result<Vec<ashlar_port::ProviderDiag>, ashlar_diag::Diags> {
        <ashlar_provider::Plugins>::validate(a0, a1, a2, a3, a4).await
    }
    fn traits_0(value: ashlar_provider::Plugins) -> impl Send + Sync + Unpin + ashlar_port::Providers {
        value
    }
};

// ashlar_provider::PoolMetrics
const _: () = {
    fn call_all_started(a0: &ashlar_provider::PoolMetrics) -> u64 {
        <ashlar_provider::PoolMetrics>::all_started(a0)
    }
    fn call_all_reused(a0: &ashlar_provider::PoolMetrics) -> u64 {
        <ashlar_provider::PoolMetrics>::all_reused(a0)
    }
    fn call_all_ended(a0: &ashlar_provider::PoolMetrics, a1: ashlar_provider::StopReason) -> u64 {
        <ashlar_provider::PoolMetrics>::all_ended(a0, a1)
    }
    fn call_now(a0: &ashlar_provider::PoolMetrics) -> (usize, usize) {
        <ashlar_provider::PoolMetrics>::now(a0)
    }
    fn call_started_total(a0: &ashlar_provider::PoolMetrics) -> u64 {
        <ashlar_provider::PoolMetrics>::started_total(a0)
    }
    fn call_reused_total(a0: &ashlar_provider::PoolMetrics) -> u64 {
        <ashlar_provider::PoolMetrics>::reused_total(a0)
    }
    fn call_stopped_total(a0: &ashlar_provider::PoolMetrics, a1: ashlar_provider::StopReason) -> u64 {
        <ashlar_provider::PoolMetrics>::stopped_total(a0, a1)
    }
    fn call_idle_memory(a0: &ashlar_provider::PoolMetrics) -> u64 {
        <ashlar_provider::PoolMetrics>::idle_memory(a0)
    }
    fn call_process_counts(a0: &ashlar_provider::PoolMetrics) -> (usize, usize) {
        <ashlar_provider::PoolMetrics>::process_counts(a0)
    }
    fn call_encode_metrics(
        a0: &ashlar_provider::PoolMetrics,
        a1: &mut prometheus_client::encoding::DescriptorEncoder<'_>,
    ) -> std::fmt::Result {
        <ashlar_provider::PoolMetrics>::encode_metrics(a0, a1)
    }
    fn call_exposition(a0: &ashlar_provider::PoolMetrics) -> String {
        <ashlar_provider::PoolMetrics>::exposition(a0)
    }
    fn traits_0(value: ashlar_provider::PoolMetrics) -> impl Send + Sync + Unpin + std::fmt::Debug + Default {
        value
    }
};

// ashlar_provider::PrivateInputs
const _: () = {
    fn fields(value: ashlar_provider::PrivateInputs) {
        let _: *const Vec<(std::ffi::OsString, std::ffi::OsString)> = &value.env;
        let _: *const std::path::PathBuf = &value.directory;
        let _ = ashlar_provider::PrivateInputs {
            env: value.env,
            directory: value.directory,
        };
    }
    fn traits_0(value: ashlar_provider::PrivateInputs) -> impl Send + Sync + Unpin + Clone + Default {
        value
    }
};

// ashlar_provider::ProcessLimits
const _: () = {
    fn fields(value: ashlar_provider::ProcessLimits) {
        let _: *const Option<std::num::NonZeroU32> = &value.user;
        let _: *const Option<u64> = &value.memory;
        let _: *const Option<u64> = &value.open_files;
        let _: *const Option<u64> = &value.file_size;
        let _: *const Option<u64> = &value.processes;
        let _: *const ashlar_provider::CgroupLimits = &value.cgroup;
        let _ = ashlar_provider::ProcessLimits {
            user: value.user,
            memory: value.memory,
            open_files: value.open_files,
            file_size: value.file_size,
            processes: value.processes,
            cgroup: value.cgroup,
        };
    }
    fn traits_0(
        value: ashlar_provider::ProcessLimits,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
};

// ashlar_provider::Program
const _: () = {
    fn fields(value: ashlar_provider::Program) {
        let _: *const std::ffi::OsString = &value.binary;
        let _: *const Vec<std::ffi::OsString> = &value.arguments;
        let _: *const std::path::PathBuf = &value.folder;
        let _: *const Vec<(std::ffi::OsString, std::ffi::OsString)> = &value.variables;
        let _ = ashlar_provider::Program {
            binary: value.binary,
            arguments: value.arguments,
            folder: value.folder,
            variables: value.variables,
        };
    }
    async fn call_run(
        a0: &ashlar_provider::Program,
        a1: &ashlar_provider::LaunchOptions,
        a2: impl FnMut(&[u8]) + Send,
        a3: impl Future<Output = ()> + Send,
    ) -> std::io::Result<ashlar_provider::ProgramOutcome> {
        <ashlar_provider::Program>::run(a0, a1, a2, a3).await
    }
    fn traits_0(value: ashlar_provider::Program) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_provider::ProgramOutcome
const _: () = {
    fn variants(value: &ashlar_provider::ProgramOutcome) {
        match value {
            ashlar_provider::ProgramOutcome::Exited(f_0) => {
                let _: *const std::process::ExitStatus = f_0;
            }
            ashlar_provider::ProgramOutcome::Stopped => {}
        }
    }
    fn traits_0(
        value: ashlar_provider::ProgramOutcome,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_provider::ProviderLog
const _: () = {
    fn variants(value: &ashlar_provider::ProviderLog) {
        match value {
            ashlar_provider::ProviderLog::Withheld => {}
            ashlar_provider::ProviderLog::Unredacted => {}
        }
    }
    fn traits_0(
        value: ashlar_provider::ProviderLog,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_provider::Purpose
const _: () = {
    fn variants(value: &ashlar_provider::Purpose) {
        match value {
            ashlar_provider::Purpose::Change => {}
            ashlar_provider::Purpose::Check { inputs: f_inputs } => {
                let _: *const std::sync::Arc<str> = f_inputs;
            }
            ashlar_provider::Purpose::SharedCheck {
                directory: f_directory,
            } => {
                let _: *const std::sync::Arc<std::path::Path> = f_directory;
            }
            _ => {}
        }
    }
    fn traits_0(
        value: ashlar_provider::Purpose,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_provider::REATTACH
const _: () = {
    const _: &str = ashlar_provider::REATTACH;
};

// ashlar_provider::REATTACH_VARIABLE
const _: () = {
    const _: &str = ashlar_provider::REATTACH_VARIABLE;
};

// ashlar_provider::Redactor
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::Redactor>) {
        let _: std::marker::PhantomData<std::sync::Arc<dyn Fn(&str) -> String + Send + Sync>> = value;
    }
};

// ashlar_provider::RelayOutcome
const _: () = {
    fn variants(value: &ashlar_provider::RelayOutcome) {
        match value {
            ashlar_provider::RelayOutcome::Ended(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_provider::RelayOutcome::Stopped => {}
        }
    }
    fn traits_0(
        value: ashlar_provider::RelayOutcome,
    ) -> impl Send + Sync + Unpin + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_provider::Sandbox
const _: () = {
    fn call_probe() -> ashlar_provider::Sandbox {
        <ashlar_provider::Sandbox>::probe()
    }
    fn call_check_providers(a0: &ashlar_provider::Sandbox) -> Result<(), ashlar_provider::SandboxError> {
        <ashlar_provider::Sandbox>::check_providers(a0)
    }
    fn call_check_local_exec(a0: &ashlar_provider::Sandbox) -> Result<(), ashlar_provider::SandboxError> {
        <ashlar_provider::Sandbox>::check_local_exec(a0)
    }
    fn traits_0(
        value: ashlar_provider::Sandbox,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::fmt::Display {
        value
    }
};

// ashlar_provider::SandboxError
const _: () = {
    fn variants(value: &ashlar_provider::SandboxError) {
        match value {
            ashlar_provider::SandboxError::NoLandlock => {}
            ashlar_provider::SandboxError::NoSeccomp => {}
            ashlar_provider::SandboxError::NoSignalScope => {}
            _ => {}
        }
    }
    fn traits_0(
        value: ashlar_provider::SandboxError,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::error::Error + std::fmt::Display
    {
        value
    }
    fn traits_1(value: ashlar_provider::LaunchError) -> impl From<ashlar_provider::SandboxError> {
        value
    }
};

// ashlar_provider::SandboxMode
const _: () = {
    fn variants(value: &ashlar_provider::SandboxMode) {
        match value {
            ashlar_provider::SandboxMode::Off => {}
            ashlar_provider::SandboxMode::BestEffort => {}
            ashlar_provider::SandboxMode::Required => {}
        }
    }
    fn traits_0(
        value: ashlar_provider::SandboxMode,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
};

// ashlar_provider::SchemaCache
const _: () = {
    fn call_kept_in(a0: std::path::PathBuf) -> ashlar_provider::SchemaCache {
        <ashlar_provider::SchemaCache>::kept_in(a0)
    }
    fn call_with_directory(a0: std::path::PathBuf) -> ashlar_provider::SchemaCache {
        <ashlar_provider::SchemaCache>::with_directory(a0)
    }
    fn call_use_upstream(
        a0: &ashlar_provider::SchemaCache,
        a1: std::sync::Arc<dyn ashlar_provider::UpstreamSchemas>,
    ) {
        <ashlar_provider::SchemaCache>::use_upstream(a0, a1)
    }
    fn call_read_scoped(a0: &ashlar_provider::SchemaCache, a1: &str, a2: &str) -> Option<Vec<u8>> {
        <ashlar_provider::SchemaCache>::read_scoped(a0, a1, a2)
    }
    fn call_write_scoped(
        a0: &ashlar_provider::SchemaCache,
        a1: &str,
        a2: &str,
        a3: &[u8],
    ) -> std::io::Result<()> {
        <ashlar_provider::SchemaCache>::write_scoped(a0, a1, a2, a3)
    }
    fn traits_0(value: ashlar_provider::SchemaCache) -> impl Send + Sync + Unpin + Default {
        value
    }
};

// ashlar_provider::SecretListener
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::SecretListener>) {
        let _: std::marker::PhantomData<
            std::sync::Arc<dyn Fn(&ashlar_value::Value, &ashlar_value::Value) + Send + Sync>,
        > = value;
    }
};

// ashlar_provider::Served
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::Served>) {
        let _: std::marker::PhantomData<ashlar_provider::RelayOutcome> = value;
    }
};

// ashlar_provider::Sidecar
const _: () = {
    fn call_offered(
        a0: &str,
    ) -> Result<std::collections::BTreeMap<ashlar_addr::Provider, ashlar_provider::Sidecar>, String> {
        <ashlar_provider::Sidecar>::offered(a0)
    }
    fn call_of_variable(
        a0: &str,
    ) -> Result<std::collections::BTreeMap<ashlar_addr::Provider, ashlar_provider::Sidecar>, String> {
        <ashlar_provider::Sidecar>::of_variable(a0)
    }
    fn call_version<'this>(a0: &'this ashlar_provider::Sidecar) -> Option<&'this ashlar_addr::Version> {
        <ashlar_provider::Sidecar>::version(a0)
    }
    fn call_pin(a0: &ashlar_provider::Sidecar) -> String {
        <ashlar_provider::Sidecar>::pin(a0)
    }
    fn call_serves(a0: &ashlar_provider::Sidecar, a1: &str) -> bool {
        <ashlar_provider::Sidecar>::serves(a0, a1)
    }
    fn call_parse_config(
        a0: &str,
    ) -> Result<std::collections::BTreeMap<ashlar_addr::Provider, ashlar_provider::Sidecar>, String> {
        <ashlar_provider::Sidecar>::parse_config(a0)
    }
    fn call_parse_reattach(
        a0: &str,
    ) -> Result<std::collections::BTreeMap<ashlar_addr::Provider, ashlar_provider::Sidecar>, String> {
        <ashlar_provider::Sidecar>::parse_reattach(a0)
    }
    fn traits_0(
        value: ashlar_provider::Sidecar,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::fmt::Display {
        value
    }
};

// ashlar_provider::SidecarGuard
const _: () = {
    fn traits_0(value: ashlar_provider::SidecarGuard) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_provider::SidecarLocks
const _: () = {
    async fn call_take<'s>(
        a0: &ashlar_provider::SidecarLocks,
        a1: impl Iterator<Item = &'s ashlar_provider::Sidecar>,
    ) -> ashlar_provider::SidecarGuard {
        <ashlar_provider::SidecarLocks>::take(a0, a1).await
    }
    async fn call_lock<'s>(
        a0: &ashlar_provider::SidecarLocks,
        a1: impl Iterator<Item = &'s ashlar_provider::Sidecar>,
    ) -> ashlar_provider::SidecarGuard {
        <ashlar_provider::SidecarLocks>::lock(a0, a1).await
    }
    fn traits_0(value: ashlar_provider::SidecarLocks) -> impl Send + Sync + Unpin + Default {
        value
    }
};

// ashlar_provider::StopReason
const _: () = {
    fn variants(value: &ashlar_provider::StopReason) {
        match value {
            ashlar_provider::StopReason::Crashed => {}
            ashlar_provider::StopReason::Failed => {}
            ashlar_provider::StopReason::ApplyError => {}
            ashlar_provider::StopReason::Stopped => {}
            ashlar_provider::StopReason::Unkept => {}
            ashlar_provider::StopReason::Idle => {}
            ashlar_provider::StopReason::Age => {}
            ashlar_provider::StopReason::Memory => {}
            ashlar_provider::StopReason::Count => {}
            ashlar_provider::StopReason::Tenant => {}
            ashlar_provider::StopReason::Shutdown => {}
        }
    }
    fn name_all() {
        let _: [ashlar_provider::StopReason; 11] = <ashlar_provider::StopReason>::ALL;
    }
    fn call_as_str(a0: ashlar_provider::StopReason) -> &'static str {
        <ashlar_provider::StopReason>::as_str(a0)
    }
    fn traits_0(
        value: ashlar_provider::StopReason,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq + PartialOrd + Ord {
        value
    }
};

// ashlar_provider::Taken
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::Taken>) {
        let _: std::marker::PhantomData<ashlar_provider::SidecarGuard> = value;
    }
};

// ashlar_provider::Timeouts
const _: () = {
    fn fields(value: ashlar_provider::Timeouts) {
        let _: *const std::time::Duration = &value.schema;
        let _: *const std::time::Duration = &value.check;
        let _: *const std::time::Duration = &value.configure;
        let _: *const std::time::Duration = &value.plan;
        let _: *const std::time::Duration = &value.read;
        let _: *const std::time::Duration = &value.apply;
        let _: *const std::time::Duration = &value.turn;
        let _ = ashlar_provider::Timeouts {
            schema: value.schema,
            check: value.check,
            configure: value.configure,
            plan: value.plan,
            read: value.read,
            apply: value.apply,
            turn: value.turn,
        };
    }
    fn call_scaled(
        a0: ashlar_provider::Timeouts,
        a1: impl Fn(std::time::Duration) -> std::time::Duration,
    ) -> ashlar_provider::Timeouts {
        <ashlar_provider::Timeouts>::scaled(a0, a1)
    }
    fn traits_0(
        value: ashlar_provider::Timeouts,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + Default {
        value
    }
};

// ashlar_provider::Turns
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::Turns>) {
        let _: std::marker::PhantomData<ashlar_provider::SidecarLocks> = value;
    }
};

// ashlar_provider::UpstreamSchemas
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_provider::UpstreamSchemas for AllMethods<T>
    where
        Self: Send + Sync,
    {
        fn get<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
        ) -> std::pin::Pin<Box<dyn Future<Output = Option<Vec<u8>>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn put<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 [u8],
        ) -> std::pin::Pin<Box<dyn Future<Output = ()> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
    }
    fn supertraits(value: impl ashlar_provider::UpstreamSchemas) -> impl Send + Sync {
        value
    }
    fn object(_: &dyn ashlar_provider::UpstreamSchemas) {}
};

// ashlar_provider::UuidGenerator
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::UuidGenerator>) {
        let _: std::marker::PhantomData<std::sync::Arc<dyn Fn() -> String + Send + Sync>> = value;
    }
};

// ashlar_provider::Uuids
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::Uuids>) {
        let _: std::marker::PhantomData<std::sync::Arc<dyn Fn() -> String + Send + Sync>> = value;
    }
};

// ashlar_provider::Validation
const _: () = {
    fn same_type<'a>(value: std::marker::PhantomData<ashlar_provider::Validation<'a>>) {
        let _: std::marker::PhantomData<ashlar_provider::BlockType<'a>> = value;
    }
};

// ashlar_provider::WarmCounts
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::WarmCounts>) {
        let _: std::marker::PhantomData<ashlar_provider::PoolMetrics> = value;
    }
};

// ashlar_provider::WarmLimits
const _: () = {
    fn fields(value: ashlar_provider::WarmLimits) {
        let _: *const std::time::Duration = &value.idle;
        let _: *const std::time::Duration = &value.age;
        let _: *const u64 = &value.held;
        let _: *const u64 = &value.memory;
        let _: *const usize = &value.per_tenant;
        let _: *const usize = &value.all;
        let _ = ashlar_provider::WarmLimits {
            idle: value.idle,
            age: value.age,
            held: value.held,
            memory: value.memory,
            per_tenant: value.per_tenant,
            all: value.all,
        };
    }
    fn call_within(a0: ashlar_provider::WarmLimits, a1: Option<u64>) -> ashlar_provider::WarmLimits {
        <ashlar_provider::WarmLimits>::within(a0, a1)
    }
    fn traits_0(
        value: ashlar_provider::WarmLimits,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq + Default {
        value
    }
};

// ashlar_provider::WarmPool
const _: () = {
    fn call_counts<'this>(a0: &'this ashlar_provider::WarmPool) -> &'this ashlar_provider::PoolMetrics {
        <ashlar_provider::WarmPool>::counts(a0)
    }
    fn call_end_tenant(a0: &std::sync::Arc<ashlar_provider::WarmPool>, a1: &str) {
        <ashlar_provider::WarmPool>::end_tenant(a0, a1)
    }
    async fn call_tend(a0: std::sync::Arc<ashlar_provider::WarmPool>) {
        <ashlar_provider::WarmPool>::tend(a0).await
    }
    fn call_new(a0: ashlar_provider::WarmLimits) -> std::sync::Arc<ashlar_provider::WarmPool> {
        <ashlar_provider::WarmPool>::new(a0)
    }
    fn call_metrics<'this>(a0: &'this ashlar_provider::WarmPool) -> &'this ashlar_provider::PoolMetrics {
        <ashlar_provider::WarmPool>::metrics(a0)
    }
    fn call_reclaim(a0: &ashlar_provider::WarmPool, a1: &str) -> bool {
        <ashlar_provider::WarmPool>::reclaim(a0, a1)
    }
    fn call_evict_tenant(a0: &std::sync::Arc<ashlar_provider::WarmPool>, a1: &str) {
        <ashlar_provider::WarmPool>::evict_tenant(a0, a1)
    }
    fn call_expire_after(a0: &std::sync::Arc<ashlar_provider::WarmPool>, a1: &str, a2: std::time::Duration) {
        <ashlar_provider::WarmPool>::expire_after(a0, a1, a2)
    }
    async fn call_run_eviction(a0: std::sync::Arc<ashlar_provider::WarmPool>) {
        <ashlar_provider::WarmPool>::run_eviction(a0).await
    }
    async fn call_close(a0: &ashlar_provider::WarmPool) {
        <ashlar_provider::WarmPool>::close(a0).await
    }
    fn traits_0(value: ashlar_provider::WarmPool) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_provider::container_memory_limit
const _: () = {
    fn call_container_memory_limit() -> Option<u64> {
        ashlar_provider::container_memory_limit()
    }
};

// ashlar_provider::container_memory_percent
const _: () = {
    fn call_container_memory_percent() -> Option<u64> {
        ashlar_provider::container_memory_percent()
    }
};

// ashlar_provider::decode_backend
const _: () = {
    fn call_decode_backend(
        a0: &str,
        a1: &ashlar_value::Value,
        a2: ashlar_value::Dialect,
    ) -> Result<ashlar_port::BackendLocation, String> {
        ashlar_provider::decode_backend(a0, a1, a2)
    }
};

// ashlar_provider::has_spare_memory
const _: () = {
    fn call_has_spare_memory(a0: u64) -> bool {
        ashlar_provider::has_spare_memory(a0)
    }
};

// ashlar_provider::launch::Fence
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::launch::Fence>) {
        let _: std::marker::PhantomData<ashlar_provider::SandboxMode> = value;
    }
};

// ashlar_provider::launch::LaunchError
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::launch::LaunchError>) {
        let _: std::marker::PhantomData<ashlar_provider::LaunchError> = value;
    }
};

// ashlar_provider::launch::SandboxMode
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::launch::SandboxMode>) {
        let _: std::marker::PhantomData<ashlar_provider::SandboxMode> = value;
    }
};

// ashlar_provider::launch::run
const _: () = {
    fn call_run(a0: impl IntoIterator<Item = std::ffi::OsString>) -> ashlar_provider::LaunchError {
        ashlar_provider::launch::run(a0)
    }
};

// ashlar_provider::relay
const _: () = {
    async fn call_relay(
        a0: &ashlar_provider::ListenAddress,
        a1: &std::path::Path,
        a2: &[std::ffi::OsString],
        a3: impl Future<Output = ()>,
    ) -> std::io::Result<ashlar_provider::RelayOutcome> {
        ashlar_provider::relay(a0, a1, a2, a3).await
    }
};

// ashlar_provider::relay_with_launcher
const _: () = {
    async fn call_relay_with_launcher(
        a0: &ashlar_provider::Launcher,
        a1: &ashlar_provider::ListenAddress,
        a2: &std::path::Path,
        a3: &[std::ffi::OsString],
        a4: ashlar_provider::ProviderLog,
        a5: impl Future<Output = ()>,
    ) -> std::io::Result<ashlar_provider::RelayOutcome> {
        ashlar_provider::relay_with_launcher(a0, a1, a2, a3, a4, a5).await
    }
};

// ashlar_provider::relay_with_log
const _: () = {
    async fn call_relay_with_log(
        a0: &ashlar_provider::ListenAddress,
        a1: &std::path::Path,
        a2: &[std::ffi::OsString],
        a3: ashlar_provider::ProviderLog,
        a4: impl Future<Output = ()>,
    ) -> std::io::Result<ashlar_provider::RelayOutcome> {
        ashlar_provider::relay_with_log(a0, a1, a2, a3, a4).await
    }
};
