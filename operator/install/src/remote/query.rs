//! The requests and errors that all remote sources share.

use ashlar_addr::{Provider, Version};
use ashlar_sources::{Client, Endpoint, FetchError, Reply};

use crate::{
    error::{InstallError, Result},
    method::Location,
    platform::Platform,
};

pub(super) const JSON: &str = "application/json";
/// The size limit of a metadata response. It is large, because some providers have hundreds of versions for many platforms.
pub(super) const MAX_RESPONSE_BYTES: usize = 16 << 20;

/// A lookup of one provider at one location.
pub(super) struct Query<'a> {
    pub(super) client: &'a Client,
    pub(super) location: &'a Location,
    pub(super) provider: &'a Provider,
}

impl Query<'_> {
    pub(super) async fn get(&self, url: &Endpoint, accept: &'static str) -> Result<Reply> {
        let reply = self.client.get(url, accept, self.client.deadline()).await;
        reply.map_err(|error| self.failed(error))
    }

    /// Reads the body of a successful reply. Any other status is an error.
    pub(super) async fn read(&self, reply: &mut Reply, limit: usize) -> Result<Vec<u8>> {
        if !reply.is_success() {
            return Err(self.failed(reply.failure()));
        }
        let body = reply.read_limited(limit).await;
        body.map_err(|error| self.failed(error))
    }

    pub(super) fn failed(&self, error: FetchError) -> InstallError {
        InstallError::Query {
            provider: self.provider.clone(),
            place: self.location.describe(self.provider),
            fault: error,
        }
    }

    pub(super) fn invalid(&self, reason: impl Into<String>) -> InstallError {
        InstallError::Answer {
            provider: self.provider.clone(),
            place: self.location.describe(self.provider),
            why: reason.into(),
        }
    }

    pub(super) fn not_found(&self) -> InstallError {
        InstallError::NotFound {
            provider: self.provider.clone(),
            places: vec![self.location.describe(self.provider)],
        }
    }

    pub(super) fn no_package(&self, version: &Version, platform: &Platform) -> InstallError {
        InstallError::Platform {
            provider: self.provider.clone(),
            version: version.clone(),
            platform: platform.clone(),
            place: self.location.describe(self.provider),
        }
    }
}
