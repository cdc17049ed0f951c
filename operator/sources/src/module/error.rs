//! Module download errors, with their diagnostic summaries.

use crate::error::FetchError;

/// A failed module download.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ModuleError {
    /// Selects the diagnostic summary.
    pub summary: ModuleErrorKind,
    /// The cause, whose message is the diagnostic detail.
    pub fault: FetchError,
}

/// The category of a [`ModuleError`]. Each has one of Terraform's diagnostic summaries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ModuleErrorKind {
    /// The package download failed.
    Failed,
    /// The registry has no such module.
    NotFound,
    /// A request to the registry failed.
    Inaccessible,
    /// The registry's version list is malformed.
    InvalidResponse,
    /// The registry returned an invalid or forbidden package location.
    InvalidLocation,
    /// The registry lists no release of the module.
    NoVersions,
    /// No version matches the constraints.
    NoneFits,
    /// The subdirectory is invalid, or its glob does not match exactly one directory.
    NoFolder,
}

impl ModuleErrorKind {
    /// The diagnostic summary.
    pub fn text(self) -> &'static str {
        match self {
            Self::Failed => "Failed to download module",
            Self::NotFound => "Module not found",
            Self::Inaccessible => "Error accessing remote module registry",
            Self::InvalidResponse => "Invalid response from remote module registry",
            Self::InvalidLocation => "Invalid package location from module registry",
            Self::NoVersions => "Module has no versions",
            Self::NoneFits => "Unresolvable module version constraint",
            Self::NoFolder => "Failed to expand subdir globs",
        }
    }
}

impl ModuleError {
    pub(crate) fn new(summary: ModuleErrorKind, fault: FetchError) -> Self {
        Self { summary, fault }
    }
}

impl From<FetchError> for ModuleError {
    fn from(fault: FetchError) -> Self {
        Self::new(ModuleErrorKind::Failed, fault)
    }
}
