//! File systems from Debian's packages, which mmdebstrap creates once in the cache directory.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Result, bail};
use ashlar_testkit::{layout, process};
use sha2::{Digest, Sha256};

use crate::step::{Run, Skipped};

const MIRROR: &str = "http://deb.debian.org/debian";

#[derive(Clone, Copy, Debug)]
pub(super) struct System {
    pub(super) release: &'static str,
    pub(super) architecture: &'static str,
    pub(super) variant: Variant,
    pub(super) packages: &'static [&'static str],
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Variant {
    /// Only the files of the packages. No script of theirs runs, so this works for any architecture.
    Extract,
    /// An installed system with APT, like Debian's container images.
    Minimal,
}

pub(super) fn check_prerequisites() -> Result<()> {
    super::need(&["mmdebstrap"])?;
    if !rustix::process::geteuid().is_root() {
        bail!(Skipped("mmdebstrap needs root".to_owned()));
    }
    Ok(())
}

impl System {
    /// Returns the root directory.
    pub(super) fn root(&self, run: &mut Run<'_>) -> Result<PathBuf> {
        check_prerequisites()?;

        let key = hex::encode(Sha256::digest(format!("{self:?}")));
        let directory = layout::cache()?.join("debian");
        let root = directory.join(format!("{}-{}-{key:.12}", self.release, self.architecture));
        fs::create_dir_all(&directory)?;
        let _lock = process::lock(&directory.join("lock"), "Debian system")?;
        if !root.exists() {
            let draft = root.with_extension("draft");
            process::remove_directory(&draft)?;
            run.command(self.command().arg(&draft).arg(MIRROR))?;
            fs::rename(draft, &root)?;
        }
        Ok(root)
    }

    fn command(&self) -> Command {
        let mut command = Command::new("mmdebstrap");
        command.arg(match self.variant {
            Variant::Extract => "--variant=extract",
            Variant::Minimal => "--variant=minbase",
        });
        command.arg(format!("--architectures={}", self.architecture));
        command.args(self.packages.iter().map(|name| format!("--include={name}")));
        command.arg(self.release);
        command
    }
}
