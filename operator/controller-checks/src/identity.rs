//! Keyed hashes that name a check's objects and authenticate its results. Pure.
//!
//! A *check* is a container that examines a plan for a policy rule. Its *scope* is the Workspace or the pull request
//! preview to which the plan belongs.
//!
//! The *seal* of a result is a keyed hash of its fields and of the check's [`Identity`]. Seals are stored in statuses,
//! so the inputs of the hashes must not change between releases.

use ashlar_api::CheckResult;
use ashlar_controller_model::gate::check::{CheckRequest, CheckRule, CheckScope};
use ashlar_status::released_text::check_result::reports_missing_export;
use ashlar_store::kube::{OperatorKey, WorkspaceKeys};
use serde_json::{Value, json};
use subtle::ConstantTimeEq;

use crate::snapshot::Snapshot;

/// Computes the keyed hashes. Its key is derived like a Workspace's key, but from the name `checks` in place of a UID.
/// No Workspace can have that UID, so no run receives the key.
pub(crate) struct Signer(WorkspaceKeys);

/// Identifies a check: one version of one rule, for one plan of one scope, in one round. A user's request to reconcile
/// begins a new *round*, so that the check runs again.
pub(crate) struct Identity<'a> {
    signer: &'a Signer,
    hash: String,
}

/// A result together with `awaits_export`, for which [`CheckResult`] has no field. That flag is encoded in the seal; see
/// [`Identity::seal`].
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct CheckState {
    pub(crate) result: CheckResult,
    /// Whether the result is inconclusive because the exported plan was missing.
    pub(crate) awaits_export: bool,
}

impl From<CheckResult> for CheckState {
    fn from(result: CheckResult) -> Self {
        Self {
            result,
            awaits_export: false,
        }
    }
}

impl Signer {
    pub(crate) fn new(key: &OperatorKey) -> Self {
        Self(key.workspace("checks"))
    }

    pub(crate) fn hash(&self, purpose: &str, content: Value) -> String {
        self.0
            .keyed_hash(json!([purpose, content]).to_string().as_bytes())
    }

    /// Identifies the scope, in a form that fits into a label value.
    pub(crate) fn scope_id(&self, scope: &CheckScope) -> String {
        format!(
            "{:.32}",
            self.hash("scope", json!([scope.workspace.uid, scope.pull_request]))
        )
    }

    /// The *version* of a rule: a hash of the rule and of `snapshot`, which has the contents of its files and
    /// variables.
    ///
    /// `snapshot` is `None` if the files or variables are unavailable. The check cannot run then, so the only possible
    /// result for that version is inconclusive.
    pub(crate) fn version(&self, rule: &CheckRule, snapshot: Option<&Snapshot>) -> String {
        let content = snapshot.map(|snapshot| self.0.keyed_hash(&snapshot.encode()));
        self.hash("version", json!([rule.name, rule.rule, content]))
    }

    pub(crate) fn identity(
        &self,
        request: &CheckRequest,
        rule: &CheckRule,
        snapshot: Option<&Snapshot>,
    ) -> Identity<'_> {
        let scope = self.scope_id(&request.scope);
        let version = self.version(rule, snapshot);
        let content = json!([scope, request.digest, request.round, request.masked, version]);
        Identity {
            signer: self,
            hash: self.hash("check", content),
        }
    }
}

impl Identity<'_> {
    /// The name of the next Job, after `attempts` attempts have ended.
    pub(crate) fn job_name(&self, attempts: i32) -> String {
        format!("ashlar-check-{:.32}-{}", self.hash, attempts.saturating_add(1))
    }

    /// Returns the result with its seal.
    ///
    /// The seal differs depending on [`CheckState::awaits_export`]. [`Self::verify`] recovers the flag by
    /// trying both values.
    pub(crate) fn seal(&self, state: CheckState) -> CheckResult {
        let purpose = if state.awaits_export {
            "result without export"
        } else {
            "result"
        };

        let mut result = state.result;
        result.seal.clear();
        result.seal = self.signer.hash(purpose, json!([self.hash, result]));
        result
    }

    /// The recorded result that was sealed for this identity.
    pub(crate) fn find(&self, recorded: &[CheckResult]) -> Option<CheckState> {
        let mut results = recorded.iter().map(original);
        let mut state = results.find_map(|result| self.verify(&result))?;
        // Earlier releases recorded a missing export only in the result's message.
        state.awaits_export |= reports_missing_export(&state.result);
        Some(state)
    }

    /// Returns the state that has this result's seal, if the result is authentic.
    pub(crate) fn verify(&self, result: &CheckResult) -> Option<CheckState> {
        let candidates = [false, true].map(|awaits_export| CheckState {
            result: result.clone(),
            awaits_export,
        });
        candidates.into_iter().find(|candidate| {
            let expected = self.seal(candidate.clone()).seal;
            bool::from(expected.as_bytes().ct_eq(result.seal.as_bytes()))
        })
    }
}

/// Preserves the rule's recorded result while the rule's files are temporarily unreadable. The check's identity depends
/// on those files, so the result cannot be verified during that time.
///
/// Returns `pending` with the recorded result as JSON in its `seal` field, from which [`Identity::find`] later recovers it.
pub(crate) fn carry_over(pending: CheckResult, recorded: &[CheckResult]) -> CheckResult {
    let earlier = recorded.iter().find(|result| result.rule == pending.rule);
    CheckResult {
        seal: json!(earlier.map(original).unwrap_or_default()).to_string(),
        ..pending
    }
}

/// The result that [`carry_over`] has stored in the `seal` field of `result`, or `result` itself if there is none.
fn original(result: &CheckResult) -> CheckResult {
    serde_json::from_str(&result.seal).unwrap_or_else(|_| result.clone())
}
