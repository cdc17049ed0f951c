//! Downloads from servers on loopback. The git tests use real git, and the other servers are mocks.

#![allow(
    clippy::unwrap_used,
    clippy::panic,
    reason = "test helpers report failures by panicking"
)]

mod artifact;
mod backends;
mod buckets;
mod flux_filter;
mod git;
mod git_server;
mod github_app;
mod hostile;
mod merge;
mod modules;
mod oci;
mod pack;
mod retries;
mod server;
mod ssh_server;

use std::{collections::BTreeMap, fs, path::Path};

use ashlar_sources::{Content, EgressPolicy, Fetcher, Limits};
use tempfile::TempDir;

/// A temporary directory, and a fetcher that may connect to loopback.
struct Fixture {
    root: TempDir,
    fetcher: Fetcher,
}

fn fixture() -> Fixture {
    fixture_with(Limits::default())
}

fn fixture_with(limits: Limits) -> Fixture {
    let root = tempfile::tempdir().unwrap();
    let egress = EgressPolicy::restricted(
        ["127.0.0.0/8", "::1/128"]
            .map(|network| network.parse().unwrap())
            .to_vec(),
    );
    let fetcher = Fetcher::new(root.path().join("cache"), limits, egress).unwrap();
    Fixture { root, fetcher }
}

/// Reads the text of each downloaded file, by path.
fn files(content: &Content) -> BTreeMap<String, String> {
    let mut all = BTreeMap::new();
    collect_files(&content.folder, "", &mut all);
    all
}

fn collect_files(dir: &Path, prefix: &str, all: &mut BTreeMap<String, String>) {
    for entry in fs::read_dir(dir).unwrap() {
        let entry = entry.unwrap();
        let name = format!("{prefix}{}", entry.file_name().to_str().unwrap());
        if entry.file_type().unwrap().is_dir() {
            collect_files(&entry.path(), &format!("{name}/"), all);
        } else {
            assert!(entry.file_type().unwrap().is_file(), "{name}");
            all.insert(name, fs::read_to_string(entry.path()).unwrap());
        }
    }
}

fn file_map(files: &[(&str, &str)]) -> BTreeMap<String, String> {
    files
        .iter()
        .map(|(name, text)| ((*name).to_owned(), (*text).to_owned()))
        .collect()
}
