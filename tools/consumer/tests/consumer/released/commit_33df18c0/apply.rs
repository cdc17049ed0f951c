//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_apply::Applied as _;
use ashlar_apply::ApplyResult as _;
use ashlar_apply::Counts as _;
use ashlar_apply::GracePeriods as _;
use ashlar_apply::Inputs as _;
use ashlar_apply::Kept as _;
use ashlar_apply::Kept::{Journal as _, Nowhere as _, State as _};
use ashlar_apply::Patience as _;
use ashlar_apply::Persistence as _;
use ashlar_apply::Persistence::{Journal as _, Nowhere as _, State as _};
use ashlar_apply::apply as _;
use ashlar_apply::apply_with_hooks as _;
use ashlar_apply::check_results as _;

// ashlar_apply::Applied
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_apply::Applied>) {
        let _: std::marker::PhantomData<ashlar_apply::ApplyResult> = value;
    }
};

// ashlar_apply::ApplyResult
const _: () = {
    fn fields(value: ashlar_apply::ApplyResult) {
        let _: *const ashlar_state::State = &value.state;
        let _: *const ashlar_apply::Persistence = &value.kept;
        let _: *const ashlar_diag::Diags = &value.diags;
        let _: *const bool = &value.interrupted;
        let _: *const ashlar_apply::Counts = &value.counts;
        let _ = ashlar_apply::ApplyResult {
            state: value.state,
            kept: value.kept,
            diags: value.diags,
            interrupted: value.interrupted,
            counts: value.counts,
        };
    }
    fn traits_0(value: ashlar_apply::ApplyResult) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_apply::Counts
const _: () = {
    fn fields(value: ashlar_apply::Counts) {
        let _: *const usize = &value.imported;
        let _: *const usize = &value.created;
        let _: *const usize = &value.updated;
        let _: *const usize = &value.destroyed;
        let _: *const usize = &value.invoked;
        let _ = ashlar_apply::Counts {
            imported: value.imported,
            created: value.created,
            updated: value.updated,
            destroyed: value.destroyed,
            invoked: value.invoked,
        };
    }
    fn traits_0(
        value: ashlar_apply::Counts,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
};

// ashlar_apply::GracePeriods
const _: () = {
    fn fields(value: ashlar_apply::GracePeriods) {
        let _: *const u64 = &value.ask_after_ms;
        let _: *const Option<u64> = &value.end_after_ms;
        let _ = ashlar_apply::GracePeriods {
            ask_after_ms: value.ask_after_ms,
            end_after_ms: value.end_after_ms,
        };
    }
    fn traits_0(
        value: ashlar_apply::GracePeriods,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
};

// ashlar_apply::Inputs
const _: () = {
    fn fields<'a>(value: ashlar_apply::Inputs<'a>) {
        let _: *const &'a ashlar_plan::Plan = &value.plan;
        let _: *const &'a std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value> =
            &value.variables;
        let _: *const &'a ashlar_config::Tree = &value.tree;
        let _: *const &'a ashlar_plan::Schemas = &value.schemas;
        let _: *const &'a dyn ashlar_port::Providers = &value.providers;
        let _: *const &'a dyn ashlar_port::Provisioners = &value.provisioners;
        let _: *const &'a dyn ashlar_funcs::FunctionContext = &value.caps;
        let _: *const &'a dyn ashlar_port::HostServices = &value.outside;
        let _: *const &'a dyn ashlar_port::Progress = &value.progress;
        let _: *const &'a dyn ashlar_port::RunStore = &value.store;
        let _: *const &'a ashlar_port::StopFlag = &value.stop;
        let _: *const ashlar_apply::GracePeriods = &value.patience;
        let _: *const &'a str = &value.terraform_version;
        let _ = ashlar_apply::Inputs {
            plan: value.plan,
            variables: value.variables,
            tree: value.tree,
            schemas: value.schemas,
            providers: value.providers,
            provisioners: value.provisioners,
            caps: value.caps,
            outside: value.outside,
            progress: value.progress,
            store: value.store,
            stop: value.stop,
            patience: value.patience,
            terraform_version: value.terraform_version,
        };
    }
    fn traits_0<'a>(value: ashlar_apply::Inputs<'a>) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_apply::Kept
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_apply::Kept>) {
        let _: std::marker::PhantomData<ashlar_apply::Persistence> = value;
    }
};

// ashlar_apply::Patience
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_apply::Patience>) {
        let _: std::marker::PhantomData<ashlar_apply::GracePeriods> = value;
    }
};

// ashlar_apply::Persistence
const _: () = {
    fn variants(value: &ashlar_apply::Persistence) {
        match value {
            ashlar_apply::Persistence::State => {}
            ashlar_apply::Persistence::Journal => {}
            ashlar_apply::Persistence::Nowhere => {}
        }
    }
    fn traits_0(
        value: ashlar_apply::Persistence,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_apply::apply
const _: () = {
    async fn call_apply(a0: ashlar_apply::Inputs<'_>) -> ashlar_apply::ApplyResult {
        ashlar_apply::apply(a0).await
    }
};

// ashlar_apply::apply_with_hooks
const _: () = {
    async fn call_apply_with_hooks(
        a0: ashlar_apply::Inputs<'_>,
        a1: &dyn ashlar_plan::Hooks,
    ) -> ashlar_apply::ApplyResult {
        ashlar_apply::apply_with_hooks(a0, a1).await
    }
};

// ashlar_apply::check_results
const _: () = {
    fn call_check_results(
        a0: &std::collections::BTreeMap<String, ashlar_plan::Check>,
    ) -> Option<serde_json::value::Value> {
        ashlar_apply::check_results(a0)
    }
};
