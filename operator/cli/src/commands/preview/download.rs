//! Downloads a previewed Workspace's source and modules.
//!
//! Credential Secrets are optional here: a developer usually has personal access to a repository, but not the
//! cluster's deploy key.

use std::{collections::BTreeMap, path::Path};

use anyhow::{Context, bail};
use ashlar_api::{GitSource, OciSource, SecretRef};
use ashlar_runner::{ModuleInstaller, Pins};
use ashlar_sources::{
    Content, Credentials, EgressPolicy, Fetcher, Keyring, Limits, OciReference, Reference, redacted,
};

use super::manifests::Manifests;
use crate::{
    local::{cli_config, credentials, packages::announce_downloads, paths},
    ui::Printer,
};

pub(super) struct Downloader<'a> {
    manifests: &'a Manifests,
    fetcher: Fetcher,
    local_credentials: Keyring,
    printer: Printer,
}

impl<'a> Downloader<'a> {
    pub(super) fn new(manifests: &'a Manifests, scratch: &Path, printer: &Printer) -> anyhow::Result<Self> {
        let cache = paths::cache_dir(scratch).join("sources");
        Ok(Self {
            manifests,
            fetcher: Fetcher::new(cache, Limits::default(), EgressPolicy::unrestricted())?
                .with_public_registry(cli_config::public_registry()?),
            local_credentials: credentials::keyring(&cli_config::load(printer)?),
            printer: *printer,
        })
    }

    /// Downloads the git or OCI source.
    pub(super) async fn source(&self) -> anyhow::Result<Content> {
        let source = &self.manifests.workspace.spec.source;
        let (field, url, content) = match (&source.git, &source.oci) {
            (Some(git), _) => ("git", &git.url, self.git(git).await),
            (_, Some(oci)) => ("oci", &oci.url, self.oci(oci).await),
            (None, None) => bail!("spec.source cannot be downloaded. Pass --source-dir."),
        };

        let content = content.with_context(|| {
            format!("Failed to download spec.source.{field} (use --source-dir to preview a local checkout)")
        })?;
        self.printer
            .note(&format!("Source: {} at {}", redacted(url), content.revision));
        Ok(content)
    }

    async fn git(&self, git: &GitSource) -> anyhow::Result<Content> {
        let wanted = git.reference.clone().unwrap_or_default();
        let reference = wanted
            .commit
            .map(Reference::Commit)
            .or(wanted.semver.map(Reference::Semver))
            .or(wanted.tag.map(Reference::Tag))
            .or(wanted.branch.map(Reference::Branch))
            .unwrap_or(Reference::Head);
        let mut location = ashlar_sources::GitSource::new(git.url.clone(), reference);
        location.submodules = git.recurse_submodules == Some(true);

        let credentials = self.credentials("spec.source.git", git.secret_ref.as_ref())?;
        let fetcher = self.fetcher(credentials.is_some());
        Ok(fetcher.git(&location, &credentials.unwrap_or_default()).await?)
    }

    async fn oci(&self, oci: &OciSource) -> anyhow::Result<Content> {
        let wanted = oci.reference.clone().unwrap_or_default();
        let tag = OciReference::Tag(wanted.tag.unwrap_or_else(|| "latest".to_owned()));
        let reference = wanted
            .digest
            .map(OciReference::Digest)
            .or(wanted.semver.map(OciReference::Semver))
            .unwrap_or(tag);

        let host = oci.url.split('/').nth(2).unwrap_or_default();
        let credentials = self
            .credentials("spec.source.oci", oci.secret_ref.as_ref())?
            .unwrap_or_else(|| self.local_credentials.for_host(host));
        let location = ashlar_sources::OciSource {
            url: oci.url.clone(),
            reference,
        };
        Ok(self.fetcher.oci(&location, &credentials).await?)
    }

    /// Returns the installer for child modules. Like the operator, it ignores `TF_DATA_DIR`.
    pub(super) fn modules(&self) -> anyhow::Result<ModuleInstaller> {
        let mut keyring = self.local_credentials.clone();
        let mut has_secret = false;
        let entries = &self.manifests.workspace.spec.module_credentials;
        for (index, entry) in entries.iter().enumerate() {
            let field = format!("spec.moduleCredentials[{index}]");
            if let Some(credentials) = self.credentials(&field, Some(&entry.secret_ref))? {
                keyring.add(&entry.host, credentials);
                has_secret = true;
            }
        }

        let fetcher = self.fetcher(has_secret);
        let open = move || Ok((fetcher.clone(), keyring.clone()));
        let announce = announce_downloads(self.printer);
        Ok(ModuleInstaller::in_directory(
            ".terraform/modules",
            open,
            Pins::new(),
            announce,
        ))
    }

    /// Returns a fetcher with the right Git client. Credentials from a Secret need the built-in client. Without a
    /// Secret, the `git` program is used, because only that program has the user's own credentials.
    fn fetcher(&self, has_secret: bool) -> Fetcher {
        let fetcher = self.fetcher.clone();
        if has_secret {
            fetcher
        } else {
            fetcher.with_git_program()
        }
    }

    /// Reads the credentials from the referenced Secret. Returns `None` if there is no reference, or if the manifests
    /// lack the Secret. `field` is the spec field that messages name.
    fn credentials(&self, field: &str, reference: Option<&SecretRef>) -> anyhow::Result<Option<Credentials>> {
        let Some(SecretRef { name }) = reference else {
            return Ok(None);
        };

        let mut secrets = self.manifests.secrets.iter();
        let Some(secret) = secrets.find(|secret| secret.metadata.name.as_ref() == Some(name)) else {
            self.printer.note(&format!(
                "Warning: {field}.secretRef: Secret {name:?} is not in the input, so your local \
                 credentials are used. To use the Secret, add its manifest with -f."
            ));
            return Ok(None);
        };

        let mut data = BTreeMap::new();
        for (key, value) in secret.data.iter().flatten() {
            data.insert(key.clone(), value.0.clone());
        }
        for (key, value) in secret.string_data.iter().flatten() {
            data.insert(key.clone(), value.clone().into_bytes());
        }
        Credentials::from_secret(&data)
            .map(Some)
            .with_context(|| format!("{field}.secretRef: invalid credentials in Secret {name:?}"))
    }
}
