//! Adding or renaming another branch of the tree, with its own roots, never changes a root's files. The trees are random, and
//! `ASHLAR_TEST_SEED` selects other ones.

use std::collections::{BTreeMap, BTreeSet};

use rand::{RngExt, SeedableRng, rngs::StdRng, seq::IndexedRandom};

use super::search;
use crate::create::{
    checkout::{ancestors, parent},
    evidence::Basis,
    infer::{Directory, Inference, Subject, Tree, infer},
    recursive::report::Row,
    tests::Repository,
};

/// Roots, accounts and environments share their names, as they do in real repositories.
const NAMES: [&str; 8] = [
    "shop", "network", "app", "app-db", "prod", "dev", "shared", "config",
];
const DIRECTORIES: [&str; 7] = [
    "",
    "envs",
    "config",
    "settings",
    "backends",
    "envs/NAME",
    "vars/NAME/NAME",
];
const FILES: [&str; 8] = [
    "NAME.tfvars",
    "NAME-NAME.tfvars",
    "account.tfvars",
    "common.tfvars",
    "terraform.tfvars",
    "NAME.tfbackend",
    "backend.tfvars",
    "backend.hcl",
];
const MODULE: &str = "terraform {\n backend \"s3\" { key = \"a\" }\n}\nvariable \"size\" {}\nvariable \"zone\" { default = 1 }";

const WITHOUT_BACKEND: &str = "provider \"aws\" {}\nvariable \"size\" {}\nresource \"aws_vpc\" \"a\" {}";

/// Each file, and the names that it sets. A `main.tf` is a root.
type Files = BTreeMap<String, Vec<&'static str>>;

struct Case {
    root: String,
    /// The tree without the other branch, with it, and with it under another name.
    trees: [Files; 3],
}

fn fill(random: &mut StdRng, pattern: &str) -> String {
    let mut text = pattern.to_owned();
    while text.contains("NAME") {
        text = text.replacen("NAME", NAMES.choose(random).unwrap(), 1);
    }
    text
}

fn join(parts: &[&str]) -> String {
    Vec::from_iter(parts.iter().copied().filter(|part| !part.is_empty())).join("/")
}

/// A root with one to three levels, and files at each of them.
fn branch(random: &mut StdRng) -> (String, Files) {
    let pattern = ["NAME", "NAME/NAME", "NAME/NAME/NAME"].choose(random).unwrap();
    let root = fill(random, pattern);
    let mut files = Files::from([(format!("{root}/main.tf"), Vec::new())]);
    for _ in 0..random.random_range(2..9) {
        let ancestor = Vec::from_iter(ancestors(&root)).choose(random).copied().unwrap();
        let pattern = join(&[
            ancestor,
            DIRECTORIES.choose(random).unwrap(),
            FILES.choose(random).unwrap(),
        ]);
        let names: &[&[_]] = if pattern.contains("backend.") || pattern.ends_with("backend") {
            &[&["bucket"], &["bucket", "region"]]
        } else {
            &[&["size"], &["size"], &["size", "zone"], &["zone"], &["other"]]
        };
        files.insert(fill(random, &pattern), names.choose(random).unwrap().to_vec());
    }
    (root, files)
}

fn case(seed: u64) -> Case {
    let random = &mut StdRng::seed_from_u64(seed);
    let (root, files) = branch(random);
    let (_, other) = branch(random);

    let ancestor = Vec::from_iter(ancestors(&root)).choose(random).copied().unwrap();
    let is_free = |name: &&&str| {
        !files
            .keys()
            .any(|file| file.starts_with(&format!("{}/", join(&[ancestor, name]))))
    };
    let free: Vec<_> = NAMES.iter().chain(&["one", "two"]).filter(is_free).collect();
    let names: Vec<_> = free.sample(random, 2).collect();

    let with_branch = |name: &str| {
        let added = other
            .iter()
            .map(|(file, names)| (join(&[ancestor, name, file]), names.clone()));
        files.clone().into_iter().chain(added).collect()
    };
    Case {
        trees: [files.clone(), with_branch(names[0]), with_branch(names[1])],
        root,
    }
}

fn seeds(count: usize) -> impl Iterator<Item = u64> {
    let first: u64 = std::env::var("ASHLAR_TEST_SEED").map_or(0, |seed| seed.parse().unwrap());
    (first..).take(count)
}

fn inference(root: &str, files: &Files) -> Inference {
    let mut tree = Tree::default();
    for (file, names) in files {
        if file.ends_with("main.tf") {
            tree.add_directory(parent(file), Directory::Root);
        } else {
            tree.files
                .insert(file.clone(), names.iter().map(ToString::to_string).collect());
        }
    }
    let subject = Subject {
        path: root,
        variables: &BTreeSet::from(["size", "zone"].map(str::to_owned)),
        unset: &["size".to_owned()],
        backend: Some("s3"),
        has_partial_backend: true,
        reads_workspace: false,
    };
    infer(&tree, &subject)
}

#[test]
fn another_branch_does_not_change_the_inference() {
    let mut with_outside_files = 0;
    for seed in seeds(500) {
        let Case { root, trees } = case(seed);
        let [alone, added, renamed] = trees.each_ref().map(|files| inference(&root, files));
        assert!(
            alone == added && alone == renamed,
            "seed {seed}, root {root}: {trees:#?}"
        );

        let mut selected = alone.environments.iter().flat_map(|pairing| &pairing.files);
        with_outside_files += usize::from(selected.any(|file| file.file.starts_with("../")));
    }
    assert!(
        with_outside_files > 100,
        "only {with_outside_files} roots use a file outside their directory"
    );
}

#[test]
fn another_branch_changes_no_manifest_and_removes_no_question() {
    for seed in seeds(12) {
        let Case { root, trees } = case(seed);
        let [alone, added, renamed] = trees.each_ref().map(|files| {
            let texts = files.iter().map(|(file, names)| {
                let values = names
                    .iter()
                    .map(|name| format!("{name} = \"{file}\"\n"))
                    .collect();
                (
                    file.as_str(),
                    match file.strip_suffix("/main.tf") {
                        Some(directory) if directory != root && seed % 2 == 0 => WITHOUT_BACKEND.to_owned(),
                        Some(_) => MODULE.to_owned(),
                        None => values,
                    },
                )
            });
            let texts: Vec<_> = texts.collect();
            let repository =
                Repository::with_files(&Vec::from_iter(texts.iter().map(|(file, text)| (*file, &**text))));

            let rows = search(&repository, ".")
                .rows
                .into_iter()
                .filter(|row| row.directory == root);
            let is_open = |row: &Row| {
                row.decisions
                    .iter()
                    .any(|decision| decision.evidence.basis == Basis::Open)
            };
            BTreeMap::from_iter(rows.map(|row| (row.workspace["spec"].to_string(), is_open(&row))))
        });
        for other in [added, renamed] {
            let is_as_open = alone
                .iter()
                .all(|(spec, is_open)| other.get(spec) >= Some(is_open));
            assert!(
                !alone.is_empty() && alone.len() == other.len() && is_as_open,
                "seed {seed}, root {root}: {trees:#?}"
            );
        }
    }
}
