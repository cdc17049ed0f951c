//! Detects a stored state that is not the last known state or a later version of it. Pure.
//!
//! Planning against a missing, replaced or rolled-back state would create resources twice or destroy unrelated ones.

use std::collections::BTreeMap;

use ashlar_api::{ACCEPT_STATE, STATE_LOST, StateStatus, WorkspaceKey, WorkspaceStatus, plugin_command};
use sha2::{Digest, Sha256};

/// How a stored state departs from the expected one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Divergence {
    Missing,
    OtherLineage,
    OlderSerial,
}

/// A divergence that no user has accepted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Conflict {
    pub divergence: Divergence,
    pub message: String,
}

/// The last known state, against which the stored state is checked. An empty state without any apply is ignored: it is
/// only the placeholder that `terraform init` writes, and may be replaced.
pub fn expected(status: &WorkspaceStatus) -> Option<&StateStatus> {
    status
        .state
        .as_ref()
        .filter(|state| state.resource_count > 0 || !status.spent_plans.is_empty())
}

/// Compares two states. `found` has an empty lineage if there is no state.
pub fn divergence(expected: &StateStatus, found: &StateStatus) -> Option<Divergence> {
    if expected.resource_count == 0 && found.resource_count == 0 {
        return None;
    }

    // Compare resource counts too: `terraform state push -force` can give a backup the expected serial.
    let is_older = (found.serial, found.resource_count) < (expected.serial, expected.resource_count);
    if found.lineage.is_empty() {
        Some(Divergence::Missing)
    } else if found.lineage != expected.lineage {
        Some(Divergence::OtherLineage)
    } else if is_older {
        Some(Divergence::OlderSerial)
    } else {
        None
    }
}

/// The conflict between the status and the stored state, unless an annotation accepts it.
pub fn conflict(
    workspace: &WorkspaceKey,
    status: &WorkspaceStatus,
    found: &StateStatus,
    annotations: &BTreeMap<String, String>,
) -> Option<Conflict> {
    let expected = expected(status)?;
    let divergence = divergence(expected, found)?;

    // A user accepts a conflict in one of two ways: by declaring the expected lineage lost, which permits only an
    // empty state, or by naming the token of exactly this conflict.
    let token = token(status, expected, found);
    let starts_over = divergence != Divergence::OlderSerial
        && found.resource_count == 0
        && annotations.get(STATE_LOST) == Some(&expected.lineage);
    if starts_over || annotations.get(ACCEPT_STATE) == Some(&token) {
        return None;
    }

    let message = describe(divergence, workspace, status, expected, found, &token);
    Some(Conflict { divergence, message })
}

/// Explains a conflict and its remedies. `token` is the annotation value that accepts it.
fn describe(
    divergence: Divergence,
    workspace: &WorkspaceKey,
    status: &WorkspaceStatus,
    expected: &StateStatus,
    found: &StateStatus,
    token: &str,
) -> String {
    let StateStatus {
        secret,
        lineage,
        serial,
        resource_count,
        ..
    } = expected;

    let changed = |how: String| {
        format!(
            "The state in Secret {secret} {how}. It tracks {}; the expected state tracked {resource_count}. Nothing is \
             planned or applied, because resources could be duplicated or destroyed. Restore the expected state (lineage \
             {lineage}, serial {serial}). To adopt the stored state instead, annotate the Workspace with {ACCEPT_STATE}={token}",
            resources(found.resource_count)
        )
    };
    let copies = match status.replica {
        Some(_) => format!(
            "copy the replica with `{}`",
            plugin_command("recover", workspace, &[])
        ),
        None => format!("see `{}`", plugin_command("state history", workspace, &[])),
    };

    match divergence {
        Divergence::Missing => format!(
            "The state in Secret {secret} is missing; it tracked {}. Restore the Secret, or {copies}. If the resources no \
             longer exist, start with an empty state by annotating the Workspace with {STATE_LOST}={lineage}",
            resources(*resource_count)
        ),
        Divergence::OtherLineage => changed(format!(
            "has another lineage, {:.64}",
            found.lineage.escape_debug().to_string()
        )),
        Divergence::OlderSerial => changed(format!("is older than expected, at serial {}", found.serial)),
    }
}

