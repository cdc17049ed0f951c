//! The entry point for downloads, with one method for each kind of source.

pub(crate) mod module;

use std::path::PathBuf;

use crate::{
    auth::{CredentialScope, Credentials},
    cache::{Cache, Content},
    context::{FetchContext, run_blocking},
    derive::{self, Merged},
    egress::EgressPolicy,
    error::Result,
    flux,
    git::{
        GitSource,
        client::{GitClient, GitImplementation},
    },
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
    git: GitImplementation,
    public_registry: PublicRegistry,
}

impl Fetcher {
    /// Creates a fetcher. Other processes may use the `cache` directory concurrently.
    pub fn new(cache: PathBuf, limits: Limits, egress: EgressPolicy) -> Result<Self> {
        Ok(Self {
            cache: Cache::new(cache, limits.clone())?,
            http: HttpClient::new(egress, limits)?,
            git: GitImplementation::BuiltIn,
            public_registry: PublicRegistry::default(),
        })
    }

    /// Uses the installed `git` command, as Terraform does, with the user's SSH agent, SSH configuration and credential
    /// helpers. Of the credentials that the caller passes, git then receives only an SSH private key.
    pub fn with_git_program(mut self) -> Self {
        self.git = GitImplementation::Command;
        self
    }

    /// Selects the registry that serves modules on the default registry host. A module's *pin*, the record of its
    /// resolved version, still names the default host.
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

    /// Returns the name of the default branch of the source's repository, such as `main`. The source's reference has no effect.
    ///
    /// Returns `None` if the repository is empty, if its `HEAD` is detached, or if the server does not report the name.
    pub async fn git_default_branch(
        &self,
        source: &GitSource,
        credentials: &Credentials,
    ) -> Result<Option<String>> {
        self.run_git(source, credentials, GitClient::default_branch).await
    }

    async fn run_git<T: Send + 'static>(
        &self,
        source: &GitSource,
        credentials: &Credentials,
        operation: fn(&GitClient, &GitSource) -> Result<T>,
    ) -> Result<T> {
        let auth = CredentialScope::for_origin(&source.address()?, credentials.clone());
        let source = source.clone();
        let implementation = self.git;
        run_blocking(&self.context(), move |context| {
            operation(&GitClient::new(context, auth, implementation), &source)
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

    /// Merges `head` into `target` as `git merge` does, given the files of their merge base. The result has the
    /// revision of `head`.
    ///
    /// The arguments should come from [`Self::git`]. In content from [`Self::cached`], links count as ordinary files.
    /// Some merges that Git completes are reported as conflicts; see [`Merged::conflicts`].
    pub async fn merge(&self, ancestor: &Content, target: &Content, head: &Content) -> Result<Merged> {
        let ancestor = ancestor.clone();
        let target = target.clone();
        let head = head.clone();
        run_blocking(&self.context(), move |context| {
            derive::merge(&context, &ancestor, &target, &head)
        })
        .await
    }

    /// Selects the files that Flux's source-controller would put into the artifact of a GitRepository with this
    /// checkout, `spec.ignore` and `spec.sparseCheckout`. The result has the revision of `checkout`.
    ///
    /// `checkout` should come from [`Self::git`] or [`Self::merge`]. In content from [`Self::cached`], links count as
    /// ordinary files. Like Flux, this method fails if a sparse checkout path does not exist.
    pub async fn as_flux_artifact(
        &self,
        checkout: &Content,
        ignore: Option<&str>,
        sparse_checkout: &[String],
    ) -> Result<Content> {
        let checkout = checkout.clone();
        let sparse_checkout = sparse_checkout.to_vec();
        let ignore = ignore.unwrap_or_default().to_owned();
        run_blocking(&self.context(), move |context| {
            derive::flux_artifact(&context, &checkout, &ignore, &sparse_checkout)
        })
        .await
    }

    /// Looks up cached content without contacting its source. The digest must come from trusted storage, because this
    /// method performs no access check.
    pub async fn cached(&self, digest: &str, revision: &str) -> Result<Option<Content>> {
        let digest = digest.to_owned();
        let revision = revision.to_owned();
        run_blocking(&self.context(), move |context| {
            context.cache.find(&digest, &revision)
        })
        .await
    }
}
