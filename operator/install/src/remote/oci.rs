//! OpenTofu's OCI mirror layout: one repository per provider, one tag per version, and one index entry per platform.
//!
//! The layer digest is the archive's SHA-256, so it serves as the package's `zh:` hash.
//!
//! Behavior reference: OpenTofu `internal/getproviders/oci_registry_mirror_source.go`.

use ashlar_addr::Version;
use ashlar_sources::{FetchError, FetchErrorKind};
use serde::Deserialize;

use super::{
    metadata::{ExpectedHashes, PackageLocation, PackageMetadata, VersionList},
    query::Query,
};
use crate::{
    error::{InstallError, Result},
    hash::{self, Hashes},
    method::template::Template,
    platform::Platform,
};

const INDEX: &str = "application/vnd.oci.image.index.v1+json";
const MANIFEST: &str = "application/vnd.oci.image.manifest.v1+json";
const PROVIDER: &str = "application/vnd.opentofu.provider";
const TARGET: &str = "application/vnd.opentofu.provider-target";
const MODULE: &str = "application/vnd.opentofu.modulepkg";
const ZIP: &str = "archive/zip";

/// An index or a manifest.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Document {
    media_type: String,
    artifact_type: String,
    manifests: Vec<Entry>,
    layers: Vec<Entry>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Entry {
    digest: String,
    #[serde(default)]
    media_type: String,
    #[serde(default)]
    artifact_type: String,
    platform: Option<EntryPlatform>,
}

#[derive(Default, Deserialize, PartialEq)]
#[serde(default)]
struct EntryPlatform {
    os: String,
    architecture: String,
    #[serde(rename = "os.version")]
    os_version: String,
}

impl Document {
    /// Decodes a document that must have the given media and artifact types.
    fn parse(json: &[u8], media: &str, artifact: &str) -> Result<Self, String> {
        let document: Self = serde_json::from_slice(json).map_err(|error| error.to_string())?;
        if document.media_type != media {
            return Err(match &*document.media_type {
                INDEX => "expected a package manifest, but found an index".into(),
                MANIFEST => {
                    "expected an index of platform packages, but found a single image manifest".into()
                }
                kind => format!("the media type is {kind:?}; expected {media}"),
            });
        }
        if document.artifact_type != artifact {
            return Err(match &*document.artifact_type {
                "" => "the manifest has no artifact type and may be a container image".into(),
                MODULE => "expected a provider, but found the artifact type of a module".into(),
                kind => format!("the artifact type is {kind:?}; expected {artifact}"),
            });
        }
        Ok(document)
    }
}

/// Returns the manifest digest for a platform, or `None` if the index has only other platforms.
fn target(index: &[u8], platform: &Platform) -> Result<Option<String>, String> {
    let mut packages = Document::parse(index, INDEX, PROVIDER)?.manifests;
    packages.retain(|entry| entry.artifact_type == TARGET);
    if packages.is_empty() {
        return Err(format!("the index has no package with artifact type {TARGET}"));
    }

    let wanted = EntryPlatform {
        os: platform.os.clone(),
        architecture: platform.arch.clone(),
        os_version: String::new(),
    };
    let mut digests = Vec::new();
    for entry in packages {
        let found = entry
            .platform
            .ok_or("an index entry does not specify its platform")?;
        if entry.media_type != MANIFEST {
            let kind = entry.media_type;
            return Err(format!("an index entry has the unsupported media type {kind:?}"));
        }
        if found == wanted {
            digests.push(entry.digest);
        }
    }

    if digests.len() > 1 {
        return Err(format!("the index has several packages for {platform}"));
    }
    Ok(digests.pop())
}

/// Returns the digest of the manifest's only zip layer.
fn archive_digest(manifest: &[u8]) -> Result<String, String> {
    let mut archives = Document::parse(manifest, MANIFEST, TARGET)?.layers;
    archives.retain(|layer| layer.media_type == ZIP);
    match &*archives {
        [archive] => Ok(archive.digest.clone()),
        [] => Err(format!("expected one {ZIP} layer, but found none")),
        _ => Err(format!("expected one {ZIP} layer, but found several")),
    }
}

pub(crate) struct OciMirror<'a> {
    query: Query<'a>,
    repository: String,
}

impl<'a> OciMirror<'a> {
    pub(super) fn new(query: Query<'a>, template: &Template) -> Result<Self> {
        let repository = template
            .repository(query.provider)
            .map_err(|why| InstallError::Answer {
                provider: query.provider.clone(),
                place: "the OCI mirror".to_owned(),
                why,
            })?;
        Ok(Self { query, repository })
    }

