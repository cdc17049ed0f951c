//! Builds a Job from the administrator's Pod template and a Workspace's execution settings. Pure.

use std::collections::BTreeMap;

use ashlar_api::{Execution, ServiceAccountToken};
use ashlar_controller_model::{
    run::{
        job::{STORAGE_ACCOUNT, key, token_file, variable},
        request::RunRequest,
    },
    settings::{credentials::FileContent, inputs::RunInputs},
};
use k8s_openapi::{
    ByteString,
    api::{
        batch::v1::Job,
        core::v1::{LimitRange, PodTemplateSpec},
    },
    apimachinery::pkg::apis::meta::v1::OwnerReference,
};
use serde_json::{Value, json};

use super::resources;

pub(super) const CONTAINER: &str = "ashlar";
const TOKEN_DIRECTORY: &str = "/var/run/secrets/ashlar.dev";
/// How long the finished Job of a PlanRequest remains, so that the operator can read why it failed.
const FINISHED_JOB_SECONDS: i64 = 60;

/// What the operator passes on to every Job.
pub struct JobSettings {
    /// The administrator's Pod template. Its first container executes the run.
    pub template: PodTemplateSpec,
    /// The `cluster` entry of a kubeconfig.
    pub cluster: Value,
    pub env: Vec<Setting>,
    /// Files by mount path and name.
    pub files: BTreeMap<&'static str, BTreeMap<String, Vec<u8>>>,
}

/// An environment variable of the Job.
pub struct Setting {
    pub name: &'static str,
    pub value: String,
    /// Whether the value must stay out of the Pod's spec.
    pub is_secret: bool,
}

impl JobSettings {
    /// The entries of the Job's Secret that hold the secret variables and the files.
    pub(super) fn secret_entries(&self) -> impl Iterator<Item = (String, ByteString)> {
        let variables = self.env.iter().filter(|setting| setting.is_secret);
        let variables =
            variables.map(|setting| (setting.name.to_owned(), setting.value.clone().into_bytes()));
        let files = self.files.values().enumerate().flat_map(|(index, files)| {
            files
                .iter()
                .map(move |(name, bytes)| (file_key(index, name), bytes.clone()))
        });
        variables
            .chain(files)
            .map(|(key, bytes)| (key, ByteString(bytes)))
    }
}

fn file_key(directory: usize, name: &str) -> String {
    format!("file-{directory}-{name}")
}

