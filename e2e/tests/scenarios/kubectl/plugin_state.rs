//! The plugin's commands that read a state and its outputs.

use anyhow::Result;
use serde_json::{Value, json};

use crate::team::{APP, Team, assert_fails};

const MODULE: &str = r#"
resource "terraform_data" "a" {}
resource "terraform_data" "b" { count = 2 }
output "host" { value = "db.test" }
output "password" {
  value     = "hunter22"
  sensitive = true
}
"#;
const FORBIDDEN: &str = "cannot get resource \"secrets\"";

#[test]
fn secrets_are_read_only_on_request_and_with_the_users_permissions() -> Result<()> {
    let team = Team::new("outputs", &[])?;
    let (namespace, viewer, owner) = (&team.namespace, team.user("viewer"), team.user("owner"));
    team.grant("owner", "viewer")?;
    namespace.kubectl(&["create", "role", "secrets", "--verb=get", "--resource=secrets"])?;
    namespace.kubectl(&[
        "create",
        "rolebinding",
        "secrets",
        "--role=secrets",
        "--user=owner",
    ])?;
    let spec = json!({
        "source": {"inline": {"files": {"main.tf": MODULE}}},
        "terraformWorkspace": "Staging_EU", "state": {"secretSuffix": "other"},
        "approval": {"policy": "Auto"}, "suspend": true,
    });
    namespace.apply_workspace(APP, &spec)?;
    assert_fails(owner.plugin("state list app"), "has no state yet");
    team.user("author").plugin("resume app")?;
    namespace.wait_reason(APP, "Applied")?;

    for user in [&viewer, &owner] {
        assert_eq!(
            user.plugin("output app")?,
            "host = \"db.test\"\npassword = <sensitive>\n"
        );
        assert_fails(user.plugin("output app password"), "pass --show-sensitive");
    }
    assert_eq!(viewer.plugin("output app host -o raw")?, "db.test");
    assert_fails(viewer.plugin("output app -o raw"), "<OUTPUT>");
    assert_eq!(
        serde_json::from_str::<Value>(&viewer.plugin("output app -o json")?)?,
        json!({"host": {"sensitive": false, "value": "db.test"}, "password": {"sensitive": true}})
    );
    assert_fails(viewer.plugin("output app --show-sensitive"), FORBIDDEN);
    assert_eq!(
        owner.plugin("output app password -o raw --show-sensitive")?,
        "hunter22"
    );

    let counted = "terraform_data.b[0]\nterraform_data.b[1]\n";
    for user in [&viewer, &owner] {
        assert_eq!(
            user.plugin("state list app")?,
            format!("terraform_data.a\n{counted}")
        );
        assert_eq!(user.plugin("state list app terraform_data.b")?, counted);
        assert_fails(user.plugin("state list app terraform_data.c"), "matches nothing");
    }
    Ok(())
}

/// The addresses of `large` do not fit into its status.
pub(crate) fn apply_searchable(team: &Team) -> Result<()> {
    let large = r#"resource "terraform_data" "c" { for_each = toset(formatlist("%01000d", range(20))) }"#;
    for (name, module) in [("small", MODULE), ("large", large)] {
        let spec =
            json!({"source": {"inline": {"files": {"main.tf": module}}}, "approval": {"policy": "Auto"}});
        team.namespace.apply_workspace(name, &spec)?;
        team.namespace.wait_reason(name, "Applied")?;
    }
    Ok(())
}

#[test]
fn a_viewer_finds_an_address_and_learns_what_was_not_searched() -> Result<()> {
    let team = Team::new("find", &[])?;
    apply_searchable(&team)?;
    let (viewer, namespace) = (team.user("viewer"), &team.namespace.name);
    let found = viewer.plugin("state find terraform_data.b[1] -A")?;
    assert_eq!(
        Vec::from_iter(found.split_whitespace().skip(3)),
        [namespace, "small", "terraform_data.b[1]"]
    );
    for (command, warning) in [
        ("find terraform_data.b", "/large omits 4 of its addresses"),
        (
            "find terraform_data.b -A",
            &format!("Only namespace {namespace} was searched"),
        ),
        ("list large", "omits 4 of its addresses"),
    ] {
        let output = viewer.output(&format!("ashlar state {command}"), "")?;
        let notes = String::from_utf8(output.stderr)?;
        assert!(
            output.status.success() && notes.contains(warning),
            "{command}: {notes}"
        );
    }
    assert_fails(viewer.plugin("state find terraform_data.d"), "may be incomplete");
    Ok(())
}
