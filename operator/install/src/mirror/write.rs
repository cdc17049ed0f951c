//! Writes a packed filesystem mirror, with the JSON files that let a web server offer it as a network mirror.
//!
//! Behavior reference: Terraform `internal/command/providers_mirror.go`.

use std::{
    collections::BTreeMap,
    fs::{self, File},
    io,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use ashlar_addr::{Provider, Version};
use serde_json::{Map, Value, json};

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
    let mut by_version = BTreeMap::<Version, Map<String, Value>>::new();
    for entry in fs::read_dir(&dir).map_err(unreadable)? {
        let path = entry.map_err(unreadable)?.path();
        let name = path
            .file_name()
            .and_then(|name| name.to_str())
            .unwrap_or_default();
        let Some((version, platform)) = parse_archive_name(name, &provider.name) else {
            continue;
        };
        let h1 = File::open(&path)
            .and_then(|file| hash::archive_h1(&file))
            .map_err(|error| MirrorWriteError::Read(path.clone(), error))?;
        let archive = json!({"url": name, "hashes": [h1]});
        by_version
            .entry(version)
            .or_default()
            .insert(platform.to_string(), archive);
    }
    let versions: Map<String, Value> = by_version
        .keys()
        .map(|version| (version.to_string(), json!({})))
        .collect();
    let mut documents = vec![("index.json".to_owned(), json!({ "versions": versions }))];
    for (version, archives) in by_version {
        documents.push((format!("{version}.json"), json!({ "archives": archives })));
    }
    for (name, document) in documents {
        write_file(&dir, &name, |file| {
            Ok(serde_json::to_writer_pretty(file, &document)?)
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
