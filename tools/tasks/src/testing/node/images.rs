//! Builds the project's Dockerfile without a registry and loads the images into containerd.
//!
//! Build contexts replace the two stages that have a base image: the given binary stands in for `build`, and this machine's
//! files for `system`. The other stages run as written.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::Result;
use ashlar_testkit::tools::Tools;
use ashlar_testkit::{layout, process};

use super::isolation::TEMPORARY;
use crate::release::notices;

/// The image of the Pod sandbox.
pub(super) const PAUSE: &str = "localhost/pause:local";
const CONTEXT: &str = "/var/lib/image-context";
const PASSWD: &str = "operator/image/passwd";
const PAUSE_DOCKERFILE: &str =
    "FROM scratch\nCOPY pause /pause\nUSER 65535\nENTRYPOINT [\"/pause\", \"-P\"]\n";

pub(super) fn load(ashlar: &Path) -> Result<()> {
    let context = Path::new(CONTEXT);
    fs::create_dir(context)?;
    // Each build copies and hashes the binary several times.
    process::output(
        Command::new("strip")
            .arg("-o")
            .arg(context.join("ashlar"))
            .arg(ashlar),
    )?;
    fs::copy(
        process::need("catatonit", "build the pause image")?,
        context.join("pause"),
    )?;
    fs::copy(layout::root().join("LICENSE"), context.join("LICENSE"))?;
    fs::create_dir_all(context.join("operator/image"))?;
    fs::copy(layout::root().join(PASSWD), context.join(PASSWD))?;
    fs::write(context.join(notices::FILE), notices::generate()?)?;
    fs::write(context.join("Dockerfile"), PAUSE_DOCKERFILE)?;

    let dockerfile = layout::root().join("Dockerfile");
    build(PAUSE, &context.join("Dockerfile"), &[])?;
    build("localhost/ashlar:default", &dockerfile, &[])?;
    build("localhost/ashlar:shell", &dockerfile, &["--target", "shell"])
}

/// Builds the images of conftest and Checkov. Call it after `load`, which creates the context.
pub(super) fn load_scanners(tools: &Tools) -> Result<()> {
    let context = Path::new(CONTEXT);
    let prefix = tools.path("ASHLAR_CHECKOV_PREFIX")?;
    fs::copy(tools.path("ASHLAR_CONFTEST")?, context.join("conftest"))?;
    let script = fs::read_to_string(prefix.join("bin/checkov"))?;
    fs::write(
        context.join("checkov"),
        format!("#!/opt/conda/bin/python\n{script}"),
    )?;

    let dockerfile = layout::root().join("tools/tasks/src/testing/node/scanners.Dockerfile");
    let packages = format!("--build-context=conda={}", prefix.display());
    for name in ["conftest", "checkov"] {
        build(
            &format!("localhost/{name}:local"),
            &dockerfile,
            &["--target", name, &packages],
        )?;
    }
    Ok(())
}

fn build(image: &str, dockerfile: &Path, options: &[&str]) -> Result<()> {
    let archive = format!("{TEMPORARY}/image.tar");
    let mut buildah = Command::new("buildah");
    buildah
        .args([
            "--storage-driver=vfs",
            "build",
            "--pull-never",
            "--isolation=chroot",
        ])
        .args([
            "--build-context=system=/",
            &format!("--build-context=build={CONTEXT}"),
        ])
        .args([
            "--format=docker",
            &format!("--tag=docker-archive:{archive}:{image}"),
        ])
        .args(options)
        .arg("--file")
        .arg(dockerfile)
        .arg(CONTEXT)
        .env("TMPDIR", TEMPORARY);
    process::logged(
        image,
        &mut buildah,
        Path::new("/var/log/buildah.log"),
        process::TIMEOUT,
    )?;
    process::output(super::kubelet::ctr().args(["images", "import", &archive]))?;
    Ok(fs::remove_file(archive)?)
}
