//! The paths that a local run exposes to the configuration: `path.cwd`, the base of `abspath`, and `path.module`.
//!
//! They end up in states, so they must be spelled as in Terraform.

use std::{
    env, fs, io,
    os::unix::fs::MetadataExt,
    path::{Component, Path, PathBuf},
    sync::OnceLock,
};

/// The maximum number of symbolic links in one path.
const MAX_LINKS: u32 = 255;

/// The process's working directory before [`change_directory`].
static ORIGINAL: OnceLock<PathBuf> = OnceLock::new();

/// Changes the process's working directory, as `-chdir` does. For a root module in the new directory, `path.cwd`
/// remains the original working directory.
pub fn change_directory(directory: &Path) -> io::Result<()> {
    let original = absolute(Path::new("."))?;
    env::set_current_dir(directory)?;
    ORIGINAL.get_or_init(|| original);
    Ok(())
}

/// The directory from which `-chdir` changed to `root`, if it did.
pub(crate) fn before_chdir(root: &Path) -> Option<&'static Path> {
    let original = ORIGINAL.get()?;
    is_same(root, Path::new(".")).then_some(original.as_path())
}

/// The absolute path of a directory. For the shell's working directory that is `$PWD`, which may contain symbolic links.
pub(crate) fn absolute(directory: &Path) -> io::Result<PathBuf> {
    // As in Terraform, `$PWD` is used only if it leads to `directory`, and `directory` is the working directory.
    if let Ok(shell) = env::var("PWD")
        && shell.starts_with('/')
        && is_same(Path::new(&shell), directory)
        && is_same(directory, Path::new("."))
    {
        return Ok(ashlar_funcs::clean_path(&shell).into());
    }
    directory.canonicalize()
}

/// Whether both paths exist and lead to the same inode.
fn is_same(one: &Path, other: &Path) -> bool {
    let identity = |path| {
        fs::metadata(path)
            .ok()
            .map(|metadata| (metadata.dev(), metadata.ino()))
    };
    identity(one).is_some_and(|one| Some(one) == identity(other))
}

/// Resolves the symbolic links in `path`, which starts at `root`. The result is relative unless a link is absolute.
pub(crate) fn resolve_links(root: &Path, path: &str) -> io::Result<String> {
    let mut resolved = PathBuf::new();
    follow(root, Path::new(path), &mut resolved, &mut 0)?;
    match resolved.to_str() {
        Some("") => Ok(".".to_owned()),
        Some(resolved) => Ok(resolved.to_owned()),
        None => Err(io::Error::other(
            "the target of a symbolic link is not valid UTF-8",
        )),
    }
}

/// Appends `path` to `resolved`, replacing each link with its target. `links` counts the links so far.
fn follow(root: &Path, path: &Path, resolved: &mut PathBuf, links: &mut u32) -> io::Result<()> {
    for component in path.components() {
        match component {
            Component::CurDir => {}
            Component::ParentDir if resolved.has_root() || resolved.file_name().is_some() => {
                resolved.pop();
            }
            Component::Normal(name) => match fs::read_link(root.join(&*resolved).join(name)) {
                Ok(_) if *links == MAX_LINKS => {
                    return Err(io::Error::other("too many levels of symbolic links"));
                }
                Ok(target) => {
                    *links += 1;
                    follow(root, &target, resolved, links)?;
                }
                // The entry is not a link, or does not exist. A missing entry is reported later, when the caller reads
                // the directory.
                Err(_) => resolved.push(name),
            },
            other => resolved.push(other),
        }
    }
    Ok(())
}
