//! Reads, opens and configures as much as possible before an apply changes or saves anything.
//!
//! A failure in this phase leaves no trace, so the caller can try the same plan again.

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

    /// Runs the early steps, and then lets the caller begin. An error without diagnostics means that the apply was stopped.
    pub(crate) async fn prepare(&self) -> StepResult {
        let (engine, stop) = (&self.context.engine, self.context.stop);
        let work = Box::pin(walk(&self.schedule.tasks, engine.max_started(), |task| {
            self.run_early(task)
        }));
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

    /// Executes one step after [`Self::prepare`].
    pub(crate) async fn run_step(&self, id: StepId) -> StepResult {
        match self.op(id) {
            _ if self.schedule.is_early(id) => Ok(Diags::new()),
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

    async fn renew(&self, node: &Node) -> StepResult {
        match (node, self.schedule.timing(node)) {
            (Node::Provider(_), Timing::Early(_)) => {}
            (Node::Provider(config), _) => self.configure_for_reads(config).await?,
            (Node::Resource(resource), Timing::Early(_)) => {
                copy(resource, &self.context.engine, self.renewal.engine)
            }
            (Node::Resource(resource), Timing::Late) => self.renewal.leave_unopened(resource),
            _ => return self.renewal.evaluate(node).await,
        }
        Ok(Diags::new())
    }

    /// `renewed` has the arguments of the instances that depend on a data source.
    async fn configure(
        &self,
        config: &ProviderConfig,
        renewed: BTreeMap<ProviderConfig, Value>,
    ) -> StepResult {
        let select = |instance: &ProviderConfig, planned: Value| {
            let renewed = renewed.get(instance).unwrap_or(&planned).clone();
            self.preflight.select_arguments(instance, Some(&planned), renewed)
        };
        self.context.engine.configure_with(config, false, &select).await
    }

    /// Compares what is already known about a provider without an early step. Configures it if a read needs it.
    async fn configure_for_reads(&self, config: &ProviderConfig) -> Result<(), Diags> {
        let mut is_known = true;
        for (instance, arguments) in self.renewal.arguments(config).await? {
            is_known &= arguments.is_wholly_known();
            self.preflight.select_arguments(&instance, None, arguments)?;
        }

        let is_needed = self
            .renewal
            .inputs
            .users(&Node::Provider(config.clone()))
            .any(|user| {
                user.resource.mode == Mode::Data
                    || self.schedule.timing(&Node::Resource(user.clone())) == Timing::Never
            });
        if is_known && is_needed {
            self.renewal.engine.configure(config, false).await?;
        }
        Ok(())
    }

    /// Opens an ephemeral resource once, with the values of `engine`, and passes the result to the apply's own steps.
    async fn open(&self, engine: &Engine<'a>, resource: &ConfigResource) -> StepResult {
        let record = |address: &ResourceInstance, check| self.context.record_check(address, check);
        let warnings = engine.open(resource, &record).await?;
        copy(resource, engine, &self.context.engine);
        Ok(warnings)
    }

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

fn copy(resource: &ConfigResource, from: &Engine<'_>, to: &Engine<'_>) {
    for (module, address) in to.values.resource_addresses(resource) {
        let source = from.values.instance(&address.module);
        if let Some(value) = source
            .as_ref()
            .and_then(|source| source.resource(&address.resource))
        {
            module.set_resource(&address.resource, value.clone());
        }
    }
}
