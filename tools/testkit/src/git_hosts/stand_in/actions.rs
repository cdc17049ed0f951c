//! The users' actions on a stand-in.

use std::mem;

use anyhow::{Context, Result, ensure};

use super::state::{Account, CommitStatus, Review, State};
use super::{PipelineKind, StandIn, webhooks};
use crate::clock;
use crate::git_hosts::host::{
    ApiRequest, BOT, Comment, GitHost, MergeMethod, NewPullRequest, Provider, Push, Status, StatusState,
    User, Verdict,
};

impl StandIn {
    /// Adds a pull request to GitHub's merge queue, and returns the commit of its `gh-readonly-queue` branch.
    ///
    /// The queue never merges it. A push, a merge or closing the request removes the entry.
    pub fn enter_merge_queue(&self, number: u64) -> Result<String> {
        self.act(|state| state.enter_merge_queue(number))
    }

    /// Removes a pull request's entry from the merge queue, if it has one.
    pub fn leave_merge_queue(&self, number: u64) -> Result<()> {
        self.act(|state| state.leave_merge_queue(number))
    }

    /// Turns on GitLab's setting "Pipelines must succeed".
    pub fn require_successful_pipelines(&self) {
        self.state().requires_pipelines = true;
    }

    /// Runs a new pipeline for a merge request on GitLab. Its jobs succeed, and it has no commit status yet.
    pub fn run_pipeline(&self, number: u64, kind: PipelineKind) -> Result<()> {
        self.act(|state| state.run_pipeline(number, kind))
    }

    /// Whether the pipeline that gates a merge request on GitLab allows the merge.
    pub fn pipeline_succeeds(&self, number: u64) -> Result<bool> {
        let state = self.state();
        Ok(state.pipeline_succeeds(state.pull(number)?))
    }

    /// Merges like GitLab's fast-forward merge train, which rebases the changes and reports no resulting commit.
    pub fn merge_with_train(&self, number: u64) -> Result<bool> {
        self.act(|state| state.merge_with_train(number))
    }

    /// Changes the target branch of an open pull request. Its head commit keeps its statuses.
    pub fn retarget(&self, number: u64, base: &str) -> Result<()> {
        self.act(|state| state.retarget(number, base))
    }

    /// Renames the default branch, with its protection, and retargets its open pull requests.
    ///
    /// GitHub does this in one step. On GitLab, a maintainer does each part.
    pub fn rename_default_branch(&self, name: &str) -> Result<()> {
        self.act(|state| state.rename_default_branch(name))
    }

    /// Delivers the webhooks after releasing the lock, because their receiver may call the API.
    fn act<T>(&self, action: impl FnOnce(&mut State) -> Result<T>) -> Result<T> {
        let mut state = self.state();
        let result = action(&mut state);
        let outbox = mem::take(&mut state.outbox);
        drop(state);
        webhooks::deliver(outbox);
        result
    }
}

impl GitHost for StandIn {
    fn provider(&self) -> Provider {
        self.state().provider
    }

    fn origin(&self) -> String {
        self.state().origin.clone()
    }

    fn user(&self, name: &str) -> Result<User> {
        let account = Account::named(name)?;
        Ok(User {
            id: account.id,
            name: name.to_owned(),
            token: account.token(),
        })
    }

    fn token(&self) -> String {
        Account::named(BOT).map(Account::token).unwrap_or_default()
    }

    fn push(&self, push: &Push<'_>) -> Result<String> {
        self.act(|state| state.push(push))
    }

    fn head(&self, branch: &str) -> Result<String> {
        let commit = self.state().branch(branch).cloned();
        commit.with_context(|| format!("there is no branch {branch:?}"))
    }

    fn open_pull_request(&self, request: &NewPullRequest<'_>) -> Result<u64> {
        self.act(|state| state.open(request))
    }

    fn close(&self, number: u64) -> Result<()> {
        self.act(|state| state.close(number))
    }

    fn reopen(&self, number: u64) -> Result<()> {
        self.act(|state| state.reopen(number))
    }

    fn merge(&self, number: u64, method: MergeMethod) -> Result<bool> {
        self.act(|state| state.merge(number, method))
    }

