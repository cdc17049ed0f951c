//! `ashlar providers lock`: records provider versions and checksums for one or more platforms.

use std::process::ExitCode;

use ashlar_diag::Sources;
use ashlar_install::{Location, Platform};
use ashlar_runner::{LockChange, lock_providers};

use crate::{
    args::{DownloadArgs, ProvidersLockArgs},
    local::{installer, workdir},
    ui::Printer,
};

pub(crate) async fn run(args: &ProvidersLockArgs, printer: &Printer) -> anyhow::Result<ExitCode> {
    let dir = workdir::absolute(&args.dir)?;
    let mut sources = Sources::new();
    let download = DownloadArgs { upgrade: false };
    let tree = super::load(
        &dir,
        &args.values,
        &download,
        &args.language,
        &mut sources,
        printer,
    )?;
    let installer = installer::for_location(location(args)?, &dir, printer)?;
    let platforms = match &*args.platforms {
        [] => vec![Platform::current()],
        platforms => platforms.to_vec(),
    };
    let locked = lock_providers(&installer, &dir, &tree, &mut sources, &platforms, &args.providers)
        .await
        .map_err(|diags| printer.report(&diags, &sources))?;
    let mut changed = false;
    for package in locked {
        let outcome = match package.news {
            LockChange::Provider => "added the provider and its checksums to the lock file",
            LockChange::Checksums => "added checksums to the lock file",
            LockChange::Nothing => "checksums are already in the lock file",
        };
        changed |= package.news != LockChange::Nothing;
        printer.note(&format!(
            "{} for {}: {outcome}.",
            package.provider.for_display(),
            package.platform
        ));
    }
    printer.result(if changed {
        "\nSuccess! The lock file has been updated. Review the changes and commit them with the \
         configuration.\n"
    } else {
        "\nSuccess! The lock file is already up to date.\n"
    });
    Ok(ExitCode::SUCCESS)
}

fn location(args: &ProvidersLockArgs) -> anyhow::Result<Location> {
    match (&args.fs_mirror, &args.net_mirror) {
        (Some(dir), _) => Ok(Location::Filesystem(dir.clone())),
        (None, Some(url)) if url.starts_with("https://") => {
            Ok(Location::Network(format!("{}/", url.trim_end_matches('/'))))
        }
        (None, Some(_)) => {
            anyhow::bail!("Invalid network mirror URL: --net-mirror must start with https://.")
        }
        (None, None) => Ok(Location::Direct),
    }
}
