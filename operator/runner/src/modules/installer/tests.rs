use std::{
    fs,
    sync::atomic::{AtomicUsize, Ordering},
};

use ashlar_addr::Constraints;
use ashlar_config::{Library, source::ModuleSource};
use ashlar_diag::{FileId, Span};
use ashlar_sources::{Limits, Reach};

use super::*;
use crate::modules::DirectoryResolver;

struct Fixture {
    root: tempfile::TempDir,
}

impl Fixture {
    fn new() -> Self {
        let root = tempfile::tempdir().unwrap();
        fs::create_dir_all(root.path().join("work")).unwrap();
        let fixture = Self { root };
        fixture.write("package/main.tf", "module \"inner\" {\n  source = \"./sub\"\n}\n");
        fixture.write("package/sub/main.tf", "# sub");
        fixture.write("package/sub/data.txt", "data");
        fixture
    }

    fn write(&self, name: &str, text: &str) {
        let path = self.root.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.root.path().join(name)).unwrap()
    }

    fn packages(&self, stored: Pins) -> (ModuleInstaller, Arc<AtomicUsize>) {
        let cache = self.root.path().join("cache");
        let downloads = Arc::new(AtomicUsize::new(0));
        let count = downloads.clone();
        let connect = move || {
            let fetcher = Fetcher::new(cache.clone(), Limits::default(), Reach::everything())?;
            Ok((fetcher, Keyring::default()))
        };
        let packages = ModuleInstaller::new(connect, stored, move |_, _, _| {
            count.fetch_add(1, Ordering::Relaxed);
        });
        (packages, downloads)
    }

    fn resolver(&self, packages: &ModuleInstaller) -> DirectoryResolver {
        DirectoryResolver {
            root: self.root.path().join("work"),
            dialect: Dialect::Terraform,
            confines: None,
            packages: Some(packages.clone()),
        }
    }

    /// The source address of the test package, followed by `directory`.
    fn source(&self, directory: &str) -> String {
        format!("{}/package{directory}", self.root.path().display())
    }
}

fn find(
    resolver: &mut DirectoryResolver,
    path: &str,
    source: &str,
    from: &str,
) -> Result<(String, Vec<String>), String> {
    let names = path.split('.').map(Into::into).collect::<Vec<_>>();
    let source = ModuleSource::parse(source, false).unwrap();
    let request = ModuleRequest {
        path: &Module(names.into()),
        source: &source,
        version: &Constraints::default(),
        from,
        span: Span {
            file: FileId(0),
            start: 0,
            end: 0,
        },
    };
    let module = resolver.find(&request);
    let module = module.map_err(|diags| {
        diags
            .iter()
            .map(|diag| diag.summary.to_string())
            .collect::<String>()
    })?;
    let files = module.files.iter().map(|(name, _)| name.to_string()).collect();
    Ok((module.folder.to_string(), files))
}

