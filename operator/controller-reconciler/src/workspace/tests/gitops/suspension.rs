//! A sync does not end a suspension that has a record, and an action does not change a variable.

use std::time::Duration;

use kube::runtime::controller::Action;

use super::*;

const RECORD: &str = "ashlar.dev/suspension";
const MARKER: &str = "ashlar.dev/last-sync";
const MANIFEST: &str = "kubectl.kubernetes.io/last-applied-configuration";
const TRACKING_ID: &str = "argocd.argoproj.io/tracking-id";
const WHO: &str = "by alice: maintenance";
const SYNC: &str = "argocd-controller";
const FLUX: &str = "kustomize-controller";
const USER: &str = "kubectl-patch";

/// The arguments of `write`, and the expected `field` afterwards.
type Step<'a> = (&'a str, i64, &'a Value, Option<bool>);

/// Sets or removes annotations and `suspend`, and maintains `managedFields` as the API server would.
fn write(fixture: &Fixture, manager: &str, second: i64, changes: &Value) {
    let stored = fixture.api.get(WORKSPACE).unwrap()["metadata"]["managedFields"].take();
    let mut entries = stored.as_array().cloned().unwrap_or_default();
    let position = entries.iter().position(|entry| entry["manager"] == manager);
    let own = position.unwrap_or_else(|| {
        let fields = json!({"f:spec": {}, "f:metadata": {"f:annotations": {}}});
        let operation = if manager == FLUX { "Apply" } else { "Update" };
        entries.push(json!({"manager": manager, "operation": operation, "fieldsV1": fields}));
        entries.len() - 1
    });
    entries[own]["time"] = json!(Timestamp::from_second(second).unwrap());
    for (key, value) in changes.as_object().unwrap() {
        let (pointer, patch) = match key.as_str() {
            "suspend" => ("/fieldsV1/f:spec", json!({"spec": {key: value}})),
            _ => (
                "/fieldsV1/f:metadata/f:annotations",
                json!({"metadata": {"annotations": {key: value}}}),
            ),
        };
        fixture.api.patch(WORKSPACE, &patch);
        for (index, entry) in entries.iter_mut().enumerate() {
            let fields = entry.pointer_mut(pointer).unwrap().as_object_mut().unwrap();
            fields.remove(&format!("f:{key}"));
            if index == own && !value.is_null() {
                fields.insert(format!("f:{key}"), json!({}));
            }
        }
    }
    patch_metadata(fixture, json!({"managedFields": entries}));
}

fn suspend(fixture: &Fixture) {
    write(
        fixture,
        "ashlar-suspend",
        10,
        &json!({RECORD: WHO, "suspend": true}),
    );
}

/// A Workspace that was synced in second 10, and is suspended before it plans a change.
async fn suspended() -> Fixture {
    let fixture = tracked(tracked_by("infra", "app")).await;
    write(&fixture, SYNC, 10, &json!({}));
    suspend(&fixture);
    fixture.rotate_secret();
    assert_eq!(field(&fixture).await, Some(true));
    fixture
}

/// Reconciles, and does so again after the second for which a marker can be provisional.
async fn reconcile_marker(fixture: &Fixture) {
    fixture.reconcile().await;

    let annotations = fixture.api.get(WORKSPACE).unwrap()["metadata"]["annotations"].take();
    if annotations[MARKER]
        .as_str()
        .is_some_and(|marker| marker.contains("synced-field"))
    {
        tokio::time::sleep(Duration::from_secs(1)).await;
        fixture.reconcile().await;
    }
}

