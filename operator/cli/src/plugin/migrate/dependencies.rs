//! Maps `dependsOn` and `writeOutputsToSecret`, which connect one stack to others.

use serde_json::{Value as Json, json};

use super::{fields::Fields, report::Report};
use crate::plugin::generated::compact;

pub(super) fn depends_on(spec: &mut Fields, own_namespace: Option<&str>, report: &mut Report) -> Json {
    let entries = spec.objects("dependsOn", report).into_iter().map(|mut entry| {
        let name = entry.required("name", report);
        let namespace = entry
            .string("namespace", report)
            .filter(|namespace| Some(namespace.as_str()) != own_namespace);

        let consent = match namespace {
            Some(_) => {
                " Its spec.outputs.shareWith must list this namespace, which can then read all of its \
             outputs."
            }
            None => "",
        };
        report.note(
            &entry.path,
            format!(
                "mapped, so convert {name} too. A PlanOnly Workspace without changes counts as \
             ready.{consent}"
            ),
        );

        entry.finish(report);
        compact([("name", json!(name)), ("namespace", json!(namespace))])
    });
    entries.collect()
}

/// Returns `spec.outputs` without `secretRef`, so that nothing is written before the handover.
pub(super) fn outputs(spec: &mut Fields, report: &mut Report) -> Json {
    let Some(mut outputs) = spec.object("writeOutputsToSecret", report) else {
        return Json::Null;
    };
    let name = outputs.required("name", report);
    report.note(
        &outputs.path_of("name"),
        format!(
            "not mapped: tofu-controller still owns the Secret. During the handover, annotate it with \
             ashlar.dev/outputs-of, and set spec.outputs.secretRef.name to {name}."
        ),
    );

    let mut selected = Vec::new();
    let patterns = outputs.strings("outputs", report);
    for pattern in &patterns {
        let (name, key) = pattern.split_once(':').unwrap_or((pattern, pattern));
        if name.is_empty() || key.is_empty() || key.contains(':') {
            report.error(
                &outputs.path_of("outputs"),
                "expected entries of the form OUTPUT or OUTPUT:KEY.",
            );
        }
        // In tofu-controller, the last entry for a key wins.
        selected.retain(|(_, other)| *other != key);
        selected.push((name, key));
    }

    let include = selected.into_iter().map(|(name, key)| {
        compact([
            ("name", json!(name)),
            ("key", json!((key != name).then_some(key))),
        ])
    });

    let labels = outputs.object("labels", report).map(Fields::into_remaining);
    outputs.finish(report);
    // Without type keys, the remaining Terraform objects would read every output as a string.
    compact([
        ("include", include.collect()),
        ("labels", json!(labels)),
        ("typeKeys", json!(true)),
    ])
}
