//! Judges the Operation from the writes until its result. The Workspace is suspended, so nothing else edits the state. Pure.

use std::collections::BTreeSet;

use serde_json::Value;

use super::Approval;
use crate::faults::secret::{Role, Secret};
use crate::faults::spec::MOVE;
use crate::faults::write::{Object, Write};

const FINAL_PHASES: [&str; 3] = ["Succeeded", "Failed", "Skipped"];

/// Returns one message for each violation. `initial` are the Secrets before the writes.
pub(in crate::faults) fn violations(
    initial: &[Secret],
    writes: &[Write],
    approvals: &[Approval],
) -> Vec<String> {
    let states: Vec<(u64, &Secret)> = writes
        .iter()
        .filter_map(|write| Some((write.version, write.state()?)))
        .collect();
    let statuses: Vec<(u64, &Value)> = writes
        .iter()
        .filter_map(|write| match &write.object {
            Object::Operation(status) => Some((write.version, status)),
            _ => None,
        })
        .collect();
    let Some(&(version, edited)) = states.iter().find(|(_, state)| is_moved(state)) else {
        let status = statuses.last().map(|(_, status)| status.to_string());
        return vec![format!(
            "not edited: the Operation has the status {}",
            status.unwrap_or_default()
        )];
    };
    let digest = edited.annotation("begun-plan").unwrap_or_default();
    let is_approved = approvals
        .iter()
        .any(|approval| approval.digest == digest && approval.versions.contains(&version));
    let unapproved = (!is_approved).then(|| format!("unapproved: the edit of plan {digest:?}"));
    unapproved
        .into_iter()
        .chain(repeated_edit(initial, &states, version))
        .chain(wrong_record(&states))
        .chain(wrong_status(&statuses, version, digest))
        .collect()
}

fn is_moved(secret: &Secret) -> bool {
    let mut resources = secret.state["resources"].as_array().into_iter().flatten();
    resources.any(|resource| resource["name"] == MOVE.1)
}

/// From the edit on, the state has one content, with a new serial.
fn repeated_edit(initial: &[Secret], states: &[(u64, &Secret)], edit: u64) -> Option<String> {
    let serial = |secret: &Secret| secret.state["serial"].as_u64();
    let originals = initial.iter().filter(|secret| secret.role == Role::State);
    let earlier = states.iter().filter(|(version, _)| *version < edit);
    let before = originals
        .chain(earlier.map(|(_, state)| *state))
        .filter_map(serial)
        .max();
    let later = states.iter().filter(|(version, _)| *version >= edit);
    let after = BTreeSet::from_iter(later.map(|&(_, state)| (serial(state), is_moved(state))));
    (after != BTreeSet::from([(before.map(|serial| serial + 1), true)])).then(|| {
        format!(
            "not edited once: serial {before:?} was followed by these pairs of serial and edit: {after:?}"
        )
    })
}

/// One write must both edit the state and record the Operation.
fn wrong_record(states: &[(u64, &Secret)]) -> Option<String> {
    states.iter().find_map(|&(version, state)| {
        let records = state.json_annotation("operations").as_array().map_or(0, Vec::len);
        (records != usize::from(is_moved(state)))
            .then(|| format!("wrong record: the state records {records} Operations at version {version}"))
    })
}

/// A valid Operation succeeds after its edit, names the plan of that edit, and then keeps its phase.
fn wrong_status(statuses: &[(u64, &Value)], edit: u64, digest: &str) -> Option<String> {
    let is_final = |status: &Value| FINAL_PHASES.iter().any(|phase| status["phase"] == *phase);
    let Some(first) = statuses.iter().position(|&(_, status)| is_final(status)) else {
        return Some("wrong status: the Operation has no result".to_owned());
    };
    statuses[first..].iter().find_map(|&(version, status)| {
        let is_true = version > edit && status["phase"] == "Succeeded" && status["digest"] == digest;
        (!is_true).then(|| {
            format!("wrong status: {status} at version {version}, and plan {digest} edited the state at version {edit}")
        })
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::faults::check::tests::kinds;

    fn secret(serial: u64, name: &str, records: &str) -> Secret {
        Secret {
            role: Role::State,
            annotations: json!({"ashlar.dev/begun-plan": "d", "ashlar.dev/operations": records}),
            state: json!({"serial": serial, "resources": [{"name": name}]}),
            ..Secret::default()
        }
    }

    fn original() -> Object {
        Object::Secret(secret(1, MOVE.0, "[]"))
    }

    fn edited(serial: u64) -> Object {
        Object::Secret(secret(serial, MOVE.1, "[{}]"))
    }

    fn phase(phase: &str) -> Object {
        Object::Operation(json!({"phase": phase, "digest": "d"}))
    }

    /// The plan is approved until version 5.
    #[track_caller]
    fn check(objects: &[Object], expected: &[&str]) {
        let approval = Approval {
            digest: "d".to_owned(),
            versions: 0..5,
            ..Approval::default()
        };
        let writes = Write::sequence(objects.to_vec());
        let found = violations(&[secret(1, MOVE.0, "")], &writes, &[approval]);
        assert_eq!(kinds(&found), expected, "{found:?}");
    }

    #[test]
    fn the_state_is_edited_once_with_an_approval_and_a_record() {
        let done = || phase("Succeeded");
        check(&[original(), edited(2), edited(2), done()], &[]);
        check(&[original(), done()], &["not edited"]);
        check(&[edited(2), edited(3), done()], &["not edited once"]);
        check(&[edited(2), original(), done()], &["not edited once"]);
        check(&[edited(1), done()], &["not edited once"]);
        check(
            &[Object::Secret(secret(2, MOVE.1, "")), done()],
            &["wrong record"],
        );
        check(
            &[Object::Secret(secret(1, MOVE.0, "[{}]")), edited(2), done()],
            &["wrong record"],
        );
        check(
            &[vec![original(); 4], vec![edited(2), done()]].concat(),
            &["unapproved"],
        );
    }

    #[test]
    fn the_status_reports_the_edit_after_it_and_stays_final() {
        let other_plan = Object::Operation(json!({"phase": "Succeeded", "digest": "e"}));
        check(
            &[phase("Running"), edited(2), phase("Running"), phase("Succeeded")],
            &[],
        );
        check(&[phase("Succeeded"), edited(2)], &["wrong status"]);
        check(&[edited(2), phase("Failed")], &["wrong status"]);
        check(&[edited(2), phase("Running")], &["wrong status"]);
        check(
            &[edited(2), phase("Succeeded"), phase("Running")],
            &["wrong status"],
        );
        check(&[edited(2), other_plan], &["wrong status"]);
    }
}
