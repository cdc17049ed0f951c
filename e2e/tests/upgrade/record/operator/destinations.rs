//! Records pending plans whose providers take a host and a password from data sources, or a host from a Secret.

use std::path::Path;

use anyhow::Result;
use serde_json::json;

use super::{KINDS, create_secret, create_workspace, jobs, manual, release_again};
use crate::{
    cluster::inline,
    objects,
    support::{
        Build,
        infrastructure::{FILES, Infrastructure},
        installation::Installation,
        interface::crd,
        write,
    },
};

/// No resource uses the proxy. The key is never created before the upgrade, so the fixture contains none.
const MODULE: &str = r#"
variable "release" { default = "first" }
variable "queues" { default = { mail = { ttl = null } } }
data "local_file" "host" { filename = "DIRECTORY/host" }
data "local_file" "password" { filename = "DIRECTORY/password" }
provider "tls" {
  proxy {
    url      = "http://${data.local_file.host.content}"
    username = "terraform"
    password = data.local_file.password.content
  }
}
resource "terraform_data" "queue" { for_each = var.queues }
resource "tls_private_key" "release" {
  count     = var.release == "first" ? 0 : 1
  algorithm = "ED25519"
}
"#;

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let infrastructure = Infrastructure::new(build)?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&Infrastructure::chart_values())?;
    let operator = cluster.start_operator()?;
    create_secret(&cluster, "database", "host=first.invalid")?;

    let names = ["rotated", "moved", "secret", "job-to-plan"];
    for name in names {
        let directory = format!("{FILES}/{name}");
        write(&Path::new(&directory).join("host"), "first.invalid")?;
        write(&Path::new(&directory).join("password"), "test-only")?;
        let mut spec = json!({"source": inline(&MODULE.replace("DIRECTORY", &directory))});
        if name == "secret" {
            spec["env"] = json!([{"name": "PGHOST", "valueFrom": {"secretKeyRef": {"name": "database", "key": "host"}}}]);
        }
        create_workspace(&cluster, name, spec)?;
    }
    for name in names {
        release_again(&cluster, name, manual())?;
        cluster.pending_digest(name)?;
    }

    let variables = json!([{"name": "release", "value": "third"}]);
    cluster.patch(
        "job-to-plan",
        &json!({"spec": {"execution": {"mode": "Job"}, "variables": variables}}),
    )?;
    jobs::wait_until_created(&cluster, &["job-to-plan"])?;
    drop(operator);
    infrastructure.save(output)?;
    objects::save(&cluster, &objects::list(&cluster, KINDS)?, output)
}
