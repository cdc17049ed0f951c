//! Records a small crate, and compiles the record against changed versions of that crate.

use std::fs;
use std::path::Path;
use std::process::Command;

use ashlar_testkit::process;
use tempfile::TempDir;

use super::record::{Additions, Files};
use super::{add_release, read_modules, rustdoc};

const RELEASE: &str = r"
mod private {
    #[derive(Clone, Debug)]
    pub struct Point { pub x: u8, pub label: String, /* field */ }
    pub struct Opaque<'a> { pub text: &'a str, hidden: u8, /* private field */ }
    pub struct Unexported { pub depth: u8 }
    impl Opaque<'_> {
        pub const LIMIT: u8 = 1;
        pub fn pick(&self, _: &str) -> &str { self.text }
        pub fn with(self, _: impl Into<String>) -> Self { self }
        pub fn inner(&self) -> Unexported { Unexported { depth: 0 } }
    }
}
pub use private::{Opaque, Point};
#[doc(hidden)] pub use private::Point as OldPoint;
mod compat { #[doc(hidden)] pub use crate::Open as FormerOpen; }
pub use compat::*;
pub use ashlar_inner::Moved;
pub enum Shape<T> { Empty, Dot(T), Line { length: u8, /* variant field */ }, /* variant */ }
#[non_exhaustive] pub enum Open { First, /* open variant */ }
pub trait Draw: Send { fn draw(&self, at: &Point); fn clear(&mut self) {} /* method */ }
#[doc(hidden)] pub use Draw as Paint;
pub mod io { pub async fn load(_: &(dyn Fn(&str) -> u8 + Sync)) -> Option<u8> { None } }
pub trait Source { fn get(&self) -> ashlar_inner::Outcome<'_, i8>; }
pub fn first(_: &str) -> ashlar_inner::Outcome<'_, i16, u8> { Err(0) }
pub type Points = Vec<Point>;
#[macro_export] macro_rules! origin { () => { 0 } }

pub struct Resource { pub spec: Option<Spec> }
impl kube_core::CustomResourceExt for Resource {}
pub struct Spec { pub mode: Mode, /* spec field */ }
pub enum Mode { Manage, /* spec variant */ }
pub struct Flags { pub nested: private::Unexported, /* flag */ }
impl clap_builder::Args for Flags {}
";

const INTERNAL: &str = r"
pub struct Moved { pub size: u8 }
pub type Outcome<'a, T, E = Moved> = Result<&'a T, E>;
";

const CONSUMER: &str = "extern crate clap_builder as clap; extern crate kube_core as kube; mod released;";

/// The record of [`RELEASE`], in a directory with stand-ins for kube and clap.
struct Record(TempDir);

impl Record {
    fn new() -> Self {
        let record = Self(tempfile::tempdir().unwrap());
        fs::create_dir(record.path().join("released")).unwrap();

        for (name, source) in [
            ("kube_core", "pub trait CustomResourceExt {}"),
            ("clap_builder", "pub trait Args {}"),
            ("ashlar_inner", INTERNAL),
        ] {
            record.compile(name, source).unwrap();
        }

        record.add("1111111", RELEASE);
        record
    }

    /// Records `source` as a release, and checks that the record compiles against it.
    fn add(&self, commit: &str, source: &str) -> Additions {
        self.compile("ashlar_api", source).unwrap();
        let release = rustdoc::Release {
            crates: ["ashlar_inner", "ashlar_api"]
                .map(|name| self.describe(name))
                .into(),
            public: ["ashlar_api".to_owned()].into(),
        };

        let additions = add_release(&self.path().join("released"), commit, &release).unwrap();
        self.compile("consumer", CONSUMER).unwrap();
        additions
    }

    fn describe(&self, name: &str) -> (String, rustdoc_types::Crate) {
        let mut command = self.command("rustdoc", name);
        command
            .env("RUSTC_BOOTSTRAP", "1")
            .args(rustdoc::FLAGS.split(' '));
        process::output(&mut command).unwrap();

        let path = self.path().join(format!("doc/{name}.json"));
        (name.to_owned(), rustdoc::read(&path).unwrap())
    }

    fn files(&self) -> Files {
        read_modules(&self.path().join("released")).unwrap()
    }

    fn path(&self) -> &Path {
        self.0.path()
    }

    fn command(&self, program: &str, name: &str) -> Command {
        let mut command = Command::new(program);
        command.current_dir(self.path()).arg(format!("{name}.rs"));
        command.args("--edition 2024 --crate-type lib -L .".split(' '));
        let crates = ["kube_core", "clap_builder", "ashlar_inner", "ashlar_api"].into_iter();
        for dependency in crates.take_while(|dependency| *dependency != name) {
            command.args(["--extern", dependency]);
        }
        command
    }

    fn compile(&self, name: &str, source: &str) -> anyhow::Result<String> {
        fs::write(self.path().join(format!("{name}.rs")), source)?;
        process::output(
            self.command("rustc", name)
                .args(["--emit", "metadata", "-Awarnings"]),
        )
    }