#[tokio::test(flavor = "multi_thread")]
async fn packages_are_installed_at_terraforms_paths() {
    let fixture = Fixture::new();
    let (packages, _) = fixture.packages(Pins::new());
    let mut resolver = fixture.resolver(&packages);
    let module = find(&mut resolver, "m", &fixture.source(""), ".").unwrap();
    let installed = ".terraform/modules/m";
    assert_eq!(
        module,
        (installed.to_owned(), vec![format!("{installed}/main.tf")])
    );
    // A local source resolves inside its caller's package.
    let module = find(&mut resolver, "m.inner", "./sub", installed).unwrap();
    assert_eq!(
        module,
        (
            format!("{installed}/sub"),
            vec![format!("{installed}/sub/main.tf")]
        )
    );
    assert_eq!(fixture.read("work/.terraform/modules/m/sub/data.txt"), "data");
    let module = find(&mut resolver, "m.inner.up", "../", &format!("{installed}/sub")).unwrap();
    assert_eq!(module.0, installed);
    for out in ["../other", "../../.."] {
        let summary = find(&mut resolver, "m.out", out, installed).unwrap_err();
        assert_eq!(summary, "Local module path escapes module package");
    }
    let module = find(&mut resolver, "n.deep", &fixture.source("//sub"), "n").unwrap();
    assert_eq!(module.0, ".terraform/modules/n.deep/sub");
    let summary = find(&mut resolver, "o", &fixture.source("//none"), ".").unwrap_err();
    assert_eq!(summary, "Unreadable module subdirectory");
    // The root module's local calls are not affected.
    fixture.write("work/local/main.tf", "");
    assert_eq!(find(&mut resolver, "l", "./local", ".").unwrap().0, "local");
    assert_eq!(packages.pins().into_keys().collect::<Vec<_>>(), ["m", "n.deep"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn reinstalling_restores_package_files_and_preserves_generated_ones() {
    let fixture = Fixture::new();
    let (packages, _) = fixture.packages(Pins::new());
    find(&mut fixture.resolver(&packages), "m", &fixture.source(""), ".").unwrap();
    let installed = "work/.terraform/modules/m";
    fixture.write(&format!("{installed}/made.zip"), "made");
    fixture.write(&format!("{installed}/main.tf"), "changed");
    fs::remove_file(fixture.root.path().join(format!("{installed}/sub/data.txt"))).unwrap();
    fixture.write(
        "work/.terraform/modules/modules.json",
        r#"{"Modules":[{"Key":"","Dir":"."},{"Key":"m","Dir":"x"},{"Key":"m.inner","Dir":"y"},{"Key":"mm","Dir":"z"}]}"#,
    );
    let record = fixture.read("work/.terraform/modules/modules.json");
    find(&mut fixture.resolver(&packages), "m", &fixture.source(""), ".").unwrap();
    assert!(
        fixture
            .read(&format!("{installed}/main.tf"))
            .starts_with("module")
    );
    assert_eq!(fixture.read(&format!("{installed}/made.zip")), "made");
    assert_eq!(fixture.read(&format!("{installed}/sub/data.txt")), "data");
    // Terraform's manifest must no longer list the replaced modules.
    let without = fixture.read("work/.terraform/modules/modules.json");
    assert_eq!(
        without,
        r#"{"Modules":[{"Dir":".","Key":""},{"Dir":"z","Key":"mm"}]}"#
    );
    fixture.write("work/.terraform/modules/modules.json", &record);
    find(&mut fixture.resolver(&packages), "m", &fixture.source(""), ".").unwrap();
    assert_eq!(
        fixture.read("work/.terraform/modules/modules.json"),
        record,
        "an unchanged package must not modify the manifest"
    );
    // A link at the installation path is not followed.
    let outside = fixture.root.path().join("outside");
    fs::create_dir(&outside).unwrap();
    fs::remove_dir_all(fixture.root.path().join(installed)).unwrap();
    std::os::unix::fs::symlink(&outside, fixture.root.path().join(installed)).unwrap();
    find(&mut fixture.resolver(&packages), "m", &fixture.source(""), ".").unwrap();
    assert_eq!(fs::read_dir(outside).unwrap().count(), 0);
    assert!(
        fixture
            .read(&format!("{installed}/main.tf"))
            .starts_with("module")
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_different_package_replaces_the_whole_directory() {
    let fixture = Fixture::new();
    let installed = "work/.terraform/modules/m";
    // Terraform installed an older version.
    fixture.write(&format!("{installed}/stale.txt"), "stale");
    fixture.write(&format!("{installed}/main.tf"), "old");
    let install = || {
        let (packages, _) = fixture.packages(Pins::new());
        find(&mut fixture.resolver(&packages), "m", &fixture.source(""), ".").unwrap();
        let mut names: Vec<_> = fs::read_dir(fixture.root.path().join(installed))
            .unwrap()
            .map(|entry| entry.unwrap().file_name().into_string().unwrap())
            .collect();
        names.sort();
        names
    };
    assert_eq!(install(), ["main.tf", "sub"]);
    // Generated files survive until the package changes.
    fixture.write(&format!("{installed}/made.zip"), "made");
    assert_eq!(install(), ["made.zip", "main.tf", "sub"]);
    fs::remove_dir_all(fixture.root.path().join("package/sub")).unwrap();
    fixture.write("package/main.tf", "# next");
    assert_eq!(install(), ["main.tf"]);
    // Terraform installed the same package, with additional files.
    fs::remove_dir_all(fixture.root.path().join("work/.terraform/modules/.ashlar")).unwrap();
    fixture.write(&format!("{installed}/.git/HEAD"), "x");
    assert_eq!(install(), [".git", "main.tf"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn local_modules_do_not_create_a_download_client() {
    let fixture = Fixture::new();
    let (packages, downloads) = fixture.packages(Pins::new());
    fixture.write("work/local/main.tf", "");
    find(&mut fixture.resolver(&packages), "l", "./local", ".").unwrap();
    assert!(!fixture.root.path().join("cache").exists());
    assert_eq!(downloads.load(Ordering::Relaxed), 0);
}
