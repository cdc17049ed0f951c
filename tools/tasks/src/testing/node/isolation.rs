//! The namespaces that keep the node away from the machine's network, files and kernel settings.

use std::path::Path;
use std::process::Command;
use std::{env, fs};

use anyhow::{Context, Result, ensure};
use ashlar_testkit::cluster::SERVICE_ADDRESS;
use ashlar_testkit::process;

use super::ADDRESS;

/// The bridge that Pods are attached to.
pub(super) const BRIDGE: &str = "pods";
/// A directory for temporary files that is removed with the node.
pub(super) const TEMPORARY: &str = "/var/lib/tmp";

/// Machine-wide settings that the kubelet overwrites at startup. It gets ordinary files in their place.
const SYSCTLS: [&str; 6] = [
    "kernel/keys/root_maxbytes",
    "kernel/keys/root_maxkeys",
    "kernel/panic",
    "kernel/panic_on_oops",
    "vm/overcommit_memory",
    "vm/panic_on_oom",
];

/// A command prefix for a program that runs in new namespaces, under an init process that reaps orphans. It is killed
/// when this process ends.
pub(super) fn unshare() -> Command {
    let mut command = Command::new("setpriv");
    command.args(["--pdeathsig", "KILL"]);
    command.args([
        "unshare",
        "--net",
        "--mount",
        "--pid",
        "--mount-proc",
        "--kill-child",
    ]);
    command.args(["catatonit", "--"]);
    for (name, _) in env::vars_os() {
        if name.to_string_lossy().to_lowercase().ends_with("_proxy") {
            command.env_remove(name);
        }
    }
    command
}

/// Fails if the node's private mounts would hide `path`.
pub(super) fn check_visible(path: &Path) -> Result<()> {
    for hidden in ["/run", "/var/lib", "/var/log"] {
        ensure!(
            !path.starts_with(hidden),
            "the node mounts over {hidden}: move {} elsewhere",
            path.display()
        );
    }
    Ok(())
}

/// Sets up the mounts and the network of the new namespaces.
pub(super) fn prepare(data: &Path, logs: &Path) -> Result<()> {
    ensure!(
        std::process::id() == 2 && run("ip route show")?.is_empty(),
        "--isolated is internal and needs new namespaces: run the task without it"
    );
    // containerd, CNI plugins and the kubelet all have fixed paths in these directories.
    run("mount --no-mtab -t tmpfs tmpfs /run")?;
    for (source, target) in [(data, "/var/lib"), (logs, "/var/log")] {
        fs::create_dir_all(source).with_context(|| format!("cannot create {}", source.display()))?;
        bind(source, Path::new(target))?;
    }
    fs::create_dir(TEMPORARY)?;
    for name in SYSCTLS {
        let setting = Path::new("/proc/sys").join(name);
        let copy = Path::new("/run").join(name.replace('/', "."));
        fs::write(
            &copy,
            fs::read(&setting).with_context(|| format!("cannot read sysctl {name}"))?,
        )?;
        bind(&copy, &setting)?;
    }

    run("ip link set lo up")?;
    // Without a fixed MAC address, a bridge changes its address as Pods come and go.
    run(&format!(
        "ip link add {BRIDGE} address 02:00:00:00:00:01 type bridge"
    ))?;
    run(&format!("ip address add {ADDRESS}/24 dev {BRIDGE}"))?;
    run(&format!("ip link set {BRIDGE} up"))?;
    run(&format!("ip address add {SERVICE_ADDRESS}/32 dev lo")).map(drop)
}

fn bind(source: &Path, target: &Path) -> Result<()> {
    process::output(Command::new("mount").arg("--bind").arg(source).arg(target)).map(drop)
}

fn run(line: &str) -> Result<String> {
    let mut words = line.split(' ');
    process::output(Command::new(words.next().unwrap_or_default()).args(words))
}
