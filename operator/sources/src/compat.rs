//! The previous names of renamed exports.

use std::{
    io,
    path::{Path, PathBuf},
    time::Duration,
};

use crate::{
    Client, Content, Credentials, EgressPolicy, Endpoint, FetchError, Fetcher, Reply,
    content_store::{ContentStore, StagingDir},
};
#[doc(hidden)]
pub use crate::{
    DownloadCallback as Notice, EgressPolicy as Reach, FetchError as Fault, FetchErrorKind as FaultKind,
    GitSource as GitPlace, ModuleError as ModuleFault, ModuleErrorKind as Summary, OciSource as OciPlace,
};

#[doc(hidden)]
pub mod shelf {
    pub use crate::content_store::{
        ContentStore as Shelf, StagingDir as Half, disk_usage as size_of, read_marker as note_of,
    };
}

#[doc(hidden)]
impl EgressPolicy {
    pub fn everything() -> Self {
        Self::unrestricted()
    }

    pub fn guarded(permitted: Vec<ipnet::IpNet>) -> Self {
        Self::restricted(permitted)
    }
}

#[doc(hidden)]
impl Credentials {
    pub fn account(username: impl Into<String>, password: impl Into<String>) -> Self {
        Self::basic(username, password)
    }
}

#[doc(hidden)]
impl Fetcher {
    pub async fn kept(&self, digest: &str, revision: &str) -> Result<Option<Content>, FetchError> {
        self.cached(digest, revision).await
    }
}

#[doc(hidden)]
impl Client {
    pub fn with_time(&self, time: Duration) -> Self {
        self.with_timeout(time)
    }
}

#[doc(hidden)]
impl Reply {
    pub fn names(&self, text: &str) -> Result<Endpoint, FetchError> {
        self.resolve_url(text)
    }

    pub async fn small(&mut self, limit: usize) -> Result<Vec<u8>, FetchError> {
        self.read_limited(limit).await
    }
}

#[doc(hidden)]
impl ContentStore {
    pub fn patient(root: PathBuf, seconds: u64) -> Self {
        Self::new(root, seconds)
    }

    pub fn folder(&self) -> &Path {
        self.root()
    }

    pub fn place_of(&self, hex: &str) -> PathBuf {
        self.entry_path(hex)
    }

    pub fn half(&self) -> io::Result<StagingDir> {
        self.staging_dir()
    }

    pub fn remember(&self, key: &[&str], value: &impl serde::Serialize) -> io::Result<()> {
        self.write_index(key, value)
    }

    pub fn recall<T: serde::de::DeserializeOwned>(&self, key: &[&str]) -> Option<T> {
        self.read_index(key)
    }

    pub fn make_room(&self, bytes: u64, max_bytes: u64) -> io::Result<u64> {
        self.evict_for(bytes, max_bytes)
    }
}
