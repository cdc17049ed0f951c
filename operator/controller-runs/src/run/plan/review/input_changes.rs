//! Lists the variables and provider settings of a plan for its review, with sensitive values masked. Pure.
//!
//! Each [`Input`] has a keyed hash, with which a later plan detects a change, and a text unless it is secret.

use std::collections::BTreeMap;

use ashlar_api::truncate_to;
use ashlar_controller_model::{
    changes::applied_inputs::{AppliedInputs, Input},
    reporting::message::Redactor,
    settings::inputs::{RunInputs, Setting},
};
use ashlar_eval::source_text;
use ashlar_plan::{digest::keyed_hash, objchange::mark_sensitive, unmarked};
use ashlar_runner::credential_fields;
use ashlar_store::kube::WorkspaceKeys;
use ashlar_value::{Data, Mark, Marks, Value};
use serde_json::json;

use crate::run::{
    context::session::RunSession,
    inputs::variables::listed_ephemeral,
    plan::{
        engine::{
            Created,
            provider_inputs::{is_variables_file, without_ephemeral},
        },
        masking::hidden_arguments::HiddenArguments,
        summary::UNKNOWN_VERSION,
    },
};

/// A setting from a Secret has two entries: one for the reference, and one for the content. The name of the second has
/// this suffix.
pub(crate) const CONTENT: &str = " (content)";
/// The name of the group with all inputs other than the providers' arguments.
pub(crate) const GENERAL_GROUP: &str = "";
/// Precedes the names of the settings of `spec.applyIdentity`.
pub(crate) const APPLY_IDENTITY: &str = "applyIdentity.";
const MAX_TEXT_BYTES: usize = 16 << 10;
/// A value with more parts is listed as a whole.
const MAX_LEAVES: usize = 200;

/// Inputs by name.
type Group = BTreeMap<String, Input>;

pub(crate) fn collect_applied_inputs(
    session: &RunSession,
    inputs: &RunInputs,
    created: &Created,
) -> AppliedInputs {
    let masker = Masker {
        keys: &session.env.keys,
        redactor: &created.redactor,
        arguments: None,
    };

    let mut general = Group::new();
    let collections = add_variables(&mut general, &masker, created);
    add_ephemeral_variables(&mut general, &masker, inputs, created);
    add_settings(&mut general, &masker, inputs);
    if let Some(account) = session.workspace_account() {
        general.insert("serviceAccountName".to_owned(), masker.name(account));
    }
    if let Some(identity) = &inputs.apply_identity {
        general.insert(
            format!("{APPLY_IDENTITY}serviceAccountName"),
            masker.name(&identity.account),
        );
        for (field, setting) in &identity.settings {
            general.insert(format!("{APPLY_IDENTITY}{field}"), masker.setting(setting));
        }
    }
    for pin in &created.plan.providers {
        if pin.version != UNKNOWN_VERSION {
            general.insert(format!("{} version", pin.provider), masker.name(&pin.version));
        }
    }

    let mut groups = BTreeMap::from([(GENERAL_GROUP.to_owned(), general)]);
    add_provider_arguments(&mut groups, &masker, created);
    AppliedInputs {
        revision: session.review.revision.clone(),
        groups,
        collections: Some(collections),
    }
}

/// Adds each variable, split into parts such as `var.tags.team`. Returns the whole value of each variable that was
/// split. Null and empty parts have no entry, so only the whole value shows that such a part was added or removed.
fn add_variables(general: &mut Group, masker: &Masker<'_>, created: &Created) -> Group {
    let declared = |name| created.tree.as_ref()?.root().variables.get(name);
    let mut collections = Group::new();
    for (name, value) in &created.plan.variables {
        let marks = match declared(name) {
            Some(variable) if variable.sensitive => Marks::SENSITIVE,
            _ => value.marks(),
        };
        let name = format!("var.{name}");
        let value = value.clone().with_marks(marks);

        general.extend(masker.leaves(&name, &value));
        if !value.is_null() && !general.contains_key(&name) {
            collections.insert(name, masker.value(&value));
        }
    }
    collections
}

/// Adds each ephemeral variable as an input without a text. The plan does not store its value, so the hash covers every
/// text that may set the variable instead.
fn add_ephemeral_variables(general: &mut Group, masker: &Masker<'_>, inputs: &RunInputs, created: &Created) {
    let listed = listed_ephemeral(&created.plan, &created.bundle);
    for name in &created.plan.given_again {
        // A variables file can set any variable.
        let values = inputs
            .variables
            .iter()
            .filter(|(key, _)| **key == **name || is_variables_file(key));
        let texts: Vec<_> = values
            .map(|(_, value)| &value.text)
            .chain(listed.get(name))
            .collect();
        general.insert(format!("var.{name}"), masker.hidden(&json!(texts).to_string()));
    }
}

/// Adds the fields of the spec that configure providers. The content of a Secret has its own entry.
fn add_settings(general: &mut Group, masker: &Masker<'_>, inputs: &RunInputs) {
    for (field, setting) in &inputs.settings {
        if matches!(setting, Setting::SecretKey { .. }) {
            let content = masker.hidden(&secret_content(inputs, field));
            general.insert(format!("{field}{CONTENT}"), content);
        }
        general.insert(field.clone(), masker.setting(setting));
    }
}

