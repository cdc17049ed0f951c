//! Authenticates the status of a PullRequest, names its commit statuses, and compares a preview with the plan after the merge.

use ashlar_api::{
    PlanStatus, PreviewPlan, PullRequest, PullRequestStatus, RepositorySpec, Workspace, WorkspacePreview,
    WorkspaceStatus,
};
use ashlar_store::kube::WorkspaceKeys;
use serde_json::json;
use sha2::{Digest, Sha256};

/// The maximum length of each list of addresses in a preview: the objects to destroy, and the objects with drift.
pub const MAX_ADDRESSES: usize = 10;
/// How many addresses with drift a message names.
const MAX_NAMED_ADDRESSES: usize = 3;

/// The MAC that binds a status to one PullRequest. The gate trusts this status to report a merge, so a Job must not be
/// able to forge it. `keys` must therefore be keys that no Job has.
///
/// The MAC leaves out the obstacles, because an older CRD prunes them. That is safe: the operator recomputes them, and
/// the gate never reads them.
pub fn mac(object: &PullRequest, status: &PullRequestStatus, keys: &WorkspaceKeys) -> String {
    let mut unsigned = PullRequestStatus {
        mac: None,
        ..status.clone()
    };
    for entry in &mut unsigned.workspaces {
        entry.obstacles.clear();
    }

    let covered = json!([object.metadata.uid, owner_uid(object), object.spec, unsigned]);
    keys.keyed_hash(covered.to_string().as_bytes())
}

/// The status, if the operator wrote it for this object.
pub fn verified<'a>(object: &'a PullRequest, keys: &WorkspaceKeys) -> Option<&'a PullRequestStatus> {
    let status = object.status.as_ref()?;
    (status.mac == Some(mac(object, status, keys))).then_some(status)
}

/// The UID of the Repository that owns the PullRequest.
pub fn owner_uid(object: &PullRequest) -> Option<&str> {
    Some(&object.metadata.owner_references.as_ref()?.first()?.uid)
}

/// The name of a Repository's commit status.
pub fn status_context(spec: &RepositorySpec, namespace: &str) -> String {
    let configured = spec.pull_requests.status_context.clone();
    configured.unwrap_or_else(|| format!("ashlar/{namespace}"))
}

/// The name of the commit status for one target branch. A long or non-ASCII branch name is shortened, and gets a hash.
pub fn target_context(context: &str, branch: &str) -> String {
    const MAX_BRANCH_BYTES: usize = 100;
    /// A hyphen and twelve hexadecimal digits.
    const HASH_SUFFIX_BYTES: usize = 13;

    if branch.len() <= MAX_BRANCH_BYTES && branch.is_ascii() {
        return format!("{context}/{branch}");
    }

    let start: String = branch
        .chars()
        .filter(char::is_ascii)
        .take(MAX_BRANCH_BYTES - HASH_SUFFIX_BYTES)
        .collect();
    format!("{context}/{start}-{}", hex::encode(&Sha256::digest(branch)[..6]))
}

/// The commit ID in a revision. Flux prefixes it with the branch and the hash algorithm.
pub fn commit_of(revision: &str) -> &str {
    revision.rsplit([':', '/']).next().unwrap_or(revision)
}

/// The branch in the spec, or in a Flux revision such as `main@sha1:…`.
pub fn named_branch<'a>(workspace: &'a Workspace, revision: &'a str) -> Option<&'a str> {
    match &workspace.spec.source.git {
        Some(git) => git.reference.as_ref()?.branch.as_deref(),
        None => {
            let (reference, _commit) = revision.rsplit_once('@')?;
            Some(reference.trim_start_matches("refs/heads/"))
        }
    }
}

/// The preview for the Workspace with this name.
pub fn entry<'a>(status: &'a PullRequestStatus, workspace: &str) -> Option<&'a WorkspacePreview> {
    status.workspaces.iter().find(|entry| entry.name == workspace)
}

/// The addresses of the drifted resources in a plan's status, limited to the first `MAX_ADDRESSES`.
pub fn drift(plan: &PlanStatus) -> Vec<String> {
    let resources = plan.drift.iter().flat_map(|drift| &drift.resources);
    let addresses = resources.map(|resource| format!("{:.120}", resource.address));
    addresses.take(MAX_ADDRESSES).collect()
}

