//! Runs each fuzz target on its stored inputs.

use std::fs;
use std::panic;
use std::path::{Path, PathBuf};

use ashlar_fuzz::{TARGETS, Target};
use base64::prelude::{BASE64_STANDARD, Engine as _};

fn crate_path(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(name)
}

fn replay(target: &Target, input: &[u8], from: &str) -> bool {
    let run = panic::catch_unwind(|| (target.check)(input));
    assert!(run.is_ok(), "{}: {from} violates an invariant", target.name);
    run.unwrap_or(false)
}

#[test]
fn corpus_inputs_pass() {
    for target in TARGETS {
        let text = fs::read_to_string(crate_path(&format!("corpus/{}.txt", target.name))).unwrap();
        let mut accepted = 0;
        for (number, line) in (1..).zip(text.lines()) {
            let input = BASE64_STANDARD.decode(line).unwrap();
            let from = format!("line {number} of its corpus");
            accepted += usize::from(replay(target, &input, &from));
        }
        // After a format change, a stale corpus would be rejected entirely and test nothing.
        assert!(accepted > 2, "{} rejects almost all of its corpus", target.name);
    }
}

#[test]
fn regression_inputs_pass() {
    let mut names = Vec::new();
    for entry in fs::read_dir(crate_path("found")).unwrap() {
        names.push(entry.unwrap().file_name().into_string().unwrap());
    }
    for name in names {
        let target = TARGETS.iter().find(|target| target.name == name);
        let target = target.unwrap_or_else(|| panic!("found/{name} does not match a fuzz target"));
        for entry in fs::read_dir(crate_path("found").join(name)).unwrap() {
            let file = entry.unwrap().path();
            replay(target, &fs::read(&file).unwrap(), &file.display().to_string());
        }
    }
}
