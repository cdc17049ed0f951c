//! Runs the shell blocks of `docs/tutorial.md` in order. Each line of a text block must appear in the preceding output.
//!
//! The control plane has no node, so the operator is a process with the arguments and identity of the chart's Deployment.

use std::{
    env,
    fs::{self, File},
    os::unix::fs::symlink,
    path::Path,
    process::{Child, Command},
};

use anyhow::{Context, Result, ensure};
use ashlar_e2e::Bench;
use ashlar_testkit::{
    layout, process,
    release::Release,
    tools::{self, Group},
};

/// Installs the chart without Pods, and with local providers. The bench has already installed the CRDs.
const PRELUDE: &str = r#"
exec 2>&1
IMAGE=example.com/ashlar
helm() {
  if [ "$1" = install ]; then
    set -- "$@" --set replicaCount=0,uninstallHook=false,crds.install=false --set "providerMirrors={$MIRROR}"
  fi
  "$ASHLAR_HELM" "$@"
}
"#;

/// Kills the process when it is dropped.
struct OperatorProcess(Child);

impl OperatorProcess {
    fn start(bench: &Bench, directory: &Path) -> Result<Self> {
        let release = Release {
            helm: env::var("ASHLAR_HELM")?.into(),
            kubeconfig: bench.kubeconfig.clone(),
            namespace: "ashlar-system".to_owned(),
        };
        let log = File::create(directory.join("log"))?;
        let mut command = release.operator(&bench.ashlar, directory)?;
        Ok(Self(command.stdout(log.try_clone()?).stderr(log).spawn()?))
    }
}

impl Drop for OperatorProcess {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Runs a block in the checkout, and answers its question with `yes`.
fn run(script: &str, bench: &Bench, directory: &Path, mirror: &Path) -> Result<String> {
    let answer = directory.join("answer");
    fs::write(&answer, "yes\n")?;
    let output = Command::new("bash")
        .args(["-euo", "pipefail", "-c", &format!("{PRELUDE}{script}")])
        .env("PATH", format!("{}:{}", directory.display(), env::var("PATH")?))
        .env("KUBECONFIG", &bench.kubeconfig)
        .env("MIRROR", mirror)
        .current_dir(layout::root())
        .stdin(File::open(answer)?)
        .output()?;
    let text = String::from_utf8(output.stdout)?;
    let log = process::tail(&directory.join("log"), 4000).unwrap_or_default();
    ensure!(output.status.success(), "{script}\n{text}\n{log}");
    Ok(text)
}

fn without_alignment(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

#[test]
fn the_tutorial_runs_from_installation_to_deletion() -> Result<()> {
    let tools = tools::build(&[Group::KubernetesProvider])?;
    let mirror = tools.path("ASHLAR_KUBERNETES_MIRROR")?;
    let bench = Bench::private("tutorial")?;
    // Provider sockets need a short path.
    let directory = tempfile::Builder::new().prefix("t").tempdir_in("/tmp")?;
    let directory = directory.path();
    symlink(&bench.ashlar, directory.join("kubectl-ashlar"))?;
    symlink(tools::kubectl()?, directory.join("kubectl"))?;

    let page = fs::read_to_string(layout::root().join("docs/tutorial.md"))?;
    let (mut operator, mut printed) = (None, String::new());
    for block in page.split("```").skip(1).step_by(2) {
        if let Some(expected) = block.strip_prefix("text\n") {
            for line in expected.lines() {
                let is_printed = without_alignment(&printed).contains(&without_alignment(line));
                assert!(is_printed, "{line:?} is not in:\n{printed}");
            }
            continue;
        }
        let script = block
            .strip_prefix("sh\n")
            .with_context(|| format!("expected a sh or text block, found:\n{block}"))?;
        printed = run(script, &bench, directory, mirror)?;
        if script.contains("helm install") {
            operator = Some(OperatorProcess::start(&bench, directory)?);
        }
    }
    assert!(operator.is_some(), "the tutorial did not install the chart");
    let remaining = bench.kubectl(&["get", "workspaces,deployments", "-A", "-o", "name"])?;
    assert_eq!(remaining, "");
    Ok(())
}