/// Explains why the digest of a Workspace's `plan` differs from that of `preview`. The result is a clause for use in a
/// longer message. `head` is the pull request's head commit that was merged.
pub fn difference(preview: &PreviewPlan, head: &str, status: &WorkspaceStatus, plan: &PlanStatus) -> String {
    // A *provisional* preview used unknown outputs of a dependency, so it has no digest to compare.
    if preview.is_provisional() {
        return format!(
            "the preview was provisional (previewed: {}; now: {})",
            preview.summary, plan.summary.text
        );
    }

    let config_digest = status
        .source
        .as_ref()
        .and_then(|source| source.config_digest.as_ref());
    let before = &preview.basis;
    let after = &plan.basis;
    let mut causes = Vec::new();
    if config_digest != Some(&preview.config_digest) {
        let cause = if preview.head_commit == head {
            "another commit or merge changed the files"
        } else {
            "a later commit in the pull request changed the files"
        };
        causes.push(cause.to_owned());
    } else if before.inputs != after.inputs || before.references != after.references {
        causes.push("a variable, a dependency's output, a Secret or a setting changed".to_owned());
    }
    if before.lineage != after.lineage || before.begun_plan != after.begun_plan {
        causes.push("another plan was applied".to_owned());
    }

    let mut drifted = drift(plan);
    if drifted.is_empty() && !preview.drift.is_empty() && causes.is_empty() {
        causes.push("the drift in the preview is gone".to_owned());
    }
    // Mention drift if its addresses differ from those in the preview. Also mention it if nothing else explains the
    // difference, because drift at the same addresses can have other values. New addresses are named first.
    if !drifted.is_empty() && (causes.is_empty() || drifted != preview.drift) {
        drifted.sort_by_key(|address| preview.drift.contains(address));
        drifted.truncate(MAX_NAMED_ADDRESSES);
        causes.push(format!("there is drift at {}", drifted.join(", ")));
    }

    if causes.is_empty() {
        causes.push(
            "a planned value differs, for example because of a data source, plantimestamp(), a provider version or the \
             preview's credentials"
                .to_owned(),
        );
    }

    format!(
        "{} (previewed: {}; now: {})",
        causes.join(", and "),
        preview.summary,
        plan.summary.text
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_status_stays_authentic_if_its_obstacles_are_pruned() {
        let keys = ashlar_store::kube::OperatorKey::new([1; 32]).workspace("pull-requests");
        let obstacle = json!({"effect": "Delay", "reason": "Frozen", "message": "", "removedBy": "Operator", "remedy": ""});
        let mut object = PullRequest::new("infra-7", ashlar_api::PullRequestSpec::default());
        let mut status = PullRequestStatus::default();
        status.workspaces.push(WorkspacePreview {
            obstacles: vec![serde_json::from_value(obstacle).unwrap()],
            ..WorkspacePreview::default()
        });
        status.mac = Some(mac(&object, &status, &keys));
        status.workspaces[0].obstacles.clear();
        object.status = Some(status.clone());
        assert!(verified(&object, &keys).is_some());
        status.workspaces[0].name = "other".to_owned();
        object.status = Some(status);
        assert!(verified(&object, &keys).is_none());
    }

    #[test]
    fn each_target_has_a_short_context_of_its_own() {
        assert_eq!(
            target_context("ashlar/team", "release/1"),
            "ashlar/team/release/1"
        );
        let [first, second] = ["b", "c"].map(|last| target_context("c", &("a".repeat(300) + last)));
        assert!(first != second && first.len() == 102, "{first}");
        assert!(target_context("c", "\u{1F41B}").is_ascii());
    }

    #[test]
    fn the_difference_names_each_cause() {
        let preview: PreviewPlan = serde_json::from_value(json!({
            "digest": "a", "summary": "+1", "destroys": 0, "outputs": 0, "headCommit": "head", "baseCommit": "base",
            "configDigest": "files", "basis": {"inputs": "i", "lineage": "l", "serial": 1},
        }))
        .unwrap();
        let drift = json!({"count": 1, "resources": [{"address": "a.b", "type": "a"}]});
        for (head, files, inputs, begun, drift, expected) in [
            (
                "head",
                "other",
                "j",
                None,
                None,
                "another commit or merge changed the files (",
            ),
            (
                "later",
                "other",
                "j",
                None,
                None,
                "a later commit in the pull request",
            ),
            (
                "head",
                "other",
                "j",
                Some("x"),
                None,
                "the files, and another plan was applied (",
            ),
            (
                "head",
                "files",
                "j",
                None,
                None,
                "a variable, a dependency's output, a Secret or a setting changed (",
            ),
            (
                "head",
                "files",
                "i",
                None,
                Some(&drift),
                "there is drift at a.b (previewed: +1; now: +2)",
            ),
            ("head", "files", "i", None, None, "a planned value differs"),
        ] {
            let counts = [
                "creates", "updates", "deletes", "replaces", "moves", "outputs", "drift",
            ];
            let mut summary = serde_json::Value::from_iter(counts.map(|name| (name, 0)));
            summary["text"] = json!("+2");
            let status: WorkspaceStatus = serde_json::from_value(json!({
                "source": {"configDigest": files},
                "plan": {
                    "digest": "b", "kind": "Apply", "standing": "Pending", "createdAt": "2026-01-01T00:00:00Z",
                    "summary": summary, "drift": drift,
                    "basis": {"inputs": inputs, "lineage": "l", "serial": 2, "begunPlan": begun},
                },
            }))
            .unwrap();
            let text = difference(&preview, head, &status, status.plan.as_ref().unwrap());
            assert!(text.contains(expected), "{text}");
        }
    }
}