    /// Compiles the record against the release with one edit.
    fn check(&self, (old, new): (&str, &str)) -> anyhow::Result<String> {
        assert!(RELEASE.contains(old), "{old}");
        self.compile("ashlar_api", &RELEASE.replace(old, new)).unwrap();
        self.compile("consumer", CONSUMER)
    }

    fn assert_accepts(&self, edits: &[(&str, &str)]) {
        for edit in edits {
            self.check(*edit)
                .unwrap_or_else(|error| panic!("{edit:?}: {error}"));
        }
    }

    fn assert_rejects(&self, edits: &[(&str, &str)]) {
        for edit in edits {
            assert!(self.check(*edit).is_err(), "{edit:?} was not detected");
        }
    }
}

const REMOVED_NAMES: &[(&str, &str)] = &[
    ("fn pick", "fn choose"),
    ("fn with", "fn and"),
    ("fn inner", "fn core"),
    ("fn clear", "fn reset"),
    ("LIMIT", "MAXIMUM"),
    ("OldPoint", "OtherPoint"),
    ("as Paint", "as Sketch"),
    ("pub use compat::*;", ""),
    ("pub use ashlar_inner::Moved;", ""),
    ("pub mod io", "mod io"),
    ("#[macro_export]", ""),
    ("pub mode", "mode"),
    ("Manage", "Observe"),
    ("length", "size"),
    ("depth", "level"),
];

const CHANGED_TYPES: &[(&str, &str)] = &[
    ("/* field */", "pub y: u8"),
    ("/* field */", "y: u8"),
    ("/* variant */", "Circle"),
    ("/* variant field */", "width: u8"),
    ("/* method */", "fn fill(&self);"),
    ("fn clear(&mut self) {}", "fn clear(&mut self);"),
    ("Draw: Send", "Draw: Send + Sync"),
    ("label: String", "label: Box<String>"),
    ("Clone, Debug", "Debug"),
    ("/* private field */", "shared: std::rc::Rc<u8>"),
    ("Option<u8>", "Option<u16>"),
    ("Vec<Point>", "Box<[Point]>"),
    ("i8>", "i8, u8>"),
    ("i16, u8", "i32, u8"),
    ("Dot(T)", "Dot(Box<T>)"),
    ("pub use Draw as Paint;", "pub trait Paint: Draw {}"),
];

const COMPATIBLE_CHANGES: &[(&str, &str)] = &[
    ("/* private field */", "pub more: u8"),
    ("/* open variant */", "Second"),
    ("/* method */", "fn fill(&self) {}"),
    ("_: &str) -> &str", "_: impl AsRef<str>) -> &str"),
    ("/* spec field */", "pub suspend: bool"),
    ("/* spec variant */", "Observe"),
    ("/* flag */", "pub quiet: bool"),
    ("Clone, Debug", "Clone, Debug, Default"),
];

/// The lines of the crate's module that `after` adds. Fails unless all other lines are those of `before`.
fn added_lines<'a>(before: &Files, after: &'a Files) -> Vec<&'a str> {
    let mut recorded = before["api.rs"].lines().peekable();
    let lines = after["api.rs"].lines();
    let added = lines.filter(|line| recorded.next_if_eq(line).is_none()).collect();

    assert_eq!(recorded.next(), None, "a recorded line was changed");
    added
}

#[test]
fn the_record_rejects_breaking_changes() {
    let record = Record::new();
    record.assert_rejects(REMOVED_NAMES);
    record.assert_rejects(CHANGED_TYPES);
}

#[test]
fn the_record_accepts_compatible_changes_and_growing_manifests_and_flags() {
    Record::new().assert_accepts(COMPATIBLE_CHANGES);
}

#[test]
fn a_release_adds_only_its_changes_and_a_second_run_adds_nothing() {
    let record = Record::new();
    let before = record.files();

    let mut source = RELEASE.to_owned();
    for (old, new) in COMPATIBLE_CHANGES {
        source = source.replace(old, new);
    }
    record.add("2222222", &source);

    // Each change adds one assertion, and a new variant also adds an import from `Mode`, `Open` or `FormerOpen`.
    let after = record.files();
    let added = added_lines(&before, &after);
    assert_eq!(added.len(), COMPATIBLE_CHANGES.len() + 3, "{added:#?}");

    assert_eq!(record.add("2222222", &source), Additions::default());
    assert_eq!(record.files(), after);
}

#[test]
fn a_rename_adds_only_the_new_path() {
    let record = Record::new();
    let before = record.files();

    let renamed = RELEASE.replace(
        "pub struct Spec {",
        "pub use Settings as Spec; pub struct Settings {",
    );
    let additions = record.add("2222222", &renamed);
    assert_eq!(additions.new_paths, ["ashlar_api::Settings"]);
    assert!(additions.extended_paths.is_empty(), "{additions:?}");

    // A blank line, the import and the alias.
    assert_eq!(added_lines(&before, &record.files()).len(), 3);
    assert_eq!(record.add("3333333", &renamed), Additions::default());
}
