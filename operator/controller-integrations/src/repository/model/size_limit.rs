//! Keeps the status of a PullRequest small enough to be stored.

use ashlar_api::{PullRequestStatus, WorkspacePreview};
use serde::Serialize;

/// Leaves room for the metadata within etcd's limit of 1.5 MiB.
const MAX_STATUS_BYTES: usize = 1 << 20;

/// Drops the details of entries in `status.workspaces`, starting with the last, until the status can be stored.
pub(crate) fn fit(status: &mut PullRequestStatus) {
    let mut excess = size(status).saturating_sub(MAX_STATUS_BYTES);
    for entry in status.workspaces.iter_mut().rev() {
        if excess == 0 {
            return;
        }

        let before = size(entry);
        drop_details(entry);
        excess = excess.saturating_sub(before - size(entry));
    }
}

/// Removes the messages, notes and earlier plans of an entry. The results and obstacles themselves remain, so the entry
/// still shows what the merge would do.
fn drop_details(entry: &mut WorkspacePreview) {
    entry.destructions.clear();
    entry.notes.clear();
    entry.earlier_plans.clear();
    entry.message = None;

    for result in &mut entry.rules {
        result.message.clear();
    }
    for check in &mut entry.checks {
        check.message.clear();
        check.seal = Default::default();
        check.output = None;
        if let Some(masked) = &mut check.masked {
            masked.attributes.clear();
        }
    }
    for obstacle in &mut entry.obstacles {
        obstacle.message.clear();
        obstacle.remedy.clear();
        obstacle.commands.truncate(1);
    }
}

fn size(value: &impl Serialize) -> usize {
    serde_json::to_vec(value).map_or(0, |bytes| bytes.len())
}

#[cfg(test)]
mod tests {
    use ashlar_api::{CheckPhase, CheckResult, MaskedAttributes, RuleEffect};

    use super::*;
    use crate::preview::examples;

    #[test]
    fn a_shortened_status_retains_what_each_check_decided() {
        let check = CheckResult {
            masked: Some(MaskedAttributes {
                count: 10,
                attributes: vec!["a".repeat(200); 10],
            }),
            ..examples::check(RuleEffect::Warn, CheckPhase::Matched)
        };
        let entry = WorkspacePreview {
            checks: vec![check.clone(); 2],
            ..WorkspacePreview::default()
        };
        let mut status = PullRequestStatus {
            workspaces: vec![entry; 500],
            ..PullRequestStatus::default()
        };
        fit(&mut status);
        assert!(serde_json::to_vec(&status).unwrap().len() <= MAX_STATUS_BYTES);
        assert_eq!(status.workspaces[0].checks[0], check);
        let last = &status.workspaces[499].checks[1];
        assert_eq!(
            (last.phase, last.effect, last.masked.as_ref().unwrap().count),
            (check.phase, check.effect, 10)
        );
    }
}
