//! The provider registry protocol.
//!
//! Behavior reference: Terraform `internal/getproviders/registry_client.go`.
//!
//! Before a package is downloaded, its checksum file must be signed by a key that the registry lists, and must contain
//! the checksum that the registry reports.
//!
//! OpenTofu's registry has no key for some providers. As in OpenTofu, their checksums are trusted without a signature.

use ashlar_addr::{Provider, Version};
use ashlar_sources::{Endpoint, FetchErrorKind, PublicRegistry};
use serde::Deserialize;

use super::{
    metadata::{ExpectedHashes, PackageLocation, PackageMetadata, VersionList},
    query::{JSON, MAX_RESPONSE_BYTES, Query},
};
use crate::{
    checksum_file,
    error::{InstallError, Result},
    hash,
    platform::Platform,
    signature,
};

/// The size limit of a checksum file, and of its signature.
const MAX_CHECKSUM_FILE_BYTES: usize = 1 << 20;

#[derive(Deserialize)]
struct VersionsResponse {
    #[serde(default)]
    versions: Vec<VersionEntry>,
    #[serde(default)]
    warnings: Option<Vec<String>>,
}

#[derive(Deserialize)]
struct VersionEntry {
    version: String,
    #[serde(default)]
    protocols: Option<Vec<String>>,
}

#[derive(Deserialize)]
struct DownloadResponse {
    #[serde(default)]
    protocols: Option<Vec<String>>,
    os: String,
    arch: String,
    filename: String,
    download_url: String,
    shasum: String,
    shasums_url: String,
    shasums_signature_url: Option<String>,
    signing_keys: Option<Keys>,
}

impl DownloadResponse {
    fn parse(body: &[u8], platform: &Platform) -> Result<Self, String> {
        let response: Self = serde_json::from_slice(body).map_err(|error| error.to_string())?;
        if !hash::is_sha256_hex(&response.shasum) {
            return Err("the shasum field is not a SHA-256 hash".to_owned());
        }

        let Self { os, arch, .. } = &response;
        if *os != platform.os || *arch != platform.arch {
            return Err(format!("the package is for {os}_{arch}, not for {platform}"));
        }
        Ok(response)
    }
}

#[derive(Deserialize)]
struct Keys {
    gpg_public_keys: Option<Vec<Key>>,
}

#[derive(Deserialize)]
struct Key {
    ascii_armor: String,
}

/// Parses a version list. As in Terraform, invalid versions are skipped.
fn parse_versions(body: &[u8]) -> Result<VersionList, String> {
    let response: VersionsResponse = serde_json::from_slice(body).map_err(|error| error.to_string())?;
    let mut listed = VersionList {
        warnings: response.warnings.unwrap_or_default(),
        ..VersionList::default()
    };
    for entry in response.versions {
        if let Ok(version) = entry.version.parse::<Version>() {
            listed
                .versions
                .insert(version, entry.protocols.unwrap_or_default());
        }
    }
    Ok(listed)
}

/// Whether the list includes protocol 5 or 6. An empty list is assumed to be compatible.
pub(crate) fn supports_protocol(protocols: &[String]) -> bool {
    let is_supported = |protocol: &String| matches!(protocol.split('.').next(), Some("5" | "6"));
    protocols.is_empty() || protocols.iter().any(is_supported)
}

/// The next newer version that declares a supported protocol, or else the next older one.
fn closest(listed: &VersionList, requested: &Version) -> Option<Version> {
    let older = listed.versions.range(..requested).rev();
    let mut nearest = listed.versions.range(requested..).chain(older);
    let result = nearest.find(|(version, protocols)| {
        *version != requested && !protocols.is_empty() && supports_protocol(protocols)
    });
    result.map(|(version, _)| version.clone())
}

pub(crate) struct Registry<'a> {
    query: Query<'a>,
    base: Endpoint,
}

impl<'a> Registry<'a> {
    pub(super) async fn discover(query: Query<'a>) -> Result<Self> {
        let Query { client, provider, .. } = query;
        let host = provider.host.to_string();
        let result = client.provider_registry(&host, client.deadline()).await;
        let base = result.map_err(|error| match error.kind {
            FetchErrorKind::Absent => InstallError::NoRegistry {
                host,
                provider: provider.clone(),
            },
            _ => InstallError::Host { host, fault: error },
        })?;
        Ok(Self { query, base })
    }

    async fn get(&self, path: &str) -> Result<ashlar_sources::Reply> {
        let Provider { namespace, name, .. } = self.query.provider;
        // The plus sign of a version is the only character here that needs encoding.
        let path = path.replace('+', "%2B");
        let url = self.base.join(&format!("{namespace}/{name}/{path}"));
        let url = url.map_err(|error| self.query.failed(error))?;
        self.query.get(&url, JSON).await
    }

    pub(crate) async fn versions(&self) -> Result<VersionList> {
        let mut reply = self.get("versions").await?;
        if reply.status() == 404 {
            return Err(InstallError::Unknown {
                provider: self.query.provider.clone(),
            });
        }
        let body = self.query.read(&mut reply, MAX_RESPONSE_BYTES).await?;
        parse_versions(&body).map_err(|reason| self.query.invalid(reason))
    }

