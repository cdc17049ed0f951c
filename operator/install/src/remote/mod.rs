//! A common interface to registries, network mirrors and OCI mirrors.
//!
//! - `registry`, `network`, `oci`: the three protocols
//! - `metadata`: the version lists and package descriptions that they return
//! - `query`: the requests and errors that they share

pub(crate) mod metadata;
mod network;
mod oci;
mod query;
mod registry;

use ashlar_addr::{Provider, Version};
use ashlar_sources::Client;

use self::{
    metadata::{PackageMetadata, VersionList},
    network::NetworkMirror,
    oci::OciMirror,
    query::Query,
    registry::Registry,
};
use crate::{error::Result, method::Location, platform::Platform};

/// A remote source for one provider.
pub(crate) enum Remote<'a> {
    Registry(Box<Registry<'a>>),
    Network(NetworkMirror<'a>),
    Oci(OciMirror<'a>),
}

impl<'a> Remote<'a> {
    pub(crate) async fn open(
        client: &'a Client,
        location: &'a Location,
        provider: &'a Provider,
    ) -> Result<Self> {
        let query = Query {
            client,
            location,
            provider,
        };
        match location {
            Location::Direct => Ok(Self::Registry(Registry::discover(query).await?.into())),
            Location::Network(url) => Ok(Self::Network(NetworkMirror { query, url })),
            Location::Oci(template) => Ok(Self::Oci(OciMirror::new(query, template)?)),
            Location::Filesystem(_) => Err(query.not_found()),
        }
    }

    pub(crate) async fn versions(&self) -> Result<VersionList> {
        match self {
            Self::Registry(registry) => registry.versions().await,
            Self::Network(mirror) => mirror.versions().await,
            Self::Oci(mirror) => mirror.versions().await,
        }
    }

    pub(crate) async fn metadata(&self, version: &Version, platform: &Platform) -> Result<PackageMetadata> {
        match self {
            Self::Registry(registry) => registry.metadata(version, platform).await,
            Self::Network(mirror) => mirror.metadata(version, platform).await,
            Self::Oci(mirror) => mirror.metadata(version, platform).await,
        }
    }
}
