//! The accounts, branches, pull requests and settings of a stand-in.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context, Result};

use super::limits::{Limiter, Limits};
use super::{Description, Outage};
use crate::clock;
use crate::git_hosts::git::BareRepository;
use crate::git_hosts::host::{ApiRequest, DEFAULT_BRANCH, OUTSIDER, Provider, USERS, Verdict};
use crate::http::Request;

/// The branches of the fork are stored under this prefix, which Git clients do not see.
pub(super) const FORK_REFERENCES: &str = "refs/forks";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Account {
    pub(super) id: u64,
    pub(super) name: &'static str,
}

impl Account {
    pub(super) fn all() -> impl Iterator<Item = Self> {
        (101..).zip(USERS).map(|(id, name)| Self { id, name })
    }

    pub(super) fn named(name: &str) -> Result<Self> {
        let account = Self::all().find(|account| account.name == name);
        account.with_context(|| format!("there is no user {name:?}"))
    }

    pub(super) fn with_token(token: &str) -> Option<Self> {
        Self::all().find(|account| account.token() == token)
    }

    pub(super) fn token(self) -> String {
        format!("token-of-{}", self.name)
    }

    pub(super) fn can_write(self) -> bool {
        self.name != OUTSIDER
    }
}

#[derive(Clone)]
pub(super) struct Pull {
    pub(super) number: u64,
    pub(super) title: String,
    pub(super) author: Account,
    pub(super) branch: String,
    pub(super) base: String,
    pub(super) head: String,
    /// The target branch's commit when `head` last changed. It does not follow that branch.
    pub(super) base_commit: String,
    pub(super) is_draft: bool,
    pub(super) is_from_fork: bool,
    pub(super) created: Duration,
    pub(super) updated: Duration,
    pub(super) closed: Option<Duration>,
    /// `closed` or `reopened`, with the time of each such event.
    pub(super) events: Vec<(&'static str, Duration)>,
    pub(super) merge: Option<Merge>,
}

#[derive(Clone)]
pub(super) struct Merge {
    /// The commit at which the target branch pointed after the merge.
    pub(super) commit: String,
    pub(super) squash_commit: Option<String>,
    /// Whether a fast-forward merge train added the commit, in which case GitLab does not report it.
    pub(super) is_rebased: bool,
}

/// A pipeline of GitLab. Its own jobs have succeeded, so only its commit statuses can stop a merge.
#[derive(Clone)]
pub(super) struct Pipeline {
    pub(super) id: u64,
    pub(super) commit: String,
    pub(super) reference: String,
    /// For a merge request pipeline, the number of the request and its head at that time.
    pub(super) request: Option<(u64, String)>,
}

#[derive(Clone)]
pub(super) struct Note {
    pub(super) id: u64,
    pub(super) number: u64,
    pub(super) author: Account,
    pub(super) text: String,
    /// GitLab lists events, such as approvals, among the comments.
    pub(super) is_system: bool,
    pub(super) edits: u32,
    pub(super) created: Duration,
    pub(super) updated: Duration,
}

pub(super) struct Review {
    pub(super) id: u64,
    pub(super) number: u64,
    pub(super) author: Account,
    pub(super) verdict: Verdict,
    pub(super) commit: String,
    pub(super) is_dismissed: bool,
    pub(super) submitted: Duration,
}

pub(super) struct CommitStatus {
    pub(super) id: u64,
    pub(super) commit: String,
    pub(super) context: String,
    /// The host's name for the state.
    pub(super) state: String,
    pub(super) description: Option<String>,
    pub(super) target_url: Option<String>,
    pub(super) author: Account,
    /// The branch of GitLab's pipeline. It is empty on GitHub.
    pub(super) branch: String,
    /// The ID of GitLab's pipeline.
    pub(super) pipeline: Option<u64>,
    pub(super) created: Duration,
    pub(super) updated: Duration,
}

impl CommitStatus {
    pub(super) fn is_finished(&self) -> bool {
        !matches!(self.state.as_str(), "pending" | "running")
    }
}

pub(super) struct InstallationToken {
    pub(super) expires: Duration,
    /// `read` or `write`, by the name of the permission.
    pub(super) permissions: BTreeMap<String, String>,
}

pub(super) struct Webhook {
    pub(super) address: SocketAddr,
    pub(super) target: String,
    pub(super) secret: String,
}

pub(super) struct State {
    pub(super) provider: Provider,
    pub(super) origin: String,
    pub(super) git: BareRepository,
    pub(super) default_branch: String,
    /// A copy of the references in `git`, by their full names.
    pub(super) references: BTreeMap<String, String>,
    /// In the order of their numbers, which start at 1.
    pub(super) pulls: Vec<Pull>,
    pub(super) notes: Vec<Note>,
    pub(super) reviews: Vec<Review>,
    /// In the order of their last change.
    pub(super) statuses: Vec<CommitStatus>,
    /// Oldest first.
    pub(super) pipelines: Vec<Pipeline>,
    /// GitLab's setting "Pipelines must succeed".
    pub(super) requires_pipelines: bool,
    /// The required status context of each protected branch.
    pub(super) protections: BTreeMap<String, String>,
    pub(super) installation_tokens: BTreeMap<String, InstallationToken>,
    pub(super) webhooks: Vec<Webhook>,
    /// Webhook requests that the current action has yet to send.
    pub(super) outbox: Vec<(SocketAddr, Request)>,
    pub(super) limiter: Limiter,
    pub(super) outage: Option<Outage>,
    /// The text that selects the failing requests, and their status.
    pub(super) failure: Option<(String, u16)>,
    pub(super) is_git_down: bool,
    pub(super) git_requests: usize,
    pub(super) is_closed: bool,
    pub(super) description: Option<Description>,
    pub(super) violations: Vec<String>,
    pub(super) requests: Vec<ApiRequest>,
    last_id: u64,
}

impl State {
    pub(super) const REPOSITORY_ID: u64 = 11;
    pub(super) const FORK_ID: u64 = 12;

