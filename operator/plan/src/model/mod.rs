//! The types that make up a [`Plan`].
//!
//! | Module | Contents |
//! |---|---|
//! | `plan` | The [`Plan`] itself, and whether it needs to be applied |
//! | `options`, `selection` | The user's options, and the targeted or excluded addresses |
//! | `change`, `action` | The change of an object or output, and its action (create, update, ...) and reason |
//! | `caller` | The object and event that cause the invocation of an `action` block |
//! | `deferred` | The changes that are left to a later plan |
//! | `step` | The steps that apply executes |
//! | `check` | The results of conditions |
//! | `function_results` | Hashes of the function results that apply must reproduce |
//! | `listing` | The results of a query |
//! | `schemas` | The lookup of provider schemas |
//! | `encoding` | The serialized form of values and paths |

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
