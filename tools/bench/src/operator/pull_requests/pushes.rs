//! Pushes to one pull request, and times each push until the comment shows its result.

use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::Result;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, Gitea, NewPullRequest};
use ashlar_testkit::testbed::Testbed;

use super::repository::wait_for_result;
use super::workload::{AFFECTED, CHANGED_MODULE, WORKSPACES, Workload};

const BRANCH: &str = "change";
/// Lets Gitea and the operator finish the work that follows a comment, so that the samples are independent.
const PAUSE: Duration = Duration::from_secs(2);

pub(super) struct Sample {
    /// The time to create and push the commit, including Gitea's hooks.
    pub(super) push: Duration,
    /// The time from the return of `git push` to the comment.
    pub(super) until_comment: Duration,
}

/// Opens the pull request, and returns the samples of `count` pushes that follow a warm-up push.
pub(super) fn measure(
    testbed: &mut Testbed,
    gitea: &Gitea,
    workload: &Workload,
    count: u32,
) -> Result<Vec<Sample>> {
    let push = |revision: u32| {
        let module = workload.module(revision);
        gitea.commit(BRANCH, DEFAULT_BRANCH, &[(CHANGED_MODULE, Some(module.as_str()))])
    };
    let first = push(1)?;
    let number = gitea.open_pull_request(&NewPullRequest::new(BRANCH))?;
    wait_for_result(testbed, gitea, number, &first, (AFFECTED, WORKSPACES))?;
    let mut samples = Vec::new();
    for index in 0..=count {
        sleep(PAUSE);
        let start = Instant::now();
        let commit = push(index + 2)?;
        let pushed = Instant::now();
        wait_for_result(testbed, gitea, number, &commit, (AFFECTED, WORKSPACES))?;
        let until_comment = pushed.elapsed();
        if index > 0 {
            eprintln!("push {index} of {count}: {until_comment:.2?}");
            samples.push(Sample {
                push: pushed - start,
                until_comment,
            });
        }
    }
    Ok(samples)
}
