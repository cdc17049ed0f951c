//! Applications that have the output of `kubectl ashlar onboard` together with the Workspaces that need it.

use anyhow::{Result, ensure};
use serde_json::{Value, json};

use super::support::{Application, Case, Manifest, sync_options};

fn onboard(case: &Case, flags: &str) -> Result<Vec<Manifest>> {
    let printed = case.run(&format!("kubectl ashlar onboard {} {flags}", case.namespace))?;
    let objects = serde_saphyr::from_multiple::<Value>(&printed.stdout)?;
    Ok(objects.into_iter().map(Manifest).collect())
}

fn followed_by<'a>(objects: &'a [Manifest], workspace: &'a Manifest) -> Vec<&'a Manifest> {
    objects.iter().chain([workspace]).collect()
}

/// Deploys the onboarded objects, and a Workspace whose every run needs a token of their ServiceAccount.
fn deploy<'a>(case: &'a Case, flags: &str, patch: Value) -> Result<Application<'a>> {
    let net = Manifest::workspace(case, "net").with_spec(json!({
        "serviceAccountName": "terraform",
        "credentialFiles": [{"name": "token", "serviceAccountToken": {"audience": "example.test"}}],
        "outputs": null,
    }));
    let infra = Application::deploy_with(case, patch, &followed_by(&onboard(case, flags)?, &net))?;
    case.expect_pots(&["pot-net-1"])?;
    Ok(infra)
}

fn has_account(case: &Case) -> Result<bool> {
    Ok(case
        .find(&case.collection("serviceaccounts"), "terraform")?
        .is_some())
}

pub(super) fn cascade(case: &Case) -> Result<()> {
    let infra = deploy(case, "--create-namespace", json!({}))?;
    infra.delete("")?;
    infra.wait_gone()?;
    let namespace = case.find("/api/v1/namespaces", &case.namespace)?;
    ensure!(namespace.is_none(), "the namespace remains");
    case.expect_pots(&[])
}

pub(super) fn prune(case: &Case) -> Result<()> {
    let infra = deploy(case, "", json!({}))?;
    infra.push(&[])?;
    infra.wait_ready()?;
    ensure!(!has_account(case)?, "the ServiceAccount remains");
    case.expect_pots(&[])
}

/// Argo CD prunes everything in one wave, whatever the annotations say.
pub(super) fn prune_last(case: &Case) -> Result<()> {
    let infra = deploy(case, "", sync_options("PruneLast=true"))?;
    infra.push(&[])?;
    case.wait_advice("net", "kubectl create serviceaccount")?;
    case.expect_pots(&["pot-net-1"])?;
    case.follow_advice("net", "kubectl create serviceaccount")?;
    infra.wait_ready()?;
    case.expect_pots(&[])
}

/// The removed binding and the Workspace swap their waves, so the Workspace is pruned before its successor exists.
pub(super) fn rename_that_removes_a_binding(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let infra = Application::deploy(
        case,
        &followed_by(&onboard(case, "--viewer group:auditors")?, &net),
    )?;
    let before = case.snapshot()?;

    infra.push(&followed_by(&onboard(case, "")?, &net.renamed("net2")))?;
    case.hand_over("net")?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}
