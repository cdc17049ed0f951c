//! The diagnostic for a dependency cycle, shared by validation and planning.

use ashlar_diag::{Diag, DiagKind};

/// Creates the error for a cycle between the named objects.
pub fn cycle_error(names: &[String], detail: &str) -> Diag {
    Diag::error(
        format!("{}{}", DiagKind::Cycle.summary(), names.join(", ")),
        detail,
    )
}

/// Returns whether a diagnostic has the form that [`cycle_error`] creates.
pub fn is_cycle(diag: &Diag) -> bool {
    diag.kind() == Some(DiagKind::Cycle)
}

/// The error for objects that depend on each other.
pub(crate) fn dependency_cycle(names: impl Iterator<Item = String>) -> Diag {
    let mut names: Vec<_> = names.collect();
    names.sort();
    let detail =
        "These objects depend on each other. Remove a reference or a depends_on entry to break the cycle.";
    cycle_error(&names, detail)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recognizes_only_cycle_errors() {
        let error = cycle_error(&["a.b".into(), "a.c".into()], "");
        assert_eq!(error.summary, "Cycle: a.b, a.c");
        assert!(is_cycle(&error));
        assert!(!is_cycle(&Diag::error("Timeout", "Cycle: a.b")));
    }
}
