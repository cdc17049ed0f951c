//! Checks plan diagnostics that Ashlar and Terraform attribute to different instances.
//!
//! When several instances have the same diagnostic, Terraform reports an arbitrary one. To verify Ashlar's choice,
//! Terraform plans again with that instance as its target.

use serde_json::Value as Json;

use super::{
    derived::without_keys,
    exceptions::{agree, items},
};
use crate::exception::{Exception, Exceptions};

/// Gives Terraform's diagnostics the subject that Ashlar chose, unless a targeted plan refutes it.
pub(super) fn align(
    expected: &mut Json,
    got: &Json,
    plan_target: impl Fn(&str) -> anyhow::Result<Json>,
) -> anyhow::Result<Exceptions> {
    let mut used = Exceptions::new();
    let Some(Json::Array(theirs)) = expected.pointer_mut("/plan/diagnostics") else {
        return Ok(used);
    };
    let mut unmatched: Vec<&mut Json> = theirs.iter_mut().collect();
    let mut ours: Vec<&Json> = items(got, "/plan/diagnostics").collect();
    ours.retain(|diag| {
        let twin = unmatched.iter().position(|other| is_same(diag, other));
        twin.map(|index| unmatched.remove(index)).is_none()
    });
    for diag in ours {
        if is_missing_provider(diag)
            && let Some(index) = unmatched.iter().position(|other| is_missing_provider(other))
        {
            // Terraform reports one of several missing providers, before it applies targets.
            unmatched.remove(index)["summary"] = diag["summary"].clone();
            used.insert(Exception::UnconfirmedDiagnostic);
        } else if let Some(address) = diag["address"].as_str()
            && let Some(index) = unmatched.iter().position(|other| is_sibling(diag, other))
            && let Some(exception) = confirm(diag, &plan_target(address)?)
        {
            unmatched.remove(index)["address"] = address.into();
            used.insert(exception);
        }
    }
    Ok(used)
}

fn confirm(diag: &Json, targeted: &Json) -> Option<Exception> {
    let reported = || items(targeted, "/plan/diagnostics");
    if reported().any(|other| is_same(diag, other)) {
        return Some(Exception::DiagnosticInstance);
    }
    // Validation ignores targets, and a pending move prevents a targeted plan.
    reported()
        .any(|other| {
            is_sibling(diag, other) || other["summary"] == "Moved resource instances excluded by targeting"
        })
        .then_some(Exception::UnconfirmedDiagnostic)
}

fn is_same(one: &Json, other: &Json) -> bool {
    agree(one, other, &["/severity", "/summary", "/range", "/address"])
}

/// Whether two diagnostics are equal and belong to instances of the same resource block.
fn is_sibling(one: &Json, other: &Json) -> bool {
    let [a, b] = [one, other].map(|diag| without_keys(diag["address"].as_str().unwrap_or_default()));
    agree(one, other, &["/severity", "/summary", "/range"]) && a.rsplit('.').take(2).eq(b.rsplit('.').take(2))
}

fn is_missing_provider(diag: &Json) -> bool {
    diag["summary"]
        .as_str()
        .is_some_and(|summary| summary.starts_with("missing provider "))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::scenarios::compare::compare;

    fn step(summary: &str, address: &str) -> Json {
        json!({"plan": {"diagnostics": [{"summary": summary, "address": address}]}})
    }

    /// The exception that makes the steps match, or `None` if they differ.
    fn check(mut expected: Json, got: Json, targeted: &Json) -> Option<Exception> {
        let mut used = align(&mut expected, &got, |_| Ok(targeted.clone())).unwrap();
        compare(&json!([expected]), &[got])
            .ok()
            .map(|_| used.pop_first().unwrap())
    }

    #[test]
    fn terraform_must_confirm_the_instance() {
        let theirs = step("Invalid", "module.a.t.r[0]");
        for address in ["module.a.t.r[1]", "module.b[0].t.r[0]"] {
            let ours = step("Invalid", address);
            let with = |targeted: &Json| check(theirs.clone(), ours.clone(), targeted);
            assert_eq!(with(&ours), Some(Exception::DiagnosticInstance));
            assert_eq!(with(&theirs), Some(Exception::UnconfirmedDiagnostic));
            assert_eq!(with(&json!({})), None);
            assert_eq!(with(&step("Other", address)), None);
        }
        let other = step("Invalid", "module.a.t.other[0]");
        assert_eq!(check(theirs, other.clone(), &other), None);
    }

    #[test]
    fn a_different_missing_provider_is_inconclusive() {
        let with = |summary| check(step("missing provider a", ""), step(summary, ""), &Json::Null);
        assert_eq!(with("missing provider b"), Some(Exception::UnconfirmedDiagnostic));
        assert_eq!(with("invalid provider a"), None);
    }
}
