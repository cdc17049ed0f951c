//! Downloads, verifies and caches provider packages.
//!
//! An [`Installation`], usually parsed from a [`CliConfig`], lists the [`Method`]s that supply each provider: its
//! origin registry, or a filesystem, network or OCI mirror. The [`Installer`] lists the available versions,
//! downloads the one that the caller selects, verifies it and unpacks it into the [`Cache`]. The result is
//! [`Installed`], whose [`InUse`] guard prevents eviction. An installer in a Job obtains its packages from the installer in
//! the operator, which is its [`UpstreamCache`].
//!
//! All HTTP requests use `ashlar_sources`, with its address checks, proxy support and retries. This crate does not
//! start providers or write the dependency lock file.
//!
//! | Module | Responsibility |
//! |---|---|
//! | `installer` | Selects a version, tries the methods in order, and verifies and caches the package |
//! | `config` | Parses the CLI configuration |
//! | `remote` | The protocols of registries, network mirrors and OCI mirrors |
//! | `mirror` | Reads and writes filesystem mirrors |
//! | `method` | Installation methods, provider patterns and OCI repository templates |
//! | `error` | [`InstallError`] and its diagnostics |
//! | `cache` | Unpacks archives into the provider cache, within its size limit |
//! | `upstream` | The messages between an installer and its [`UpstreamCache`] |
//! | `checksum_file`, `signature`, `digests` | `SHA256SUMS`, its OpenPGP signature, and cached file digests |
//! | `hash`, `platform` | `h1:` and `zh:` hashes, and platform names |
//!
//! A module imports only modules below it in this table.
//!
//! # Invariants
//!
//! - A registry's checksums are trusted only after their signature is verified, unless OpenTofu's registry has no key.
//! - A package enters the cache atomically, and only after its checksum matches.
//! - A failing method is an error. The next method is not tried, because it might supply a different package.
//! - Cache space is reserved before unpacking, and no file may exceed its declared size.
//! - Size limits apply to the bytes received, and addresses are checked after name resolution.

mod cache;
mod checksum_file;
mod compat;
mod config;
mod digests;
mod error;
mod hash;
mod installer;
mod method;
mod mirror;
mod platform;
mod remote;
mod signature;
mod upstream;

pub use cache::{Cache, InUse, unpack::UnpackError};
pub use checksum_file::ChecksumFileError;
#[doc(hidden)]
pub use compat::*;
pub use config::{CliConfig, ConfigError};
pub use digests::Digests;
pub use error::{
    InstallError,
    mirror::{MirrorError, MirrorWriteError},
};
pub use hash::Hashes;
pub use installer::{ExportedPackage, InstallEvent, Installed, Installer, opentofu_address, portable_hashes};
pub use method::{
    Installation, Location, Method,
    pattern::{Pattern, PatternError},
    template::Template,
};
pub use mirror::{Mirrors, Package, providers_in, write::write_index};
pub use platform::{Platform, PlatformError};
pub use signature::SignatureError;
pub use upstream::{CacheMiss, PackageManifest, PackageQuery, ProviderQuery, UpstreamCache};
