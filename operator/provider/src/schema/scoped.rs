//! Stores the packed schemas that other processes, such as the Jobs of runs, offer to this one.
//!
//! Nothing proves that such a schema came from its binary. It is therefore never decoded here, and is returned only within
//! the *scope* that offered it. A scope is a name, chosen by the caller, for processes that may trust each other's schemas.

use std::{fs, io};

use sha2::{Digest, Sha256};

use super::{
    SchemaCache,
    directory::{SUFFIX, evict, is_digest, read_file, write_file},
};

const SUBDIRECTORY: &str = "scoped";
/// The maximum total size of one scope's schemas. It prevents one scope from displacing the schemas of all others.
const MAX_SCOPE_BYTES: u64 = 32 << 20;

impl SchemaCache {
    /// Returns the schema that `scope` stored for the binary with this SHA-256, or else the one that this process
    /// obtained itself. This blocks.
    pub fn read_scoped(&self, scope: &str, digest: &str) -> Option<Vec<u8>> {
        if !is_digest(digest) {
            return None;
        }
        let directory = self.directory.as_ref()?;
        let scoped = directory
            .join(SUBDIRECTORY)
            .join(format!("{digest}{}", suffix(scope)));
        read_file(&scoped).or_else(|| read_file(&directory.join(format!("{digest}{SUFFIX}"))))
    }

    /// Stores a schema for [`Self::read_scoped`] with the same scope. This blocks.
    pub fn write_scoped(&self, scope: &str, digest: &str, packed: &[u8]) -> io::Result<()> {
        if !is_digest(digest) {
            return Err(io::ErrorKind::InvalidInput.into());
        }
        let directory = self.directory.as_ref().ok_or(io::ErrorKind::InvalidInput)?;
        let directory = directory.join(SUBDIRECTORY);

        let retained = MAX_SCOPE_BYTES.checked_sub(packed.len() as u64);
        let suffix = suffix(scope);
        fs::create_dir_all(&directory)?;
        evict(&directory, &suffix, retained.ok_or(io::ErrorKind::FileTooLarge)?)?;
        write_file(&directory.join(format!("{digest}{suffix}")), packed)
    }
}

/// The end of the names of a scope's files. The scope is hashed, so that any text is safe in a file name.
fn suffix(scope: &str) -> String {
    format!(".{}{SUFFIX}", hex::encode(Sha256::digest(scope)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_scope_affects_only_itself() {
        let root = tempfile::tempdir().unwrap();
        let cache = SchemaCache::with_directory(root.path().to_owned());
        let (first, second) = ("1".repeat(64), "2".repeat(64));
        cache.write_scoped("a", &first, b"from a").unwrap();
        assert_eq!(cache.read_scoped("b", &first), None);
        fs::write(root.path().join(format!("{first}{SUFFIX}")), "own").unwrap();
        assert_eq!(cache.read_scoped("a", &first).unwrap(), b"from a");
        assert_eq!(cache.read_scoped("b", &first).unwrap(), b"own");

        cache.write_scoped("b", &second, b"from b").unwrap();
        let large = root
            .path()
            .join(SUBDIRECTORY)
            .join(format!("{first}{}", suffix("a")));
        fs::File::create(&large)
            .unwrap()
            .set_len(MAX_SCOPE_BYTES)
            .unwrap();
        cache.write_scoped("a", &second, b"from a").unwrap();
        assert!(!large.exists());
        assert_eq!(cache.read_scoped("b", &second).unwrap(), b"from b");
        assert!(cache.write_scoped("a", &format!("../{first}"), b"").is_err());
    }
}