/// Adds one group for each provider configuration.
fn add_provider_arguments(groups: &mut BTreeMap<String, Group>, masker: &Masker<'_>, created: &Created) {
    for (config, arguments) in &created.provider_arguments {
        let Some(schema) = created.schemas.get(&config.provider) else {
            continue;
        };
        let arguments = mark_sensitive(&schema.provider.block, arguments.clone());
        let hidden = HiddenArguments::of(config, &arguments, &created.provenance.origins);
        let masker = Masker {
            arguments: Some(&hidden),
            ..*masker
        };

        let mut group = Group::new();
        if let Some(entries) = arguments.as_entries() {
            for (name, value) in entries.iter() {
                group.extend(masker.leaves(name, value));
            }
        }
        groups.insert(config.to_string(), group);
    }
}

/// The values of the environment variables or files that a field names.
fn secret_content(inputs: &RunInputs, field: &str) -> String {
    let private = inputs.providers.iter().flat_map(|provider| &provider.env);
    let env = inputs.env.iter().chain(private);
    let env: Vec<_> = env
        .filter(|variable| field.ends_with(&format!("env.{}", variable.name)))
        .collect();
    let files: Vec<_> = inputs
        .all_files()
        .filter(|file| field.ends_with(&format!("credentialFiles.{}.content", file.name)))
        .collect();
    json!([env, files]).to_string()
}

/// Converts values to inputs, and omits the text of those that are secret.
struct Masker<'a> {
    keys: &'a WorkspaceKeys,
    redactor: &'a Redactor,
    /// Set for the arguments of a provider.
    arguments: Option<&'a HiddenArguments>,
}

impl Masker<'_> {
    /// An input of which only a change is visible.
    fn hidden(&self, text: &str) -> Input {
        Input {
            hash: self.keys.keyed_hash(text.as_bytes()),
            text: None,
        }
    }

    /// A name or version, which is never secret.
    fn name(&self, text: &str) -> Input {
        Input {
            text: Some(truncate_to(text, MAX_TEXT_BYTES)),
            ..self.hidden(text)
        }
    }

    fn setting(&self, setting: &Setting) -> Input {
        match setting {
            Setting::Value(text) => self.value(&Value::string(text)),
            Setting::SecretKey { name, key } => self.name(&format!("key {key} of Secret {name}")),
        }
    }

    /// Splits a value, so that one sensitive or long part does not hide the others. Null and empty parts are
    /// omitted.
    fn leaves(&self, name: &str, value: &Value) -> Vec<(String, Input)> {
        let mut leaves = Vec::new();
        value.walk(&mut |path, part| {
            // A part stays whole if it is marked, or if one of its keys contains a secret, because keys appear in the
            // names of the entries. A list is split only if all of its elements are maps or objects.
            let is_split = match part.data() {
                _ if !part.marks().is_empty() => false,
                Data::Map(_, entries) | Data::Object(entries) => {
                    !entries.keys().any(|key| self.redactor.finds_secret(key))
                }
                Data::List(_, items) | Data::Tuple(items) => {
                    items.iter().all(|item| item.as_entries().is_some())
                }
                Data::Set(_, items) => items.is_empty(),
                _ => false,
            };
            if !is_split && !part.is_null() && leaves.len() <= MAX_LEAVES {
                leaves.push((format!("{name}{path}"), self.value(part)));
            }
            is_split
        });

        if leaves.len() > MAX_LEAVES {
            return vec![(name.to_owned(), self.value(value))];
        }
        leaves
    }

    fn value(&self, value: &Value) -> Input {
        Input {
            hash: keyed_hash(self.keys.hash_key(), &without_ephemeral(value)),
            text: self.text(value),
        }
    }

    /// The value on one line. `None` if it is secret.
    fn text(&self, value: &Value) -> Option<String> {
        let shown = match self.arguments {
            Some(hidden) => hidden.mask(&unmarked(value))?,
            None => unmarked(value),
        };
        let marks = value.marks_deep();
        let mut is_secret = marks.contains(Mark::Sensitive) || marks.contains(Mark::Ephemeral);

        // A URL in a ConfigMap can have a password. The reviewer still needs to see its host.
        let mut credentials = Redactor::default();
        shown.walk(&mut |_, part| {
            if let Some(text) = part.as_str() {
                is_secret |= self.redactor.finds_secret(text);
                for field in &credential_fields(text) {
                    credentials.add_with_parts(field);
                }
            }
            !is_secret
        });

        let text = if shown.is_wholly_known() {
            source_text(&shown)
                .lines()
                .map(str::trim)
                .collect::<Vec<_>>()
                .join(" ")
        } else {
            "(known after apply)".to_owned()
        };
        if is_secret || self.redactor.finds_secret(&text) {
            return None;
        }
        Some(truncate_to(&credentials.redact(&text), MAX_TEXT_BYTES))
    }
}
