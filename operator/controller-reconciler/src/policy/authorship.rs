//! Tracks who wrote the changes that are not applied yet.
//!
//! The admission policy proves only who changed the spec last, in the `ashlar.dev/author` annotation. Suppose that
//! Alice edits the spec and Bob then edits it too. The annotation names only Bob, so Alice could approve her own
//! change. This module therefore lists all authors in `status.authorship`.
//!
//! The list is *incomplete* if an author is unknown, for example because the spec was edited twice between two
//! reconciles. An approval requirement with `excludeAuthor` then needs one more approval, because one approver could be
//! the unknown author. A known author may give that *extra approval*, so that two people suffice.

use std::collections::BTreeSet;

use ashlar_api::{
    AUTHOR, AUTHOR_TYPE, Approval, ApprovalRequirement, AuthorshipStatus, Mode, PlanKind, Standing,
    Workspace, WorkspaceSpec, WorkspaceStatus,
};
use ashlar_controller_model::{
    reporting::bookkeeping::Bookkeeping,
    run::request::plan_kind,
    settings::inputs::InputError,
    states::{
        sharing::OBSERVED_WORKSPACE,
        state_record::{MAX_REQUESTERS, StateRecord, add_requester},
    },
};
use ashlar_policy::{Authors, Review, Tally, matches_any, tally, tally_with_extra_approvers};
use ashlar_store::kube::WorkspaceKeys;
use jiff::Timestamp;
use kube::ResourceExt;
use serde_json::json;

/// The size limit of `status.authorship.authors`.
const MAX_AUTHORS: usize = 32;
const MAX_USERNAME_CHARS: usize = 512;
const SERVICE_ACCOUNT_PREFIX: &str = "system:serviceaccount:";

/// The next value of `status.authorship`. `inputs` is the current input digest, or `None` if the inputs were
/// not read.
pub(crate) fn track(
    workspace: &Workspace,
    status: &WorkspaceStatus,
    inputs: Option<&Result<String, InputError>>,
    keys: &WorkspaceKeys,
) -> Option<AuthorshipStatus> {
    let author: String = author(workspace)?.chars().take(MAX_USERNAME_CHARS).collect();
    // Anyone may create a missing input, so its author is unknown.
    let awaits_input = matches!(inputs, Some(Err(error)) if error.is_missing());
    let inputs = inputs.and_then(|inputs| inputs.as_deref().ok());
    let is_applied = inputs.is_some_and(|inputs| is_applied(workspace.spec.mode, status, inputs));

    // Once everything is applied, the list starts again.
    let mut next = AuthorshipStatus::default();
    if !is_applied {
        next = status.authorship.clone().unwrap_or_default();
        next.incomplete |= awaits_input || has_unknown_author(workspace, status);
    } else if workspace.spec.apply_identity.is_some() {
        // Nobody reviews an edit that plans no changes. It can add code or settings that take effect in the next apply, so
        // its author must not be the only approver of that apply.
        next.incomplete = Bookkeeping::read(status).reviewed_inputs.as_deref() != inputs;
    }

    // An edit of the spec explains one new input digest, which `next.inputs` records. If the digest changes again
    // without another edit, the author of that change is unknown.
    let spec_hash = spec_hash(&workspace.spec, keys);
    if next.spec_hash != spec_hash {
        next.incomplete |= !is_applied && has_unseen_edits(workspace);
        next.spec_hash = spec_hash;
        next.inputs = None;
    }
    if let Some(inputs) = inputs {
        let inputs_after_edit = next.inputs.get_or_insert_with(|| inputs.to_owned());
        next.incomplete |= inputs_after_edit != inputs;
    }

    if !is_applied && !next.authors.contains(&author) {
        if next.authors.len() < MAX_AUTHORS {
            next.authors.push(author);
        } else {
            next.incomplete = true;
            next.attributed_plan = None;
        }
    }

    // Remember the pending plan while all of its authors are known. See `authors` for how that is used.
    if let Some(plan) = &status.plan
        && plan.standing == Standing::Pending
        && Some(&*plan.basis.inputs) == inputs
        && !next.incomplete
    {
        next.attributed_plan = Some(plan.digest.clone());
    }
    Some(next)
}

/// Records the inputs with which a Workspace with an apply identity has completed an apply. Call this before [`track`].
pub(crate) fn track_reviewed_inputs(
    status: &mut WorkspaceStatus,
    spec: &WorkspaceSpec,
    inputs: Option<&str>,
) {
    let has_applied = status
        .plan
        .as_ref()
        .is_some_and(|plan| plan.standing == Standing::Applied);
    if let Some(inputs) = inputs
        && spec.apply_identity.is_some()
        && has_applied
        && is_applied(spec.mode, status, inputs)
    {
        Bookkeeping::update(status, |facts| facts.reviewed_inputs = Some(inputs.to_owned()));
    }
}

