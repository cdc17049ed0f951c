//! A Kubernetes control plane on loopback: etcd, kube-apiserver with RBAC, kube-controller-manager, no node.
//!
//! Each has its own directory and random ports, so several can run concurrently. The programs are killed when the
//! [`Cluster`] that started them is dropped or its process dies, unless [`Cluster::detach`] was called.

mod api;
mod etcd;
mod pki;
pub mod pool;
mod program;
pub mod quota;
mod startup;

use std::fs;
use std::os::unix::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, Serialize};

pub use api::Api;
pub use etcd::Etcd;
pub use program::Program;

use crate::process::{self, ExitHook};
use crate::tools::{KubernetesVersion, Tools};

const SETTINGS: &str = "cluster.json";
/// The API server writes an audit log if this file exists.
const AUDIT_POLICY: &str = "audit-policy.json";
/// Further flags of the API server, one on each line.
const MORE_FLAGS: &str = "api-server-flags";
/// The address of the `kubernetes` Service.
pub const SERVICE_ADDRESS: &str = "10.96.0.1";

/// One control plane, running or not.
#[derive(Debug)]
pub struct Cluster {
    directory: PathBuf,
    settings: Settings,
    /// The process group of the programs, if this value owns them.
    owner: Option<ExitHook>,
}

/// The settings that are chosen when the directory is initialized.
#[derive(Debug, Serialize, Deserialize)]
struct Settings {
    ports: Ports,
    programs: Programs,
    /// Whether Pods and a kubelet use the API server.
    #[serde(default)]
    has_node: bool,
    /// Whether the API server enforces the permissions for owner references.
    #[serde(default)]
    is_strict: bool,
}

/// The kind of control plane to create.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Variant {
    Plain,
    Strict,
    ForNode,
}

/// The paths of the programs.
#[derive(Debug, Serialize, Deserialize)]
struct Programs {
    etcd: PathBuf,
    api_server: PathBuf,
    controller_manager: PathBuf,
    /// Absent in older settings files, which use the `kubectl` on PATH.
    kubectl: Option<PathBuf>,
    /// Whether this API server needs flags to serve MutatingAdmissionPolicy.
    #[serde(default)]
    has_beta_mutating_policies: bool,
}

impl Programs {
    fn of(tools: &Tools) -> Result<Self> {
        Ok(Self {
            etcd: tools.path("ASHLAR_ETCD")?.to_path_buf(),
            api_server: tools.path("ASHLAR_KUBE_APISERVER")?.to_path_buf(),
            controller_manager: tools.path("ASHLAR_KUBE_CONTROLLER_MANAGER")?.to_path_buf(),
            kubectl: Some(tools.path("ASHLAR_KUBECTL")?.to_path_buf()),
            has_beta_mutating_policies: KubernetesVersion::selected()?.has_beta_mutating_policies(),
        })
    }
}

#[derive(Debug, Serialize, Deserialize)]
struct Ports {
    etcd: u16,
    etcd_peer: u16,
    api_server: u16,
    controller_manager: u16,
}

impl Cluster {
    /// Starts the control plane in `directory`, and waits until it is ready. A new directory is initialized, and running
    /// programs are not restarted. `tools` must contain the group `Kube`.
    pub fn up(directory: &Path, tools: &Tools) -> Result<Self> {
        Self::launch(directory, tools, Variant::Plain)
    }

    /// Like [`Self::up`], with the admission plugin `OwnerReferencesPermissionEnforcement`, which OpenShift enables.
    /// Call [`quota::install`] for each namespace to complete the strict setup.
    pub fn up_strict(directory: &Path, tools: &Tools) -> Result<Self> {
        Self::launch(directory, tools, Variant::Strict)
    }

    /// Like [`Self::up`], but the API server listens on port 443 of [`SERVICE_ADDRESS`], so Pods need no kube-proxy.
    /// The caller's network namespace must have that address.
    pub fn up_for_node(directory: &Path, tools: &Tools) -> Result<Self> {
        Self::launch(directory, tools, Variant::ForNode)
    }

