//! The evidence in Applications and in the Workspace's metadata.

use super::*;

const NEW: &str = "namespaces/argocd/applications/new";

/// The Application `infra` has removed the Workspace.
async fn removed() -> Fixture {
    let fixture = tracked(tracked_by("infra", "app")).await;
    put_application(&fixture, "infra", &[extraneous("app")], &json!({}));
    fixture
}

fn cascade() -> Value {
    let finalizers = ["resources-finalizer.argocd.argoproj.io"];
    json!({"metadata": {"deletionTimestamp": TERMINATING, "finalizers": finalizers}})
}

// Guards: guarantee no-object-is-orphaned-or-duplicated
#[tokio::test]
async fn the_own_application_distinguishes_a_removal_from_a_rename() {
    let with = |mut entry: Value, field: &str, value: Value| {
        entry[field] = value;
        vec![extraneous("app"), entry]
    };
    let unknown = json!({"status": {"sync": {"status": "Unknown"}}});
    let external = json!({"spec": {"destination": {"server": "https://127.0.0.1:6443"}}});
    let missing = "has not yet created Workspace \"app2\"";
    for (entries, patch, expected) in [
        (vec![extraneous("app")], json!({}), DESTROYS),
        (vec![desired("app")], cascade(), DESTROYS),
        (vec![desired("app")], json!({}), "\"argocd/infra\" still desires"),
        (vec![desired("app")], external, "\"argocd/infra\" still desires"),
        (vec![extraneous("app")], unknown, "cannot compare"),
        (vec![extraneous("app"), desired("app2")], json!({}), missing),
        (with(desired("app2"), "status", Value::Null), json!({}), missing),
        (with(desired("app2"), "hook", json!(true)), json!({}), DESTROYS),
        (
            with(desired("app2"), "namespace", json!("other")),
            json!({}),
            DESTROYS,
        ),
        (
            with(desired("app2"), "group", json!("app.terraform.io")),
            json!({}),
            DESTROYS,
        ),
    ] {
        let fixture = removed().await;
        put_application(&fixture, "infra", &entries, &patch);
        assert_contains(prune(&fixture).await, expected);
        assert_eq!(is_still_desired(&fixture), expected != DESTROYS, "{entries:?}");
    }
}

#[tokio::test]
async fn another_application_counts_only_for_this_cluster_and_tenant() {
    let tenant = json!({"spec": {"project": "other", "destination": {"namespace": "other"}}});
    let spoke = json!({"spec": {"destination": {"server": "https://spoke.test"}}});
    let sparse = json!({"spec": null, "status": {"controllerNamespace": null, "sync": null}});
    for (name, patch, expected) in [
        ("app", &tenant, "\"argocd/new\" still desires"),
        ("app", &sparse, "\"argocd/new\" still desires"),
        ("app", &spoke, DESTROYS),
        ("app", &cascade(), DESTROYS),
        ("app2", &json!({}), "\"argocd/new\" has not yet created"),
        ("app2", &tenant, DESTROYS),
    ] {
        let fixture = removed().await;
        put_application(&fixture, "new", &[desired(name)], patch);
        assert_contains(prune(&fixture).await, expected);
    }
}

#[tokio::test]
async fn a_missing_workspace_ends_the_wait_when_it_appears() {
    for (suffix, expected) in [
        ("app", RunKind::Finalize),
        ("other", RunKind::Apply(PlanKind::Destroy)),
    ] {
        let fixture = removed().await;
        put_application(
            &fixture,
            "infra",
            &[extraneous("app"), desired("app2")],
            &json!({}),
        );
        assert_contains(prune(&fixture).await, "False/AwaitingApproval");
        let obstacle = fixture.status().obstacles.remove(0);
        assert_eq!(obstacle.reason, "StillDesired");
        assert_eq!(obstacle.commands[0], "kubectl ashlar handover app -n team");
        put_workspace(&fixture, "app2", suffix);
        fixture.reconcile().await;
        assert_eq!(fixture.run_kind(), Some(expected));
    }
}

