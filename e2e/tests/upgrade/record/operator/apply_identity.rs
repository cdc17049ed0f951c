//! Workspaces with an apply identity: a pending plan, and one that the apply identity has contradicted.

use std::path::Path;

use anyhow::Result;
use serde_json::{Value, json};

use super::{
    create_secret,
    production::{QUICK_MODULE, create_as_author, list, onboard},
};
use crate::{
    objects,
    support::{
        Build,
        installation::Installation,
        interface::crd,
        production::{self, CONTRADICTED, PENDING},
        user::REVIEWER,
    },
};

/// The provider's argument depends on the identity.
const DEPENDENT_MODULE: &str = r#"
data "external" "site" {
  program = ["sh", "-c", "echo \"{\\\"name\\\": \\\"$SITE\\\"}\""]
}
provider "tls" {
  proxy { url = "http://${data.external.site.result.name}.test" }
}
resource "tls_private_key" "a" { algorithm = "ED25519" }
"#;

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    production::install_chart(&cluster, &build.chart().join("values-production.yaml"))?;
    onboard(
        &cluster,
        "--secret inherited --apply-account terraform-apply --apply-secret write-key",
    )?;
    create_secret(&cluster, "inherited", "value=north")?;
    create_secret(&cluster, "write-key", "value=test-only")?;
    let operator = cluster.start_operator()?;
    let _runner = cluster.start_job_runner()?;

    let own = [
        json!({"name": "SITE", "value": "south"}),
        from_secret("ACCESS_KEY", "write-key"),
    ];
    let settings = json!({
        "env": [from_secret("SITE", "inherited")],
        "applyIdentity": {"serviceAccountName": "terraform-apply", "env": own},
    });
    create_as_author(&cluster, PENDING, QUICK_MODULE, &settings)?;
    create_as_author(&cluster, CONTRADICTED, DEPENDENT_MODULE, &settings)?;
    cluster.pending_digest(PENDING)?;

    let digest = cluster.pending_digest(CONTRADICTED)?;
    cluster.user(REVIEWER).approve(CONTRADICTED, &digest)?;
    cluster.wait(
        CONTRADICTED,
        "the identities disagree",
        production::is_contradicted,
    )?;
    drop(operator);

    // The remaining Job only waits for further plans.
    cluster.kubectl(&["delete", "jobs,pods", "--all", "--wait=false"])?;
    let mut recorded = list(&cluster)?;
    let is_of_job = |object: &Value| {
        let name = object["metadata"]["name"].as_str().unwrap_or_default();
        matches!(object["kind"].as_str(), Some("Job" | "Pod")) || name.starts_with("ashlar-job-")
    };
    recorded.retain(|object| !is_of_job(object));
    objects::save(&cluster, &recorded, output)
}

fn from_secret(variable: &str, secret: &str) -> Value {
    json!({"name": variable, "valueFrom": {"secretKeyRef": {"name": secret, "key": "value"}}})
}
