//! Limits the number and size of the holds, so that they fit in the status and in the copy that the state stores.
//!
//! A *hold* lists changes that need approval in any plan. Holds that exceed a limit are merged or broadened, so no
//! change stops being held because of a limit.

use ashlar_api::{Hold, Reason, WorkspaceStatus};
use ashlar_controller_model::changes::change_set;

/// The size limit of `status.holds`.
const MAX_HOLDS: usize = 16;
const MAX_TOTAL_BYTES: usize = 32 << 10;
/// The size limit of `status.unappliedPlans`.
const MAX_PLANS: usize = 4;

/// Completes an update of the holds. Drops the holds and the earlier plans that have no changes left, and applies the
/// limits. Increments `holds_version` if the holds then differ from `before`.
pub(super) fn conclude(status: &mut WorkspaceStatus, before: &[Hold]) {
    let current = status.plan.as_ref().map(|plan| &plan.digest);
    status
        .unapplied_plans
        .retain(|plan| !plan.changes.is_empty() || Some(&plan.digest) == current);
    status.unapplied_plans.truncate(MAX_PLANS);

    let holds = &mut status.holds;
    holds.retain(|hold| !hold.changes.is_empty());
    while holds.len() > MAX_HOLDS {
        merge_oldest_pair(holds);
    }

    // Replacing addresses with patterns makes a hold smaller in bytes, and broader in effect.
    let total: usize = holds.iter().map(|hold| change_set::size(&hold.changes)).sum();
    if total > MAX_TOTAL_BYTES {
        let share = MAX_TOTAL_BYTES / holds.len();
        for hold in holds.iter_mut() {
            hold.changes = change_set::bounded(&hold.changes, share);
        }
    }

    if holds != before {
        status.holds_version = status.holds_version.saturating_add(1);
    }
}

/// Finds the oldest two holds of the same kind, and merges the older into the newer. Holds are of the same kind if they
/// have the same reason, and both or neither come from a rejected preview.
fn merge_oldest_pair(holds: &mut Vec<Hold>) {
    let kind = |index: usize| (&holds[index].reason, holds[index].is_of_preview());
    let next_alike = |index: usize| (index + 1..holds.len()).find(|next| kind(*next) == kind(index));
    let alike_pair = (0..holds.len()).find_map(|index| Some((index, next_alike(index)?)));
    let (older_index, newer_index) = alike_pair.unwrap_or((0, 1));

    let older = holds.remove(older_index);
    // The removal has moved the newer hold forward by one.
    let merged = &mut holds[newer_index - 1];
    change_set::extend(&mut merged.changes, &older.changes);

    if older.is_of_preview() {
        merged.earlier_requests.extend(older.earlier_requests);
    } else if older.reason == Reason::ApprovalRejected.as_str() {
        // When a user dismisses the hold of a rejected preview, every hold that lists a related request ends too. The
        // merged hold lists only the requests that both holds had, so that it cannot end for just one of them.
        merged
            .earlier_requests
            .retain(|request| older.earlier_requests.contains(request));
    }

    // The merged hold names a user only if both holds name the same one.
    merged.user.take_if(|user| older.user.as_ref() != Some(user));
    merged.since.0 = merged.since.0.max(older.since.0);
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_merged_rejection_no_longer_belongs_to_one_preview() {
        let hold = |address: &str, requests: &[&str]| {
            let hold = json!({
                "reason": "ApprovalRejected", "since": "2026-01-01T00:00:00Z", "changes": {"delete": [address]},
                "earlierRequests": requests,
            });
            serde_json::from_value::<Hold>(hold).unwrap()
        };
        let mut holds = vec![
            hold("a.b", &[]),
            hold("a.c", &["related:preview:infra-7/rejection"]),
        ];
        merge_oldest_pair(&mut holds);
        assert_eq!(holds[0].changes, change_set::parse("delete a.b, delete a.c"));
        assert!(holds[0].earlier_requests.is_empty());
    }
}
