//! Argo CD as local processes, with Redis and a Git daemon. Each component has the ServiceAccount of its Pod.
//!
//! The application controller listens on all addresses, and the API server does not authenticate its clients. They
//! therefore start only in a test that [`network::isolate`] runs, where the ports can be fixed too.

use std::ffi::OsString;
use std::fs::{self, File};
use std::net::TcpStream;
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};
use std::{env, thread};

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use crate::cluster::Cluster;
use crate::process::{self, ExitHook, Process};
use crate::testbed::Repository;
use crate::tools::{Group, Tools};
use crate::{http, layout, network, release};

/// The namespace of Argo CD and its Applications.
pub const NAMESPACE: &str = "argocd";
/// The tools that [`ArgoCd::start`] needs.
pub const TOOLS: [Group; 3] = [Group::ArgoCd, Group::Helm, Group::Kube];

const API_PORT: u16 = 8080;
const REDIS_PORT: u16 = 6379;
const GIT_PORT: u16 = 9418;
/// It pushes the results of source hydrators, and needs no ServiceAccount.
const COMMIT_SERVER: &str = "argocd-commit-server";
const COMMIT_PORT: u16 = 8086;
/// The kinds in Argo CD's manifests that only Pods need.
const OMITTED_KINDS: [&str; 4] = ["Deployment", "NetworkPolicy", "Service", "StatefulSet"];

struct Component {
    /// The name of its executable and of its ServiceAccount.
    name: &'static str,
    /// A port on which it listens once it has started.
    port: u16,
    /// They replace every default that names a Service. No server listens for Dex.
    flags: &'static str,
}

/// In the order in which they start. The API server creates the default project and the keys that the controllers read.
const COMPONENTS: [Component; 4] = [
    Component {
        name: "argocd-repo-server",
        port: 8081,
        flags: "--address=127.0.0.1 --metrics-address=127.0.0.1 --disable-tls --redis=127.0.0.1:6379",
    },
    Component {
        name: "argocd-server",
        port: API_PORT,
        flags: "--address=127.0.0.1 --insecure --disable-auth --redis=127.0.0.1:6379 --dex-server=127.0.0.1:5556 \
                --repo-server=127.0.0.1:8081 --repo-server-plaintext",
    },
    Component {
        name: "argocd-application-controller",
        port: 8082,
        flags: "--redis=127.0.0.1:6379 --commit-server=127.0.0.1:8086 --repo-server=127.0.0.1:8081 \
                --repo-server-plaintext --hydrator-enabled",
    },
    Component {
        name: "argocd-applicationset-controller",
        port: 7002,
        flags: "--webhook-addr=127.0.0.1:7000 --metrics-addr=127.0.0.1:7001 --probe-addr=127.0.0.1:7002 \
                --argocd-repo-server=127.0.0.1:8081 --repo-server-plaintext",
    },
];

/// A running Argo CD, which deploys to its own cluster as `https://kubernetes.default.svc`. Dropping it kills its processes.
pub struct ArgoCd {
    directory: PathBuf,
    /// Each server, with its log.
    servers: Vec<(Process, PathBuf)>,
    process_group: ExitHook,
}

impl ArgoCd {
    /// Installs Argo CD with the health check and the actions of `examples/argocd`, and waits until it has started.
    ///
    /// `settings` are additional entries of `argocd-cm`. The files and logs are stored with those of `cluster`.
    pub fn start(cluster: &Cluster, tools: &Tools, settings: &Value) -> Result<Self> {
        network::check_isolated()?;
        let mut argo_cd = Self {
            directory: cluster.directory().join("argocd"),
            servers: Vec::new(),
            process_group: ExitHook::kill_group()?,
        };
        for name in ["bin", "git", "tmp"] {
            fs::create_dir_all(argo_cd.directory.join(name))?;
        }
        argo_cd.link_programs(tools)?;
        argo_cd.install(cluster, tools, settings)?;

        let mut redis = argo_cd.command(tools.path("ASHLAR_REDIS")?);
        redis.args(["--bind", "127.0.0.1", "--save", "", "--appendonly", "no"]);
        argo_cd.serve(cluster, "redis", redis, REDIS_PORT)?;
        let mut git = argo_cd.command(&process::need("git", "serve the test repositories")?);
        git.args([
            "daemon",
            "--listen=127.0.0.1",
            "--export-all",
            "--enable=receive-pack",
        ])
        .arg(format!("--base-path={}", argo_cd.directory.join("git").display()));
        argo_cd.serve(cluster, "git-daemon", git, GIT_PORT)?;
        let mut commit_server = argo_cd.command(&argo_cd.programs().join(COMMIT_SERVER));
        commit_server
            .args([
                "--address=127.0.0.1",
                "--metrics-address=127.0.0.1",
                "--logformat=text",
            ])
            .env("ARGOCD_ASK_PASS_SOCK", argo_cd.directory.join("commit-askpass"));
        argo_cd.serve(cluster, COMMIT_SERVER, commit_server, COMMIT_PORT)?;
        for component in &COMPONENTS {
            let command = argo_cd.component(cluster, component)?;
            argo_cd.serve(cluster, component.name, command, component.port)?;
        }
        Ok(argo_cd)
    }

