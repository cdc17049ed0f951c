//! The steps of the quickstart, with their explanations. They are those of `docs/tutorial.md`.

use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use ashlar_testkit::cluster::Program;
use ashlar_testkit::local_console::LocalConsole;
use ashlar_testkit::process::{self, Progress};
use serde_json::Value;

use super::sandbox::Sandbox;
use super::terminal::Terminal;

pub(super) const MANIFEST: &str = "examples/tutorial/workspace.yaml";
const MESSAGE: &str = "kubectl get configmap greeting -o jsonpath='{.data.message}'";

struct Tour<'a> {
    sandbox: &'a Sandbox<'a>,
    terminal: &'a mut Terminal,
    /// The console runs until the end of the tour.
    console: Option<LocalConsole>,
    /// The digest of the plan that was shown last.
    digest: String,
}

pub(super) fn run<'a>(sandbox: &'a Sandbox<'a>, terminal: &'a mut Terminal) -> Result<()> {
    let mut tour = Tour {
        sandbox,
        terminal,
        console: None,
        digest: String::new(),
    };
    tour.install()?;
    tour.plan()?;
    tour.apply()?;
    tour.drift()?;
    tour.delete()
}

impl Tour<'_> {
    fn install(&mut self) -> Result<()> {
        self.terminal.heading("1. Install Ashlar")?;
        self.terminal.say(
            "Ashlar is a Kubernetes operator that runs Terraform configurations. This cluster has no node, so the\n\
             chart creates no Pod. The operator runs as a local process with the Pod's flags and permissions.\n\
             $PROVIDERS is a directory with the provider that the example uses.",
        )?;
        self.sandbox.install(self.terminal)?;
        self.terminal.say(
            "The example needs no cloud account, because it manages a ConfigMap in this cluster. It gets its own\n\
             namespace, and a ServiceAccount that may edit ConfigMaps. You are the administrator, so the notes of `onboard`\n\
             about other users and credentials do not apply.",
        )?;
        for line in [
            "kubectl ashlar onboard tutorial --create-namespace | kubectl apply -f -",
            "kubectl config set-context --current --namespace=tutorial",
            "kubectl create role greeting --resource=configmaps --verb=get,create,patch,delete",
            "kubectl create rolebinding greeting --role=greeting --serviceaccount=tutorial:terraform",
        ] {
            self.run(line)?;
        }
        Ok(())
    }

    fn plan(&mut self) -> Result<()> {
        self.terminal
            .heading("2. Create a Workspace, and read its plan")?;
        self.terminal.say(
            "A Workspace is a Kubernetes object that holds a Terraform configuration and its variables. Ashlar\n\
             manages the resources that the configuration declares, and records them in a state, which is a Secret.",
        )?;
        self.run(&format!("cat {MANIFEST}"))?;
        self.run(&format!("kubectl apply -f {MANIFEST}"))?;
        self.terminal.say(
            "Ashlar first computes a plan: the list of changes that would make the real resources match the\n\
             configuration. Planning changes nothing. In the column PLAN, +1 ~0 -0 means one resource to add, none to\n\
             change and none to destroy. The digest is a hash that identifies the plan.",
        )?;
        self.show_plan()?;
        self.offer_console()
    }

    fn apply(&mut self) -> Result<()> {
        self.terminal.heading("3. Approve the plan")?;
        self.terminal.say(
            "An approval is your permission to apply one plan. It names the plan's digest, so a different plan needs a new\n\
             approval. The command records your approval in a PlanApproval object, and Ashlar then applies the plan.",
        )?;
        self.approve()?;
        self.wait("Ready")?;
        self.run("kubectl get workspace hello")?;
        self.terminal
            .say("The ConfigMap now exists, and the Workspace has the configuration's output.")?;
        self.expect_message("Hello")?;
        self.run("kubectl ashlar output hello").map(drop)
    }

    fn drift(&mut self) -> Result<()> {
        self.terminal.heading("4. Correct drift")?;
        self.terminal.say(
            "Drift is a change that was made outside Ashlar, such as this edit. Ashlar checks for drift every ten\n\
             minutes, and `reconcile` requests a check now.",
        )?;
        self.run("kubectl patch configmap greeting -p 'data: {message: Oops}'")?;
        self.run("kubectl ashlar reconcile hello")?;
        self.show_plan()?;
        self.terminal
            .say("This plan restores the configured message. It needs its own approval.")?;
        self.approve()?;
        self.wait("Ready")?;
        self.expect_message("Hello")
    }

    fn delete(&mut self) -> Result<()> {
        self.terminal.heading("5. Delete the Workspace")?;
        self.terminal.say(
            "By default, the resources of a deleted Workspace are retained. This one has `deletionPolicy: Destroy`,\n\
             so Ashlar plans their destruction, and again waits for an approval.",
        )?;
        self.run("kubectl delete workspace hello --wait=false")?;
        self.show_plan()?;
        self.approve()?;
        self.run("kubectl wait workspace/hello configmap/greeting --for=delete --timeout=4m")?;
        self.terminal.say("The ConfigMap and the Workspace are deleted.")
    }

    fn run(&mut self, line: &str) -> Result<String> {
        self.sandbox.run(self.terminal, line)
    }

    fn expect_message(&mut self, expected: &str) -> Result<()> {
        let message = self.run(MESSAGE)?;
        ensure!(
            message == expected,
            "the ConfigMap has the message {message:?}, and not {expected:?}"
        );
        Ok(())
    }

    fn show_plan(&mut self) -> Result<()> {
        let workspace = self.wait("AwaitingApproval")?;
        let digest = workspace["status"]["plan"]["digest"].as_str();
        self.digest = digest.context("the Workspace has no plan")?.to_owned();
        self.run("kubectl get workspace hello")?;
        self.run("kubectl ashlar plan hello").map(drop)
    }

    fn offer_console(&mut self) -> Result<()> {
        let question = "Ashlar also has a web console for reviewing and approving plans. Start it?";
        if self.terminal.is_interactive && self.terminal.confirm(question)? == Some(true) {
            let (ashlar, kubeconfig) = (
                &self.sandbox.installation.ashlar,
                self.sandbox.cluster.kubeconfig(),
            );
            self.terminal.say("$ kubectl ashlar ui")?;
            self.console = Some(LocalConsole::start(ashlar, &kubeconfig, &[])?);
            self.show_console_link()?;
        }
        Ok(())
    }

    fn show_console_link(&mut self) -> Result<()> {
        if let Some(console) = &mut self.console {
            // The link signs in, so it is not copied to the log.
            println!("Open this link in a browser:\n\n  {}", console.new_link()?);
        }
        Ok(())
    }

    /// Asks until the user answers. As in the console's own terminal, Enter prints a new sign-in link.
    fn ask_for_approval(&mut self) -> Result<bool> {
        loop {
            match self.terminal.confirm("Approve this plan?")? {
                Some(answer) => return Ok(answer),
                None => self.show_console_link()?,
            }
        }
    }

    /// Approves the plan that was shown last.
    fn approve(&mut self) -> Result<()> {
        let is_confirmed = !self.terminal.is_interactive || self.ask_for_approval()?;
        if self.console.is_some() && !is_pending(&self.workspace()?) {
            return self.terminal.say("The plan was already approved in the console.");
        }
        ensure!(
            is_confirmed,
            "you did not approve the plan, so Ashlar did not apply it. The temporary cluster is deleted; run the quickstart again to start over"
        );
        self.run(&format!(
            "kubectl ashlar approve hello --yes --digest {}",
            self.digest
        ))
        .map(drop)
    }

    /// The Workspace, or null if it does not exist.
    fn workspace(&self) -> Result<Value> {
        let text = process::output(
            &mut self
                .sandbox
                .shell("kubectl get workspace hello --ignore-not-found -o json")?,
        )?;
        Ok(if text.is_empty() {
            Value::Null
        } else {
            serde_json::from_str(&text)?
        })
    }

    /// Returns the Workspace once it has this condition. Unlike `kubectl wait`, it fails as soon as the operator exits or a
    /// run fails.
    fn wait(&mut self, kind: &str) -> Result<Value> {
        let (start, mut progress) = (Instant::now(), Progress::new("wait for the operator"));
        loop {
            let workspace = self.workspace()?;
            if condition(&workspace, kind)["status"] == "True" {
                self.run(&format!("kubectl wait workspace/hello --for=condition={kind}"))?;
                return Ok(workspace);
            }
            let cluster = &self.sandbox.cluster;
            if !cluster.is_running(Program::Operator) {
                bail!(
                    "the operator exited: {}",
                    process::tail(&cluster.log(Program::Operator), 1000)?.trim()
                );
            }
            let message = condition(&workspace, "Ready")["message"]
                .as_str()
                .unwrap_or_default();
            ensure!(
                workspace["status"]["lastFailure"].is_null(),
                "a run of the Workspace failed: {message}"
            );
            ensure!(
                start.elapsed() < process::TIMEOUT,
                "the Workspace did not reach the condition {kind} within {:?}: {message}",
                process::TIMEOUT
            );
            progress.tick_with(|| message.to_owned());
            thread::sleep(Duration::from_millis(500));
        }
    }
}

/// A condition of the current generation, or null.
fn condition<'a>(workspace: &'a Value, kind: &str) -> &'a Value {
    let mut conditions = workspace["status"]["conditions"].as_array().into_iter().flatten();
    conditions
        .find(|condition| {
            condition["type"] == kind
                && condition["observedGeneration"] == workspace["metadata"]["generation"]
        })
        .unwrap_or(&Value::Null)
}

/// Whether the plan has not been approved. A rejected plan can still be approved.
fn is_pending(workspace: &Value) -> bool {
    let status = &workspace["status"];
    status["plan"]["standing"] == "Pending" && status["run"].is_null()
}
