//! `cargo xtask tidy`: structure rules that the compiler and clippy do not check.
//!
//! The rules cover crate layering, imports, unused dependencies, uncompiled Rust files, file sizes and
//! headers, Markdown links, machine-specific paths, the tests of each promise, and the reasons for ignoring a test.
//! Each is a pure function of the files. `tidy.allow` lists exceptions with their reasons.

mod controller;
mod cycles;
mod dependencies;
mod ignored;
mod imports;
pub(crate) mod links;
mod promises;
mod rust_tests;
mod uncompiled;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::{self, Write as _};
use std::process::Command;

use anyhow::{Context, Result, bail};
use ashlar_testkit::{layout, process};
use serde::Deserialize;

use ashlar_testkit::cargo::cargo;

use self::promises::Coverage;
use self::rust_tests::Sources;

/// Check crate layering, imports, unused dependencies and files, file sizes, Markdown links, and that CI tests each promise.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Instead of checking, list each guarantee, stored format and access rule with its tests.
    #[arg(long)]
    promises: bool,
}

/// Lowest first. A crate may depend only on its own layer and those before it.
const LAYERS: [&str; 8] = [
    "foundation",
    "language",
    "engine",
    "runtime",
    "workflow",
    "controller",
    "frontend",
    "tools",
];
/// The layers that must not perform I/O.
const PURE: [&str; 3] = ["foundation", "language", "engine"];
/// Crates that perform I/O or provide an async runtime. An entry also matches names such as `ENTRY-util`.
const IO_CRATES: [&str; 5] = ["tokio", "tonic", "kube", "k8s", "reqwest"];
const PRODUCT: &str = "operator/";
const MAX_LINES: usize = 700;
const ALLOW: &str = "tools/tasks/tidy.allow";
/// Output recorded from another program. It must stay verbatim, so most rules skip it.
const RECORDED: &str = "tests/oracle/";

pub(crate) fn run(args: &Args) -> Result<()> {
    if args.promises { list_promises() } else { check() }
}

fn list_promises() -> Result<()> {
    let members = members("Cargo.toml")?;
    let paths = paths()?;
    let list = coverage(&members, &files(&paths), &paths)?.to_string();

    match io::stdout().write_all(list.as_bytes()) {
        // A reader such as `head` may stop early.
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
        result => result.context("cannot print the promises"),
    }
}

fn coverage(members: &[Member], files: &BTreeMap<String, String>, paths: &[String]) -> Result<Coverage> {
    let test_roots = members.iter().flat_map(|member| member.test_roots.clone());
    let sources = Sources {
        files,
        test_roots: &test_roots.collect(),
    };

    Coverage::read(&sources, paths)
}

/// Fails if any rule is violated. The error lists one violation per line.
pub(crate) fn check() -> Result<()> {
    let members = members("Cargo.toml")?;
    let paths = paths()?;
    let mut files = files(&paths);
    let mut violations = layers(&members);
    violations.extend(links::check(&files, &paths));
    violations.extend(uncompiled::check(&files, &paths, crate_roots(&members, &paths)?)?);
    files.retain(|path, _| !path.starts_with(RECORDED));
    for member in members
        .iter()
        .filter(|member| member.directory.starts_with(PRODUCT))
    {
        let sources = format!("{}/src/", member.directory);
        violations.extend(cycles::check(&files, &sources)?);
        if sources.starts_with(controller::PREFIX) {
            violations.extend(controller::check(&files, &sources)?);
        }
    }
    violations.extend(missing_headers(&files));
    violations.extend(ignored::check(&files)?);
    violations.extend(coverage(&members, &files, &paths)?.violations());
    let allowed = parse_exceptions(&fs::read_to_string(layout::root().join(ALLOW))?)?;
    let own_lints = members.iter().filter(|member| !inherits_lints(&member.manifest));
    let violation = "its manifest lacks `[lints] workspace = true`";
    let own_lints = own_lints.map(|member| (member.directory.clone(), violation.to_owned()));
    violations.extend(apply_exceptions("lints", own_lints.collect(), &allowed));
    violations.extend(apply_exceptions("size", sizes(&files), &allowed));
    violations.extend(apply_exceptions("path", machine_paths(&files), &allowed));
    violations.extend(apply_exceptions("unused", unused(&members, &files), &allowed));
    if !violations.is_empty() {
        bail!("tidy checks failed:\n{}", violations.join("\n"));
    }
    Ok(())
}

/// A member crate.
struct Member {
    name: String,
    /// Relative to the repository root.
    directory: String,
    layer: Option<String>,
    /// Text of its Cargo.toml.
    manifest: String,
    dependencies: Vec<Dependency>,
    /// The root file of each target, relative to the repository root.
    roots: Vec<String>,
    /// The roots of the targets whose `#[test]` functions Cargo runs.
    test_roots: Vec<String>,
}

