//! Checks that the chart renders reproducibly, and generates the `argocd-cm` patch from its Lua scripts.

use std::{fs, process::Command};

use anyhow::Result;
use ashlar_testkit::{layout, process};
use expect_test::expect_file;

const ACTIONS: [&str; 4] = ["approve", "reconcile", "suspend", "resume"];

fn render(arguments: &[&str]) -> Result<String> {
    process::output(
        Command::new(ashlar_e2e::tool("ASHLAR_HELM")?)
            .args(["template", "ashlar", "charts/ashlar"])
            .args(arguments)
            .current_dir(layout::root()),
    )
}

/// Argo CD renders the chart at each refresh, and reports any difference as `OutOfSync`.
#[test]
fn chart_renders_identically_every_time() -> Result<()> {
    let customized = [
        "--values=e2e/tests/upgrade/record/all-values.yaml",
        "--set=approvals.restrictSpec=true,jobs.mode=default",
    ];
    for values in [&[], customized.as_slice()] {
        let first = render(values)?;
        assert!(first.contains("kind: Deployment"), "{first}");
        for mode in ["--is-upgrade=false", "--is-upgrade=false", "--is-upgrade"] {
            let again = render(&[values, &[mode]].concat())?;
            let difference = first
                .lines()
                .zip(again.lines())
                .find(|(left, right)| left != right);
            assert!(first == again, "{values:?} {mode}: {difference:?}");
        }
    }
    Ok(())
}

/// The scenario `argo_cd::chart_as_an_application` shows the effect.
#[test]
fn argo_cd_ignores_the_health_of_the_crds() -> Result<()> {
    for keep in [true, false] {
        let rendered = render(&[
            "--show-only=templates/crds.yaml",
            &format!("--set=crds.keep={keep}"),
        ])?;
        let count = |text: &str| rendered.matches(text).count();
        let crds = count("kind: CustomResourceDefinition");

        assert!(crds > 0);
        assert_eq!(count("argocd.argoproj.io/ignore-healthcheck: \"true\""), crds);
        assert_eq!(
            count("helm.sh/resource-policy: keep"),
            if keep { crds } else { 0 }
        );
    }
    Ok(())
}

/// Lua files of `examples/argocd` as one YAML block scalar.
fn script(names: &[&str], indent: usize) -> Result<String> {
    let read = |name: &&str| fs::read_to_string(layout::root().join(format!("examples/argocd/{name}.lua")));
    let source = names.iter().map(read).collect::<Result<Vec<_>, _>>()?.join("\n");
    let mut block = "|\n".to_owned();
    for line in source.lines() {
        block += format!("{:indent$}{line}", "").trim_end();
        block.push('\n');
    }
    Ok(block)
}

#[test]
fn argocd_patch_is_current() -> Result<()> {
    let mut patch = "\
# Adds the Workspace health check and actions to Argo CD. See docs/gitops.md.
# Generated from the Lua files in this directory by `cargo xtask gen`.
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
data:
"
    .to_owned();
    patch += "  resource.customizations.health.ashlar.dev_Workspace: ";
    patch += &script(&["health"], 4)?;
    patch += "  resource.customizations.actions.ashlar.dev_Workspace: |\n    discovery.lua: ";
    patch += &script(&["actions/discovery"], 6)?;
    patch += "    definitions:\n";
    for action in ACTIONS {
        patch += &format!("      - name: {action}\n        action.lua: ");
        patch += &script(&["actions/guard", &format!("actions/{action}")], 10)?;
    }
    expect_file![layout::root().join("examples/argocd/argocd-cm.yaml")].assert_eq(&patch);
    Ok(())
}