/// Whether something has changed for which the annotation does not name the author.
fn has_unknown_author(workspace: &Workspace, status: &WorkspaceStatus) -> bool {
    is_automation(workspace)
        || has_changed_object(workspace, status)
        || has_fetched_changes(workspace, status)
        || (status.authorship.is_none() && has_earlier_changes(workspace))
}

/// Updates `status.requesters`, the users whose Operations have edited the state. They count as authors, because an
/// Operation such as `Taint` causes changes in the plans that follow it.
pub(crate) fn track_requesters(
    status: &mut WorkspaceStatus,
    record: &StateRecord,
    mode: Mode,
    inputs: Option<&Result<String, InputError>>,
) {
    for requester in &record.requesters {
        add_requester(&mut status.requesters, requester);
    }

    let inputs = inputs.and_then(|inputs| inputs.as_deref().ok());
    if inputs.is_some_and(|inputs| is_applied(mode, status, inputs)) {
        status.requesters.clear();
    }
}

/// Who wrote a pending plan.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Authorship {
    pub(crate) authors: Authors,
    /// The known authors who may give the extra approval. An automated account may not, because the unknown author
    /// could approve once through that account, and once under their own name.
    pub(crate) extra_approvers: BTreeSet<String>,
    /// Whether the Workspace records its authors.
    pub(crate) is_recorded: bool,
    /// Whether an edit that planned no changes leaves an unknown author.
    pub(crate) counts_empty_plans: bool,
    /// The patterns of automated accounts other than ServiceAccounts.
    automation_users: Vec<String>,
}

impl Authorship {
    fn new(workspace: &Workspace, authors: Authors, automation_users: &[String], is_recorded: bool) -> Self {
        let is_person = |user: &&String| {
            let is_marked = is_automation(workspace) && author(workspace) == Some(*user);
            !is_marked && !is_automated_account(user, automation_users)
        };
        let people = authors.known.iter().filter(is_person);
        Self {
            extra_approvers: people.filter(|_| !authors.complete).cloned().collect(),
            authors,
            is_recorded,
            counts_empty_plans: workspace.spec.apply_identity.is_some(),
            automation_users: automation_users.to_vec(),
        }
    }

    /// Counts the `reviews` of a plan with these authors.
    pub(crate) fn tally(
        &self,
        reviews: &[Review],
        requirements: &[ApprovalRequirement],
        now: Timestamp,
    ) -> Tally {
        // A known author could be the unknown one too, and approve a second time by committing a PlanApproval.
        let is_automated =
            |review: &Review| is_automated_account(&review.spec.approver, &self.automation_users);
        if reviews.iter().any(is_automated) {
            return tally(reviews, requirements, &self.authors, now);
        }
        tally_with_extra_approvers(reviews, requirements, &self.authors, &self.extra_approvers, now)
    }
}

fn is_automated_account(user: &str, automation_users: &[String]) -> bool {
    user.starts_with(SERVICE_ACCOUNT_PREFIX) || matches_any(automation_users, user)
}

/// The authorship of the Workspace's own pending plan.
pub(crate) fn of_own_plan(
    workspace: &Workspace,
    status: &WorkspaceStatus,
    automation_users: &[String],
) -> Authorship {
    let authors = authors(workspace, status, automation_users);
    Authorship::new(workspace, authors, automation_users, status.authorship.is_some())
}

/// The authorship that a plan would have after a merge. It is always incomplete, because a merge changes the source,
/// and the cluster does not record who wrote that change.
pub(crate) fn after_merge(
    workspace: &Workspace,
    status: &WorkspaceStatus,
    automation_users: &[String],
) -> Authorship {
    let authors = Authors {
        known: known_authors(workspace, status).cloned().collect(),
        complete: false,
    };
    Authorship::new(workspace, authors, automation_users, author(workspace).is_some())
}

fn known_authors<'a>(
    workspace: &'a Workspace,
    status: &'a WorkspaceStatus,
) -> impl Iterator<Item = &'a String> {
    let earlier = status.authorship.iter().flat_map(|tracked| &tracked.authors);
    earlier.chain(&status.requesters).chain(author(workspace))
}

