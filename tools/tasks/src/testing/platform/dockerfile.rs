//! Builds every stage of the Dockerfile without a registry, and runs the tutorial with the image.
//!
//! The base images are made from Debian's packages and this checkout's toolchain. The build arguments that select them are
//! those that a user with a private registry passes.

use std::path::Path;
use std::process::Command;

use anyhow::{Result, bail};
use ashlar_testkit::{layout, process};

use super::debian::{System, Variant};
use crate::step::{Run, Skipped};
use crate::testing::suite::Suite;
use crate::testing::{e2e, node};

/// The test that runs the tutorial. It has no image in other suites.
pub(crate) const TUTORIAL: &str = "binary(=node) & test(/^tutorial::/)";
const BASES: &str = "tools/tasks/src/testing/platform/bases.Dockerfile";
const SLIM: System = System {
    release: "bookworm",
    architecture: "amd64",
    variant: Variant::Minimal,
    packages: &[],
};
/// The packages that Rust's slim image adds.
const RUST: System = System {
    packages: &["ca-certificates", "gcc", "libc6-dev"],
    ..SLIM
};

pub(super) fn build_and_use(run: &mut Run<'_>, ashlar: &Path) -> Result<()> {
    if let Err(error) = node::check_prerequisites() {
        bail!(Skipped(error.to_string()));
    }

    // Unlike the temporary directory, the cache directory is visible on the node.
    let directory = layout::cache()?.join("dockerfile");
    let _lock = process::lock(&directory.with_extension("lock"), "build of the Dockerfile")?;
    process::remove_directory(&directory)?;
    std::fs::create_dir(&directory)?;
    build_bases(run, &directory)?;

    let archive = directory.join("image.tar");
    let tag = format!("--tag=docker-archive:{}:localhost/ashlar:dev", archive.display());
    // The second build takes the stages that both share from the cache.
    for option in ["--target=shell", &tag] {
        let mut build = buildah(&directory);
        build.args([
            "--build-arg=RUST_IMAGE=localhost/rust",
            "--build-arg=SYSTEM_IMAGE=localhost/slim",
        ]);
        run.command(build.args(["--layers", option]).arg(layout::root()))?;
    }

    let suite = Suite {
        runs_ignored: true,
        ashlar: Some(ashlar.to_owned()),
        variables: vec![("ASHLAR_IMAGE_ARCHIVE", archive.into())],
        ..e2e::node_suite(TUTORIAL)
    };
    suite.run(run)?;
    process::remove_directory(&directory)
}

fn build_bases(run: &mut Run<'_>, directory: &Path) -> Result<()> {
    let mut rustc = Command::new("rustc");
    let toolchain = process::output(rustc.args(["--print", "sysroot"]).current_dir(layout::root()))?;

    for (name, system) in [("slim", SLIM), ("rust", RUST)] {
        let mut build = buildah(directory);
        build.arg("--file").arg(layout::root().join(BASES));
        build.args(["--target", name, &format!("--tag=localhost/{name}")]);
        build.arg(format!("--build-context=toolchain={}", toolchain.trim()));
        build.arg("--build-context=authorities=/etc/ssl/certs");
        build.arg(system.root(run)?);
        run.command(&mut build)?;
    }
    Ok(())
}

/// `buildah build`, with its images and cache mounts in `directory`, so that every check compiles from the start.
fn buildah(directory: &Path) -> Command {
    let mut buildah = Command::new("buildah");
    buildah.arg("--root").arg(directory.join("storage"));
    buildah.arg("--runroot").arg(directory.join("run"));
    buildah.args("--storage-driver=vfs build --pull-never --isolation=chroot --format=docker".split(' '));
    buildah.env("TMPDIR", directory);
    buildah
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn the_default_base_image_has_the_pinned_toolchain() {
        let read = |file: &str| fs::read_to_string(layout::root().join(file)).unwrap();
        let toolchain = read("rust-toolchain.toml");
        let version = toolchain.split('"').nth(1).unwrap();
        assert!(read("Dockerfile").contains(&format!("/rust:{version}-slim-bookworm\n")));
    }
}
