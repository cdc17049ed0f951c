//! `ashlar providers lock`: records provider versions and checksums for one or more platforms.

use anyhow::ensure;
use ashlar_diag::Sources;
use ashlar_install::{Location, Platform};
use ashlar_runner::{LockChange, LockedPackage, lock_providers};

use crate::{
    args::{DownloadArgs, ProvidersLockArgs},
    local::{installer, workdir},
    ui::Printer,
};

pub(crate) async fn run(args: &ProvidersLockArgs, printer: &Printer) -> anyhow::Result<()> {
    let dir = workdir::absolute(&args.dir)?;
    let mut sources = Sources::new();
    let download = DownloadArgs { upgrade: false };
    let tree = super::load(
        &dir,
        &args.values,
        &download,
        &args.language,
        args.version.check(),
        &mut sources,
        printer,
    )?;

    let installer = installer::for_location(package_location(args)?, &dir, printer)?;
    let mut platforms = args.platforms.clone();
    if platforms.is_empty() {
        platforms.push(Platform::current());
    }
    let packages = lock_providers(&installer, &dir, &tree, &mut sources, &platforms, &args.providers)
        .await
        .map_err(|diags| printer.report(&diags, &sources))?;
    print_changes(&packages, printer);
    Ok(())
}

fn package_location(args: &ProvidersLockArgs) -> anyhow::Result<Location> {
    let Some(url) = &args.net_mirror else {
        let directory = args.fs_mirror.clone();
        return Ok(directory.map_or(Location::Direct, Location::Filesystem));
    };
    ensure!(
        url.starts_with("https://"),
        "Invalid network mirror URL: --net-mirror must start with https://."
    );
    Ok(Location::Network(format!("{}/", url.trim_end_matches('/'))))
}

fn print_changes(packages: &[LockedPackage], printer: &Printer) {
    for package in packages {
        let change = match package.news {
            LockChange::Provider => "added the provider and its checksums to the lock file",
            LockChange::Checksums => "added checksums to the lock file",
            LockChange::Nothing => "nothing to add",
        };
        let provider = package.provider.for_display();
        printer.note(&format!("{provider} for {}: {change}.", package.platform));
    }

    let status = if packages.iter().all(|package| package.news == LockChange::Nothing) {
        "The lock file needed no changes."
    } else {
        "The lock file has changed. Check its new checksums, then commit it."
    };
    printer.result(&format!("\n{status}\n"));
}
