//! Determines the commit that `--version` shows.
//!
//! `ASHLAR_COMMIT` takes precedence. Only optimized builds read the checkout, so a commit never invalidates a
//! development build.

#[path = "src/git_head.rs"]
mod git_head;

use std::{env, path::Path};

const SHOWN_DIGITS: usize = 12;

fn main() {
    println!("cargo::rerun-if-env-changed=ASHLAR_COMMIT");
    let given = env::var("ASHLAR_COMMIT").unwrap_or_default();
    let build = if git_head::is_commit(&given) {
        describe(&given)
    } else if !given.is_empty() {
        println!(
            "cargo::error=ASHLAR_COMMIT is {given:?}; set it to 7 to 64 hexadecimal digits, or unset it"
        );
        return;
    } else if env::var("PROFILE").is_ok_and(|profile| profile == "release") {
        from_checkout()
    } else {
        "development build".to_owned()
    };
    println!("cargo::rustc-env=ASHLAR_BUILD={build}");
}

fn from_checkout() -> String {
    let Some(head) = git_head::read(Path::new("../..")) else {
        return "unknown commit".to_owned();
    };
    for path in &head.inputs {
        println!("cargo::rerun-if-changed={}", path.display());
    }
    describe(&head.commit)
}

fn describe(commit: &str) -> String {
    format!("commit {commit:.SHOWN_DIGITS$}")
}
