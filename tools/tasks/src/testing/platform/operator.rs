//! Adds a case in which the operator runs in a machine, with the chart's settings, against an API server outside it.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result};
use ashlar_testkit::cluster::{Cluster, SERVICE_ADDRESS};
use ashlar_testkit::release::{self, Release};
use ashlar_testkit::testbed::Scratch;
use ashlar_testkit::tools::{self, Group};
use ashlar_testkit::{layout, process};
use serde_json::json;

use super::machine::{Container, Machine};
use crate::step::Run;

const SCRIPT: &str = "tools/tasks/src/testing/platform/operator.sh";
const PROGRAM: &str = "/usr/local/bin/ashlar";
const MODULE: &str = r#"
terraform {
  required_providers {
    kiln  = { source = "forge.test/studio/kiln" }
    snoop = { source = "forge.test/studio/snoop" }
  }
}
resource "kiln_pot" "a" { name = "vase" }
data "snoop_read" "token" { path = "/operator/admin-kubeconfig" }
output "error" { value = data.snoop_read.token.error }
"#;

/// Adds the case, and runs the machine. `ashlar` is a binary for it, and its mirror must have the test providers.
pub(super) fn run_with_operator(run: &mut Run<'_>, mut machine: Machine, ashlar: &Path) -> Result<()> {
    let (tools, scratch) = (tools::build(&[Group::Kube, Group::Helm])?, Scratch::new()?);
    let cluster = Cluster::up(&scratch.cluster(), &tools)?;
    let release = Release {
        helm: tools.path("ASHLAR_HELM")?.to_owned(),
        kubeconfig: cluster.kubeconfig(),
        namespace: "default".to_owned(),
    };
    let values = ["crds.install=true,providerMirrors={/mirror},writableFolders={/tmp/world}".to_owned()];
    process::output(&mut release.install(&values))?;
    release::wait_for_crds(&cluster.kubeconfig())?;
    create_workspace(&cluster)?;

    let mut operator = release.operator(Path::new(PROGRAM), &scratch.path)?;
    for (name, kubeconfig) in [
        ("/operator/kubeconfig", scratch.path.join("kubeconfig")),
        ("/operator/admin-kubeconfig", cluster.kubeconfig()),
    ] {
        machine.write(name, guest_kubeconfig(&cluster, &kubeconfig, &scratch.path)?)?;
    }
    machine.add(&scratch.path.join("token"), "/operator/token")?;
    operator.envs([
        ("KUBECONFIG", "/operator/kubeconfig"),
        ("ASHLAR_CACHE_DIR", "/tmp/cache"),
        ("ASHLAR_SOURCE_CACHE_DIR", "/tmp/sources"),
        ("ASHLAR_WORK_DIR", "/tmp/work"),
    ]);
    machine.write("/operator/command", arguments_of_env(&operator))?;

    machine.add(ashlar, PROGRAM)?;
    machine.link("/usr/local/bin/kubectl-ashlar", "ashlar")?;
    machine.add(&layout::root().join(SCRIPT), "/operator/test.sh")?;
    machine.add_case(Container::Restricted, "/operator/test.sh");
    let url = cluster.url();
    machine.forwarded_port = Some(url.rsplit(':').next().context("no port")?.parse()?);
    machine.run(run)
}

fn create_workspace(cluster: &Cluster) -> Result<()> {
    let spec = json!({
        "source": {"inline": {"files": {"main.tf": MODULE}}},
        "env": [{"name": "KILN_DIR", "value": "/tmp/world"}],
    });
    cluster.api().create_workspace("default", "app", &spec)
}

/// A kubeconfig with the machine's address of the API server, and with `/operator` in place of `directory`.
fn guest_kubeconfig(cluster: &Cluster, file: &Path, directory: &Path) -> Result<String> {
    let text = fs::read_to_string(file)?;
    let text = text.replace(&cluster.url(), &format!("https://{SERVICE_ADDRESS}"));
    Ok(text.replace(&*directory.to_string_lossy(), "/operator"))
}

/// The arguments with which `env` runs the command. Each ends with a null byte.
fn arguments_of_env(command: &Command) -> String {
    let variables = command
        .get_envs()
        .filter_map(|(name, value)| Some(format!("{}={}\0", name.display(), value?.display())));
    let words = [command.get_program()].into_iter().chain(command.get_args());
    variables
        .chain(words.map(|word| format!("{}\0", word.display())))
        .collect()
}
