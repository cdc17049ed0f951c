//! Downloading, pinning and upgrading modules from Git.

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Command, Output},
};

use crate::fixtures::{ASHLAR, shell::ShellProject, write_file};

struct Fixture {
    root: tempfile::TempDir,
}

impl Fixture {
    fn new() -> Self {
        let root = tempfile::tempdir().unwrap();
        fs::create_dir(root.path().join("home")).unwrap();
        let fixture = Self { root };
        fixture.write("repo/.keep", "");
        fixture.git(&["init", "--quiet", "--initial-branch=main"]);
        fixture
    }

    fn path(&self, name: &str) -> PathBuf {
        self.root.path().join(name)
    }

    fn write(&self, name: &str, text: &str) {
        write_file(&self.path(name), text);
    }

    fn git(&self, arguments: &[&str]) {
        let status = Command::new("git")
            .args(["-c", "user.name=x", "-c", "user.email=x@x.test", "-C"])
            .arg(self.path("repo"))
            .args(arguments)
            .status();
        assert!(status.unwrap().success(), "{arguments:?}");
    }

    /// Commits a module that outputs its own path and `text`.
    fn commit(&self, text: &str) {
        self.write(
            "repo/vpc/main.tf",
            "output \"o\" {\n  value = \"${path.module} ${file(\"${path.module}/text\")}\"\n}\n",
        );
        self.write("repo/vpc/text", text);
        self.git(&["add", "--all"]);
        self.git(&["commit", "--quiet", "--message", "x"]);
    }

    fn ashlar(&self, arguments: &[&str]) -> Output {
        Command::new(ASHLAR)
            .args(arguments)
            .arg("--no-color")
            .arg("--dir")
            .arg(self.path("work"))
            .env("HOME", self.path("home"))
            .env_remove("XDG_CACHE_HOME")
            .env("GIT_CONFIG_GLOBAL", "/dev/null")
            .output()
            .unwrap()
    }

    /// Runs `ashlar`, checks its status and returns both output streams.
    fn run(&self, arguments: &[&str], success: bool) -> String {
        let output = self.ashlar(arguments);
        let printed = [output.stdout, output.stderr].concat();
        let printed = String::from_utf8(printed).unwrap();
        assert_eq!(output.status.success(), success, "{arguments:?}: {printed}");
        printed
    }
}

fn module_call(repo: &Path, more: &str) -> String {
    format!(
        "module \"vpc\" {{\n  source = \"git::file://{}//vpc?ref=main\"\n}}\noutput \"o\" {{\n  value = module.vpc.o\n}}\n{more}",
        repo.display()
    )
}

#[test]
fn a_module_is_fetched_pinned_and_upgraded() {
    let fixture = Fixture::new();
    fixture.commit("one");
    fixture.write("work/main.tf", &module_call(&fixture.path("repo"), ""));
    let printed = fixture.run(&["validate"], true);
    assert!(printed.contains("Downloading git::file://"), "{printed}");
    assert!(
        printed.contains("?ref=main for vpc...") && printed.contains("is valid"),
        "{printed}"
    );
    let printed = fixture.run(&["plan"], true);
    assert!(!printed.contains("Downloading"), "{printed}");
    assert!(printed.contains(".terraform/modules/vpc/vpc one"), "{printed}");
    // A new commit on the branch does not change the pinned module.
    fixture.commit("two");
    let printed = fixture.run(&["apply", "--auto-approve"], true);
    assert!(printed.contains("vpc one"), "{printed}");
    // The pin also applies to a fresh download, because it names the commit.
    fs::remove_dir_all(fixture.path("home/.cache")).unwrap();
    fs::remove_dir_all(fixture.path("work/.terraform")).unwrap();
    let printed = fixture.run(&["plan"], true);
    assert!(
        printed.contains("Downloading") && printed.contains("No changes"),
        "{printed}"
    );
    let printed = fixture.run(&["plan", "--upgrade"], true);
    assert!(printed.contains("vpc two"), "{printed}");
    // Removing a module call removes its pin.
    let pins = || fs::read_to_string(fixture.path("work/.ashlar/modules.json")).unwrap();
    assert!(pins().contains("\"vpc\": {"), "{}", pins());
    fixture.write("work/main.tf", "");
    fixture.run(&["validate"], true);
    assert!(!pins().contains("vpc"), "{}", pins());
}

#[test]
fn download_errors_point_to_the_module_call() {
    let fixture = Fixture::new();
    fixture.commit("one");
    let repo = fixture.path("repo");
    let check = |text: &str, summary: &str, detail: &str| {
        fixture.write("work/main.tf", text);
        let printed = fixture.run(&["validate"], false);
        assert!(
            printed.contains(summary) && printed.contains(detail) && printed.contains("main.tf line"),
            "{printed}"
        );
    };
    let source = |source: &str| format!("module \"m\" {{\n  source = \"{source}\"\n}}\n");
    let git = format!("git::file://{}", repo.display());
    check(
        &source(&format!("{git}?ref=none")),
        "Failed to download module",
        "no tag or branch",
    );
    check(
        &source(&format!("{git}//none")),
        "Unreadable module subdirectory",
        "none",
    );
    check(
        &source("hg::https://h.test/x"),
        "Failed to download module",
        "Mercurial",
    );
    fixture.write(
        "repo/vpc/main.tf",
        "module \"out\" {\n  source = \"../../../../elsewhere\"\n}\n",
    );
    fixture.git(&["commit", "--quiet", "--all", "--message", "x"]);
    fixture.write("work/main.tf", &module_call(&repo, ""));
    let printed = fixture.run(&["validate"], false);
    assert!(
        printed.contains("Local module path escapes module package"),
        "{printed}"
    );
}

#[test]
fn a_module_with_only_tofu_files_needs_the_opentofu_dialect() {
    for source in ["./m", "git::file://ROOT/m"] {
        let root = format!("module m {{ source = {source:?} }}");
        let project = ShellProject::new(&[
            ("main.tf", &root),
            ("m/main.tofu", "resource terraform_data a {}"),
        ]);
        let error = project.fail("commit m; ashlar plan");
        assert!(
            error.contains("module.m") && error.contains("--dialect opentofu"),
            "{error}"
        );
        assert!(project.run("ashlar plan --dialect opentofu").contains("1 to add"));
    }
}
