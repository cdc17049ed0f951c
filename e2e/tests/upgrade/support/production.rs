//! An installation with the production values that a fixture set has recorded.

use std::path::Path;

use anyhow::Result;
use serde_json::Value;

use super::installation::Installation;

/// The file in the case `interface`.
pub(crate) const VALUES_FILE: &str = "production-values.yaml";
/// The Workspace whose plan a second person has approved.
pub(crate) const APPROVED: &str = "approved";
/// The Workspace whose plan has no approval.
pub(crate) const PENDING: &str = "pending";
/// The Workspace whose Job is applying.
pub(crate) const RUNNING: &str = "running";
/// The Workspace whose apply identity reads another provider setting than its plan.
pub(crate) const CONTRADICTED: &str = "contradicted";
/// The resource that the Job is creating.
pub(crate) const SLOW_RESOURCE: &str = "time_sleep.slow";
/// The subdirectory with the objects that the Job changes until it finishes.
pub(crate) const FINISHED: &str = "finished";

/// The control plane lacks the Prometheus Operator, and the mirror lacks the providers that the values allow.
/// Without installation methods, no registry is contacted.
const OVERRIDES: &str = "metrics.port=0,metrics.serviceMonitor.enabled=false,metrics.prometheusRule.enabled=false,\
                         providers.installation=null,providers.allowed={hashicorp/time,hashicorp/tls,hashicorp/external}";

pub(crate) fn is_contradicted(workspace: &Value) -> bool {
    workspace["status"]["conditions"][0]["reason"] == "ApplyIdentityMismatch"
}

pub(crate) fn install_chart(cluster: &Installation, values: &Path) -> Result<()> {
    cluster.install_chart_with(Some(values), &[OVERRIDES.to_owned()])
}
