//! Former names of exported items.

use crate::{ConfigResource, ProviderConfig, Target};

#[doc(hidden)]
impl ProviderConfig {
    #[must_use]
    pub fn whole(&self) -> Self {
        self.without_key()
    }
}

#[doc(hidden)]
impl Target {
    pub fn concerns(&self, resource: &ConfigResource) -> bool {
        self.overlaps(resource)
    }

    pub fn meets(&self, resource: &ConfigResource) -> bool {
        self.matches_dependency(resource)
    }
}
