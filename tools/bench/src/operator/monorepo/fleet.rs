//! The repository and its Workspaces, and the events whose cost is measured.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, Gitea, NewPullRequest};
use ashlar_testkit::testbed::{Api, Replica, Testbed, Workspace};
use serde_json::json;

use crate::operator::pull_requests::repository::{Trigger, create_workspace, wait_for_result};

const MODULE: &str = r#"variable "name" {}

resource "terraform_data" "item" {
  count = 5
  input = "${var.name}-${count.index}"
}
"#;
const FILES_PER_DIRECTORY: usize = 20;
/// The operator is idle once it uses at most `IDLE_CPU` in this time.
const IDLE_PERIOD: Duration = Duration::from_secs(2);
const IDLE_CPU: Duration = Duration::from_millis(20);
const IDLE_TIMEOUT: Duration = Duration::from_secs(600);

#[derive(Clone, Copy)]
pub(super) struct Cost {
    pub(super) cpu: Duration,
    pub(super) git_requests: usize,
}

pub(super) struct Sample {
    /// A push to the default branch that changes no Workspace's files.
    pub(super) push: Cost,
    /// Pushing a branch that changes one stack, and opening its pull request.
    pub(super) preview: Cost,
    /// Like `push`, while that pull request is open.
    pub(super) push_while_open: Cost,
}

pub(super) struct Fleet<'a> {
    testbed: &'a mut Testbed,
    gitea: &'a Gitea,
    size: usize,
    /// Gives each commit new content.
    events: usize,
}

impl<'a> Fleet<'a> {
    /// Pushes the files, and creates no Workspace.
    pub(super) fn new(
        testbed: &'a mut Testbed,
        gitea: &'a Gitea,
        stacks: usize,
        files: usize,
    ) -> Result<Self> {
        let mut all = Vec::from_iter((0..stacks).map(|index| stack(index, "initial")));
        all.push(("modules/shared/main.tf".to_owned(), MODULE.to_owned()));
        // Gitea has created a README.
        for index in all.len() + 1..files {
            let path = format!("services/s{}/f{index}.txt", index / FILES_PER_DIRECTORY);
            all.push((path, filler(index)));
        }
        let files = Vec::from_iter(
            all.iter()
                .map(|(path, text)| (path.as_str(), Some(text.as_str()))),
        );
        gitea.commit(DEFAULT_BRANCH, DEFAULT_BRANCH, &files)?;
        Ok(Self {
            testbed,
            gitea,
            size: 0,
            events: 0,
        })
    }

    /// Adds Workspaces, and waits until all are applied.
    pub(super) fn grow(&mut self, size: usize, trigger: Trigger) -> Result<()> {
        for index in self.size..size {
            create_workspace(
                self.testbed,
                self.gitea,
                &format!("w{index}"),
                &json!([]),
                trigger,
            )?;
        }
        self.size = size;
        self.testbed.wait("Workspaces applied", size, |testbed| {
            Ok(testbed.watch.count(Workspace::is_ready))
        })
    }

    pub(super) fn sample(&mut self) -> Result<Sample> {
        let ((), push) = self.measure("unrelated push", Self::push_unrelated)?;
        let (number, preview) = self.measure("preview", Self::preview)?;
        let ((), push_while_open) = self.measure("push with an open pull request", Self::push_unrelated)?;
        self.gitea.close(number)?;
        Ok(Sample {
            push,
            preview,
            push_while_open,
        })
    }

    /// Includes the work that follows the visible result of `event`.
    fn measure<T>(&mut self, label: &str, event: fn(&mut Self) -> Result<T>) -> Result<(T, Cost)> {
        self.events += 1;
        let (cpu, git_requests) = (cpu_when_idle(self.testbed)?, self.gitea.git_requests()?);
        let result = event(self)?;
        let cpu = cpu_when_idle(self.testbed)? - cpu;
        let git_requests = self.gitea.git_requests()? - git_requests;
        eprintln!(
            "{} Workspaces, {label}: {cpu:.2?}, {git_requests} Git requests",
            self.size
        );
        Ok((result, Cost { cpu, git_requests }))
    }

    fn push_unrelated(&mut self) -> Result<()> {
        let text = format!("Revision {}\n", self.events);
        let commit = self.gitea.commit(
            DEFAULT_BRANCH,
            DEFAULT_BRANCH,
            &[("README.md", Some(text.as_str()))],
        )?;
        self.testbed
            .wait("Workspaces at the new commit", self.size, |testbed| {
                // Frequent lists would compete with the operator.
                cpu_when_idle(testbed)?;
                let list = testbed.api.get(Api::WORKSPACES)?;
                let workspaces = list["items"].as_array().into_iter().flatten();
                Ok(workspaces
                    .filter(|workspace| workspace["status"]["source"]["revision"] == commit)
                    .count())
            })
    }

    /// Returns the number of the pull request.
    fn preview(&mut self) -> Result<u64> {
        let branch = format!("change-{}", self.events);
        let (path, text) = stack(0, &branch);
        let commit = self
            .gitea
            .commit(&branch, DEFAULT_BRANCH, &[(path.as_str(), Some(text.as_str()))])?;
        let number = self.gitea.open_pull_request(&NewPullRequest::new(&branch))?;
        wait_for_result(self.testbed, self.gitea, number, &commit, (1, self.size))?;
        Ok(number)
    }
}

/// The path and the text of a root module.
fn stack(index: usize, revision: &str) -> (String, String) {
    let text = format!(
        "module \"child\" {{\n  source = \"../../modules/shared\"\n  name   = \"w{index}-{revision}\"\n}}\n"
    );
    (format!("stacks/w{index}/main.tf"), text)
}

/// About 1 KB of text. Similar files would be stored as long chains of deltas, whose cost would hide that of the Workspaces.
fn filler(index: usize) -> String {
    let hasher = BuildHasherDefault::<DefaultHasher>::default();
    Vec::from_iter((0..50).map(|line| hasher.hash_one((index, line)).to_string())).join("\n")
}

/// Waits until the operator is idle, and returns its CPU time so far.
fn cpu_when_idle(testbed: &Testbed) -> Result<Duration> {
    let read = || -> Result<Duration> { testbed.replicas.iter().map(Replica::cpu_time).sum() };
    let start = Instant::now();
    loop {
        let before = read()?;
        sleep(IDLE_PERIOD);
        let after = read()?;
        if after - before <= IDLE_CPU {
            return Ok(after);
        }
        ensure!(
            start.elapsed() < IDLE_TIMEOUT,
            "the operator is still busy after {IDLE_TIMEOUT:?}"
        );
    }
}
