//! Finds the mistakes in a spec that block nothing yet, and that no condition would therefore report. Pure.
//!
//! It uses only what a reconcile reads anyway. `run/plan/summary/unmatched.rs` finds the mistakes that need the
//! configuration.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_api::{
    DISMISSED_WARNINGS, ModulePin, PlanKind, Standing, WorkspaceKey, WorkspaceSpec, WorkspaceStatus,
    truncate_to,
};
use ashlar_controller_model::{
    changes::change_set::{self, OUTPUT},
    kubernetes::quantity::tiny_sizes,
    reporting::{
        bookkeeping::{Bookkeeping, LastingWarning, MissingOutput},
        warnings::{MAX_WARNINGS, bounded},
    },
    settings::inputs::InputError,
};
use ashlar_policy::{Rules, window_mistakes};
use ashlar_state::OutputState;

use crate::workspace::{observe::lossy_variables, read::gitops::APPLICATION_UNREADABLE};

/// How many of a dependency's outputs a warning lists.
const MAX_LISTED_OUTPUTS: usize = 10;
/// Bounds the size of the status, because a module can give an output any name.
const MAX_NAME_BYTES: usize = 128;

pub(crate) type OutputNames = BTreeMap<WorkspaceKey, Vec<Arc<str>>>;

/// What the spec is compared with.
pub(crate) struct WarningFacts<'a> {
    pub(crate) namespace: &'a str,
    /// Whether the need for an approval is enforced, so that an editor of the Workspace cannot remove it.
    pub(crate) is_gate_enforced: bool,
    /// Whether a sync could destroy the resources without approval, because the operator cannot read the Workspace's
    /// GitOps owner to recognize a rename or a move. `None` if that is unknown.
    pub(crate) is_exposed: Option<bool>,
    /// Whether an Argo CD Application tracks the Workspace.
    pub(crate) has_application: bool,
    /// The outputs in the state.
    pub(crate) outputs: &'a BTreeMap<Arc<str>, OutputState>,
    pub(crate) missing_dependencies: &'a [WorkspaceKey],
    /// The outputs that this Workspace may read from each dependency. `None` while a dependency is not ready.
    pub(crate) dependency_outputs: Option<&'a OutputNames>,
    pub(crate) missing_repository: Option<&'a str>,
    /// Why the installation rejects `spec.pullRequests`.
    pub(crate) preview_error: Option<InputError>,
    /// The downloaded modules of the current source. `None` while the inputs are incomplete.
    pub(crate) modules: Option<&'a [ModulePin]>,
}

/// A warning that may apply.
struct Candidate {
    warning: LastingWarning,
    /// Whether the warning applies, or `None` if that is unknown. In that case, a warning that was shown before
    /// remains. If it disappeared, its return would cause another event.
    applies: Option<bool>,
}

/// The warnings for the status.
pub(crate) struct Warnings {
    texts: Vec<String>,
    /// The typed form of the warnings that a later reconcile keeps if it cannot determine whether they still apply.
    lasting: Vec<LastingWarning>,
}

impl Warnings {
    pub(crate) fn store(self, status: &mut WorkspaceStatus) {
        status.warnings = self.texts;
        Bookkeeping::update(status, |facts| facts.warnings = self.lasting);
    }
}

pub(crate) fn find(spec: &WorkspaceSpec, status: &WorkspaceStatus, facts: &WarningFacts<'_>) -> Warnings {
    let previous = Bookkeeping::read(status).warnings;

    let mut texts = gate_settings(spec, facts);
    texts.extend(run_settings(spec));
    // An Argo CD action can change some variables, which the condition `ActionsUnsafe` reports. The action scripts of
    // earlier releases ignore that condition, so warn as well.
    if facts.has_application {
        texts.extend(lossy_variables::describe(spec));
    }
    texts.extend(dependencies(spec, facts));

    let mut lasting = optional_outputs(spec, &previous, facts);
    texts.extend(lasting.iter().map(describe));
    texts.extend(facts.missing_repository.map(describe_missing_repository));
    if let Some(error) = &facts.preview_error {
        texts.push(format!("Every preview of a pull request fails. {error}"));
    }
    texts.extend(withheld_outputs(status));

    let mut candidates = outputs(spec, status, facts);
    candidates.extend(module_credentials(spec, facts));
    candidates.push(Candidate {
        warning: LastingWarning::UnreadableApplication,
        applies: facts.is_exposed,
    });
    for Candidate { warning, applies } in candidates {
        if applies.unwrap_or_else(|| previous.contains(&warning)) {
            texts.push(describe(&warning));
            lasting.push(warning);
        }
    }

    lasting.truncate(MAX_WARNINGS);
    Warnings {
        texts: bounded(texts),
        lasting,
    }
}

