//! A plan, and the queries that decide whether it needs to be applied.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_addr::{Mode as ResourceMode, Module, ModuleInstance, Provider, ResourceInstance};
use ashlar_diag::Diag;
use ashlar_state::{Object, State, same_content};
use ashlar_value::Value;

use super::{
    Action, Change, Check, DeferredChange, FunctionResults, Invocation, Mode, Op, Options, OutputChange,
    Reason, Step,
};

/// The exact provider build that a plan was created with.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ProviderPin {
    /// The provider's source address.
    pub provider: Provider,
    /// Its version.
    pub version: String,
    /// Digest of its binary, `sha256:…`.
    pub digest: String,
}

/// The exact contents of a downloaded module package.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PackagePin {
    /// The source address, without credentials.
    pub source: String,
    /// The selected version of a registry module.
    pub version: Option<String>,
    /// The revision at the source, such as a commit.
    pub revision: String,
    /// Digest of all its files, `sha256:…`.
    pub digest: String,
}

/// A self-contained plan. It fixes every action and the order of the steps, so apply has no choices to make.
#[derive(Clone, Debug, PartialEq)]
pub struct Plan {
    /// The options that the plan was created with.
    pub options: Options,
    /// The name and text of each configuration file. For a child module, the name includes its directory.
    pub config: Vec<(Arc<str>, Arc<str>)>,
    /// The directory of each child module.
    pub modules: BTreeMap<Module, Arc<str>>,
    /// The packages of downloaded modules. Their digests cover every file that functions and providers can read there.
    pub packages: BTreeMap<Module, PackagePin>,
    /// The input variables, typed and marked, without those that are ephemeral.
    pub variables: BTreeMap<Arc<str>, Value>,
    /// The ephemeral variables that were set. Their values are not stored and must be supplied again for apply.
    pub given_again: BTreeSet<Arc<str>>,
    /// The variable values as supplied, for display only. Evaluation uses `variables`.
    pub given: BTreeMap<Arc<str>, Value>,
    /// The state as read from storage.
    pub previous_state: State,
    /// The refreshed state, to which the changes apply.
    pub prior_state: State,
    /// One per object, no-ops included, sorted by address and deposed key.
    pub changes: Vec<Change>,
    /// The deferred changes, sorted like `changes`. They have no steps.
    pub deferred: Vec<DeferredChange>,
    /// The changes made outside Ashlar since the last run.
    pub drift: Vec<Change>,
    /// Root outputs.
    pub outputs: BTreeMap<Arc<str>, OutputChange>,
    /// The results of conditions, by the address of the checked object. A declaration without checked objects has one
    /// entry under its own address.
    pub checks: BTreeMap<String, Check>,
    /// The steps that apply executes, in dependency order.
    pub steps: Vec<Step>,
    /// The providers that the plan was created with.
    pub providers: Vec<ProviderPin>,
    /// The results of provider and filesystem functions, which must be the same during apply.
    pub functions: FunctionResults,
    /// The creation time, which `plantimestamp()` returns.
    pub timestamp: String,
    /// Whether planning failed. Such a plan cannot be applied.
    pub errored: bool,
    /// The actions to invoke: first those that the user requested, then the others sorted by trigger.
    pub invocations: Vec<Invocation>,
    /// The resource blocks generated for imported objects. `config` also contains them as a file.
    pub generated: BTreeMap<ResourceInstance, Arc<str>>,
    /// The names of the non-null outputs of child modules. The state does not store such outputs, so Terraform counts
    /// them as changed when it lists the attributes that are relevant to a plan. Rendering does the same.
    pub module_outputs: BTreeMap<ModuleInstance, BTreeSet<Arc<str>>>,
}

impl Plan {
    /// Returns the refreshed state with the next serial, if the plan needs no apply and that state differs from the
    /// stored one.
    ///
    /// The state must be saved although nothing is applied, because later plans and the order of destruction rely on it.
    /// Terraform saves it by applying an empty plan without confirmation. Behavior reference: Terraform
    /// `internal/backend/local/backend_apply.go`.
    pub fn state_to_save(&self) -> Option<State> {
        if self.errored || self.wants_apply() {
            return None;
        }

        let mut state = self.prior_state.clone();
        // `Op::Drop` removes a data source from the state. No apply will execute these steps, so they are done here.
        let dropped = self.steps.iter().filter_map(|step| match step.op {
            Op::Drop(index) => self.changes.get(index),
            _ => None,
        });
        for change in dropped {
            state.set(&change.address, change.deposed, &change.provider, None);
        }

        state.serial = self.previous_state.serial + 1;
        (!same_content(&state, &self.previous_state)).then_some(state)
    }

    /// Returns an error unless `current` is the state that the plan was created from. If that state had never been
    /// written, it had no lineage. The lineage of `prior_state` is then expected instead.
    pub fn stale_state_error(&self, current: &State) -> Option<Diag> {
        let previous = &self.previous_state;
        let lineage = match previous.lineage.as_str() {
            "" => self.prior_state.lineage.as_str(),
            lineage => lineage,
        };

        let is_unwritten = current.lineage.is_empty() && previous.is_empty();
        if current.lineage != lineage && !is_unwritten {
            let detail = "Plan again for this state: its lineage is not the one that the saved plan records.";
            return Some(Diag::error("Saved plan does not match the given state", detail));
        }

        let detail = "Plan again: the saved plan is based on a state serial that is no longer current.";
        (current.serial != previous.serial).then(|| Diag::error("Saved plan is stale", detail))
    }

