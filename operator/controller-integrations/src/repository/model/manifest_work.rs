//! The comparison that shows whether a pull request changes manifests.

use ashlar_clock::Instant;
use ashlar_controller_reconciler::policy::Problem;

/// The result of comparing the `manifestPaths` before and after the merge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ComparedManifests {
    Same,
    Different,
    MissingPath,
    Failed,
}

/// The progress of that comparison, until the status has its result.
#[derive(Default)]
pub(crate) struct ManifestWork {
    /// The basis of the comparison that is running.
    pub(crate) running: Option<String>,
    /// The result of the last comparison if it had no answer, and when to repeat it.
    pub(crate) failure: Option<(ComparedManifests, Instant)>,
}

impl From<Problem> for ComparedManifests {
    fn from(_: Problem) -> Self {
        Self::Failed
    }
}