    /// The first directory on the PATH of the components and of [`Self::shell`].
    pub fn programs(&self) -> PathBuf {
        self.directory.join("bin")
    }

    /// A command that runs a shell line, in which `argocd` uses this installation and `kubectl` is the pinned one.
    pub fn shell(&self, line: &str) -> Command {
        let mut shell = self.command(Path::new("sh"));
        shell.args(["-c", line]).env(
            "ARGOCD_OPTS",
            format!("--server 127.0.0.1:{API_PORT} --plaintext"),
        );
        shell
    }

    /// Sends a request to the REST API. `line` is the method and the target. The error quotes the response.
    pub fn request(&self, line: &str, body: Option<&Value>) -> Result<Value> {
        let body = body.map(Value::to_string).unwrap_or_default();
        let reply = http::send(API_PORT, line, &[("Content-Type", "application/json")], &body)?;
        ensure!(
            reply.status == 200,
            "{line} failed ({}): {}",
            reply.status,
            reply.text()
        );
        serde_json::from_slice(&reply.body).with_context(|| format!("the response to {line} is not JSON"))
    }

    /// Creates an empty repository on the Git daemon, and returns it with its URL.
    pub fn create_repository(&self, name: &str) -> Result<(Repository, String)> {
        let repository = Repository::create(self.directory.join(format!("git/{name}.git")))?;
        Ok((repository, format!("git://127.0.0.1:{GIT_PORT}/{name}.git")))
    }

    /// Fails with the end of a server's log if that server has exited.
    pub fn check_running(&self) -> Result<()> {
        for (server, log) in &self.servers {
            ensure!(server.is_running(), "a server has exited. {}", quote(log));
        }
        Ok(())
    }

    /// The name of a link selects the component. It is also the field manager of the component's replacements and actions.
    fn link_programs(&self, tools: &Tools) -> Result<()> {
        let components = COMPONENTS.map(|component| (component.name, "ASHLAR_ARGOCD"));
        let others = [
            ("argocd", "ASHLAR_ARGOCD"),
            (COMMIT_SERVER, "ASHLAR_ARGOCD"),
            ("helm", "ASHLAR_HELM"),
            ("kubectl", "ASHLAR_KUBECTL"),
            ("kustomize", "ASHLAR_KUSTOMIZE"),
        ];
        for (name, variable) in components.into_iter().chain(others) {
            symlink(tools.path(variable)?, self.programs().join(name))?;
        }
        // The files of a Go module are never executable.
        let wrapper = self.programs().join("git-verify-wrapper.sh");
        fs::copy(tools.path("ASHLAR_ARGOCD_GIT_WRAPPER")?, &wrapper)?;
        Ok(fs::set_permissions(wrapper, fs::Permissions::from_mode(0o755))?)
    }

