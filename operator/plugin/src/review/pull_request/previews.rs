//! What a PullRequest's status means for the commands. Pure.
//!
//! The status has one *entry* for each Workspace, with the phase and the plans of its preview. `approve` and `reject`
//! use this module to select the *candidates*, which are the plans that get a PlanApproval. A preview is *provisional*
//! if it depends on an output that is known only after a dependency is applied. It cannot be approved or rejected.

use std::collections::BTreeMap;

use anyhow::{Context, bail, ensure};
use ashlar_api::{
    ApprovalDecision, Mode, PlanApprovalSpec, PreviewPhase, PreviewPlan, PullRequest, PullRequestState,
    PullRequestStatus, Workspace, WorkspacePreview,
};
use ashlar_client::{
    checks::{has_pending, of_preview},
    obstacles::why_ignored,
};
use k8s_openapi::api::authentication::v1::UserInfo;
use kube::ResourceExt;

/// A PullRequest that the operator has processed.
pub(crate) struct Previews {
    /// The object without its status.
    pub(crate) object: PullRequest,
    pub(super) status: PullRequestStatus,
    /// The PlanApprovals for the pull request, oldest first.
    pub(super) decisions: Vec<PlanApprovalSpec>,
}

/// The planning progress of the selected previews.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Progress {
    /// The pull request or an entry does not exist, and may never exist.
    Missing,
    Planning,
    /// Every plan exists, but a check has no result yet.
    Checking,
    Finished,
}

/// A plan on which the user can decide.
pub(super) struct Candidate<'a> {
    pub(super) workspace: &'a Workspace,
    pub(super) entry: &'a WorkspacePreview,
    pub(super) plan: &'a PreviewPlan,
}

/// Why a decision does not cover a Workspace.
struct Omission {
    cause: String,
    /// Whether the decision on the other Workspaces can be recorded without it.
    is_harmless: bool,
}

impl Previews {
    pub(super) fn new(mut object: PullRequest) -> Option<Self> {
        let status = object.status.take()?;
        Some(Self {
            object,
            status,
            decisions: Vec::new(),
        })
    }

    /// The users whose latest decision on the plan with this digest is `decision`.
    pub(super) fn users(&self, digest: &str, decision: ApprovalDecision) -> Vec<&str> {
        let on_plan = self.decisions.iter().filter(|spec| spec.digest == digest);
        let mut latest: BTreeMap<_, _> = on_plan.map(|spec| (&*spec.approver, spec.decision)).collect();
        latest.retain(|_, user_decision| *user_decision == decision);
        latest.into_keys().collect()
    }

    pub(super) fn number(&self) -> i64 {
        self.object.spec.number
    }

    /// The options that select this pull request in a suggested command.
    pub(super) fn options(&self) -> String {
        format!("-n {} --pull-request {}", self.namespace(), self.number())
    }

    fn namespace(&self) -> String {
        self.object.namespace().unwrap_or_default()
    }

    /// The progress of the previews of the named Workspaces, or of all if `names` is empty.
    pub(super) fn progress(&self, names: &[String]) -> Progress {
        let entries = self.status.workspaces.iter();
        let selected: Vec<_> = entries
            .filter(|entry| names.is_empty() || names.contains(&entry.name))
            .collect();

        if self.status.state != PullRequestState::Open {
            Progress::Finished
        } else if selected.is_empty() || names.iter().any(|name| self.entry(name).is_err()) {
            Progress::Missing
        } else if selected.iter().any(|entry| entry.phase == PreviewPhase::Pending) {
            Progress::Planning
        } else if selected.iter().any(|entry| has_pending(&of_preview(entry))) {
            Progress::Checking
        } else {
            Progress::Finished
        }
    }

    /// The names of the affected Workspaces. Fails if the status has no entries, because the names are then unknown.
    pub(super) fn affected(&self) -> anyhow::Result<Vec<String>> {
        ensure!(
            !self.status.workspaces.is_empty(),
            "Pull request {} has no previews. {}",
            self.number(),
            self.explain_missing()
        );

        let entries = self.status.workspaces.iter();
        let affected = entries.filter(|entry| entry.phase != PreviewPhase::Unaffected);
        Ok(affected.map(|entry| entry.name.clone()).collect())
    }

