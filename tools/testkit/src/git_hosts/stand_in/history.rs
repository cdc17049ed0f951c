//! The changes of a stand-in's branches and pull requests, with the events that they cause.

use anyhow::{Context, Result, ensure};

use super::pipelines::PipelineKind;
use super::state::{Account, Merge, Pull, State, branch_reference};
use super::webhooks::{self, PullEvent};
use crate::clock;
use crate::git_hosts::host::{MergeMethod, NewPullRequest, Push};

impl State {
    pub(super) fn push(&mut self, push: &Push<'_>) -> Result<String> {
        let reference = branch_reference(push.branch, push.to_fork);
        let before = self.references.get(&reference).cloned();
        let parent = match &before {
            Some(commit) if !push.force => Some(commit.clone()),
            _ => self.resolve(push.base)?,
        };
        let parent = parent.with_context(|| format!("there is no branch or commit {:?}", push.base))?;
        let commit = self.git.commit(&reference, Some(&parent), push.files)?;
        self.references.insert(reference.clone(), commit.clone());
        if !push.to_fork {
            webhooks::push(self, &reference, before.as_deref(), Some(&commit))?;
        }
        for number in self.open_pulls(&reference) {
            self.leave_merge_queue(number)?;
            let pull = self.synchronize(number)?;
            self.add_system_note(number, pull.author, "added 1 commit")?;
            webhooks::pull(self, &pull, PullEvent::Pushed)?;
        }
        Ok(commit)
    }

    pub(super) fn open(&mut self, request: &NewPullRequest<'_>) -> Result<u64> {
        let source = branch_reference(request.branch, request.from_fork);
        for reference in [&source, &branch_reference(request.base, false)] {
            ensure!(
                self.references.contains_key(reference),
                "{reference} does not exist"
            );
        }
        let (number, time) = (self.pulls.len() as u64 + 1, clock::now());
        let prefix = if request.draft && !self.is_github() {
            "Draft: "
        } else {
            ""
        };
        self.pulls.push(Pull {
            number,
            title: format!("{prefix}{}", request.title),
            author: Account::named(request.author)?,
            branch: request.branch.to_owned(),
            base: request.base.to_owned(),
            head: String::new(),
            base_commit: String::new(),
            is_draft: request.draft,
            is_from_fork: request.from_fork,
            created: time,
            updated: time,
            closed: None,
            events: Vec::new(),
            merge: None,
        });
        let pull = self.synchronize(number)?;
        webhooks::pull(self, &pull, PullEvent::Opened)?;
        Ok(number)
    }

    pub(super) fn close(&mut self, number: u64) -> Result<()> {
        ensure!(
            self.pull(number)?.closed.is_none(),
            "pull request {number} is not open"
        );
        self.leave_merge_queue(number)?;
        let pull = self.update_pull(number, |pull| {
            pull.closed = Some(clock::now());
            pull.events.push(("closed", clock::now()));
        })?;
        webhooks::pull(self, &pull, PullEvent::Closed)
    }

    pub(super) fn reopen(&mut self, number: u64) -> Result<()> {
        let pull = self.pull(number)?;
        ensure!(
            pull.closed.is_some() && pull.merge.is_none(),
            "pull request {number} is open or merged"
        );
        self.update_pull(number, |pull| {
            pull.closed = None;
            pull.events.push(("reopened", clock::now()));
        })?;
        let pull = self.synchronize(number)?;
        webhooks::pull(self, &pull, PullEvent::Reopened)
    }

    pub(super) fn retarget(&mut self, number: u64, base: &str) -> Result<()> {
        ensure!(
            self.pull(number)?.closed.is_none(),
            "pull request {number} is not open"
        );
        ensure!(self.branch(base).is_some(), "there is no branch {base:?}");
        self.leave_merge_queue(number)?;
        self.update_pull(number, |pull| pull.base = base.to_owned())?;
        let pull = self.synchronize(number)?;
        webhooks::pull(self, &pull, PullEvent::Retargeted)
    }

