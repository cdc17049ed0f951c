//! A private Gitea instance, and the creation of its accounts and repositories.

mod actions;
mod issuer;
mod server;

use std::fs;
use std::path::Path;
use std::sync::{Mutex, PoisonError};

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

pub use self::issuer::{Issuer, OidcClient};
use self::server::Server;
use super::git::BareRepository;
use super::host::{BOT, DEFAULT_BRANCH, GitHost as _, OUTSIDER, OWNER, REPOSITORY, USERS, User};
use crate::http::{Request, basic_authorization};

const PASSWORD: &str = "test-password";
/// The least that the operator's token needs.
const BOT_SCOPES: &[&str] = &["read:user", "write:issue", "write:repository"];

/// A Gitea server on loopback, which stops when it is dropped. It delivers webhooks in the background.
pub struct Gitea {
    users: Vec<User>,
    /// Gitea's own copy of the repository, which is only read.
    stored: BareRepository,
    /// The repository in which commits are created before they are pushed. It borrows the objects of `stored`.
    local: BareRepository,
    /// Locked during a push. The fork is created by the first push to it.
    has_fork: Mutex<bool>,
    server: Server,
}

impl Gitea {
    /// Starts `program`, the tool `ASHLAR_GITEA`, and creates the accounts and the repository.
    pub fn start(program: &Path) -> Result<Self> {
        let server = Server::start(program)?;
        server.create_administrator(OWNER, PASSWORD)?;
        let mut gitea = Self {
            users: Vec::new(),
            stored: BareRepository::open(server.repository_path(OWNER))?,
            local: BareRepository::create(server.directory().join("local.git"))?,
            has_fork: Mutex::new(false),
            server,
        };
        for name in USERS {
            let user = gitea.create_user(name)?;
            gitea.users.push(user);
        }
        gitea.create_repository()?;
        let objects = format!("{}\n", gitea.stored.path().join("objects").display());
        fs::write(gitea.local.path().join("objects/info/alternates"), objects)?;
        Ok(gitea)
    }

    /// The number of HTTP requests so far with which any Git client listed references or downloaded commits.
    pub fn git_requests(&self) -> Result<usize> {
        Ok(self.server.access_log()?.matches("git-upload-pack").count())
    }

    fn create_user(&self, name: &str) -> Result<User> {
        if name != OWNER {
            let account = json!({
                "username": name, "email": format!("{name}@example.test"),
                "password": PASSWORD, "must_change_password": false,
            });
            self.call(OWNER, "POST", "/admin/users", &account)?;
        }
        // A token cannot create tokens.
        let with_password = |request: Request| {
            self.expect_success(&request.with("Authorization", basic_authorization(name, PASSWORD)))
        };
        let scopes: &[&str] = if name == BOT { BOT_SCOPES } else { &["all"] };
        let token = json!({"name": "test", "scopes": scopes});
        let token = with_password(api_request("POST", &format!("/users/{name}/tokens"), &token))?;
        let account = with_password(api_request("GET", "/user", &Value::Null))?;
        Ok(User {
            id: integer(&account["id"])?,
            name: name.to_owned(),
            token: text(&token["sha1"])?.to_owned(),
        })
    }

    fn create_repository(&self) -> Result<()> {
        let repository = json!({
            "name": REPOSITORY, "private": true, "default_branch": DEFAULT_BRANCH,
            "auto_init": true, "readme": "Default",
        });
        self.call(OWNER, "POST", "/user/repos", &repository)?;
        for name in USERS.into_iter().filter(|name| *name != OWNER) {
            let permission = if name == OUTSIDER { "read" } else { "write" };
            let path = format!("/collaborators/{name}");
            self.call_repository(OWNER, "PUT", &path, &json!({"permission": permission}))?;
        }
        // This hook starts Gitea once more for each push, only to reject users' pushes to `refs/pull`.
        let hook = self.stored.path().join("hooks/update");
        if hook.exists() {
            fs::remove_file(hook)?;
        }
        Ok(())
    }

    /// Runs `push` while no other push runs, after creating the fork if it is needed.
    fn exclusively<T>(&self, needs_fork: bool, push: impl FnOnce() -> Result<T>) -> Result<T> {
        let mut has_fork = self.has_fork.lock().unwrap_or_else(PoisonError::into_inner);
        if needs_fork && !*has_fork {
            self.call_repository(OUTSIDER, "POST", "/forks", &json!({}))?;
            *has_fork = true;
        }
        push()
    }

    /// Sends a request as `user` to a path below `/api/v1`. A null body is omitted. Fails unless the status is 2xx.
    pub fn call(&self, user: &str, method: &str, path: &str, body: &Value) -> Result<Value> {
        self.expect_success(&self.authorized(user, api_request(method, path, body))?)
    }

    fn call_repository(&self, user: &str, method: &str, path: &str, body: &Value) -> Result<Value> {
        self.call(user, method, &in_repository(path), body)
    }

    fn authorized(&self, user: &str, request: Request) -> Result<Request> {
        Ok(request.with("Authorization", format!("token {}", self.user(user)?.token)))
    }

    fn expect_success(&self, request: &Request) -> Result<Value> {
        let (status, body) = self.server.send(request)?;
        ensure!(
            (200..300).contains(&status),
            "Gitea answered {} {} with {status}: {}",
            request.method,
            request.target,
            String::from_utf8_lossy(&body)
        );
        if body.is_empty() {
            return Ok(Value::Null);
        }
        Ok(serde_json::from_slice(&body)?)
    }
}

fn api_request(method: &str, path: &str, body: &Value) -> Request {
    let request = Request::new(method, &format!("/api/v1{path}"));
    if body.is_null() {
        request
    } else {
        request.with_json(body)
    }
}

fn in_repository(path: &str) -> String {
    format!("/repos/{OWNER}/{REPOSITORY}{path}")
}

fn integer(value: &Value) -> Result<u64> {
    value
        .as_u64()
        .with_context(|| format!("Gitea returned {value} instead of a number"))
}

fn text(value: &Value) -> Result<&str> {
    value
        .as_str()
        .with_context(|| format!("Gitea returned {value} instead of a string"))
}
