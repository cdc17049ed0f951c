//! Reads data sources, opens ephemeral resources and configures providers, as far as possible, before an apply changes
//! or saves anything.
//!
//! A failure in this phase leaves no trace, so the caller can try the same plan again.
//! Steps that run in this phase are *early*. The others, which change something or wait for a change, are *late*.
//!
//! A plan can wait for approval for longer than its providers' credentials last. If the caller passes a [`Preflight`],
//! the scheduler therefore calls [`Supervisor::prepare`] first, and then sends every step through
//! [`Supervisor::run_step`].
//!
//! Providers are configured with *renewed* values, which come from reading data sources again. These values must not
//! alter the approved changes, so `renewal` stores them apart from the apply's own values. It uses two *tables* of
//! evaluated values: the *first table* for early steps, and the *late table* for late ones. `schedule` decides which
//! steps are early.

mod schedule;

use std::collections::BTreeMap;

use ashlar_addr::{ConfigResource, Mode, ProviderConfig, ResourceInstance};
use ashlar_diag::Diags;
use ashlar_plan::{Engine, Op, Plan, StepId, graph::Node};
use ashlar_value::Value;
use futures::future::{Either, select};

use self::schedule::{Schedule, Task, Timing};
use crate::{
    Preflight,
    renewal::{LateValues, Renewal, walk},
    steps::{ApplyContext, StepResult},
};

const STOP_POLL_MS: u64 = 100;

/// Runs the steps of an apply that has a [`Preflight`].
pub(crate) struct Supervisor<'r, 'a> {
    context: &'r ApplyContext<'a>,
    preflight: &'r dyn Preflight,
    renewal: &'r Renewal<'r, 'a>,
    late: LateValues<'r, 'a>,
    schedule: Schedule,
}

/// The providers that the plan's steps configure.
pub(crate) fn configured_providers(plan: &Plan) -> Vec<Node> {
    let nodes = plan.steps.iter().filter_map(|step| schedule::node_of(&step.op));
    nodes.filter(|node| matches!(node, Node::Provider(_))).collect()
}

impl<'r, 'a> Supervisor<'r, 'a> {
    pub(crate) fn new(
        context: &'r ApplyContext<'a>,
        preflight: &'r dyn Preflight,
        renewal: &'r Renewal<'r, 'a>,
        late: &'r Engine<'a>,
    ) -> Self {
        Self {
            context,
            preflight,
            renewal,
            late: LateValues::new(late, renewal, &context.engine),
            schedule: Schedule::new(context.plan, renewal.inputs),
        }
    }

    /// Runs the early steps, and then calls `Preflight::begin` to announce the first change. An error without
    /// diagnostics means that the apply was stopped.
    pub(crate) async fn prepare(&self) -> StepResult {
        let ApplyContext { engine, stop, .. } = self.context;
        let run = |task| self.run_early(task);
        let work = Box::pin(walk(&self.schedule.tasks, engine.max_started(), run));
        let stopped = Box::pin(async {
            while !stop.is_set() {
                engine.outside.pause(STOP_POLL_MS).await;
            }
        });
        let warnings = match select(work, stopped).await {
            Either::Left((result, _)) if !stop.is_set() => result?,
            _ => return Err(Diags::new()),
        };

        self.preflight.begin().await?;
        Ok(warnings)
    }

    /// Executes one step after [`Self::prepare`]. An early step has already run, and succeeds immediately.
    pub(crate) async fn run_step(&self, id: StepId) -> StepResult {
        if self.schedule.is_early(id) {
            return Ok(Diags::new());
        }

        match self.op(id) {
            Some(Op::Release(resource)) if self.schedule.stays_open(resource) => Ok(Diags::new()),
            Some(Op::Configure(config)) if self.is_renewed(config) => {
                self.prepare_late(&Node::Provider(config.clone()))?;
                self.configure(config, self.late.arguments(config).await?).await
            }
            Some(Op::Configure(config)) => self.configure(config, BTreeMap::new()).await,
            Some(Op::Open(resource)) if self.schedule.opens_with_renewed(resource) => {
                self.prepare_late(&Node::Resource(resource.clone()))?;
                self.open(self.late.engine, resource).await
            }
            _ => self.context.run_step(id).await,
        }
    }

