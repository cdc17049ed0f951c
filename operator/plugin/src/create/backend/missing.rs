//! Lists what the operator still needs to read a state from its backend.
//!
//! `create` prints these notes with the Workspace. `values` always has the backend's arguments, after its block, files
//! and settings are merged. A setting also counts as present if [`Supplied`] shows that an environment variable may
//! provide it.

use super::{
    arguments::{Arguments, MISSING, arguments},
    hcp,
    supplied::Supplied,
};
use crate::create::{credentials::embeds_credentials, module::RootModule, note::Note, values::Assignments};

/// The operator rejects a `kubernetes` backend that selects a cluster with one of these.
const CLUSTER_ARGUMENTS: [&str; 3] = ["host", "config_context", "config_context_cluster"];

impl Supplied<'_> {
    /// One line for each thing that the operator still needs to read the state.
    pub(in crate::create) fn missing(&self, module: &RootModule, values: &Assignments) -> Vec<Note> {
        let Some(arguments) = arguments(module) else {
            return Vec::new();
        };

        let mut notes = Vec::new();
        let settings = self.missing_settings(arguments, values).join(", ");
        if !settings.is_empty() {
            let text = format!(
                "The {} backend lacks these settings: {settings}. Pass --backend-config, as for `terraform init`.",
                arguments.backend
            );
            notes.push(Note::need(format!("backend settings: {settings}"), text));
        }

        match arguments.backend {
            "s3" if values.contains_key("profile") => {
                let text = "The backend names an AWS profile. Supply its file in spec.credentialFiles, or pass \
                    `--backend-config profile=`.";
                notes.push(Note::need("credentials: AWS profile", text));
            }
            "http" if !has_http_credentials(values, self) => {
                let text = "The http backend has no credentials. If its server needs them, pass --env-from with a Secret \
                    of TF_HTTP_USERNAME and TF_HTTP_PASSWORD.";
                notes.push(Note::need("credentials: http backend", text));
            }
            "kubernetes" => {
                notes.extend(namespace_note(values, self).map(|text| Note::need("--namespace", text)));
                notes.extend(cluster_note(values).map(|text| Note::need("confirm the cluster", text)));
            }
            "cloud" | "remote" => notes.extend(hcp::missing(module, values, self)),
            _ => {}
        }
        notes
    }

    /// The required settings that neither `values` nor the environment has. Also lists the settings whose value was
    /// replaced with [`MISSING`] because it may be secret.
    fn missing_settings<'a>(&self, arguments: &Arguments, values: &'a Assignments) -> Vec<&'a str> {
        let mut missing = arguments.required.to_vec();
        if arguments.backend == "s3" && !self.may_set("AWS_REGION") && !self.may_set("AWS_DEFAULT_REGION") {
            missing.push("region");
        }
        if self.env.contains_key("TF_HTTP_ADDRESS") {
            missing.retain(|name| *name != "address");
        }
        if arguments.backend == "cloud" && self.env.contains_key("TF_CLOUD_ORGANIZATION") {
            missing.retain(|name| *name != "organization");
        }
        missing.retain(|name| !values.contains_key(*name));

        let withheld = values
            .iter()
            .filter(|(_, value)| value.as_deref() == Some(MISSING));
        missing.extend(withheld.map(|(name, _)| name.as_str()));
        missing
    }
}

fn has_http_credentials(values: &Assignments, supplied: &Supplied) -> bool {
    let is_set = |name: &str, variable: &str| values.contains_key(name) || supplied.may_set(variable);
    let address = values.get("address").and_then(Option::as_deref);
    (is_set("username", "TF_HTTP_USERNAME") && is_set("password", "TF_HTTP_PASSWORD"))
        || values.contains_key("headers")
        || address.is_some_and(embeds_credentials)
}

/// A warning, unless the `kubernetes` backend is known to use the Workspace's namespace.
fn namespace_note(values: &Assignments, supplied: &Supplied) -> Option<String> {
    let namespace = match (values.get("namespace"), supplied.env.get("KUBE_NAMESPACE")) {
        (Some(argument), _) => argument.as_deref(),
        (None, Some(variable)) => variable["value"].as_str(),
        (None, None) => Some("default"),
    };

    let problem = match (namespace, supplied.namespace) {
        (Some(backend), Some(workspace)) if backend == workspace => return None,
        (Some(_), Some(_)) => "is",
        _ => "may be",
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
