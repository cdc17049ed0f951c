//! Host services for tests that need no clock, randomness or remote state.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::DeposedKey;
use ashlar_port::{HostServices, RemoteStateLocation, RemoteStateReader};
use ashlar_value::Value;
use async_trait::async_trait;

/// Panics on every call.
pub(super) struct UnusedHost;

#[async_trait]
impl RemoteStateReader for UnusedHost {
    async fn outputs(
        &self,
        _: &RemoteStateLocation,
        _: &str,
    ) -> Result<Option<BTreeMap<Arc<str>, Value>>, String> {
        unreachable!()
    }
}

#[async_trait]
impl HostServices for UnusedHost {
    fn now(&self) -> String {
        unreachable!()
    }
    fn unix_ms(&self) -> u64 {
        unreachable!()
    }
    fn uuid(&self) -> String {
        unreachable!()
    }
    fn deposed_key(&self) -> DeposedKey {
        unreachable!()
    }
    fn monotonic_ms(&self) -> u64 {
        unreachable!()
    }
    async fn pause(&self, _ms: u64) {
        unreachable!()
    }
}
