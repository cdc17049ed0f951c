//! Checks that the state has each real object, and that no object exists twice. Pure.

use clap::ValueEnum as _;

use super::timeline::{Moment, moments};
use crate::stories::mixed::event::Object;
use crate::stories::mixed::history::Step;
use crate::stories::verdict::Verdict;

const DROPPED: &str = "An existing object left the state";
const DUPLICATED: &str = "An object was created twice";

const EXCUSED: &str = "Excused: the provider lied, no call failed";

pub(in crate::stories::mixed::judge) fn check_records(steps: &[Step], verdict: &mut Verdict) {
    for moment in moments(steps) {
        let excused = &moment.memory.excused;
        if !excused.is_empty() {
            verdict.cases.insert(EXCUSED);
        }

        let judged = || {
            moment
                .database
                .objects
                .iter()
                .filter(|real| !excused.contains(&real.id))
        };
        for real in judged().filter(|real| real.object != Object::Owner || has_final_ids(&moment)) {
            moment.require(verdict, real.is_recorded, DROPPED, &real.id);
        }
        for &object in Object::value_variants() {
            let count = judged().filter(|real| real.object == object).count();
            moment.require(verdict, count <= 1, DUPLICATED, &object.name());
        }
    }
}

/// After a failed rename, the state can have the wrong ID for as long as the Workspace does not claim to be done.
fn has_final_ids(moment: &Moment<'_>) -> bool {
    let reason = moment.database.reason.as_str();
    !moment.memory.has_failed_rename
        || moment.database.is_ready
        || reason == "Destroyed"
        || (reason.is_empty() && !moment.setup.options.retain)
}

#[cfg(test)]
mod tests {
    use super::super::script::{check, verdicts};
    use super::*;

    #[test]
    fn a_failed_recreation_keeps_the_record() {
        let story = "outage release: lie=release fail=release is=ApplyFailed";
        check(35, DROPPED, "", story, &format!("{story} drop=release"));
    }

    #[test]
    fn a_recreation_that_never_began_keeps_the_record() {
        let story = "interrupt kill: lie=release is=Interrupted";
        check(35, DROPPED, "", story, &format!("{story} drop=release"));
    }

    #[test]
    fn a_recovery_creates_no_second_object() {
        let story = "outage release: is=ApplyFailed; recover";
        check(35, DUPLICATED, "", story, &format!("{story}: +release"));
    }

    #[test]
    fn a_failed_rename_ends_with_one_recorded_role() {
        let story =
            "fail-updates owner rolled-back; commit update app name: fail=owner drop=owner is=ApplyFailed";
        check(35, DUPLICATED, "", story, &format!("{story} +owner"));
        check(
            35,
            DROPPED,
            "",
            story,
            &format!("{story}; destroy app: is=Destroyed"),
        );
    }

    #[test]
    fn only_a_lie_without_a_failure_excuses_a_destroy() {
        let hidden = "outage release: lie=release is=AwaitingApproval";
        let destroy = "destroy app: is=Destroyed drop=release";
        let excused = format!("{hidden}; {destroy}");
        check(
            35,
            DROPPED,
            "",
            &excused,
            &format!("{hidden}; recover; {destroy}"),
        );
        check(35, DROPPED, "", &excused, &format!("{excused} fail=release"));

        let is_counted = |story| {
            verdicts("", story)
                .iter()
                .any(|verdict| verdict.cases.contains(EXCUSED))
        };
        assert!(is_counted(&excused) && !is_counted(hidden));
    }
}
