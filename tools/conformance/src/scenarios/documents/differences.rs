//! Finds all differences between two `show -json` documents.

use std::fmt;

use serde_json::Value as Json;

use super::comparable::restore_sensitivity;
use crate::exception::{Exception, Exceptions};
use crate::report::Mismatch;

/// The maximum number of differences in the verdict of a case.
const MAX_REPORTED: usize = 8;

/// A path and its value on each side. `None` means that the field is absent.
pub(super) struct Difference {
    path: String,
    wanted: Option<Json>,
    got: Option<Json>,
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { path, wanted, got } = self;
        write!(f, "{path}: {} | {}", side(wanted.as_ref()), side(got.as_ref()))
    }
}

fn side(value: Option<&Json>) -> String {
    value.map_or_else(|| "(absent)".to_owned(), Json::to_string)
}

/// Compares the documents of all steps, except those that Terraform could not show.
pub(super) fn between(wanted: &Json, got: &Json) -> (Vec<Difference>, Exceptions) {
    let mut used = Exceptions::new();
    let mut found = Vec::new();
    let [ours, theirs] = [got, wanted].map(|side| side.as_array().map_or(&[][..], Vec::as_slice));
    for (want, have) in theirs.iter().zip(ours) {
        let step = want["step"].as_str().unwrap_or_default();
        for name in ["plan", "state"] {
            let (want, have) = (want.get(name), have.get(name));
            if want.is_some_and(Json::is_null) {
                used.insert(Exception::NoReferenceResult);
                continue;
            }
            let mut restored = want.cloned();
            restored.iter_mut().for_each(restore_sensitivity);
            if restored.as_ref() != want {
                used.insert(Exception::ReplacementSensitivity);
            }
            collect_differences(format!("[{step}] {name}"), restored.as_ref(), have, &mut found);
        }
    }
    if theirs.len() != ours.len() {
        let count = |side: &[Json]| Some(side.len().into());
        found.push(Difference {
            path: "steps".to_owned(),
            wanted: count(theirs),
            got: count(ours),
        });
    }
    (found, used)
}

fn collect_differences(path: String, wanted: Option<&Json>, got: Option<&Json>, found: &mut Vec<Difference>) {
    match (wanted, got) {
        (Some(a), Some(b)) if a == b => {}
        (Some(Json::Object(a)), Some(Json::Object(b))) => {
            let extra = b.keys().filter(|name| !a.contains_key(*name));
            for name in a.keys().chain(extra) {
                collect_differences(format!("{path}.{name}"), a.get(name), b.get(name), found);
            }
        }
        (Some(Json::Array(a)), Some(Json::Array(b))) if a.len() == b.len() => {
            for (index, (a, b)) in a.iter().zip(b).enumerate() {
                collect_differences(format!("{path}[{index}]"), Some(a), Some(b), found);
            }
        }
        _ => {
            if wanted != got {
                found.push(Difference {
                    path,
                    wanted: wanted.cloned(),
                    got: got.cloned(),
                });
            }
        }
    }
}

/// Fails with the first few differences, if there are any.
pub(super) fn verdict(found: &[Difference]) -> Result<(), Mismatch> {
    if found.is_empty() {
        return Ok(());
    }
    let describe = |side: fn(&Difference) -> Option<&Json>| {
        let lines = found.iter().take(MAX_REPORTED);
        let lines: Vec<String> = lines
            .map(|one| format!("{} = {}", one.path, self::side(side(one))))
            .collect();
        lines.join("\n           ")
    };
    Err(Mismatch::new(
        describe(|one| one.wanted.as_ref()),
        describe(|one| one.got.as_ref()),
    ))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::exception::edited;

    fn check(wanted: Json, got: Json, expected: &[&str]) {
        let documents = |plan: Json| json!([{ "step": "s", "plan": plan }]);
        let found = between(&documents(wanted), &documents(got)).0;
        let found: Vec<String> = found.iter().map(ToString::to_string).collect();
        assert_eq!(found, expected);
    }

    #[test]
    fn each_difference_is_reported_once() {
        check(json!({"a": 1}), json!({"a": 1}), &[]);
        check(
            json!({"a": [1, {"b": 2}], "c": null}),
            json!({"a": [1, {"b": 3}], "d": []}),
            &[
                "[s] plan.a[1].b: 2 | 3",
                "[s] plan.c: null | (absent)",
                "[s] plan.d: (absent) | []",
            ],
        );
        check(json!([1]), json!([]), &["[s] plan: [1] | []"]);
        // Null means that Terraform could not show the document.
        check(Json::Null, json!({}), &[]);
    }

    #[test]
    fn a_missing_step_is_a_difference() {
        let one = json!([{ "step": "s" }]);
        assert_eq!(between(&one, &json!([])).0.len(), 1);
        assert!(verdict(&between(&one, &json!([])).0).is_err());
        assert!(verdict(&between(&one, &one).0).is_ok());
    }

    #[test]
    fn ashlar_must_keep_the_marks_that_terraform_drops() {
        let theirs = json!([{"plan": {
            "planned_values": {"root_module": {"resources": [{"address": "a.b", "sensitive_values": {}}]}},
            "resource_changes": [{
                "address": "a.b",
                "change": {"actions": ["delete", "create"], "after_sensitive": {"s": true}},
            }],
        }}]);
        let ours = |marks| {
            edited(
                &theirs,
                "/0/plan/planned_values/root_module/resources/0/sensitive_values",
                marks,
            )
        };
        let marked = ours(json!({"s": true}));
        let (found, used) = between(&theirs, &marked);
        assert_eq!(
            (found.len(), used),
            (0, [Exception::ReplacementSensitivity].into())
        );
        for wrong in [json!({}), json!(true), json!({"s": true, "t": true})] {
            let normalised = super::super::comparable(vec![ours(wrong)[0].take()]);
            assert_eq!(between(&theirs, &normalised).0.len(), 1);
        }
        let updated = |side| edited(side, "/0/plan/resource_changes/0/change/actions", ["update"]);
        assert_eq!(between(&updated(&theirs), &updated(&marked)).0.len(), 1);
    }

    #[test]
    fn a_document_that_terraform_cannot_show_is_inconclusive() {
        let (theirs, ours) = (
            json!([{"plan": null, "state": 1}]),
            json!([{"plan": {}, "state": 1}]),
        );
        assert_eq!(between(&theirs, &ours).1, [Exception::NoReferenceResult].into());
        assert_eq!(between(&theirs, &edited(&ours, "/0/state", 2)).0.len(), 1);
        assert_eq!(between(&ours, &theirs).0.len(), 1);
    }
}
