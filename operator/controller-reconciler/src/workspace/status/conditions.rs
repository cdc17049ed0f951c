//! Edits a list of conditions according to the kstatus conventions, on which Flux and Argo CD rely.
//!
//! `Reconciling` and `Stalled` are present only while they are true, and never together with each other or `Ready=True`.

use ashlar_api::Reason;
use ashlar_controller_model::reporting::{message::truncate, time::status_time};
use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;

use crate::cluster::gitops::intent::STILL_DESIRED;

pub(crate) const READY: &str = "Ready";
pub(super) const RECONCILING: &str = "Reconciling";
pub(crate) const STALLED: &str = "Stalled";
pub(super) const SOURCE_READY: &str = "SourceReady";
pub(super) const PLANNED: &str = "Planned";
pub(super) const AWAITING_APPROVAL: &str = "AwaitingApproval";
pub(super) const APPLIED: &str = "Applied";
pub(super) const DRIFTED: &str = "Drifted";
pub(super) const REPLICATED: &str = "Replicated";
pub(super) const AWAITING_PRUNE: &str = "AwaitingPrune";
pub(crate) const SUSPENDED: &str = "Suspended";
const ACTIONS_UNSAFE: &str = "ActionsUnsafe";
pub(super) const OUTDATED_CRD: &str = "OutdatedCRD";

/// The order of the conditions in the status.
const ORDER: [&str; 14] = [
    READY,
    RECONCILING,
    STALLED,
    SOURCE_READY,
    PLANNED,
    AWAITING_APPROVAL,
    APPLIED,
    DRIFTED,
    REPLICATED,
    STILL_DESIRED,
    AWAITING_PRUNE,
    SUSPENDED,
    ACTIONS_UNSAFE,
    OUTDATED_CRD,
];

#[derive(Clone, Copy)]
pub(super) enum Status {
    True,
    False,
    Unknown,
}

impl Status {
    fn as_str(self) -> &'static str {
        match self {
            Self::True => "True",
            Self::False => "False",
            Self::Unknown => "Unknown",
        }
    }
}

/// An edit of a list of conditions. If a condition has the same status as before the edit, it retains its
/// `lastTransitionTime`, even if it was removed or changed in between.
pub(crate) struct Conditions<'a> {
    before: &'a [Condition],
    current: Vec<Condition>,
    generation: i64,
    now: Timestamp,
}

impl<'a> Conditions<'a> {
    pub(crate) fn new(before: &'a [Condition], generation: i64, now: Timestamp) -> Self {
        Self {
            before,
            current: before.to_vec(),
            generation,
            now,
        }
    }

    /// Returns the conditions in a fixed order, so that an unchanged status compares equal.
    pub(crate) fn finish(mut self) -> Vec<Condition> {
        self.current
            .sort_by_key(|condition| ORDER.iter().position(|type_| *type_ == condition.type_));
        self.current
    }

    /// The previous condition of this type, if it had this status.
    pub(super) fn previous(&self, type_: &str, status: Status) -> Option<&Condition> {
        self.before
            .iter()
            .find(|condition| condition.type_ == type_ && condition.status == status.as_str())
    }

    /// Whether `Ready` already describes the current generation.
    pub(super) fn is_generation_reported(&self) -> bool {
        self.before.iter().any(|condition| {
            condition.type_ == READY && condition.observed_generation == Some(self.generation)
        })
    }

    pub(super) fn set(&mut self, type_: &str, status: Status, reason: Reason, message: &str) {
        let since = self
            .previous(type_, status)
            .map(|previous| previous.last_transition_time.clone());

        self.remove(&[type_]);
        self.current.push(Condition {
            type_: type_.to_owned(),
            status: status.as_str().to_owned(),
            reason: reason.as_str().to_owned(),
            message: truncate(message),
            observed_generation: Some(self.generation),
            last_transition_time: since.unwrap_or_else(|| status_time(self.now)),
        });
    }

    pub(super) fn remove(&mut self, types: &[&str]) {
        self.current
            .retain(|condition| !types.contains(&&*condition.type_));
    }

    /// Sets `Ready` for a Workspace on which the controller is not working.
    pub(super) fn ready(&mut self, status: Status, reason: Reason, message: &str) {
        self.remove(&[RECONCILING, STALLED, AWAITING_APPROVAL]);
        self.set(READY, status, reason, message);
    }

    /// Reports that the controller is working on the Workspace.
    pub(super) fn progressing(&mut self, reason: Reason, message: &str) {
        self.remove(&[STALLED]);
        self.set(READY, Status::Unknown, reason, message);
        self.set(RECONCILING, Status::True, Reason::Progressing, message);
    }

    /// Reports a problem that may resolve itself.
    pub(super) fn retrying(&mut self, reason: Reason, message: &str) {
        self.ready(Status::False, reason, message);
        self.set(RECONCILING, Status::True, Reason::ProgressingWithRetry, message);
    }

    /// Reports a problem that a user must fix.
    pub(crate) fn stalled(&mut self, reason: Reason, message: &str) {
        self.ready(Status::False, reason, message);
        self.set(STALLED, Status::True, reason, message);
    }

    /// Sets the condition `Suspended`. `record` says who suspended the Workspace and why, and is `None` after a resume.
    ///
    /// A new Workspace inherits the suspension that is stored with its state. After a resume, the condition remains as
    /// `False`, so that the Workspace does not inherit that suspension again.
    pub(crate) fn suspended(&mut self, record: Option<&str>) {
        match record {
            Some(record) => self.set(SUSPENDED, Status::True, Reason::Suspended, record),
            None => {
                let message = "The recorded suspension has ended, so only spec.suspend applies.";
                self.set(SUSPENDED, Status::False, Reason::Resumed, message);
            }
        }
    }

    /// Sets the condition `ActionsUnsafe`, or removes it if there is no message.
    ///
    /// Call this whenever `status.observedGeneration` is set. Once the generation is observed, the Argo CD actions take
    /// the absence of the condition to mean that they can edit the Workspace without corrupting a variable.
    pub(crate) fn actions_unsafe(&mut self, message: Option<&str>) {
        match message {
            Some(message) => self.set(ACTIONS_UNSAFE, Status::True, Reason::LossyVariables, message),
            None => self.remove(&[ACTIONS_UNSAFE]),
        }
    }
}
