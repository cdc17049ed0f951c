//! Lists the variables and provider settings of a plan for its review, with sensitive values masked. Pure.

use std::collections::BTreeMap;

use ashlar_controller_model::{
    applied_inputs::{AppliedInputs, Input},
    inputs::{RunInputs, Setting},
    message::{Redactor, truncate_to},
};
use ashlar_eval::source_text;
use ashlar_plan::{digest::keyed_hash, objchange::mark_sensitive, unmarked};
use ashlar_runner::credential_fields;
use ashlar_store::kube::WorkspaceKeys;
use ashlar_value::{Data, Mark, Marks, Value};
use serde_json::json;

use super::{create::Created, hidden_arguments::HiddenArguments, provider_inputs::without_ephemeral};
use crate::run::{session::RunSession, variables::listed_ephemeral};

/// Ends the name of the entry for a Secret's content.
pub(super) const CONTENT: &str = " (content)";
const MAX_TEXT_BYTES: usize = 16 << 10;
const MAX_LEAVES: usize = 200;

pub(super) fn collect_applied_inputs(
    session: &RunSession,
    inputs: &RunInputs,
    created: &Created,
) -> AppliedInputs {
    let (plan, keys) = (&created.plan, &session.env.keys);
    let masker = Masker {
        keys,
        redactor: &created.redactor,
        arguments: None,
    };
    let (mut general, mut collections) = (BTreeMap::new(), BTreeMap::new());
    let declared = |name| created.tree.as_ref()?.root().variables.get(name);
    for (name, value) in &plan.variables {
        let marks = match declared(name) {
            Some(variable) if variable.sensitive => Marks::SENSITIVE,
            _ => value.marks(),
        };
        let (name, value) = (format!("var.{name}"), value.clone().with_marks(marks));
        general.extend(masker.leaves(&name, &value));
        if !value.is_null() && !general.contains_key(&name) {
            collections.insert(name, masker.value(&value));
        }
    }
    let listed = listed_ephemeral(plan, &created.bundle);
    for name in &plan.given_again {
        // A variables file can set any variable.
        let values = inputs
            .variables
            .iter()
            .filter(|(key, _)| **key == **name || key.starts_with('\0'));
        let texts = Vec::from_iter(values.map(|(_, value)| &value.text).chain(listed.get(name)));
        general.insert(format!("var.{name}"), masker.hidden(&json!(texts).to_string()));
    }
    for (field, setting) in &inputs.settings {
        match setting {
            Setting::Value(text) => general.insert(field.clone(), masker.value(&Value::string(text))),
            Setting::SecretKey { name, key } => {
                let content = masker.hidden(&secret_content(inputs, field));
                general.insert(format!("{field}{CONTENT}"), content);
                general.insert(field.clone(), masker.name(&format!("key {key} of Secret {name}")))
            }
        };
    }
    let account = session.workspace_account().into_iter();
    general.extend(account.map(|name| ("serviceAccountName".to_owned(), masker.name(name))));
    let pins = plan.providers.iter().filter(|pin| pin.version != "0.0.0");
    general.extend(pins.map(|pin| (format!("{} version", pin.provider), masker.name(&pin.version))));

    let mut groups = BTreeMap::from([(String::new(), general)]);
    for (config, arguments) in &created.provider_arguments {
        let Some(schema) = created.schemas.get(&config.provider) else {
            continue;
        };
        let arguments = mark_sensitive(&schema.provider.block, arguments.clone());
        let hidden = HiddenArguments::of(config, &arguments, &created.provenance.origins);
        let masker = Masker {
            arguments: Some(&hidden),
            ..masker
        };
        let set = arguments
            .as_entries()
            .into_iter()
            .flat_map(|entries| entries.iter());
        let group = set.flat_map(|(name, value)| masker.leaves(name, value));
        groups.insert(config.to_string(), group.collect());
    }
    AppliedInputs {
        revision: session.review.revision.clone(),
        groups,
        collections: Some(collections),
    }
}

/// The values of the environment variables or files that a field names.
fn secret_content(inputs: &RunInputs, field: &str) -> String {
    let private = inputs.providers.iter().flat_map(|provider| &provider.env);
    let env = inputs.env.iter().chain(private);
    let env = env.filter(|variable| field.ends_with(&format!("env.{}", variable.name)));
    let files = inputs
        .all_files()
        .filter(|file| field.ends_with(&format!("credentialFiles.{}.content", file.name)));
    json!([Vec::from_iter(env), Vec::from_iter(files)]).to_string()
}

struct Masker<'a> {
    keys: &'a WorkspaceKeys,
    redactor: &'a Redactor,
    /// Set for the arguments of a provider.
    arguments: Option<&'a HiddenArguments>,
}

impl Masker<'_> {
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

    /// Splits a value, so that one sensitive or long part does not hide the others. Null and empty parts are omitted.
    fn leaves(&self, name: &str, value: &Value) -> Vec<(String, Input)> {
        let mut leaves = Vec::new();
        value.walk(&mut |path, part| {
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
        match leaves.len() > MAX_LEAVES {
            true => vec![(name.to_owned(), self.value(value))],
            false => leaves,
        }
    }

    fn value(&self, value: &Value) -> Input {
        let marks = value.marks_deep();
        let shown = self
            .arguments
            .map_or_else(|| Some(unmarked(value)), |hidden| hidden.mask(&unmarked(value)));
        let text = match shown.as_ref().filter(|shown| shown.is_wholly_known()) {
            Some(shown) => Vec::from_iter(source_text(shown).lines().map(str::trim)).join(" "),
            None => "(known after apply)".to_owned(),
        };
        let mut is_secret =
            shown.is_none() || marks.contains(Mark::Sensitive) || marks.contains(Mark::Ephemeral);
        // A URL in a ConfigMap can have a password. The reviewer still needs to see its host.
        let mut credentials = Redactor::default();
        shown.as_ref().unwrap_or(value).walk(&mut |_, part| {
            if let Some(text) = part.as_str() {
                is_secret |= self.redactor.finds_secret(text);
                credential_fields(text)
                    .iter()
                    .for_each(|field| credentials.add_with_parts(field));
            }
            !is_secret
        });
        Input {
            hash: keyed_hash(self.keys.hash_key(), &without_ephemeral(value)),
            text: (!is_secret && !self.redactor.finds_secret(&text))
                .then(|| truncate_to(&credentials.redact(&text), MAX_TEXT_BYTES)),
        }
    }
}
