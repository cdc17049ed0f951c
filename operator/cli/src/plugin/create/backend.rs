//! Derives `spec.state.backend`. A setting enters the manifest only if it is known not to be a credential.

use std::collections::BTreeMap;

use anyhow::{bail, ensure};
use serde_json::{Value as Json, json};

use super::{
    checkout::Checkout,
    credentials::embeds_credentials,
    module::{Assignments, RootModule, assignments},
};
use crate::plugin::generated::compact;

/// The arguments of one type of backend.
struct Arguments {
    backend: &'static str,
    /// Together, they locate the state.
    required: &'static [&'static str],
    /// The other arguments that are safe to print, separated by spaces.
    public: &'static str,
    /// Each credential, and the environment variable that can replace it.
    credentials: &'static [(&'static str, &'static str)],
}

const BACKENDS: &[Arguments] = &[
    Arguments {
        backend: "s3",
        required: &["bucket", "key"],
        public: "acl allowed_account_ids assume_role dynamodb_endpoint dynamodb_table encrypt endpoint endpoints \
            forbidden_account_ids force_path_style iam_endpoint kms_key_id max_retries profile region retry_mode \
            role_arn session_name sts_endpoint sts_region workspace_key_prefix",
        credentials: &[
            ("access_key", "AWS_ACCESS_KEY_ID"),
            ("secret_key", "AWS_SECRET_ACCESS_KEY"),
            ("token", "AWS_SESSION_TOKEN"),
            ("sse_customer_key", "AWS_SSE_CUSTOMER_KEY"),
        ],
    },
    Arguments {
        backend: "gcs",
        required: &["bucket"],
        public: "impersonate_service_account impersonate_service_account_delegates kms_encryption_key prefix \
            storage_custom_endpoint universe_domain",
        credentials: &[
            ("credentials", "GOOGLE_BACKEND_CREDENTIALS"),
            ("access_token", "GOOGLE_OAUTH_ACCESS_TOKEN"),
            ("encryption_key", "GOOGLE_ENCRYPTION_KEY"),
        ],
    },
    Arguments {
        backend: "azurerm",
        required: &["storage_account_name", "container_name", "key"],
        public: "client_id endpoint environment metadata_host resource_group_name subscription_id tenant_id \
            timeout_seconds",
        credentials: &[
            ("access_key", "ARM_ACCESS_KEY"),
            ("sas_token", "ARM_SAS_TOKEN"),
            ("client_secret", "ARM_CLIENT_SECRET"),
            ("oidc_token", "ARM_OIDC_TOKEN"),
        ],
    },
    Arguments {
        backend: "http",
        required: &["address"],
        public: "lock_address lock_method retry_max retry_wait_max retry_wait_min unlock_address unlock_method \
            update_method",
        credentials: &[("username", "TF_HTTP_USERNAME"), ("password", "TF_HTTP_PASSWORD")],
    },
    Arguments {
        backend: "kubernetes",
        required: &["secret_suffix"],
        public: "config_context config_context_cluster config_path host labels namespace",
        credentials: &[],
    },
];

/// The operator rejects a `kubernetes` backend that selects a cluster with one of these.
const CLUSTER_ARGUMENTS: [&str; 3] = ["host", "config_context", "config_context_cluster"];

fn arguments(module: &RootModule) -> Option<&'static Arguments> {
    BACKENDS
        .iter()
        .find(|arguments| module.backend.as_deref() == Some(arguments.backend))
}

/// Whether the operator can read a state from the module's backend.
pub(super) fn is_readable(module: &RootModule) -> bool {
    arguments(module).is_some()
}

/// Whether the backend block locates a state without further settings.
pub(super) fn is_complete(module: &RootModule) -> bool {
    arguments(module).is_some_and(|arguments| {
        arguments
            .required
            .iter()
            .all(|name| module.backend_arguments.contains_key(*name))
    })
}

/// Whether a file sets an argument that locates a state in the module's backend.
pub(super) fn selects_state(module: &RootModule, assigned: &Assignments) -> bool {
    arguments(module).is_some_and(|arguments| {
        assigned
            .keys()
            .any(|name| name == "prefix" || arguments.required.contains(&name.as_str()))
    })
}

impl Arguments {
    fn check_public(&self, name: &str, value: &str, position: usize) -> anyhow::Result<()> {
        if let Some((_, variable)) = self.credentials.iter().find(|(argument, _)| *argument == name) {
            bail!(
                "--backend-config: {name} is a credential. Store it in a Secret under the key {variable}, \
             and pass --env-from SECRET."
            );
        }
        ensure!(
            self.required.contains(&name)
                || self.public.split(' ').any(|public| public == name)
                || matches!(value, "true" | "false"),
            "--backend-config number {position} is not a known public setting of the {} backend. Check \
             its name. Pass credentials with --env-from, and other settings in a file.",
            self.backend
        );
        ensure!(
            !embeds_credentials(value),
            "--backend-config: {name} has a URL with a user or a query, or another part that may be a \
             credential. Store the backend's environment variable for it in a Secret, and pass --env-from \
             SECRET."
        );
        Ok(())
    }
}

/// The parts of the Workspace, other than `spec.state`, that a backend depends on.
pub(super) struct Supplied<'a> {
    pub(super) namespace: Option<&'a str>,
    /// The entries of `spec.env`, by name.
    pub(super) env: &'a BTreeMap<String, Json>,
    pub(super) has_provider_config: bool,
}

impl Supplied<'_> {
    /// A provider configuration is not read, so it is assumed to set the variable.
    fn may_set(&self, variable: &str) -> bool {
        self.has_provider_config || self.env.contains_key(variable)
    }
}

/// The partial configuration that completes the backend block.
#[derive(Default)]
pub(super) struct Backend {
    pub(super) files: Vec<String>,
    pub(super) settings: BTreeMap<String, String>,
}

