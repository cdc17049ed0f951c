//! Size and time limits, and the errors that report them.

use std::time::Duration;

use crate::error::FetchError;

/// The limits for one download and for the cache. The defaults are far above the needs of ordinary modules.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The maximum download size of a package, in bytes.
    pub package_bytes: u64,
    /// The maximum total size of its unpacked files, in bytes.
    pub unpacked_bytes: u64,
    /// The maximum number of files, directories and links in a package.
    pub files: usize,
    /// The maximum size of one file, in bytes.
    pub file_bytes: u64,
    /// The maximum number of components in a path.
    pub path_depth: usize,
    /// The maximum size of a git pack, in bytes.
    pub git_bytes: u64,
    /// The maximum number of objects in a git pack.
    pub git_objects: u64,
    /// The time limit for all requests of one download.
    pub time: Duration,
    /// The maximum number of HTTP redirects, and of `X-Terraform-Get` redirects.
    pub redirects: usize,
    /// The target size of the cache, in bytes. Entries in use are never evicted, even if they exceed it.
    pub cache_bytes: u64,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            package_bytes: 256 << 20,
            unpacked_bytes: 1 << 30,
            files: 50_000,
            file_bytes: 256 << 20,
            path_depth: 64,
            git_bytes: 512 << 20,
            git_objects: 1_000_000,
            time: Duration::from_secs(300),
            redirects: 10,
            cache_bytes: 8 << 30,
        }
    }
}

/// Formats a size with the largest binary unit that divides it exactly.
pub(crate) fn format_bytes(count: u64) -> String {
    for (size, unit) in [(1 << 30, "GiB"), (1 << 20, "MiB"), (1 << 10, "KiB")] {
        if count >= size && count.is_multiple_of(size) {
            return format!("{} {unit}", count / size);
        }
    }
    format!("{count} bytes")
}

pub(crate) fn unpacked_size_error(limits: &Limits) -> FetchError {
    let limit = format_bytes(limits.unpacked_bytes);
    FetchError::refused(format!("The unpacked package exceeds the limit of {limit}."))
}

pub(crate) fn timeout_error(limits: &Limits) -> FetchError {
    let seconds = limits.time.as_secs_f64();
    FetchError::unreachable(format!(
        "The download took longer than the limit of {seconds} seconds."
    ))
}

pub(crate) fn file_count_error(limits: &Limits) -> FetchError {
    let limit = limits.files;
    FetchError::refused(format!(
        "The package exceeds the limit of {limit} files, directories and links."
    ))
}
