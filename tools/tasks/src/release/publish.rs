//! `cargo xtask publish`: the steps of the release workflow, in order.
//!
//! The steps exchange files through one directory, so each architecture can be built on its own machine. Only `push`
//! and `github` upload anything, and neither has a default destination.

mod assets;
mod images;
mod plugins;
mod registry;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::{layout, process};

use self::assets::Repository;
use self::images::Architecture;
use self::plugins::{Platform, System};
use self::registry::Registry;
use crate::release::dist::{self, VERSION};
use ashlar_testkit::cargo::{Profile, ashlar_or_build};

/// Build and publish a release: images, chart, archives, SBOMs, krew manifest and checksums.
#[derive(clap::Args)]
pub(crate) struct Args {
    #[command(subcommand)]
    step: Step,
    /// Directory for the files of the release.
    #[arg(
        long,
        global = true,
        value_name = "DIRECTORY",
        default_value = "target/publish"
    )]
    dir: PathBuf,
}

#[derive(clap::Subcommand)]
enum Step {
    /// Check that the tag matches the version, and that the checkout is exactly the tagged commit.
    Check {
        /// The Git tag of the release.
        tag: String,
    },
    /// Build the archive and its SBOM for this machine's architecture.
    Archive {
        #[command(flatten)]
        destination: Destination,
        /// Package this binary instead of building one.
        #[arg(long, value_name = "PROGRAM")]
        ashlar: Option<PathBuf>,
    },
    /// Build both images for this machine's architecture with Buildah, and save them as files.
    Images {
        #[command(flatten)]
        destination: Destination,
        /// For a trial: use this binary and this Debian machine's libraries instead of the base images.
        #[arg(long, value_name = "PROGRAM")]
        ashlar: Option<PathBuf>,
    },
    /// Push the images and the chart, and write the plugin's archives, krew manifest, release notes and checksums.
    ///
    /// Credentials come from RELEASE_REGISTRY_CREDENTIALS (USER:PASSWORD), or else from the logins of Buildah and Helm.
    Push {
        #[command(flatten)]
        destination: Destination,
        /// Architectures that the release must contain.
        #[arg(long, value_enum, value_delimiter = ',', default_value = "amd64,arm64")]
        architectures: Vec<Architecture>,
        /// Systems for which the release must contain the plugin.
        #[arg(
            long,
            value_enum,
            value_delimiter = ',',
            default_value = "linux,darwin,windows"
        )]
        systems: Vec<System>,
    },
    /// Create the GitHub release with `gh`, from the files that `push` listed.
    Github {
        #[command(flatten)]
        destination: Destination,
    },
}

#[derive(clap::Args)]
struct Destination {
    /// Registry and namespace that receive `ashlar` and `charts/ashlar`. A loopback registry is reached without TLS.
    #[arg(long, env = "RELEASE_REGISTRY", value_name = "HOST/NAMESPACE")]
    registry: Registry,
    /// URL of the GitHub repository.
    #[arg(long, env = "RELEASE_REPOSITORY", value_name = "URL")]
    repository: Repository,
}

const TAG: &str = concat!("v", env!("CARGO_PKG_VERSION"));

pub(crate) fn run(args: &Args) -> Result<()> {
    let directory = &std::path::absolute(&args.dir)?;
    fs::create_dir_all(directory).with_context(|| format!("cannot create {}", directory.display()))?;
    match &args.step {
        Step::Check { tag } => check(tag),
        Step::Archive { destination, ashlar } => {
            let ashlar = ashlar_or_build(ashlar.as_deref(), Profile::Release)?;
            let archive = dist::build_for_image(&ashlar, directory, Some(&destination.registry.image()))?;
            println!("{}", archive.display());
            Ok(())
        }
        Step::Images { destination, ashlar } => {
            let commit = git(&["rev-parse", "HEAD"])?;
            images::build(directory, &destination.repository, &commit, ashlar.as_deref())
        }
        Step::Push {
            destination,
            architectures,
            systems,
        } => push(
            directory,
            destination,
            architectures,
            &plugins::platforms(systems, architectures),
        ),
        Step::Github { destination } => assets::upload(directory, &destination.repository),
    }
}

fn check(tag: &str) -> Result<()> {
    ensure!(
        tag == TAG,
        "tag {tag:?} does not match version {VERSION}; use the tag {TAG}, or change Cargo.toml and Chart.yaml"
    );
    ensure!(
        git(&["tag", "--points-at", "HEAD", "--list", TAG])? == TAG,
        "the current commit does not have the tag {TAG}; create the tag, or check it out"
    );
    let changes = git(&["status", "--porcelain"])?;
    ensure!(
        changes.is_empty(),
        "the checkout differs from {TAG}; use a clean one:\n{changes}"
    );
    Ok(())
}

/// The chart is pushed last. It therefore never names a missing image, and an interrupted push can be repeated.
fn push(
    directory: &Path,
    destination: &Destination,
    architectures: &[Architecture],
    plugins: &[Platform],
) -> Result<()> {
    let Destination { registry, repository } = destination;
    let client = registry.client()?;
    ensure!(
        !client.has_chart()?,
        "version {VERSION} is already published at {}; release a new version instead of replacing it",
        registry.chart()
    );
    let indexes = images::indexes(directory, architectures)?;
    dist::chart::package(directory, Some(&registry.image()))?;
    assets::write(directory, repository, architectures, plugins)?;
    let mut images = Vec::new();
    for index in &indexes {
        images.push(client.push_image(&index.name, &index.tag)?);
    }
    let notes = assets::notes(repository, &registry.chart(), &images);
    fs::write(directory.join(assets::NOTES), &notes).context("cannot write the release notes")?;
    client.push_chart(&directory.join(dist::CHART))?;
    print!("{notes}");
    Ok(())
}

fn git(arguments: &[&str]) -> Result<String> {
    let mut git = Command::new(process::need("git", "identify the commit of the release")?);
    let output = process::output(git.args(arguments).current_dir(layout::root()))?;
    Ok(output.trim_end().to_owned())
}

fn buildah() -> Result<Command> {
    Ok(Command::new(process::need("buildah", "build and push images")?))
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;

    #[test]
    fn a_tag_of_another_version_is_rejected() {
        for tag in ["v0.0.1", VERSION, "main"] {
            assert!(
                check(tag)
                    .unwrap_err()
                    .to_string()
                    .contains("does not match version")
            );
        }
    }

    #[test]
    fn the_workflow_runs_every_step_in_order() {
        let workflow = fs::read_to_string(layout::root().join(".github/workflows/release.yml")).unwrap();
        let calls = workflow.split("run: cargo xtask publish ").skip(1);
        let called: Vec<_> = calls.filter_map(|rest| rest.split_whitespace().next()).collect();
        let command = crate::Cli::command();
        let steps = command.find_subcommand("publish").unwrap().get_subcommands();
        assert_eq!(called, steps.map(clap::Command::get_name).collect::<Vec<_>>());
    }
}
