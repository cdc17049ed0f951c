//! The lineage and serial check of `state push`.

use ashlar_diag::{Diag, Diags};

use crate::{State, same_content};

/// Fails if `new` is unrelated to `current`, is older, or has the same serial with different content.
pub fn may_replace(current: &State, new: &State) -> Result<(), Diags> {
    if current.is_empty() {
        return Ok(());
    }

    let reject = |reason: String| {
        let detail =
            format!("{reason} Compare the two states, and use --force to overwrite the current one.");
        Err(Diag::error("Failed to write state", detail).into())
    };
    // Very old states have no lineage to compare.
    if new.lineage.is_empty() || current.lineage.is_empty() {
        return Ok(());
    }
    if new.lineage != current.lineage {
        return reject(format!(
            "The two states do not share a history: expected lineage {:?}, but found {:?}.",
            current.lineage, new.lineage
        ));
    }
    if new.serial < current.serial {
        return reject(format!(
            "This write would roll the state back from serial {} to serial {}.",
            current.serial, new.serial
        ));
    }
    if new.serial == current.serial && !same_content(new, current) {
        return reject(format!(
            "Both states have serial {}, but their contents differ.",
            new.serial
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::edit::fixture::state;

    #[test]
    fn only_a_successor_may_replace_a_state() {
        let snapshot = |lineage: &str, serial: u64, addresses: &[&str]| State {
            lineage: lineage.to_owned(),
            serial,
            ..state(addresses)
        };
        let current = snapshot("l", 3, &["a.b"]);
        let check = |current: &State, new: &State, want: bool| {
            assert_eq!(may_replace(current, new).is_ok(), want, "{current:?} {new:?}");
        };
        check(&current, &snapshot("l", 4, &["a.c"]), true);
        check(&current, &snapshot("l", 3, &["a.b"]), true);
        check(&current, &snapshot("l", 3, &["a.c"]), false);
        check(&current, &snapshot("l", 2, &["a.b"]), false);
        check(&current, &snapshot("m", 9, &["a.b"]), false);
        check(&current, &snapshot("", 0, &["a.c"]), true);
        check(&snapshot("l", 3, &[]), &snapshot("m", 0, &["a.c"]), true);
    }
}
