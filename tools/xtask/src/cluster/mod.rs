//! A Kubernetes control plane on loopback: etcd, kube-apiserver with RBAC, kube-controller-manager, no node.
//!
//! All state of one lies in one folder, and every port is picked at random, so several run side by side. The programs
//! outlive the process that started them, until [`Cluster::down`]; nothing outside the folder is written.

mod api;
mod pki;
mod program;
pub mod quota;
mod startup;

use std::fs;
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, Serialize};

pub use api::Api;
pub use program::Program;

use crate::process;
use crate::tools::{KubernetesVersion, Tools};

const SETTINGS: &str = "cluster.json";
/// The API server writes an audit log if this file exists.
const AUDIT_POLICY: &str = "audit-policy.json";
/// Further flags of the API server, one on each line.
const OIDC_FLAGS: &str = "oidc-flags";
/// The address of the `kubernetes` Service.
pub const SERVICE_ADDRESS: &str = "10.96.0.1";

/// One control plane, running or not.
#[derive(Debug)]
pub struct Cluster {
    folder: PathBuf,
    settings: Settings,
}

/// What is fixed when the folder is laid out.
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

/// Where the programs are.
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
    /// Starts the control plane of this folder, laying the folder out when it is new, and waits until it serves. What
    /// runs already is left alone. `tools` needs the group `Kube`.
    pub fn up(folder: &Path, tools: &Tools) -> Result<Self> {
        Self::launch(folder, tools, Variant::Plain)
    }

    /// Like [`Self::up`], with the admission plugin `OwnerReferencesPermissionEnforcement`, which OpenShift enables.
    /// Call [`quota::install`] for each namespace to complete the strict setup.
    pub fn up_strict(folder: &Path, tools: &Tools) -> Result<Self> {
        Self::launch(folder, tools, Variant::Strict)
    }

    /// Like [`Self::up`], but the API server listens on port 443 of [`SERVICE_ADDRESS`], so Pods need no kube-proxy.
    /// The caller's network namespace must have that address.
    pub fn up_for_node(folder: &Path, tools: &Tools) -> Result<Self> {
        Self::launch(folder, tools, Variant::ForNode)
    }

    /// Like [`Self::up`] for a new control plane, and records the requests of `user` in [`Self::audit_log`].
    pub fn up_audited(folder: &Path, tools: &Tools, user: &str) -> Result<Self> {
        let policy = serde_json::json!({
            "apiVersion": "audit.k8s.io/v1",
            "kind": "Policy",
            "omitStages": ["RequestReceived"],
            "rules": [{"level": "Metadata", "users": [user]}],
        });
        fs::create_dir_all(folder)?;
        fs::write(folder.join(AUDIT_POLICY), policy.to_string())?;
        Self::up(folder, tools)
    }

    /// The audit log, with one JSON event per line.
    pub fn audit_log(&self) -> PathBuf {
        self.folder.join("logs").join("audit.jsonl")
    }

    fn launch(folder: &Path, tools: &Tools, variant: Variant) -> Result<Self> {
        let folder = std::path::absolute(folder)?;
        fs::create_dir_all(&folder).with_context(|| format!("cannot make {}", folder.display()))?;
        let _lock = process::lock(&folder.join("lock"), "cluster")?;
        let fresh = !folder.join(SETTINGS).exists();
        let mut attempts = if fresh { 3 } else { 1 };
        loop {
            attempts -= 1;
            let cluster = if fresh {
                Self::lay_out(&folder, tools, variant)?
            } else {
                Self::resume(&folder, tools)?
            };
            ensure!(
                cluster.settings.is_strict || variant != Variant::Strict,
                "the control plane in {} is not strict: use another directory, or delete it with `cargo xtask cluster down --delete --dir`",
                folder.display()
            );
            match cluster.start_all() {
                Ok(()) => return Ok(cluster),
                // Another process took a port between our asking for a free one and the program's binding it.
                Err(error) if attempts > 0 && cluster.lost_a_port() => {
                    eprintln!("cluster: trying other ports ({error:#})");
                    cluster.kill_all()?;
                    process::remove_folder(&folder.join("etcd"))?;
                }
                Err(error) => {
                    cluster.kill_all()?;
                    return Err(error);
                }
            }
        }
    }

    /// The control plane that was laid out in this folder, or `None`.
    pub fn open(folder: &Path) -> Result<Option<Self>> {
        let folder = std::path::absolute(folder)?;
        if folder.join(SETTINGS).exists() {
            Self::read(&folder).map(Some)
        } else {
            Ok(None)
        }
    }

    fn read(folder: &Path) -> Result<Self> {
        let file = folder.join(SETTINGS);
        let text = fs::read(&file).with_context(|| format!("cannot read {}", file.display()))?;
        let settings =
            serde_json::from_slice(&text).with_context(|| format!("{} is damaged", file.display()))?;
        Ok(Self {
            folder: folder.to_path_buf(),
            settings,
        })
    }

    fn lay_out(folder: &Path, tools: &Tools, variant: Variant) -> Result<Self> {
        let has_node = variant == Variant::ForNode;
        let [etcd, etcd_peer, api_server, controller_manager] = free_ports()?;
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
            folder: folder.to_path_buf(),
            settings,
        };
        for name in ["logs", "pids"] {
            fs::create_dir_all(folder.join(name))?;
        }
        pki::lay_out(&cluster.pki())?;
        pki::kubeconfig(&cluster.pki(), "admin", &cluster.url(), &cluster.kubeconfig())?;
        pki::kubeconfig(
            &cluster.pki(),
            "controller-manager",
            &cluster.url(),
            &cluster.manager_kubeconfig(),
        )?;
        cluster.save()?;
        Ok(cluster)
    }

    /// A folder that was laid out before, with the programs of today: those of then may be gone from the cache.
    fn resume(folder: &Path, tools: &Tools) -> Result<Self> {
        let mut cluster = Self::read(folder)?;
        cluster.settings.programs = Programs::of(tools)?;
        cluster.save()?;
        Ok(cluster)
    }

    fn save(&self) -> Result<()> {
        let file = self.folder.join(SETTINGS);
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
        command
    }

    /// The administrator's kubeconfig; it holds its keys itself.
    pub fn kubeconfig(&self) -> PathBuf {
        self.folder.join("kubeconfig")
    }

    /// Where the API server serves.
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
        fs::write(self.folder.join(OIDC_FLAGS), flags)?;
        self.restart_api_server()
    }

    /// The folder that holds all of it.
    pub fn folder(&self) -> &Path {
        &self.folder
    }

    fn pki(&self) -> PathBuf {
        self.folder.join("pki")
    }

    fn manager_kubeconfig(&self) -> PathBuf {
        self.folder.join("controller-manager.kubeconfig")
    }

    /// What a program printed since it was last started.
    pub fn log(&self, program: Program) -> PathBuf {
        self.folder.join("logs").join(format!("{}.log", program.name()))
    }

    /// Stops all programs in order and keeps the data: [`Cluster::up`] goes on from there.
    pub fn down(&self) -> Result<()> {
        let mut order = Program::IN_ORDER;
        order.reverse();
        order.into_iter().try_for_each(|program| self.stop(program))
    }

    /// Ends all programs at once and removes the folder.
    pub fn destroy(self) -> Result<()> {
        self.kill_all()?;
        process::remove_folder(&self.folder)
    }

    /// Kills all programs and retains the data.
    pub fn kill_all(&self) -> Result<()> {
        let mut order = Program::IN_ORDER;
        order.reverse();
        order.into_iter().try_for_each(|program| self.kill(program))
    }
}

/// Ports that nothing listens on. They are held until all are known, so they differ.
fn free_ports<const N: usize>() -> Result<[u16; N]> {
    let listeners: Vec<TcpListener> = (0..N)
        .map(|_| TcpListener::bind(("127.0.0.1", 0)))
        .collect::<std::io::Result<_>>()?;
    let mut ports = [0; N];
    for (port, listener) in ports.iter_mut().zip(&listeners) {
        *port = listener.local_addr()?.port();
    }
    Ok(ports)
}
