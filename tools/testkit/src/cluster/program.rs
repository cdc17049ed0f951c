//! The programs of a control plane: their flags, and starting and stopping one.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, Result, bail};

use super::{AUDIT_POLICY, Cluster, MORE_FLAGS};
use crate::process::{self, Process};

/// The API server waits for open watches before it exits.
const STOP_WITHIN: Duration = Duration::from_secs(30);

/// A program of the control plane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Program {
    /// etcd
    Etcd,
    /// kube-apiserver
    ApiServer,
    /// kube-controller-manager
    ControllerManager,
    /// `kubectl proxy`, which serves [`Cluster::api`]
    Proxy,
    /// An Ashlar operator that [`Cluster::start_operator`] started.
    Operator,
}

impl Program {
    /// The programs of Kubernetes, in the order in which they start.
    pub const IN_ORDER: [Program; 3] = [Program::Etcd, Program::ApiServer, Program::ControllerManager];

    pub(super) const STOP_ORDER: [Program; 5] = [
        Program::Operator,
        Program::Proxy,
        Program::ControllerManager,
        Program::ApiServer,
        Program::Etcd,
    ];

    /// The name of the executable.
    pub fn name(self) -> &'static str {
        match self {
            Program::Etcd => "etcd",
            Program::ApiServer => "kube-apiserver",
            Program::ControllerManager => "kube-controller-manager",
            Program::Proxy => "kubectl-proxy",
            Program::Operator => "ashlar",
        }
    }
}

impl Cluster {
    fn pid_file(&self, program: Program) -> PathBuf {
        self.directory.join("pids").join(program.name())
    }

    /// Whether the program runs now.
    pub fn is_running(&self, program: Program) -> bool {
        self.process(program).is_some()
    }

    /// The process of a program that is running.
    pub fn process(&self, program: Program) -> Option<Process> {
        Process::load(&self.pid_file(program)).filter(Process::is_running)
    }

    /// The number of attempts to delete this namespace that the namespace controller has finished.
    pub fn namespace_deletion_attempts(&self, namespace: &str) -> Result<usize> {
        let (log, field) = (
            fs::read(self.log(Program::ControllerManager))?,
            format!(" namespace={namespace:?}"),
        );
        let is_attempt = |line: &&str| line.contains("Finished syncing namespace") && line.contains(&field);
        Ok(String::from_utf8_lossy(&log).lines().filter(is_attempt).count())
    }

    /// Starts a program of Kubernetes, unless it is running. Does not wait until it is ready.
    pub fn start(&self, program: Program) -> Result<()> {
        let command = match program {
            Program::Etcd => self.etcd(),
            Program::ApiServer => self.api_server(),
            Program::ControllerManager => self.controller_manager(),
            Program::Proxy => self.proxy(),
            Program::Operator => bail!("the operator needs a command: call `start_operator`"),
        };
        self.spawn(program, command)
    }

    /// Starts an operator that stops with the control plane.
    pub fn start_operator(&self, command: Command) -> Result<()> {
        self.spawn(Program::Operator, command)
    }

    fn spawn(&self, program: Program, mut command: Command) -> Result<()> {
        use std::os::unix::process::CommandExt as _;
        if self.is_running(program) {
            return Ok(());
        }
        let log = File::create(self.log(program))?;
        command
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .process_group(0);
        if let Some(owner) = &self.owner {
            owner.add_to_group(&mut command)?;
        }
        let child = command
            .spawn()
            .with_context(|| format!("cannot start {}", process::show(&command)))?;
        let id = i32::try_from(child.id())?;
        let Some(started) = Process::find(id) else {
            bail!(
                "{} exited immediately:\n{}",
                program.name(),
                process::tail(&self.log(program), 3000)?
            );
        };
        started.save(&self.pid_file(program))
    }

    /// Stops a program gracefully, and kills it after half a minute.
    pub fn stop(&self, program: Program) -> Result<()> {
        self.end(program, |process| process.stop(STOP_WITHIN))
    }

    /// Kills a program.
    pub fn kill(&self, program: Program) -> Result<()> {
        self.end(program, Process::kill)
    }

    fn end(&self, program: Program, terminate: impl FnOnce(&Process) -> Result<()>) -> Result<()> {
        let file = self.pid_file(program);
        let Some(process) = Process::load(&file) else {
            return Ok(());
        };
        terminate(&process).with_context(|| format!("cannot stop {}", program.name()))?;
        fs::remove_file(&file).with_context(|| format!("cannot remove {}", file.display()))
    }

