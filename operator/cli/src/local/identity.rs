//! The random ID and hash key from which a directory's plan digests are derived. Only the owner can read their file.
//!
//! In a cluster, a digest depends on the Workspace's UID and on a secret key. A directory has neither, so `Session`
//! generates both on first use. `plan` and a later `apply --approve DIGEST` in the same directory then compute the same
//! digest for the same plan.

use std::path::Path;

use anyhow::Context;
use ashlar_plan::{Plan, digest};
use ashlar_store::file::create_ignored_directory;
use serde::{Deserialize, Serialize};

use super::private_file;

/// The content of `.ashlar/identity.json`.
#[derive(Serialize, Deserialize)]
pub(crate) struct Identity {
    uid: String,
    key: String,
}

impl Identity {
    /// Reads the identity, or generates it on first use.
    pub(crate) fn open(dir: &Path) -> anyhow::Result<Self> {
        let private_dir = dir.join(".ashlar");
        // This also adds a missing `.gitignore` to an existing directory, so that the key is never committed.
        create_ignored_directory(&private_dir)
            .with_context(|| format!("Failed to create directory {}", private_dir.display()))?;

        let path = private_dir.join("identity.json");
        if let Some(identity) = private_file::read(&path, "delete it to generate a new key for plan digests")?
        {
            return Ok(identity);
        }

        let identity = Self {
            uid: hex::encode(rand::random::<[u8; 16]>()),
            key: hex::encode(rand::random::<[u8; 32]>()),
        };
        private_file::write(&path, &identity)?;
        Ok(identity)
    }

    /// Computes a plan's digest. It covers `last_begun`, the digest of the last plan whose apply started, so an
    /// approval can be used only once.
    pub(crate) fn digest(&self, plan: &Plan, last_begun: Option<&str>) -> String {
        let key = hex::decode(&self.key).unwrap_or_default();
        let seed = digest::Seed {
            workspace_uid: &self.uid,
            last_begun,
            key: &key,
        };
        digest::digest(plan, seed)
    }
}

#[cfg(test)]
mod tests {
    use std::{fs, os::unix::fs::PermissionsExt};

    use super::*;

    #[test]
    fn the_key_is_private_and_ignored_by_git() {
        let dir = tempfile::tempdir().unwrap();
        let private_dir = dir.path().join(".ashlar");
        let first = Identity::open(dir.path()).unwrap();
        let file = fs::metadata(private_dir.join("identity.json")).unwrap();
        assert_eq!(file.permissions().mode() & 0o777, 0o600);
        assert_eq!(fs::read_to_string(private_dir.join(".gitignore")).unwrap(), "*\n");
        // Earlier releases did not create this file.
        fs::remove_file(private_dir.join(".gitignore")).unwrap();
        assert_eq!(Identity::open(dir.path()).unwrap().key, first.key);
        assert!(private_dir.join(".gitignore").exists());
    }
}
