//! Flux's controllers as processes, for one namespace or for all. They have the administrator's
//! permissions. CI does not build them, so only ignored tests may use them.
//!
//! They need a private control plane. Their CRDs, and the finalizers that remain when they stop, would affect other tests.

use std::{
    fs::File,
    path::Path,
    process::{Child, Command, Stdio},
};

use anyhow::{Context, Result};
use ashlar_testkit::{
    process::tail,
    release,
    tools::{self, Group},
};
use tempfile::TempDir;

use crate::{Namespace, tool};

/// The kinds that Workspaces take their sources from.
pub const KINDS: [&str; 4] = [
    "gitrepositories",
    "ocirepositories",
    "buckets",
    "externalartifacts",
];

/// Running controllers, which are killed when this is dropped.
pub struct Flux {
    _controllers: Vec<Controller>,
}

impl Flux {
    /// Installs the CRDs of the sources, and starts source-controller.
    pub fn start(namespace: &Namespace) -> Result<Self> {
        Ok(Self {
            _controllers: vec![source_controller(namespace, Scope::Namespace)?],
        })
    }

    /// Like [`Self::start`], and also starts kustomize-controller.
    pub fn with_kustomize_controller(namespace: &Namespace) -> Result<Self> {
        Ok(Self {
            _controllers: vec![
                source_controller(namespace, Scope::Namespace)?,
                kustomize_controller(namespace, Scope::Namespace)?,
            ],
        })
    }

    /// Starts source-controller, kustomize-controller and helm-controller for all namespaces.
    pub fn with_all_controllers(namespace: &Namespace) -> Result<Self> {
        Ok(Self {
            _controllers: vec![
                source_controller(namespace, Scope::Cluster)?,
                kustomize_controller(namespace, Scope::Cluster)?,
                helm_controller(namespace)?,
            ],
        })
    }
}

/// Which objects a controller watches.
#[derive(Clone, Copy, PartialEq)]
enum Scope {
    Namespace,
    Cluster,
}

fn source_controller(namespace: &Namespace, scope: Scope) -> Result<Controller> {
    namespace.bench.private_cluster()?;
    install_crds(namespace, &tool("ASHLAR_FLUX_DEFINITIONS")?)?;
    let directory = temporary_directory()?;
    let addresses = ashlar_testkit::ports::reserve_many::<3>()?.map(|port| format!("127.0.0.1:{port}"));
    let mut command = Command::new(tool("ASHLAR_FLUX_SOURCE_CONTROLLER")?);
    command
        .arg("--storage-path")
        .arg(directory.path())
        .arg(format!("--storage-addr={}", addresses[0]))
        .arg(format!("--storage-adv-addr={}", addresses[0]))
        .arg(format!("--metrics-addr={}", addresses[1]))
        .arg(format!("--health-addr={}", addresses[2]));
    Controller::start("source-controller", command, namespace, scope, directory)
}

fn kustomize_controller(namespace: &Namespace, scope: Scope) -> Result<Controller> {
    let tools = tools::build(&[Group::Kustomize])?;
    install_crds(namespace, tools.path("ASHLAR_KUSTOMIZE_DEFINITIONS")?)?;
    let mut command = Command::new(tools.path("ASHLAR_KUSTOMIZE_CONTROLLER")?);
    command.args([
        // The address 0 disables a server.
        "--metrics-addr=0",
        "--health-addr=0",
        // A Kustomization occupies a worker while it waits for a deletion or a health check.
        "--concurrent=16",
        "--requeue-dependency=5s",
        // Otherwise an approval commit waits until the health check of the previous commit has timed out.
        "--feature-gates=CancelHealthCheckOnNewRevision=true",
    ]);
    Controller::start(
        "kustomize-controller",
        command,
        namespace,
        scope,
        temporary_directory()?,
    )
}

fn helm_controller(namespace: &Namespace) -> Result<Controller> {
    let tools = tools::build(&[Group::HelmController])?;
    install_crds(namespace, tools.path("ASHLAR_HELM_CONTROLLER_DEFINITIONS")?)?;
    let mut command = Command::new(tools.path("ASHLAR_HELM_CONTROLLER")?);
    command.args([
        "--metrics-addr=0",
        "--health-addr=0",
        "--concurrent=16",
        "--requeue-dependency=5s",
    ]);
    Controller::start(
        "helm-controller",
        command,
        namespace,
        Scope::Cluster,
        temporary_directory()?,
    )
}

fn install_crds(namespace: &Namespace, definitions: &Path) -> Result<()> {
    let (bench, definitions) = (&namespace.bench, definitions.display().to_string());
    bench.kubectl(&["apply", "--server-side", "-f", &definitions])?;
    release::wait_for_crds(&bench.kubeconfig)
}

fn temporary_directory() -> Result<TempDir> {
    Ok(tempfile::Builder::new().prefix("f").tempdir_in("/tmp")?)
}

struct Controller {
    name: &'static str,
    child: Child,
    directory: TempDir,
}

impl Controller {
    fn start(
        name: &'static str,
        mut command: Command,
        namespace: &Namespace,
        scope: Scope,
        directory: TempDir,
    ) -> Result<Self> {
        let log = File::create(directory.path().join("log"))?;
        let child = command
            .env_clear()
            .env("KUBECONFIG", &namespace.bench.kubeconfig)
            .env("RUNTIME_NAMESPACE", &namespace.name)
            .env("HOME", directory.path())
            .env("TMPDIR", directory.path())
            .arg(format!("--watch-all-namespaces={}", scope == Scope::Cluster))
            .arg("--events-addr=")
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .spawn()
            .with_context(|| format!("cannot start {name}"))?;
        Ok(Self {
            name,
            child,
            directory,
        })
    }
}

impl Drop for Controller {
    #[expect(clippy::print_stderr, reason = "a failed test shows the controller's log")]
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
        if std::thread::panicking() {
            let log = tail(&self.directory.path().join("log"), 4000).unwrap_or_default();
            eprintln!("{}'s log ends:\n{log}", self.name);
        }
    }
}
