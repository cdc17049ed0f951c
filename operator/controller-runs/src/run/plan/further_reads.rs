//! Reads the inputs of a new plan again, to find the values that differ at every read.

use std::{collections::BTreeSet, time::Duration};

use ashlar_addr::{ConfigResource, Mode};
use ashlar_api::Reason;
use ashlar_controller_model::{bundle::Bundle, request::PlanParams, result::RunError};
use ashlar_plan::Plan;
use ashlar_provenance::{Attribute, Block, BlockArguments, Observed, Reads};
use ashlar_runner::{Extensions, ReadAgainRequest, read_again};
use ashlar_state::State;
use tokio::time::{Instant, sleep_until};

use super::create::Created;
use crate::run::{
    hooks::RunHooks,
    remote_states::RemoteStates,
    session::{RunSession, require_inputs},
    variables,
    workdir::{Changes, Snapshot},
};

/// Signatures and similar values often depend on the current second.
const INTERVAL: Duration = Duration::from_millis(1010);

/// A plan together with the files that its apply would have.
#[derive(Clone, Copy)]
pub(super) struct PlanWithFiles<'a> {
    pub(super) plan: &'a Plan,
    pub(super) bundle: &'a Bundle,
    pub(super) written: &'a Changes,
}

/// The result of one further read.
pub(super) struct Reading {
    /// The plan's refreshed state, with the data sources that were read again.
    state: State,
    pub(super) arguments: BlockArguments,
}

pub(super) struct FurtherReads<'a> {
    session: &'a RunSession,
    params: &'a PlanParams,
    state: &'a State,
    created: &'a Created,
    reads: Reads,
    /// The plan's values of `reads`.
    planned: Observed,
    /// The attributes of data sources whose values differ from those in an earlier state.
    suspects: BTreeSet<Attribute>,
    readings: Vec<Reading>,
    last_read: Instant,
}

impl<'a> FurtherReads<'a> {
    /// `pending` has the refreshed state and the reads of the plan that `created` checks.
    pub(super) fn new(
        session: &'a RunSession,
        params: &'a PlanParams,
        state: &'a State,
        created: &'a Created,
        pending: Option<(&State, &Reads)>,
    ) -> Self {
        let mut reads = created.provenance.reads.clone();
        if let Some((_, theirs)) = pending {
            reads.extend(theirs);
        }
        let planned = reads.observe(&created.plan.prior_state);

        // A value that an earlier plan has seen too does not differ at every read. Nor does another Workspace's output.
        let earlier = reads.observe(pending.map_or(state, |(pending, _)| pending));
        let suspects = planned.iter().filter(|(attribute, value)| {
            let resource = &attribute.address.resource.resource;
            resource.mode == Mode::Data
                && &*resource.kind != "terraform_remote_state"
                && earlier.get(attribute) != Some(value)
        });
        Self {
            suspects: suspects.map(|(attribute, _)| attribute.clone()).collect(),
            session,
            params,
            state,
            created,
            reads,
            planned,
            readings: Vec::new(),
            last_read: Instant::now(),
        }
    }

    /// The reading with this index, which is made when it is first needed.
    pub(super) async fn reading(&mut self, index: usize) -> Result<&Reading, RunError> {
        while self.readings.len() <= index {
            sleep_until(self.last_read + INTERVAL).await;
            let Created {
                plan,
                bundle,
                written,
                ..
            } = self.created;
            let data = BTreeSet::from_iter(
                self.suspects
                    .iter()
                    .map(|suspect| suspect.address.resource.config()),
            );
            let reading = self
                .read(
                    PlanWithFiles {
                        plan,
                        bundle,
                        written,
                    },
                    &Vec::from_iter(data),
                )
                .await?;
            self.readings.push(reading);
            self.last_read = Instant::now();
        }
        Ok(&self.readings[index])
    }

    /// The attributes that the changes refer to, and that had another value in each of three reads.
    pub(super) async fn varying(&mut self) -> Result<BTreeSet<Attribute>, RunError> {
        let (mut varying, mut previous) = (self.suspects.clone(), self.planned.clone());
        for index in 0..2 {
            if varying.is_empty() {
                break;
            }
            self.reading(index).await?;
            let observed = self.reads.observe(&self.readings[index].state);
            varying.retain(|attribute| observed.get(attribute) != previous.get(attribute));
            previous = observed;
        }
        Ok(varying)
    }

    /// The attributes that the changes of either plan refer to, and that have another value in `state`.
    pub(super) fn differences(&self, state: &State) -> BTreeSet<Attribute> {
        let other = self.reads.observe(state);
        let all = self.planned.keys().chain(other.keys());
        all.filter(|attribute| self.planned.get(attribute) != other.get(attribute))
            .cloned()
            .collect()
    }

    /// Uses new provider processes, like an apply that has waited. A process can cache a value that differs in the next one.
    pub(super) async fn read(
        &self,
        subject: PlanWithFiles<'_>,
        data_sources: &[ConfigResource],
    ) -> Result<Reading, RunError> {
        let (session, plan, bundle) = (self.session, subject.plan, subject.bundle);
        let inputs = require_inputs(&self.params.inputs, Reason::PlanFailed)?;
        let files = Snapshot::of(bundle).with(subject.written.clone());
        let workdir = session.workdir(
            &session.workdir_name(bundle, self.state),
            &files,
            Reason::PlanFailed,
        )?;
        let credentials = session.credentials(inputs, Reason::PlanFailed).await?;

        let mut settings = session.runner_settings(inputs, &workdir, &credentials);
        let destroys = plan.options.mode == ashlar_plan::Mode::Destroy;
        settings.states = Some(RemoteStates::for_run(session, self.state, destroys).await);
        settings.warm = None;

        let request = ReadAgainRequest {
            data_sources,
            inputs: variables::remaining_ephemeral(plan, &inputs.variables, bundle.tfvars_files()),
            env: credentials.env(inputs),
            folder: workdir.root(bundle),
            confines: Some(workdir.path().to_owned()),
            held: bundle.directory_paths(),
        };
        let public_env = credentials.public_env(inputs);
        let secrets = Vec::from_iter(inputs.withheld.iter().map(|secret| secret.text.clone()));
        let hooks = RunHooks::new(&self.created.preserved);
        let extensions = Extensions::default()
            .with_hooks(&hooks)
            .with_public_env(&public_env)
            .with_secrets(&secrets);
        let outcome = Box::pin(read_again(&settings, plan, request, extensions)).await;

        let redactor = inputs.redactor.with_engine(outcome.redact);
        let failure = || {
            RunError::failed(
                Reason::PlanFailed,
                redactor.errors(&outcome.diags, &outcome.sources),
            )
        };
        let reading = outcome.reading.ok_or_else(failure)?;
        let providers = reading
            .providers
            .into_iter()
            .map(|(config, value)| (Block::Provider(config), value));
        Ok(Reading {
            state: reading.state,
            arguments: providers.chain(hooks.take_reads()).collect(),
        })
    }
}
