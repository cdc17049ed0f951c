//! Converts one `Terraform` object to a Workspace, without I/O.
//!
//! The Workspace is always in `PlanOnly` mode, with the default approval and deletion policies and no outputs Secret. It can
//! therefore run while tofu-controller still manages the resources.
//!
//! `Terraform` is tofu-controller's custom resource. The *handover* in the notes is the later step in which the user
//! suspends that object, and lets the Workspace manage the resources.

use std::time::Duration;

use ashlar_api::{Workspace, parse_duration};
use ashlar_value::Dialect;
use kube::Resource;
use serde_json::{Value as Json, json};

use super::{dependencies, fields::Fields, input, metadata, report::Report, runner_pod, state, variables};
use crate::generated::{compact, workspace_violations};

const MAX_INTERVAL: Duration = Duration::from_secs(8760 * 3600);

pub(super) struct Migration {
    pub(super) workspace: Json,
    /// Name of the state Secret.
    pub(super) state: String,
    /// One line for each field that is not mapped, or that behaves differently.
    pub(super) notes: Vec<String>,
}

/// Maps the object's fields to a Workspace. The error has one line for each problem.
pub(super) fn convert(object: &Json, dialect: Dialect) -> Result<Migration, Vec<String>> {
    let mut report = Report::default();
    let mut root = Fields::new(String::new(), object.as_object().cloned().unwrap_or_default());
    if !input::is_supported(&root.required("apiVersion", &mut report)) {
        report.error("apiVersion", "only v1alpha1 and v1alpha2 are supported.");
    }
    // Nothing is mapped from these fields. Removing them keeps them out of the list of unmapped fields.
    root.raw("kind");
    root.raw("status");

    let (Some(metadata), Some(mut spec)) = (
        root.object("metadata", &mut report),
        root.object("spec", &mut report),
    ) else {
        return Err(vec!["metadata and spec must be objects.".to_owned()]);
    };

    let metadata = metadata::map(metadata, &mut report);
    let name = metadata["name"].as_str();
    let namespace = metadata["namespace"].as_str();
    let state = state::locate(&mut spec, name.unwrap_or_default(), namespace, &mut report);
    let variables = variables::map(&mut spec, &mut report);
    let source = source(&mut spec, namespace, &mut report);
    let root_module = source["path"].as_str().unwrap_or_default();
    let variable_files = variables::files(&mut spec, root_module, &variables, &mut report);
    let pod = runner_pod::map(&mut spec, &mut report);
    let interval = duration(&mut spec, "interval", 30, &mut report);
    let retry_interval = duration(&mut spec, "retryInterval", 1, &mut report);
    let plan = plan(&mut spec, &mut report);
    let depends_on = dependencies::depends_on(&mut spec, namespace, &mut report);

    let mapped = compact([
        ("mode", json!("PlanOnly")),
        ("suspend", json!(state.is_elsewhere)),
        ("dialect", json!(dialect.name())),
        ("source", source),
        // Always set the suffix. If a Workspace's name ends in a number, its default suffix includes a hash, and would
        // not select tofu-controller's state.
        ("state", json!({"secretSuffix": state.suffix})),
        ("terraformWorkspace", json!(state.workspace)),
        ("interval", json!(interval)),
        ("retryInterval", json!(retry_interval)),
        ("plan", plan),
        ("variables", json!(variables.named)),
        ("variablesFrom", json!(variables.from)),
        ("variableFiles", json!(variable_files)),
        ("dependsOn", depends_on),
        ("outputs", dependencies::outputs(&mut spec, &mut report)),
        ("env", json!(pod.env)),
        ("execution", pod.execution),
    ]);

    describe_approval(&mut spec, &mut report);
    spec.finish(&mut report);
    root.finish(&mut report);

    let workspace = json!({
        "apiVersion": Workspace::api_version(&()), "kind": "Workspace", "metadata": metadata, "spec": mapped,
    });
    finish(workspace, state.secret(), report)
}