/// The authors of the latest plan. An entry of `automation_users` can end in `*`.
fn authors(workspace: &Workspace, status: &WorkspaceStatus, automation_users: &[String]) -> Authors {
    let is_automated = |user: &String| matches_any(automation_users, user);
    if let Some(operation) = status.plan.as_ref().and_then(|plan| plan.operation.as_ref()) {
        return Authors {
            known: [operation.requester.clone()].into_iter().collect(),
            complete: !is_automated(&operation.requester),
        };
    }

    // The list can become incomplete without affecting the plan, for example when a Secret is rotated. If the plan
    // still has the digest that it had while the list was complete, all of its authors are known.
    let digest = status.plan.as_ref().map(|plan| &plan.digest);
    let are_editors_known = status.authorship.as_ref().is_some_and(|tracked| {
        let is_attributed = digest.is_some() && tracked.attributed_plan.as_ref() == digest;
        !tracked.incomplete || is_attributed
    });
    let are_requesters_known =
        status.requesters.len() < MAX_REQUESTERS && !status.requesters.iter().any(is_automated);
    // The API server does not record who deletes an object.
    let is_deleted = workspace.metadata.deletion_timestamp.is_some();

    Authors {
        known: known_authors(workspace, status).cloned().collect(),
        complete: are_editors_known && are_requesters_known && !is_deleted,
    }
}

fn author(workspace: &Workspace) -> Option<&String> {
    workspace
        .annotations()
        .get(AUTHOR)
        .filter(|name| !name.is_empty())
}

/// The person who last changed the spec, if that is recorded.
pub(super) fn last_editor(workspace: &Workspace) -> Option<String> {
    let author = author(workspace).filter(|_| !is_automation(workspace))?;
    Some(author.chars().take(MAX_USERNAME_CHARS).collect())
}

/// Whether the recorded author only applied the change, so that the person who wrote it is unknown.
fn is_automation(workspace: &Workspace) -> bool {
    let author_type = workspace.annotations().get(AUTHOR_TYPE);
    author_type.is_some_and(|author_type| author_type == "Automation")
}

/// Whether a Secret or ConfigMap differs from the one in the stored status.
fn has_changed_object(workspace: &Workspace, status: &WorkspaceStatus) -> bool {
    let stored = workspace
        .status
        .as_ref()
        .and_then(|status| status.inputs.as_ref());
    let (Some(stored), Some(current)) = (stored, &status.inputs) else {
        return false;
    };

    let mut objects = current
        .observed
        .iter()
        .filter(|new| new.kind != OBSERVED_WORKSPACE);
    objects.any(|new| {
        stored
            .observed
            .iter()
            .any(|old| old.kind == new.kind && old.name == new.name && old.hash != new.hash)
    })
}

/// Whether the files of a Git, OCI or Flux source differ from those in the stored status. The author of such a change
/// is unknown, because the editor of the spec only selects the source and does not write its files.
fn has_fetched_changes(workspace: &Workspace, status: &WorkspaceStatus) -> bool {
    if !workspace.spec.source.is_fetched() {
        return false;
    }

    let files = |status: &WorkspaceStatus| status.source.as_ref()?.config_digest.clone();
    let fetched = files(status);
    fetched.is_some() && fetched != workspace.status.as_ref().and_then(files)
}

/// Whether the spec was edited more than once since the stored status. The annotation names only the last
/// editor.
fn has_unseen_edits(workspace: &Workspace) -> bool {
    let seen = workspace.status.as_ref().map_or(0, |status| {
        // Prefer the generation in `status.edits`. A spec that cannot be decoded advances `observedGeneration`,
        // although its author is not recorded.
        let recorded = status.edits.as_ref().map(|edits| edits.generation);
        recorded.unwrap_or(status.observed_generation.max(0))
    });
    workspace.metadata.generation.unwrap_or_default() > seen + 1
}

/// Whether there may be unapplied changes from before the author annotation was added.
fn has_earlier_changes(workspace: &Workspace) -> bool {
    let stored = workspace.status.as_ref();
    let Some(stored) = stored.filter(|status| status.observed_generation > 0) else {
        return false;
    };

    let inputs = stored.inputs.as_ref();
    inputs.is_none_or(|inputs| !is_applied(workspace.spec.mode, stored, &inputs.digest))
}

/// Whether the whole configuration is applied. A partial or refresh-only plan can hide changes.
pub(crate) fn is_applied(mode: Mode, status: &WorkspaceStatus, inputs: &str) -> bool {
    let Some(plan) = &status.plan else {
        return false;
    };

    let is_whole = !plan.partial
        && plan.deferred.is_empty()
        && plan.invokes.is_empty()
        && plan.kind != PlanKind::Refresh;
    let is_current = plan.kind == plan_kind(mode) && plan.basis.inputs == inputs;
    is_whole && is_current && plan.standing != Standing::Pending
}

