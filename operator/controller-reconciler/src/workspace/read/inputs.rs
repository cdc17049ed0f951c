//! Reads the objects that a Workspace references.
//!
//! Those objects can be deleted before the Workspace's destroy has run. A deleted Workspace therefore replaces missing
//! objects with the *retained inputs*, which are copies that earlier reconciles stored.
//!
//! A Workspace with a ServiceAccount reads its references only as that account, and those of its apply identity only as
//! the apply account.

use ashlar_api::{ALLOW_WORKSPACES, Workspace, WorkspaceSpec, shell_word};
use ashlar_controller_model::{
    kubernetes::workspace_ref::{RETAINED_INPUTS, WorkspaceRef},
    settings::inputs::InputError,
};
use k8s_openapi::api::core::v1::ServiceAccount;
use kube::{Api, Client};

use crate::{
    cluster::{dependencies::Dependencies, watches::index::ObjectKey},
    resolve::{
        apply_identity,
        objects::{ReadError, ReferencedObjects},
        outputs,
        provider_configs::{ConfigReader, SharedConfigs},
        retained::RetainedInputs,
    },
    workspace::context::Context,
};

/// Reads the referenced objects, the outputs of `dependencies`, and the provider configurations.
pub(crate) async fn read_objects(
    context: &Context,
    client: &Client,
    workspace: &WorkspaceRef,
    Workspace { metadata, spec, .. }: &Workspace,
    dependencies: Option<&Dependencies>,
) -> Result<(ReferencedObjects, SharedConfigs), ReadError> {
    let options = &context.options;
    let namespace = &workspace.namespace;
    let is_deleted = metadata.deletion_timestamp.is_some();

    let mut retained = None;
    if is_deleted {
        let store = context.retained_store(client, workspace);
        let stored = store.load(RETAINED_INPUTS).await.ok().flatten();
        retained = stored.and_then(|bytes| RetainedInputs::decode(&bytes));
    }

    let read = ReferencedObjects::read(
        client,
        &options.service_accounts,
        &context.flux,
        options.allow_cross_namespace_refs,
        namespace,
        spec,
    )
    .await;
    let mut objects = match &spec.service_account_name {
        Some(account) if is_deleted => {
            without_access(client, namespace, account, retained.as_ref(), read).await?
        }
        _ => read?,
    };

    if let Some(block) = &spec.apply_identity {
        let read = apply_identity::read(client, &options.service_accounts, namespace, block);
        objects.of_apply_identity = Some(Box::new(Box::pin(read).await?));
    }

    if let Some(dependencies) = dependencies
        && spec.output_refs().next().is_some()
    {
        add_outputs(context, client, workspace, spec, dependencies, &mut objects).await;
    }

    let config_reader = ConfigReader {
        client,
        namespace,
        operator_namespace: &options.operator_namespace,
        watch: &|object| context.index.add(namespace, &workspace.name, object),
    };
    let mut configs = config_reader.read_all(spec).await?;

    if let Some(retained) = retained {
        retained.fill(spec, &mut objects, &mut configs);
    }
    Ok((objects, configs))
}

/// Adds the outputs of the dependencies to `objects`, unless the Workspace's ServiceAccount cannot be used.
async fn add_outputs(
    context: &Context,
    client: &Client,
    workspace: &WorkspaceRef,
    spec: &WorkspaceSpec,
    dependencies: &Dependencies,
    objects: &mut ReferencedObjects,
) {
    let namespace = &workspace.namespace;
    let accounts = &context.options.service_accounts;
    let account = spec.service_account_name.as_deref();
    let Ok(Ok(tenant)) = accounts.client(client, namespace, account).await else {
        return;
    };

    // Watch the state Secret of each dependency too. The event for a dependency's status can arrive before the event
    // for its state, so the reconcile that it triggers may still read the old outputs.
    for dependency in dependencies.workspaces.values() {
        if let Ok(slot) = WorkspaceRef::of(dependency).slot() {
            let secret = ObjectKey::new("Secret", slot.namespace(), &slot.secret());
            context.index.add(namespace, &workspace.name, secret);
        }
    }

    let _permit = context.state_reads.acquire().await;
    let read = outputs::read(client, &tenant, namespace, spec, dependencies).await;
    objects.outputs = read.outputs;
    objects.withheld = read.withheld;
    objects.peer_states = read.peer_states;
}

/// Adjusts the result of `read` for a deleted Workspace whose ServiceAccount or permissions are gone.
///
/// If there is a retained copy, the objects count as missing, so that the copy replaces them. It remains an error if
/// the account still exists but lacks the annotation that allows Workspaces to use it.
async fn without_access(
    client: &Client,
    namespace: &str,
    account: &str,
    retained: Option<&RetainedInputs>,
    read: Result<ReferencedObjects, ReadError>,
) -> Result<ReferencedObjects, ReadError> {
    // Use the retained inputs only if the same ServiceAccount read them. Otherwise, a user could name another account
    // and obtain Secrets that the new account may not read.
    let has_copy = retained.and_then(|copy| copy.account.as_deref()) == Some(account);
    let unreadable = |error: InputError| ReferencedObjects {
        artifact: Some(Err(error)),
        is_forbidden: true,
        ..ReferencedObjects::empty(namespace)
    };

    let objects = match read {
        Err(error) if has_copy && error.is_forbidden() => {
            return Ok(unreadable(error.to_missing_input()));
        }
        read => read?,
    };

    // An account without that annotation is also reported as a missing input, so check that the account is really gone.
    let Some(error) = objects.identity_error.clone().filter(InputError::is_missing) else {
        return Ok(objects);
    };
    let api = Api::<ServiceAccount>::namespaced(client.clone(), namespace);
    if !matches!(api.get_metadata_opt(account).await, Ok(None)) {
        return Ok(objects);
    }

    let missing = Some(InputError::missing_from(
        ObjectKey::new("ServiceAccount", namespace, account),
        format!("{error} {}", account_advice(namespace, account)),
    ));
    if has_copy {
        Ok(ReferencedObjects {
            missing_account: missing,
            ..unreadable(error)
        })
    } else {
        Ok(ReferencedObjects {
            identity_error: missing,
            ..objects
        })
    }
}

/// How to create the account again. The advice does not suggest the plugin's `onboard` command, because applying that
/// command's manifests would overwrite a Role that still exists.
fn account_advice(namespace: &str, account: &str) -> String {
    let object = format!("serviceaccount {} -n {namespace}", shell_word(account));
    format!(
        "Run `kubectl create {object} && kubectl annotate {object} {ALLOW_WORKSPACES}=true`, and delete the account after the \
         destroy. A provider that uses the Kubernetes API also needs the account's RoleBindings."
    )
}
