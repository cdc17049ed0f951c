//! Selects the download method for a package address, and interprets its query parameters as Terraform does.

use ashlar_config::source::{ModuleSource, RemotePackage, SourceError};
use ashlar_net::address::{Address, redacted, split_query};
use base64::{Engine, engine::general_purpose::STANDARD};

use super::{local::fetch_local, subdir::extract_subdir};
use crate::{
    auth::{CredentialScope, Credentials, Keyring},
    bucket::{self, Bucket, gcs::GcsBucket, s3::S3Bucket},
    cache::Content,
    context::{FetchContext, run_blocking},
    error::{FetchError, Result},
    git::{
        GitSource,
        client::{GitClient, GitImplementation},
        refs::Reference,
    },
    oci::{self, OciReference, OciSource},
};

/// The download of one package, including its `X-Terraform-Get` redirects.
pub(crate) struct PackageFetch<'a> {
    pub(crate) context: FetchContext,
    keyring: &'a Keyring,
    git: GitImplementation,
    redirects_remaining: usize,
    /// The pinned commit, which overrides the `ref` parameter.
    commit: Option<&'a str>,
}

impl<'a> PackageFetch<'a> {
    pub(crate) fn new(
        context: FetchContext,
        keyring: &'a Keyring,
        commit: Option<&'a str>,
        git: GitImplementation,
    ) -> Self {
        Self {
            redirects_remaining: context.http.limits.redirects,
            context,
            keyring,
            git,
            commit,
        }
    }

    pub(crate) fn auth(&self) -> CredentialScope {
        CredentialScope::Keyring(self.keyring.clone())
    }

    /// Downloads the whole package, ignoring the source's subdirectory.
    pub(crate) async fn fetch(&mut self, source: &RemotePackage) -> Result<Content> {
        let address = Address::parse(&source.address)?;
        let getter = source.getter.as_deref().unwrap_or(&address.scheme).to_owned();
        match &*getter {
            "git" => self.fetch_git(address).await,
            "oci" => self.fetch_oci(address).await,
            "s3" | "gcs" => self.fetch_bucket(&getter, address).await,
            "http" | "https" => self.fetch_http(address).await,
            "file" => fetch_local(&self.context, address).await,
            "hg" => Err(FetchError::invalid(format!(
                "{address} is a Mercurial repository, which is not supported. Use git or an archive."
            ))),
            other => Err(FetchError::invalid(format!(
                "{address} has the unsupported source type {other}. For a git repository, prefix the URL \
                 with git::."
            ))),
        }
    }

    /// Fetches the package that the response from `from` redirects to.
    pub(crate) async fn follow(&mut self, location: &str, from: &Address) -> Result<Content> {
        let package = parse_package_location(location, from)?;
        if from.scheme == "https" && has_scheme(&package, "http") {
            return Err(FetchError::refused(format!(
                "{from} refers to a package URL that is not encrypted. The URL must use HTTPS."
            )));
        }
        self.redirects_remaining = self.redirects_remaining.checked_sub(1).ok_or_else(|| {
            let limit = self.context.http.limits.redirects;
            FetchError::refused(format!(
                "{from} redirects more than {limit} times. Check for a redirect loop."
            ))
        })?;

        let content = Box::pin(self.fetch(&package)).await?;
        extract_subdir(&self.context.with_new_deadline(), content, &package.folder).await
    }

    async fn fetch_git(&self, mut address: Address) -> Result<Content> {
        let reference = address.take_parameter("ref");
        let key = address.take_parameter("sshkey");
        // The history is never needed, so `depth` has no effect.
        address.take_parameter("depth");
        let reference = match (self.commit, reference) {
            (Some(commit), _) => Reference::Commit(commit.to_owned()),
            (None, Some(name)) if !name.is_empty() => Reference::Name(name),
            _ => Reference::Head,
        };

        let auth = match key {
            None => self.auth(),
            Some(key) => {
                let identity = decode_ssh_key(&key).ok_or_else(|| {
                    FetchError::invalid("The sshkey parameter must be a base64-encoded PEM private key.")
                })?;
                let credentials = Credentials {
                    identity: Some(identity),
                    ..self.keyring.for_address(&address)
                };
                CredentialScope::for_origin(&address, credentials)
            }
        };

        let source = GitSource {
            url: address.with_userinfo(),
            reference,
            submodules: true,
        };
        let implementation = self.git;
        run_blocking(&self.context.with_new_deadline(), move |context| {
            GitClient::new(context, auth, implementation).content(&source)
        })
        .await
    }

