//! The OCI distribution protocol: authentication, tags, manifests and blobs.

use std::{collections::BTreeMap, fs::File};

use ashlar_net::address::{Address, encode};
use http::{StatusCode, header};
use serde::Deserialize;
use sha2::{Digest, Sha256};

use super::{OciReference, layers::Manifest};
use crate::{
    auth::{CredentialScope, Credentials, DOCKER_HUB, registry_host},
    error::{FetchError, Result, quoted},
    hash::is_sha256_digest,
    http::{HttpClient, Request, Response},
    semver_range::SemverRange,
};

/// The manifest size that registries must support. It also limits tag lists and token responses.
const MAX_DOCUMENT_BYTES: usize = 4 << 20;
const MAX_TAG_PAGES: usize = 100;
const MAX_TAGS: usize = 100_000;
const MANIFEST: &str = "application/vnd.oci.image.manifest.v1+json";
const DOCKER_MANIFEST: &str = "application/vnd.docker.distribution.manifest.v2+json";

/// A session with one repository of a registry.
pub(crate) struct Repository<'a> {
    http: &'a HttpClient,
    /// `https://HOST/v2/NAME/`
    pub(crate) base: Address,
    name: String,
    /// The caller's credentials, which answer the registry's `WWW-Authenticate` challenge.
    credentials: Credentials,
    /// The credentials that requests currently carry.
    auth: CredentialScope,
    deadline: std::time::Instant,
}

impl<'a> Repository<'a> {
    pub(crate) fn open(
        http: &'a HttpClient,
        url: &str,
        credentials: &Credentials,
        deadline: std::time::Instant,
    ) -> Result<Self> {
        let mut base = Address::parse(url)?;
        if base.scheme != "oci" {
            return Err(FetchError::invalid(format!(
                "{base} is not an OCI repository URL. It must start with oci://."
            )));
        }
        let mut credentials = credentials.with_url_userinfo(&base);
        base.user = None;
        base.password = None;
        base.query = None;

        let mut name = base.path.trim_matches('/').to_owned();
        if name.is_empty() || !name.split('/').all(is_valid_component) {
            return Err(FetchError::invalid(format!(
                "{base} has an invalid repository name. Use lowercase letters, digits, '.', '_' and '-', \
                 with '/' between components."
            )));
        }

        // Like other registry clients, use plain HTTP for a registry on loopback.
        let ip = base.host.parse::<std::net::IpAddr>();
        let is_loopback = base.host == "localhost" || ip.is_ok_and(|ip| ip.is_loopback());
        let scheme = if is_loopback { "http" } else { "https" };
        scheme.clone_into(&mut base.scheme);

        let host = registry_host(&base.authority());
        let account = credentials.registries.get(&host).cloned();
        if host == DOCKER_HUB {
            base.host = "registry-1.docker.io".to_owned();
            if !name.contains('/') {
                name = format!("library/{name}");
            }
        }
        base.path = format!("/v2/{name}/");

        if let Some((username, password)) = account {
            credentials.username = Some(username);
            credentials.password = Some(password);
            credentials.bearer_token = None;
        }
        // Start with only the bearer token, if any. The user name and password are not sent until the registry asks for them.
        let auth = CredentialScope::bearer(&base, credentials.bearer_token.clone(), &credentials);
        Ok(Self {
            http,
            name,
            credentials,
            auth,
            deadline,
            base,
        })
    }

    /// Requests `path`, and logs in if the registry requires it.
    async fn get(&mut self, path: &str, accept: &'static str) -> Result<Response> {
        let address = self.base.join(path)?;
        let request = Request::get(self.deadline).with(header::ACCEPT, accept);
        let mut response = self.http.send(&address, &self.auth, request.clone()).await?;
        if response.status == StatusCode::UNAUTHORIZED && response.address.origin() == self.base.origin() {
            self.log_in(&response).await?;
            response = self.http.send(&address, &self.auth, request).await?;
        }
        response.error_for_status()
    }