    fn etcd(&self) -> Command {
        let client = format!("http://127.0.0.1:{}", self.settings.ports.etcd);
        let peer = format!("http://127.0.0.1:{}", self.settings.ports.etcd_peer);
        let mut command = go_command(&self.settings.programs.etcd);
        command.arg("--data-dir").arg(self.directory.join("etcd"));
        command.args(["--name", "e", "--unsafe-no-fsync", "--log-level", "warn"]);
        command.args([
            "--listen-client-urls",
            &client,
            "--advertise-client-urls",
            &client,
        ]);
        command.args([
            "--listen-peer-urls",
            &peer,
            "--initial-advertise-peer-urls",
            &peer,
        ]);
        command.args(["--initial-cluster", &format!("e={peer}")]);
        command
    }

    fn api_server(&self) -> Command {
        let pki = self.pki();
        let ports = &self.settings.ports;
        let mut command = go_command(&self.settings.programs.api_server);
        command.arg(format!("--etcd-servers=http://127.0.0.1:{}", ports.etcd));
        command.arg(format!("--secure-port={}", ports.api_server));
        command.args([
            "--bind-address",
            self.address(),
            "--advertise-address",
            self.address(),
        ]);
        command.args([
            "--kubelet-preferred-address-types=InternalIP",
            // An Endpoints object may not hold a loopback address.
            "--endpoint-reconciler-type=none",
            "--authorization-mode=Node,RBAC",
            "--service-cluster-ip-range=10.96.0.0/16",
            "--service-account-issuer=https://kubernetes.default.svc",
            "--allow-privileged=true",
        ]);
        // ResourceQuota and LimitRanger are enabled by default.
        command.arg(if self.settings.is_strict {
            "--enable-admission-plugins=NodeRestriction,OwnerReferencesPermissionEnforcement"
        } else {
            "--enable-admission-plugins=NodeRestriction"
        });
        if self.settings.programs.has_beta_mutating_policies {
            // The chart value `approvals.recordAuthor` needs both.
            command.args([
                "--feature-gates=MutatingAdmissionPolicy=true",
                "--runtime-config=admissionregistration.k8s.io/v1beta1=true",
            ]);
        }
        for (flag, file) in [
            ("--tls-cert-file", "api-server.crt"),
            ("--tls-private-key-file", "api-server.key"),
            ("--kubelet-client-certificate", "admin.crt"),
            ("--kubelet-client-key", "admin.key"),
            ("--client-ca-file", "ca.crt"),
            ("--service-account-key-file", "service-accounts.pub"),
            ("--service-account-signing-key-file", "service-accounts.key"),
        ] {
            command.arg(flag).arg(pki.join(file));
        }
        if let Ok(flags) = fs::read_to_string(self.directory.join(MORE_FLAGS)) {
            command.args(flags.lines());
        }
        let audit_policy = self.directory.join(AUDIT_POLICY);
        if audit_policy.exists() {
            command.arg("--audit-policy-file").arg(audit_policy);
            command.arg("--audit-log-path").arg(self.audit_log());
            // In megabytes: large enough that the log is never rotated.
            command.arg("--audit-log-maxsize=1000000");
        }
        command
    }

    fn proxy(&self) -> Command {
        let mut command = self.kubectl();
        command.args(["proxy", "--unix-socket"]).arg(self.api().socket);
        command
    }

    fn controller_manager(&self) -> Command {
        let pki = self.pki();
        let mut command = go_command(&self.settings.programs.controller_manager);
        command.arg("--kubeconfig").arg(self.manager_kubeconfig());
        command.arg(format!(
            "--secure-port={}",
            self.settings.ports.controller_manager
        ));
        command.args([
            "--bind-address=127.0.0.1",
            "--leader-elect=false",
            "--use-service-account-credentials=true",
            // This controller downloads the CRDs' schemas for each admission policy, only to report warnings in its status.
            "--controllers=*,-validatingadmissionpolicy-status-controller",
            // For `namespace_deletion_attempts`.
            "--vmodule=namespace_controller=4",
        ]);
        for (flag, file) in [
            ("--service-account-private-key-file", "service-accounts.key"),
            ("--root-ca-file", "ca.crt"),
            ("--cluster-signing-cert-file", "ca.crt"),
            ("--cluster-signing-key-file", "ca.key"),
        ] {
            command.arg(flag).arg(pki.join(file));
        }
        command
    }
}

/// Trades memory for CPU time, which limits the speed of the tests.
fn go_command(program: &Path) -> Command {
    let mut command = Command::new(program);
    command.env("GOGC", "500");
    command
}
