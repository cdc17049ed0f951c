//! Providers come from where the CLI configuration says, and their checksums are settled.

#![allow(
    clippy::unwrap_used,
    clippy::panic,
    reason = "a test that cannot go on has failed"
)]

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Command, Output},
};

#[path = "../../sources/tests/sources/server.rs"]
#[allow(dead_code, reason = "the tests of sources use the rest")]
mod server;
#[path = "../../install/tests/install/site.rs"]
#[allow(dead_code, reason = "the tests of install use the rest")]
mod site;

#[path = "setup/kiln.rs"]
mod kiln;

use site::{World, package, sum};

/// A folder whose configuration needs the provider of a server, and a person's home.
struct Person {
    world: World,
    folder: PathBuf,
    home: PathBuf,
}

impl Person {
    async fn new() -> Self {
        let world = World::new().await;
        let (folder, home) = (world.root.path().join("folder"), world.root.path().join("home"));
        fs::create_dir(&folder).unwrap();
        fs::create_dir(&home).unwrap();
        fs::write(home.join("ca.pem"), &world.authority).unwrap();
        let text = format!(
            "terraform {{\n  required_providers {{\n    kiln = {{\n      source  = \"{}\"\n      version = \">= 1.0\"\n    }}\n  }}\n}}\n",
            world.provider
        );
        fs::write(folder.join("main.tf"), text).unwrap();
        Self { world, folder, home }
    }

    fn run(&self, arguments: &[&str], config: Option<&Path>) -> Output {
        self.command(arguments, config).output().unwrap()
    }

    fn command(&self, arguments: &[&str], config: Option<&Path>) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_ashlar"));
        for name in [
            "ASHLAR_PLUGIN_MIRROR",
            "ASHLAR_PUBLIC_REGISTRY",
            "TF_WORKSPACE",
            "XDG_CACHE_HOME",
            "XDG_DATA_HOME",
            "TF_CLI_CONFIG_FILE",
        ] {
            command.env_remove(name);
        }
        if let Some(config) = config {
            command.env("TF_CLI_CONFIG_FILE", config);
        }
        command
            .args(arguments)
            .current_dir(&self.folder)
            .env("HOME", &self.home)
            .env("SSL_CERT_FILE", self.home.join("ca.pem"));
        command
    }

    fn config(&self, text: &str) -> PathBuf {
        let path = self.home.join("config.tfrc");
        fs::write(&path, text).unwrap();
        path
    }

    fn lock(&self) -> String {
        fs::read_to_string(self.folder.join(".terraform.lock.hcl")).unwrap_or_default()
    }
}

