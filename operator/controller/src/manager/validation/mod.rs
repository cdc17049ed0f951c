//! Writes the status of the objects that no reconcile covers: PlanPolicies, provider configurations, and the Operations and
//! PlanApprovals of a Workspace that does not exist.
//!
//! Every replica and shard does this work. A status is written only if it differs, and the write fails if the object
//! has changed since it was read. Only one replica therefore succeeds and publishes the event.
//!
//! Replicas cannot overwrite each other in a loop. For a policy or configuration, a change to the status starts no
//! validation. For an Operation or PlanApproval, every replica computes the same status.
//!
//! No decision depends on these statuses. If the operator lacks the permission or the CRD to write a status, that
//! status stays absent.

mod findings;

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use ashlar_api::{
    ClusterProviderConfig, Operation, PlanApproval, PlanPolicy, ProviderConfig, ProviderConfigSpec, Reason,
    ValidationStatus, WORKSPACE_LABEL, Workspace,
};
use ashlar_clock::Instant;
use ashlar_controller_model::reporting::message::api_error;
use ashlar_controller_reconciler::{
    cluster::{
        decisions::approvals,
        requests::{api_errors::ignore_not_found, custom, identity::Identity},
        watches::{
            index::ObjectKey,
            trigger::Scope,
            validation_queue::{Matches, Task},
        },
    },
    resolve::provider_configs,
    workspace::{context::Context, report_orphaned_operation},
};
use ashlar_policy::{covers, selects};
use k8s_openapi::api::core::v1::Namespace;
use kube::{Api, Resource, ResourceExt, api::ListParams};
use serde::Serialize;

use self::findings::{Checks, Findings, Labels, NAME_LABEL, notice, policy_status};
use super::checks::RESERVED_NAMESPACE;

/// Events within this time are handled together.
const TICK: Duration = Duration::from_millis(500);
const RETRY: Duration = Duration::from_secs(10);
/// The retry delay if a permission or a CRD is missing.
const SLOW_RETRY: Duration = Duration::from_secs(600);
/// The index of references records which configurations to validate again when a Secret or ConfigMap changes. It is
/// keyed by namespace and name, and this is the namespace under which it lists ClusterProviderConfigs.
const CLUSTER_SCOPED: &str = "";
/// The name in that index. All configurations of a namespace share one entry.
const ALL_CONFIGS: &str = "";

pub(super) struct Validator {
    pub(super) context: Arc<Context>,
    pub(super) scopes: Vec<Scope>,
    pub(super) checks_namespace: Option<String>,
}

impl Validator {
    /// Runs until it is dropped.
    pub(super) async fn run(self) {
        let queue = &self.context.validation;
        let mut has_warned = false;
        loop {
            tokio::time::sleep(TICK).await;
            for task in queue.take_due(Instant::now()) {
                let Err(error) = self.handle(&task).await else {
                    continue;
                };

                let code = match &error {
                    kube::Error::Api(status) => status.code,
                    _ => 0,
                };
                let error = api_error(&error);
                tracing::debug!(?task, error, "failed to update a status; retrying");
                if matches!(code, 403 | 404) && !has_warned {
                    has_warned = true;
                    tracing::info!(
                        ?task,
                        error,
                        "cannot write a status; check that the CRDs and RBAC rules are current"
                    );
                }

                let delay = match code {
                    409 => Duration::ZERO,
                    403 | 404 => SLOW_RETRY,
                    _ => RETRY,
                };
                queue.schedule(task, delay);
            }
        }
    }

    async fn handle(&self, task: &Task) -> kube::Result<()> {
        match task {
            Task::Policies => {
                let mut matches = self.context.validation.take_matches();
                let result = self.policies(&mut matches).await;
                if result.is_err() {
                    self.context.validation.add_matches(matches);
                }
                result
            }
            Task::ClusterConfigs => self.cluster_configs().await,
            Task::Configs { namespace } => self.configs(namespace).await,
            Task::Operations { namespace, workspace } => self.operations(namespace, workspace).await,
            Task::Approvals { namespace, workspace } => {
                self.approvals(namespace, workspace).await?;
                approvals::record_uids(&self.context.cached_client, namespace, workspace).await
            }
        }
    }

