//! Runs the launcher with a PATH that has only the given programs.
//!
//! Development builds select this target to enable the features of dev-dependencies, so it must have no dependencies.

use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::Command;
use std::{fs, io};

/// Returns the error of `cargo xtask test`. `programs` are pairs of a name and its output.
fn error_with(name: &str, programs: &[(&str, &str)]) -> io::Result<String> {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("launcher-{name}-{}", std::process::id()));
    fs::create_dir_all(&path)?;
    for (program, output) in programs {
        symlink(
            Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/print-version.sh"),
            path.join(program),
        )?;
        fs::write(path.join(format!("{program}.version")), format!("{output}\n"))?;
    }
    let output = Command::new(env!("CARGO_BIN_EXE_ashlar-xtask"))
        .arg("test")
        .env_clear()
        .env("PATH", &path)
        .output()?;
    fs::remove_dir_all(path)?;
    assert!(!output.status.success());
    Ok(String::from_utf8_lossy(&output.stderr).into_owned())
}

#[test]
fn every_missing_or_old_program_is_named_with_a_remedy() -> io::Result<()> {
    assert_eq!(
        error_with("old", &[("python3", "Python 3.14.2")])?,
        "error: `cargo xtask test` cannot run on this machine:\n  \
         `cc` is not on PATH: install a C compiler (Debian: apt-get install gcc libc6-dev)\n  \
         `python3` has version 3.14: install Python 3.15 or newer (python.org/downloads)\n  \
         `git` is not on PATH: install Git 2.38 or newer (Debian: apt-get install git)\n"
    );
    Ok(())
}

#[test]
fn the_build_starts_if_all_programs_are_present() -> io::Result<()> {
    let programs = [
        ("cc", "cc (Debian 12.2.0-14) 12.2.0"),
        ("python3", "Python 3.15.0"),
        ("git", "git version 2.39.5"),
    ];
    let error = error_with("complete", &programs)?;
    assert!(error.starts_with("error: cannot start cargo"), "{error}");
    Ok(())
}
