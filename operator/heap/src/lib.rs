//! Returns freed memory to the operating system. This is the only crate with unsafe code.
//!
//! glibc's allocator divides the heap into *arenas*, up to eight for each core of the node. Each arena retains the freed
//! memory that lies below a live allocation. The size of a long-running process therefore stays near the sum of its arenas'
//! peaks. [`configure`] and [`trim`] counteract that. With another C library, they do nothing.
//!
//! Another allocator is not used, because jemalloc and mimalloc would raise the peak of a large plan by a tenth or more.

/// Limits the number of arenas and the free memory at their ends, which [`trim`] cannot release.
///
/// Call this before the process starts a thread.
#[cfg_attr(all(target_os = "linux", target_env = "gnu"), expect(unsafe_code))]
pub fn configure() {
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    {
        // An allocation of this size can get a mapping of its own, which is released when it is freed. An arena also
        // shrinks once this much is free at its end. Left unset, both thresholds grow as large blocks are freed.
        const THRESHOLD_BYTES: libc::c_int = 1 << 20;
        // Allow two arenas for each core. Unlike glibc's own count of the cores, this one respects the container's CPU limit.
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        for (parameter, value) in [
            (libc::M_ARENA_MAX, (2 * cores).try_into().unwrap_or(0)),
            (libc::M_MMAP_THRESHOLD, THRESHOLD_BYTES),
            (libc::M_TRIM_THRESHOLD, THRESHOLD_BYTES),
        ] {
            // SAFETY: The call takes no pointers, and only sets a limit for later allocations.
            unsafe { libc::mallopt(parameter, value) };
        }
    }
}

/// Releases the free pages of all arenas. This blocks for some milliseconds if the heap is large.
#[cfg_attr(all(target_os = "linux", target_env = "gnu"), expect(unsafe_code))]
pub fn trim() {
    // SAFETY: The call takes no pointers, is thread-safe, and does not touch live allocations.
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    unsafe {
        libc::malloc_trim(0);
    }
}

#[cfg(all(test, target_os = "linux", target_env = "gnu"))]
mod tests {
    fn resident_mebibytes() -> usize {
        let status = std::fs::read_to_string("/proc/self/status").unwrap();
        let size = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
        size.unwrap()
            .trim_end_matches("kB")
            .trim()
            .parse::<usize>()
            .unwrap()
            >> 10
    }

    #[test]
    fn memory_below_a_live_allocation_is_released() {
        let mut blocks = Vec::from_iter((0..50_000).map(|_| vec![1_u8; 1000]));
        let last = blocks.pop();
        drop(std::hint::black_box(blocks));
        let retained = resident_mebibytes();
        super::trim();
        assert!(resident_mebibytes() + 40 < retained);
        assert_eq!(last, Some(vec![1; 1000]));
    }
}
