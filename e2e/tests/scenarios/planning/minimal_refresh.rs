//! `spec.plan.minimalRefresh`: which objects a plan reads, and when it reads all of them.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, condition, reason};
use serde_json::{Value, json};

use crate::{
    gate::late_approval::LOGIN,
    kiln::{self, NAME},
    providers::warm::processes,
    team::Team,
    workspaces::unattended::{Unattended, pots},
};

const MODULE: &str = r#"
variable "glaze" { default = "blue" }
variable "region" { default = "north" }
variable "revision" { default = 0 }
provider "kiln" { region = var.region }
resource "kiln_pot" "base" {
  name  = "base"
  glaze = "blue"
}
resource "kiln_pot" "edited" {
  name  = "edited"
  glaze = "${var.glaze} on ${kiln_pot.base.id}"
}
resource "kiln_pot" "other" {
  name  = "other"
  glaze = "blue"
}
"#;

fn create(namespace: &Namespace, module: &str) -> Result<Value> {
    let spec =
        json!({"plan": {"minimalRefresh": true}, "interval": "1h", "driftDetection": {"mode": "Report"}});
    namespace.apply(&kiln::workspace(namespace, module, spec))?;
    apply(namespace)
}

/// Applies the pending plan, and returns the status.
fn apply(namespace: &Namespace) -> Result<Value> {
    let digest = namespace.pending(NAME, "")?;
    namespace.approve(NAME, &digest)?;
    namespace.wait(NAME, "the plan is applied", |workspace| {
        let status = &workspace["status"];
        (status["lastAppliedPlan"] == digest).then(|| status.clone())
    })
}

/// Sets one variable and resets the others. Returns the status with the resulting plan.
fn edit(namespace: &Namespace, name: &str, value: &str) -> Result<Value> {
    let before = namespace.workspace(NAME)?["status"]["plan"]["basis"]["inputs"].take();
    namespace.patch(
        NAME,
        &json!({"spec": {"variables": [{"name": name, "value": value}]}}),
    )?;
    namespace.wait(NAME, "the edit is planned", |workspace| {
        let status = &workspace["status"];
        (status["plan"]["basis"]["inputs"] != before).then(|| status.clone())
    })
}

/// Makes the periodic check due, and returns the Workspace after it.
fn check(namespace: &Namespace) -> Result<Value> {
    const PAST: &str = "2000-01-01T00:00:00Z";
    let path = format!(
        "/apis/ashlar.dev/v1alpha1/namespaces/{}/workspaces/{NAME}/status",
        namespace.name
    );
    namespace
        .api()
        .patch(&path, &json!({"status": {"nextRunAt": PAST}}))?;
    namespace.wait(NAME, "the check has ended", |workspace| {
        (workspace["status"]["nextRunAt"] != PAST).then(|| workspace.clone())
    })
}

fn reads(namespace: &Namespace) -> Result<[usize; 3]> {
    let count = |name| namespace.world.count("finish", "read", name);
    Ok([count("base")?, count("edited")?, count("other")?])
}

fn drift(namespace: &Namespace, id: &str) -> Result<()> {
    let mut pot = namespace.world.pot(id)?;
    pot["attributes"]["glaze"] = json!("red");
    namespace.world.put_pot(id, &pot)
}

fn is_minimal(status: &Value) -> bool {
    status["plan"]["minimalRefresh"] == true
}

// Guards: guarantee a-minimal-plan-hides-nothing
#[test]
fn an_edit_reads_what_it_uses_and_the_check_reads_the_rest() -> Result<()> {
    let namespace = &Namespace::new(&Bench::open()?, "minimal")?;
    let _operator = Operator::start(namespace, &[])?;
    let first = create(namespace, MODULE)?;
    for spec in [
        json!({"plan": {"refresh": false}}),
        json!({"driftDetection": {"mode": "Disabled"}}),
    ] {
        let result = namespace.patch(NAME, &json!({"spec": spec}));
        assert!(result.is_err_and(|error| format!("{error:#}").contains("minimalRefresh")));
    }
    drift(namespace, "pot-other-1")?;
    assert!(is_minimal(&edit(namespace, "glaze", "green")?));
    assert_eq!(apply(namespace)?["nextRunAt"], first["nextRunAt"]);
    assert_eq!(reads(namespace)?, [1, 1, 0]);
    assert_eq!(processes(namespace)?, 3, "the first plan and each approved apply");
    assert_eq!(condition(&check(namespace)?, "Drifted").as_deref(), Some("True"));

    // The plan that supersedes the correction still has the drift.
    let status = edit(namespace, "glaze", "white")?;
    assert!(!is_minimal(&status));
    assert_eq!(
        status["plan"]["drift"]["resources"][0]["address"],
        "kiln_pot.other"
    );
    Ok(())
}

