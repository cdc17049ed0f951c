//! Provider installation methods, and the checksums in the lock file.

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Command, Output},
};

use crate::{
    fixtures::{ASHLAR, kiln},
    site::{World, package, sum},
};

/// A mock registry, a configuration that requires its provider, and a home directory.
struct Fixture {
    world: World,
    dir: PathBuf,
    home: PathBuf,
}

impl Fixture {
    async fn new() -> Self {
        let world = World::new().await;
        let (dir, home) = (world.root.path().join("work"), world.root.path().join("home"));
        fs::create_dir(&dir).unwrap();
        fs::create_dir(&home).unwrap();
        fs::write(home.join("ca.pem"), &world.authority).unwrap();
        let text = format!(
            "terraform {{\n  required_providers {{\n    kiln = {{\n      source  = \"{}\"\n      version = \">= 1.0\"\n    }}\n  }}\n}}\n",
            world.provider
        );
        fs::write(dir.join("main.tf"), text).unwrap();
        Self { world, dir, home }
    }

    fn run(&self, arguments: &[&str], config: Option<&Path>) -> Output {
        self.command(arguments, config).output().unwrap()
    }

    fn command(&self, arguments: &[&str], config: Option<&Path>) -> Command {
        let mut command = Command::new(ASHLAR);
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
            .current_dir(&self.dir)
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
        fs::read_to_string(self.dir.join(".terraform.lock.hcl")).unwrap_or_default()
    }
}