#[tokio::test]
async fn manual_names_the_evidence_and_an_approval_of_the_destroy_overrides_it() {
    let fixture = removed().await;
    put_application(&fixture, "infra", &[desired("app")], &json!({}));
    fixture.edit(json!({"approval": {"policy": "Manual"}}));
    assert_contains(prune(&fixture).await, "kubectl ashlar handover app -n team");
    fixture.approve(DESTROY).await;
    assert_eq!(fixture.run_kind(), Some(RunKind::Apply(PlanKind::Destroy)));
    assert!(fixture.lock().await);
}

#[tokio::test]
async fn evidence_is_ignored_before_the_deadline_and_without_safeguards() {
    // A deletion in the future is recent however slow the test is.
    for (seconds, safeguards, expected) in [(-3600, "Enabled", "/Progressing"), (60, "Disabled", DESTROYS)] {
        let fixture = removed().await;
        put_application(&fixture, "infra", &[desired("app")], &json!({}));
        fixture.edit(json!({"approval": {"safeguards": safeguards}}));
        assert_contains(prune_since(&fixture, seconds).await, expected);
        assert!(!is_still_desired(&fixture));
    }
}

#[tokio::test]
async fn the_confirmation_reuses_only_a_long_list_and_never_the_own_application() {
    for (count, name, is_confirmed) in [(0, "new", false), (600, "new", true), (600, "infra", false)] {
        let fixture = removed().await;
        for index in 0..count {
            let metadata = json!({"name": format!("other-{index}"), "namespace": "argocd"});
            let key = format!("namespaces/argocd/applications/other-{index}");
            fixture.api.put(&key, json!({"metadata": metadata}));
        }
        assert_eq!(prune(&fixture).await, DESTROYS);
        put_application(&fixture, name, &[desired("app")], &json!({}));
        assert_eq!(fixture.lock().await, is_confirmed, "{count} {name}");
    }
}

#[tokio::test]
async fn the_confirmation_sees_a_handover_or_a_claim_during_its_list() {
    let handover = json!({"annotations": {"ashlar.dev/handover": "uid"}});
    for metadata in [handover, written_by("argocd-controller")] {
        let fixture = removed().await;
        assert_eq!(prune(&fixture).await, DESTROYS);
        let patch = json!({"metadata": metadata});
        fixture
            .api
            .before_next("applications", move |api| api.patch(WORKSPACE, &patch));
        assert!(!fixture.lock().await, "{metadata}");
    }
}

#[tokio::test]
async fn a_failed_application_counts_if_it_deploys_the_same_source_to_the_namespace() {
    let failed = json!({"status": {"sync": {"status": "Unknown", "revision": null}}});
    let sources = json!([{"repoURL": "https://git.test/all.git", "targetRevision": "main"}]);
    let waits = "\"argocd/new\" cannot compare";
    let since = |kind: &str, seconds, entries: &[Value]| {
        let condition = json!({"type": kind, "lastTransitionTime": seconds_ago(seconds)});
        json!({"status": {"conditions": [condition], "resources": entries}})
    };
    for (patch, expected) in [
        (json!({}), waits),
        (since("ComparisonError", 700, &[]), DESTROYS),
        (since("ComparisonError", 300, &[]), waits),
        (since("ComparisonError", 700, &[extraneous("db")]), waits),
        (since("SyncError", 700, &[]), waits),
        (json!({"spec": {"source": {"targetRevision": "HEAD"}}}), waits),
        (json!({"spec": {"source": {"targetRevision": null}}}), waits),
        (
            json!({"spec": {"source": {"repoURL": "https://git.test/other", "targetRevision": "HEAD"}}}),
            DESTROYS,
        ),
        (json!({"spec": {"source": null, "sources": sources}}), waits),
        (
            json!({"spec": {"source": {"repoURL": "git@Git.test:All"}}}),
            waits,
        ),
        (json!({"spec": {"source": {"targetRevision": "v1"}}}), DESTROYS),
        (json!({"spec": {"destination": {"namespace": "other"}}}), DESTROYS),
        (json!({"status": null}), DESTROYS),
    ] {
        let fixture = removed().await;
        put_application(&fixture, "new", &[], &failed);
        fixture.api.patch(NEW, &patch);
        assert_contains(prune(&fixture).await, expected);
        put_application(&fixture, "new", &[], &json!({}));
        assert_eq!(outcome(&fixture).await, DESTROYS);
    }
}