#[derive(Deserialize)]
struct Dependency {
    name: String,
    rename: Option<String>,
    /// `None` for a normal dependency, else `dev` or `build`.
    kind: Option<String>,
}

/// The members of the workspace that a manifest belongs to.
fn members(manifest: &str) -> Result<Vec<Member>> {
    #[derive(Deserialize)]
    struct Metadata {
        packages: Vec<Package>,
    }
    #[derive(Deserialize)]
    struct Package {
        name: String,
        manifest_path: String,
        metadata: Option<serde_json::Value>,
        dependencies: Vec<Dependency>,
        targets: Vec<Target>,
    }
    #[derive(Deserialize)]
    struct Target {
        name: String,
        src_path: String,
        test: bool,
    }
    let mut command = cargo("metadata --format-version 1 --no-deps --offline --manifest-path");
    let text = process::output(command.arg(layout::root().join(manifest)))?;
    let metadata: Metadata =
        serde_json::from_str(&text).context("cannot parse the output of cargo metadata")?;
    let root = format!("{}/", layout::root().display());
    let read = |package: Package| -> Result<Member> {
        let layer = package
            .metadata
            .as_ref()
            .and_then(|data| data.get("layer")?.as_str().map(str::to_string));
        let manifest = fs::read_to_string(&package.manifest_path)?;

        let root_file = |target: &Target| links::resolve("", target.src_path.strip_prefix(&root)?);
        let runs_tests = |target: &&Target| target.test && !has_own_harness(&manifest, &target.name);
        let roots = package.targets.iter().filter_map(root_file).collect();
        let test_roots = package
            .targets
            .iter()
            .filter(runs_tests)
            .filter_map(root_file)
            .collect();

        Ok(Member {
            name: package.name,
            directory: package
                .manifest_path
                .trim_start_matches(&root)
                .trim_end_matches("/Cargo.toml")
                .to_owned(),
            layer,
            manifest,
            dependencies: package.dependencies,
            roots,
            test_roots,
        })
    };
    metadata.packages.into_iter().map(read).collect()
}

/// Whether the target has `harness = false`, which `cargo metadata` does not report.
fn has_own_harness(manifest: &str, target: &str) -> bool {
    let name = format!("name = \"{target}\"");
    let has_line = |table: &str, expected: &str| table.lines().any(|line| line.trim() == expected);

    manifest
        .split("\n[")
        .any(|table| has_line(table, &name) && has_line(table, "harness = false"))
}

/// The root files of the targets of every manifest, including manifests outside the workspace.
fn crate_roots(workspace: &[Member], paths: &[String]) -> Result<Vec<String>> {
    let mut roots: Vec<_> = workspace.iter().flat_map(|member| member.roots.clone()).collect();
    for path in paths {
        if let Some(directory) = path.strip_suffix("/Cargo.toml")
            && workspace.iter().all(|member| member.directory != directory)
        {
            roots.extend(members(path)?.into_iter().flat_map(|member| member.roots));
        }
    }
    Ok(roots)
}

fn layers(members: &[Member]) -> Vec<String> {
    let rank = |layer: &str| LAYERS.iter().position(|known| *known == layer);
    let ranks: BTreeMap<&str, usize> = members
        .iter()
        .filter_map(|member| Some((member.name.as_str(), rank(member.layer.as_deref()?)?)))
        .collect();
    let mut violations = Vec::new();
    for member in members {
        let Some(own) = ranks.get(member.name.as_str()) else {
            violations.push(format!(
                "{}: package.metadata.layer must be one of {}",
                member.name,
                LAYERS.join(", ")
            ));
            continue;
        };
        for dependency in &member.dependencies {
            let name = &dependency.name;
            let outer = ranks.get(name.as_str()).is_some_and(|layer| layer > own);
            if outer && dependency.kind.is_none() {
                violations.push(format!(
                    "{} ({}) depends on {name}, which is in a higher layer",
                    member.name, LAYERS[*own]
                ));
            }
            let family = name.split('-').next().unwrap_or(name);
            if PURE.contains(&LAYERS[*own]) && IO_CRATES.contains(&family) {
                violations.push(format!(
                    "{} ({}) must not perform I/O, but depends on {name}",
                    member.name, LAYERS[*own]
                ));
            }
        }
    }
    violations
}

fn inherits_lints(manifest: &str) -> bool {
    let table = manifest
        .lines()
        .skip_while(|line| line.trim() != "[lints]")
        .skip(1);
    table
        .take_while(|line| !line.starts_with('['))
        .any(|line| line.trim() == "workspace = true")
}

