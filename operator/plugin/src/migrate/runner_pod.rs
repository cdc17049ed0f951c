//! Maps `runnerPodTemplate` to a Workspace's `env` and `execution`.

use serde_json::{Value as Json, json};

use super::{fields::Fields, report::Report, variables::upsert};
use crate::generated::{compact, is_empty, is_variable_name};

/// Prefixes of the variables that configure the Terraform or OpenTofu binary.
const CLI_VARIABLES: [&str; 6] = [
    "TF_CLI_",
    "TF_DATA_DIR",
    "TF_ENCRYPTION",
    "TF_PLUGIN_CACHE",
    "TF_TOKEN_",
    "TF_WORKSPACE",
];

#[derive(Default)]
pub(super) struct RunnerPod {
    pub(super) env: Vec<Json>,
    pub(super) execution: Json,
}

pub(super) fn map(spec: &mut Fields, report: &mut Report) -> RunnerPod {
    let mut mapped = RunnerPod::default();
    let Some(mut template) = spec.object("runnerPodTemplate", report) else {
        return mapped;
    };

    if let Some(mut pod) = template.object("spec", report) {
        for variable in pod.objects("env", report) {
            if let Some(entry) = env_entry(variable, report) {
                upsert(&mut mapped.env, entry);
            }
        }
        mapped.execution = execution(&mut pod, report);
        pod.finish(report);
    }
    template.finish(report);
    mapped
}

fn execution(pod: &mut Fields, report: &mut Report) -> Json {
    let resources = pod.object("resources", report).map(|mut resources| {
        let mapped = compact(["limits", "requests"].map(|name| (name, json!(resources.raw(name)))));
        resources.finish(report);
        mapped
    });
    let execution = compact([
        ("nodeSelector", json!(pod.raw("nodeSelector"))),
        ("priorityClassName", json!(pod.raw("priorityClassName"))),
        ("resources", json!(resources)),
        ("tolerations", json!(pod.raw("tolerations"))),
    ]);

    if !is_empty(&execution) {
        report.note(
            &pod.path,
            "scheduling and resources are mapped to spec.execution, but apply only to Jobs. Enable Jobs in the \
             chart, and set spec.execution.mode to Job.",
        );
    }
    execution
}

fn env_entry(mut variable: Fields, report: &mut Report) -> Option<Json> {
    let name = variable.required("name", report);
    let value = variable.string("value", report).unwrap_or_default();
    let source = variable.raw("valueFrom");
    let entry = map_variable(&name, &value, source);

    if let Err(advice) = entry {
        let path = format!("{} ({name})", variable.path);
        report.note(&path, format!("not mapped: {advice}"));
    }
    variable.finish(report);
    entry.ok()
}

/// The entry of `spec.env`, or the advice for a variable that cannot have one.
fn map_variable(name: &str, value: &str, source: Option<Json>) -> Result<Json, &'static str> {
    if name == "TF_ENCRYPTION" {
        return Err("Ashlar cannot read a state that OpenTofu has encrypted. Decrypt the state first.");
    }
    if CLI_VARIABLES.iter().any(|prefix| name.starts_with(prefix)) {
        return Err(
            "it configures a binary that Ashlar does not run. See spec.plan and spec.moduleCredentials.",
        );
    }
    if !is_variable_name(name) {
        return Err("use a name of letters, digits and underscores.");
    }

    match source {
        None => Ok(json!({"name": name, "value": value})),
        Some(source) if source.get("secretKeyRef").is_some() || source.get("configMapKeyRef").is_some() => {
            Ok(json!({"name": name, "valueFrom": source}))
        }
        Some(_) => Err("only Secret and ConfigMap keys can be referenced. Set a literal value in spec.env."),
    }
}
