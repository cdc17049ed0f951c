//! The rules that make the provider's calls fail or block.

use std::fs;
use std::io::ErrorKind;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use serde::Serialize;
use serde_json::{Value, json};

use super::roles::ROLE;
use super::world::{FAULTS, UNIQUE_NAMES, World, replace_file};

const BLOCK_TIMEOUT: Duration = Duration::from_secs(180);
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// What a delete does during an outage.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum OutageDeletes {
    /// It returns an error.
    Fail,
    /// It succeeds and leaves the object, as in Helm's provider.
    Pretend,
}

/// The point at which an update of a `kilnv5_role` fails. The provider returns the planned values with each error.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum UpdateFailure {
    /// The role is unchanged, and a rename returns the old ID.
    Unreachable,
    /// The role is unchanged, but a rename returns the new ID.
    RolledBack,
    /// Only a rename takes effect, and it returns the old ID.
    RenameUnanswered,
    /// Only a rename takes effect, and it returns the new ID.
    AfterRename,
    /// The whole update takes effect.
    AfterWrite,
}

impl World {
    /// Replaces the list of failures that the provider injects into its calls.
    pub fn faults(&self, faults: &impl Serialize) -> Result<()> {
        replace_file(&self.path().join(FAULTS), faults)
    }

    /// Withholds the response to an operation on the named object until [`Self::release`]. An empty name matches all.
    ///
    /// The provider carries out the operation first, so the object of a blocked `create` exists.
    pub fn block(&self, operation: &str, name: &str) -> Result<()> {
        self.add_faults([json!({"op": operation, "key": name, "block": true})])
    }

    /// Hides the named object until [`Self::recover`]: reads report it as missing, and creates and updates fail.
    ///
    /// An empty name matches all objects, and a name that ends with `*` matches a prefix.
    pub fn begin_outage(&self, name: &str, deletes: OutageDeletes) -> Result<()> {
        let fault = |operation: &str, is_missing: bool| json!({"op": operation, "key": name, "missing": is_missing, "summary": "Service unavailable"});
        self.add_faults([
            fault("read", true),
            fault("create", false),
            fault("update", false),
            fault("delete", deletes == OutageDeletes::Pretend),
        ])
    }

    /// Makes the updates of a `kilnv5_role` fail until [`Self::recover`]. `name` is matched as in [`Self::begin_outage`],
    /// against the planned name.
    pub fn fail_updates(&self, name: &str, failure: UpdateFailure) -> Result<()> {
        self.add_faults([json!({"op": "update", "type": ROLE, "key": name, "stage": failure})])
    }

    /// Ends all outages and failures. Blocked calls stay blocked.
    pub fn recover(&self) -> Result<()> {
        self.edit_faults(|faults| faults.retain(|fault| fault["block"] == true))
    }

    /// Lets the blocked calls return. Outages and failures continue.
    pub fn unblock(&self) -> Result<()> {
        self.edit_faults(|faults| faults.retain(|fault| fault["block"] != true))
    }

    /// From now on, a creation fails while an object of its type has the same name.
    pub fn require_unique_names(&self) -> Result<()> {
        Ok(fs::write(self.path().join(UNIQUE_NAMES), "")?)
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

    fn add_faults(&self, added: impl IntoIterator<Item = Value>) -> Result<()> {
        self.edit_faults(|faults| faults.extend(added))
    }

    fn edit_faults(&self, edit: impl FnOnce(&mut Vec<Value>)) -> Result<()> {
        let mut faults = match fs::read(self.path().join(FAULTS)) {
            Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
            result => serde_json::from_slice(&result?)?,
        };

        edit(&mut faults);
        self.faults(&faults)
    }
}
