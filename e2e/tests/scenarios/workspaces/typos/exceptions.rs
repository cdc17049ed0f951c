//! The typos that are neither rejected nor quoted in a status immediately.

use Exception::{NamedAs, NextPlan, Unchecked};

#[derive(Clone, Copy)]
pub(super) enum Exception {
    /// The status has this text instead of the typo.
    NamedAs(&'static str),
    /// The next plan reports the typo, but the edit causes no plan.
    NextPlan,
    /// The scenario does not make this typo.
    Unchecked,
}

/// Each pattern, its expected outcome, and the reason.
///
/// A pattern matches the end of a path such as `Workspace.env[].name`, or of a path followed by `=WORD`. One that ends in a dot
/// matches every field below it.
pub(super) const EXCEPTIONS: &[(&[&str], Exception, &str)] = &[
    (
        &["variables[].hcl"],
        NamedAs("spec.variables[flag]"),
        "messages never quote a value",
    ),
    (
        &[
            "driftDetection.ignore[].address",
            "driftDetection.ignore[].attributes[]",
            "changes.types[]",
            "expression=kiln_pot",
            "expression=glaze",
            "expression=forge",
            "expression=test",
            "expression=studio",
        ],
        NextPlan,
        "only a plan has the configuration and the schemas of its providers",
    ),
    (
        &["expression=kiln"],
        Unchecked,
        "a policy can name a provider that no Workspace uses yet",
    ),
    (
        &[
            "expression=legacy",
            "expression=shelf",
            "expression=terraform_data",
            "expression=spare",
        ],
        Unchecked,
        "a policy can name a Workspace, module or resource address that does not exist yet",
    ),
    (
        &[
            "applyWindows[].name",
            "rules[].name",
            "credentialFiles[].name",
            "outputs.secretRef.name",
            "outputs.configMapRef.name",
            "outputs.include[].key",
            "outputs.labels.",
            "Operation.destination",
            "pullRequests.statusContext",
        ],
        Unchecked,
        "the field defines a name, and refers to nothing",
    ),
    (
        &[
            "env[].value",
            "expression=red",
            "rules[].message",
            "PlanApproval.comment",
            "Operation.comment",
        ],
        Unchecked,
        "any text is valid",
    ),
    (
        &["inline.files.", "source.extraFiles."],
        Unchecked,
        "this is Terraform configuration, whose errors fail the plan",
    ),
    (
        &[
            "env[].name=KILN_DIR",
            "env[].name=REGION",
            "credentialFiles[].env",
            "serviceAccountToken.audience",
            "serviceAccountToken.env",
            "require.groups[]",
            "Operation.importID",
        ],
        Unchecked,
        "only a provider or another system knows the valid values",
    ),
    (
        &["backend.config.*=key"],
        NamedAs("is required"),
        "a missing argument is reported before an unknown one",
    ),
    (
        &["replica.config."],
        Unchecked,
        "any key is a valid destination; the Replicated condition reports an unknown argument or bucket",
    ),
    (
        &["rules[].check."],
        Unchecked,
        "a valid example needs a Pod; the scenarios of checks cover a missing image and a failing command",
    ),
    (
        &["Workspace.applyIdentity.", "outputs.namespace"],
        Unchecked,
        "a valid example needs the production values; the scenarios of apply identities make these typos",
    ),
    (
        &["outputs.shareWith[]"],
        Unchecked,
        "a warning would tell tenants which namespaces exist; the dependent Workspace reports the missing entry",
    ),
    (
        &[
            "approval.approvedPlan",
            "PlanApproval.digest",
            "PlanApproval.inputs",
        ],
        Unchecked,
        "a mistyped digest looks like that of an earlier plan, and the pending plan keeps reporting that it needs approval",
    ),
    (
        &["Operation.pullRequest", "Operation.commit"],
        Unchecked,
        "the example has another type; the plugin checks both, and the preview keeps reporting that it needs permission",
    ),
    (
        &["PlanApproval.pullRequest"],
        Unchecked,
        "the plugin sets it; once its plan is pending, status.approval.ignored names the unknown PullRequest",
    ),
    (
        &[
            "pullRequests.serviceAccountName",
            "pullRequests.configRefs[].name",
            "pullRequests.variables[].",
            "pullRequests.manifestIdentity.",
        ],
        Unchecked,
        "only a preview resolves them, and its PullRequest reports the error",
    ),
    (
        &["pullRequests.manifestPaths[]"],
        Unchecked,
        "only a pull request has the files, and its status remains pending for a path that is in neither branch",
    ),
    (
        &["pullRequestReviews.url"],
        Unchecked,
        "it is compared after a merge, when the Workspace reports why the reviews do not count",
    ),
    (
        &[
            "Notifier.selector.matchLabels.",
            "Notifier.selector.matchExpressions[].key",
            "Notifier.selector.matchExpressions[].values[]",
        ],
        Unchecked,
        "a Notifier can select Workspaces that do not exist yet",
    ),
    (
        &["Operation.lockID", "Operation.run"],
        Unchecked,
        "the example has another type; a lock with another ID, or a Run that is not in progress, fails the Operation",
    ),
    (
        &[
            "env[].valueFrom.outputRef.",
            "credentialFiles[].valueFrom.outputRef.",
        ],
        Unchecked,
        "the API server rejects the field itself",
    ),
    (
        &["git.ref.tag", "git.ref.commit", "ref.semver", "oci.ref.digest"],
        Unchecked,
        "they exclude the fields in the examples, and fail the fetch in the same way",
    ),
    (
        &[
            "source.sourceRef.",
            "execution.",
            "providers.sidecars[]",
            "plan.invoke[]",
        ],
        Unchecked,
        "a valid example needs Flux, a kubelet, a sidecar or a provider action; a typo stops the Workspace",
    ),
];

pub(super) fn is_match(pattern: &str, path: &str, word: &str) -> bool {
    match pattern.ends_with('.') {
        true => path.contains(pattern),
        false => path.ends_with(pattern) || format!("{path}={word}").ends_with(pattern),
    }
}

pub(super) fn find(path: &str, word: &str) -> Option<Exception> {
    let mut rows = EXCEPTIONS.iter();
    let row = rows.find(|row| row.0.iter().any(|pattern| is_match(pattern, path, word)))?;
    Some(row.1)
}
