//! Validates the YAML in `examples/` and the manual. The submodules run the commands that the manual shows.
//!
//! A document with `apiVersion` is a manifest, one with only `spec` is part of a Workspace, and any other is a set of
//! chart values. All of them end in a strict server-side dry run.

mod catalog;
mod examples;
pub(crate) mod operator;
pub(crate) mod output;
pub(crate) mod page;
pub(crate) mod terminal;

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context, Result};
use ashlar_e2e::Bench;
use ashlar_testkit::{layout, process};
use serde_json::{Value, json};

fn files(directory: &Path, extension: &str) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in fs::read_dir(directory)? {
        let path = entry?.path();
        if path.is_dir() {
            found.extend(files(&path, extension)?);
        } else if path.extension().is_some_and(|other| other == extension) {
            found.push(path);
        }
    }
    Ok(found)
}

fn pages() -> Result<Vec<PathBuf>> {
    let mut pages = files(&layout::root().join("docs"), "md")?;
    pages.extend(["README.md", "charts/ashlar/README.md"].map(|path| layout::root().join(path)));
    Ok(pages)
}

pub(crate) fn read_blocks(path: &Path) -> Result<Vec<page::Block>> {
    let name = path.strip_prefix(layout::root())?.to_string_lossy();
    page::parse(&name, &fs::read_to_string(path)?)
}

fn render_chart(values: &Value) -> Result<String> {
    let file = tempfile::NamedTempFile::new()?;
    fs::write(&file, values.to_string())?;
    process::output(
        Command::new(ashlar_e2e::tool("ASHLAR_HELM")?)
            .args([
                "template",
                "charts/ashlar",
                "--show-only=templates/deployment.yaml",
                // Parsing the CRDs takes most of Helm's time.
                "--set=crds.install=false",
                "--values",
            ])
            .arg(file.path())
            .current_dir(layout::root()),
    )
}

fn validate(bench: &Bench, yaml: &str) -> Result<()> {
    for mut document in serde_saphyr::from_multiple::<Value>(yaml)? {
        let manifest = match document["apiVersion"].as_str() {
            // The Flux scenario validates these, because it installs Flux's CRDs.
            Some(version) if version.starts_with("source.toolkit.fluxcd.io/") => continue,
            // The tests do not install kustomize-controller's CRD.
            Some(version) if version.starts_with("kustomize.toolkit.fluxcd.io/") => continue,
            // The tests do not install Argo CD's CRDs.
            Some(version) if version.starts_with("argoproj.io/") => continue,
            // Kustomize's own file is not an API object.
            Some(version) if version.starts_with("kustomize.config.k8s.io/") => continue,
            Some(_) => {
                document["metadata"]["namespace"] = json!("default");
                document.to_string()
            }
            // The scenarios with Kustomize use this configuration of its transformers.
            None if document["nameReference"].is_array() => continue,
            None if document["spec"].is_object() => {
                document["apiVersion"] = json!("ashlar.dev/v1alpha1");
                document["kind"] = json!("Workspace");
                document["metadata"]["name"] = json!("fragment");
                if document["spec"]["source"].is_null() {
                    document["spec"]["source"] = json!({"configMapRef": {"name": "module"}});
                }
                document.to_string()
            }
            None => render_chart(&document)?,
        };
        bench.kubectl_with(
            &["create", "--dry-run=server", "--validate=strict", "-f", "-"],
            &manifest,
        )?;
    }
    Ok(())
}

#[test]
fn example_files_are_valid() -> Result<()> {
    let bench = Bench::open()?;
    let examples = files(&layout::root().join("examples"), "yaml")?;
    assert!(!examples.is_empty());
    for path in examples {
        validate(&bench, &fs::read_to_string(&path)?).with_context(|| path.display().to_string())?;
    }
    Ok(())
}

#[test]
fn yaml_blocks_are_valid() -> Result<()> {
    let bench = Bench::open()?;
    let mut checked = 0;
    for path in pages()? {
        for block in read_blocks(&path)?
            .iter()
            .filter(|block| block.language == "yaml")
        {
            validate(&bench, &block.text).with_context(|| block.location())?;
            checked += 1;
        }
    }
    assert!(checked > 0);
    Ok(())
}

#[test]
fn the_index_links_to_every_page() -> Result<()> {
    let docs = layout::root().join("docs");
    let index = fs::read_to_string(docs.join("README.md"))?;
    for path in files(&docs, "md")? {
        let name = path.strip_prefix(&docs)?.display().to_string();
        let is_listed = name == "README.md" || index.contains(&format!("]({name})"));
        assert!(is_listed, "docs/README.md has no link to {name}");
    }
    Ok(())
}

/// Terraform installs such a module, so users search the list of differences for the error.
#[test]
fn the_rejection_of_unencrypted_registry_modules_is_documented() -> Result<()> {
    let page = fs::read_to_string(layout::root().join("docs/reference/compatibility.md"))?;
    assert!(page.contains("`git::http://`") && page.contains("The URL must use HTTPS"));
    Ok(())
}

#[test]
fn misspelled_examples_are_detected() -> Result<()> {
    let bench = Bench::open()?;
    for yaml in [
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, typo: 1}",
        "spec: {plan: {typo: 1}}",
        "providers: {typo: 1}",
        "extraContainers: [{name: a, image: a, typo: 1}]",
    ] {
        let error = validate(&bench, yaml).unwrap_err().to_string();
        assert!(error.contains("typo"), "{error}");
    }
    Ok(())
}
