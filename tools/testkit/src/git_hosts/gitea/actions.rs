//! The users' actions on Gitea, through its API and `git push`.

use anyhow::{Context, Result, bail};
use serde_json::{Value, json};

use super::server::wait_for;
use super::{Gitea, api_request, in_repository, integer, text};
use crate::git_hosts::git::BareRepository;
use crate::git_hosts::host::{
    ApiRequest, BOT, Comment, DEVELOPER, GitHost, MergeMethod, NewPullRequest, OUTSIDER, OWNER, Provider,
    Push, REPOSITORY, Status, StatusState, User, Verdict,
};
use crate::http::basic_authorization;

impl GitHost for Gitea {
    fn provider(&self) -> Provider {
        Provider::Gitea
    }

    fn origin(&self) -> String {
        format!("http://{}", self.server.address)
    }

    fn user(&self, name: &str) -> Result<User> {
        let user = self.users.iter().find(|user| user.name == name);
        user.cloned()
            .with_context(|| format!("there is no user {name:?}"))
    }

    fn token(&self) -> String {
        self.user(BOT).map(|bot| bot.token).unwrap_or_default()
    }

    fn push(&self, push: &Push<'_>) -> Result<String> {
        let (owner, pusher) = if push.to_fork {
            (OUTSIDER, OUTSIDER)
        } else {
            (OWNER, DEVELOPER)
        };
        let reference = format!("refs/heads/{}", push.branch);
        self.exclusively(push.to_fork, || {
            let target = BareRepository::open(self.server.repository_path(owner))?;
            let parent = match target.resolve(&reference)? {
                Some(commit) if !push.force => Some(commit),
                _ => self.stored.resolve(push.base)?,
            };
            let parent = parent.with_context(|| format!("there is no branch or commit {:?}", push.base))?;
            let commit = self
                .local
                .commit("refs/heads/outgoing", Some(&parent), push.files)?;
            let authorization = basic_authorization(pusher, &self.user(pusher)?.token);
            self.local.run(&[
                "-c",
                &format!("http.extraHeader=Authorization: {authorization}"),
                "push",
                "--quiet",
                &format!("{}/{owner}/{REPOSITORY}.git", self.origin()),
                &format!("{}{commit}:{reference}", if push.force { "+" } else { "" }),
            ])?;
            Ok(commit)
        })
    }

    fn head(&self, branch: &str) -> Result<String> {
        let commit = self.stored.resolve(&format!("refs/heads/{branch}"))?;
        commit.with_context(|| format!("there is no branch {branch:?}"))
    }

    fn open_pull_request(&self, request: &NewPullRequest<'_>) -> Result<u64> {
        let owner = if request.from_fork {
            format!("{OUTSIDER}:")
        } else {
            String::new()
        };
        let prefix = if request.draft { "WIP: " } else { "" };
        let body = json!({
            "head": format!("{owner}{}", request.branch), "base": request.base,
            "title": format!("{prefix}{}", request.title),
        });
        integer(&self.call_repository(request.author, "POST", "/pulls", &body)?["number"])
    }

    fn close(&self, number: u64) -> Result<()> {
        self.set_state(number, "closed")
    }

    fn reopen(&self, number: u64) -> Result<()> {
        self.set_state(number, "open")
    }

    fn merge(&self, number: u64, method: MergeMethod) -> Result<bool> {
        let pull = self.synchronized_pull(number)?;
        let base = self.head(text(&pull["base"]["ref"])?)?;
        let conflicts = self
            .local
            .merge_tree(&base, text(&pull["head"]["sha"])?)?
            .is_none();
        let style = match method {
            MergeMethod::Squash => "squash",
            MergeMethod::MergeCommit => "merge",
        };
        let path = in_repository(&format!("/pulls/{number}/merge"));
        let request = self.authorized(DEVELOPER, api_request("POST", &path, &json!({"Do": style})))?;
        wait_for("Gitea to check the pull request for conflicts", || {
            let (status, body) = self.server.send(&request)?;
            let message = String::from_utf8_lossy(&body);
            match status {
                200 => Ok(Some(true)),
                // Gitea gives this answer both during its check and if the check found a conflict.
                405 if message.contains("Please try again later") && !conflicts => Ok(None),
                404 | 405 | 409 => Ok(Some(false)),
                _ => bail!("Gitea answered the merge with {status}: {message}"),
            }
        })
    }

    fn protect(&self, branch: &str, context: &str) -> Result<()> {
        let rule = json!({
            "rule_name": branch, "enable_push": true,
            "enable_status_check": true, "status_check_contexts": [context],
        });
        self.call_repository(OWNER, "POST", "/branch_protections", &rule)
            .map(drop)
    }

