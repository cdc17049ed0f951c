//! `kubectl ashlar state adopt`: moves a retained state to a Workspace, with the user's own permissions.
//!
//! A state is *retained* if its Workspace was deleted without a destroy. If the whole namespace was deleted, the
//! operator has moved the state to the operator's namespace. The deleted namespace is then the state's *origin*.

mod candidates;
mod permissions;
mod record;

use std::{collections::BTreeMap, time::Duration};

use anyhow::{Context, anyhow, bail, ensure};
use ashlar_api::{Workspace, WorkspaceSpec};
use ashlar_command::interrupts::defer_interrupt;
use ashlar_ownership::state_users::{StateUsers, state_slot};
use ashlar_store::kube::{Keyring, Slot, StateEntry, adopt_state, is_adopted_from};
use k8s_openapi::api::core::v1::{Namespace, Secret};
use kube::{Api, Client, ResourceExt, api::ObjectMeta};

use crate::{
    cluster::{api_error, parse_timeout, to_error},
    names::{self, SecretPath},
    printer::Printer,
};

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Name of the Workspace that receives the state.
    #[arg(value_parser = names::parse)]
    name: Option<String>,
    /// Secret of the retained state. If omitted, the retained states are listed and nothing is changed.
    #[arg(long, value_name = "NAMESPACE/SECRET", value_parser = SecretPath::parse, requires = "name")]
    from: Option<SecretPath>,
    /// Adopt the state even if the Workspace does not exist yet. Create it afterwards, with the state's Terraform workspace and
    /// without `spec.state.secretSuffix`.
    #[arg(long, requires = "from")]
    allow_missing: bool,
    /// How long to wait for each state lock.
    #[arg(long, default_value = "30s", value_parser = parse_timeout)]
    lock_timeout: Duration,
    /// Namespace of the operator, which is searched if you cannot list Secrets in all namespaces.
    #[arg(long, default_value = "ashlar-system", value_parser = names::parse)]
    operator_namespace: String,
}

pub(crate) async fn run(client: &Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    let (Some(name), Some(from)) = (&args.name, &args.from) else {
        return candidates::list(client, args.name.as_deref(), &args.operator_namespace, printer).await;
    };

    let namespace = client.default_namespace();
    permissions::require(client, permissions::for_move(&from.namespace, namespace)).await?;

    let metadata = secret_metadata(client, &from.namespace, &from.name).await?;
    let source = metadata
        .as_ref()
        .and_then(StateEntry::from_metadata)
        .filter(StateEntry::is_from_workspace);
    let workspace = read_workspace(client, name, source.as_ref(), args.allow_missing).await?;
    let target = state_slot(&workspace).map_err(to_error)?;

    // The source may be the Workspace's own Secret, or may be gone because an earlier command has moved it. In both cases the
    // command succeeds without a change. Any other missing source is an error.
    let is_own_secret = from.namespace == namespace && from.name == target.secret();
    let movable = if is_own_secret { None } else { source };
    let Some(source) = movable else {
        let is_done = match metadata {
            Some(_) => is_own_secret,
            None => is_adopted_from(client, &target, &from.namespace, &from.name)
                .await
                .map_err(to_error)?,
        };
        ensure!(
            is_done,
            "Secret {from} does not exist, or is not a state that a Workspace has used. Run `kubectl ashlar state adopt \
             -n {namespace}` to list the retained states."
        );
        printer.result(&format!("workspace.ashlar.dev/{name} already has this state\n"));
        return Ok(());
    };

    check_unused(client, &source, &target, name).await?;
    let target = target.with_keyring(keyring(client, &workspace).await?);

    // A *hold* marks changes that need approval in any plan. The adopted state keeps its own holds, and gains those
    // that the target Secret already has.
    let holds_version = workspace.status.as_ref().map_or(0, |status| status.holds_version);
    let merge = |adopted: Option<&str>, own: Option<&str>| record::merge(adopted, own, holds_version);
    let stop = defer_interrupt(|line| Printer.note(line));
    let adopted = adopt_state(client, &source, &target, name, args.lock_timeout, &stop, &merge).await;
    adopted.map_err(to_error)?;

    printer.result(&format!(
        "workspace.ashlar.dev/{name} adopted the state from {from}\n"
    ));
    if workspace.uid().is_none() {
        printer.note(&format!(
            "Now create Workspace {name:?} in namespace {namespace:?}, with spec.terraformWorkspace {:?} and without \
             spec.state.secretSuffix.",
            target.workspace()
        ));
    }
    Ok(())
}

async fn secret_metadata(client: &Client, namespace: &str, name: &str) -> anyhow::Result<Option<ObjectMeta>> {
    let api = Api::<Secret>::namespaced(client.clone(), namespace);
    let secret = api.get_metadata_opt(name).await.map_err(api_error);
    let secret = secret.with_context(|| format!("Failed to read Secret {namespace}/{name}"))?;
    Ok(secret.map(|secret| secret.metadata))
}

