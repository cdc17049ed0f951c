//! `cargo xtask node`: runs a command against a one-node cluster that holds the operator images and has no route out.
//!
//! The task starts itself again in new network, mount and PID namespaces. When that process ends, for any reason, the kernel
//! removes every process, mount and interface. Only cgroups and files remain; they are removed before and after each run.

mod cgroup;
mod daemon;
mod images;
mod isolation;
mod kubelet;
mod lifecycle;

use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::tools::{self, Group, Tools};
use ashlar_testkit::{cargo, layout, process};

use self::daemon::Daemon;

/// Address of the node and gateway of its Pods. Mock servers listen here.
const ADDRESS: &str = "10.244.0.1";
/// Directory of the mock provider registry and git server, in the private mount namespace.
const REGISTRY: &str = "/var/lib/registry";
/// The providers in the registry, by the variable that names their mirror.
const PROVIDERS: [(&str, &[&str]); 3] = [
    (
        "ASHLAR_PLUGIN_MIRROR",
        &["archive", "external", "random", "time", "tls"],
    ),
    ("ASHLAR_KUBERNETES_MIRROR", &["kubernetes"]),
    ("ASHLAR_VAULT_MIRROR", &["vault"]),
];
const AWS_PROVIDER: (&str, &[&str]) = ("ASHLAR_CLOUD_MIRROR", &["aws"]);
const GROUPS: [Group; 9] = [
    Group::Kube,
    Group::Node,
    Group::Helm,
    Group::Terraform,
    Group::Hosts,
    Group::Providers,
    Group::KubernetesProvider,
    Group::Moto,
    Group::Vault,
];
/// Programs that the node needs, with their Debian packages.
const PROGRAMS: [(&str, &str); 9] = [
    ("buildah", "buildah"),
    ("busybox", "busybox-static"),
    ("catatonit", "catatonit"),
    ("containerd", "containerd"),
    ("/usr/lib/cni/bridge", "containernetworking-plugins"),
    ("ip", "iproute2"),
    ("runc", "runc"),
    ("strip", "binutils"),
    ("unshare", "util-linux"),
];

/// Run a command, such as a shell, against an isolated one-node cluster. Needs root.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// The `ashlar` binary for the images localhost/ashlar:default and localhost/ashlar:shell.
    #[arg(long)]
    ashlar: PathBuf,
    /// Also install conftest and Checkov, and build the images localhost/conftest:local and localhost/checkov:local.
    #[arg(long)]
    scanners: bool,
    /// Also install the AWS provider, and add it to the registry.
    #[arg(long)]
    aws: bool,
    /// Set by the task when it starts itself in the new namespaces.
    #[arg(long, hide = true)]
    isolated: bool,
    /// The command. It receives KUBECONFIG, ASHLAR_BIN, ASHLAR_NODE_ADDRESS, ASHLAR_NODE_REGISTRY, the script
    /// ASHLAR_NODE_BUILD, which builds further images, and tool paths such as ASHLAR_HELM.
    #[arg(last = true, required = true)]
    command: Vec<OsString>,
}

/// Returns a command that runs `command` against a node, whose images contain `ashlar`. `tools` can add the scanners and
/// the AWS provider.
pub(crate) fn wrap(command: &Command, ashlar: &Path, tools: &[Group]) -> Result<Command> {
    let mut wrapper = Command::new(cargo::this_program()?);
    wrapper
        .current_dir(layout::root())
        .args(["node", "--ashlar"])
        .arg(ashlar)
        .args(tools.contains(&Group::Scanners).then_some("--scanners"))
        .args(tools.contains(&Group::Clouds).then_some("--aws"));
    wrapper
        .arg("--")
        .arg(command.get_program())
        .args(command.get_args());
    Ok(wrapper)
}