    /// Whether the plan can be applied, and has changes that Terraform would ask to confirm.
    pub fn is_applyable(&self) -> bool {
        if self.errored {
            return false;
        }
        match self.options.mode {
            Mode::RefreshOnly => self.has_refresh_results(),
            Mode::Normal | Mode::Destroy => self.has_changes(),
        }
    }

    /// Whether a refresh-only plan has anything to record or invoke. As in Terraform, a move does not count, and neither
    /// does an output that is unknown or removed.
    fn has_refresh_results(&self) -> bool {
        let is_recorded =
            |output: &OutputChange| output.action != Action::Delete && output.after.is_wholly_known();
        self.drift.iter().any(|change| change.action != Action::NoOp)
            || self.deposed_have_changed()
            || self.data_have_changed()
            || self.changed_outputs().any(is_recorded)
            || !self.invocations.is_empty()
            || self.metadata_changed()
    }

    /// Whether the refresh changed or dropped a deposed object, which `drift` does not cover. Objects are matched by
    /// deposed key instead of address, because a move changes only the address.
    fn deposed_have_changed(&self) -> bool {
        let deposed = |state: &State| -> Vec<_> {
            let objects = state.objects();
            objects
                .filter_map(|(_, key, object)| Some((key?, attributes_json(object))))
                .collect()
        };
        let before = deposed(&self.previous_state);
        let after = deposed(&self.prior_state);
        before.len() != after.len() || before.iter().any(|object| !after.contains(object))
    }

    /// Whether a data source was added, removed or changed, which `drift` does not cover.
    fn data_have_changed(&self) -> bool {
        let data = |state| objects_as_json(state, ResourceMode::Data);
        !data(&self.previous_state).eq(data(&self.prior_state))
    }

    /// Whether an object's `create_before_destroy` flag, private data or identity changed. Dependencies are ignored.
    fn metadata_changed(&self) -> bool {
        // Maps the new address of each moved object to the address under which the previous state has it.
        let moved: BTreeMap<&ResourceInstance, &ResourceInstance> = self
            .drift
            .iter()
            .filter_map(|change| Some((&change.address, change.previous_address.as_ref()?)))
            .collect();

        self.prior_state.objects().any(|(address, deposed, current)| {
            let address = moved.get(&address).copied().unwrap_or(&address);
            let before = self.previous_state.object(address, deposed);
            before.is_some_and(|before| {
                before.create_before_destroy != current.create_before_destroy
                    || before.private != current.private
                    || before.identity != current.identity
            })
        })
    }

    /// Whether the plan contains every change that the configuration requires.
    pub fn is_complete(&self) -> bool {
        !self.errored && self.options.selection.is_whole() && self.deferred.is_empty()
    }

    /// Whether the plan should be approved and applied. This is like [`Plan::is_applyable`], but `false` if the plan's
    /// only changes are to read the data sources of `check` blocks again, which should not need approval.
    pub fn wants_apply(&self) -> bool {
        let is_check = |change: &Change| change.reason == Some(Reason::ReadBecauseCheckNested);
        let is_effective = |change: &&Change| change.is_effective();
        let only_checks = self.changes.iter().filter(is_effective).all(is_check)
            && self.changes.iter().any(is_check)
            && self.changed_outputs().count() == 0
            && self.invocations.is_empty();
        self.is_applyable() && !only_checks
    }

    /// Whether any object or output changes.
    pub fn has_changes(&self) -> bool {
        self.changes.iter().any(Change::is_effective) || self.changed_outputs().count() > 0
    }

    pub(crate) fn changed_outputs(&self) -> impl Iterator<Item = &OutputChange> {
        self.outputs
            .values()
            .filter(|output| output.action != Action::NoOp)
    }

    /// Counts the changes by kind.
    pub fn summary(&self) -> Summary {
        let mut summary = Summary {
            drift: self.drift.len(),
            actions: self.invocations.len(),
            deferred: self.deferred.len(),
            ..Summary::default()
        };
        for change in &self.changes {
            summary.moves += usize::from(change.previous_address.is_some());
            summary.imports += usize::from(change.importing.is_some());
            match change.action {
                Action::NoOp => {}
                Action::Create => summary.creates += 1,
                Action::Read => summary.reads += 1,
                Action::Update => summary.updates += 1,
                // A destroy also drops data sources from the state, which deletes nothing.
                Action::Delete if change.address.resource.resource.mode != ResourceMode::Managed => {}
                Action::Delete => summary.deletes += 1,
                Action::Forget => summary.forgets += 1,
                Action::ForgetThenCreate => {
                    summary.creates += 1;
                    summary.forgets += 1;
                }
                Action::DeleteThenCreate | Action::CreateThenDelete => summary.replaces += 1,
            }
        }
        summary.outputs = self.changed_outputs().count();
        summary
    }
}

/// The number of changes of each kind. A replacement is not also counted as a creation and a deletion.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[expect(missing_docs, reason = "the field names describe the counts")]
pub struct Summary {
    pub creates: usize,
    pub updates: usize,
    pub deletes: usize,
    pub replaces: usize,
    pub reads: usize,
    pub moves: usize,
    pub imports: usize,
    pub forgets: usize,
    pub outputs: usize,
    pub drift: usize,
    pub actions: usize,
    pub deferred: usize,
}

/// The objects of one mode, parsed so that a comparison ignores the formatting of their attributes.
fn objects_as_json(state: &State, mode: ResourceMode) -> impl Iterator<Item: PartialEq> {
    let objects = state.objects();
    let objects = objects.filter(move |(address, ..)| address.resource.resource.mode == mode);
    objects.map(|(address, deposed, object)| (address, deposed, attributes_json(object)))
}

fn attributes_json(object: &Object) -> Option<serde_json::Value> {
    serde_json::from_slice(&object.attributes).ok()
}
