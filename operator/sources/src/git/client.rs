//! The steps of a git download: resolve the reference, look in the cache, fetch a pack and check it out.

use std::path::Path;

use ashlar_net::address::Address;
use gix_hash::ObjectId;
use gix_pack::Bundle;
use tokio::runtime::Handle;

use super::{
    GitSource,
    checkout::{ObjectDatabase, Submodule},
    command::GitCommand,
    github_token::installation_credentials,
    monitor::TransferMonitor,
    parse_git_url,
    refs::{Depth, FetchTarget, Reference, Refs},
    remote::Remote,
};
use crate::{
    auth::CredentialScope,
    cache::{Content, Staging},
    commit::CommitMetadata,
    context::FetchContext,
    error::{FetchError, FetchErrorKind, Result, local_path_error, quoted},
    tree::TreeBuilder,
};

const MAX_SUBMODULE_DEPTH: usize = 5;

/// Selects the code that speaks the git protocol.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum GitImplementation {
    /// This crate, with `gix`.
    BuiltIn,
    /// The installed `git` command.
    Command,
}

/// Performs one git download. Its methods must run on one of Tokio's blocking threads.
pub(crate) struct GitClient {
    context: FetchContext,
    auth: CredentialScope,
    implementation: GitImplementation,
}

/// A commit whose files have been written.
struct CheckedOut {
    commit: ObjectId,
    submodules: Vec<Submodule>,
    metadata: CommitMetadata,
}

impl GitClient {
    pub(crate) fn new(
        context: FetchContext,
        auth: CredentialScope,
        implementation: GitImplementation,
    ) -> Self {
        Self {
            context,
            auth,
            implementation,
        }
    }

    fn uses_command(&self) -> bool {
        self.implementation == GitImplementation::Command
    }

    /// Resolves the source's reference to a commit ID.
    pub(crate) fn revision(&self, source: &GitSource) -> Result<String> {
        let address = self.validate(source)?;
        match self.resolve(&address, &source.reference)?.1 {
            FetchTarget::Advertised { commit, .. } | FetchTarget::Commit(commit) => Ok(commit.to_string()),
            FetchTarget::CommitPrefix(_) => self.content(source).map(|content| content.revision),
        }
    }

    /// Asks the server for the name of the repository's default branch.
    pub(crate) fn default_branch(&self, source: &GitSource) -> Result<Option<String>> {
        let address = self.validate(source)?;
        let (_, refs) = self.refs(&address, &Reference::Head.prefixes())?;
        Ok(refs.default_branch().map(str::to_owned))
    }

    /// Returns the source's files from the cache, or downloads them.
    pub(crate) fn content(&self, source: &GitSource) -> Result<Content> {
        let address = self.validate(source)?;
        // Contact the server even for a cached commit, so that it checks the caller's access.
        let (remote, target) = self.resolve(&address, &source.reference)?;

        // The cache's index finds downloaded files by repository and commit. A download that includes submodules is
        // never indexed, because a cache hit would skip the access checks of the submodules' servers.
        //
        // A source that asks for submodules can still use the index if the commit has none. `submodule_key` separates
        // such entries from those of downloads that did not ask for submodules, whose files may be incomplete.
        let submodule_key = if source.submodules {
            "has no submodules"
        } else {
            ""
        };
        let cache = &self.context.cache;
        let repository = address.without_userinfo();
        if let FetchTarget::Advertised { commit, .. } | FetchTarget::Commit(commit) = &target {
            let key = ["git", &repository, &commit.to_string(), submodule_key];
            if let Some(content) = cache.read_index(&key)? {
                return Ok(content);
            }
        }

        let staging = cache.staging()?;
        let mut tree = self.context.tree_builder(&staging);
        let checked_out = self.fetch(&address, remote, &target, "", &staging, &mut tree)?;
        if source.submodules {
            for submodule in &checked_out.submodules {
                self.fetch_submodule(&address, submodule, 1, &staging, &mut tree)?;
            }
        }

        let mut content = cache.insert(&staging, tree.finish()?, &checked_out.commit.to_string())?;
        content.commit = Some(checked_out.metadata.into());
        if !source.submodules || checked_out.submodules.is_empty() {
            let key = ["git", &repository, &content.revision, submodule_key];
            cache.write_index(&key, &content)?;
        }
        Ok(content)
    }

