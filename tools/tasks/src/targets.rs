//! Selection of test targets.
//!
//! Tests are selected by target name and never by package, so that all suites share one build.

use std::collections::BTreeSet;
use std::process::Command;

use anyhow::{Context, Result};
use ashlar_testkit::process;
use serde::Deserialize;

use ashlar_testkit::cargo::{WORKSPACE, cargo};

/// The environment that an integration test target needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Suite {
    /// No environment. Includes the tests inside libraries and binaries.
    Unit,
    /// No environment. The plugin protocol tests mostly wait for timeouts, so they run concurrently with the unit tests.
    Protocol,
    /// A plugin mirror.
    Providers,
    /// A control plane, without the operator.
    Stores,
    /// A control plane, the `ashlar` binary and the default tools.
    EndToEnd,
    /// A node that runs Pods.
    Node,
}

#[derive(Deserialize)]
struct Metadata {
    packages: Vec<Package>,
}

#[derive(Deserialize)]
struct Package {
    name: String,
    targets: Vec<Target>,
}

#[derive(Deserialize)]
struct Target {
    name: String,
    kind: Vec<String>,
    #[serde(default, rename = "required-features")]
    required_features: Vec<String>,
}

impl Suite {
    /// A `cargo test` command for this suite. Arguments appended to it go to the test binaries.
    pub(crate) fn command(self) -> Result<Command> {
        let text = process::output(&mut cargo("metadata --format-version 1 --no-deps --offline"))?;
        let metadata = serde_json::from_str(&text).context("cannot parse the output of cargo metadata")?;
        let mut command = cargo(&format!("test {WORKSPACE} --no-fail-fast"));
        if self == Self::Unit {
            command.args(["--lib", "--bins"]);
        }
        let targets = self.targets(&metadata);
        // Without a filter, cargo would run every suite.
        anyhow::ensure!(!targets.is_empty(), "the suite {self:?} has no test targets");
        for name in targets {
            command.args(["--test", name]);
        }
        command.arg("--");
        Ok(command)
    }

    fn targets(self, metadata: &Metadata) -> BTreeSet<&str> {
        let mut names = BTreeSet::new();
        for package in &metadata.packages {
            for target in &package.targets {
                if target.kind == ["test"] && Self::of(package, target) == self {
                    names.insert(target.name.as_str());
                }
            }
        }
        names
    }

    /// Every target belongs to exactly one suite, so a new target runs without being listed here.
    fn of(package: &Package, target: &Target) -> Self {
        let requires = |feature: &str| target.required_features.iter().any(|name| name == feature);
        match (package.name.as_str(), target.name.as_str()) {
            ("ashlar-e2e", "node") => Self::Node,
            ("ashlar-e2e", _) => Self::EndToEnd,
            ("ashlar-provider", "conformance") => Self::Protocol,
            _ if requires("real-cluster") => Self::Stores,
            _ if requires("real-providers") => Self::Providers,
            _ => Self::Unit,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn targets_are_partitioned_by_environment() {
        let metadata = json!({"packages": [
            {"name": "ashlar-e2e", "targets": [
                {"name": "ashlar_e2e", "kind": ["lib"]},
                {"name": "node", "kind": ["test"]},
                {"name": "scenarios", "kind": ["test"]},
                {"name": "upgrade", "kind": ["test"]},
            ]},
            {"name": "other", "targets": [
                {"name": "plain", "kind": ["test"]},
                {"name": "store", "kind": ["test"], "required-features": ["real-cluster"]},
                {"name": "plugin", "kind": ["test"], "required-features": ["real-providers"]},
            ]},
        ]});
        let metadata = serde_json::from_value(metadata).unwrap();
        let targets = |suite: Suite| Vec::from_iter(suite.targets(&metadata));
        assert_eq!(targets(Suite::Unit), ["plain"]);
        assert_eq!(targets(Suite::Providers), ["plugin"]);
        assert_eq!(targets(Suite::Stores), ["store"]);
        assert_eq!(targets(Suite::EndToEnd), ["scenarios", "upgrade"]);
        assert_eq!(targets(Suite::Node), ["node"]);
    }
}