/// `spec.suspend` while the Workspace is suspended with its record, or `None` if it has resumed.
async fn field(fixture: &Fixture) -> Option<bool> {
    reconcile_marker(fixture).await;
    let object = fixture.api.get(WORKSPACE).unwrap();
    let annotations = &object["metadata"]["annotations"];
    if fixture.run_kind().is_some() {
        assert!(
            annotations[RECORD].is_null() && annotations[MARKER].is_null(),
            "{annotations}"
        );
        assert_eq!(condition(fixture, "Suspended").as_deref(), Some("False/Resumed"));
        return None;
    }
    let ready = fixture.held().await;
    assert_contains(fixture.ready(), "/Suspended");
    assert_contains(ready.clone(), &format!("The Workspace was suspended {WHO}."));
    assert_contains(ready, "`kubectl ashlar resume app -n team`");
    assert_eq!(annotations[RECORD], WHO);
    Some(object["spec"]["suspend"].as_bool().unwrap())
}

fn condition(fixture: &Fixture, type_: &str) -> Option<String> {
    let found = fixture
        .status()
        .conditions
        .into_iter()
        .find(|condition| condition.type_ == type_);
    found.map(|condition| format!("{}/{}", condition.status, condition.reason))
}

// Guards: guarantee every-apply-passes-the-gate
#[tokio::test(start_paused = true)]
async fn only_a_user_ends_a_suspension() {
    let (remove, set_false) = (json!({"suspend": null}), json!({"suspend": false}));
    let replace = json!({RECORD: null, MARKER: null, "suspend": null});
    let replace_with_false = json!({RECORD: null, MARKER: null, "suspend": false});
    let untrack = json!({RECORD: null, MARKER: null, TRACKING_ID: null, "suspend": null});
    let (resume, remove_record) = (json!({RECORD: null, "suspend": null}), json!({RECORD: null}));
    let apply_false = json!({MANIFEST: "1", "suspend": false});
    let (apply, apply_other) = (json!({MANIFEST: "1"}), json!({MANIFEST: "2", "suspend": null}));
    // The operator reconciles after each write.
    let cases: &[&[Step<'_>]] = &[
        &[(USER, 11, &remove, None)],
        &[(USER, 11, &set_false, None)],
        &[("argocd-server", 11, &resume, None)],
        &[(USER, 11, &untrack, None)],
        &[(SYNC, 11, &remove, Some(true)), (USER, 11, &remove, None)],
        &[(SYNC, 10, &replace, Some(true)), (USER, 10, &remove, None)],
        &[(SYNC, 11, &apply, Some(true)), (USER, 11, &remove, None)],
        &[
            ("helm", 11, &replace_with_false, Some(false)),
            (USER, 11, &resume, None),
        ],
        &[
            (FLUX, 11, &set_false, Some(false)),
            (USER, 11, &remove_record, None),
        ],
        &[(SYNC, 11, &apply_false, Some(false)), (USER, 11, &remove, None)],
        &[(SYNC, 11, &set_false, Some(false)), (USER, 11, &remove, None)],
        &[
            (SYNC, 11, &replace_with_false, Some(false)),
            (USER, 11, &remove, None),
        ],
        &[(FLUX, 11, &set_false, Some(false)), (USER, 12, &remove, None)],
        &[
            (FLUX, 11, &set_false, Some(false)),
            (FLUX, 12, &remove, Some(true)),
        ],
        // The second sync leaves the times unchanged.
        &[
            ("helm", 10, &set_false, Some(false)),
            ("helm", 10, &remove, Some(true)),
            (USER, 10, &remove, None),
        ],
        &[
            (SYNC, 10, &apply_false, Some(false)),
            (SYNC, 10, &apply_other, Some(true)),
        ],
        &[
            (SYNC, 10, &apply, Some(true)),
            (SYNC, 10, &apply_other, Some(true)),
        ],
    ];
    for writes in cases {
        let fixture = Box::pin(suspended()).await;
        for (manager, second, changes, expected) in *writes {
            write(&fixture, manager, *second, changes);
            assert_eq!(field(&fixture).await, *expected, "{changes} in {writes:?}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_server_side_apply_in_the_second_of_the_last_one_does_not_resume() {
    let fixture = suspended().await;
    write(&fixture, FLUX, 11, &json!({}));
    fixture.reconcile().await;
    write(&fixture, FLUX, 11, &json!({"suspend": false}));

    // The reconcile does not wait for the second to pass, and an early one does not end it.
    for remaining in [1000, 550] {
        let action = Box::pin(reconcile(&fixture.context, "team", "app"))
            .await
            .unwrap();
        assert_eq!(action, Action::requeue(Duration::from_millis(remaining)));
        tokio::time::advance(Duration::from_millis(450)).await;
    }

    write(&fixture, FLUX, 11, &json!({"suspend": null}));
    assert_eq!(field(&fixture).await, Some(true));
}

#[tokio::test]
async fn a_replacement_restores_the_record_whatever_the_condition_says() {
    // An earlier release stored the record only in the condition.
    for edit in [Fixture::reword_status, Fixture::drop_bookkeeping] {
        let fixture = suspended().await;
        edit(&fixture);
        write(
            &fixture,
            SYNC,
            11,
            &json!({RECORD: null, MARKER: null, "suspend": null}),
        );

        assert_eq!(field(&fixture).await, Some(true));
    }
}

#[tokio::test]
async fn a_marker_that_was_exported_to_git_is_left_unchanged_and_does_not_prevent_a_resume() {
    for resume in [json!({"suspend": null}), json!({RECORD: null, "suspend": null})] {
        let fixture = suspended().await;
        write(&fixture, SYNC, 11, &json!({MARKER: "exported"}));
        assert_eq!(field(&fixture).await, Some(true));
        write(&fixture, USER, 12, &resume);
        fixture.reconcile().await;
        assert!(fixture.run_kind().is_some(), "{resume}");
        let annotations = fixture.api.get(WORKSPACE).unwrap()["metadata"]["annotations"].take();
        assert_eq!(annotations[MARKER], "exported");
        assert!(annotations["ashlar.dev/last-sync-2"].is_null());
    }
}

#[tokio::test]
async fn a_resume_counts_although_self_heal_precedes_the_operator() {
    let fixture = suspended().await;
    write(&fixture, USER, 11, &json!({RECORD: null, "suspend": null}));
    write(&fixture, SYNC, 12, &json!({"suspend": false}));
    assert_eq!(field(&fixture).await, None);
    let object = fixture.api.get(WORKSPACE).unwrap();
    assert!(object["metadata"]["annotations"][ashlar_api::CHECK_SOURCE].is_string());
}

#[tokio::test]
async fn a_suspension_by_git_alone_ends_with_its_removal() {
    let fixture = tracked(tracked_by("infra", "app")).await;
    write(&fixture, SYNC, 10, &json!({"suspend": true}));
    fixture.rotate_secret();
    assert_contains(fixture.held().await, "Set spec.suspend to false");
    write(&fixture, SYNC, 11, &json!({"suspend": null}));
    fixture.reconcile().await;
    assert!(fixture.run_kind().is_some());
}

#[tokio::test]
async fn a_queued_apply_is_cancelled_although_self_heal_precedes_the_operator() {
    let fixture = Fixture::approved().await;
    suspend(&fixture);
    write(&fixture, SYNC, 11, &json!({"suspend": false}));
    assert!(!fixture.lock().await);
    assert_eq!(
        condition(&fixture, "Suspended").as_deref(),
        Some("True/Suspended")
    );
}

#[tokio::test]
async fn only_a_tracked_workspace_leaves_its_suspension_to_the_state() {
    for (metadata, expected) in [(tracked_by("infra", "app"), Some(WHO)), (json!({}), None)] {
        let fixture = tracked(metadata).await;
        suspend(&fixture);
        fixture.edit(json!({"deletionPolicy": "Retain"}));
        patch_metadata(&fixture, json!({"deletionTimestamp": seconds_ago(60)}));
        // The record is stored even if something else is unreadable.
        if expected.is_some() {
            fixture.api.deny("operations");
        }
        fixture.reconcile().await;
        assert_eq!(fixture.run_kind(), Some(RunKind::Finalize));
        let request = fixture.run().request;
        assert_eq!(request.history.record.suspension.as_deref(), expected);
    }
}

#[tokio::test]
async fn only_a_tracked_workspace_inherits_a_suspension_and_only_once() {
    for (metadata, inherits) in [(tracked_by("infra", "app"), true), (json!({}), false)] {
        let fixture = tracked(metadata).await;
        let annotations = json!({"ashlar.dev/record": json!({"suspension": WHO}).to_string()});
        fixture
            .api
            .patch(STATE, &json!({"metadata": {"annotations": annotations}}));
        fixture.rotate_secret();
        if inherits {
            assert_eq!(field(&fixture).await, Some(true));
            assert!(
                fixture
                    .event_reasons()
                    .iter()
                    .any(|reason| reason == "SuspensionInherited")
            );
            write(&fixture, USER, 11, &json!({RECORD: null, "suspend": null}));
        }
        fixture.reconcile().await;
        assert!(fixture.run_kind().is_some(), "{inherits}");
    }
}

#[tokio::test]
async fn a_queued_plan_is_reported_only_if_the_actions_wait_for_the_status() {
    for (manager, value, is_reported) in [
        (SYNC, json!(["a"]), true),
        (SYNC, json!("a"), false),
        (FLUX, json!(["a"]), false),
    ] {
        let fixture = tracked(json!({})).await;
        write(&fixture, manager, 10, &json!({}));
        fixture.edit(json!({"variables": [{"name": "tags", "value": value}]}));
        let action = Box::pin(reconcile(&fixture.context, "team", "app"))
            .await
            .unwrap();
        assert!(matches!(fixture.run_kind(), Some(RunKind::Plan(..))));
        // A queued run triggers no reconcile.
        assert_eq!(action == Action::requeue(Duration::ZERO), is_reported);
        fixture.reconcile().await;
        let generation = fixture.api.get(WORKSPACE).unwrap()["metadata"]["generation"].take();
        assert_eq!(generation == fixture.status().observed_generation, is_reported);
        assert_eq!(fixture.ready() == "Unknown/Planning", is_reported);
    }
}

#[tokio::test]
async fn a_variable_that_an_action_would_change_is_reported_until_it_is_rewritten() {
    for (metadata, has_warning) in [(tracked_by("infra", "app"), true), (json!({}), false)] {
        let fixture = tracked(metadata).await;
        fixture.edit(json!({"suspend": true, "variables": [{"name": "tags", "value": [{}]}]}));
        fixture.reconcile().await;
        assert_eq!(
            condition(&fixture, "ActionsUnsafe").as_deref(),
            Some("True/LossyVariables")
        );
        assert_eq!(
            fixture.status().warnings.concat().contains("\"tags\""),
            has_warning
        );

        fixture.edit(json!({"variables": [{"name": "tags", "hcl": "[{}]"}]}));
        fixture.reconcile().await;
        assert_eq!(condition(&fixture, "ActionsUnsafe"), None);
    }
}

#[tokio::test]
async fn a_deleted_workspace_warns_that_resuming_destroys_and_names_a_handover_first() {
    for (entry, first) in [(extraneous("app"), "resume"), (desired("app"), "handover")] {
        let fixture = suspended().await;
        put_application(&fixture, "infra", &[entry], &json!({}));
        fixture.delete();
        let (ready, warning) = (fixture.held().await, "resuming it starts the destroy");
        let command = format!("kubectl ashlar {first} app -n team");
        assert_eq!(ready.split('`').nth(1), Some(&*command), "{ready}");
        assert_contains(ready, warning);
        assert_contains(fixture.status().obstacles.remove(0).message, warning);
        let reasons = fixture.event_reasons();
        assert_eq!(reasons.iter().filter(|reason| *reason == "Suspended").count(), 1);
    }
}
