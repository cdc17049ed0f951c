//! Performs the events. Users act with kubectl and the plugin, under their own names.

use std::fs;
use std::process::Command;
use std::thread::sleep;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::process;
use ashlar_testkit::testbed::kiln;
use rustix::process::Signal;
use serde_json::{Value, json};

use super::{INHERITED_SECRET, KEY_SECRET, Stage, WRITE_SECRET};
use crate::stories::api::{make_run_due, object};
use crate::stories::production::event::{Disruption, Event, Line, Stack};
use crate::stories::production::judge::{ACCOUNT, APPLY_ACCOUNT};
use crate::stories::production::situation::{Intent, Situation};
use crate::stories::team::User;

impl Stage<'_> {
    /// `before` is the situation before the event.
    pub(super) fn request(&mut self, line: &Line, before: &Situation) -> Result<()> {
        match &line.event {
            Event::Begin | Event::Kill | Event::ApplyIdentity => Ok(()),
            Event::SwitchIdentity { stack } => {
                let manifest = self.manifest(*stack, &self.now.intents[stack]);
                self.apply(line.user, [manifest], &[]).map(drop)
            }
            Event::Rotate { inherited: false } => self.set_secret(WRITE_SECRET, &self.now.write_key()),
            Event::Rotate { inherited: true } => self.change_inherited_secret(),
            Event::Edit { stacks, .. } => {
                let manifests = stacks
                    .iter()
                    .map(|stack| self.manifest(*stack, &self.now.intents[stack]));
                self.apply(line.user, manifests, &[]).map(drop)
            }
            Event::Approve { stack } => self.approve(*stack, line.user),
            Event::Delete { stack, .. } => {
                let mut kubectl = self.kubectl(line.user);
                process::output(kubectl.args(["delete", "workspace", stack.name(), "--wait=false"])).map(drop)
            }
            Event::Check { drift, .. } => self.check(*drift),
            Event::Hang { .. } | Event::Release => {
                let faults = self
                    .now
                    .hanging
                    .iter()
                    .map(|stack| json!({"key": stack.name(), "block": true}));
                self.world.faults(&Value::from_iter(faults))
            }
            Event::Quota if before.has_quota => self.api.delete(&self.core("resourcequotas/one-pod")),
            Event::Quota => {
                let quota = json!({"metadata": {"name": "one-pod"}, "spec": {"hard": {"pods": "1"}}});
                self.api.post(&self.core("resourcequotas"), &quota)
            }
            Event::Restart => {
                self.start_replica()?;
                let oldest = self.replicas.pop_front().context("no replica is running")?;
                oldest.terminate()?;
                oldest.wait_for_exit()
            }
        }
    }

    /// Stops the reusable Jobs if the event asks for that, and returns their number.
    pub(super) fn disrupt(&self, event: &Event) -> usize {
        let disruption = match event {
            Event::Edit { disruption, .. }
            | Event::Delete { disruption, .. }
            | Event::Check { disruption, .. } => *disruption,
            Event::Kill => Disruption {
                kill: Some(0),
                terminate: None,
            },
            _ => return 0,
        };
        let Some(delay) = disruption.kill.or(disruption.terminate) else {
            return 0;
        };

        sleep(Duration::from_millis(delay));
        self.jobs.signal_reusable(if disruption.kill.is_some() {
            Signal::KILL
        } else {
            Signal::TERM
        })
    }

    /// The API server loads new admission policies and roles only after a moment.
    pub(super) fn wait_until_authors_are_recorded(&mut self) -> Result<()> {
        self.wait_for("record authors", |stage| {
            let manifest = stage.manifest(Stack::A, &Intent::default());
            let stored = stage.apply(User::Alice, [manifest], &["--dry-run=server", "--output=json"]);
            Ok(stored.is_ok_and(|stored| stored.contains("ashlar.dev/author")))
        })
    }

    fn set_secret(&self, name: &str, value: &str) -> Result<()> {
        let path = self.core(&format!("secrets/{name}"));
        self.api.patch(&path, &json!({"stringData": {"value": value}}))
    }

    /// Returns when every Workspace has seen the change.
    fn change_inherited_secret(&mut self) -> Result<()> {
        let digests = |stage: &Self| -> Result<Vec<Value>> {
            let paths = stage.now.workspaces.keys().map(|stack| stage.workspace(*stack));
            paths
                .map(|path| Ok(stage.api.get(&path)?["status"]["inputs"]["digest"].take()))
                .collect()
        };

        let before = digests(self)?;
        self.set_secret(
            INHERITED_SECRET,
            &format!("version-{}", self.now.inherited_version),
        )?;
        self.wait_for("read the Secret", |stage| {
            Ok(digests(stage)?.iter().zip(&before).all(|(new, old)| new != old))
        })
    }

    fn manifest(&self, stack: Stack, intent: &Intent) -> Value {
        let glaze = intent.glaze().unwrap_or_default();
        let pot = format!(
            "resource \"kiln_pot\" \"it\" {{\n  name = {:?}\n  glaze = {glaze:?}\n}}\n",
            stack.name()
        );
        let from_secret = |name, secret| json!({"name": name, "valueFrom": {"secretKeyRef": {"name": secret, "key": "value"}}});
        let mut spec = json!({
            "source": kiln::source(&pot),
            "env": [{"name": "KILN_DIR", "value": self.world.path()}, from_secret("COLOUR", INHERITED_SECRET)],
            "credentialFiles": [{"name": "token", "env": "KILN_TOKEN_FILE", "serviceAccountToken": {"audience": "kiln"}}],
            "serviceAccountName": ACCOUNT,
            "state": {"encryption": {"secretRef": {"name": KEY_SECRET}, "activeKey": "first"}},
            "approval": {"policy": "Auto"},
            "deletionPolicy": "Destroy",
            // Only an event makes a check or a retry due.
            "interval": "2400h",
            "retryInterval": "1h",
        });
        if intent.has_identity {
            let env = [from_secret("KILN_ACCESS_KEY", WRITE_SECRET)];
            spec["applyIdentity"] = json!({"serviceAccountName": APPLY_ACCOUNT, "env": env});
        }
        object("Workspace", stack.name(), &spec)
    }

    fn apply(
        &self,
        user: User,
        manifests: impl IntoIterator<Item = Value>,
        options: &[&str],
    ) -> Result<String> {
        let file = self.world.path().join("manifests.json");
        fs::write(
            &file,
            String::from_iter(manifests.into_iter().map(|manifest| format!("{manifest}\n"))),
        )?;
        let mut kubectl = self.kubectl(user);
        kubectl
            .args(["apply", "--server-side", "--validate=false", "--filename"])
            .arg(file)
            .args(options);
        process::output(&mut kubectl)
    }

    fn kubectl(&self, user: User) -> Command {
        let mut kubectl = self.environment.testbed.cluster.kubectl();
        kubectl.args(["--namespace", &self.name, "--as", user.username()]);
        kubectl
    }

    /// The plugin may refuse a user who has edited the Workspace. The judge checks that no such approval has counted.
    fn approve(&self, stack: Stack, user: User) -> Result<()> {
        let digest = self.now.workspaces[&stack].pending.as_deref().unwrap_or_default();
        let mut plugin = self.environment.testbed.plugin_command(&self.name);
        plugin.args([
            "approve",
            stack.name(),
            "--yes",
            "--digest",
            digest,
            "--as",
            user.username(),
        ]);
        let result = process::output(&mut plugin);

        let is_edit_by_user = |line: &Line| match &line.event {
            Event::Edit { stacks, .. } => stacks.contains(&stack) && line.user == user,
            Event::SwitchIdentity { stack: switched } => *switched == stack && line.user == user,
            _ => false,
        };
        let has_edited = self.steps.iter().any(|step| is_edit_by_user(&step.line));
        ensure!(
            result.is_ok() || has_edited,
            "{} cannot approve: {result:?}",
            user.username()
        );
        Ok(())
    }

    fn check(&self, drift: Option<Stack>) -> Result<()> {
        for pot in self.world.read_pots()? {
            if drift.is_some_and(|stack| stack.name() == pot.name) {
                let mut object = self.world.pot(&pot.id)?;
                object["attributes"]["glaze"] = json!("drifted");
                self.world.put_pot(&pot.id, &object)?;
            }
        }

        let is_declared = |stack: &&Stack| !self.now.intents[*stack].is_deleted;
        let mut stacks = self.now.workspaces.keys().filter(is_declared);
        stacks.try_for_each(|stack| make_run_due(self.api, &self.workspace(*stack)))
    }
}