/// Reads the Workspace that receives the state. A missing one is an error, because the context may select the wrong namespace.
/// With `allow_missing`, a default Workspace without a UID takes its place.
async fn read_workspace(
    client: &Client,
    name: &str,
    source: Option<&StateEntry>,
    allow_missing: bool,
) -> anyhow::Result<Workspace> {
    let namespace = client.default_namespace();
    let found = Api::<Workspace>::default_namespaced(client.clone())
        .get_opt(name)
        .await;
    if let Some(workspace) = found.map_err(api_error).context("Failed to read the Workspace")? {
        ensure!(
            workspace.metadata.deletion_timestamp.is_none(),
            "Workspace {namespace}/{name} is being deleted, so it cannot adopt a state."
        );
        return Ok(workspace);
    }

    ensure!(
        allow_missing,
        "Workspace {name:?} was not found in namespace {namespace:?}. Select its namespace with --namespace. To adopt an \
         unencrypted state before you create the Workspace, pass --allow-missing."
    );

    let spec = WorkspaceSpec {
        terraform_workspace: source
            .map_or("default", |source| source.slot.workspace())
            .to_owned(),
        ..WorkspaceSpec::default()
    };
    let mut workspace = Workspace::new(name, spec);
    workspace.metadata.namespace = Some(namespace.to_owned());
    Ok(workspace)
}

/// Fails if the operator or another Workspace can still write the source or the target.
async fn check_unused(client: &Client, source: &StateEntry, target: &Slot, name: &str) -> anyhow::Result<()> {
    let path = format!("{}/{}", source.slot.namespace(), source.slot.secret());
    permissions::require(client, permissions::for_origin(source.origin())).await?;

    let mut users = StateUsers::default();
    for namespace in [source.slot.namespace(), source.origin(), target.namespace()] {
        let loaded = users.load(client, namespace).await.map_err(api_error);
        loaded.with_context(|| format!("Failed to list the Workspaces in namespace {namespace:?}"))?;
    }

    if let Some(user) = users.user_of(source) {
        bail!(
            "Workspace {user} uses the state in Secret {path}. To release the state, delete that Workspace with \
             deletionPolicy: Retain."
        );
    }
    if let Some(other) = users.naming(target).into_iter().find(|other| *other != name) {
        bail!(
            "Workspace {other:?} also uses Secret {:?}, which would receive the state.",
            target.secret()
        );
    }

    for namespace in [source.slot.namespace(), target.namespace()] {
        ensure!(
            !is_terminating(client, namespace).await?,
            "Namespace {namespace:?} is being deleted. Wait until the operator has moved its states."
        );
    }

    // If the source is a copy whose original still exists, the operator would copy it again after the adoption.
    if let Some((namespace, secret)) = &source.moved_from
        && (namespace.as_str(), secret.as_str()) != (target.namespace(), target.secret().as_str())
        && let Some(original) = secret_metadata(client, namespace, secret).await?
        && StateEntry::from_metadata(&original)
            .is_some_and(|original| original.is_from_workspace() && original.owner == source.owner)
    {
        bail!(
            "Secret {path} is a copy of Secret {namespace}/{secret}, which exists. If that namespace is being deleted, wait until \
             the operator has finished moving the state. Otherwise, use that Secret."
        );
    }
    Ok(())
}

/// Whether a namespace is being deleted. If the user may not read it, the answer is no, so that the user can still adopt.
async fn is_terminating(client: &Client, name: &str) -> anyhow::Result<bool> {
    match Api::<Namespace>::all(client.clone()).get_metadata_opt(name).await {
        Ok(namespace) => {
            Ok(namespace.is_some_and(|namespace| namespace.metadata.deletion_timestamp.is_some()))
        }
        Err(kube::Error::Api(status)) if status.code == 403 => Ok(false),
        Err(error) => Err(api_error(error).context(format!("Failed to read namespace {name:?}"))),
    }
}

/// The keys with which the operator will read the state.
async fn keyring(client: &Client, workspace: &Workspace) -> anyhow::Result<Keyring> {
    let state = workspace.spec.state.as_ref();
    let Some(encryption) = state.and_then(|state| state.encryption.as_ref()) else {
        return Ok(Keyring::default());
    };

    let name = &encryption.secret_ref.name;
    let secret = Api::<Secret>::default_namespaced(client.clone())
        .get(name)
        .await
        .map_err(api_error);
    let secret = secret.context("Failed to read the Secret of spec.state.encryption. If it is absent, create it; it may have a new key")?;

    let entries = secret.data.into_iter().flatten();
    let data: BTreeMap<_, _> = entries.map(|(key, value)| (key, value.0)).collect();
    Keyring::new(name, &data, encryption.active_key.as_deref())
        .map_err(|problem| anyhow!("Secret {name:?} of spec.state.encryption {problem}."))
}
