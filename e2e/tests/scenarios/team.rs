//! A namespace whose users have only the chart's roles, and the commands that they run.

use std::{
    io::{Seek, Write},
    os::unix::process::CommandExt,
    process::{Child, Command, Output, Stdio},
    thread::{self, sleep},
    time::Duration,
};

use anyhow::{Result, anyhow, ensure};
use ashlar_e2e::{Bench, Namespace, Operator, eventually, message};
use ashlar_testkit::{cluster::quota, tools};
use serde_json::{Value, json};

/// The operator does not trust approvals that are created this soon after the admission policy.
pub(crate) const ACTIVATION_DELAY: Duration = Duration::from_secs(2);
pub(crate) const APP: &str = "app";

/// `author` is an editor, `bob` and `carol` are approvers, and `viewer` is a viewer. `bob` is in the group `sre`.
pub(crate) struct Team {
    operator: Operator,
    pub(crate) namespace: Namespace,
}

impl Team {
    pub(crate) fn new(prefix: &str, values: &[&str]) -> Result<Self> {
        let values: Vec<_> = values.iter().map(|value| (*value).to_owned()).collect();
        Self::in_namespace(Namespace::with_values(&Bench::open()?, prefix, &values)?)
    }

    pub(crate) fn in_namespace(namespace: Namespace) -> Result<Self> {
        let team = Self {
            operator: Operator::start(&namespace, &[])?,
            namespace,
        };
        for (user, role) in [
            ("author", "editor"),
            ("bob", "approver"),
            ("carol", "approver"),
            ("viewer", "viewer"),
        ] {
            team.bind(user, role)?;
        }
        sleep(ACTIVATION_DELAY);
        Ok(team)
    }

    /// Stops the operator, runs `action`, and starts a new operator.
    pub(crate) fn while_stopped(self, action: impl FnOnce(&Namespace) -> Result<()>) -> Result<Self> {
        let Self { operator, namespace } = self;
        operator.stop()?;
        action(&namespace)?;
        let operator = Operator::start(&namespace, &[])?;
        Ok(Self { operator, namespace })
    }

    pub(crate) fn operator_log(&self) -> Result<String> {
        Ok(std::fs::read_to_string(self.operator.log())?)
    }

    /// The name of one of the chart's cluster-scoped objects.
    pub(crate) fn chart_object(&self, suffix: &str) -> String {
        format!("ashlar-{}-{suffix}", self.namespace.name)
    }

    /// Binds one of the chart's roles, and waits until the authorizer has seen the binding.
    pub(crate) fn grant(&self, user: &str, role: &str) -> Result<()> {
        let probe = self.bind(user, role)?;
        let api = self.namespace.api().impersonate(&probe, &[]);
        let review = json!({"spec": {"namespace": self.namespace.name}}).to_string();
        eventually("the role is granted", || {
            let path = "/apis/authorization.k8s.io/v1/selfsubjectrulesreviews";
            let response: Value = serde_json::from_reader(api.request("POST", path, &review)?)?;
            Ok(response["status"]["resourceRules"]
                .to_string()
                .contains("ashlar.dev"))
        })
    }

    /// Returns the name of the RoleBinding, which is also that of a user with no other role.
    fn bind(&self, user: &str, role: &str) -> Result<String> {
        let name = format!("{user}-{role}");
        let binding = json!({
            "metadata": {"name": name},
            "roleRef": {"kind": "ClusterRole", "name": self.chart_object(role)},
            "subjects": [{"kind": "User", "name": user}, {"kind": "User", "name": name}],
        });
        let path = format!(
            "/apis/rbac.authorization.k8s.io/v1/namespaces/{}/rolebindings",
            self.namespace.name
        );
        self.namespace.api().post(&path, &binding).map(|()| name)
    }

    pub(crate) fn user<'a>(&'a self, name: &'a str) -> User<'a> {
        User::new(&self.namespace, name)
    }

    /// Creates or updates a PlanPolicy that covers only this namespace, and is named after it.
    pub(crate) fn set_policy(&self, mut spec: Value) -> Result<()> {
        let name = &self.namespace.name;
        spec["namespaceSelector"] = json!({"matchLabels": {"kubernetes.io/metadata.name": name}});
        self.namespace
            .apply(&object("PlanPolicy", json!({"name": name}), spec).to_string())
    }

    /// Waits until the message of `Ready` contains `text`, and checks that nothing more was applied.
    pub(crate) fn wait_held(&self, text: &str, applies: usize) -> Result<Value> {
        let workspace = self.namespace.wait(APP, text, |workspace| {
            let is_held = ashlar_e2e::condition(workspace, "Ready")? == "False";
            (is_held && message(workspace, "Ready").contains(text)).then(|| workspace.clone())
        })?;
        ensure!(
            self.applies()?.len() == applies,
            "a held plan was applied: {workspace:#}"
        );
        Ok(workspace)
    }

    /// The Runs of applies, oldest first, as the viewer sees them.
    pub(crate) fn applies(&self) -> Result<Vec<Value>> {
        let mut list: Value = serde_json::from_str(&self.user("viewer").plugin("runs -o json")?)?;
        let mut runs: Vec<Value> = serde_json::from_value(list["items"].take())?;
        runs.retain(|run| run["spec"]["type"] == "Apply");
        Ok(runs)
    }