    pub(super) fn rename_default_branch(&mut self, name: &str) -> Result<()> {
        ensure!(self.branch(name).is_none(), "the branch {name:?} already exists");
        let old = std::mem::replace(&mut self.default_branch, name.to_owned());
        let (from, to) = (branch_reference(&old, false), branch_reference(name, false));
        let commit = self
            .references
            .remove(&from)
            .context("the default branch does not exist")?;
        self.move_branch(&to, &commit)?;
        self.git.run(&["symbolic-ref", "HEAD", &to])?;
        self.git.run(&["update-ref", "-d", &from])?;
        webhooks::push(self, &from, Some(&commit), None)?;
        if let Some(context) = self.protections.remove(&old) {
            self.protections.insert(name.to_owned(), context);
        }
        let open = self
            .pulls
            .iter()
            .filter(|pull| pull.closed.is_none() && pull.base == old);
        for number in Vec::from_iter(open.map(|pull| pull.number)) {
            self.retarget(number, name)?;
        }
        Ok(())
    }

    pub(super) fn merge(&mut self, number: u64, method: MergeMethod) -> Result<bool> {
        let merge = self.create_merge(self.pull(number)?, method)?;
        self.finish_merge(number, merge)
    }

    /// Merges a copy of the changes that is rebased onto the target branch.
    pub(super) fn merge_with_train(&mut self, number: u64) -> Result<bool> {
        ensure!(!self.is_github(), "only GitLab has merge trains");
        let merge = self.create_merge(self.pull(number)?, MergeMethod::Squash)?;
        let rebased = merge.and_then(|merge| merge.squash_commit).map(|commit| Merge {
            commit,
            squash_commit: None,
            is_rebased: true,
        });
        self.finish_merge(number, rebased)
    }

    pub(super) fn run_pipeline(&mut self, number: u64, kind: PipelineKind) -> Result<()> {
        ensure!(!self.is_github(), "only GitLab has pipelines");
        let pull = self.pull(number)?.clone();
        match kind {
            PipelineKind::Branch => self.add_pipeline(&pull.head, &pull.branch, None),
            PipelineKind::MergedResults => {
                let merge = self.create_merge(&pull, MergeMethod::MergeCommit)?;
                let commit = merge.context("the pull request has conflicts")?.commit;
                let reference = format!("refs/merge-requests/{number}/merge");
                self.set_reference(&reference, &commit)?;
                self.add_pipeline(&commit, &reference, Some(&pull))
            }
        };
        Ok(())
    }

    /// `merge` is `None` if there is a conflict.
    fn finish_merge(&mut self, number: u64, merge: Option<Merge>) -> Result<bool> {
        let pull = self.pull(number)?.clone();
        let has_status = self.protections.get(&pull.base).is_none_or(|context| {
            let latest = self
                .statuses_of(&pull.head)
                .find(|status| self.has_context(status, context));
            latest.is_some_and(|status| status.state == "success")
        });
        let has_pipeline = !self.requires_pipelines || self.pipeline_succeeds(&pull);
        if pull.closed.is_some() || pull.is_draft || !has_status || !has_pipeline {
            return Ok(false);
        }
        let Some(merge) = merge else {
            return Ok(false);
        };
        self.leave_merge_queue(number)?;
        self.move_branch(&branch_reference(&pull.base, false), &merge.commit)?;
        let pull = self.update_pull(number, |pull| {
            (pull.closed, pull.merge) = (Some(clock::now()), Some(merge))
        })?;
        webhooks::pull(self, &pull, PullEvent::Merged)?;
        Ok(true)
    }

