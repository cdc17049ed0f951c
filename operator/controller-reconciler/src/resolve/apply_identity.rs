//! Reads and resolves `spec.applyIdentity`.
//!
//! The block's objects are read as the apply account, and are kept apart from the ordinary ones. They are in no request
//! but that of an approved apply, and are not retained for a destroy.

use ashlar_api::{ApplyIdentity, WorkspaceSpec};
use ashlar_controller_model::{
    reporting::message::{REDACTED, Redactor},
    settings::{
        apply_identity::IdentityInputs,
        destinations::Destinations,
        inputs::{IdentityBinding, InputError, ProviderSettings, RunInputs, Setting},
    },
};
use ashlar_runner::{credential_fields, is_secret_name};
use ashlar_store::kube::WorkspaceKeys;
use kube::Client;
use serde_json::json;

use super::{
    credentials,
    objects::{ReadError, ReferencedObjects, of_apply_identity},
    settings,
    variables::env_var,
};
use crate::cluster::{inputs::service_accounts::ServiceAccounts, watches::index::ObjectKey};

const FIELD: &str = "spec.applyIdentity";

/// Reads the objects of the block. If its ServiceAccount cannot be used, the result has only an `identity_error`.
pub(crate) async fn read(
    client: &Client,
    accounts: &ServiceAccounts,
    namespace: &str,
    block: &ApplyIdentity,
) -> Result<ReferencedObjects, ReadError> {
    let account = &block.service_account_name;
    let key = ObjectKey::new("ServiceAccount", namespace, account);
    let found = accounts.apply_client(client, namespace, account).await;
    match found.map_err(ReadError::of(&key))? {
        Ok(client) => ReferencedObjects::read_data(&client, namespace, of_apply_identity(block)).await,
        Err(error) => Ok(ReferencedObjects {
            identity_error: Some(error),
            ..ReferencedObjects::empty(namespace)
        }),
    }
}

/// The block's environment and files. Returns `None` if the spec has no block.
pub(super) fn resolve(
    spec: &WorkspaceSpec,
    objects: &ReferencedObjects,
) -> Result<Option<IdentityInputs>, InputError> {
    let Some(block) = &spec.apply_identity else {
        return Ok(None);
    };
    let Some(objects) = &objects.of_apply_identity else {
        return Err(InputError::Missing(format!(
            "The objects of {FIELD} were not read."
        )));
    };
    if let Some(error) = &objects.identity_error {
        return Err(error.clone());
    }

    let account = block.service_account_name.clone();
    let own = own_inputs(block, objects).map_err(|error| error.within(FIELD))?;
    let identity = IdentityInputs { account, own };

    if let Some(name) = identity.variable_names().find(|name| name.starts_with("TF_VAR_")) {
        return Err(InputError::Invalid(format!(
            "{FIELD} sets {name}, but an apply must use the variables of its plan. Remove it. To select a value by \
             identity, use terraform.applying."
        )));
    }
    Ok(Some(identity))
}

fn own_inputs(block: &ApplyIdentity, objects: &ReferencedObjects) -> Result<RunInputs, InputError> {
    let mut own = RunInputs::default();
    for variable in &block.env {
        own.env.extend(env_var(&mut own.redactor, variable, objects)?);
    }

    let account = Some(&block.service_account_name);
    own.files = credentials::files(&block.credential_files, &block.env, account, objects)?;
    own.settings =
        ProviderSettings::from_iter(settings::of_spec(&block.env, &block.credential_files, objects));
    Ok(own)
}

/// Describes the block for the plans that have the `ordinary` inputs. Fails if an author's code could obtain the apply
/// identity in this installation.
pub(super) fn bind(
    identity: &IdentityInputs,
    ordinary: &RunInputs,
    requires_landlock: bool,
    keys: &WorkspaceKeys,
) -> Result<IdentityBinding, InputError> {
    if ordinary.job.is_none() {
        return Err(InputError::Invalid(format!(
            "{FIELD} needs Jobs. Set spec.execution.mode to Job, or ask an administrator to set the chart value \
             jobs.mode to required."
        )));
    }
    if !requires_landlock {
        return Err(InputError::Invalid(format!(
            "{FIELD} needs Landlock for every provider. Ask an administrator to set ASHLAR_REQUIRE_FENCE to \"true\" in \
             the chart value jobs.extraEnv, and to keep the chart value requireFence."
        )));
    }

    // A plan can rewrite a Secret, such as one with outputs. The approval therefore binds the contents of the ordinary
    // Secrets too, and not only the references to them.
    let secret_variables = ordinary
        .variables
        .iter()
        .filter(|(_, value)| value.is_from_secret);
    let contents = json!([
        "apply identity",
        Vec::from_iter(secret_variables.map(|(name, value)| (name, &value.text))),
        ordinary.env,
        ordinary.files,
        ordinary.providers,
        identity.own.settings,
        Destinations::of(&identity.own, keys).secrets,
    ]);

    let fields = ordinary.settings.keys();
    Ok(IdentityBinding {
        account: identity.account.clone(),
        settings: without_credentials(&identity.own.settings),
        inherited: fields
            .filter(|field| !identity.replaces_field(field))
            .cloned()
            .collect(),
        contents: keys.keyed_hash(contents.to_string().as_bytes()),
    })
}

/// Masks the credentials among the values from the spec or a ConfigMap, so that no plan receives them.
fn without_credentials(settings: &ProviderSettings) -> ProviderSettings {
    let mut masked = settings.clone();
    for (field, setting) in &mut masked {
        let Setting::Value(text) = setting else { continue };
        if field.strip_prefix("env.").is_some_and(is_secret_name) {
            REDACTED.clone_into(text);
            continue;
        }

        let mut credentials = Redactor::default();
        for credential in &credential_fields(text) {
            credentials.add_with_parts(credential);
        }
        *text = credentials.redact(text);
    }
    masked
}
