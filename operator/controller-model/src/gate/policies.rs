//! The PlanPolicies of the cluster, as they were read for one Workspace.

use std::collections::BTreeMap;

use ashlar_api::PlanPolicySpec;

#[derive(Clone, Default)]
pub struct Policies {
    pub by_name: BTreeMap<String, PlanPolicySpec>,
    /// The labels of the Workspace's namespace. They are read only if a policy has a selector.
    pub namespace_labels: BTreeMap<String, String>,
}
