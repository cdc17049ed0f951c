//! A folder whose configuration uses the test provider `kiln`, with a world and a home of its own.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
    sync::LazyLock,
};

use ashlar_xtask::tools::{self, Group};

/// Where the test providers are; built if need be.
pub(crate) static MIRROR: LazyLock<PathBuf> =
    LazyLock::new(|| match std::env::var_os("ASHLAR_PLUGIN_MIRROR") {
        Some(mirror) => mirror.into(),
        None => tools::build(&[Group::Providers])
            .unwrap()
            .path("ASHLAR_PLUGIN_MIRROR")
            .unwrap()
            .to_owned(),
    });

const PROVIDERS: &str =
    "terraform {\n  required_providers {\n    kiln = { source = \"forge.test/studio/kiln\" }\n  }\n}\n";

pub(crate) struct Folder(tempfile::TempDir);

impl Folder {
    pub(crate) fn new(text: &str) -> Self {
        let folder = Self(tempfile::tempdir().unwrap());
        fs::create_dir(folder.path().join("world")).unwrap();
        folder.install(&format!("filesystem_mirror {{ path = {:?} }}", *MIRROR));
        folder.write(text);
        folder
    }

    pub(crate) fn path(&self) -> &Path {
        self.0.path()
    }

    /// Says where providers come from.
    pub(crate) fn install(&self, method: &str) {
        fs::write(
            self.path().join(".terraformrc"),
            format!("provider_installation {{\n{method}\n}}\n"),
        )
        .unwrap();
    }

    pub(crate) fn write(&self, text: &str) {
        fs::write(self.path().join("main.tf"), format!("{PROVIDERS}{text}\n")).unwrap();
    }

    /// Runs the program, which must end like this, and gives all that it prints.
    #[track_caller]
    pub(crate) fn run(&self, words: &str, success: bool) -> String {
        let mut command = Command::new(env!("CARGO_BIN_EXE_ashlar"));
        command
            .args(words.split(' '))
            .current_dir(self.path())
            .env_clear();
        command
            .env("HOME", self.path())
            .env("KILN_DIR", self.path().join("world"));
        let output = command.output().unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert_eq!(output.status.success(), success, "{words}: {text}");
        text
    }

    /// Runs the program, which must succeed and say this.
    #[track_caller]
    pub(crate) fn tells(&self, words: &str, expected: &str) {
        let text = self.run(words, true);
        assert!(text.contains(expected), "{words}: {text}");
    }

    /// The ids of the pots that exist, sorted.
    pub(crate) fn pots(&self) -> Vec<String> {
        let files = fs::read_dir(self.path().join("world/objects/kiln_pot")).unwrap();
        let mut ids: Vec<String> = files
            .map(|file| {
                file.unwrap()
                    .path()
                    .file_stem()
                    .unwrap()
                    .to_str()
                    .unwrap()
                    .to_owned()
            })
            .collect();
        ids.sort();
        ids
    }
}
