//! Providers that run as sidecars of the operator and listen on a Unix socket or on TCP.

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Namespace, Operator, Sidecar, World, condition, reason};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::{providers::shared_checks::check, providers::warm::wait_handled};

const RANDOM: &str = "registry.terraform.io/hashicorp/random";
const KILN: &str = "forge.test/studio/kiln";

const MODULE: &str = r#"
terraform {
  required_providers {
    kiln   = { source = "forge.test/studio/kiln" }
    random = { source = "hashicorp/random", version = "~> 3.0" }
  }
}
resource "random_id" "suffix" {
  byte_length = 2
}
resource "kiln_pot" "base" {
  name = "base"
}
resource "kiln_pot" "slow" {
  count = var.slow ? 1 : 0
  name  = "slow"
  glaze = kiln_pot.base.id
}
variable "slow" {
  default = false
}
output "suffix" {
  value = random_id.suffix.hex
}
"#;

fn workspace(slow: bool) -> String {
    json!({
        "apiVersion": "ashlar.dev/v1alpha1",
        "kind": "Workspace",
        "metadata": {"name": "beside"},
        "spec": {
            "source": {"inline": {"files": {"main.tf": MODULE}}},
            "variables": [{"name": "slow", "value": slow}],
            "approval": {"policy": "Auto"},
        },
    })
    .to_string()
}

/// The listen addresses of two sidecars.
struct Addresses {
    _directory: TempDir,
    random: String,
    kiln: String,
}

impl Addresses {
    fn new() -> Result<Self> {
        let directory = tempfile::Builder::new().prefix("s").tempdir_in("/tmp")?;
        let free = ashlar_testkit::ports::reserve()?;
        Ok(Self {
            random: format!("unix:{}", directory.path().join("random").display()),
            kiln: format!("tcp:{free}"),
            _directory: directory,
        })
    }

    fn to_argument(&self, random_version: &str, kiln_protocol: u8) -> String {
        let entry = |endpoint: &str, protocol: u8, version: &str| -> Value {
            let (network, address) = endpoint.split_once(':').unwrap_or_default();
            json!({"network": network, "address": address, "protocol": protocol, "version": version})
        };
        json!({
            RANDOM: entry(&self.random, 5, random_version),
            KILN: entry(&self.kiln, kiln_protocol, "1.0.0"),
        })
        .to_string()
    }
}

/// Waits until the status contains `expected`.
fn wait_status_contains(namespace: &Namespace, expected: &str) -> Result<()> {
    namespace.wait("beside", expected, |workspace| {
        workspace["status"].to_string().contains(expected).then_some(())
    })
}

#[test]
fn sidecars_plan_and_apply_and_a_crash_creates_no_duplicates() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "sidecars")?;
    let world = &namespace.world;
    let addresses = Addresses::new()?;
    let _random = Sidecar::start(&bench, RANDOM, &addresses.random, world.path())?;
    let kiln = Sidecar::start(&bench, KILN, &addresses.kiln, world.path())?;
    let offered = addresses.to_argument("3.9.0", 6);
    let _operator = Operator::start(&namespace, &["--sidecars", &offered])?;
    namespace.apply(&workspace(false))?;
    let applied = namespace.wait_for("beside", "Ready", "True")?;
    let suffix = applied["status"]["outputs"][0]["value"]
        .as_str()
        .context("no output")?
        .to_owned();
    assert_eq!(world.pots()?, ["pot-base-1"]);

    // The sidecar is killed during a create call that succeeds in the remote system.
    world.block("create", "slow")?;
    namespace.apply(&workspace(true))?;
    world.wait_blocked("create", "slow")?;
    kiln.kill()?;
    let uncertain = json!([{"address": "kiln_pot.slow[0]", "action": "create"}]);
    namespace.wait("beside", "the uncertain change is reported", |workspace| {
        (workspace["status"]["run"]["uncertain"] == uncertain).then_some(())
    })?;
    world.release()?;

    // After the sidecar restarts, the operator does not repeat the call.
    let _kiln = Sidecar::start(&bench, KILN, &addresses.kiln, world.path())?;
    namespace.request("beside", "again")?;
    namespace.wait(
        "beside",
        "the uncertain change blocks the Workspace",
        |workspace| (reason(workspace, "Ready").as_deref() == Some("UncertainChanges")).then_some(()),
    )?;
    assert_eq!(world.count("start", "create", "slow")?, 1);
    assert_eq!(world.pots()?, ["pot-base-1", "pot-slow-1"]);

    // The user deletes the untracked object and acknowledges the uncertain change.
    world.break_pot("pot-slow-1")?;
    namespace.apply(&workspace(false))?;
    namespace.patch(
        "beside",
        &json!({"metadata": {"annotations": {"ashlar.dev/settled": "kiln_pot.slow[0]"}}}),
    )?;
    let recovered = namespace.wait_for("beside", "Ready", "True")?;
    assert_eq!(
        recovered["status"]["outputs"][0]["value"], suffix,
        "random_id.suffix must not be recreated"
    );
    assert_eq!(world.pots()?, ["pot-base-1"]);
    Ok(())
}