#[tokio::test]
async fn a_cascade_waits_a_while_for_an_application_that_has_not_compared_since() {
    let waits = "until Application \"argocd/new\" has seen";
    for (seconds, patch, expected) in [
        (60, json!({}), waits),
        (60, json!({"status": null}), waits),
        (700, json!({"status": null}), DESTROYS),
        (60, json!({"status": {"reconciledAt": seconds_ago(0)}}), DESTROYS),
        (
            60,
            json!({"spec": {"source": {"targetRevision": "v1"}}}),
            DESTROYS,
        ),
        (
            60,
            json!({"spec": {"destination": {"namespace": "other"}}}),
            DESTROYS,
        ),
    ] {
        let (fixture, mut deleted) = (removed().await, cascade());
        deleted["metadata"]["deletionTimestamp"] = seconds_ago(seconds);
        put_application(&fixture, "infra", &[desired("app")], &deleted);
        put_application(&fixture, "new", &[], &patch);
        assert_contains(prune_since(&fixture, seconds).await, expected);
        assert!(!is_still_desired(&fixture));
    }
}

#[tokio::test]
async fn an_application_with_the_same_name_and_a_forged_status_hides_no_evidence() {
    let forged = json!({"status": {"controllerNamespace": "acme", "reconciledAt": seconds_ago(-3600)}});
    let unknown = json!({"status": {"sync": {"status": "Unknown"}}});
    for (patch, metadata, expected) in [
        (unknown, json!({}), "\"argocd/infra\" cannot compare"),
        (json!({}), written_by("argocd-controller"), "after its deletion"),
        (json!({}), json!({}), DESTROYS),
    ] {
        let fixture = removed().await;
        fixture.api.patch(APPLICATION, &patch);
        put_application(&fixture, "new", &[extraneous("app")], &forged);
        // Its namespace is listed first.
        fixture.move_object(NEW, "namespaces/acme/applications/infra");
        patch_metadata(&fixture, metadata);
        assert_contains(prune(&fixture).await, expected);
    }
}

#[tokio::test]
async fn a_failed_request_delays_the_destroy_but_a_missing_kind_or_permission_does_not() {
    for code in [403, 404] {
        let fixture = removed().await;
        fixture.api.fail("applications", code);
        assert_eq!(prune(&fixture).await, DESTROYS);
    }
    let fixture = removed().await;
    fixture.api.fail("applications", 500);
    assert_contains(prune(&fixture).await, "False/Unreadable");
    fixture.api.allow_all();
    assert_eq!(outcome(&fixture).await, DESTROYS);
}

#[tokio::test]
async fn a_claim_counts_until_its_application_withdraws_it() {
    for patch in [json!({"status": {"reconciledAt": seconds_ago(-3600)}}), cascade()] {
        let fixture = removed().await;
        patch_metadata(&fixture, written_by("argocd-controller"));
        assert_contains(prune(&fixture).await, "after its deletion");
        fixture.api.patch(APPLICATION, &patch);
        assert_eq!(outcome(&fixture).await, DESTROYS);
    }
}

#[tokio::test]
async fn a_new_tracker_is_a_claim_even_if_applications_are_unreadable() {
    let fixture = removed().await;
    fixture.api.deny("applications");
    patch_metadata(&fixture, tracked_by("new", "app"));
    assert_contains(prune(&fixture).await, "after its deletion");
}

#[tokio::test]
async fn a_waiting_sibling_counts_and_only_a_readable_application_ends_its_evidence() {
    let fixture = removed().await;
    put_workspace(&fixture, "net", "net");
    put_workspace(&fixture, "net2", "net");
    fixture.api.patch(
        "workspaces/net",
        &json!({"metadata": {"deletionTimestamp": TERMINATING}}),
    );
    assert_contains(prune(&fixture).await, "\"net2\" of the same Application");

    fixture.api.deny("applications");
    fixture.api.remove("workspaces/net");
    let fixture = Fixture::start_operator(fixture.api);
    assert_contains(outcome(&fixture).await, "nothing shows that this has changed");
    fixture.api.allow_all();
    assert_eq!(outcome(&fixture).await, DESTROYS);
}

