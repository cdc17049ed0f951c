//! `modules.json` in the modules directory: Terraform's record of the modules that `terraform init` installed.
//!
//! In this file, `installed` is that directory. `call` is the key of a module call, such as `network.subnets` for
//! `module.network.module.subnets`.

use std::{fs, io, path::Path};

use ashlar_config::{ModuleRequest, source::ModuleSource};
use ashlar_sources::PublicRegistry;
use serde_json::Value as Json;

use crate::modules::remote::allows_version;

const NAME: &str = "modules.json";

/// A module that Terraform or OpenTofu installed.
pub(super) struct Record {
    /// The module's directory inside its package. Empty for the package's root.
    pub(super) subdirectory: String,
    pub(super) version: Option<String>,
}

fn read(installed: &Path) -> Option<Json> {
    serde_json::from_slice(&fs::read(installed.join(NAME)).ok()?).ok()
}

/// Returns the record of `call`, if it has the requested source and version and its directory still exists.
pub(super) fn find(installed: &Path, call: &str, request: &ModuleRequest<'_>) -> Option<Record> {
    let manifest = read(installed)?;
    let mut modules = manifest.get("Modules")?.as_array()?.iter();
    let module = modules.find(|module| module.get("Key").and_then(Json::as_str) == Some(call))?;
    let field = |name| module.get(name).and_then(Json::as_str);

    let source = field("Source")?;
    // OpenTofu records its own registry for a source without a host.
    let spellings = [
        Some(source),
        source.strip_prefix(&format!("{}/", PublicRegistry::OpenTofu.host())),
    ];
    let is_requested = |text| ModuleSource::parse(text, false).is_ok_and(|parsed| parsed == *request.source);

    let version = field("Version").filter(|version| !version.is_empty());
    let directory = format!("/{}/", field("Dir")?);
    let (_, subdirectory) = directory.split_once(&format!("/modules/{call}/"))?;

    let is_usable = spellings.into_iter().flatten().any(is_requested)
        && allows_version(request, version)
        && installed.join(call).join(subdirectory).is_dir();
    is_usable.then(|| Record {
        subdirectory: subdirectory.to_owned(),
        version: version.map(str::to_owned),
    })
}

/// Removes the records of a call and its descendants, after Ashlar has replaced their files. Terraform then asks for
/// `terraform init` instead of trusting the outdated records.
pub(super) fn remove_call(installed: &Path, call: &str) -> io::Result<()> {
    let Some(mut manifest) = read(installed) else {
        return Ok(());
    };
    let Some(modules) = manifest.get_mut("Modules").and_then(Json::as_array_mut) else {
        return Ok(());
    };

    let before = modules.len();
    let below = format!("{call}.");
    modules.retain(|module| {
        let key = module.get("Key").and_then(Json::as_str).unwrap_or_default();
        key != call && !key.starts_with(&below)
    });
    if modules.len() == before {
        return Ok(());
    }

    let temporary = installed.join(format!(".{NAME}-{}", std::process::id()));
    fs::write(&temporary, manifest.to_string())?;
    fs::rename(temporary, installed.join(NAME))
}
