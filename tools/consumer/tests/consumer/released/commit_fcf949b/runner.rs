//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_runner::ApplyOutcome as _;
use ashlar_runner::ApplyRequest as _;
use ashlar_runner::Counts as _;
use ashlar_runner::Files as _;
use ashlar_runner::Folders as _;
use ashlar_runner::Given as _;
use ashlar_runner::Kept as _;
use ashlar_runner::Kept::{Journal as _, Nowhere as _, State as _};
use ashlar_runner::Laid as _;
use ashlar_runner::LockNews as _;
use ashlar_runner::LockNews::{Checksums as _, Nothing as _, Provider as _};
use ashlar_runner::LockedPackage as _;
use ashlar_runner::LookRequest as _;
use ashlar_runner::Looked as _;
use ashlar_runner::Modules as _;
use ashlar_runner::Modules::{Beside as _, Fetched as _, Kept as _};
use ashlar_runner::Packages as _;
use ashlar_runner::Patience as _;
use ashlar_runner::Pins as _;
use ashlar_runner::PlanOutcome as _;
use ashlar_runner::PlanRequest as _;
use ashlar_runner::ProviderFunctions as _;
use ashlar_runner::QueryOutcome as _;
use ashlar_runner::QueryRequest as _;
use ashlar_runner::Settings as _;
use ashlar_runner::SystemOutside as _;
use ashlar_runner::THREAD_STACK as _;
use ashlar_runner::Validated as _;
use ashlar_runner::Warm as _;
use ashlar_runner::apply as _;
use ashlar_runner::bounded as _;
use ashlar_runner::check_given as _;
use ashlar_runner::load_module as _;
use ashlar_runner::lock_providers as _;
use ashlar_runner::locked_versions as _;
use ashlar_runner::look as _;
use ashlar_runner::plan as _;
use ashlar_runner::planned_inputs as _;
use ashlar_runner::query as _;
use ashlar_runner::read_folder as _;
use ashlar_runner::read_queries as _;
use ashlar_runner::schemas_of_plan as _;
use ashlar_runner::schemas_of_state as _;
use ashlar_runner::until_stopped as _;
use ashlar_runner::validate as _;
use ashlar_runner::versions_of as _;

// ashlar_runner::ApplyOutcome
const _: () = {
    fn fields(value: ashlar_runner::ApplyOutcome) {
        let _ = &value.state;
        let _ = &value.kept;
        let _ = &value.sources;
        let _ = &value.diags;
        let _ = &value.interrupted;
        let _ = &value.counts;
        let _ = &value.schemas;
        let _ = &value.redact;
    }
};

// ashlar_runner::ApplyRequest
const _: () = {
    fn fields<'a>(value: ashlar_runner::ApplyRequest<'a>) {
        let _ = &value.plan;
        let _ = &value.inputs;
        let _ = &value.sources;
        let _ = &value.env;
        let _ = &value.folder;
        let _ = &value.confines;
        let _ = &value.held;
        let _ = &value.store;
        let _ = &value.stop;
        let _ = &value.patience;
    }
};

// ashlar_runner::Counts
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::Counts>) {
        let _: std::marker::PhantomData<ashlar_apply::Counts> = value;
    }
};

// ashlar_runner::Files
const _: () = {
    fn fields(value: ashlar_runner::Files) {
        let _ = &value.folder;
        let _ = &value.confines;
        let _ = &value.held;
        let _ = &value.home;
        let _ = &value.plan_timestamp;
        let _ = &value.applying;
        let _ = &value.made;
        let _ = &value.functions;
    }
};

// ashlar_runner::Folders
const _: () = {
    fn fields(value: ashlar_runner::Folders) {
        let _ = &value.root;
        let _ = &value.dialect;
        let _ = &value.confines;
        let _ = &value.packages;
    }
};

// ashlar_runner::Given
const _: () = {
    fn fields<'f>(value: ashlar_runner::Given<'f>) {
        let _ = &value.files;
        let _ = &value.laid;
        let _ = &value.caps;
        let _ = &value.dialect;
    }
};

// ashlar_runner::Kept
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::Kept>) {
        let _: std::marker::PhantomData<ashlar_apply::Kept> = value;
    }
};

// ashlar_runner::Laid
const _: () = {
    fn fields(value: ashlar_runner::Laid) {
        let _ = &value.folders;
        let _ = &value.packages;
    }
    fn name_of_plan() {
        let _ = <ashlar_runner::Laid>::of_plan;
    }
};

// ashlar_runner::LockNews
const _: () = {
    fn variants(value: &ashlar_runner::LockNews) {
        match value {
            ashlar_runner::LockNews::Provider => {}
            ashlar_runner::LockNews::Checksums => {}
            ashlar_runner::LockNews::Nothing => {}
            _ => {}
        }
    }
};

