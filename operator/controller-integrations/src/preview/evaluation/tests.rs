//! The results that prove less than they seem to, as an entry records them.

use ashlar_api::{PlanStatus, PreviewPhase, Standing, WorkspacePreview};
use ashlar_controller_model::{
    changes::change_set::{self, DELETE},
    run::result::{Outcome, PlanContents},
};
use ashlar_report::basis::{Caveat, RetainedDeletions};
use jiff::Timestamp;

use super::{Evaluation, PlannedFiles};
use crate::preview::{entry::record, examples};

fn recorded(evaluation: Evaluation) -> WorkspacePreview {
    let mut entry = WorkspacePreview::default();
    record(&mut entry, evaluation, Timestamp::UNIX_EPOCH);
    entry
}

fn planned(plan: PlanStatus, contents: PlanContents, has_own_identity: bool) -> WorkspacePreview {
    let mut origin = PlannedFiles::default();
    origin.read_outputs.push("id".to_owned());
    let outcome = Outcome::Planned {
        plan: Box::new(plan),
        outputs: None,
        providers: Vec::new(),
        remainder_of: None,
        contents: Some(contents),
    };
    recorded(Evaluation::of_run(
        Some(Ok(outcome)),
        has_own_identity,
        origin,
        None,
    ))
}

fn with_outputs() -> PlanContents {
    PlanContents {
        planned_outputs: Some(Default::default()),
        ..PlanContents::default()
    }
}

#[test]
fn an_older_job_does_not_leave_the_readers_of_changed_outputs_unaffected() {
    for (contents, outputs, expected) in [
        (PlanContents::default(), 1, PreviewPhase::Failed),
        (PlanContents::default(), 0, PreviewPhase::Planned),
        (with_outputs(), 1, PreviewPhase::Planned),
    ] {
        let mut plan = examples::pending_plan();
        plan.summary.outputs = outputs;
        assert_eq!(planned(plan, contents, false).phase, expected);
    }
}

#[test]
fn a_preview_fails_if_its_own_identity_misses_objects() {
    for (has_own_identity, expected) in [(true, PreviewPhase::Failed), (false, PreviewPhase::Planned)] {
        let mut contents = PlanContents::default();
        contents
            .lost_objects
            .insert("create".to_owned(), ["a.db".to_owned()].into());
        let entry = planned(examples::pending_plan(), contents, has_own_identity);
        assert_eq!(entry.phase, expected);
    }
}

#[test]
fn deferred_changes_make_a_preview_incomplete_even_without_other_changes() {
    for (standing, deferred) in [
        (Standing::Pending, 1),
        (Standing::Empty, 1),
        (Standing::Pending, 0),
    ] {
        let mut plan = examples::pending_plan();
        (plan.standing, plan.summary.deferred) = (standing, deferred);
        let entry = planned(plan, with_outputs(), false);
        let has_note = entry.notes.iter().any(|note| note.contains("incomplete"));
        assert_eq!(
            (Caveat::Deferred.applies_to(&entry), has_note),
            (deferred > 0, deferred > 0)
        );
    }
}

#[test]
fn an_entry_records_its_retained_deletions_even_among_patterns() {
    let deletions =
        |addresses: &[String]| change_set::product(&[DELETE], &addresses.iter().cloned().collect());
    for count in [3, 500] {
        let addresses = Vec::from_iter((0..count).map(|index| format!("a.disk[{index}]")));
        for retained in [deletions(&[]), deletions(&addresses[1..2])] {
            let contents = PlanContents {
                changes: deletions(&addresses),
                retained_deletions: retained.clone(),
                ..with_outputs()
            };
            let entry = planned(examples::pending_plan(), contents, false);
            assert_eq!(entry.notes.is_empty(), retained.is_empty());
            let recorded = RetainedDeletions::of(&entry);
            if count == 3 || retained.is_empty() {
                assert_eq!(recorded, retained);
            } else {
                assert_eq!(change_set::intersection(&recorded, &retained), retained);
            }
        }
    }
}
