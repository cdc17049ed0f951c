//! When a periodic check gives way to other work.

use super::*;

#[test]
fn a_queued_check_gives_way_to_any_other_step() {
    let edit = |observed: &mut Observation| observed.inputs = Some(Ok("i2".to_owned()));
    let request = |observed: &mut Observation| observed.requested = true;
    let suspend = |observed: &mut Observation| observed.suspended = true;
    let missing = InputError::Missing("Secret a was not found.".to_owned());
    let lose_input = |observed: &mut Observation| observed.inputs = Some(Err(missing.clone()));
    let cases: [(Change<'_>, bool); 6] = [
        (&suspend, true),
        (&lose_input, true),
        (&|_| {}, false),
        (&edit, true),
        (&request, true),
        (&approve, true),
    ];
    for (index, (change, is_preempted)) in cases.into_iter().enumerate() {
        let mut observed = pending();
        observed.due = Some(observed.now);
        change(&mut observed);
        assert_eq!(preempts_drift_check(&observed), is_preempted, "{index}");
        // Otherwise, the run that replaces the check would be preempted too.
        assert_eq!(
            is_low_priority(&observed, &decide(&observed)),
            !is_preempted,
            "{index}"
        );
    }
}
