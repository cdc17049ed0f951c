//! The events of a story about one Workspace. Each is written like a command. Pure.

use clap::{Parser, ValueEnum};

use crate::stories::line;
use crate::stories::team::Requirement;

/// `address` is the name of a `kiln_pot` resource, or a key of the resource that the list file expands.
#[derive(Clone, Debug, Parser, PartialEq)]
#[command(no_binary_name = true)]
pub(super) enum Event {
    /// The first step of every story: a Workspace under `Auto` with the pots a, b and c.
    #[command(skip)]
    Create,

    /// Commit a new resource.
    Add {
        address: String,
    },
    /// Commit a value. Changing `clay` replaces the pot. The value `var` refers to the variable in the spec, and `file` to
    /// the one in the variable files.
    Change {
        address: String,
        attribute: String,
        value: String,
    },
    /// Commit the removal of a resource.
    Remove {
        address: String,
    },
    /// Commit a new address for a resource, without a `moved` block.
    Rename {
        from: String,
        to: String,
    },
    /// Commit a new address for a resource, with a `moved` block that replaces the earlier one.
    Move {
        from: String,
        to: String,
    },
    /// Commit a new value for an output.
    Output,
    /// Commit a `terraform_data` that copies a password to an output that is not sensitive.
    CopySecret,
    /// Commit a `before_destroy` action for every pot.
    DestroyActions,
    /// Commit `destroy = false` for a resource.
    Retain {
        address: String,
    },
    /// Commit a child module that imports the object of `outside-create adopted`.
    Adopt,
    /// Revert the last commit.
    Revert,
    /// Commit a comment in the module.
    Comment,
    /// Commit a file outside the module that no plan reads.
    Readme,
    /// Commit how the module refers to the list file, which is outside its directory.
    ListPath {
        path: ListPath,
    },
    /// Commit the addition of a key to the list file, or its removal if it is there.
    ListToggle {
        address: String,
    },
    /// Commit the value in a variable file.
    Tfvars {
        file: VariableFile,
        value: String,
    },

    /// Set the variable in the spec.
    Variable {
        value: String,
    },
    /// Set `spec.variableFiles`.
    VariableFiles {
        files: Vec<VariableFile>,
    },
    /// Set or remove `spec.state.replica`.
    Replica {
        state: Switch,
    },
    /// Edit a field of the spec that does not affect plans.
    EditSpec,
    Mode {
        mode: Mode,
    },
    /// `auto` also removes the requirement, because the API server rejects that combination.
    Approval {
        policy: Approval,
    },
    /// Set `spec.approval.require`, unless the policy is `Auto`.
    Require {
        #[command(flatten)]
        requirement: Requirement,
    },
    ClearRequire,
    Safeguards {
        state: Switch,
    },
    /// Turn `spec.plan.minimalRefresh` on or off, unless drift detection is disabled.
    MinimalRefresh,
    /// `disabled` also turns minimal refresh off, because the API server rejects that combination.
    DriftMode {
        mode: DriftMode,
    },
    /// Ignore the drift of one attribute, or all drift of a resource.
    Ignore {
        address: String,
        attribute: Option<String>,
    },
    /// Ignore the drift of an attribute with `preserve: true`.
    Preserve {
        address: String,
        attribute: String,
    },
    ClearIgnore,
    /// Restrict applies to a window that is closed.
    CloseWindow,
    OpenWindow,
    Suspend,
    Resume,

    /// Replace the rule of the namespace's PlanPolicy. The requirement is that of `review-deletes`.
    Policy {
        rule: Rule,
        #[command(flatten)]
        requirement: Requirement,
    },
    /// Add a `Deny` rule that checks every plan that changes an object, or edit its policy file.
    Check {
        file: CheckFile,
    },
    RemoveCheck,
    Freeze,
    Unfreeze,
    /// Change a token in the Secret that `env` refers to.
    RotateSecret,
    /// Refer to the other of two Secrets with equal contents.
    RenameSecret,
    /// Select one of two accounts with separate objects, in the input that `account-from` chose.
    Credentials {
        account: Account,
    },
    /// Take the same account from another kind of input.
    AccountFrom {
        source: AccountSource,
    },
    /// Set an ephemeral variable that changes no planned value.
    Region {
        region: Region,
    },

    Reconcile,
    /// Make the operator look for commits, as a webhook does.
    Poll,
    /// Let the time pass until the next drift check or retry.
    Wait,
    /// Let the time pass until the next check of the replica.
    WaitReplica,
    /// Approve the pending plan with a PlanApproval.
    Approve,
    /// Approve the pending plan with `spec.approval.approvedPlan`.
    ApproveInSpec,
    Reject,
    /// Reject the plan that the pending one replaced.
    RejectPrevious,
    DeleteApprovals,

