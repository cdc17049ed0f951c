//! A rejection stands until the same user approves the plan.

use ashlar_api::{ApprovalDecision, Reason, Remover};
use ashlar_controller_model::message::join_truncated;
use ashlar_policy::tally;

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let findings = &observed.findings;
    let rejected_by = tally(&findings.reviews, &[], &findings.authors, observed.now).rejected_by;
    let users = Vec::from_iter(rejected_by.into_iter().map(|user| match user.comment {
        Some(comment) => format!("{} (\"{comment}\")", user.username),
        None => user.username,
    }));
    let message = format!("The plan was rejected by {}.", join_truncated(&users, ", ", 800));
    let mut remedy =
        "Each user who rejected it must approve it, or an editor must change the configuration.".to_owned();
    let mut rejections = findings
        .reviews
        .iter()
        .filter(|review| review.spec.decision == ApprovalDecision::Reject);
    if rejections.any(|review| review.spec.pull_request.is_some()) {
        let command = observed.command("dismiss", &[]);
        remedy += &format!(" Approvers can also withdraw the rejection of a preview, with `{command}`.");
    }
    Vec::from_iter((!users.is_empty()).then(|| {
        Obstacle::denial(Stops::Gate, Reason::ApprovalRejected, message).remedy(Remover::Approver, remedy)
    }))
}