    /// Lists the tags that are valid versions.
    pub(crate) async fn versions(&self) -> Result<VersionList> {
        let repository = &self.repository;
        let query_error = |error: FetchError| match error.kind {
            FetchErrorKind::Absent => self.query.not_found(),
            _ => self.query.failed(error),
        };

        let mut session = self.query.client.repository(repository).map_err(query_error)?;
        let tags = session.tags().await.map_err(query_error)?;
        // A tag cannot contain `+`, so `_` replaces it.
        let versions = tags.iter().filter_map(|tag| tag.replace('_', "+").parse().ok());
        Ok(versions.collect())
    }

    pub(crate) async fn metadata(&self, version: &Version, platform: &Platform) -> Result<PackageMetadata> {
        let repository = &self.repository;
        let no_package = || self.query.no_package(version, platform);
        let query_error = |error: FetchError| match error.kind {
            FetchErrorKind::Absent => no_package(),
            _ => self.query.failed(error),
        };
        let invalid_response = |reason: String| self.query.invalid(reason);

        let mut session = self.query.client.repository(repository).map_err(query_error)?;
        let tag = version.to_string().replace('+', "_");
        let index = session.manifest(&tag, INDEX).await.map_err(query_error)?;
        let digest = target(&index, platform)
            .map_err(invalid_response)?
            .ok_or_else(no_package)?;

        let manifest = session.manifest(&digest, MANIFEST).await.map_err(query_error)?;
        let layer = archive_digest(&manifest).map_err(invalid_response)?;
        let sum = layer
            .strip_prefix("sha256:")
            .filter(|sum| hash::is_sha256_hex(sum));
        let sum = sum
            .ok_or_else(|| invalid_response(format!("the layer digest {layer:?} is not a sha256 digest")))?;
        let hashes = Hashes::from([hash::zh_from_hex(sum)]);
        Ok(PackageMetadata {
            package: PackageLocation::Blob(repository.clone(), layer),
            expected: ExpectedHashes::Mirror(hashes),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn index(kind: &str, manifests: &str) -> String {
        format!(r#"{{"mediaType": "{INDEX}", "artifactType": "{kind}", "manifests": [{manifests}]}}"#)
    }

    fn package(arch: &str, digest: &str) -> String {
        format!(
            r#"{{"mediaType": "{MANIFEST}", "artifactType": "{TARGET}", "digest": "{digest}", "size": 2,
                "platform": {{"os": "linux", "architecture": "{arch}"}}}}"#
        )
    }

    #[test]
    fn an_index_has_one_package_for_a_platform() {
        let platform = "linux_amd64".parse().unwrap();
        let check = |json: String, want: Result<Option<&str>, &str>| {
            let got = target(json.as_bytes(), &platform);
            match want {
                Ok(want) => assert_eq!(got, Ok(want.map(str::to_owned)), "{json}"),
                Err(part) => assert!(got.clone().is_err_and(|error| error.contains(part)), "{got:?}"),
            }
        };
        let (matching, foreign) = (package("amd64", "sha256:1"), package("arm64", "sha256:2"));
        let other = r#"{"mediaType": "x", "digest": "sha256:3"}"#;
        check(
            index(PROVIDER, &[&matching, &*foreign, other].join(",")),
            Ok(Some("sha256:1")),
        );
        check(index(PROVIDER, &foreign), Ok(None));
        let edited = |from, to| index(PROVIDER, &matching.replace(from, to));
        check(edited(r#""os":"#, r#""os.version": "6", "os":"#), Ok(None));
        check(edited(MANIFEST, "text/plain"), Err("unsupported media type"));
        check(edited("platform", "other"), Err("does not specify its platform"));
        check(index(PROVIDER, other), Err("no package"));
        check(
            index(PROVIDER, &[&*matching, &matching].join(",")),
            Err("several packages"),
        );
        check(index(MODULE, &matching), Err("a module"));
        check(index("", &matching), Err("container image"));
        check(format!(r#"{{"mediaType": "{MANIFEST}"}}"#), Err("single image"));
        check("[1".to_owned(), Err(""));
    }

    #[test]
    fn a_package_has_one_archive() {
        let check = |layers: &str, want: Result<&str, &str>| {
            let json =
                format!(r#"{{"mediaType": "{MANIFEST}", "artifactType": "{TARGET}", "layers": [{layers}]}}"#);
            let got = archive_digest(json.as_bytes());
            match want {
                Ok(want) => assert_eq!(got.as_deref(), Ok(want)),
                Err(part) => assert!(got.clone().is_err_and(|error| error.contains(part)), "{got:?}"),
            }
        };
        let zip = |digest: &str| format!(r#"{{"mediaType": "{ZIP}", "digest": "{digest}"}}"#);
        let note = r#"{"mediaType": "text/plain", "digest": "sha256:0"}"#;
        check(&[&zip("sha256:1"), note].join(","), Ok("sha256:1"));
        check(note, Err("layer, but found none"));
        check(
            &[zip("sha256:1"), zip("sha256:2")].join(","),
            Err("layer, but found several"),
        );
    }
}
