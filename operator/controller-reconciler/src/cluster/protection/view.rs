//! Derives the annotations that protect a namespace from the watched objects, and tracks the pending work. It performs
//! no I/O.
//!
//! A *scope* is a watched namespace, or the whole cluster. A `Mirror` holds a summary of each object of one watch. A
//! `Destroy` has the facts about a Workspace whose deletion would destroy resources.
//!
//! A Workspace is *released* when the reconciler announces that it is about to remove the finalizer. It then counts as
//! gone, although the watch still reports it.
//!
//! `watches` writes to the `View`, and schedules the namespaces that a change affects. The [parent module](super),
//! which describes the annotations, calls `View::update` for each namespace that is due and writes the result.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use ashlar_api::{
    ChangeAction, PlanPolicySpec, PolicyRule, ProviderConfigKind, ProviderConfigRef, StateStatus,
};
use ashlar_clock::Instant;
use ashlar_policy::covers;
use kube::api::ObjectMeta;

use super::{
    destroy::{Destroy, DestroyContext, may_block_some_destroy, rejection, type_patterns},
    mirror::{CLUSTER_SCOPED, Key, Mirror},
};
use crate::cluster::watches::trigger::Scope;

pub(super) const HAS_WORKSPACES: &str = "has-workspaces";
const DELETION_BLOCKED: &str = "deletion-blocked";

/// How long a Workspace counts as gone after the reconciler has announced the removal of its finalizer.
pub(super) const RELEASE_TIME: Duration = Duration::from_secs(10);
const READ_RETRY: Duration = Duration::from_secs(60);

#[derive(Clone)]
pub struct ProtectionSettings {
    /// The part of the annotation keys before the slash. Each Helm release of the operator has its own.
    pub prefix: String,
    pub operator_namespace: String,
    pub scopes: Vec<Scope>,
    /// Selects the Workspaces that this operator serves.
    pub label_selector: Option<String>,
    pub jobs_by_default: bool,
}

/// A Workspace that is not finalized yet.
#[derive(PartialEq)]
pub(super) struct Member {
    pub(super) uid: String,
    pub(super) destroy: Option<Destroy>,
    /// This Workspace's dependencies in other namespaces, as `NAMESPACE/NAME`. Their destroys would wait for it.
    pub(super) uses: BTreeSet<String>,
}

/// The objects in one scope.
#[derive(Default)]
pub(super) struct Contents {
    pub(super) workspaces: Mirror<Member>,
    /// The ProviderConfigs that need a service account token, which cannot be created in a terminating namespace.
    pub(super) token_configs: Mirror<()>,
    /// The facts that each state Secret records. Secrets without such facts are omitted.
    pub(super) states: Mirror<StateFacts>,
}

#[derive(Default, PartialEq)]
pub(super) struct StateFacts {
    /// The address of a resource with `prevent_destroy`.
    pub(super) protected: Option<String>,
    /// The names of deleted Workspaces that had this state. Dependents may still use them.
    pub(super) former_owners: Vec<String>,
    /// Whether the removal of a resource may trigger an action.
    pub(super) may_invoke: bool,
}

#[derive(Default)]
pub(super) struct View {
    pub(super) namespaces: Mirror<ObjectMeta>,
    pub(super) policies: Mirror<PlanPolicySpec>,
    /// The ClusterProviderConfigs that need a service account token.
    pub(super) token_configs: Mirror<()>,
    pub(super) scopes: BTreeMap<Scope, Contents>,
    /// The resource types in each Workspace's state. They are read only if a rule selects by type.
    types: BTreeMap<Key, Types>,
    /// When the types of each Workspace are to be read.
    unread: BTreeMap<Key, Instant>,
    /// When each Workspace, by UID, stops counting as gone.
    released: BTreeMap<String, Instant>,
    /// When each namespace is to be updated.
    due: BTreeMap<String, Instant>,
}

/// The resource types in one version of a state.
struct Types {
    state: Option<StateStatus>,
    names: BTreeSet<String>,
}

/// The difference between the annotations of a namespace and those that it should have.
pub(super) struct Update {
    pub(super) resource_version: Option<String>,
    /// By key. `None` removes the annotation.
    pub(super) changes: BTreeMap<String, Option<String>>,
    /// The UIDs of the Workspaces that still exist, but were counted as gone.
    pub(super) released: Vec<String>,
}

impl ProtectionSettings {
    pub(super) fn key(&self, name: &str) -> String {
        format!("{}/{name}", self.prefix)
    }
}

impl Contents {
    fn is_listed(&self) -> bool {
        self.workspaces.is_listed && self.token_configs.is_listed && self.states.is_listed
    }

    fn destroys<'a>(&'a self, namespace: &'a str) -> impl Iterator<Item = &'a Destroy> {
        let members = self.workspaces.within(namespace);
        members.filter_map(|(_, member)| member.destroy.as_ref())
    }

    fn state_facts(&self, destroy: &Destroy) -> Option<&StateFacts> {
        let state = destroy.state.as_ref()?;
        self.states.get(&destroy.workspace.namespace, &state.secret)
    }

