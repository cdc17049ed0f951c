//! Asks the API server who the user is.

use anyhow::Context;
use k8s_openapi::api::authentication::v1::{SelfSubjectReview, UserInfo};
use kube::{Api, Client, api::PostParams};

use crate::error::api_error;

/// The name and groups with which admission policies see the user.
pub async fn current_user(client: &Client) -> anyhow::Result<UserInfo> {
    let review: SelfSubjectReview = Api::all(client.clone())
        .create(&PostParams::default(), &SelfSubjectReview::default())
        .await
        .map_err(api_error)
        .context("Failed to determine your username (check `kubectl auth whoami`)")?;
    Ok(review
        .status
        .and_then(|status| status.user_info)
        .unwrap_or_default())
}