    /// Like [`Self::up`] for a new control plane, and records the requests of `user` in [`Self::audit_log`].
    pub fn up_audited(directory: &Path, tools: &Tools, user: &str) -> Result<Self> {
        let policy = serde_json::json!({
            "apiVersion": "audit.k8s.io/v1",
            "kind": "Policy",
            "omitStages": ["RequestReceived"],
            "rules": [{"level": "Metadata", "users": [user]}],
        });
        fs::create_dir_all(directory)?;
        fs::write(directory.join(AUDIT_POLICY), policy.to_string())?;
        Self::up(directory, tools)
    }

    /// The audit log, with one JSON event per line.
    pub fn audit_log(&self) -> PathBuf {
        self.directory.join("logs").join("audit.jsonl")
    }

    fn launch(directory: &Path, tools: &Tools, variant: Variant) -> Result<Self> {
        let directory = std::path::absolute(directory)?;
        SocketAddr::from_pathname(directory.join(api::SOCKET)).with_context(|| {
            format!(
                "the path {} is too long for the control plane's Unix socket: use a shorter directory",
                directory.display()
            )
        })?;
        fs::create_dir_all(&directory).with_context(|| format!("cannot create {}", directory.display()))?;
        let _lock = process::lock(&directory.join("lock"), "cluster")?;
        let fresh = !directory.join(SETTINGS).exists();
        let mut attempts = if fresh { 3 } else { 1 };
        loop {
            attempts -= 1;
            let mut cluster = if fresh {
                Self::initialize(&directory, tools, variant)?
            } else {
                Self::resume(&directory, tools)?
            };
            ensure!(
                cluster.settings.is_strict || variant != Variant::Strict,
                "the control plane in {} is not strict: use another directory, or delete it with `cargo xtask cluster down --delete --dir`",
                directory.display()
            );
            cluster.owner = Some(ExitHook::kill_group()?);
            match cluster.start_all() {
                Ok(()) => return Ok(cluster),
                // Another process took a free port before the program could bind it.
                Err(error) if attempts > 0 && cluster.has_port_conflict() => {
                    eprintln!("cluster: trying other ports ({error:#})");
                    cluster.kill_all()?;
                    process::remove_directory(&directory.join("etcd"))?;
                }
                Err(error) => {
                    cluster.kill_all()?;
                    return Err(error);
                }
            }
        }
    }

    /// The control plane in `directory`, if that was initialized.
    pub fn open(directory: &Path) -> Result<Option<Self>> {
        let directory = std::path::absolute(directory)?;
        if directory.join(SETTINGS).exists() {
            Self::read(&directory).map(Some)
        } else {
            Ok(None)
        }
    }

    fn read(directory: &Path) -> Result<Self> {
        let file = directory.join(SETTINGS);
        let text = fs::read(&file).with_context(|| format!("cannot read {}", file.display()))?;
        let settings =
            serde_json::from_slice(&text).with_context(|| format!("{} is not valid", file.display()))?;
        Ok(Self {
            directory: directory.to_path_buf(),
            settings,
            owner: None,
        })
    }

    fn initialize(directory: &Path, tools: &Tools, variant: Variant) -> Result<Self> {
        let has_node = variant == Variant::ForNode;
        let [etcd, etcd_peer, api_server, controller_manager] = crate::ports::reserve_many()?;
        let ports = Ports {
            etcd,
            etcd_peer,
            api_server: if has_node { 443 } else { api_server },
            controller_manager,
        };
        let settings = Settings {
            ports,
            programs: Programs::of(tools)?,
            has_node,
            is_strict: variant == Variant::Strict,
        };
        let cluster = Self {
            directory: directory.to_path_buf(),
            settings,
            owner: None,
        };
        for name in ["logs", "pids"] {
            fs::create_dir_all(directory.join(name))?;
        }
        pki::create(&cluster.pki())?;
        pki::write_kubeconfig(&cluster.pki(), "admin", &cluster.url(), &cluster.kubeconfig())?;
        pki::write_kubeconfig(
            &cluster.pki(),
            "controller-manager",
            &cluster.url(),
            &cluster.manager_kubeconfig(),
        )?;
        cluster.save()?;
        Ok(cluster)
    }

    /// Opens an existing directory with the current programs, because the cache may no longer have the earlier ones.
    fn resume(directory: &Path, tools: &Tools) -> Result<Self> {
        let mut cluster = Self::read(directory)?;
        cluster.settings.programs = Programs::of(tools)?;
        cluster.save()?;
        Ok(cluster)
    }

