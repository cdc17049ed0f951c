//! Compares one step of a random case, allowing for known Terraform bugs.
//!
//! Each rule corrects Terraform's result only where the configuration, the prior state or Terraform's own output shows
//! that the bug applies.

use std::collections::BTreeMap;

use serde_json::{Value as Json, json};

use super::{case::Body, derived::Scope};
use crate::{
    exception::{Exception, Exceptions},
    report::Verdict,
    scenarios::{compare, sensitivity::covers},
};

/// Compares the normalised results of a step. `prior` is Terraform's state before the step.
pub(super) fn compare_step(
    mut expected: Json,
    mut got: Json,
    prior: &Json,
    files: &BTreeMap<String, Body>,
) -> Verdict {
    sort_replace_paths(&mut expected);
    sort_replace_paths(&mut got);
    let mut used = Exceptions::new();
    let mut correct = |exception, rule: &dyn Fn(&mut Json)| {
        let before = expected.clone();
        rule(&mut expected);
        used.extend((expected != before).then_some(exception));
    };
    correct(Exception::ReplacementSensitivity, &|step| {
        restore_marks(step, &got, files)
    });
    correct(Exception::FailedChangeMetadata, &|step| {
        restore_metadata(step, &got, prior)
    });
    if let Some((exception, fields)) = incomparable(&expected, &got) {
        used.insert(exception);
        for step in [&mut expected, &mut got]
            .into_iter()
            .filter_map(Json::as_object_mut)
        {
            step.retain(|name, _| !fields.contains(&name.as_str()));
        }
    }
    used.extend(compare::compare(&json!([expected]), &[got])?);
    Ok(used)
}

/// Whether the two states differ after a step that needed these exceptions, so that the case must end.
pub(super) fn states_diverged(used: &Exceptions) -> bool {
    !used.is_disjoint(
        &[
            Exception::FailedChangeMetadata,
            Exception::UnappliedPlan,
            Exception::ForgetCycle,
        ]
        .into(),
    )
}

fn sort_replace_paths(step: &mut Json) {
    for change in items_mut(step, "/plan/resource_changes") {
        if let Some(Json::Array(paths)) = change.pointer_mut("/change/replace_paths") {
            paths.sort_by_cached_key(Json::to_string);
        }
    }
}

/// While Terraform plans a replacement, values derived from the resource's schema-sensitive attributes lose their
/// marks. Terraform then plans updates that only remove marks, and omits its warning about sensitive error messages.
fn restore_marks(expected: &mut Json, got: &Json, files: &BTreeMap<String, Body>) {
    let replaced: Vec<Json> = items(expected, "/plan/resource_changes")
        .filter(|change| items(change, "/change/actions").count() == 2)
        .cloned()
        .collect();
    let scope = Scope::root(files, &replaced);
    for theirs in items_mut(expected, "/plan/resource_changes") {
        let ours = &counterpart(
            &got["plan"]["resource_changes"],
            theirs,
            &["/address", "/deposed"],
        )["change"];
        let mut restored = false;
        for (name, marks) in ours["after_sensitive"].as_object().into_iter().flatten() {
            let all = &theirs["change"]["after_sensitive"];
            if all.is_object()
                && *marks != all[name]
                && covers(marks, &all[name])
                && scope.is_derived_argument(theirs, name)
            {
                theirs["change"]["after_sensitive"][name] = marks.clone();
                restored = true;
            }
        }
        let change = &mut theirs["change"];
        let unchanged =
            change["before"] == change["after"] && change["before_sensitive"] == change["after_sensitive"];
        if restored
            && unchanged
            && change["actions"] == json!(["update"])
            && ours["actions"] == json!(["no-op"])
        {
            change["actions"] = json!(["no-op"]);
        }
    }
    if let Some(Json::Array(theirs)) = expected.pointer_mut("/plan/diagnostics") {
        let omitted = |ours: &&Json| {
            ours["summary"] == "Error message refers to sensitive values"
                && ours["severity"] == "warning"
                && scope.is_derived_range(&ours["range"])
                && !theirs
                    .iter()
                    .any(|diag| agree(diag, ours, &["/summary", "/range"]))
        };
        let warnings: Vec<Json> = items(got, "/plan/diagnostics").filter(omitted).cloned().collect();
        theirs.extend(warnings);
    }
}

