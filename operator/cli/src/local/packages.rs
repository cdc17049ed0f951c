//! Downloads remote modules as `terraform init` does, and pins them by content.
//!
//! The pins are stored in `.ashlar/modules.json`, and apply until `--upgrade` discards them.

use std::path::{Path, PathBuf};

use anyhow::Context;
use ashlar_command::terraform::data_dir;
use ashlar_runner::{ModuleInstaller, Pins};
use ashlar_sources::{EgressPolicy, Fetcher, Limits};
use serde::{Deserialize, Serialize};

use super::{cli_config, credentials, paths, private_file};
use crate::{args::DownloadArgs, ui::Printer};

#[derive(Serialize, Deserialize)]
struct PinFile {
    version: u32,
    modules: Pins,
}

/// The format version. Pins in any other version are discarded.
const VERSION: u32 = 1;

/// The module downloader of one command, and the pins that it started with.
pub(crate) struct ModuleDownloads {
    pub(crate) packages: ModuleInstaller,
    path: PathBuf,
    initial_pins: Pins,
}

impl ModuleDownloads {
    pub(crate) fn open(dir: &Path, download: &DownloadArgs, printer: &Printer) -> anyhow::Result<Self> {
        let path = dir.join(".ashlar").join("modules.json");
        let initial_pins = if download.upgrade {
            Pins::new()
        } else {
            read(&path)?
        };

        let cache = paths::cache_dir(dir).join("sources");
        let config = cli_config::load(printer)?;
        let registry = cli_config::public_registry()?;
        let opener = move || {
            let fetcher = Fetcher::new(cache.clone(), Limits::default(), EgressPolicy::unrestricted())?;
            Ok((
                fetcher.with_git_program().with_public_registry(registry),
                credentials::keyring(&config),
            ))
        };

        let notice = announce_downloads(*printer);
        let directory = data_dir().join("modules");
        let directory = directory.to_str().context("TF_DATA_DIR must be valid UTF-8")?;
        let mut packages = ModuleInstaller::in_directory(directory, opener, initial_pins.clone(), notice);
        if !download.upgrade {
            packages = packages.adopting_installed();
        }

        Ok(Self {
            packages,
            path,
            initial_pins,
        })
    }

    /// Saves the pins if they changed. Unused pins are dropped only if the whole configuration was loaded.
    pub(crate) fn save(&self, is_fully_loaded: bool) -> anyhow::Result<()> {
        let mut pins = self.packages.pins();
        if !is_fully_loaded {
            for (call, pin) in &self.initial_pins {
                pins.entry(call.clone()).or_insert_with(|| pin.clone());
            }
        }

        if pins == self.initial_pins {
            return Ok(());
        }
        let file = PinFile {
            version: VERSION,
            modules: pins,
        };
        private_file::write(&self.path, &file)
    }
}

fn read(path: &Path) -> anyhow::Result<Pins> {
    let file = private_file::read::<PinFile>(path, "run with --upgrade to recreate it")?;
    Ok(file
        .filter(|file| file.version == VERSION)
        .map(|file| file.modules)
        .unwrap_or_default())
}

/// Returns a callback that prints a line for each module download.
pub(crate) fn announce_downloads(printer: Printer) -> impl Fn(&str, Option<&ashlar_addr::Version>, &str) {
    move |package, version, call| {
        let version = version.map(|version| format!(" {version}")).unwrap_or_default();
        printer.note(&format!("Downloading {package}{version} for {call}..."));
    }
}
