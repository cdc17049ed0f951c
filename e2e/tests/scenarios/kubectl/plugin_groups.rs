//! The plugin begins a long plan with its groups.

use anyhow::{Context, Result};
use serde_json::{Value, json};

use crate::team::{APP, Team};

const OVERVIEW: &str = r#"Destroyed or replaced (16):
  Destroy  module.service.terraform_data.cache (8 similar, differing in id, input, output)
           at module.service["s00"].terraform_data.cache[0] and 7 more
  Replace  module.service.terraform_data.worker (8 similar, differing in id)
           at module.service["s00"].terraform_data.worker[0] and 7 more
           forced by triggers_replace; changes id
Changes (324):
  Update   module.service["s17"].terraform_data.bucket["b07"] (outlier)
           input.acl, input.release, output
           | ~ input.acl = "private" -> "public-read"
  Create   module.service.terraform_data.queue (36 similar, differing in input.name)
  Update   module.service.terraform_data.bucket (287 identical)
           input.release, output"#;

#[test]
fn the_outlier_of_a_large_plan_is_on_the_first_screen() -> Result<()> {
    let team = Team::new("groups", &[])?;
    let write = |release: &str, policy: &str| {
        let files = json!({
            "main.tf": include_str!("../large_plan/main.tf"),
            "service/main.tf": include_str!("../large_plan/service/main.tf"),
            "terraform.tfvars": format!("release = {release:?}"),
        });
        let spec = json!({"source": {"inline": {"files": files}}, "approval": {"policy": policy}});
        team.namespace.apply_workspace(APP, &spec)
    };
    write("v1", "Auto")?;
    team.wait_applied(1)?;
    write("v2", "Manual")?;
    team.namespace.wait_reason(APP, "AwaitingApproval")?;

    let text = team.user("bob").plugin("plan app")?;
    let (overview, full) = text.split_once("\n\n").context("the plan is one paragraph")?;
    assert_eq!(overview, OVERVIEW);
    assert_eq!(full.matches(" will be updated in-place\n").count(), 288);
    let json: Value = serde_json::from_str(&team.user("bob").plugin("plan app -o json")?)?;
    assert_eq!(json["resource_changes"].as_array().map(Vec::len), Some(340));
    Ok(())
}
