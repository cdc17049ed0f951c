//! A `git.exe` for Wine that runs this machine's Git. It is in this crate because the crate has no dependencies to build
//! for Windows.
//!
//! Wine can start a Linux program, but can neither read its output nor wait for it. The results therefore come in files.

use std::io::{self, Write as _};
use std::process::{Command, ExitCode};
use std::time::Duration;
use std::{env, fs, thread};

/// Wine's drive for the root directory.
const DRIVE: &str = "Z:";
const SCRIPT: &str = r#"cd "$1"; shift; /usr/bin/git "$@" > "$0/output"; echo $? > "$0/draft"; /bin/mv "$0/draft" "$0/status""#;

fn main() -> io::Result<ExitCode> {
    let directory = env::current_dir()?.display().to_string();
    let directory = directory.trim_start_matches(DRIVE).replace('\\', "/");
    let results = format!("/tmp/ashlar-git-bridge-{}", std::process::id());
    fs::create_dir(&results)?;

    let mut shell = Command::new("/bin/sh");
    shell.args(["-c", SCRIPT, &results, &directory]);
    drop(shell.args(env::args().skip(1)).spawn()?);
    let status = loop {
        match fs::read_to_string(format!("{results}/status")) {
            Ok(status) => break status.trim().parse().unwrap_or(u8::MAX),
            Err(_) => thread::sleep(Duration::from_millis(5)),
        }
    };

    // Git for Windows prints an absolute path with its drive, and with slashes.
    if status == 0 && env::args().any(|argument| argument == "--show-toplevel") {
        io::stdout().write_all(DRIVE.as_bytes())?;
    }
    io::stdout().write_all(&fs::read(format!("{results}/output"))?)?;
    fs::remove_dir_all(results)?;
    Ok(ExitCode::from(status))
}
