//! Checks that the API server verifies the identities in PlanApprovals and Operations, and since when.
//!
//! A ValidatingAdmissionPolicy ensures that the username in such an object is that of its creator. The operator tests
//! the policy: it creates an object with a forged username as a dry run, and expects a denial. An object counts as
//! verified only if it was created after the policy last changed.

use std::fmt::Debug;

use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::admissionregistration::v1::{
    ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding,
};
use kube::{
    Api, Client, Resource, ResourceExt,
    api::{ObjectMeta, PostParams},
    core::NamespaceResourceScope,
};
use serde::{Serialize, de::DeserializeOwned};

/// How long after a change a policy is assumed to be enforced. An API server loads policies once a second, and
/// timestamps are whole seconds.
const ACTIVATION_DELAY: SignedDuration = SignedDuration::from_secs(2);

/// An annotation of the admission policy, whose value is a `metadata.generation`. The edits up to that generation are
/// *trusted*: they did not interrupt enforcement, so objects created before them still count as verified.
const TRUSTED_GENERATIONS: &str = "ashlar.dev/trusted-generations";

/// An annotation of the test object, which names the policy under test. The API server reports only one denial, so the
/// policies of other Ashlar releases in the cluster ignore an object that names another policy.
const TESTED_POLICY: &str = "ashlar.dev/tested-policy";

/// Whether an admission policy is enforced.
pub(in crate::cluster) enum Enforcement {
    Since(Timestamp),
    /// The policy is not known to be enforced. The text completes a sentence that starts with the policy's name.
    Absent(&'static str),
}

impl Enforcement {
    /// Why the policy may not have verified an object with the creation time `created`. `None` if the object is
    /// verified.
    pub(in crate::cluster) fn problem(&self, created: Timestamp) -> Option<&'static str> {
        match self {
            Self::Since(time) => (created < *time).then_some("was created or changed later; try again"),
            Self::Absent(problem) => Some(problem),
        }
    }
}

/// Checks that the policy and binding called `name` are enforced. They must deny the test object `forged`.
pub(in crate::cluster) async fn check<K>(
    client: &Client,
    name: &str,
    namespace: &str,
    forged: &K,
) -> kube::Result<Enforcement>
where
    K: Resource<DynamicType = (), Scope = NamespaceResourceScope>
        + Clone
        + Debug
        + Serialize
        + DeserializeOwned,
{
    let policies = Api::<ValidatingAdmissionPolicy>::all(client.clone());
    let bindings = Api::<ValidatingAdmissionPolicyBinding>::all(client.clone());
    let changed = match tokio::try_join!(policies.get_metadata(name), bindings.get_metadata(name)) {
        Ok((policy, binding)) => last_change(&policy.metadata).max(last_change(&binding.metadata)),
        Err(kube::Error::Api(status)) if status.code == 404 => {
            return Ok(Enforcement::Absent("or its binding is missing"));
        }
        Err(kube::Error::Api(status)) if status.code == 403 => {
            return Ok(Enforcement::Absent("cannot be read by the operator"));
        }
        Err(error) => return Err(error),
    };

    let mut forged = forged.clone();
    forged
        .annotations_mut()
        .insert(TESTED_POLICY.to_owned(), name.to_owned());
    let options = PostParams {
        dry_run: true,
        ..PostParams::default()
    };
    let api = Api::<K>::namespaced(client.clone(), namespace);

    // The API server names the policy that denies a request.
    let policy_mention = format!("ValidatingAdmissionPolicy '{name}'");
    Ok(match api.create(&options, &forged).await {
        Ok(_) => Enforcement::Absent("does not deny a forged username in this namespace"),
        Err(kube::Error::Api(status)) if status.message.contains(&policy_mention) => {
            Enforcement::Since(changed.checked_add(ACTIVATION_DELAY).unwrap_or(changed))
        }
        Err(kube::Error::Api(status)) if matches!(status.code, 400 | 403 | 422) => {
            Enforcement::Absent("cannot be tested: the operator needs to create such objects as a dry run")
        }
        Err(error) => return Err(error),
    })
}

/// The time at which a policy or binding was created, or had its last edit that `TRUSTED_GENERATIONS` does not cover.
/// The policy may not have been enforced before that time.
fn last_change(metadata: &ObjectMeta) -> Timestamp {
    let annotation = metadata
        .annotations
        .as_ref()
        .and_then(|all| all.get(TRUSTED_GENERATIONS));
    let trusted: i64 = annotation.and_then(|text| text.parse().ok()).unwrap_or(1);
    let has_untrusted_edit = metadata.generation.is_none_or(|generation| generation > trusted);

    let writes = metadata.managed_fields.iter().flatten();
    let edits = writes.filter(|write| has_untrusted_edit && write.subresource.is_none());
    let times = edits
        .filter_map(|write| write.time.as_ref())
        .chain(&metadata.creation_timestamp);
    times.map(|time| time.0).max().unwrap_or(Timestamp::MAX)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_the_charts_own_upgrade_does_not_count_as_a_change() {
        let (created, edited) = ("2020-01-01T00:00:00Z", "2021-01-01T00:00:00Z");
        let chart = json!({TRUSTED_GENERATIONS: "2"});
        for (generation, annotations, expected) in [
            (1, json!({}), created),
            (2, json!({}), edited),
            (2, chart.clone(), created),
            (3, chart, edited),
        ] {
            let metadata = json!({
                "generation": generation, "annotations": annotations, "creationTimestamp": created, "managedFields": [{"time": edited}],
            });
            assert_eq!(
                last_change(&serde_json::from_value(metadata).unwrap()).to_string(),
                expected
            );
        }
    }
}
