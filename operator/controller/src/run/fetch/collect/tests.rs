use std::collections::BTreeMap;

use ashlar_addr::Module;
use ashlar_config::{FoundModule, Library, ModuleRequest, load, source::ModuleSource};
use ashlar_diag::{Diag, Diags};
use ashlar_runner::Laid;
use ashlar_value::Dialect;

use super::*;

/// Modules by directory, each with one file.
struct Known(&'static [(&'static str, &'static str)]);

impl Library for Known {
    fn find(&mut self, request: &ModuleRequest<'_>) -> Result<FoundModule, Diags> {
        let directory = match request.source {
            ModuleSource::Local(path) => clean(&format!("{}/{path}", request.from)),
            _ => ".terraform/modules/a".to_owned(),
        };
        let found = self.0.iter().find(|(known, _)| **known == directory);
        let (_, text) = found.ok_or_else(|| Diags::from(Diag::error("Lost", "It is not there.")))?;
        let name = format!("{directory}/main.tf");
        Ok(FoundModule {
            folder: directory.into(),
            files: vec![(name.into(), (*text).into())],
        })
    }
}

#[test]
fn a_parent_path_makes_the_whole_source_readable() {
    let check = |main: &str, modules: &'static [(&'static str, &'static str)], want: &[&str]| {
        let files = vec![("main.tf".into(), main.into())];
        let mut sources = Sources::new();
        let dialect = Dialect::Terraform;
        let (tree, diags) = load(
            files,
            dialect,
            &BTreeMap::new(),
            &mut Known(modules),
            &mut sources,
        );
        let directories = readable_directories(&tree, "deploy/prod", &sources, !diags.has_errors());
        assert_eq!(
            directories
                .iter()
                .map(|directory| &**directory)
                .collect::<Vec<_>>(),
            want,
            "{main}: {diags}"
        );
    };
    check("", &[], &["deploy/prod"]);
    check(
        "module \"a\" {\n  source = \"../../modules/a\"\n}\nlocals {\n  x = max([1, 2]...)\n}\n",
        &[
            ("../../modules/a", "module \"b\" {\n  source = \"../b\"\n}\n"),
            ("../../modules/b", ""),
        ],
        &["deploy/prod", "modules/a", "modules/b"],
    );
    check("output \"x\" {\n  value = file(\"../x\")\n}\n", &[], &["."]);
    check(
        "module \"a\" {\n  source = \"./a\"\n}\n",
        &[("a", "output \"x\" {\n  value = \"${path.module}/../x\"\n}\n")],
        &["."],
    );
    check("# Ports 1..10, and so on..\n", &[], &["deploy/prod"]);
    let remote = "module \"a\" {\n  source = \"example/a/aws\"\n}\n";
    check(
        remote,
        &[(
            ".terraform/modules/a",
            "locals {\n  x = \"${path.module}/../../templates/x\"\n}\n",
        )],
        &["deploy/prod", "deploy/prod/.terraform/modules/a"],
    );
    check(
        remote,
        &[(
            ".terraform/modules/a",
            "locals {\n  x = \"${path.root}/../x\"\n}\n",
        )],
        &["."],
    );
    check("output {", &[], &["."]);
    check("module \"a\" {\n  source = \"./lost\"\n}\n", &[], &["."]);
}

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
    };
    let mounts = [
        mount(".", source.path()),
        mount("a/.terraform/modules/m", fetched.path()),
    ];
    let take = |directories: &[&str]| {
        collect(
            &mounts,
            &directories
                .iter()
                .map(|directory| (*directory).to_owned())
                .collect(),
        )
        .map(|bundle| bundle.files)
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
        modules: Some(Laid {
            folders: [(Module::root().child("m"), ".terraform/modules/m/sub".into())].into(),
            ..Laid::default()
        }),
    };
    let dialect = Dialect::Terraform;
    let root = ("main.tf".into(), "x".into());
    assert_eq!(bundle.root_files(dialect), std::slice::from_ref(&root));
    let called = (".terraform/modules/m/sub/n.tf".into(), "".into());
    assert_eq!(bundle.config_files(dialect), [root, called]);
    assert!(matches!(take(&["d"]), Err(FetchError::Unreadable(directory, _)) if directory == "d"));
    fs::File::create(source.path().join("c/large"))
        .unwrap()
        .set_len(MAX_BUNDLE_BYTES)
        .unwrap();
    assert!(matches!(take(&["c"]), Err(FetchError::TooLarge)));
}