    pub(crate) fn wait_applied(&self, applies: usize) -> Result<Value> {
        eventually("the apply has succeeded", || {
            Ok(self
                .applies()?
                .get(applies - 1)
                .is_some_and(|run| run["status"]["outcome"] == "Succeeded"))
        })?;
        self.namespace.wait_reason(APP, "Applied")?;
        Ok(self.applies()?.remove(applies - 1))
    }
}

pub(crate) struct User<'a> {
    namespace: &'a Namespace,
    name: &'a str,
}

impl<'a> User<'a> {
    pub(crate) fn new(namespace: &'a Namespace, name: &'a str) -> Self {
        Self { namespace, name }
    }

    /// Runs kubectl with the plugin on its PATH. Arguments are separated by spaces.
    pub(crate) fn output(&self, line: &str, input: &str) -> Result<Output> {
        let directory = tempfile::tempdir()?;
        for name in ["kubectl-ashlar", "kubectl_complete-ashlar"] {
            std::os::unix::fs::symlink(&self.namespace.bench.ashlar, directory.path().join(name))?;
        }
        let mut stdin = tempfile::tempfile()?;
        stdin.write_all(input.as_bytes())?;
        stdin.rewind()?;
        // kubectl would only start the plugin, and takes more CPU time for that than most commands of the plugin.
        let (program, arguments) = match line.strip_prefix("ashlar ") {
            Some(arguments) => (directory.path().join("kubectl-ashlar"), arguments),
            None => (tools::kubectl()?, line),
        };
        let mut command = Command::new(program);
        command.args(arguments.split(' ')).stdin(stdin);
        if !line.starts_with("__complete") {
            command.args(["-n", &self.namespace.name, "--as", self.name]);
            command.args((self.name == "bob").then_some("--as-group=sre"));
        }
        Ok(command
            .env("PATH", directory.path())
            .env("GOGC", "off")
            .env("KUBECONFIG", &self.namespace.bench.kubeconfig)
            .output()?)
    }

    /// Starts the plugin, and captures its output.
    pub(crate) fn spawn(&self, line: &str) -> Result<Child> {
        let mut command = self.namespace.bench.cli();
        command.arg0("kubectl-ashlar").args(line.split(' ')).args([
            "-n",
            &self.namespace.name,
            "--as",
            self.name,
        ]);
        Ok(command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?)
    }

    pub(crate) fn kubectl(&self, line: &str, input: &str) -> Result<String> {
        let run = || self.output(line, input);
        // The plugin must handle quota conflicts itself.
        let output = if line.starts_with("ashlar ") {
            run()?
        } else {
            quota::retry(run)?
        };
        ensure!(
            output.status.success(),
            "kubectl {line}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
        Ok(String::from_utf8(output.stdout)?)
    }

    pub(crate) fn plugin(&self, line: &str) -> Result<String> {
        self.kubectl(&format!("ashlar {line}"), "")
    }

    pub(crate) fn approve(&self, digest: &str) -> Result<String> {
        self.plugin(&format!("approve {APP} --digest {digest} --yes"))
    }

    /// Cancels an apply whose provider call is blocked. The command waits for that call, so this releases it meanwhile.
    pub(crate) fn cancel_blocked_apply(&self, workspace: &str) -> Result<()> {
        thread::scope(|scope| {
            let command = scope.spawn(|| self.plugin(&format!("cancel {workspace}")));
            let stopping = self.namespace.wait_reason(workspace, "Stopping");
            self.namespace.world.release()?;
            command
                .join()
                .map_err(|_| anyhow!("the cancellation panicked"))??;
            stopping.map(drop)
        })
    }

    /// Applies the Workspace `app` with one resource, and names this user as its author.
    pub(crate) fn write(&self, input: &str, mut spec: Value) -> Result<String> {
        let module = format!("resource \"terraform_data\" \"rule\" {{ input = {input} }}");
        spec["source"] = json!({"inline": {"files": {"main.tf": module}}});
        let metadata = json!({"name": APP, "annotations": {"ashlar.dev/author": self.name}});
        self.kubectl("apply -f -", &object("Workspace", metadata, spec).to_string())
    }

    /// The JSON of `patch` must not contain spaces.
    pub(crate) fn patch(&self, patch: Value) -> Result<String> {
        self.kubectl(&format!("patch workspace {APP} --type=merge -p={patch}"), "")
    }

    pub(crate) fn create_approval(&self, spec: Value) -> Result<String> {
        self.kubectl(
            "create -f -",
            &object("PlanApproval", json!({"generateName": "manual-"}), spec).to_string(),
        )
    }
}

fn object(kind: &str, metadata: Value, spec: Value) -> Value {
    json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": kind, "metadata": metadata, "spec": spec})
}

#[track_caller]
pub(crate) fn assert_fails<T: std::fmt::Debug>(result: Result<T>, message: &str) {
    let matches = result
        .as_ref()
        .is_err_and(|error| format!("{error:#}").contains(message));
    assert!(matches, "{result:?}");
}
