//! Derives the result of a pull request from what is known about each Workspace.
//!
//! A success is a proof: every Workspace that follows the target branch was previewed, or is shown to be unaffected.
//!
//! Each piece of *evidence* has a *finding*: proven, unknown or failed. The worst finding determines the result. An
//! *entry* is the record of one Workspace's preview in the status of the pull request.

use ashlar_api::{PreviewResult, WorkspacePreview};
use ashlar_report::{
    comment::summarize,
    finding::PreviewFinding,
    omissions::{Following, Omissions},
};

use crate::{
    preview::listing::Listing,
    repository::model::{
        failure::HostFailure,
        observation::RepositoryObservation,
        places::{AT_LIMIT, awaits_place},
        request::TrackedRequest,
    },
};

const RIVAL: &str =
    "Another Repository in the namespace posts this status. Set spec.pullRequests.statusContext.";
const REJECTED: &str = "The Git host rejected a request for this pull request. See the Repository's status.";
const UNCOMPARED: &str = "The Git host has not compared this pull request with its target yet.";
const OUTDATED: &str = "The previews could not be updated. See the Repository's status.";

/// Sets the result and the message of an open pull request.
pub(super) fn update(
    request: &mut TrackedRequest,
    listing: &Listing<'_>,
    observed: &RepositoryObservation<'_>,
) {
    let (result, message) = judge(&gather(request, listing, observed), &request.omissions);
    request.status.result = result;
    request.status.message = message;
}

/// Everything that the result depends on. Of two causes with the same finding, the first is reported.
fn gather<'a>(
    request: &'a TrackedRequest,
    listing: &Listing<'_>,
    observed: &RepositoryObservation<'_>,
) -> Vec<PreviewEvidence<'a>> {
    let targets = observed.expected.targets;
    let has_followers = !listing.bases.is_empty();
    let mut evidence = Vec::new();

    if observed.has_rival {
        evidence.push(PreviewEvidence::Unknown(RIVAL));
    }
    evidence.extend(listing.pause.map(PreviewEvidence::Unknown));
    if !targets.are_resolved() {
        evidence.push(PreviewEvidence::Unknown(OUTDATED));
    }
    if has_followers
        && request
            .host
            .failure
            .as_ref()
            .is_some_and(HostFailure::is_rejection)
    {
        evidence.push(PreviewEvidence::Error(REJECTED));
    }
    if has_followers && !request.is_compared() {
        evidence.push(PreviewEvidence::Unknown(UNCOMPARED));
    }
    // A preview is queued, because the limit on previews is reached.
    if awaits_place(request) {
        evidence.push(PreviewEvidence::Unknown(AT_LIMIT));
    }
    let rendering = targets.renderings.get(&request.number());
    evidence.extend(
        request
            .manifest_gap(observed.expected.repository, rendering)
            .map(PreviewEvidence::Unknown),
    );
    if targets.following(&request.status.target_branch) == Following::Others {
        evidence.push(PreviewEvidence::Unfollowed);
    }

    // This starts from the Workspaces, not from the entries, so that a missing entry is unknown.
    for current in listing.current(&request.status.workspaces) {
        evidence.push(current.map_or(PreviewEvidence::Unknown(OUTDATED), PreviewEvidence::Current));
    }
    evidence
}

