//! The users of a story, and the approvals that a requirement asks of them. Pure.

use clap::{Args, ValueEnum};

/// Each user may edit the Workspace, decide on plans and request every Operation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(super) enum User {
    /// The testbed's administrator, who acts if a line names no user.
    #[default]
    Admin,
    Alice,
    Bob,
    Carol,
    Dave,
}

impl User {
    pub(super) const TEAM: [Self; 4] = [Self::Alice, Self::Bob, Self::Carol, Self::Dave];

    pub(super) fn username(self) -> &'static str {
        match self {
            Self::Admin => "ashlar-admin",
            Self::Alice => "alice",
            Self::Bob => "bob",
            Self::Carol => "carol",
            Self::Dave => "dave",
        }
    }
}

#[derive(Args, Clone, Copy, Debug, PartialEq)]
pub(super) struct Requirement {
    #[arg(long, default_value_t = 1)]
    pub(super) count: usize,
    #[arg(long)]
    pub(super) exclude_author: bool,
}

impl Default for Requirement {
    fn default() -> Self {
        Self {
            count: 1,
            exclude_author: false,
        }
    }
}
