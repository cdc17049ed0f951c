//! Records the state Secret of a Terraform workspace whose name is not a DNS label.

use std::path::Path;

use anyhow::{Context, Result};
use serde_json::json;

use crate::support::{Build, directory::Directory, installation::Installation, write, write_json};

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let directory = Directory::new(build)?;
    write(
        &directory.path.join("main.tf"),
        r#"resource "terraform_data" "a" {}"#,
    )?;
    directory.run("apply -auto-approve")?;

    let cluster = Installation::without_chart(build)?;
    let state = directory.path.join("terraform.tfstate");
    cluster.state_command(&[
        "push",
        "--workspace=prod_eu",
        "--suffix=app",
        &state.to_string_lossy(),
    ])?;

    let mut secret = cluster
        .list(&["secrets", "--selector=tfstate=true"])?
        .pop()
        .context("the push created no Secret")?;
    let metadata = &secret["metadata"];
    secret["metadata"] = json!({"name": metadata["name"], "labels": metadata["labels"], "annotations": metadata["annotations"]});
    write_json(&output.join("secret.json"), &secret)
}