// Guards: guarantee a-minimal-plan-hides-nothing
#[test]
fn drift_a_missing_object_new_provider_inputs_and_errors_cause_a_full_refresh() -> Result<()> {
    let namespace = &Namespace::new(&Bench::open()?, "minimal-fallback")?;
    let _operator = Operator::start(namespace, &[])?;
    let guarded = r#"
resource "kiln_pot" "external" {
  name  = "external"
  glaze = "blue"
  lifecycle { ignore_changes = [glaze] }
}
output "guarded" {
  value = 1
  precondition {
    condition     = var.revision != "strict" || kiln_pot.external.glaze == "red"
    error_message = "The pot is not red."
  }
}"#;
    create(namespace, &format!("{MODULE}{guarded}"))?;
    let expect_full = |name, value| -> Result<Value> {
        let before = reads(namespace)?[2];
        let status = edit(namespace, name, value)?;
        assert!(!is_minimal(&status) && status["failures"].is_null(), "{status:#}");
        assert_eq!(reads(namespace)?[2], before + 1);
        Ok(status)
    };
    expect_full("region", "south")?;
    expect_full("region", "north")?;
    assert!(is_minimal(&edit(namespace, "revision", "1")?));
    drift(namespace, "pot-external-1")?;
    expect_full("revision", "strict")?;

    drift(namespace, "pot-base-1")?;
    assert_eq!(expect_full("glaze", "green")?["plan"]["drift"]["count"], 1);
    apply(namespace)?;
    namespace.world.break_pot("pot-edited-1")?;
    assert_eq!(expect_full("glaze", "white")?["plan"]["summary"]["creates"], 1);
    apply(namespace)?;
    assert!(is_minimal(&edit(namespace, "glaze", "black")?));
    Ok(())
}

#[test]
fn a_minimal_plan_keeps_its_digest_and_its_rejection() -> Result<()> {
    let team = Team::new("minimal-review", &[])?;
    let (namespace, bob) = (&team.namespace, team.user("bob"));
    let first = create(namespace, MODULE)?;
    assert!(is_minimal(&edit(namespace, "glaze", "green")?));
    let digest = namespace.pending(NAME, "")?;
    let review = bob.plugin(&format!("plan {NAME}"))?;
    let time = first["lastFullRefreshAt"].as_str().unwrap_or_default();
    assert!(
        review.contains(&format!("The last full check was at {time}.")),
        "{review}"
    );

    assert_eq!(check(namespace)?["status"]["plan"]["digest"], digest);
    namespace.request(NAME, "again")?;
    let status = namespace.wait(NAME, "the request is handled", |workspace| {
        let status = &workspace["status"];
        (status["lastHandledReconcileAt"] == "again").then(|| status.clone())
    })?;
    assert!(
        !is_minimal(&status) && status["plan"]["digest"] == digest,
        "{status:#}"
    );
    assert_eq!(reads(namespace)?, [3, 3, 2]);

    bob.plugin(&format!("reject {NAME} --digest {digest} --yes"))?;
    namespace.wait_reason(NAME, "ApprovalRejected")?;
    let status = edit(namespace, "glaze", "blue")?;
    assert!(is_minimal(&status) && status["holds"].is_array(), "{status:#}");
    let checked = check(namespace)?;
    assert!(checked["status"]["holds"].is_null(), "{checked:#}");
    assert_eq!(reason(&checked, "Ready").as_deref(), Some("NoChanges"));
    Ok(())
}

#[test]
fn a_full_refresh_starts_a_new_process_unless_checks_are_frequent() -> Result<()> {
    let namespace = &Namespace::new(&Bench::open()?, "minimal-renewal")?;
    let _operator = Operator::start(namespace, &[])?;
    create(namespace, MODULE)?;
    let before = processes(namespace)?;
    drift(namespace, "pot-base-1")?;
    assert!(!is_minimal(&edit(namespace, "glaze", "green")?));
    assert_eq!(processes(namespace)?, before + 1, "after a minimal attempt");
    assert!(!is_minimal(&edit(namespace, "glaze", "white")?));
    assert_eq!(
        processes(namespace)?,
        before + 2,
        "without an attempt, because the drift is known"
    );
    namespace.patch(NAME, &json!({"spec": {"interval": "2m"}}))?;
    assert!(!is_minimal(&edit(namespace, "glaze", "black")?));
    assert_eq!(processes(namespace)?, before + 2, "with frequent checks");
    Ok(())
}