fn told(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_registry_is_the_default_and_its_signed_checksums_are_settled() {
    let person = Person::new().await;
    // What is installed is no program, so that it is the last thing that goes well.
    let output = person.run(&["plan"], None);
    let errors = told(&output);
    assert!(
        errors.contains("Installing ") && errors.contains("(signed, key ID 7C2288E450E26DAF)"),
        "{errors}"
    );
    let lock = person.lock();
    for zip in [&package("1.1.0")[..], b"other"] {
        assert!(lock.contains(&format!("zh:{}", sum(zip))), "{lock}");
    }
    assert!(
        lock.contains("h1:") && lock.contains("version     = \"1.1.0\""),
        "{lock}"
    );
    // The second time it is there, and nobody is asked.
    let before = person.world.server.asked().len();
    person.run(&["plan"], None);
    assert_eq!(person.world.server.asked().len(), before);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn the_cli_configuration_says_where_from() {
    let person = Person::new().await;
    let mirror = format!(
        "provider_installation {{\n  network_mirror {{\n    url = \"{}\"\n  }}\n}}\n",
        person.world.mirror()
    );
    let config = person.config(&mirror);
    let errors = told(&person.run(&["plan"], Some(&config)));
    assert!(
        errors.contains("from the provider mirror at https://localhost:"),
        "{errors}"
    );
    assert!(
        !person.lock().contains(&sum(b"other")),
        "a mirror does not vouch for others"
    );
    let elsewhere = person.config("provider_installation {\n  direct {\n    exclude = [\"*/*/*\"]\n  }\n}\n");
    fs::remove_file(person.folder.join(".terraform.lock.hcl")).unwrap();
    let output = person.run(&["plan"], Some(&elsewhere));
    assert_eq!(output.status.code(), Some(1));
    assert!(
        told(&output).contains("Failed to query available provider packages"),
        "{}",
        told(&output)
    );
    let broken = person.config("provider_installation {\n  registry {}\n}\n");
    let errors = told(&person.run(&["plan"], Some(&broken)));
    assert!(
        errors.contains("Unknown provider installation method \"registry\""),
        "{errors}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn packages_are_laid_out_as_a_mirror() {
    let person = Person::new().await;
    let output = person.run(&["providers", "mirror", "mirror"], None);
    assert!(output.status.success(), "{}", told(&output));
    let place = person
        .folder
        .join("mirror")
        .join(person.world.provider.to_string());
    let read = |name: &str| -> serde_json::Value {
        serde_json::from_slice(&fs::read(place.join(name)).unwrap()).unwrap()
    };
    assert_eq!(read("index.json"), serde_json::json!({"versions": {"1.1.0": {}}}));
    let here = ashlar_install::Platform::here().to_string();
    let archives = read("1.1.0.json");
    let archive = &archives["archives"][&here];
    let zip = archive["url"].as_str().unwrap();
    assert_eq!(fs::read(place.join(zip)).unwrap(), package("1.1.0"));
    // The folder serves, too, and its package has the hash that the index tells.
    let locked = person.run(&["providers", "lock", "--fs-mirror", "mirror"], None);
    assert!(locked.status.success(), "{}", told(&locked));
    assert!(
        person.lock().contains(archive["hashes"][0].as_str().unwrap()),
        "{}",
        person.lock()
    );
    let wrong = person.run(
        &["providers", "mirror", "--platform", "plan9_mips", "mirror"],
        None,
    );
    assert_eq!(wrong.status.code(), Some(1));
    assert!(told(&wrong).contains("for plan9_mips"), "{}", told(&wrong));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn checksums_are_settled_for_other_platforms_and_what_differs_is_refused() {
    let person = Person::new().await;
    let output = person.run(&["providers", "lock"], None);
    assert!(output.status.success(), "{}", told(&output));
    assert!(told(&output).contains("added the provider"), "{}", told(&output));
    let lock = person.lock();
    assert!(lock.contains(&format!("zh:{}", sum(b"other"))), "{lock}");
    let again = person.run(&["providers", "lock"], None);
    assert!(String::from_utf8_lossy(&again.stdout).contains("already up to date"));
    let other = person.run(&["providers", "lock", "-platform=plan9_mips"], None);
    assert!(told(&other).contains("for plan9_mips"), "{}", told(&other));
    // Another package by the same name, as a mirror may have it.
    let own = sum(&package("1.1.0"));
    let changed: String = lock
        .lines()
        .filter(|line| !line.contains("h1:"))
        .map(|line| line.replace(&own, &sum(b"another")) + "\n")
        .collect();
    fs::write(person.folder.join(".terraform.lock.hcl"), changed).unwrap();
    let refused = told(&person.run(&["plan"], None));
    let words = refused.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        words.contains("none of the checksums in .terraform.lock.hcl"),
        "{refused}"
    );
}

#[test]
fn a_development_override_is_planned_and_applied_with_and_settles_nothing() {
    let folder = kiln::Folder::new("resource \"kiln_pot\" \"a\" { name = \"a\" }");
    let only = |folder: PathBuf| fs::read_dir(folder).unwrap().next().unwrap().unwrap().path();
    let package = only(only(kiln::MIRROR.join("forge.test/studio/kiln")));
    folder.install(&format!(
        "dev_overrides {{ \"forge.test/studio/kiln\" = {package:?} }}"
    ));
    folder.tells("plan --out saved", "Provider development overrides are in effect");
    folder.run("apply saved", true);
    assert_eq!(folder.pots(), ["pot-a-1"]);
    let lock = fs::read_to_string(folder.path().join(".terraform.lock.hcl"));
    assert!(!lock.unwrap_or_default().contains("kiln"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn processes_that_share_a_cache_install_at_once() {
    let person = Person::new().await;
    let plan = |name: &str| {
        let folder = person.folder.join(name);
        fs::create_dir(&folder).unwrap();
        fs::copy(person.folder.join("main.tf"), folder.join("main.tf")).unwrap();
        let errors = told(&person.run(&["plan", "--dir", name], None));
        fs::read_to_string(folder.join(".terraform.lock.hcl")).unwrap_or_else(|_| panic!("{errors}"))
    };
    let locks = std::thread::scope(|scope| {
        let runs = ["a", "b", "c", "d", "e", "f"].map(|name| scope.spawn(move || plan(name)));
        runs.map(|run| run.join().unwrap())
    });
    assert!(
        locks.iter().all(|lock| lock.contains("h1:") && *lock == locks[0]),
        "{locks:?}"
    );
    // What they left is whole: it is used without asking anybody.
    let before = person.world.server.asked().len();
    person.run(&["plan", "--dir", "a"], None);
    assert_eq!(person.world.server.asked().len(), before);
}

/// Publishes the provider as `hashicorp/kiln` in a mock of OpenTofu's registry. Terraform's registry is empty.
fn public_registries(person: &Person) -> PathBuf {
    person.world.change(|site| {
        let copies = site.files.clone().into_iter();
        site.files
            .extend(copies.map(|(path, body)| (path.replace("/p/studio/", "/p/hashicorp/"), body)));
    });
    fs::write(person.folder.join("main.tf"), "provider \"kiln\" {}\n").unwrap();
    let hosts = [
        ("registry.opentofu.org", "/p/"),
        ("registry.terraform.io", "/empty/"),
    ]
    .map(|(host, path)| {
        let url = person.world.server.url(path);
        format!("host \"{host}\" {{\n  services = {{ \"providers.v1\" = \"{url}\" }}\n}}\n")
    });
    person.config(&hosts.concat())
}

fn write_lock(person: &Person, host: &str, hash: &str) {
    let entry = format!(
        "provider \"{host}/hashicorp/kiln\" {{\n  version = \"1.0.0\"\n  hashes = [\"zh:{hash}\"]\n}}\n"
    );
    fs::write(person.folder.join(".terraform.lock.hcl"), entry).unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn the_opentofu_dialect_obeys_opentofus_lock_file() {
    let person = Person::new().await;
    let config = public_registries(&person);
    let plan = |more: &[&str]| {
        told(&person.run(
            &[&["plan", "--dialect", "opentofu"], more].concat(),
            Some(&config),
        ))
    };
    write_lock(&person, "registry.opentofu.org", &sum(b"another build"));
    let errors = plan(&[]);
    assert!(
        errors.contains("Failed to install provider") && !person.lock().contains("h1:"),
        "{errors}"
    );

    write_lock(&person, "registry.opentofu.org", &sum(&package("1.0.0")));
    for (arguments, version) in [(&[][..], "1.0.0"), (&["--upgrade"], "1.1.0")] {
        let (errors, lock) = (plan(arguments), person.lock());
        assert!(
            lock.contains(&format!("\"{version}\"")) && lock.contains("h1:"),
            "{errors}{lock}"
        );
        assert!(!lock.contains("registry.terraform.io"), "{lock}");
    }
    assert!(
        person
            .world
            .server
            .asked()
            .iter()
            .all(|request| !request.path.starts_with("/empty/"))
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn the_public_registry_setting_retains_terraforms_locked_version() {
    let person = Person::new().await;
    let config = public_registries(&person);
    let run = |arguments: &[&str], registry: &str| {
        let mut command = person.command(arguments, Some(&config));
        told(&command.env("ASHLAR_PUBLIC_REGISTRY", registry).output().unwrap())
    };
    assert!(run(&["plan"], "tofu").contains("use terraform or opentofu"));
    for arguments in [&["plan"][..], &["providers", "lock"]] {
        let terraforms = sum(b"another build");
        write_lock(&person, "registry.terraform.io", &terraforms);
        let (errors, lock) = (run(arguments, "opentofu"), person.lock());
        assert_eq!(errors.contains("do not apply"), arguments == ["plan"], "{errors}");
        let (opentofu, terraform) = lock.split_once("registry.terraform.io").unwrap();
        assert!(
            opentofu.contains("registry.opentofu.org") && opentofu.contains(&sum(&package("1.0.0"))),
            "{lock}"
        );
        assert!(
            terraform.contains(&terraforms) && !terraform.contains("h1:"),
            "{lock}"
        );
        assert!(!run(&["plan"], "opentofu").contains("do not apply"));
    }
    assert!(
        person
            .world
            .server
            .asked()
            .iter()
            .all(|request| !request.path.starts_with("/empty/"))
    );
}

#[test]
fn a_saved_plan_is_applied_with_the_package_of_opentofus_lock_entry() {
    let folder = kiln::Folder::new("");
    let text = "terraform {\n  required_providers {\n    kiln = { source = \"studio/kiln\" }\n  }\n}\n\
                resource \"kiln_pot\" \"a\" { name = \"a\" }\n";
    fs::write(folder.path().join("main.tf"), text).unwrap();
    let (host, mirror) = (kiln::MIRROR.join("forge.test"), folder.path().join("mirror"));
    fs::create_dir(&mirror).unwrap();
    std::os::unix::fs::symlink(&host, mirror.join("registry.opentofu.org")).unwrap();
    folder.install(&format!("filesystem_mirror {{ path = {mirror:?} }}"));
    let version = fs::read_dir(host.join("studio/kiln"))
        .unwrap()
        .next()
        .unwrap()
        .unwrap()
        .file_name();
    let entry = format!("provider \"registry.opentofu.org/studio/kiln\" {{\n  version = {version:?}\n}}\n");
    fs::write(folder.path().join(".terraform.lock.hcl"), entry).unwrap();
    folder.run("plan --dialect opentofu --out saved", true);
    folder.run("apply saved", true);
    assert_eq!(folder.pots(), ["pot-a-1"]);
    folder.tells("state pull", "registry.terraform.io/studio/kiln");
}
