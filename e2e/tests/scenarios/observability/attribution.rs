//! What a Run records about the origin of its change, and how long its diff is retained.

use anyhow::Result;
use ashlar_e2e::{Hosts, eventually};
use serde_json::{Value, json};

use crate::team::{APP, Team, assert_fails};

pub(crate) const MODULE: &str = r#"
variable "size" { default = 0 }
variable "token" { default = "" }
resource "terraform_data" "a" {
  input = [var.size, var.token]
  lifecycle {
    postcondition {
      condition     = self.output[0] != 13
      error_message = "Unlucky."
    }
  }
}
"#;

pub(crate) fn edit(team: &Team, user: &str, spec: Value) -> Result<()> {
    let patch = json!({"metadata": {"annotations": {"ashlar.dev/author": user}}, "spec": spec});
    team.user(user).patch(patch).map(drop)
}

pub(crate) fn size(value: usize) -> Value {
    json!({"variables": [{"name": "size", "value": value}]})
}

fn inline() -> Value {
    json!({"source": {"inline": {"files": {"main.tf": MODULE}}}, "approval": {"policy": "Auto"}})
}

fn attribution(team: &Team, applies: usize) -> Result<Value> {
    Ok(team.wait_applied(applies)?["spec"]["attribution"].take())
}

#[test]
fn an_editor_is_the_author_only_of_their_own_change() -> Result<()> {
    let team = Team::new("who", &[])?;
    let (namespace, viewer) = (&team.namespace, team.user("viewer"));
    team.grant("dave", "editor")?;
    team.grant("erin", "state-admin")?;
    let set_token = |token: &str| {
        namespace.apply_all([json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "s"}, "stringData": {"token": token}})])
    };
    set_token("first-secret")?;
    let mut spec = inline();
    spec["variablesFrom"] = json!([{"kind": "Secret", "name": "s"}]);
    namespace.apply_workspace(APP, &spec)?;
    assert_eq!(attribution(&team, 1)?, Value::Null);
    for (applies, user) in [(2, "author"), (3, "dave")] {
        edit(&team, user, size(applies))?;
        assert_eq!(
            attribution(&team, applies)?,
            json!({"authors": [user], "changedInputs": ["var.size"]})
        );
    }
    let runs = viewer.plugin("runs -o wide")?;
    assert!(runs.contains(" dave ") && runs.contains(" var.size "), "{runs}");
    let released = "NAME TYPE OUTCOME CHANGES CAUSE APPROVERS DURATION AGE DIGEST";
    assert!(runs.split_whitespace().take(9).eq(released.split(' ')), "{runs}");
    let notes = String::from_utf8(team.user("bob").output("ashlar plan app", "")?.stderr)?;
    assert!(notes.contains("Author: dave\n"), "{notes}");

    edit(&team, "author", json!({"timeout": "20m"}))?;
    set_token("second-secret")?;
    assert_eq!(attribution(&team, 4)?, json!({"changedInputs": ["var.token"]}));

    team.user("erin").plugin("taint app terraform_data.a")?;
    eventually("the Operation has a Run", || {
        Ok(viewer.plugin("runs -o wide")?.contains(" erin "))
    })
}

#[test]
fn an_author_that_no_policy_verified_is_not_recorded() -> Result<()> {
    let team = Team::new("forged", &[])?;
    let namespace = &team.namespace;
    namespace.apply_workspace(APP, &inline())?;
    team.wait_applied(1)?;
    namespace.kubectl(&[
        "delete",
        "validatingadmissionpolicybinding",
        &team.chart_object("identity"),
    ])?;
    let forged = json!({"metadata": {"annotations": {"ashlar.dev/author": "bob"}}, "spec": size(1)});
    eventually("the policy has ended", || {
        Ok(team.user("author").patch(forged.clone()).is_ok())
    })?;
    assert_eq!(attribution(&team, 2)?, json!({"changedInputs": ["var.size"]}));
    Ok(())
}

