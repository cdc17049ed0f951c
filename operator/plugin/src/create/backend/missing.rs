//! Lists what the operator still needs to read a state from its backend.
//!
//! `create` prints these notes with the Workspace. `values` always has the backend's arguments, after its block, files
//! and settings are merged. A setting also counts as present if [`Supplied`] shows that an environment variable may
//! provide it.

use std::rc::Rc;

use super::{
    arguments::{Arguments, MISSING, arguments},
    hcp,
    supplied::Supplied,
};
use crate::create::{
    answer::{Answer, asked, variable},
    credentials::embeds_credentials,
    evidence::{Basis, Choice},
    note::Note,
    stack::Stack,
    survey::Script,
    values::{Assignments, text},
};

/// The arguments that name a file on the machine that runs Terraform.
const FILE_ARGUMENTS: [&str; 6] = [
    "client_certificate_path",
    "credentials",
    "custom_ca_bundle",
    "shared_config_files",
    "shared_credentials_file",
    "shared_credentials_files",
];
/// The operator rejects a `kubernetes` backend that selects a cluster with one of these.
const CLUSTER_ARGUMENTS: [&str; 3] = ["host", "config_context", "config_context_cluster"];

impl Supplied<'_> {
    /// One line for each thing that the operator still needs to read the state.
    pub(in crate::create) fn missing(
        &self,
        stack: &Stack,
        values: &Assignments,
        earlier: &[Note],
    ) -> Vec<Note> {
        let module = &stack.module;
        let Some(arguments) = arguments(module.backend.as_deref()) else {
            return Vec::from_iter(generated_by_script(stack));
        };

        let mut notes = Vec::new();
        let is_open = earlier.iter().any(|note| note.is_about(Choice::Backend));
        let missing = self.missing_settings(arguments, values);
        if !missing.is_empty() {
            let settings = missing.join(", ");
            let text = format!(
                "The {} backend lacks these settings: {settings}. Pass --backend-config, as for `terraform init`.",
                arguments.backend
            );
            let mut note = Note::need(format!("backend settings: {settings}"), text)
                .opens(Choice::Backend, "settings are missing");
            // A file that the user has yet to choose may supply them.
            if !is_open {
                note.answers.extend(missing.iter().map(|name| ask_for(name)));
            }
            notes.push(note);
        }
        let scripted = set_by_script(stack, arguments, &missing);
        notes.extend(
            scripted.or_else(|| supplied_by_script(stack).filter(|_| missing.is_empty() && !is_open)),
        );
        notes.extend(files_note(values));

        match arguments.backend {
            "s3" if values.contains_key("profile") => {
                let text = "The backend names an AWS profile. Supply its file in spec.credentialFiles, or pass \
                    `--backend-config profile=`.";
                notes.push(
                    Note::need("credentials: AWS profile", text)
                        .answered_by(Answer::Harmless("--backend-config profile=".to_owned())),
                );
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

fn ask_for(name: &str) -> Answer {
    Answer::Selection(asked(
        "--backend-config",
        &format!("{name}="),
        &variable(&["backend", name]),
    ))
}

/// A note if a script overrides a part of the state's location, so that the module's own value may select another state.
fn set_by_script(stack: &Stack, arguments: &Arguments, missing: &[&str]) -> Option<Note> {
    let environment = &stack.environment;
    let is_declared = environment
        .evidence
        .get(&Choice::Backend)
        .is_some_and(|evidence| evidence.basis == Basis::Declared);
    if is_declared {
        return None;
    }

    let is_open = |name: &&String| {
        arguments.locates(name)
            && !missing.contains(&name.as_str())
            && !environment.backend.settings.contains_key(*name)
    };
    // A script that passes settings for some module says little about one whose own files are complete.
    let scripts = stack
        .scripts
        .iter()
        .filter(|script| !script.is_document && environment.backend.files.is_empty());
    let (script, names) = scripts
        .map(|script| {
            (
                script,
                Vec::from_iter(script.backend_settings.iter().filter(is_open).map(String::as_str)),
            )
        })
        .find(|(_, names)| !names.is_empty())?;

    let settings = names.join(", ");
    let text = format!(
        "{} passes these backend settings, so the state may be elsewhere than the module says: {settings}. Pass the values \
         that this stack uses with --backend-config.",
        script.path
    );
    let mut note = Note::need(format!("backend settings that scripts set: {settings}"), text)
        .opens(Choice::Backend, "a script passes settings");
    note.answers.extend(names.into_iter().map(ask_for));
    Some(note)
}

/// A note if a script passes a backend file or edits the module, although the Workspace uses only the backend block.
fn supplied_by_script(stack: &Stack) -> Option<Note> {
    let environment = &stack.environment;
    let is_declared = environment
        .evidence
        .get(&Choice::Backend)
        .is_some_and(|evidence| evidence.basis == Basis::Declared);
    if is_declared || !environment.backend.files.is_empty() {
        return None;
    }

    let script = stack
        .scripts
        .iter()
        .find(|script| script.supplies_backend && !script.is_document)?;
    let text = format!(
        "{} passes a backend file or edits a module, so the state may be elsewhere than the backend block says. Pass the \
         settings that this stack uses with --backend-config. If the block is right, pass --no-detect.",
        script.path
    );
    let note = Note::need("the backend that a script supplies", text)
        .opens(Choice::Backend, "a script supplies settings");
    Some(note.answered_by(Answer::Selection(asked("--backend-config", "", "BACKEND_CONFIG"))))
}

/// A note if a module has no backend block, but a script may generate one.
fn generated_by_script(stack: &Stack) -> Option<Note> {
    let may_generate = |script: &&Rc<Script>| {
        !script.is_document && (script.supplies_backend || !script.backend_settings.is_empty())
    };
    let script = stack
        .scripts
        .iter()
        .find(may_generate)
        .filter(|_| stack.module.backend.is_none())?;
    let text = format!(
        "The module has no backend block, but {} may generate one. If so, pass --backend-config type=TYPE with that backend's \
         settings, instead of copying the state.",
        script.path
    );
    let note = Note::need("the backend that a script supplies", text)
        .opens(Choice::Backend, "a script may generate the backend block");
    Some(note.answered_by(ask_for("type")))
}

fn files_note(values: &Assignments) -> Option<Note> {
    // `credentials` can also be the content of a file.
    let names_file = |name: &&str| {
        values.contains_key(*name) && !text(values, name).is_some_and(|value| value.starts_with('{'))
    };
    let names = Vec::from_iter(FILE_ARGUMENTS.into_iter().filter(names_file)).join(", ");
    let text = format!(
        "These arguments of the backend name files: {names}. Supply each file in spec.credentialFiles."
    );
    (!names.is_empty()).then(|| Note::need(format!("backend files: {names}"), text))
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
