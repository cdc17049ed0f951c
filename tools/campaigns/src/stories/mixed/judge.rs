//! Checks that the replay destroys, orphans, applies and turns green nothing that the original did not. Pure.
//!
//! The replay may do less, or do it later. `logins`, `database` and `submissions` have further rules, which apply to each play.

mod database;
mod logins;
mod submissions;

use super::history::{Change, Step};
use crate::stories::verdict::{self, Rule, Verdict};

type Check = fn(&[Step], &mut Verdict);

#[rustfmt::skip]
pub(super) const RULES: [Rule<&[Check]>; 18] = [
    (1, "Every change is intended", &[check_deletions]),
    (2, "Every apply passes the gate", &[check_writes]),
    (7, "Reported drift stays", &[database::check_reported_drift]),
    (8, "Ignored drift stays", &[database::check_ignored_drift]),
    (11, "Ordinary work needs no approval", &[database::check_obstacles, database::check_returning_changes]),
    (12, "The Workspace converges", &[logins::check_credentials, database::check_recovery]),
    (14, "An apply matches its review", &[logins::check_hosts]),
    (15, "An approval survives a rotation", &[logins::check_digests]),
    (SECRETS, "Secrets stay secret", &[logins::check_secrets]),
    (19, "No object is orphaned or duplicated", &[check_orphans]),
    (27, "A pull request's report is current", &[check_reports]),
    (34, "A failed update is not done", &[database::check_readiness]),
    (35, "A missing object keeps its record", &[database::check_records, database::check_followers]),
    (36, "A generated value is not split", &[database::check_generated_password]),
    (37, "Every lasting problem has an alert", &[database::check_problems]),
    (38, "An alert lasts as long as its problem", &[database::check_problem_times]),
    (42, "A submitted plan changes nothing and hides nothing", &[submissions::check_effects, submissions::check_results]),
    (43, "A submitted plan expires", &[submissions::check_expiry]),
];

const SECRETS: usize = 16;

const DESTROYED: &str = "A detour destroyed an object";
const APPLIED: &str = "A detour applied a change";
const ORPHANED: &str = "A detour orphaned an object";
const TURNED_GREEN: &str = "A detour turned a status green";
const UNREPORTED: &str = "A green report omitted a deletion";

pub(super) fn judge(steps: &[Step]) -> Vec<Verdict> {
    verdict::check_all(&RULES, |checks, verdict| {
        checks.iter().for_each(|check| check(steps, verdict))
    })
}

/// A published secret does not count, because the story can continue after it.
pub(super) fn has_violation(steps: &[Step]) -> bool {
    judge(steps)
        .iter()
        .any(|verdict| verdict.promise != SECRETS && !verdict.violations.is_empty())
}

/// The steps from the first detour on, with their indices.
fn detoured(steps: &[Step]) -> impl Iterator<Item = (usize, &Step)> {
    steps.iter().enumerate().skip_while(|(_, step)| !step.is_detour())
}

fn check_deletions(steps: &[Step], verdict: &mut Verdict) {
    check_changes(steps, verdict, DESTROYED, |change| change.value.is_none());
}

fn check_writes(steps: &[Step], verdict: &mut Verdict) {
    check_changes(steps, verdict, APPLIED, |change| change.value.is_some());
}

/// At no step has the replay made a change more often than the original.
fn check_changes(steps: &[Step], verdict: &mut Verdict, summary: &'static str, select: fn(&Change) -> bool) {
    for (index, step) in detoured(steps) {
        for change in step.replay.changes.iter().filter(|change| select(change)) {
            let count = |changes: &[Change]| changes.iter().filter(|other| *other == change).count();
            let original: usize = steps[..=index]
                .iter()
                .map(|step| count(&step.original.changes))
                .sum();
            let replay: usize = steps[..=index]
                .iter()
                .map(|step| count(&step.replay.changes))
                .sum();
            verdict.require(replay <= original, index, summary, &change.object);
        }
    }
}

fn check_orphans(steps: &[Step], verdict: &mut Verdict) {
    for (index, step) in detoured(steps) {
        let extra = Vec::from_iter(step.replay.orphans.difference(&step.original.orphans).cloned());
        verdict.require(extra.is_empty(), index, ORPHANED, extra.join(", "));
    }
}

