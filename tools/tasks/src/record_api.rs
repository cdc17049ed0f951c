//! `cargo xtask record-api`: records the Rust API of a release as code that stops compiling if that API breaks.
//!
//! `rustdoc` describes the crates of the release, and `api` finds their exported paths. `checks` writes the code for each
//! path, using `types`, `traits` and `functions`. The result becomes a module of the `ashlar-consumer` test.

mod api;
mod checks;
mod functions;
mod paths;
mod rustdoc;
mod syntax;
#[cfg(test)]
mod tests;
mod traits;
mod types;

use std::fs;
use std::process::Command;

use anyhow::{Result, ensure};
use ashlar_testkit::{layout, process};

use api::Api;
use checks::Detail;

const RELEASED: &str = "tools/consumer/tests/consumer/released";

/// Record the Rust API of a release in the consumer test.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// The abbreviated hash of the released commit.
    commit: String,
    /// Record only names, for a release whose types and signatures a later release has changed.
    #[arg(long)]
    names_only: bool,
}

pub(crate) fn run(Args { commit, names_only }: &Args) -> Result<()> {
    ensure!(
        commit.len() >= 7 && commit.chars().all(|digit| digit.is_ascii_hexdigit()),
        "{commit:?} is not a commit hash; `git rev-parse --short` prints the hash of a tag or branch"
    );
    let released = layout::root().join(RELEASED);
    let module = format!("commit_{commit}");
    let directory = released.join(&module);
    ensure!(
        !directory.exists(),
        "{RELEASED}/{module} already exists, and a recorded release must not change"
    );

    let release = rustdoc::describe(commit)?;
    let api = Api::new(&release)?;
    let detail = if *names_only { Detail::Names } else { Detail::Full };
    let header = format!("//! Recorded by `cargo xtask record-api` from commit {commit}. Do not edit.\n\n");
    let mut index = header.clone();
    let mut files = Vec::new();
    for name in &release.public {
        let stem = name.trim_start_matches("ashlar_");
        index += &format!("mod {stem};\n");
        let code = checks::of_crate(&api, name, detail)?;
        files.push((format!("{stem}.rs"), format!("{header}{code}")));
    }
    files.push(("mod.rs".to_owned(), index));

    fs::create_dir_all(&directory)?;
    for (name, text) in files {
        fs::write(directory.join(name), text)?;
    }
    let parent = released.join("mod.rs");
    fs::write(
        &parent,
        format!("{}mod {module};\n", fs::read_to_string(&parent)?),
    )?;
    process::output(Command::new("rustfmt").args(["--edition", "2024"]).arg(parent))?;
    println!("recorded {} paths in {RELEASED}/{module}", api.exports.len());
    Ok(())
}
