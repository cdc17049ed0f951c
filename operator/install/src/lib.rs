//! Downloads, verifies and caches provider packages.
//!
//! An [`Installation`], usually parsed from a [`CliConfig`], lists the [`Method`]s that supply each provider: its
//! origin registry, or a filesystem, network or OCI mirror. The [`Installer`] lists the available versions,
//! downloads the one that the caller selects, verifies it and unpacks it into the [`Cache`]. The result is
//! [`Installed`], whose [`InUse`] guard prevents eviction.
//!
//! All HTTP requests use `ashlar_sources`, with its address checks, proxy support and retries. This crate does not
//! start providers or write the dependency lock file.
//!
//! # Invariants
//!
//! - A registry's checksums are trusted only after their signature is verified.
//! - A package enters the cache atomically, and only after its checksum matches.
//! - A failing method is an error. The next method is not tried, because it might supply a different package.
//! - Cache space is reserved before unpacking, and no file may exceed its declared size.

mod cache;
mod cli_config;
mod digests;
mod error;
mod hash;
mod hcl1;
mod installer;
mod lay;
mod method;
mod mirror;
mod network;
mod node;
mod oci;
mod offer;
mod platform;
mod registry;
mod remote;
mod room;
mod signature;
mod sums;
mod template;
mod unpack;
mod wanted;

pub use cache::{Cache, InUse};
pub use cli_config::{CliConfig, ConfigError};
pub use digests::Digests;
pub use error::InstallError;
pub use hash::Hashes;
pub use installer::{Installed, Installer, Notice, opentofu_address, portable_hashes};
pub use lay::{LayError, write_index};
pub use method::{Installation, Location, Method, Pattern, PatternError};
pub use mirror::{MirrorError, Mirrors, Package, providers_in};
pub use platform::{Platform, PlatformError};
pub use signature::SignatureError;
pub use sums::SumsError;
pub use template::Template;
pub use unpack::UnpackError;