// ashlar_runner::LockedPackage
const _: () = {
    fn fields(value: ashlar_runner::LockedPackage) {
        let _ = &value.provider;
        let _ = &value.platform;
        let _ = &value.news;
    }
};

// ashlar_runner::LookRequest
const _: () = {
    fn fields(value: ashlar_runner::LookRequest) {
        let _ = &value.files;
        let _ = &value.inputs;
        let _ = &value.env;
        let _ = &value.state;
        let _ = &value.folder;
        let _ = &value.workspace;
        let _ = &value.dialect;
        let _ = &value.packages;
    }
};

// ashlar_runner::Looked
const _: () = {
    fn fields(value: ashlar_runner::Looked) {
        let _ = &value.redact;
    }
    fn name_close() {
        let _ = <ashlar_runner::Looked>::close;
    }
    fn name_graph() {
        let _ = <ashlar_runner::Looked>::graph;
    }
    fn name_values() {
        let _ = <ashlar_runner::Looked>::values;
    }
};

// ashlar_runner::Modules
const _: () = {
    fn variants(value: &ashlar_runner::Modules) {
        match value {
            ashlar_runner::Modules::Beside => {}
            ashlar_runner::Modules::Fetched { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_runner::Modules::Kept { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_runner::Packages
const _: () = {
    fn call_new(
        a0: impl Fn() -> Result<(ashlar_sources::Fetcher, ashlar_sources::Keyring), ashlar_sources::Fault>
        + Send
        + Sync
        + 'static,
        a1: ashlar_runner::Pins,
        a2: impl Fn(&str, Option<&ashlar_addr::Version>, &str) + Send + Sync + 'static,
    ) -> ashlar_runner::Packages {
        <ashlar_runner::Packages>::new(a0, a1, a2)
    }
    fn name_pins() {
        let _ = <ashlar_runner::Packages>::pins;
    }
};

// ashlar_runner::Patience
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::Patience>) {
        let _: std::marker::PhantomData<ashlar_apply::Patience> = value;
    }
};

// ashlar_runner::PlanOutcome
const _: () = {
    fn fields(value: ashlar_runner::PlanOutcome) {
        let _ = &value.plan;
        let _ = &value.schemas;
        let _ = &value.sources;
        let _ = &value.diags;
        let _ = &value.redact;
    }
};

// ashlar_runner::PlanRequest
const _: () = {
    fn fields(value: ashlar_runner::PlanRequest) {
        let _ = &value.files;
        let _ = &value.modules;
        let _ = &value.inputs;
        let _ = &value.sources;
        let _ = &value.env;
        let _ = &value.options;
        let _ = &value.state;
        let _ = &value.folder;
        let _ = &value.confines;
        let _ = &value.held;
        let _ = &value.upgrade;
        let _ = &value.generate;
    }
};

// ashlar_runner::QueryOutcome
const _: () = {
    fn fields(value: ashlar_runner::QueryOutcome) {
        let _ = &value.listings;
        let _ = &value.diags;
        let _ = &value.redact;
    }
};

// ashlar_runner::QueryRequest
const _: () = {
    fn fields(value: ashlar_runner::QueryRequest) {
        let _ = &value.files;
        let _ = &value.queries;
        let _ = &value.inputs;
        let _ = &value.env;
        let _ = &value.options;
        let _ = &value.state;
        let _ = &value.folder;
        let _ = &value.packages;
    }
};

// ashlar_runner::Settings
const _: () = {
    fn fields(value: ashlar_runner::Settings) {
        let _ = &value.installer;
        let _ = &value.scratch;
        let _ = &value.launcher;
        let _ = &value.writable;
        let _ = &value.fence;
        let _ = &value.bounds;
        let _ = &value.inherit_environment;
        let _ = &value.provisioners;
        let _ = &value.states;
        let _ = &value.warm;
        let _ = &value.sidecars;
        let _ = &value.turns;
        let _ = &value.schemas;
    }
    fn name_take_sidecars() {
        let _ = <ashlar_runner::Settings>::take_sidecars;
    }
    fn name_of_one_run() {
        let _ = <ashlar_runner::Settings>::of_one_run;
    }
};

// ashlar_runner::Validated
const _: () = {
    fn fields(value: ashlar_runner::Validated) {
        let _ = &value.diags;
        let _ = &value.limits;
    }
};

// ashlar_runner::Warm
const _: () = {
    fn fields(value: ashlar_runner::Warm) {
        let _ = &value.pool;
        let _ = &value.tenant;
        let _ = &value.anchor;
    }
};
