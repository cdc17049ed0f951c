//! Runs `docs/tutorial.md` as printed, with an image for which every stage of the Dockerfile was built.

use std::fs;
use std::os::unix::fs::symlink;
use std::process::Command;

use anyhow::{Result, ensure};
use ashlar_testkit::{layout, process, skip};

use crate::environment::variable;
use crate::installation::Installation;

/// Adds the node's chart values, and answers every question.
const PRELUDE: &str = r#"
exec 2>&1 <<< yes
IMAGE=localhost/ashlar
helm() {
  if [ "$1" = install ]; then set -- "$@" --set "$REGISTRY_VALUES"; fi
  "$ASHLAR_HELM" "$@"
}
"#;

#[test]
#[ignore = "needs the image that `cargo xtask platform dockerfile` builds"]
fn the_tutorial_works_with_the_complete_image() -> Result<()> {
    let Ok(archive) = variable("ASHLAR_IMAGE_ARCHIVE") else {
        skip::report("run `cargo xtask platform dockerfile`, which builds the image");
        return Ok(());
    };
    let mut import = Command::new("ctr");
    import.args(["--address", &variable("ASHLAR_NODE_CONTAINERD")?]);
    process::output(import.args(["--namespace", "k8s.io", "images", "import", &archive]))?;

    let installation = Installation::prepare()?;
    let home = tempfile::tempdir()?;
    symlink(variable("ASHLAR_BIN")?, home.path().join("kubectl-ashlar"))?;
    let path = format!("{}:{}", home.path().display(), variable("PATH")?);

    let page = fs::read_to_string(layout::root().join("docs/tutorial.md"))?;
    let mut printed = String::new();
    for block in page.split("```").skip(1).step_by(2) {
        if let Some(script) = block.strip_prefix("sh\n") {
            let mut bash = Command::new("bash");
            bash.args(["-euo", "pipefail", "-c", &format!("{PRELUDE}{script}")])
                .current_dir(layout::root())
                .env("HOME", home.path())
                .env("PATH", &path)
                .env("REGISTRY_VALUES", installation.registry_values());
            printed = process::output(&mut bash)?;
        }
        for line in block.strip_prefix("text\n").unwrap_or_default().lines() {
            ensure!(printed.contains(line), "{line:?} is not in:\n{printed}");
        }
    }
    ensure!(printed.contains("uninstalled"), "the tutorial has not ended");
    Ok(())
}
