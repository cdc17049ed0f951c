//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_provider::Anchor as _;
use ashlar_provider::Binary as _;
use ashlar_provider::Bounds as _;
use ashlar_provider::Builtin as _;
use ashlar_provider::CgroupLimits as _;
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
use ashlar_provider::FilterError as _;
use ashlar_provider::FilterError::{Apply as _, Make as _};
use ashlar_provider::LaunchError as _;
use ashlar_provider::LaunchError::{
    Bounds as _, Cgroup as _, Exec as _, Fence as _, Filter as _, Limit as _, NoLandlock as _, Orphan as _,
    Usage as _,
};
use ashlar_provider::LaunchOptions as _;
use ashlar_provider::Launcher as _;
use ashlar_provider::Listen as _;
use ashlar_provider::Listen::{Tcp as _, Unix as _};
use ashlar_provider::Listener as _;
use ashlar_provider::PluginOptions as _;
use ashlar_provider::Plugins as _;
use ashlar_provider::Program as _;
use ashlar_provider::REATTACH as _;
use ashlar_provider::Redactor as _;
use ashlar_provider::SchemaCache as _;
use ashlar_provider::Served as _;
use ashlar_provider::Served::{Ended as _, Stopped as _};
use ashlar_provider::Sidecar as _;
use ashlar_provider::Taken as _;
use ashlar_provider::Timeouts as _;
use ashlar_provider::Turns as _;
use ashlar_provider::Uuids as _;
use ashlar_provider::WarmCounts as _;
use ashlar_provider::WarmLimits as _;
use ashlar_provider::WarmPool as _;
use ashlar_provider::launch as _;
use ashlar_provider::launch::Fence as _;
use ashlar_provider::launch::Fence::{BestEffort as _, Off as _, Required as _};
use ashlar_provider::launch::LaunchError as _;
use ashlar_provider::launch::LaunchError::{
    Bounds as _, Cgroup as _, Exec as _, Fence as _, Filter as _, Limit as _, NoLandlock as _, Orphan as _,
    Usage as _,
};
use ashlar_provider::launch::run as _;
use ashlar_provider::relay as _;

// ashlar_provider::Binary
const _: () = {
    fn fields(value: ashlar_provider::Binary) {
        let _ = &value.path;
        let _ = &value.digest;
    }
};

// ashlar_provider::Bounds
const _: () = {
    fn fields(value: ashlar_provider::Bounds) {
        let _ = &value.user;
        let _ = &value.memory;
        let _ = &value.open_files;
        let _ = &value.file_size;
        let _ = &value.processes;
        let _ = &value.cgroup;
    }
};

// ashlar_provider::Builtin
const _: () = {
    fn name_new() {
        let _ = <ashlar_provider::Builtin>::new;
    }
    fn name_provider_schema() {
        let _ = <ashlar_provider::Builtin>::provider_schema;
    }
};

// ashlar_provider::CgroupLimits
const _: () = {
    fn fields(value: ashlar_provider::CgroupLimits) {
        let _ = &value.memory;
        let _ = &value.millicores;
        let _ = &value.tasks;
    }
    fn name_prepare() {
        let _ = <ashlar_provider::CgroupLimits>::prepare;
    }
};

// ashlar_provider::Ended
const _: () = {
    fn variants(value: &ashlar_provider::Ended) {
        match value {
            ashlar_provider::Ended::Crashed => {}
            ashlar_provider::Ended::Failed => {}
            ashlar_provider::Ended::ApplyError => {}
            ashlar_provider::Ended::Stopped => {}
            ashlar_provider::Ended::Unkept => {}
            ashlar_provider::Ended::Idle => {}
            ashlar_provider::Ended::Age => {}
            ashlar_provider::Ended::Memory => {}
            ashlar_provider::Ended::Count => {}
            ashlar_provider::Ended::Tenant => {}
            ashlar_provider::Ended::Shutdown => {}
            _ => {}
        }
    }
    fn name_all() {
        let _ = <ashlar_provider::Ended>::ALL;
    }
    fn name_as_str() {
        let _ = <ashlar_provider::Ended>::as_str;
    }
};