#[test]
fn a_sidecar_with_the_wrong_version_or_protocol_is_rejected() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "sidecarno")?;
    let world = &namespace.world;
    let addresses = Addresses::new()?;
    let _random = Sidecar::start(&bench, RANDOM, &addresses.random, world.path())?;
    let _kiln = Sidecar::start(&bench, KILN, &addresses.kiln, world.path())?;
    for (version, protocol, expected) in [
        ("2.1.0", 6, "version 2.1.0, but the configuration requires ~> 3.0"),
        ("3.9.0", 5, "does not support the configured protocol"),
    ] {
        let offered = addresses.to_argument(version, protocol);
        let _operator = Operator::start(&namespace, &["--sidecars", &offered])?;
        namespace.apply(&workspace(false))?;
        wait_status_contains(&namespace, expected)?;
        namespace.kubectl(&["delete", "workspaces.ashlar.dev", "beside"])?;
    }
    assert_eq!(world.pots()?, [""; 0]);
    Ok(())
}

/// Returns a Workspace that selects these sidecars. Providers that the operator starts use `world` as their remote system.
fn workspace_with_sidecars(world: &World, sidecars: Value) -> Result<String> {
    let mut workspace: Value = serde_json::from_str(&workspace(false))?;
    workspace["spec"]["providers"] = json!({"sidecars": sidecars});
    workspace["spec"]["env"] = json!([{"name": "KILN_DIR", "value": world.path()}]);
    Ok(workspace.to_string())
}

/// Waits until this condition is True at the Workspace's current generation.
fn wait_condition(namespace: &Namespace, kind: &str) -> Result<Value> {
    let generation = namespace.workspace("beside")?["metadata"]["generation"].clone();
    namespace.wait("beside", kind, |workspace| {
        let holds = workspace["status"]["observedGeneration"] == generation
            && condition(workspace, kind).as_deref() == Some("True");
        holds.then(|| workspace.clone())
    })
}

#[test]
fn a_workspace_selects_which_sidecars_it_uses() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "sidecarof")?;
    let (own, elsewhere) = (&namespace.world, World::new()?);
    let addresses = Addresses::new()?;
    let _kiln = Sidecar::start(&bench, KILN, &addresses.kiln, elsewhere.path())?;
    // The `random` sidecar is configured but not running.
    let offered = addresses.to_argument("3.9.0", 6);
    let _operator = Operator::start(&namespace, &["--sidecars", &offered])?;
    namespace.apply(&workspace_with_sidecars(own, json!([]))?)?;
    wait_condition(&namespace, "Ready")?;
    assert_eq!(
        (own.pots()?, elsewhere.pots()?),
        (vec!["pot-base-1".to_owned()], vec![])
    );

    // Selecting the sidecar causes a new plan. The pot does not exist in the sidecar's remote system.
    namespace.apply(&workspace_with_sidecars(own, json!([KILN]))?)?;
    wait_condition(&namespace, "AwaitingApproval")?;
    namespace.approve("beside", &namespace.pending("beside", "")?)?;
    wait_condition(&namespace, "Ready")?;
    assert_eq!(elsewhere.pots()?, ["pot-base-1"]);
    assert_eq!(own.count("start", "create", "base")?, 1);

    // A provider without a sidecar is rejected, and so is a network address.
    for (provider, expected) in [
        ("hashicorp/aws", "which is not offered to this namespace"),
        ("tcp:127.0.0.1:1", "is not a provider source address"),
    ] {
        namespace.apply(&workspace_with_sidecars(own, json!([provider]))?)?;
        let stalled = wait_condition(&namespace, "Stalled")?;
        assert_eq!(reason(&stalled, "Ready").as_deref(), Some("InvalidConfiguration"));
        let conditions = stalled["status"]["conditions"].to_string();
        assert!(
            conditions.contains("spec.providers.sidecars") && conditions.contains(expected),
            "{conditions}"
        );
    }
    Ok(())
}

#[test]
fn a_request_or_a_check_restarts_the_provider_of_a_sidecar() -> Result<()> {
    const SNOOP: &str = "forge.test/studio/snoop";
    const REPORTS_PID: &str = r#"
terraform {
  required_providers {
    snoop = { source = "forge.test/studio/snoop" }
  }
}
data "snoop_read" "process" { path = "/proc/self/stat" }
output "pid" { value = split(" ", data.snoop_read.process.content)[0] }
"#;
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "sidecar-restart")?;
    let address = ashlar_testkit::ports::reserve()?.to_string();
    let _sidecar = Sidecar::start(&bench, SNOOP, &format!("tcp:{address}"), namespace.world.path())?;
    let offered = json!({SNOOP: {"network": "tcp", "address": address, "protocol": 6, "version": "1.0.0"}});
    let _operator = Operator::start(&namespace, &["--sidecars", &offered.to_string()])?;
    let spec =
        json!({"source": {"inline": {"files": {"main.tf": REPORTS_PID}}}, "approval": {"policy": "Auto"}});
    namespace.apply_workspace("app", &spec)?;
    let pid = || {
        namespace.wait("app", "no plan is pending", |workspace| {
            let is_done = workspace["status"]["plan"]["standing"] != "Pending";
            ashlar_e2e::output(workspace, "pid").ok().filter(|_| is_done)
        })
    };
    let first = pid()?;
    namespace.request("app", "now")?;
    wait_handled(&namespace, "app", "now")?;
    let second = pid()?;
    assert_ne!(first, second);
    assert!(!std::fs::exists(format!(
        "/proc/{}",
        first.as_str().unwrap_or_default()
    ))?);
    check(&namespace, "app")?;
    assert_ne!(second, pid()?);
    Ok(())
}
