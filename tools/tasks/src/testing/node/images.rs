//! Builds the project's Dockerfile without a registry and loads the images into containerd.
//!
//! Build contexts replace the two stages that have a base image: the given binary stands in for `build`, and this machine's
//! files for `system`. The other stages run as written.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;
use ashlar_testkit::tools::Tools;
use ashlar_testkit::{layout, process};

use super::isolation::TEMPORARY;
use crate::release::notices;

/// The image of the Pod sandbox.
pub(super) const PAUSE: &str = "localhost/pause:local";
const CONTEXT: &str = "/var/lib/image-context";
const BUILD_SCRIPT: &str = "tools/tasks/src/testing/node/build-image.sh";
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
    // An installation uses this provider only if it names the image's mirror.
    let options = ["--target", "shell", "--build-arg=PROVIDERS=hashicorp/random"];
    build("localhost/ashlar:shell", &dockerfile, &options)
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

/// The variables with which a command can build further images. `ASHLAR_NODE_BUILD` is the script that does so.
pub(super) fn variables() -> [(&'static str, PathBuf); 5] {
    [
        ("ASHLAR_NODE_BUILD", layout::root().join(BUILD_SCRIPT)),
        ("ASHLAR_NODE_ADDRESS", super::ADDRESS.into()),
        ("ASHLAR_NODE_REGISTRY", super::REGISTRY.into()),
        ("ASHLAR_NODE_CONTAINERD", super::kubelet::SOCKET.into()),
        ("TMPDIR", TEMPORARY.into()),
    ]
}

fn build(image: &str, dockerfile: &Path, options: &[&str]) -> Result<()> {
    let mut script = Command::new(layout::root().join(BUILD_SCRIPT));
    script
        .arg(image)
        .args(options)
        .arg("--file")
        .arg(dockerfile)
        .envs(variables());
    process::logged(
        image,
        &mut script,
        Path::new("/var/log/buildah.log"),
        process::TIMEOUT,
    )
}