    /// Returns the location and hashes of a package, after verifying its checksum file.
    pub(crate) async fn metadata(&self, version: &Version, platform: &Platform) -> Result<PackageMetadata> {
        let query = &self.query;
        let Platform { os, arch } = platform;
        let mut reply = self.get(&format!("{version}/download/{os}/{arch}")).await?;
        if reply.status() == 404 {
            return Err(query.no_package(version, platform));
        }
        let body = query.read(&mut reply, MAX_RESPONSE_BYTES).await?;
        let response = DownloadResponse::parse(&body, platform).map_err(|reason| query.invalid(reason))?;

        if let Some(protocols) = response.protocols.filter(|listed| !supports_protocol(listed)) {
            return Err(InstallError::Protocol {
                provider: query.provider.clone(),
                version: version.clone(),
                protocols,
                closest: closest(&self.versions().await?, version),
                constraints: String::new(),
            });
        }

        let resolve = |url: &str| reply.resolve_url(url).map_err(|error| query.failed(error));
        let package = PackageLocation::Http(resolve(&response.download_url)?);
        let sums = self.download(&resolve(&response.shasums_url)?).await?;

        let keys = response.signing_keys.and_then(|keys| keys.gpg_public_keys);
        let keys: Vec<String> = keys.into_iter().flatten().map(|key| key.ascii_armor).collect();
        let may_be_unsigned = keys.is_empty() && &*query.provider.host == PublicRegistry::OpenTofu.host();
        let key = if may_be_unsigned {
            None
        } else {
            let url = response.shasums_signature_url;
            let url = url.ok_or_else(|| query.invalid("the shasums_signature_url field is missing"))?;
            let signature = self.download(&resolve(&url)?).await?;
            let key =
                signature::check(&sums, &signature, &keys).map_err(|error| InstallError::Signature {
                    provider: query.provider.clone(),
                    version: version.clone(),
                    error,
                })?;
            Some(key)
        };

        checksum_file::check(&sums, &response.filename, &response.shasum).map_err(|error| {
            InstallError::Sums {
                provider: query.provider.clone(),
                version: version.clone(),
                error,
            }
        })?;
        let expected = ExpectedHashes::Registry {
            key,
            archive: hash::zh_from_hex(&response.shasum),
            all_platforms: checksum_file::hashes(&sums),
        };
        Ok(PackageMetadata { package, expected })
    }

    async fn download(&self, url: &Endpoint) -> Result<Vec<u8>> {
        let mut reply = self.query.get(url, "*/*").await?;
        self.query.read(&mut reply, MAX_CHECKSUM_FILE_BYTES).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn listed(json: &str) -> VersionList {
        parse_versions(json.as_bytes()).unwrap()
    }

    #[test]
    fn version_lists_are_parsed() {
        let json = r#"{"versions": [{"version": "1.2.0", "protocols": ["5.0"], "platforms": []}, {"version": "new"},
            {"version": "1.10.0-beta1"}], "warnings": ["moved"]}"#;
        let listed = listed(json);
        let names: Vec<String> = listed.versions.keys().map(ToString::to_string).collect();
        assert_eq!(names, ["1.2.0", "1.10.0-beta1"]);
        assert_eq!(listed.warnings, ["moved"]);
        assert!(parse_versions(b"{").is_err());
        assert!(parse_versions(br#"{"versions": 1}"#).is_err());
        assert!(
            parse_versions(br#"{"warnings": null}"#)
                .unwrap()
                .versions
                .is_empty()
        );
    }

    #[test]
    fn protocols_5_and_6_are_supported() {
        let check = |protocols: &[&str], want: bool| {
            let protocols: Vec<String> = protocols.iter().map(ToString::to_string).collect();
            assert_eq!(supports_protocol(&protocols), want, "{protocols:?}");
        };
        check(&["5.0"], true);
        check(&["4.0", "5.1"], true);
        check(&["6"], true);
        check(&["4.0"], false);
        check(&["7.0", "50.0"], false);
        check(&[], true);
    }

    #[test]
    fn the_nearest_compatible_version_is_earlier_or_later() {
        let check = |json: &str, want: Option<&str>| {
            let result = closest(&listed(json), &"2.0.0".parse().unwrap()).map(|version| version.to_string());
            assert_eq!(result.as_deref(), want, "{json}");
        };
        check(
            r#"{"versions": [{"version": "1.0.0", "protocols": ["5.0"]}, {"version": "1.1.0", "protocols": ["5.0", "6.0"]},
                {"version": "2.0.0", "protocols": ["7.0"]}, {"version": "3.0.0"}]}"#,
            Some("1.1.0"),
        );
        check(
            r#"{"versions": [{"version": "2.0.0", "protocols": ["4.0"]}, {"version": "2.1.0", "protocols": ["5.0"]},
                {"version": "9.0.0", "protocols": ["5.0"]}]}"#,
            Some("2.1.0"),
        );
        check(
            r#"{"versions": [{"version": "2.0.0", "protocols": ["7.0"]}]}"#,
            None,
        );
    }
}
