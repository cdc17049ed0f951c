//! The control plane and the servers that the stories of one family share.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Once;
use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::Result;
use ashlar_testkit::cluster::{Cluster, Program};
use ashlar_testkit::testbed::{Api, GitServer, Launcher, Scratch, Testbed, kiln};
use ashlar_testkit::tools::Tools;
use ashlar_testkit::{process, release};
use serde_json::json;

use super::family::Family;
use super::team::User;

const BINDINGS: &str = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings";
const ROLES: [&str; 3] = ["ashlar-editor", "ashlar-approver", "ashlar-state-admin"];

pub(super) struct Environment<'a> {
    pub(super) testbed: &'a Testbed,
    pub(super) tools: &'a Tools,
    pub(super) launcher: Launcher<'a>,
    pub(super) git: GitServer,
    /// Contains only the administrator until [`Self::connect_team`] is called.
    pub(super) users: BTreeMap<User, Api>,
    /// Contains the provider's directories.
    pub(super) worlds: PathBuf,
    /// False for an old release, whose clock cannot be advanced.
    pub(super) has_test_clock: bool,
    namespaces: AtomicUsize,
    controller_manager: Once,
}

/// Starts a control plane for one family, and calls `work`. If that fails, the operators' logs are saved.
pub(super) fn run(
    family: Family,
    tools: &Tools,
    ashlar: &Path,
    more_values: &[String],
    work: impl FnOnce(&Environment<'_>) -> Result<()>,
) -> Result<()> {
    let definition = family.definition();
    let scratch = Scratch::with_cluster_in_memory()?;
    let worlds = scratch.path.join("worlds");
    let mut values = kiln::chart_values(tools, &worlds)?.to_vec();
    values.push("sources.permittedNetworks={127.0.0.1/32}".to_owned());
    if family == Family::Production {
        values.extend(release::production_values()?);
    }
    values.extend(definition.chart_values.iter().copied().map(str::to_owned));
    values.extend_from_slice(more_values);
    let cluster = Cluster::up(&scratch.cluster(), tools)?;
    if let Some(namespace) = values
        .iter()
        .find_map(|value| value.strip_prefix("checks.namespace="))
    {
        process::output(cluster.kubectl().args(["create", "namespace", namespace]))?;
    }
    let testbed = Testbed::install(scratch, cluster, tools, ashlar, &values)?;
    if !definition.needs_controller_manager {
        // Its garbage collector would process every write.
        testbed.cluster.kill(Program::ControllerManager)?;
    }
    let mut environment = Environment {
        testbed: &testbed,
        tools,
        launcher: Launcher::new(&testbed)?,
        git: GitServer::start(&testbed, tools)?,
        users: BTreeMap::from([(User::Admin, testbed.api.clone())]),
        worlds,
        has_test_clock: has_test_clock(ashlar)?,
        namespaces: 0.into(),
        controller_manager: Once::new(),
    };
    (definition.prepare)(&mut environment)?;
    testbed.diagnose(work(&environment), &[])
}

fn has_test_clock(ashlar: &Path) -> Result<bool> {
    let help = Command::new(ashlar)
        .args(["run", "--test-clock=unused", "--help"])
        .output()?;
    if !help.status.success() {
        println!(
            "{} has no test clock, so no time passes in mixed stories",
            ashlar.display()
        );
    }
    Ok(help.status.success())
}

impl Environment<'_> {
    /// A name for a story's namespace that no other story has.
    pub(super) fn namespace_name(&self, prefix: &str) -> String {
        format!("{prefix}{}", self.namespaces.fetch_add(1, Ordering::Relaxed))
    }

    /// Starts the controller manager in a family that otherwise runs without it.
    pub(super) fn start_controller_manager(&self) -> Result<()> {
        let mut result = Ok(());
        self.controller_manager
            .call_once(|| result = self.testbed.cluster.start(Program::ControllerManager));
        result
    }

    /// Gives each member of the team the chart's roles, and a connection to the API server in their own name.
    pub(super) fn connect_team(&mut self) -> Result<()> {
        let subjects = User::TEAM.map(|user| json!({"kind": "User", "name": user.username()}));
        for role in ROLES {
            let binding = json!({
                "metadata": {"name": format!("stories-{role}")},
                "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": role},
                "subjects": subjects,
            });
            self.testbed.api.post(BINDINGS, &binding)?;
        }
        for user in User::TEAM {
            self.users.insert(user, self.testbed.connect_as(user.username())?);
        }
        Ok(())
    }
}