    /// Executes one task of [`Self::prepare`].
    async fn run_early(&self, task: Task) -> StepResult {
        let id = match task {
            Task::Step(id) => id,
            Task::Renew(node) => return self.renew(&node).await,
        };

        match self.op(id) {
            Some(Op::Configure(config)) if self.is_renewed(config) => {
                self.configure(config, self.renewal.arguments(config).await?)
                    .await
            }
            Some(Op::Configure(config)) => self.configure(config, BTreeMap::new()).await,
            Some(Op::Open(resource)) if self.schedule.opens_with_renewed(resource) => {
                self.open(self.renewal.engine, resource).await
            }
            _ => self.context.run_step(id).await,
        }
    }

    /// Gives a node its value in the first table of the renewal.
    async fn renew(&self, node: &Node) -> StepResult {
        match (node, self.schedule.timing(node)) {
            // The provider's early step has configured it.
            (Node::Provider(_), Timing::Early(_)) => {}
            (Node::Provider(config), _) => self.configure_for_reads(config).await?,
            // The early step of an ephemeral resource has opened it, so its value is only copied.
            (Node::Resource(resource), Timing::Early(_)) => {
                copy_value(resource, &self.context.engine, self.renewal.engine)
            }
            (Node::Resource(resource), Timing::Late) => self.renewal.leave_unopened(resource),
            _ => return self.renewal.evaluate(node).await,
        }
        Ok(Diags::new())
    }

    /// Configures each instance of a provider with the arguments that `Preflight::select_arguments` returns. `renewed`
    /// has the renewed arguments of the instances that depend on a data source. For any other instance, the planned
    /// arguments take their place.
    async fn configure(
        &self,
        config: &ProviderConfig,
        renewed: BTreeMap<ProviderConfig, Value>,
    ) -> StepResult {
        let select = |instance: &ProviderConfig, planned: Value| {
            let renewed = renewed.get(instance).unwrap_or(&planned).clone();
            self.preflight.select_arguments(instance, Some(&planned), renewed)
        };
        let unknown_allowed = false;
        self.context
            .engine
            .configure_with(config, unknown_allowed, &select)
            .await
    }

    /// Handles a provider that has no early step. `Preflight::select_arguments` first checks the arguments, which may
    /// be partly unknown. The provider is then configured if its arguments are known, and the renewal needs it to read
    /// a data source or open an ephemeral resource.
    async fn configure_for_reads(&self, config: &ProviderConfig) -> Result<(), Diags> {
        let mut is_known = true;
        for (instance, arguments) in self.renewal.arguments(config).await? {
            is_known &= arguments.is_wholly_known();
            self.preflight.select_arguments(&instance, None, arguments)?;
        }

        // A `user` is a resource that uses the provider. `Timing::Never` means that the plan has no step to open an
        // ephemeral resource, because only data sources need it.
        let is_read_early = |user: &ConfigResource| {
            user.resource.mode == Mode::Data
                || self.schedule.timing(&Node::Resource(user.clone())) == Timing::Never
        };
        let node = Node::Provider(config.clone());
        let is_needed = self.renewal.inputs.users(&node).any(is_read_early);
        if is_known && is_needed {
            let unknown_allowed = false;
            self.renewal.engine.configure(config, unknown_allowed).await?;
        }
        Ok(())
    }

    /// Opens an ephemeral resource once, with the values of `engine`, and passes the result to the apply's own steps.
    async fn open(&self, engine: &Engine<'a>, resource: &ConfigResource) -> StepResult {
        let record = |address: &ResourceInstance, check| self.context.record_check(address, check);
        let warnings = engine.open(resource, &record).await?;
        copy_value(resource, engine, &self.context.engine);
        Ok(warnings)
    }

    /// Fills the late table with the values that `node` refers to.
    fn prepare_late(&self, node: &Node) -> Result<(), Diags> {
        self.context
            .state_writer
            .read(|state| self.late.prepare(node, state))
    }

    fn is_renewed(&self, config: &ProviderConfig) -> bool {
        self.renewal.inputs.is_renewed(&Node::Provider(config.clone()))
    }

    fn op(&self, id: StepId) -> Option<&'a Op> {
        self.context.plan.steps.get(id.0 as usize).map(|step| &step.op)
    }
}

/// Copies the value of a resource between engines, in each module instance that has one.
fn copy_value(resource: &ConfigResource, from: &Engine<'_>, to: &Engine<'_>) {
    for (module, address) in to.values.resource_addresses(resource) {
        if let Some(source) = from.values.instance(&address.module)
            && let Some(value) = source.resource(&address.resource)
        {
            module.set_resource(&address.resource, value.clone());
        }
    }
}
