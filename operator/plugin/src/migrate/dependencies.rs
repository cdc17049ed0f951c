//! Maps `dependsOn` and `writeOutputsToSecret`, which connect a tofu-controller `Terraform` object to others.

use serde_json::{Value as Json, json};

use super::{fields::Fields, report::Report};
use crate::generated::compact;

/// Returns `spec.dependsOn`, and notes for each dependency that it must be converted too.
pub(super) fn depends_on(spec: &mut Fields, own_namespace: Option<&str>, report: &mut Report) -> Json {
    let mut mapped = Vec::new();
    for mut entry in spec.objects("dependsOn", report) {
        let name = entry.required("name", report);
        let other_namespace = entry
            .string("namespace", report)
            .filter(|namespace| Some(namespace.as_str()) != own_namespace);

        let sharing_advice = if other_namespace.is_some() {
            " Its spec.outputs.shareWith must list this namespace, which can then read all of its outputs."
        } else {
            ""
        };
        report.note(
            &entry.path,
            format!(
                "mapped, so convert {name} too. A PlanOnly Workspace without changes counts as \
                 ready.{sharing_advice}"
            ),
        );

        entry.finish(report);
        mapped.push(compact([
            ("name", json!(name)),
            ("namespace", json!(other_namespace)),
        ]));
    }
    Json::Array(mapped)
}

/// Returns `spec.outputs`, or null if the object writes no outputs. The result has no `secretRef`, because tofu-controller
/// still writes that Secret until the user hands the resources over to the Workspace.
pub(super) fn outputs(spec: &mut Fields, report: &mut Report) -> Json {
    let Some(mut outputs) = spec.object("writeOutputsToSecret", report) else {
        return Json::Null;
    };
    let secret = outputs.required("name", report);
    report.note(
        &outputs.path_of("name"),
        format!(
            "not mapped: tofu-controller still owns the Secret. During the handover, annotate it with \
             ashlar.dev/outputs-of, and set spec.outputs.secretRef.name to {secret}."
        ),
    );

    // Each selected output, with its key in the Secret. An entry is `OUTPUT:KEY`, or `OUTPUT` if the two are equal.
    let mut selected = Vec::new();
    let entries = outputs.strings("outputs", report);
    for entry in &entries {
        let (output, key) = entry.split_once(':').unwrap_or((entry, entry));
        if output.is_empty() || key.is_empty() || key.contains(':') {
            report.error(
                &outputs.path_of("outputs"),
                "expected entries of the form OUTPUT or OUTPUT:KEY.",
            );
        }
        // In tofu-controller, the last entry for a key wins.
        selected.retain(|(_, earlier_key)| *earlier_key != key);
        selected.push((output, key));
    }

    let include = selected.into_iter().map(|(output, key)| {
        compact([
            ("name", json!(output)),
            ("key", json!((key != output).then_some(key))),
        ])
    });

    let labels = outputs.object("labels", report).map(Fields::into_remaining);
    outputs.finish(report);

    // `typeKeys` adds a key `NAME__type` for each output that is not a string. Without those keys, the `Terraform` objects
    // that are not converted yet would read every output in this Secret as a string.
    compact([
        ("include", include.collect()),
        ("labels", json!(labels)),
        ("typeKeys", json!(true)),
    ])
}
