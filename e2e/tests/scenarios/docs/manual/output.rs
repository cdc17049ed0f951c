//! Compares the abridged output on a page with the real output. Pure.

use anyhow::{Result, ensure};

/// Requires each line of `shown` to occur within a line of `real`. Alignment is ignored, and `...` matches any text.
pub(crate) fn check(shown: &str, real: &str) -> Result<()> {
    let lines = Vec::from_iter(real.split('\n').map(without_alignment));
    let missing = Vec::from_iter(shown.lines().filter(|pattern| {
        let pattern = without_alignment(pattern);
        !lines.iter().any(|line| contains(line, &pattern))
    }));
    ensure!(
        missing.is_empty(),
        "the output lacks these lines:\n{}\n\nThe real output is:\n{real}",
        missing.join("\n")
    );
    Ok(())
}

fn contains(line: &str, pattern: &str) -> bool {
    pattern
        .split("...")
        .try_fold(line, |rest, part| Some(rest.split_once(part)?.1))
        .is_some()
}

fn without_alignment(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

const TABLE: &str = "NAME   READY   AGE\napp    True    3s\ndb     False   5s\n";

#[test]
fn abridged_output_matches() -> Result<()> {
    [TABLE, "NAME READY\n\n...\n  db False", "app ... ...s"]
        .into_iter()
        .try_for_each(|shown| check(shown, TABLE))
}

#[test]
fn wrong_output_is_reported_with_the_real_output() {
    for wrong in ["app False", "app ... False", "True ... app", "appTrue"] {
        let error = check(&format!("NAME\n{wrong}"), TABLE).unwrap_err().to_string();
        assert!(error.contains(wrong) && error.ends_with(TABLE), "{error}");
    }
    assert!(check("app", "").is_err());
}
