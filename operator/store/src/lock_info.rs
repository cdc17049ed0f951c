//! Describes a lock holder in Terraform's format, so that each tool can display the other's locks.
//!
//! Behavior reference: Terraform `internal/states/statemgr/locker.go`.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The Terraform version that the store writes to locks and recovered states.
pub(crate) const TERRAFORM_VERSION: &str = "1.15.5";

/// The value of [`LockInfo::info`] that marks a CLI command's lock as one that expires. A stored format.
///
/// Terraform only displays that field, and overwrites it when it takes the lock, so its own locks never have the mark.
const EXPIRING: &str = "expires unless renewed";

/// The description that is stored with a held lock.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct LockInfo {
    /// A unique ID for this acquisition of the lock.
    #[serde(rename = "ID")]
    pub id: String,
    /// The holder's operation, such as `OperationTypeApply`.
    pub operation: String,
    /// Optional additional text.
    pub info: String,
    /// The holder, as `user@host`.
    pub who: String,
    /// The version of Terraform.
    pub version: String,
    /// When the lock was acquired, in RFC 3339 format.
    pub created: String,
    /// The name of the state file. Empty for a state in a cluster.
    pub path: String,
}

impl LockInfo {
    /// Describes a new lock, with a random ID and the current time.
    pub fn new(operation: &str, who: &str, info: &str) -> Self {
        Self {
            id: uuid::Uuid::new_v4().to_string(),
            operation: operation.to_owned(),
            info: info.to_owned(),
            who: who.to_owned(),
            version: TERRAFORM_VERSION.to_owned(),
            created: jiff::Timestamp::now().to_string(),
            path: String::new(),
        }
    }

    /// Describes a new lock of the current user on this host.
    pub fn here(operation: &str) -> Self {
        Self::new(operation, &who(), "")
    }

    /// Marks a CLI command's lock on a state in a cluster as one that can be taken over once it is no longer renewed. This
    /// replaces [`Self::info`].
    #[must_use]
    pub fn expiring(self) -> Self {
        Self {
            info: EXPIRING.to_owned(),
            ..self
        }
    }

    pub(crate) fn is_expiring(&self) -> bool {
        self.info == EXPIRING
    }

    pub(crate) fn to_json(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }

    pub(crate) fn from_json(text: &str) -> Option<Self> {
        serde_json::from_str(text).ok()
    }
}

/// Returns `user@host`. The user is empty if the environment does not name one.
fn who() -> String {
    let user = ["USER", "LOGNAME", "USERNAME"]
        .iter()
        .find_map(|name| std::env::var(name).ok());
    let host = hostname::get().unwrap_or_default();
    format!("{}@{}", user.unwrap_or_default(), host.display())
}

impl fmt::Display for LockInfo {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} since {}, for {} (lock ID {}",
            self.who, self.created, self.operation, self.id
        )?;
        if !self.info.is_empty() {
            write!(f, ", {}", self.info)?;
        }
        f.write_str(")")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn terraforms_lock_info_round_trips() {
        let text = r#"{"ID":"i","Operation":"OperationTypeApply","Info":"","Who":"root@host","Version":"1.15.5","Created":"2026-11-29T20:33:13.667010925Z","Path":""}"#;
        let lock = LockInfo::from_json(text).unwrap();
        assert_eq!(lock.to_json(), text);
        assert_eq!(
            lock.to_string(),
            "root@host since 2026-11-29T20:33:13.667010925Z, for OperationTypeApply (lock ID i)"
        );
    }
}