/// Fails with a remedy if this machine cannot run a node.
pub(crate) fn check_prerequisites() -> Result<()> {
    ensure!(
        cfg!(target_os = "linux") && rustix::process::geteuid().is_root(),
        "the node runs containerd and a kubelet: run this task as root on Linux"
    );
    let missing = PROGRAMS
        .iter()
        .filter(|(program, _)| process::find(program).is_none());
    let packages: Vec<_> = missing.map(|(_, package)| *package).collect();
    ensure!(
        packages.is_empty(),
        "the node needs more programs: run `apt-get install --no-install-recommends {}`",
        packages.join(" ")
    );
    isolation::check_visible(layout::root())?;
    isolation::check_visible(&layout::cache()?)
}

pub(crate) fn run(args: &Args) -> Result<()> {
    check_prerequisites()?;
    let mut groups = GROUPS.to_vec();
    groups.extend(args.scanners.then_some(Group::Scanners));
    groups.extend(args.aws.then_some(Group::Clouds));
    let tools = tools::build(&groups)?;
    let directory = layout::cache()?.join("node");
    let (data, logs) = (directory.join("data"), directory.join("logs"));
    if args.isolated {
        isolation::prepare(&data, &logs)?;
        return run_isolated(args, &tools);
    }

    // The cgroup's name is global, so the lock is too.
    let _lock = process::lock(Path::new("/run/ashlar-node.lock"), "node")?;
    let clean = || cgroup::remove().and_then(|()| process::remove_directory(&data));
    clean()?;
    process::remove_directory(&logs)?;
    let status = isolation::unshare()
        .arg(cargo::this_program()?)
        .args(["node", "--isolated", "--ashlar"])
        .arg(&args.ashlar)
        .args(args.scanners.then_some("--scanners"))
        .args(args.aws.then_some("--aws"))
        .arg("--")
        .args(&args.command)
        .status()
        .context("cannot start setpriv, which is part of util-linux")?;
    clean()?;
    ensure!(
        status.success(),
        "the node run failed ({status}); logs are in {}",
        logs.display()
    );
    Ok(())
}

fn run_isolated(args: &Args, tools: &Tools) -> Result<()> {
    cgroup::create()?;
    let mut registry = start_registry(args, tools)?;
    kubelet::start_containerd()?;
    registry.wait_until(|| Path::new(REGISTRY).join("ca.crt").exists())?;
    images::load(&args.ashlar)?;
    if args.scanners {
        images::load_scanners(tools)?;
    }
    let cluster = lifecycle::NodeCluster::start(tools)?;

    let (program, arguments) = args.command.split_first().context("no command was given")?;
    let mut command = Command::new(program);
    cargo::remove_package_variables(&mut command);
    let child = tools
        .set(&mut command)
        .args(arguments)
        .env("KUBECONFIG", cluster.kubeconfig())
        .env("ASHLAR_BIN", &args.ashlar)
        .envs(images::variables())
        .env("ASHLAR_NODE_RESET", lifecycle::RESET_FILE)
        .spawn()
        .with_context(|| format!("cannot start {}", program.display()))?;
    let status = cluster.serve(child, tools)?;
    ensure!(status.success(), "the command failed ({status})");
    Ok(())
}

fn start_registry(args: &Args, tools: &Tools) -> Result<Daemon> {
    fs::create_dir_all(REGISTRY)?;
    let mut hosts = Command::new(tools.path("ASHLAR_HOSTS")?);
    hosts.args(["registry", ADDRESS, REGISTRY]);

    for (variable, names) in PROVIDERS.into_iter().chain(args.aws.then_some(AWS_PROVIDER)) {
        let mirror = tools.path(variable)?.join("registry.terraform.io/hashicorp");
        hosts.args(names.iter().map(|name| mirror.join(name)));
    }
    hosts.arg(
        tools
            .path("ASHLAR_PLUGIN_MIRROR")?
            .join("forge.test/studio/snoop"),
    );
    Daemon::start("registry", &mut hosts)
}
