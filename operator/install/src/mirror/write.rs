//! Writes a packed filesystem mirror, with the JSON files that let a web server offer it as a network mirror.
//!
//! Behavior reference: Terraform `internal/command/providers_mirror.go`.

use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::{self, Write},
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use ashlar_addr::{Provider, Version};
use serde_json::json;

use super::{parse_archive_name, provider_dir};
use crate::{error::mirror::MirrorWriteError, hash, platform::Platform};

/// Copies a verified archive into a mirror, and returns its path.
pub(crate) fn write_archive(
    mirror: &Path,
    provider: &Provider,
    version: &Version,
    platform: &Platform,
    archive: &mut File,
) -> Result<PathBuf, MirrorWriteError> {
    let dir = provider_dir(mirror, provider);
    let name = format!("terraform-provider-{}_{version}_{platform}.zip", provider.name);
    write_file(&dir, &name, |file| {
        io::Seek::rewind(archive)?;
        io::copy(archive, file).map(drop)
    })
}

/// Writes `index.json` and one `VERSION.json` per version, covering all of the provider's archives in the mirror.
pub fn write_index(mirror: &Path, provider: &Provider) -> Result<(), MirrorWriteError> {
    let dir = provider_dir(mirror, provider);
    let unreadable = |error| MirrorWriteError::Read(dir.clone(), error);

    // The documents are written in the order of their names. Versions start with a digit, so `index` comes last, after the
    // documents that it refers to.
    let mut documents = BTreeMap::from([("index".to_owned(), json!({ "versions": {} }))]);
    for entry in fs::read_dir(&dir).map_err(unreadable)? {
        let path = entry.map_err(unreadable)?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if let Some((version, platform)) = parse_archive_name(&name, &provider.name) {
            let hash = File::open(&path).and_then(|archive| hash::archive_h1(&archive));
            let hash = hash.map_err(|error| MirrorWriteError::Read(path.clone(), error))?;
            let archive = json!({ "hashes": [hash], "url": name });
            documents.entry(version.to_string()).or_default()["archives"][platform.to_string()] = archive;
            documents.entry("index".to_owned()).or_default()["versions"][version.to_string()] = json!({});
        }
    }

    for (stem, mut document) in documents {
        document.sort_all_objects();
        write_file(&dir, &format!("{stem}.json"), |file| {
            file.write_all(format!("{document:#}").as_bytes())
        })?;
    }
    Ok(())
}

/// Writes a file atomically. It is world-readable, so that a web server can serve it.
fn write_file(
    dir: &Path,
    name: &str,
    write: impl FnOnce(&mut File) -> io::Result<()>,
) -> Result<PathBuf, MirrorWriteError> {
    let attempt = || {
        fs::create_dir_all(dir)?;
        let mut file = tempfile::NamedTempFile::new_in(dir)?;
        write(file.as_file_mut())?;
        file.as_file().set_permissions(PermissionsExt::from_mode(0o644))?;
        file.persist(dir.join(name))?;
        Ok(dir.join(name))
    };
    attempt().map_err(|error: io::Error| MirrorWriteError::Write(dir.to_owned(), error))
}
