//! One password from the random provider, which a PostgreSQL role and a secret in Vault share.

use anyhow::{Context, Result};
use ashlar_testkit::{
    testbed::{postgres::Postgres, vault::Vault},
    tools::{self, Group},
};
use serde_json::json;

use super::{postgres_provider, start, vault_provider};
use crate::workspaces::unattended::{assert_warning, holds, ready};

const LOGIN: &str = r#"
ephemeral "random_password" "app" {
  length  = 24
  special = false
}
resource "postgresql_role" "app" {
  name                = "app"
  login               = true
  password_wo         = ephemeral.random_password.app.result
  password_wo_version = VERSION
}
resource "vault_kv_secret_v2" "app" {
  mount                = "secret"
  name                 = "app"
  data_json_wo         = jsonencode({ password = ephemeral.random_password.app.result })
  data_json_wo_version = VERSION
}"#;

#[test]
#[ignore = "needs Vault, PostgreSQL and their providers"]
fn long_a_retry_does_not_store_a_password_that_the_role_rejects() -> Result<()> {
    let tools = tools::build(&[Group::Vault])?;
    let (vault, postgres) = (Vault::start(&tools)?, Postgres::start(&tools)?);
    let app = start("split-login", tools.path("ASHLAR_VAULT_MIRROR")?, json!({}))?;
    let module = vault_provider(&vault) + &postgres_provider(&postgres)? + LOGIN;
    let read_secret = || vault.request("GET", "secret/data/app", &json!({}));
    let sign_in = || {
        let secret = read_secret()?;
        let password = secret["data"]["data"]["password"]
            .as_str()
            .context("the secret has no password")?;
        postgres.query_as("app", password, "SELECT current_user")
    };

    vault.seal()?;
    assert_eq!(ready(&app.push(&module.replace("VERSION", "1"))?), "ApplyFailed");
    assert_eq!(postgres.query("SELECT 'app'::regrole")?, ["app"]);
    vault.unseal()?;

    let workspace = app.reconcile()?;
    assert_eq!(
        ready(&workspace),
        "AwaitingApproval",
        "the stored login: {:?}",
        sign_in()
    );
    assert_eq!(
        holds(&workspace),
        ["GeneratedValueSplit: create vault_kv_secret_v2.app"]
    );
    assert_warning(&workspace, "but not to postgresql_role.app.password_wo");
    assert!(read_secret().is_err());

    assert_eq!(ready(&app.push(&module.replace("VERSION", "2"))?), "Applied");
    assert_eq!(sign_in()?, ["app"]);
    Ok(())
}
