//! Keyed hashes of the *destinations* in a run's environment and files: the hosts, accounts and similar settings that
//! determine where a provider acts.
//!
//! The content of a Secret may rotate while a plan waits for its apply, but a new content must not redirect the changes.
//! An approval therefore covers the destinations inside Secrets. In a database URL, for example, a new host invalidates
//! the approval, but a new password does not.
//!
//! A destination is either a *role*, which selects permissions, or a *location*, such as a host, region or account. A
//! preview can use another *identity* (set of credentials) than its Workspace does. The two identities may have
//! different roles, so only their locations are compared.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_destination::{Kind, Part, of_text};
use ashlar_store::kube::WorkspaceKeys;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::settings::{
    credentials::FileContent,
    inputs::{EnvVar, RunInputs},
};

/// The hashes of one run's destinations. The hashes reveal no values, so a preview can safely receive the hashes of its
/// Workspace.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Destinations {
    /// For each environment variable or file from a Secret that contains destinations, one hash of them. The key is a
    /// name such as `env.PGHOST`.
    pub secrets: BTreeMap<String, String>,
    /// A hash of each Terraform variable from a Secret, except those that are named like credentials.
    pub variables: BTreeMap<String, String>,
    /// The hashes of the locations in all environment variables and files, from Secrets or not. They are indexed by the
    /// name of the variable or file, and then by a hash of the field that has the location.
    locations: BTreeMap<String, BTreeMap<String, String>>,
}

/// An environment variable or a file.
struct Setting<'a> {
    /// The name in messages.
    label: String,
    /// The name under which a provider finds it.
    name: &'a str,
    text: &'a str,
    is_secret: bool,
}

impl Destinations {
    pub fn of(inputs: &RunInputs, keys: &WorkspaceKeys) -> Self {
        let hash =
            |json: serde_json::Value| keys.keyed_hash(json!(["destination", json]).to_string().as_bytes());

        let mut secrets = BTreeMap::<_, Vec<_>>::new();
        let mut locations = BTreeMap::<_, BTreeMap<_, BTreeSet<_>>>::new();
        for setting in settings(inputs) {
            let parts = of_text(setting.name, setting.text).into_iter();
            for Part { field, kind, text } in parts.filter(|part| part.kind.is_destination()) {
                if setting.is_secret {
                    secrets
                        .entry(setting.label.clone())
                        .or_default()
                        .push(json!([field, text]));
                }
                // Only the last part of the field's path counts. The files of two identities can have the same setting
                // in sections with different names.
                if kind == Kind::Location {
                    let fields = locations.entry(setting.name.to_owned()).or_default();
                    fields
                        .entry(hash(json!(field.rsplit('/').next())))
                        .or_default()
                        .insert(text);
                }
            }
        }

        let variables = inputs
            .variables
            .iter()
            .filter(|(name, value)| value.is_from_secret && !Kind::of_name(name).is_renewed());
        let hash_fields = |fields: BTreeMap<String, BTreeSet<String>>| {
            fields
                .into_iter()
                .map(|(field, texts)| (field, hash(json!(texts))))
                .collect()
        };

        Self {
            secrets: secrets
                .into_iter()
                .map(|(label, parts)| (label, hash(json!(parts))))
                .collect(),
            variables: variables
                .map(|(name, value)| (name.clone(), hash(json!(value.text))))
                .collect(),
            locations: locations
                .into_iter()
                .map(|(name, fields)| (name, hash_fields(fields)))
                .collect(),
        }
    }

    /// The names of the environment variables and files in which `self` and `other` have different locations.
    ///
    /// The files of two identities can have different fields, so only the fields that both have are compared.
    ///
    /// A variable or file may also have locations on only one side. That counts as a difference only if its name
    /// denotes a location, as `AWS_REGION` does.
    pub fn other_locations<'a>(&'a self, other: &'a Self) -> Vec<&'a str> {
        let differs = |name: &&String| match self.locations.get(*name).zip(other.locations.get(*name)) {
            Some((own, theirs)) => own
                .iter()
                .any(|(field, hash)| theirs.get(field).is_some_and(|their| their != hash)),
            None => Kind::of_name(name) == Kind::Location,
        };

        let names: BTreeSet<_> = self.locations.keys().chain(other.locations.keys()).collect();
        names.into_iter().filter(differs).map(String::as_str).collect()
    }
}

/// The environment variables and files that any provider receives.
fn settings(inputs: &RunInputs) -> Vec<Setting<'_>> {
    let from_secrets: Vec<_> = inputs.secret_env().collect();
    let provider_env = inputs.providers.iter().flat_map(|provider| &provider.env);
    let env = inputs
        .env
        .iter()
        .chain(provider_env)
        .filter(|variable| !variable.name.starts_with("TF_VAR_"));
    let env = env.map(|variable: &EnvVar| Setting {
        label: format!("env.{}", variable.name),
        name: &variable.name,
        text: &variable.value,
        is_secret: from_secrets.iter().any(|secret| secret.name == variable.name),
    });

    let files = inputs.all_files().filter_map(|file| {
        let (FileContent::Secret(text) | FileContent::Public(text)) = &file.content else {
            return None;
        };
        Some(Setting {
            label: format!("credentialFiles.{}", file.name),
            name: file.env.as_ref().unwrap_or(&file.name),
            text,
            is_secret: matches!(file.content, FileContent::Secret(_)),
        })
    });

    env.chain(files).collect()
}

#[cfg(test)]
mod tests {
    use ashlar_store::kube::OperatorKey;

    use super::*;

    fn with_env(env: &[(&str, &str)]) -> Destinations {
        let env = env.iter().map(|(name, value)| EnvVar {
            name: (*name).to_owned(),
            value: (*value).to_owned(),
            sensitive: false,
        });
        let inputs = RunInputs {
            env: env.collect(),
            ..RunInputs::default()
        };
        Destinations::of(&inputs, &OperatorKey::new([7; 32]).workspace("uid"))
    }

    #[test]
    fn a_location_that_differs_or_is_missing_is_another_destination() {
        let own = with_env(&[
            ("PGHOST", "primary"),
            ("PGUSER", "writer"),
            ("AWS_ROLE_ARN", "writer"),
        ]);
        for (env, expected) in [
            (&[("PGHOST", "primary"), ("PGUSER", "reader")][..], &[][..]),
            (&[("PGHOST", "replica")], &["PGHOST"]),
            (&[], &["PGHOST"]),
            (&[("PGHOST", "primary"), ("PGPORT", "5433")], &["PGPORT"]),
        ] {
            assert_eq!(own.other_locations(&with_env(env)), expected, "{env:?}");
        }
    }
}
