//! Copies a package from the cache to its installation directory, without following links there.
//!
//! `installed` is the modules directory, normally `.terraform/modules`. `call` is the path of a module call, such as
//! `network.subnets`, and names the subdirectory that receives its package.

use std::{
    fs::{self, File},
    io::{self, Read},
    path::Path,
};

use ashlar_sources::Content;

/// The directory that records the digest of each installed package. No module call can have this name.
const DIGEST_DIRECTORY: &str = ".ashlar";

const COMPARE_BUFFER_BYTES: usize = 64 << 10;

/// The digest of the package that Ashlar last installed for `call`.
pub(super) fn installed_digest(installed: &Path, call: &str) -> Option<String> {
    fs::read_to_string(installed.join(DIGEST_DIRECTORY).join(call)).ok()
}

/// Copies a package to the directory of `call`, and returns whether anything changed. Files that the module generated
/// there are preserved until the package changes, as in Terraform.
pub(super) fn install(content: &Content, installed: &Path, call: &str) -> io::Result<bool> {
    let to = installed.join(call);

    // A package that Terraform installed has no digest file, so its contents must be compared.
    let installed_digest = installed_digest(installed, call);
    let is_same_package = match &installed_digest {
        Some(digest) => *digest == content.digest,
        None => contains_package(&to, &content.folder)?,
    };
    if !is_same_package && has_type(&to, fs::FileType::is_dir) {
        fs::remove_dir_all(&to)?;
    }

    let changed = sync_directory(&content.folder, &to)?;
    if installed_digest.as_deref() != Some(&*content.digest) {
        fs::create_dir_all(installed.join(DIGEST_DIRECTORY))?;
        fs::write(installed.join(DIGEST_DIRECTORY).join(call), &content.digest)?;
    }
    Ok(changed)
}

/// Whether `directory` has an identical copy of every file in `package`.
pub(super) fn contains_package(directory: &Path, package: &Path) -> io::Result<bool> {
    for entry in fs::read_dir(package)? {
        let entry = entry?;
        let source = entry.path();
        let target = directory.join(entry.file_name());
        let is_present = if entry.file_type()?.is_dir() {
            has_type(&target, fs::FileType::is_dir) && contains_package(&target, &source)?
        } else {
            has_type(&target, fs::FileType::is_file) && have_same_content(&source, &target)?
        };
        if !is_present {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Copies the files that are missing or different, and returns whether there were any.
fn sync_directory(from: &Path, to: &Path) -> io::Result<bool> {
    let mut changed = !has_type(to, fs::FileType::is_dir);
    if changed {
        // Replace a file or link at this path, without touching the link's target.
        match fs::remove_file(to) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            _ => fs::create_dir_all(to)?,
        }
    }

    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let source = entry.path();
        let target = to.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            changed |= sync_directory(&source, &target)?;
        } else if !has_type(&target, fs::FileType::is_file) || !have_same_content(&source, &target)? {
            if has_type(&target, fs::FileType::is_dir) {
                fs::remove_dir_all(&target)?;
            }
            // Renaming is atomic, and replaces a link instead of following it.
            let temporary = to.join(format!(".ashlar-{}", std::process::id()));
            fs::copy(&source, &temporary)?;
            fs::rename(&temporary, &target)?;
            changed = true;
        }
    }
    Ok(changed)
}

fn has_type(path: &Path, kind: impl Fn(&fs::FileType) -> bool) -> bool {
    fs::symlink_metadata(path).is_ok_and(|metadata| kind(&metadata.file_type()))
}

fn have_same_content(one: &Path, other: &Path) -> io::Result<bool> {
    if fs::metadata(one)?.len() != fs::metadata(other)?.len() {
        return Ok(false);
    }

    let mut one = File::open(one)?;
    let mut other = File::open(other)?;
    let mut left = vec![0; COMPARE_BUFFER_BYTES];
    let mut right = vec![0; COMPARE_BUFFER_BYTES];
    loop {
        let count = one.read(&mut left)?;
        if count == 0 {
            return Ok(true);
        }
        other.read_exact(&mut right[..count])?;
        if left[..count] != right[..count] {
            return Ok(false);
        }
    }
}