/// Hashes the spec, except for the fields that anyone may change without becoming the author.
fn spec_hash(spec: &WorkspaceSpec, keys: &WorkspaceKeys) -> String {
    let authored = WorkspaceSpec {
        approval: Approval::default(),
        suspend: false,
        ..spec.clone()
    };
    keys.keyed_hash(json!({"authored": authored}).to_string().as_bytes())
}

#[cfg(test)]
mod tests {
    use ashlar_api::SourceStatus;
    use ashlar_store::kube::OperatorKey;

    use super::*;

    #[test]
    fn an_edit_that_the_operator_did_not_see_has_an_unknown_author() {
        let keys = OperatorKey::new([1; 32]).workspace("uid");
        let edit = |author: &str, generation: i64, module: &str| {
            let spec = json!({"source": {"inline": {"files": {"main.tf": module}}}});
            let mut workspace = Workspace::new("app", serde_json::from_value(spec).unwrap());
            workspace.metadata.generation = Some(generation);
            workspace
                .annotations_mut()
                .insert(AUTHOR.to_owned(), author.to_owned());
            workspace
        };
        let empty = WorkspaceStatus::default();
        assert!(
            track(&edit("bob", 2, "a"), &empty, None, &keys)
                .unwrap()
                .incomplete
        );
        let status = WorkspaceStatus {
            observed_generation: 1,
            authorship: track(&edit("carol", 1, "a"), &empty, None, &keys),
            ..WorkspaceStatus::default()
        };
        // In the last case, the edits leave the content unchanged, as a suspension does.
        for (generation, module, expected) in [(2, "b", false), (3, "b", true), (3, "a", false)] {
            let mut workspace = edit("bob", generation, module);
            workspace.status = Some(status.clone());
            let tracked = track(&workspace, &status, None, &keys).unwrap();
            assert_eq!(tracked.incomplete, expected, "{generation} {module}");
        }

        let mut after_undecodable = status;
        after_undecodable.observed_generation = 2;
        after_undecodable.edits.get_or_insert_default().generation = 1;
        let mut workspace = edit("bob", 3, "b");
        workspace.status = Some(after_undecodable.clone());
        assert!(
            track(&workspace, &after_undecodable, None, &keys)
                .unwrap()
                .incomplete
        );
    }

    #[test]
    fn files_that_are_fetched_after_an_edit_have_no_known_author() {
        let keys = OperatorKey::new([1; 32]).workspace("uid");
        let git = json!({"git": {"url": "https://git.test/a.git"}});
        let inline = json!({"inline": {"files": {"main.tf": ""}}});
        let source = |revision: &str, files: &str| SourceStatus {
            revision: Some(revision.to_owned()),
            config_digest: Some(files.to_owned()),
            ..SourceStatus::default()
        };
        for (location, before, expected) in [
            (&git, Some("other"), true),
            (&git, None, true),
            (&git, Some("files"), false),
            (&inline, None, false),
        ] {
            let mut workspace = Workspace::new(
                "app",
                serde_json::from_value(json!({"source": location})).unwrap(),
            );
            workspace
                .annotations_mut()
                .insert(AUTHOR.to_owned(), "alice".to_owned());
            let mut status = WorkspaceStatus {
                source: before.map(|files| source("first", files)),
                ..WorkspaceStatus::default()
            };
            workspace.status = Some(status.clone());
            let unfetched = Err(InputError::SourceFailed(String::new()));
            status.authorship = track(&workspace, &status, Some(&unfetched), &keys);
            workspace.status = Some(status.clone());

            status.source = Some(source("second", "files"));
            let tracked = track(&workspace, &status, Some(&Ok("inputs".to_owned())), &keys);
            assert_eq!(tracked.unwrap().incomplete, expected, "{location} {before:?}");
        }
    }

    // Guards: guarantee an-apply-matches-its-review
    #[test]
    fn only_a_person_may_give_the_extra_approval() {
        let mut workspace = Workspace::new("app", WorkspaceSpec::default());
        let annotations = [(AUTHOR, "unlisted"), (AUTHOR_TYPE, "Automation")];
        workspace
            .annotations_mut()
            .extend(annotations.map(|(key, value)| (key.to_owned(), value.to_owned())));
        let earlier = ["alice", "ci-1", "system:serviceaccount:flux-system:flux"];
        let status = WorkspaceStatus {
            authorship: Some(AuthorshipStatus {
                authors: earlier.map(str::to_owned).into(),
                incomplete: true,
                ..AuthorshipStatus::default()
            }),
            requesters: vec!["bob".to_owned()],
            ..WorkspaceStatus::default()
        };

        for of_plan in [of_own_plan, after_merge] {
            let authorship = of_plan(&workspace, &status, &["ci-*".to_owned()]);
            assert_eq!(Vec::from_iter(authorship.extra_approvers), ["alice", "bob"]);
        }
    }
}