    /// The kinds of change, other than `delete` and `forget`, that the destroy plans in the namespace can contain.
    fn further_actions(&self, namespace: &str) -> Vec<ChangeAction> {
        let mut actions = Vec::new();
        for destroy in self.destroys(namespace) {
            let may_invoke = self.state_facts(destroy).is_some_and(|facts| facts.may_invoke);
            actions.extend(destroy.further_actions(may_invoke));
        }
        actions
    }
}

impl View {
    /// Schedules an update of the namespace's annotations. A namespace that is already scheduled is updated once, at
    /// the earlier time.
    pub(super) fn schedule(&mut self, namespace: &str, time: Instant) {
        let scheduled = self.due.entry(namespace.to_owned()).or_insert(time);
        *scheduled = time.min(*scheduled);
    }

    /// Schedules `namespace`, and each namespace with a Workspace that shares its outputs with `namespace`. Such a
    /// Workspace may have gained or lost a dependent.
    pub(super) fn schedule_with_dependencies(&mut self, namespace: &str, time: Instant) {
        let members = self
            .scopes
            .values()
            .flat_map(|contents| contents.workspaces.values());
        let sharing = members
            .filter_map(|member| member.destroy.as_ref())
            .filter(|destroy| destroy.shared_with.contains(namespace));
        let mut names: BTreeSet<_> = sharing
            .map(|destroy| destroy.workspace.namespace.clone())
            .collect();
        names.insert(namespace.to_owned());

        for name in names {
            self.schedule(&name, time);
        }
    }

    pub(super) fn schedule_all(&mut self, time: Instant) {
        let names: Vec<_> = self
            .namespaces
            .within(CLUSTER_SCOPED)
            .map(|(name, _)| name.to_owned())
            .collect();
        for name in names {
            self.schedule(&name, time);
        }
    }

    pub(super) fn take_due(&mut self, now: Instant) -> Vec<String> {
        let due = self.due.extract_if(.., |_, time| *time <= now);
        due.map(|(namespace, _)| namespace).collect()
    }

    pub(super) fn release(&mut self, uid: &str, now: Instant) {
        self.released.insert(uid.to_owned(), now + RELEASE_TIME);
    }

    /// The next Workspace whose resource types are to be read.
    pub(super) fn take_unread(&mut self, now: Instant) -> Option<Destroy> {
        loop {
            let (key, _) = self.unread.extract_if(.., |_, time| *time <= now).next()?;
            if let Some(destroy) = self.destroy(&key) {
                return Some(destroy.clone());
            }
        }
    }

    /// Stores the resource types in a Workspace's state. `names` is `None` if the state could not be read. Until a
    /// retry succeeds, every rule is then assumed to match the state's types.
    pub(super) fn set_types(&mut self, destroy: Destroy, names: Option<BTreeSet<String>>, now: Instant) {
        self.schedule(&destroy.workspace.namespace, now);

        let key = (destroy.workspace.namespace, destroy.workspace.name);
        if let Some(names) = names {
            self.unread.remove(&key);
            let state = destroy.state;
            self.types.insert(key, Types { state, names });
        } else {
            self.types.remove(&key);
            self.unread.insert(key, now + READ_RETRY);
        }
    }

    /// Computes the changes to a namespace's annotations. Returns `None` if the namespace is not protected, or if a
    /// watch has not listed its objects yet.
    pub(super) fn update(
        &mut self,
        settings: &ProtectionSettings,
        namespace: &str,
        now: Instant,
    ) -> Option<Update> {
        self.released.retain(|_, end| *end > now);
        self.request_types(namespace, now);

        let metadata = self.namespaces.get(CLUSTER_SCOPED, namespace)?;
        let contents = self.contents(namespace)?;
        let is_listed = self.policies.is_listed && self.token_configs.is_listed && contents.is_listed();
        if !is_listed || namespace == settings.operator_namespace {
            return None;
        }

        // In a terminating namespace, `has-workspaces` also protects the Role that lets the operator remove the
        // finalizer. A released Workspace therefore counts there until it is really gone.
        let is_active = metadata.deletion_timestamp.is_none();
        let (released, members): (Vec<&Member>, Vec<&Member>) = contents
            .workspaces
            .within(namespace)
            .map(|(_, member)| member)
            .partition(|member| is_active && self.released.contains_key(&member.uid));
        let has_workspaces = (!members.is_empty()).then(|| "true".to_owned());
        let deletion_blocked = if is_active {
            self.deletion_blocked(settings, namespace, contents, &members)
        } else {
            None
        };

        let mut changes = BTreeMap::new();
        for (name, wanted) in [
            (HAS_WORKSPACES, has_workspaces),
            (DELETION_BLOCKED, deletion_blocked),
        ] {
            let key = settings.key(name);
            let current = metadata
                .annotations
                .as_ref()
                .and_then(|annotations| annotations.get(&key));
            if current != wanted.as_ref() {
                changes.insert(key, wanted);
            }
        }

        Some(Update {
            resource_version: metadata.resource_version.clone(),
            changes,
            released: released.iter().map(|member| member.uid.clone()).collect(),
        })
    }

