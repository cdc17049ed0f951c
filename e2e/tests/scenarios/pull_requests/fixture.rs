//! A namespace and an operator that are connected to a Git host, and waits for the reports on a pull request.

use std::{cell::RefCell, thread::sleep, time::Instant};

use anyhow::{Context, Result, ensure};
use ashlar_e2e::{Bench, Namespace, Operator, condition, eventually};
use ashlar_testkit::{
    git_hosts::{BOT, Comment, GitHost, Status, StatusState},
    process::tail,
};
use serde_json::{Value, json};

use crate::team::{ACTIVATION_DELAY, User};

/// The name of the Repository object.
pub(super) const REPOSITORY: &str = "infra";
/// The Secret with the host's token, for the Repository.
const TOKEN_SECRET: &str = "host-token";
/// The Secret with the credentials for Git, for the Workspaces.
const GIT_SECRET: &str = "git";
const WEBHOOK_SECRET: &str = "webhook";
const WEBHOOK_TOKEN: &str = "a-webhook-secret";

/// The operator is the first field, so that it stops before its namespace and the host.
pub(super) struct Fixture<H> {
    pub(super) operator: Operator,
    pub(super) namespace: Namespace,
    pub(super) host: H,
    webhook_address: String,
    installed_at: Instant,
}

impl<H: GitHost> Fixture<H> {
    /// Installs the chart with additional `values`, starts the operator, and creates the Secrets. Creates no Repository.
    pub(super) fn start(bench: &Bench, prefix: &str, host: H, values: &[&str]) -> Result<Self> {
        let values: Vec<_> = values.iter().map(|value| (*value).to_owned()).collect();
        Self::start_in(Namespace::with_values(bench, prefix, &values)?, host)
    }

    /// Like [`Self::start`], for a namespace in which the chart has just been installed.
    pub(super) fn start_in(namespace: Namespace, host: H) -> Result<Self> {
        let installed_at = Instant::now();
        let webhook_address = ashlar_testkit::ports::reserve()?.to_string();
        let fixture = Self {
            operator: Operator::start(&namespace, &["--webhook-address", &webhook_address])?,
            namespace,
            host,
            webhook_address,
            installed_at,
        };
        let token = fixture.host.token();
        fixture.create_secret(TOKEN_SECRET, json!({"token": token}))?;
        fixture.create_secret(GIT_SECRET, json!({"username": BOT, "password": token}))?;
        fixture.create_secret(WEBHOOK_SECRET, json!({"token": WEBHOOK_TOKEN}))?;
        Ok(fixture)
    }

    /// Replaces the operator like a new Pod, with the same webhook address.
    pub(super) fn restart(self) -> Result<Self> {
        self.restart_with(&[])
    }

    /// Like [`Self::restart`], with further flags.
    pub(super) fn restart_with(self, flags: &[&str]) -> Result<Self> {
        let arguments = [&["--webhook-address", &self.webhook_address], flags].concat();
        let operator = self.operator.restart(&self.namespace, &arguments)?;
        Ok(Self { operator, ..self })
    }

    pub(super) fn create_secret(&self, name: &str, data: Value) -> Result<()> {
        let secret =
            json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": data});
        let path = format!("/api/v1/namespaces/{}/secrets", self.namespace.name);
        self.namespace.api().post(&path, &secret)
    }

    /// The API path of a resource in the group `ashlar.dev`, such as `runs` or `repositories/infra`.
    pub(super) fn path(&self, resource: &str) -> String {
        let namespace = &self.namespace.name;
        format!("/apis/ashlar.dev/v1alpha1/namespaces/{namespace}/{resource}")
    }

    /// The objects of a resource in the group `ashlar.dev`.
    pub(super) fn list(&self, resource: &str) -> Result<Vec<Value>> {
        let mut list = self.namespace.api().get(&self.path(resource))?;
        Ok(serde_json::from_value(list["items"].take())?)
    }

