//! The pinned tools that tests need and the product does not: installed or built once, kept in the cache folder, found by hash.
//!
//! A second call finds everything in place and starts no process. Nothing is taken from PATH in place of a pinned tool.

mod cache;
mod conda;
mod fuzz;
mod go;
mod kubernetes;
mod mirror;
mod npm;
mod openapi;
mod python;

use std::collections::BTreeMap;
use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail};
use clap::ValueEnum;

pub use kubernetes::KubernetesVersion;

/// Tools that are built together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub enum Group {
    /// random, tls, time, local, archive, external, and the test providers kiln, kilnv5 and snoop, in one plugin mirror.
    #[value(alias = "testproviders")]
    Providers,
    /// kube-apiserver, kube-controller-manager, etcd and kubectl.
    Kube,
    /// helm.
    Helm,
    /// The Prometheus server.
    Prometheus,
    /// Terraform and OpenTofu, to compare with.
    Terraform,
    /// Flux's source-controller, with the definitions of its kinds.
    Flux,
    /// Flux's kustomize-controller, with its CRD; built only when named.
    Kustomize,
    /// A program that evaluates objects with kstatus and with the Lua scripts for Argo CD.
    Gitops,
    /// Servers of sources on loopback: git over http and ssh, an OCI registry, and a fake module registry.
    Hosts,
    /// The Gitea server.
    Gitea,
    /// GitHub's OpenAPI description, reduced to the requests that its stand-in serves.
    GithubOpenapi,
    /// The providers kubernetes and aws in a plugin mirror with those of `Providers`, and moto, which answers as AWS does;
    /// built where they are needed.
    Clouds,
    /// The tools of `Clouds`, and a mirror that also has google, helm, null and cloudinit; built only when named.
    Comparison,
    /// moto without the providers.
    Moto,
    /// Azurite, an emulator of Azure Storage, with Node.js; installed only when named.
    Azurite,
    /// fake-gcs-server, an emulator of Google Cloud Storage; built only when named.
    FakeGcs,
    /// A proxy that records the requests to a provider; built where it is needed.
    Recorder,
    /// cargo-fuzz; built only when named.
    Fuzz,
    /// kubelet, kube-scheduler and kube-proxy; built only when named.
    Node,
    /// A plugin mirror with only the providers of the quickstart. It does not need Go.
    Quickstart,
    /// axe-core, Biome and TypeScript, which check the console, with Node.js.
    Web,
    /// actionlint, ruff, mypy, shellcheck and selene.
    Linters,
}

impl Group {
    /// What is built when no group is named.
    pub const DEFAULT: [Group; 10] = [
        Group::Providers,
        Group::Kube,
        Group::Helm,
        Group::Terraform,
        Group::Hosts,
        Group::Flux,
        Group::Prometheus,
        Group::Gitops,
        Group::Gitea,
        Group::GithubOpenapi,
    ];

