//! The fields of tofu-controller's `Terraform` object that have no equivalent in a Workspace, each with the reason and
//! an alternative.

use serde_json::Value as Json;

use super::report::Report;
use crate::generated::is_empty;

const BACKOFF: &str = "a failed run is retried without limit, and the delay doubles up to one hour. Adjust \
    spec.retryInterval.";
const JOB_POD: &str = "a Workspace cannot change this part of a Pod. Use the chart's values, or an admission \
    policy for the Pods of Jobs.";
const VOLUMES: &str =
    "a Workspace cannot mount volumes. Pass Secret and ConfigMap keys in spec.credentialFiles.";

/// The path of each field, relative to `spec`, with the advice for it.
const ADVICE: &[(&str, &str)] = &[
    (
        "alwaysCleanupRunnerPod",
        "there are no runner Pods to retain. Use `kubectl ashlar logs` to debug a run.",
    ),
    (
        "backendConfig.labels",
        "an existing state Secret retains its labels, but Ashlar adds none. Use `kubectl label` for new ones.",
    ),
    (
        "branchPlanner",
        "To preview pull requests, create a Repository and set spec.pullRequests as docs/pull-requests.md describes.",
    ),
    (
        "breakTheGlass",
        "there is no shell in a runner. Repair the state with `ashlar state`.",
    ),
    (
        "cliConfigSecretRef",
        "a Workspace has no CLI configuration. Put registry tokens in spec.moduleCredentials, and provider mirrors \
         in the chart's values.",
    ),
    (
        "destroy",
        "the Workspace plans to keep or create the resources. To destroy them, set spec.mode to Destroy after the \
         handover.",
    ),
    (
        "destroyResourcesOnDeletion",
        "DELETING THE TERRAFORM OBJECT DESTROYS THE RESOURCES, so set this field to false first. The Workspace \
         retains them unless you set spec.deletionPolicy to Destroy.",
    ),
    (
        "disableDriftDetection",
        "a Workspace always checks for drift. Set a long spec.interval, such as 8760h.",
    ),
    (
        "enableInventory",
        "the status has only a resource count. List the resources with `ashlar state list`.",
    ),
    (
        "enterprise",
        "this placeholder has no equivalent. Remove any tooling that depends on it.",
    ),
    (
        "fileMappings",
        "Ashlar does not add files to the module or the home directory. Use spec.credentialFiles for credentials, \
         and spec.variablesFrom for .tfvars files.",
    ),
    (
        "force",
        "the Workspace starts in PlanOnly mode. After the handover, set spec.approval.policy to Auto to apply every plan.",
    ),
    (
        "healthChecks",
        "Ashlar runs no health checks. Add a check block or a postcondition to the module.",
    ),
    ("maxRetryInterval", BACKOFF),
    (
        "plan",
        "locking is not configurable. A drift check locks the state only if it has to write it.",
    ),
    (
        "readInputsFromSecrets",
        "values are not templates. Pass the Secret's keys with spec.variablesFrom or spec.variables[].valueFrom.",
    ),
    (
        "refreshBeforeApply",
        "an apply executes exactly the approved plan. Run `kubectl ashlar reconcile` before you approve an old plan.",
    ),
    ("remediation", BACKOFF),
    ("retryStrategy", BACKOFF),
    ("runnerPodTemplate.metadata", JOB_POD),
    (
        "runnerPodTemplate.spec.affinity",
        "use spec.execution.nodeSelector and spec.execution.tolerations instead.",
    ),
    (
        "runnerPodTemplate.spec.envFrom",
        "a Workspace names each variable, so providers lack these until you add the keys to spec.env[].valueFrom.",
    ),
    ("runnerPodTemplate.spec.hostAliases", JOB_POD),
    (
        "runnerPodTemplate.spec.image",
        "runner images do not contain Ashlar. If the module needs extra programs, build on Ashlar's image and set \
         spec.execution.image.",
    ),
    ("runnerPodTemplate.spec.initContainers", JOB_POD),
    ("runnerPodTemplate.spec.resources.claims", JOB_POD),
    ("runnerPodTemplate.spec.securityContext", JOB_POD),
    ("runnerPodTemplate.spec.volumeMounts", VOLUMES),
    ("runnerPodTemplate.spec.volumes", VOLUMES),
    (
        "runnerTerminationGracePeriodSeconds",
        "the grace period is the same for all Workspaces. Set the chart value terminationGracePeriodSeconds.",
    ),
    (
        "serviceAccountName",
        "providers do not inherit a Pod's identity. If they use this account's cloud role or RBAC, set \
         spec.serviceAccountName and spec.credentialFiles as docs/identity.md describes.",
    ),
    (
        "storeReadablePlan",
        "each diff is published as a Plan object. Read it with `kubectl ashlar plan`.",
    ),
    (
        "suspend",
        "the Workspace only plans, so it can run while this object is suspended. Set spec.suspend to stop it.",
    ),
    (
        "tfstate",
        "a run waits for the lock and never breaks one that Terraform holds. Release a stale lock before the handover.",
    ),
    (
        "upgradeOnInit",
        "module and provider versions stay pinned. Upgrade them with the annotations ashlar.dev/upgradeModules and \
         ashlar.dev/upgradeProviders.",
    ),
    (
        "webhooks",
        "Ashlar calls no webhooks, so these checks no longer block a plan. Write them as a PlanPolicy.",
    ),
    (
        "writeOutputsToSecret.annotations",
        "an adopted Secret retains its annotations, but Ashlar adds none. Set them with kubectl.",
    ),
];

/// Whether a Workspace already behaves as this value requests.
fn has_no_effect(field: &str, value: &Json) -> bool {
    match field {
        "alwaysCleanupRunnerPod" => value == true,
        "retryStrategy" => value == "ExponentialBackoff",
        "runnerTerminationGracePeriodSeconds" => value == 30,
        "storeReadablePlan" => value == "none",
        _ => is_empty(value),
    }
}

/// Reports a field that was not mapped.
pub(super) fn describe(path: String, value: &Json, report: &mut Report) {
    match ADVICE.iter().find(|(field, _)| path.strip_prefix("spec.") == Some(field)) {
        Some((field, _)) if has_no_effect(field, value) => report.without_effect.push(path),
        Some((_, advice)) => report.note(&path, format!("not mapped: {advice}")),
        None => report.note(
            &path,
            "not mapped: this field is unknown. Check its spelling, or look for an equivalent in `kubectl explain \
             workspace.spec`.",
        ),
    }
}
