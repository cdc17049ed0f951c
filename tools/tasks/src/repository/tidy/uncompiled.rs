//! Finds Rust files that no crate compiles.
//!
//! The search starts at the root file of each target, and follows `mod`, `#[path]` and `include!` as the compiler does.
//! It ignores `cfg`, so a file counts as compiled if any platform or feature includes it.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Result, anyhow};
use proc_macro2::{Delimiter, TokenStream, TokenTree};

use super::links::resolve;

/// Returns one error for each Rust file in `paths` that none of the `roots` reaches.
pub(super) fn check(
    files: &BTreeMap<String, String>,
    paths: &[String],
    roots: impl IntoIterator<Item = String>,
) -> Result<Vec<String>> {
    let mut queue: Vec<_> = roots.into_iter().map(Location::with_sibling_modules).collect();
    let mut visited = BTreeSet::new();
    while let Some(location) = queue.pop() {
        let Some(text) = files.get(&location.file) else {
            continue;
        };
        if visited.insert(location.clone()) {
            let tokens = text
                .parse()
                .map_err(|error| anyhow!("cannot parse {}: {error}", location.file))?;
            find_references(tokens, &location, &mut queue);
        }
    }
    let compiled: BTreeSet<_> = visited.iter().map(|location| &location.file).collect();
    Ok(paths
        .iter()
        .filter(|path| path.ends_with(".rs") && !compiled.contains(path))
        .map(|path| format!("{path}: no crate compiles this file; declare it with `mod`, or delete it"))
        .collect())
}

/// A position in a crate's module tree. The directories are empty or end with a slash.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Location {
    file: String,
    /// The directory that contains the files of child modules.
    children: String,
    /// The directory that `#[path]` is relative to.
    path_base: String,
}

impl Location {
    /// A file whose child modules are in its own directory: a crate root, a `mod.rs`, or an explicitly named file.
    fn with_sibling_modules(file: String) -> Self {
        let directory = file[..file.rfind('/').map_or(0, |slash| slash + 1)].to_owned();
        Self {
            file,
            children: directory.clone(),
            path_base: directory,
        }
    }

    /// The files that `mod NAME;` can refer to.
    fn file_modules(&self, name: &str, attributes: &PathAttributes) -> Vec<Self> {
        let mut locations: Vec<_> = attributes.resolve(self).map(Self::with_sibling_modules).collect();
        if !attributes.unconditional {
            let stem = format!("{}{name}", self.children);
            locations.push(Self::with_sibling_modules(format!("{stem}/mod.rs")));
            locations.push(Self {
                children: format!("{stem}/"),
                ..Self::with_sibling_modules(format!("{stem}.rs"))
            });
        }
        locations
    }

    /// The locations of the body of `mod NAME { … }`.
    fn inline_modules(&self, name: &str, attributes: &PathAttributes) -> Vec<Self> {
        let default = (!attributes.unconditional).then(|| format!("{}{name}", self.children));
        let directories = attributes.resolve(self).chain(default);
        directories
            .map(|directory| Self {
                file: self.file.clone(),
                children: format!("{directory}/"),
                path_base: format!("{directory}/"),
            })
            .collect()
    }
}

/// The `path` attributes of one item, including those in `cfg_attr`.
#[derive(Default)]
struct PathAttributes {
    values: Vec<String>,
    unconditional: bool,
}

impl PathAttributes {
    fn read(&mut self, attribute: TokenStream, unconditional: bool) {
        let tokens: Vec<_> = attribute.into_iter().collect();
        for at in 0..tokens.len() {
            match &tokens[at..] {
                [TokenTree::Ident(name), TokenTree::Punct(_), value, ..] if name == "path" => {
                    self.values.extend(string(value.clone().into()));
                    self.unconditional |= unconditional;
                }
                [TokenTree::Ident(name), TokenTree::Group(arguments), ..] if name == "cfg_attr" => {
                    self.read(arguments.stream(), false);
                }
                _ => {}
            }
        }
    }

    fn resolve(&self, location: &Location) -> impl Iterator<Item = String> {
        self.values
            .iter()
            .filter_map(|value| resolve(&location.path_base, value))
    }
}

