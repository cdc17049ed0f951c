//! Finds the paths that the product's crates export, and the items behind them.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use anyhow::{Context, Result, bail};
use rustdoc_types::{Attribute, Crate, Id, Impl, Item, ItemEnum, ItemKind, StructKind, VariantKind};

use super::rustdoc::Release;
use super::syntax::referenced_items;

/// The crate that defines the custom resources.
const MANIFEST_CRATE: &str = "ashlar_api";

/// Identifies an item across crates: the path of its definition, which may be private, and its kind.
type Key<'a> = (&'a [String], ItemKind);

/// An item, with the crate that its IDs refer to.
#[derive(Clone, Copy)]
pub(super) struct Definition<'a> {
    pub(super) owner: &'a Crate,
    pub(super) item: &'a Item,
}

impl<'a> Definition<'a> {
    pub(super) fn name(self) -> &'a str {
        self.item.name.as_deref().unwrap_or_default()
    }

    /// The public items among `ids`.
    pub(super) fn children(self, ids: impl IntoIterator<Item = &'a Id>) -> Vec<Self> {
        let items = ids.into_iter().filter_map(|id| self.owner.index.get(id));
        items.map(|item| Self { item, ..self }).collect()
    }

    pub(super) fn is_non_exhaustive(self) -> bool {
        self.item.attrs.contains(&Attribute::NonExhaustive)
    }

    /// The variants of an enum.
    pub(super) fn variants(self) -> Vec<Self> {
        match &self.item.inner {
            ItemEnum::Enum(item) => self.children(&item.variants),
            _ => Vec::new(),
        }
    }

    /// The public fields of a struct or variant. The name of a tuple field is its index.
    pub(super) fn fields(self) -> Vec<Self> {
        match &self.item.inner {
            ItemEnum::Struct(item) => match &item.kind {
                StructKind::Unit => Vec::new(),
                StructKind::Tuple(fields) => self.children(fields.iter().flatten()),
                StructKind::Plain { fields, .. } => self.children(fields),
            },
            ItemEnum::Variant(item) => match &item.kind {
                VariantKind::Plain => Vec::new(),
                VariantKind::Tuple(fields) => self.children(fields.iter().flatten()),
                VariantKind::Struct { fields, .. } => self.children(fields),
            },
            _ => Vec::new(),
        }
    }

    /// The `impl` blocks of a type or trait, except blanket and negative ones.
    pub(super) fn impls(self) -> Vec<&'a Impl> {
        let ids = match &self.item.inner {
            ItemEnum::Struct(item) => &item.impls,
            ItemEnum::Enum(item) => &item.impls,
            ItemEnum::Trait(item) => &item.implementations,
            _ => return Vec::new(),
        };
        let blocks = self.children(ids).into_iter();
        blocks
            .filter_map(|block| match &block.item.inner {
                ItemEnum::Impl(block) if block.blanket_impl.is_none() && !block.is_negative => Some(block),
                _ => None,
            })
            .collect()
    }

    /// Whether the type implements a trait that the named crate defines.
    fn implements(self, library: &str, traits: &[&str]) -> bool {
        self.impls()
            .iter()
            .filter_map(|block| key(self.owner, block.trait_.as_ref()?.id))
            .any(|(path, _)| matches!(path, [first, .., last] if first == library && traits.contains(&last.as_str())))
    }

    fn key(self) -> Option<Key<'a>> {
        key(self.owner, self.item.id)
    }
}

fn key(owner: &Crate, id: Id) -> Option<Key<'_>> {
    let summary = owner.paths.get(&id)?;
    Some((&summary.path, summary.kind))
}

/// The exported items of one release.
pub(super) struct Api<'a> {
    crates: &'a BTreeMap<String, Crate>,
    definitions: HashMap<Key<'a>, Definition<'a>>,
    /// Each exported path, sorted. A path appears twice if it names both a module and a function.
    pub(super) exports: Vec<(String, Definition<'a>)>,
    primary_paths: HashMap<Key<'a>, String>,
    manifest_types: BTreeSet<&'a [String]>,
}

