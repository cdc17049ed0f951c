//! A Helm release whose chart contains the manifests of one case.

use std::{fs, process::Command};

use anyhow::Result;
use ashlar_testkit::process;

use crate::delivery::flux_lifecycle::{
    cases::{Owner, join_manifests},
    tenant::{Tenant, items},
};

const CHART: &str = "apiVersion: v2\nname: infrastructure\nversion: 1.0.0\n";
/// Most charts set this label, which Argo CD can also use for tracking.
const METADATA: &str = "\nmetadata:\n  labels:\n    app.kubernetes.io/instance: {{ .Release.Name }}\n";

pub(crate) struct Release<'a> {
    tenant: &'a Tenant,
    name: &'static str,
    /// Additional flags of `helm upgrade --install`, separated by spaces.
    flags: &'static str,
}

impl<'a> Release<'a> {
    pub(crate) fn new(tenant: &'a Tenant, name: &'static str) -> Self {
        Self {
            tenant,
            name,
            flags: "",
        }
    }

    pub(super) fn with_flags(&self, flags: &'static str) -> Self {
        Self { flags, ..*self }
    }

    /// Runs a command on this release. `arguments` are separated by spaces.
    pub(crate) fn run(&self, verb: &str, arguments: &str) -> Result<()> {
        process::output(self.helm(verb).args(arguments.split_whitespace())).map(drop)
    }

    /// The status of each stored revision in the namespace, for the report of a failure.
    pub(super) fn describe(&self) -> Result<String> {
        let namespace = &self.tenant.namespace;
        let path = format!(
            "/api/v1/namespaces/{}/secrets?labelSelector=owner%3Dhelm",
            namespace.name
        );
        let secrets = namespace.api().get(&path)?;
        let lines =
            items(&secrets["items"]).map(|secret| format!("Release: {}", secret["metadata"]["labels"]));
        Ok(Vec::from_iter(lines).join("\n"))
    }

    fn helm(&self, verb: &str) -> Command {
        let namespace = &self.tenant.namespace;
        let mut helm = Command::new(namespace.release().helm);
        helm.args([verb, self.name, "--namespace", &namespace.name])
            .env("KUBECONFIG", &namespace.bench.kubeconfig)
            // Garbage collection takes a large part of the CPU time of a short command.
            .env("GOGC", "off");
        helm
    }
}

impl Owner for Release<'_> {
    fn name(&self) -> &str {
        self.name
    }

    fn tenant(&self) -> &Tenant {
        self.tenant
    }

    fn deploy(&self, manifests: &[&str]) -> Result<()> {
        let chart = tempfile::tempdir()?;
        let template = join_manifests(self.name, manifests).replace("\nmetadata:\n", METADATA);
        fs::write(chart.path().join("Chart.yaml"), CHART)?;
        fs::create_dir(chart.path().join("templates"))?;
        fs::write(chart.path().join("templates/manifests.yaml"), template)?;
        let mut helm = self.helm("upgrade");
        // Client-side validation is slow.
        helm.arg(chart.path())
            .args(["--install", "--disable-openapi-validation"])
            .args(self.flags.split_whitespace());
        process::output(&mut helm).map(drop)
    }
}