    /// Answers a `WWW-Authenticate` challenge with Basic credentials, or with a token from the realm that it names.
    async fn log_in(&mut self, unauthorized: &Response) -> Result<()> {
        let Some(challenge) = unauthorized.header(header::WWW_AUTHENTICATE) else {
            return Err(unauthorized.failure());
        };

        let (scheme, rest) = challenge.split_once(' ').unwrap_or((challenge, ""));
        let account = Credentials {
            bearer_token: None,
            ..self.credentials.clone()
        };
        if scheme.eq_ignore_ascii_case("basic") {
            if account.authorization().is_none() {
                return Err(unauthorized.failure());
            }
            self.auth = CredentialScope::for_origin(&self.base, account);
            return Ok(());
        }

        let parts = parse_challenge(rest);
        let realm = match parts.get("realm") {
            Some(realm) if scheme.eq_ignore_ascii_case("bearer") => Address::parse(realm)?,
            _ => return Err(unauthorized.failure()),
        };
        let token = self.request_token(realm, parts.get("service"), account).await?;
        self.auth = CredentialScope::bearer(&self.base, Some(token), &self.credentials);
        Ok(())
    }

    /// Asks the token service at `realm` for a token with which to pull from this repository.
    async fn request_token(
        &self,
        mut realm: Address,
        service: Option<&String>,
        account: Credentials,
    ) -> Result<String> {
        #[derive(Deserialize)]
        struct Token {
            token: Option<String>,
            access_token: Option<String>,
        }

        if realm.scheme != "https" && realm.origin() != self.base.origin() {
            return Err(FetchError::refused(format!(
                "{} requests authentication at {realm}, which is not encrypted. The token service must use \
                 HTTPS.",
                self.base
            )));
        }

        let scope = format!("repository:{}:pull", self.name);
        let service = service.map(|service| format!("service={}&", encode(service)));
        realm.query = Some(format!("{}scope={}", service.unwrap_or_default(), encode(&scope)));
        // The registry delegates authentication to this token service, so the service receives the credentials that are
        // meant for the registry.
        let auth = CredentialScope::for_origin(&realm, account);
        let request = Request::get(self.deadline);
        let mut response = self.http.send(&realm, &auth, request).await?.error_for_status()?;

        let body = response.read_limited(MAX_DOCUMENT_BYTES).await?;
        let token = serde_json::from_slice::<Token>(&body).ok();
        let token = token.and_then(|token| token.token.or(token.access_token));
        token.ok_or_else(|| {
            FetchError::denied(format!(
                "{realm} returned no access token for {}. Check the registry credentials.",
                self.base
            ))
        })
    }

    /// Downloads and parses a manifest, and returns it with its digest.
    pub(super) async fn manifest(&mut self, reference: &OciReference) -> Result<(String, Manifest)> {
        let (reference, expected) = match reference {
            OciReference::Tag(tag) => (tag.clone(), None),
            OciReference::Digest(digest) => (digest.clone(), Some(digest)),
            OciReference::Semver(range) => (self.newest(range).await?, None),
        };
        let is_allowed = |c: char| c.is_ascii_alphanumeric() || "._-:".contains(c);
        if reference.is_empty() || reference.len() > 200 || !reference.chars().all(is_allowed) {
            let reference = quoted(&reference);
            return Err(FetchError::invalid(format!(
                "{reference} is not a valid OCI tag or digest."
            )));
        }

        let accept = "application/vnd.oci.image.manifest.v1+json, application/vnd.docker.distribution.manifest.v2+json";
        let (digest, bytes) = self.document(&reference, accept).await?;
        if expected.is_some_and(|expected| *expected != digest) {
            return Err(self.digest_mismatch(&digest, &reference));
        }

        let manifest = serde_json::from_slice::<Manifest>(&bytes).map_err(|_| {
            FetchError::refused(format!(
                "Manifest {reference} of {} is not a valid OCI manifest.",
                self.base
            ))
        })?;
        let kind = &manifest.media_type;
        if !kind.is_empty() && kind != MANIFEST && kind != DOCKER_MANIFEST {
            return Err(FetchError::invalid(format!(
                "Reference {reference} of {} has the unsupported media type {}. Refer to a single artifact \
                 manifest instead of an image index.",
                self.base,
                quoted(kind)
            )));
        }
        Ok((digest, manifest))
    }