    /// Checks the reference and the URL's scheme, and returns the parsed URL.
    fn validate(&self, source: &GitSource) -> Result<Address> {
        source.reference.validate()?;
        let address = source.address()?;
        match &*address.scheme {
            "https" | "http" | "ssh" => Ok(address),
            "file" if !self.context.http.egress.is_restricted() && self.uses_command() => Ok(address),
            "file" => Err(local_path_error(address)),
            scheme => Err(FetchError::invalid(format!(
                "The git URL {address} has the unsupported scheme {scheme}. Use https, http or ssh."
            ))),
        }
    }

    /// Resolves a reference on the server. Also returns the open connection, unless the `git` command is used.
    fn resolve(&self, address: &Address, reference: &Reference) -> Result<(Option<Remote>, FetchTarget)> {
        let (remote, refs) = self.refs(address, &reference.prefixes())?;
        let target = refs.resolve(reference, &address.to_string())?;
        Ok((remote, target))
    }

    /// Lists the references with these prefixes. Also returns the open connection, unless the `git` command is used.
    fn refs(&self, address: &Address, prefixes: &[String]) -> Result<(Option<Remote>, Refs)> {
        if self.uses_command() {
            let refs = self.command(address)?.refs(prefixes)?;
            return Ok((None, refs));
        }
        let mut remote = self.connect(address)?;
        let refs = remote.refs(prefixes)?;
        Ok((Some(remote), refs))
    }

    fn command<'a>(&'a self, address: &'a Address) -> Result<GitCommand<'a>> {
        let identity = self.auth.for_address(address).identity;
        GitCommand::new(&self.context, address, identity.as_deref())
    }

    /// The credentials for HTTP, with a GitHub App's key exchanged for a token.
    fn http_auth(&self, address: &Address) -> Result<CredentialScope> {
        let credentials = self.auth.for_address(address);
        // A password in the URL takes precedence over the app.
        let (Some(app), None) = (&credentials.github_app, &address.password) else {
            return Ok(self.auth.clone());
        };
        let log_in = installation_credentials(app, &self.context, address, &credentials);
        let credentials = Handle::current().block_on(log_in)?;
        Ok(CredentialScope::for_origin(address, credentials))
    }

    fn connect(&self, address: &Address) -> Result<Remote> {
        let http = &self.context.http;
        let monitor = TransferMonitor::new(&http.limits, self.context.deadline);
        let transport = match &*address.scheme {
            "ssh" => super::ssh::transport(http, &self.auth, address, &monitor)?,
            _ => super::http::transport(http, &self.http_auth(address)?, address, &monitor)?,
        };
        Remote::handshake(transport, monitor, address.to_string())
    }

    /// Downloads a commit and writes its files under `prefix`. Without `remote`, the `git` command downloads it.
    fn fetch(
        &self,
        address: &Address,
        remote: Option<Remote>,
        target: &FetchTarget,
        prefix: &str,
        staging: &Staging,
        tree: &mut TreeBuilder,
    ) -> Result<CheckedOut> {
        let objects_dir = tempfile::tempdir_in(staging.scratch())
            .map_err(|error| FetchError::local("Failed to create a directory for git objects", &error))?;

        let (mut objects, id) = self.fetch_objects(address, remote, target, objects_dir.path())?;
        let (id, commit) = objects.peel_to_commit(id)?;
        let submodules = objects.check_out(&commit, prefix, tree)?;
        Ok(CheckedOut {
            commit: id,
            submodules,
            metadata: CommitMetadata::parse(&commit),
        })
    }

