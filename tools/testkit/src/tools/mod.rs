//! The pinned tools that tests need. Each is installed or built once, into the cache directory.
//!
//! A later call starts no process. A program on PATH never replaces a pinned tool.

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

use anyhow::{Context, Result};
use clap::ValueEnum;

pub use go::{command as go, vet_commands as go_vet};
pub use kubernetes::KubernetesVersion;

/// Tools that are built together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub enum Group {
    /// random, tls, time, local, archive, external, and the test providers ambient, kiln, kilnv5 and snoop, in one plugin mirror.
    #[value(alias = "testproviders")]
    Providers,
    /// kube-apiserver, kube-controller-manager, etcd and kubectl.
    Kube,
    /// helm.
    Helm,
    /// The Prometheus server.
    Prometheus,
    /// Terraform and OpenTofu, for comparisons.
    Terraform,
    /// Terragrunt.
    Terragrunt,
    /// Flux's source-controller, with its CRDs.
    Flux,
    /// Flux's kustomize-controller, with its CRD.
    Kustomize,
    /// Flux's helm-controller, with its CRD.
    HelmController,
    /// Argo CD, with its manifests, Redis and Kustomize.
    ArgoCd,
    /// A program that evaluates objects with kstatus and with the Lua scripts for Argo CD.
    Gitops,
    /// Source servers: Git over HTTP and SSH, an OCI registry, and a module registry.
    Hosts,
    /// The Gitea server.
    Gitea,
    /// GitHub's OpenAPI description, reduced to the requests that its stand-in serves.
    GithubOpenapi,
    /// A mirror with the providers kubernetes and aws and those of `Providers`, and moto, a mock of AWS.
    Clouds,
    /// The tools of `Clouds`, and a mirror that also has google, helm, http, null and cloudinit.
    Comparison,
    /// Vault, PostgreSQL, and a mirror with their providers.
    Vault,
    /// moto without the providers.
    Moto,
    /// Azurite, an emulator of Azure Storage, with Node.js.
    Azurite,
    /// fake-gcs-server, an emulator of Google Cloud Storage.
    FakeGcs,
    /// A proxy that records the requests to a provider.
    Recorder,
    /// cargo-fuzz.
    Fuzz,
    /// kubelet, kube-scheduler and kube-proxy.
    Node,
    /// A mirror with only the providers of `examples/quickstart`. It does not need Go.
    Quickstart,
    /// A mirror with only the kubernetes provider.
    KubernetesProvider,
    /// A mirror with the providers helm and http.
    HelmProvider,
    /// A mirror with the providers dns, kubectl and restapi.
    TrialProviders,
    /// cargo-nextest, which runs the tests.
    Nextest,
    /// axe-core, Biome and TypeScript, which check the console, with Node.js.
    Web,
    /// actionlint, ruff, mypy, shellcheck and selene.
    Linters,
    /// conftest, and a prefix with Checkov and its Python.
    Scanners,
}