/// The name, label and owner of a Job.
#[derive(Default)]
pub(super) struct JobIdentity {
    pub(super) name: String,
    /// The label that relates the Job and its Pod to a Workspace, or to the runs of a reusable Job.
    pub(super) label: (&'static str, String),
    /// The Secret that owns the Job.
    pub(super) secret: OwnerReference,
}

/// A Job that can execute `request`.
pub(super) fn job(
    settings: &JobSettings,
    request: &RunRequest,
    execution: &Execution,
    identity: &JobIdentity,
    limit_ranges: &[LimitRange],
) -> serde_json::Result<Job> {
    let JobIdentity {
        name,
        label: (label, value),
        secret,
    } = identity;
    let labels = json!({"app.kubernetes.io/managed-by": "ashlar", *label: value});
    let mut template = json!(settings.template);
    template["metadata"]["labels"][*label] = json!(value);

    let pod = &mut template["spec"];
    pod["restartPolicy"] = json!("Never");
    let account = match request.apply_identity() {
        Some(identity) => Some(&*identity.account),
        None => request.settings.service_account.as_deref(),
    };
    pod["serviceAccountName"] = json!(account.unwrap_or(STORAGE_ACCOUNT));
    pod["automountServiceAccountToken"] = json!(false);
    // Kubernetes would otherwise set environment variables for each Service of the namespace, and a Service with a
    // suitable name could set one of Ashlar's flags.
    pod["enableServiceLinks"] = json!(false);

    let volume_limits = volume_limits(pod);
    let container = &mut pod["containers"][0];
    let requested = execution.resources.as_ref();
    container["resources"] = resources::select(&container["resources"], requested, limit_ranges);
    configure_container(container, settings, execution, secret);
    append(&mut container["env"], [volume_limits]);

    schedule(pod, execution);
    if account.is_some() {
        let volume = json!({"name": "ashlar-tokens", "projected": {"sources": token_sources(request)}});
        mount(pod, TOKEN_DIRECTORY, volume);
    }
    mount_files(pod, settings, secret);

    // Only the operator repeats a run, after it has evaluated the gate again.
    let mut spec = json!({"backoffLimit": 0, "template": template});
    let preview = request.info.preview.as_ref();
    if let Some(expiry) = preview.and_then(|preview| preview.submission_expires_at) {
        // Kubernetes then stops and deletes the Job before its PlanRequest expires, even if the operator is gone.
        let remaining = expiry.duration_since(request.info.id.requested_at).as_secs();
        spec["activeDeadlineSeconds"] = json!((remaining - 2 * FINISHED_JOB_SECONDS).max(1));
        spec["ttlSecondsAfterFinished"] = json!(FINISHED_JOB_SECONDS);
    }

    serde_json::from_value(json!({
        "metadata": {"name": name, "labels": labels, "ownerReferences": [secret]},
        "spec": spec,
    }))
}

/// The environment variable with the size limits of the Pod's volumes, which the downward API does not provide.
fn volume_limits(pod: &Value) -> Value {
    let volumes = pod["volumes"].as_array().into_iter().flatten();
    let limits: BTreeMap<_, _> = volumes
        .filter_map(|volume| {
            Some((
                volume["name"].as_str()?,
                volume["emptyDir"]["sizeLimit"].as_str()?,
            ))
        })
        .collect();
    json!({"name": variable::VOLUME_LIMITS, "value": json!(limits).to_string()})
}

/// Mounts each directory of `settings.files` from the Job's Secret.
fn mount_files(pod: &mut Value, settings: &JobSettings, secret: &OwnerReference) {
    for (index, (path, files)) in settings.files.iter().enumerate() {
        let items: Vec<_> = files
            .keys()
            .map(|name| json!({"key": file_key(index, name), "path": name}))
            .collect();
        let name = format!("ashlar-files-{index}");
        let volume = json!({"name": name, "secret": {"secretName": secret.name, "items": items}});
        mount(pod, path, volume);
    }
}

/// Sets the container's command, image and environment. The template's variables take precedence over the operator's.
fn configure_container(
    container: &mut Value,
    settings: &JobSettings,
    execution: &Execution,
    secret: &OwnerReference,
) {
    container["name"] = json!(CONTAINER);
    container["args"] = json!(["job"]);
    if let Some(image) = &execution.image {
        container["image"] = json!(image);
    }

    let literal = |name: &str, value: &str| json!({"name": name, "value": value});
    let reference = |name: &str, key: &str| {
        let selector = json!({"name": secret.name, "key": key});
        json!({"name": name, "valueFrom": {"secretKeyRef": selector}})
    };

    let in_template = container["env"].as_array().cloned().unwrap_or_default();
    let is_overridden = |name: &str| in_template.iter().any(|variable| variable["name"] == name);
    let inherited = settings.env.iter().filter(|setting| !is_overridden(setting.name));
    let inherited = inherited.map(|setting| {
        if setting.is_secret {
            reference(setting.name, setting.name)
        } else {
            literal(setting.name, &setting.value)
        }
    });
    let connection = [
        reference(variable::KUBECONFIG, key::KUBECONFIG),
        literal(variable::SECRET, &secret.name),
        literal(variable::SECRET_UID, &secret.uid),
        literal(variable::TOKENS, TOKEN_DIRECTORY),
        // This includes the default of a LimitRange. Without any limit, it is the node's allocatable storage.
        json!({"name": variable::STORAGE_LIMIT, "valueFrom": {"resourceFieldRef": {"resource": "limits.ephemeral-storage"}}}),
    ];
    append(&mut container["env"], inherited.chain(connection));
}

/// Adds the Workspace's scheduling settings. They cannot override the administrator's node selector.
fn schedule(pod: &mut Value, execution: &Execution) {
    for (label, value) in &execution.node_selector {
        if pod["nodeSelector"][label].is_null() {
            pod["nodeSelector"][label] = json!(value);
        }
    }
    let tolerations = execution.tolerations.iter().map(|toleration| json!(toleration));
    append(&mut pod["tolerations"], tolerations);
    if let Some(class) = &execution.priority_class_name {
        pod["priorityClassName"] = json!(class);
    }
}

/// The tokens for the credential files in `inputs`, and a default token for the run's own API requests, by file name.
pub(super) fn tokens(inputs: Option<&RunInputs>) -> BTreeMap<String, ServiceAccountToken> {
    let files = inputs.into_iter().flat_map(|inputs| inputs.all_files());
    let requested = files.filter_map(|file| match &file.content {
        FileContent::Token { settings, .. } => Some(settings.clone()),
        _ => None,
    });

    requested
        .chain([ServiceAccountToken::default()])
        .map(|token| (token_file(&token), token))
        .collect()
}

/// The tokens of the Pod's ServiceAccount to project.
fn token_sources(request: &RunRequest) -> Vec<Value> {
    let tokens = match (request.apply_identity(), request.inputs()) {
        (Some(identity), Some(ordinary)) => tokens(Some(&identity.merge(ordinary))),
        (_, inputs) => tokens(inputs),
    };

    let source = |(path, token): (String, ServiceAccountToken)| {
        json!({
            "serviceAccountToken": {
                "path": path,
                "audience": token.audience,
                "expirationSeconds": token.expiration_seconds,
            }
        })
    };
    tokens.into_iter().map(source).collect()
}

fn mount(pod: &mut Value, path: &str, volume: Value) {
    let mount = json!({"name": volume["name"], "mountPath": path, "readOnly": true});
    append(&mut pod["volumes"], [volume]);
    append(&mut pod["containers"][0]["volumeMounts"], [mount]);
}

fn append(list: &mut Value, items: impl IntoIterator<Item = Value>) {
    let existing = list.as_array().cloned().unwrap_or_default();
    *list = existing.into_iter().chain(items).collect();
}