/// The mistakes in `spec.applyWindows` and `spec.approval`.
fn gate_settings(spec: &WorkspaceSpec, facts: &WarningFacts<'_>) -> Vec<String> {
    let mut warnings: Vec<_> = window_mistakes(&spec.apply_windows)
        .into_iter()
        .map(|error| format!("spec.applyWindows: {error}. This blocks the next plan with changes."))
        .collect();

    let rules = Rules::new([], &spec.approval);
    let expressions = rules.mistakes().into_iter().chain(rules.warnings());
    warnings.extend(expressions.map(|text| format!("spec.approval.{text}.")));

    if spec.approval.require.is_some() && !facts.is_gate_enforced {
        warnings.push(
            "spec.approval.require can be bypassed, because any editor of this Workspace can remove it. To \
             enforce it, put the same requirement in a PlanPolicy rule that matches every plan. If one \
             approver other than the author is enough, set the chart value approvals.twoPerson instead."
                .to_owned(),
        );
    }
    warnings
}

/// The mistakes in `spec.execution` and `spec.env`.
fn run_settings(spec: &WorkspaceSpec) -> Vec<String> {
    let mut warnings = Vec::new();
    if let Some(execution) = &spec.execution
        && let Some(resources) = &execution.resources
    {
        warnings.extend(tiny_sizes("requests", &resources.requests));
    }

    for variable in &spec.env {
        if variable.name.starts_with("TF_CLI_ARGS") {
            warnings.push(format!(
                "spec.env sets {}, which Ashlar ignores. Use spec.variableFiles for -var-file, \
                 spec.variables for -var, spec.state.backend for -backend-config, and spec.plan for other \
                 options.",
                variable.name
            ));
        }
    }
    warnings
}

fn describe_missing_repository(name: &str) -> String {
    format!(
        "spec.pullRequests.repositoryRef names Repository {name:?}, which does not exist. No pull request is \
         previewed."
    )
}

fn withheld_outputs(status: &WorkspaceStatus) -> impl Iterator<Item = String> {
    let withheld = status.outputs.iter().filter(|output| output.withheld);
    withheld.map(|output| {
        format!(
            "The output {:?} contains a sensitive value, so the status and the outputs ConfigMap omit it. \
             Declare it as sensitive, or wrap its value in nonsensitive().",
            output.name
        )
    })
}

fn describe(warning: &LastingWarning) -> String {
    match warning {
        LastingWarning::UnreadableApplication => format!(
            "The Application, Kustomization or Helm release of this Workspace is missing or unreadable, so a \
             rename, a move or a forced sync can destroy its resources without approval. Set \
             spec.deletionProtection to true, or enable the chart value approvals.confirmDestroys or \
             gitops.read. To dismiss this warning, set the annotation {DISMISSED_WARNINGS} to \
             {APPLICATION_UNREADABLE}."
        ),
        LastingWarning::UnknownOutput(name) => {
            format!(
                "spec.outputs.include names {name:?}, but the root module has no such output, or its value \
                 is null."
            )
        }
        LastingWarning::UnusedCredentials(host) => {
            format!("spec.moduleCredentials names the host {host}, from which no module is downloaded.")
        }
        LastingWarning::MissingOptionalOutput(missing) => describe_missing_output(missing),
    }
}

