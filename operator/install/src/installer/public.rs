//! Redirects the downloads of providers on the default host, `registry.terraform.io`, to OpenTofu's registry.
//!
//! Only the `direct` installation method, which contacts a registry, is redirected. Mirrors, `include` and `exclude`
//! patterns, and states use the original address.

use ashlar_addr::{Provider, Version};
use ashlar_sources::PublicRegistry;

use super::{Installed, Installer, request::PackageRequest};
use crate::{error::Result, hash::Hashes, method::Location, platform::Platform};

/// The address under which OpenTofu knows a provider on the default host.
pub fn opentofu_address(provider: &Provider) -> Option<Provider> {
    (*provider.host == *Provider::DEFAULT_HOST).then(|| Provider {
        host: PublicRegistry::OpenTofu.host().into(),
        ..provider.clone()
    })
}

impl Installer {
    /// Selects the registry for providers on the default host. [`Installed::provider`] has the host that was used.
    #[must_use]
    pub fn with_public_registry(self, registry: PublicRegistry) -> Self {
        Self {
            public_registry: registry,
            ..self
        }
    }

    /// The registry for providers on the default host.
    pub fn public_registry(&self) -> PublicRegistry {
        self.public_registry
    }

    /// Whether a `direct` method applies to this address.
    pub fn uses_registry_for(&self, provider: &Provider) -> bool {
        self.methods(provider)
            .any(|(_, method)| method.location == Location::Direct)
    }

    /// Like [`Self::install_for`], but without the `direct` method.
    pub async fn install_from_mirror(
        &self,
        provider: &Provider,
        version: &Version,
        platform: &Platform,
        hashes: &Hashes,
    ) -> Result<Installed> {
        let request = PackageRequest::new(provider, version, platform, hashes);
        let is_mirror = |location: &Location| *location != Location::Direct;
        let install = |location| self.install_from(location, &request);
        self.try_methods(&request, is_mirror, install).await
    }

    /// The address to request from a location.
    pub(super) fn address_at(&self, location: &Location, provider: &Provider) -> Provider {
        match (location, &self.inner.client) {
            (Location::Direct, Some(client)) => Provider {
                host: client.registry_host(&provider.host, self.public_registry).into(),
                ..provider.clone()
            },
            _ => provider.clone(),
        }
    }

    /// The package to request from a location.
    pub(super) fn request_at(&self, location: &Location, request: &PackageRequest) -> PackageRequest {
        request.published_as(self.address_at(location, &request.provider))
    }
}
