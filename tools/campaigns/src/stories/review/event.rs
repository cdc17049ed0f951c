//! The events of a review story. Each is written like a command. Pure.

use clap::{Parser, Subcommand, ValueEnum};

use crate::stories::line;

/// `number` identifies a pull request. They are numbered from 1, in the order in which they are opened.
#[derive(Clone, Debug, Parser, PartialEq)]
#[command(no_binary_name = true)]
pub(super) enum Event {
    /// The first step of every story, in which nothing exists.
    #[command(skip)]
    Begin,
    /// The last step, after the repairs.
    #[command(skip)]
    End,

    /// Create the Repository, the Notifier and both Workspaces under `Auto`. Without this line, the host is GitLab.
    Create {
        host: Host,
    },
    /// Turn `spec.plan.minimalRefresh` on or off in both Workspaces. The first such line must directly follow `create`. It
    /// also gives each stack a *spare* object, which no commit changes.
    MinimalRefresh,
    /// Set `approval.policy: Manual`, before the first pull request.
    Manual {
        #[arg(required = true)]
        stacks: Vec<Stack>,
        /// Also set `approval.pullRequestReviews`.
        #[arg(long)]
        reviews: bool,
    },
    /// Make `app` read an output of `net`, with `pullRequests.upstreamOutputs: Planned`. Only `minimal-refresh` and `manual`
    /// may precede it. `update net` then changes the output, and `remove net` removes it.
    Depend {
        output: Output,
    },
    /// Switch `pullRequests.upstreamOutputs` between `Planned` and `Current`, after `depend`.
    UpstreamOutputs,

    /// Open a pull request with one commit.
    Open {
        #[command(subcommand)]
        edit: Edit,
    },
    Push {
        number: usize,
        #[command(subcommand)]
        edit: Edit,
    },
    /// Force-push the changes on top of `main`. In a conflict, the pull request's version of a file wins.
    Rebase {
        number: usize,
    },
    Close {
        number: usize,
    },
    Reopen {
        number: usize,
    },
    Merge {
        number: usize,
        #[arg(long)]
        squash: bool,
    },
    /// Commit directly to `main`.
    Commit {
        #[command(subcommand)]
        edit: Edit,
    },

    /// Approve the preview of one Workspace, or all previews that have changes.
    ApprovePreview {
        number: usize,
        stack: Option<Stack>,
    },
    RejectPreview {
        number: usize,
        stack: Option<Stack>,
    },
    /// Approve the pull request on the host.
    Review {
        number: usize,
    },
    /// Approve the Workspace's own pending plan.
    Approve {
        stack: Stack,
    },

    /// Change the object outside Ashlar. Only the next plan or preview finds that.
    Drift {
        stack: Stack,
    },
    /// Request a plan.
    Reconcile {
        stack: Stack,
    },
    /// Let the time pass until the next drift check.
    Wait {
        stack: Stack,
    },
    /// Put the namespace under a PlanPolicy that denies deletions.
    Deny,
    Allow,
    Suspend {
        stack: Stack,
    },
    Resume {
        stack: Stack,
    },
    /// Make the provider fail.
    Fail {
        run: Run,
    },
    /// End `fail`, and request plans instead of waiting for the retries.
    Repair,

    /// Start an outage of the host's API. Git and webhooks still work.
    HostDown {
        outage: HostOutage,
    },
    HostUp,
    /// The host writes the next comment or status, but does not respond.
    LoseResponse,
    GitDown,
    /// End `git-down`, and request plans instead of waiting for the retries.
    GitUp,
    ReceiverDown {
        outage: ReceiverOutage,
    },
    ReceiverUp,
    /// Shut the operator down with SIGTERM, and start another.
    Restart,
    /// Like `restart`, with SIGKILL.
    Kill,
}

/// The change in a commit.
#[derive(Clone, Copy, Debug, PartialEq, Subcommand)]
pub(super) enum Edit {
    /// Update the resource in the shared module.
    Module,
    /// Change a file that no Workspace uses.
    Readme,
    /// Call the shared module again after `remove`.
    Add { stack: Stack },
    /// Change an argument of the call.
    Update { stack: Stack },
    /// Remove the call, and with it the stack's only resource.
    Remove { stack: Stack },
}

/// An output of `net`. Both have the same value.
#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(super) enum Output {
    Known,
    /// Known only after the apply, if the plan changes the object.
    Unknown,
}

/// A root module and its Workspace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(super) enum Stack {
    App,
    Net,
}

#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(super) enum Host {
    Github,
    Gitlab,
}

#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(super) enum Run {
    /// Includes previews, and the planning during an apply.
    Plan,
    Apply,
}

#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(super) enum HostOutage {
    #[value(name = "503")]
    Unavailable,
    RateLimit,
}

#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(super) enum ReceiverOutage {
    #[value(name = "500")]
    ServerError,
    /// The only outage in which messages are not retried.
    #[value(name = "410")]
    Gone,
    /// The connection closes without a response.
    Drop,
}

pub(super) type Line = line::Line<Event>;

impl line::Event for Event {}

impl Stack {
    pub(super) const ALL: [Self; 2] = [Self::App, Self::Net];

    /// The name of its directory, its Workspace and its object.
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::App => "app",
            Self::Net => "net",
        }
    }

    /// The name of its spare object.
    pub(super) fn spare(self) -> String {
        format!("spare-{}", self.name())
    }

    pub(super) fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|stack| stack.name() == name)
    }
}

impl Line {
    /// Its text is a comment, so that a saved story can be replayed.
    pub(super) fn end() -> Self {
        Self::implicit("# end", Event::End)
    }
}
