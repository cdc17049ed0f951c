//! Everything that the events of a story have set: the repository, the spec, the policy and the environment. Pure.

use std::collections::BTreeSet;

use super::commit::{ATTRIBUTES, Commit, DEFAULT_VALUE, Desired};
use super::event::{
    Account, AccountSource, Approval, CheckFile, DriftMode, Event, Line, Mode, Region, Rule, Run, Switch,
    VariableFile,
};
use crate::stories::team::{Requirement, User};

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Setup {
    pub(super) head: Commit,
    /// The commits before `head`, oldest first.
    pub(super) ancestors: Vec<Commit>,
    pub(super) spec: Spec,
    /// The user in the author annotation. The first edit by a member of the team adds it.
    pub(super) author: Option<User>,
    pub(super) policy: Policy,
    pub(super) credentials: Credentials,
    pub(super) injection: Injection,
    pub(super) bucket: BucketSetup,
    pub(super) is_git_down: bool,
    pub(super) is_operator_down: bool,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Spec {
    pub(super) variable: String,
    pub(super) variable_files: Vec<VariableFile>,
    pub(super) has_replica: bool,
    pub(super) mode: Mode,
    pub(super) account_source: AccountSource,
    /// The account, if the spec itself contains it.
    pub(super) account: Option<Account>,
    pub(super) region: Region,
    pub(super) is_secret_renamed: bool,
    pub(super) approval: Approval,
    pub(super) requirement: Option<Requirement>,
    pub(super) safeguards: Switch,
    pub(super) drift_mode: DriftMode,
    /// `None` until the first `minimal-refresh` event.
    pub(super) minimal_refresh: Option<bool>,
    pub(super) ignore: Vec<Ignore>,
    pub(super) is_window_closed: bool,
    pub(super) is_suspended: bool,
    /// Number of `edit-spec` events.
    pub(super) edits: usize,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Ignore {
    pub(super) address: String,
    pub(super) attribute: Option<String>,
    pub(super) preserve: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Policy {
    pub(super) rule: Rule,
    pub(super) requirement: Requirement,
    pub(super) is_frozen: bool,
    pub(super) check: Option<CheckFile>,
    /// Number of `check` events. Each changes the policy file.
    pub(super) check_version: usize,
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Credentials {
    pub(super) account: Account,
    pub(super) rotations: usize,
}

/// The provider inputs that an approval binds: all of them except the contents of Secrets.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Binding {
    /// The account in `env`. It makes no difference whether the value is a literal or comes from a ConfigMap.
    env: Option<Account>,
    variable: Option<Account>,
    region: Region,
    is_secret_renamed: bool,
}

/// The bucket of the replica.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct BucketSetup {
    pub(super) is_down: bool,
    /// Terraform holds the lock.
    pub(super) is_locked: bool,
}

/// The failures and delays that the provider simulates.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Injection {
    /// The provider operation that fails.
    pub(super) failing: Option<String>,
    pub(super) pause: Option<Run>,
}

impl Setup {
    pub(super) fn new() -> Self {
        Self {
            head: Commit::first(),
            ancestors: Vec::new(),
            spec: Spec {
                variable: DEFAULT_VALUE.to_owned(),
                ..Spec::default()
            },
            author: None,
            policy: Policy::default(),
            credentials: Credentials::default(),
            injection: Injection::default(),
            bucket: BucketSetup::default(),
            is_git_down: false,
            is_operator_down: false,
        }
    }

    /// The objects that the latest commit describes.
    pub(super) fn desired(&self) -> Desired {
        self.desired_at(&self.head)
    }

    /// The objects that a commit describes with the current variables.
    pub(super) fn desired_at(&self, commit: &Commit) -> Desired {
        commit.desired(&self.spec.variable, &self.spec.variable_files)
    }

    /// Every commit, oldest first.
    pub(super) fn commits(&self) -> impl Iterator<Item = &Commit> {
        self.ancestors.iter().chain([&self.head])
    }

    pub(super) fn binding(&self) -> Binding {
        let account = Some(self.credentials.account);
        let (env, variable) = match self.spec.account_source {
            AccountSource::Secret => (None, None),
            AccountSource::ConfigMap | AccountSource::Literal => (account, None),
            AccountSource::Variable => (None, account),
        };
        Binding {
            env,
            variable,
            region: self.spec.region,
            is_secret_renamed: self.spec.is_secret_renamed,
        }
    }

    /// Everything that configures the provider.
    pub(super) fn provider_inputs(&self) -> (Binding, Credentials) {
        (self.binding(), self.credentials)
    }

    /// The setup after a line. Requests and outside changes leave it as it is.
    pub(super) fn after(&self, line: &Line) -> Self {
        let mut next = self.after_event(&line.event);
        let is_in_spec = matches!(
            next.spec.account_source,
            AccountSource::Literal | AccountSource::Variable
        );
        next.spec.account = is_in_spec.then_some(next.credentials.account);
        let is_signed = self.author.is_some() || line.user != User::Admin;
        if is_signed && next.spec.authored() != self.spec.authored() {
            next.author = Some(line.user);
        }
        next
    }

    fn after_event(&self, event: &Event) -> Self {
        let mut next = self.clone();
        let spec = &mut next.spec;
        match event.clone() {
            #[rustfmt::skip]
            Event::Add { .. } | Event::Change { .. } | Event::Remove { .. } | Event::Rename { .. } | Event::Move { .. }
            | Event::Output | Event::CopySecret | Event::Comment | Event::Readme | Event::ListPath { .. }
            | Event::ListToggle { .. } | Event::Tfvars { .. } | Event::DestroyActions | Event::Retain { .. } | Event::Adopt => {
                next.commit(self.head.edit(event));
            }
            Event::Revert => next.commit(self.ancestors.last().cloned()),
            Event::Variable { value } => spec.variable = value,
            Event::VariableFiles { files } => spec.variable_files = files,
            Event::Replica { state } => spec.has_replica = state == Switch::Enabled,
            Event::EditSpec => spec.edits += 1,
            Event::Mode { mode } => spec.mode = mode,
            Event::Approval { policy } => {
                spec.approval = policy;
                spec.requirement.take_if(|_| policy == Approval::Auto);
            }
            Event::Require { requirement } => {
                spec.requirement = (spec.approval != Approval::Auto).then_some(requirement);
            }
            Event::ClearRequire => spec.requirement = None,
            Event::Safeguards { state } => spec.safeguards = state,
            Event::MinimalRefresh if spec.drift_mode != DriftMode::Disabled => {
                spec.minimal_refresh = Some(!spec.is_minimal())
            }
            Event::DriftMode { mode } => {
                spec.drift_mode = mode;
                spec.minimal_refresh = spec
                    .minimal_refresh
                    .map(|is_on| is_on && mode != DriftMode::Disabled);
            }
            Event::Ignore { address, attribute } => spec.set_ignore(address, attribute, false),
            Event::Preserve { address, attribute } => spec.set_ignore(address, Some(attribute), true),
            Event::ClearIgnore => spec.ignore.clear(),
            Event::CloseWindow => spec.is_window_closed = true,
            Event::OpenWindow => spec.is_window_closed = false,
            Event::Suspend => spec.is_suspended = true,
            Event::Resume => spec.is_suspended = false,
            Event::Policy { rule, requirement } => {
                next.policy.rule = rule;
                next.policy.requirement = match rule {
                    Rule::ReviewDeletes => requirement,
                    Rule::None | Rule::DenyDeletes => Requirement::default(),
                };
            }
            Event::Check { file } => {
                next.policy.check = Some(file);
                next.policy.check_version += 1;
            }
            Event::RemoveCheck => next.policy.check = None,
            Event::Freeze => next.policy.is_frozen = true,
            Event::Unfreeze => next.policy.is_frozen = false,
            Event::RotateSecret => next.credentials.rotations += 1,
            Event::Credentials { account } => next.credentials.account = account,
            Event::RenameSecret => spec.is_secret_renamed = !spec.is_secret_renamed,
            Event::AccountFrom { source } => spec.account_source = source,
            Event::Region { region } => spec.region = region,
            Event::Fail { operation } => next.injection.failing = Some(operation),
            Event::Repair => next.injection.failing = None,
            Event::GitDown => next.is_git_down = true,
            Event::GitUp => next.is_git_down = false,
            Event::ReplicaDown => next.bucket.is_down = true,
            Event::ReplicaUp => next.bucket.is_down = false,
            Event::ForeignLock => next.bucket.is_locked = true,
            Event::ForeignUnlock => next.bucket.is_locked = false,
            Event::Pause { run } => next.injection.pause = self.injection.pause.or(Some(run)),
            Event::Release => next.injection.pause = None,
            Event::Cancel if self.injection.pause == Some(Run::Plan) => next.injection.pause = None,
            Event::Stop | Event::Kill if !self.is_operator_down => {
                (next.is_operator_down, next.injection.pause) = (true, None);
            }
            Event::Start => next.is_operator_down = false,
            #[rustfmt::skip]
            Event::Create | Event::Reconcile | Event::Wait | Event::Approve | Event::ApproveInSpec | Event::Reject
            | Event::RejectPrevious | Event::DeleteApprovals | Event::StateMove { .. } | Event::StateRemove { .. }
            | Event::Import { .. } | Event::Taint { .. } | Event::Untaint { .. } | Event::Restore { .. }
            | Event::ResolveImport | Event::ResolveAbsent | Event::Cancel | Event::ForceUnlock | Event::DeleteOperations
            | Event::CliRemove { .. } | Event::Lock | Event::OutsideChange { .. } | Event::OutsideDelete { .. }
            | Event::OutsideCreate { .. } | Event::Stop | Event::Kill | Event::WaitReplica | Event::Recover
            | Event::ForeignApply { .. } | Event::DeleteReplica | Event::Poll | Event::MinimalRefresh
            | Event::MarkRetained { .. } => {}
        }
        next
    }

    fn commit(&mut self, commit: Option<Commit>) {
        if let Some(commit) = commit {
            self.ancestors.push(std::mem::replace(&mut self.head, commit));
        }
    }
}

impl Policy {
    /// Whether a rule or its check denies a plan that changes objects.
    pub(super) fn denies(self, deletes: bool) -> bool {
        self.check == Some(CheckFile::Crash)
            || (deletes && (self.rule == Rule::DenyDeletes || self.check == Some(CheckFile::MatchDeletes)))
    }
}

impl Spec {
    pub(super) fn is_minimal(&self) -> bool {
        self.minimal_refresh == Some(true)
    }

    /// The attributes of a resource whose drift is ignored.
    pub(super) fn ignored(&self, address: &str) -> BTreeSet<String> {
        let rule = self.ignore.iter().find(|rule| rule.address == address);
        let is_selected = |name: &String| {
            rule.is_some_and(|rule| rule.attribute.as_ref().is_none_or(|selected| selected == name))
        };
        ATTRIBUTES
            .into_iter()
            .map(str::to_owned)
            .filter(is_selected)
            .collect()
    }

    pub(super) fn preserves(&self, address: &str, attribute: &str) -> bool {
        self.ignore.iter().any(|rule| {
            rule.preserve && rule.address == address && rule.attribute.as_deref() == Some(attribute)
        })
    }

    /// The spec without the fields that a user can change without becoming the author.
    fn authored(&self) -> Self {
        Self {
            approval: Approval::default(),
            requirement: None,
            safeguards: Switch::default(),
            is_suspended: false,
            ..self.clone()
        }
    }

    /// An address has at most one rule.
    fn set_ignore(&mut self, address: String, attribute: Option<String>, preserve: bool) {
        self.ignore.retain(|rule| rule.address != address);
        self.ignore.push(Ignore {
            address,
            attribute,
            preserve,
        });
    }
}
