use std::{
    fs,
    time::{Duration, Instant},
};

use super::*;
use crate::{FetchErrorKind, digest_of_files};

struct BuiltTree {
    root: tempfile::TempDir,
    outcome: Result<Vec<String>, FetchError>,
    digest: String,
}

fn build_with_limits(
    limits: &Limits,
    build: impl FnOnce(&mut TreeBuilder) -> Result<(), FetchError>,
) -> BuiltTree {
    let root = tempfile::tempdir().unwrap();
    let dir = root.path().join("tree");
    fs::create_dir(&dir).unwrap();
    let mut tree = TreeBuilder::new(&dir, limits, Instant::now() + Duration::from_secs(60));
    let built = build(&mut tree).and_then(|()| Ok(tree.finish()?.digest));
    // Nothing may be written outside the tree, even after an error.
    assert_eq!(fs::read_dir(root.path()).unwrap().count(), 1);
    let on_disk = digest_of_files(&dir).unwrap();
    if let Ok(built) = &built {
        assert_eq!(*built, on_disk, "the digest must match the files on disk");
    }
    let mut names = Vec::new();
    list(&dir, "", &mut names);
    BuiltTree {
        root,
        outcome: built.and_then(|_| crate::check_unpacked(&dir)).map(|()| names),
        digest: on_disk,
    }
}

fn build_tree(build: impl FnOnce(&mut TreeBuilder) -> Result<(), FetchError>) -> BuiltTree {
    build_with_limits(&Limits::default(), build)
}

fn list(dir: &Path, prefix: &str, names: &mut Vec<String>) {
    let mut entries: Vec<_> = fs::read_dir(dir).unwrap().map(|entry| entry.unwrap()).collect();
    entries.sort_by_key(fs::DirEntry::file_name);
    for entry in entries {
        let name = format!("{prefix}{}", entry.file_name().to_str().unwrap());
        if entry.file_type().unwrap().is_dir() {
            list(&entry.path(), &format!("{name}/"), names);
        } else {
            names.push(name);
        }
    }
}

fn assert_files(want: &[&str], build: impl FnOnce(&mut TreeBuilder) -> Result<(), FetchError>) {
    assert_eq!(build_tree(build).outcome.unwrap(), want);
}

fn assert_rejected(part: &str, build: impl FnOnce(&mut TreeBuilder) -> Result<(), FetchError>) {
    let error = build_tree(build).outcome.unwrap_err();
    assert!(
        error.kind == FetchErrorKind::Refused && error.text.contains(part),
        "{error:?}"
    );
}

#[test]
fn paths_cannot_leave_the_tree() {
    assert_files(&["a/b/c"], |tree| {
        tree.add_file("./a//b/./c", false, &mut &b"x"[..])
    });
    for (name, part) in [
        ("../x", "outside the package"),
        ("a/../../x", "outside the package"),
        ("a/..", "outside the package"),
        ("/etc/x", "absolute"),
        ("a\nb", "control character"),
        ("a\0b", "control character"),
        ("", "empty name"),
    ] {
        assert_rejected(part, |tree| tree.add_file(name, false, &mut &b"x"[..]));
    }
    assert_rejected("255 bytes", |tree| {
        tree.add_file(&"n".repeat(256), false, &mut &b"x"[..])
    });
    assert_rejected("4096 bytes", |tree| {
        tree.add_file(&"n/".repeat(3000), false, &mut &b"x"[..])
    });
    assert_rejected("outside the package", |tree| tree.add_dir("../x"));
    assert_rejected("outside the package", |tree| tree.add_link("../x", "y"));
}

#[test]
fn duplicate_paths_are_rejected() {
    let file = |tree: &mut TreeBuilder, name: &str| tree.add_file(name, false, &mut &b"x"[..]);
    assert_rejected("twice", |tree| file(tree, "a").and_then(|()| file(tree, "a")));
    assert_rejected("both as a directory", |tree| {
        file(tree, "a").and_then(|()| file(tree, "a/b"))
    });
    assert_rejected("twice", |tree| file(tree, "a/b").and_then(|()| file(tree, "a")));
    assert_rejected("both as a directory", |tree| {
        tree.add_link("a", "b").and_then(|()| file(tree, "a/x"))
    });
    if cfg!(target_os = "linux") {
        assert_files(&["A/x", "a/X", "a/x"], |tree| {
            ["a/x", "a/X", "A/x"]
                .into_iter()
                .try_for_each(|name| file(tree, name))
        });
    }
    assert_files(&["a/x", "a/y"], |tree| {
        file(tree, "a/x").and_then(|()| file(tree, "a/y"))
    });
}

#[test]
fn internal_links_become_copies_of_their_targets() {
    let file = |tree: &mut TreeBuilder, name: &str| tree.add_file(name, false, &mut &b"x"[..]);
    assert_files(&["a", "b", "c", "d/e"], |tree| {
        tree.add_link("b", "a")?;
        tree.add_link("c", "b")?;
        tree.add_link("d/e", ".././c")?;
        file(tree, "a")
    });
    // A linked directory is copied with the links inside it.
    assert_files(&["a/x", "a/y", "b/x", "b/y"], |tree| {
        tree.add_link("b", "a")?;
        tree.add_link("a/y", "x")?;
        file(tree, "a/x")
    });
    // Dangling and circular links are dropped.
    assert_files(&["a"], |tree| {
        tree.add_link("b", "none")?;
        tree.add_link("c", "d")?;
        tree.add_link("d", "c")?;
        file(tree, "a")
    });
    for target in ["/etc/passwd", "../x", "a/../../x"] {
        assert_rejected("outside the package", |tree| tree.add_link("b", target));
    }
    assert_rejected("cycle", |tree| {
        file(tree, "a/x").and_then(|()| tree.add_link("a/self", ".."))
    });
    assert_rejected("cycle", |tree| {
        file(tree, "a/x").and_then(|()| tree.add_link("a/self", "."))
    });
    // Copies count against the limits.
    let limits = Limits {
        files: 50,
        ..Limits::default()
    };
    let bomb = build_with_limits(&limits, |tree| {
        file(tree, "f0/x")?;
        for n in 0..20 {
            tree.add_link(&format!("f{}/a", n + 1), &format!("../f{n}"))?;
            tree.add_link(&format!("f{}/b", n + 1), &format!("../f{n}"))?;
        }
        Ok(())
    });
    assert!(bomb.outcome.unwrap_err().text.contains("limit of 50 files"));
}