impl<'a> Api<'a> {
    /// `recorded` holds the primary paths of earlier releases.
    pub(super) fn new(Release { crates, public }: &'a Release, recorded: &BTreeSet<&str>) -> Result<Self> {
        let items = crates.values().flat_map(|owner| {
            let local = owner.index.values().filter(|item| item.crate_id == 0);
            local.map(move |item| Definition { owner, item })
        });
        let mut api = Self {
            crates,
            definitions: items.filter_map(|item| Some((item.key()?, item))).collect(),
            exports: Vec::new(),
            primary_paths: HashMap::new(),
            manifest_types: BTreeSet::new(),
        };
        for (name, owner) in crates.iter().filter(|(name, _)| public.contains(*name)) {
            let item = &owner.index[&owner.root];
            api.export_members(name, Definition { owner, item })?;
        }
        api.exports.sort_by(|(a, _), (b, _)| a.cmp(b));
        api.choose_primary_paths(recorded);
        api.find_manifest_types();
        Ok(api)
    }

    fn export_members(&mut self, prefix: &str, parent: Definition<'a>) -> Result<()> {
        let ItemEnum::Module(module) = &parent.item.inner else {
            return Ok(());
        };
        for member in parent.children(&module.items) {
            let (name, target) = match &member.item.inner {
                ItemEnum::Use(import) if import.is_glob => match member.children(&import.id)[..] {
                    [module] if matches!(module.item.inner, ItemEnum::Module(_)) => {
                        self.export_members(prefix, module)?;
                        continue;
                    }
                    _ => bail!(
                        "cannot record `pub use {}::*` in {prefix}: a glob must name a module of the same crate",
                        import.source
                    ),
                },
                ItemEnum::Use(import) => match import.id.and_then(|id| self.definition(member.owner, id)) {
                    Some(target) => (import.name.as_str(), target),
                    None => bail!(
                        "cannot record `pub use {}` in {prefix}: items of dependencies are not supported",
                        import.source
                    ),
                },
                _ => (member.name(), member),
            };
            let path = format!("{prefix}::{name}");
            self.export_members(&path, target)?;
            self.exports.push((path, target));
        }
        Ok(())
    }

    /// Prefers the recorded path, so that a rename does not change the text of every assertion that names the item.
    /// For a new item, prefers the path in its own crate and under its own name.
    fn choose_primary_paths(&mut self, recorded: &BTreeSet<&str>) {
        let mut candidates: Vec<_> = self
            .exports
            .iter()
            .filter_map(|(path, item)| Some((path, item.key()?, item.name())))
            .collect();
        candidates.sort_by_key(|(path, (definition, _), name)| {
            (
                !recorded.contains(path.as_str()),
                !path.starts_with(&format!("{}::", definition[0])),
                !path.ends_with(&format!("::{name}")),
            )
        });
        for (path, key, _) in candidates {
            self.primary_paths.entry(key).or_insert_with(|| path.clone());
        }
    }

    /// Starts at the custom resources, and follows public fields within their crate.
    fn find_manifest_types(&mut self) {
        let exported = self.exports.iter().map(|(_, item)| *item);
        let mut queue: Vec<_> = exported
            .filter(|item| item.implements("kube_core", &["CustomResourceExt"]))
            .collect();
        while let Some(item) = queue.pop() {
            let path = item.key().map(|(path, _)| path);
            if !path.is_some_and(|path| path[0] == MANIFEST_CRATE && self.manifest_types.insert(path)) {
                continue;
            }
            let holders = item.variants().into_iter().chain([item]);
            for field in holders.flat_map(Definition::fields) {
                if let ItemEnum::StructField(ty) = &field.item.inner {
                    let ids = referenced_items(ty).into_iter();
                    queue.extend(ids.filter_map(|id| self.definition(field.owner, id)));
                }
            }
        }
    }

    /// Whether later releases may add fields or variants, because the type mirrors a manifest or command-line flags.
    pub(super) fn may_grow(&self, item: Definition<'a>) -> bool {
        item.key()
            .is_some_and(|(path, _)| self.manifest_types.contains(path))
            || item.implements("clap_builder", &["Args", "Subcommand", "ValueEnum"])
    }

    pub(super) fn definition(&self, owner: &'a Crate, id: Id) -> Option<Definition<'a>> {
        self.definitions.get(&key(owner, id)?).copied()
    }

    /// The path by which the checks refer to an item of the product, or `None` if no path exports it.
    pub(super) fn primary_path(&self, owner: &'a Crate, id: Id) -> Option<&str> {
        self.primary_paths.get(&key(owner, id)?).map(String::as_str)
    }

    /// The path of an item's definition, or `None` if the product defines the item.
    pub(super) fn foreign_path(&self, owner: &'a Crate, id: Id) -> Result<Option<&'a [String]>> {
        let (path, _) = key(owner, id).with_context(|| format!("rustdoc lists no path for item {}", id.0))?;
        Ok((!self.crates.contains_key(&path[0])).then_some(path))
    }
}
