//! Sets the Linux scheduling policy of the tests.

use std::process::Command;
use std::time::Duration;

use anyhow::Result;
use ashlar_testkit::{process, tools};

/// Linux uses this value since 6.12, and earlier versions ignore it. Longer slices saved no further CPU time.
const TIME_SLICE: Duration = Duration::from_millis(10);

/// Gives this process and its future descendants the batch policy and a long time slice.
///
/// Control planes, operators and providers wake each other thousands of times a second. By default, a wakeup can preempt
/// the running thread, which then has to refill the processor's caches. A failure only costs time, so it is not an error.
pub(super) fn prefer_throughput() {
    if let Err(error) = set_batch_policy() {
        eprintln!("warning: the tests may be slower, because their scheduling policy was not set: {error:#}");
    }
}

fn set_batch_policy() -> Result<()> {
    let mut chrt = Command::new(tools::chrt()?);
    chrt.args(["--batch", "--all-tasks"])
        .arg(format!("--sched-runtime={}", TIME_SLICE.as_nanos()))
        .args(["--pid", "0", &std::process::id().to_string()]);
    process::output(&mut chrt).map(drop)
}
