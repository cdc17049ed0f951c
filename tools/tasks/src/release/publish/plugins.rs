//! Packages the plugin for each platform. The workflow builds the binaries on their own runners.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result};
use ashlar_notices::Binary;
use ashlar_testkit::{layout, process};

use super::images::Architecture;
use crate::release::dist::{self, VERSION};
use crate::release::notices;

#[derive(Clone, Copy, PartialEq, clap::ValueEnum)]
pub(super) enum System {
    Linux,
    Darwin,
    Windows,
}

/// A system and a processor for which a release has the plugin.
#[derive(Clone, Copy)]
pub(super) struct Platform {
    system: System,
    architecture: Architecture,
}

/// All combinations, except Windows on arm64, which emulates amd64.
pub(super) fn platforms(systems: &[System], architectures: &[Architecture]) -> Vec<Platform> {
    let mut platforms = Vec::new();
    for &system in systems {
        for &architecture in architectures {
            if (system, architecture) != (System::Windows, Architecture::Arm64) {
                platforms.push(Platform { system, architecture });
            }
        }
    }
    platforms
}

impl Platform {
    /// The labels by which krew selects the platform, in YAML.
    pub(super) fn labels(self) -> String {
        match self.system {
            System::Linux => format!("{{os: linux, arch: {}}}", self.architecture.go_name()),
            System::Darwin => format!("{{os: darwin, arch: {}}}", self.architecture.go_name()),
            System::Windows => "{os: windows}".to_owned(),
        }
    }

    pub(super) fn target(self) -> String {
        let system = match self.system {
            System::Linux => "unknown-linux-gnu",
            System::Darwin => "apple-darwin",
            System::Windows => "pc-windows-gnu",
        };
        format!("{}-{system}", self.architecture.rust_name())
    }

    pub(super) fn program(self) -> &'static str {
        match self.system {
            System::Linux | System::Darwin => "kubectl-ashlar",
            System::Windows => "kubectl-ashlar.exe",
        }
    }

    /// Archives the binary in `plugins/TARGET/release` with the licences, and returns the name of the archive.
    pub(super) fn package(self, directory: &Path) -> Result<String> {
        let (target, staging) = (self.target(), tempfile::tempdir()?);
        let built = directory.join(format!("plugins/{target}/release/{}", self.program()));
        let program = staging.path().join(self.program());
        dist::copy(&built, &program).with_context(|| {
            format!(
                "the plugin is missing; run `cargo build --release --package ashlar-plugin --target {target}`"
            )
        })?;
        // The artifacts of a workflow do not retain permissions.
        fs::set_permissions(program, fs::Permissions::from_mode(0o755))?;

        dist::copy(&layout::root().join("LICENSE"), &staging.path().join("LICENSE"))?;
        let notices = Binary::plugin(layout::root(), &target).notices()?;
        fs::write(staging.path().join(notices::FILE), notices)?;

        let archive = format!("kubectl-ashlar-{VERSION}-{target}.tar.gz");
        let mut tar = Command::new(process::need("tar", "create the plugin's archive")?);
        tar.args(["--owner=0", "--group=0", "--numeric-owner", "-czf"]);
        tar.arg(directory.join(&archive));
        tar.args([self.program(), "LICENSE", notices::FILE]);
        process::output(tar.current_dir(&staging))?;
        Ok(archive)
    }
}

#[cfg(test)]
mod tests {
    use clap::ValueEnum as _;

    use super::*;

    #[test]
    fn the_workflow_builds_every_platform() {
        let workflow = fs::read_to_string(layout::root().join(".github/workflows/release.yml")).unwrap();
        let all = platforms(System::value_variants(), Architecture::value_variants());
        assert_eq!(all.len(), 5);
        for platform in all {
            let target = platform.target();
            assert!(workflow.contains(&format!("target: {target}")), "{target}");
        }
    }
}
