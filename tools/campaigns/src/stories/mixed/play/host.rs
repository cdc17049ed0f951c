//! The users' actions on the Git host. A `u64` is the host's number of a pull request.

use anyhow::{Context, Result, ensure};
use ashlar_testkit::git_hosts::{GitHost as _, MergeMethod, NewPullRequest, Status, StatusState};

use super::Play;
use crate::stories::mixed::event::{Part, Stack};
use crate::stories::mixed::judge::mentions;
use crate::stories::mixed::manifest::{self, Files};
use crate::stories::mixed::setup::Tree;

/// A pull request on the host.
#[derive(Clone)]
pub(super) struct Pull {
    pub(super) branch: String,
    pub(super) target: String,
    /// The commit of the default branch at which `branch` starts.
    pub(super) start: String,
    /// As in the status of a PullRequest.
    pub(super) state: &'static str,
}

impl Play<'_> {
    /// A new branch starts at `base`.
    pub(super) fn commit_files(&self, branch: &str, base: &str, files: &Files) -> Result<()> {
        let files = Vec::from_iter(files.iter().map(|(path, text)| (path.as_str(), text.as_deref())));
        self.host.commit(branch, base, &files).map(drop)
    }

    pub(super) fn commit(&mut self, old: &Tree, new: &Tree) -> Result<()> {
        self.commit_files(
            &self.default_branch,
            &self.default_branch,
            &manifest::changed_files(old, new),
        )?;
        self.request_fetch()
    }

    /// Creates a branch that no Workspace follows. It adds a file with only a comment to `directory`.
    pub(super) fn create_branch(&mut self, start: &str, directory: &str) -> Result<String> {
        let name = self.unique_name("batch");
        let file = (format!("{directory}/{name}.tf"), Some(format!("# {name}\n")));
        self.commit_files(&name, start, &vec![file])?;
        Ok(name)
    }

    pub(super) fn open(&mut self, main: &Tree, head: &Tree, is_stacked: bool) -> Result<u64> {
        let (branch, start) = (self.unique_name("change"), self.host.head(&self.default_branch)?);
        let target = match is_stacked {
            true => self.create_branch(&start, "docs")?,
            false => self.default_branch.clone(),
        };
        self.commit_files(&branch, &target, &manifest::changed_files(main, head))?;
        self.open_branch(branch, target, start)
    }

    pub(super) fn open_branch(&mut self, branch: String, target: String, start: String) -> Result<u64> {
        let number = self.host.open_pull_request(&NewPullRequest {
            base: &target,
            ..NewPullRequest::new(&branch)
        })?;
        self.pulls.insert(
            number,
            Pull {
                branch,
                target,
                start,
                state: "Open",
            },
        );
        self.request_poll()?;
        Ok(number)
    }

    /// `number` is the story's.
    pub(super) fn push(&mut self, number: usize, old: &Tree, new: &Tree) -> Result<()> {
        let branch = &self.pulls[&self.numbers[&number]].branch;
        self.commit_files(branch, branch, &manifest::changed_files(old, new))?;
        self.request_poll()
    }

    /// The operator does not notice this until its next poll.
    pub(super) fn retarget(&mut self, number: u64, target: &str) -> Result<()> {
        self.pull(number)?.target = target.to_owned();
        self.host.retarget(number, target)
    }

    /// Merges into the default branch.
    pub(super) fn merge(&mut self, number: u64, is_squash: bool) -> Result<()> {
        if self.pulls[&number].target != self.default_branch {
            self.retarget(number, &self.default_branch.clone())?;
        }
        self.merge_into_target(number, is_squash)?;
        self.request_fetch()
    }

    pub(super) fn merge_into_target(&mut self, number: u64, is_squash: bool) -> Result<()> {
        let method = if is_squash {
            MergeMethod::Squash
        } else {
            MergeMethod::MergeCommit
        };
        ensure!(
            self.host.merge(number, method)?,
            "the host did not merge pull request {number}"
        );
        self.pull(number)?.state = "Merged";
        self.request_poll()
    }

    /// Records which of a merge's deletions the report covers. A Workspace's name is enough if it cannot be previewed.
    pub(super) fn read_report(&mut self, number: u64, deletions: &[(Stack, Part)]) -> Result<()> {
        let comments = Vec::from_iter(
            self.host
                .comments(number)?
                .into_iter()
                .map(|comment| comment.text),
        );
        for &(stack, part) in deletions {
            let status = self.status(number, stack.namespace())?;
            if let Some(status) = status.filter(|status| status.state == StatusState::Success) {
                let report = format!("{}\n{}", status.description, comments.join("\n"));
                let is_uncovered = self.options.uncovered == Some(stack) || part == Part::Link;
                let is_reported = mentions(&report, &stack.object(part))
                    || (is_uncovered && mentions(&report, &self.names[&stack]));
                self.merged_deletions.insert(stack.object(part), is_reported);
            }
        }
        Ok(())
    }

    /// The status that the default branch would require, for the namespace with this index.
    pub(super) fn status(&self, number: u64, index: usize) -> Result<Option<Status>> {
        let head = self.host.head(&self.pulls[&number].branch)?;
        self.host
            .status(&head, &format!("ashlar/{}", self.site.namespaces[index]))
    }

    pub(super) fn pull(&mut self, number: u64) -> Result<&mut Pull> {
        self.pulls.get_mut(&number).context("no such pull request")
    }
}
