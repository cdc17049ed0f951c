//! Reads the configuration files of one directory.

use std::path::Path;

use ashlar_config::{Files, ModuleRequest, is_config};
use ashlar_diag::{Diag, Diags, decode};
use ashlar_value::Dialect;

const MAX_FILE_BYTES: u64 = 64 << 20;

/// Reads the configuration files in `directory`, sorted by name. A non-empty `prefix` is prepended to each name, with a
/// slash.
pub fn read_config_files(directory: &Path, prefix: &str, dialect: Dialect) -> std::io::Result<Files> {
    read_matching(directory, prefix, None, |name| is_config(name, dialect))
}

/// Reads the files whose names satisfy `is_wanted`. If `within` is set, a link to a file outside it is an error.
pub(crate) fn read_matching(
    directory: &Path,
    prefix: &str,
    within: Option<&Path>,
    is_wanted: impl Fn(&str) -> bool,
) -> std::io::Result<Files> {
    let mut files = Files::new();
    for entry in std::fs::read_dir(directory)? {
        let entry = entry?;
        let Ok(name) = entry.file_name().into_string() else {
            continue;
        };
        let path = entry.path();
        if !is_wanted(&name) || path.is_dir() {
            continue;
        }

        if let Some(within) = within
            && !path.canonicalize()?.starts_with(within)
        {
            let reason = format!("{name} is a symbolic link to a path outside the Workspace's source");
            return Err(std::io::Error::other(reason));
        }
        let metadata = std::fs::metadata(&path)?;
        if !metadata.is_file() || metadata.len() > MAX_FILE_BYTES {
            let reason = format!(
                "{} is not a regular file or is larger than {MAX_FILE_BYTES} bytes",
                path.display()
            );
            return Err(std::io::Error::other(reason));
        }

        let text = std::fs::read(path)?;
        let text = decode(&name, text);
        let name = if prefix.is_empty() {
            name
        } else {
            format!("{prefix}/{name}")
        };
        files.push((name.into(), text.into()));
    }

    files.sort();
    Ok(files)
}

/// Rejects a module whose `files` are empty because it has only `.tofu` files, which the Terraform dialect ignores.
/// Otherwise, it would load as an empty module, and the plan would destroy its resources.
pub(super) fn check_dialect(
    directory: &Path,
    files: &Files,
    request: &ModuleRequest<'_>,
) -> Result<(), Diags> {
    let has_tofu_files = || {
        let mut entries = std::fs::read_dir(directory).into_iter().flatten().flatten();
        entries.any(|entry| {
            is_config(&entry.file_name().to_string_lossy(), Dialect::OpenTofu) && entry.path().is_file()
        })
    };
    if !files.is_empty() || !has_tofu_files() {
        return Ok(());
    }

    let detail = format!(
        "The source directory of {} has only .tofu files, which the Terraform dialect ignores. To load \
         them, set spec.dialect: OpenTofu (or --dialect opentofu on the command line).",
        request.path
    );
    Err(call_error(request, "Unreadable module directory", detail))
}

/// An error that points at a module call.
pub(super) fn call_error(request: &ModuleRequest<'_>, summary: &'static str, detail: String) -> Diags {
    Diag::error(summary, detail).at(request.span).into()
}
