//! The options that refer to credentials. The manifest contains only the names of Secrets and their keys.

use std::collections::BTreeMap;

use anyhow::{Context, ensure};
use ashlar_port::is_credential_variable;
use ashlar_syntax::is_identifier;
use k8s_openapi::api::core::v1::Secret;
use kube::{Api, Client};
use serde_json::{Value as Json, json};

use super::{answer::option, environment::Placeholders};
use crate::{
    cluster::api_error,
    generated::{compact, is_variable_name},
    names,
};

#[derive(Clone, clap::Args)]
#[command(next_help_heading = "Credential options")]
pub(super) struct CredentialArgs {
    /// Secret whose keys become environment variables of the providers and the backend. Repeat for several.
    ///
    /// Unless you list the keys, the command reads the Secret to find them.
    #[arg(long, value_name = "SECRET[:KEY,...]")]
    env_from: Vec<String>,
    /// Environment variable that is not a credential, such as a region. Repeat for several.
    #[arg(long, value_name = "NAME=VALUE")]
    env: Vec<String>,
    /// Secret whose keys are input variables. Repeat for several.
    ///
    /// The command does not read the Secret. List its keys, so that they are not reported as missing.
    #[arg(long, value_name = "SECRET[:KEY,...]", value_parser = parse_variables)]
    vars_from: Vec<String>,
    /// Name of a ProviderConfig, or `ClusterProviderConfig/NAME`. Repeat for several.
    #[arg(long, value_name = "NAME")]
    pub(super) provider_config: Vec<String>,
    /// ServiceAccount that the Workspace acts as.
    #[arg(long, value_name = "NAME", value_parser = names::parse)]
    pub(super) service_account: Option<String>,
    /// AWS role to assume with a token of the ServiceAccount.
    #[arg(long, value_name = "ARN", requires = "service_account")]
    aws_role: Option<String>,
    /// Secret and name of the entry whose key encrypts the state. The production values require it.
    #[arg(long, value_name = "SECRET:KEY", value_parser = parse_encryption)]
    state_encryption: Option<(String, String)>,
}

impl CredentialArgs {
    /// Completes each `--env-from` that is only a Secret's name to `SECRET:KEY,...`, by reading that Secret. If there is no such
    /// option, the cluster is not contacted.
    pub(super) async fn read_keys(
        &mut self,
        client: impl Future<Output = anyhow::Result<Client>>,
    ) -> anyhow::Result<()> {
        let options = self.env_from.iter_mut();
        let incomplete: Vec<_> = options.filter(|option| names::parse(option).is_ok()).collect();
        if incomplete.is_empty() {
            return Ok(());
        }

        let client = client.await?;
        let api = Api::<Secret>::default_namespaced(client.clone());
        let namespace = client.default_namespace();
        for name in incomplete {
            let secret = api.get(name).await.map_err(api_error).with_context(|| {
                format!("Failed to read the keys of Secret \"{namespace}/{name}\" (create it, or list them without reading it: \
             --env-from {name}:KEY,KEY)")
            })?;
            let keys: Vec<_> = secret.data.unwrap_or_default().into_keys().collect();
            *name = format!("{name}:{}", keys.join(","));
        }
        Ok(())
    }

    /// The entries of `spec.env`, by name.
    pub(super) fn env(&self) -> anyhow::Result<BTreeMap<String, Json>> {
        let mut env = BTreeMap::new();
        for option in &self.env_from {
            let parts = option
                .split_once(':')
                .filter(|(name, _)| names::parse(name).is_ok());
            let (secret, keys) = parts.context("--env-from expects SECRET or SECRET:KEY,KEY.")?;
            for key in keys.split(',') {
                ensure!(
                    is_variable_name(key),
                    "Secret {secret:?} needs keys that are names of environment variables, such as \
             AWS_ACCESS_KEY_ID. To use only some keys, pass --env-from {secret}:KEY,KEY."
                );
                let reference = json!({"secretKeyRef": {"name": secret, "key": key}});
                env.insert(key.to_owned(), json!({"name": key, "valueFrom": reference}));
            }
        }

        let role = self.aws_role.as_ref().map(|role| format!("AWS_ROLE_ARN={role}"));
        for option in self.env.iter().chain(&role) {
            let parts = option.split_once('=').filter(|(name, _)| is_variable_name(name));
            let (name, value) = parts.context("--env expects NAME=VALUE.")?;
            let is_harmless_value = matches!(value, "" | "true" | "false");
            ensure!(
                is_harmless_value || !(is_credential_variable(name) || embeds_credentials(value)),
                "--env: {name} may contain a credential. Store it in a Secret under that key, and pass \
             --env-from SECRET."
            );
            env.insert(name.to_owned(), json!({"name": name, "value": value}));
        }
        Ok(env)
    }

