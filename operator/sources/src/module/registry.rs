//! The module registry client: selects a version and locates its package.
//!
//! Behavior reference: Terraform's documentation of the module registry protocol, and Terraform
//! `internal/initwd/module_install.go`.

use ashlar_addr::{Constraints, Version};
use ashlar_config::source::{RegistryModule, RemotePackage};
use ashlar_net::address::Address;
use http::header;
use serde::Deserialize;

use super::{
    error::{ModuleError, ModuleErrorKind},
    package::{has_scheme, parse_package_location},
};
use crate::{
    auth::{CredentialScope, Keyring},
    context::FetchContext,
    error::{FetchError, Result},
    http::{Request, Response},
    registry::discovery::{Service, discover},
};

/// The size limit of a response. It is large because some modules have thousands of versions.
const MAX_RESPONSE_BYTES: usize = 16 << 20;

const MODULES: Service = Service {
    id: "modules.v1",
    description: "module registry",
};

pub(crate) struct ModuleRegistry<'a> {
    context: &'a FetchContext,
    base: Address,
    /// The host's credentials, scoped to the origin of `base`.
    auth: CredentialScope,
}

impl<'a> ModuleRegistry<'a> {
    pub(crate) async fn discover(
        context: &'a FetchContext,
        keyring: &Keyring,
        host: &str,
    ) -> Result<Self, ModuleError> {
        let service = discover(&context.http, keyring, host, MODULES, context.deadline).await;
        let (base, auth) = service.map_err(inaccessible)?;
        Ok(Self { context, base, auth })
    }

    async fn get(&self, module: &RegistryModule, path: &str) -> Result<Response> {
        // The plus sign of a version is the only character here that needs encoding.
        let path = path.replace('+', "%2B");
        let address = self.base.join(&format!("{}/{path}", module_path(module)))?;
        let request = Request::get(self.context.deadline).with(header::ACCEPT, "application/json");
        self.context.http.send(&address, &self.auth, request).await
    }

    /// Lists the versions of a module. Skips those that cannot be parsed.
    async fn versions(&self, module: &RegistryModule) -> Result<Vec<Version>, ModuleError> {
        #[derive(Deserialize)]
        struct VersionsResponse {
            #[serde(default)]
            modules: Vec<ModuleEntry>,
        }
        #[derive(Deserialize)]
        struct ModuleEntry {
            #[serde(default)]
            versions: Vec<VersionEntry>,
        }
        #[derive(Deserialize)]
        struct VersionEntry {
            version: String,
        }

        let host = &module.host;
        let name = module_path(module);
        let response = self.get(module, "versions").await.map_err(inaccessible)?;
        if response.status == http::StatusCode::NOT_FOUND {
            let text = format!(
                "{host} returned HTTP 404 for module {name}. Check the source address, and the credentials if \
                 the module is private."
            );
            return Err(absent(ModuleErrorKind::NotFound, text));
        }
        let mut response = response.error_for_status().map_err(inaccessible)?;
        let body = read_body(&mut response).await?;

        let invalid = || {
            let text = format!("Expected the versions of {name} as JSON, but {host} sent something else.");
            ModuleError::new(ModuleErrorKind::InvalidResponse, FetchError::refused(text))
        };
        let listed: VersionsResponse = serde_json::from_slice(&body).map_err(|_| invalid())?;
        // The first entry is the requested module. Any others are its dependencies.
        let listed = listed.modules.first().ok_or_else(invalid)?.versions.iter();
        Ok(listed.filter_map(|entry| entry.version.parse().ok()).collect())
    }

    /// Returns the newest version that matches the constraints.
    pub(crate) async fn select_version(
        &self,
        module: &RegistryModule,
        constraints: &Constraints,
    ) -> Result<Version, ModuleError> {
        let host = &module.host;
        let name = module_path(module);
        let mut versions = self.versions(module).await?;
        let hint = if versions.iter().any(Version::is_prerelease) {
            " A pre-release is selected only by an exact constraint."
        } else {
            ""
        };

        // Only an exact constraint selects a pre-release.
        versions.retain(|version| !version.is_prerelease() || constraints.allow(version));
        let newest = versions.iter().max().cloned().ok_or_else(|| {
            let text = format!("The registry at {host} lists no release of module {name}.{hint}");
            absent(ModuleErrorKind::NoVersions, text)
        })?;

        let allowed = versions.into_iter().filter(|version| constraints.allow(version));
        allowed.max().ok_or_else(|| {
            let text = format!(
                "The constraint {constraints} excludes every release of {name} that {host} offers, \
                 up to and including {newest}.{hint}"
            );
            absent(ModuleErrorKind::NoneFits, text)
        })
    }

    /// Returns the package address of a version.
    pub(crate) async fn locate(
        &self,
        module: &RegistryModule,
        version: &Version,
    ) -> Result<RemotePackage, ModuleError> {
        let host = &module.host;
        let name = module_path(module);
        let path = format!("{version}/download");
        let response = self.get(module, &path).await.map_err(inaccessible)?;
        let mut response = response.error_for_status().map_err(inaccessible)?;

        let location = match response.header("x-terraform-get") {
            Some(location) => location.to_owned(),
            // Newer registries may return the location in the body.
            None => {
                #[derive(Deserialize)]
                struct Body {
                    location: String,
                }
                let body = serde_json::from_slice::<Body>(&read_body(&mut response).await?);
                body.map(|body| body.location).unwrap_or_default()
            }
        };
        if location.is_empty() {
            let text =
                format!("The registry at {host} returned no download location for module {name} {version}.");
            return Err(absent(ModuleErrorKind::Inaccessible, text));
        }

        let invalid = |error| ModuleError::new(ModuleErrorKind::InvalidLocation, error);
        let package = parse_package_location(&location, &response.address).map_err(invalid)?;
        if has_scheme(&package, "http") {
            let text = format!(
                "The registry at {host} returned a package URL that is not encrypted. The URL must use HTTPS."
            );
            return Err(invalid(FetchError::refused(text)));
        }
        Ok(package)
    }
}

/// `NAMESPACE/NAME/SYSTEM`.
pub(super) fn module_path(module: &RegistryModule) -> String {
    format!("{}/{}/{}", module.namespace, module.name, module.system)
}

async fn read_body(response: &mut Response) -> Result<Vec<u8>, ModuleError> {
    let body = response.read_limited(MAX_RESPONSE_BYTES).await;
    body.map_err(inaccessible)
}

fn absent(kind: ModuleErrorKind, text: String) -> ModuleError {
    ModuleError::new(kind, FetchError::absent(text))
}

fn inaccessible(error: FetchError) -> ModuleError {
    ModuleError::new(ModuleErrorKind::Inaccessible, error)
}
