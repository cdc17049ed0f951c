//! `cargo xtask site`: builds the manual with mdBook, and checks the links of the result with lychee.

mod book;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};
use ashlar_testkit::{layout, tools};

use self::book::{Book, INDEX, location};
use crate::step::{self, Run, Step};

/// Build the manual as a website in target/site, and check its links.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Base URL of the repository's files, for links that leave the manual. The default is this checkout.
    #[arg(long, value_name = "URL")]
    source_url: Option<String>,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    step::run_all(vec![vec![vec![step(args.source_url.clone())]]])?;
    println!("{}", output().join("index.html").display());
    Ok(())
}

pub(crate) fn step(source_url: Option<String>) -> Step {
    let source_url = source_url.unwrap_or_else(|| format!("file://{}", layout::root().display()));
    Step::new("site", move |run| build(run, &source_url))
}

fn output() -> PathBuf {
    layout::root().join("target/site")
}

fn build(run: &mut Run<'_>, source_url: &str) -> Result<()> {
    let sources = tempfile::tempdir()?;
    write_sources(sources.path(), source_url)?;
    run.command(
        Command::new(tools::site_program("mdbook")?)
            .env("MDBOOK_BOOK__SRC", sources.path())
            .arg("build")
            .arg(layout::root().join("tools/site"))
            .arg("--dest-dir")
            .arg(output()),
    )?;
    run.command(
        Command::new(tools::site_program("lychee")?)
            .args(["--offline", "--include-fragments", "--no-progress", "**/*.html"])
            .current_dir(output()),
    )
}

fn write_sources(directory: &Path, source_url: &str) -> Result<()> {
    let read =
        |path: &str| fs::read(layout::root().join(path)).with_context(|| format!("cannot read {path}"));
    let write = |path: &str, content: &[u8]| {
        let target = directory.join(location(path));
        fs::create_dir_all(target.parent().unwrap_or(directory))?;
        fs::write(target, content)
    };
    let book = Book::new(&String::from_utf8(read(INDEX)?)?, source_url)?;
    write("SUMMARY.md", book.summary.as_bytes())?;
    for path in &book.pages {
        let page = book.page(path, &String::from_utf8(read(path)?)?)?;
        write(path, page.text.as_bytes())?;
        for image in &page.images {
            write(image, &read(image)?)?;
        }
    }
    Ok(())
}
