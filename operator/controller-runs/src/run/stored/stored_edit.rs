//! The stored plan of an Operation: the state that results from it, and the digest that an approval refers to.

use ashlar_controller_model::{hash::canonical, run::operation::StateOperation};
use ashlar_diag::{Diag, Diags};
use ashlar_store::Recovered;
use serde::{Deserialize, Serialize};
use serde_json::json;
use sha2::{Digest, Sha256};

use crate::run::{context::session::RunSession, transfer::ledger::Version};

/// The result of a state edit. It is stored between the plan and the apply, so later releases must be able to read it.
#[derive(Serialize, Deserialize)]
pub(in crate::run) struct StoredEdit {
    /// The new state file. The apply assigns the serial. If the lineage is empty, the apply assigns that too.
    #[serde(with = "serde_bytes")]
    pub(in crate::run) state: Vec<u8>,
    /// The addresses of the *uncertain* changes that the Operation resolves. The outcome of such a change is unknown
    /// after an interrupted apply.
    pub(in crate::run) resolves: Vec<String>,
    /// The external state that a `Cutover` or `Recover` copies.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(in crate::run) copied: Option<Version>,
}

impl StoredEdit {
    /// The digest of the edit. It covers the Operation, and the state before and after the edit.
    ///
    /// It also covers the digest of the last apply that started. Starting this edit therefore changes the digest of any
    /// later plan for it, so an approval is valid only once.
    pub(in crate::run) fn digest(
        &self,
        session: &RunSession,
        operation: &StateOperation,
        before: &Recovered,
    ) -> String {
        let basis = json!([
            operation.uid,
            before.state.lineage,
            before.state.serial,
            before.begun,
            session.history.consumed_approvals.first(),
            self.resolves
        ]);
        let mut parts = canonical([
            (&b"operation"[..], basis.to_string().as_bytes()),
            (b"state", &self.state),
        ]);
        let copied = self.copied.iter();
        parts.extend(canonical(
            copied.map(|version| (version.location.as_bytes(), version.hash.as_bytes())),
        ));

        let keyed = session.env.keys.keyed_hash(&parts);
        format!("sha256:{}", hex::encode(Sha256::digest(keyed)))
    }

    pub(in crate::run) async fn save(&self, session: &RunSession, digest: &str) -> Result<(), Diags> {
        let bytes = rmp_serde::to_vec_named(self)
            .map_err(|error| Diag::error("Failed to store the plan", format!("{error}.")))?;
        session.plans(session.client()).save(digest, &bytes).await
    }

    pub(in crate::run) async fn load(session: &RunSession, digest: &str) -> Result<Option<Self>, Diags> {
        let bytes = session.plans(session.client()).load(digest).await?;
        Ok(bytes.and_then(|bytes| rmp_serde::from_slice(&bytes).ok()))
    }
}
