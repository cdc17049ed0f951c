//! Why a source or module could not be fetched.

use std::io;

use ashlar_controller_model::settings::inputs::InputError;

/// The maximum size of a bundle's distinct files. A *bundle* has the modules and the files that they can read, and is
/// stored with every plan.
pub(super) const MAX_BUNDLE_BYTES: u64 = 32 << 20;
/// The maximum size of a bundle, including the copies of modules that are called several times.
pub(super) const MAX_EXPANDED_BYTES: u64 = 4 * MAX_BUNDLE_BYTES;
/// The size limit of `status.source.modules`.
pub(super) const MAX_PACKAGES: usize = 256;

#[derive(Debug, thiserror::Error)]
pub enum FetchError {
    #[error("{}", .0.text)]
    Download(#[from] ashlar_sources::FetchError),
    #[error(transparent)]
    Input(#[from] InputError),
    #[error("{module}: {summary}. {detail}")]
    Module {
        module: String,
        summary: &'static str,
        detail: String,
    },
    #[error("Fetching {0} exceeded spec.timeout. Completed downloads are cached for the next attempt.")]
    Timeout(String),
    #[error(
        "The files of revision {0}, or of one of its modules, changed after they were first fetched. \
         An upgrade of Ashlar can cause this. The operator will fetch them again; use `kubectl ashlar reconcile` to do so now."
    )]
    Changed(String),
    #[error("A module's source or version depends on variables, whose values are unavailable. {0}")]
    Variables(String),
    #[error(
        "spec.source.path is {0:?}, which is outside the source. Use a relative path such as deploy/prod."
    )]
    PathEscapes(String),
    #[error("Directory {path:?} does not exist in revision {revision}. Check spec.source.path.")]
    NoDirectory { path: String, revision: String },
    #[error("{message} Check spec.source.path ({path:?}) in revision {revision}.")]
    NoConfiguration {
        message: String,
        path: String,
        revision: String,
    },
    #[error("Failed to read {0:?} in the source: {1}.")]
    Unreadable(String, io::Error),
    #[error(
        "The configuration uses more than {MAX_PACKAGES} module packages. Split it into several Workspaces."
    )]
    TooManyPackages,
    #[error(
        "The files that a plan can read exceed {} MiB, or {} MiB including repeated modules, at {path:?}. They are \
         the module directories and the paths that the configuration names. Move unrelated files out of those \
         directories, or use more specific paths.",
        MAX_BUNDLE_BYTES >> 20,
        MAX_EXPANDED_BYTES >> 20,
        path = .0
    )]
    TooLarge(String),
    #[error("{0} has a source that the Workspace does not use yet.")]
    NotPinned(String),
    #[error("Failed to read the source because of an internal error: {0}.")]
    Internal(#[from] tokio::task::JoinError),
}

impl FetchError {
    /// Whether the source has no root module at `spec.source.path`.
    pub fn is_missing_root(&self) -> bool {
        matches!(self, Self::NoDirectory { .. } | Self::NoConfiguration { .. })
    }
}
