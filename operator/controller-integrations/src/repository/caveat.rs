//! Marks an entry whose result is limited. Pure.

use ashlar_api::WorkspacePreview;

/// Precedes each of the caveats at the end of a basis.
pub(super) const SEPARATOR: char = ';';

/// What limits the result of a preview. It is stored in the basis, because an older CRD would prune a separate field.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Caveat {
    /// The merge of a file could not be computed, so other files than the merged ones were planned.
    Conflict,
    /// The plan defers changes.
    Deferred,
    /// The pull request removes the root module.
    Removed,
    /// The preview cannot start, because an upstream preview has no outputs to pass on.
    NotPlanned,
    /// The preview uses current outputs, because the pull request affects too many dependents.
    OverLimit,
}

impl Caveat {
    fn name(self) -> &'static str {
        match self {
            Self::Conflict => "conflict",
            Self::Deferred => "deferred",
            Self::Removed => "removed",
            Self::NotPlanned => "unplanned",
            Self::OverLimit => "limit",
        }
    }

    pub(super) fn add_to(self, entry: &mut WorkspacePreview) {
        entry.basis += &format!("{SEPARATOR}{}", self.name());
    }

    pub(super) fn applies_to(self, entry: &WorkspacePreview) -> bool {
        entry
            .basis
            .split(SEPARATOR)
            .skip(1)
            .any(|name| name == self.name())
    }
}
