//! Records a small crate, and compiles the record against changed versions of that crate.

use std::fs;
use std::path::Path;
use std::process::Command;

use ashlar_testkit::process;
use tempfile::TempDir;

use super::api::Api;
use super::checks::{self, Detail};
use super::rustdoc;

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
pub mod io { pub async fn load(_: &(dyn Fn(&str) -> u8 + Sync)) -> Option<u8> { None } }
pub type Points = Vec<Point>;
#[macro_export] macro_rules! origin { () => { 0 } }

pub struct Resource { pub spec: Option<Spec> }
impl kube_core::CustomResourceExt for Resource {}
pub struct Spec { pub mode: Mode, /* spec field */ }
pub enum Mode { Manage, /* spec variant */ }
pub struct Flags { pub nested: private::Unexported, /* flag */ }
impl clap_builder::Args for Flags {}
";

/// The record of [`RELEASE`], in a directory with stand-ins for kube and clap.
struct Record(TempDir);

impl Record {
    fn new(detail: Detail) -> Self {
        let record = Self(tempfile::tempdir().unwrap());
        record
            .compile("kube_core", "pub trait CustomResourceExt {}")
            .unwrap();
        record.compile("clap_builder", "pub trait Args {}").unwrap();
        record
            .compile("ashlar_inner", "pub struct Moved { pub size: u8 }")
            .unwrap();
        fs::write(record.path().join("ashlar_api.rs"), RELEASE).unwrap();
        let describe = |name: &str| {
            let mut command = record.command("rustdoc", name);
            command
                .env("RUSTC_BOOTSTRAP", "1")
                .args(rustdoc::FLAGS.split(' '));
            process::output(&mut command).unwrap();
            let path = record.path().join(format!("doc/{name}.json"));
            (name.to_owned(), rustdoc::read(&path).unwrap())
        };
        let release = rustdoc::Release {
            crates: ["ashlar_inner", "ashlar_api"].map(describe).into(),
            public: ["ashlar_api".to_owned()].into(),
        };
        let code = checks::of_crate(&Api::new(&release).unwrap(), "ashlar_api", detail).unwrap();
        let code = code
            .replace("clap::", "clap_builder::")
            .replace("kube::", "kube_core::");
        fs::write(record.path().join("record.rs"), code).unwrap();
        record.compile("ashlar_api", RELEASE).unwrap();
        record.compile("consumer", "mod record;").unwrap();
        record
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
        self.compile("consumer", "mod record;")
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
];

#[test]
fn a_full_record_rejects_breaking_changes() {
    let record = Record::new(Detail::Full);
    record.assert_rejects(REMOVED_NAMES);
    record.assert_rejects(CHANGED_TYPES);
}

#[test]
fn a_full_record_accepts_compatible_changes_and_growing_manifests_and_flags() {
    Record::new(Detail::Full).assert_accepts(&[
        ("/* private field */", "pub more: u8"),
        ("/* open variant */", "Second"),
        ("/* method */", "fn fill(&self) {}"),
        ("_: &str) -> &str", "_: impl AsRef<str>) -> &str"),
        ("/* spec field */", "pub suspend: bool"),
        ("/* spec variant */", "Observe"),
        ("/* flag */", "pub quiet: bool"),
    ]);
}

#[test]
fn a_record_of_names_rejects_only_removed_names() {
    let record = Record::new(Detail::Names);
    record.assert_rejects(REMOVED_NAMES);
    record.assert_accepts(CHANGED_TYPES);
}
