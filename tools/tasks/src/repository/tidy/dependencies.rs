//! Finds declared dependencies that nothing uses.

use std::collections::{BTreeMap, BTreeSet};

/// Packages whose library has a different name.
const LIBRARY_NAMES: [(&str, &str); 3] = [("hcl-rs", "hcl"), ("md-5", "md5"), ("rustls-webpki", "webpki")];

/// Whether Rust code in `directory`, or a file that it includes with `#[path]`, refers to the dependency.
pub(super) fn is_used(files: &BTreeMap<String, String>, directory: &str, dependency: &str) -> bool {
    let renamed = LIBRARY_NAMES.iter().find(|(package, _)| *package == dependency);
    let library = renamed
        .map_or(dependency, |(_, library)| library)
        .replace('-', "_");
    let prefix = format!("{directory}/");
    let mut queue: Vec<String> = files
        .keys()
        .filter(|path| path.starts_with(&prefix) && path.ends_with(".rs"))
        .cloned()
        .collect();
    let mut visited = BTreeSet::new();
    while let Some(path) = queue.pop() {
        let Some((path, text)) = files.get_key_value(&path).filter(|_| visited.insert(path)) else {
            continue;
        };
        if refers_to(text, &library) {
            return true;
        }
        let included = text
            .split("#[path = \"")
            .skip(1)
            .filter_map(|rest| rest.split('"').next());
        queue.extend(included.filter_map(|relative| super::links::resolve(path, relative)));
    }
    false
}

/// Whether a path outside line comments starts with the library's name.
fn refers_to(source: &str, library: &str) -> bool {
    source.match_indices(library).any(|(at, _)| {
        let before = source[..at].rsplit('\n').next().unwrap_or_default();
        let after = &source[at + library.len()..];
        !before.trim_start().starts_with("//")
            && !before
                .trim_end_matches("::")
                .ends_with(|c: char| c.is_alphanumeric() || c == '_')
            && (after.starts_with("::")
                || (before.ends_with("with = \"") && after.starts_with('"'))
                || (before.ends_with("use ") && after.starts_with([';', ' '])))
    })
}

/// The entries of `[workspace.dependencies]` that no member declares.
pub(super) fn unused_in_workspace<'a>(manifest: &'a str, declared: &BTreeSet<&str>) -> Vec<&'a str> {
    manifest
        .lines()
        .skip_while(|line| *line != "[workspace.dependencies]")
        .skip(1)
        .take_while(|line| !line.starts_with('['))
        .filter(|line| line.starts_with(char::is_alphabetic))
        .filter_map(|line| line.split([' ', '.', '=']).next())
        .filter(|name| !declared.contains(name))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_path_in_the_crate_counts_as_a_use() {
        let used = |path: &str, text: &str| is_used(&[(path.into(), text.into())].into(), "a", "my-lib");
        for text in [
            "use my_lib::X;",
            "#[my_lib::test]",
            "#[serde(with = \"my_lib\")]",
            "pub use my_lib as x;",
            "f(::my_lib::X)",
        ] {
            assert!(used("a/src/lib.rs", text), "{text}");
            assert!(
                !used("ab/src/lib.rs", text) && !used("a/README.md", text),
                "{text}"
            );
        }
        for text in [
            "/// my_lib::X",
            "crate::my_lib::X",
            "not_my_lib::X",
            "use my_lib2;",
            "let my_lib;",
        ] {
            assert!(!used("a/src/lib.rs", text), "{text}");
        }
    }

    #[test]
    fn included_files_belong_to_the_crate() {
        let files = [
            ("a/lib.rs", "#[path = \"../b/x.rs\"] mod x;"),
            ("b/x.rs", "x::X"),
            ("b/y.rs", "y::Y"),
        ];
        let files = files.map(|(path, text)| (path.into(), text.into())).into();
        assert!(is_used(&files, "a", "x") && !is_used(&files, "a", "y"));
    }

    #[test]
    fn workspace_entries_need_a_member_that_declares_them() {
        let manifest =
            "x = 1\n[workspace.dependencies]\na = \"1\"\n# c = 1\n\nb.version = \"1\"\n[other]\nd = 1";
        assert_eq!(unused_in_workspace(manifest, &["a"].into()), ["b"]);
    }
}
