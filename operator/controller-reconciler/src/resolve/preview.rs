//! Derives the spec whose variables and credentials a preview receives. Pure.

use ashlar_api::{Execution, ExecutionMode, InputKind, PreviewSettings, Source, WorkspaceSpec};
use ashlar_controller_model::settings::inputs::InputError;

use super::{
    execution::{JobMode, JobPolicy},
    objects::input_references,
};
use crate::cluster::inputs::service_accounts::ServiceAccounts;

/// What the administrator requires of previews.
#[derive(Clone, Copy, Default)]
pub struct PreviewPolicy {
    /// Whether every preview needs credentials other than the Workspace's. The preview of a fork always does.
    pub requires_identity: bool,
    /// Whether every preview must run as a Job. The preview of a fork always must.
    pub requires_jobs: bool,
}

/// Who has chosen the code of a preview.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Author {
    /// A user who can push a branch, or edit the Workspace.
    Trusted,
    Fork,
    /// A user who may submit a plan, but not edit the Workspace.
    Submitter,
}

/// Derives the spec for a preview from the Workspace's `own` spec and its `spec.pullRequests`. Fails if the preview
/// would break the installation's policy.
///
/// The result has no source, module or encryption credentials, so that a preview's account needs no access to them. It
/// has no apply identity either.
pub(crate) fn spec(
    own: &WorkspaceSpec,
    settings: &PreviewSettings,
    (policy, jobs): (PreviewPolicy, &JobPolicy),
    author: Author,
) -> Result<WorkspaceSpec, InputError> {
    let subject = match author {
        Author::Trusted => "In this installation, a preview",
        Author::Fork => "The preview of a fork",
        Author::Submitter => "The plan of a user who cannot edit the Workspace",
    };
    let needs_identity = author != Author::Trusted || policy.requires_identity;
    if needs_identity && !settings.has_own_identity() {
        return Err(InputError::Invalid(format!(
            "{subject} needs its own credentials. Set spec.pullRequests.serviceAccountName or configRefs."
        )));
    }

    let needs_job = author != Author::Trusted || policy.requires_jobs;
    let mode = match settings.execution_mode {
        Some(ExecutionMode::InProcess) if needs_job || jobs.mode == JobMode::Required => {
            return Err(InputError::Invalid(format!(
                "{subject} needs a Job. Remove spec.pullRequests.executionMode."
            )));
        }
        None if needs_job => Some(ExecutionMode::Job),
        mode => mode,
    };
    if mode == Some(ExecutionMode::Job) && jobs.mode == JobMode::Disabled {
        return Err(InputError::Invalid(
                "The preview needs a Job, but Jobs are disabled. Ask an administrator to set the chart value jobs.mode.".to_owned(),
));
    }

    let mut spec = WorkspaceSpec {
        source: Source::default(),
        module_credentials: Vec::new(),
        state: None,
        apply_identity: None,
        ..own.clone()
    };
    if mode.is_some() {
        let execution = spec.execution.take().unwrap_or_default();
        spec.execution = Some(Execution { mode, ..execution });
    }
    // A preview uses no sidecars, because a sidecar has the Workspace's credentials and serves one run at a time.
    spec.providers.get_or_insert_default().sidecars = Some(Vec::new());
    if settings.has_own_identity() {
        replace_identity(&mut spec, settings)?;
    }

    remove_replaced_variables(&mut spec, settings);
    // With a ServiceAccount, RBAC decides which Secrets the preview can read. Without one, the operator would read them
    // with its own permissions, so they are rejected.
    if needs_identity && spec.service_account_name.is_none() {
        reject_secrets(&spec, subject)?;
    }
    spec.variables.extend(settings.variables.iter().cloned());
    Ok(spec)
}

/// Fails if the installation does not allow the ServiceAccount for previews.
pub(crate) fn check_account(
    settings: &PreviewSettings,
    accounts: &ServiceAccounts,
    namespace: &str,
) -> Result<(), InputError> {
    let field = "spec.pullRequests.serviceAccountName";
    let account = settings.service_account_name.as_deref();
    match account.and_then(|_| accounts.rejection(field, namespace, account)) {
        Some(problem) => Err(InputError::Invalid(problem)),
        None => Ok(()),
    }
}

/// Replaces the Workspace's credentials with those for previews. Of the environment, only Terraform variables remain.
fn replace_identity(spec: &mut WorkspaceSpec, settings: &PreviewSettings) -> Result<(), InputError> {
    if spec.service_account_name.is_some() && settings.service_account_name.is_none() {
        return Err(InputError::Invalid(
            "The Workspace has a ServiceAccount, so also set spec.pullRequests.serviceAccountName."
                .to_owned(),
        ));
    }

    let providers = spec.providers.get_or_insert_default();
    providers.config_refs.clone_from(&settings.config_refs);
    spec.service_account_name
        .clone_from(&settings.service_account_name);
    spec.credential_files.clear();
    spec.env.retain(|variable| variable.name.starts_with("TF_VAR_"));
    Ok(())
}

