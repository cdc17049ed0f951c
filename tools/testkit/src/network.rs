//! Runs a test in a network namespace that has only loopback.
//!
//! Its servers can then use fixed ports and listen on all addresses, and cannot reach or be reached by any other.

use std::process::Command;
use std::{env, thread};

use anyhow::{Context, Result, ensure};

use crate::{process, skip};

/// Set in the process that runs in the new namespace.
const VARIABLE: &str = "ASHLAR_ISOLATED_TEST";
const ENABLE_LOOPBACK: [&str; 4] = ["link", "set", "lo", "up"];

/// Starts the current test again in a new network namespace, and calls `body` there. If this machine cannot create a
/// namespace, the test is reported as skipped.
///
/// Call it from the test's own thread. Whatever precedes the call runs in both processes.
pub fn isolate(body: impl FnOnce() -> Result<()>) -> Result<()> {
    if env::var_os(VARIABLE).is_some() {
        check_isolated()?;
        process::output(Command::new("ip").args(ENABLE_LOOPBACK))?;
        return body();
    }
    let mut command = match unshare() {
        Ok(command) => command,
        Err(error) => {
            skip::report(&format!(
                "cannot create a network namespace, which needs util-linux, iproute2, and root or user namespaces: {error:#}"
            ));
            return Ok(());
        }
    };
    let thread = thread::current();
    let test = thread.name().filter(|name| *name != "main");
    command
        .arg(env::current_exe()?)
        .args(["--exact", "--include-ignored", "--nocapture"])
        .arg(test.context("the current thread is not named after a test")?)
        .env(VARIABLE, "true");
    for (name, _) in env::vars_os() {
        if name.to_string_lossy().to_lowercase().ends_with("_proxy") {
            command.env_remove(name);
        }
    }
    process::foreground(&mut command)
}

/// Fails if an interface other than loopback has an address.
pub(crate) fn check_isolated() -> Result<()> {
    let addresses = process::output(Command::new("ip").args(["-oneline", "address", "show"]))?;
    let is_loopback = |line: &str| line.split_whitespace().nth(1) == Some("lo");
    ensure!(
        addresses.lines().all(is_loopback),
        "the test is not in a network namespace of its own: call `network::isolate`, and do not set {VARIABLE}"
    );
    Ok(())
}

/// A command prefix that is known to work on this machine. A user other than root also needs a user namespace.
fn unshare() -> Result<Command> {
    let probe = |options: &[&str]| -> Result<Command> {
        let prefix = || {
            let mut command = Command::new("unshare");
            command.args(options).arg("--");
            command
        };
        process::output(prefix().arg("ip").args(ENABLE_LOOPBACK))?;
        Ok(prefix())
    };
    probe(&["--net"]).or_else(|_| probe(&["--net", "--user", "--map-root-user"]))
}
