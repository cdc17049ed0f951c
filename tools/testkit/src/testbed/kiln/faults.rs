//! The rules that make the provider's calls fail or block.

use std::fs;
use std::io::ErrorKind;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use serde::Serialize;
use serde_json::{Value, json};

use super::world::{FAULTS, World, replace_file};

const BLOCK_TIMEOUT: Duration = Duration::from_secs(180);
const POLL_INTERVAL: Duration = Duration::from_millis(200);

impl World {
    /// Replaces the list of failures that the provider injects into its calls.
    pub fn faults(&self, faults: &impl Serialize) -> Result<()> {
        replace_file(&self.path().join(FAULTS), faults)
    }

    /// Withholds the response to an operation on the named object until [`Self::release`]. An empty name matches all.
    ///
    /// The provider carries out the operation first, so the object of a blocked `create` exists.
    pub fn block(&self, operation: &str, name: &str) -> Result<()> {
        let mut faults: Vec<Value> = match fs::read(self.path().join(FAULTS)) {
            Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
            result => serde_json::from_slice(&result?)?,
        };

        faults.push(json!({"op": operation, "key": name, "block": true}));
        self.faults(&faults)
    }

    /// Waits until such a call is blocked. A call that was blocked and released earlier also counts.
    pub fn wait_blocked(&self, operation: &str, name: &str) -> Result<()> {
        let deadline = Instant::now() + BLOCK_TIMEOUT;
        while self.count("blocked", operation, name)? == 0 {
            ensure!(
                Instant::now() < deadline,
                "timed out waiting until the {operation} call for {name:?} is blocked"
            );
            sleep(POLL_INTERVAL);
        }
        Ok(())
    }

    /// Removes all faults, so that the blocked calls return.
    pub fn release(&self) -> Result<()> {
        self.faults(&json!([]))
    }
}