fn describe_missing_output(missing: &MissingOutput) -> String {
    let names = missing.existing.join(", ");
    let existing = match missing.count {
        0 => "That Workspace has no outputs".to_owned(),
        1..=MAX_LISTED_OUTPUTS => format!("The outputs are {names}"),
        count => format!("The first of {count} outputs are {names}"),
    };

    format!(
        "An optional outputRef names the output {:?} of Workspace {}, which does not exist or is null. \
         {existing}.",
        missing.output, missing.workspace
    )
}

/// The missing Workspaces in `spec.dependsOn`. One in an `outputRef` is an input error, which `Ready`
/// reports.
fn dependencies(spec: &WorkspaceSpec, facts: &WarningFacts<'_>) -> Vec<String> {
    let own_namespace = facts.namespace;
    let mut warnings = Vec::new();
    for listed in &spec.depends_on {
        let key = WorkspaceKey::new(&listed.name, listed.namespace.as_deref(), own_namespace);
        if !facts.missing_dependencies.contains(&key) {
            continue;
        }

        let alternative = if key.namespace == own_namespace {
            String::new()
        } else {
            format!(", or does not list namespace {own_namespace} in spec.outputs.shareWith")
        };
        warnings.push(format!(
            "spec.dependsOn names Workspace {key}, which does not exist{alternative}. This blocks all \
             changes."
        ));
    }
    warnings
}

/// The warnings for optional `outputRef`s whose outputs do not exist. While a dependency is not ready, its outputs may
/// still change, so the previous warnings remain.
fn optional_outputs(
    spec: &WorkspaceSpec,
    previous: &[LastingWarning],
    facts: &WarningFacts<'_>,
) -> Vec<LastingWarning> {
    let mut warnings = Vec::new();
    for reference in spec.output_refs().filter(|reference| reference.optional) {
        let key = WorkspaceKey::new(&reference.name, reference.namespace.as_deref(), facts.namespace);
        let warning = match facts.dependency_outputs {
            Some(outputs) => missing_output(&key, &reference.output, outputs),
            None => previous
                .iter()
                .find(|warning| is_about(warning, &key, &reference.output))
                .cloned(),
        };
        warnings.extend(warning);
    }
    warnings
}

fn missing_output(key: &WorkspaceKey, output: &str, outputs: &OutputNames) -> Option<LastingWarning> {
    let names = outputs.get(key)?;
    if names.iter().any(|name| **name == *output) {
        return None;
    }

    let listed = names.iter().take(MAX_LISTED_OUTPUTS);
    Some(LastingWarning::MissingOptionalOutput(MissingOutput {
        workspace: key.to_string(),
        output: output.to_owned(),
        existing: listed.map(|name| truncate_to(name, MAX_NAME_BYTES)).collect(),
        count: names.len(),
    }))
}

fn is_about(warning: &LastingWarning, key: &WorkspaceKey, output: &str) -> bool {
    let LastingWarning::MissingOptionalOutput(missing) = warning else {
        return false;
    };
    missing.workspace == key.to_string() && missing.output == output
}

/// The entries of `spec.outputs.include` that the state lacks.
fn outputs(spec: &WorkspaceSpec, status: &WorkspaceStatus, facts: &WarningFacts<'_>) -> Vec<Candidate> {
    // In a *trial*, plans use the state in the module's backend. The outputs of that state are not known here.
    if status.backend.is_some() {
        return Vec::new();
    }

    let included = spec.outputs.iter().flat_map(|outputs| &outputs.include);
    included
        .filter(|output| !facts.outputs.contains_key(&*output.name))
        .map(|output| Candidate {
            warning: LastingWarning::UnknownOutput(output.name.clone()),
            applies: is_planned(status, &output.name).map(|is_planned| !is_planned),
        })
        .collect()
}

