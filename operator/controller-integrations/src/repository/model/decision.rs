//! What a Repository's task does next. The new statuses of its PullRequest objects are not part of the decision. They
//! are in the task's `Memory`.

use std::collections::BTreeMap;

use ashlar_clock::Instant;
use ashlar_githost::{CommitStatus, StatusState};

use super::{memory::PreviewKey, request::CommentDraft};
use crate::preview::{
    checks::Export,
    tracker::{CheckUpdate, DuePreview},
};

/// The work that `act` carries out, in the order of the fields. The statuses of the PullRequests are stored after the
/// previews have started, and before anything is posted to the host.
#[derive(Default)]
pub(crate) struct RepositoryDecision {
    pub(crate) cancelled: Vec<PreviewKey>,
    /// The plans that were exported as the input of checks, and are no longer needed. `act` stops their checks and
    /// deletes the exports.
    pub(crate) released: Vec<Export>,
    /// The previews to start, with the number of their pull request.
    pub(crate) started: Vec<(i64, Vec<DuePreview>)>,
    /// The numbers of the pull requests whose manifests are to be compared.
    pub(crate) compared: Vec<i64>,
    /// The new results of checks, to record in the Runs of the previews.
    pub(crate) checked: Vec<CheckUpdate>,
    pub(crate) queue_statuses: Vec<QueueStatus>,
    pub(crate) reporting: Reporting,
    /// The numbers of the PullRequests to delete.
    pub(crate) expired: Vec<i64>,
    /// When the task must wake up for work other than a regular poll of the host.
    pub(crate) wake_at: Option<Instant>,
}

/// A commit status for an entry of GitHub's merge queue. The queue creates a commit of its own and waits for the required
/// status on it, so that commit gets a copy of the pull request's status.
pub(crate) struct QueueStatus {
    pub(crate) commit: String,
    pub(crate) status: CommitStatus,
}

/// Whether to post a *report*: the comment and the commit statuses of a pull request. A decision has at most one
/// report, so that a backlog of reports does not delay the task's other work.
#[derive(Default)]
pub(crate) enum Reporting {
    /// The host is unavailable, or no report is due yet.
    #[default]
    Later,
    /// The host shows the stored status of every pull request.
    Complete,
    Due(Report),
}

pub(crate) struct Report {
    pub(crate) number: i64,
    /// `None` if the comment is current, or none is wanted.
    pub(crate) comment: Option<CommentDraft>,
    /// `None` if the commit statuses are current.
    pub(crate) statuses: Option<StatusUpdate>,
}

pub(crate) struct StatusUpdate {
    /// The *context* (the name) of the Repository's main commit status. The names of its other statuses start with it.
    pub(crate) context: String,
    /// In the order in which to post them.
    pub(crate) statuses: Vec<WantedStatus>,
    /// The value of `statusHash` once they are posted.
    pub(crate) hash: String,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct WantedStatus {
    pub(crate) status: CommitStatus,
    /// Whether this is a *replacement*, which only overwrites a status left from the pull request's earlier target
    /// branch. A replacement is not posted if the host shows no status with the same name.
    pub(crate) is_replacement: bool,
}

impl WantedStatus {
    /// Whether this status need not be posted. `states` are the statuses that the host shows, by context.
    pub(crate) fn is_shown(&self, states: &BTreeMap<String, StatusState>) -> bool {
        match states.get(&self.status.context) {
            Some(shown) => *shown == self.status.state || !self.replaces(*shown),
            None => self.is_replacement,
        }
    }

    /// Whether this status should be posted over one with the state `earlier`.
    ///
    /// This is true except in one case. On GitLab, a replacement has the state `Failure`, and it does not overwrite a
    /// success. A failure in the pipeline would block the merge into the new target branch.
    pub(crate) fn replaces(&self, earlier: StatusState) -> bool {
        !(self.is_replacement && self.status.state == StatusState::Failure && earlier == StatusState::Success)
    }
}

impl RepositoryDecision {
    pub(crate) fn wake_by(&mut self, time: Instant) {
        self.wake_at = Some(self.wake_at.map_or(time, |earlier| earlier.min(time)));
    }
}
