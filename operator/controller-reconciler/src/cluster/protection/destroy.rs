//! Decides whether the destroy of a Workspace can finish in a terminating namespace. Pure.
//!
//! The destroy cannot finish in any of these cases, each of which is an *obstacle*:
//!
//! - It needs a new Job, PlanApproval or token. Kubernetes creates nothing in a terminating namespace.
//! - A rule denies it, or a resource has `prevent_destroy`.
//! - It waits for a dependent Workspace that outlives the namespace.
//!
//! There is no plan yet, so a rule is assumed to match unless [`may_match_deletion`] or the resource types in the state
//! show that it cannot.
//!
//! A wait for `approvedPlan`, `suspend` or `deletionProtection` is no obstacle, because a user can still edit the spec.
//! Another Workspace that names the same state is no obstacle either, because it is deleted with the namespace.

use std::collections::BTreeSet;

use ashlar_api::{
    ChangeAction, CredentialFile, DeletionPolicy, ExecutionMode, PolicyRule, ProviderConfigRef, RuleEffect,
    RunPhase, StateStatus, Workspace, WorkspaceSpec, WorkspaceStatus,
};
use ashlar_controller_model::kubernetes::workspace_ref::WorkspaceRef;
use ashlar_policy::{declares_destroy, matches_any, may_match_deletion, may_match_destroy};

use crate::cluster::{
    dependencies::dependents::has_state_elsewhere, inputs::service_accounts::wants_kubeconfig,
};

/// The types of the providers that read `KUBE_CONFIG_PATH`.
const KUBERNETES_PROVIDERS: [&str; 3] = ["kubernetes", "helm", "kubectl"];
/// How many Workspaces a message names. The message omits their total, so that it rarely changes in a large namespace.
const MAX_NAMED: usize = 5;

/// The facts about a Workspace whose deletion would destroy something.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Destroy {
    pub(super) workspace: WorkspaceRef,
    pub(super) state: Option<StateStatus>,
    pub(super) configs: Vec<ProviderConfigRef>,
    /// `spec.outputs.shareWith`. Only dependents in these namespaces can delay the destroy from outside.
    pub(super) shared_with: BTreeSet<String>,
    execution: Option<ExecutionMode>,
    requires_approvals: bool,
    /// Whether `mode: Destroy` declares the destroy.
    is_declared: bool,
    /// Whether a plan refreshes the state first. Otherwise, a destroy plan also lists the moves of its objects.
    refreshes: bool,
    /// The spec field that requires a ServiceAccount token, if any.
    token_use: Option<&'static str>,
}

/// The facts outside the Workspace object that affect its destroy.
pub(super) struct DestroyContext<'a> {
    pub(super) jobs_by_default: bool,
    /// The rules that cover the namespace and pass [`may_block_some_destroy`], with the names of their policies.
    pub(super) rules: &'a [(&'a str, &'a PolicyRule)],
    /// The resource types in the state, if they are known.
    pub(super) types: Option<&'a BTreeSet<String>>,
    /// Whether the removal of a resource may trigger a Terraform `action` block.
    pub(super) may_invoke: bool,
    /// One of [`Destroy::configs`] that has a token.
    pub(super) token_config: Option<&'a ProviderConfigRef>,
    /// The address of a resource with `prevent_destroy`.
    pub(super) protected: Option<&'a str>,
    /// A dependent in another namespace.
    pub(super) dependent: Option<String>,
}

impl Destroy {
    pub(super) fn of(workspace: &Workspace) -> Option<Self> {
        let spec = &workspace.spec;
        let status = workspace.status.as_ref()?;

        let destroys = spec.deletion_policy == DeletionPolicy::Destroy && spec.mode.changes_infrastructure();
        // A state that has only outputs also needs a destroy plan.
        let has_entries = may_have_resources(status) || !status.outputs.is_empty();
        if !destroys || !has_entries {
            return None;
        }

        let configs = spec.providers.iter().flat_map(|providers| &providers.config_refs);
        let shared_with = spec.outputs.iter().flat_map(|outputs| &outputs.share_with);
        Some(Self {
            workspace: WorkspaceRef::of(workspace),
            state: status.state.clone(),
            configs: configs.cloned().collect(),
            shared_with: shared_with.cloned().collect(),
            execution: spec.execution.as_ref().and_then(|execution| execution.mode),
            requires_approvals: spec.approval.require.is_some(),
            is_declared: declares_destroy(spec),
            refreshes: spec.plan.refresh,
            token_use: token_use(spec, status),
        })
    }

    /// What the destroy needs, and would not get in a terminating namespace.
    pub(super) fn obstacle(&self, context: &DestroyContext<'_>) -> Option<String> {
        if let Some(address) = context.protected {
            return Some(format!("prevent_destroy to be removed from {address:.200}"));
        }
        if let Some(dependent) = &context.dependent {
            return Some(format!("its dependent {dependent} to be deleted first"));
        }

        let uses_jobs = self
            .execution
            .map_or(context.jobs_by_default, |mode| mode == ExecutionMode::Job);
        if uses_jobs {
            return Some("Jobs".to_owned());
        }
        if self.requires_approvals {
            return Some("PlanApprovals for spec.approval.require".to_owned());
        }

        let mut rules = context.rules.iter();
        if let Some((policy, rule)) = rules.find(|(_, rule)| self.may_match(rule, context)) {
            let need = if rule.effect == RuleEffect::Deny {
                "a change of policy"
            } else {
                "PlanApprovals"
            };
            return Some(format!("{need} if rule {policy}/{} matches", rule.name));
        }

        if let Some(field) = self.token_use {
            return Some(format!("a ServiceAccount token for {field}"));
        }
        let config = context.token_config?;
        Some(format!(
            "a ServiceAccount token for {} {}",
            config.kind.as_str(),
            config.name
        ))
    }

