//! Why a run needs providers, which determines how much work it may share with other runs.

use std::{path::Path, sync::Arc};

/// The purpose of a plan whose providers come from a [`WarmPool`](super::WarmPool).
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub enum Purpose {
    /// Any plan or apply.
    #[default]
    Change,
    /// A periodic check for drift. It reuses the validation results of earlier checks, even after their processes have
    /// exited.
    Check {
        /// Identifies the tenant's files, variables and environment. Validation results are reused only while it is equal.
        inputs: Arc<str>,
    },
    /// A periodic check that uses the same processes as the tenant's other shared checks, at the same time.
    ///
    /// It validates nothing, upgrades only objects of older schema versions, and does not log the providers' output. Its
    /// plan is therefore reliable only if it has no changes. Otherwise, the caller must plan again with another purpose.
    SharedCheck {
        /// An empty directory, which replaces the module's directory as the working directory of providers.
        directory: Arc<Path>,
    },
}

impl Purpose {
    pub(crate) fn is_check(&self) -> bool {
        !matches!(self, Self::Change)
    }

    pub(crate) fn is_shared(&self) -> bool {
        matches!(self, Self::SharedCheck { .. })
    }
}