/// Unused dependencies, keyed by `MANIFEST:NAME`.
fn unused(members: &[Member], files: &BTreeMap<String, String>) -> Found {
    let mut found = Found::new();
    let mut declared = BTreeSet::new();
    for member in members {
        for dependency in &member.dependencies {
            let name = dependency.rename.as_ref().unwrap_or(&dependency.name);
            declared.insert(name.as_str());
            if !dependencies::is_used(files, &member.directory, name) {
                found.insert(
                    format!("{}/Cargo.toml:{name}", member.directory),
                    format!("the crate does not use this dependency; remove it, or explain it in {ALLOW}"),
                );
            }
        }
    }
    for name in
        dependencies::unused_in_workspace(files.get("Cargo.toml").map_or("", String::as_str), &declared)
    {
        found.insert(
            format!("Cargo.toml:{name}"),
            "no crate uses this dependency; remove it".to_owned(),
        );
    }
    found
}

/// The tracked and new files that exist, relative to the repository root.
fn paths() -> Result<Vec<String>> {
    let git = process::need("git", "list the files of the tree")?;
    let mut list = Command::new(git);
    list.current_dir(layout::root())
        .args(["ls-files", "-z", "--cached", "--others", "--exclude-standard"]);
    let paths = process::output(&mut list)?;
    Ok(paths
        .split_terminator('\0')
        .filter(|path| layout::root().join(path).exists())
        .map(str::to_owned)
        .collect())
}

/// The contents of the text files, except recorded test cases.
fn files(paths: &[String]) -> BTreeMap<String, String> {
    let read = |path: &String| Some((path.clone(), fs::read_to_string(layout::root().join(path)).ok()?));
    paths
        .iter()
        .filter(|path| !path.starts_with(RECORDED) || path.ends_with(".md"))
        .filter_map(read)
        .collect()
}

/// Whether a Rust file holds only tests.
fn is_tests(path: &str) -> bool {
    let mut parts = path.rsplit('/');
    parts.next() == Some("tests.rs") || parts.any(|directory| directory == "tests")
}

fn rust(files: &BTreeMap<String, String>) -> impl Iterator<Item = (&String, &String)> {
    files
        .iter()
        .filter(|(path, _)| path.ends_with(".rs") && !is_tests(path))
}

fn missing_headers(files: &BTreeMap<String, String>) -> Vec<String> {
    let missing = rust(files).filter(|(_, text)| !text.starts_with("//!"));
    missing
        .map(|(path, _)| format!("{path}: start the file with a `//!` comment that states its purpose"))
        .collect()
}

/// Violations, keyed by path.
type Found = BTreeMap<String, String>;

fn sizes(files: &BTreeMap<String, String>) -> Found {
    let lines = |text: &str| text.lines().take_while(|line| *line != "mod tests {").count();
    rust(files)
        .map(|(path, text)| (path, lines(text)))
        .filter(|(_, lines)| *lines > MAX_LINES)
        .map(|(path, lines)| {
            (
                path.clone(),
                format!("{lines} lines excluding tests; the limit is {MAX_LINES}"),
            )
        })
        .collect()
}

fn machine_paths(files: &BTreeMap<String, String>) -> Found {
    // Built at run time, so that this file does not violate the rule.
    let directories = ["root", "work", "home"].map(|name| format!("/{name}/"));
    let mut found = Found::new();
    for (path, text) in files {
        for (line, content) in text.lines().enumerate() {
            for directory in &directories {
                let absolute = |at: usize| {
                    let before = content[..at].chars().next_back();
                    !before.is_some_and(|before| before.is_alphanumeric() || "_-./}*".contains(before))
                };
                if content
                    .match_indices(directory.as_str())
                    .any(|(at, _)| absolute(at))
                {
                    found.entry(path.clone()).or_insert_with(|| {
                        format!("line {} contains the machine-specific path {directory}", line + 1)
                    });
                }
            }
        }
    }
    found
}

/// Parses the exceptions into pairs of rule and path.
fn parse_exceptions(text: &str) -> Result<BTreeSet<(String, String)>> {
    let lines = text
        .lines()
        .filter(|line| !line.trim().is_empty() && !line.starts_with('#'));
    let read = |line: &str| match line.split_whitespace().collect::<Vec<_>>().as_slice() {
        [rule @ ("size" | "path" | "unused" | "lints"), path, _reason, ..] => {
            Ok((rule.to_string(), path.to_string()))
        }
        _ => bail!("{ALLOW}: expected RULE PATH REASON, found: {line}"),
    };
    lines.map(read).collect()
}

