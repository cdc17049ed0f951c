//! Reads the objects that a Workspace references. A deleted Workspace uses stored copies of missing objects.

use ashlar_api::{ALLOW_WORKSPACES, Workspace, shell_word};
use ashlar_controller_model::{
    inputs::InputError,
    workspace_ref::{RETAINED_INPUTS, WorkspaceRef},
};
use k8s_openapi::api::core::v1::ServiceAccount;
use kube::{Api, Client};

use crate::{
    cluster::{dependencies::Dependencies, index::ObjectKey},
    resolve::{
        objects::{ReadError, ReferencedObjects},
        outputs,
        provider_configs::{ConfigReader, SharedConfigs},
        retained::RetainedInputs,
    },
    workspace::context::Context,
};

pub(crate) async fn read_objects(
    context: &Context,
    client: &Client,
    workspace: &WorkspaceRef,
    Workspace { metadata, spec, .. }: &Workspace,
    dependencies: Option<&Dependencies>,
) -> Result<(ReferencedObjects, SharedConfigs), ReadError> {
    let (options, namespace) = (&context.options, &workspace.namespace);
    let watch = |object| context.index.add(namespace, &workspace.name, object);
    let mut retained = None;
    if metadata.deletion_timestamp.is_some() {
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
    // After access is lost, use the retained inputs only if the same ServiceAccount read them. Otherwise another
    // account could obtain them.
    let account = spec.service_account_name.as_ref();
    let retained_by = retained.as_ref().and_then(|copy| copy.account.as_ref());
    let has_copy = retained_by == account;
    let mut objects = match account.filter(|_| metadata.deletion_timestamp.is_some()) {
        Some(account) => without_access(client, namespace, account, has_copy, read).await?,
        None => read?,
    };
    if let Some(dependencies) = dependencies.filter(|_| spec.output_refs().next().is_some())
        && let Ok(Ok(tenant)) = options
            .service_accounts
            .client(client, namespace, spec.service_account_name.as_deref())
            .await
    {
        // The event for a dependency's status can arrive before the one for its state.
        for dependency in dependencies.workspaces.values() {
            if let Ok(slot) = WorkspaceRef::of(dependency).slot() {
                watch(ObjectKey::new("Secret", slot.namespace(), &slot.secret()));
            }
        }
        let _permit = context.state_reads.acquire().await;
        (objects.outputs, objects.withheld, objects.peer_states) =
            outputs::read(client, &tenant, namespace, spec, dependencies).await;
    }
    let configs = ConfigReader {
        client,
        namespace,
        operator_namespace: &options.operator_namespace,
        watch: &watch,
    };
    let mut configs = configs.read_all(spec).await?;
    if let Some(retained) = retained {
        retained.fill(spec, &mut objects, &mut configs);
    }
    Ok((objects, configs))
}

/// With a retained copy, treats the objects as missing if the account or its permissions are gone. An account's opt-out remains an error.
async fn without_access(
    client: &Client,
    namespace: &str,
    account: &str,
    has_copy: bool,
    read: Result<ReferencedObjects, ReadError>,
) -> Result<ReferencedObjects, ReadError> {
    let gone = |error: InputError| ReferencedObjects {
        artifact: Some(Err(error)),
        is_forbidden: true,
        ..ReferencedObjects::empty(namespace)
    };
    let objects = match read {
        Err(error) if has_copy && error.is_forbidden() => {
            return Ok(gone(error.to_missing_input()));
        }
        read => read?,
    };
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
    Ok(match has_copy {
        true => ReferencedObjects {
            missing_account: missing,
            ..gone(error)
        },
        false => ReferencedObjects {
            identity_error: missing,
            ..objects
        },
    })
}

/// It does not name `onboard`, whose output would overwrite a Role that still exists.
fn account_advice(namespace: &str, account: &str) -> String {
    let object = format!("serviceaccount {} -n {namespace}", shell_word(account));
    format!(
        "Run `kubectl create {object} && kubectl annotate {object} {ALLOW_WORKSPACES}=true`, and delete the account after the \
         destroy. A provider that uses the Kubernetes API also needs the account's RoleBindings."
    )
}
