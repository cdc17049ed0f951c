//! Installs the chart for one scenario, from manifests that Helm renders once for each set of values.
//!
//! `helm install` would take a tenth of a typical scenario's CPU time. The upgrade tests, the node tests, the stories and
//! the examples of the manual use it.

use std::path::Path;
use std::process::Command;
use std::{fs, iter};

use anyhow::{Context, Result};
use ashlar_testkit::cluster::Api;
use ashlar_testkit::tools::KubernetesVersion;
use ashlar_testkit::{layout, process};
use serde_json::Value;
use sha2::{Digest as _, Sha256};
use tempfile::NamedTempFile;

use crate::Bench;

const CHART: &str = "charts/ashlar";
/// The release's namespace in the rendered manifests.
const NAMESPACE: &str = "placeholder-0";

/// Creates the chart's objects in `namespace`, and returns the API paths of the cluster-scoped ones.
///
/// `values` have the form `name=value`. `unique` are their parts that differ in every scenario, such as directories. The chart
/// must pass those parts through unchanged.
pub(crate) fn install(
    bench: &Bench,
    namespace: &str,
    values: &[String],
    unique: &[&str],
) -> Result<Vec<String>> {
    let placeholders = Placeholders::new(namespace, unique);
    let values = Vec::from_iter(values.iter().map(|value| placeholders.insert(value)));
    let objects: Vec<Value> = serde_json::from_str(&placeholders.resolve(&rendered(bench, &values)?))?;

    let api = Api::of(&bench.kubeconfig);
    let mut cluster_scoped = Vec::new();
    for object in &objects {
        let collection = collection(object)?;
        api.post(
            &format!("{collection}?fieldManager=helm&fieldValidation=Strict"),
            object,
        )?;
        if object["metadata"]["namespace"].is_null() {
            cluster_scoped.push(format!("{collection}/{}", text(&object["metadata"]["name"])?));
        }
    }
    Ok(cluster_scoped)
}

/// Pairs of a scenario's text and its placeholder.
struct Placeholders<'a>(Vec<(&'a str, String)>);

impl<'a> Placeholders<'a> {
    fn new(namespace: &'a str, unique: &[&'a str]) -> Self {
        let texts = iter::once(namespace).chain(unique.iter().copied());
        let pair = |(index, text): (usize, &'a str)| {
            // The chart requires absolute paths.
            let root = if text.starts_with('/') { "/" } else { "" };
            (text, format!("{root}placeholder-{index}"))
        };
        Self(texts.enumerate().map(pair).collect())
    }

    fn insert(&self, value: &str) -> String {
        let replace = |value: String, (text, placeholder): &(&str, String)| value.replace(text, placeholder);
        self.0.iter().fold(value.to_owned(), replace)
    }

    fn resolve(&self, manifests: &str) -> String {
        let replace =
            |manifests: String, (text, placeholder): &(&str, String)| manifests.replace(placeholder, text);
        self.0.iter().fold(manifests.to_owned(), replace)
    }
}

/// The objects as a JSON array. They are cached in the directory of the control plane, which can outlast an edit of the chart.
fn rendered(bench: &Bench, values: &[String]) -> Result<String> {
    let mut key = Sha256::new_with_prefix(values.join("\n"));
    hash_files(&layout::root().join(CHART), &mut key)?;
    let file = bench
        .kubeconfig
        .with_file_name(format!("chart-{}.json", hex::encode(&key.finalize()[..8])));
    if let Ok(objects) = fs::read_to_string(&file) {
        return Ok(objects);
    }

    // Other scenarios may be reading or writing the same file.
    let objects = render(bench, values)?;
    let draft = NamedTempFile::new_in(file.parent().context("the kubeconfig has no directory")?)?;
    fs::write(&draft, &objects)?;
    draft.persist(file)?;
    Ok(objects)
}

fn hash_files(directory: &Path, hash: &mut Sha256) -> Result<()> {
    let mut entries = fs::read_dir(directory)?.collect::<Result<Vec<_>, _>>()?;
    entries.sort_by_key(fs::DirEntry::file_name);

    for entry in entries {
        let metadata = entry.metadata()?;
        if metadata.is_dir() {
            hash_files(&entry.path(), hash)?;
        } else {
            hash.update(format!("{:?} {:?}", entry.path(), metadata.modified()?));
        }
    }
    Ok(())
}

fn render(bench: &Bench, values: &[String]) -> Result<String> {
    let version = KubernetesVersion::selected()?;
    let mut helm = Command::new(&bench.helm);
    helm.args([
        "template",
        "ashlar",
        CHART,
        "--no-hooks",
        "--namespace",
        NAMESPACE,
    ])
    .arg(format!("--kube-version={version}"))
    .arg("--api-versions=ashlar.dev/v1alpha1/PlanPolicy")
    .args(
        version
            .mutating_policy_api()
            .map(|api| format!("--api-versions={api}/MutatingAdmissionPolicy")),
    )
    // The control plane has no node, and already has the CRDs.
    .arg("--set=replicaCount=0,crds.install=false")
    .args(values.iter().map(|value| format!("--set={value}")))
    .env("GOGC", "off")
    .current_dir(layout::root());

    let objects: Vec<Value> = serde_saphyr::from_multiple(&process::output(&mut helm)?)?;
    Ok(Value::from(objects).to_string())
}

/// The API path at which an object is created.
fn collection(object: &Value) -> Result<String> {
    let mut path = match text(&object["apiVersion"])? {
        "v1" => "/api/v1".to_owned(),
        version => format!("/apis/{version}"),
    };
    if let Some(namespace) = object["metadata"]["namespace"].as_str() {
        path += &format!("/namespaces/{namespace}");
    }

    let kind = text(&object["kind"])?.to_lowercase();
    Ok(match kind.strip_suffix('y') {
        Some(stem) => format!("{path}/{stem}ies"),
        None => format!("{path}/{kind}s"),
    })
}

fn text(value: &Value) -> Result<&str> {
    value
        .as_str()
        .with_context(|| format!("expected a string, found {value}"))
}
