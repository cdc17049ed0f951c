//! The diagnostics that control flow depends on, and their summaries.
//!
//! Code that must recognize a diagnostic matches its [`DiagKind`]. [`Diag`](crate::Diag) is a released type and cannot gain
//! a field for the kind, so the kind is derived from the summary. One table maps kinds to summaries, and serves both to
//! create and to recognize diagnostics.

use std::borrow::Cow;

/// Generates both directions of the mapping from one table, so that they cannot disagree.
macro_rules! kinds {
    ($($kind:ident => $summary:literal,)*) => {
        /// Classifies a diagnostic where a function cannot return a typed error.
        ///
        /// A producer passes the kind as the summary of [`Diag::error`](crate::Diag::error), and a consumer matches
        /// on [`Diag::kind`](crate::Diag::kind). The summary encodes the kind, so a provider's diagnostic with the
        /// same summary has the same kind.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[non_exhaustive]
        pub enum DiagKind {
            $(#[doc = $summary] $kind,)*
        }

        impl DiagKind {
            const ALL: &[Self] = &[$(Self::$kind,)*];

            /// The summary of this kind. For [`Self::Cycle`], it is the prefix of the summary.
            pub const fn summary(self) -> &'static str {
                match self {
                    $(Self::$kind => $summary,)*
                }
            }
        }
    };
}

kinds! {
    // Evaluation limits.
    MemoryLimit => "Module uses too much memory",
    InstanceLimit => "Too many instances",
    PlannedSizeLimit => "Planned values are too large",
    DepthLimit => "Value nested too deeply",
    TimeLimit => "Evaluation takes too long",
    FileUnavailable => "File is not available to this run",
    MemoryShortage => "Insufficient memory",
    Canceled => "Evaluation cancelled",
    // Function calls.
    UnknownFunction => "Call to unknown function",
    UnknownProviderFunction => "Unknown provider function",
    TooFewArguments => "Not enough function arguments",
    TooManyArguments => "Too many function arguments",
    InvalidFunctionArgument => "Invalid function argument",
    InvalidExpandingArgument => "Invalid expanding argument value",
    FunctionFailed => "Error in function call",
    // Custom conditions.
    AssertionFailed => "Check block assertion failed",
    AssertionUnknown => "Check block assertion known after apply",
    VariableValidationFailed => "Invalid value for variable",
    OutputPreconditionFailed => "Module output value precondition failed",
    PreconditionFailed => "Resource precondition failed",
    PostconditionFailed => "Resource postcondition failed",
    // Configuration.
    Cycle => "Cycle: ", // Only a prefix: the names of the cycle's members follow it.
    DeprecatedValue => "Deprecated value used",
    InvalidCount => "Invalid count argument",
    InvalidForEach => "Invalid for_each argument",
    InvalidSelf => "Invalid \"self\" reference",
    InvalidCaller => "Invalid \"caller\" reference",
    UndeclaredImportTarget => "Configuration for import target does not exist",
    UnusedBackend => "Unused backend block",
    UnusedCloud => "Unused cloud block",
    // Command arguments.
    TargetingInEffect => "Resource targeting is in effect",
    MissingMoveSource => "Invalid source address",
    MissingVariable => "No value for required variable",
}

impl DiagKind {
    pub(crate) fn from_summary(summary: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|kind| match kind {
            Self::Cycle => summary.starts_with(kind.summary()),
            _ => summary == kind.summary(),
        })
    }
}

impl From<DiagKind> for Cow<'static, str> {
    fn from(kind: DiagKind) -> Self {
        Cow::Borrowed(kind.summary())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_is_recovered_from_its_summary() {
        for &kind in DiagKind::ALL {
            let summary: Cow<'static, str> = kind.into();
            assert_eq!(DiagKind::from_summary(&summary), Some(kind));
        }
    }

    #[test]
    fn only_a_cycle_matches_by_prefix() {
        for &kind in DiagKind::ALL {
            let extended = format!("{}a.b", kind.summary());
            let expected = (kind == DiagKind::Cycle).then_some(kind);
            assert_eq!(DiagKind::from_summary(&extended), expected);
        }
    }
}
