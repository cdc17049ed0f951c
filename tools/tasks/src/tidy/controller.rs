//! The controller's structure: imports point one way, and run code cannot name the operator's master key.

use std::collections::BTreeMap;

use anyhow::Result;

use super::cycles;
use super::imports::{self, top_level};

const DIRECTORY: &str = "operator/controller/src/";

/// Each top-level module, with the modules that it may import.
const LAYERS: &[(&str, &[&str])] = &[
    (
        "manager",
        &[
            "integrations",
            "workspace",
            "preview",
            "resolve",
            "policy",
            "executor",
            "run",
            "cluster",
            "telemetry",
            "model",
        ],
    ),
    (
        "integrations",
        &[
            "workspace",
            "resolve",
            "policy",
            "executor",
            "run",
            "cluster",
            "model",
            "telemetry",
        ],
    ),
    (
        "workspace",
        &["resolve", "policy", "executor", "cluster", "model", "telemetry"],
    ),
    ("preview", &["resolve", "run", "model"]),
    ("resolve", &["cluster", "model", "telemetry"]),
    ("policy", &["model"]),
    ("executor", &["run", "model", "telemetry"]),
    ("run", &["model", "telemetry"]),
    ("cluster", &["model", "telemetry"]),
    ("telemetry", &["model"]),
    ("model", &[]),
];

const MASTER_KEY: &str = "OperatorKey";
const WITHOUT_MASTER_KEY: [&str; 3] = ["run", "executor", "model"];

/// Returns one message for each violation.
pub(super) fn check(files: &BTreeMap<String, String>) -> Result<Vec<String>> {
    let graph = imports::scan(files, DIRECTORY)?;
    let mut errors = Vec::new();
    let targets = |file: &str| graph[file].imports.keys().map(String::as_str).collect();
    for cycle in cycles::find(graph.keys().map(String::as_str), &targets) {
        errors.push(format!(
            "{}: import cycle {}; move the shared items to their own file",
            cycle[0],
            cycle.join(" -> ")
        ));
    }
    for (file, source) in graph.iter().filter(|(file, _)| *file != "lib.rs") {
        let own = top_level(file);
        let Some((_, allowed)) = LAYERS.iter().find(|(name, _)| *name == own) else {
            errors.push(format!(
                "{file}: unknown top-level module `{own}`; move it, or add it to {}",
                file!()
            ));
            continue;
        };
        for (target, path) in &source.imports {
            if top_level(target) != own && !allowed.contains(&top_level(target)) {
                errors.push(format!(
                    "{file}: `{own}` must not import `{path}`; it may import {allowed:?}"
                ));
            }
        }
        if WITHOUT_MASTER_KEY.contains(&own) && source.identifiers.contains(MASTER_KEY) {
            errors.push(format!(
                "{file}: `{own}` must not use `{MASTER_KEY}`; pass it `WorkspaceKeys`"
            ));
        }
    }
    Ok(errors.iter().map(|error| format!("{DIRECTORY}{error}")).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Appends text to the files of an empty, valid controller. Each expected error is a substring.
    #[track_caller]
    fn expect(additions: &[(&str, &str)], expected: &[&str]) {
        let mut files: BTreeMap<String, String> = BTreeMap::new();
        let mut append = |file: &str, text: &str| {
            files
                .entry(format!("{DIRECTORY}{file}"))
                .or_default()
                .push_str(text)
        };
        for (name, _) in LAYERS {
            append("lib.rs", &format!("mod {name};"));
            append(&format!("{name}/mod.rs"), "mod a; mod b;");
            append(&format!("{name}/a.rs"), "");
            append(&format!("{name}/b.rs"), "");
        }
        additions.iter().for_each(|(file, text)| append(file, text));
        let errors = check(&files).unwrap();
        assert_eq!(errors.len(), expected.len(), "{additions:?}: {errors:?}");
        assert!(
            errors
                .iter()
                .zip(expected)
                .all(|(error, part)| error.contains(part)),
            "{errors:?}"
        );
    }

    #[test]
    fn every_form_of_import_counts() {
        for source in [
            "use crate::TARGET::X;",
            "use crate::{telemetry::Y, TARGET::{a::{X as Z}}};",
            "use super::super::TARGET::*;",
            "mod inner { use super::super::super::TARGET; }",
            "fn f(_: Vec<crate::TARGET::X>) {}",
            "fn f() { info!(x = ?[S { a: crate::TARGET::X }]); }",
            "macro_rules! m { () => { use $crate::{TARGET::X}; } }",
            "#[serde(with = \"crate::TARGET::x\")] struct S;",
            "#[cfg(not(test))] use crate::TARGET;",
        ] {
            expect(&[("run/a.rs", &source.replace("TARGET", "model"))], &[]);
            expect(
                &[("run/a.rs", &source.replace("TARGET", "workspace"))],
                &["run/a.rs: `run` must not import `crate::workspace"],
            );
        }
    }

    #[test]
    fn layers_cannot_be_skipped_or_reached_through_the_crate_root() {
        expect(&[("workspace/a.rs", "use crate::run::X;")], &["must not import"]);
        expect(
            &[("lib.rs", "pub use manager::X;"), ("model/a.rs", "use crate::X;")],
            &["must not import `crate::manager::X`"],
        );
    }

    #[test]
    fn unknown_modules_are_rejected() {
        expect(
            &[("lib.rs", "mod util;"), ("util.rs", "")],
            &["unknown top-level module `util`"],
        );
    }

    #[test]
    fn cycles_are_rejected() {
        let (a, b) = (("run/a.rs", "use super::b::X;"), ("run/b.rs", "use super::Y;"));
        expect(&[a, b, ("run/mod.rs", "fn f(a: u8) -> u8 { a }")], &[]);
        for parent in ["pub use a::Z;", "fn f() { a::f() }"] {
            expect(
                &[a, b, ("run/mod.rs", parent)],
                &["run/a.rs -> run/b.rs -> run/mod.rs -> run/a.rs"],
            );
        }
        expect(
            &[a, ("run/b.rs", "use crate::run as r; fn f() { r::a::f() }")],
            &["import cycle"],
        );
        expect(
            &[
                ("run/mod.rs", "use a::f;"),
                ("run/a.rs", "pub(in crate::run) fn f() {}"),
            ],
            &[],
        );
    }

    #[test]
    fn run_code_cannot_name_the_master_key() {
        for source in [
            "use store::OperatorKey as Key;",
            "fn f() { m!(OperatorKey::new()) }",
        ] {
            expect(&[("workspace/a.rs", source)], &[]);
            for file in ["run/a.rs", "executor/mod.rs", "model/b.rs"] {
                expect(&[(file, source)], &["must not use `OperatorKey`"]);
            }
        }
    }

    #[test]
    fn tests_and_comments_are_exempt() {
        let violation = "use crate::workspace::OperatorKey;";
        let inline = format!("/// {violation}\nstruct S; #[cfg(test)] mod checks {{ {violation} }}");
        expect(
            &[
                ("run/a.rs", &inline),
                ("run/mod.rs", "mod tests; #[cfg(test)] mod fake;"),
                ("run/tests.rs", violation),
                ("run/fake.rs", violation),
            ],
            &[],
        );
    }
}
