//! The network mirror protocol: `HOST/NAMESPACE/TYPE/index.json` and `…/VERSION.json` under a base URL.
//!
//! Behavior reference: Terraform `internal/getproviders/http_mirror_source.go`.

use std::collections::BTreeMap;

use ashlar_addr::Version;
use serde::Deserialize;

use super::{
    metadata::{ExpectedHashes, PackageLocation, PackageMetadata, VersionList},
    query::{JSON, MAX_RESPONSE_BYTES, Query},
};
use crate::{error::Result, hash::Hashes, platform::Platform};

#[derive(Deserialize)]
struct Index {
    #[serde(default)]
    versions: BTreeMap<String, serde_json::Value>,
}

#[derive(Deserialize)]
struct Archives {
    #[serde(default)]
    archives: BTreeMap<String, Archive>,
}

#[derive(Deserialize)]
struct Archive {
    url: String,
    #[serde(default, alias = "Hashes")]
    hashes: Option<Vec<String>>,
}

fn parse_index(body: &[u8]) -> Result<VersionList, String> {
    let index: Index = serde_json::from_slice(body).map_err(|error| error.to_string())?;
    // Invalid versions are skipped, as in a registry's list.
    let versions = index.versions.keys().filter_map(|text| text.parse().ok());
    Ok(versions.collect())
}

/// Returns the URL and hashes of the package for a platform.
fn parse_archive(body: &[u8], platform: &Platform) -> Result<Option<(String, Hashes)>, String> {
    let mut response: Archives = serde_json::from_slice(body).map_err(|error| error.to_string())?;
    let Some(archive) = response.archives.remove(&platform.to_string()) else {
        return Ok(None);
    };

    let hashes: Hashes = archive.hashes.unwrap_or_default().into_iter().collect();
    if let Some(invalid) = hashes.iter().find(|hash| !hash.contains(':')) {
        let invalid: String = invalid.chars().take(100).collect();
        return Err(format!("invalid hash {invalid:?}; expected SCHEME:VALUE"));
    }
    Ok(Some((archive.url, hashes)))
}

pub(crate) struct NetworkMirror<'a> {
    pub(super) query: Query<'a>,
    /// The base URL, with a trailing slash.
    pub(crate) url: &'a str,
}

impl NetworkMirror<'_> {
    /// Downloads a JSON document. Returns `None` for status 404.
    async fn get(&self, file: &str) -> Result<Option<(ashlar_sources::Reply, Vec<u8>)>> {
        let provider = self.query.provider;
        let file = file.replace('+', "%2B");
        let path = format!(
            "{}/{}/{}/{file}",
            provider.host, provider.namespace, provider.name
        );
        let base = self.query.client.endpoint(self.url);
        let url = base.and_then(|base| base.join(&path));
        let url = url.map_err(|error| self.query.failed(error))?;
        if !url.is_encrypted() {
            let text = format!("{url} is not encrypted; the mirror URL must start with https://");
            return Err(self.query.invalid(text));
        }

        let mut reply = self.query.get(&url, JSON).await?;
        if reply.status() == 404 {
            return Ok(None);
        }
        if reply.is_success() && reply.content_type() != Some(JSON) {
            let address = reply.address();
            let kind = reply.content_type().unwrap_or_default();
            let reason = format!("{address} has content type {kind:?}; expected {JSON}");
            return Err(self.query.invalid(reason));
        }
        let body = self.query.read(&mut reply, MAX_RESPONSE_BYTES).await?;
        Ok(Some((reply, body)))
    }

    pub(crate) async fn versions(&self) -> Result<VersionList> {
        match self.get("index.json").await? {
            Some((_, body)) => parse_index(&body).map_err(|reason| self.query.invalid(reason)),
            None => Err(self.query.not_found()),
        }
    }

    pub(crate) async fn metadata(&self, version: &Version, platform: &Platform) -> Result<PackageMetadata> {
        let no_package = || self.query.no_package(version, platform);
        let document = self.get(&format!("{version}.json")).await?;
        let (reply, body) = document.ok_or_else(no_package)?;
        let archive = parse_archive(&body, platform).map_err(|reason| self.query.invalid(reason))?;
        let (url, hashes) = archive.ok_or_else(no_package)?;

        let package = reply
            .resolve_url(&url)
            .map_err(|error| self.query.failed(error))?;
        if hashes.is_empty() && !package.is_encrypted() {
            let reason = format!("the mirror lists no hashes and the package URL {package} is not encrypted");
            return Err(self.query.invalid(reason));
        }
        Ok(PackageMetadata {
            package: PackageLocation::Http(package),
            expected: ExpectedHashes::Mirror(hashes),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn responses_are_parsed() {
        let listed = parse_index(br#"{"versions": {"2.0.0": {}, "2.0.1": {}, "latest": {}}}"#).unwrap();
        let names: Vec<String> = listed.versions.keys().map(ToString::to_string).collect();
        assert_eq!(names, ["2.0.0", "2.0.1"]);
        assert!(parse_index(b"1").is_err());
        let platform: Platform = "linux_amd64".parse().unwrap();
        let check = |json: &str, want: Result<Option<(&str, &[&str])>, ()>| {
            let want = want.map(|archive| {
                archive.map(|(url, hashes)| {
                    (
                        url.to_owned(),
                        hashes.iter().map(ToString::to_string).collect::<Hashes>(),
                    )
                })
            });
            assert_eq!(
                parse_archive(json.as_bytes(), &platform).map_err(drop),
                want,
                "{json}"
            );
        };
        check(
            r#"{"archives": {"linux_amd64": {"url": "x.zip", "hashes": ["h1:b", "zh:a"]}}}"#,
            Ok(Some(("x.zip", &["h1:b", "zh:a"]))),
        );
        check(
            r#"{"archives": {"linux_amd64": {"url": "x.zip"}}}"#,
            Ok(Some(("x.zip", &[]))),
        );
        check(r#"{"archives": {"linux_arm64": {"url": "x.zip"}}}"#, Ok(None));
        check(
            r#"{"archives": {"linux_amd64": {"url": "x", "hashes": ["odd"]}}}"#,
            Err(()),
        );
        check("{", Err(()));
    }
}
