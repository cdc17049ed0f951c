//! The part of an event that happens on the Git host.

use std::time::Duration;

use anyhow::{Context, Result};
use ashlar_testkit::git_hosts::{
    DEFAULT_BRANCH, GitHost as _, MergeMethod, NewPullRequest, Outage, Push, Verdict,
};

use super::Stage;
use crate::stories::review::event::{Event, HostOutage};
use crate::stories::review::manifest::changed_files;
use crate::stories::review::situation::Situation;
use crate::stories::review::tree::Tree;

/// The user whose reviews count.
pub(super) const REVIEWER: &str = "bob";
/// Outlasts any story.
const RATE_LIMIT: Duration = Duration::from_secs(3000);

impl Stage<'_> {
    /// Adds the IDs of new commits to `next`. Returns false if the host rejects a merge, because Git mistakes a removed
    /// file and an added one for a rename.
    pub(super) fn act_on_host(&self, event: &Event, next: &mut Situation) -> Result<bool> {
        let (host, setup) = (&self.host, &self.now().setup);
        match *event {
            Event::Create { .. } | Event::Commit { .. } => {
                self.push(DEFAULT_BRANCH, &setup.main, &next.setup.main, false)?;
            }
            Event::Open { .. } => {
                let number = next.setup.requests.len();
                self.push_head(number, None, next)?;
                host.open_pull_request(&NewPullRequest::new(&branch(number)))?;
            }
            Event::Push { number, .. } => {
                let head = setup.requests.get(&number).map(|request| &request.head);
                self.push_head(number, head, next)?;
            }
            Event::Rebase { number } => self.push_head(number, None, next)?,
            Event::Close { number } => host.close(number as u64)?,
            Event::Reopen { number } => host.reopen(number as u64)?,
            Event::Merge { number, squash } => {
                let method = if squash {
                    MergeMethod::Squash
                } else {
                    MergeMethod::MergeCommit
                };
                if !host.merge(number as u64, method)? {
                    return Ok(false);
                }
            }
            Event::Review { number } => {
                host.review(number as u64, REVIEWER, Verdict::Approve)?;
            }
            Event::HostDown { outage } => match outage {
                HostOutage::Unavailable => host.set_api_outage(Some(Outage::Unavailable)),
                HostOutage::RateLimit => host.force_rate_limit(RATE_LIMIT),
            },
            Event::HostUp => {
                host.set_api_outage(None);
                host.force_rate_limit(Duration::ZERO);
            }
            Event::LoseResponse => host.set_api_outage(Some(Outage::LostResponse)),
            Event::GitDown | Event::GitUp => host.set_git_outage(next.setup.is_git_down),
            _ => {}
        }
        next.main_commit = host.head(DEFAULT_BRANCH)?;
        Ok(true)
    }

    /// Pushes the head that a pull request has in `next`. Without `parent`, its branch starts at `main`.
    fn push_head(&self, number: usize, parent: Option<&Tree>, next: &mut Situation) -> Result<()> {
        let request = next.setup.requests.get(&number).context("no such pull request")?;
        let old = parent.unwrap_or(&next.setup.main);
        let commit = self.push(&branch(number), old, &request.head, parent.is_none())?;
        next.pages.entry(number).or_default().head = commit;
        Ok(())
    }

    fn push(&self, branch: &str, old: &Tree, new: &Tree, force: bool) -> Result<String> {
        let changes = changed_files(old, new);
        let files = Vec::from_iter(
            changes
                .iter()
                .map(|(path, text)| (path.as_str(), text.as_deref())),
        );
        self.host.push(&Push {
            force,
            ..Push::new(branch, &files)
        })
    }
}

fn branch(number: usize) -> String {
    format!("change-{number}")
}
