//! The namespace of one case. Its Workspace manages one pot, and writes its outputs to a Secret and a ConfigMap.

use std::os::unix::process::CommandExt as _;

use anyhow::{Result, bail, ensure};
use ashlar_e2e::{Namespace, condition, eventually, message, reason};
use ashlar_testkit::process;
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use crate::{kiln, workspaces::unattended::pot};

/// The name of the Workspace.
pub(crate) const APP: &str = "app";
/// The name of both output objects.
const OUTPUTS: &str = "out";
/// The ID of the pot. A pot that is destroyed and created again has another one.
const POT: &str = "pot-app-1";

/// Longer than the 30 seconds after which an ordinary prune is destroyed.
const PAST_THE_DELAY: SignedDuration = SignedDuration::from_secs(40);

pub(crate) struct Tenant {
    pub(crate) case: &'static str,
    pub(crate) namespace: Namespace,
}

/// The UIDs of the outputs Secret and ConfigMap. The UID of a missing object is null.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Outputs([Value; 2]);

impl Tenant {
    /// The manifest of a Workspace with `Auto` and `Destroy`. A field of `overrides` replaces that of the spec, and null
    /// removes it.
    pub(crate) fn manifest(&self, name: &str, glaze: &str, overrides: Value) -> Result<String> {
        let module = pot(APP, &format!("glaze = {glaze:?}")) + "output \"id\" { value = kiln_pot.app.id }\n";
        let defaults = json!({
            "approval": {"policy": "Auto"},
            "deletionPolicy": "Destroy",
            "outputs": {"secretRef": {"name": OUTPUTS}, "configMapRef": {"name": OUTPUTS}},
        });
        let mut workspace: Value =
            serde_json::from_str(&kiln::workspace(&self.namespace, &module, defaults))?;
        let (Value::Object(mut spec), Value::Object(overrides)) = (workspace["spec"].take(), overrides)
        else {
            bail!("a spec must be an object");
        };
        spec.extend(overrides);
        spec.retain(|_, value| !value.is_null());
        Ok(format!(
            "apiVersion: ashlar.dev/v1alpha1\nkind: Workspace\nmetadata:\n  name: {name}\nspec: {}\n",
            Value::Object(spec)
        ))
    }

    /// The manifest with which most cases start.
    pub(crate) fn app(&self) -> Result<String> {
        self.manifest(APP, "red", json!({}))
    }

    /// Runs kubectl or plugin commands that are joined by `&&`, and returns the output of the last one.
    pub(crate) fn run(&self, commands: &str) -> Result<String> {
        let (bench, mut output) = (&self.namespace.bench, String::new());
        for command in commands.split("&&") {
            output = match Vec::from_iter(command.split_whitespace()).as_slice() {
                ["kubectl", "ashlar", arguments @ ..] => {
                    process::output(bench.cli().arg0("kubectl-ashlar").args(arguments))?
                }
                ["kubectl", arguments @ ..] => bench.kubectl(arguments)?,
                _ => bail!("{command:?} is not a kubectl command"),
            };
        }
        Ok(output)
    }

    /// Waits until the Workspace's status gives a command that starts with `prefix`, and returns that command.
    pub(crate) fn wait_command(&self, prefix: &str) -> Result<String> {
        let what = format!("the status gives the command `{prefix} ...`");
        self.namespace.wait(APP, &what, |workspace| {
            let obstacles = items(&workspace["status"]["obstacles"]);
            let listed = obstacles.flat_map(|obstacle| items(&obstacle["commands"]));
            let quoted = message(workspace, "Ready").split('`');
            let mut commands = listed.filter_map(Value::as_str).chain(quoted);
            commands
                .find(|command| command.starts_with(prefix))
                .map(str::to_owned)
        })
    }

    /// Waits until the Workspace has applied this glaze.
    pub(crate) fn wait_glaze(&self, glaze: &str) -> Result<()> {
        self.namespace
            .wait(APP, &format!("the pot is {glaze}"), |workspace| {
                let is_ready = condition(workspace, "Ready")? == "True";
                (is_ready && self.glaze().ok()? == glaze).then_some(())
            })
    }

    pub(crate) fn glaze(&self) -> Result<Value> {
        Ok(self.namespace.world.pot(POT)?["attributes"]["glaze"].take())
    }

    /// Waits until the pot and the output objects exist.
    pub(crate) fn wait_created(&self) -> Result<Outputs> {
        self.wait_glaze("red")?;
        eventually("the outputs are written", || {
            Ok(self.outputs()?.0.iter().all(Value::is_string))
        })?;
        self.outputs()
    }