impl Group {
    /// The groups that the scenarios need.
    pub const DEFAULT: [Group; 9] = [
        Group::Providers,
        Group::Kube,
        Group::Helm,
        Group::Terraform,
        Group::Hosts,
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
            Group::KubernetesProvider => {
                files.insert("ASHLAR_KUBERNETES_MIRROR", conda::KUBERNETES_PROVIDER.plugins()?);
            }
            Group::HelmProvider => {
                files.insert("ASHLAR_HELM_MIRROR", conda::HELM_PROVIDER.plugins()?);
            }
            Group::TrialProviders => {
                files.insert("ASHLAR_TRIAL_MIRROR", conda::TRIAL_PROVIDERS.plugins()?);
            }
            Group::Nextest => {
                files.insert("ASHLAR_NEXTEST", conda::NEXTEST.program("cargo-nextest")?);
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
            Group::Terragrunt => {
                files.insert("ASHLAR_TERRAGRUNT", conda::TERRAGRUNT.program("terragrunt")?);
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
            Group::HelmController => {
                let entry = go::build(&go::HELM_CONTROLLER)?;
                files.insert("ASHLAR_HELM_CONTROLLER", entry.join("helm-controller"));
                files.insert("ASHLAR_HELM_CONTROLLER_DEFINITIONS", entry.join("definitions"));
            }
            Group::ArgoCd => argo_cd(files)?,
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
                let (plugins, settings) = mirror::join(&cloud_providers()?)?;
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
                let mut providers = cloud_providers()?;
                providers.push(conda::COMPARISON_PROVIDERS.plugins()?);
                files.insert("ASHLAR_COMPARISON_MIRROR", mirror::join(&providers)?.0);
            }
            Group::Vault => {
                files.insert("ASHLAR_VAULT", conda::VAULT.program("vault")?);
                files.insert("ASHLAR_VAULT_MIRROR", conda::VAULT.plugins()?);
                files.insert("ASHLAR_POSTGRES", conda::POSTGRES.install()?.join("bin"));
            }
            Group::Recorder => {
                files.insert("ASHLAR_RECORDER", go::build(&go::RECORDER)?.join("recorder"));
            }
            Group::Linters => linters(files)?,
            Group::Scanners => scanners(files)?,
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

fn argo_cd(files: &mut BTreeMap<&'static str, PathBuf>) -> Result<()> {
    let entry = go::build(&go::ARGO_CD)?;
    files.extend([
        ("ASHLAR_ARGOCD", entry.join("argocd")),
        ("ASHLAR_ARGOCD_MANIFESTS", entry.join("install.yaml")),
        ("ASHLAR_ARGOCD_GIT_WRAPPER", entry.join("git-verify-wrapper.sh")),
        ("ASHLAR_KUSTOMIZE", conda::ARGO_CD_SUPPORT.program("kustomize")?),
        ("ASHLAR_REDIS", conda::ARGO_CD_SUPPORT.program("redis-server")?),
    ]);
    Ok(())
}

fn linters(files: &mut BTreeMap<&'static str, PathBuf>) -> Result<()> {
    files.insert("ASHLAR_ACTIONLINT", conda::LINTERS.program("actionlint")?);
    files.insert("ASHLAR_RUFF", conda::LINTERS.program("ruff")?);
    files.insert("ASHLAR_SHELLCHECK", conda::LINTERS.program("shellcheck")?);
    files.insert("ASHLAR_SELENE", conda::LINTERS.program("selene")?);
    // mypy reads the annotations of the libraries that the scripts import.
    files.insert(
        "ASHLAR_MYPY",
        python::install("mypy", &[python::MYPY, python::RATTLER])?,
    );
    Ok(())
}

fn scanners(files: &mut BTreeMap<&'static str, PathBuf>) -> Result<()> {
    files.insert("ASHLAR_CONFTEST", conda::CONFTEST.program("conftest")?);
    files.insert("ASHLAR_CHECKOV_PREFIX", conda::CHECKOV.install()?);
    Ok(())
}

/// Mirrors of the providers that need no server.
fn offline_providers() -> Result<Vec<PathBuf>> {
    Ok(vec![
        conda::QUICKSTART_PROVIDERS.plugins()?,
        conda::UTILITY_PROVIDERS.plugins()?,
        go::build(&go::TEST_PROVIDERS)?,
    ])
}

fn cloud_providers() -> Result<Vec<PathBuf>> {
    let mut providers = offline_providers()?;
    providers.extend([
        conda::KUBERNETES_PROVIDER.plugins()?,
        conda::AWS_PROVIDER.plugins()?,
    ]);
    Ok(providers)
}

/// Returns the path of the pinned `kubectl`, installing it if necessary.
pub fn kubectl() -> Result<PathBuf> {
    conda::KUBECTL.program("kubectl")
}

/// Returns a mirror with the test providers, built for Linux on this architecture.
pub fn test_providers_for(architecture: &str) -> Result<PathBuf> {
    go::build_for(&go::TEST_PROVIDERS, &format!("linux_{architecture}"))
}

/// Returns the path of the pinned `zig`, installing it if necessary.
pub fn zig() -> Result<PathBuf> {
    conda::ZIG.program("zig")
}

/// Returns the path of the pinned `chrt`, installing it if necessary.
pub fn chrt() -> Result<PathBuf> {
    conda::UTIL_LINUX.program("chrt")
}

/// Returns the path of the pinned `cargo-deny`, installing it if necessary.
pub fn cargo_deny() -> Result<PathBuf> {
    conda::CARGO_DENY.program("cargo-deny")
}

/// Returns the path of the pinned `mdbook` or `lychee`, installing them if necessary.
pub fn site_program(name: &str) -> Result<PathBuf> {
    conda::SITE.program(name)
}

/// Paths of built tools by the environment variable that names them.
#[derive(Clone, Debug, Default)]
pub struct Tools(BTreeMap<&'static str, PathBuf>);

impl Tools {
    /// The path for this variable. Fails if its group was not requested.
    pub fn path(&self, variable: &str) -> Result<&Path> {
        self.0
            .get(variable)
            .map(PathBuf::as_path)
            .with_context(|| format!("{variable} is in no group that was requested"))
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

/// Installs or builds the missing tools of these groups.
pub fn build(groups: &[Group]) -> Result<Tools> {
    let mut files = BTreeMap::new();
    groups.iter().try_for_each(|group| group.build(&mut files))?;
    Ok(Tools(files))
}
