//! Converts the fields `values`, `vars`, `varsFrom` and `tfVarsFiles` of a tofu-controller object to the variables of a
//! Workspace.
//!
//! In tofu-controller, each of these fields overrides the previous one. Ashlar's precedence differs, so the report gets
//! a note wherever a variable could get another value.

use serde_json::{Value as Json, json};

use super::{fields::Fields, report::Report};
use crate::generated::{compact, relative_path};

#[derive(Default)]
pub(super) struct Variables {
    /// The entries of `spec.variables`.
    pub(super) named: Vec<Json>,
    /// The entries of `spec.variablesFrom`.
    pub(super) from: Vec<Json>,
}

/// Adds an entry to a list that is keyed by `name`. Returns whether it replaced another.
pub(super) fn upsert(entries: &mut Vec<Json>, entry: Json) -> bool {
    let before = entries.len();
    entries.retain(|other| other["name"] != entry["name"]);
    entries.push(entry);
    entries.len() == before
}

pub(super) fn map(spec: &mut Fields, report: &mut Report) -> Variables {
    let mut variables = Variables::default();
    match spec.raw("values") {
        Some(values) if values.to_string().contains("${{") => report.note(
            "spec.values",
            "not mapped: it contains a template, which Ashlar does not render. Set the variable `values` in \
             spec.variables, and pass the inputs as separate variables.",
        ),
        Some(values) => variables.named.push(json!({"name": "values", "value": values})),
        None => {}
    }

    for mut variable in spec.objects("vars", report) {
        let name = variable.required("name", report);
        let entry = match variable.raw("value") {
            Some(value) => json!({"name": name, "value": value}),
            None => json!({"name": name, "hcl": "null"}),
        };
        upsert(&mut variables.named, entry);
        if variable.raw("valueFrom").is_some() {
            report.note(
                &variable.path_of("valueFrom"),
                "not mapped: tofu-controller ignores this field, so using it would change the variable. If you \
                 want that, set spec.variables[].valueFrom.",
            );
        }
        variable.finish(report);
    }

    for reference in spec.objects("varsFrom", report) {
        add_reference(reference, &mut variables, report);
    }
    variables
}

/// Returns `spec.variableFiles`. The paths of tofu-controller are relative to the root of the source, so they are
/// converted to paths relative to `root_module`.
pub(super) fn files(
    spec: &mut Fields,
    root_module: &str,
    variables: &Variables,
    report: &mut Report,
) -> Vec<String> {
    let files = spec.strings("tfVarsFiles", report);
    let has_other_values = !variables.named.is_empty() || !variables.from.is_empty();
    if has_other_values && !files.is_empty() {
        report.note(
            "spec.tfVarsFiles",
            "mapped, but the files no longer override spec.variables and spec.variablesFrom. Remove from \
             those any variable that a file also sets.",
        );
    }
    files
        .iter()
        .map(|file| relative_path(root_module, file))
        .collect()
}

/// Maps one entry of `varsFrom`: a whole Secret or ConfigMap, or each of its `varsKeys`.
fn add_reference(mut reference: Fields, variables: &mut Variables, report: &mut Report) {
    let kind = reference.required("kind", report);
    let name = reference.required("name", report);
    let optional = reference.bool("optional", report);
    let selector = match &*kind {
        "Secret" => "secretKeyRef",
        "ConfigMap" => "configMapKeyRef",
        _ => return report.error(&reference.path_of("kind"), "expected Secret or ConfigMap."),
    };

    let keys = reference.strings("varsKeys", report);
    if keys.is_empty() {
        let entry = [
            ("kind", json!(kind)),
            ("name", json!(name)),
            ("optional", json!(optional)),
        ];
        variables.from.push(compact(entry));
        if !variables.named.is_empty() {
            let names: Vec<_> = variables
                .named
                .iter()
                .filter_map(|entry| entry["name"].as_str())
                .collect();
            report.note(
                &reference.path,
                format!(
                    "mapped, but its keys no longer override spec.variables ({}). Remove from that list any \
                     variable that the {kind} also sets.",
                    names.join(", ")
                ),
            );
        }
    }

    for pattern in &keys {
        let (key, variable) = pattern.split_once(':').unwrap_or((pattern, pattern));
        if key.is_empty() || variable.is_empty() || variable.contains(':') {
            report.error(
                &reference.path_of("varsKeys"),
                "expected entries of the form KEY or KEY:VARIABLE.",
            );
        }

        let source = compact([
            ("name", json!(name)),
            ("key", json!(key)),
            ("optional", json!(optional)),
        ]);
        let entry = json!({"name": variable, "valueFrom": {selector: source}});
        let has_replaced = upsert(&mut variables.named, entry);
        if has_replaced && (optional || kind == "ConfigMap") {
            report.note(
                &reference.path,
                format!(
                    "mapped, but {variable} no longer falls back to its earlier value if the key is missing. Make \
                     that value the variable's default."
                ),
            );
        }
    }
    reference.finish(report);
}
