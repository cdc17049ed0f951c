//! The vault provider: an update while Vault is sealed, and a certificate that is due for renewal.

use anyhow::Result;
use ashlar_e2e::{condition, eventually, message};
use ashlar_testkit::{
    testbed::vault::Vault,
    tools::{self, Group},
};
use serde_json::{Value, json};

use super::vault_provider;
use crate::{
    kiln::NAME,
    workspaces::unattended::{Unattended, assert_warning, causes, ready},
};

fn start(prefix: &str, spec: Value) -> Result<(Vault, Unattended)> {
    let tools = tools::build(&[Group::Vault])?;
    let app = super::start(prefix, tools.path("ASHLAR_VAULT_MIRROR")?, spec)?;
    Ok((Vault::start(&tools)?, app))
}

fn secret(vault: &Vault, password: &str) -> String {
    let resource = format!(
        r#"
resource "vault_kv_secret_v2" "app" {{
  mount     = "secret"
  name      = "app"
  data_json = jsonencode({{ password = "{password}" }})
}}"#
    );
    vault_provider(vault) + &resource
}

#[test]
#[ignore = "needs Vault and its provider"]
fn long_a_password_that_a_sealed_vault_rejected_is_written_again() -> Result<()> {
    let (vault, app) = start("sealed-update", json!({}))?;
    let stored = || {
        let mut secret = vault.request("GET", "secret/data/app", &json!({}))?;
        anyhow::Ok(secret["data"]["data"]["password"].take())
    };
    assert_eq!(ready(&app.push(&secret(&vault, "first-password"))?), "Applied");
    app.edit(json!({"approval": {"policy": "Manual"}}))?;

    assert_eq!(
        ready(&app.push(&secret(&vault, "second-password"))?),
        "AwaitingApproval"
    );
    vault.seal()?;
    app.decide("bob", "approve")?;
    app.namespace().wait_reason(NAME, "ApplyFailed")?;
    vault.unseal()?;

    let workspace = app.reconcile()?;
    assert_eq!(
        (ready(&workspace).as_str(), stored()?),
        ("AwaitingApproval", json!("first-password"))
    );
    assert_eq!(
        causes(&workspace),
        ["update vault_kv_secret_v2.app Configuration"]
    );
    assert_warning(&workspace, "cannot read these attributes: data_json.");

    app.decide("bob", "approve")?;
    app.namespace().wait_reason(NAME, "Applied")?;
    assert_eq!(stored()?, "second-password");
    assert_eq!(ready(&app.reconcile()?), "NoChanges");
    Ok(())
}

/// Its renewal is due five seconds after it is issued.
const CERTIFICATE: &str = r#"
resource "vault_pki_secret_backend_cert" "site" {
  backend               = "pki"
  name                  = "site"
  common_name           = "site.example.test"
  ttl                   = "3600"
  auto_renew            = true
  min_seconds_remaining = 3595
}"#;

#[test]
#[ignore = "needs Vault and its provider"]
fn long_a_due_certificate_is_reported_as_a_renewal() -> Result<()> {
    let (vault, app) = start("pki", json!({"driftDetection": {"mode": "Report"}}))?;
    let authority = json!({"common_name": "root", "ttl": "24h", "key_type": "ec"});
    vault.write("sys/mounts/pki", &json!({"type": "pki"}))?;
    vault.write("pki/root/generate/internal", &authority)?;
    vault.write(
        "pki/roles/site",
        &json!({"allow_any_name": true, "key_type": "ec"}),
    )?;
    // The list includes the certificate of the authority.
    let issued = || {
        let list = vault.request("LIST", "pki/certs", &json!({}))?;
        anyhow::Ok(list["data"]["keys"].as_array().map_or(0, |keys| keys.len() - 1))
    };

    assert_eq!(
        ready(&app.push(&(vault_provider(&vault) + CERTIFICATE))?),
        "Applied"
    );
    eventually("the renewal is due", || {
        Ok(condition(&app.reconcile()?, "Drifted").as_deref() == Some("True"))
    })?;
    let workspace = app.namespace().workspace(NAME)?;
    assert_eq!(
        message(&workspace, "Drifted"),
        "A renewal is due, so the provider asks to replace vault_pki_secret_backend_cert.site."
    );
    assert_warning(
        &workspace,
        "The provider reports that a renewal is due. It waits for an approval",
    );
    assert_eq!(
        (condition(&workspace, "Ready").as_deref(), issued()?),
        (Some("True"), 1)
    );

    app.decide("bob", "approve")?;
    app.namespace().wait_reason(NAME, "Applied")?;
    assert_eq!(issued()?, 2);
    Ok(())
}
