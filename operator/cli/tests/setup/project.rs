//! A temporary directory in which shell scripts run Ashlar and Terraform.

use std::{fs, process::Command, sync::LazyLock};

use ashlar_xtask::tools::{self, Group, Tools};

static TOOLS: LazyLock<Tools> =
    LazyLock::new(|| tools::build(&[Group::Providers, Group::Terraform]).unwrap());

const PRELUDE: &str = r#"
ashlar() { "$ASHLAR" "$@" -no-color; }
terraform() { "$TERRAFORM" "$@" -no-color; }
commit() { git -C "$1" init -q; git -C "$1" add .; git -C "$1" -c user.name=x -c user.email=x@x.test commit -qm x; }
"#;

pub(crate) struct Project {
    root: tempfile::TempDir,
    home: tempfile::TempDir,
}

impl Project {
    /// `ROOT` in a file is replaced by the project's path.
    pub(crate) fn new(files: &[(&str, &str)]) -> Self {
        let [root, home] = [(); 2].map(|()| tempfile::tempdir().unwrap());
        for (name, text) in files {
            let path = root.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text.replace("ROOT", root.path().to_str().unwrap())).unwrap();
        }
        Self { root, home }
    }

    /// Runs a script that must succeed, and returns its output.
    #[track_caller]
    pub(crate) fn run(&self, script: &str) -> String {
        self.expect(script, true)
    }

    /// Runs a script that must fail, and returns its output.
    #[track_caller]
    pub(crate) fn fail(&self, script: &str) -> String {
        self.expect(script, false)
    }

    /// Each run of whitespace in the output becomes one space.
    #[track_caller]
    fn expect(&self, script: &str, success: bool) -> String {
        let output = Command::new("sh")
            .args(["-ec", &format!("exec 2>&1{PRELUDE}{script}")])
            .current_dir(self.root.path())
            .env_clear()
            .env("PATH", std::env::var_os("PATH").unwrap())
            .env("HOME", self.home.path())
            .env("CHECKPOINT_DISABLE", "1")
            .env("ASHLAR", env!("CARGO_BIN_EXE_ashlar"))
            .env("TERRAFORM", TOOLS.path("ASHLAR_TERRAFORM").unwrap())
            .env(
                "TF_CLI_CONFIG_FILE",
                TOOLS.path("ASHLAR_TERRAFORM_CONFIG").unwrap(),
            )
            .output()
            .unwrap();
        let text = String::from_utf8_lossy(&output.stdout);
        assert_eq!(output.status.success(), success, "{script}\n{text}");
        Vec::from_iter(text.split_whitespace()).join(" ")
    }
}
