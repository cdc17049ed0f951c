//! `TF_DATA_DIR`: Ashlar and Terraform take turns in one working directory.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use crate::fixtures::{ASHLAR, TOOLS, write_file};

struct Project {
    root: tempfile::TempDir,
    data_dir: String,
}

impl Project {
    /// `ROOT` in either argument is replaced by the parent of the working directory.
    fn new(data_dir: &str, configuration: &str) -> Self {
        let root = tempfile::tempdir().unwrap();
        let [data_dir, configuration] =
            [data_dir, configuration].map(|text| text.replace("ROOT", root.path().to_str().unwrap()));
        let project = Self { root, data_dir };
        project.write("work/main.tf", &configuration);
        project
    }

    fn path(&self, name: &str) -> PathBuf {
        self.root.path().join(name)
    }

    fn write(&self, name: &str, text: &str) {
        write_file(&self.path(name), text);
    }

    #[track_caller]
    fn run(&self, program: impl AsRef<Path>, arguments: &str, success: bool) -> String {
        let output = Command::new(program.as_ref())
            .args(arguments.split(' '))
            .current_dir(self.root.path())
            .env_clear()
            .env("PATH", std::env::var_os("PATH").unwrap())
            .env("HOME", self.root.path())
            .env("CHECKPOINT_DISABLE", "1")
            .env("TF_DATA_DIR", &self.data_dir)
            .output()
            .unwrap();
        let [stdout, stderr] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
        assert_eq!(
            output.status.success(),
            success,
            "{:?}, {arguments}: {stdout}{stderr}",
            self.data_dir
        );
        if success { stdout } else { stderr }
    }

    #[track_caller]
    fn terraform(&self, arguments: &str) -> String {
        self.run(
            TOOLS.path("ASHLAR_TERRAFORM").unwrap(),
            &format!("-chdir=work {arguments}"),
            true,
        )
    }

    #[track_caller]
    fn ashlar(&self, arguments: &str) -> String {
        self.run(ASHLAR, &format!("-chdir=work {arguments}"), true)
    }
}

const VALUES: [&str; 4] = ["../data", "ROOT/data/", "./a//b/../c", ""];

#[test]
fn destroy_uses_the_workspace_that_terraform_selected() {
    for value in VALUES {
        let project = Project::new(value, "resource \"terraform_data\" \"a\" {}\n");
        project.terraform("apply -auto-approve");
        project.terraform("workspace new staging");
        project.terraform("apply -auto-approve");
        project.run(ASHLAR, "destroy -auto-approve --dir work", true);
        assert_eq!(project.terraform("state list"), "", "{value}");
        project.ashlar("workspace select default");
        assert_eq!(project.terraform("state list"), "terraform_data.a\n", "{value}");
        assert_eq!(project.path("work/.terraform").exists(), value.is_empty());
    }
}

#[test]
fn the_backend_record_is_checked() {
    let project = Project::new("../data", "terraform {\n  backend \"local\" {}\n}\n");
    project.terraform("init -backend-config=path=prod.tfstate");
    let error = project.run(ASHLAR, "-chdir=work plan", false);
    assert!(
        error.contains("initialized with another backend") && error.contains("data/terraform.tfstate"),
        "{error}"
    );
}

#[test]
fn modules_have_the_same_paths_as_in_terraform() {
    let call = |source: &str| {
        format!("module \"m\" {{ source = {source:?} }}\noutput \"o\" {{ value = module.m.o }}\n")
    };
    for value in VALUES {
        let project = Project::new(value, &call("git::file://ROOT/repo"));
        project.write("repo/main.tf", &call("./child"));
        project.write(
            "repo/child/main.tf",
            r#"output "o" { value = [path.module, filemd5("${path.module}/main.tf")] }"#,
        );
        for command in ["init", "add .", "commit -m initial"] {
            project.run(
                "git",
                &format!("-C repo -c user.name=x -c user.email=x@x.test {command}"),
                true,
            );
        }
        project.ashlar("plan -out=saved");
        project.ashlar("apply saved");
        assert_eq!(project.path("work/.terraform").exists(), value.is_empty());
        project.terraform("init");
        project.terraform("plan -detailed-exitcode");
        project.ashlar("plan -detailed-exitcode");
    }
}

#[test]
fn providers_installed_by_terraform_are_used() {
    // The provider's registry closes every connection.
    let registry = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let host = registry.local_addr().unwrap();
    std::thread::spawn(move || registry.incoming().for_each(drop));
    let configuration = format!(
        "terraform {{\n  required_providers {{\n    kiln = {{ source = \"{host}/studio/kiln\" }}\n  }}\n}}\n"
    );
    let project = Project::new("../data", &configuration);
    project.write("work/pot.tf", "resource \"kiln_pot\" \"a\" { name = \"a\" }\n");
    let packages = TOOLS.path("ASHLAR_PLUGIN_MIRROR").unwrap().join("forge.test");
    std::os::unix::fs::symlink(packages, project.path("packages")).unwrap();
    fs::create_dir(project.path("mirror")).unwrap();
    project.run("cp", &format!("-RL packages mirror/{host}"), true);
    project.terraform("init -plugin-dir=../mirror");
    assert!(project.ashlar("validate").contains("is valid"));
}