#[tokio::test]
async fn a_destroy_waits_a_while_for_an_application_that_has_not_seen_the_revision() {
    let behind = json!({"status": {"sync": {"revision": "a"}, "reconciledAt": seconds_ago(1000)}});
    for (seconds, patch, expected) in [
        (60, json!({}), "Unknown/Progressing"),
        (700, json!({}), DESTROYS),
        (60, json!({"status": {"sync": {"revision": "b"}}}), DESTROYS),
        (60, json!({"status": {"reconciledAt": null}}), DESTROYS),
        (
            60,
            json!({"spec": {"source": {"targetRevision": "v1"}}}),
            DESTROYS,
        ),
        (
            60,
            json!({"spec": {"destination": {"namespace": "other"}}}),
            DESTROYS,
        ),
    ] {
        let fixture = removed().await;
        put_application(&fixture, "new", &[], &behind);
        fixture.api.patch(NEW, &patch);
        assert_contains(prune_since(&fixture, seconds).await, expected);
    }
}

#[tokio::test]
async fn an_exposed_workspace_has_a_warning_while_its_application_is_unreadable() {
    let dismissal = json!({"ashlar.dev/dismissed-warnings": "Other, ApplicationUnreadable"});
    for patch in [
        None,
        Some(json!({"spec": {"deletionProtection": true}})),
        Some(json!({"spec": {"deletionPolicy": "Retain"}})),
        Some(json!({"spec": {"approval": {"policy": "Manual"}}})),
        Some(json!({"metadata": {"annotations": dismissal}})),
    ] {
        let fixture = tracked(tracked_by("infra", "app")).await;
        let warning = fixture.status().warnings.concat();
        assert!(
            warning.contains("spec.deletionProtection") && warning.ends_with("to ApplicationUnreadable."),
            "{warning}"
        );
        match &patch {
            Some(patch) => fixture.api.patch(WORKSPACE, patch),
            None => put_application(&fixture, "infra", &[desired("app")], &json!({})),
        }
        // The running operator remembers for a minute that the Application is unreadable.
        let fixture = Fixture::start_operator(fixture.api);
        fixture.reconcile().await;
        assert!(fixture.status().warnings.is_empty(), "{patch:?}");
    }
    let fixture = tracked(json!({"labels": {"app.kubernetes.io/instance": "web"}})).await;
    assert!(fixture.status().warnings.is_empty());
    sync(&fixture);
    fixture.reconcile().await;
    assert_contains(fixture.status().warnings.concat(), "spec.deletionProtection");
}

#[tokio::test]
async fn a_terminating_namespace_has_the_same_delay_and_evidence() {
    for (seconds, entry, expected) in [
        (60, extraneous("app"), DESTROYS),
        (-3600, extraneous("app"), "/Progressing"),
        (
            60,
            desired("app"),
            "adopt the state with `kubectl ashlar state adopt`",
        ),
        (60, desired("app2"), "has not yet created Workspace \"app2\""),
        (60, desired("gone"), DESTROYS),
        (60, desired("former"), "has not yet created Workspace \"former\""),
        (60, extraneous("app2"), DESTROYS),
    ] {
        let mut fixture = removed().await;
        put_application(&fixture, "new", &[entry], &json!({}));
        delete_namespace(&mut fixture);
        assert_contains(prune_since(&fixture, seconds).await, expected);
    }
}

#[tokio::test]
async fn evidence_outlasts_the_deletion_of_the_namespace_and_of_a_successor_in_it() {
    let mut fixture = removed().await;
    put_application(&fixture, "new", &[desired("app2")], &json!({}));
    assert_contains(prune(&fixture).await, "has not yet created");
    put_workspace(&fixture, "app2", "app");
    delete_namespace(&mut fixture);
    fixture.reconcile().await;
    assert!(is_still_desired(&fixture));
    assert!(!fixture.starts_apply().await);
}

