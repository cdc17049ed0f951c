//! The names, credentials, states and manifests of the Workspaces. Pure.

use std::io::Write as _;

use anyhow::Result;
use base64::{Engine as _, prelude::BASE64_STANDARD};
use flate2::{Compression, write::GzEncoder};
use serde_json::{Value, json};

pub(super) const MODULE: &str = include_str!("main.tf");
/// The number of resource instances in [`MODULE`].
pub(super) const RESOURCES: usize = 20;
/// The retention of the log groups in the original stack.
pub(super) const RETENTION_DAYS: u32 = 30;
const PREFIX: &str = "fleet";
const DIGITS: usize = 4;
pub(super) const CREDENTIALS_SECRET: &str = "aws";

/// One instance of the module. Its name is part of the name of each of its resources.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Stack(pub(super) usize);

impl Stack {
    /// The only stack that exists in moto. It has no Workspace, and the others are its copies.
    pub(super) const ORIGINAL: Self = Self(0);

    pub(super) fn name(self) -> String {
        format!("{PREFIX}{:0DIGITS$}", self.0)
    }

    /// The first stack that `text` names.
    pub(super) fn find(text: &str) -> Option<Self> {
        text.split_once(PREFIX)?.1.get(..DIGITS)?.parse().ok().map(Self)
    }

    /// Rewrites a text about this stack so that it describes `other`.
    pub(super) fn rename(self, text: &str, other: Self) -> String {
        text.replace(&self.name(), &other.name())
    }
}

pub(super) struct Workload {
    pub(super) size: usize,
    pub(super) namespaces: usize,
    /// The URL of the stand-in.
    pub(super) endpoint: String,
}

impl Workload {
    /// The stacks that have a Workspace. Consecutive ones are in different namespaces.
    pub(super) fn stacks(&self) -> impl Iterator<Item = Stack> + use<> {
        (1..=self.size).map(Stack)
    }

    pub(super) fn namespace(&self, stack: Stack) -> String {
        format!("team-{}", stack.0 % self.namespaces)
    }

    pub(super) fn access_key(&self, stack: Stack) -> String {
        format!("AKIABENCHMARK{:07}", stack.0 % self.namespaces)
    }

    pub(super) fn credentials(&self, stack: Stack) -> [(&'static str, String); 2] {
        let access_key = self.access_key(stack);
        [
            ("AWS_SECRET_ACCESS_KEY", format!("secret-of-{access_key}")),
            ("AWS_ACCESS_KEY_ID", access_key),
        ]
    }

    /// A request for any other host goes to the proxy, which is the stand-in and rejects it.
    pub(super) fn environment(&self) -> [(&'static str, &str); 5] {
        [
            ("NO_PROXY", self.endpoint.trim_start_matches("http://")),
            ("AWS_ENDPOINT_URL", &self.endpoint),
            ("AWS_EC2_METADATA_DISABLED", "true"),
            ("HTTP_PROXY", &self.endpoint),
            ("HTTPS_PROXY", &self.endpoint),
        ]
    }

    /// The Secret that all Workspaces in the stack's namespace use.
    pub(super) fn credentials_secret(&self, stack: Stack) -> Value {
        json!({
            "metadata": {"name": CREDENTIALS_SECRET},
            "stringData": Value::from_iter(self.credentials(stack)),
        })
    }

    /// No check becomes due until the interval is changed, and no plan is ever applied.
    pub(super) fn spec(&self, stack: Stack) -> Value {
        let plain = self
            .environment()
            .map(|(name, value)| json!({"name": name, "value": value}));
        let secret = self.credentials(stack).map(
            |(name, _)| json!({"name": name, "valueFrom": {"secretKeyRef": {"name": CREDENTIALS_SECRET, "key": name}}}),
        );
        json!({
            "source": {"inline": {"files": {"main.tf": MODULE}}},
            "variables": variables(stack, RETENTION_DAYS),
            "env": Value::from_iter(plain.into_iter().chain(secret)),
            "approval": {"policy": "Manual"},
            "interval": "24h",
        })
    }
}

/// The value of `spec.variables`. A retention other than [`RETENTION_DAYS`] changes four resources.
pub(super) fn variables(stack: Stack, retention_days: u32) -> Value {
    json!([{"name": "name", "value": stack.name()}, {"name": "retention_days", "value": retention_days}])
}

/// A copy of the original stack's state, with its own lineage.
pub(super) fn state(original: &str, stack: Stack) -> Result<Vec<u8>> {
    let mut state: Value = serde_json::from_str(&Stack::ORIGINAL.rename(original, stack))?;
    state["lineage"] = format!("00000000-0000-4000-8000-{:012}", stack.0).into();
    Ok(serde_json::to_vec_pretty(&state)?)
}

/// A Secret as Terraform's `kubernetes` backend writes it, which the stack's Workspace adopts.
pub(super) fn state_secret(original: &str, stack: Stack) -> Result<Value> {
    let mut compressed = GzEncoder::new(Vec::new(), Compression::fast());
    compressed.write_all(&state(original, stack)?)?;
    Ok(json!({
        "metadata": {
            "name": format!("tfstate-default-{}", stack.name()),
            "annotations": {"encoding": "gzip"},
            "labels": {
                "tfstate": "true", "tfstateWorkspace": "default", "tfstateSecretSuffix": stack.name(),
                "app.kubernetes.io/managed-by": "terraform",
            },
        },
        "data": {"tfstate": BASE64_STANDARD.encode(compressed.finish()?)},
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_has_its_own_names_and_lineage() {
        let original = r#"{"lineage": "a", "arn": "role/fleet0000-api"}"#;
        let copy: Value = serde_json::from_slice(&state(original, Stack(17)).unwrap()).unwrap();
        assert_eq!(copy["arn"], "role/fleet0017-api");
        assert_eq!(copy["lineage"], "00000000-0000-4000-8000-000000000017");
        assert_eq!(Stack::find(&copy.to_string()), Some(Stack(17)));
        assert_eq!(Stack::find("Action=GetCallerIdentity"), None);
    }

    #[test]
    fn only_the_stacks_of_one_namespace_have_equal_credentials() {
        let workload = Workload {
            size: 4,
            namespaces: 2,
            endpoint: String::new(),
        };
        let identity = |index| {
            (
                workload.namespace(Stack(index)),
                workload.credentials(Stack(index)),
            )
        };
        assert_eq!(identity(1), identity(3));
        assert_ne!(identity(1).0, identity(2).0);
        assert_ne!(identity(1).1, identity(2).1);
    }
}