impl Backend {
    pub(super) fn from_options(
        checkout: &Checkout,
        module: &RootModule,
        options: &[String],
    ) -> anyhow::Result<Self> {
        let mut backend = Self::default();
        for (index, option) in options.iter().enumerate() {
            let Some(arguments) = arguments(module) else {
                bail!(
                    "--backend-config needs a committed backend block of the type s3, gcs, azurerm, http or \
             kubernetes."
                );
            };
            if let Some((name, value)) = option.split_once('=') {
                arguments.check_public(name.trim(), value, index + 1)?;
                backend.settings.insert(name.trim().to_owned(), value.to_owned());
            } else {
                let file = checkout.locate("--backend-config", option)?;
                // The last option wins in Terraform, whereas a Workspace's settings override all of its files.
                let overridden = assignments(checkout, [&file])?;
                backend.settings.retain(|name, _| !overridden.contains_key(name));
                backend.files.push(file);
            }
        }
        Ok(backend)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.files.is_empty() && self.settings.is_empty()
    }

    /// The values of the settings that select one state among others.
    pub(super) fn location_settings(&self) -> impl Iterator<Item = &String> {
        let is_location =
            |name: &str| name == "prefix" || BACKENDS.iter().any(|backend| backend.required.contains(&name));
        self.settings
            .iter()
            .filter(move |(name, _)| is_location(name))
            .map(|(_, value)| value)
    }

    /// Returns `spec.state`.
    pub(super) fn state(&self, module: &RootModule, notes: &mut Vec<String>) -> Json {
        if !is_readable(module) {
            notes.push(format!(
                "The operator cannot read the {} backend, so the Workspace starts with an empty state. If \
                 the resources exist, copy their state with `ashlar state push` before you set spec.mode to \
                 Manage.",
                module.backend.as_deref().unwrap_or("local")
            ));
            return Json::Null;
        }
        let backend = compact([
            ("configFiles", json!(self.files)),
            ("config", json!(self.settings)),
        ]);
        json!({"backend": backend})
    }

    /// One line for each thing that the operator still needs to read the state.
    pub(super) fn missing(
        &self,
        checkout: &Checkout,
        module: &RootModule,
        supplied: &Supplied,
    ) -> anyhow::Result<Vec<String>> {
        let Some(arguments) = arguments(module) else {
            return Ok(Vec::new());
        };
        let mut values = module.backend_arguments.clone();
        values.extend(assignments(checkout, &self.files)?);
        for (name, value) in &self.settings {
            values.insert(name.clone(), Some(value.clone()));
        }
        // An empty value removes the argument.
        values.retain(|_, value| value.as_deref() != Some(""));

        let mut missing = arguments.required.to_vec();
        if arguments.backend == "s3"
            && !supplied.may_set("AWS_REGION")
            && !supplied.may_set("AWS_DEFAULT_REGION")
        {
            missing.push("region");
        }
        if supplied.env.contains_key("TF_HTTP_ADDRESS") {
            missing.retain(|name| *name != "address");
        }
        missing.retain(|name| !values.contains_key(*name));
        let mut notes = Vec::new();
        if !missing.is_empty() {
            notes.push(format!(
                "The {} backend lacks these settings: {}. Pass --backend-config, as for `terraform init`.",
                arguments.backend,
                missing.join(", ")
            ));
        }
        match arguments.backend {
            "s3" if values.contains_key("profile") => notes.push(
                "The backend names an AWS profile. Supply its file in spec.credentialFiles, or pass \
                 `--backend-config profile=`."
                    .to_owned(),
            ),
            "http" if !has_http_credentials(&values, supplied) => notes.push(
                "The http backend has no credentials. If its server needs them, pass --env-from with a Secret \
                 of TF_HTTP_USERNAME and TF_HTTP_PASSWORD."
                    .to_owned(),
            ),
            "kubernetes" => {
                notes.extend(namespace_note(&values, supplied));
                notes.extend(cluster_note(&values));
            }
            _ => {}
        }
        Ok(notes)
    }
}

fn has_http_credentials(values: &Assignments, supplied: &Supplied) -> bool {
    let is_set = |name: &str, variable: &str| values.contains_key(name) || supplied.may_set(variable);
    let address = values.get("address").and_then(Option::as_deref);
    (is_set("username", "TF_HTTP_USERNAME") && is_set("password", "TF_HTTP_PASSWORD"))
        || values.contains_key("headers")
        || address.is_some_and(embeds_credentials)
}

fn namespace_note(values: &Assignments, supplied: &Supplied) -> Option<String> {
    let namespace = match (values.get("namespace"), supplied.env.get("KUBE_NAMESPACE")) {
        (Some(argument), _) => argument.as_deref(),
        (None, Some(variable)) => variable["value"].as_str(),
        (None, None) => Some("default"),
    };
    let problem = match namespace.zip(supplied.namespace) {
        Some((backend, workspace)) if backend == workspace => return None,
        Some(_) => "is",
        None => "may be",
    };
    Some(format!(
        "The kubernetes backend {problem} in another namespace than the Workspace, which the operator rejects. \
         Pass --namespace with the backend's namespace, which is `default` unless the backend sets one."
    ))
}

fn cluster_note(values: &Assignments) -> Option<String> {
    let options: Vec<_> = CLUSTER_ARGUMENTS
        .into_iter()
        .filter(|name| values.contains_key(*name))
        .map(|name| format!("--backend-config {name}="))
        .collect();
    (!options.is_empty()).then(|| {
        format!(
            "The kubernetes backend selects a cluster, which the operator rejects. If the state is in the \
             Workspace's cluster, confirm that with `{}`.",
            options.join(" ")
        )
    })
}
