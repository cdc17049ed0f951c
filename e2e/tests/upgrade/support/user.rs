//! Commands that a named user runs. The user is a cluster administrator; the scenarios test the roles.

use std::process::Command;

use anyhow::{Result, ensure};
use ashlar_testkit::process;
use serde_json::{Value, json};

use super::installation::{Installation, NAMESPACE, manifest};

pub(crate) const AUTHOR: &str = "author";
pub(crate) const REVIEWER: &str = "reviewer";

pub(crate) struct User<'a> {
    cluster: &'a Installation<'a>,
    name: &'static str,
}

impl Installation<'_> {
    pub(crate) fn user(&self, name: &'static str) -> User<'_> {
        User { cluster: self, name }
    }
}

impl User<'_> {
    fn flags(&self) -> [&str; 3] {
        ["--as", self.name, "--as-group=system:masters"]
    }

    /// Runs `kubectl ashlar` with space-separated arguments.
    pub(crate) fn plugin(&self, arguments: &str) -> Result<String> {
        process::output(&mut self.plugin_command(arguments))
    }

    /// Like [`Self::plugin`], but returns the standard error too.
    pub(crate) fn plugin_with_notes(&self, arguments: &str) -> Result<String> {
        let output = self.plugin_command(arguments).output()?;
        let text = String::from_utf8([output.stdout, output.stderr].concat())?;
        ensure!(
            output.status.success(),
            "kubectl ashlar {arguments} failed: {text}"
        );
        Ok(text)
    }

    pub(crate) fn plugin_command(&self, arguments: &str) -> Command {
        let mut command = self.cluster.build.command("kubectl-ashlar");
        command
            .args(arguments.split(' '))
            .args(["--namespace", NAMESPACE])
            .args(self.flags())
            .env("KUBECONFIG", self.cluster.cluster().kubeconfig());
        command
    }

    /// Approves a plan with the plugin.
    pub(crate) fn approve(&self, workspace: &str, digest: &str) -> Result<()> {
        self.plugin(&format!("approve {workspace} --digest {digest} --yes"))
            .map(drop)
    }

    /// Creates a PlanApproval or an Operation from a manifest.
    pub(crate) fn create(&self, kind: &str, name: &str, spec: &Value) -> Result<()> {
        self.create_with_metadata(kind, &json!({"name": name}), spec)
    }

    pub(crate) fn create_with_metadata(&self, kind: &str, metadata: &Value, spec: &Value) -> Result<()> {
        let manifest = manifest(kind, metadata, spec);
        self.cluster
            .submit(&[&["create"], self.flags().as_slice()].concat(), &manifest)
            .map(drop)
    }

    /// Returns the object that [`Self::create`] would store.
    pub(crate) fn dry_run(&self, kind: &str, name: &str, spec: &Value) -> Result<Value> {
        let arguments = [
            &["create", "--dry-run=server", "-o=json"],
            self.flags().as_slice(),
        ]
        .concat();
        let stored = self
            .cluster
            .submit(&arguments, &manifest(kind, &json!({"name": name}), spec))?;
        Ok(serde_json::from_str(&stored)?)
    }

    /// Changes the spec of a Workspace, and names this user as its author.
    pub(crate) fn edit(&self, workspace: &str, spec: &Value) -> Result<()> {
        let patch = json!({"metadata": {"annotations": {"ashlar.dev/author": self.name}}, "spec": spec});
        let arguments = [
            "patch",
            "workspace",
            workspace,
            "--type=merge",
            "-p",
            &patch.to_string(),
        ];
        self.cluster
            .kubectl(&[arguments.as_slice(), &self.flags()].concat())
            .map(drop)
    }
}