fn resources(count: i64) -> String {
    match count {
        1 => "1 resource".to_owned(),
        _ => format!("{count} resources"),
    }
}

/// The value of the annotation that accepts one conflict.
///
/// The token covers the last apply. If a user restores the same backup again after another apply, the token differs, so
/// an annotation that was left in place does not accept the new conflict.
fn token(status: &WorkspaceStatus, expected: &StateStatus, found: &StateStatus) -> String {
    let last_apply = status.spent_plans.first().map_or("", String::as_str);
    let text = format!(
        "{} {} {} {} {last_apply}",
        expected.lineage, expected.serial, found.lineage, found.serial
    );
    hex::encode(&Sha256::digest(text)[..6])
}

#[cfg(test)]
mod tests {
    use super::{Divergence::*, *};

    fn conflict(
        status: &WorkspaceStatus,
        found: &StateStatus,
        annotations: &BTreeMap<String, String>,
    ) -> Option<Conflict> {
        super::conflict(
            &WorkspaceKey::new("app", None, "team"),
            status,
            found,
            annotations,
        )
    }

    #[test]
    fn the_suggested_command_names_the_workspace() {
        let missing = conflict(&status(state("a", 5, 2), &[]), &state("", 0, 0), &BTreeMap::new());
        let message = missing.unwrap().message;
        assert!(
            message.contains("`kubectl ashlar state history app -n team`"),
            "{message}"
        );
    }

    fn state(lineage: &str, serial: i64, resource_count: i64) -> StateStatus {
        StateStatus {
            lineage: lineage.to_owned(),
            serial,
            resource_count,
            ..StateStatus::default()
        }
    }

    fn status(known: StateStatus, applied: &[&str]) -> WorkspaceStatus {
        WorkspaceStatus {
            state: Some(known),
            spent_plans: applied.iter().map(ToString::to_string).collect(),
            ..WorkspaceStatus::default()
        }
    }

    #[test]
    fn only_a_continuation_is_accepted() {
        for (resources, applied, found, want) in [
            (2, &["p"][..], state("a", 5, 2), None),
            (2, &["p"], state("a", 6, 0), None),
            (2, &["p"], state("a", 5, 1), Some(OlderSerial)),
            (2, &["p"], state("", 0, 0), Some(Missing)),
            (2, &["p"], state("b", 1, 0), Some(OtherLineage)),
            (2, &[], state("b", 9, 2), Some(OtherLineage)),
            (2, &["p"], state("a", 4, 2), Some(OlderSerial)),
            (0, &["p"], state("a", 4, 2), Some(OlderSerial)),
            (0, &["p"], state("b", 9, 2), Some(OtherLineage)),
            (0, &["p"], state("", 0, 0), None),
            (0, &[], state("b", 1, 2), None),
        ] {
            let got = conflict(
                &status(state("a", 5, resources), applied),
                &found,
                &BTreeMap::new(),
            );
            assert_eq!(
                got.map(|conflict| conflict.divergence),
                want,
                "{resources} {applied:?} {found:?}"
            );
        }
    }

    #[test]
    fn an_annotation_accepts_one_conflict() {
        let (known, backup) = (status(state("a", 5, 2), &["p"]), state("a", 3, 1));
        let message = conflict(&known, &backup, &BTreeMap::new()).unwrap().message;
        let accepted = [(
            ACCEPT_STATE.to_owned(),
            message.rsplit('=').next().unwrap().to_owned(),
        )]
        .into();
        assert_eq!(conflict(&known, &backup, &accepted), None);
        assert!(conflict(&known, &state("a", 2, 1), &accepted).is_some());
        assert!(conflict(&status(state("a", 5, 2), &["q", "p"]), &backup, &accepted).is_some());

        let lost = [(STATE_LOST.to_owned(), "a".to_owned())].into();
        assert_eq!(conflict(&known, &state("b", 1, 0), &lost), None);
        assert!(conflict(&known, &state("b", 1, 1), &lost).is_some());
        assert!(conflict(&known, &state("a", 1, 0), &lost).is_some());
    }
}
