//! Reads `Terraform` objects from the cluster or from manifests.

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, bail, ensure};
use ashlar_command::manifest;
use kube::{Client, api::ListParams, core::Request};
use serde_json::Value as Json;

use crate::cluster::api_error;

const GROUP: &str = "infra.contrib.fluxcd.io";
/// The supported API versions, in order of preference. The fields of the older version are a subset of the newer one's.
const VERSIONS: [&str; 2] = ["v1alpha2", "v1alpha1"];

pub(super) fn is_supported(api_version: &str) -> bool {
    api_version
        .split_once('/')
        .is_some_and(|(group, version)| group == GROUP && VERSIONS.contains(&version))
}

/// Reads the `Terraform` objects in these files and directories. `namespace` applies to the objects that have none.
pub(super) fn from_files(
    paths: &[PathBuf],
    recursive: bool,
    namespace: Option<&str>,
) -> anyhow::Result<Vec<Json>> {
    let mut files = Vec::new();
    for path in paths {
        if path != Path::new("-") && path.is_dir() {
            files.extend(manifests_in(path, recursive)?);
        } else {
            files.push(path.clone());
        }
    }

    let documents = manifest::read(&files, |version, kind| {
        kind == "Terraform" && version.split('/').next() == Some(GROUP)
    })?;
    ensure!(
        !documents.is_empty(),
        "The input contains no Terraform object with apiVersion {GROUP}/{}. Subdirectories are read only \
         with --recursive.",
        VERSIONS[0]
    );

    let objects = documents.iter().map(|document| {
        let mut object = document.node.to_json();
        if let (None, Some(namespace)) = (document.namespace(), namespace) {
            object["metadata"]["namespace"] = namespace.into();
        }
        object
    });
    Ok(objects.collect())
}

/// The YAML and JSON files that mention the API group. Other files are not parsed, because they need not be Kubernetes
/// objects, as with Helm values.
fn manifests_in(directory: &Path, recursive: bool) -> anyhow::Result<Vec<PathBuf>> {
    let context = || format!("Failed to read directory {}", directory.display());
    let mut files = Vec::new();
    for entry in fs::read_dir(directory).with_context(context)? {
        let entry = entry.with_context(context)?;
        let path = entry.path();
        let name = entry.file_name().to_string_lossy().into_owned();
        if name.starts_with('.') || name.starts_with("kustomization.") {
            continue;
        }

        let has_extension = [".yaml", ".yml", ".json"]
            .iter()
            .any(|suffix| name.ends_with(suffix));
        if recursive && entry.file_type().with_context(context)?.is_dir() {
            files.extend(manifests_in(&path, recursive)?);
        } else if has_extension && path.is_file() && mentions_group(&path)? {
            files.push(path);
        }
    }
    files.sort();
    Ok(files)
}

fn mentions_group(path: &Path) -> anyhow::Result<bool> {
    let (_, text) = manifest::read_file(path)?;
    Ok(text.contains(GROUP))
}

pub(super) async fn from_cluster(
    client: &Client,
    names: &[String],
    all_namespaces: bool,
) -> anyhow::Result<Vec<Json>> {
    let namespace = (!all_namespaces).then(|| client.default_namespace());
    let scope = namespace.map_or("any namespace".to_owned(), |name| format!("namespace {name:?}"));
    let mut objects = list(client, namespace)
        .await
        .with_context(|| format!("Failed to list the Terraform objects in {scope}"))?;

    let is_named = |object: &Json, name: &String| object["metadata"]["name"] == **name;
    if let Some(name) = names
        .iter()
        .find(|name| !objects.iter().any(|object| is_named(object, name)))
    {
        bail!("Terraform {name:?} was not found in {scope}.");
    }

    objects.retain(|object| names.is_empty() || names.iter().any(|name| is_named(object, name)));
    ensure!(!objects.is_empty(), "No Terraform objects were found in {scope}.");
    Ok(objects)
}

async fn list(client: &Client, namespace: Option<&str>) -> anyhow::Result<Vec<Json>> {
    #[derive(serde::Deserialize)]
    struct List {
        items: Vec<Json>,
    }

    let scope = namespace
        .map(|name| format!("namespaces/{name}/"))
        .unwrap_or_default();
    for version in VERSIONS {
        let request = Request::new(format!("/apis/{GROUP}/{version}/{scope}terraforms"));
        match client.request_text(request.list(&ListParams::default())?).await {
            Ok(text) => return Ok(serde_json::from_str::<List>(&text)?.items),
            // The cluster does not serve this version, so try the next.
            Err(kube::Error::Api(status)) if status.code == 404 => {}
            Err(error) => return Err(api_error(error)),
        }
    }
    bail!(
        "the cluster does not have tofu-controller's CRD; check the context, or pass manifests with --filename"
    )
}
