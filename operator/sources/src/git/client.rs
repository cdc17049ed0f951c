//! The steps of a git download: resolve the reference, look in the cache, fetch a pack and check it out.

use std::path::Path;

use ashlar_net::address::Address;
use gix_hash::ObjectId;
use tokio::runtime::Handle;

use super::{
    GitSource,
    checkout::{ObjectDatabase, Submodule},
    command::GitCommand,
    github_token::installation_credentials,
    monitor::TransferMonitor,
    parse_git_url,
    refs::{FetchTarget, Reference, Refs},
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

/// Performs one git download. Its methods must run on one of Tokio's blocking threads.
pub(crate) struct GitClient {
    context: FetchContext,
    auth: CredentialScope,

    /// Whether to run the installed `git` command.
    use_command: bool,
}

impl GitClient {
    pub(crate) fn new(context: FetchContext, auth: CredentialScope, use_command: bool) -> Self {
        Self {
            context,
            auth,
            use_command,
        }
    }

    /// Resolves the source's reference to a commit ID.
    pub(crate) fn revision(&self, source: &GitSource) -> Result<String> {
        let address = self.validate(source)?;
        match self.resolve(&address, &source.reference)?.1 {
            FetchTarget::Advertised { commit, .. } | FetchTarget::Commit(commit) => Ok(commit.to_string()),
            FetchTarget::CommitPrefix(_) => self.content(source).map(|content| content.revision),
        }
    }

    /// Returns the source's files from the cache, or downloads them.
    pub(crate) fn content(&self, source: &GitSource) -> Result<Content> {
        let address = self.validate(source)?;
        // Contact the server even for a cached commit, so that it checks the caller's access.
        let (remote, target) = self.resolve(&address, &source.reference)?;
        // A tree with submodules is never indexed, because a cache hit would skip the access checks of their servers.
        let submodules = if source.submodules {
            "has no submodules"
        } else {
            ""
        };
        let cache = &self.context.cache;
        let repository = address.without_userinfo();
        if let FetchTarget::Advertised { commit, .. } | FetchTarget::Commit(commit) = &target {
            let key = ["git", &repository, &commit.to_string(), submodules];
            if let Some(content) = cache.read_index(&key)? {
                return Ok(content);
            }
        }
        let staging = cache.staging()?;
        let mut tree = self.context.tree_builder(&staging);
        let (commit, nested, metadata) = self.fetch(&address, remote, &target, "", &staging, &mut tree)?;
        for submodule in nested.iter().filter(|_| source.submodules) {
            self.fetch_submodule(&address, submodule, 1, &staging, &mut tree)?;
        }
        let mut content = cache.insert(&staging, tree.finish()?, &commit.to_string())?;
        content.commit = Some(metadata.into());
        if !source.submodules || nested.is_empty() {
            let key = ["git", &repository, &content.revision, submodules];
            cache.write_index(&key, &content)?;
        }
        Ok(content)
    }

    fn validate(&self, source: &GitSource) -> Result<Address> {
        source.reference.validate()?;
        let address = source.address()?;
        match &*address.scheme {
            "https" | "http" | "ssh" => Ok(address),
            "file" if !self.context.http.egress.is_restricted() && self.use_command => Ok(address),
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

    fn refs(&self, address: &Address, prefixes: &[String]) -> Result<(Option<Remote>, Refs)> {
        if self.use_command {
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

    /// Downloads a commit and writes its files under `prefix`. Returns its ID, submodules and metadata.
    fn fetch(
        &self,
        address: &Address,
        remote: Option<Remote>,
        target: &FetchTarget,
        prefix: &str,
        staging: &Staging,
        tree: &mut TreeBuilder,
    ) -> Result<(ObjectId, Vec<Submodule>, CommitMetadata)> {
        let objects_dir = tempfile::tempdir_in(staging.scratch())
            .map_err(|error| FetchError::local("Failed to create a directory for git objects", &error))?;
        let (mut objects, id) = self.fetch_objects(address, remote, target, objects_dir.path())?;
        let (id, commit) = objects.peel_to_commit(id)?;
        let submodules = objects.check_out(&commit, prefix, tree)?;
        Ok((id, submodules, CommitMetadata::parse(&commit)))
    }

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
        let url = &submodule.url;
        let address = if url.starts_with("./") || url.starts_with("../") {
            // Git resolves a relative URL as if the parent URL were a directory.
            let dir = Address {
                path: format!("{}/", parent.path.trim_end_matches('/')),
                ..parent.clone()
            };
            let mut address = dir.join(url)?;
            address.user.clone_from(&parent.user);
            address.password.clone_from(&parent.password);
            address
        } else {
            parse_git_url(url)?
        };
        if address.scheme == "file" && parent.scheme != "file" {
            return Err(FetchError::refused(format!(
                "Submodule {} of {parent} refers to a local path, which is not allowed in a remote \
                 repository.",
                quoted(&submodule.path)
            )));
        }
        let reference = Reference::Commit(submodule.commit.to_string());
        self.validate(&GitSource::new(address.without_userinfo(), reference))?;
        let remote = (!self.use_command).then(|| self.connect(&address)).transpose()?;
        let target = FetchTarget::Commit(submodule.commit);
        let with_context = |error: FetchError| {
            let path = quoted(&submodule.path);
            let text = format!("Failed to fetch submodule {path} of {parent}: {error}");
            FetchError::new(error.kind, text)
        };
        let fetched = self.fetch(&address, remote, &target, &submodule.path, staging, tree);
        for nested in fetched.map_err(with_context)?.1 {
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
                Some(remote) => remote.fetch_pack(&[id], true, dir).map(|bundle| vec![bundle]),
                None => self.command(address)?.fetch(&[id.to_string()], true, dir),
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
        let prefixes = ["refs/heads/", "refs/tags/"].map(str::to_owned);
        let history_dir = dir.join("all");
        std::fs::create_dir(&history_dir)
            .map_err(|error| FetchError::local("Failed to create a directory for git objects", &error))?;
        let (remote, refs) = self.refs(address, &prefixes)?;
        let is_wanted = |name: &str| prefixes.iter().any(|prefix| name.starts_with(prefix));
        let wanted = refs.0.iter().filter(|reference| is_wanted(&reference.name));
        let ids: Vec<ObjectId> = wanted.map(|reference| reference.id).collect();
        let bundles = match remote {
            Some(remote) => vec![remote.fetch_pack(&ids, false, &history_dir)?],
            None => {
                let specs = prefixes.map(|prefix| format!("{prefix}*"));
                self.command(address)?.fetch(&specs, false, &history_dir)?
            }
        };
        let mut objects = ObjectDatabase::new(&self.context, bundles);
        let id = match target {
            FetchTarget::Advertised { id, .. } | FetchTarget::Commit(id) => *id,
            FetchTarget::CommitPrefix(prefix) => objects.find_commit_by_prefix(prefix)?,
        };
        Ok((objects, id))
    }
}