/// Returns the violations of `rule` that have no exception, and a message for each unused exception.
fn apply_exceptions(rule: &str, found: Found, allowed: &BTreeSet<(String, String)>) -> Vec<String> {
    let is_allowed = |path: &String| allowed.contains(&(rule.to_string(), path.clone()));
    let stale = allowed
        .iter()
        .filter(|(exception_rule, path)| exception_rule == rule && !found.contains_key(path));
    let stale = stale.map(|(_, path)| format!("{ALLOW}: {rule} {path} is not needed"));
    let remaining = found.iter().filter(|(path, _)| !is_allowed(path));
    remaining
        .map(|(path, message)| format!("{path}: {message}"))
        .chain(stale)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tree(files: &[(&str, String)]) -> BTreeMap<String, String> {
        files
            .iter()
            .map(|(path, text)| (path.to_string(), text.clone()))
            .collect()
    }

    #[test]
    fn crates_cannot_depend_on_higher_layers_and_pure_crates_cannot_use_io() {
        let member = |name: &str, layer: &str, dependencies: &[(&str, Option<&str>)]| Member {
            name: name.into(),
            layer: Some(layer.into()),
            manifest: String::new(),
            directory: String::new(),
            roots: Vec::new(),
            test_roots: Vec::new(),
            dependencies: dependencies
                .iter()
                .map(|(name, kind)| Dependency {
                    name: name.to_string(),
                    rename: None,
                    kind: kind.map(str::to_string),
                })
                .collect(),
        };
        let members = [
            member("value", "foundation", &[("plan", None), ("indexmap", None)]),
            member(
                "plan",
                "engine",
                &[("value", None), ("testkit", Some("dev")), ("tokio-util", None)],
            ),
            member("store", "runtime", &[("plan", None), ("kube", None)]),
            member("testkit", "tools", &[]),
            member("lost", "middle", &[]),
        ];
        assert_eq!(
            layers(&members),
            [
                "value (foundation) depends on plan, which is in a higher layer",
                "plan (engine) must not perform I/O, but depends on tokio-util",
                "lost: package.metadata.layer must be one of foundation, language, engine, runtime, workflow, controller, frontend, tools",
            ]
        );
    }

    #[test]
    fn lints_are_inherited_in_their_own_table() {
        assert!(inherits_lints(
            "[package]\nname = \"a\"\n\n[lints]\nworkspace = true\n"
        ));
        assert!(!inherits_lints("[lints]\n[dependencies]\nworkspace = true\n"));
        assert!(!inherits_lints("[package]\nedition.workspace = true\n"));
    }

    #[test]
    fn a_harness_is_disabled_only_in_the_table_of_its_target() {
        let manifest = "[[test]]\nname = \"a\"\n\n[[test]]\nname = \"b\"\nharness = false\n";

        assert!(!has_own_harness(manifest, "a"));
        assert!(has_own_harness(manifest, "b"));
    }

    #[test]
    fn long_files_and_missing_headers_are_reported() {
        let long = |before: usize, after: usize| {
            format!(
                "//! x\n{}#[cfg(test)]\nmod tests {{\n{}}}\n",
                "\n".repeat(before),
                "\n".repeat(after)
            )
        };
        let files = tree(&[
            ("a/long.rs", long(700, 0)),
            ("a/tested.rs", long(600, 300)),
            ("a/tests.rs", "\n".repeat(900)),
            ("a/tests/case.rs", "\n".repeat(900)),
            ("a/bare.rs", "fn f() {}\n".into()),
            ("a/words.txt", "\n".repeat(900)),
        ]);
        assert_eq!(sizes(&files).into_keys().collect::<Vec<_>>(), ["a/long.rs"]);
        let violations = missing_headers(&files);
        assert!(
            violations.len() == 1 && violations[0].starts_with("a/bare.rs: "),
            "{violations:?}"
        );
    }

    #[test]
    fn machine_paths_are_reported_only_if_they_are_absolute() {
        let check = |text: &str| !machine_paths(&tree(&[("f", text.to_string())])).is_empty();
        let directory = |name: &str| format!("/{name}/");
        for text in [
            format!("cd {}x", directory("work")),
            format!("\"{}.cache\"", directory("root")),
        ] {
            assert!(check(&text), "{text}");
        }
        for text in [
            format!("${{path.root}}{}", directory("work")),
            format!("a{}b", directory("home")),
            "/root".into(),
        ] {
            assert!(!check(&text), "{text}");
        }
    }

    #[test]
    fn an_exception_needs_a_reason_and_must_be_used() {
        let allowed = parse_exceptions("# comment\n\nsize a.rs a table of all functions\n").unwrap();
        let found = |paths: &[&str]| {
            paths
                .iter()
                .map(|path| (path.to_string(), "800 lines".into()))
                .collect()
        };
        assert_eq!(
            apply_exceptions("size", found(&["a.rs", "b.rs"]), &allowed),
            ["b.rs: 800 lines"]
        );
        assert_eq!(
            apply_exceptions("size", found(&[]), &allowed),
            [format!("{ALLOW}: size a.rs is not needed")]
        );
        assert!(apply_exceptions("path", found(&[]), &allowed).is_empty());
        for line in ["size a.rs", "length a.rs because"] {
            assert!(parse_exceptions(line).is_err(), "{line}");
        }
    }
}
