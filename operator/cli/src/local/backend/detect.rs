//! Finds the backend block of a root module.

use std::path::Path;

use anyhow::{Context, bail};
use ashlar_command::terraform::filter_by_block_type;
use ashlar_config::{LocalBackend, read_root};
use ashlar_diag::{Diags, Sources, Span};
use ashlar_runner::read_config_files;
use ashlar_value::Dialect;

/// Which files to parse in search of a backend.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Scope {
    /// An error in any file stops the command.
    AllFiles,
    /// Parses only the files that may contain a `backend` or `cloud` block. If these files have errors, all files are
    /// parsed. It suits commands that load the whole configuration later, and report its errors then.
    BackendFiles,
}

/// The backend that the configuration declares.
pub(super) enum Backend {
    Absent,
    Local(LocalBackend),
    /// A remote backend or a `cloud` block, with its location.
    Remote(Span, Box<Sources>),
    /// The configuration has errors, which may conceal a backend block or an override.
    Invalid(Diags, Box<Sources>),
}

fn detect_in_dialect(dir: &Path, dialect: Dialect, scope: Scope) -> anyhow::Result<Backend> {
    let files = read_config_files(dir, "", dialect)
        .with_context(|| format!("Failed to read the configuration in {}", dir.display()))?;
    let mut sources = Sources::new();
    let files = match scope {
        Scope::AllFiles => files,
        Scope::BackendFiles => filter_by_block_type(&files, &["backend", "cloud"]),
    };

    let (root, diags) = read_root(&files, dialect, &mut sources);
    if diags.has_errors() && scope == Scope::BackendFiles {
        // An override may refer to a file that was left out.
        return detect_in_dialect(dir, dialect, Scope::AllFiles);
    }

    let sources = Box::new(sources);
    Ok(match (root.local_backend, root.cloud.or(root.backend)) {
        (_, Some(span)) if root.cloud.is_some() => Backend::Remote(span, sources),
        (None, Some(span)) => Backend::Remote(span, sources),
        _ if diags.has_errors() => Backend::Invalid(diags, sources),
        (Some(local), _) => Backend::Local(local),
        (None, None) => Backend::Absent,
    })
}

/// Finds the backend in both dialects, because not every command knows which dialect applies. Fails if the dialects
/// have different backends. If the configuration is valid in only one dialect, that dialect's backend is used.
pub(super) fn detect(dir: &Path, scope: Scope) -> anyhow::Result<Backend> {
    let terraform = detect_in_dialect(dir, Dialect::Terraform, scope)?;
    let opentofu = detect_in_dialect(dir, Dialect::OpenTofu, scope)?;

    let is_same = match (&terraform, &opentofu) {
        (Backend::Invalid(..), _) | (_, Backend::Invalid(..)) => true,
        (Backend::Absent, Backend::Absent) | (Backend::Remote(..), Backend::Remote(..)) => true,
        (Backend::Local(one), Backend::Local(other)) => one == other,
        (Backend::Absent | Backend::Local(_) | Backend::Remote(..), _) => false,
    };
    if !is_same && scope == Scope::BackendFiles {
        // An error in another file may show which dialect the configuration is in.
        return detect(dir, Scope::AllFiles);
    }
    if !is_same {
        bail!(
            "The .tofu and .tf files configure different backends. Declare a single backend block in a .tf \
             file."
        );
    }

    let backend = match (terraform, opentofu) {
        // The dialect with fewer errors is probably the intended one.
        (Backend::Invalid(diags, _), Backend::Invalid(fewer, sources)) if fewer.len() < diags.len() => {
            Backend::Invalid(fewer, sources)
        }
        (backend @ Backend::Invalid(..), Backend::Invalid(..)) => backend,
        (Backend::Invalid(..), backend) | (backend, _) => backend,
    };

    if matches!(&backend, Backend::Local(local) if !local.is_clear) {
        bail!("The path and workspace_dir arguments of the local backend must be literal strings.");
    }
    Ok(backend)
}