fn finish(workspace: Json, state: String, mut report: Report) -> Result<Migration, Vec<String>> {
    if report.errors.is_empty() {
        let violations = workspace_violations(&workspace).into_iter();
        report.errors.extend(violations.map(|violation| {
            format!("The Workspace would be invalid: {violation}. Correct a copy of the manifest, and pass it with --filename.")
        }));
    }
    if !report.errors.is_empty() {
        return Err(report.errors);
    }

    if !report.without_effect.is_empty() {
        let paths = report.without_effect.join(", ");
        report
            .notes
            .push(format!("These values need no equivalent: {paths}."));
    }
    Ok(Migration {
        workspace,
        state,
        notes: report.notes,
    })
}

fn source(spec: &mut Fields, own_namespace: Option<&str>, report: &mut Report) -> Json {
    // tofu-controller resolves an absolute path inside the source too, so a leading slash is simply removed below.
    let path = spec.string("path", report).unwrap_or_default();
    if path.split('/').any(|segment| segment == "..") {
        report.error(
            "spec.path",
            "a Workspace's path cannot contain \"..\". Name the directory directly.",
        );
    }

    let Some(mut reference) = spec.object("sourceRef", report) else {
        report.error("spec.sourceRef", "required field is missing.");
        return Json::Null;
    };
    // The version is dropped, because the operator discovers the one that Flux serves.
    reference.raw("apiVersion");

    let namespace = reference.string("namespace", report);
    if namespace.is_some() && namespace.as_deref() != own_namespace {
        report.note(
            "spec.sourceRef.namespace",
            "mapped, but a source in another namespace requires the chart value sources.allowCrossNamespaceRefs.",
        );
    }

    let mapped = compact([
        ("kind", json!(reference.required("kind", report))),
        ("name", json!(reference.required("name", report))),
        ("namespace", json!(namespace)),
    ]);
    reference.finish(report);
    compact([
        ("sourceRef", mapped),
        ("path", json!(path.trim_start_matches('/'))),
    ])
}

/// Maps an interval, and limits it to the range that a Workspace allows.
fn duration(spec: &mut Fields, name: &str, min_seconds: u64, report: &mut Report) -> Option<String> {
    let text = spec.string(name, report)?;
    let path = spec.path_of(name);
    let limit = match parse_duration(&text) {
        Some(duration) if duration.as_secs() < min_seconds => format!("{min_seconds}s"),
        Some(duration) if duration > MAX_INTERVAL => "8760h".to_owned(),
        Some(_) => return Some(text),
        None => {
            report.error(
                &path,
                "expected a duration with the units ms, s, m or h, such as 10m.",
            );
            return None;
        }
    };

    report.note(
        &path,
        format!("changed to {limit}, the nearest value that a Workspace allows."),
    );
    Some(limit)
}

fn plan(spec: &mut Fields, report: &mut Report) -> Json {
    let mut targets = spec.strings("targets", report);
    targets.sort();
    targets.dedup();
    // Zero selects the default.
    let parallelism = spec.count("parallelism", report);
    compact([
        ("targets", json!(targets)),
        ("parallelism", json!((parallelism > 0).then_some(parallelism))),
    ])
}

fn describe_approval(spec: &mut Fields, report: &mut Report) {
    if spec.bool("planOnly", report) {
        report.note(
            "spec.planOnly",
            "mapped to spec.mode. Leave the Workspace in PlanOnly mode.",
        );
    }

    let advice = match spec.string("approvePlan", report).as_deref() {
        None => return,
        Some("auto") => {
            "the Workspace starts in PlanOnly mode. After the handover, set spec.approval.policy to Auto."
        }
        Some("disable") => "to keep detecting drift without applying, leave the Workspace in PlanOnly mode.",
        Some(_) => {
            "it approves one of tofu-controller's plans. After the handover, use `kubectl ashlar approve`."
        }
    };
    report.note("spec.approvePlan", format!("not mapped: {advice}"));
}
