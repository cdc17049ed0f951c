//! Lets the supervisor kill all of its descendants with one system call (Linux 6.12 or newer).
//!
//! The *supervisor* is the process between the operator and a sandboxed program. Its thread enters a Landlock domain
//! with a *signal scope*, and can then signal only the processes in that domain and in nested domains. These are
//! exactly the processes that the thread starts afterwards, and their descendants. `kill(-1)` therefore reaches all of
//! them, and no other process.
//!
//! No descendant can escape by forking. The kernel blocks forks for the duration of that call, and a process with a
//! pending `SIGKILL` cannot complete a fork.

use std::marker::PhantomData;

use landlock::{
    AccessFs, CompatLevel, Compatible, PathBeneath, PathFd, Ruleset, RulesetAttr, RulesetCreatedAttr, Scope,
};
use rustix::{
    io::Errno,
    process::{Pid, Signal, getppid, test_kill_process},
};

use super::{LaunchError, landlock::Failure};

/// Proof that the kernel confines the signals of this thread. It is not `Send`, because other threads are unconfined.
pub(crate) struct SignalScope(PhantomData<*const ()>);

impl SignalScope {
    /// Confines the signals of the calling thread permanently. Returns `None` if the kernel does not enforce that.
    pub(crate) fn enter() -> Result<Option<Self>, LaunchError> {
        // Test that the scope works, with a null signal to the parent. The parent is outside the new domain, so the signal
        // must be permitted before the restriction and denied after it.
        let Some(parent) = getppid().filter(|parent| test_kill_process(*parent).is_ok()) else {
            return Ok(None);
        };
        match restrict() {
            Ok(()) if test_kill_process(parent) == Err(Errno::PERM) => Ok(Some(Self(PhantomData))),
            Err(Failure::Exhausted(error)) => Err(LaunchError::Fence(error)),
            _ => Ok(None),
        }
    }

    /// Kills every process that this thread has started since it entered the scope, and their descendants.
    pub(crate) fn kill_all(&self) {
        // This is `kill(-1)`. Without the scope, it would kill every process of the user.
        let _ = rustix::process::kill_process_group(Pid::INIT, Signal::KILL);
    }
}

/// Puts the calling thread into a Landlock domain that confines its signals, but leaves its file access unchanged.
fn restrict() -> Result<(), Failure> {
    let root = PathFd::new("/").map_err(|_| Failure::Unsupported)?;
    Ruleset::default()
        .set_compatibility(CompatLevel::HardRequirement)
        .scope(Scope::Signal)?
        // The sandboxed program runs in a nested domain that restricts file access. Landlock then denies renames across
        // directories (`Refer`) unless every enclosing domain allows them too, so this domain allows them everywhere.
        .handle_access(AccessFs::Refer)?
        .create()?
        .add_rule(PathBeneath::new(root, AccessFs::Refer))?
        // Linux 6.15 and newer would otherwise write an audit record for each process that `kill(-1)` skips.
        .set_compatibility(CompatLevel::BestEffort)
        .log_same_exec(false)?
        .restrict_self()?;
    Ok(())
}
