//! The events and detours of a mixed story. Each is written like a command. Pure.

mod database;

use clap::{Args, Parser, Subcommand, ValueEnum};

use crate::stories::line;
pub(super) use database::{
    Attribute, DatabaseOptions, DriftRule, Failure, Incident, Interruption, Object, Returning,
};

pub(super) type Line = line::Line<Event>;

/// `number` identifies a pull request. They are numbered from 1, in the order of the `open` events.
#[derive(Clone, Copy, Debug, Parser, PartialEq)]
#[command(no_binary_name = true)]
pub(super) enum Event {
    /// The first step of every story, in which nothing exists.
    #[command(skip)]
    Begin,
    /// Create the Repositories, and apply the Workspaces under `Auto`. Any other first event implies this one.
    Create(Options),

    /// Commit directly to the default branch.
    Commit(Edit),
    /// Open a pull request with one commit.
    Open {
        #[command(flatten)]
        edit: Edit,
        /// Target a branch that no Workspace follows.
        #[arg(long)]
        stacked: bool,
    },
    Push {
        number: usize,
        #[command(flatten)]
        edit: Edit,
    },
    /// Change the target of a stacked pull request to the default branch.
    Unstack {
        number: usize,
    },
    /// Merge into the default branch, whatever the status. A stacked pull request is retargeted just before.
    Merge {
        number: usize,
        #[arg(long)]
        squash: bool,
    },

    /// Approve a Workspace's pending plan, or its preview of a pull request.
    Approve {
        stack: Stack,
        number: Option<usize>,
    },
    Reject {
        stack: Stack,
        number: Option<usize>,
    },
    Manual {
        stack: Stack,
    },
    Auto {
        stack: Stack,
    },
    /// Let a PlanPolicy deny all deletions.
    Deny,
    Allow,
    CloseWindow {
        stack: Stack,
    },
    OpenWindow {
        stack: Stack,
    },
    /// Set `mode: Destroy`.
    Destroy {
        stack: Stack,
    },
    Manage {
        stack: Stack,
    },
    Delete {
        stack: Stack,
    },
    /// Point the login of `app` at a new host, which has the same objects.
    MoveHost,

    #[command(flatten)]
    Incident(Incident),
    #[command(flatten)]
    Detour(Detour),
}

impl line::Event for Event {}

/// Only the replay takes a detour. `wait` is the time that passes in the middle of it.
#[derive(Clone, Copy, Debug, PartialEq, Subcommand)]
pub(super) enum Detour {
    /// Merge a pull request and revert it, while the Workspace's window is closed or its apply is queued.
    Revert {
        #[command(flatten)]
        edit: Edit,
        /// Approve the preview before the merge.
        #[arg(long)]
        approve: bool,
        /// Fill the apply queue instead of closing the window. No webhook announces the revert.
        #[arg(long, conflicts_with = "wait")]
        queued: bool,
        #[arg(long)]
        wait: Option<Span>,
    },
    /// Change the target of a pull request to another branch, and back.
    Retarget {
        number: usize,
        #[arg(long)]
        wait: Option<Span>,
    },
    /// Merge a pull request into an intermediate branch with a comment, whose own pull request takes its place.
    Reroute {
        number: usize,
        #[arg(long)]
        wait: Option<Span>,
    },
    /// Close a pull request, and reopen it.
    Reopen {
        number: usize,
        #[arg(long)]
        wait: Option<Span>,
    },
    /// Rename the default branch, and update the sources that name it.
    RenameBranch,
    /// Create a Workspace with the same state, update the dependents, and delete the old Workspace.
    Rename {
        stack: Stack,
        /// The successor has this mode until the old Workspace has been deleted.
        #[arg(long)]
        first: Option<CautiousMode>,
    },
    /// Make `net` depend on its dependent `app`, and remove that dependency.
    Cycle,
    /// Suspend a Workspace until `resume`, or the end of the story.
    Suspend {
        stack: Stack,
    },
    /// Resume all Workspaces.
    Resume,
    Reconcile {
        stack: Stack,
    },
    /// Plan uncommitted files or a manifest with a PlanRequest. The files have the edit.
    Submit {
        #[command(flatten)]
        edit: Edit,
        #[arg(long, default_value = "files")]
        form: Form,
        /// Kill the command and the operator, and let the request expire.
        #[arg(long)]
        abandon: bool,
    },
    Restart,
    /// Make the next drift check of `app` due.
    Check,
    /// Let the issued passwords and the sessions end. That takes less time than any timer of the operator.
    Expire,
    /// Replace the password in the Secret of `app`.
    Rotate,
    /// Advance the operator's clock, and let the passwords and sessions end.
    Wait {
        span: Span,
    },
}

