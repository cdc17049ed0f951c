//! `cargo xtask dist`: builds the release archive. The quickstart unpacks and verifies one with [`unpack`].

pub(crate) mod chart;
pub(crate) mod checksums;
mod sbom;

use std::env::consts::{ARCH, OS};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use ashlar_notices::Binary;
use ashlar_testkit::{layout, process};

use crate::release::notices;
use ashlar_testkit::cargo::{Profile, ashlar_or_build};

/// Build the release archive: binary, packaged chart, CRDs, quickstart example, licences and checksums.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Cargo profile of the binary.
    #[arg(long, value_enum, default_value = "release", conflicts_with = "ashlar")]
    profile: Profile,
    /// Package this binary instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
    /// Output directory [default: target/dist].
    #[arg(long, value_name = "DIRECTORY")]
    out: Option<PathBuf>,
}

pub(crate) const VERSION: &str = env!("CARGO_PKG_VERSION");
/// File name of the packaged chart in the archive.
pub(crate) const CHART: &str = concat!("ashlar-", env!("CARGO_PKG_VERSION"), ".tgz");
/// Only tracked files below these paths are packaged, so a state file left in an example is never released.
const SOURCES: [&str; 6] = [
    "LICENSE",
    "README.md",
    "crds",
    "docs",
    "examples/quickstart",
    "examples/tutorial",
];
pub(crate) const SBOM_EXTENSION: &str = "cdx.json";
pub(crate) const CHECKSUMS: &str = "SHA256SUMS";

pub(crate) fn run(args: &Args) -> Result<()> {
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), args.profile)?;
    let out = args
        .out
        .clone()
        .unwrap_or_else(|| layout::root().join("target/dist"));
    println!("{}", build(&ashlar, &out)?.display());
    Ok(())
}

/// File name of the archive for this platform.
pub(crate) fn archive_name() -> String {
    format!("{}.tar.gz", base_name(OS, ARCH))
}

/// Name of an archive's top directory, and of the archive and its SBOM without their extensions.
pub(crate) fn base_name(os: &str, architecture: &str) -> String {
    format!("ashlar-{VERSION}-{os}-{architecture}")
}

/// Writes the archive, its `.sha256` file and its SBOM to the directory `out`, and returns the path of the archive.
pub(crate) fn build(ashlar: &Path, out: &Path) -> Result<PathBuf> {
    build_for_image(ashlar, out, None)
}

/// Like [`build`]. `image` replaces the default image repository of the packaged chart.
pub(crate) fn build_for_image(ashlar: &Path, out: &Path, image: Option<&str>) -> Result<PathBuf> {
    check_version(ashlar)?;
    let out = std::path::absolute(out)?;
    fs::create_dir_all(&out).with_context(|| format!("cannot create {}", out.display()))?;
    let staging = tempfile::tempdir_in(&out)?;
    let file = archive_name();
    let name = file.trim_end_matches(".tar.gz");
    stage(ashlar, &staging.path().join(name), image)?;

    let mut tar = Command::new(process::need("tar", "create the release archive")?);
    tar.args(["--owner=0", "--group=0", "--numeric-owner", "-czf", &file, name]);
    process::output(tar.current_dir(staging.path()))?;
    let archive = out.join(&file);
    fs::rename(staging.path().join(&file), &archive)
        .with_context(|| format!("cannot write {}", archive.display()))?;
    checksums::write(&out, &format!("{file}.sha256"), &[&file])?;
    let packages = Binary::operator(layout::root()).linked_packages()?;
    let sbom = sbom::document(&checksums::digest(ashlar)?, &packages);
    fs::write(
        out.join(format!("{name}.{SBOM_EXTENSION}")),
        format!("{sbom:#}\n"),
    )
    .context("cannot write the SBOM")?;
    Ok(archive)
}

/// Fails unless the binary has the version of this checkout.
pub(crate) fn check_version(ashlar: &Path) -> Result<()> {
    let version = process::output(Command::new(ashlar).arg("--version"))?;
    ensure!(
        version.split_whitespace().take(2).eq(["ashlar", VERSION]),
        "{} is not ashlar {VERSION}: its version is {:?}; omit --ashlar to build the binary",
        ashlar.display(),
        version.lines().next().unwrap_or_default()
    );
    Ok(())
}

/// Fills `directory` with the content of the archive.
fn stage(ashlar: &Path, directory: &Path, image: Option<&str>) -> Result<()> {
    let tracked = copy_tracked(&SOURCES, directory)?;
    let mut files: Vec<&str> = tracked.iter().map(String::as_str).collect();
    copy(ashlar, &directory.join("ashlar"))?;
    chart::package(directory, image)?;
    fs::write(directory.join(notices::FILE), notices::generate()?)?;
    files.extend(["ashlar", CHART, notices::FILE]);
    checksums::write(directory, CHECKSUMS, &files)
}

/// Copies the tracked files below `paths` into `directory`, and returns their names.
fn copy_tracked(paths: &[&str], directory: &Path) -> Result<Vec<String>> {
    let mut git = Command::new(process::need("git", "list the files to package")?);
    process::output(
        git.current_dir(layout::root())
            .args(["ls-files", "-z"])
            .args(paths),
    )?
    .split_terminator('\0')
    .map(|file| copy(&layout::root().join(file), &directory.join(file)).map(|()| file.to_owned()))
    .collect()
}

pub(crate) fn copy(from: &Path, to: &Path) -> Result<()> {
    if let Some(parent) = to.parent() {
        fs::create_dir_all(parent)?;
    }
    fs::copy(from, to).with_context(|| format!("cannot copy {} to {}", from.display(), to.display()))?;
    Ok(())
}

/// Extracts the content of `archive` into `directory` and verifies its checksums.
pub(crate) fn unpack(archive: &Path, directory: &Path) -> Result<()> {
    fs::create_dir_all(directory).with_context(|| format!("cannot create {}", directory.display()))?;
    let mut tar = Command::new(process::need("tar", "extract the release archive")?);
    tar.args(["--strip-components=1", "-xzf"])
        .arg(std::path::absolute(archive)?);
    process::output(tar.current_dir(directory))?;
    checksums::verify(directory, CHECKSUMS)
        .map(drop)
        .with_context(|| {
            format!(
                "{} is not a valid release archive; `cargo xtask dist` builds one",
                archive.display()
            )
        })
}