    fn review(&self, number: u64, user: &str, verdict: Verdict) -> Result<u64> {
        let event = match verdict {
            Verdict::Approve => "APPROVED",
            Verdict::RequestChanges => "REQUEST_CHANGES",
        };
        let pull = self.synchronized_pull(number)?;
        let review = json!({"event": event, "body": "Reviewed", "commit_id": pull["head"]["sha"]});
        integer(&self.call_repository(user, "POST", &format!("/pulls/{number}/reviews"), &review)?["id"])
    }

    fn dismiss_review(&self, number: u64, review: u64) -> Result<()> {
        let path = format!("/pulls/{number}/reviews/{review}/dismissals");
        self.call_repository(OWNER, "POST", &path, &json!({"message": "Dismissed"}))
            .map(drop)
    }

    fn comments(&self, number: u64) -> Result<Vec<Comment>> {
        // This listing has no pages.
        let comments = self.get(&format!("/issues/{number}/comments"))?;
        let convert = |comment: &Value| -> Result<Comment> {
            Ok(Comment {
                id: integer(&comment["id"])?,
                author: text(&comment["user"]["login"])?.to_owned(),
                text: text(&comment["body"])?.to_owned(),
                edits: None,
            })
        };
        comments.as_array().into_iter().flatten().map(convert).collect()
    }

    fn add_comment(&self, number: u64, user: &str, text: &str) -> Result<u64> {
        let path = format!("/issues/{number}/comments");
        integer(&self.call_repository(user, "POST", &path, &json!({"body": text}))?["id"])
    }

    fn edit_comment(&self, id: u64, user: &str, text: &str) -> Result<()> {
        let path = format!("/issues/comments/{id}");
        self.call_repository(user, "PATCH", &path, &json!({"body": text}))
            .map(drop)
    }

    fn delete_comment(&self, id: u64, user: &str) -> Result<()> {
        let path = format!("/issues/comments/{id}");
        self.call_repository(user, "DELETE", &path, &Value::Null)
            .map(drop)
    }

    fn post_status(&self, commit: &str, context: &str, user: &str, status: &Status) -> Result<()> {
        let body = json!({
            "context": context, "state": status.state.name(Provider::Gitea), "description": status.description,
        });
        self.call_repository(user, "POST", &format!("/statuses/{commit}"), &body)
            .map(drop)
    }

    fn status(&self, commit: &str, context: &str) -> Result<Option<Status>> {
        let combined = self.get(&format!("/commits/{commit}/status?limit=50"))?;
        let mut statuses = combined["statuses"].as_array().into_iter().flatten();
        let Some(status) = statuses.find(|status| status["context"] == context) else {
            return Ok(None);
        };
        Ok(Some(Status {
            state: StatusState::parse(text(&status["status"])?)?,
            description: text(&status["description"])?.to_owned(),
            target_url: status["target_url"]
                .as_str()
                .filter(|url| !url.is_empty())
                .map(str::to_owned),
        }))
    }

    fn add_webhook(&self, url: &str, secret: &str) -> Result<()> {
        let hook = json!({
            "type": "gitea", "active": true, "events": ["push", "pull_request"],
            "config": {"url": url, "content_type": "json", "secret": secret},
        });
        self.call_repository(OWNER, "POST", "/hooks", &hook).map(drop)
    }

    fn api_requests(&self) -> Result<Vec<ApiRequest>> {
        self.server.requests_of(BOT)
    }
}

impl Gitea {
    /// Changes the target branch of an open pull request. Its head commit keeps its statuses.
    pub fn retarget(&self, number: u64, base: &str) -> Result<()> {
        let path = format!("/pulls/{number}");
        self.call_repository(DEVELOPER, "PATCH", &path, &json!({"base": base}))
            .map(drop)
    }

    /// Renames a branch, with its protection, and retargets its open pull requests.
    pub fn rename_branch(&self, old: &str, new: &str) -> Result<()> {
        let path = format!("/branches/{old}");
        self.call_repository(OWNER, "PATCH", &path, &json!({"name": new}))
            .map(drop)
    }

    fn get(&self, path: &str) -> Result<Value> {
        self.call_repository(OWNER, "GET", path, &Value::Null)
    }

    fn set_state(&self, number: u64, state: &str) -> Result<()> {
        let path = format!("/pulls/{number}");
        self.call_repository(DEVELOPER, "PATCH", &path, &json!({"state": state}))
            .map(drop)
    }

    /// Reads a pull request once Gitea has processed the latest push to it, which it does in the background.
    fn synchronized_pull(&self, number: u64) -> Result<Value> {
        wait_for("Gitea to update the pull request", || {
            let pull = self.get(&format!("/pulls/{number}"))?;
            let head = self.stored.resolve(&format!("refs/pull/{number}/head"))?;
            let is_current = pull["state"] != "open" || pull["head"]["sha"].as_str() == head.as_deref();
            Ok(is_current.then_some(pull))
        })
    }
}
