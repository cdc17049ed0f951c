//! The verdicts for single objects. `workspace/tests/gitops/suspension.rs` has sequences of writes.

use serde_json::{Value, json};

use super::*;
use crate::workspace::status::conditions::Conditions;

const SYNC: &str = "argocd-controller";
const USER: &str = "kubectl-patch";
const REPLACE: &str = "kubectl-replace";
const INSTANCE: &str = "app.kubernetes.io/instance";
const LABEL: &str = "team";

/// A field manager, the second of its last write, and the key that it owns.
type Entry<'a> = (&'a str, i64, &'a str);

/// Each write is a field manager, a second, an annotation, label or `suspend`, and its value.
fn workspace(writes: &[(&str, i64, &str, Value)]) -> Workspace {
    let (mut annotations, mut spec, mut entries) = (json!({}), json!({"source": {}}), Vec::new());
    let mut labels = json!({});
    for (manager, second, key, value) in writes {
        let field = format!("f:{key}");
        let (parent, fields) = match *key {
            "suspend" => (&mut spec, json!({"f:spec": {field: {}}})),
            INSTANCE | LABEL => (&mut labels, json!({"f:metadata": {"f:labels": {field: {}}}})),
            _ => (
                &mut annotations,
                json!({"f:metadata": {"f:annotations": {field: {}}}}),
            ),
        };
        parent[*key] = value.clone();
        let time = Timestamp::from_second(*second).unwrap();
        entries.push(json!({"manager": manager, "time": time, "fieldsV1": fields}));
    }
    let metadata =
        json!({"name": "app", "labels": labels, "annotations": annotations, "managedFields": entries});
    serde_json::from_str(&json!({"metadata": metadata, "spec": spec}).to_string()).unwrap()
}

fn record(workspace: &Workspace) -> Option<String> {
    match assess(workspace, None) {
        SuspensionState::Suspended(suspension) => Some(suspension.record),
        SuspensionState::Inactive | SuspensionState::Resumed => None,
    }
}

#[test]
fn without_a_marker_a_removal_is_attributed_to_any_sync_since_the_request() {
    for (manager, second, expected) in [
        (SYNC, 9, false),
        (SYNC, 10, true),
        (SYNC, 11, true),
        (USER, 11, false),
    ] {
        let object = workspace(&[
            ("ashlar-suspend", 10, SUSPENSION, json!("by alice")),
            (manager, second, "other", json!("")),
        ]);
        assert_eq!(record(&object).is_some(), expected, "{manager} {second}");
    }
}

#[test]
fn a_replacement_is_undone_only_if_a_sync_may_have_made_it() {
    let tracker = "argocd.argoproj.io/instance";
    // The suspension began in second 20.
    let cases: &[(&[Entry<'_>], bool)] = &[
        (&[("kubectl-create", 10, INSTANCE)], false),
        (&[("helm", 10, INSTANCE)], false),
        (&[("kustomize-controller", 10, LABEL)], false),
        (&[(SYNC, 10, INSTANCE)], true),
        (&[(SYNC, 10, LABEL)], true),
        (&[(SYNC, 10, LABEL), (REPLACE, 20, "other")], false),
        (&[(SYNC, 10, tracker), (REPLACE, 21, "other")], false),
        (&[(SYNC, 10, tracker), (REPLACE, 19, "other")], true),
        (&[(SYNC, 21, tracker), (REPLACE, 21, "other")], true),
    ];
    for (writes, expected) in cases {
        let all = writes
            .iter()
            .map(|&(manager, second, key)| (manager, second, key, json!("infra")));
        let mut object = workspace(&Vec::from_iter(all));
        let mut conditions = Conditions::new(&[], 1, Timestamp::from_second(20).unwrap());
        conditions.suspended(Some("by alice"));
        object.status.get_or_insert_default().conditions = conditions.finish();
        assert_eq!(record(&object).is_some(), *expected, "{writes:?}");
    }
}

#[test]
fn the_instance_label_leads_to_an_inheritance_only_under_argo_cd() {
    for (manager, expected) in [("kubectl-create", false), (SYNC, true)] {
        let verdict = assess(
            &workspace(&[(manager, 10, INSTANCE, json!("infra"))]),
            Some("by alice"),
        );
        assert_eq!(verdict != SuspensionState::Inactive, expected, "{manager}");
    }
}

#[test]
fn annotations_that_were_exported_to_git_are_ignored() {
    let object = workspace(&[
        (SYNC, 10, SUSPENSION, json!("by alice")),
        (SYNC, 10, LAST_SYNC, json!("")),
        (SYNC, 10, "suspend", json!(false)),
    ]);
    assert_eq!(assess(&object, None), SuspensionState::Inactive);
}

#[test]
fn a_record_is_one_bounded_line_without_a_command() {
    let shown = |text: &str| {
        let writes = [
            (USER, 10, SUSPENSION, json!(text)),
            (USER, 10, "suspend", json!(true)),
        ];
        record(&workspace(&writes)).unwrap()
    };
    let first = shown(&format!("by alice:\nrun `ls` {}", "é".repeat(1000)));
    assert!(first.starts_with("by alice: run 'ls' é"), "{first}");
    assert!(first.len() <= MAX_RECORD_BYTES);
    // A restored record passes through again.
    assert_eq!(shown(&first), first);
}