    /// Creates the Repository, which polls every second, and waits until it is ready. `overrides` is merged into its spec.
    pub(super) fn create_repository(&self, overrides: Value) -> Result<()> {
        let mut spec = json!({
            "provider": self.host.provider().name(),
            "url": self.host.url(),
            "secretRef": {"name": TOKEN_SECRET},
            "webhook": {"secretRef": {"name": WEBHOOK_SECRET}},
            "pullRequests": {"interval": "1s"},
        });
        merge(&mut spec, overrides);
        let repository = json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "Repository", "metadata": {"name": REPOSITORY}, "spec": spec,
        });
        self.namespace
            .api()
            .post(&self.path("repositories"), &repository)?;
        self.wait_repository("the Repository is ready", |repository| {
            condition(repository, "Ready").as_deref() == Some("True")
        })
        .map(drop)
    }

    /// Makes the host send its events to the operator. Without this call, the operator only polls.
    pub(super) fn add_webhook(&self) -> Result<()> {
        let (address, namespace) = (&self.webhook_address, &self.namespace.name);
        let url = format!("http://{address}/hooks/{namespace}/{REPOSITORY}");
        self.host.add_webhook(&url, WEBHOOK_TOKEN)
    }

    /// Creates a Workspace with previews for a directory of the default branch. `overrides` is merged into its spec.
    pub(super) fn create_workspace(&self, name: &str, path: &str, overrides: Value) -> Result<()> {
        let mut spec = json!({
            "source": {"git": {"url": self.host.url(), "secretRef": {"name": GIT_SECRET}}, "path": path},
            "pullRequests": {"repositoryRef": {"name": REPOSITORY}},
            "env": [{"name": "KILN_DIR", "value": self.namespace.world.path()}],
            "retryInterval": "2s",
        });
        merge(&mut spec, overrides);
        self.namespace
            .editor()
            .create_workspace(&self.namespace.name, name, &spec)
    }

    /// Approves the pending plan of a Workspace with `approvedPlan`, waits for the apply, and returns the Workspace.
    pub(super) fn apply_pending(&self, name: &str) -> Result<Value> {
        let digest = self.namespace.pending(name, "")?;
        self.namespace.approve(name, &digest)?;
        self.wait_applied(name, &digest)
    }

    /// Waits until the plan with this digest is applied, and returns the Workspace.
    pub(super) fn wait_applied(&self, name: &str, digest: &str) -> Result<Value> {
        let description = format!("Workspace {name} has applied {digest}");
        self.wait_object("workspaces", name, &description, |workspace| {
            workspace["status"]["lastAppliedPlan"] == digest
                && condition(workspace, "Ready").as_deref() == Some("True")
        })
    }

    /// Binds one of the chart's roles (`viewer`, `editor` or `approver`) to a user, who can then run the kubectl plugin.
    pub(super) fn user<'a>(&'a self, name: &'a str, role: &str) -> Result<User<'a>> {
        let binding = format!("{name}-{role}");
        let role = format!("--clusterrole=ashlar-{}-{role}", self.namespace.name);
        self.namespace
            .kubectl(&["create", "rolebinding", &binding, &role, "--user", name])?;
        sleep(ACTIVATION_DELAY.saturating_sub(self.installed_at.elapsed()));
        Ok(User::new(&self.namespace, name))
    }

    /// The default name of the commit status.
    pub(super) fn status_context(&self) -> String {
        format!("ashlar/{}", self.namespace.name)
    }

    /// Waits until the Repository satisfies `is_reached`, and returns it.
    pub(super) fn wait_repository(
        &self,
        description: &str,
        is_reached: impl Fn(&Value) -> bool,
    ) -> Result<Value> {
        self.wait_object("repositories", REPOSITORY, description, is_reached)
    }

    /// Waits until the status of a PullRequest satisfies `is_reached`, and returns that status.
    pub(super) fn wait_request(
        &self,
        number: u64,
        description: &str,
        is_reached: impl Fn(&Value) -> bool,
    ) -> Result<Value> {
        let name = format!("{REPOSITORY}-{number}");
        let mut request = self.wait_object("pullrequests", &name, description, |request| {
            is_reached(&request["status"])
        })?;
        Ok(request["status"].take())
    }

    /// Waits until the previews of `commit` have this combined result, and returns the status of the PullRequest.
    pub(super) fn wait_result(&self, number: u64, commit: &str, result: &str) -> Result<Value> {
        self.wait_request(number, &format!("the result of {commit} is {result}"), |status| {
            let mut entries = status["workspaces"].as_array().into_iter().flatten();
            status["headCommit"] == commit
                && status["result"] == result
                && (result == "Pending" || entries.all(|entry| entry["phase"] != "Pending"))
        })
    }

    /// Waits until a Workspace's preview of `commit` is in this phase, and returns its entry.
    pub(super) fn wait_phase(
        &self,
        number: u64,
        commit: &str,
        workspace: &str,
        phase: &str,
    ) -> Result<Value> {
        let description = format!("the preview of {commit} for {workspace} is {phase}");
        let status = self.wait_request(number, &description, |status| {
            status["headCommit"] == commit && entry(status, workspace)["phase"] == phase
        })?;
        Ok(entry(&status, workspace).clone())
    }

    /// Waits until the operator's comment contains all of `texts`. Fails if the operator has posted several comments.
    pub(super) fn wait_comment(&self, number: u64, texts: &[&str]) -> Result<Comment> {
        let read = || {
            let mut comments = self.host.comments(number)?;
            comments.retain(|comment| comment.author == BOT);
            ensure!(comments.len() <= 1, "there are several comments: {comments:#?}");
            Ok(comments.pop())
        };
        let description = format!("the comment on pull request {number} contains {texts:?}");
        let show = |comment: &Comment| comment.text.clone();
        self.wait(&description, read, show, |comment| {
            texts.iter().all(|text| comment.text.contains(text))
        })
    }

    /// Waits until the commit status with the default name has this state.
    pub(super) fn wait_status(&self, commit: &str, state: StatusState) -> Result<Status> {
        self.wait(
            &format!("the status of {commit} is {state:?}"),
            || self.host.status(commit, &self.status_context()),
            |status| format!("{status:?}"),
            |status| status.state == state,
        )
    }

    fn wait_object(
        &self,
        resource: &str,
        name: &str,
        description: &str,
        is_reached: impl Fn(&Value) -> bool,
    ) -> Result<Value> {
        let query = format!("{resource}?fieldSelector=metadata.name%3D{name}");
        let show = |object: &Value| format!("{:#}", object["status"]);
        self.wait(description, || Ok(self.list(&query)?.pop()), show, is_reached)
    }

    /// Polls `read`. The error shows its last value, the status of the Repository, and the end of the operator's log.
    fn wait<T>(
        &self,
        description: &str,
        read: impl Fn() -> Result<Option<T>>,
        show: impl Fn(&T) -> String,
        is_reached: impl Fn(&T) -> bool,
    ) -> Result<T> {
        let last = RefCell::new(None);
        let result = eventually(description, || {
            last.replace(read()?);
            Ok(last.borrow().as_ref().is_some_and(&is_reached))
        });
        let last = last.into_inner();
        result.with_context(|| {
            let repository = self.list("repositories").unwrap_or_default().pop();
            format!(
                "last value: {}\nRepository: {:#}\nthe operator's log ends with:\n{}",
                last.as_ref().map_or_else(|| "none".to_owned(), show),
                repository.unwrap_or_default()["status"],
                tail(&self.operator.log(), 4000).unwrap_or_default()
            )
        })?;
        last.context("the wait ended without a value")
    }
}

/// Fails with the error of every step that failed, so that one failure does not hide the others.
pub(super) fn all_steps<const N: usize>(steps: [(&str, Result<()>); N]) -> Result<()> {
    let errors = steps
        .into_iter()
        .filter_map(|(name, result)| Some(format!("{name}: {:#}", result.err()?)));
    let errors = Vec::from_iter(errors);
    ensure!(errors.is_empty(), "{}", errors.join("\n\n"));
    Ok(())
}

/// A Workspace's entry in the status of a PullRequest, or null.
pub(super) fn entry<'a>(status: &'a Value, workspace: &str) -> &'a Value {
    let mut entries = status["workspaces"].as_array().into_iter().flatten();
    entries
        .find(|entry| entry["name"] == workspace)
        .unwrap_or(&Value::Null)
}

/// Applies a JSON merge patch: objects are merged, null removes a field, and other values replace it.
fn merge(target: &mut Value, patch: Value) {
    match (target, patch) {
        (Value::Object(fields), Value::Object(changes)) => {
            for (name, change) in changes {
                if change.is_null() {
                    fields.remove(&name);
                } else {
                    merge(fields.entry(name).or_insert(Value::Null), change);
                }
            }
        }
        (target, patch) => *target = patch,
    }
}