    /// Validates all PlanPolicies.
    ///
    /// `matches` counts the plans that each rule has matched since the last validation. A policy's counts are removed
    /// from it once they are in the policy's status, so that a retry does not add them twice.
    async fn policies(&self, matches: &mut Matches) -> kube::Result<()> {
        let policies: Vec<PlanPolicy> = custom::list(&self.context.cached_client, None).await?;
        if policies.is_empty() {
            return Ok(());
        }

        let namespaces = self.namespaces().await?;
        for mut policy in policies {
            let name = policy.name_any();
            let checks = self.checks(&policy, &namespaces);
            let new = policy_status(
                &policy,
                &namespaces,
                checks,
                matches.get(&name),
                ashlar_clock::now(),
            );

            let old = policy.status.replace(new.clone());
            if old.as_ref() != Some(&new) {
                let old = old.map(|old| old.validation);
                self.write(policy, old.as_ref(), &new.validation).await?;
            }
            matches.remove(&name);
        }
        Ok(())
    }

    /// Whether the policy's checks can run. They are disabled if this installation has no `checks_namespace`. That is
    /// reported only if the policy applies here, because other installations of the operator may serve its namespaces.
    fn checks(&self, policy: &PlanPolicy, namespaces: &[Labels]) -> Checks {
        let applies = |labels: &Labels| self.watches(labels) && covers(&policy.spec, labels) == Ok(true);
        let is_used_here = self.scopes.contains(&None) || namespaces.iter().any(applies);
        if is_used_here && self.checks_namespace.is_none() {
            Checks::Disabled
        } else {
            Checks::Possible
        }
    }

    async fn configs(&self, namespace: &str) -> kube::Result<()> {
        self.context
            .validation
            .references
            .set(namespace, ALL_CONFIGS, BTreeSet::new());

        for config in custom::list::<ProviderConfig>(&self.context.cached_client, Some(namespace)).await? {
            let findings = Findings {
                error: self.config_error(&config.spec, namespace, namespace).await?,
                warnings: Vec::new(),
            };
            self.report(config, |config| &mut config.status, findings).await?;
        }
        Ok(())
    }

    /// Validates ClusterProviderConfigs. Their references resolve differently in each installation, so only an
    /// installation that can use a configuration checks them.
    async fn cluster_configs(&self) -> kube::Result<()> {
        self.context
            .validation
            .references
            .set(CLUSTER_SCOPED, ALL_CONFIGS, BTreeSet::new());
        let configs: Vec<ClusterProviderConfig> = custom::list(&self.context.cached_client, None).await?;
        if configs.is_empty() {
            return Ok(());
        }

        let namespaces = self.namespaces().await?;
        for config in configs {
            let selector = &config.spec.namespace_selector;
            let mut findings = Findings::of_selector(Some(selector), &namespaces);

            let mut selected = namespaces.clone();
            selected.retain(|labels| selects(selector, labels) == Ok(true));
            if selected.iter().any(|labels| self.watches(labels)) {
                let namespace = &self.context.options.operator_namespace;
                findings.error = self
                    .config_error(&config.spec.config, namespace, CLUSTER_SCOPED)
                    .await?;
            } else if !selected.is_empty() {
                // Another installation reports on this configuration.
                continue;
            }
            self.report(config, |config| &mut config.status, findings).await?;
        }
        Ok(())
    }

    /// Reads the objects that a configuration references in `namespace`, and returns why it cannot be used, if so.
    ///
    /// The objects are added to the index of references under `reader`, so that a change to one of them causes another
    /// validation. `reader` is the namespace of a ProviderConfig, or [`CLUSTER_SCOPED`] for a ClusterProviderConfig.
    async fn config_error(
        &self,
        spec: &ProviderConfigSpec,
        namespace: &str,
        reader: &str,
    ) -> kube::Result<Option<(Reason, String)>> {
        if self.checks_namespace.as_deref() == Some(namespace) {
            return Ok(Some((
                Reason::InvalidConfiguration,
                RESERVED_NAMESPACE.to_owned(),
            )));
        }

        let watch = |object: ObjectKey| {
            self.context
                .validation
                .references
                .add(reader, ALL_CONFIGS, object)
        };
        match provider_configs::check(&self.context.cached_client, namespace, spec, &watch).await {
            Ok(problem) => Ok(problem.map(|error| (error.reason(), error.to_string()))),
            Err(error) if error.is_forbidden() => Ok(Some((Reason::Unreadable, error.to_string()))),
            Err(error) => Err(error.into_cause()),
        }
    }

