//! The private directory of a provider or provisioner process.

use std::{
    ffi::OsString,
    fs::{self, DirBuilder, Permissions},
    io,
    num::NonZeroU32,
    os::unix::fs::{DirBuilderExt, PermissionsExt, chown},
    path::{Path, PathBuf},
    sync::atomic::{AtomicU64, Ordering},
};

use super::{Environment, LaunchOptions, network_env};

/// A socket path may have 107 bytes (103 on macOS), of which the file name takes up to 24.
const MAX_SOCKET_DIRECTORY_BYTES: usize = if cfg!(target_os = "linux") { 83 } else { 79 };

/// A directory with `home` and `tmp` subdirectories that only its owner can access. It is removed when dropped.
pub(crate) struct PrivateDirectory {
    pub(crate) path: PathBuf,
    /// Proxy and CA variables for the process, which may refer to files in this directory.
    pub(crate) network_env: Vec<(OsString, OsString)>,
}

impl PrivateDirectory {
    pub(crate) fn home(&self) -> PathBuf {
        self.path.join("home")
    }

    pub(crate) fn tmp(&self) -> PathBuf {
        self.path.join("tmp")
    }

    /// Creates the directory, owned by the user that the process will run as. `extra_env` has the variables that the
    /// process receives in addition to those in `options`.
    pub(crate) fn new(options: &LaunchOptions, extra_env: &[(OsString, OsString)]) -> io::Result<Self> {
        let scratch = &options.scratch;
        let owner = options.bounds.user.map(NonZeroU32::get);

        let mut builder = DirBuilder::new();
        builder.recursive(true).mode(0o700).create(scratch)?;
        if owner.is_some() {
            // The other user may traverse the parent directory, but not list it.
            fs::set_permissions(scratch, Permissions::from_mode(0o711))?;
        }

        builder.recursive(false);
        let mut directory = Self {
            path: create_numbered(&builder, scratch)?,
            network_env: Vec::new(),
        };
        // A process with an inherited environment already has the proxy and CA variables.
        if let Environment::Only(configured) = &options.environment {
            let own_env = [configured, extra_env].concat();
            directory.network_env =
                network_env::prepare(|name| std::env::var_os(name), &own_env, &directory.path)?;
        }

        builder.create(directory.home())?;
        builder.create(directory.tmp())?;
        if directory.tmp().as_os_str().len() > MAX_SOCKET_DIRECTORY_BYTES {
            return Err(io::Error::other(
                "the path is too long for a Unix socket; use a shorter temporary directory",
            ));
        }

        if owner.is_some() {
            // Change the parent last, so that its new owner cannot replace a subdirectory with a link first.
            for path in [directory.home(), directory.tmp(), directory.path.clone()] {
                chown(path, owner, owner)?;
            }
        }
        Ok(directory)
    }
}

/// Creates a directory with an unused name in `parent`.
fn create_numbered(builder: &DirBuilder, parent: &Path) -> io::Result<PathBuf> {
    static NEXT: AtomicU64 = AtomicU64::new(0);
    loop {
        let number = NEXT.fetch_add(1, Ordering::Relaxed);
        let path = parent.join(format!("p{}-{number}", std::process::id()));
        match builder.create(&path) {
            Ok(()) => return Ok(path),
            // An earlier process with the same ID left this directory behind.
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
            Err(error) => return Err(error),
        }
    }
}

impl Drop for PrivateDirectory {
    fn drop(&mut self) {
        if let Err(error) = fs::remove_dir_all(&self.path) {
            tracing::debug!(folder = %self.path.display(), %error, "failed to remove a provider's private directory");
        }
    }
}
