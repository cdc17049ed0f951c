//! Builds the graph of imports between the files of a library crate, excluding test code.
//!
//! Paths count in `use` declarations, expressions, types, macros and attributes. A path imports the file of the longest
//! module prefix that it names, after following a re-export in the crate root.
//! `mod` declarations and visibility restrictions are not imports.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result};
use proc_macro2::{Delimiter, TokenStream, TokenTree};
use syn::visit::{self, Visit};
use syn::{Attribute, ImplItem, Item, UseTree};

type Segments = Vec<String>;

/// The non-test content of a source file.
pub(super) struct SourceFile {
    /// The imported files, each with one path that imports it.
    pub(super) imports: BTreeMap<String, String>,
    pub(super) identifiers: BTreeSet<String>,
}

/// Scans the files reachable from `lib.rs` in `directory`. File names in the result are relative to it.
pub(super) fn scan(
    files: &BTreeMap<String, String>,
    directory: &str,
) -> Result<BTreeMap<String, SourceFile>> {
    let mut modules = BTreeMap::new();
    let mut scanners = Vec::new();
    let mut queue = vec![Segments::new()];
    while let Some(module) = queue.pop() {
        let stem = if module.is_empty() {
            "lib".to_owned()
        } else {
            module.join("/")
        };
        let (text, file) = [format!("{stem}.rs"), format!("{stem}/mod.rs")]
            .into_iter()
            .find_map(|file| Some((files.get(&format!("{directory}{file}"))?, file)))
            .with_context(|| format!("neither {stem}.rs nor {stem}/mod.rs exists in {directory}"))?;
        if super::is_tests(&file) {
            continue;
        }
        modules.insert(module.clone(), file.clone());
        let mut scanner = Scanner {
            module,
            ..Scanner::default()
        };
        scanner
            .visit_file(&syn::parse_file(text).with_context(|| format!("cannot parse {directory}{file}"))?);
        queue.append(&mut scanner.children);
        scanners.push((file, scanner));
    }
    let root_names = scanners
        .first()
        .map(|(_, root)| root.aliases.clone())
        .unwrap_or_default();
    let follow_reexport = |path: Segments| {
        let is_module = path.get(..1).is_some_and(|first| modules.contains_key(first));
        let origin = path
            .first()
            .and_then(|name| root_names.get(&(Segments::new(), name.clone())));
        origin.filter(|_| !is_module).cloned().unwrap_or(path)
    };
    let finish = |(file, scanner): (String, Scanner)| {
        let mut imports = BTreeMap::new();
        for path in scanner
            .paths
            .iter()
            .map(|(module, path)| follow_reexport(scanner.resolve(module, path)))
        {
            let target = (0..=path.len())
                .rev()
                .find_map(|length| modules.get(&path[..length]));
            imports.extend(target.map(|target| (target.clone(), format!("crate::{}", path.join("::")))));
        }
        imports.remove(&file);
        (
            file,
            SourceFile {
                imports,
                identifiers: scanner.identifiers,
            },
        )
    };
    Ok(scanners.into_iter().map(finish).collect())
}

/// The top-level module that contains a file, or `lib` for the crate root.
pub(super) fn top_level(file: &str) -> &str {
    file.split(['/', '.']).next().unwrap_or(file)
}

#[derive(Default)]
struct Scanner {
    /// The module being visited, which may be inline.
    module: Segments,
    /// Declared modules that are in other files.
    children: Vec<Segments>,
    /// Each path as written, after the module that contains it.
    paths: Vec<(Segments, Segments)>,
    /// The absolute path of each name that a `use` declaration binds in a module.
    aliases: BTreeMap<(Segments, String), Segments>,
    identifiers: BTreeSet<String>,
}

impl Scanner {
    /// Makes a path absolute. A path into another crate resolves to the current file, and so imports nothing.
    fn resolve(&self, module: &Segments, path: &[String]) -> Segments {
        let mut absolute = module.clone();
        for (at, segment) in path.iter().enumerate() {
            match (
                segment.as_str(),
                self.aliases.get(&(absolute.clone(), segment.clone())),
            ) {
                ("crate", _) => absolute.clear(),
                ("super", _) => drop(absolute.pop()),
                ("self", _) => {}
                (_, Some(target)) if at == 0 => absolute.clone_from(target),
                _ => absolute.push(segment.clone()),
            }
        }
        absolute
    }

