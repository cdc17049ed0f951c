//! The parts of running Terragrunt that differ between operating systems.

use std::{
    fs, io,
    path::{Path, PathBuf},
};

/// Writes the script that Terragrunt runs instead of Terraform. For `output`, it prints `terraform.json` in its directory.
#[cfg(unix)]
pub(super) fn write_stand_in(directory: &Path) -> io::Result<PathBuf> {
    use std::os::unix::fs::PermissionsExt;

    const SCRIPT: &str = r#"#!/bin/sh
case "$1" in
  output) cat "$0.json" ;;
  *version) echo "Terraform v1.15.5" ;;
esac
"#;
    let program = directory.join("terraform");
    fs::write(&program, SCRIPT)?;
    fs::set_permissions(&program, fs::Permissions::from_mode(0o700))?;
    Ok(program)
}

#[cfg(windows)]
pub(super) fn write_stand_in(directory: &Path) -> io::Result<PathBuf> {
    const SCRIPT: &str = r#"@echo off
if "%~1" == "output" type "%~dpn0.json"
for %%v in (version -version --version) do if "%~1" == "%%v" echo Terraform v1.15.5
"#;
    let program = directory.join("terraform.cmd");
    fs::write(&program, SCRIPT.replace('\n', "\r\n"))?;
    Ok(program)
}

/// Asks a process to exit, or kills it. Returns false if that fails.
#[cfg(unix)]
pub(super) fn stop(pid: u32, is_forced: bool) -> bool {
    use rustix::process::{Pid, Signal, kill_process};

    let signal = if is_forced { Signal::KILL } else { Signal::TERM };
    let pid = pid.try_into().ok().and_then(Pid::from_raw);
    pid.is_some_and(|pid| kill_process(pid, signal).is_ok())
}

/// Windows cannot ask one console program to exit, so the process and its commands are always killed.
#[cfg(windows)]
pub(super) fn stop(pid: u32, _: bool) -> bool {
    let mut taskkill = std::process::Command::new("taskkill");
    let output = taskkill.args(["/F", "/T", "/PID", &pid.to_string()]).output();
    output.is_ok_and(|output| output.status.success())
}