    /// Returns the digest and raw bytes of a manifest or index.
    pub(crate) async fn document(
        &mut self,
        reference: &str,
        accept: &'static str,
    ) -> Result<(String, Vec<u8>)> {
        let mut response = self.get(&format!("manifests/{reference}"), accept).await?;
        let bytes = response.read_limited(MAX_DOCUMENT_BYTES).await?;
        Ok((format!("sha256:{}", hex::encode(Sha256::digest(&bytes))), bytes))
    }

    pub(crate) fn digest_mismatch(&self, digest: &str, reference: &str) -> FetchError {
        FetchError::changed(format!(
            "{} returned a manifest with digest {digest} instead of the requested {reference}.",
            self.base
        ))
    }

    /// The tag with the newest version in `range`.
    async fn newest(&mut self, range: &str) -> Result<String> {
        let parsed = SemverRange::parse(range)?;
        let tags = self.tags().await?;
        let newest = parsed.newest(tags.iter().map(String::as_str));
        newest.map(str::to_owned).ok_or_else(|| {
            FetchError::absent(format!(
                "The repository {} has no tag with a version in the range {range:?}.",
                self.base
            ))
        })
    }

    pub(crate) async fn tags(&mut self) -> Result<Vec<String>> {
        #[derive(Deserialize)]
        struct Page {
            tags: Option<Vec<String>>,
        }

        let mut tags = Vec::new();
        let mut next = Some("tags/list?n=1000".to_owned());
        for _ in 0..MAX_TAG_PAGES {
            let Some(path) = next.take() else { break };
            let mut response = self.get(&path, "application/json").await?;
            let body = response.read_limited(MAX_DOCUMENT_BYTES).await?;
            let page: Page = serde_json::from_slice(&body)
                .map_err(|_| FetchError::refused(format!("{} returned an invalid tag list.", self.base)))?;
            tags.extend(page.tags.unwrap_or_default());
            if tags.len() > MAX_TAGS {
                return Err(FetchError::refused(format!(
                    "{} exceeds the limit of {MAX_TAGS} tags.",
                    self.base
                )));
            }
            next = next_page(response.header(header::LINK));
        }

        if next.is_some() {
            return Err(FetchError::refused(format!(
                "The tag list of {} exceeds the limit of {MAX_TAG_PAGES} pages. Remove unused tags.",
                self.base
            )));
        }
        Ok(tags)
    }

    /// Downloads a blob to `file`, and subtracts its size from `remaining`. The caller must verify the digest.
    pub(crate) async fn blob(&mut self, digest: &str, file: &mut File, remaining: &mut u64) -> Result<()> {
        if !is_sha256_digest(digest) {
            return Err(FetchError::invalid(format!(
                "{} has a layer with the unsupported digest {}. Only sha256 is supported.",
                self.base,
                quoted(digest)
            )));
        }
        let mut response = self.get(&format!("blobs/{digest}"), "*/*").await?;
        // Count the bytes received, because the size in the manifest is untrusted.
        *remaining -= response.save_part(file, *remaining).await?;
        Ok(())
    }
}

/// Whether `part` is valid between the slashes of a repository name.
fn is_valid_component(part: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || "._-".contains(c);
    part.starts_with(|c: char| c.is_ascii_alphanumeric()) && part.chars().all(is_allowed)
}

/// Parses the `NAME="VALUE",…` parameters of a challenge.
fn parse_challenge(text: &str) -> BTreeMap<String, String> {
    let mut parts = BTreeMap::new();
    let mut rest = text;
    while let Some((name, after)) = rest.split_once('=') {
        let name = name.trim_matches([',', ' ']).to_ascii_lowercase();
        let (value, after) = match after.strip_prefix('"') {
            Some(quoted) => quoted.split_once('"').unwrap_or((quoted, "")),
            None => after.split_once(',').unwrap_or((after, "")),
        };
        parts.insert(name, value.to_owned());
        rest = after;
    }
    parts
}

/// Extracts the URL from a `Link` header of the form `<…>; rel="next"`.
fn next_page(link: Option<&str>) -> Option<String> {
    let (address, rest) = link?.strip_prefix('<')?.split_once('>')?;
    rest.contains("next").then(|| address.to_owned())
}
