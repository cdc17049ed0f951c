//! Reads manifest files, and selects one Workspace with the ConfigMaps and Secrets that it can reference.

use std::collections::BTreeMap;

use anyhow::{bail, ensure};
use ashlar_api::Workspace;
use ashlar_command::manifest::{self, Document, bullets, schema};
use k8s_openapi::api::core::v1::{ConfigMap, Secret};

use crate::args::PreviewArgs;

/// The objects that a preview uses.
pub(super) struct Manifests {
    pub(super) workspace: Workspace,
    pub(super) config_maps: Vec<ConfigMap>,
    pub(super) secrets: Vec<Secret>,
}

/// Reads the files given with `-f`. A later definition of an object replaces an earlier one.
pub(super) fn load(args: &PreviewArgs) -> anyhow::Result<Manifests> {
    let documents = manifest::read(&args.filenames, |version, kind| match kind {
        "Workspace" => version.starts_with("ashlar.dev/"),
        "ConfigMap" | "Secret" => version == "v1",
        _ => false,
    })?;

    let default_namespace = args.namespace.as_deref().unwrap_or("default");
    let selected = select(&documents, args.name.as_deref(), default_namespace)?;
    let namespace = selected.namespace().unwrap_or(default_namespace);

    // Only the objects that the spec names are decoded. Others, such as another application's encrypted Secret, need not be valid.
    let spec = selected.node.get(&["spec"]);
    let related: BTreeMap<_, _> = documents
        .iter()
        .filter(|document| document.namespace().is_none_or(|own| own == namespace))
        .filter(|document| spec.is_some_and(|spec| spec.mentions(&document.name)))
        .map(|document| ((document.kind.as_str(), &document.name), document))
        .collect();

    let mut config_maps = Vec::new();
    let mut secrets = Vec::new();
    let mut errors = Vec::new();
    let workspace = selected.decode::<Workspace>(&schema::custom::<Workspace>(), &mut errors);
    for ((kind, _), document) in related {
        match kind {
            "ConfigMap" => {
                config_maps.extend(document.decode::<ConfigMap>(&schema::builtin::<ConfigMap>(), &mut errors))
            }
            "Secret" => secrets.extend(document.decode::<Secret>(&schema::builtin::<Secret>(), &mut errors)),
            _ => {}
        }
    }

    let Some(mut workspace) = workspace.filter(|_| errors.is_empty()) else {
        bail!("Invalid manifest:{}", bullets(&errors));
    };
    workspace.metadata.namespace = Some(namespace.to_owned());
    Ok(Manifests {
        workspace,
        config_maps,
        secrets,
    })
}

fn select<'a>(
    documents: &'a [Document],
    selector: Option<&str>,
    default_namespace: &str,
) -> anyhow::Result<&'a Document> {
    let mut workspaces = BTreeMap::new();
    for document in documents.iter().filter(|document| document.kind == "Workspace") {
        let namespace = document.namespace().unwrap_or(default_namespace);
        workspaces.insert(format!("{namespace}/{}", document.name), document);
    }
    ensure!(
        !workspaces.is_empty(),
        "The input contains no Workspace with apiVersion ashlar.dev/v1alpha1."
    );

    let mut matches = workspaces.iter().filter(|(qualified, document)| {
        selector.is_none_or(|name| name == *qualified || name == document.name)
    });
    let options = bullets(workspaces.keys().map(|name| name.escape_debug()));
    match (matches.next(), matches.next()) {
        (Some((_, document)), None) => Ok(document),
        (Some(_), Some(_)) => {
            bail!("The input contains several Workspaces. Select one with --name:{options}")
        }
        (None, _) => bail!(
            "No Workspace matches --name {:?}. The input contains:{options}",
            selector.unwrap_or_default()
        ),
    }
}
