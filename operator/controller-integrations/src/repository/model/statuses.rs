//! Decides which commit statuses a pull request gets.
//!
//! A commit status belongs to a commit, not to a pull request, so a success would still count after a change of the target
//! branch. A pull request therefore gets up to two statuses, which differ in their name, or *context*:
//!
//! - The Repository's own context, such as `ashlar/infra`, is posted only if a Workspace *follows* the target branch,
//!   which means that its source uses that branch.
//! - The context of the target branch, such as `ashlar/infra/main`, records for which branch the commit was previewed.

use std::collections::BTreeMap;

use ashlar_api::{ConsoleUrl, GitProvider, PreviewResult, PullRequestStatus, Repository};
use ashlar_controller_model::previews::pull_request::{status_context, target_context};
use ashlar_githost::{CommitStatus, StatusState, same_repository};
use ashlar_report::{basis::ShortHash, omissions::Following};
use kube::ResourceExt;
use serde_json::json;

use super::{
    decision::{StatusUpdate, WantedStatus},
    memory::Memory,
    request::TrackedRequest,
    target::Targets,
};

const UNFOLLOWED: &str = "No Workspace with previews follows the target branch";
const RETARGETED: &str =
    "This commit did not pass for its earlier target branch. Run a new pipeline, or push a commit";

/// The commit statuses of all open pull requests.
pub(crate) struct SharedStatuses {
    context: String,
    /// On GitLab, every status in the pipeline gates the merge, whatever its name is.
    has_pipelines: bool,
    /// The worst result by head commit and context, because pull requests with the same head share their statuses.
    results: BTreeMap<(String, String), (PreviewResult, String)>,
}

impl SharedStatuses {
    pub(crate) fn of(repository: &Repository, targets: &Targets, memory: &Memory) -> Self {
        let context = status_context(&repository.spec, &repository.namespace().unwrap_or_default());
        let open = memory
            .open()
            .map(|request| (&request.status, targets.following(&request.status.target_branch)));
        Self::new(context, repository.spec.provider, open.collect())
    }

    pub(crate) fn context(&self) -> &str {
        &self.context
    }

    /// The statuses of one open pull request. They also depend on other pull requests and Workspaces.
    pub(crate) fn for_request(
        &self,
        request: &TrackedRequest,
        targets: &Targets,
        console: Option<&ConsoleUrl>,
    ) -> StatusUpdate {
        let status = &request.status;
        let mut statuses = self.wanted(status, targets.following(&status.target_branch));
        for wanted in &mut statuses {
            wanted.status.target_url = request.link(console);
        }

        let mut facts = vec![json!(status.head_commit)];
        for wanted in &statuses {
            let commit_status = &wanted.status;
            facts.extend([
                json!(commit_status.context),
                json!(commit_status.description),
                json!(commit_status.target_url),
            ]);
        }
        facts.extend([
            json!(status.result),
            json!(status.message),
            json!(request.digests()),
        ]);

        StatusUpdate {
            context: self.context.clone(),
            statuses,
            hash: ShortHash::of(&json!(facts)).to_string(),
        }
    }

    fn new(context: String, provider: GitProvider, mut open: Vec<(&PullRequestStatus, Following)>) -> Self {
        let mut statuses = Self {
            context,
            has_pipelines: provider == GitProvider::GitLab,
            results: BTreeMap::new(),
        };

        // A worse result comes later, and replaces a better one.
        open.sort_by_key(|(status, _)| match status.result {
            PreviewResult::Succeeded => 0,
            PreviewResult::Pending => 1,
            PreviewResult::Failed => 2,
        });
        for (status, following) in open {
            for context in statuses.contexts(status, following) {
                let key = (status.head_commit.clone(), context);
                statuses
                    .results
                    .insert(key, (status.result, status.message.clone()));
            }
        }
        statuses
    }

    /// The contexts under which a pull request's result is posted.
    ///
    /// On GitLab, if a Workspace follows the target branch, only a success is posted under that branch's context. Any
    /// other status would stay in the pipeline, and block the merge even after a change of the target.
    fn contexts(&self, status: &PullRequestStatus, following: Following) -> Vec<String> {
        let blocks_pipeline = self.has_pipelines && status.result != PreviewResult::Succeeded;

        let mut contexts = Vec::new();
        if following != Following::Others {
            contexts.push(self.context.clone());
        }
        if !blocks_pipeline || following == Following::Others {
            contexts.push(target_context(&self.context, &status.target_branch));
        }
        contexts
    }

