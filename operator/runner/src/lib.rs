//! Runs one plan, apply, validation or query. The CLI and the operator share this crate.
//!
//! The engine crates perform no I/O. The runner connects them to files, the clock, providers and provisioners.
//! [`Settings`] holds the process-wide configuration, and each operation takes its own request.
//!
//! - [`plan()`] loads modules, resolves variables, installs and starts providers, and returns a [`PlanOutcome`].
//! - [`apply()`] decodes a stored plan and executes it, writing the journal and state to the caller's store.
//! - [`validate()`], [`query()`] and [`evaluate_state()`] evaluate a configuration without producing a plan.
//!
//! The CLI's runs are *local*: as in Terraform, they can read any file. The operator's runs are *confined*: they read
//! only their source. Some public fields, such as `held`, `confines` and `caps`, keep unclear names because they were
//! released; their doc comments explain them.
//!
//! Invariants:
//! - The caller is responsible for approval, locking, storage and display.
//! - An apply uses exactly the provider executables that its plan pinned.
//! - Only a new plan enforces `required_version`. An apply relies on that check.
//! - In a confined run, functions cannot read outside the source, even through symbolic links ([`RunFiles`]).
//! - A run may receive only part of the source. If a function needs a missing part, the run ends ([`SourceView`]).
//! - The operator never writes to a directory that a provider can write to, and never follows a symbolic link that
//!   leads out of such a directory ([`open_beneath`]).
//! - A confined run reads remote states with only its own variables and files ([`BackendAccess`]).
//! - Instances, planned values, memory, nesting and time are charged to the run's budget ([`EvaluationLimits`]). The
//!   first exceeded limit ends the run.
//! - If a reused provider process reports an error or a missing object, the call is repeated with a new process, because
//!   the session of the old one may have expired.
//! - A confined run honors `.terraform.lock.hcl` but never writes it.
//! - Providers can quote secrets, so callers must pass diagnostics through the outcome's redactor.
//!
//! Each module imports only those listed below it:
//!
//! - `commands`: plan, apply, query, validate, evaluate, inspect, lock providers
//! - `context`: the shared setup: modules -> variables -> providers, in local or confined mode
//! - `modules`: child modules on disk, in memory and in remote packages
//! - `providers`: version selection, installation, the dependency lock file, validation requests
//! - `remote_state`: access to state backends; `terraform_remote_state`
//! - `filesystem`: confined file access; files that changed after planning
//! - `redaction`: removes secrets from messages
//! - `settings`: the caller's configuration
//! - `limits`: evaluation budgets; admission of large plans
//! - `provider_functions`: calls of provider-defined functions
//! - `extensions`, `host`, `stop`: optional hooks; the system clock; cancellation

mod commands;
mod compat;
mod context;
mod extensions;
mod filesystem;
mod host;
mod limits;
mod modules;
mod provider_functions;
mod providers;
mod redaction;
mod remote_state;
mod settings;
mod stop;

pub use ashlar_apply::{
    Counts, GracePeriods, Persistence, Preflight, Reading, RepeatedBlocks, repeated_blocks,
};
pub use ashlar_funcs::{EvaluationLimits, is_limit_error, is_memory_shortage};
pub use ashlar_port::{THREAD_STACK, is_credential_variable};
pub use ashlar_sources::{BackendClient, BackendLock, ObjectVersion, StateObject, WriteOutcome};
pub use commands::{
    apply::{
        ApplyOutcome, ApplyRequest, apply, apply_decoded, apply_with, apply_with_public_env,
        check_apply_inputs, planned_inputs,
    },
    evaluate::{EvaluateRequest, StateEvaluator, evaluate_state, evaluate_state_with},
    inspect::{config_of_plan, schemas_of_plan, schemas_of_state},
    lock_providers::{LockChange, LockedPackage, lock_providers, provider_versions},
    plan::{
        PlanOutcome, PlanRequest, PlanUsage, plan, plan_for, plan_for_apply, plan_unsaved, plan_with,
        plan_with_public_env,
    },
    query::{QueryOutcome, QueryRequest, query, query_with, read_queries},
    read_again::{ReadAgainOutcome, ReadAgainRequest, find_missing_objects, read_again},
    validate::{ValidateOutcome, validate, validate_with},
};
#[doc(hidden)]
pub use compat::*;
pub use extensions::Extensions;
pub use filesystem::{
    FileResults, Omission, RunFiles, SourceView, change_directory, check_files, entry_names, open_beneath,
};
pub use host::SystemHost;
pub use limits::{
    EvaluationSettings, LargePlanPermit, Preemptible, admit_large_apply, make_preemptible,
    with_evaluation_limits,
};
pub use modules::{
    DirectoryResolver, InMemoryResolver, ModuleInstaller, ModuleLocations, Modules, Pins, RemoteModules,
    ResolveError, StoredPins, load_module, load_module_with, read_config_files,
};
pub use provider_functions::ProviderFunctions;
pub use providers::locked_versions;
pub use redaction::{
    are_in_public_keys, credential_fields, is_secret_name, is_setting, json_fields, public_key_lines,
    secret_forms,
};
pub use remote_state::BackendAccess;
pub use settings::{AllowedProviders, CredentialFiles, ProviderReuse, Settings};
pub use stop::until_stopped;