    fn protect(&self, branch: &str, context: &str) -> Result<()> {
        self.state()
            .protections
            .insert(branch.to_owned(), context.to_owned());
        Ok(())
    }

    fn review(&self, number: u64, user: &str, verdict: Verdict) -> Result<u64> {
        let (author, mut state) = (Account::named(user)?, self.state());
        ensure!(
            state.pull(number)?.author != author,
            "{user} is the author of pull request {number}"
        );
        let pull = state.update_pull(number, |_| ())?;
        let id = state.next_id();
        state.reviews.push(Review {
            id,
            number,
            author,
            verdict,
            commit: pull.head,
            is_dismissed: false,
            submitted: pull.updated,
        });
        let event = match verdict {
            Verdict::Approve => "approved this merge request",
            Verdict::RequestChanges => "requested changes",
        };
        state.add_system_note(number, author, event)?;
        Ok(id)
    }

    fn dismiss_review(&self, number: u64, id: u64) -> Result<()> {
        let mut state = self.state();
        let review = state
            .reviews
            .iter_mut()
            .find(|review| (review.number, review.id) == (number, id));
        let review = review.with_context(|| format!("pull request {number} has no review {id}"))?;
        review.is_dismissed = true;
        let author = review.author;
        state.update_pull(number, |_| ())?;
        state.add_system_note(number, author, "unapproved this merge request")
    }

    fn comments(&self, number: u64) -> Result<Vec<Comment>> {
        let state = self.state();
        state.pull(number)?;
        let notes = state
            .notes
            .iter()
            .filter(|note| note.number == number && !note.is_system);
        let comments = notes.map(|note| Comment {
            id: note.id,
            author: note.author.name.to_owned(),
            text: note.text.clone(),
            edits: Some(note.edits),
        });
        Ok(comments.collect())
    }

    fn add_comment(&self, number: u64, user: &str, text: &str) -> Result<u64> {
        Ok(self
            .state()
            .add_note(number, Account::named(user)?, text, false)?
            .id)
    }

    fn edit_comment(&self, id: u64, user: &str, text: &str) -> Result<()> {
        writer(user)?;
        self.state().edit_note(id, text).map(drop)
    }

    fn delete_comment(&self, id: u64, user: &str) -> Result<()> {
        writer(user)?;
        let mut state = self.state();
        let index = state.notes.iter().position(|note| note.id == id);
        let note = state
            .notes
            .remove(index.with_context(|| format!("there is no comment {id}"))?);
        state.update_pull(note.number, |_| ()).map(drop)
    }

    fn post_status(&self, commit: &str, context: &str, user: &str, status: &Status) -> Result<()> {
        let mut state = self.state();
        let pipeline = if state.is_github() {
            None
        } else {
            state.pipeline_for_status(commit, None, None)?
        };
        let status = CommitStatus {
            id: state.next_id(),
            commit: commit.to_owned(),
            context: context.to_owned(),
            state: status.state.name(state.provider).to_owned(),
            description: Some(status.description.clone()),
            target_url: None,
            author: writer(user)?,
            pipeline: pipeline.as_ref().map(|pipeline| pipeline.id),
            branch: pipeline.map(|pipeline| pipeline.reference).unwrap_or_default(),
            created: clock::now(),
            updated: clock::now(),
        };
        state.statuses.push(status);
        Ok(())
    }

    fn status(&self, commit: &str, context: &str) -> Result<Option<Status>> {
        let state = self.state();
        let Some(latest) = state
            .statuses_of(commit)
            .find(|status| state.has_context(status, context))
        else {
            return Ok(None);
        };
        Ok(Some(Status {
            state: StatusState::parse(&latest.state)?,
            description: latest.description.clone().unwrap_or_default(),
            target_url: latest.target_url.clone(),
        }))
    }

    fn add_webhook(&self, url: &str, secret: &str) -> Result<()> {
        self.act(|state| webhooks::add(state, url, secret))
    }

    fn api_requests(&self) -> Result<Vec<ApiRequest>> {
        Ok(self.state().requests.clone())
    }
}

fn writer(user: &str) -> Result<Account> {
    let account = Account::named(user)?;
    ensure!(account.can_write(), "{user} has no write access");
    Ok(account)
}
