//! Runs the shell blocks of `docs/tutorial.md` in order. Each line of a text block must appear in the preceding output.

use anyhow::Result;
use ashlar_e2e::Bench;
use ashlar_testkit::{
    layout,
    tools::{self, Group},
};

use crate::docs::manual::{operator::OperatorProcess, read_blocks, terminal::Terminal};

/// Installs the chart without Pods, and with local providers. The bench has already installed the CRDs.
const PRELUDE: &str = r#"
IMAGE=example.com/ashlar
helm() {
  if [ "$1" = install ]; then
    set -- "$@" --set replicaCount=0,uninstallHook=false,crds.install=false --set "providerMirrors={$MIRROR}"
  fi
  "$HELM" "$@"
}
"#;

#[test]
fn the_tutorial_runs_from_installation_to_deletion() -> Result<()> {
    let tools = tools::build(&[Group::KubernetesProvider])?;
    let mirror = tools.path("ASHLAR_KUBERNETES_MIRROR")?;
    let bench = Bench::private()?;
    let helm = ashlar_e2e::tool("ASHLAR_HELM")?;
    let prelude = format!("HELM={helm:?} MIRROR={mirror:?}{PRELUDE}");
    let mut terminal = Terminal::open(&bench, "default")?.with_prelude(prelude);

    let mut operator: Option<OperatorProcess> = None;
    for block in read_blocks(&layout::root().join("docs/tutorial.md"))? {
        terminal
            .execute(&block)
            .inspect_err(|_| operator.iter().for_each(OperatorProcess::print_log))?;
        if block.language == "sh" && block.text.contains("helm install") {
            operator = Some(OperatorProcess::start(&bench)?);
        }
    }
    assert!(operator.is_some(), "the tutorial did not install the chart");
    let remaining = bench.kubectl(&["get", "workspaces,deployments", "-A", "-o", "name"])?;
    assert_eq!(remaining, "");
    Ok(())
}
