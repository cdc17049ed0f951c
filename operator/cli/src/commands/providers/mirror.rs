//! `ashlar providers mirror`: downloads the required provider packages into a directory.

use ashlar_diag::{Diag, Diags, Sources};
use ashlar_install::{InstallError, Location, Platform, write_index};
use ashlar_runner::provider_versions;

use crate::{
    args::{DownloadArgs, ProvidersMirrorArgs},
    local::{installer, workdir},
    ui::Printer,
};

pub(crate) async fn run(args: &ProvidersMirrorArgs, printer: &Printer) -> anyhow::Result<()> {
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

    // Bypass the configured mirrors, because one of them may be the mirror to update.
    let installer = installer::for_location(Location::Direct, &dir, printer)?;
    let to_diags = |error: InstallError| Diags::from(Diag::from(error));
    let required = provider_versions(&installer, &dir, &tree, &mut sources)
        .await
        .map_err(|diags| printer.report(&diags, &sources))?;
    let platforms = match &*args.platforms {
        [] => vec![Platform::current()],
        platforms => platforms.to_vec(),
    };

    let mut count = 0;
    for (provider, version, locked) in required {
        for platform in &platforms {
            let path = installer
                .download_to_mirror(&args.target, &provider, &version, platform, &locked)
                .await
                .map_err(|error| printer.report(&to_diags(error), &sources))?;
            count += 1;
            printer.note(&format!("Saved {}.", path.display()));
        }
        write_index(&args.target, &provider)
            .map_err(|error| printer.report(&to_diags(error.into()), &sources))?;
    }

    printer.result(&format!(
        "\nSuccess! Mirrored {count} package(s) to {}.\n",
        args.target.display()
    ));
    Ok(())
}
