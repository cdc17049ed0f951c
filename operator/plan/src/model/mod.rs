//! The types that make up a [`Plan`].

mod action;
mod caller;
mod change;
mod check;
mod deferred;
pub(crate) mod encoding;
mod function_results;
mod listing;
mod options;
mod plan;
mod schemas;
mod selection;
mod step;

pub use self::{
    action::{Action, Reason},
    caller::{Caller, Trigger},
    change::{Change, Importing, Invocation, OutputChange, unmarked},
    check::{Check, CheckStatus, check_address, parse_check_address},
    deferred::{DeferredChange, DeferredReason},
    function_results::{CallSite, FunctionResults, LocalFiles},
    listing::Listing,
    options::{Mode, Options},
    plan::{PackagePin, Plan, ProviderPin, Summary},
    schemas::Schemas,
    selection::Selection,
    step::{Op, Step, StepId, StepLine},
};
pub(crate) use self::{
    schemas::{find_schema, resource_schema, schema_of},
    step::describe,
};
