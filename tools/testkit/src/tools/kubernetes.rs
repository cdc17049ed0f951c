//! The version of Kubernetes that the tests use: the pinned one, unless a variable selects another.
//!
//! It is a variable and not a flag because test processes also install tools and start control planes.

use std::{env, fmt};

use anyhow::{Context, Result};

use crate::skip;

const VARIABLE: &str = "ASHLAR_KUBERNETES_VERSION";
const PINNED: KubernetesVersion = KubernetesVersion { minor: 34, patch: 3 };

/// A release of Kubernetes 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KubernetesVersion {
    minor: u32,
    patch: u32,
}

impl KubernetesVersion {
    /// The version in `ASHLAR_KUBERNETES_VERSION`, or the pinned one if that is unset or empty.
    pub fn selected() -> Result<Self> {
        let Some(text) = env::var_os(VARIABLE).filter(|text| !text.is_empty()) else {
            return Ok(PINNED);
        };
        text.to_str().and_then(Self::parse).with_context(|| {
            format!(
                "{VARIABLE}={} is not a full version such as {PINNED}: \
                 `micromamba search kubernetes-server` shows the available ones",
                text.display()
            )
        })
    }

    fn parse(text: &str) -> Option<Self> {
        let (minor, patch) = text.strip_prefix("1.")?.split_once('.')?;
        Some(Self {
            minor: minor.parse().ok()?,
            patch: patch.parse().ok()?,
        })
    }

    /// Whether the API server can serve a version of MutatingAdmissionPolicy that the chart supports.
    fn has_mutating_policies(self) -> bool {
        self.minor >= 34
    }

    /// Reports the current test as skipped if the API server lacks that API. The test must then return.
    pub fn skip_without_mutating_policies(self) -> bool {
        if !self.has_mutating_policies() {
            skip::report(&format!(
                "Kubernetes {self} has no beta or stable MutatingAdmissionPolicy"
            ));
        }
        !self.has_mutating_policies()
    }

    /// The group and version of that API, if the API server has it.
    pub fn mutating_policy_api(self) -> Option<&'static str> {
        if self.has_beta_mutating_policies() {
            return Some("admissionregistration.k8s.io/v1beta1");
        }
        self.has_mutating_policies()
            .then_some("admissionregistration.k8s.io/v1")
    }

    /// Whether that API is beta, and so must be enabled with flags.
    pub(crate) fn has_beta_mutating_policies(self) -> bool {
        matches!(self.minor, 34 | 35)
    }
}

impl fmt::Display for KubernetesVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "1.{}.{}", self.minor, self.patch)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_full_version_is_accepted() {
        assert_eq!(KubernetesVersion::parse("1.30.3").unwrap().to_string(), "1.30.3");
        for text in ["1.30", "v1.30.3", "1.30.*", "2.0.0", "1.30.3.1"] {
            assert_eq!(KubernetesVersion::parse(text), None, "{text}");
        }
    }

    #[test]
    fn mutating_policies_need_flags_only_while_they_are_beta() {
        for (minor, expected) in [
            (33, (false, false)),
            (34, (true, true)),
            (35, (true, true)),
            (36, (true, false)),
        ] {
            let version = KubernetesVersion { minor, patch: 0 };
            let found = (
                version.has_mutating_policies(),
                version.has_beta_mutating_policies(),
            );
            assert_eq!(found, expected, "{version}");
        }
    }
}
