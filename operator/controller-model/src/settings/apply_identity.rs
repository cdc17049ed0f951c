//! The two forms in which runs receive `spec.applyIdentity`.
//!
//! Plans and previews receive an `IdentityBinding`, which describes the block and has none of its credentials. Only
//! the apply of a plan that has passed the gate receives the [`IdentityInputs`]. The Workspace's other settings are its
//! *ordinary* ones.

use serde::{Deserialize, Serialize};

use crate::settings::{
    credentials::{FileContent, FileRequest},
    inputs::{EnvVar, RunInputs},
};

/// The resolved block. It contains secrets, so it does not implement `Debug`.
#[derive(Clone, Serialize, Deserialize)]
pub struct IdentityInputs {
    pub account: String,
    /// The block's environment and files, with their `settings` and `redactor`.
    pub own: RunInputs,
}

impl IdentityInputs {
    /// The inputs of the apply's providers: `ordinary`, with the block's settings and tokens.
    pub fn merge(&self, ordinary: &RunInputs) -> RunInputs {
        let mut merged = ordinary.clone();
        self.replace(&mut merged.env, &mut merged.files);
        for provider in &mut merged.providers {
            self.replace(&mut provider.env, &mut provider.files);
        }

        merged.env.extend(self.own.env.iter().cloned());
        for file in &self.own.files {
            if merged.files.iter().all(|other| other.name != file.name) {
                merged.files.push(file.clone());
            }
        }

        merged.settings.retain(|field, _| !self.replaces_field(field));
        merged.settings.extend(self.own.settings.clone());
        for secret in self.own.redactor.secrets() {
            merged.redactor.add(secret);
        }
        merged
    }

    /// Removes the variables that the block sets, and replaces the files that it has. A file is replaced in place,
    /// because another file of its directory may name it.
    fn replace(&self, env: &mut Vec<EnvVar>, files: &mut [FileRequest]) {
        env.retain(|variable| !self.sets_variable(&variable.name));

        for file in files {
            if let Some(own) = self.own.files.iter().find(|own| own.name == file.name) {
                file.clone_from(own);
                continue;
            }

            file.env.take_if(|name| self.sets_variable(name));
            if let FileContent::Token { account, settings } = &mut file.content {
                account.clone_from(&self.account);
                settings.env.take_if(|name| self.sets_variable(name));
            }
        }
    }

    /// The names of the environment variables that the block sets to a value, a path or a token.
    pub fn variable_names(&self) -> impl Iterator<Item = &String> {
        let of_files = self.own.files.iter().flat_map(|file| {
            let of_token = match &file.content {
                FileContent::Token { settings, .. } => settings.env.as_ref(),
                _ => None,
            };
            file.env.iter().chain(of_token)
        });
        self.own.env.iter().map(|variable| &variable.name).chain(of_files)
    }

    fn sets_variable(&self, name: &str) -> bool {
        self.variable_names().any(|own| own == name)
    }

    /// Whether the block replaces this key of `RunInputs::settings`.
    pub fn replaces_field(&self, field: &str) -> bool {
        // The field of a provider configuration follows that object's name and a space.
        let field = field.rsplit(' ').next().unwrap_or(field);
        if let Some(name) = field.strip_prefix("env.") {
            return self.sets_variable(name);
        }

        let Some(path) = field.strip_prefix("credentialFiles.") else {
            return false;
        };
        let suffixes = [".serviceAccountToken.env", ".env", ".audience", ".content"];
        let name = suffixes.iter().find_map(|suffix| path.strip_suffix(suffix));
        self.own.files.iter().any(|own| Some(&*own.name) == name)
    }

