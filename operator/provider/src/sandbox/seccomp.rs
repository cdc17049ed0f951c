//! The seccomp filter, which denies system calls that affect other processes or the host, or that bypass the sandbox.
//!
//! Landlock does not cover these calls, and the kernel would allow many of them because a provider often runs as the
//! operator's user. Denied calls fail with `EPERM`, and all others are allowed. A filter sees only numeric arguments,
//! so it cannot check a path (`chmod`) or determine which process a signal is for.

use std::collections::BTreeMap;

use libc::{
    CLONE_NEWCGROUP, CLONE_NEWIPC, CLONE_NEWNET, CLONE_NEWNS, CLONE_NEWPID, CLONE_NEWUSER, CLONE_NEWUTS,
    EPERM,
};
use seccompiler::{
    BackendError, BpfProgram, SeccompAction, SeccompCmpArgLen as Length, SeccompCmpOp as Comparison,
    SeccompCondition as Condition, SeccompFilter, SeccompRule as Rule, sock_filter,
};

/// The reason why the seccomp filter could not be installed.
#[derive(Debug, thiserror::Error)]
pub enum FilterError {
    /// The filter could not be compiled for this architecture.
    #[error("failed to build the seccomp filter for this architecture")]
    Make(#[source] BackendError),
    /// The kernel rejected the filter.
    #[error("the kernel rejected the seccomp filter")]
    Apply(#[source] seccompiler::Error),
}

/// System calls that are denied regardless of their arguments.
const DENIED: &[i64] = &[
    // Access to the memory and descriptors of other processes.
    libc::SYS_ptrace,
    libc::SYS_process_vm_readv,
    libc::SYS_process_vm_writev,
    libc::SYS_process_madvise,
    libc::SYS_process_mrelease,
    libc::SYS_pidfd_getfd,
    libc::SYS_kcmp,
    libc::SYS_move_pages,
    libc::SYS_migrate_pages,
    // Namespaces, mounts and file handles, which could bypass the path rules.
    libc::SYS_unshare,
    libc::SYS_setns,
    libc::SYS_chroot,
    libc::SYS_pivot_root,
    libc::SYS_mount,
    libc::SYS_umount2,
    libc::SYS_move_mount,
    libc::SYS_mount_setattr,
    libc::SYS_open_tree,
    libc::SYS_fsopen,
    libc::SYS_fsconfig,
    libc::SYS_fsmount,
    libc::SYS_fspick,
    libc::SYS_open_by_handle_at,
    libc::SYS_fanotify_init,
    // The keyring, which is shared with the operator's user.
    libc::SYS_keyctl,
    libc::SYS_add_key,
    libc::SYS_request_key,
    // Kernel features that providers do not need and that have a history of exploits.
    libc::SYS_bpf,
    libc::SYS_perf_event_open,
    libc::SYS_userfaultfd,
    libc::SYS_io_uring_setup,
    // Host administration, in case the operator runs as root.
    libc::SYS_kexec_load,
    libc::SYS_reboot,
    libc::SYS_swapon,
    libc::SYS_swapoff,
    libc::SYS_init_module,
    libc::SYS_finit_module,
    libc::SYS_delete_module,
    libc::SYS_acct,
    libc::SYS_quotactl,
    libc::SYS_quotactl_fd,
    libc::SYS_settimeofday,
    libc::SYS_clock_settime,
    libc::SYS_clock_adjtime,
    libc::SYS_adjtimex,
    libc::SYS_sethostname,
    libc::SYS_setdomainname,
    libc::SYS_syslog,
    libc::SYS_vhangup,
];

#[cfg(target_arch = "x86_64")]
const DENIED_ON_THIS_ARCH: &[i64] = &[
    libc::SYS_kexec_file_load,
    libc::SYS_iopl,
    libc::SYS_ioperm,
    libc::SYS_modify_ldt,
];
/// `kexec_file_load`, which some C libraries do not define on this architecture.
#[cfg(target_arch = "aarch64")]
const DENIED_ON_THIS_ARCH: &[i64] = &[294];
#[cfg(not(any(target_arch = "x86_64", target_arch = "aarch64")))]
const DENIED_ON_THIS_ARCH: &[i64] = &[];

const IOPRIO_WHO_PROCESS: u64 = 1;
const PRIO_PROCESS: u64 = 0;

/// Calls that take a process ID, and that a provider may use only on itself. Each has the pairs of argument index and
/// value that mean "the caller", such as the ID 0. Other values are denied, including the caller's actual ID, which a
/// filter cannot recognize.
const SELF_ONLY: &[(i64, &[(u8, u64)])] = &[
    (libc::SYS_prlimit64, &[(0, 0)]),
    (libc::SYS_sched_setaffinity, &[(0, 0)]),
    (libc::SYS_sched_setscheduler, &[(0, 0)]),
    (libc::SYS_sched_setparam, &[(0, 0)]),
    (libc::SYS_sched_setattr, &[(0, 0)]),
    // These two can also target all processes of a user.
    (libc::SYS_setpriority, &[(0, PRIO_PROCESS), (1, 0)]),
    (libc::SYS_ioprio_set, &[(0, IOPRIO_WHO_PROCESS), (1, 0)]),
];

/// The denied flags of `clone`.
const NAMESPACES: [i32; 7] = [
    CLONE_NEWCGROUP,
    CLONE_NEWIPC,
    CLONE_NEWNET,
    CLONE_NEWNS,
    CLONE_NEWPID,
    CLONE_NEWUSER,
    CLONE_NEWUTS,
];

/// Installs the filter permanently for this thread and its future children.
pub(crate) fn apply() -> Result<(), FilterError> {
    let filter = deny_filter().map_err(FilterError::Make)?;
    for program in [filter, enosys_filter()] {
        seccompiler::apply_filter(&program).map_err(FilterError::Apply)?;
    }
    Ok(())
}

/// Denies the file access that this ABI of Landlock cannot restrict.
///
/// - Before ABI 5, a device that is opened for neither reading nor writing accepts `ioctl`.
/// - Before ABI 3, any file of the same user can be truncated by its path, which includes the working directories of other
///   Workspaces. `ftruncate` and opening for writing still work.
pub(crate) fn supplement_landlock(file_abi: i32) -> Result<(), FilterError> {
    if file_abi >= 5 {
        return Ok(());
    }
    for program in file_filters(file_abi < 3).map_err(FilterError::Make)? {
        seccompiler::apply_filter(&program).map_err(FilterError::Apply)?;
    }
    Ok(())
}

fn file_filters(denies_truncation: bool) -> Result<[BpfProgram; 2], BackendError> {
    let mut denied = BTreeMap::from([
        (libc::SYS_openat, open_rules(2, denies_truncation)?),
        #[cfg(target_arch = "x86_64")]
        (libc::SYS_open, open_rules(1, denies_truncation)?),
    ]);
    if denies_truncation {
        denied.insert(libc::SYS_truncate, Vec::new());
    }

    // A filter cannot read the flags of openat2. Programs fall back to openat.
    let absent = [(libc::SYS_openat2, Vec::new())];
    Ok([compile(denied, EPERM)?, compile(absent.into(), libc::ENOSYS)?])
}

/// Matches the denied flags of `open`, which are the argument at `index`.
fn open_rules(index: u8, denies_truncation: bool) -> Result<Vec<Rule>, BackendError> {
    let bits = |flags: i32| u64::from(flags.cast_unsigned());
    let masked = |mask, flags| rule(index, Comparison::MaskedEq(bits(mask)), bits(flags));
    // Both access bits together open a file for neither reading nor writing, for which Landlock requires no right.
    let access = libc::O_WRONLY | libc::O_RDWR;

    let mut rules = vec![masked(access, access)?];
    if denies_truncation {
        rules.push(masked(access | libc::O_TRUNC, libc::O_RDONLY | libc::O_TRUNC)?);
    }
    Ok(rules)
}

fn deny_filter() -> Result<BpfProgram, BackendError> {
    // A call with an empty list of rules always matches.
    let mut rules: BTreeMap<i64, Vec<Rule>> = BTreeMap::new();
    for call in DENIED.iter().chain(DENIED_ON_THIS_ARCH) {
        rules.insert(*call, Vec::new());
    }

    for (call, allowed) in SELF_ONLY {
        let others = allowed
            .iter()
            .map(|(index, value)| rule(*index, Comparison::Ne, *value));
        rules.insert(*call, others.collect::<Result<_, _>>()?);
    }

    let namespaces = NAMESPACES.iter().map(|flag| {
        let flag = u64::from(flag.cast_unsigned());
        rule(0, Comparison::MaskedEq(flag), flag)
    });
    rules.insert(libc::SYS_clone, namespaces.collect::<Result<_, _>>()?);

    compile(rules, EPERM)
}

/// A filter under which the matching calls fail with `errno`.
fn compile(rules: BTreeMap<i64, Vec<Rule>>, errno: i32) -> Result<BpfProgram, BackendError> {
    let filter = SeccompFilter::new(
        rules,
        SeccompAction::Allow,
        SeccompAction::Errno(errno.cast_unsigned()),
        std::env::consts::ARCH.try_into()?,
    )?;
    filter.try_into()
}

/// Compares only the lower 32 bits of the argument, because the kernel ignores the upper ones.
fn rule(index: u8, comparison: Comparison, value: u64) -> Result<Rule, BackendError> {
    Rule::new(vec![Condition::new(index, Length::Dword, comparison, value)?])
}

/// Builds a filter that returns `ENOSYS`, so that programs fall back to other calls. It matches `clone3`, whose flags a
/// filter cannot read, and the x32 ABI, which provides every denied call under a second number.
fn enosys_filter() -> BpfProgram {
    /// Opcodes from `linux/bpf_common.h`.
    const LOAD: u16 = 0x20;
    const EQUAL: u16 = 0x15;
    const AT_LEAST: u16 = 0x35;
    const RETURN: u16 = 0x06;
    /// Return values from `linux/seccomp.h`.
    const ALLOW: u32 = 0x7fff_0000;
    const FAIL: u32 = 0x0005_0000;
    /// The lowest x32 call number. Other architectures have no numbers this high.
    const X32: u32 = 0x4000_0000;

    let statement = |code, k| sock_filter {
        code,
        jt: 0,
        jf: 0,
        k,
    };
    // Skips `count` instructions if the comparison with `k` is true.
    let skip_if = |code, k, count| sock_filter {
        code,
        jt: count,
        jf: 0,
        k,
    };
    let clone3 = u32::try_from(libc::SYS_clone3).unwrap_or(u32::MAX);
    vec![
        // The first word is the system call number.
        statement(LOAD, 0),
        skip_if(AT_LEAST, X32, 2),
        skip_if(EQUAL, clone3, 1),
        statement(RETURN, ALLOW),
        statement(RETURN, FAIL | libc::ENOSYS.cast_unsigned()),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_cannot_be_opened_in_ways_that_landlock_does_not_restrict() {
        use rustix::fs::{Mode, OFlags, open};
        let modes = [
            OFlags::RDONLY | OFlags::TRUNC,
            OFlags::WRONLY | OFlags::RDWR,
            OFlags::RDONLY,
            OFlags::WRONLY | OFlags::TRUNC,
            OFlags::RDWR | OFlags::TRUNC,
        ];

        for (abi, expected) in [
            (2, [false, false, true, true, true]),
            (4, [true, false, true, true, true]),
            (5, [true; 5]),
        ] {
            let file = tempfile::NamedTempFile::new().unwrap();
            let filtered = std::thread::spawn(move || {
                supplement_landlock(abi).unwrap();
                modes.map(|mode| open(file.path(), mode, Mode::empty()).is_ok())
            });
            assert_eq!(filtered.join().unwrap(), expected, "ABI {abi}");
        }
    }

    #[test]
    fn no_syscall_is_listed_twice() {
        let named = DENIED.iter().chain(DENIED_ON_THIS_ARCH);
        let all: Vec<_> = named
            .chain(SELF_ONLY.iter().map(|(call, _)| call))
            .chain([&libc::SYS_clone, &libc::SYS_clone3])
            .collect();
        let distinct: std::collections::BTreeSet<_> = all.iter().collect();
        assert_eq!(distinct.len(), all.len());
        // Go programs need these calls at startup.
        for needed in [
            libc::SYS_sched_getaffinity,
            libc::SYS_tgkill,
            libc::SYS_pidfd_open,
            libc::SYS_pidfd_send_signal,
            libc::SYS_waitid,
        ] {
            assert!(!all.contains(&&needed));
        }
        assert!(deny_filter().is_ok());
    }
}
