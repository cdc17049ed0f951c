use ashlar_addr::Module;
use ashlar_runner::ModuleLocations;
use ashlar_value::Dialect;

use super::*;

#[test]
fn files_are_collected_from_their_own_package() {
    let (source, fetched) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let write = |directory: &Path, name: &str, text: &str| {
        let path = directory.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    };
    for (name, text) in [
        ("a/main.tf", "x"),
        ("a/b/t", "y"),
        ("c/main.tf", "z"),
        ("README", "r"),
    ] {
        write(source.path(), name, text);
    }
    // The source has its own files at the mount point of the module.
    write(source.path(), "a/.terraform/modules/m/m.tf", "planted");
    write(source.path(), "a/.terraform/modules/m/more.tf", "planted");
    write(fetched.path(), "m.tf", "");
    write(fetched.path(), "sub/n.tf", "");
    let mount = |directory: &str, content: &Path| Mount {
        path: directory.to_owned(),
        content: content.to_owned(),
        ..Mount::default()
    };
    let mounts = [
        mount(".", source.path()),
        mount("a/.terraform/modules/m", fetched.path()),
    ];
    let take = |directories: &[&str]| {
        let mut view = SourceView::default();
        directories.iter().for_each(|directory| view.add_path(directory));
        collect(&mounts, &view, &BTreeSet::new()).map(|bundle| bundle.files)
    };
    let names = |directories: &[&str]| take(directories).unwrap().into_keys().collect::<Vec<_>>();
    assert_eq!(names(&["a/b"]), ["a/b/t"]);
    assert_eq!(
        names(&["a", "a/b"]),
        [
            "a/.terraform/modules/m/m.tf",
            "a/.terraform/modules/m/sub/n.tf",
            "a/b/t",
            "a/main.tf"
        ]
    );
    assert_eq!(
        names(&["a/b", "a/.terraform/modules/m/sub"]),
        ["a/.terraform/modules/m/sub/n.tf", "a/b/t"]
    );
    assert_eq!(
        take(&["a"]).unwrap()["a/.terraform/modules/m/m.tf"],
        Arc::from(*b"")
    );
    assert_eq!(names(&["."]).len(), 6);
    let bundle = Bundle {
        root: "a".to_owned(),
        files: take(&["a"]).unwrap(),
        executables: BTreeSet::new(),
        directories: BTreeSet::new(),
        modules: Some(ModuleLocations {
            folders: [(Module::root().child("m"), ".terraform/modules/m/sub".into())].into(),
            ..ModuleLocations::default()
        }),
        ..Bundle::default()
    };
    let dialect = Dialect::Terraform;
    let root = ("main.tf".into(), "x".into());
    assert_eq!(bundle.root_files(dialect), std::slice::from_ref(&root));
    let called = (".terraform/modules/m/sub/n.tf".into(), "".into());
    assert_eq!(bundle.config_files(dialect), [root, called]);
    assert_eq!(
        names(&["d", "README/x", "\u{1}/main.tf"]),
        ["a/main.tf", "c/main.tf"]
    );
    fs::File::create(source.path().join("c/large"))
        .unwrap()
        .set_len(MAX_BUNDLE_BYTES)
        .unwrap();
    assert!(matches!(take(&["c"]), Err(FetchError::TooLarge(_))));
}