    /// The kinds of change that the destroy plan can have in addition to `delete` and `forget`.
    pub(super) fn further_actions(&self, may_invoke: bool) -> Vec<ChangeAction> {
        let mut actions = Vec::new();
        if !self.refreshes {
            actions.push(ChangeAction::Move);
        }
        if may_invoke {
            actions.push(ChangeAction::Invoke);
        }
        actions
    }

    fn may_match(&self, rule: &PolicyRule, context: &DestroyContext<'_>) -> bool {
        // The state does not list the types of Terraform actions, so the types cannot rule out a match on an
        // invocation.
        let may_select_action = context.may_invoke && selects_invocations(rule);
        if !may_select_action && !may_select_resource(rule, context.types) {
            return false;
        }

        let WorkspaceRef { namespace, name, .. } = &self.workspace;
        may_match_deletion(
            rule,
            namespace,
            Some(name),
            &self.further_actions(context.may_invoke),
            self.is_declared,
        )
    }
}

/// This Workspace's dependencies in other namespaces. A dependency is destroyed after its dependents, so their destroys
/// would wait until a user deletes or changes this Workspace.
pub(super) fn foreign_dependencies(workspace: &Workspace) -> BTreeSet<String> {
    let Some(status) = &workspace.status else {
        return BTreeSet::new();
    };
    let is_deleting = workspace.metadata.deletion_timestamp.is_some();
    let has_resources = may_have_resources(status) || has_state_elsewhere(workspace);
    if is_deleting || !has_resources {
        return BTreeSet::new();
    }

    let namespace = workspace.metadata.namespace.as_deref().unwrap_or_default();
    let declared = workspace.spec.dependencies(namespace);
    let all = declared
        .iter()
        .map(ToString::to_string)
        .chain(status.dependencies.iter().cloned());
    all.filter(|key| key.split('/').next() != Some(namespace))
        .collect()
}

fn may_have_resources(status: &WorkspaceStatus) -> bool {
    let may_be_applying = status
        .run
        .as_ref()
        .is_some_and(|run| !matches!(run.phase, RunPhase::Fetching | RunPhase::Planning));
    may_be_applying
        || status
            .state
            .as_ref()
            .is_some_and(|state| state.resource_count > 0)
}

pub(super) fn has_token(files: &[CredentialFile]) -> bool {
    files.iter().any(|file| file.service_account_token.is_some())
}

/// The spec field that requires a ServiceAccount token. The default kubeconfig counts only if a provider reads it.
fn token_use(spec: &WorkspaceSpec, status: &WorkspaceStatus) -> Option<&'static str> {
    if has_token(&spec.credential_files) {
        return Some("spec.credentialFiles");
    }

    let mut types = status
        .providers
        .iter()
        .filter_map(|provider| provider.source.rsplit('/').next());
    let is_read = types.any(|name| KUBERNETES_PROVIDERS.contains(&name));
    wants_kubeconfig(spec, is_read).then_some("spec.providers.kubeconfig")
}

/// Whether the rule can deny the destroy of any Workspace in the namespace, or require PlanApprovals for it.
///
/// A `Warn` rule does neither. If it is inconclusive, the plan needs approval, but `spec.approval.approvedPlan` can
/// give that approval without a PlanApproval.
pub(super) fn may_block_some_destroy(
    rule: &PolicyRule,
    namespace: &str,
    further_actions: &[ChangeAction],
) -> bool {
    rule.effect != RuleEffect::Warn && may_match_destroy(rule, namespace, None, further_actions)
}

/// The patterns of the resource types that the rule is limited to.
pub(super) fn type_patterns(rule: &PolicyRule) -> &[String] {
    match &rule.changes {
        Some(changes) => &changes.types,
        None => &[],
    }
}

fn selects_invocations(rule: &PolicyRule) -> bool {
    rule.changes
        .as_ref()
        .is_none_or(|changes| changes.actions.is_empty() || changes.actions.contains(&ChangeAction::Invoke))
}

fn may_select_resource(rule: &PolicyRule, types: Option<&BTreeSet<String>>) -> bool {
    let patterns = type_patterns(rule);
    let is_selected = |name: &String| matches_any(patterns, name);
    patterns.is_empty() || types.is_none_or(|types| types.iter().any(is_selected))
}

/// The reason for rejecting the deletion of a namespace, given the name and obstacle of each affected Workspace.
pub(super) fn rejection<'a>(mut obstacles: impl Iterator<Item = (&'a str, String)>) -> Option<String> {
    let named = obstacles.by_ref().take(MAX_NAMED);
    let mut list: Vec<_> = named
        .map(|(name, need)| format!("Workspace {name} needs {need}"))
        .collect();
    if list.is_empty() {
        return None;
    }
    if list.len() == MAX_NAMED && obstacles.next().is_some() {
        list.push("and there are more".to_owned());
    }

    Some(format!(
        "Ashlar could not finish destroying resources in a terminating namespace: {}. Delete these Workspaces \
         and wait until they are gone, or set their spec.deletionPolicy to Retain.",
        list.join("; ")
    ))
}

#[cfg(test)]
mod tests;