    pub(super) fn new(provider: Provider, origin: String, git: BareRepository) -> Result<Self> {
        let main = branch_reference(DEFAULT_BRANCH, false);
        let commit = git.commit(&main, None, &[("README.md", Some("# Infrastructure\n"))])?;
        let limits = if provider == Provider::GitHub {
            Limits::github()
        } else {
            Limits::gitlab()
        };
        Ok(Self {
            provider,
            origin,
            git,
            default_branch: DEFAULT_BRANCH.to_owned(),
            references: BTreeMap::from([(main, commit)]),
            pulls: Vec::new(),
            notes: Vec::new(),
            reviews: Vec::new(),
            statuses: Vec::new(),
            pipelines: Vec::new(),
            requires_pipelines: false,
            protections: BTreeMap::new(),
            installation_tokens: BTreeMap::new(),
            webhooks: Vec::new(),
            outbox: Vec::new(),
            limiter: Limiter::new(limits),
            outage: None,
            failure: None,
            is_git_down: false,
            git_requests: 0,
            is_closed: false,
            description: None,
            violations: Vec::new(),
            requests: Vec::new(),
            // The real hosts' IDs no longer fit in 32 bits.
            last_id: 5_000_000_000,
        })
    }

    pub(super) fn is_github(&self) -> bool {
        self.provider == Provider::GitHub
    }

    pub(super) fn next_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    pub(super) fn record_violation(&mut self, request: &Request, problem: &str) {
        self.violations
            .push(format!("{} {}: {problem}", request.method, request.target));
    }

    /// The commit of a branch of the repository.
    pub(super) fn branch(&self, name: &str) -> Option<&String> {
        self.references.get(&branch_reference(name, false))
    }

    /// The commit that a branch name or a commit ID identifies.
    pub(super) fn resolve(&self, revision: &str) -> Result<Option<String>> {
        let name = revision.trim_start_matches("refs/").trim_start_matches("heads/");
        match self.branch(name) {
            Some(commit) => Ok(Some(commit.clone())),
            None if revision.bytes().all(|byte| byte.is_ascii_hexdigit()) => self.git.resolve(revision),
            None => Ok(None),
        }
    }

    pub(super) fn pull(&self, number: u64) -> Result<&Pull> {
        let pull = self.pulls.iter().find(|pull| pull.number == number);
        pull.with_context(|| format!("there is no pull request {number}"))
    }

    /// Finds a pull request by a segment of a path.
    pub(super) fn find_pull(&self, number: &str) -> Option<&Pull> {
        self.pull(number.parse().ok()?).ok()
    }

    /// Changes a pull request and its time of update, and returns a copy.
    pub(super) fn update_pull(&mut self, number: u64, change: impl FnOnce(&mut Pull)) -> Result<Pull> {
        let pull = self.pulls.iter_mut().find(|pull| pull.number == number);
        let pull = pull.with_context(|| format!("there is no pull request {number}"))?;
        change(pull);
        pull.updated = clock::now();
        Ok(pull.clone())
    }

    pub(super) fn add_note(
        &mut self,
        number: u64,
        author: Account,
        text: &str,
        is_system: bool,
    ) -> Result<Note> {
        let time = self.update_pull(number, |_| ())?.updated;
        let note = Note {
            id: self.next_id(),
            number,
            author,
            text: text.to_owned(),
            is_system,
            edits: 0,
            created: time,
            updated: time,
        };
        self.notes.push(note.clone());
        Ok(note)
    }

    pub(super) fn edit_note(&mut self, id: u64, text: &str) -> Result<Note> {
        let note = self.notes.iter_mut().find(|note| note.id == id);
        let note = note.with_context(|| format!("there is no comment {id}"))?;
        if note.text != text {
            (note.text, note.updated) = (text.to_owned(), clock::now());
        }
        note.edits += 1;
        let note = note.clone();
        self.update_pull(note.number, |_| ())?;
        Ok(note)
    }

    /// The statuses of a commit, latest first.
    pub(super) fn statuses_of<'a>(&'a self, commit: &'a str) -> impl Iterator<Item = &'a CommitStatus> {
        self.statuses
            .iter()
            .rev()
            .filter(move |status| status.commit == commit)
    }

    /// The statuses of a commit that no later one has replaced, latest first.
    pub(super) fn current_statuses<'a>(&'a self, commit: &'a str) -> Vec<&'a CommitStatus> {
        let mut current: Vec<&CommitStatus> = Vec::new();
        for status in self.statuses_of(commit) {
            if !current
                .iter()
                .any(|later| later.pipeline == status.pipeline && self.has_context(later, &status.context))
            {
                current.push(status);
            }
        }
        current
    }

    /// GitHub ignores the case of a context.
    pub(super) fn has_context(&self, status: &CommitStatus, context: &str) -> bool {
        status.context == context || (self.is_github() && status.context.eq_ignore_ascii_case(context))
    }
}

/// The full name under which a branch of the repository or of the fork is stored.
pub(super) fn branch_reference(branch: &str, is_in_fork: bool) -> String {
    format!(
        "{}/{branch}",
        if is_in_fork { FORK_REFERENCES } else { "refs/heads" }
    )
}
