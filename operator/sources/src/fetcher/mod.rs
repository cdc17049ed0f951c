//! The entry point for downloads, with one method for each kind of source.

pub(crate) mod module;

use std::path::PathBuf;

use crate::{
    auth::{CredentialScope, Credentials},
    cache::{Cache, Content},
    context::{FetchContext, run_blocking},
    egress::EgressPolicy,
    error::Result,
    flux,
    git::{GitSource, client::GitClient},
    http::HttpClient,
    limits::Limits,
    oci::{self, OciSource},
    registry::public::PublicRegistry,
};

/// Downloads sources into a shared cache. It is cheap to clone, and needs a Tokio runtime with I/O and timers.
#[derive(Clone)]
pub struct Fetcher {
    http: HttpClient,
    cache: Cache,
    use_git_command: bool,
    public_registry: PublicRegistry,
}

impl Fetcher {
    /// Creates a fetcher. Other processes may use the `cache` directory concurrently.
    pub fn new(cache: PathBuf, limits: Limits, egress: EgressPolicy) -> Result<Self> {
        Ok(Self {
            cache: Cache::new(cache, limits.clone())?,
            http: HttpClient::new(egress, limits)?,
            use_git_command: false,
            public_registry: PublicRegistry::default(),
        })
    }

    /// Uses the installed `git` command, as Terraform does, with the user's SSH agent, SSH configuration and credential
    /// helpers. Of the credentials that the caller passes, git then receives only an SSH private key.
    pub fn with_git_program(mut self) -> Self {
        self.use_git_command = true;
        self
    }

    /// Selects the registry for modules on the default host. Their pins retain that host.
    #[must_use]
    pub fn with_public_registry(mut self, registry: PublicRegistry) -> Self {
        self.public_registry = registry;
        self
    }

    /// The limits for each download and for the cache.
    pub fn limits(&self) -> &Limits {
        &self.http.limits
    }

    fn context(&self) -> FetchContext {
        FetchContext::new(&self.http, &self.cache)
    }

    /// Downloads the files of a commit. The revision is the commit ID.
    pub async fn git(&self, source: &GitSource, credentials: &Credentials) -> Result<Content> {
        self.run_git(source, credentials, GitClient::content).await
    }

    /// Resolves a reference to its current commit ID. Only an abbreviated ID requires a download.
    pub async fn git_revision(&self, source: &GitSource, credentials: &Credentials) -> Result<String> {
        self.run_git(source, credentials, GitClient::revision).await
    }

    async fn run_git<T: Send + 'static>(
        &self,
        source: &GitSource,
        credentials: &Credentials,
        operation: fn(&GitClient, &GitSource) -> Result<T>,
    ) -> Result<T> {
        let auth = CredentialScope::for_origin(&source.address()?, credentials.clone());
        let (source, use_command) = (source.clone(), self.use_git_command);
        run_blocking(&self.context(), move |context| {
            operation(&GitClient::new(context, auth, use_command), &source)
        })
        .await
    }

    /// Downloads the files of an OCI artifact. The revision is the manifest digest.
    pub async fn oci(&self, source: &OciSource, credentials: &Credentials) -> Result<Content> {
        oci::fetch(&self.context(), source, credentials).await
    }

    /// Resolves a reference to its current manifest digest, without downloading any layer.
    pub async fn oci_revision(&self, source: &OciSource, credentials: &Credentials) -> Result<String> {
        oci::revision(&self.context(), source, credentials).await
    }

    /// Downloads a Flux artifact, a gzipped tar archive, and verifies its `sha256:` digest before unpacking it.
    /// `revision` is the revision that the Flux source reports.
    pub async fn artifact(&self, url: &str, digest: &str, revision: &str) -> Result<Content> {
        flux::fetch(&self.context(), url, digest, revision).await
    }

    /// Looks up cached content without contacting its source. The digest must come from trusted storage, because this
    /// method performs no access check.
    pub async fn cached(&self, digest: &str, revision: &str) -> Result<Option<Content>> {
        let (digest, revision) = (digest.to_owned(), revision.to_owned());
        run_blocking(&self.context(), move |context| {
            context.cache.find(&digest, &revision)
        })
        .await
    }
}
