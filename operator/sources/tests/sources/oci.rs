//! OCI sources, against a mock registry with token authentication.

use std::collections::BTreeMap;

use ashlar_sources::{Credentials, FetchError, FetchErrorKind, Limits, OciReference, OciSource};
use sha2::{Digest, Sha256};

use crate::{
    Fixture, file_map, files, fixture, fixture_with,
    pack::{tar_gz, zip},
    server::{Server, answer, redirect, with},
};

const MANIFEST: &str = "application/vnd.oci.image.manifest.v1+json";

fn digest(bytes: &[u8]) -> String {
    format!("sha256:{}", hex::encode(Sha256::digest(bytes)))
}

/// Manifests by tag or digest, and blobs by digest.
#[derive(Default)]
struct MockRegistry {
    manifests: BTreeMap<String, Vec<u8>>,
    blobs: BTreeMap<String, Vec<u8>>,
}

impl MockRegistry {
    fn push(&mut self, tag: &str, kind: &str, layers: &[(&str, &[u8], &str)]) -> String {
        let mut descriptors = Vec::new();
        for (media_type, bytes, annotations) in layers {
            let (digest, size) = (digest(bytes), bytes.len());
            descriptors.push(format!(
                r#"{{"mediaType":"{media_type}","digest":"{digest}","size":{size},"annotations":{{{annotations}}}}}"#
            ));
            self.blobs.insert(digest, bytes.to_vec());
        }
        let manifest = format!(
            r#"{{"schemaVersion":2,"mediaType":"{kind}","artifactType":"x","layers":[{}]}}"#,
            descriptors.join(",")
        );
        let digest = digest(manifest.as_bytes());
        self.manifests
            .insert(tag.to_owned(), manifest.clone().into_bytes());
        self.manifests.insert(digest.clone(), manifest.into_bytes());
        digest
    }