    /// For each variable that the block replaces, the ordinary value and the block's.
    pub fn replaced_values(&self, ordinary: &RunInputs) -> Vec<(String, String)> {
        let of_providers = ordinary.providers.iter().flat_map(|provider| &provider.env);
        let pair = |variable: &EnvVar| {
            let own = self.own.env.iter().find(|own| own.name == variable.name)?;
            Some((variable.value.clone(), own.value.clone()))
        };
        ordinary.env.iter().chain(of_providers).filter_map(pair).collect()
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::ServiceAccountToken;

    use super::*;
    use crate::settings::inputs::{ProviderInputs, Setting};

    fn env(name: &str, value: &str) -> EnvVar {
        EnvVar {
            name: name.to_owned(),
            value: value.to_owned(),
            sensitive: false,
        }
    }

    fn file(name: &str, env: &str, content: FileContent) -> FileRequest {
        FileRequest {
            name: name.to_owned(),
            env: Some(env.to_owned()),
            content,
        }
    }

    fn token(account: &str) -> FileContent {
        FileContent::Token {
            account: account.to_owned(),
            settings: ServiceAccountToken::default(),
        }
    }

    fn describe(env: &[EnvVar], files: &[FileRequest]) -> String {
        let env = env
            .iter()
            .map(|EnvVar { name, value, .. }| format!("{name}={value}"));
        let files = files.iter().map(|file| {
            let content = match &file.content {
                FileContent::Secret(text) | FileContent::Public(text) => text,
                FileContent::Token { account, .. } => account,
                FileContent::Kubeconfig { token_file } => token_file,
            };
            format!("{}:{}:{content}", file.name, file.env.as_deref().unwrap_or("-"))
        });
        Vec::from_iter(env.chain(files)).join(" ")
    }

    fn writer() -> IdentityInputs {
        let mut own = RunInputs {
            env: vec![env("ROLE", "writer"), env("CERT", "inline")],
            files: vec![file(
                "key.json",
                "KEY",
                FileContent::Secret("write-key".to_owned()),
            )],
            settings: [("env.ROLE".to_owned(), Setting::Value("writer".to_owned()))].into(),
            ..RunInputs::default()
        };
        own.redactor.add("write-key");
        IdentityInputs {
            account: "apply".to_owned(),
            own,
        }
    }

    #[test]
    fn the_block_replaces_settings_by_name_and_inherits_the_others() {
        let read_key = || file("key.json", "OLD", FileContent::Secret("read-key".to_owned()));
        let ordinary = RunInputs {
            env: vec![env("ROLE", "reader"), env("REGION", "eu"), env("KEY", "text")],
            files: vec![
                file("token", "TOKEN", token("plan")),
                file("cert", "CERT", token("plan")),
            ],
            providers: vec![ProviderInputs {
                provider: "p".to_owned(),
                env: vec![env("ROLE", "shared"), env("ZONE", "a")],
                files: vec![read_key(), file("jwt", "JWT", token("plan"))],
            }],
            ..RunInputs::default()
        };

        let merged = writer().merge(&ordinary);
        assert_eq!(
            describe(&merged.env, &merged.files),
            "REGION=eu ROLE=writer CERT=inline token:TOKEN:apply cert:-:apply key.json:KEY:write-key"
        );
        let provider = &merged.providers[0];
        assert_eq!(
            describe(&provider.env, &provider.files),
            "ZONE=a key.json:KEY:write-key jwt:JWT:apply"
        );
        assert!(merged.redactor.finds_secret("write-key"));
    }

    #[test]
    fn a_field_is_replaced_only_by_its_whole_name() {
        for (field, is_replaced) in [
            ("env.ROLE", true),
            ("env.KEY", true),
            ("env.ROLE_ARN", false),
            ("ProviderConfig \"team/aws\" env.ROLE", true),
            ("credentialFiles.key.json.content", true),
            ("credentialFiles.key.json.serviceAccountToken.env", true),
            ("credentialFiles.key.content", false),
            ("providers.kubeconfig", false),
        ] {
            assert_eq!(writer().replaces_field(field), is_replaced, "{field}");
        }
    }
}