#[test]
fn limits_apply_to_the_written_data() {
    let limits = Limits {
        unpacked_bytes: 100,
        file_bytes: 60,
        files: 3,
        path_depth: 3,
        ..Limits::default()
    };
    let check = |part: &str, build: &dyn Fn(&mut TreeBuilder) -> Result<(), FetchError>| {
        let outcome = build_with_limits(&limits, build).outcome;
        match part {
            "" => drop(outcome.unwrap()),
            part => assert!(outcome.as_ref().unwrap_err().text.contains(part), "{outcome:?}"),
        }
    };
    check("", &|tree| tree.add_file("a/b/c", false, &mut &[0; 60][..]));
    check("for one file", &|tree| {
        tree.add_file("a", false, &mut &[0; 61][..])
    });
    check("for one file", &|tree| {
        tree.add_file("a", false, &mut io::repeat(0))
    });
    check("unpacked package exceeds", &|tree| {
        tree.add_file("a", false, &mut &[0; 60][..])?;
        tree.add_file("b", false, &mut &[0; 60][..])
    });
    check("limit of 3 files", &|tree| {
        (0..4).try_for_each(|n| tree.add_dir(&n.to_string()))
    });
    check("limit of 3", &|tree| {
        tree.add_file("a/b/c/d", false, &mut &b""[..])
    });
    let slow = build_with_limits(&limits, |tree| {
        tree.deadline = Instant::now();
        tree.add_file("a", false, &mut &b"x"[..])
    });
    assert!(slow.outcome.unwrap_err().text.contains("longer than"));
}

#[test]
fn the_digest_covers_paths_contents_and_executable_bits() {
    let digest_with = |name: &str, text: &str, executable: bool| {
        build_tree(|tree| tree.add_file(name, executable, &mut text.as_bytes())).digest
    };
    let all = [
        digest_with("a", "x", false),
        digest_with("b", "x", false),
        digest_with("a", "y", false),
        digest_with("a", "x", true),
        build_tree(|_| Ok(())).digest,
    ];
    let different: std::collections::BTreeSet<&String> = all.iter().collect();
    assert_eq!(different.len(), all.len());
    assert_eq!(digest_with("a", "x", false), all[0]);
    // Empty directories do not affect the digest.
    let with_empty_dir = build_tree(|tree| {
        tree.add_dir("empty")
            .and_then(|()| tree.add_file("a", false, &mut &b"x"[..]))
    });
    assert_eq!(with_empty_dir.digest, all[0]);
}

#[test]
fn implied_directories_and_path_lengths_count_against_limits() {
    let limits = Limits {
        files: 10,
        ..Limits::default()
    };
    let fails = |build: &dyn Fn(&mut TreeBuilder) -> Result<(), FetchError>| {
        let built = build_with_limits(&limits, build);
        built.outcome.unwrap_err().text
    };
    let message = fails(&|tree| tree.add_file("a/b/c/d/e/f/g/h/i/j/k", false, &mut &b"x"[..]));
    assert!(message.contains("limit of 10 files"), "{message}");
    let built = build_with_limits(&limits, |tree| {
        tree.add_file("a/b/c/d/e/f/g/h/i/j", false, &mut &b"x"[..])
    });
    assert_eq!(built.outcome.unwrap(), ["a/b/c/d/e/f/g/h/i/j"]);
    let long = vec!["n".repeat(250); 16].join("/");
    let message = fails(&|tree| (0..5).try_for_each(|n| tree.add_link(&n.to_string(), &long)));
    assert!(message.contains("combined length"), "{message}");
    let message = fails(&|tree| tree.add_link("l", &"n/".repeat(3000)));
    assert!(message.contains("longer than 4096 bytes"), "{message}");
}

#[test]
fn an_omitted_entry_fails_only_the_directories_that_contain_it() {
    let built = build_tree(|tree| {
        tree.add_file("good/main.tf", false, &mut &b"x"[..])?;
        tree.add_file("icons/Icon\r", false, &mut &b"x"[..])?;
        tree.add_link("shared/main.tf", "/opt/main.tf")?;
        tree.add_link("chained/main.tf", "../shared/main.tf")?;
        tree.add_link("copied", "shared")?;
        tree.add_link("loop/up", "..")
    });
    let check = |directory: &str| crate::check_unpacked(&built.root.path().join("tree").join(directory));
    assert_eq!(check("good"), Ok(()));
    for (directory, part) in [
        ("icons", "control character"),
        ("shared", "\"shared/main.tf\" points outside"),
        ("chained", "\"chained/main.tf\" points outside"),
        ("copied", "\"shared/main.tf\" points outside"),
        ("loop", "cycle"),
    ] {
        let error = check(directory).unwrap_err();
        assert!(error.text.contains(part), "{directory}: {error}");
    }
    assert_eq!(
        crate::omitted_entries(&built.root.path().join("tree")).unwrap(),
        [
            "chained/main.tf",
            "copied",
            "icons/Icon\r",
            "loop/up",
            "shared/main.tf"
        ]
    );
}
