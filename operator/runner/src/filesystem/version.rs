//! Derives the version of a file from its metadata, where the metadata is certain to show every later change.
//!
//! The evaluator reuses what it has read from a file while the file's version is the same. A file that was written within
//! the resolution of its timestamps has no version, so it is read again.

use std::{
    fs::Metadata,
    os::unix::fs::MetadataExt,
    time::{Duration, SystemTime, UNIX_EPOCH},
};

use ashlar_funcs::FileVersion;

/// Writes within this time can get the same timestamp: several ticks of the slowest kernel timer.
const FINE_RESOLUTION: Duration = Duration::from_millis(50);
/// The same for file systems that store only seconds, or even only every other second.
const COARSE_RESOLUTION: Duration = Duration::from_secs(3);

/// Returns the file's version, or `None` if a later change might not alter its metadata. `now` must not be later than the
/// time at which the metadata was read.
pub(super) fn file_version(metadata: &Metadata, now: SystemTime) -> Option<FileVersion> {
    // Devices, pipes and the entries of /proc and /sys change without being written to. They occupy no space.
    let is_stored =
        (metadata.is_file() && metadata.blocks() > 0) || (metadata.is_dir() && metadata.len() > 0);
    if !is_stored {
        return None;
    }

    let now = now.duration_since(UNIX_EPOCH).ok()?;
    // A timestamp without nanoseconds suggests a file system that stores only seconds.
    let resolution = match metadata.ctime_nsec() {
        0 => COARSE_RESOLUTION,
        _ => FINE_RESOLUTION,
    };
    let is_recent = |time: Duration| time.abs_diff(now) < resolution;

    // Use both times. A process can set the modification time to any value, but doing so updates the change time.
    let modified = timestamp(metadata.mtime(), metadata.mtime_nsec());
    let changed = timestamp(metadata.ctime(), metadata.ctime_nsec());
    if is_recent(modified) || is_recent(changed) {
        return None;
    }

    Some(FileVersion::new([
        metadata.dev(),
        metadata.ino(),
        metadata.len(),
        modified.as_nanos() as u64,
        changed.as_nanos() as u64,
    ]))
}

fn timestamp(seconds: i64, nanoseconds: i64) -> Duration {
    Duration::new(
        seconds.try_into().unwrap_or(0),
        nanoseconds.try_into().unwrap_or(0),
    )
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn only_a_stored_file_that_is_not_being_written_has_a_version() {
        let directory = tempfile::tempdir().unwrap();
        let write = |name: &str| {
            fs::write(directory.path().join(name), [b'x'; 8192]).unwrap();
            fs::metadata(directory.path().join(name)).unwrap()
        };
        let (one, other) = (write("one"), write("other"));
        let written = one.modified().unwrap();
        let later = written + Duration::from_secs(60);
        assert_eq!(file_version(&one, written + Duration::from_millis(20)), None);
        assert!(file_version(&one, later).is_some());
        assert_ne!(file_version(&one, later), file_version(&other, later));
        assert_eq!(file_version(&fs::metadata("/dev/null").unwrap(), later), None);
    }
}
