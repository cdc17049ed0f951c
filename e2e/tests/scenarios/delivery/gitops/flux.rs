//! `examples/gitops`, driven by Flux's source-controller and kustomize-controller.

use std::fs;

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Flux, Hosts, Namespace, Operator, condition, eventually, message};
use ashlar_testkit::layout;

const NAMES: [&str; 3] = ["network", "cluster", "app"];

fn example(path: &str) -> Result<String> {
    Ok(fs::read_to_string(
        layout::root().join("examples/gitops").join(path),
    )?)
}

#[test]
#[ignore = "needs a build of Flux's kustomize-controller"]
fn long_flux_drives_three_dependent_workspaces() -> Result<()> {
    let bench = Bench::private()?;
    let (namespace, hosts) = (Namespace::new(&bench, "gitops")?, Hosts::start()?);
    let _controllers = (
        Flux::with_kustomize_controller(&namespace)?,
        Operator::start(&namespace, &[])?,
    );
    let inventory = namespace.world.path().join("inventory");
    let commit = |name: &str, text: &str| {
        hosts.commit("infrastructure", &[(&format!("workspaces/{name}.yaml"), text)])
    };
    let wait_synced = |revision: String| {
        eventually("the Kustomization is ready", || {
            let object = namespace
                .get("kustomization", "infrastructure")?
                .context("there is no Kustomization")?;
            let is_current = object["status"]["lastAppliedRevision"]
                .as_str()
                .is_some_and(|applied| applied.ends_with(&revision));
            Ok(is_current && condition(&object, "Ready").as_deref() == Some("True"))
        })
    };
    let wait_nodes = |count| {
        eventually("the inventory is written", || {
            Ok(fs::read_to_string(&inventory).unwrap_or_default().lines().count() == count)
        })
    };
    let approved = |text: &str, digest: &str| {
        text.replace(
            "policy: Manual",
            &format!("policy: Manual\n    approvedPlan: {digest}"),
        )
    };

    let network = example("workspaces/network.yaml")?;
    let app = example("workspaces/app.yaml")?.replace("/data", &namespace.world.path().display().to_string());
    for (name, text) in NAMES
        .into_iter()
        .zip([&network, &example("workspaces/cluster.yaml")?, &app])
    {
        commit(name, text)?;
    }
    let flux = example("flux.yaml")?
        .replace(
            "https://git.example.com/platform",
            &format!("http://{}/git", hosts.address("http")),
        )
        .replace(
            "targetNamespace: default",
            &format!("targetNamespace: {}", namespace.name),
        )
        .replace("interval: 1m", "interval: 2s");
    namespace.apply(&flux)?;
    eventually("Flux has created the Workspaces", || {
        Ok(namespace
            .kubectl(&["get", "workspaces", "--output=name"])?
            .lines()
            .count()
            == 3)
    })?;
    let first = namespace.pending("network", "")?;
    namespace.wait_reason("app", "DependencyNotReady")?;
    let kustomization = namespace
        .get("kustomization", "infrastructure")?
        .unwrap_or_default();
    assert_ne!(condition(&kustomization, "Ready").as_deref(), Some("True"));
    wait_synced(commit("network", &approved(&network, &first))?)?;
    assert_eq!(fs::read_to_string(&inventory)?.lines().count(), 2);

    let wider = network.replace("[a, b]", "[a, b, c]");
    commit("network", &wider)?;
    let second = namespace.pending("network", &first)?;
    wait_synced(commit("network", &approved(&wider, &second))?)?;
    wait_nodes(3)?;

    namespace.wait_reason("app", "Applied")?;
    fs::remove_file(&inventory)?;
    assert!(
        message(&namespace.wait_reason("app", "DriftDetected")?, "Drifted")
            .contains("local_file.inventory (deleted)")
    );
    wait_synced(commit("app", &app.replace("mode: Report", "mode: Correct"))?)?;
    wait_nodes(3)?;

    for name in NAMES {
        fs::remove_file(hosts.path(&format!("work/infrastructure/workspaces/{name}.yaml")))?;
    }
    hosts.commit("infrastructure", &[("workspaces/README.md", "Empty.")])?;
    let destroy = namespace.pending("network", &second)?;
    // The network's destroy is planned only after its dependents are destroyed.
    assert!(!inventory.exists());
    namespace.wait_gone("cluster")?;
    let applied = namespace.kubectl(&[
        "get",
        "events",
        "--field-selector=reason=Applied",
        "--sort-by=.eventTime",
        "--output=jsonpath={.items[*].involvedObject.name}",
    ])?;
    assert!(applied.ends_with("app cluster"), "{applied}");
    namespace.approve("network", &destroy)?;
    namespace.wait_gone("network")
}