    pub(crate) fn entry(&self, name: &str) -> anyhow::Result<&WorkspacePreview> {
        let entry = self.status.workspaces.iter().find(|entry| entry.name == name);
        entry.with_context(|| {
            format!(
                "Pull request {} has no preview for Workspace {name:?}. {}",
                self.number(),
                self.explain_missing()
            )
        })
    }

    /// Whether the preview for this Workspace is that of a submitted manifest.
    pub(super) fn is_submitted(&self, name: &str) -> bool {
        self.entry(name).is_ok_and(|entry| entry.submission.is_some())
    }

    fn explain_missing(&self) -> String {
        let branch = format!(
            "Only Workspaces that have spec.pullRequests and follow its target branch {:?} are previewed; see the status.warnings of Repository {:?}.",
            self.status.target_branch, self.object.spec.repository
        );

        match self.status.state {
            PullRequestState::Closed => "It was closed.".to_owned(),
            PullRequestState::Merged => "It was merged.".to_owned(),
            PullRequestState::Open if self.status.draft => {
                format!("It is a draft, which needs spec.pullRequests.drafts in its Repository. {branch}")
            }
            PullRequestState::Open => branch,
        }
    }

    /// The phase of an entry, with the operator's message.
    pub(crate) fn describe(&self, entry: &WorkspacePreview) -> String {
        let name = &entry.name;
        let number = self.number();
        let preview = format!("The preview of pull request {number} for Workspace {name:?}");
        let mut text = match entry.phase {
            PreviewPhase::Unaffected => {
                format!("Pull request {number} changes no file of Workspace {name:?}.")
            }
            PreviewPhase::Pending => format!("{preview} has not finished."),
            PreviewPhase::Waiting => format!("{preview} is waiting."),
            PreviewPhase::Skipped => format!("{preview} was skipped."),
            PreviewPhase::NoChanges => format!("{preview} has no changes."),
            PreviewPhase::Planned if entry.is_provisional() => format!(
                "{preview} is provisional, because an output of a dependency is known only after its apply. It cannot be \
                 approved or rejected. After the merge, the Workspace plans again under its approval policy. To stop the \
                 change, reject the dependency's preview."
            ),
            PreviewPhase::Planned if entry.submission.is_some() => format!(
                "{preview} is that of a submitted manifest, so it cannot be approved or rejected. Decide on the Workspace's \
                 own plan after the merge."
            ),
            PreviewPhase::Removed => {
                format!("Pull request {number} removes the manifest of Workspace {name:?}.")
            }
            PreviewPhase::NotPreviewed => format!(
                "The edits of Workspace {name:?} in pull request {number} cannot be previewed: {}.",
                entry.not_previewed().join(", ")
            ),
            PreviewPhase::Planned => format!("{preview} has changes."),
            PreviewPhase::Denied => format!("{preview} is denied by a PlanPolicy."),
            PreviewPhase::Failed => format!("{preview} failed."),
        };

        text.extend(entry.reason.iter().map(|reason| format!(" {reason}:")));
        if let Some(message) = &entry.message {
            text += &format!(" {}", message.trim_end());
        }
        if let Some(run) = entry.run.as_ref().filter(|_| entry.phase == PreviewPhase::Failed) {
            text += &format!(
                "\nTo see the log of Run {run}, run: kubectl ashlar logs {name} {}",
                self.options()
            );
        }
        text
    }

