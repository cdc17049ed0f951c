//! Compares the protections of a Workspace with those of the Workspace that owns its state.
//!
//! *Protections* are the settings for approval, apply windows and deletion. In a *handover*, the owner is deleted and
//! this Workspace continues with the state. The owner's protections are not transferred, so Ashlar reports which ones
//! differ.

use ashlar_api::{Approval, WorkspaceSpec};

/// Names the fields that differ, without their values.
pub(super) fn describe_differences(spec: &WorkspaceSpec, owner: &WorkspaceSpec) -> Option<String> {
    let Approval {
        policy,
        approved_plan: _,
        auto_when,
        require,
        pull_request_reviews,
        safeguards,
    } = &spec.approval;

    let mut fields = Vec::new();
    if *policy != owner.approval.policy {
        fields.push("spec.approval.policy");
    }
    if *auto_when != owner.approval.auto_when {
        fields.push("spec.approval.autoWhen");
    }
    if *require != owner.approval.require {
        fields.push("spec.approval.require");
    }
    if *pull_request_reviews != owner.approval.pull_request_reviews {
        fields.push("spec.approval.pullRequestReviews");
    }
    if *safeguards != owner.approval.safeguards {
        fields.push("spec.approval.safeguards");
    }
    if spec.apply_windows != owner.apply_windows {
        fields.push("spec.applyWindows");
    }
    if spec.deletion_policy != owner.deletion_policy {
        fields.push("spec.deletionPolicy");
    }
    if spec.deletion_protection != owner.deletion_protection {
        fields.push("spec.deletionProtection");
    }
    if fields.is_empty() {
        return None;
    }

    let names = fields.join(", ");
    Some(format!(
        "A handover does not transfer that Workspace's protections, which differ in {names}."
    ))
}

#[cfg(test)]
mod tests {
    use ashlar_api::DeletionPolicy;

    use super::*;

    #[test]
    fn differences_are_named_without_values_or_the_approved_plan() {
        let (spec, mut owner) = (WorkspaceSpec::default(), WorkspaceSpec::default());
        owner.approval.approved_plan = Some("sha256:aa".to_owned());
        assert_eq!(describe_differences(&spec, &owner), None);

        owner.approval.require = serde_json::from_str(r#"{"count": 2, "groups": ["sre"]}"#).unwrap();
        owner.deletion_policy = DeletionPolicy::Destroy;
        owner.deletion_protection = true;
        assert_eq!(
            describe_differences(&spec, &owner).unwrap(),
            "A handover does not transfer that Workspace's protections, which differ in spec.approval.require, \
             spec.deletionPolicy, spec.deletionProtection."
        );
    }
}