const SIBLINGS: &str = r#"
variable "glaze" { default = "blue" }
resource "kiln_pot" "base" {
  for_each = toset(["used", "sibling"])
  name     = each.key
}
resource "kiln_pot" "edited" {
  name  = "edited"
  glaze = "${var.glaze} on ${kiln_pot.base["used"].id}"
}
resource "kiln_pot" "other" {
  name  = "other"
  glaze = "blue"
}
"#;

/// What matters is whether the object changed after it was last read, with or without the option.
#[test]
fn an_unreported_change_replaces_a_minimal_plan_only_if_it_replaces_a_full_one() -> Result<()> {
    let namespace = &Namespace::new(&Bench::open()?, "minimal-unreported")?;
    let _operator = Operator::start(namespace, &[])?;
    create(namespace, SIBLINGS)?;
    let ignore = json!([{"address": "kiln_pot.other", "attributes": ["glaze"]}]);
    // `finish` is computed, and nothing refers to it.
    for (id, attribute, is_kept) in [
        ("pot-other-1", "finish", true),
        ("pot-sibling-1", "finish", true),
        ("pot-other-1", "glaze", false),
    ] {
        for has_option in [true, false] {
            let case = format!("{id}-{attribute}-{has_option}");
            let spec = json!({"plan": {"minimalRefresh": has_option}, "driftDetection": {"ignore": ignore}});
            namespace.patch(NAME, &json!({"spec": spec}))?;
            check(namespace)?;
            let planned = edit(namespace, "glaze", &case)?;
            assert_eq!(is_minimal(&planned), has_option, "{case}");
            let mut pot = namespace.world.pot(id)?;
            pot["attributes"][attribute] = json!(case);
            namespace.world.put_pot(id, &pot)?;
            let checked = check(namespace)?;
            assert_ne!(condition(&checked, "Drifted").as_deref(), Some("True"), "{case}");
            let digest = &checked["status"]["plan"]["digest"];
            assert_eq!(*digest == planned["plan"]["digest"], is_kept, "{case}");
            apply(namespace)?;
        }
    }
    Ok(())
}

const ARCHIVE: &str = r#"
resource "archive_file" "code" {
  type        = "zip"
  source_dir  = "${path.module}/code"
  output_path = "${path.module}/code.zip"
}
resource "kiln_pot" "function" {
  name  = "function"
  glaze = archive_file.code.output_sha
}
"#;

// Guards: guarantee a-minimal-plan-hides-nothing
#[test]
fn a_commit_to_the_files_of_an_archive_is_deployed() -> Result<()> {
    let app = Unattended::start("archive", &pots("a"), json!({"plan": {"minimalRefresh": true}}))?;
    let deploy = |code: &str| {
        let module = format!("{}{}{ARCHIVE}", kiln::PROVIDERS, pots("a"));
        let commit = app
            .hosts
            .commit("pots", &[("main.tf", &module), ("code/main.py", code)])?;
        let request = json!({"metadata": {"annotations": {"ashlar.dev/check-source": code}}});
        app.namespace().patch(NAME, &request)?;
        let workspace = app.settled(|status| {
            status["source"]["revision"]
                .as_str()
                .is_some_and(|revision| revision.ends_with(&commit))
        })?;
        assert!(
            !workspace["status"]["plan"]["warnings"]
                .to_string()
                .contains("check the account")
        );
        app.attribute("pot-function-1", "glaze")
    };

    assert_ne!(deploy("first")?, deploy("second")?);
    Ok(())
}

#[test]
fn a_stack_with_a_rotating_token_stops_trying_a_minimal_plan() -> Result<()> {
    let namespace = &Namespace::new(&Bench::open()?, "rotating")?;
    let _operator = Operator::start(namespace, &[])?;
    create(
        namespace,
        &MODULE.replace("provider \"kiln\" { region = var.region }", LOGIN),
    )?;

    let mut reads_of_edits = Vec::new();
    for glaze in ["green", "red", "white"] {
        let before = reads(namespace)?[1];
        assert!(!is_minimal(&edit(namespace, "glaze", glaze)?));
        reads_of_edits.push(reads(namespace)?[1] - before);
        apply(namespace)?;
    }
    assert_eq!(reads_of_edits, [2, 2, 1]);
    Ok(())
}
