//! Finds the tests of a Rust file, and decides whether CI runs them.
//!
//! `cargo xtask test --all` selects every test of every target in the workspace, on x86-64 Linux and with all features. CI
//! therefore runs a test unless it is ignored, or is not compiled into a test program.

pub(super) mod attributes;
mod modules;

use anyhow::Result;
use syn::spanned::Spanned as _;
use syn::{Item, ItemFn};

pub(super) use self::modules::Sources;

#[derive(Clone, Debug)]
pub(super) struct Test {
    pub(super) name: String,
    /// The line on which each attribute starts, including doc comments.
    pub(super) attribute_lines: Vec<usize>,
    pub(super) status: Status,
}

/// What CI does with a test.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Status {
    Runs,
    Ignored,
    NotCompiled,
}

/// The `#[test]` and `#[tokio::test]` functions of a file and its inline modules.
pub(super) fn find(sources: &Sources<'_>, path: &str) -> Result<Vec<Test>> {
    let Some(file) = sources.parse(path)? else {
        return Ok(Vec::new());
    };
    let is_compiled = attributes::is_compiled(&file.attrs) && sources.is_tested(path)?;

    Ok(in_module(&file.items, is_compiled))
}

fn in_module(items: &[Item], is_compiled: bool) -> Vec<Test> {
    let mut tests = Vec::new();

    for item in items {
        match item {
            Item::Fn(function) if function.attrs.iter().any(attributes::is_test) => {
                tests.push(describe(function, is_compiled));
            }
            Item::Mod(module) => {
                let Some((_, items)) = &module.content else {
                    continue;
                };
                let is_compiled = is_compiled && attributes::is_compiled(&module.attrs);
                tests.extend(in_module(items, is_compiled));
            }
            _ => {}
        }
    }

    tests
}

fn describe(function: &ItemFn, is_module_compiled: bool) -> Test {
    let status = if !is_module_compiled || !attributes::is_compiled(&function.attrs) {
        Status::NotCompiled
    } else if attributes::is_ignored(&function.attrs) {
        Status::Ignored
    } else {
        Status::Runs
    };
    let lines = function
        .attrs
        .iter()
        .map(|attribute| attribute.span().start().line);

    Test {
        name: function.sig.ident.to_string(),
        attribute_lines: lines.collect(),
        status,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ci_runs_a_test_unless_it_is_ignored_or_not_compiled() {
        use Status::{Ignored, NotCompiled, Runs};

        for (text, expected) in [
            ("#[test] fn a() {}", Some(Runs)),
            ("#[tokio::test(start_paused = true)] async fn a() {}", Some(Runs)),
            ("#[cfg(test)] mod tests { #[test] fn a() {} }", Some(Runs)),
            ("#[test] #[ignore = \"needs b\"] fn a() {}", Some(Ignored)),
            ("#[cfg_attr(unix, ignore)] #[test] fn a() {}", Some(Ignored)),
            ("#[test] #[cfg(windows)] fn a() {}", Some(NotCompiled)),
            (
                "#[cfg(windows)] mod b { mod c { #[test] fn a() {} } }",
                Some(NotCompiled),
            ),
            ("#![cfg(windows)] #[test] fn a() {}", Some(NotCompiled)),
            ("#[inline] fn a() {}", None),
            ("#[cfg_attr(windows, test)] fn a() {}", None),
            ("fn b() { #[test] fn a() {} }", None),
        ] {
            let sources = Sources {
                files: &[("a/lib.rs".to_owned(), text.to_owned())].into(),
                test_roots: &["a/lib.rs".to_owned()].into(),
            };

            let tests = find(&sources, "a/lib.rs").unwrap();

            assert_eq!(tests.first().map(|test| test.status), expected, "{text}");
        }
    }
}
