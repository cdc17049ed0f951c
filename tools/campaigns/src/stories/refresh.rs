//! The parts of promise 33 that several families check: the provider's reads, and the status after a minimal plan. Pure.

use std::collections::BTreeSet;

use ashlar_testkit::testbed::kiln::Entry;
use serde_json::Value;

use super::api::text;
use super::verdict::Verdict;

/// The event that turns `spec.plan.minimalRefresh` on or off.
pub(super) const TOGGLE: &str = "minimal-refresh";

pub(super) const UNREAD_CHANGE: &str = "an object was changed by a plan that did not read it";
pub(super) const NOT_FULL: &str = "a plan that must read everything skipped an object";
pub(super) const NOT_MINIMAL: &str = "the plan of an ordinary commit read an unrelated object";
pub(super) const FALSE_CHECK: &str = "a minimal plan was recorded as a full check";
pub(super) const POSTPONED: &str = "a minimal plan postponed the next check";
pub(super) const NEW_DIGEST: &str = "the refresh alone changed the digest of a pending plan";

/// The latest plan and the checks of a Workspace, according to its status. Times are in UTC, so they compare as text.
#[derive(Clone, Default, PartialEq)]
pub(super) struct RefreshStatus {
    pub(super) digest: String,
    pub(super) is_minimal: bool,
    pub(super) is_pending: bool,
    pub(super) last_check: String,
    /// `None` after a failure, when the status has the time of the retry. Empty if no check is scheduled.
    pub(super) next_check: Option<String>,
}

impl RefreshStatus {
    pub(super) fn of(status: &Value) -> Self {
        let plan = &status["plan"];
        Self {
            digest: text(&plan["digest"]).to_owned(),
            is_minimal: plan["minimalRefresh"] == true,
            is_pending: plan["standing"] == "Pending",
            last_check: text(&status["lastFullRefreshAt"]).to_owned(),
            next_check: status["lastFailure"]
                .is_null()
                .then(|| text(&status["nextRunAt"]).to_owned()),
        }
    }

    pub(super) fn has_new_minimal_plan(&self, before: &Self) -> bool {
        self.is_minimal && self.digest != before.digest
    }

    /// Checks a step in which no full plan was due. `has_read_all` is true if one may have run anyway.
    pub(super) fn check_schedule(
        &self,
        before: &Self,
        has_read_all: bool,
        step: usize,
        verdict: &mut Verdict,
    ) {
        if !self.is_minimal {
            return;
        }
        if self.last_check != before.last_check {
            return verdict.require(has_read_all, step, FALSE_CHECK, &self.last_check);
        }
        // The apply of a full plan schedules a check.
        if (before.is_minimal || !before.is_pending)
            && let (Some(old), Some(new)) = (&before.next_check, &self.next_check)
        {
            let is_kept = !new.is_empty() && new <= old;
            verdict.require(
                is_kept || old.is_empty(),
                step,
                POSTPONED,
                format!("from {old} to {new}"),
            );
        }
    }
}

/// A successful call of the provider for an existing object, with the object's name.
#[derive(PartialEq)]
pub(super) enum Access {
    Read(String),
    /// An update or a deletion.
    Change(String),
}

impl Access {
    pub(super) fn of(entry: &Entry) -> Option<Self> {
        match (entry.event.as_str(), entry.result.as_str(), entry.op.as_str()) {
            ("finish", "ok", "read") => Some(Self::Read(entry.key.clone())),
            ("finish", "ok", "update" | "delete") => Some(Self::Change(entry.key.clone())),
            _ => None,
        }
    }
}

/// Requires a read of an object between any two of its changes. `steps` has the accesses of each step up to `last`, and
/// only that step is judged.
pub(super) fn check_changes<'a>(
    steps: impl Iterator<Item = &'a [Access]>,
    last: usize,
    verdict: &mut Verdict,
) {
    let mut read = BTreeSet::new();
    for (step, accesses) in steps.take(last + 1).enumerate() {
        for access in accesses {
            match access {
                Access::Read(name) => read.extend([name]),
                Access::Change(name) => {
                    verdict.require(read.remove(name) || step < last, step, UNREAD_CHANGE, name)
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_a_full_plan_moves_the_checks() {
        let status = |last: &str, next: &str| {
            RefreshStatus::of(
                &json!({"plan": {"minimalRefresh": true}, "lastFullRefreshAt": last, "nextRunAt": next}),
            )
        };
        let check = |last, next, has_read_all| {
            let mut verdict = Verdict::default();
            status(last, next).check_schedule(&status("1", "5"), has_read_all, 0, &mut verdict);
            verdict.violations.first().map(|violation| violation.summary)
        };
        assert_eq!(check("1", "5", false), None);
        assert_eq!(check("2", "6", true), None);
        assert_eq!(check("2", "5", false), Some(FALSE_CHECK));
        assert_eq!(check("1", "6", true), Some(POSTPONED));
        assert_eq!(check("1", "", false), Some(POSTPONED));
    }
}