    fn save(&self) -> Result<()> {
        let file = self.directory.join(SETTINGS);
        fs::write(&file, serde_json::to_vec_pretty(&self.settings)?)
            .with_context(|| format!("cannot write {}", file.display()))
    }

    /// A `kubectl` command as the administrator of this control plane.
    pub fn kubectl(&self) -> Command {
        let mut command = Command::new(
            self.settings
                .programs
                .kubectl
                .as_deref()
                .unwrap_or("kubectl".as_ref()),
        );
        command.arg("--kubeconfig").arg(self.kubeconfig());
        // Garbage collection takes a quarter of the CPU time of a short command.
        command.env("GOGC", "400");
        command
    }

    /// The administrator's client, which is much cheaper than kubectl.
    pub fn api(&self) -> Api {
        Api::of(&self.kubeconfig())
    }

    /// The administrator's kubeconfig, with embedded credentials.
    pub fn kubeconfig(&self) -> PathBuf {
        self.directory.join("kubeconfig")
    }

    /// The URL of the API server.
    pub fn url(&self) -> String {
        format!("https://{}:{}", self.address(), self.settings.ports.api_server)
    }

    fn address(&self) -> &'static str {
        if self.settings.has_node {
            SERVICE_ADDRESS
        } else {
            "127.0.0.1"
        }
    }

    /// The CA certificate that signs the cluster's server and client certificates.
    pub fn certificate_authority(&self) -> PathBuf {
        self.pki().join("ca.crt")
    }

    /// The paths of a certificate for 127.0.0.1 and of its key. Another test server can use them too.
    pub fn serving_certificate(&self) -> [PathBuf; 2] {
        ["api-server.crt", "api-server.key"].map(|name| self.pki().join(name))
    }

    /// Restarts the API server, which then accepts the issuer's ID tokens, with the email address as the username.
    pub fn trust_issuer(&self, url: &str, client_id: &str) -> Result<()> {
        let flags = format!(
            "--oidc-issuer-url={url}\n--oidc-client-id={client_id}\n--oidc-username-claim=email\n--oidc-ca-file={}\n",
            self.certificate_authority().display()
        );
        self.restart_with_flags(&flags)
    }

    /// Restarts the API server as one of several. It then establishes a new CRD only after five seconds.
    pub fn imitate_high_availability(&self) -> Result<()> {
        self.restart_with_flags("--apiserver-count=2\n")
    }

    fn restart_with_flags(&self, lines: &str) -> Result<()> {
        fs::write(self.directory.join(MORE_FLAGS), lines)?;
        self.restart_api_server()
    }

    /// The directory that contains its data, certificates and logs.
    pub fn directory(&self) -> &Path {
        &self.directory
    }

    fn pki(&self) -> PathBuf {
        self.directory.join("pki")
    }

    fn manager_kubeconfig(&self) -> PathBuf {
        self.directory.join("controller-manager.kubeconfig")
    }

    /// The log of a program since its last start.
    pub fn log(&self, program: Program) -> PathBuf {
        self.directory
            .join("logs")
            .join(format!("{}.log", program.name()))
    }

    /// Leaves the programs running after this value is dropped. [`Self::open`] can find them again.
    pub fn detach(&mut self) -> Result<()> {
        self.owner.take().map_or(Ok(()), ExitHook::cancel)
    }

    /// Stops all programs gracefully and retains the data, from which [`Self::up`] can continue.
    pub fn down(&self) -> Result<()> {
        Program::STOP_ORDER
            .into_iter()
            .try_for_each(|program| self.stop(program))
    }

    /// Kills all programs and removes the directory.
    pub fn destroy(self) -> Result<()> {
        self.kill_all()?;
        process::remove_directory(&self.directory)
    }

    /// Kills all programs and retains the data.
    pub fn kill_all(&self) -> Result<()> {
        Program::STOP_ORDER
            .into_iter()
            .try_for_each(|program| self.kill(program))
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        if self.owner.is_some() {
            // Unlike the hook, this waits until the programs have exited. If it fails, the hook still kills them.
            let _ = self.kill_all();
        }
    }
}
