//! Packages of modules in a folder: fetched as Terraform's `init` does it, but pinned by their content.
//!
//! The pins lie beside the state, in `.ashlar/modules.json`, and are obeyed until `--upgrade` forgets them.

use std::{
    fs, io,
    path::{Path, PathBuf},
};

use anyhow::Context;
use ashlar_runner::{Packages, Pins};
use ashlar_sources::{Fetcher, Limits, Reach};
use serde::{Deserialize, Serialize};

use super::{cli_config, credentials, data_dir, own_file, session};
use crate::{args::Fetching, printer::Printer};

#[derive(Serialize, Deserialize)]
struct Kept {
    version: u32,
    modules: Pins,
}

/// Raised with each change of the form; another one is fetched anew.
const VERSION: u32 = 1;

/// The packages of one command.
pub(crate) struct Fetched {
    /// For the run.
    pub(crate) packages: Packages,
    path: PathBuf,
    before: Pins,
}

impl Fetched {
    /// Those for the modules of a folder.
    pub(crate) fn open(dir: &Path, fetching: &Fetching, printer: &Printer) -> anyhow::Result<Self> {
        let path = dir.join(".ashlar").join("modules.json");
        let before = if fetching.upgrade {
            Pins::new()
        } else {
            read(&path)?
        };
        let cache = session::cache_folder(dir).join("sources");
        let teller = *printer;
        let config = cli_config::load(printer)?;
        let registry = cli_config::public_registry()?;
        let opener = move || {
            let fetcher = Fetcher::new(cache.clone(), Limits::default(), Reach::everything())?;
            Ok((
                fetcher.with_git_program().with_public_registry(registry),
                credentials::keyring(&config),
            ))
        };
        let notice = move |package: &str, version: Option<&ashlar_addr::Version>, call: &str| {
            let version = version.map_or(String::new(), |version| format!(" {version}"));
            teller.note(&format!("Downloading {package}{version} for {call}..."));
        };
        let directory = data_dir::path().join("modules");
        let directory = directory.to_str().context("TF_DATA_DIR must be valid UTF-8")?;
        let mut packages = Packages::in_directory(directory, opener, before.clone(), notice);
        if !fetching.upgrade {
            packages = packages.adopting_installed();
        }
        Ok(Self {
            packages,
            path,
            before,
        })
    }

    /// Keeps the pins of what was found. `whole`: was all of the configuration loaded? Else those of the rest stay.
    pub(crate) fn keep(&self, whole: bool) -> anyhow::Result<()> {
        let mut pins = self.packages.pins();
        if !whole {
            for (call, pin) in &self.before {
                pins.entry(call.clone()).or_insert_with(|| pin.clone());
            }
        }
        if pins == self.before {
            return Ok(());
        }
        let kept = Kept {
            version: VERSION,
            modules: pins,
        };
        own_file::write(&self.path, &kept)
    }
}

fn read(path: &Path) -> anyhow::Result<Pins> {
    let bytes = match fs::read(path) {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Pins::new()),
        Err(error) => return Err(error).with_context(|| format!("Failed to read {}", path.display())),
    };
    let kept: Kept = serde_json::from_slice(&bytes).with_context(|| {
        format!(
            "Failed to parse {} (run with --upgrade to recreate it)",
            path.display()
        )
    })?;
    Ok(if kept.version == VERSION {
        kept.modules
    } else {
        Pins::new()
    })
}
