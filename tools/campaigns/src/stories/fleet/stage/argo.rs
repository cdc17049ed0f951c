//! Passes a story's commits and commands to Argo CD, and runs the commands that messages name.

use std::process::Stdio;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use ashlar_testkit::process;

use super::Stage;
use super::request::Reply;
use crate::stories::api::has_status;
use crate::stories::fleet::advice::Command;
use crate::stories::fleet::argo::{Argo, SyncFlags};
use crate::stories::fleet::event::{App, ArgoEvent, Event};
use crate::stories::fleet::manifest;
use crate::stories::fleet::setup::Setup;
use crate::stories::operator::{POLL, STEP_TIMEOUT};

/// The time between two polls that belong to one event. Timestamps have whole seconds, and those of the polls differ.
const SOON: Duration = Duration::from_secs(2);
/// Exceeds the 30 seconds for which the destroy of a tracked Workspace waits.
const LATE: Duration = Duration::from_secs(45);

impl Stage<'_> {
    /// Runs before the setup changes.
    pub(super) fn request_argo(&mut self, event: &ArgoEvent) -> Reply {
        match event {
            ArgoEvent::ArgoCd { policy } => {
                self.argo = Some(Argo::new(self.environment, &self.name, *policy)?)
            }
            ArgoEvent::Sync {
                application,
                replace,
                force,
            } => {
                let flags = SyncFlags {
                    prune: true,
                    replace: *replace,
                    force: *force,
                    resources: Vec::new(),
                };
                self.argo()?.sync(*application, flags)?;
            }
            ArgoEvent::Terminate { application } => self.argo()?.terminate(*application)?,
            ArgoEvent::DeleteApplication { application } => self.argo()?.delete(*application)?,
            ArgoEvent::Follow { stack } => return self.follow(stack),
            ArgoEvent::Suspend { stack } => {
                self.run_plugin("suspend", &self.now.setup.stacks[stack].workspace)?
            }
            ArgoEvent::Resume { stack } => {
                for workspace in self.now.workspaces_of(stack) {
                    if workspace.is_suspended() {
                        self.run_plugin("resume", &workspace.name)?;
                    }
                }
            }
            ArgoEvent::Move { .. } | ArgoEvent::RevertPrune { .. } => {}
        }
        Ok(None)
    }

    /// Commits the manifests of `new`. Some events have an earlier commit, or an order in which the Applications poll.
    pub(super) fn commit_manifests(&mut self, old: &Setup, new: &Setup, event: &Event) -> Result<()> {
        let (mut earlier, tree) = (manifest::tree(old, &self.site), manifest::tree(new, &self.site));
        let argo = self.argo()?;
        match event {
            // The manifests stay in Git during a cascade.
            Event::Argo(ArgoEvent::DeleteApplication { .. }) => {}
            Event::Argo(ArgoEvent::ArgoCd { .. }) => argo.commit(&tree, |_| Duration::ZERO),
            Event::Argo(ArgoEvent::Move {
                stack,
                new_first,
                late,
            }) => {
                let (source_delay, target_delay) = match (*new_first, *late) {
                    (true, _) => (SOON, Duration::ZERO),
                    (false, false) => (Duration::ZERO, SOON),
                    (false, true) => (SOON, LATE),
                };
                let target = new.stacks[stack].options.application();
                argo.commit(
                    &tree,
                    |id: App| if id == target { target_delay } else { source_delay },
                );
            }
            Event::Argo(ArgoEvent::RevertPrune { stack }) => {
                earlier.remove(&new.stacks[stack].workspace);
                argo.commit(&earlier, |_| Duration::ZERO);
                argo.commit(&tree, |_| SOON);
            }
            Event::Rename {
                two_commits: true, ..
            } => {
                earlier.extend(tree.clone());
                argo.commit(&earlier, |_| Duration::ZERO);
                argo.commit(&tree, |_| SOON);
            }
            _ if earlier != tree => argo.commit(&tree, |_| Duration::ZERO),
            _ => {}
        }
        Ok(())
    }

    /// Lets Argo CD act, if the story has it. Returns whether it may do more without the operator.
    pub(super) fn advance_argo(&mut self) -> Result<bool> {
        let Some(argo) = &mut self.argo else {
            return Ok(false);
        };
        let transfers = self.operator.traffic.transfers();
        let progress = argo.advance()?;
        self.now.applications = argo.statuses();
        if progress.has_changed_workspace {
            self.operator.wait_for_transfer(transfers);
        }
        Ok(progress.is_busy)
    }

    fn follow(&mut self, stack: &str) -> Reply {
        let advice = self.now.advice_for(stack).context("no message has a command")?;
        let mut workspaces = self.now.workspaces.iter();
        let workspace = workspaces.find(|workspace| workspace.name == advice.workspace);
        self.now.instructions = workspace
            .map(|workspace| workspace.message.clone())
            .unwrap_or_default();
        self.now.followed.push(advice.clone());
        for command in advice.commands {
            let result = match command {
                Command::Handover(arguments) => self.hand_over(&arguments),
                Command::Delete(names) => names
                    .iter()
                    .try_for_each(|name| self.api.delete(&self.workspace(name))),
                Command::Terminate(id) => self.argo()?.terminate(id),
                Command::Sync(id, flags) => self.argo()?.sync(id, flags),
            };
            if let Err(error) = result {
                return Ok(Some(format!("{error:#}")));
            }
        }
        Ok(None)
    }

    fn hand_over(&mut self, arguments: &[String]) -> Result<()> {
        let mut command = self.environment.testbed.plugin_command(&self.name);
        command.arg("handover").args(arguments).stdin(Stdio::null());
        let output = process::capture(&mut command, process::TIMEOUT)?;
        let printed = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        ensure!(
            output.status.success(),
            "kubectl ashlar handover failed: {printed}"
        );
        self.now.instructions += &format!("\n{printed}");
        Ok(())
    }

    /// Also waits until the operator has seen the edit, because an earlier replacement would leave no trace of it.
    fn run_plugin(&self, verb: &str, name: &str) -> Result<()> {
        process::output(
            self.environment
                .testbed
                .plugin_command(&self.name)
                .args([verb, name]),
        )?;
        let start = Instant::now();
        loop {
            let workspace = match self.api.get(&self.workspace(name)) {
                Err(error) if has_status(&error, 404) => return Ok(()),
                result => result?,
            };
            if workspace["status"]["observedGeneration"] == workspace["metadata"]["generation"] {
                return Ok(());
            }
            ensure!(
                start.elapsed() < STEP_TIMEOUT,
                "the operator has not observed `{verb} {name}` after {STEP_TIMEOUT:?}"
            );
            sleep(POLL);
        }
    }

    fn argo(&mut self) -> Result<&mut Argo> {
        self.argo
            .as_mut()
            .context("the story does not start with `argo-cd`")
    }
}
