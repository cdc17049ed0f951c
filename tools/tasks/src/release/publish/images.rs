//! Builds the images of one architecture as OCI archives, and joins the archives into multi-architecture indexes.

use std::env::consts::ARCH;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use ashlar_testkit::{layout, process};
use serde_json::Value;

use super::assets::Repository;
use super::buildah;
use crate::release::dist::{self, VERSION};
use crate::release::notices;

/// The published stages of the Dockerfile, each with the suffix of its tag.
const STAGES: [(&str, &str); 2] = [("operator", ""), ("shell", "-shell")];

#[derive(Clone, Copy, PartialEq, clap::ValueEnum)]
pub(super) enum Architecture {
    Amd64,
    Arm64,
}

impl Architecture {
    /// The name in image indexes and krew manifests.
    pub(super) fn go_name(self) -> &'static str {
        match self {
            Self::Amd64 => "amd64",
            Self::Arm64 => "arm64",
        }
    }

    /// The name in the files of a release.
    pub(super) fn rust_name(self) -> &'static str {
        match self {
            Self::Amd64 => "x86_64",
            Self::Arm64 => "aarch64",
        }
    }
}

pub(super) fn build(
    directory: &Path,
    repository: &Repository,
    commit: &str,
    prebuilt: Option<&Path>,
) -> Result<()> {
    let replacement = prebuilt.map(replace_build_stage).transpose()?;
    let labels = [
        ("source", repository.url()),
        ("revision", commit),
        ("version", VERSION),
        ("licenses", env!("CARGO_PKG_LICENSE")),
    ];
    for (stage, _) in STAGES {
        let file = archive(directory, stage, ARCH);
        let mut build = buildah()?;
        build
            .args(["build", "--target", stage, "--file"])
            .arg(layout::root().join("Dockerfile"))
            .arg(format!("--build-arg=ASHLAR_COMMIT={commit}"))
            .args(labels.map(|(name, value)| format!("--label=org.opencontainers.image.{name}={value}")))
            .arg(format!("--tag=oci-archive:{}", file.display()));
        match &replacement {
            Some(context) => build
                .args(["--pull-never", "--build-context=system=/"])
                .arg(format!("--build-context=build={}", context.path().display()))
                .arg(context.path()),
            // Cached layers let both images share one compilation.
            None => build.arg("--layers").arg(layout::root()),
        };
        process::foreground(&mut build)?;
        println!("{}", file.display());
    }
    Ok(())
}

/// Returns a directory with the files that the Dockerfile's `build` stage produces.
fn replace_build_stage(ashlar: &Path) -> Result<tempfile::TempDir> {
    dist::check_version(ashlar)?;
    let context = tempfile::tempdir()?;
    dist::copy(ashlar, &context.path().join("ashlar"))?;
    dist::copy(&layout::root().join("LICENSE"), &context.path().join("LICENSE"))?;
    fs::write(context.path().join(notices::FILE), notices::generate()?)?;
    Ok(context)
}

fn archive(directory: &Path, stage: &str, architecture: &str) -> PathBuf {
    directory.join(format!("image-{VERSION}-{stage}-{architecture}.tar"))
}

/// An image index in Buildah's storage, which is removed on drop.
pub(super) struct Index {
    pub(super) name: String,
    /// The tag to publish it under.
    pub(super) tag: String,
}

/// Creates an index for each stage. Fails unless each has all `architectures`.
pub(super) fn indexes(directory: &Path, architectures: &[Architecture]) -> Result<Vec<Index>> {
    let mut indexes = Vec::new();
    for (stage, suffix) in STAGES {
        let index = Index {
            name: format!("localhost/ashlar-publish-{}:{stage}", std::process::id()),
            tag: format!("{VERSION}{suffix}"),
        };
        manifest(&["create", &index.name])?;
        for architecture in architectures {
            index.add(
                &archive(directory, stage, architecture.rust_name()),
                architecture.go_name(),
            )?;
        }
        indexes.push(index);
    }
    Ok(indexes)
}

impl Index {
    fn add(&self, file: &Path, architecture: &str) -> Result<()> {
        let advice = format!("run `cargo xtask publish images` on {architecture}");
        ensure!(file.is_file(), "{} is missing; {advice}", file.display());
        manifest(&["add", &self.name, &format!("oci-archive:{}", file.display())])?;
        let index: Value = serde_json::from_str(&manifest(&["inspect", &self.name])?)
            .context("cannot parse the output of buildah manifest inspect")?;
        let mut images = index["manifests"].as_array().into_iter().flatten();
        ensure!(
            images.any(|image| image["platform"]["architecture"] == architecture),
            "{} has another architecture; {advice}",
            file.display()
        );
        Ok(())
    }
}

impl Drop for Index {
    fn drop(&mut self) {
        if let Err(error) = manifest(&["rm", &self.name]) {
            eprintln!("warning: {error:#}");
        }
    }
}

fn manifest(arguments: &[&str]) -> Result<String> {
    process::output(buildah()?.arg("manifest").args(arguments))
}