    /// Downloads a submodule of the repository at `parent`, and then its own submodules.
    fn fetch_submodule(
        &self,
        parent: &Address,
        submodule: &Submodule,
        depth: usize,
        staging: &Staging,
        tree: &mut TreeBuilder,
    ) -> Result<()> {
        if depth > MAX_SUBMODULE_DEPTH {
            return Err(FetchError::refused(format!(
                "The submodules of {parent} are nested deeper than the limit of {MAX_SUBMODULE_DEPTH}."
            )));
        }
        let address = submodule_address(parent, &submodule.url)?;

        if address.scheme == "file" && parent.scheme != "file" {
            return Err(FetchError::refused(format!(
                "Submodule {} of {parent} refers to a local path, which is not allowed in a remote \
                 repository.",
                quoted(&submodule.path)
            )));
        }
        let reference = Reference::Commit(submodule.commit.to_string());
        self.validate(&GitSource::new(address.without_userinfo(), reference))?;

        let remote = if self.uses_command() {
            None
        } else {
            Some(self.connect(&address)?)
        };
        let target = FetchTarget::Commit(submodule.commit);
        let with_context = |error: FetchError| {
            let path = quoted(&submodule.path);
            let text = format!("Failed to fetch submodule {path} of {parent}: {error}");
            FetchError::new(error.kind, text)
        };
        let fetched = self.fetch(&address, remote, &target, &submodule.path, staging, tree);
        for nested in fetched.map_err(with_context)?.submodules {
            self.fetch_submodule(&address, &nested, depth + 1, staging, tree)
                .map_err(with_context)?;
        }
        Ok(())
    }

    /// Tries a shallow fetch of the target, and falls back to the history of all branches and tags.
    fn fetch_objects(
        &self,
        address: &Address,
        remote: Option<Remote>,
        target: &FetchTarget,
        dir: &Path,
    ) -> Result<(ObjectDatabase<'_>, ObjectId)> {
        if let FetchTarget::Advertised { id, .. } | FetchTarget::Commit(id) = *target {
            let fetched = match remote {
                Some(remote) => remote
                    .fetch_pack(&[id], Depth::Shallow, dir)
                    .map(|bundle| vec![bundle]),
                None => self
                    .command(address)?
                    .fetch(&[id.to_string()], Depth::Shallow, dir),
            };
            match fetched {
                Ok(bundles) => return Ok((ObjectDatabase::new(&self.context, bundles), id)),
                // Some servers send an unadvertised commit only as part of the history of an advertised reference.
                Err(error)
                    if matches!(target, FetchTarget::Commit(_))
                        && matches!(error.kind, FetchErrorKind::Absent | FetchErrorKind::Unreachable) => {}
                Err(error) => return Err(error),
            }
        }

        let mut objects = ObjectDatabase::new(&self.context, self.fetch_history(address, dir)?);

        let id = match target {
            FetchTarget::Advertised { id, .. } | FetchTarget::Commit(id) => *id,
            FetchTarget::CommitPrefix(prefix) => objects.find_commit_by_prefix(prefix)?,
        };
        Ok((objects, id))
    }

    /// Downloads the history of all branches and tags into a subdirectory of `dir`.
    fn fetch_history(&self, address: &Address, dir: &Path) -> Result<Vec<Bundle>> {
        let history_dir = dir.join("all");
        std::fs::create_dir(&history_dir)
            .map_err(|error| FetchError::local("Failed to create a directory for git objects", &error))?;

        let prefixes = ["refs/heads/", "refs/tags/"].map(str::to_owned);
        let (remote, refs) = self.refs(address, &prefixes)?;
        let Some(remote) = remote else {
            let refspecs = prefixes.map(|prefix| format!("{prefix}*"));
            return self.command(address)?.fetch(&refspecs, Depth::Full, &history_dir);
        };

        let is_wanted = |name: &str| prefixes.iter().any(|prefix| name.starts_with(prefix));
        let wanted = refs.0.iter().filter(|reference| is_wanted(&reference.name));
        let ids: Vec<ObjectId> = wanted.map(|reference| reference.id).collect();
        Ok(vec![remote.fetch_pack(&ids, Depth::Full, &history_dir)?])
    }
}

/// Resolves the URL of a submodule. A relative one inherits the user and password of `parent`.
fn submodule_address(parent: &Address, url: &str) -> Result<Address> {
    let is_relative = url.starts_with("./") || url.starts_with("../");
    if !is_relative {
        return parse_git_url(url);
    }

    // Git resolves a relative URL as if the parent URL were a directory.
    let dir = Address {
        path: format!("{}/", parent.path.trim_end_matches('/')),
        ..parent.clone()
    };
    let mut address = dir.join(url)?;
    address.user.clone_from(&parent.user);
    address.password.clone_from(&parent.password);
    Ok(address)
}
