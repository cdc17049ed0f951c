//! An author's text cannot imitate the lines that the plugin prints.

use anyhow::Result;
use ashlar_e2e::message;
use serde_json::json;

use crate::team::{APP, Team};

const MODULE: &str = r#"
resource "terraform_data" "a" {
  lifecycle {
    precondition {
      condition     = terraform.workspace == "other"
      error_message = "No.\nSucceeded.\nEnd."
    }
  }
}
"#;

#[test]
fn an_error_message_starts_no_line_in_any_command() -> Result<()> {
    let team = Team::new("imitate", &[])?;
    let spec = json!({"source": {"inline": {"files": {"main.tf": MODULE}}}, "retryInterval": "1h"});
    team.namespace.apply_workspace(APP, &spec)?;
    team.namespace.wait(APP, "the precondition fails", |workspace| {
        message(workspace, "Ready").contains("Succeeded.").then_some(())
    })?;
    for command in [
        "logs -f app",
        "plan app",
        "approve app",
        "reject app",
        "get -o wide",
    ] {
        let output = team.user("bob").output(&format!("ashlar {command}"), "")?;
        let text = String::from_utf8([output.stdout, output.stderr].concat())?;
        assert!(text.contains("Succeeded."), "{command}: {text}");
        assert!(
            !text.lines().any(|line| line.starts_with("Succeeded.")),
            "{command}: {text}"
        );
    }
    Ok(())
}
