//! Pull requests that change only the top of a diamond of Workspaces, which are previewed with planned outputs.

use anyhow::{Context, Result};
use ashlar_testkit::git_hosts::StatusState;
use serde_json::{Value, json};

use super::{Fixture, approve, digest, entry, merge, start, state_versions};
use crate::{
    pull_requests::{
        dependents::{CANARY, TOP, check_canaries, create_all, propose_top, reads, top},
        stand_ins::text,
    },
    team::assert_fails,
};

/// In dependency order, which is not the alphabetical one.
const NAMES: [&str; 4] = [TOP, "left", "right", "bottom"];

// Guards: guarantee secrets-stay-secret
#[test]
fn one_approval_applies_a_diamond_with_known_outputs() -> Result<()> {
    let fixture = start_diamond("gitea-diamond")?;
    let states = state_versions(&fixture)?;
    let (number, head) = propose_top(&fixture.host, "glaze", &top("green", "red"))?;
    // The first success must already cover the dependents.
    let status = fixture.wait_request(number, "the previews end", |status| {
        status["result"] == "Succeeded" || status["result"] == "Failed"
    })?;
    let mut previews = Vec::new();
    for name in NAMES {
        let plan = &entry(&status, name)["plan"];
        assert_eq!(plan["summary"], "+0 ~1 -0", "{name}: {status:#}");
        previews.push(diff(&fixture, plan)?);
    }
    let description = fixture.wait_status(&head, StatusState::Success)?.description;
    assert!(!description.contains("not covered"), "{description}");
    fixture.wait_comment(number, &["green-left-bottom"])?;
    check_canaries(&fixture, number, &head)?;

    approve(&fixture.user("bob", "approver")?, number)?;
    assert_eq!(state_versions(&fixture)?, states);
    merge(&fixture.host, number)?;
    for (name, preview) in NAMES.into_iter().zip(previews) {
        let workspace = fixture.wait_applied(name, digest(&status, name)?)?;
        assert_eq!(diff(&fixture, &workspace["status"]["plan"])?, preview, "{name}");
        fixture.wait_comment(number, &[&format!("| `{name}` | Applied | The previewed plan")])?;
    }
    let world = &fixture.namespace.world;
    let log = world.log()?;
    let updates = log.iter().filter(|line| line.op == "update");
    // Each call has a line for its start, and one for its end. The two sides may overlap.
    let order = Vec::from_iter(updates.map(|line| line.key.replace("left", "side").replace("right", "side")));
    assert_eq!(order.join(" "), "top top side side side side bottom bottom");
    assert_eq!(
        world.pot("pot-right-1")?["attributes"]["tags"]["password"],
        "CANARY-GREEN"
    );
    check_canaries(&fixture, number, &head)
}

#[test]
fn replacements_from_an_unknown_output_are_shown_and_need_their_own_approvals() -> Result<()> {
    let fixture = start_diamond("gitea-unknown")?;
    let (namespace, bob) = (&fixture.namespace, fixture.user("bob", "approver")?);
    let (number, head) = propose_top(&fixture.host, "clay", &top("green", "white"))?;
    let status = fixture.wait_result(number, &head, "Succeeded")?;
    for name in &NAMES[1..] {
        assert_eq!(
            entry(&status, name)["destructions"],
            json!(["kiln_pot.main"]),
            "{status:#}"
        );
        let plan = bob.plugin(&format!("plan {name} --pull-request {number}"))?;
        assert!(
            plan.contains("forces replacement") && !plan.contains(CANARY),
            "{plan}"
        );
        let command = format!("ashlar approve {name} --pull-request {number}");
        assert_fails(bob.kubectl(&command, "yes\n"), "provisional");
    }
    fixture.wait_comment(number, &["Provisional", "green-left-bottom"])?;
    fixture.wait_status(&head, StatusState::Success)?;
    check_canaries(&fixture, number, &head)?;

    approve(&bob, number)?;
    let approvals = fixture.list("planapprovals")?;
    assert_eq!(approvals.len(), 1, "{approvals:#?}");
    let mut spec = approvals[0]["spec"].clone();
    (spec["workspace"], spec["digest"]) = (json!("left"), json!(digest(&status, "left")?));
    assert_fails(bob.create_approval(spec), "spec.digest");

    merge(&fixture.host, number)?;
    fixture.wait_applied(TOP, digest(&status, TOP)?)?;
    for name in &NAMES[1..] {
        fixture.wait_comment(number, &[&format!("| `{name}` | **Needs approval** |")])?;
        assert_eq!(namespace.world.count("start", "delete", name)?, 0);
        fixture.apply_pending(name)?;
    }
    assert_eq!(
        namespace.world.pot("pot-bottom-2")?["attributes"]["clay"],
        "pot-right-2"
    );
    fixture.wait_comment(number, &["merged and applied"]).map(drop)
}

/// `left` reads a structured output. `right` reads a sensitive one, and one that copies a Secret.
fn start_diamond(prefix: &str) -> Result<Fixture> {
    let fixture = start(prefix, json!({"comment": "Diff"}))?;
    fixture.create_secret("inputs", json!({"token": format!("{CANARY}-IN-A-SECRET")}))?;
    let token = json!({"name": "token", "valueFrom": {"secretKeyRef": {"name": "inputs", "key": "token"}}});
    let workspaces = [
        (TOP, json!({"variables": [token]})),
        ("left", reads(&[(TOP, "id"), (TOP, "glaze"), (TOP, "shape")])),
        ("right", reads(&[(TOP, "id"), (TOP, "password"), (TOP, "copy")])),
        ("bottom", reads(&[("left", "glaze"), ("right", "id")])),
    ];
    create_all(&fixture, &workspaces)?;
    Ok(fixture)
}

/// The text of a preview's or a Workspace's plan, without the header that names its revision and cause.
fn diff(fixture: &Fixture, plan: &Value) -> Result<String> {
    let object = fixture.namespace.get("plan", text(&plan["diff"]["name"]))?;
    let object = object.with_context(|| format!("no Plan exists for {plan:#}"))?;
    let parts = text(&object["spec"]["text"]).split_once("This plan uses");
    Ok(parts.context("the Plan has no changes")?.1.to_owned())
}
