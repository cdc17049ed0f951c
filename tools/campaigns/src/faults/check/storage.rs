//! Judges the Secrets of a state: after each write, and at the end of the trial. Pure.

use std::collections::BTreeMap;

use serde_json::Value;

use super::Evidence;
use crate::faults::secret::{Role, Secret};
use crate::faults::write::{Object, Write};

type Secrets<'a> = BTreeMap<&'a str, &'a Secret>;

pub(super) fn violations(evidence: &Evidence) -> Vec<String> {
    let secrets = by_name(&evidence.secrets);
    let unreadable = replay(evidence, |write, secrets| {
        let problem = match state(secrets) {
            Some(state) => missing_chunk(state, secrets)?,
            None => "the state Secret is missing".to_owned(),
        };
        Some(format!("unreadable: {problem} after the {write}"))
    });
    // A superseded plan is never read again. One without an owner is the copy of the keys or of the inputs.
    let needed = evidence
        .secrets
        .iter()
        .filter(|secret| secret.role == Role::History || (secret.role == Role::Plan && !secret.has_owner));
    let incomplete = needed.filter_map(|secret| missing_chunk(secret, &secrets));
    let mut violations = Vec::from_iter(unreadable);
    violations.extend(incomplete.map(|problem| format!("unreadable: {problem}")));
    violations.extend(missing_history(&secrets));
    violations.extend(leftovers(&evidence.secrets));
    if let Some(key) = evidence.key {
        violations.extend(evidence.writes.iter().find_map(wrong_format));
        violations.extend(early_key_status(evidence));
        violations.extend(other_key(key, &secrets).map(|problem| format!("wrong key: {problem}")));
    }
    violations
}

/// The chunks that nothing refers to, except those that are deleted with their owner, or with the plan or earlier
/// state of their group.
pub(in crate::faults) fn leftovers(secrets: &[Secret]) -> Vec<String> {
    let is_left = |chunk: &Secret, group: &str| {
        let retains = |secret: &Secret| {
            let expires = matches!(secret.role, Role::Plan | Role::History);
            let mut names = secret.chunks.iter();
            names.any(|name| *name == chunk.name || (expires && name.starts_with(group)))
        };
        !chunk.has_owner && !secrets.iter().any(retains)
    };
    secrets
        .iter()
        .filter(|secret| {
            secret
                .group
                .as_deref()
                .is_some_and(|group| is_left(secret, group))
        })
        .map(|chunk| format!("left behind: Secret {}", chunk.name))
        .collect()
}

fn by_name(secrets: &[Secret]) -> Secrets<'_> {
    secrets
        .iter()
        .map(|secret| (secret.name.as_str(), secret))
        .collect()
}

fn state<'a>(secrets: &Secrets<'a>) -> Option<&'a Secret> {
    secrets
        .values()
        .copied()
        .find(|secret| secret.role == Role::State)
}

