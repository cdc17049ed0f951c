//! The verdicts for single objects. `workspace/tests/gitops/suspension.rs` has sequences of writes.

use serde_json::{Value, json};

use super::*;

const SYNC: &str = "argocd-controller";
const USER: &str = "kubectl-patch";

/// Each write is a field manager, a second, an annotation or `suspend`, and its value.
fn workspace(writes: &[(&str, i64, &str, Value)]) -> Workspace {
    let (mut annotations, mut spec, mut entries) = (json!({}), json!({"source": {}}), Vec::new());
    for (manager, second, key, value) in writes {
        let field = format!("f:{key}");
        let (parent, fields) = match *key {
            "suspend" => (&mut spec, json!({"f:spec": {field: {}}})),
            _ => (
                &mut annotations,
                json!({"f:metadata": {"f:annotations": {field: {}}}}),
            ),
        };
        parent[*key] = value.clone();
        let time = jiff::Timestamp::from_second(*second).unwrap();
        entries.push(json!({"manager": manager, "time": time, "fieldsV1": fields}));
    }
    let metadata = json!({"name": "app", "annotations": annotations, "managedFields": entries});
    serde_json::from_str(&json!({"metadata": metadata, "spec": spec}).to_string()).unwrap()
}

fn record(workspace: &Workspace) -> Option<String> {
    match assess(workspace, None) {
        Verdict::Suspended(suspension) => Some(suspension.record),
        Verdict::Inactive | Verdict::Resumed => None,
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
fn annotations_that_were_exported_to_git_are_ignored() {
    let object = workspace(&[
        (SYNC, 10, SUSPENSION, json!("by alice")),
        (SYNC, 10, LAST_SYNC, json!("")),
        (SYNC, 10, "suspend", json!(false)),
    ]);
    assert_eq!(assess(&object, None), Verdict::Inactive);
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
    assert!(first.starts_with("by alice:\\u000arun 'ls' é"), "{first}");
    assert!(first.len() <= MAX_RECORD_BYTES);
    // A restored record passes through again.
    assert_eq!(shown(&first), first);
}
