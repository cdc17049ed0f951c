//! Reads the inputs of a new plan again, to find the values that differ at every read.
//!
//! An approval cannot cover such a value, like a token from a data source, because the next read returns another one.
//!
//! A *suspect* is an attribute of a data source whose value has changed since an earlier state. A *further read*
//! evaluates the providers' arguments and reads the data sources of the suspects, without planning any resource. The
//! *pending* plan is an earlier plan that awaits approval, and that this run checks again.

use std::{collections::BTreeSet, time::Duration};

use ashlar_addr::{ConfigResource, Mode};
use ashlar_api::Reason;
use ashlar_controller_model::{
    run::{request::PlanParams, result::RunError},
    sources::bundle::Bundle,
};
use ashlar_plan::Plan;
use ashlar_provenance::{Attribute, Block, BlockArguments, Observed, Reads};
use ashlar_runner::{Extensions, ReadAgainRequest, read_again};
use ashlar_state::State;
use tokio::time::{Instant, sleep_until};

use crate::run::{
    context::{
        hooks::RunHooks,
        session::{RunSession, require_inputs},
    },
    inputs::{
        remote_states::RemoteStates,
        variables,
        workdir::{Changes, Snapshot},
    },
    plan::engine::Created,
};

/// The time between two reads. Signatures and similar values often depend on the current second.
const INTERVAL: Duration = Duration::from_millis(1010);
/// A value varies if it has changed in each of this many further reads.
const READS_OF_VARYING: usize = 2;

/// A plan together with the files that its apply would have.
#[derive(Clone, Copy)]
pub(crate) struct PlanWithFiles<'a> {
    pub(crate) plan: &'a Plan,
    pub(crate) bundle: &'a Bundle,
    pub(crate) written: &'a Changes,
}

/// The result of one further read.
pub(crate) struct Reading {
    /// The plan's refreshed state, with the data sources that were read again.
    state: State,
    pub(crate) arguments: BlockArguments,
}

/// The further reads for one plan. Each is made when it is first needed, and then reused.
pub(crate) struct FurtherReads<'a> {
    session: &'a RunSession,
    params: &'a PlanParams,
    state: &'a State,
    created: &'a Created,
    /// The attributes that the changes of the new plan or of the pending one refer to.
    reads: Reads,
    /// The plan's values of `reads`.
    planned: Observed,
    /// The attributes of data sources whose values differ from those in an earlier state.
    suspects: BTreeSet<Attribute>,
    readings: Vec<Reading>,
    last_read: Instant,
}

impl<'a> FurtherReads<'a> {
    /// Prepares the reads for the new plan `created`. If this run checks a pending plan again, `pending` has the
    /// refreshed state of that plan, and the attributes that its changes refer to.
    pub(crate) fn new(
        session: &'a RunSession,
        params: &'a PlanParams,
        state: &'a State,
        created: &'a Created,
        pending: Option<(&State, &Reads)>,
    ) -> Self {
        let mut reads = created.provenance.reads.clone();
        if let Some((_, pending_reads)) = pending {
            reads.extend(pending_reads);
        }
        let planned = reads.observe(&created.plan.prior_state);

        // A value that equals the one in the earlier state does not differ at every read, so it is no suspect. Neither
        // is a value of `terraform_remote_state`, which only returns the stored outputs of another Workspace.
        let earlier_state = pending.map_or(state, |(pending_state, _)| pending_state);
        let earlier = reads.observe(earlier_state);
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
    pub(crate) async fn reading(&mut self, index: usize) -> Result<&Reading, RunError> {
        while self.readings.len() <= index {
            sleep_until(self.last_read + INTERVAL).await;
            let subject = PlanWithFiles {
                plan: &self.created.plan,
                bundle: &self.created.bundle,
                written: &self.created.written,
            };
            let data_sources: BTreeSet<_> = self
                .suspects
                .iter()
                .map(|suspect| suspect.address.resource.config())
                .collect();
            let data_sources: Vec<_> = data_sources.into_iter().collect();

            let reading = self.read(subject, &data_sources).await?;
            self.readings.push(reading);
            self.last_read = Instant::now();
        }
        Ok(&self.readings[index])
    }

    /// The suspects whose values changed in every further read, each time compared with the read before. The first
    /// comparison is with the plan's own read.
    pub(crate) async fn varying(&mut self) -> Result<BTreeSet<Attribute>, RunError> {
        let mut varying = self.suspects.clone();
        let mut previous = self.planned.clone();
        for index in 0..READS_OF_VARYING {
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

    /// The attributes in `reads` whose values in `state` differ from those in the new plan.
    pub(crate) fn differences(&self, state: &State) -> BTreeSet<Attribute> {
        let other = self.reads.observe(state);
        let all = self.planned.keys().chain(other.keys());
        all.filter(|attribute| self.planned.get(attribute) != other.get(attribute))
            .cloned()
            .collect()
    }

    /// Evaluates the providers' arguments of `subject`, and reads `data_sources` again.
    ///
    /// This starts new provider processes, as an apply does after a long wait. A reused process could return a cached
    /// value, and so hide that the value varies.
    pub(crate) async fn read(
        &self,
        subject: PlanWithFiles<'_>,
        data_sources: &[ConfigResource],
    ) -> Result<Reading, RunError> {
        let session = self.session;
        let PlanWithFiles {
            plan,
            bundle,
            written,
        } = subject;
        let inputs = require_inputs(&self.params.inputs, Reason::PlanFailed)?;
        let files = Snapshot::of(bundle).with(written.clone());
        let workdir_name = session.workdir_name(bundle, self.state);
        let workdir = session.workdir(&workdir_name, &files, Reason::PlanFailed)?;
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
        let secrets: Vec<_> = inputs.withheld.iter().map(|secret| secret.text.clone()).collect();
        let hooks = RunHooks::new(&self.created.preserved);
        let extensions = Extensions::default()
            .with_hooks(&hooks)
            .with_public_env(&public_env)
            .with_secrets(&secrets);
        let outcome = Box::pin(read_again(&settings, plan, request, extensions)).await;

        let redactor = inputs.redactor.with_engine(outcome.redact);
        let Some(reading) = outcome.reading else {
            let message = redactor.errors(&outcome.diags, &outcome.sources);
            return Err(RunError::failed(Reason::PlanFailed, message));
        };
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
