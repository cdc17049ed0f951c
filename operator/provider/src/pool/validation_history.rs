//! Caches the results of providers' validation calls between drift checks, even after the provider processes have
//! exited.
//!
//! A later drift check then skips those calls. This is safe because a validation changes nothing in a provider: neither
//! plugin SDK stores anything from it. Terraform Stacks also configures provider processes without calling validation.

use std::{collections::HashMap, sync::Arc, time::Duration};

use ashlar_clock::Instant;
use parking_lot::Mutex;

use super::{PoolKey, ValidationCache};

/// How long results are kept. A validator can depend on the date, for example to warn of an expired certificate.
const MAX_AGE: Duration = Duration::from_secs(24 * 3600);
/// The maximum total size of all caches. The unit is one result without warnings, which needs about 100 bytes.
const MAX_TOTAL_SIZE: usize = 200_000;

/// A tenant, and the digest of a provider binary.
type Owner = (Arc<str>, [u8; 32]);

/// One cache of validation results for each tenant and provider binary.
#[derive(Default)]
pub(crate) struct ValidationHistory(Mutex<HashMap<Owner, Entry>>);

struct Entry {
    /// Identifies the files, variables and environment of the drift checks that filled the cache. A check with other
    /// inputs replaces the entry.
    inputs: Arc<str>,
    since: Instant,
    cache: Arc<ValidationCache>,
}

impl ValidationHistory {
    /// Returns the cache of the tenant's earlier checks with these `inputs`. If there is none, stores and returns the
    /// cache that `new` supplies.
    pub(crate) fn get(
        &self,
        key: &PoolKey,
        inputs: &Arc<str>,
        new: impl FnOnce() -> Arc<ValidationCache>,
    ) -> Arc<ValidationCache> {
        let id = (key.tenant.clone(), key.program);
        if let Some(entry) = self.0.lock().get(&id).filter(|entry| entry.inputs == *inputs) {
            return entry.cache.clone();
        }

        let cache = new();
        let entry = Entry {
            inputs: inputs.clone(),
            since: Instant::now(),
            cache: cache.clone(),
        };
        self.0.lock().insert(id, entry);
        cache
    }

    pub(crate) fn forget(&self, tenant: &str) {
        self.0.lock().retain(|(owner, _), _| &**owner != tenant);
    }

    /// Removes the caches that are too old, and then the largest ones until the others fit.
    pub(crate) fn prune(&self, now: Instant) {
        let mut entries = self.0.lock();
        entries.retain(|_, entry| now.saturating_duration_since(entry.since) < MAX_AGE);

        let mut total: usize = entries.values().map(|entry| entry.cache.size()).sum();
        if total <= MAX_TOTAL_SIZE {
            return;
        }

        let mut by_size: Vec<(usize, Owner)> = entries
            .iter()
            .map(|(id, entry)| (entry.cache.size(), id.clone()))
            .collect();
        by_size.sort();
        while total > MAX_TOTAL_SIZE
            && let Some((size, id)) = by_size.pop()
        {
            entries.remove(&id);
            total = total.saturating_sub(size);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cache(history: &ValidationHistory, tenant: &str, inputs: &str) -> Arc<ValidationCache> {
        let key = PoolKey {
            tenant: tenant.into(),
            launch: [0; 32],
            program: [0; 32],
            config: None,
        };
        history.get(&key, &inputs.into(), Arc::default)
    }

    fn fill(cache: &ValidationCache, count: u32) {
        for index in 0..count {
            let mut digest = [0; 32];
            digest[..4].copy_from_slice(&index.to_be_bytes());
            cache.insert(digest, &[]);
        }
    }

    #[test]
    fn results_serve_one_tenant_with_the_same_inputs_for_a_day() {
        let history = ValidationHistory::default();
        fill(&cache(&history, "a", "1"), 1);
        history.prune(Instant::now());
        assert_eq!(cache(&history, "a", "1").size(), 1);
        assert_eq!(cache(&history, "b", "1").size(), 0);
        assert_eq!(cache(&history, "a", "2").size(), 0);

        fill(&cache(&history, "a", "2"), 1);
        history.prune(Instant::now() + MAX_AGE);
        assert_eq!(cache(&history, "a", "2").size(), 0);
    }

    #[test]
    fn large_caches_are_removed_first() {
        let history = ValidationHistory::default();
        fill(&cache(&history, "small", "1"), 20);
        for tenant in 0..10 {
            fill(&cache(&history, &tenant.to_string(), "1"), 20_000);
        }
        history.prune(Instant::now());
        assert_eq!(history.0.lock().len(), 10);
        assert_eq!(cache(&history, "small", "1").size(), 20);
    }
}