/// Adds the files that `tokens` refer to. Unlike a syntax tree, tokens also show the modules declared inside macros.
fn find_references(tokens: TokenStream, location: &Location, found: &mut Vec<Location>) {
    use TokenTree::{Group, Ident, Punct};

    let tokens: Vec<_> = tokens.into_iter().collect();
    let mut attributes = PathAttributes::default();
    let mut rest = tokens.as_slice();
    while !rest.is_empty() {
        let mut length = 1;
        match rest {
            [Punct(hash), Group(attribute), ..] if hash.as_char() == '#' => {
                attributes.read(attribute.stream(), true);
                length = 2;
            }
            [Ident(keyword), Ident(name), body, ..] if keyword == "mod" => {
                let name = name.to_string();
                let name = name.trim_start_matches("r#");
                let attributes = std::mem::take(&mut attributes);
                if let Group(body) = body {
                    for inner in location.inline_modules(name, &attributes) {
                        find_references(body.stream(), &inner, found);
                    }
                } else {
                    found.extend(location.file_modules(name, &attributes));
                }
                length = 3;
            }
            [Ident(name), Punct(bang), Group(argument), ..] if name == "include" && bang.as_char() == '!' => {
                let file = string(argument.stream()).and_then(|path| resolve(&location.file, &path));
                found.extend(file.map(Location::with_sibling_modules));
            }
            // Parentheses can be the visibility between an attribute and its module.
            [Group(group), ..] if group.delimiter() == Delimiter::Parenthesis => {
                find_references(group.stream(), location, found);
            }
            [Group(group), ..] => {
                attributes = PathAttributes::default();
                find_references(group.stream(), location, found);
            }
            _ => {}
        }
        rest = &rest[length..];
    }
}

fn string(tokens: TokenStream) -> Option<String> {
    syn::parse2::<syn::LitStr>(tokens).ok().map(|text| text.value())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Asserts that the crate `a/lib.rs` with this content compiles exactly the files in `compiled`.
    fn assert_compiles(root: &str, compiled: &[(&str, &str)], dead: &[(&str, &str)]) {
        let files: BTreeMap<_, _> = [&[("a/lib.rs", root), ("a/notes.md", "")], compiled, dead]
            .concat()
            .into_iter()
            .map(|(path, text)| (path.to_owned(), text.to_owned()))
            .collect();
        let paths: Vec<_> = files.keys().cloned().collect();
        let errors = check(&files, &paths, ["a/lib.rs".to_owned()]).unwrap();
        let reported: BTreeSet<_> = errors
            .iter()
            .filter_map(|error| error.split(':').next())
            .collect();
        assert_eq!(reported, dead.iter().map(|(path, _)| *path).collect());
    }

    #[test]
    fn modules_are_found_in_both_layouts() {
        assert_compiles(
            "mod b; pub(crate) mod c; #[cfg(test)] mod r#type;",
            &[
                ("a/b.rs", "mod x;"),
                ("a/b/x.rs", ""),
                ("a/c/mod.rs", "mod y;"),
                ("a/c/y.rs", ""),
                ("a/type.rs", ""),
            ],
            &[("a/x.rs", ""), ("a/c/mod/y.rs", "")],
        );
    }

    #[test]
    fn a_dead_file_does_not_keep_its_modules_alive() {
        assert_compiles("", &[], &[("old/lib.rs", "mod b;"), ("old/b.rs", "")]);
    }

    #[test]
    fn comments_strings_and_inline_modules_declare_no_file() {
        assert_compiles(
            "// mod b;\nconst C: &str = \"mod c;\"; mod d {} const E: &str = include_str!(\"e.rs\");",
            &[],
            &[("a/b.rs", ""), ("a/c.rs", ""), ("a/d.rs", ""), ("a/e.rs", "")],
        );
    }

    #[test]
    fn a_path_attribute_replaces_the_default_file() {
        assert_compiles(
            "mod b;",
            &[
                ("a/b.rs", "#[path = \"../s/x.rs\"] pub(crate) mod c; mod d;"),
                ("s/x.rs", "mod y;"),
                ("s/y.rs", ""),
                ("a/b/d.rs", ""),
            ],
            &[("a/b/c.rs", ""), ("s/x/y.rs", "")],
        );
    }

    #[test]
    fn every_conditional_path_counts() {
        assert_compiles(
            "#[cfg_attr(unix, path = \"u.rs\")] #[cfg_attr(windows, path = \"w.rs\")] mod os;",
            &[("a/u.rs", ""), ("a/w.rs", ""), ("a/os.rs", "")],
            &[],
        );
    }

    #[test]
    fn inline_modules_add_a_directory() {
        assert_compiles(
            "mod b { mod c; #[path = \"x.rs\"] mod d; } #[path = \"other\"] mod e { mod f; }",
            &[("a/b/c.rs", ""), ("a/b/x.rs", ""), ("a/other/f.rs", "")],
            &[("a/c.rs", ""), ("a/x.rs", ""), ("a/e/f.rs", "")],
        );
    }

    #[test]
    fn includes_and_macros_are_followed() {
        assert_compiles(
            "mod b { fn f() { include!(\"parts/x.rs\") } } on_unix! { mod c; }",
            &[
                ("a/parts/x.rs", "1 + include!(\"y.rs\")"),
                ("a/parts/y.rs", "2"),
                ("a/c.rs", ""),
            ],
            &[("a/y.rs", "")],
        );
    }
}
