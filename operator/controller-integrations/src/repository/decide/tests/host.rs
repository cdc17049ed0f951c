//! A Git host in memory.

use std::collections::BTreeMap;

use ashlar_api::PullRequestState;
use ashlar_githost::{Request, StatusState};

/// The context of the commit status that allows a merge.
pub(super) const CONTEXT: &str = "ashlar/team";

#[derive(Default)]
pub(super) struct FakeHost {
    /// By number. Each has the merge base that a comparison would find.
    pub(super) requests: BTreeMap<i64, Request>,
    /// By commit, and then by context.
    pub(super) statuses: BTreeMap<String, BTreeMap<String, StatusState>>,
    /// By the number of the pull request.
    pub(super) comments: BTreeMap<i64, String>,
    pub(super) is_down: bool,
    pub(super) fails_comparisons: bool,
    /// Whether it stores the next commit status, but its response is lost.
    pub(super) loses_next_response: bool,
}

impl FakeHost {
    pub(super) fn open(&mut self, number: i64, head: &str, target: &str) -> &mut Request {
        let request = self.requests.entry(number).or_default();
        request.number = number;
        request.state = PullRequestState::Open;
        request.head_commit = head.to_owned();
        request.target_branch = target.to_owned();
        request.merge_base = Some("base".to_owned());
        request
    }

    pub(super) fn request(&mut self, number: i64) -> &mut Request {
        self.requests.get_mut(&number).unwrap()
    }

    pub(super) fn status(&self, commit: &str, context: &str) -> Option<StatusState> {
        self.statuses.get(commit)?.get(context).copied()
    }

    /// The status that decides whether the pull request can be merged.
    pub(super) fn required_status(&self, number: i64) -> Option<StatusState> {
        self.status(&self.requests[&number].head_commit, CONTEXT)
    }
}