/// When an update or delete fails, Terraform can drop the object's identity and sensitive paths. Ashlar retains them.
fn restore_metadata(expected: &mut Json, got: &Json, prior: &Json) {
    let failed: Vec<Json> = items(expected, "/apply/ops")
        .filter(|call| call["result"] != "ok")
        .map(|call| call["call"].clone())
        .collect();
    for resource in items_mut(expected, "/state/resources") {
        let kind = resource["type"].as_str().unwrap_or_default().to_owned();
        for theirs in items_mut(resource, "/instances") {
            let id = theirs["attributes"]["id"].as_str().unwrap_or_default();
            if !["update", "delete"]
                .iter()
                .any(|call| failed.contains(&format!("{call} {kind} {id}").into()))
            {
                continue;
            }
            let (before, ours) = (object(prior, &kind, id), object(&got["state"], &kind, id));
            if theirs["identity"].is_null() && !before["identity"].is_null() {
                for field in ["identity", "identity_schema_version"] {
                    theirs[field] = before[field].clone();
                }
            }
            const PATHS: &str = "/sensitive_attributes";
            let has = |object: &Json, path: &Json| items(object, PATHS).any(|known| known == path);
            if ours.pointer(PATHS).is_some()
                && items(theirs, PATHS).all(|path| has(ours, path))
                && items(ours, PATHS).all(|path| has(theirs, path) || has(before, path))
            {
                theirs["sensitive_attributes"] = ours["sensitive_attributes"].clone();
            }
        }
    }
}

/// Finds an object by its ID, which survives a `moved` block. Returns null if the state has none.
fn object<'a>(state: &'a Json, kind: &str, id: &str) -> &'a Json {
    items(state, "/resources")
        .filter(|resource| resource["type"] == kind)
        .flat_map(|resource| items(resource, "/instances"))
        .find(|instance| instance["attributes"]["id"] == id)
        .unwrap_or(&Json::Null)
}

/// The fields that cannot be compared because Terraform stopped where Ashlar succeeded.
fn incomparable(expected: &Json, got: &Json) -> Option<(Exception, &'static [&'static str])> {
    let only_error = |phase: &str| {
        let mut errors = items(&expected[phase], "/diagnostics").filter(|diag| diag["severity"] == "error");
        errors.next()?["summary"]
            .as_str()
            .filter(|_| errors.next().is_none() && got[phase]["exit"] == 0)
    };
    // Terraform orders a forgotten object like a destroyed one, which conflicts with `create_before_destroy`.
    if only_error("plan")
        .is_some_and(|summary| summary.starts_with("Cycle: ") && summary.contains(" (forget)"))
        && items(got, "/plan/resource_changes").any(|change| change["change"]["actions"] == json!(["forget"]))
    {
        return Some((Exception::ForgetCycle, &["plan", "apply", "state", "world"]));
    }
    (only_error("apply") == Some("Cannot apply non-applyable plan"))
        .then_some((Exception::UnappliedPlan, &["apply", "state"]))
}

/// Whether two values are equal at all of these JSON pointers.
pub(super) fn agree(one: &Json, other: &Json, pointers: &[&str]) -> bool {
    pointers
        .iter()
        .all(|pointer| one.pointer(pointer) == other.pointer(pointer))
}

fn counterpart<'a>(list: &'a Json, item: &Json, keys: &[&str]) -> &'a Json {
    items(list, "")
        .find(|other| agree(item, other, keys))
        .unwrap_or(&Json::Null)
}

/// The elements of the array at a JSON pointer, if it exists.
pub(super) fn items<'a>(value: &'a Json, pointer: &str) -> impl Iterator<Item = &'a Json> + use<'a> {
    value
        .pointer(pointer)
        .and_then(Json::as_array)
        .into_iter()
        .flatten()
}

fn items_mut<'a>(value: &'a mut Json, pointer: &str) -> impl Iterator<Item = &'a mut Json> + use<'a> {
    value
        .pointer_mut(pointer)
        .and_then(Json::as_array_mut)
        .into_iter()
        .flatten()
}

#[cfg(test)]
mod tests;