fn remove_replaced_variables(spec: &mut WorkspaceSpec, settings: &PreviewSettings) {
    let is_replaced = |name: &str| settings.variables.iter().any(|variable| variable.name == name);
    spec.variables.retain(|variable| !is_replaced(&variable.name));
    spec.env
        .retain(|variable| !variable.name.strip_prefix("TF_VAR_").is_some_and(is_replaced));
}

/// Fails if an input of the spec comes from a Secret. `subject` begins the message.
fn reject_secrets(spec: &WorkspaceSpec, subject: &str) -> Result<(), InputError> {
    let references = input_references(spec);
    let Some(secret) = references
        .iter()
        .find(|reference| reference.kind == InputKind::Secret)
    else {
        return Ok(());
    };

    Err(InputError::Invalid(format!(
        "{subject} does not receive the Secret in {}. Set spec.pullRequests.serviceAccountName to an account that may read it, or replace the variable in spec.pullRequests.variables.",
        secret.field
    )))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn derive(settings: Value, policy: PreviewPolicy, mode: JobMode, is_fork: bool) -> Result<Value, String> {
        let secret = json!({"secretKeyRef": {"name": "production", "key": "key"}});
        let mut own = json!({
            "source": {"git": {"url": "https://git.test/a", "secretRef": {"name": "host"}}},
            "serviceAccountName": "production",
            "env": [{"name": "KEY", "valueFrom": secret}, {"name": "TF_VAR_token", "valueFrom": secret}, {"name": "TF_VAR_size", "value": "1"}],
            "credentialFiles": [{"name": "file", "valueFrom": secret}],
            "providers": {"configRefs": [{"name": "production"}]},
            "pullRequests": settings,
        });
        own["pullRequests"]["repositoryRef"] = json!({"name": "infra"});
        let own: WorkspaceSpec = serde_json::from_value(own).unwrap();
        let jobs = JobPolicy {
            mode,
            ..JobPolicy::default()
        };
        let derived = spec(
            &own,
            own.pull_requests.as_ref().unwrap(),
            (policy, &jobs),
            if is_fork { Author::Fork } else { Author::Trusted },
        );
        derived.map(|spec| json!(spec)).map_err(|error| error.to_string())
    }

    #[test]
    fn an_identity_replaces_every_credential() {
        let settings =
            json!({"serviceAccountName": "planner", "variables": [{"name": "token", "value": "none"}]});
        let derived = derive(settings, PreviewPolicy::default(), JobMode::Disabled, false).unwrap();
        let text = derived.to_string();
        assert!(!text.contains("production") && !text.contains("host"), "{text}");
        assert_eq!(derived["env"], json!([{"name": "TF_VAR_size", "value": "1"}]));
        let inherited = derive(json!({}), PreviewPolicy::default(), JobMode::Disabled, false).unwrap();
        assert_eq!(inherited["serviceAccountName"], "production");
    }

    #[test]
    fn forks_and_the_administrator_can_require_an_identity_and_a_job() {
        let policy = |requires_identity, requires_jobs| PreviewPolicy {
            requires_identity,
            requires_jobs,
        };
        let (own, lenient) = (json!({"serviceAccountName": "planner"}), policy(false, false));
        let in_process = json!({"executionMode": "InProcess"});
        for (settings, policy, mode, is_fork, expected) in [
            (json!({}), lenient, JobMode::Optional, true, "own credentials"),
            (
                json!({}),
                policy(true, false),
                JobMode::Optional,
                false,
                "own credentials",
            ),
            (own.clone(), lenient, JobMode::Disabled, true, "Jobs are disabled"),
            (own.clone(), lenient, JobMode::Optional, true, "\"Job\""),
            (
                json!({}),
                policy(false, true),
                JobMode::Optional,
                false,
                "\"Job\"",
            ),
            (
                in_process,
                policy(false, true),
                JobMode::Optional,
                false,
                "needs a Job",
            ),
            (
                json!({"configRefs": [{"name": "a"}]}),
                lenient,
                JobMode::Optional,
                false,
                "also set",
            ),
            (own, lenient, JobMode::Optional, false, "null"),
        ] {
            let found = derive(settings.clone(), policy, mode, is_fork);
            let found = found.map_or_else(|error| error, |spec| spec["execution"]["mode"].to_string());
            assert!(found.contains(expected), "{settings}: {found}");
        }
    }
}
