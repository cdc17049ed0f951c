//! Derives the spec whose variables and credentials a preview receives. Pure.

use ashlar_api::{Execution, ExecutionMode, InputKind, PreviewSettings, Source, WorkspaceSpec};
use ashlar_controller_model::inputs::InputError;

use super::{
    execution::{JobMode, JobPolicy},
    objects::input_references,
};

/// What the administrator requires of previews.
#[derive(Clone, Copy, Default)]
pub struct PreviewPolicy {
    pub requires_identity: bool,
    pub requires_jobs: bool,
}

/// The result has no source, module or encryption credentials, so that a preview's account needs no access to them.
pub(crate) fn spec(
    own: &WorkspaceSpec,
    settings: &PreviewSettings,
    (policy, jobs): (PreviewPolicy, &JobPolicy),
    is_fork: bool,
) -> Result<WorkspaceSpec, InputError> {
    let invalid = |message: String| Err(InputError::Invalid(message));
    let subject = match is_fork {
        true => "The preview of a fork",
        false => "In this installation, a preview",
    };
    if (is_fork || policy.requires_identity) && !settings.has_own_identity() {
        return invalid(format!(
            "{subject} needs its own credentials. Set spec.pullRequests.serviceAccountName or configRefs."
        ));
    }
    let needs_job = is_fork || policy.requires_jobs;
    let mode = match settings.execution_mode {
        Some(ExecutionMode::InProcess) if needs_job || jobs.mode == JobMode::Required => {
            return invalid(format!(
                "{subject} needs a Job. Remove spec.pullRequests.executionMode."
            ));
        }
        mode => mode.or(needs_job.then_some(ExecutionMode::Job)),
    };
    if mode == Some(ExecutionMode::Job) && jobs.mode == JobMode::Disabled {
        return invalid(
            "The preview needs a Job, but Jobs are disabled. Ask an administrator to set the chart value jobs.mode.".to_owned(),
        );
    }
    let mut spec = WorkspaceSpec {
        source: Source::default(),
        module_credentials: Vec::new(),
        state: None,
        ..own.clone()
    };
    if mode.is_some() {
        let execution = spec.execution.take().unwrap_or_default();
        spec.execution = Some(Execution { mode, ..execution });
    }
    // A sidecar has the Workspace's credentials, and serves one run at a time.
    let providers = spec.providers.get_or_insert_default();
    providers.sidecars = Some(Vec::new());
    if settings.has_own_identity() {
        if own.service_account_name.is_some() && settings.service_account_name.is_none() {
            return invalid(
                "The Workspace has a ServiceAccount, so also set spec.pullRequests.serviceAccountName."
                    .to_owned(),
            );
        }
        providers.config_refs.clone_from(&settings.config_refs);
        spec.service_account_name
            .clone_from(&settings.service_account_name);
        spec.credential_files.clear();
        spec.env.retain(|variable| variable.name.starts_with("TF_VAR_"));
    }
    let is_replaced = |name: &str| settings.variables.iter().any(|variable| variable.name == name);
    spec.variables.retain(|variable| !is_replaced(&variable.name));
    spec.env
        .retain(|variable| !variable.name.strip_prefix("TF_VAR_").is_some_and(is_replaced));
    // Without a ServiceAccount, no RBAC rule has given these values to the preview.
    if (is_fork || policy.requires_identity) && spec.service_account_name.is_none() {
        let references = input_references(&spec);
        if let Some(secret) = references
            .iter()
            .find(|reference| reference.kind == InputKind::Secret)
        {
            return invalid(format!(
                "{subject} does not receive the Secret in {}. Set spec.pullRequests.serviceAccountName to an account that may read it, or replace the variable in spec.pullRequests.variables.",
                secret.field
            ));
        }
    }
    spec.variables.extend(settings.variables.iter().cloned());
    Ok(spec)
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
            is_fork,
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
