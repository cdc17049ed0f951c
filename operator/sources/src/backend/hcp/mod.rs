//! Reads a workspace and its current state from HCP Terraform or Terraform Enterprise.
//!
//! Behavior reference: HCP Terraform's API documentation of workspaces and state versions.

mod api;
mod listing;
mod locate;

use serde_json::Value;

pub use self::locate::HcpState;
use self::{api::Api, locate::is_name};
use super::{
    BackendClient,
    lock::{BackendLock, printable},
};
use crate::error::{FetchError, Result};

/// A workspace, as the API described it when it was opened.
pub struct HcpWorkspace<'a> {
    api: Api<'a>,
    state: &'a HcpState,
    name: &'a str,
    /// The workspace's object in the API's response.
    resource: Value,
    max_state_bytes: usize,
}

impl BackendClient {
    /// Looks up a workspace. A missing workspace is an error, and not an empty state, because the API also reports a
    /// workspace as missing if the token cannot read it.
    pub async fn open_hcp<'a>(&'a self, state: &'a HcpState) -> Result<HcpWorkspace<'a>> {
        let api = Api::connect(&self.http, state, self.deadline()).await?;
        let Some(name) = &state.name else {
            return Err(FetchError::invalid(format!(
                "No workspace is selected. Name one in spec.terraformWorkspace, or in the workspace argument of \
                 terraform_remote_state.{}",
                listing::suggestions(&api, state).await
            )));
        };

        let path = format!("organizations/{}/workspaces/{name}", state.organization);
        let Some(document) = api.document(&path).await? else {
            return Err(FetchError::absent(format!(
                "The workspace {}/{name} does not exist, or the token cannot read it. Check both names, and the team's \
                 access.{}",
                state.organization,
                listing::suggestions(&api, state).await
            )));
        };
        Ok(HcpWorkspace {
            api,
            state,
            name,
            resource: document["data"].clone(),
            max_state_bytes: self.max_state_bytes(),
        })
    }
}

impl HcpWorkspace<'_> {
    /// The full name.
    pub fn name(&self) -> &str {
        self.name
    }

    /// Whether the service or its agents execute the runs, instead of the user's machine.
    pub fn executes_remotely(&self) -> bool {
        matches!(
            self.resource["attributes"]["execution-mode"].as_str(),
            Some("remote" | "agent")
        )
    }

    /// Fails if the workspace lacks the tags or the project that the configuration's `cloud` block selects.
    pub async fn check_tags(&self) -> Result<()> {
        listing::check_tags(&self.api, self.state, self.name).await
    }

    /// The run, user or team that holds the lock.
    pub fn lock(&self) -> Result<Option<BackendLock>> {
        let is_locked = self.resource["attributes"]["locked"].as_bool();
        let is_locked = is_locked.ok_or_else(|| self.api.invalid_response())?;
        if !is_locked {
            return Ok(None);
        }

        let holder = &self.resource["relationships"]["locked-by"]["data"]["id"];
        Ok(Some(BackendLock {
            id: format!("{}/{}", self.state.organization, self.name),
            who: printable(holder.as_str().unwrap_or_default()),
            ..BackendLock::default()
        }))
    }

    /// Downloads the current state. Returns `None` only if the token could read a state, and the workspace has none.
    pub async fn read(&self) -> Result<Option<Vec<u8>>> {
        let id = self.resource["id"].as_str().filter(|id| is_name(id));
        let id = id.ok_or_else(|| self.api.invalid_response())?;
        let version = self
            .api
            .document(&format!("workspaces/{id}/current-state-version"))
            .await?;

        let can_read_states = self.resource["attributes"]["permissions"]["can-read-state-versions"] == true;
        let lists_no_state = self.resource["relationships"]["current-state-version"]["data"].is_null();
        if version.is_none() && can_read_states && lists_no_state {
            return Ok(None);
        }

        let version = version.unwrap_or_default();
        let url = version["data"]["attributes"]["hosted-state-download-url"].as_str();
        let url = url.filter(|url| !url.is_empty()).ok_or_else(|| {
            FetchError::denied(format!(
                "The API offers this token no state of the workspace {}/{}. Use a team or user token with the permission to \
                 read state versions; access to outputs is not enough.",
                self.state.organization, self.name
            ))
        })?;
        self.api.download(url, self.max_state_bytes).await.map(Some)
    }
}
