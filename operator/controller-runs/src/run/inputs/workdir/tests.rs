//! Working directories on a real file system.

use std::{
    collections::BTreeSet,
    os::unix::fs::{PermissionsExt, symlink},
};

use super::*;

fn source() -> Snapshot {
    let files = [("main.tf", "1"), ("m/a.tf", "2"), ("bin/run", "3")];
    let mut bundle = Bundle::of_texts(files.map(|(name, text)| (name.into(), text.into())).into());
    bundle.executables.insert("bin/run".to_owned());
    Snapshot::of(&bundle)
}

fn setup() -> (tempfile::TempDir, impl Fn(&str, &Snapshot) -> Arc<Workdir>) {
    let base = tempfile::tempdir().unwrap();
    let all = Workdirs::new(base.path().to_owned(), None);
    (base, move |uid: &str, files: &Snapshot| {
        all.prepare(Path::new("team/app"), uid, files).unwrap()
    })
}

fn chmod(path: PathBuf, mode: u32) -> io::Result<()> {
    fs::set_permissions(path, fs::Permissions::from_mode(mode))
}

#[test]
fn an_unchanged_directory_is_reused_by_the_same_workspace_only() {
    let (base, prepare) = setup();
    let first = prepare("u", &source());
    assert!(Arc::ptr_eq(&first, &prepare("u", &source())));
    let recreated = prepare("v", &source());
    assert!(!Arc::ptr_eq(&first, &recreated));
    assert_eq!(first.path(), recreated.path());
    drop(first);
    let mode = |name| {
        recreated
            .path()
            .join(name)
            .metadata()
            .unwrap()
            .permissions()
            .mode()
            & 0o777
    };
    assert_eq!((mode("main.tf"), mode("bin/run")), (0o644, 0o755));
    drop(recreated);
    assert_eq!(fs::read_dir(base.path()).unwrap().count(), 0);
}

#[test]
fn every_kind_of_change_is_captured_discarded_and_restored() {
    let edits: [fn(&Path) -> io::Result<()>; 11] = [
        |top| fs::write(top.join("fn.zip"), [0, 255]),
        |top| fs::write(top.join("fn.zip"), [0, 254]),
        |top| fs::write(top.join("empty"), ""),
        |top| fs::write(top.join("main.tf"), "12"),
        |top| chmod(top.join("main.tf"), 0o700),
        |top| chmod(top.join("main.tf"), 0o600),
        |top| fs::create_dir_all(top.join("build/out")),
        |top| fs::remove_dir_all(top.join("m")),
        |top| symlink("main.tf", top.join("link")),
        |top| fs::remove_dir_all(top.join("m")).and_then(|()| symlink("..", top.join("m"))),
        |top| fs::remove_file(top.join("m/a.tf")).and_then(|()| fs::create_dir_all(top.join("m/a.tf/x"))),
    ];
    let (_base, prepare) = setup();
    let mut fingerprints = BTreeSet::from([Changes::default().fingerprint()]);
    for edit in edits {
        let planned = prepare("u", &source());
        edit(planned.path()).unwrap();
        let changes = planned.changes(&source(), 100).unwrap();
        assert!(fingerprints.insert(changes.fingerprint()), "{changes:?}");
        assert_eq!(
            prepare("u", &source()).changes(&source(), 100).unwrap(),
            Changes::default()
        );
        let stored = rmp_serde::from_slice(&rmp_serde::to_vec(&changes).unwrap()).unwrap();
        let applied = prepare("u", &source().with(stored));
        assert_eq!(applied.changes(&source(), 100).unwrap(), changes);
    }
}

#[test]
fn the_limit_applies_to_the_total_of_changed_files() {
    let (_base, prepare) = setup();
    let workdir = prepare("u", &source());
    fs::write(workdir.path().join("a"), [0; 60]).unwrap();
    fs::write(workdir.path().join("m/b"), [0; 40]).unwrap();
    assert_eq!(workdir.changes(&source(), 100).unwrap().0.len(), 2);
    let error = workdir.changes(&source(), 99).unwrap_err().to_string();
    assert!(
        error.contains("m/b") && error.contains("work.planFilesMiB"),
        "{error}"
    );
}

#[test]
fn nothing_is_written_through_a_link() {
    let (base, outside) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let mut files = source();
    files.0.insert(
        "m".to_owned(),
        snapshot::Entry::Link(outside.path().display().to_string()),
    );
    assert!(disk::write(&base.path().join("top"), &files, None).is_err());
    assert_eq!(fs::read_dir(outside.path()).unwrap().count(), 0);
}

#[test]
fn a_changed_directory_mode_does_not_reach_the_next_run() {
    let (_base, prepare) = setup();
    let first = prepare("u", &source());
    chmod(first.path().join("m"), 0o555).unwrap();
    assert!(
        !prepare("u", &source())
            .path()
            .join("m")
            .metadata()
            .unwrap()
            .permissions()
            .readonly()
    );
}
