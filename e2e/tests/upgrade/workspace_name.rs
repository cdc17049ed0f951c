//! The state of the Terraform workspace `prod_eu`, whose Secret has a derived name, is read and updated in place.

use std::path::Path;

use anyhow::{Result, ensure};

use crate::support::{Build, installation::Installation, members, read_json, text};

pub(crate) fn check(build: &Build, fixture: &Path) -> Result<()> {
    let cluster = Installation::without_chart(build)?;
    cluster.kubectl(&["create", "--filename", &fixture.to_string_lossy()])?;
    let state = |command: &str| {
        let line = format!("{command} --workspace prod_eu --suffix app");
        cluster.state_command(&Vec::from_iter(line.split(' ')))
    };
    assert_eq!(state("list")?.trim(), "terraform_data.a");
    state("mv terraform_data.a terraform_data.b")?;
    assert_eq!(state("list")?.trim(), "terraform_data.b");

    let recorded = read_json(fixture)?;
    let secret = cluster.get("secret", text(&recorded["metadata"]["name"])?)?;
    ensure!(!secret.is_null(), "the state Secret is gone");
    assert_ne!(secret["data"], recorded["data"]);
    for (label, value) in members(&recorded["metadata"]["labels"]) {
        assert_eq!(secret["metadata"]["labels"][label], *value);
    }
    assert_eq!(
        secret["metadata"]["annotations"]["ashlar.dev/terraform-workspace"],
        "prod_eu"
    );
    Ok(())
}
