//! Loads and validates a Terraform configuration.
//!
//! A [`Module`] is the typed content of one directory. A [`Tree`] contains the root module and every module it calls.
//! A run uses this crate in four steps:
//!
//! 1. [`load()`] decodes the files, merges override files and assigns a provider configuration to each resource.
//!    It obtains child modules from the caller's [`Library`].
//! 2. [`resolve_variables`] converts input values to their declared types and applies defaults.
//! 3. [`check_schemas`] evaluates every block in dependency order, with unknown values in place of resources.
//!    Provider validation goes through the caller's [`Ask`] callback.
//! 4. [`limits()`] reports valid language features that Ashlar does not support.
//!
//! # Invariants
//!
//! - The crate performs no I/O. Callers supply files, schemas and provider responses.
//! - Loading continues after an error, so that one run reports as many errors as possible.
//! - An unsupported feature produces a diagnostic with a source location. It is never silently ignored.

mod action_block;
mod address;
mod call_block;
mod check;
mod check_block;
mod cycle;
mod early;
mod early_caps;
#[cfg(test)]
mod fixture;
mod forms;
mod import_target;
mod inputs;
mod inputs_again;
mod lifecycle;
mod limits;
mod load;
mod model;
mod opentofu;
mod output_block;
mod overrides;
mod passing;
mod provider_block;
mod provider_name;
mod provisioner_block;
mod provisioner_form;
mod query_file;
mod refactor_block;
mod reference;
mod reference_list;
mod requirement;
mod resource_block;
pub mod source;
mod static_expr;
mod terraform_block;
mod tree;

pub use address::{Calls, import_address};
pub use ashlar_eval::Shape;
pub use check::{About, Ask, Question, ask_nobody, check_schemas, ephemeral_faults};
pub use cycle::{cycle_error, is_cycle};
pub use forms::{FORMS, Form};
pub use import_target::{import_elements, import_target, resolve_traversal};
pub use inputs::{Absent, Input, InputValue, Origin, Resolved, parse_values_file, resolve_variables};
pub use inputs_again::{to_be_given_again, variables_at_apply};
pub use limits::limits;
pub use load::{Files, is_config, read_root};
pub use model::{
    ActionConfig, ActionTrigger, Check, DependsOn, Endpoint, IgnoreChanges, Import, Lifecycle, ListArguments,
    Local, LocalBackend, Module, ModuleCall, Moved, Output, PassedProvider, ProviderBlock, ProviderMeta,
    ProviderRef, Provisioner, Removed, RequiredProvider, ResourceConfig, TriggerEvent,
};
pub use passing::{missing_configurations, missing_provider};
pub use provisioner_form::{connection_schema, provisioner_forms, provisioner_schema};
pub use query_file::is_query;
pub use reference::{check_reference, self_references, self_repetitions};
pub use tree::{FoundModule, Library, Member, ModuleRequest, Tree, load, load_query};

/// Why a name is none; ends the sentence that names it.
const BAD_NAME: &str =
    "Use only letters, digits, underscores and hyphens in a name, and start it with a letter or underscore.";
