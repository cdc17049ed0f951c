//! The review shows everything that an apply will do, and what will delay it.

use anyhow::Result;
use serde_json::{Value, json};

use crate::{
    kiln::NAME,
    workspaces::unattended::{Unattended, pots, ready},
};

fn review(app: &Unattended) -> Result<String> {
    app.team.user("bob").plugin(&format!("plan {NAME}"))
}

fn assert_lines(text: &str, expected: &[&str]) {
    for line in expected {
        assert!(
            text.lines().any(|found| found.contains(line)),
            "no {line:?} in:\n{text}"
        );
    }
}

fn revision(workspace: &Value) -> String {
    workspace["status"]["source"]["revision"]
        .as_str()
        .unwrap_or_default()
        .to_owned()
}

#[test]
fn a_review_begins_with_revisions_inputs_and_delays() -> Result<()> {
    let module = |region: &str| {
        format!(
            "variable \"size\" {{ default = 1 }}\nvariable \"url\" {{ default = \"db://app:token-of-url@{region}\" }}\nprovider \"kiln\" {{\n  region = \"{region}\"\n  token = \"token-of-{region}\"\n}}\n"
        )
    };
    let app = Unattended::start("review", &(module("north") + &pots("a")), json!({}))?;
    let applied =
        app.edit(json!({"approval": {"policy": "Manual"}, "variables": [{"name": "size", "value": 2}]}))?;
    let pending = app.push(&(module("south") + &pots("a b")))?;
    app.team.set_policy(json!({"freeze": true}))?;
    app.settled(|status| status["delays"].is_array())?;

    let text = review(&app)?;
    let start = format!(
        "Revision: {}\nLast applied revision: {}\nCause: InputsChanged\n",
        revision(&pending),
        revision(&applied)
    );
    assert!(text.starts_with(&start), "{text}");
    let expected = [
        "~ var.size = 1 -> 2",
        "region = \"north\" -> \"south\"",
        "token = (sensitive value) -> (sensitive value)",
        "db://app:(sensitive value)@south",
        "has frozen applies",
    ];
    assert_lines(&text, &expected);
    assert!(!text.contains("token-of") && !text.contains("KILN_DIR"), "{text}");
    let name = pending["status"]["plan"]["diff"]["name"]
        .as_str()
        .unwrap_or_default();
    let object = app.namespace().get("plans.ashlar.dev", name)?.unwrap_or_default();
    assert!(
        object["spec"]["text"]
            .as_str()
            .unwrap_or_default()
            .starts_with(&start)
    );

    let digest = pending["status"]["plan"]["digest"].as_str().unwrap_or_default();
    for comment in ["first", "second"] {
        app.team
            .user("bob")
            .plugin(&format!("approve {NAME} --digest {digest} --yes -m {comment}"))?;
    }
    let column = || app.namespace().kubectl(&["get", "workspace", NAME]);
    assert!(column()?.contains("+1 ~0 -0"));
    app.team.set_policy(json!({}))?;
    let status = app.namespace().wait_reason(NAME, "Applied")?["status"].take();
    assert_lines(
        &status["approval"]["approvers"][0]["comment"].to_string(),
        &["first", "second"],
    );
    assert_eq!(status["plan"]["summary"]["text"], "+1 ~0 -0");
    assert!(!column()?.contains("+1"));
    Ok(())
}

#[test]
fn a_review_lists_the_provisioners_that_will_run() -> Result<()> {
    let resource = |name: &str| {
        format!(
            r#"locals {{
  greetings = {{ a = "echo hello {name} ${{sensitive(local.word)}}" }}
  word      = "hidden"
}}
resource "terraform_data" "{name}" {{
  for_each = {{ for key in ["a"] : key => local.greetings[key] }}
  provisioner "local-exec" {{ command = each.value }}
  provisioner "local-exec" {{
    when    = destroy
    command = "echo goodbye {name}"
  }}
}}
"#
        )
    };
    let app = Unattended::start_with(
        "provision",
        &["allowLocalExec=true"],
        &pots("a"),
        json!({"approval": {"policy": "Manual"}}),
    )?;
    assert_eq!(
        ready(&app.push(&(pots("a") + &resource("x")))?),
        "AwaitingApproval"
    );
    let text = review(&app)?;
    assert_lines(
        &text,
        &[
            "runs after creating:",
            "| command = each.value",
            "| for_each = { for key in",
            "| local.greetings = { a = \"echo hello x ${(sensitive value)}\" }",
        ],
    );
    assert!(!text.contains("goodbye") && !text.contains("hidden"), "{text}");

    let quiet = pots("a") + "resource \"terraform_data\" \"x\" { for_each = { a = 1 } }\n";
    app.push(&quiet)?;
    app.decide("bob", "approve")?;
    app.namespace().wait_reason(NAME, "Applied")?;
    app.push(&(pots("a") + &resource("x")))?;
    app.edit(json!({"mode": "Destroy"}))?;
    let text = review(&app)?;
    assert_lines(
        &text,
        &["runs before destroying:", "| command = \"echo goodbye x\""],
    );
    assert!(!text.contains("hello"), "{text}");
    Ok(())
}

#[test]
fn rules_see_the_values_of_a_state_edit() -> Result<()> {
    let app = Unattended::start("editing", &pots("a"), json!({"suspend": true}))?;
    let rule = |expression: &str| json!({"rules": [{"name": "glaze", "effect": "Deny", "changes": {"types": ["kiln_pot"]}, "expression": expression}]});
    app.team
        .set_policy(rule("change.after != null && change.after.glaze == 'gold'"))?;
    app.operate("state mv", "kiln_pot.a kiln_pot.b")?;
    for (expression, message) in [
        ("change.after.glaze == 'red'", "denied"),
        ("change.after.token == ''", "masked"),
    ] {
        app.team.set_policy(rule(expression))?;
        crate::team::assert_fails(app.operate("state mv", "kiln_pot.b kiln_pot.c"), message);
    }
    Ok(())
}