fn stderr(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn the_registry_is_the_default_and_its_signed_checksums_are_locked() {
    let fixture = Fixture::new().await;
    // The package has no real executable, so the plan fails after installing it.
    let output = fixture.run(&["plan"], None);
    let errors = stderr(&output);
    assert!(
        errors.contains("Installing ") && errors.contains("(signed, key ID 7C2288E450E26DAF)"),
        "{errors}"
    );
    let lock = fixture.lock();
    for zip in [&package("1.1.0")[..], b"other"] {
        assert!(lock.contains(&format!("zh:{}", sum(zip))), "{lock}");
    }
    assert!(
        lock.contains("h1:") && lock.contains("version     = \"1.1.0\""),
        "{lock}"
    );
    // The second plan uses the cache and sends no requests.
    let before = fixture.world.server.asked().len();
    fixture.run(&["plan"], None);
    assert_eq!(fixture.world.server.asked().len(), before);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn the_cli_configuration_selects_the_installation_method() {
    let fixture = Fixture::new().await;
    let mirror = format!(
        "provider_installation {{\n  network_mirror {{\n    url = \"{}\"\n  }}\n}}\n",
        fixture.world.mirror()
    );
    let config = fixture.config(&mirror);
    let errors = stderr(&fixture.run(&["plan"], Some(&config)));
    assert!(
        errors.contains("from the provider mirror at https://localhost:"),
        "{errors}"
    );
    assert!(
        !fixture.lock().contains(&sum(b"other")),
        "a mirror supplies no checksums for other platforms"
    );
    let excluding_all =
        fixture.config("provider_installation {\n  direct {\n    exclude = [\"*/*/*\"]\n  }\n}\n");
    fs::remove_file(fixture.dir.join(".terraform.lock.hcl")).unwrap();
    let output = fixture.run(&["plan"], Some(&excluding_all));
    assert_eq!(output.status.code(), Some(1));
    assert!(
        stderr(&output).contains("Failed to query available provider packages"),
        "{}",
        stderr(&output)
    );
    let broken = fixture.config("provider_installation {\n  registry {}\n}\n");
    let errors = stderr(&fixture.run(&["plan"], Some(&broken)));
    assert!(errors.contains("block, but found \"registry\""), "{errors}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn providers_mirror_creates_a_usable_mirror() {
    let fixture = Fixture::new().await;
    let output = fixture.run(&["providers", "mirror", "mirror"], None);
    assert!(output.status.success(), "{}", stderr(&output));
    let provider_dir = fixture
        .dir
        .join("mirror")
        .join(fixture.world.provider.to_string());
    let read = |name: &str| -> serde_json::Value {
        serde_json::from_slice(&fs::read(provider_dir.join(name)).unwrap()).unwrap()
    };
    assert_eq!(read("index.json"), serde_json::json!({"versions": {"1.1.0": {}}}));
    let platform = ashlar_install::Platform::current().to_string();
    let archives = read("1.1.0.json");
    let archive = &archives["archives"][&platform];
    let zip = archive["url"].as_str().unwrap();
    assert_eq!(fs::read(provider_dir.join(zip)).unwrap(), package("1.1.0"));
    // The directory works as a mirror, and its package has the hash in the index.
    let locked = fixture.run(&["providers", "lock", "--fs-mirror", "mirror"], None);
    assert!(locked.status.success(), "{}", stderr(&locked));
    assert!(
        fixture.lock().contains(archive["hashes"][0].as_str().unwrap()),
        "{}",
        fixture.lock()
    );
    let wrong = fixture.run(
        &["providers", "mirror", "--platform", "plan9_mips", "mirror"],
        None,
    );
    assert_eq!(wrong.status.code(), Some(1));
    assert!(stderr(&wrong).contains("for plan9_mips"), "{}", stderr(&wrong));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn providers_lock_records_checksums_and_mismatches_are_rejected() {
    let fixture = Fixture::new().await;
    let output = fixture.run(&["providers", "lock"], None);
    assert!(output.status.success(), "{}", stderr(&output));
    assert!(
        stderr(&output).contains("added the provider"),
        "{}",
        stderr(&output)
    );
    let lock = fixture.lock();
    assert!(lock.contains(&format!("zh:{}", sum(b"other"))), "{lock}");
    let again = fixture.run(&["providers", "lock"], None);
    assert!(String::from_utf8_lossy(&again.stdout).contains("needed no changes"));
    let other = fixture.run(&["providers", "lock", "-platform=plan9_mips"], None);
    assert!(stderr(&other).contains("for plan9_mips"), "{}", stderr(&other));
    // Lock the checksum of a different package with the same name.
    let own = sum(&package("1.1.0"));
    let changed: String = lock
        .lines()
        .filter(|line| !line.contains("h1:"))
        .map(|line| line.replace(&own, &sum(b"another")) + "\n")
        .collect();
    fs::write(fixture.dir.join(".terraform.lock.hcl"), changed).unwrap();
    let error = stderr(&fixture.run(&["plan"], None));
    let words = error.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        words.contains("none of the checksums in .terraform.lock.hcl"),
        "{error}"
    );
}

#[test]
fn a_development_override_is_used_but_not_locked() {
    let dir = kiln::KilnProject::new("resource \"kiln_pot\" \"a\" { name = \"a\" }");
    let only = |dir: PathBuf| fs::read_dir(dir).unwrap().next().unwrap().unwrap().path();
    let package = only(only(kiln::MIRROR.join("forge.test/studio/kiln")));
    dir.install(&format!(
        "dev_overrides {{ \"forge.test/studio/kiln\" = {package:?} }}"
    ));
    dir.assert_prints("plan --out saved", "Provider development overrides are in effect");
    dir.run("apply saved", true);
    assert_eq!(dir.pots(), ["pot-a-1"]);
    let lock = fs::read_to_string(dir.path().join(".terraform.lock.hcl"));
    assert!(!lock.unwrap_or_default().contains("kiln"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn concurrent_installations_can_share_a_cache() {
    let fixture = Fixture::new().await;
    let plan = |name: &str| {
        let dir = fixture.dir.join(name);
        fs::create_dir(&dir).unwrap();
        fs::copy(fixture.dir.join("main.tf"), dir.join("main.tf")).unwrap();
        let errors = stderr(&fixture.run(&["plan", "--dir", name], None));
        fs::read_to_string(dir.join(".terraform.lock.hcl")).unwrap_or_else(|_| panic!("{errors}"))
    };
    let locks = std::thread::scope(|scope| {
        let runs = ["a", "b", "c", "d", "e", "f"].map(|name| scope.spawn(move || plan(name)));
        runs.map(|run| run.join().unwrap())
    });
    assert!(
        locks.iter().all(|lock| lock.contains("h1:") && *lock == locks[0]),
        "{locks:?}"
    );
    // The cache entry is complete, so another plan sends no requests.
    let before = fixture.world.server.asked().len();
    fixture.run(&["plan", "--dir", "a"], None);
    assert_eq!(fixture.world.server.asked().len(), before);
}

/// Publishes the provider as `hashicorp/kiln` in a mock of OpenTofu's registry. Terraform's registry is empty.
fn public_registries(fixture: &Fixture) -> PathBuf {
    fixture.world.change(|site| {
        let copies = site.files.clone().into_iter();
        site.files
            .extend(copies.map(|(path, body)| (path.replace("/p/studio/", "/p/hashicorp/"), body)));
    });
    fs::write(fixture.dir.join("main.tf"), "provider \"kiln\" {}\n").unwrap();
    let hosts = [
        ("registry.opentofu.org", "/p/"),
        ("registry.terraform.io", "/empty/"),
    ]
    .map(|(host, path)| {
        let url = fixture.world.server.url(path);
        format!("host \"{host}\" {{\n  services = {{ \"providers.v1\" = \"{url}\" }}\n}}\n")
    });
    fixture.config(&hosts.concat())
}

fn write_lock(fixture: &Fixture, host: &str, hash: &str) {
    let entry = format!(
        "provider \"{host}/hashicorp/kiln\" {{\n  version = \"1.0.0\"\n  hashes = [\"zh:{hash}\"]\n}}\n"
    );
    fs::write(fixture.dir.join(".terraform.lock.hcl"), entry).unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn the_opentofu_dialect_uses_opentofus_lock_file() {
    let fixture = Fixture::new().await;
    let config = public_registries(&fixture);
    let plan = |more: &[&str]| {
        stderr(&fixture.run(
            &[&["plan", "--dialect", "opentofu"], more].concat(),
            Some(&config),
        ))
    };
    write_lock(&fixture, "registry.opentofu.org", &sum(b"another build"));
    let errors = plan(&[]);
    assert!(
        errors.contains("Failed to install provider") && !fixture.lock().contains("h1:"),
        "{errors}"
    );

    write_lock(&fixture, "registry.opentofu.org", &sum(&package("1.0.0")));
    for (arguments, version) in [(&[][..], "1.0.0"), (&["--upgrade"], "1.1.0")] {
        let (errors, lock) = (plan(arguments), fixture.lock());
        assert!(
            lock.contains(&format!("\"{version}\"")) && lock.contains("h1:"),
            "{errors}{lock}"
        );
        assert!(!lock.contains("registry.terraform.io"), "{lock}");
    }
    assert!(
        fixture
            .world
            .server
            .asked()
            .iter()
            .all(|request| !request.path.starts_with("/empty/"))
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn the_public_registry_setting_retains_terraforms_locked_version() {
    let fixture = Fixture::new().await;
    let config = public_registries(&fixture);
    let run = |arguments: &[&str], registry: &str| {
        let mut command = fixture.command(arguments, Some(&config));
        stderr(&command.env("ASHLAR_PUBLIC_REGISTRY", registry).output().unwrap())
    };
    assert!(run(&["plan"], "tofu").contains("use terraform or opentofu"));
    for arguments in [&["plan"][..], &["providers", "lock"]] {
        let terraforms = sum(b"another build");
        write_lock(&fixture, "registry.terraform.io", &terraforms);
        let (errors, lock) = (run(arguments, "opentofu"), fixture.lock());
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
        fixture
            .world
            .server
            .asked()
            .iter()
            .all(|request| !request.path.starts_with("/empty/"))
    );
}

#[test]
fn a_saved_plan_is_applied_with_the_package_of_opentofus_lock_entry() {
    let dir = kiln::KilnProject::new("");
    let text = "terraform {\n  required_providers {\n    kiln = { source = \"studio/kiln\" }\n  }\n}\n\
                resource \"kiln_pot\" \"a\" { name = \"a\" }\n";
    fs::write(dir.path().join("main.tf"), text).unwrap();
    let (host, mirror) = (kiln::MIRROR.join("forge.test"), dir.path().join("mirror"));
    fs::create_dir(&mirror).unwrap();
    std::os::unix::fs::symlink(&host, mirror.join("registry.opentofu.org")).unwrap();
    dir.install(&format!("filesystem_mirror {{ path = {mirror:?} }}"));
    let version = fs::read_dir(host.join("studio/kiln"))
        .unwrap()
        .next()
        .unwrap()
        .unwrap()
        .file_name();
    let entry = format!("provider \"registry.opentofu.org/studio/kiln\" {{\n  version = {version:?}\n}}\n");
    fs::write(dir.path().join(".terraform.lock.hcl"), entry).unwrap();
    dir.run("plan --dialect opentofu --out saved", true);
    dir.run("apply saved", true);
    assert_eq!(dir.pots(), ["pot-a-1"]);
    dir.assert_prints("state pull", "registry.terraform.io/studio/kiln");
}