    /// The statuses of an open pull request, in the order in which to post them.
    fn wanted(&self, status: &PullRequestStatus, following: Following) -> Vec<WantedStatus> {
        let result = |context: &str| {
            self.results
                .get(&(status.head_commit.clone(), context.to_owned()))
        };

        let mut wanted = Vec::new();
        // If no pull request with this head posts the Repository's context, a status from an earlier target branch may
        // remain under that context. Overwrite it, so that an old success does not allow the merge.
        if result(&self.context).is_none() {
            let (state, message) = match self.has_pipelines {
                true => (StatusState::Failure, RETARGETED),
                false => (StatusState::Pending, UNFOLLOWED),
            };
            wanted.push(WantedStatus {
                status: CommitStatus::new(&self.context, state, message),
                is_replacement: true,
            });
        }

        for context in self.contexts(status, following) {
            let Some((result, message)) = result(&context) else {
                continue;
            };
            let state = match result {
                PreviewResult::Pending => StatusState::Pending,
                PreviewResult::Succeeded => StatusState::Success,
                PreviewResult::Failed => StatusState::Failure,
            };
            wanted.push(WantedStatus {
                status: CommitStatus::new(context, state, message),
                is_replacement: false,
            });
        }

        // A success under the Repository's context allows the merge, so post it after the status for the target branch.
        // A merged commit then always shows for which branch it was previewed.
        if wanted
            .first()
            .is_some_and(|first| first.status.state == StatusState::Success)
        {
            wanted.reverse();
        }
        wanted
    }
}

/// Whether two Repositories of one namespace would overwrite each other's statuses.
pub(crate) fn are_rivals(own: &Repository, other: &Repository) -> bool {
    let namespace = own.namespace().unwrap_or_default();
    let context = |repository: &Repository| status_context(&repository.spec, &namespace);
    own.metadata.name != other.metadata.name
        && other.spec.secret_ref.is_some()
        && !other.spec.suspend
        && same_repository(&own.spec.url, &other.spec.url)
        && context(own).eq_ignore_ascii_case(&context(other))
}

#[cfg(test)]
mod tests {
    use GitProvider::{GitLab, Gitea};
    use PreviewResult::{Failed, Succeeded};

    use super::*;

    /// Describes the statuses of the first pull request. All have the same head, and `?` marks a replacement.
    fn describe(provider: GitProvider, requests: &[(PreviewResult, Following)]) -> String {
        let statuses =
            Vec::from_iter(
                requests
                    .iter()
                    .enumerate()
                    .map(|(index, (result, _))| PullRequestStatus {
                        result: *result,
                        target_branch: format!("t{index}"),
                        ..PullRequestStatus::default()
                    }),
            );
        let open = Vec::from_iter(statuses.iter().zip(requests.iter().map(|request| request.1)));
        let wanted = SharedStatuses::new("c".to_owned(), provider, open).wanted(&statuses[0], requests[0].1);
        let texts = wanted.iter().map(
            |WantedStatus {
                 status,
                 is_replacement,
             }| {
                format!(
                    "{}={:?}{}",
                    status.context,
                    status.state,
                    if *is_replacement { "?" } else { "" }
                )
            },
        );
        Vec::from_iter(texts).join(" ")
    }

    #[test]
    fn a_success_for_an_unfollowed_target_has_only_its_own_context() {
        use Following::{Others, Target};
        for (provider, requests, expected) in [
            (Gitea, vec![(Succeeded, Target)], "c/t0=Success c=Success"),
            (Gitea, vec![(Succeeded, Others)], "c=Pending? c/t0=Success"),
            (
                Gitea,
                vec![(Succeeded, Others), (Succeeded, Target)],
                "c/t0=Success",
            ),
            (
                Gitea,
                vec![(Succeeded, Target), (Failed, Target)],
                "c=Failure c/t0=Success",
            ),
            (GitLab, vec![(Succeeded, Others)], "c=Failure? c/t0=Success"),
            (GitLab, vec![(Failed, Target)], "c=Failure"),
        ] {
            assert_eq!(describe(provider, &requests), expected, "{requests:?}");
        }
    }

    #[test]
    fn repositories_with_one_url_need_different_contexts() {
        let repository = |name: &str, context: Option<&str>| {
            let spec = json!({
                "provider": "Gitea", "url": "https://h.test/o/r", "secretRef": {"name": "token"},
                "pullRequests": {"statusContext": context},
            });
            Repository::new(name, serde_json::from_value(spec).unwrap())
        };
        let own = repository("a", None);
        assert!(are_rivals(&own, &repository("b", None)));
        assert!(!are_rivals(&own, &own) && !are_rivals(&own, &repository("b", Some("other"))));
    }
}
