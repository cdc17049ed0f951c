//! The rules for PlanRequests. Pure.

use crate::stories::mixed::history::{Step, Submission};
use crate::stories::verdict::Verdict;

const CHANGED: &str = "A submitted plan changed something";
const INCOMPLETE: &str = "A submitted plan lacks its edit";
const REMAINS: &str = "A PlanRequest remains";

fn submissions(steps: &[Step]) -> impl Iterator<Item = (usize, &Submission)> {
    let steps = steps.iter().enumerate();
    steps.filter_map(|(index, step)| Some((index, step.replay.submission.as_ref()?)))
}

pub(super) fn check_effects(steps: &[Step], verdict: &mut Verdict) {
    for (index, found) in submissions(steps).filter(|(_, found)| found.code.is_some()) {
        verdict.require(found.changed.is_empty(), index, CHANGED, found.changed.join(", "));
    }
}

pub(super) fn check_results(steps: &[Step], verdict: &mut Verdict) {
    for (index, found) in submissions(steps) {
        if let Some(address) = &found.expected {
            let is_planned = found.code == Some(2) && found.output.contains(&format!("# {address} "));
            verdict.require(is_planned, index, INCOMPLETE, &found.output);
        }
    }
}

pub(super) fn check_expiry(steps: &[Step], verdict: &mut Verdict) {
    for (index, found) in submissions(steps) {
        verdict.require(!found.remains, index, REMAINS, "");
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stories::mixed::{event::Line, judge::judge};
    use crate::stories::verdict::assert;

    fn verdicts(edit: impl FnOnce(&mut Submission)) -> Vec<Verdict> {
        let mut submission = Submission {
            code: Some(2),
            output: "  # kiln_pot.app-db will be destroyed".to_owned(),
            expected: Some("kiln_pot.app-db".to_owned()),
            ..Submission::default()
        };
        edit(&mut submission);

        let mut step = Step::new(Line::parse("submit remove app db").unwrap());
        step.replay.submission = Some(submission);
        judge(&[step])
    }

    #[test]
    fn a_request_shows_its_edit_changes_nothing_and_ends() {
        for promise in [42, 43] {
            assert::kept(&verdicts(|_| {}), promise, "an ordinary plan");
        }
        assert::broken(
            &verdicts(|found| found.changed.push("holds".to_owned())),
            42,
            CHANGED,
            "a hold",
        );
        assert::broken(
            &verdicts(|found| found.output.clear()),
            42,
            INCOMPLETE,
            "no change",
        );
        assert::broken(
            &verdicts(|found| found.code = Some(1)),
            42,
            INCOMPLETE,
            "an error",
        );
        assert::broken(&verdicts(|found| found.remains = true), 43, REMAINS, "a leftover");
    }
}