    StateMove {
        from: String,
        to: String,
    },
    StateRemove {
        address: String,
    },
    /// Import the newest object that has the resource's name and is not in the state.
    Import {
        address: String,
    },
    Taint {
        address: String,
    },
    Untaint {
        address: String,
    },
    /// Restore an entry of the state history. The newest is 0.
    Restore {
        index: usize,
    },
    /// Replace the state with the one that `foreign-apply` left in the replica.
    Recover,
    /// Resolve an uncertain creation by importing its object.
    ResolveImport,
    /// Resolve an uncertain creation by deleting its object.
    ResolveAbsent,
    /// Cancel the run in progress. A paused plan is also released.
    Cancel,
    ForceUnlock,
    /// Delete the Operations that have not ended.
    DeleteOperations,
    /// Run `ashlar state rm` on the state Secret.
    CliRemove {
        address: String,
    },
    /// Push a state that marks an object as retained, as OpenTofu does for `destroy = false`.
    MarkRetained {
        address: String,
    },
    /// Leave a lock behind, as a killed CLI does.
    Lock,

    OutsideChange {
        address: String,
        attribute: String,
        value: String,
    },
    OutsideDelete {
        address: String,
    },
    OutsideCreate {
        address: String,
    },
    /// Make the provider fail every `read`, `create`, `update`, `delete` or `invoke`.
    Fail {
        operation: String,
    },
    Repair,
    GitDown,
    GitUp,
    ReplicaDown,
    ReplicaUp,
    /// Change an object and record that in the replica, as `terraform apply` does.
    ForeignApply {
        address: String,
        attribute: String,
        value: String,
    },
    /// Lock the replica, as Terraform does.
    ForeignLock,
    ForeignUnlock,
    /// Delete the replica's object, which resolves a conflict in favor of the Secret.
    DeleteReplica,
    /// Withhold the provider's next response in a plan or an apply, so that later events arrive during that run.
    Pause {
        run: Run,
    },
    Release,
    /// Shut the operator down with SIGTERM, and release a paused run.
    Stop,
    Kill,
    Start,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, ValueEnum)]
pub(super) enum ListPath {
    #[default]
    Unused,
    Literal,
    /// A variable in `terraform.tfvars`.
    Variable,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(super) enum VariableFile {
    /// Outside the module's directory.
    Common,
    Dev,
    Prod,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, ValueEnum)]
pub(super) enum Mode {
    #[default]
    Manage,
    PlanOnly,
    Observe,
    Destroy,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, ValueEnum)]
pub(super) enum Approval {
    #[default]
    Auto,
    /// With the expression `plan.deletes == 0`.
    AutoWhen,
    Manual,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, ValueEnum)]
pub(super) enum Switch {
    #[default]
    Enabled,
    Disabled,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, ValueEnum)]
pub(super) enum DriftMode {
    #[default]
    Correct,
    Report,
    Disabled,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, ValueEnum)]
pub(super) enum Rule {
    #[default]
    None,
    DenyDeletes,
    ReviewDeletes,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, ValueEnum)]
pub(super) enum Account {
    #[default]
    Main,
    Other,
}

/// The first three are sources of an `env` value.
#[derive(Clone, Copy, Debug, Default, PartialEq, ValueEnum)]
pub(super) enum AccountSource {
    #[default]
    Secret,
    ConfigMap,
    Literal,
    /// An ephemeral variable in the `provider` block.
    Variable,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, ValueEnum)]
pub(super) enum Region {
    #[default]
    North,
    South,
}

#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(super) enum CheckFile {
    Pass,
    /// Matches a plan that deletes or replaces an object, and passes any other.
    MatchDeletes,
    Crash,
}

#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(super) enum Run {
    Plan,
    Apply,
}

impl Event {
    /// Whether it creates an Operation that edits the state.
    pub(super) fn is_edit_operation(&self) -> bool {
        use Event::{
            Import, Recover, ResolveAbsent, ResolveImport, Restore, StateMove, StateRemove, Taint, Untaint,
        };
        matches!(
            self,
            StateMove { .. }
                | StateRemove { .. }
                | Import { .. }
                | Taint { .. }
                | Untaint { .. }
                | Restore { .. }
                | Recover
                | ResolveImport
                | ResolveAbsent
        )
    }
}

pub(super) type Line = line::Line<Event>;

impl line::Event for Event {
    const HAS_USERS: bool = true;
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stories::team::User;

    #[test]
    fn a_line_can_name_its_user() {
        let line = Line::parse("require --count 2 --as bob").unwrap();
        let requirement = Requirement {
            count: 2,
            exclude_author: false,
        };
        assert_eq!(
            (line.event, line.user),
            (Event::Require { requirement }, User::Bob)
        );
        assert_eq!(Line::parse("approve").unwrap().user, User::Admin);
        let error = Line::parse("approve --as eve").unwrap_err();
        assert_eq!(error.to_string(), "unknown user in `approve --as eve`");
    }
}