    fn build(self, files: &mut BTreeMap<&'static str, PathBuf>) -> Result<()> {
        match self {
            Group::Providers => {
                let (plugins, settings) = mirror::join(&offline_providers()?)?;
                files.insert("ASHLAR_PLUGIN_MIRROR", plugins);
                files.insert("ASHLAR_TERRAFORM_CONFIG", settings);
            }
            Group::Quickstart => {
                // The mirror of `Providers` is a superset, so it takes precedence.
                files
                    .entry("ASHLAR_PLUGIN_MIRROR")
                    .or_insert(conda::QUICKSTART_PROVIDERS.plugins()?);
            }
            Group::Kube => {
                files.insert("ASHLAR_KUBECTL", kubectl()?);
                files.insert(
                    "ASHLAR_KUBE_APISERVER",
                    conda::KUBE_SERVER.program("kube-apiserver")?,
                );
                files.insert(
                    "ASHLAR_KUBE_CONTROLLER_MANAGER",
                    conda::KUBE_SERVER.program("kube-controller-manager")?,
                );
                files.insert("ASHLAR_ETCD", go::build(&go::ETCD)?.join("etcd"));
            }
            Group::Helm => {
                files.insert("ASHLAR_HELM", conda::HELM.program("helm")?);
            }
            Group::Prometheus => {
                files.insert("ASHLAR_PROMETHEUS", conda::PROMETHEUS.program("prometheus")?);
            }
            Group::Terraform => {
                files.insert("ASHLAR_TERRAFORM", conda::TERRAFORM.program("terraform")?);
                files.insert("ASHLAR_TOFU", conda::TERRAFORM.program("tofu")?);
            }
            Group::Flux => {
                let entry = go::build(&go::FLUX)?;
                files.insert("ASHLAR_FLUX_SOURCE_CONTROLLER", entry.join("source-controller"));
                files.insert("ASHLAR_FLUX_DEFINITIONS", entry.join("definitions"));
            }
            Group::Kustomize => {
                let entry = go::build(&go::KUSTOMIZE)?;
                files.insert("ASHLAR_KUSTOMIZE_CONTROLLER", entry.join("kustomize-controller"));
                files.insert("ASHLAR_KUSTOMIZE_DEFINITIONS", entry.join("definitions"));
            }
            Group::Gitops => {
                files.insert("ASHLAR_GITOPS", go::build(&go::GITOPS)?.join("gitops"));
            }
            Group::Hosts => {
                files.insert("ASHLAR_HOSTS", go::build(&go::HOSTS)?.join("hosts"));
            }
            Group::Gitea => {
                files.insert("ASHLAR_GITEA", conda::GITEA.program("gitea")?);
            }
            Group::GithubOpenapi => {
                files.insert("ASHLAR_GITHUB_OPENAPI", openapi::github()?);
            }
            Group::Clouds => {
                let mut providers = offline_providers()?;
                providers.push(conda::CLOUD_PROVIDERS.plugins()?);
                let (plugins, settings) = mirror::join(&providers)?;
                files.insert("ASHLAR_CLOUD_MIRROR", plugins);
                files.insert("ASHLAR_CLOUD_TERRAFORM_CONFIG", settings);
                Group::Moto.build(files)?;
            }
            Group::Moto => {
                files.insert("ASHLAR_MOTO", python::install("moto", &[python::MOTO])?);
            }
            Group::Azurite => {
                files.insert("ASHLAR_NODEJS", conda::NODEJS.program("node")?);
                files.insert(
                    "ASHLAR_AZURITE",
                    npm::install("azurite")?.join(".bin/azurite-blob"),
                );
            }
            Group::Web => {
                let modules = npm::install("web")?;
                files.insert("ASHLAR_NODEJS", conda::NODEJS.program("node")?);
                files.insert("ASHLAR_AXE", modules.join("axe-core/axe.min.js"));
                files.insert("ASHLAR_BIOME", modules.join(".bin/biome"));
                files.insert("ASHLAR_TSC", modules.join(".bin/tsc"));
            }
            Group::FakeGcs => {
                files.insert(
                    "ASHLAR_FAKE_GCS",
                    go::build(&go::FAKE_GCS)?.join("fake-gcs-server"),
                );
            }
            Group::Comparison => {
                Group::Clouds.build(files)?;
                let mut providers = offline_providers()?;
                providers.extend([
                    conda::CLOUD_PROVIDERS.plugins()?,
                    conda::COMPARISON_PROVIDERS.plugins()?,
                ]);
                files.insert("ASHLAR_COMPARISON_MIRROR", mirror::join(&providers)?.0);
            }
            Group::Recorder => {
                files.insert("ASHLAR_RECORDER", go::build(&go::RECORDER)?.join("recorder"));
            }
            Group::Linters => {
                files.insert("ASHLAR_ACTIONLINT", conda::LINTERS.program("actionlint")?);
                files.insert("ASHLAR_RUFF", conda::LINTERS.program("ruff")?);
                files.insert("ASHLAR_SHELLCHECK", conda::LINTERS.program("shellcheck")?);
                files.insert("ASHLAR_SELENE", conda::LINTERS.program("selene")?);
                // mypy reads the annotations of the libraries that the scripts import.
                files.insert(
                    "ASHLAR_MYPY",
                    python::install("mypy", &[python::MYPY, python::RATTLER])?,
                );
            }
            Group::Fuzz => {
                files.insert("ASHLAR_CARGO_FUZZ", fuzz::build()?.join("bin/cargo-fuzz"));
            }
            Group::Node => {
                files.insert("ASHLAR_KUBELET", conda::KUBE_NODE.program("kubelet")?);
                files.insert(
                    "ASHLAR_KUBE_SCHEDULER",
                    conda::KUBE_SERVER.program("kube-scheduler")?,
                );
                files.insert("ASHLAR_KUBE_PROXY", conda::KUBE_NODE.program("kube-proxy")?);
            }
        }
        Ok(())
    }
}

/// Mirrors of the providers that need no server.
fn offline_providers() -> Result<Vec<PathBuf>> {
    Ok(vec![
        conda::QUICKSTART_PROVIDERS.plugins()?,
        conda::UTILITY_PROVIDERS.plugins()?,
        go::build(&go::TEST_PROVIDERS)?,
    ])
}

/// Returns the path of the pinned `kubectl`, installing it if necessary.
pub fn kubectl() -> Result<PathBuf> {
    conda::KUBECTL.program("kubectl")
}

/// Returns the path of the pinned `cargo-deny`, installing it if necessary.
pub fn cargo_deny() -> Result<PathBuf> {
    conda::CARGO_DENY.program("cargo-deny")
}

/// Paths of built tools by the environment variable that names them.
#[derive(Clone, Debug, Default)]
pub struct Tools(BTreeMap<&'static str, PathBuf>);

impl Tools {
    /// The path that goes by this variable. It fails when its group was not asked for.
    pub fn path(&self, variable: &str) -> Result<&Path> {
        self.0
            .get(variable)
            .map(PathBuf::as_path)
            .with_context(|| format!("{variable} is in no group that was built"))
    }

    /// All variables with their paths, by name.
    pub fn variables(&self) -> impl Iterator<Item = (&'static str, &Path)> {
        self.0.iter().map(|(name, path)| (*name, path.as_path()))
    }

    /// Sets all variables on a command, and puts the pinned `kubectl` first on its PATH.
    pub fn set<'a>(&self, command: &'a mut Command) -> &'a mut Command {
        if let Some(bin) = self.0.get("ASHLAR_KUBECTL").and_then(|kubectl| kubectl.parent()) {
            let mut path = bin.as_os_str().to_owned();
            if let Some(inherited) = env::var_os("PATH") {
                path.push(":");
                path.push(inherited);
            }
            command.env("PATH", path);
        }
        command.envs(self.variables())
    }
}

/// Builds what is missing of these groups. All are tried; the error names each that failed.
pub fn build(groups: &[Group]) -> Result<Tools> {
    let mut files = BTreeMap::new();
    let mut faults = Vec::new();
    for group in groups {
        if let Err(error) = group.build(&mut files) {
            faults.push(format!("{group:?}: {error:#}"));
        }
    }
    if !faults.is_empty() {
        bail!("some tools could not be built:\n{}", faults.join("\n"));
    }
    Ok(Tools(files))
}
