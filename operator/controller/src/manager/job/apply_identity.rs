//! What the Pod of an apply verifies before it uses the account of `spec.applyIdentity`.
//!
//! The Jobs of unapproved plans can write this Pod's Secret, so the Pod compares it with the pin in its own spec.

use std::{env, fs, os::unix::ffi::OsStringExt};

use anyhow::{Context as _, bail, ensure};
use ashlar_controller_model::{
    reporting::message::api_error,
    run::{
        job::STORAGE_ACCOUNT,
        pin::{Pin, PodSettings},
    },
};
use k8s_openapi::api::core::v1::Secret;
use kube::{
    Api, Client,
    api::{ObjectMeta, PostParams},
};

use super::mailbox::Mailbox;

/// The end of the name of the chart's admission policy for Jobs.
const POLICY_SUFFIX: &str = "-job-tokens";
const CHANGED: &str = "the Job's Secret was changed after the operator created it, so the apply did not start; \
                       find out who can write the namespace's Secrets";

/// Verifies the container's environment and files. Call this before using any of them: a kubeconfig, for example, can
/// name a program to run, or a token file to send to its server.
pub(super) fn verify_settings(pin: &str) -> anyhow::Result<Pin> {
    let pin: Pin = serde_json::from_str(pin).context("--job-pin is invalid")?;

    let mut settings = PodSettings::default();
    for name in &pin.variables {
        let value = env::var_os(name).unwrap_or_default();
        settings.variables.insert(name.clone(), value.into_vec());
    }
    for path in &pin.files {
        let content = fs::read(path).with_context(|| format!("failed to read {path}"))?;
        settings.files.insert(path.clone(), content);
    }

    ensure!(pin.matches_settings(&settings), CHANGED);
    Ok(pin)
}

/// Verifies the run's request, and that other Jobs cannot obtain a token of this Pod's account.
pub(super) async fn verify_request(pin: &Pin, mailbox: &Mailbox) -> anyhow::Result<()> {
    ensure!(pin.matches_request(&mailbox.secret), CHANGED);
    verify_admission(&mailbox.client).await
}

/// Kubernetes fills one type of Secret with a token of the account that it names. The storage account must not be able to
/// create one.
async fn verify_admission(client: &Client) -> anyhow::Result<()> {
    let rejection = match dry_run(client, "kubernetes.io/service-account-token").await {
        Err(kube::Error::Api(status)) if (400..500).contains(&status.code) && status.code != 429 => status,
        Err(error) => bail!(
            "failed to test the admission policy for Jobs: {}",
            api_error(&error)
        ),
        Ok(_) => bail!(
            "spec.applyIdentity needs the admission policy that denies Jobs the token Secrets of ServiceAccounts; \
             upgrade the chart with clusterResources set to true"
        ),
    };

    // Another policy could reject any such Secret, for example for its lack of labels.
    if !rejection.message.contains(POLICY_SUFFIX)
        && let Err(error) = dry_run(client, "Opaque").await
    {
        bail!(
            "failed to test the admission policy for Jobs: {}",
            api_error(&error)
        );
    }
    Ok(())
}

async fn dry_run(client: &Client, secret_type: &str) -> kube::Result<Secret> {
    let annotation = (
        "kubernetes.io/service-account.name".to_owned(),
        STORAGE_ACCOUNT.to_owned(),
    );
    let secret = Secret {
        metadata: ObjectMeta {
            generate_name: Some(format!("{STORAGE_ACCOUNT}-")),
            annotations: Some([annotation].into()),
            ..ObjectMeta::default()
        },
        type_: Some(secret_type.to_owned()),
        ..Secret::default()
    };
    let params = PostParams {
        dry_run: true,
        ..PostParams::default()
    };
    Api::default_namespaced(client.clone())
        .create(&params, &secret)
        .await
}
