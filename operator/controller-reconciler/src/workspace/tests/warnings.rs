//! Mistakes that block nothing yet.

use super::*;

fn count_events(fixture: &Fixture) -> usize {
    let reasons = fixture.event_reasons();
    reasons.iter().filter(|reason| *reason == "SpecWarning").count()
}

#[tokio::test]
async fn an_up_to_date_workspace_stays_ready_and_reports_each_mistake_once() {
    let window = |schedule: &str, zone: &str| json!([{"name": "w", "kind": "Allow", "schedule": schedule, "duration": "8h", "timeZone": zone}]);
    let auto_when = |expression: &str| json!({"approval": {"policy": "AutoWhen", "autoWhen": [expression]}});
    for (spec, expected) in [
        (
            json!({"outputs": {"include": [{"name": "endpiont"}]}}),
            "endpiont",
        ),
        (json!({"dependsOn": [{"name": "netwrok"}]}), "team/netwrok"),
        (
            json!({"applyWindows": window("0 9 * * MON-FIR", "UTC")}),
            "MON-FIR",
        ),
        (
            json!({"applyWindows": window("0 9 * * *", "Europe/Berln")}),
            "Berln",
        ),
        (auto_when("plan.delets == 0"), "autoWhen[0]: plan has no field"),
        (
            auto_when("plan.deletes == '0'"),
            "autoWhen[0]: plan.deletes is a number",
        ),
        (
            json!({"moduleCredentials": [{"host": "git.example", "secretRef": {"name": "db"}}]}),
            "git.example",
        ),
    ] {
        let fixture = Fixture::applied().await;
        assert!(fixture.status().warnings.is_empty());
        fixture.edit(spec);
        fixture.reconcile().await;
        fixture.edit(json!({"timeout": "2h"}));
        fixture.reconcile().await;
        assert_contains(fixture.status().warnings.concat(), expected);
        assert_eq!((&*fixture.ready(), count_events(&fixture)), ("True/Applied", 1));
    }
}

#[tokio::test]
async fn a_warning_ends_with_its_cause() {
    let fixture = Fixture::applied().await;
    fixture.edit(json!({"dependsOn": [{"name": "network"}]}));
    fixture.reconcile().await;
    assert_eq!(fixture.status().warnings.len(), 1);
    let metadata = json!({"name": "network", "namespace": "team"});
    fixture.api.put(
        "workspaces/network",
        json!({"metadata": metadata, "spec": {"source": {}}}),
    );
    fixture.reconcile().await;
    assert!(fixture.status().warnings.is_empty());
}

#[tokio::test]
async fn an_output_that_the_pending_plan_adds_is_no_mistake() {
    let fixture = Fixture::applied().await;
    let include = json!([{"name": "endpoint"}, {"name": "endpiont"}]);
    fixture.edit(json!({"outputs": {"include": include}}));
    fixture.reconcile().await;
    assert_eq!(fixture.status().warnings.len(), 2);

    fixture.edit(json!({"source": {"inline": {"files": {"main.tf": "# An edit."}}}}));
    fixture.reconcile().await;
    fixture
        .finish_plan_with("sha256:bb", Standing::Pending, "output endpoint")
        .await;
    let warnings = fixture.status().warnings;
    assert!(
        warnings.len() == 1 && warnings[0].contains("endpiont"),
        "{warnings:?}"
    );
    assert_eq!(count_events(&fixture), 1);
}

#[tokio::test]
async fn a_plan_counts_once_for_each_rule_that_it_matches() {
    let fixture = Fixture::pending().await;
    let rule =
        |name: &str, expression: &str| json!({"name": name, "effect": "Warn", "expression": expression});
    let mut rules = vec![rule("yes", "true"), rule("no", "false"), rule("broken", "(")];
    fixture.set_policy(json!({"rules": rules}));
    fixture.recheck().await;
    rules.push(rule("later", "true"));
    fixture.set_policy(json!({"rules": rules}));
    fixture.recheck().await;
    assert_eq!(
        json!(fixture.context.validation.take_matches()),
        json!({"p": {"yes": 1, "later": 1}})
    );
}

#[tokio::test]
async fn a_requirement_that_editors_can_remove_is_reported() {
    let fixture = Fixture::applied().await;
    fixture.edit(json!({"approval": {"require": {"count": 2}}}));
    fixture.reconcile().await;
    assert_contains(fixture.status().warnings.concat(), "require can be bypassed");
    fixture.set_policy(json!({"rules": [{"name": "all", "effect": "RequireApproval"}]}));
    fixture.reconcile().await;
    assert!(fixture.status().warnings.is_empty());
}
