//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_apply::Applied as _;
use ashlar_apply::Counts as _;
use ashlar_apply::Inputs as _;
use ashlar_apply::Kept as _;
use ashlar_apply::Kept::{Journal as _, Nowhere as _, State as _};
use ashlar_apply::Patience as _;
use ashlar_apply::apply as _;
use ashlar_apply::check_results as _;

// ashlar_apply::Applied
const _: () = {
    fn fields(value: ashlar_apply::Applied) {
        let _ = &value.state;
        let _ = &value.kept;
        let _ = &value.diags;
        let _ = &value.interrupted;
        let _ = &value.counts;
    }
};

// ashlar_apply::Counts
const _: () = {
    fn fields(value: ashlar_apply::Counts) {
        let _ = &value.imported;
        let _ = &value.created;
        let _ = &value.updated;
        let _ = &value.destroyed;
        let _ = &value.invoked;
    }
};

// ashlar_apply::Inputs
const _: () = {
    fn fields<'a>(value: ashlar_apply::Inputs<'a>) {
        let _ = &value.plan;
        let _ = &value.variables;
        let _ = &value.tree;
        let _ = &value.schemas;
        let _ = &value.providers;
        let _ = &value.provisioners;
        let _ = &value.caps;
        let _ = &value.outside;
        let _ = &value.progress;
        let _ = &value.store;
        let _ = &value.stop;
        let _ = &value.patience;
        let _ = &value.terraform_version;
    }
};

// ashlar_apply::Kept
const _: () = {
    fn variants(value: &ashlar_apply::Kept) {
        match value {
            ashlar_apply::Kept::State => {}
            ashlar_apply::Kept::Journal => {}
            ashlar_apply::Kept::Nowhere => {}
            _ => {}
        }
    }
};

// ashlar_apply::Patience
const _: () = {
    fn fields(value: ashlar_apply::Patience) {
        let _ = &value.ask_after_ms;
        let _ = &value.end_after_ms;
    }
};
