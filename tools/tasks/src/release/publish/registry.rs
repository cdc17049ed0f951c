//! The OCI registry of a release: the names of the image and the chart, and the commands that push them.

use std::io::Write as _;
use std::path::Path;
use std::process::Command;
use std::str::FromStr;
use std::{env, fs};

use anyhow::{Context, Result, ensure};
use ashlar_testkit::process;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::json;
use tempfile::NamedTempFile;

use super::buildah;
use crate::release::dist::{VERSION, chart};

const CREDENTIALS: &str = "RELEASE_REGISTRY_CREDENTIALS";

#[derive(Clone)]
pub(super) struct Registry {
    host: String,
    namespace: String,
}

impl FromStr for Registry {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let consists_of = |part: &str, punctuation: &str| {
            part.starts_with(|c: char| c.is_ascii_alphanumeric())
                && part
                    .chars()
                    .all(|c| c.is_ascii_alphanumeric() || punctuation.contains(c))
        };
        // GitHub account names can have capitals, but image names cannot.
        text.to_ascii_lowercase()
            .split_once('/')
            // Without a dot or a port, Buildah would take the host for an account on Docker Hub.
            .filter(|(host, _)| consists_of(host, ".-:") && host.contains(['.', ':']))
            .filter(|(_, namespace)| namespace.split('/').all(|part| consists_of(part, "._-")))
            .map(|(host, namespace)| Self {
                host: host.to_owned(),
                namespace: namespace.to_owned(),
            })
            .ok_or("expected a host and a namespace, such as registry.example.com/team")
    }
}

impl Registry {
    pub(super) fn image(&self) -> String {
        format!("{}/{}/ashlar", self.host, self.namespace)
    }

    pub(super) fn chart(&self) -> String {
        format!("{}/ashlar", self.charts())
    }

    fn charts(&self) -> String {
        format!("oci://{}/{}/charts", self.host, self.namespace)
    }

    fn is_loopback(&self) -> bool {
        matches!(self.host.split(':').next(), Some("localhost" | "127.0.0.1"))
    }

    pub(super) fn client(&self) -> Result<Client<'_>> {
        let mut auth_file = None;
        if let Ok(credentials) = env::var(CREDENTIALS) {
            ensure!(
                credentials.contains(':'),
                "{CREDENTIALS} must have the form USER:PASSWORD"
            );
            let auths = json!({"auths": {&self.host: {"auth": BASE64_STANDARD.encode(credentials)}}});
            write!(auth_file.insert(NamedTempFile::new()?), "{auths}")?;
        }
        Ok(Client {
            registry: self,
            auth_file,
        })
    }
}

pub(super) struct Client<'a> {
    registry: &'a Registry,
    /// Keeps the password out of command lines, which errors quote.
    auth_file: Option<NamedTempFile>,
}

impl Client<'_> {
    /// Whether the registry has this version of the chart.
    pub(super) fn has_chart(&self) -> Result<bool> {
        let chart = self.registry.chart();
        let mut helm = self.helm(&["show", "chart", &chart, "--version", VERSION])?;
        let output = helm.output().context("cannot start helm")?;
        let error = String::from_utf8_lossy(&output.stderr);
        // Some registries deny access to a repository that does not exist yet.
        let absent = [": not found", ": denied"]
            .iter()
            .any(|text| error.contains(text));
        ensure!(
            output.status.success() || absent,
            "cannot check whether {chart} has version {VERSION}; check --registry and {CREDENTIALS}: {}",
            error.trim()
        );
        Ok(output.status.success())
    }

    pub(super) fn push_chart(&self, package: &Path) -> Result<()> {
        process::output(self.helm(&["push"])?.arg(package).arg(self.registry.charts())).map(drop)
    }

    /// Pushes a local image index with its images, and returns its reference with tag and digest.
    pub(super) fn push_image(&self, index: &str, tag: &str) -> Result<String> {
        let reference = format!("{}:{tag}", self.registry.image());
        let digest = NamedTempFile::new()?;
        let mut push = buildah()?;
        push.args(["manifest", "push", "--all", "--format=oci", "--digestfile"])
            .arg(digest.path())
            .arg(format!("--tls-verify={}", !self.registry.is_loopback()));
        if let Some(file) = &self.auth_file {
            push.arg("--authfile").arg(file.path());
        }
        process::output(push.args([index, &format!("docker://{reference}")]))?;
        Ok(format!(
            "{reference}@{}",
            fs::read_to_string(digest.path())?.trim()
        ))
    }

    fn helm(&self, arguments: &[&str]) -> Result<Command> {
        let mut helm = chart::helm()?;
        helm.args(arguments)
            .args(self.registry.is_loopback().then_some("--plain-http"));
        if let Some(file) = &self.auth_file {
            helm.env("HELM_REGISTRY_CONFIG", file.path());
        }
        Ok(helm)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_lowercase() {
        let registry: Registry = "example.com/Team".parse().unwrap();
        assert_eq!(registry.image(), "example.com/team/ashlar");
        assert_eq!(registry.chart(), "oci://example.com/team/charts/ashlar");
    }

    #[test]
    fn a_registry_needs_a_host_and_a_namespace() {
        for text in [
            "",
            "team/a",
            "a.test",
            "a.test/",
            "oci://a.test/b",
            "a.test/b:1",
            "u:p@a.test/b",
        ] {
            assert!(text.parse::<Registry>().is_err(), "{text}");
        }
    }

    #[test]
    fn only_loopback_is_reached_without_tls() {
        let is_loopback = |text: &str| text.parse::<Registry>().unwrap().is_loopback();
        assert!(is_loopback("127.0.0.1:5000/a") && is_loopback("localhost:5000/a"));
        assert!(!is_loopback("localhost.example.com/a"));
    }
}
