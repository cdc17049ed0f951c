//! A rejection denies the plan until the same user approves it.

use ashlar_api::{ApprovalDecision, Reason, Remover};
use ashlar_controller_model::reporting::message::join_truncated;

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let findings = &observed.findings;
    let rejected_by = findings
        .authorship
        .tally(&findings.reviews, &[], observed.now)
        .rejected_by;
    if rejected_by.is_empty() {
        return Vec::new();
    }

    let users: Vec<_> = rejected_by
        .into_iter()
        .map(|user| match user.comment {
            Some(comment) => format!("{} (\"{comment}\")", user.username),
            None => user.username,
        })
        .collect();
    let message = format!("The plan was rejected by {}.", join_truncated(&users, ", ", 800));

    let mut remedy =
        "Each user who rejected it must approve it, or an editor must change the configuration.".to_owned();
    let has_rejected_preview = findings
        .reviews
        .iter()
        .any(|review| review.spec.decision == ApprovalDecision::Reject && review.spec.pull_request.is_some());
    if has_rejected_preview {
        let command = observed.command("dismiss", &[]);
        remedy += &format!(" Approvers can also withdraw the rejection of a preview, with `{command}`.");
    }

    vec![Obstacle::denial(Stops::Gate, Reason::ApprovalRejected, message).remedy(Remover::Approver, remedy)]
}
