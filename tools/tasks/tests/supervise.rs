//! The deadline and the leak check that every test runs under.

use std::process::Command;

use anyhow::Result;
use ashlar_testkit::process::{self, Process};

/// Returns the exit code, the standard output and the standard error.
fn supervise(timeout: &str, script: &str) -> Result<(Option<i32>, String, String)> {
    let mut command = Command::new(env!("CARGO_BIN_EXE_ashlar-tasks"));
    command.args(["supervise", timeout, "--", "sh", "-c", script]);
    let output = process::capture(&mut command, process::TIMEOUT)?;
    Ok((
        output.status.code(),
        String::from_utf8(output.stdout)?,
        String::from_utf8(output.stderr)?,
    ))
}

#[test]
fn the_exit_code_is_retained() -> Result<()> {
    assert_eq!(supervise("600", "exit 0")?.0, Some(0));
    assert_eq!(supervise("600", "exit 101")?.0, Some(101));
    assert_eq!(supervise("600", "kill -KILL $$")?.0, Some(1));
    Ok(())
}

#[test]
fn a_timeout_names_and_kills_the_running_processes() -> Result<()> {
    let (code, pid, errors) = supervise("3", "sleep 602 & echo $!; wait")?;
    assert_eq!(code, Some(1));
    assert!(errors.starts_with("TIMEOUT after"), "{errors}");
    assert!(errors.contains(&format!("{} sleep 602", pid.trim())), "{errors}");
    assert_eq!(Process::find(pid.trim().parse()?), None);
    Ok(())
}

#[test]
fn a_process_that_outlives_the_command_fails_it() -> Result<()> {
    let (code, pid, errors) = supervise("600", "sleep 603 & echo $!")?;
    assert_eq!(code, Some(1));
    assert!(
        errors.contains(&format!("were killed:\n{} sleep 603", pid.trim())),
        "{errors}"
    );
    assert_eq!(Process::find(pid.trim().parse()?), None);
    Ok(())
}