/// Calls `check` with each write and the Secrets after it, and returns the first violation.
fn replay(
    evidence: &Evidence,
    mut check: impl FnMut(&Write, &Secrets<'_>) -> Option<String>,
) -> Option<String> {
    let mut secrets = by_name(&evidence.initial);
    for write in &evidence.writes {
        match &write.object {
            Object::Secret(secret) => {
                secrets.insert(secret.name.as_str(), secret);
            }
            Object::DeletedSecret(name) => {
                secrets.remove(name.as_str());
            }
            Object::Workspace(_) | Object::Operation(_) | Object::Other(_) => {}
        }
        if let Some(violation) = check(write, &secrets) {
            return Some(violation);
        }
    }
    None
}

fn missing_chunk(secret: &Secret, secrets: &Secrets<'_>) -> Option<String> {
    let missing = secret
        .chunks
        .iter()
        .find(|name| !secrets.contains_key(name.as_str()))?;
    Some(format!("Secret {} lacks its chunk {missing}", secret.name))
}

/// Every earlier version that the state lists must exist.
fn missing_history(secrets: &Secrets<'_>) -> Option<String> {
    let listed = state(secrets)?.json_annotation("history");
    let is_stored = |serial: &Value| {
        let mut all = secrets.values();
        all.any(|secret| secret.json_annotation("archived-state")["serial"] == *serial)
    };
    let missing = listed
        .as_array()?
        .iter()
        .find(|version| !is_stored(&version["serial"]))?;
    Some(format!("lost: the history lacks serial {}", missing["serial"]))
}

/// Only the first chunk of a value has the header.
fn wrong_format(write: &Write) -> Option<String> {
    let is_unencrypted = write.secret().is_some_and(|secret| {
        let starts_value = match secret.role {
            Role::Chunk => secret.name.ends_with("-0"),
            role => role.uses_state_key() && secret.chunks.is_empty(),
        };
        starts_value && secret.fingerprint.is_none()
    });
    if write.has_canary || is_unencrypted {
        return Some(format!("plaintext: {write}"));
    }
    let is_small = write.state()?.chunks.is_empty();
    is_small.then(|| format!("lost: the state is no longer large enough for chunks in the {write}"))
}

/// A user removes the old key as soon as the status names the new one.
fn early_key_status(evidence: &Evidence) -> Option<String> {
    let mut reported = String::new();
    replay(evidence, |write, secrets| {
        let Object::Workspace(status) = &write.object else {
            return None;
        };
        let key = status["stateEncryptionKey"]
            .as_str()
            .filter(|key| *key != reported.as_str())?;
        key.clone_into(&mut reported);
        let problem = other_key(key, secrets)?;
        Some(format!(
            "wrong status: it names key {key} at version {}, but {problem}",
            write.version
        ))
    })
}

/// Describes a part of the state, its journal or its history that does not use `key`.
fn other_key(key: &str, secrets: &Secrets<'_>) -> Option<String> {
    let reference = state(secrets)?.json_annotation("encryption");
    if reference["key"] != key {
        return Some(format!("the state names key {}", reference["key"]));
    }
    let mut values = secrets
        .values()
        .copied()
        .filter(|secret| secret.role.uses_state_key());
    values.find_map(|secret| {
        let start = match secret.chunks.first() {
            Some(name) => *secrets.get(name.as_str())?,
            None => secret,
        };
        (start.fingerprint.as_deref() != reference["fingerprint"].as_str())
            .then(|| format!("Secret {} does not use key {key}", secret.name))
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::faults::check::tests::kinds;

    /// In these tests, the fingerprint of a key is its name.
    fn chunk(group: &str, key: &str) -> Secret {
        Secret {
            name: format!("{group}-{key}-0"),
            role: Role::Chunk,
            group: Some(group.to_owned()),
            fingerprint: Some(key.to_owned()),
            ..Secret::default()
        }
    }

    fn pointer(role: Role, group: &str, key: &str) -> Secret {
        let reference = json!({"key": key, "fingerprint": key}).to_string();
        Secret {
            name: group.to_owned(),
            role,
            annotations: json!({"ashlar.dev/encryption": reference}),
            chunks: vec![chunk(group, key).name],
            ..Secret::default()
        }
    }

    /// Changes the evidence of a correct rotation, and compares the kinds of the violations.
    #[track_caller]
    fn check(change: impl FnOnce(&mut Evidence), expected: &[&str]) {
        let stored = |key: &str| {
            vec![
                chunk("state", key),
                pointer(Role::State, "state", key),
                chunk("history", key),
                pointer(Role::History, "history", key),
            ]
        };
        let rest = [
            Object::DeletedSecret("state-old-0".to_owned()),
            Object::Workspace(json!({"stateEncryptionKey": "new"})),
        ];
        let mut evidence = Evidence {
            key: Some("new"),
            initial: stored("old"),
            writes: Write::sequence(stored("new").into_iter().map(Object::Secret).chain(rest)),
            secrets: stored("new"),
            ..Evidence::default()
        };
        change(&mut evidence);
        let found = violations(&evidence);
        assert_eq!(kinds(&found), expected, "{found:?}");
    }

    #[test]
    fn the_state_is_complete_after_every_write_and_its_history_at_the_end() {
        check(|_| {}, &[]);
        check(|found| found.writes.swap(0, 1), &["unreadable"]);
        check(|found| found.writes.swap(1, 4), &["unreadable"]);
        check(|found| drop(found.secrets.remove(2)), &["unreadable"]);
        let listed = |found: &mut Evidence| {
            found.secrets[1].annotations["ashlar.dev/history"] = json!(r#"[{"serial": 1}]"#);
        };
        check(listed, &["lost"]);
        let stored = |found: &mut Evidence| {
            listed(found);
            found.secrets[3].annotations["ashlar.dev/archived-state"] = json!(r#"{"serial": 1}"#);
        };
        check(stored, &[]);
    }

    #[test]
    fn everything_uses_the_key_that_the_status_names() {
        check(|found| found.writes.swap(3, 5), &["wrong status"]);
        check(
            |found| found.secrets[2].fingerprint = Some("old".to_owned()),
            &["wrong key"],
        );
        check(|found| found.key = Some("other"), &["wrong key"]);
    }

    #[test]
    fn nothing_is_written_in_plaintext() {
        check(|found| found.writes[5].has_canary = true, &["plaintext"]);
        for (name, role, expected) in [
            ("journal", Role::Journal, &["plaintext"][..]),
            ("chunk-0", Role::Chunk, &["plaintext"]),
            ("chunk-1", Role::Chunk, &[]),
        ] {
            let secret = Secret {
                name: name.to_owned(),
                role,
                ..Secret::default()
            };
            check(
                |found| found.writes.extend(Write::sequence([Object::Secret(secret)])),
                expected,
            );
        }
    }

    #[test]
    fn a_chunk_must_be_in_use_or_be_deleted_with_something() {
        let owned = Secret {
            has_owner: true,
            ..chunk("plan", "old")
        };
        check(
            |found| found.secrets.push(chunk("state", "old")),
            &["left behind"],
        );
        check(|found| found.secrets.push(chunk("plan", "old")), &["left behind"]);
        check(|found| found.secrets.push(chunk("history", "old")), &[]);
        check(|found| found.secrets.push(owned), &[]);
    }
}