#[test]
fn a_run_names_the_commit_that_changed_its_files() -> Result<()> {
    let (team, hosts) = (Team::new("commit", &[])?, Hosts::start()?);
    let namespace = &team.namespace;
    let change = |name: &str| {
        let text = format!("{MODULE}resource \"terraform_data\" \"{name}\" {{}}");
        hosts.commit("infra", &[("app/main.tf", &text)])
    };
    let fetch = |id: &str| {
        namespace.request(APP, id)?;
        namespace.wait(APP, "the commit is planned", |workspace| {
            (workspace["status"]["lastHandledReconcileAt"] == id).then_some(())
        })
    };
    let url = format!("http://{}/git/infra", hosts.address("http"));
    change("b")?;
    namespace.apply_workspace(
        APP,
        &json!({"source": {"git": {"url": format!("{url}.git")}, "path": "app"}}),
    )?;
    let first = namespace.pending(APP, "")?;
    namespace.approve(APP, &first)?;
    team.wait_applied(1)?;

    let related = change("c")?;
    fetch(&related)?;
    let unrelated = hosts.commit("infra", &[("README.md", "1")])?;
    fetch(&unrelated)?;
    namespace.approve(APP, &namespace.pending(APP, &first)?)?;
    let mut commit = json!({
        "id": related, "subject": "another state", "author": "Test", "url": format!("{url}/commit/{related}"), "changedFiles": true,
    });
    assert_eq!(attribution(&team, 2)?, json!({"commit": commit}));
    assert_eq!(team.applies()?[1]["spec"]["revision"], unrelated);

    namespace.patch(
        APP,
        &json!({"spec": {"approval": {"policy": "Auto", "approvedPlan": null}}}),
    )?;
    team.wait_applied(2)?;
    edit(&team, "author", size(1))?;
    commit["alreadyApplied"] = json!(true);
    assert_eq!(
        attribution(&team, 3)?,
        json!({"authors": ["author"], "commit": commit, "changedInputs": ["var.size"]})
    );

    change("d")?;
    let newest = hosts.commit("infra", &[("README.md", "2")])?;
    fetch(&newest)?;
    assert_eq!(attribution(&team, 4)?["authors"], Value::Null);
    let runs = team.user("viewer").plugin("runs -o wide")?;
    assert!(
        runs.ends_with(&format!("up to {newest:.12} another state (Test)\n")),
        "{runs}"
    );

    let files = json!({"extra.tf.json": r#"{"resource":{"terraform_data":{"e":{}}}}"#});
    edit(&team, "author", json!({"source": {"extraFiles": files}}))?;
    assert_eq!(attribution(&team, 5)?, json!({"authors": ["author"]}));

    // These use the first Workspace's download, and the source cache.
    for (name, reference) in [("shared", Value::Null), ("cached", json!({"branch": "main"}))] {
        let git = json!({"url": format!("{url}.git"), "ref": reference});
        namespace.apply_workspace(
            name,
            &json!({"source": {"git": git, "path": "app"}, "mode": "PlanOnly"}),
        )?;
        let commit = namespace.wait(name, "the source is fetched", |workspace| {
            workspace["status"]["source"].get("commit").cloned()
        })?;
        assert_eq!(commit["author"], "Test", "{name}");
    }
    Ok(())
}

#[test]
fn the_diffs_of_applies_outlast_other_plans() -> Result<()> {
    let team = Team::new("applied", &[])?;
    let namespace = &team.namespace;
    let (mut spec, mut digests) = (inline(), Vec::<String>::new());
    (spec["history"], spec["approval"]) = (json!({"plans": 1}), json!({"policy": "Manual"}));
    for (value, history, outcome, expected) in [
        (1, json!({}), Some("Succeeded"), &[0][..]),
        (2, json!({}), None, &[0, 1]),
        (13, json!({}), Some("Failed"), &[0, 2]),
        (3, json!({}), None, &[0, 2, 3]),
        (4, json!({"appliedPlans": 1}), None, &[2, 4]),
        (5, json!({"plans": 0}), None, &[]),
    ] {
        spec["variables"] = size(value)["variables"].take();
        if digests.is_empty() {
            namespace.apply_workspace(APP, &spec)?;
        }
        namespace.patch(
            APP,
            &json!({"spec": {"variables": spec["variables"], "history": history}}),
        )?;
        let digest = namespace.pending(APP, digests.last().map_or("", String::as_str))?;
        digests.push(digest.clone());
        let plans = namespace.kubectl(&["get", "plans", "-o=jsonpath={.items[*].spec.digest}"])?;
        let retained = (0..digests.len()).filter(|index| plans.contains(&digests[*index]));
        assert_eq!(Vec::from_iter(retained), expected, "size {value}");
        if let Some(outcome) = outcome {
            namespace.approve(APP, &digest)?;
            eventually("the apply has ended", || {
                Ok(team
                    .applies()?
                    .last()
                    .is_some_and(|run| run["status"]["outcome"] == outcome))
            })?;
        }
    }
    let excessive = json!({"spec": {"history": {"appliedPlans": 11}}});
    assert_fails(namespace.patch(APP, &excessive), "raise history.runs");
    Ok(())
}