    /// The plans to decide on, and why the other Workspaces are left out.
    ///
    /// It fails instead of leaving out a Workspace that the user has named. An approval also fails for a failed, denied or
    /// unfinished preview, because the user would otherwise believe that the whole pull request is approved.
    pub(super) fn candidates<'a>(
        &'a self,
        workspaces: &'a [Workspace],
        decision: ApprovalDecision,
        are_named: bool,
    ) -> anyhow::Result<(Vec<Candidate<'a>>, Vec<String>)> {
        self.check_open(workspaces, decision)?;

        let mut candidates = Vec::new();
        let mut omissions = Vec::new();
        for workspace in workspaces {
            let entry = self.entry(&workspace.name_any())?;
            match self.plan_to_decide(workspace, entry, decision) {
                Ok(plan) => candidates.push(Candidate {
                    workspace,
                    entry,
                    plan,
                }),
                Err(Omission { cause, is_harmless }) => {
                    ensure!(!are_named, "No decision was recorded. {cause}");
                    ensure!(
                        is_harmless,
                        "No decision was recorded. {cause}\nTo approve only other Workspaces, name them."
                    );
                    omissions.push(cause);
                }
            }
        }

        ensure!(
            !candidates.is_empty(),
            "Pull request {} has no plan that awaits approval.{}",
            self.number(),
            omissions
                .iter()
                .map(|omission| format!("\n{omission}"))
                .collect::<String>()
        );
        Ok((candidates, omissions))
    }

    /// The plan of one Workspace to which the decision applies.
    fn plan_to_decide<'a>(
        &self,
        workspace: &Workspace,
        entry: &'a WorkspacePreview,
        decision: ApprovalDecision,
    ) -> Result<&'a PreviewPlan, Omission> {
        let is_rejection = decision == ApprovalDecision::Reject;
        // A rejection applies to the latest plan whatever the phase. While a new preview is running, that is the plan which
        // the user has read.
        if is_rejection
            && may_have_changes(entry)
            && let Some(latest) = entry.plans().next()
            && latest.has_digest()
            && entry.submission.is_none()
        {
            return Ok(latest);
        }

        if workspace.spec.mode == Mode::PlanOnly {
            return Err(Omission {
                cause: format!(
                    "Workspace {:?} is in PlanOnly mode, so it applies no plan.",
                    entry.name
                ),
                is_harmless: true,
            });
        }

        let is_harmless = match (entry.phase, &entry.plan) {
            (PreviewPhase::Planned, _) if entry.is_provisional() || entry.submission.is_some() => true,
            (PreviewPhase::Removed | PreviewPhase::NotPreviewed, _) => true,
            (PreviewPhase::Planned, Some(plan)) => return Ok(plan),
            (PreviewPhase::Unaffected | PreviewPhase::NoChanges | PreviewPhase::Skipped, _) => true,
            _ => is_rejection,
        };
        Err(Omission {
            cause: self.describe(entry),
            is_harmless,
        })
    }

    /// Checks that a rejection was complete. Fails if the pull request may change a Workspace that is not in
    /// `rejected`, for example because its preview has no plan yet.
    pub(super) fn check_rejected(
        &self,
        workspaces: &[Workspace],
        rejected: &[Candidate<'_>],
    ) -> anyhow::Result<()> {
        for workspace in workspaces {
            let entry = self.entry(&workspace.name_any())?;
            let is_rejected = rejected
                .iter()
                .any(|candidate| candidate.entry.name == entry.name);
            // A provisional preview needs no rejection. Its changes come from a dependency's outputs, which do not change once
            // the dependency's preview is rejected.
            ensure!(
                is_rejected || !may_have_changes(entry) || entry.submission.is_none(),
                "Nothing is rejected in Workspace {:?}, because its preview is that of a submitted manifest. Decline the pull \
                 request on the Git host, or reject the Workspace's own plan after the merge.",
                entry.name
            );
            ensure!(
                is_rejected || !may_have_changes(entry) || entry.is_provisional(),
                "Nothing is rejected in Workspace {:?}. {}\nWhen it has a plan, run: kubectl ashlar reject {} {}",
                entry.name,
                self.describe(entry),
                entry.name,
                self.options()
            );
        }
        Ok(())
    }

    /// Removes the candidates for which the user's approval would not count, and returns a note for each. Fails if none
    /// remains.
    ///
    /// Such a candidate is retained in two cases: the user passed `--yes`, or the approval withdraws the user's own
    /// rejection. Its note is then a warning.
    pub(super) fn retain_counting(
        &self,
        candidates: &mut Vec<Candidate<'_>>,
        user: &UserInfo,
        yes: bool,
    ) -> anyhow::Result<Vec<String>> {
        let username = user.username.as_deref().unwrap_or_default();
        let mut notes = Vec::new();
        candidates.retain(|Candidate { entry, plan, .. }| {
            let Some(reason) = why_ignored(&entry.obstacles, user) else {
                return true;
            };
            let rejecters = self.users(&plan.digest, ApprovalDecision::Reject);
            let is_recorded = yes || rejecters.contains(&username);
            notes.push(if is_recorded {
                format!("Warning: Workspace {:?}: {reason}", entry.name)
            } else {
                format!("Workspace {:?} is skipped. {reason}", entry.name)
            });
            is_recorded
        });

        ensure!(
            !candidates.is_empty(),
            "No decision was recorded.\n{}",
            notes.join("\n")
        );
        Ok(notes)
    }

    fn check_open(&self, workspaces: &[Workspace], decision: ApprovalDecision) -> anyhow::Result<()> {
        let number = self.number();
        match self.status.state {
            PullRequestState::Open => Ok(()),
            PullRequestState::Closed => bail!("Pull request {number} was closed without a merge."),
            PullRequestState::Merged => {
                let verb = match decision {
                    ApprovalDecision::Approve => "approve",
                    ApprovalDecision::Reject => "reject",
                };
                let commands: String = workspaces
                    .iter()
                    .map(|workspace| {
                        format!(
                            "\nkubectl ashlar {verb} {} -n {}",
                            workspace.name_any(),
                            self.namespace()
                        )
                    })
                    .collect();
                bail!("Pull request {number} was merged, so {verb} each Workspace's own plan.{commands}")
            }
        }
    }

    /// Checks the values of `--digest`. Each must be the digest of a candidate. With `--yes`, the user must also have
    /// passed the digest of every candidate.
    pub(super) fn check_digests(
        &self,
        candidates: &[Candidate<'_>],
        digests: &[String],
        yes: bool,
    ) -> anyhow::Result<()> {
        let review = |names: &str| format!("kubectl ashlar plan {names} {}", self.options());
        let is_unknown = |digest: &&String| {
            candidates
                .iter()
                .all(|candidate| candidate.plan.digest != **digest)
        };
        if let Some(digest) = digests.iter().find(is_unknown) {
            let names: Vec<_> = candidates
                .iter()
                .map(|candidate| candidate.entry.name.as_str())
                .collect();
            bail!(
                "No current plan has the digest {digest:?}. Review the current plans with: {}",
                review(&names.join(" "))
            );
        }

        for Candidate { entry, plan, .. } in candidates {
            ensure!(
                !yes || digests.contains(&plan.digest),
                "--yes needs a --digest for every plan, and Workspace {:?} has none. Review its plan with: {}",
                entry.name,
                review(&entry.name)
            );
        }
        Ok(())
    }

    /// A pull request from a fork is previewed only after a user allows its commit. That permission also accepts the edits
    /// that cannot be previewed. Fails if allowing `commit` for Workspace `name` would have no effect.
    pub(crate) fn check_fork(&self, name: &str, commit: &str) -> anyhow::Result<()> {
        let number = self.number();
        let status = &self.status;
        ensure!(
            status.state == PullRequestState::Open,
            "Pull request {number} is not open."
        );
        ensure!(
            status.fork
                || status
                    .workspaces
                    .iter()
                    .any(|entry| !entry.not_previewed().is_empty()),
            "Pull request {number} is not from a fork, so its previews need no permission."
        );
        ensure!(
            status.head_commit == commit,
            "The head commit of pull request {number} is {}, not {commit}. Review that commit before you allow it.",
            status.head_commit
        );
        self.entry(name).map(drop)
    }
}

fn may_have_changes(entry: &WorkspacePreview) -> bool {
    !matches!(entry.phase, PreviewPhase::Unaffected | PreviewPhase::NoChanges)
}

#[cfg(test)]
mod tests;
