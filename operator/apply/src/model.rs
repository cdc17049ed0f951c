//! The inputs and the result of an apply.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::ProviderConfig;
use ashlar_config::Tree;
use ashlar_diag::{Diag, Diags};
use ashlar_funcs::FunctionContext;
use ashlar_plan::{Plan, Schemas};
use ashlar_port::{HostServices, Progress, Providers, Provisioners, RunStore, StopFlag};
use ashlar_state::State;
use ashlar_value::Value;
use async_trait::async_trait;

/// The plan to apply and the services that the apply uses.
pub struct Inputs<'a> {
    /// The plan to apply.
    pub plan: &'a Plan,
    /// The root module's variables: those stored in the plan, and ephemeral ones, which must be supplied again.
    pub variables: &'a BTreeMap<Arc<str>, Value>,
    /// The configuration, loaded from the source text in the plan.
    pub tree: &'a Tree,
    /// The schemas of the configuration's providers.
    pub schemas: &'a Schemas,
    /// Starts providers.
    pub providers: &'a dyn Providers,
    /// Runs provisioners.
    pub provisioners: &'a dyn Provisioners,
    /// Files, time and randomness for functions. `plantimestamp` must return the plan's timestamp.
    pub caps: &'a dyn FunctionContext,
    /// The engine's clock and source of randomness.
    pub outside: &'a dyn HostServices,
    /// Receives progress events.
    pub progress: &'a dyn Progress,
    /// Stores the journal and the state. The caller must hold the state lock.
    pub store: &'a dyn RunStore,
    /// Once this is set, no new change starts.
    pub stop: &'a StopFlag,
    /// How long running provider calls may continue after a stop request.
    pub patience: GracePeriods,
    /// The value to write to the state's `terraform_version` field.
    pub terraform_version: &'a str,
}

/// Supervises the apply of a plan that may have waited for longer than its credentials last.
///
/// A provider can get its credentials from a data source, whose planned result may have expired. Unlike Terraform, such
/// an apply therefore first rereads the data sources that providers depend on. The new results are used only in
/// provider configurations.
///
/// Before the first change, the apply also opens the ephemeral resources and configures the providers that depend on no
/// change.
#[async_trait]
pub trait Preflight: Sync {
    /// Returns the arguments with which to configure a provider, or an error if the provider must not be used.
    ///
    /// `renewed` and `planned` are two evaluations of the provider's arguments. `renewed` uses the new results of the
    /// data sources, and `planned` uses the results in the plan.
    ///
    /// If a provider depends on a change, the apply can also call this before that change, so that the implementation
    /// can reject the arguments early. `planned` is then `None`, and `renewed` can contain unknown values.
    fn select_arguments(
        &self,
        config: &ProviderConfig,
        planned: Option<&Value>,
        renewed: Value,
    ) -> Result<Value, Diags>;

    /// Called before the first change or save. If it fails or is never called, the apply has stored nothing.
    async fn begin(&self) -> Result<(), Diags>;
}

/// How long running provider calls may continue after a stop request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct GracePeriods {
    /// Milliseconds until providers are asked to cancel their calls.
    pub ask_after_ms: u64,
    /// Milliseconds until providers are killed, which leaves their changes uncertain. `None` waits indefinitely.
    pub end_after_ms: Option<u64>,
}

/// The result of an apply.
pub struct ApplyResult {
    /// The new state.
    pub state: State,
    /// Whether the new state was saved, or can be recovered from the journal.
    pub kept: Persistence,
    /// Errors and warnings.
    pub diags: Diags,
    /// Whether the apply was halted before all steps had run.
    pub interrupted: bool,
    /// The number of completed changes of each kind.
    pub counts: Counts,
}

/// The numbers of changed objects and invoked actions. A replacement counts as both created and destroyed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[expect(missing_docs, reason = "the field names are self-explanatory")]
pub struct Counts {
    pub imported: usize,
    pub created: usize,
    pub updated: usize,
    pub destroyed: usize,
    pub invoked: usize,
}

/// Where the results of an apply were stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Persistence {
    /// The saved state contains all results.
    State,
    /// The state could not be saved, but the journal is complete. The next run recovers the results from it.
    Journal,
    /// Neither the saved state nor the journal is complete.
    Nowhere,
}

/// The error for a walk that ended although some of its nodes never became ready.
pub(crate) fn cycle_error() -> Diag {
    let detail = "Some steps were skipped because their dependencies form a cycle. This is a bug in \
        Ashlar. Create a new plan to see the remaining changes.";
    Diag::error("Apply did not complete", detail)
}
