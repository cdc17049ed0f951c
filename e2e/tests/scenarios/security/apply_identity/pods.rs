//! What the Job of a plan could do with its storage token, if its provider escaped the sandbox.

use anyhow::{Context, Result};
use ashlar_e2e::eventually;
use base64::{
    Engine,
    engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD},
};
use serde_json::{Value, json};

use super::{Site, WRITER};
use crate::{
    team::{APP, assert_fails},
    workspaces::unattended::pot,
};

/// No Job's container starts while the Secret `start` is missing.
const WAIT_FOR_SECRET: &str = "jobs.extraVolumes[0].name=start,jobs.extraVolumes[0].secret.secretName=start";

/// The subjects of the tokens in a Secret.
fn subjects(secret: &Value) -> Vec<String> {
    let mut found = Vec::new();
    for value in secret["data"]
        .as_object()
        .into_iter()
        .flat_map(|data| data.values())
    {
        let bytes = STANDARD
            .decode(value.as_str().unwrap_or_default())
            .unwrap_or_default();
        for part in String::from_utf8_lossy(&bytes).split('.') {
            let claims = URL_SAFE_NO_PAD.decode(part).unwrap_or_default();
            let claims: Value = serde_json::from_slice(&claims).unwrap_or_default();
            found.extend(
                claims["sub"]
                    .as_str()
                    .and_then(|subject| subject.rsplit(':').next())
                    .map(str::to_owned),
            );
        }
    }
    found
}

// Guards: guarantee write-credentials-reach-only-an-approved-apply, admission job-tokens/type
#[test]
fn a_plan_during_another_apply_finds_no_token_and_cannot_create_one() -> Result<()> {
    let Some(site) = Site::start("apply-tokens", &[])? else {
        return Ok(());
    };
    let namespace = &site.namespace;
    namespace.world.block("create", "a")?;
    site.write(APP, &pot("a", ""), json!({}))?;
    let digest = site.pending("")?;
    site.approve(&digest)?;
    namespace.world.wait_blocked("create", "a")?;

    let privileged = site.privileged_calls()?.len();
    site.write("other", &pot("b", ""), json!({}))?;
    namespace.pending("other", "")?;
    assert_eq!(site.privileged_calls()?.len(), privileged);

    let mut stored = Vec::from_iter(namespace.list("secret")?.iter().flat_map(subjects));
    stored.sort();
    stored.dedup();
    assert_eq!(stored, ["ashlar-job", "terraform"]);

    let storage_account = format!("system:serviceaccount:{}:ashlar-job", namespace.name);
    let token = json!({
        "metadata": {"name": "token", "annotations": {"kubernetes.io/service-account.name": WRITER}},
        "type": "kubernetes.io/service-account-token",
    });
    let path = format!("/api/v1/namespaces/{}/secrets", namespace.name);
    let created = namespace
        .api()
        .impersonate(&storage_account, &[])
        .post(&path, &token);
    assert_fails(created, "must not write the token Secret");

    namespace.world.release()?;
    site.wait_applied(&digest)?;

    // No apply has the identity while that policy is missing.
    let binding = format!("ashlar-{}-job-tokens", namespace.name);
    namespace.kubectl(&["delete", "validatingadmissionpolicybinding", &binding])?;
    eventually("the policy is no longer enforced", || {
        let dry_run = format!("{path}?dryRun=All");
        Ok(namespace
            .api()
            .impersonate(&storage_account, &[])
            .post(&dry_run, &token)
            .is_ok())
    })?;
    site.write(APP, &pot("c", ""), json!({}))?;
    site.approve(&site.pending(&digest)?)?;
    site.wait_message(APP, "needs the admission policy")?;
    assert_eq!(site.changes()?.len(), 1);
    Ok(())
}

// Guards: guarantee write-credentials-reach-only-an-approved-apply
#[test]
fn the_pod_of_an_apply_rejects_a_changed_secret() -> Result<()> {
    let Some(site) = Site::start("apply-pin", &[WAIT_FOR_SECRET])? else {
        return Ok(());
    };
    let namespace = &site.namespace;
    let secrets = format!("/api/v1/namespaces/{}/secrets", namespace.name);
    let start = || {
        namespace.api().post(
            &secrets,
            &json!({"metadata": {"name": "start"}, "stringData": {"value": "1"}}),
        )
    };

    start()?;
    site.write(APP, &pot("a", ""), json!({"retryInterval": "1h"}))?;
    let digest = site.pending("")?;

    // The kubelet copies the first entry, and the Pod reads the second. Both would still work with one more byte.
    for (index, entry) in ["kubeconfig", "request"].into_iter().enumerate() {
        namespace.api().delete(&format!("{secrets}/start"))?;
        match index {
            0 => site.approve(&digest)?,
            _ => namespace.request(APP, entry)?,
        }

        let owner = std::cell::RefCell::default();
        eventually("the Job of the apply exists", || {
            let mut jobs = namespace.list("job")?.into_iter();
            let apply = jobs.find(|job| {
                job["spec"]["template"]["spec"]["serviceAccountName"] == WRITER
                    && job["status"]["failed"].is_null()
            });
            let name = apply.map(|mut job| job["metadata"]["ownerReferences"][0]["name"].take());
            owner.replace(name.unwrap_or_default());
            Ok(owner
                .borrow()
                .as_str()
                .is_some_and(|name| namespace.get("secret", name).is_ok_and(|found| found.is_some())))
        })?;
        let path = format!("{secrets}/{}", owner.take().as_str().unwrap_or_default());
        let secret = namespace.api().get(&path)?;
        let mut content = STANDARD.decode(secret["data"][entry].as_str().context("the entry is missing")?)?;
        content.push(b'\n');
        namespace
            .api()
            .patch(&path, &json!({"data": {entry: STANDARD.encode(content)}}))?;

        start()?;
        namespace.wait(APP, "the apply has failed", |workspace| {
            let status = &workspace["status"];
            let is_rejected = status["lastFailure"]["message"]
                .as_str()?
                .contains("Secret was changed");
            (is_rejected && status["failures"] == index + 1).then_some(())
        })?;
        assert!(site.privileged_calls()?.is_empty());
    }

    namespace.request(APP, "last")?;
    site.wait_applied(&digest)
}
