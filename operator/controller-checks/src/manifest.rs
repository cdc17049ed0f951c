//! Builds the Job and the Secret of an attempt. Pure.
//!
//! An *attempt* is one execution of a PlanPolicy rule's check. Its Pod has two containers. The init container exchanges
//! a single-use *ticket* for the plan (see [`crate::transfer`]), and the *tool*, which is the rule's image, then
//! examines it.

use std::time::Duration;

use ashlar_api::Check;
use ashlar_controller_model::{
    gate::check::CheckScope, kubernetes::quantity, reporting::time::spec_duration,
};
use k8s_openapi::{
    ByteString,
    api::{
        batch::v1::Job,
        core::v1::{ResourceRequirements, Secret},
    },
    apimachinery::pkg::api::resource::Quantity,
};
use kube::{Resource, api::ObjectMeta};
use serde_json::{Value, json};

use crate::{settings::Settings, snapshot::Snapshot, transfer::TICKET_KEY};

pub(crate) const FETCH_CONTAINER: &str = "fetch";
pub(crate) const TOOL_CONTAINER: &str = "check";
/// The label on every object of an attempt. Its value identifies the *scope*: the Workspace or preview whose plan is
/// checked.
pub(crate) const SCOPE_LABEL: &str = "ashlar.dev/check-scope";
const WORKSPACE_ANNOTATION: &str = "ashlar.dev/check-workspace";
const RULE_ANNOTATION: &str = "ashlar.dev/check-rule";
const DEFAULT_TIMEOUT_SECONDS: u64 = 300;
const MIN_TIMEOUT_SECONDS: u64 = 1;
/// The UID and GID of both containers.
const USER: u32 = 65532;
/// How much longer than the check's timeout a Job may run. The operator can then read the output of a check that has timed
/// out, before Kubernetes deletes the Pod.
const DEADLINE_MARGIN_SECONDS: u64 = 10;
/// How long a finished Job remains if no replica collects its result. This is generous, because a long plan of the
/// Workspace can delay the collection.
const TTL_SECONDS: u32 = 6 * 3600;
const RESOURCE_DEFAULTS: [ResourceDefault; 3] = [
    ResourceDefault {
        name: "cpu",
        request: "100m",
        limit: "2",
    },
    ResourceDefault {
        name: "memory",
        request: "256Mi",
        limit: "2Gi",
    },
    ResourceDefault {
        name: "ephemeral-storage",
        request: "128Mi",
        limit: "2Gi",
    },
];

struct ResourceDefault {
    name: &'static str,
    request: &'static str,
    limit: &'static str,
}

/// One execution of a check.
pub(crate) struct Attempt<'a> {
    /// The name of the Job and of the Secret.
    pub(crate) name: &'a str,
    pub(crate) scope: &'a CheckScope,
    pub(crate) scope_id: &'a str,
    /// The digest of the plan.
    pub(crate) digest: &'a str,
    pub(crate) rule: &'a str,
    pub(crate) check: &'a Check,
    /// The contents of the files and environment variables that the tool receives.
    pub(crate) snapshot: &'a Snapshot,
}

pub(crate) fn timeout(check: &Check) -> Duration {
    spec_duration(
        check.timeout.as_deref().unwrap_or_default(),
        DEFAULT_TIMEOUT_SECONDS,
        MIN_TIMEOUT_SECONDS,
    )
}

/// The namespace and name of the Workspace that a Job or Pod checks.
pub(crate) fn workspace_of(object: &ObjectMeta) -> Option<(String, String)> {
    let (namespace, name) = object
        .annotations
        .as_ref()?
        .get(WORKSPACE_ANNOTATION)?
        .split_once('/')?;
    Some((namespace.to_owned(), name.to_owned()))
}

pub(crate) fn job(attempt: &Attempt<'_>, settings: &Settings) -> serde_json::Result<Job> {
    let workspace = &attempt.scope.workspace;
    let labels = json!({
        "app.kubernetes.io/managed-by": "ashlar",
        "app.kubernetes.io/component": "check",
        SCOPE_LABEL: attempt.scope_id,
    });
    let annotations = json!({
        WORKSPACE_ANNOTATION: format!("{}/{}", workspace.namespace, workspace.name),
        RULE_ANNOTATION: attempt.rule,
    });

    serde_json::from_value(json!({
        "metadata": {"name": attempt.name, "labels": labels, "annotations": annotations},
        "spec": {
            // A ticket is valid once, so only the operator can repeat a check.
            "backoffLimit": 0,
            "activeDeadlineSeconds": timeout(attempt.check).as_secs() + DEADLINE_MARGIN_SECONDS,
            "ttlSecondsAfterFinished": TTL_SECONDS,
            "template": {"metadata": {"labels": labels, "annotations": annotations}, "spec": pod(attempt, settings)},
        },
    }))
}

/// The ticket, files and variables of an attempt. Its Pod cannot start without them.
pub(crate) fn secret(job: &Job, snapshot: &Snapshot, ticket: Vec<u8>) -> Secret {
    let entries = snapshot.files().chain(snapshot.variables());
    let entries = entries.map(|entry| (entry.key, ByteString(entry.value.to_vec())));
    Secret {
        metadata: ObjectMeta {
            name: job.metadata.name.clone(),
            labels: job.metadata.labels.clone(),
            owner_references: job.owner_ref(&()).map(|owner| vec![owner]),
            ..ObjectMeta::default()
        },
        immutable: Some(true),
        data: Some(
            entries
                .chain([(TICKET_KEY.to_owned(), ByteString(ticket))])
                .collect(),
        ),
        ..Secret::default()
    }
}

