//! Compares a Job's files with its limits for ephemeral storage: the container's, and that of each volume.
//!
//! The kubelet does not prevent a Pod from exceeding such a limit. It evicts the Pod up to a minute later, which can be in
//! the middle of a change.

use std::path::PathBuf;

use walkdir::{WalkDir, os::unix::MetadataExt};

/// Without a limit, a deep tree could use up the file descriptors.
const MAX_OPEN_DIRECTORIES: usize = 10;
const MEBIBYTE: u64 = 1 << 20;
/// Space for the container's log, and for the files that providers write during the apply.
const RESERVE: u64 = 16 * MEBIBYTE;

pub struct StorageLimit {
    pub bytes: u64,
    /// Only the files on the first directory's file system count. A cache on another is not ephemeral storage.
    pub directories: Vec<PathBuf>,
    pub scope: LimitScope,
}

pub enum LimitScope {
    Container,
    /// An `emptyDir` volume, whose size this chart value limits.
    Volume {
        chart_value: &'static str,
    },
}

impl StorageLimit {
    /// Explains why the Pod would be evicted, if it would. Call this after the providers are installed.
    pub(in crate::run) fn problem(&self) -> Option<String> {
        let needed = self.used() + RESERVE;
        if needed <= self.bytes {
            return None;
        }

        let (place, remedy) = match self.scope {
            LimitScope::Container => (
                "of ephemeral storage",
                "Raise spec.execution.resources.limits.ephemeral-storage, or ask an administrator to set that limit in \
                 the chart value jobs.resources."
                    .to_owned(),
            ),
            LimitScope::Volume { chart_value } => (
                "in a volume",
                format!("Ask an administrator to raise the chart value {chart_value}."),
            ),
        };
        Some(format!(
            "The Job needs at least {}Mi {place} for its providers and files, but its limit is {}Mi, so Kubernetes would \
             evict it during the apply. {remedy}",
            needed.div_ceil(MEBIBYTE),
            self.bytes / MEBIBYTE
        ))
    }

    /// The space that the files occupy on the disk, which is what the kubelet measures.
    fn used(&self) -> u64 {
        let walk = |directory| WalkDir::new(directory).max_open(MAX_OPEN_DIRECTORIES);
        let entries = self.directories.iter().flat_map(walk).flatten();
        let mut files = entries.filter_map(|entry| entry.metadata().ok()).peekable();
        let device = files.peek().map(MetadataExt::dev);

        let mut counted = std::collections::BTreeSet::new();
        files
            .filter(|file| Some(file.dev()) == device && counted.insert(file.ino()))
            .map(|file| file.blocks() * 512)
            .sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_counts_once_even_if_the_directories_overlap() {
        let work = tempfile::tempdir().unwrap();
        let cache = work.path().join("cache");
        std::fs::create_dir(&cache).unwrap();
        let content: Vec<u8> = (0..4 * MEBIBYTE).map(|_| rand::random()).collect();
        std::fs::write(cache.join("provider"), content).unwrap();

        let problem = |mebibytes: u64| {
            let limit = StorageLimit {
                bytes: mebibytes * MEBIBYTE,
                directories: vec![work.path().to_owned(), cache.clone(), "/missing".into()],
                scope: LimitScope::Container,
            };
            limit.problem()
        };
        assert_eq!(problem(22), None);
        assert!(problem(19).unwrap().contains("its limit is 19Mi"));
    }
}
