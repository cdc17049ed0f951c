//! Converts between this system's paths and those of Git, HCL and manifests, which always have slashes.

use std::{
    io,
    path::{MAIN_SEPARATOR, Path, PathBuf},
};

/// The absolute path without links. On Windows, it has no prefix `\\?\`, which other programs do not accept.
pub(crate) fn canonical(path: impl AsRef<Path>) -> io::Result<PathBuf> {
    let path = path.as_ref().canonicalize()?;
    let plain = path.to_str().and_then(without_verbatim_prefix);
    Ok(plain.map_or(path, PathBuf::from))
}

fn without_verbatim_prefix(path: &str) -> Option<String> {
    let rest = path.strip_prefix(r"\\?\")?;
    Some(match rest.strip_prefix(r"UNC\") {
        Some(share) => format!(r"\\{share}"),
        None => rest.to_owned(),
    })
}

/// Whether the path starts at a root or, on Windows, at a drive.
pub(crate) fn is_rooted(path: &str) -> bool {
    Path::new(path).has_root()
}

/// The path with slashes. `None` if it is not valid Unicode.
pub(crate) fn with_slashes(path: &Path) -> Option<String> {
    Some(path.to_str()?.replace(MAIN_SEPARATOR, "/"))
}

/// The path from `directory`, with slashes. `None` if it is outside that directory.
pub(crate) fn below(directory: &Path, path: &Path) -> Option<String> {
    with_slashes(path.strip_prefix(directory).ok()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn windows_paths_lose_their_prefix() {
        for (path, expected) in [
            (r"\\?\C:\infra", Some(r"C:\infra")),
            (r"\\?\UNC\files\infra", Some(r"\\files\infra")),
            ("/infra", None),
        ] {
            assert_eq!(without_verbatim_prefix(path).as_deref(), expected);
        }
    }
}
