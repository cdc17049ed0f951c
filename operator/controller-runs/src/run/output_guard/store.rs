//! Saves the names of the withheld outputs together with each state of an apply.
//!
//! An output is *withheld* if it contains a secret although it is not marked as sensitive. If the names were saved
//! separately, a crash between the two writes could cause such an output to be published.

use ashlar_controller_model::states::state_record::StateRecord;
use ashlar_diag::Diags;
use ashlar_plan::{Action, Plan};
use ashlar_port::{Record, RunStore};
use ashlar_store::kube::KubeStore;
use async_trait::async_trait;
use tokio::sync::Notify;

use super::guard::OutputGuard;

/// The operator's [`RunStore`] for an apply. It wraps a [`KubeStore`], and saves each state in one write with a record
/// of the outputs that `guard` withholds from it. Journal records pass through unchanged.
pub(in crate::run) struct GuardedStore<'a> {
    pub(in crate::run) store: &'a KubeStore,
    pub(in crate::run) guard: &'a OutputGuard<'a>,
    /// The record that the apply began with.
    pub(in crate::run) record: &'a StateRecord,
    /// Whether to omit the results of the data sources that the apply reads. With an apply identity, they can be its
    /// tokens, and authors can read the state. The next plan reads those data sources again.
    pub(in crate::run) hides_reads: bool,
    /// Notified after each save.
    pub(in crate::run) saved: &'a Notify,
}

#[async_trait]
impl RunStore for GuardedStore<'_> {
    async fn journal(&self, records: Vec<Record>) -> Result<(), Diags> {
        self.store.journal(records).await
    }

    async fn save(&self, mut state: Vec<u8>, covered: usize) -> Result<(), Diags> {
        if self.hides_reads {
            state = without_reads(state, self.guard.plan)?;
        }
        let mut record = self.record.clone();
        if self.guard.can_withhold() {
            let withheld = self.guard.withheld(&ashlar_state::read(&state)?);
            record.baseline.set_withheld(withheld);
        }

        self.store
            .save_with_record(&state, covered, record.encode())
            .await?;
        self.saved.notify_one();
        Ok(())
    }
}

/// Undoes the reads of the apply of `plan` in a state file.
fn without_reads(file: Vec<u8>, plan: &Plan) -> Result<Vec<u8>, Diags> {
    let mut reads = plan
        .changes
        .iter()
        .filter(|change| change.action == Action::Read)
        .peekable();
    if reads.peek().is_none() {
        return Ok(file);
    }

    let mut state = ashlar_state::read(&file)?;
    for read in reads {
        let planned = plan.prior_state.current(&read.address).cloned();
        state.set(&read.address, None, &read.provider, planned);
    }
    ashlar_state::write(&state, plan.options.dialect.version())
}
