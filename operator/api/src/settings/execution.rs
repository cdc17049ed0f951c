//! Where the plans and applies of a Workspace execute.

use std::collections::BTreeMap;

use k8s_openapi::{api::core::v1::Toleration, apimachinery::pkg::util::intstr::IntOrString};
use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::rules;

/// Execution settings. All fields except `mode` apply only to Jobs.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct Execution {
    /// The schema takes this field's description from its type.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mode: Option<ExecutionMode>,
    /// Image of the Job, with `ashlar` as its entrypoint. It must match the chart value `jobs.allowedImages`. Defaults
    /// to the operator's image. A change needs a new plan and approval.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(
        length(min = 1, max = 512),
        regex(pattern = r"^[A-Za-z0-9][A-Za-z0-9._/:@-]*$")
    )]
    pub image: Option<String>,
    /// Resources of the Job's container. If set, they replace the chart value `jobs.resources`. The chart's
    /// `ephemeral-storage` still applies unless it is set here.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resources: Option<JobResources>,
    /// Node labels that the Job's Pod requires, in addition to those in the chart value `jobs.nodeSelector`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub node_selector: BTreeMap<String, String>,
    /// Tolerations of the Job's Pod, in addition to those in the chart value `jobs.tolerations`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub tolerations: Vec<Toleration>,
    /// PriorityClass of the Job's Pod. Defaults to the chart value `jobs.priorityClassName`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 253))]
    #[x_kube(validation = rules::object_name())]
    pub priority_class_name: Option<String>,
}

/// `InProcess` executes plans and applies in the operator's Pod. `Job` executes them in Jobs in the Workspace's
/// namespace. The chart value `jobs.mode` determines which modes are available, and the default.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum ExecutionMode {
    /// In the operator's Pod.
    InProcess,
    /// In a Job in the Workspace's namespace.
    Job,
}

/// Resource requests and limits of a container.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct JobResources {
    /// Quantities that the Pod reserves, such as `{cpu: 500m, memory: 1Gi}`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub requests: BTreeMap<String, IntOrString>,
    /// Quantities that the container cannot exceed. The default evaluation limits depend on `memory`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub limits: BTreeMap<String, IntOrString>,
}