/// One fact that contributes to the result of a pull request. The type has no default, so that a missing
/// fact can never count as a success.
pub(super) enum PreviewEvidence<'a> {
    /// A Workspace's entry for the current commits, target and inputs.
    Current(&'a WorkspacePreview),
    /// The Workspaces follow only other branches.
    Unfollowed,
    /// A fact is missing, so the result cannot be a success. Holds the message for the commit status.
    Unknown(&'static str),
    /// An error prevents the previews, so the result is a failure. Holds the message for the commit status.
    Error(&'static str),
}

impl PreviewEvidence<'_> {
    fn finding(&self) -> PreviewFinding {
        match self {
            Self::Unfollowed => PreviewFinding::Proven,
            Self::Unknown(_) => PreviewFinding::Unknown,
            Self::Error(_) => PreviewFinding::Failed,
            Self::Current(entry) => PreviewFinding::of(entry),
        }
    }
}

/// The result and its message. `evidence` must have an item for every Workspace that follows the target branch.
pub(super) fn judge(evidence: &[PreviewEvidence<'_>], omissions: &Omissions) -> (PreviewResult, String) {
    let worst = evidence.iter().map(PreviewEvidence::finding).max();
    let result = match worst {
        None | Some(PreviewFinding::Proven) => PreviewResult::Succeeded,
        Some(PreviewFinding::Unknown) => PreviewResult::Pending,
        Some(PreviewFinding::Failed) => PreviewResult::Failed,
    };

    let mut entries = Vec::new();
    let mut following = Following::Target;
    for item in evidence {
        match item {
            PreviewEvidence::Current(entry) => entries.push(*entry),
            PreviewEvidence::Unfollowed => following = Following::Others,
            PreviewEvidence::Unknown(cause) | PreviewEvidence::Error(cause) => {
                if Some(item.finding()) == worst {
                    return (result, (*cause).to_owned());
                }
            }
        }
    }
    (result, summarize(entries, omissions, following))
}

#[cfg(test)]
mod tests {
    use PreviewResult::{Failed, Pending, Succeeded};
    use ashlar_api::PreviewPhase;

    use super::*;
    use ashlar_report::basis::Caveat;

    fn app(phase: PreviewPhase) -> WorkspacePreview {
        WorkspacePreview {
            name: "app".to_owned(),
            phase,
            ..WorkspacePreview::default()
        }
    }

    #[test]
    fn only_proofs_give_a_success() {
        let with = |caveat: Caveat| {
            let mut entry = app(PreviewPhase::NoChanges);
            caveat.add_to(&mut entry);
            entry
        };
        for (entry, result, message) in [
            (
                app(PreviewPhase::Unaffected),
                Succeeded,
                "No module is affected; manifests are not previewed",
            ),
            (app(PreviewPhase::Skipped), Pending, "1 Workspace skipped (app)"),
            (app(PreviewPhase::Waiting), Pending, "1 Workspace waiting (app)"),
            (app(PreviewPhase::Failed), Failed, "1 Workspace failed (app)"),
            (
                with(Caveat::Conflict),
                Pending,
                "1 Workspace without changes (app); conflicts with the target",
            ),
            (
                with(Caveat::Deferred),
                Succeeded,
                "1 Workspace without changes (app); preview incomplete",
            ),
        ] {
            let found = judge(&[PreviewEvidence::Current(&entry)], &Omissions::default());
            assert_eq!(found, (result, message.to_owned()));
        }
    }

    #[test]
    fn an_unknown_fact_overrides_a_proof_but_not_a_denial() {
        for (phase, result, message) in [
            (PreviewPhase::Unaffected, Pending, "Unknown"),
            (PreviewPhase::Denied, Failed, "1 Workspace denied (app)"),
        ] {
            let entry = app(phase);
            let evidence = [
                PreviewEvidence::Unknown("Unknown"),
                PreviewEvidence::Current(&entry),
            ];
            assert_eq!(
                judge(&evidence, &Omissions::default()),
                (result, message.to_owned())
            );
        }
    }

    #[test]
    fn omissions_are_named_and_do_not_block() {
        for (count, message) in [
            (
                1,
                "No previewed Workspace changes; not covered (web, dependents in shop)",
            ),
            (100, "No previewed Workspace changes; others not covered"),
        ] {
            let omissions = Omissions {
                dependents: vec!["web".to_owned(); count],
                namespaces: vec!["shop".to_owned()],
                ..Omissions::default()
            };
            assert_eq!(judge(&[], &omissions), (Succeeded, message.to_owned()));
        }
    }
}
