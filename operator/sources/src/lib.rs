//! Downloads modules and Workspace sources from git, OCI registries, Flux, module registries, buckets and archives.
//!
//! [`Fetcher`] resolves a source to a revision, downloads it, unpacks it into a temporary directory and moves the
//! result into a content-addressed cache. It returns [`Content`] and, for a module, a [`Pin`] that detects later
//! changes. [`Client`] exposes the same HTTP client to the provider installer, and [`content_store`] backs both
//! caches. [`BackendClient`] reads states from Terraform's backends, and writes them to object storage.
//! [`ApiClient`] sends single requests to REST APIs, such as those of Git hosts.
//!
//! Callers pass [`Limits`], an [`EgressPolicy`] and [`Credentials`] or a [`Keyring`]. Proxy and CA
//! settings come from the process environment. Errors are [`FetchError`]s, classified by [`FetchErrorKind`].
//!
//! | Module | Responsibility |
//! |---|---|
//! | `fetcher`, `client`, `backend` | The entry points for sources, provider downloads, REST APIs and remote states |
//! | `derive` | Trees computed from downloaded ones: merges, and Flux's filter |
//! | `module` | Terraform's module sources: registries, package addresses, subdirectories and pins |
//! | `git`, `oci`, `bucket`, `flux` | One download protocol each |
//! | `context` | The HTTP client, cache and deadline of one download |
//! | `cache` | The content-addressed cache |
//! | `archive` | Reads tar and zip archives |
//! | `tree` | Writes untrusted files safely, and computes their digest |
//! | `registry` | Service discovery and the choice of public registry |
//! | `http`, `ssh` | Connections: proxies, TLS, redirects, retries and host keys |
//! | `auth` | Credentials and their scope |
//! | `commit`, `egress`, `hash`, `limits`, `semver_range` | The egress policy and other basic types |
//! | `error` | [`FetchError`] |
//!
//! A module imports only modules below it in this table.
//!
//! # Invariants
//!
//! - Downloads are untrusted. Limits apply to the bytes received, and unpacking creates only files and directories.
//! - A checksum or digest is verified before its package enters the cache.
//! - The egress policy applies to resolved addresses and to every redirect. If only the proxy can resolve a name, the
//!   proxy's access rules decide.
//! - Credentials are sent only to their own host and never appear in errors, logs or pins.
//! - Cloud credentials come only from the caller, never from the identity of this process.
//! - Every write to a backend is conditional. A backend's lock is read, but never taken.
//! - A cache entry is complete or absent, even if several processes share the cache.

mod archive;
mod auth;
mod backend;
mod bucket;
mod cache;
mod client;
mod commit;
mod compat;
mod context;
mod derive;
mod egress;
mod error;
mod fetcher;
mod flux;
mod git;
mod hash;
mod http;
mod limits;
mod module;
mod oci;
mod registry;
mod semver_range;
mod ssh;
mod tree;

pub use archive::{unpack_into, zip::check_zip};
pub use ashlar_net::{address::redacted, proxy::kubernetes_proxy};
pub use auth::{Credentials, ExchangeProgress, GitHubApp, Keyring, TokenExchange, rsa_key};
pub use backend::{
    BackendClient, BackendEnvironment, BackendLock, HcpState, HcpWorkspace, ObjectVersion, StateObject,
    WriteOutcome,
};
pub use cache::{Content, content_store};
pub use client::{
    Client, Endpoint, Reply,
    api::{ApiClient, ApiRequest, ApiResponse},
    oci::OciRepository,
};
pub use commit::CommitMetadata;
#[doc(hidden)]
pub use compat::*;
pub use derive::Merged;
pub use egress::EgressPolicy;
pub use error::{FetchError, FetchErrorKind};
pub use fetcher::{Fetcher, module::DownloadCallback};
pub use git::{GitSource, refs::Reference};
pub use limits::Limits;
pub use module::{
    error::{ModuleError, ModuleErrorKind},
    pin::{Pin, package_name},
};
pub use oci::{OciReference, OciSource};
pub use registry::public::PublicRegistry;
pub use tree::{
    digest::digest_of_files,
    gitmodules::missing_submodules,
    omitted::{check_unpacked, omitted_entries},
};
