//! The detours of a replay. The operator settles between their parts, so that it sees each of them.

use std::time::Duration;

use anyhow::{Context, Result};
use ashlar_testkit::git_hosts::GitHost as _;
use serde_json::json;

use super::Play;
use crate::stories::api::{list, text};
use crate::stories::mixed::event::{CautiousMode, Detour, Edit, Span, Stack};
use crate::stories::mixed::manifest;
use crate::stories::mixed::setup::{Setup, Tree, edited};

/// The story's number for the pull request of a `revert`.
const TEMPORARY: usize = 0;

impl Play<'_> {
    pub(super) fn take_detour(&mut self, detour: Detour, setup: &Setup) -> Result<()> {
        match detour {
            Detour::Revert {
                edit,
                approve,
                queued: true,
                ..
            } => self.revert_in_queue(edit, approve, setup),
            Detour::Revert {
                edit, approve, wait, ..
            } => self.merge_and_revert(edit, approve, wait, setup),
            Detour::Retarget { number, wait } => {
                self.divert(number, "docs", wait)?;
                self.retarget(self.numbers[&number], &self.default_branch.clone())?;
                self.request_poll()
            }
            Detour::Reroute { number, wait } => self.reroute(number, wait, setup),
            Detour::Reopen { number, wait } => {
                let number = self.numbers[&number];
                self.host.close(number)?;
                self.pull(number)?.state = "Closed";
                self.request_poll()?;
                self.pause(wait)?;
                self.host.reopen(number)?;
                self.pull(number)?.state = "Open";
                self.request_poll()
            }
            Detour::RenameBranch => self.rename_branch(),
            Detour::Rename { stack, first } => self.rename(stack, first),
            Detour::Cycle => {
                self.edit(
                    Stack::Net,
                    &json!({"dependsOn": [{"name": self.names[&Stack::App]}]}),
                )?;
                self.settle()?;
                self.edit(Stack::Net, &json!({"dependsOn": null}))
            }
            Detour::Suspend { stack } => self.edit(stack, &json!({"suspend": true})),
            Detour::Resume => {
                let mut stacks = setup.suspended.iter();
                stacks.try_for_each(|stack| self.edit(*stack, &json!({"suspend": false})))
            }
            Detour::Reconcile { stack } => self.annotate(stack, "ashlar.dev/requestedAt"),
            Detour::Submit {
                edit,
                form,
                abandon: true,
            } => self.abandon_request(edit, form, setup),
            Detour::Submit { edit, form, .. } => self.submit(edit, form, setup),
            Detour::Restart => {
                self.operator.stop()?;
                self.start_operator()
            }
            Detour::Check => self.run_check(),
            Detour::Expire => self.world.expire_logins(),
            Detour::Rotate => self.rotate_password(),
            Detour::Wait { span } => self.advance_clock(span),
        }
    }

    fn merge_and_revert(
        &mut self,
        edit: Edit,
        approve: bool,
        wait: Option<Span>,
        setup: &Setup,
    ) -> Result<()> {
        let head = edited(&setup.main, edit).context("the edit does not apply")?;
        let is_open = !setup.closed_windows.contains(&edit.stack);
        if is_open {
            self.edit(edit.stack, &manifest::closed_window())?;
        }
        let number = self.open_temporary(&setup.main, &head, approve.then_some(edit.stack))?;
        self.merge(number, false)?;
        self.pause(wait)?;
        self.commit(&head, &setup.main)?;
        if is_open {
            self.settle()?;
            self.edit(edit.stack, &manifest::open_window())?;
        }
        Ok(())
    }

    fn revert_in_queue(&mut self, edit: Edit, approve: bool, setup: &Setup) -> Result<()> {
        let head = edited(&setup.main, edit).context("the edit does not apply")?;
        let number = self.open_temporary(&setup.main, &head, approve.then_some(edit.stack))?;

        let queue = self.fill_apply_queue(edit.stack)?;
        self.merge(number, false)?;
        self.wait_in_queue()?;

        let files = manifest::changed_files(&head, &setup.main);
        self.commit_files(&self.default_branch, &self.default_branch, &files)?;
        self.empty_apply_queue(&queue)?;
        self.request_fetch()
    }

    /// Opens the pull request of a `revert`, and approves the preview of the stack `approved`. Returns the host's number.
    fn open_temporary(&mut self, main: &Tree, head: &Tree, approved: Option<Stack>) -> Result<u64> {
        let number = self.open(main, head, false)?;
        self.numbers.insert(TEMPORARY, number);
        self.settle()?;

        if let Some(stack) = approved
            && self.view.plans.contains_key(&(stack, Some(TEMPORARY)))
        {
            self.decide("approve", stack, Some(TEMPORARY))?;
        }
        self.numbers.remove(&TEMPORARY);
        Ok(number)
    }

    /// Retargets a pull request to a new branch, which it returns. The head commit could still be merged into the
    /// default branch, so its status counts.
    fn divert(&mut self, number: usize, directory: &str, wait: Option<Span>) -> Result<String> {
        let number = self.numbers[&number];
        let branch = self.create_branch(&self.pulls[&number].start.clone(), directory)?;
        self.retarget(number, &branch)?;
        self.request_poll()?;
        self.pause(wait)?;
        self.facts.green_midway = self.facts.green.clone();
        Ok(branch)
    }

    fn reroute(&mut self, number: usize, wait: Option<Span>, setup: &Setup) -> Result<()> {
        // A comment in a stack that the pull request changes gives the same changes another digest.
        let request = &setup.requests[&number];
        let files = manifest::changed_files(&request.base, &request.head);
        let directory = files.first().and_then(|(path, _)| path.split('/').next());
        let branch = self.divert(number, directory.unwrap_or("docs"), None)?;
        let old = self.numbers[&number];
        self.merge_into_target(old, false)?;
        self.pause(wait)?;
        let new = self.open_branch(
            branch,
            self.default_branch.clone(),
            self.pulls[&old].start.clone(),
        )?;
        self.numbers.insert(number, new);
        Ok(())
    }

    fn rename_branch(&mut self) -> Result<()> {
        let name = self.unique_name("trunk");
        self.host.rename_default_branch(&name)?;
        for pull in self.pulls.values_mut() {
            if pull.state == "Open" && pull.target == self.default_branch {
                pull.target.clone_from(&name);
            }
        }
        if !self.options.no_ref {
            let source = json!({"source": {"git": {"ref": {"branch": name}}}});
            let mut stacks = self.names.keys();
            stacks.try_for_each(|stack| self.edit(*stack, &source))?;
        }
        self.default_branch = name;
        self.request_poll()?;
        self.request_fetch()
    }

    fn rename(&mut self, stack: Stack, first: Option<CautiousMode>) -> Result<()> {
        let (old, name) = (self.workspace(stack), self.unique_name(&stack.name()));
        let mut spec = self.api.get(&old)?["spec"].take();
        if let Some(mode) = first {
            spec["mode"] = json!(format!("{mode:?}"));
        }
        self.write(|api| api.create_workspace(self.namespace(stack), &name, &spec))?;
        if first.is_some() {
            self.settle()?;
        }
        for &dependent in self.names.keys() {
            if stack == Stack::Net && dependent != stack {
                self.edit(
                    dependent,
                    &json!({"variables": manifest::variables(dependent, &name, &self.site)}),
                )?;
            }
        }
        self.names.insert(stack, name);
        self.write(|api| api.delete(&old))?;
        if first.is_some() {
            self.settle()?;
            self.edit(stack, &json!({"mode": "Manage"}))?;
        }
        Ok(())
    }

    fn pause(&mut self, wait: Option<Span>) -> Result<()> {
        self.settle()?;
        if let Some(span) = wait {
            self.advance_clock(span)?;
            self.settle()?;
        }
        Ok(())
    }

    /// Returns when the operator has renewed a Lease with the new time.
    pub(super) fn advance_clock(&mut self, span: Span) -> Result<()> {
        let before = self.operator_hour()?;
        self.world.expire_logins()?;
        if !self.environment.has_test_clock {
            return Ok(());
        }

        self.clock
            .as_ref()
            .context("only the replay has a clock")?
            .advance(Duration::from_secs(span.seconds()))?;
        self.wait_for("advance its clock", |play| Ok(play.operator_hour()? != before))
    }

    /// The date and hour of the latest renewal of a Lease.
    fn operator_hour(&self) -> Result<Option<String>> {
        let path = format!(
            "/apis/coordination.k8s.io/v1/namespaces/{}/leases",
            self.site.namespaces[0]
        );
        let leases = list(self.api, &path)?;
        let hours = leases
            .iter()
            .filter_map(|lease| text(&lease["spec"]["renewTime"]).split(':').next());
        Ok(hours.max().map(str::to_owned))
    }
}
