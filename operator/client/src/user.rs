//! Asks the API server who the user is, and what the user may do.

use anyhow::Context;
use k8s_openapi::api::{
    authentication::v1::{SelfSubjectReview, UserInfo},
    authorization::v1::{ResourceAttributes, SelfSubjectAccessReview},
};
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

/// Whether the user is authorized for a request with these attributes.
pub async fn is_allowed(client: &Client, attributes: ResourceAttributes) -> anyhow::Result<bool> {
    let mut review = SelfSubjectAccessReview::default();
    review.spec.resource_attributes = Some(attributes);
    let review = Api::all(client.clone())
        .create(&PostParams::default(), &review)
        .await
        .map_err(api_error)?;
    Ok(review.status.is_some_and(|status| status.allowed))
}