/// Whether the latest plan sets this output. Returns `None` unless that plan has evaluated the current
/// configuration.
fn is_planned(status: &WorkspaceStatus, output: &str) -> Option<bool> {
    let plan = status.plan.as_ref()?;
    let inputs = status.inputs.as_ref()?;

    let has_outputs = matches!(plan.kind, PlanKind::Apply | PlanKind::Refresh)
        && !plan.partial
        && plan.deferred.is_empty()
        && plan.invokes.is_empty();
    if !has_outputs || plan.basis.inputs != inputs.digest {
        return None;
    }
    if plan.standing != Standing::Pending {
        return Some(false);
    }

    let pending = status
        .unapplied_plans
        .iter()
        .find(|unapplied| unapplied.digest == plan.digest)?;
    let has_change = change_set::includes(&pending.changes);
    Some(has_change(OUTPUT, output))
}

/// The hosts in `spec.moduleCredentials`, which may be unused.
fn module_credentials(spec: &WorkspaceSpec, facts: &WarningFacts<'_>) -> Vec<Candidate> {
    let hosts = spec.module_credentials.iter().map(|credential| &credential.host);
    hosts
        .map(|host| {
            let is_unused = |modules: &[ModulePin]| !modules.iter().any(|pin| may_use(&pin.source, host));
            Candidate {
                warning: LastingWarning::UnusedCredentials(host.clone()),
                applies: facts.modules.map(is_unused),
            }
        })
        .collect()
}

/// Whether downloading `source` may contact `host`. Any source other than Git can redirect to another host.
fn may_use(source: &str, host: &str) -> bool {
    let host = without_default_port(host);
    !source.starts_with("git::")
        || source
            .split(['/', '@'])
            .any(|part| without_default_port(part) == host)
}

fn without_default_port(host: &str) -> &str {
    match host.rsplit_once(':') {
        Some((name, "22" | "80" | "443")) => name,
        _ => host,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_optional_output_is_reported_with_those_that_exist() {
        let reference = serde_json::json!({"name": "net", "output": "id", "optional": true});
        let variable = serde_json::json!({"name": "v", "valueFrom": {"outputRef": reference}});
        let spec =
            serde_json::from_value(serde_json::json!({"source": {}, "variables": [variable]})).unwrap();
        let check = |outputs: Option<&OutputNames>, previous: &WorkspaceStatus| {
            let facts = WarningFacts {
                namespace: "team",
                is_gate_enforced: false,
                is_exposed: Some(false),
                has_application: false,
                outputs: &BTreeMap::new(),
                missing_dependencies: &[],
                dependency_outputs: outputs,
                missing_repository: None,
                preview_error: None,
                modules: None,
            };
            let mut status = previous.clone();
            find(&spec, &status, &facts).store(&mut status);
            status
        };
        let names = |list: &str| {
            OutputNames::from([(
                WorkspaceKey::new("net", None, "team"),
                Vec::from_iter(list.split(' ').map(Arc::from)),
            )])
        };
        let empty = WorkspaceStatus::default();
        let warned = check(Some(&names("ids vpc")), &empty);
        assert!(
            warned.warnings[0].ends_with("The outputs are ids, vpc."),
            "{warned:?}"
        );
        let many = check(Some(&names("a b c d e f g h i j k")), &empty).warnings;
        assert!(
            many[0].contains("of 11 outputs") && many[0].ends_with("i, j."),
            "{many:?}"
        );
        assert_eq!(check(Some(&names("id vpc")), &warned), empty);
        // The state is unreadable, or the dependency is not ready.
        assert_eq!(check(Some(&OutputNames::new()), &empty), empty);
        assert_eq!(check(None, &empty), empty);
        assert_eq!(check(None, &warned), warned);
    }

    #[test]
    fn credentials_are_unused_only_if_no_source_can_need_them() {
        for (source, host, expected) in [
            ("git::https://git.example.com/a.git", "git.example.com", true),
            ("git::ssh://git@git.example.com:22/a", "git.example.com", true),
            ("git::https://git.example.com/a.git", "git.example.com:443", true),
            ("git::https://git.example.com/a.git", "git.example.co", false),
            (
                "git::https://git.example.com:8443/a.git",
                "git.example.com",
                false,
            ),
            ("registry.example.com/a/b/c", "git.example.com", true),
        ] {
            assert_eq!(may_use(source, host), expected, "{source} {host}");
        }
    }
}