    fn install(&self, cluster: &Cluster, tools: &Tools, settings: &Value) -> Result<()> {
        let file = self.directory.join("install.yaml");
        let manifests = fs::read_to_string(tools.path("ASHLAR_ARGOCD_MANIFESTS")?)?;
        fs::write(&file, without_pods(&manifests))?;
        let kubectl = |line: &str| {
            let mut kubectl = cluster.kubectl();
            kubectl.args(["--namespace", NAMESPACE]).args(line.split(' '));
            kubectl
        };
        process::output(kubectl("create namespace").arg(NAMESPACE))?;
        process::output(kubectl("apply --server-side --validate=false --filename").arg(file))?;
        let example = layout::root().join("examples/argocd/argocd-cm.yaml");
        process::output(kubectl("patch configmap argocd-cm --type=merge --patch-file").arg(example))?;
        let patch = json!({"data": settings}).to_string();
        process::output(kubectl("patch configmap argocd-cm --type=merge --patch").arg(patch))?;
        release::wait_for_crds(&cluster.kubeconfig())
    }

    fn component(&self, cluster: &Cluster, component: &Component) -> Result<Command> {
        let credentials = self.directory.join(component.name);
        fs::create_dir(&credentials)?;
        release::write_kubeconfig(&cluster.kubeconfig(), NAMESPACE, component.name, &credentials)?;
        let mut command = self.command(&self.programs().join(component.name));
        command
            .args(component.flags.split_whitespace())
            .arg("--logformat=text")
            .env("KUBECONFIG", credentials.join("kubeconfig"))
            // Makes the in-cluster destination use that kubeconfig.
            .env("ARGOCD_FAKE_IN_CLUSTER", "true")
            .env("ARGOCD_ASK_PASS_SOCK", self.directory.join("askpass"))
            // The keyring would be created at a path of the image.
            .env("ARGOCD_GPG_ENABLED", "false");
        Ok(command)
    }

    /// A command that inherits only PATH, and keeps its files in the directory of this installation.
    fn command(&self, program: &Path) -> Command {
        let mut path = OsString::from(self.programs());
        path.push(":");
        path.push(env::var_os("PATH").unwrap_or_default());
        let mut command = Command::new(program);
        command
            .current_dir(&self.directory)
            .env_clear()
            .env("PATH", path)
            .env("HOME", &self.directory)
            .env("TMPDIR", self.directory.join("tmp"))
            // gRPC would query a DNS server, even for localhost.
            .env("GRPC_ENABLE_TXT_SERVICE_CONFIG", "false")
            // Trades memory for CPU time, which limits the speed of the tests.
            .env("GOGC", "300");
        command
    }

    /// Starts a server, and waits until it listens on `port`.
    fn serve(&mut self, cluster: &Cluster, name: &str, mut command: Command, port: u16) -> Result<()> {
        let log = cluster.directory().join(format!("logs/{name}.log"));
        let file = File::create(&log)?;
        command.stdout(file.try_clone()?).stderr(file);
        let mut child = self.process_group.spawn_in_group(&mut command)?;
        let server = Process::find(i32::try_from(child.id())?);
        // Reaps the server after its process group is killed.
        thread::spawn(move || child.wait());
        let server = server.with_context(|| format!("{name} has exited. {}", quote(&log)))?;
        self.servers.push((server, log.clone()));
        let start = Instant::now();
        while TcpStream::connect(("127.0.0.1", port)).is_err() {
            self.check_running()?;
            ensure!(
                start.elapsed() < process::TIMEOUT,
                "{name} does not listen on port {port}. {}",
                quote(&log)
            );
            thread::sleep(Duration::from_millis(100));
        }
        Ok(())
    }
}

fn quote(log: &Path) -> String {
    let end = process::tail(log, 3000).unwrap_or_default();
    format!("{} ends with:\n{end}", log.display())
}

/// The YAML documents whose kind is not one of [`OMITTED_KINDS`].
fn without_pods(manifests: &str) -> String {
    let is_needed = |document: &&str| {
        let mut kinds = document.lines().filter_map(|line| line.strip_prefix("kind: "));
        !kinds.any(|kind| OMITTED_KINDS.contains(&kind))
    };
    Vec::from_iter(manifests.split("\n---\n").filter(is_needed)).join("\n---\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_kind_of_a_document_decides_whether_it_is_omitted() {
        let (account, binding) = (
            "kind: ServiceAccount",
            "kind: RoleBinding\nroleRef:\n  kind: Service",
        );
        let manifests = format!("{account}\n---\napiVersion: v1\nkind: Service\n---\n{binding}");
        assert_eq!(without_pods(&manifests), format!("{account}\n---\n{binding}"));
    }
}
