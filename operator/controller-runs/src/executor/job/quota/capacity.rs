//! Computes how much of a namespace's quotas is free, and how much its Jobs will free. Pure.

use std::collections::BTreeMap;

use ashlar_controller_model::kubernetes::quantity;
use k8s_openapi::api::core::v1::{Container, Pod, ResourceQuota};

use super::shortage::Shortage;

/// Amounts such as `100m` are not exact as floating-point numbers.
const TOLERANCE: f64 = 1e-6;

#[derive(Default)]
pub(super) struct Capacity {
    /// The quotas by name. `None` until they are listed, which the RBAC rules of an earlier chart do not permit.
    pub(super) quotas: Option<BTreeMap<String, ResourceQuota>>,
    /// The Pods of Jobs that have not ended.
    pub(super) job_pods: Vec<Pod>,
}

impl Capacity {
    /// Whether `amount` of a resource is known to be free.
    pub(super) fn has(&self, quota: &str, resource: &str, amount: f64) -> bool {
        self.free(quota, resource)
            .is_some_and(|free| amount <= free + TOLERANCE)
    }

    /// Whether the rejected request would fit after all Jobs have ended.
    pub(super) fn will_fit(&self, shortage: &Shortage) -> bool {
        shortage.requested.iter().all(|(resource, amount)| {
            let free = self
                .free(&shortage.quota, resource)
                .or_else(|| shortage.free.get(resource).copied());
            let of_jobs: f64 = self.job_pods.iter().map(|pod| usage(pod, resource)).sum();
            *amount <= free.unwrap_or_default() + of_jobs + TOLERANCE
        })
    }

    /// A resource is unlimited if its quota was deleted, or no longer lists it.
    fn free(&self, quota: &str, resource: &str) -> Option<f64> {
        let Some(quota) = self.quotas.as_ref()?.get(quota) else {
            return Some(f64::INFINITY);
        };
        let status = quota.status.as_ref()?;
        let Some(hard) = status.hard.as_ref()?.get(resource) else {
            return Some(f64::INFINITY);
        };
        let used = status.used.as_ref()?.get(resource)?;
        Some(quantity::parse(&hard.0)? - quantity::parse(&used.0)?)
    }
}

/// The amount of a quota's resource that a Pod and its Job use, with the Pod's sidecars.
fn usage(pod: &Pod, resource: &str) -> f64 {
    if matches!(resource, "pods" | "count/pods" | "count/jobs.batch") {
        return 1.0;
    }

    let amount = |container: &Container| {
        let resources = container.resources.as_ref()?;
        let amount = match resource.strip_prefix("limits.") {
            Some(name) => resources.limits.as_ref()?.get(name),
            None => resources
                .requests
                .as_ref()?
                .get(resource.trim_start_matches("requests.")),
        };
        quantity::parse(&amount?.0)
    };
    let Some(spec) = &pod.spec else { return 0.0 };
    let init_containers = spec.init_containers.iter().flatten();
    let sidecars = init_containers.filter(|container| container.restart_policy.is_some());
    spec.containers.iter().chain(sidecars).filter_map(amount).sum()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// The quota `team` has 4Gi, of which Jobs use `job_pods` times 512Mi.
    fn capacity(used: &str, job_pods: usize) -> Capacity {
        let status = json!({"hard": {"limits.memory": "4Gi"}, "used": {"limits.memory": used}});
        let quota = serde_json::from_value(json!({"metadata": {}, "status": status})).unwrap();
        let container = json!({"name": "ashlar", "resources": {"limits": {"memory": "512Mi"}}});
        let pod = json!({"metadata": {}, "spec": {"containers": [container]}});
        Capacity {
            quotas: Some([("team".to_owned(), quota)].into()),
            job_pods: vec![serde_json::from_value(pod).unwrap(); job_pods],
        }
    }

    fn shortage() -> Shortage {
        Shortage::parse(
            "exceeded quota: team, requested: limits.memory=2Gi, used: limits.memory=3Gi, limited: limits.memory=4Gi",
        )
        .unwrap()
    }

    #[test]
    fn a_request_will_fit_only_if_jobs_use_enough() {
        assert!(capacity("4Gi", 4).will_fit(&shortage()));
        assert!(!capacity("4Gi", 3).will_fit(&shortage()));
        assert!(capacity("2Gi", 0).will_fit(&shortage()));
    }

    #[test]
    fn without_the_quotas_the_rejection_gives_the_free_amount() {
        let unlisted = |job_pods| Capacity {
            quotas: None,
            ..capacity("0", job_pods)
        };
        assert!(unlisted(2).will_fit(&shortage()));
        assert!(!unlisted(1).will_fit(&shortage()));
        assert!(!unlisted(2).has("team", "limits.memory", 1.0));
    }

    #[test]
    fn a_removed_quota_or_resource_is_unlimited() {
        let full = capacity("4Gi", 0);
        assert!(!full.has("team", "limits.memory", 1.0));
        assert!(full.has("deleted", "limits.memory", 1.0));
        assert!(full.has("team", "pods", 1.0));
    }
}