fn pod(attempt: &Attempt<'_>, settings: &Settings) -> Value {
    let mut volumes = vec![
        json!({"name": "ticket", "secret": {"secretName": attempt.name, "items": [{"key": TICKET_KEY, "path": "ticket"}]}}),
        json!({"name": "plan", "emptyDir": {}}),
        json!({"name": "tmp", "emptyDir": {}}),
    ];
    let mut mounts = vec![
        json!({"name": "plan", "mountPath": "/ashlar/plan.json", "subPath": "plan.json", "readOnly": true}),
        json!({"name": "tmp", "mountPath": "/tmp"}),
    ];

    let files = attempt.snapshot.files();
    let items: Vec<_> = files
        .map(|file| json!({"key": file.key, "path": format!("files/{}", file.name)}))
        .collect();
    // Add the volume only if there are files. With an empty list of items, it would contain every key,
    // including the ticket.
    if !items.is_empty() {
        volumes.push(json!({"name": "files", "secret": {"secretName": attempt.name, "items": items}}));
        // The root of a Secret volume has symbolic links to a hidden copy of the files, so a tool would load each file
        // twice. Mounting a subdirectory avoids that.
        mounts.push(
            json!({"name": "files", "mountPath": "/ashlar/files", "subPath": "files", "readOnly": true}),
        );
    }

    let tool = json!({
        "name": TOOL_CONTAINER,
        "image": attempt.check.image,
        "command": attempt.check.command,
        "workingDir": "/tmp",
        "env": variables(attempt),
        "volumeMounts": mounts,
    });

    json!({
        "restartPolicy": "Never",
        "automountServiceAccountToken": false,
        "enableServiceLinks": false,
        "terminationGracePeriodSeconds": 1,
        "securityContext": {
            "runAsNonRoot": true, "runAsUser": USER, "runAsGroup": USER, "seccompProfile": {"type": "RuntimeDefault"},
        },
        "imagePullSecrets": settings.pod.image_pull_secrets,
        "nodeSelector": settings.pod.node_selector,
        "tolerations": settings.pod.tolerations,
        "initContainers": [restrict(fetch_container(settings), settings)],
        "containers": [restrict(tool, settings)],
        "volumes": volumes,
    })
}

fn fetch_container(settings: &Settings) -> Value {
    json!({
        "name": FETCH_CONTAINER,
        "image": settings.image,
        "imagePullPolicy": settings.pod.image_pull_policy,
        // In this image, `/ashlar` is the binary.
        "args": ["fetch-plan", "--ticket", "/ashlar-ticket/ticket", "--output", "/ashlar-plan/plan.json"],
        "terminationMessagePolicy": "FallbackToLogsOnError",
        "volumeMounts": [
            {"name": "ticket", "mountPath": "/ashlar-ticket", "readOnly": true},
            {"name": "plan", "mountPath": "/ashlar-plan"},
        ],
    })
}

/// The environment of the tool. Each value is a reference to the attempt's Secret.
///
/// As with `envFrom`, the kubelet expands `$(NAME)` in the command, but not in these values.
fn variables(attempt: &Attempt<'_>) -> Vec<Value> {
    let mut variables = Vec::new();
    for variable in attempt.snapshot.variables() {
        let source = json!({"secretKeyRef": {"name": attempt.name, "key": variable.key}});
        variables.push(json!({"name": variable.name, "valueFrom": source}));
    }

    if variables.iter().all(|variable| variable["name"] != "HOME") {
        variables.push(json!({"name": "HOME", "value": "/tmp"}));
    }
    variables
}

/// Adds the resource limits and the security context to a container.
fn restrict(mut container: Value, settings: &Settings) -> Value {
    container["resources"] = json!(with_defaults(settings.pod.resources.clone()));
    container["securityContext"] = json!({
        "allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true, "capabilities": {"drop": ["ALL"]},
    });
    container
}

/// Adds the missing requests and limits. A request must not exceed its limit, so a default request is lowered to a
/// configured limit, and a default limit is raised to a configured request.
fn with_defaults(mut resources: ResourceRequirements) -> ResourceRequirements {
    let requests = resources.requests.get_or_insert_default();
    let limits = resources.limits.get_or_insert_default();

    for ResourceDefault { name, request, limit } in RESOURCE_DEFAULTS {
        let has_request = requests.contains_key(name);
        let has_limit = limits.contains_key(name);
        let request = requests
            .entry(name.to_owned())
            .or_insert(Quantity(request.to_owned()));
        let limit = limits
            .entry(name.to_owned())
            .or_insert(Quantity(limit.to_owned()));

        let exceeds = quantity::parse(&request.0) > quantity::parse(&limit.0);
        if exceeds && !has_request {
            *request = limit.clone();
        } else if exceeds && !has_limit {
            *limit = request.clone();
        }
    }
    resources
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn default_resources_fit_the_configured_ones() {
        let configured = json!({"requests": {"memory": "8Gi"}, "limits": {"cpu": "50m"}});
        assert_eq!(
            json!(with_defaults(serde_json::from_value(configured).unwrap())),
            json!({
                "requests": {"cpu": "50m", "memory": "8Gi", "ephemeral-storage": "128Mi"},
                "limits": {"cpu": "50m", "memory": "8Gi", "ephemeral-storage": "2Gi"},
            })
        );
    }
}