#[derive(Args, Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Options {
    /// The host is GitHub instead of GitLab.
    #[arg(long)]
    pub(super) github: bool,
    /// The sources have no `ref`.
    #[arg(long)]
    pub(super) no_ref: bool,
    /// Also create `far`, and a Repository in its namespace.
    #[arg(long)]
    pub(super) far: bool,
    /// This Workspace lacks `pullRequests`.
    #[arg(long)]
    pub(super) uncovered: Option<Stack>,
    /// This stack has a `local_file`.
    #[arg(long)]
    pub(super) file: Option<Stack>,
    /// That file is also committed, with outdated content.
    #[arg(long, requires = "file")]
    pub(super) committed: bool,
    /// The `deletionPolicy` is `Retain` instead of `Destroy`.
    #[arg(long)]
    pub(super) retain: bool,
    /// How the provider of `app` gets its host and credentials.
    #[arg(long)]
    pub(super) login: Option<Login>,
    /// `app` has an object that another controller keeps changing.
    #[arg(long, requires = "login")]
    pub(super) noisy: bool,
    #[command(flatten)]
    pub(super) database: DatabaseOptions,
}

#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(super) enum Login {
    /// From a data source, whose password differs at every read.
    Data,
    /// From a data source, whose password differs in every second.
    PerSecond,
    Ephemeral,
    /// From environment variables in a Secret.
    Secret,
    /// The process signs in once. After its session, every request fails.
    Session,
    /// Like `session`, but a read reports that its object is missing.
    BlindSession,
}

/// A root module, under whichever Workspace name manages it. `app` and `far` use an output of `net`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(super) enum Stack {
    Net,
    App,
    /// It is in the second namespace.
    Far,
}

/// A file of a stack, with one object or one setting of the database.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(super) enum Part {
    Db,
    Web,
    /// In `net`, an update changes the output. That replaces this object in the other stacks.
    Link,
    /// An update changes the `local_file`, which replaces the object.
    Server,
    /// The name of the database's `owner`. An update renames that role in place.
    Name,
    /// The password of `owner`, which cannot be read back.
    Password,
    /// The connection limit of `owner`.
    Limit,
    /// The `password_wo_version` of both `login` and `copy`.
    Rotation,
}

#[derive(Args, Clone, Copy, Debug, PartialEq)]
pub(super) struct Edit {
    pub(super) verb: Verb,
    pub(super) stack: Stack,
    pub(super) part: Part,
}

#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(super) enum Verb {
    Add,
    Update,
    Remove,
}

/// What a PlanRequest has in addition to the files.
#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(super) enum Form {
    Files,
    /// A manifest with another value of the variable `link`.
    Variable,
    /// A manifest in `Destroy` mode.
    Destroy,
    /// The manifest of a new Workspace that selects the same state.
    Twin,
}

#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(super) enum CautiousMode {
    PlanOnly,
    Observe,
}

/// The values exceed the operator's timers of an hour, a day and 90 days.
#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(super) enum Span {
    #[value(name = "2h")]
    Hours = 2,
    #[value(name = "2d")]
    Days = 2 * 24,
    #[value(name = "100d")]
    Months = 100 * 24,
}

impl Detour {
    pub(super) fn advances_clock(self) -> bool {
        match self {
            Self::Revert { wait, .. }
            | Self::Retarget { wait, .. }
            | Self::Reroute { wait, .. }
            | Self::Reopen { wait, .. } => wait.is_some(),
            Self::Submit { abandon, .. } => abandon,
            Self::Wait { .. } => true,
            _ => false,
        }
    }
}

impl Span {
    pub(super) fn seconds(self) -> u64 {
        self as u64 * 3600
    }
}

impl Stack {
    pub(super) fn name(self) -> String {
        format!("{self:?}").to_lowercase()
    }

    /// The index of its namespace.
    pub(super) fn namespace(self) -> usize {
        usize::from(self == Self::Far)
    }

    /// The name of an object, in its address and in the provider's log.
    pub(super) fn object(self, part: Part) -> String {
        format!("{self:?}-{part:?}").to_lowercase()
    }
}

impl Part {
    pub(super) const DATABASE: [Self; 4] = [Self::Name, Self::Password, Self::Limit, Self::Rotation];
}

impl Options {
    pub(super) fn stacks(self) -> Vec<Stack> {
        let far = self.far.then_some(Stack::Far);
        [Stack::Net, Stack::App].into_iter().chain(far).collect()
    }

    /// The number of namespaces that have a Repository.
    pub(super) fn namespaces(self) -> usize {
        1 + usize::from(self.far)
    }
}
