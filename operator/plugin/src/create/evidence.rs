//! The reason for each choice that selects a Workspace's state and values.

use std::fmt;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Choice {
    Dialect,
    Backend,
    VariableFiles,
    TerraformWorkspace,
}

impl Choice {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Dialect => "dialect",
            Self::Backend => "backend settings",
            Self::VariableFiles => "variable files",
            Self::TerraformWorkspace => "Terraform workspace",
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Basis {
    /// The options, `atlantis.yaml`, Terragrunt or the module itself state it.
    Declared,
    /// The repository suggests it, and nothing contradicts it.
    Inferred,
    /// The user must decide.
    Open,
}

impl Basis {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Declared => "declared",
            Self::Inferred => "inferred",
            Self::Open => "open",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Evidence {
    pub(super) basis: Basis,
    /// A phrase without a period.
    pub(super) reason: String,
}

impl Evidence {
    pub(super) fn declared(reason: impl Into<String>) -> Self {
        Self::new(Basis::Declared, reason)
    }

    pub(super) fn inferred(reason: impl Into<String>) -> Self {
        Self::new(Basis::Inferred, reason)
    }

    pub(super) fn open(reason: impl Into<String>) -> Self {
        Self::new(Basis::Open, reason)
    }

    pub(super) fn of_options() -> Self {
        Self::declared("the command line")
    }

    fn new(basis: Basis, reason: impl Into<String>) -> Self {
        Self {
            basis,
            reason: reason.into(),
        }
    }
}

/// A choice as it appears in the manifest.
pub(super) struct Decision {
    pub(super) choice: Choice,
    pub(super) value: String,
    pub(super) evidence: Evidence,
}

impl fmt::Display for Decision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Evidence { basis, reason } = &self.evidence;
        write!(
            f,
            "{}: {} ({}: {reason})",
            self.choice.name(),
            self.value,
            basis.name()
        )
    }
}