    async fn fetch_bucket(&self, getter: &str, mut address: Address) -> Result<Content> {
        let credentials = self.keyring.for_address(&address);
        let archive = address.take_parameter("archive");
        let bucket = match getter {
            "s3" => Bucket::S3(S3Bucket::open(&self.context, address, credentials)?.into()),
            _ => Bucket::Gcs(GcsBucket::open(&self.context, address, credentials).await?.into()),
        };
        bucket::fetch(&self.context, bucket, archive.as_deref()).await
    }

    async fn fetch_oci(&self, mut address: Address) -> Result<Content> {
        let tag = address.take_parameter("tag");
        let digest = address.take_parameter("digest");
        if address.query.is_some() {
            return Err(FetchError::invalid(format!(
                "{address} has an unsupported query parameter. Only tag and digest are allowed."
            )));
        }

        let reference = match (tag, digest) {
            (Some(_), Some(_)) => {
                return Err(FetchError::invalid(format!(
                    "{address} specifies both a tag and a digest. Remove one of them."
                )));
            }
            (None, Some(digest)) => OciReference::Digest(digest),
            (tag, None) => OciReference::Tag(tag.unwrap_or_else(|| "latest".to_owned())),
        };

        // The keyring selects credentials by the URL that is requested.
        let https = Address {
            scheme: "https".to_owned(),
            ..address.clone()
        };
        let source = OciSource {
            url: address.with_userinfo(),
            reference,
        };
        let credentials = self.keyring.for_address(&https);
        oci::fetch(&self.context.with_new_deadline(), &source, &credentials).await
    }
}

/// Decodes the `sshkey` parameter, in which URL decoding has turned each `+` into a space.
fn decode_ssh_key(parameter: &str) -> Option<String> {
    let bytes = STANDARD.decode(parameter.replace(' ', "+")).ok()?;
    String::from_utf8(bytes).ok()
}

/// Compares the URL scheme, ignoring case and any prefix such as `git::`.
pub(crate) fn has_scheme(package: &RemotePackage, scheme: &str) -> bool {
    let actual = package.address.split_once(':');
    actual.is_some_and(|(actual, _)| actual.eq_ignore_ascii_case(scheme))
}

/// Parses a package location from a server: either a module source address, or a URL relative to `from`.
pub(crate) fn parse_package_location(location: &str, from: &Address) -> Result<RemotePackage> {
    let is_relative = location.starts_with('/') || location.starts_with("./") || location.starts_with("../");
    let text = if is_relative {
        resolve_relative(location, from)?
    } else {
        location.to_owned()
    };

    let has_version_constraint = false;
    match ModuleSource::parse(&text, has_version_constraint) {
        Ok(ModuleSource::Remote(package)) => {
            // A remote server must not be able to select local files.
            if has_scheme(&package, "file") || package.getter.as_deref() == Some("file") {
                return Err(FetchError::refused(format!(
                    "{from} refers to a local path, which is not allowed for a remote source."
                )));
            }
            Ok(package)
        }
        Ok(_) | Err(SourceError::NoKind | SourceError::Malformed(_)) => Err(FetchError::refused(format!(
            "{from} returned an invalid package location: {}.",
            redacted(location)
        ))),
    }
}

/// Resolves the path of `PATH[//SUBDIRECTORY][?QUERY]` against `from`, and retains the other parts.
fn resolve_relative(location: &str, from: &Address) -> Result<String> {
    let (path, dir) = location.split_once("//").unwrap_or((location, ""));
    let (path, path_query) = split_query(path);
    let (dir, dir_query) = split_query(dir);

    let mut address = from.join(path)?;
    address.query = None;
    let base = address.without_userinfo();
    let separator = if dir.is_empty() { "" } else { "//" };
    let query = path_query
        .or(dir_query)
        .map_or(String::new(), |query| format!("?{query}"));
    Ok(format!("{base}{separator}{dir}{query}"))
}
