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

impl PackageRequest {
    /// The request for a package in an image, which was published under `address`. Returns `None` if `registry` would
    /// supply another build, because the lock file's hashes may apply only to that one.
    pub(super) fn for_build(&self, address: Provider, registry: PublicRegistry) -> Option<Self> {
        let redirected = opentofu_address(&self.provider).filter(|_| registry == PublicRegistry::OpenTofu);
        (address == *redirected.as_ref().unwrap_or(&self.provider)).then(|| self.published_as(address))
    }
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_package_in_an_image_serves_only_requests_for_its_registry() {
        let own: Provider = "registry.terraform.io/hashicorp/aws".parse().unwrap();
        let opentofu = opentofu_address(&own).unwrap();
        let locked = Hashes::from(["h1:locked".to_owned()]);
        let request = PackageRequest::new(&own, &"6.0.0".parse().unwrap(), &Platform::current(), &locked);
        let compared =
            |address: &Provider, registry| Some(request.for_build(address.clone(), registry)?.locked);

        assert_eq!(compared(&own, PublicRegistry::Terraform), Some(locked));
        assert_eq!(compared(&own, PublicRegistry::OpenTofu), None);
        assert_eq!(compared(&opentofu, PublicRegistry::Terraform), None);
        // As for a download, the hashes of HashiCorp's build do not apply to OpenTofu's.
        assert_eq!(compared(&opentofu, PublicRegistry::OpenTofu), Some(Hashes::new()));
    }
}
