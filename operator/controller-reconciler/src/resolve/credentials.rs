//! Resolves `spec.credentialFiles`, and the kubeconfig of `spec.serviceAccountName`.

use std::collections::BTreeSet;

use ashlar_api::{CredentialFile, EnvVariable, InputKind, ServiceAccountToken, WorkspaceSpec};
use ashlar_controller_model::settings::{
    credentials::{FileContent, FileRequest},
    inputs::{CREDENTIALS_VERSION, EnvVar, InputError, RunInputs},
};
use ashlar_store::kube::WorkspaceKeys;
use serde_json::json;

use super::objects::{ReferencedObjects, key_reference};
use crate::cluster::inputs::service_accounts::wants_kubeconfig;

/// The names of the generated files. They cannot collide with a user's file, whose name never starts with a dot.
const KUBERNETES_TOKEN: &str = ".kubernetes-token";
const KUBECONFIG: &str = ".kubeconfig";
/// The limit for the total size of the files from Secrets. It is low because redaction searches every message for each
/// line of these files.
const MAX_SECRET_BYTES: usize = 64 * 1024;

/// Adds the Workspace's credential files and kubeconfig to `inputs`. It also sets the variable `CREDENTIALS_VERSION` to
/// a hash of all credentials. The caller must add the provider configurations to `inputs` first, so that this hash
/// covers them.
pub(super) fn add(
    inputs: &mut RunInputs,
    spec: &WorkspaceSpec,
    objects: &ReferencedObjects,
    keys: &WorkspaceKeys,
) -> Result<(), InputError> {
    let account = spec.service_account_name.as_ref();
    inputs.files = files(&spec.credential_files, &spec.env, account, objects)?;

    // No token can be created in a terminating namespace, or for a deleted ServiceAccount. Providers then get no
    // kubeconfig by default, so that a destroy can still succeed.
    let has_tokens = !objects.is_namespace_terminating && objects.missing_account.is_none();
    if wants_kubeconfig(spec, has_tokens) {
        let token_file = KUBERNETES_TOKEN.to_owned();
        inputs.files.push(FileRequest {
            name: token_file.clone(),
            env: None,
            content: token("spec.providers.kubeconfig", account, Default::default())?,
        });
        inputs.files.push(FileRequest {
            name: KUBECONFIG.to_owned(),
            env: Some("KUBE_CONFIG_PATH".to_owned()),
            content: FileContent::Kubeconfig { token_file },
        });
    }

    // This hash is part of the environment, so a changed identity or file causes a new plan and new provider processes.
    let mut covered = vec![json!(account), json!(inputs.files)];
    covered.extend(inputs.providers.iter().map(|provider| json!(provider)));
    if account.is_some() || !inputs.files.is_empty() || !inputs.providers.is_empty() {
        inputs.env.push(EnvVar {
            name: CREDENTIALS_VERSION.to_owned(),
            value: keys.keyed_hash(json!(covered).to_string().as_bytes()),
            sensitive: false,
        });
    }
    Ok(())
}

/// Resolves the `credentialFiles` of a Workspace or a provider configuration. `env` is the environment of the same object.
pub(super) fn files(
    specs: &[CredentialFile],
    env: &[EnvVariable],
    account: Option<&String>,
    objects: &ReferencedObjects,
) -> Result<Vec<FileRequest>, InputError> {
    let mut files = Vec::new();
    let mut token_variables = BTreeSet::new();
    for file in specs {
        let field = format!("spec.credentialFiles[{}]", file.name);

        // A file can set one variable to its path and one to its token. Nothing else may set them.
        let path_variable = file.env.as_ref();
        let token_variable = file
            .service_account_token
            .as_ref()
            .and_then(|token| token.env.as_ref());
        if let Some(name) = token_variable {
            let is_repeated = !token_variables.insert(name);
            if is_repeated || specs.iter().any(|other| other.env.as_ref() == Some(name)) {
                return Err(InputError::Invalid(format!(
                    "{field} sets {name}, which spec.credentialFiles already sets. Remove one of them."
                )));
            }
        }
        let names = [path_variable, token_variable];
        if let Some(variable) = env.iter().find(|variable| names.contains(&Some(&variable.name))) {
            return Err(InputError::Invalid(format!(
                "{field} and spec.env both set {}. Remove one of them.",
                variable.name
            )));
        }

        let reference = file.value_from.as_ref().and_then(key_reference);
        let content = match (&file.service_account_token, reference) {
            (Some(settings), _) => Some(token(&field, account, settings.clone())?),
            (None, Some((kind @ InputKind::Secret, key))) => {
                objects.text(kind, key)?.map(FileContent::Secret)
            }
            (None, Some((kind, key))) => objects.text(kind, key)?.map(FileContent::Public),
            (None, None) => None,
        };
        files.extend(content.map(|content| FileRequest {
            name: file.name.clone(),
            env: file.env.clone(),
            content,
        }));
    }

    check_secret_size(&files)?;
    Ok(files)
}

/// The content of a file with a ServiceAccount token. `field` names the spec field in the error if there is no account.
fn token(
    field: &str,
    account: Option<&String>,
    settings: ServiceAccountToken,
) -> Result<FileContent, InputError> {
    match account.cloned() {
        Some(account) => Ok(FileContent::Token { account, settings }),
        None => Err(InputError::Invalid(format!(
            "{field} needs spec.serviceAccountName in the Workspace."
        ))),
    }
}

fn check_secret_size(files: &[FileRequest]) -> Result<(), InputError> {
    let sizes = files.iter().map(|file| match &file.content {
        FileContent::Secret(text) => text.len(),
        _ => 0,
    });
    let total: usize = sizes.sum();
    if total > MAX_SECRET_BYTES {
        return Err(InputError::Invalid(format!(
            "spec.credentialFiles: the files from Secrets total {total} bytes, but the limit is {MAX_SECRET_BYTES}. \
             Move public content, such as CA certificates, to a ConfigMap."
        )));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_secret_files_count_against_the_size_limit() {
        let file = |content| FileRequest {
            name: "file".to_owned(),
            env: None,
            content,
        };
        let mut files = vec![
            file(FileContent::Secret("x".repeat(MAX_SECRET_BYTES))),
            file(FileContent::Public("x".to_owned())),
        ];
        assert!(check_secret_size(&files).is_ok());
        files.push(file(FileContent::Secret("x".to_owned())));
        assert!(
            check_secret_size(&files)
                .unwrap_err()
                .to_string()
                .contains("total 65537 bytes")
        );
    }
}
