//! The events of a production story. Each is written like a command. Pure.

use clap::{Args, Parser, ValueEnum};

use crate::stories::line;

/// A Workspace, and the one object that it manages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(super) enum Stack {
    A,
    B,
    C,
}

impl Stack {
    pub(super) const ALL: [Self; 3] = [Self::A, Self::B, Self::C];

    pub(super) fn name(self) -> &'static str {
        ["a", "b", "c"][self as usize]
    }
}

#[derive(Clone, Debug, Parser, PartialEq)]
#[command(no_binary_name = true)]
pub(super) enum Event {
    /// The first step of every story: two replicas of the operator, and a namespace without Workspaces.
    #[command(skip)]
    Begin,

    /// Create these Workspaces, or change their objects.
    Edit {
        #[arg(required = true)]
        stacks: Vec<Stack>,
        #[command(flatten)]
        disruption: Disruption,
    },
    /// Approve the pending plan with the plugin. The user may be its author.
    Approve { stack: Stack },
    /// Delete a Workspace, which has `deletionPolicy: Destroy`.
    Delete {
        stack: Stack,
        #[command(flatten)]
        disruption: Disruption,
    },
    /// Make the drift checks of all Workspaces due.
    Check {
        /// First change this stack's object outside Ashlar.
        #[arg(long)]
        drift: Option<Stack>,
        #[command(flatten)]
        disruption: Disruption,
    },

    /// Give the Workspaces that are created from now on an apply identity.
    ApplyIdentity,
    /// Add or remove the apply identity of one Workspace, without changing its object.
    SwitchIdentity { stack: Stack },
    /// Replace the write key of the apply identity.
    Rotate {
        /// Change an ordinary Secret instead, which the applies inherit.
        #[arg(long)]
        inherited: bool,
    },

    /// Let the provider's calls for this stack hang.
    Hang { stack: Stack },
    /// Let the hanging calls finish.
    Release,
    /// Kill the Pods of reusable Jobs.
    Kill,
    /// Add or remove a quota of one Pod.
    Quota,
    /// Replace one replica of the operator.
    Restart,
}

/// Stops the Pods of reusable Jobs this many milliseconds after the event.
#[derive(Args, Clone, Copy, Debug, PartialEq)]
pub(super) struct Disruption {
    /// With SIGKILL.
    #[arg(long, value_name = "DELAY")]
    pub(super) kill: Option<u64>,
    /// With SIGTERM.
    #[arg(long, value_name = "DELAY", conflicts_with = "kill")]
    pub(super) terminate: Option<u64>,
}

impl line::Event for Event {
    const HAS_USERS: bool = true;
}

pub(super) type Line = line::Line<Event>;