    fn use_tree(&mut self, mut path: Segments, tree: &UseTree) {
        let name = match tree {
            UseTree::Path(step) => {
                path.push(step.ident.to_string());
                return self.use_tree(path, &step.tree);
            }
            UseTree::Group(group) => {
                return group
                    .items
                    .iter()
                    .for_each(|item| self.use_tree(path.clone(), item));
            }
            UseTree::Name(leaf) => {
                path.push(leaf.ident.to_string());
                path.iter().rfind(|segment| *segment != "self").cloned()
            }
            UseTree::Rename(leaf) => {
                path.push(leaf.ident.to_string());
                Some(leaf.rename.to_string())
            }
            UseTree::Glob(_) => None,
        };
        if let Some(name) = name {
            let target = self.resolve(&self.module, &path);
            self.aliases.insert((self.module.clone(), name), target);
        }
        self.paths.push((self.module.clone(), path));
    }

    /// Records a path outside `use`. A single segment is a local name, even if a module has the same one.
    fn inline_path(&mut self, path: Segments) {
        if path.len() > 1 {
            self.paths.push((self.module.clone(), path));
        }
    }

    /// Finds paths in unparsed tokens. `prefix` is the path before a group such as `a::{b, c}`.
    fn tokens(&mut self, tokens: TokenStream, prefix: &[String]) {
        let (mut path, mut colons) = (Segments::new(), 0);
        for token in tokens {
            match token {
                TokenTree::Punct(punct) if punct.as_char() == ':' => {
                    colons += 1;
                    continue;
                }
                TokenTree::Ident(ident) => {
                    if colons != 2 {
                        self.inline_path(std::mem::replace(&mut path, prefix.to_vec()));
                    }
                    self.visit_ident(&ident);
                    path.push(ident.to_string());
                }
                TokenTree::Group(group) if colons == 2 && group.delimiter() == Delimiter::Brace => {
                    self.tokens(group.stream(), &std::mem::take(&mut path));
                }
                other => {
                    self.inline_path(std::mem::take(&mut path));
                    if let TokenTree::Group(group) = other {
                        self.tokens(group.stream(), &[]);
                    }
                }
            }
            colons = 0;
        }
        self.inline_path(path);
    }
}

impl Visit<'_> for Scanner {
    fn visit_item(&mut self, item: &Item) {
        let attributes: &[Attribute] = match item {
            Item::Const(item) => &item.attrs,
            Item::Enum(item) => &item.attrs,
            Item::Fn(item) => &item.attrs,
            Item::Impl(item) => &item.attrs,
            Item::Macro(item) => &item.attrs,
            Item::Mod(item) => &item.attrs,
            Item::Static(item) => &item.attrs,
            Item::Struct(item) => &item.attrs,
            Item::Trait(item) => &item.attrs,
            Item::Type(item) => &item.attrs,
            Item::Use(item) => &item.attrs,
            _ => &[],
        };
        if !is_test_only(attributes) {
            visit::visit_item(self, item);
        }
    }

    fn visit_impl_item(&mut self, item: &ImplItem) {
        if !matches!(item, ImplItem::Fn(function) if is_test_only(&function.attrs)) {
            visit::visit_impl_item(self, item);
        }
    }

    fn visit_item_mod(&mut self, item: &syn::ItemMod) {
        self.module.push(item.ident.to_string());
        if item.content.is_none() {
            self.children.push(self.module.clone());
        }
        visit::visit_item_mod(self, item);
        self.module.pop();
    }

    fn visit_item_use(&mut self, item: &syn::ItemUse) {
        if item.leading_colon.is_none() {
            self.use_tree(Segments::new(), &item.tree);
        }
        visit::visit_item_use(self, item);
    }

    fn visit_path(&mut self, path: &syn::Path) {
        if path.leading_colon.is_none() {
            self.inline_path(
                path.segments
                    .iter()
                    .map(|segment| segment.ident.to_string())
                    .collect(),
            );
        }
        visit::visit_path(self, path);
    }

    fn visit_macro(&mut self, call: &syn::Macro) {
        self.visit_path(&call.path);
        self.tokens(call.tokens.clone(), &[]);
    }

    fn visit_meta_list(&mut self, list: &syn::MetaList) {
        self.tokens(list.tokens.clone(), &[]);
        // Serde takes paths as strings: `with = "crate::a"`.
        for token in list.tokens.clone() {
            if let Ok(path) = syn::parse2::<syn::LitStr>(token.into()).and_then(|text| text.parse()) {
                self.visit_path(&path);
            }
        }
    }

    fn visit_visibility(&mut self, _: &syn::Visibility) {}

    fn visit_ident(&mut self, ident: &syn::Ident) {
        self.identifiers.insert(ident.to_string());
    }
}

fn is_test_only(attributes: &[Attribute]) -> bool {
    attributes.iter().any(|attribute| {
        attribute.path().is_ident("cfg")
            && attribute
                .parse_args::<syn::Ident>()
                .is_ok_and(|name| name == "test")
    })
}
