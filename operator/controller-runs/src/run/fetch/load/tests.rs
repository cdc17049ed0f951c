//! The source and the helpers that the tests of loading share.

use std::{fs, os::unix::fs::symlink, path::Path};

use ashlar_config::source::ModuleSource;
use ashlar_controller_model::{
    settings::{inputs::InputError, variables::RawValue},
    sources::listed_files::ListedFiles,
};
use ashlar_sources::{Content, EgressPolicy, Fetcher, Limits};
use sha2::{Digest, Sha256};

use super::*;

mod analysis;
mod digests;
mod extra_files;
mod footprints;
mod modules;
mod selection;
mod variable_files;

type Texts<'a> = &'a [(&'a str, &'a str)];

/// The files that every source has in addition to the root module `app`.
const OTHER_FILES: Texts = &[
    ("README.md", ""),
    ("teams.json", "[]"),
    ("cluster/workspace.yaml", ""),
    ("shared/a.txt", "a"),
    ("shared/b.txt", "b"),
    ("shared/paths.yaml", "teams: ../teams.json"),
    ("lambda/src/index.js", ""),
    ("scripts/run.sh", "cat \"$(dirname \"$0\")/../shared/b.txt\""),
    ("scripts/lib.sh", ""),
    ("stack/main.tf", ""),
    ("stack/stack.json", ""),
];

struct Source {
    runtime: tokio::runtime::Runtime,
    directory: tempfile::TempDir,
    cache: tempfile::TempDir,
    root: &'static str,
    listed: ListedFiles,
    extra: Texts<'static>,
}

impl Source {
    fn new(files: Texts) -> Self {
        let source = Self {
            runtime: tokio::runtime::Runtime::new().unwrap(),
            directory: tempfile::tempdir().unwrap(),
            cache: tempfile::tempdir().unwrap(),
            root: "app",
            listed: ListedFiles::default(),
            extra: &[],
        };
        OTHER_FILES
            .iter()
            .chain(files)
            .for_each(|(path, text)| write(source.directory.path(), path, text));
        source
    }

    fn download(&self) -> (Fetcher, Content) {
        let fetcher = Fetcher::new(
            self.cache.path().to_owned(),
            Limits::default(),
            EgressPolicy::unrestricted(),
        )
        .unwrap();
        let address = ModuleSource::parse(
            &format!("file://{}//{}", self.directory.path().display(), self.root),
            false,
        )
        .unwrap();
        let (constraints, keyring) = Default::default();
        let download = fetcher.module(&address, &constraints, &keyring, None, &|_, _| {});
        let content = self.runtime.block_on(download).unwrap().0;
        (fetcher, content)
    }

    fn load(&self, variables: Result<Texts, ()>, scope: Scope) -> Result<Loaded, FetchError> {
        let (fetcher, content) = self.download();
        let package = RootPackage::Cached(content);
        let raw = |(name, text): &(&str, &str)| ((*name).to_owned(), RawValue::of_text(text));
        let request = FetchRequest {
            path: self.root.to_owned(),
            listed: self.listed.clone(),
            extra_files: self
                .extra
                .iter()
                .map(|(name, text)| ((*name).to_owned(), ashlar_api::FileText((*text).to_owned())))
                .collect(),
            variables: variables
                .map(|values| values.iter().map(raw).collect())
                .map_err(|()| InputError::Missing(String::new())),
            ..FetchRequest::inline(Arc::default())
        };
        let _inside = self.runtime.enter();
        load_blocking(
            &package,
            &request,
            "prod",
            scope,
            fetcher.into(),
            Instant::now() + std::time::Duration::from_secs(600),
        )
    }

    /// The selected files outside `app` and `modules`.
    fn selected(&self, variables: Result<Texts, ()>) -> String {
        let bundle = self.load(variables, Scope::Readable).unwrap().bundle;
        if bundle.directories.is_empty() {
            return "everything".to_owned();
        }
        let paths = bundle.files.into_keys();
        Vec::from_iter(
            paths.filter(|path| {
                !path.starts_with(&format!("{}/", self.root)) && !path.starts_with("modules/")
            }),
        )
        .join(" ")
    }

    fn digest(&self, variables: Texts) -> String {
        self.load(Ok(variables), Scope::Readable)
            .unwrap()
            .config_digest(hash)
    }
}

fn write(top: &Path, path: &str, text: &str) {
    fs::create_dir_all(top.join(path).parent().unwrap()).unwrap();
    fs::write(top.join(path), text).unwrap();
}

fn hash(content: &[u8]) -> String {
    hex::encode(Sha256::digest(content))
}

#[track_caller]
fn check(files: Texts, want: &str) {
    assert_eq!(Source::new(files).selected(Ok(&[])), want, "{files:?}");
}

#[track_caller]
fn check_main(main: &str, want: &str) {
    check(&[("app/main.tf", main)], want);
}

const SHARED: &str = "shared/a.txt shared/b.txt shared/paths.yaml";
const SCRIPTS: &str = "scripts/lib.sh scripts/run.sh shared/b.txt";