    fn outputs(&self) -> Result<Outputs> {
        let uid = |kind: &str| {
            let object = self.namespace.get(kind, OUTPUTS)?;
            anyhow::Ok(object.unwrap_or_default()["metadata"]["uid"].take())
        };
        Ok(Outputs([uid("secret")?, uid("configmap")?]))
    }

    /// Checks that the pot and the output objects are still the original ones.
    pub(crate) fn ensure_kept(&self, original: &Outputs) -> Result<()> {
        let world = &self.namespace.world;
        ensure!(world.count("start", "delete", "")? == 0, "the pot was destroyed");
        ensure!(world.pots()? == [POT], "the original pot is not the only one");
        let current = self.outputs()?;
        ensure!(
            current == *original,
            "an output object was deleted: expected {original:?}, found {current:?}"
        );
        Ok(())
    }

    pub(crate) fn is_deleted(&self) -> Result<bool> {
        Ok(self.namespace.workspace(APP)?["metadata"]["deletionTimestamp"].is_string())
    }

    /// Waits until the Workspace, the pot and the output objects are gone.
    pub(crate) fn wait_destroyed(&self) -> Result<()> {
        self.namespace.wait_gone(APP)?;
        let pots = self.namespace.world.pots()?;
        ensure!(pots.is_empty(), "the Workspace is gone, but its pot remains");
        eventually("the outputs are deleted", || {
            Ok(self.outputs()? == Outputs::default())
        })
    }

    /// Blocks the refresh of the destroy plan during `steps`, which on a busy machine can outlast the operator's own delay.
    pub(crate) fn delay_destroy(&self, steps: impl FnOnce() -> Result<()>) -> Result<()> {
        self.namespace.world.block("read", "")?;
        let result = steps();
        self.namespace.world.release()?;
        result
    }

    /// Waits until the destroy needs approval because this Kustomization or release desires the Workspace, and returns the
    /// digest of its plan.
    pub(crate) fn wait_still_desired(&self, owner: &str) -> Result<String> {
        let what = format!("the destroy awaits approval because {owner} still desires the Workspace");
        self.namespace.wait(APP, &what, |workspace| {
            let status = &workspace["status"];
            let obstacle =
                items(&status["obstacles"]).find(|obstacle| obstacle["reason"] == "StillDesired")?;
            let digest = status["plan"]["digest"].as_str()?;
            let waits = reason(workspace, "Ready")? == "AwaitingApproval";
            (waits && obstacle["message"].as_str()?.contains(owner)).then(|| digest.to_owned())
        })
    }

    /// Waits until the Workspace [`is_unconfirmed`].
    pub(crate) fn wait_unconfirmed(&self) -> Result<()> {
        self.namespace
            .wait(APP, "the destroy awaits its confirmation", |workspace| {
                is_unconfirmed(workspace).then_some(())
            })
    }

    /// The pots, Workspaces and events, for the report of a failure.
    pub(crate) fn describe(&self) -> Result<String> {
        let (api, name) = (self.namespace.api(), &self.namespace.name);
        let workspaces = api.get(&format!("/apis/ashlar.dev/v1alpha1/namespaces/{name}/workspaces"))?;
        let events = api.get(&format!("/api/v1/namespaces/{name}/events"))?;
        let mut lines = vec![
            format!("Pots: {:?}", self.namespace.world.pots()?),
            format!("{:?}", self.outputs()?),
        ];
        for workspace in items(&workspaces["items"]) {
            lines.push(format!("Workspace: {}", workspace["metadata"]));
            lines.push(format!("  spec.suspend: {}", workspace["spec"]["suspend"]));
            lines.push(format!("  status: {}", workspace["status"]));
        }
        for event in items(&events["items"]) {
            let (time, object) = (
                &event["metadata"]["creationTimestamp"],
                &event["involvedObject"]["name"],
            );
            lines.push(format!(
                "Event: {time} {object} {} {}",
                event["reason"], event["message"]
            ));
        }
        Ok(lines.join("\n"))
    }
}

/// Whether the rule of `approvals.confirmDestroys` still stops the destroy, although the operator's own delay has ended.
pub(crate) fn is_unconfirmed(workspace: &Value) -> bool {
    let deleted_at = workspace["metadata"]["deletionTimestamp"].as_str();
    let deleted_at = deleted_at.and_then(|text| text.parse::<Timestamp>().ok());
    deleted_at.is_some_and(|time| time + PAST_THE_DELAY < Timestamp::now())
        && reason(workspace, "AwaitingApproval").as_deref() == Some("PolicyRequiresApproval")
}

/// The elements of a list, which may be absent.
pub(crate) fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}