    /// The value of the annotation `deletion-blocked`, if the destroy of one of these Workspaces has an obstacle.
    fn deletion_blocked(
        &self,
        settings: &ProtectionSettings,
        namespace: &str,
        contents: &Contents,
        members: &[&Member],
    ) -> Option<String> {
        let rules = self.rules(namespace);
        let has_token = |config: &&ProviderConfigRef| match config.kind {
            ProviderConfigKind::ProviderConfig => {
                contents.token_configs.get(namespace, &config.name).is_some()
            }
            ProviderConfigKind::ClusterProviderConfig => {
                self.token_configs.get(CLUSTER_SCOPED, &config.name).is_some()
            }
        };

        let destroys = members.iter().filter_map(|member| member.destroy.as_ref());
        rejection(destroys.filter_map(|destroy| {
            let name = destroy.workspace.name.as_str();
            let types = self.types.get(&(namespace.to_owned(), name.to_owned()));
            let facts = contents.state_facts(destroy);
            let context = DestroyContext {
                jobs_by_default: settings.jobs_by_default,
                rules: &rules,
                types: types.map(|types| &types.names),
                may_invoke: facts.is_some_and(|facts| facts.may_invoke),
                token_config: destroy.configs.iter().find(has_token),
                protected: facts.and_then(|facts| facts.protected.as_deref()),
                dependent: self.foreign_dependent(destroy, facts.map_or(&[], |facts| &facts.former_owners)),
            };
            Some((name, destroy.obstacle(&context)?))
        }))
    }

    /// A Workspace that the destroy would wait for, and that is not deleted with the namespace.
    fn foreign_dependent(&self, destroy: &Destroy, former_names: &[String]) -> Option<String> {
        let own = &destroy.workspace;
        let workspaces = &self.contents(&own.namespace)?.workspaces;

        // Skip a former owner's name if an existing Workspace has that name.
        let names = former_names
            .iter()
            .filter(|name| workspaces.get(&own.namespace, name).is_none());
        let keys: BTreeSet<_> = names
            .chain([&own.name])
            .map(|name| format!("{}/{name}", own.namespace))
            .collect();

        destroy.shared_with.iter().find_map(|namespace| {
            let mut members = self.contents(namespace)?.workspaces.within(namespace);
            let (name, _) = members.find(|(_, member)| !member.uses.is_disjoint(&keys))?;
            Some(format!("{namespace}/{name}"))
        })
    }

    /// Schedules a read of the resource types of each Workspace whose state has changed or was never read. The old
    /// types stay in use until that read. Types that no rule needs are dropped.
    fn request_types(&mut self, namespace: &str, now: Instant) {
        let rules = self.rules(namespace);
        let selects_by_type = rules.iter().any(|(_, rule)| !type_patterns(rule).is_empty());

        let mut needed = BTreeSet::new();
        let mut outdated = Vec::new();
        if selects_by_type && let Some(contents) = self.contents(namespace) {
            for destroy in contents.destroys(namespace) {
                let key = (namespace.to_owned(), destroy.workspace.name.clone());
                if self
                    .types
                    .get(&key)
                    .is_none_or(|types| types.state != destroy.state)
                {
                    outdated.push(key.clone());
                }
                needed.insert(key);
            }
        }

        let is_kept = |key: &Key| key.0 != namespace || needed.contains(key);
        self.types.retain(|key, _| is_kept(key));
        self.unread.retain(|key, _| is_kept(key));
        for key in outdated {
            self.unread.entry(key).or_insert(now);
        }
    }

    /// The rules that might deny, or require PlanApprovals for, a destroy in the namespace.
    ///
    /// Evaluating each rule once for the namespace avoids most evaluations for its Workspaces.
    fn rules(&self, namespace: &str) -> Vec<(&str, &PolicyRule)> {
        let Some(contents) = self.contents(namespace) else {
            return Vec::new();
        };
        if contents.destroys(namespace).next().is_none() {
            return Vec::new();
        }

        let further_actions = contents.further_actions(namespace);
        let metadata = self.namespaces.get(CLUSTER_SCOPED, namespace);
        let labels = metadata
            .and_then(|metadata| metadata.labels.clone())
            .unwrap_or_default();

        let mut rules = Vec::new();
        for (name, policy) in self.policies.within(CLUSTER_SCOPED) {
            if covers(policy, &labels) == Ok(true) {
                let blocking = policy
                    .rules
                    .iter()
                    .filter(|rule| may_block_some_destroy(rule, namespace, &further_actions));
                rules.extend(blocking.map(|rule| (name, rule)));
            }
        }
        rules
    }

    /// The objects of the scope that includes the namespace.
    fn contents(&self, namespace: &str) -> Option<&Contents> {
        let own = self.scopes.get(&Some(namespace.to_owned()));
        own.or_else(|| self.scopes.get(&None))
    }

    fn destroy(&self, (namespace, name): &Key) -> Option<&Destroy> {
        let member = self.contents(namespace)?.workspaces.get(namespace, name)?;
        member.destroy.as_ref()
    }
}
