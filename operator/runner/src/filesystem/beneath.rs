//! Race-free access to a directory that providers can write to.
//!
//! A provider can replace any entry with a symbolic link between a check and the use of a path. These functions resolve one
//! component at a time and never follow a link, so the operator cannot be made to read a file outside the directory.

use std::{
    ffi::{OsStr, OsString},
    fs::File,
    io,
    os::unix::ffi::OsStrExt,
    path::{Component, Path},
};

use rustix::fs::{Dir, Mode, OFlags, openat};

/// Opens a file or directory below `directory` for reading. Fails if `path` contains `..` or a symbolic link.
pub fn open_beneath(directory: &File, path: &Path) -> io::Result<File> {
    // NONBLOCK: opening a named pipe must not wait for a writer.
    let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;

    let mut current = directory.try_clone()?;
    for component in path.components() {
        let Component::Normal(name) = component else {
            return Err(io::ErrorKind::InvalidInput.into());
        };
        current = openat(&current, name, flags, Mode::empty())?.into();
    }
    Ok(current)
}

/// Lists the entries of an open directory, in no particular order.
pub fn entry_names(directory: &File) -> io::Result<impl Iterator<Item = io::Result<OsString>>> {
    let names = Dir::read_from(directory)?
        .map(|entry| Ok(OsStr::from_bytes(entry?.file_name().to_bytes()).to_owned()));
    Ok(names.filter(|name| !matches!(name, Ok(name) if name == "." || name == "..")))
}

#[cfg(test)]
mod tests {
    use std::{fs, os::unix::fs::symlink};

    use super::*;

    #[test]
    fn no_component_may_be_a_link() {
        let top = tempfile::tempdir().unwrap();
        fs::create_dir(top.path().join("real")).unwrap();
        fs::write(top.path().join("real/file"), "content").unwrap();
        symlink("real", top.path().join("link")).unwrap();
        symlink("file", top.path().join("real/link")).unwrap();
        let directory = File::open(top.path()).unwrap();
        let read = |path: &str| open_beneath(&directory, Path::new(path)).and_then(io::read_to_string);
        assert_eq!(read("real/file").unwrap(), "content");
        for path in ["link/file", "real/link", "real/../real/file", "/real/file"] {
            assert!(read(path).is_err(), "{path}");
        }
    }
}
