//! Loads and validates a Terraform configuration.
//!
//! A [`Module`] is the typed content of one directory. A [`Tree`] contains the root module and every module it calls.
//! A run uses this crate in four steps:
//!
//! 1. [`load()`] decodes the files, merges override files and assigns a provider configuration to each resource.
//!    It obtains child modules from the caller's [`ModuleResolver`].
//! 2. [`resolve_variables`] converts input values to their declared types and applies defaults.
//! 3. [`check_schemas`] evaluates every block in dependency order, with unknown values in place of resources.
//!    Provider validation goes through the caller's [`ProviderValidator`] callback.
//! 4. [`check_supported_features()`] reports valid language features that Ashlar does not support.
//!
//! # Modules
//!
//! Imports point downward in this list.
//!
//! - `validate`: checks a tree against provider schemas
//! - `load`: builds the tree by following module calls, and evaluates the `backend` block
//! - `providers`, `inputs`: provider inheritance, and the values of root variables
//! - `module`: selects and parses the files of one module
//! - `blocks`: decodes each kind of block, and merges overrides
//! - `rules`: checks that are shared with planning
//! - `parse`, [`source`]: addresses, names and module sources
//! - `model`: the decoded configuration
//!
//! # Invariants
//!
//! - The crate performs no I/O. Callers supply files, schemas and provider responses.
//! - Loading continues after an error, so that one run reports as many errors as possible.
//! - An unsupported feature produces a diagnostic with a source location. It is never silently ignored.
//! - Loading evaluates `required_providers`, so only a loaded [`Tree`] can select providers.
//! - One table, in `rules/dialect/features.rs`, lists the features that a dialect lacks.

mod blocks;
mod compat;
#[cfg(test)]
mod fixture;
mod inputs;
mod load;
mod model;
mod module;
mod parse;
pub mod paths;
mod providers;
mod rules;
pub mod source;
mod validate;

pub use ashlar_eval::Shape;
pub use blocks::catalog::{BLOCK_SPECS, BlockSpec};
#[doc(hidden)]
pub use compat::*;
pub use inputs::apply::{apply_time_variables, variables_at_apply};
pub use inputs::{
    Input, InputValue, MissingValuePolicy, Origin, ResolvedVariables, parse_values_file, resolve_variables,
};
pub use load::backend::{BackendBlock, backend_type};
pub use load::core_version::{VersionCheck, implemented_releases, unmet_version_constraints};
pub use load::options::{LoadOptions, LoadOutcome};
pub use load::resolver::{ModuleRequest, ModuleResolver, ResolvedModule};
pub use load::{load, load_query, load_with};
pub use model::provisioner::{connection_schema, provisioner_schema, provisioner_schemas};
pub use model::{
    ActionConfig, ActionTrigger, Check, DependsOn, Endpoint, IgnoreChanges, Import, Lifecycle,
    LifecycleEvent, ListArguments, LoadedModule, Local, LocalBackend, Module, ModuleCall, Moved, OnFailure,
    Output, PassedProvider, ProviderBlock, ProviderMeta, ProviderRef, Provisioner, Removed, RequiredProvider,
    ResourceConfig, Tree, TriggerEvent,
};
pub use module::{
    Files,
    encryption::{Encryption, EncryptionTarget},
    is_config, is_query, read_root,
};
pub use parse::address::{ModuleSteps, import_address};
pub use providers::missing::{missing_configurations, missing_provider};
pub use rules::cycle::{cycle_error, is_cycle};
pub use rules::import_target::{import_elements, import_target, resolve_traversal};
pub use rules::reference::{check_reference, self_references, self_referencing_expansions};
pub use validate::{
    ProviderValidator, ValidationRequest, ValidationTarget, check_schemas, resource::check_ephemeral_values,
    skip_provider_validation, unsupported::check_supported_features,
};
