//! A virtual machine that boots a Debian kernel under QEMU's emulation, runs a list of cases, and powers off.
//!
//! All of its files are in the initial RAM disk. Its only network connection is to one port on this machine's loopback.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};
use ashlar_testkit::cluster::SERVICE_ADDRESS;
use ashlar_testkit::{layout, process};
use tempfile::TempDir;

use super::debian::{System, Variant};
use crate::release::dist::copy;
use crate::step::{self, Run};

const INIT: &str = "tools/tasks/src/testing/platform/init.sh";
/// The programs that `init.sh` and the tests run.
const PACKAGES: &[&str] = &[
    "bash",
    "bsdutils",
    "busybox-static",
    "coreutils",
    "dash",
    "findutils",
    "grep",
    "libgcc-s1",
    "mount",
    "perl-base",
    "sed",
    "util-linux",
];
/// The driver of the network card, after its dependencies. A kernel has some of them built in.
const MODULES: [&str; 9] = [
    "virtio",
    "virtio_ring",
    "virtio_pci_legacy_dev",
    "virtio_pci_modern_dev",
    "virtio_pci",
    "failover",
    "net_failover",
    "dimlib",
    "virtio_net",
];

#[derive(Clone, Copy)]
pub(super) enum Processor {
    Amd64,
    Arm64,
}

#[derive(Clone, Copy)]
pub(super) struct Kernel {
    /// The Debian release that has it.
    pub(super) release: &'static str,
    pub(super) processor: Processor,
    /// Its Landlock ABI with these options, or 0.
    pub(super) landlock: u32,
    pub(super) options: &'static str,
}

/// How a case runs. Each is in a new cgroup of version 2 with a memory limit, and in a cgroup namespace.
#[derive(Clone, Copy, Debug)]
pub(super) enum Container {
    /// As the chart's user, without capabilities.
    Restricted,
    /// The same, but that user can write to the cgroup, as the chart value `providers.cgroup` requires.
    Delegated,
    /// As root, which the chart value `providers.uid` selects.
    Root,
}

pub(super) struct Machine {
    pub(super) kernel: Kernel,
    /// The files that are added to Debian's.
    files: TempDir,
    cases: String,
    /// The port on this machine to which `SERVICE_ADDRESS:443` leads.
    pub(super) forwarded_port: Option<u16>,
}

impl Machine {
    pub(super) fn new(kernel: Kernel) -> Result<Self> {
        super::need(&[kernel.processor.emulator()[0], "busybox", "cpio"])?;
        let machine = Self {
            kernel,
            files: tempfile::tempdir()?,
            cases: String::new(),
            forwarded_port: None,
        };

        machine.add(&layout::root().join(INIT), "/init")?;
        machine.add(&layout::root().join("operator/image/passwd"), "/etc/passwd")?;
        Ok(machine)
    }

    /// Copies a file or a directory to an absolute path in the machine.
    pub(super) fn add(&self, source: &Path, target: impl AsRef<Path>) -> Result<()> {
        let target = self.path(target)?;
        if !source.is_dir() {
            return copy(source, &target);
        }
        let mut cp = Command::new("cp");
        process::output(cp.args(["-R", "--no-target-directory"]).arg(source).arg(target)).map(drop)
    }

    pub(super) fn write(&self, target: impl AsRef<Path>, content: impl AsRef<[u8]>) -> Result<()> {
        Ok(fs::write(self.path(target)?, content)?)
    }

    pub(super) fn link(&self, name: &str, target: &str) -> Result<()> {
        Ok(symlink(target, self.path(name)?)?)
    }

    /// Adds a shell command, which passes if it exits with 0.
    pub(super) fn add_case(&mut self, container: Container, command: &str) {
        self.cases += &format!("{container:?} {command}\n");
    }