    /// Creates the commits of a merge into the target branch. Returns `None` if there is a conflict.
    fn create_merge(&self, pull: &Pull, method: MergeMethod) -> Result<Option<Merge>> {
        let base = self
            .branch(&pull.base)
            .context("the target branch does not exist")?
            .as_str();
        let Some(tree) = self.git.merge_tree(base, &pull.head)? else {
            return Ok(None);
        };
        let commit = |parents: &[&str]| self.git.commit_tree(&tree, parents, &pull.title);
        let squash_commit = (method == MergeMethod::Squash)
            .then(|| commit(&[base]))
            .transpose()?;
        let commit = match &squash_commit {
            Some(squash) if self.is_github() => squash.clone(),
            Some(squash) => commit(&[base, squash.as_str()])?,
            None => commit(&[base, pull.head.as_str()])?,
        };
        Ok(Some(Merge {
            commit,
            squash_commit,
            is_rebased: false,
        }))
    }

    pub(super) fn enter_merge_queue(&mut self, number: u64) -> Result<String> {
        ensure!(self.is_github(), "only GitHub has a merge queue");
        let pull = self.pull(number)?.clone();
        ensure!(pull.closed.is_none(), "pull request {number} is not open");
        self.leave_merge_queue(number)?;
        let merge = self.create_merge(&pull, MergeMethod::MergeCommit)?;
        let commit = merge.context("the pull request has conflicts")?.commit;
        let base = self
            .branch(&pull.base)
            .context("the target branch does not exist")?;
        let reference = format!("{}{base}", queue_prefix(&pull));
        self.move_branch(&reference, &commit)?;
        webhooks::merge_group(self, &pull, &reference, &commit)?;
        Ok(commit)
    }

    pub(super) fn leave_merge_queue(&mut self, number: u64) -> Result<()> {
        let prefix = queue_prefix(self.pull(number)?);
        let Some(reference) = self
            .references
            .keys()
            .find(|name| name.starts_with(&prefix))
            .cloned()
        else {
            return Ok(());
        };
        self.git.run(&["update-ref", "-d", &reference])?;
        let before = self.references.remove(&reference);
        webhooks::push(self, &reference, before.as_deref(), None)
    }

    pub(super) fn add_system_note(&mut self, number: u64, author: Account, text: &str) -> Result<()> {
        if !self.is_github() {
            self.add_note(number, author, text, true)?;
        }
        Ok(())
    }

    /// The numbers of the open pull requests with this source.
    fn open_pulls(&self, reference: &str) -> Vec<u64> {
        let open = self.pulls.iter().filter(|pull| pull.closed.is_none());
        open.filter(|pull| branch_reference(&pull.branch, pull.is_from_fork) == reference)
            .map(|pull| pull.number)
            .collect()
    }

    /// Updates a pull request, and the reference under which the host publishes it, from its branches.
    fn synchronize(&mut self, number: u64) -> Result<Pull> {
        let pull = self.pull(number)?;
        let head = self
            .references
            .get(&branch_reference(&pull.branch, pull.is_from_fork));
        let head = head.context("the source branch does not exist")?.clone();
        let base = self
            .branch(&pull.base)
            .context("the target branch does not exist")?
            .clone();
        let kind = if self.is_github() {
            "pull"
        } else {
            "merge-requests"
        };
        self.set_reference(&format!("refs/{kind}/{number}/head"), &head)?;
        self.update_pull(number, |pull| (pull.head, pull.base_commit) = (head, base))
    }

    fn move_branch(&mut self, reference: &str, commit: &str) -> Result<()> {
        let before = self.set_reference(reference, commit)?;
        webhooks::push(self, reference, before.as_deref(), Some(commit))
    }

    /// Returns the previous commit.
    fn set_reference(&mut self, reference: &str, commit: &str) -> Result<Option<String>> {
        self.git.run(&["update-ref", reference, commit])?;
        Ok(self.references.insert(reference.to_owned(), commit.to_owned()))
    }
}

/// The name of a queue entry's branch continues with the commit on which the entry is based.
fn queue_prefix(pull: &Pull) -> String {
    format!("refs/heads/gh-readonly-queue/{}/pr-{}-", pull.base, pull.number)
}