    /// Returns `spec.credentialFiles`.
    pub(super) fn files(&self) -> Json {
        if self.aws_role.is_none() {
            return Json::Null;
        }
        let token = json!({"audience": "sts.amazonaws.com"});
        json!([{"name": "aws-token", "env": "AWS_WEB_IDENTITY_TOKEN_FILE", "serviceAccountToken": token}])
    }

    /// Returns `spec.providers`.
    pub(super) fn providers(&self) -> Json {
        let references = self
            .provider_config
            .iter()
            .map(|option| match option.split_once('/') {
                Some((kind, name)) => json!({"kind": kind, "name": name}),
                None => json!({"name": option}),
            });
        compact([("configRefs", references.collect())])
    }

    /// The names of the Secrets in `--vars-from`.
    pub(super) fn variable_secrets(&self) -> impl DoubleEndedIterator<Item = &str> {
        self.vars_from
            .iter()
            .filter_map(|option| option.split(':').next())
    }

    /// Whether `--vars-from` has a Secret that may set any variable.
    pub(super) fn has_unlisted_variables(&self) -> bool {
        self.vars_from.iter().any(|option| !option.contains(':'))
    }

    /// Whether `--vars-from` lists this key.
    pub(super) fn lists_variable(&self, name: &str) -> bool {
        let mut lists = self.vars_from.iter().filter_map(|option| option.split_once(':'));
        lists.any(|(_, keys)| keys.split(',').any(|key| key == name))
    }

    /// Returns `spec.state.encryption`.
    pub(super) fn encryption(&self) -> Json {
        match &self.state_encryption {
            Some((secret, key)) => json!({"secretRef": {"name": secret}, "activeKey": key}),
            None => Json::Null,
        }
    }

    /// The values that can have placeholders.
    pub(super) fn values(&self) -> impl Iterator<Item = &String> {
        self.env.iter().chain(&self.aws_role)
    }

    pub(super) fn expand(&self, placeholders: &Placeholders) -> anyhow::Result<Self> {
        let mut args = self.clone();
        for value in args.env.iter_mut().chain(&mut args.aws_role) {
            *value = placeholders.expand_known(value)?;
        }
        Ok(args)
    }

    /// The options, for another command.
    pub(super) fn repeat(&self) -> Vec<String> {
        let encryption = self
            .state_encryption
            .as_ref()
            .map(|(secret, key)| format!("{secret}:{key}"));
        let options = [
            ("--env-from", &self.env_from[..]),
            ("--env", &self.env),
            ("--vars-from", &self.vars_from),
            ("--provider-config", &self.provider_config),
            ("--service-account", self.service_account.as_slice()),
            ("--aws-role", self.aws_role.as_slice()),
            ("--state-encryption", encryption.as_slice()),
        ];
        let words = options
            .into_iter()
            .flat_map(|(name, values)| values.iter().map(move |value| option(name, value)));
        words.collect()
    }
}

fn parse_variables(text: &str) -> Result<String, &'static str> {
    let (secret, keys) = text.split_once(':').unzip();
    names::parse(secret.unwrap_or(text))?;
    if keys.is_some_and(|keys| !keys.split(',').all(is_identifier)) {
        return Err("expected SECRET or SECRET:KEY,KEY, where each key is the name of a variable");
    }
    Ok(text.to_owned())
}

fn parse_encryption(text: &str) -> Result<(String, String), &'static str> {
    let is_key = |key: &str| {
        !key.is_empty()
            && key
                .bytes()
                .all(|byte| byte.is_ascii_alphanumeric() || b"-._".contains(&byte))
    };
    let parts = text.split_once(':').filter(|(_, key)| is_key(key));
    let (secret, key) =
        parts.ok_or("expected SECRET:KEY, where KEY is the name of an entry of the Secret")?;
    Ok((names::parse(secret)?, key.to_owned()))
}

/// Whether a value has a URL with a user, query or fragment, a private key, or the external ID of an AWS role.
pub(super) fn embeds_credentials(value: &str) -> bool {
    value
        .split_once(':')
        .is_some_and(|(_, rest)| rest.contains(['@', '?', '#']))
        || ["PRIVATE KEY", "external_id"]
            .iter()
            .any(|marker| value.contains(marker))
}
