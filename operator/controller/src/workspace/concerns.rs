//! Finds the reasons for which the pending plan needs approval, whatever the approval policy. Pure.

use ashlar_api::{
    ChangeSet, Hold, PlanKind, Reason, Safeguards, Standing, WorkspaceSpec, WorkspaceStatus, escape_line,
};

use super::{drift::Correction, holds};
use crate::{
    model::{
        change_set::{self, DELETE},
        state_record::StateRecord,
    },
    policy::Obstacle,
};

/// How many holds, and changes of each, a message names.
const MAX_NAMED: usize = 3;

pub(super) fn find(
    spec: &WorkspaceSpec,
    status: &WorkspaceStatus,
    record: &StateRecord,
    correction: Correction,
    is_source_unverified: bool,
) -> Vec<Obstacle> {
    let Some(plan) = status
        .plan
        .as_ref()
        .filter(|plan| plan.standing == Standing::Pending)
    else {
        return Vec::new();
    };
    let held = holds::of_pending_plan(spec, status).into_iter().take(MAX_NAMED);
    let mut concerns =
        Vec::from_iter(held.map(|(hold, changes)| (Reason::ChangesHeld, describe(hold, &changes))));
    if plan.partial && !concerns.is_empty() && has_unknown_addresses(status) {
        let message = "Only a plan without targets or exclusions can limit a hold to the affected addresses.";
        concerns.push((Reason::ChangesHeld, message.to_owned()));
    }
    let deletes = holds::pending_changes(status).is_some_and(|changes| changes.contains_key(DELETE));
    if is_source_unverified && deletes && plan.kind == PlanKind::Apply {
        let revision = status
            .source
            .as_ref()
            .and_then(|source| source.revision.as_deref());
        let message = format!(
            "It deletes or replaces objects, and the source could not be checked for a revision newer than {:.150}.",
            revision.unwrap_or_default()
        );
        concerns.push((Reason::SourceUnverified, message));
    }
    let is_new_to_flux = record.baseline.is_from_flux == Some(false) && spec.source.source_ref.is_some();
    let has_safeguards = spec.approval.safeguards.unwrap_or_default() == Safeguards::Enabled;
    if is_new_to_flux && has_safeguards && deletes && plan.kind == PlanKind::Apply {
        let message = "It deletes or replaces objects, and is the first from a Flux source. Flux omits symbolic links and ignored files.";
        concerns.push((Reason::SourceChanged, message.to_owned()));
    }
    if correction != Correction::Allowed {
        let message = match plan.drift.as_ref().is_some_and(|drift| drift.reverts_ignored) {
            true => "It reverts ignored drift.",
            false => "spec.driftDetection does not allow it to act on drift automatically.",
        };
        concerns.push((Reason::DriftDetected, message.to_owned()));
    }
    concerns
        .into_iter()
        .map(|(reason, message)| Obstacle { reason, message })
        .collect()
}

fn has_unknown_addresses(status: &WorkspaceStatus) -> bool {
    let mut held = status
        .holds
        .iter()
        .flat_map(|hold| change_set::pairs(&hold.changes));
    held.any(|(_, address)| address == "*")
}

fn describe(hold: &Hold, changes: &ChangeSet) -> String {
    let pairs = Vec::from_iter(change_set::pairs(changes));
    let named = pairs
        .iter()
        .take(MAX_NAMED)
        .map(|(action, address)| format!("{action} {address:.80}"));
    let mut list = Vec::from_iter(named).join(", ");
    if pairs.len() > MAX_NAMED {
        list += &format!(" and {} more", pairs.len() - MAX_NAMED);
    }
    let user = hold
        .user
        .as_ref()
        .map(|user| format!(" by {user:.100}"))
        .unwrap_or_default();
    escape_line(&match Reason::parse(&hold.reason) {
        Some(Reason::ApprovalRejected) => format!("It repeats changes that were rejected{user}: {list}."),
        Some(Reason::Cancelled) => format!(
            "It has changes that were cancelled{user}: {list}. `kubectl ashlar reconcile` ends this hold."
        ),
        Some(Reason::StateEdited) => format!(
            "After a state edit{user}, it would {list}. Check that the configuration matches the edit."
        ),
        Some(Reason::StateAdopted) => format!(
            "After adopting another tool's state, it would {list}. Check that the source and variables are those that the tool used."
        ),
        Some(Reason::StateRecovered) => {
            format!("After a recovery{user}, it would {list}. Check that the replica had the latest changes.")
        }
        Some(Reason::ObjectsMissing) => format!(
            "A provider found none of its objects after its inputs changed, so the plan would {list}. Check the account, \
             region and credentials."
        ),
        _ => format!("It has held changes: {list}."),
    })
}

#[cfg(test)]
mod tests {
    use ashlar_api::UnappliedPlan;
    use serde_json::json;

    use super::*;
    use crate::{model::change_set::tests::parse, workspace::tests::plan};

    #[test]
    fn deletions_in_the_first_plan_from_a_flux_source_need_approval() {
        let flux = json!({"sourceRef": {"kind": "GitRepository", "name": "all"}});
        let git = json!({"git": {"url": "https://git.test/all.git"}});
        for (was_from_flux, source, safeguards, changes, expected) in [
            (Some(false), &flux, "Enabled", "delete a.b", true),
            (Some(false), &flux, "Enabled", "update a.b", false),
            (Some(false), &flux, "Disabled", "delete a.b", false),
            (Some(false), &git, "Enabled", "delete a.b", false),
            (Some(true), &flux, "Enabled", "delete a.b", false),
            // An earlier release recorded no source.
            (None, &flux, "Enabled", "delete a.b", false),
        ] {
            let spec = json!({"source": source, "approval": {"safeguards": safeguards}});
            let spec: WorkspaceSpec = serde_json::from_value(spec).unwrap();
            let status = WorkspaceStatus {
                plan: Some(plan("sha256:aa", Standing::Pending)),
                unapplied_plans: vec![UnappliedPlan {
                    digest: "sha256:aa".to_owned(),
                    changes: parse(changes),
                }],
                ..WorkspaceStatus::default()
            };
            let stored = json!({"baseline": {"is_from_flux": was_from_flux}}).to_string();
            let record = StateRecord::parse(Some(&stored));
            let concerns = find(&spec, &status, &record, Correction::Allowed, false);
            assert_eq!(
                Vec::from_iter(concerns.iter().map(|concern| concern.reason)),
                Vec::from_iter(expected.then_some(Reason::SourceChanged)),
                "{was_from_flux:?} {source} {safeguards} {changes}"
            );
        }
    }
}
