//! The Terraform CLI with the kubernetes backend.

use std::fs;

use anyhow::{Result, bail};
use ashlar_e2e::Namespace;

/// Runs Terraform in a temporary directory that contains the module. The state is stored in the namespace.
pub(crate) struct Terraform<'a> {
    namespace: &'a Namespace,
    directory: tempfile::TempDir,
}

impl<'a> Terraform<'a> {
    pub(crate) fn new(namespace: &'a Namespace, suffix: &str, module: &str) -> Result<Self> {
        let directory = tempfile::tempdir()?;
        fs::write(directory.path().join("main.tf"), module)?;
        let backend = format!(
            "terraform {{\n  backend \"kubernetes\" {{\n    secret_suffix = \"{suffix}\"\n    namespace     = \"{}\"\n  }}\n}}\n",
            namespace.name
        );
        fs::write(directory.path().join("backend.tf"), backend)?;
        let terraform = Self { namespace, directory };
        terraform.run(&["init"])?;
        Ok(terraform)
    }

    pub(crate) fn run(&self, arguments: &[&str]) -> Result<String> {
        let mut command = self.namespace.bench.terraform()?;
        let output = command
            .args(arguments)
            .arg("-no-color")
            .env("TF_INPUT", "0")
            .current_dir(self.directory.path())
            .output()?;
        let text = String::from_utf8_lossy(&output.stdout).into_owned();
        if !output.status.success() {
            let error = String::from_utf8_lossy(&output.stderr);
            bail!(
                "terraform {} failed with {}:\n{text}\n{error}",
                arguments.join(" "),
                output.status
            );
        }
        Ok(text)
    }
}
