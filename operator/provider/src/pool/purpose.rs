//! Why a run needs providers, which determines how much work it may share with other runs.

use std::{path::Path, sync::Arc};

/// The purpose of a plan whose providers come from a [`WarmPool`](super::WarmPool).
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub enum Purpose {
    /// Any plan or apply.
    #[default]
    Change,
    /// A periodic check. It reuses the validation results of earlier checks, also after their processes have exited.
    Check {
        /// Changes whenever the tenant's files, variables or environment do.
        inputs: Arc<str>,
    },
    /// A periodic check that uses processes concurrently with the tenant's other such checks. It validates nothing,
    /// upgrades only objects of older schema versions, and withholds the providers' output. The caller may therefore
    /// conclude from its plan only that nothing has changed.
    SharedCheck {
        /// An empty directory, which replaces the module's as the working directory of providers.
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