    /// Starts the registry and a separate blob server, which must never receive the token.
    async fn serve(self) -> (Server, Server) {
        let blobs = self.blobs;
        let blob_server = Server::start(move |request| {
            assert_eq!(request.header("authorization"), None);
            let blob = blobs.get(request.path.trim_start_matches('/'));
            blob.map_or_else(|| answer(404, ""), |blob| answer(200, blob.clone()))
        })
        .await;
        let blob_url = blob_server.url("/");
        let manifests = self.manifests;
        let server = Server::start(move |request| {
            if request.path == "/token" {
                assert_eq!(request.query, "service=s&scope=repository%3Ateam%2Fapp%3Apull");
                return match request.header("authorization") {
                    Some("Basic bWU6czNjcmV0") => answer(200, r#"{"token":"t"}"#),
                    None => answer(200, r#"{"access_token":"anonymous"}"#),
                    Some(_) => answer(401, ""),
                };
            }
            if request.header("authorization") != Some("Bearer t") {
                let host = request.header("host").unwrap();
                let challenge = format!("Bearer realm=\"http://{host}/token\",service=\"s\",scope=\"x\"");
                return with(answer(401, ""), "www-authenticate", &challenge);
            }
            let path = request.path.strip_prefix("/v2/team/app/").unwrap();
            if let Some(reference) = path.strip_prefix("manifests/") {
                let manifest = manifests.get(reference);
                return manifest.map_or_else(|| answer(404, ""), |manifest| answer(200, manifest.clone()));
            }
            if path == "tags/list" && request.query == "n=1000" {
                let page = answer(200, r#"{"tags":["latest","v1.0.0"]}"#);
                return with(
                    page,
                    "link",
                    "</v2/team/app/tags/list?n=1000&last=v1.0.0>; rel=\"next\"",
                );
            }
            if path == "tags/list" {
                return answer(200, r#"{"tags":["v1.1.0","v2.0.0"]}"#);
            }
            redirect(&format!("{blob_url}{}", path.strip_prefix("blobs/").unwrap()))
        })
        .await;
        (server, blob_server)
    }
}

async fn fetch(
    fixture: &Fixture,
    server: &Server,
    reference: OciReference,
    account: &Credentials,
) -> Result<(String, BTreeMap<String, String>), FetchError> {
    let artifact = OciSource {
        url: format!("oci://{}/team/app", server.address),
        reference,
    };
    let content = fixture.fetcher.oci(&artifact, account).await?;
    assert_eq!(
        fixture.fetcher.oci_revision(&artifact, account).await?,
        content.revision
    );
    Ok((content.revision.clone(), files(&content)))
}

#[tokio::test(flavor = "multi_thread")]
async fn flux_opentofu_and_oras_artifacts_are_unpacked() {
    let fixture = fixture();
    let packed = tar_gz(&[("main.tf", "flux")]);
    let zipped = zip(&[("main.tf", "tofu")]);
    let dir = tar_gz(&[("modules/a.tf", "a")]);
    let mut registry = MockRegistry::default();
    let flux = registry.push(
        "v1.0.0",
        MANIFEST,
        &[("application/vnd.cncf.flux.content.v1.tar+gzip", &packed, "")],
    );
    let tofu = registry.push(
        "v1.1.0",
        MANIFEST,
        &[("text/plain", b"x", ""), ("archive/zip", &zipped, "")],
    );
    let oras = registry.push(
        "oras",
        MANIFEST,
        &[
            (
                "application/vnd.oci.image.layer.v1.tar+gzip",
                &dir,
                r#""org.opencontainers.image.title":"modules","io.deis.oras.content.unpack":"true""#,
            ),
            (
                "text/plain",
                b"plain",
                r#""org.opencontainers.image.title":"main.tf""#,
            ),
        ],
    );
    registry.push("odd", MANIFEST, &[("application/json", b"{}", "")]);
    registry.push("index", "application/vnd.oci.image.index.v1+json", &[]);
    registry.push(
        "out",
        MANIFEST,
        &[("text/plain", b"x", r#""org.opencontainers.image.title":"../x""#)],
    );
    let (server, blob_server) = registry.serve().await;
    let account = Credentials::basic("me", "s3cret");
    let tag = |tag: &str| OciReference::Tag(tag.to_owned());
    let check = async |reference: OciReference, revision: &str, want: &[(&str, &str)]| {
        let (got, files) = fetch(&fixture, &server, reference.clone(), &account)
            .await
            .unwrap();
        assert_eq!((got.as_str(), files), (revision, file_map(want)), "{reference:?}");
    };
    check(tag("v1.0.0"), &flux, &[("main.tf", "flux")]).await;
    let sent = blob_server.asked().len();
    check(OciReference::Digest(flux.clone()), &flux, &[("main.tf", "flux")]).await;
    assert_eq!(blob_server.asked().len(), sent, "the layer must be cached");
    check(
        OciReference::Semver("1.x".to_owned()),
        &tofu,
        &[("main.tf", "tofu")],
    )
    .await;
    check(tag("oras"), &oras, &[("main.tf", "plain"), ("modules/a.tf", "a")]).await;
    for (reference, kind, part) in [
        (tag("none"), FetchErrorKind::Absent, "404"),
        (tag("odd"), FetchErrorKind::Asked, "no layer of a supported type"),
        (tag("index"), FetchErrorKind::Asked, "image index"),
        (tag("out"), FetchErrorKind::Refused, "outside the package"),
        (tag("../x"), FetchErrorKind::Asked, "not a valid OCI tag"),
        (
            OciReference::Semver("9.x".to_owned()),
            FetchErrorKind::Absent,
            "no tag",
        ),
    ] {
        let error = fetch(&fixture, &server, reference, &account).await.unwrap_err();
        assert!(error.kind == kind && error.text.contains(part), "{error:?}");
    }
    for unauthorized in [Credentials::default(), Credentials::basic("me", "other")] {
        let error = fetch(&fixture, &server, tag("v1.0.0"), &unauthorized)
            .await
            .unwrap_err();
        assert_eq!(error.kind, FetchErrorKind::Denied, "{error}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn manifests_and_layers_must_match_their_digests() {
    let fixture = fixture();
    let mut registry = MockRegistry::default();
    let packed = tar_gz(&[("main.tf", "x")]);
    let layer = [("application/vnd.cncf.flux.content.v1.tar+gzip", &packed[..], "")];
    let manifest = registry.push("v1", MANIFEST, &layer);
    registry
        .blobs
        .insert(digest(&packed), tar_gz(&[("main.tf", "y")]));
    let other = registry.push("other", MANIFEST, &[]);
    let swapped = registry.manifests[&other].clone();
    registry.manifests.insert(manifest.clone(), swapped);
    let (server, _blob_server) = registry.serve().await;
    let account = Credentials::basic("me", "s3cret");
    for reference in [OciReference::Tag("v1".to_owned()), OciReference::Digest(manifest)] {
        let error = fetch(&fixture, &server, reference, &account).await.unwrap_err();
        assert_eq!(error.kind, FetchErrorKind::Changed, "{error}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn layers_are_limited_by_received_size_and_by_count() {
    let fixture = fixture_with(Limits {
        package_bytes: 10_000,
        ..Limits::default()
    });
    let mut registry = MockRegistry::default();
    let file = |name: &str| format!(r#""org.opencontainers.image.title":"{name}""#);
    let (one, two) = (vec![b'1'; 6000], vec![b'2'; 6000]);
    let (a, b) = (file("a"), file("b"));
    let layers = [("text/plain", &one[..], &*a), ("text/plain", &two[..], &*b)];
    registry.push("one", MANIFEST, &layers[..1]);
    registry.push("both", MANIFEST, &layers);
    // The manifest understates the layer sizes.
    let manifest = String::from_utf8(registry.manifests["both"].clone()).unwrap();
    let manifest = manifest.replace("\"size\":6000", "\"size\":1");
    registry
        .manifests
        .insert("both".to_owned(), manifest.into_bytes());
    let names: Vec<String> = (0..1001).map(|n| file(&n.to_string())).collect();
    let many: Vec<(&str, &[u8], &str)> = names
        .iter()
        .map(|name| ("text/plain", &b"x"[..], &**name))
        .collect();
    registry.push("many", MANIFEST, &many);
    let (server, _blob_server) = registry.serve().await;
    let account = Credentials::basic("me", "s3cret");
    let tag = |tag: &str| OciReference::Tag(tag.to_owned());
    fetch(&fixture, &server, tag("one"), &account).await.unwrap();
    for (name, part) in [("both", "limit of 10000 bytes"), ("many", "limit of 1000 layers")] {
        let error = fetch(&fixture, &server, tag(name), &account).await.unwrap_err();
        assert!(
            error.kind == FetchErrorKind::Refused && error.text.contains(part),
            "{error:?}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_tag_list_with_too_many_pages_is_rejected() {
    let server = Server::start(|_| {
        let page = answer(200, r#"{"tags":["v1.0.0"]}"#);
        with(page, "link", "</v2/team/app/tags/list?last=v1.0.0>; rel=\"next\"")
    })
    .await;
    let reference = OciReference::Semver("1.x".to_owned());
    let error = fetch(&fixture(), &server, reference, &Credentials::default())
        .await
        .unwrap_err();
    assert_eq!(error.kind, FetchErrorKind::Refused, "{error}");
    assert!(error.text.contains("limit of 100 pages"), "{error}");
}
