//! The structure of the controller's crates: no files import each other, and run code cannot name the operator's master key.

use std::collections::BTreeMap;

use anyhow::Result;

use super::{cycles, imports};

/// The directories of the controller's crates start with this.
pub(super) const PREFIX: &str = "operator/controller";
const MASTER_KEY: &str = "OperatorKey";
const WITHOUT_MASTER_KEY: [&str; 2] = ["operator/controller-runs/src/", "operator/controller-model/src/"];

/// Returns one message for each violation in the crate whose `lib.rs` is in `directory`.
pub(super) fn check(files: &BTreeMap<String, String>, directory: &str) -> Result<Vec<String>> {
    let graph = imports::scan(files, directory)?;
    let targets = |file: &str| graph[file].imports.keys().map(String::as_str).collect();
    let cycles = cycles::find(graph.keys().map(String::as_str), &targets);
    let cycles = cycles.into_iter().map(|cycle| {
        format!(
            "{directory}{}: import cycle {}; move the shared items to their own file",
            cycle[0],
            cycle.join(" -> ")
        )
    });
    let keys = graph
        .iter()
        .filter(|(_, source)| {
            WITHOUT_MASTER_KEY.contains(&directory) && source.identifiers.contains(MASTER_KEY)
        })
        .map(|(file, _)| format!("{directory}{file}: must not use `{MASTER_KEY}`; pass it `WorkspaceKeys`"));
    Ok(cycles.chain(keys).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn expect(additions: &[(&str, &str)], expected: &[&str]) {
        expect_in(WITHOUT_MASTER_KEY[0], additions, expected);
    }

    /// Appends text to the files of an empty, valid crate. Each expected error is a substring.
    #[track_caller]
    fn expect_in(directory: &str, additions: &[(&str, &str)], expected: &[&str]) {
        let mut files: BTreeMap<String, String> = BTreeMap::new();
        let mut append = |file: &str, text: &str| {
            files
                .entry(format!("{directory}{file}"))
                .or_default()
                .push_str(text)
        };
        for name in ["executor", "run", "telemetry"] {
            append("lib.rs", &format!("mod {name};"));
            append(&format!("{name}/mod.rs"), "mod a; mod b;");
            append(&format!("{name}/a.rs"), "");
            append(&format!("{name}/b.rs"), "");
        }
        additions.iter().for_each(|(file, text)| append(file, text));
        let errors = check(&files, directory).unwrap();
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
            let import = ("run/a.rs", &*source.replace("TARGET", "executor"));
            expect(&[import], &[]);
            let back = "use crate::run::a::Y;";
            expect(
                &[import, ("executor/mod.rs", back), ("executor/a.rs", back)],
                &["import cycle"],
            );
        }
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
            expect_in("operator/controller/src/", &[("run/a.rs", source)], &[]);
            for directory in WITHOUT_MASTER_KEY {
                expect_in(
                    directory,
                    &[("run/a.rs", source)],
                    &["must not use `OperatorKey`"],
                );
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
