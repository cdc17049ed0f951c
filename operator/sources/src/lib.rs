//! Downloads modules and Workspace sources from git, OCI registries, Flux, module registries, buckets and archives.
//!
//! [`Fetcher`] resolves a source to a revision, downloads it, unpacks it into a temporary directory and moves the
//! result into a content-addressed cache. It returns [`Content`] and, for a module, a [`Pin`] that detects later
//! changes. [`Client`] exposes the same HTTP client to the provider installer, and [`shelf`] is the storage of both
//! caches. [`BackendClient`] downloads states from the `s3` and `http` backends for `terraform_remote_state`.
//!
//! Callers pass [`Limits`], an egress policy ([`Reach`]) and [`Credentials`] or a [`Keyring`]. Proxy and CA
//! settings come from the process environment. Errors are [`Fault`]s, classified by [`FaultKind`].
//!
//! # Invariants
//!
//! - Downloads are untrusted. Limits apply to the bytes received, and unpacking creates only files and directories.
//! - The egress policy applies to resolved addresses and to every redirect. If only the proxy can resolve a name, the
//!   proxy's access rules decide.
//! - Credentials are sent only to their own host and never appear in errors, logs or pins.
//! - Cloud credentials come only from the caller, never from the identity of this process.
//! - A cache entry is complete or absent, even if several processes share the cache.

mod address;
mod archive;
mod artifact;
mod backend;
mod bucket;
mod cache;
mod checksum;
mod client;
mod credentials;
mod discovery;
mod download;
mod fault;
mod fetcher;
mod folder;
mod git;
mod http;
mod limits;
mod module;
mod oci;
mod omitted;
mod package;
mod pin;
mod public_registry;
mod range;
mod reach;
mod registry;
pub mod shelf;
mod sigv4;
mod subfolder;
mod tree;

pub use address::redacted;
pub use archive::{check_zip, unpack_into};
pub use artifact::OciRepository;
pub use backend::{BackendClient, BackendEnvironment};
pub use cache::Content;
pub use client::{Client, Endpoint, Reply};
pub use credentials::{Credentials, Keyring};
pub use fault::{Fault, FaultKind};
pub use fetcher::Fetcher;
pub use git::{GitHubApp, GitPlace, Reference, rsa_key};
pub use http::kubernetes_proxy;
pub use limits::Limits;
pub use module::{ModuleFault, Notice, Summary, package_name};
pub use oci::{OciPlace, OciReference};
pub use omitted::{check_unpacked, missing_submodules, omitted_entries};
pub use pin::Pin;
pub use public_registry::PublicRegistry;
pub use reach::Reach;
pub use tree::digest as digest_of_files;