    /// Boots the machine, and counts its cases.
    pub(super) fn run(self, run: &mut Run<'_>) -> Result<()> {
        let Kernel {
            release, processor, ..
        } = self.kernel;
        let boot = processor.system(release, processor.kernel_package()).root(run)?;
        let programs = processor.system("bookworm", PACKAGES).root(run)?;

        self.write("/cases", &self.cases)?;
        for (index, name) in MODULES.iter().enumerate() {
            if let Some(module) = find(&boot, &format!("{name}.ko*"))? {
                let file = module.file_name().unwrap_or_default().display();
                self.add(&module, format!("/modules/{index}-{file}"))?;
            }
        }

        let disk = tempfile::NamedTempFile::new()?;
        let mut pack = Command::new("bash");
        let script = r#"chmod -R a+rX "$2" && for root; do cd "$root" && find . | cpio --quiet -o -H newc; done > "$0""#;
        pack.args(["-eo", "pipefail", "-c", script]);
        run.command(pack.args([disk.path(), &programs, self.files.path()]))?;

        let image = find(&boot, "vmlinuz-*")?.context("the package has no kernel")?;
        run.tests(&self.qemu(&image, disk.path()), step::TIMEOUT)
            .map(drop)
    }

    fn qemu(&self, image: &Path, disk: &Path) -> Command {
        let [program, board, cpu, console] = self.kernel.processor.emulator();
        let mut qemu = Command::new(program);
        qemu.args(["-machine", board, "-cpu", cpu, "-accel", "tcg"]);
        qemu.args("-smp 2 -m 4G -nodefaults -display none -no-reboot -serial chardev:log".split(' '));
        qemu.args(["-chardev", "file,id=log,path=/dev/stdout,append=on"]);
        qemu.arg("-kernel").arg(image).arg("-initrd").arg(disk);

        // The kernel passes the last option to `init.sh` as a variable.
        let Kernel {
            options, landlock, ..
        } = self.kernel;
        qemu.arg("-append").arg(format!(
            "console={console} quiet panic=-1 {options} ASHLAR_TEST_LANDLOCK={landlock}"
        ));

        let mut network = "user,id=net,restrict=on,net=10.96.0.0/24".to_owned();
        if let Some(port) = self.forwarded_port {
            network += &format!(",guestfwd=tcp:{SERVICE_ADDRESS}:443-cmd:busybox nc 127.0.0.1 {port}");
        }
        qemu.args([
            "-netdev",
            &network,
            "-device",
            "virtio-net-pci,netdev=net,romfile=",
        ]);
        qemu
    }

    /// The place of a file of the machine. Creates its directory.
    fn path(&self, target: impl AsRef<Path>) -> Result<PathBuf> {
        let path = self.files.path().join(target.as_ref().strip_prefix("/")?);
        fs::create_dir_all(path.with_file_name(""))?;
        Ok(path)
    }
}

impl Processor {
    /// QEMU's program, board, CPU and serial port.
    fn emulator(self) -> [&'static str; 4] {
        match self {
            Self::Amd64 => ["qemu-system-x86_64", "q35", "max", "ttyS0"],
            Self::Arm64 => ["qemu-system-aarch64", "virt", "neoverse-n1", "ttyAMA0"],
        }
    }

    fn kernel_package(self) -> &'static [&'static str] {
        match self {
            Self::Amd64 => &["linux-image-cloud-amd64"],
            Self::Arm64 => &["linux-image-cloud-arm64"],
        }
    }

    fn system(self, release: &'static str, packages: &'static [&'static str]) -> System {
        System {
            release,
            architecture: match self {
                Self::Amd64 => "amd64",
                Self::Arm64 => "arm64",
            },
            variant: Variant::Extract,
            packages,
        }
    }
}

fn find(directory: &Path, pattern: &str) -> Result<Option<PathBuf>> {
    let mut find = Command::new("find");
    let paths = process::output(find.arg(directory).args(["-type", "f", "-name", pattern]))?;
    Ok(paths.lines().next().map(PathBuf::from))
}