// ashlar_provider::Ending
const _: () = {
    fn variants(value: &ashlar_provider::Ending) {
        match value {
            ashlar_provider::Ending::Exited { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_provider::Ending::Stopped => {}
            _ => {}
        }
    }
};

// ashlar_provider::Environment
const _: () = {
    fn variants(value: &ashlar_provider::Environment) {
        match value {
            ashlar_provider::Environment::Inherited { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_provider::Environment::Only { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_provider::Fence
const _: () = {
    fn variants(value: &ashlar_provider::Fence) {
        match value {
            ashlar_provider::Fence::Off => {}
            ashlar_provider::Fence::BestEffort => {}
            ashlar_provider::Fence::Required => {}
            _ => {}
        }
    }
};

// ashlar_provider::FilterError
const _: () = {
    fn variants(value: &ashlar_provider::FilterError) {
        match value {
            ashlar_provider::FilterError::Make { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_provider::FilterError::Apply { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_provider::LaunchError
const _: () = {
    fn variants(value: &ashlar_provider::LaunchError) {
        match value {
            ashlar_provider::LaunchError::Usage { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_provider::LaunchError::Orphan => {}
            ashlar_provider::LaunchError::Limit { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_provider::LaunchError::Bounds { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_provider::LaunchError::Cgroup { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_provider::LaunchError::Fence { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_provider::LaunchError::Filter { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_provider::LaunchError::NoLandlock => {}
            ashlar_provider::LaunchError::Exec { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            _ => {}
        }
    }
};

// ashlar_provider::LaunchOptions
const _: () = {
    fn fields(value: ashlar_provider::LaunchOptions) {
        let _ = &value.launcher;
        let _ = &value.fence;
        let _ = &value.bounds;
        let _ = &value.environment;
        let _ = &value.working_folder;
        let _ = &value.scratch;
        let _ = &value.readable;
        let _ = &value.writable;
        let _ = &value.redact;
        let _ = &value.handshake;
    }
};

// ashlar_provider::Launcher
const _: () = {
    fn fields(value: ashlar_provider::Launcher) {
        let _ = &value.program;
        let _ = &value.arguments;
    }
};

// ashlar_provider::Listen
const _: () = {
    fn variants(value: &ashlar_provider::Listen) {
        match value {
            ashlar_provider::Listen::Unix { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_provider::Listen::Tcp { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_provider::PluginOptions
const _: () = {
    fn fields(value: ashlar_provider::PluginOptions) {
        let _ = &value.launch;
        let _ = &value.timeouts;
        let _ = &value.terraform_version;
        let _ = &value.secrets;
    }
};

// ashlar_provider::Plugins
const _: () = {
    fn name_new() {
        let _ = <ashlar_provider::Plugins>::new;
    }
    fn name_attached() {
        let _ = <ashlar_provider::Plugins>::attached;
    }
    fn name_kept_warm() {
        let _ = <ashlar_provider::Plugins>::kept_warm;
    }
    fn name_close() {
        let _ = <ashlar_provider::Plugins>::close;
    }
    fn name_give_back() {
        let _ = <ashlar_provider::Plugins>::give_back;
    }
};

// ashlar_provider::Program
const _: () = {
    fn fields(value: ashlar_provider::Program) {
        let _ = &value.binary;
        let _ = &value.arguments;
        let _ = &value.folder;
        let _ = &value.variables;
    }
    async fn call_run(
        a0: &ashlar_provider::Program,
        a1: &ashlar_provider::LaunchOptions,
        a2: impl FnMut(&[u8]) + Send,
        a3: impl Future<Output = ()> + Send,
    ) -> std::io::Result<ashlar_provider::Ending> {
        <ashlar_provider::Program>::run(a0, a1, a2, a3).await
    }
};

// ashlar_provider::SchemaCache
const _: () = {
    fn name_kept_in() {
        let _ = <ashlar_provider::SchemaCache>::kept_in;
    }
};

// ashlar_provider::Served
const _: () = {
    fn variants(value: &ashlar_provider::Served) {
        match value {
            ashlar_provider::Served::Ended { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_provider::Served::Stopped => {}
            _ => {}
        }
    }
};

// ashlar_provider::Sidecar
const _: () = {
    fn name_version() {
        let _ = <ashlar_provider::Sidecar>::version;
    }
    fn name_pin() {
        let _ = <ashlar_provider::Sidecar>::pin;
    }
    fn name_serves() {
        let _ = <ashlar_provider::Sidecar>::serves;
    }
    fn name_offered() {
        let _ = <ashlar_provider::Sidecar>::offered;
    }
    fn name_of_variable() {
        let _ = <ashlar_provider::Sidecar>::of_variable;
    }
};

// ashlar_provider::Timeouts
const _: () = {
    fn fields(value: ashlar_provider::Timeouts) {
        let _ = &value.schema;
        let _ = &value.check;
        let _ = &value.configure;
        let _ = &value.plan;
        let _ = &value.read;
        let _ = &value.apply;
        let _ = &value.turn;
    }
    fn call_scaled(
        a0: ashlar_provider::Timeouts,
        a1: impl Fn(std::time::Duration) -> std::time::Duration,
    ) -> ashlar_provider::Timeouts {
        <ashlar_provider::Timeouts>::scaled(a0, a1)
    }
};

// ashlar_provider::Turns
const _: () = {
    async fn call_take<'s>(
        a0: &ashlar_provider::Turns,
        a1: impl Iterator<Item = &'s ashlar_provider::Sidecar>,
    ) -> ashlar_provider::Taken {
        <ashlar_provider::Turns>::take(a0, a1).await
    }
};

// ashlar_provider::WarmCounts
const _: () = {
    fn name_all_started() {
        let _ = <ashlar_provider::WarmCounts>::all_started;
    }
    fn name_all_reused() {
        let _ = <ashlar_provider::WarmCounts>::all_reused;
    }
    fn name_all_ended() {
        let _ = <ashlar_provider::WarmCounts>::all_ended;
    }
    fn name_now() {
        let _ = <ashlar_provider::WarmCounts>::now;
    }
    fn name_exposition() {
        let _ = <ashlar_provider::WarmCounts>::exposition;
    }
};

// ashlar_provider::WarmLimits
const _: () = {
    fn fields(value: ashlar_provider::WarmLimits) {
        let _ = &value.idle;
        let _ = &value.age;
        let _ = &value.held;
        let _ = &value.memory;
        let _ = &value.per_tenant;
        let _ = &value.all;
    }
};

// ashlar_provider::WarmPool
const _: () = {
    fn name_new() {
        let _ = <ashlar_provider::WarmPool>::new;
    }
    fn name_counts() {
        let _ = <ashlar_provider::WarmPool>::counts;
    }
    fn name_end_tenant() {
        let _ = <ashlar_provider::WarmPool>::end_tenant;
    }
    fn name_tend() {
        let _ = <ashlar_provider::WarmPool>::tend;
    }
    fn name_close() {
        let _ = <ashlar_provider::WarmPool>::close;
    }
};

// ashlar_provider::launch::Fence
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::launch::Fence>) {
        let _: std::marker::PhantomData<ashlar_provider::Fence> = value;
    }
};

// ashlar_provider::launch::LaunchError
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_provider::launch::LaunchError>) {
        let _: std::marker::PhantomData<ashlar_provider::LaunchError> = value;
    }
};
