//! `cargo xtask record-api`: records the Rust API of a release as code that stops compiling if that API breaks.
//!
//! `rustdoc` describes the crates of the release, and `api` finds their exported paths. `checks` derives the assertions for
//! each path, using `types`, `traits` and `functions`. `record` merges them into a module of the `ashlar-consumer` test.

mod api;
mod assertion;
mod checks;
mod functions;
mod paths;
mod record;
mod rustdoc;
mod syntax;
#[cfg(test)]
mod tests;
mod traits;
mod type_aliases;
mod types;

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::layout;

use api::Api;
use record::{Additions, Files};
use rustdoc::Release;

const RELEASED: &str = "tools/consumer/tests/consumer/released";

/// Add the Rust API of a release to the record in the consumer test, and list the newly exported paths.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// The abbreviated hash of the released commit.
    commit: String,
}

pub(crate) fn run(Args { commit }: &Args) -> Result<()> {
    ensure!(
        commit.len() >= 7 && commit.chars().all(|digit| digit.is_ascii_hexdigit()),
        "{commit:?} is not a commit hash; `git rev-parse --short` prints the hash of a tag or branch"
    );

    let release = rustdoc::describe(commit)?;
    let additions = add_release(&layout::root().join(RELEASED), commit, &release)?;

    print_paths("Newly exported paths", &additions.new_paths);
    print_paths(
        "Recorded paths with new members, traits or signatures",
        &additions.extended_paths,
    );
    println!("The record in {RELEASED} covers {commit}.");
    Ok(())
}

/// Merges the release into the record in `directory`.
fn add_release(directory: &Path, commit: &str, release: &Release) -> Result<Additions> {
    let unreadable = || format!("cannot read the record in {}", directory.display());
    let files = read_modules(directory).with_context(unreadable)?;
    let mut record = record::parse::record(&files).with_context(unreadable)?;

    let api = Api::new(release, &record.primary_paths())?;
    let additions = record.merge(commit, checks::of_release(&api)?);

    for (name, text) in record::render::files(&record) {
        let path = directory.join(name);
        fs::write(&path, text).with_context(|| format!("cannot write {}", path.display()))?;
    }
    Ok(additions)
}

fn read_modules(directory: &Path) -> Result<Files> {
    let mut files = Files::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if name.ends_with(".rs") {
            files.insert(name, fs::read_to_string(entry.path())?);
        }
    }
    Ok(files)
}

fn print_paths(title: &str, paths: &[String]) {
    println!("{title}: {}", paths.len());
    for path in paths {
        println!("  {path}");
    }
}