#[tokio::test]
async fn a_digest_or_a_handover_ends_the_wait_in_a_terminating_namespace() {
    for expected in [RunKind::Apply(PlanKind::Destroy), RunKind::Finalize] {
        let mut fixture = removed().await;
        put_application(&fixture, "new", &[desired("app")], &json!({}));
        delete_namespace(&mut fixture);
        let ready = prune(&fixture).await;
        assert!(!ready.contains("kubectl ashlar approve"), "{ready}");
        assert_contains(ready, "spec.approval.approvedPlan");
        match expected {
            RunKind::Finalize => hand_over(&fixture, "uid"),
            _ => fixture.edit(json!({"approval": {"approvedPlan": DESTROY}})),
        }
        fixture.reconcile().await;
        assert_eq!(fixture.run_kind(), Some(expected));
    }
}

/// The patch for an Application that has hydrated the revision `dry` to `branch`, and has just compared the result.
fn hydrated(branch: &str, dry: &str) -> Value {
    let commit = format!("{branch}-{dry}");
    let hydrator = json!({
        "drySource": {"repoURL": "https://git.test/all.git", "targetRevision": "HEAD"},
        "syncSource": {"targetBranch": branch},
    });
    json!({
        "spec": {"source": null, "sourceHydrator": hydrator},
        "status": {
            "reconciledAt": seconds_ago(0), "sync": {"revision": commit},
            "sourceHydrator": {"lastSuccessfulOperation": {"drySHA": dry, "hydratedSHA": commit}},
        },
    })
}

// Guards: guarantee no-object-is-orphaned-or-duplicated
#[tokio::test]
async fn a_destroy_waits_until_another_application_has_hydrated_and_compared_the_revision() {
    let (waits, fails) = (
        "until Application \"argocd/new\" has seen",
        "\"argocd/new\" cannot compare",
    );
    let status = |status: Value| json!({"status": status});
    let phase = |phase: &str| status(json!({"sourceHydrator": {"currentOperation": {"phase": phase}}}));
    let unrelated = json!({"spec": {"sourceHydrator": {"drySource": {"repoURL": "https://git.test/other"}}}});
    for (dry, patch, expected) in [
        ("a", json!({}), waits),
        ("a", phase("Failed"), fails),
        ("a", unrelated, DESTROYS),
        ("b", phase("Hydrating"), waits),
        ("b", status(json!({"sync": {"revision": "new-a"}})), waits),
        ("b", status(json!({"sync": {"status": "Unknown"}})), fails),
        ("b", status(json!({"reconciledAt": seconds_ago(100)})), DESTROYS),
    ] {
        // The Application that pruned the Workspace has a hydrator too, or reads the dry source itself.
        for own in [hydrated("old", "b"), json!({})] {
            let fixture = removed().await;
            fixture.api.patch(APPLICATION, &own);
            put_application(&fixture, "new", &[], &hydrated("new", dry));
            fixture.api.patch(NEW, &patch);
            assert_contains(prune(&fixture).await, expected);
        }
    }
}

#[tokio::test]
async fn a_failed_hydration_of_the_own_application_needs_approval() {
    let fixture = removed().await;
    let mut own = hydrated("old", "b");
    own["status"]["sourceHydrator"]["currentOperation"] = json!({"phase": "Failed"});
    fixture.api.patch(APPLICATION, &own);
    assert_contains(prune(&fixture).await, "cannot compare");
}

#[tokio::test]
async fn a_cascade_waits_for_an_application_that_has_not_hydrated_since() {
    for (seconds, expected) in [(100, "until Application \"argocd/new\" has seen"), (10, DESTROYS)] {
        let fixture = removed().await;
        let mut deleted = cascade();
        deleted["metadata"]["deletionTimestamp"] = seconds_ago(60);
        fixture.api.patch(APPLICATION, &deleted);
        let mut new = hydrated("new", "b");
        new["status"]["sourceHydrator"]["currentOperation"] = json!({"startedAt": seconds_ago(seconds)});
        put_application(&fixture, "new", &[], &new);
        assert_contains(prune(&fixture).await, expected);
    }
}