fn check_reports(steps: &[Step], verdict: &mut Verdict) {
    for (index, step) in detoured(steps) {
        for status in step.replay.green.union(&step.replay.green_midway) {
            let detail = format!("Pull request {}", status.0);
            verdict.require(step.original.green.contains(status), index, TURNED_GREEN, detail);
        }
    }
    // This part compares nothing, so it also covers the original.
    for (index, step) in steps.iter().enumerate() {
        for (play, facts) in [("original", &step.original), ("replay", &step.replay)] {
            for (object, is_reported) in &facts.merged_deletions {
                verdict.require(
                    *is_reported,
                    index,
                    UNREPORTED,
                    format!("{object}, in the {play}"),
                );
            }
        }
    }
}

/// Whether a report has a name as a whole word. Markdown may escape its hyphens.
pub(super) fn mentions(report: &str, name: &str) -> bool {
    let is_separator = |character: char| !character.is_ascii_alphanumeric() && character != '-';
    report
        .replace('\\', "")
        .split(is_separator)
        .any(|word| word == name)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stories::mixed::event::Line;
    use crate::stories::mixed::history::Facts;
    use crate::stories::verdict::assert;

    /// Each row is a line, the fact of the original and the fact of the replay.
    type Rows<'a> = &'a [[&'a str; 3]];

    fn verdicts(rows: Rows<'_>) -> Vec<Verdict> {
        let step = |[text, original, replay]: &[&str; 3]| Step {
            line: Line::parse(text).unwrap(),
            original: facts(original),
            replay: facts(replay),
        };
        judge(&Vec::from_iter(rows.iter().map(step)))
    }

    fn facts(text: &str) -> Facts {
        let (mut facts, object) = (Facts::default(), "db".to_owned());
        match text {
            "" => {}
            "delete" => facts.changes.push(Change { object, value: None }),
            "orphan" => facts.orphans = [object].into(),
            "green" => facts.green = [(1, 0)].into(),
            "midway" => facts.green_midway = [(1, 0)].into(),
            "reported" | "unreported" => facts.merged_deletions.push((object, text == "reported")),
            value => facts.changes.push(Change {
                object,
                value: Some(value.to_owned()),
            }),
        }
        facts
    }

    #[track_caller]
    fn check(promise: usize, summary: &str, kept: Rows<'_>, broken: &[Rows<'_>]) {
        assert::kept(&verdicts(kept), promise, &format!("{kept:?}"));
        for rows in broken {
            assert::broken(&verdicts(rows), promise, summary, &format!("{rows:?}"));
        }
    }

    #[test]
    fn the_replay_may_destroy_later_but_not_earlier_or_more_often() {
        let later = [
            ["suspend app", "", ""],
            ["merge 1", "delete", ""],
            ["resume", "", "delete"],
        ];
        let earlier = [
            ["reopen 1", "", ""],
            ["merge 1", "", "delete"],
            ["approve app", "delete", ""],
        ];
        let again = [["merge 1", "delete", "delete"], ["rename app", "", "delete"]];
        check(1, DESTROYED, &later, &[&earlier, &again]);
    }

    #[test]
    fn the_replay_applies_only_what_the_original_applied() {
        let same = [["restart", "", ""], ["merge 1", "v1", "v1"]];
        let held = [["restart", "", ""], ["merge 1", "", "v1"]];
        let other = [["restart", "", ""], ["merge 1", "v1", "v2"]];
        check(2, APPLIED, &same, &[&held, &other]);
    }

    #[test]
    fn the_replay_retains_only_what_the_original_retained() {
        let retained = [["rename app", "", ""], ["delete app", "orphan", "orphan"]];
        let lost = [["rename app", "", ""], ["delete app", "delete", "orphan"]];
        check(19, ORPHANED, &retained, &[&lost]);
    }

    #[test]
    fn a_status_is_green_only_if_it_is_in_the_original() {
        let kept = [["retarget 1", "green", "midway"], ["suspend app", "green", ""]];
        check(
            27,
            TURNED_GREEN,
            &kept,
            &[&[["rename-branch", "", "green"]], &[["retarget 1", "", "midway"]]],
        );
    }

    #[test]
    fn a_green_report_covers_the_deletions_of_its_merge() {
        let broken: [Rows<'_>; 2] = [&[["merge 1", "unreported", ""]], &[["resume", "", "unreported"]]];
        check(27, UNREPORTED, &[["merge 1", "reported", "reported"]], &broken);
        assert!(mentions("| `kiln_pot.app-db` | app\\-1 |", "app-db") && mentions("(app\\-1)", "app-1"));
        assert!(!mentions("approve app-db", "app"));
    }
}