    /// Reports on the unfinished Operations of a Workspace that does not exist.
    ///
    /// The Operations are listed before the Workspace is looked up. In the other order, a Workspace created in between
    /// could accept an Operation that this function then marks as failed.
    async fn operations(&self, namespace: &str, workspace: &str) -> kube::Result<()> {
        let listed = custom::list::<Operation>(&self.context.cached_client, Some(namespace)).await;
        let mut operations = match listed {
            // The watch schedules the task again if it gains the permission or the CRD.
            Err(kube::Error::Api(status)) if matches!(status.code, 403 | 404) => return Ok(()),
            listed => listed?,
        };
        operations.retain(|operation| {
            let status = operation.status.as_ref();
            operation.spec.workspace == workspace && status.is_none_or(|status| !status.phase.is_final())
        });
        if operations.is_empty() {
            return Ok(());
        }

        let Some(problem) = self.not_found_message(namespace, workspace).await? else {
            return Ok(());
        };
        for operation in operations {
            // The Operation may be gone: the garbage collector deletes those that the plugin created
            // together with their Workspace.
            ignore_not_found(report_orphaned_operation(&self.context, operation, &problem).await)?;
        }
        Ok(())
    }

    /// Marks the PlanApprovals of a Workspace that does not exist as having no effect.
    ///
    /// That stays true if the Workspace is created later, because a digest is valid only for the
    /// Workspace that created the plan.
    async fn approvals(&self, namespace: &str, workspace: &str) -> kube::Result<()> {
        let Some(problem) = self.not_found_message(namespace, workspace).await? else {
            return Ok(());
        };

        for approval in custom::list::<PlanApproval>(&self.context.cached_client, Some(namespace)).await? {
            // A labeled PlanApproval is about to be deleted with its Workspace.
            if approval.spec.workspace == workspace && !approval.labels().contains_key(WORKSPACE_LABEL) {
                let message = format!("{problem} The decision has no effect.");
                let findings = Findings {
                    error: Some((Reason::WorkspaceNotFound, message)),
                    warnings: Vec::new(),
                };
                self.report(approval, |approval| &mut approval.status, findings)
                    .await?;
            }
        }
        Ok(())
    }

    /// A message, if the Workspace does not exist in any shard.
    async fn not_found_message(&self, namespace: &str, name: &str) -> kube::Result<Option<String>> {
        // A name with other characters is not requested, because they could change the path of the request.
        let is_name = !name.starts_with('.')
            && name
                .chars()
                .all(|letter| letter.is_ascii_alphanumeric() || "-.".contains(letter));
        if is_name {
            // If the cache lacks the Workspace, ask the API server. The Workspace may have been created just now, together
            // with the Operation or PlanApproval.
            for client in [&self.context.cached_client, &self.context.client] {
                let api = Api::<Identity<Workspace>>::namespaced(client.clone(), namespace);
                if api.get_opt(name).await?.is_some() {
                    return Ok(None);
                }
            }
        }
        Ok(Some(format!(
            "{} does not exist.",
            ObjectKey::new("Workspace", namespace, name)
        )))
    }

    async fn namespaces(&self) -> kube::Result<Vec<Labels>> {
        let api = Api::<Identity<Namespace>>::all(self.context.client.clone());
        let list = api.list(&ListParams::default()).await?;
        Ok(list.iter().map(|namespace| namespace.labels().clone()).collect())
    }

    /// Whether this installation serves the namespace with these labels.
    fn watches(&self, namespace: &Labels) -> bool {
        let name = namespace.get(NAME_LABEL);
        self.scopes
            .iter()
            .any(|scope| scope.is_none() || scope.as_ref() == name)
    }

    /// Writes the `status` of the object if the findings change it.
    async fn report<K>(
        &self,
        mut object: K,
        status: fn(&mut K) -> &mut Option<ValidationStatus>,
        findings: Findings,
    ) -> kube::Result<()>
    where
        K: Resource<DynamicType = ()> + Serialize,
    {
        let old = status(&mut object).take();
        let new = findings.into_status(old.as_ref(), object.meta().generation, ashlar_clock::now());
        if old.as_ref() == Some(&new) {
            return Ok(());
        }

        *status(&mut object) = Some(new.clone());
        self.write(object, old.as_ref(), &new).await
    }

    /// Stores `object`, which already has its `new` status, and publishes an event if the findings have changed.
    async fn write<K>(
        &self,
        object: K,
        old: Option<&ValidationStatus>,
        new: &ValidationStatus,
    ) -> kube::Result<()>
    where
        K: Resource<DynamicType = ()> + Serialize,
    {
        let reference = object.object_ref(&());
        custom::replace_status(&self.context.client, object).await?;
        if let Some(notice) = notice(old, new) {
            self.context.events.publish_once(reference, notice).await;
        }
        Ok(())
    }
}
