//! Finds the sources of a provider's arguments.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{ConfigResource, Mode, ProviderConfig};
use ashlar_config::Tree;
use ashlar_eval::Subject;
use ashlar_value::{Data, Mark, Path, Value};

use crate::{
    selector::{self, Key},
    trace::{Context, Trace},
};

/// Everything that an argument refers to, directly or indirectly.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Origin {
    /// The resources, data sources and ephemeral resources.
    pub resources: BTreeSet<ConfigResource>,
    /// Whether it refers to `terraform.applying`, or to an ephemeral resource whose provider does.
    pub uses_applying: bool,
    /// Whether the provider of one of its data sources or ephemeral resources refers to `terraform.applying`.
    pub is_read_with_applying: bool,
}

/// The origins of the arguments of all provider configurations.
#[derive(Clone, Debug, Default)]
pub struct Origins(BTreeMap<ProviderConfig, Vec<(Path, Origin)>>);

impl Origins {
    pub(crate) fn find(tree: &Tree, arguments: &BTreeMap<ProviderConfig, Value>) -> Self {
        let mut applying = BTreeMap::new();
        let mut origins = BTreeMap::new();
        for (config, value) in arguments {
            let mut found = Vec::new();
            for (path, is_ephemeral) in leaves(value) {
                let mut origin = trace(tree, config, &selector::of_path(&path));
                origin.is_read_with_applying = is_read_with_applying(tree, &origin, &mut applying);
                origin.uses_applying |= origin.is_read_with_applying && is_ephemeral;
                if origin != Origin::default() {
                    found.push((path, origin));
                }
            }
            origins.insert(config.clone(), found);
        }
        Self(origins)
    }

    /// The origin of the argument at `path`, or of the collection that contains it. `None` for a constant.
    pub fn of(&self, config: &ProviderConfig, path: &Path) -> Option<&Origin> {
        let mut origins = self.0.get(config)?.iter();
        origins.find_map(|(leaf, origin)| path.starts_with(leaf).then_some(origin))
    }

    /// The paths of the arguments that can differ between a plan and its apply because of `terraform.applying`.
    pub fn applying(&self, config: &ProviderConfig) -> impl Iterator<Item = &Path> {
        let origins = self.0.get(config).into_iter().flatten();
        origins
            .filter(|(_, origin)| origin.uses_applying)
            .map(|(path, _)| path)
    }

    /// The resources that any argument refers to.
    pub(crate) fn resources(&self) -> BTreeSet<&ConfigResource> {
        let origins = self.0.values().flatten();
        origins.flat_map(|(_, origin)| &origin.resources).collect()
    }
}

/// The paths of the arguments, and whether each is ephemeral. They include null and empty ones, which the apply may set.
///
/// A set counts as one argument. So does an ephemeral collection, whose keys can differ in the apply.
fn leaves(value: &Value) -> Vec<(Path, bool)> {
    let mut leaves = Vec::new();
    value.walk(&mut |path, part| {
        let has_parts = match part.data() {
            Data::Object(entries) | Data::Map(_, entries) => !entries.is_empty(),
            Data::List(_, items) | Data::Tuple(items) => !items.is_empty(),
            _ => false,
        };
        let is_split = has_parts && !part.marks().contains(Mark::Ephemeral);
        if !is_split {
            leaves.push((path.clone(), part.marks_deep().contains(Mark::Ephemeral)));
        }
        is_split
    });
    leaves
}

/// A managed resource has its planned or applied value, so the search ends there.
fn trace(tree: &Tree, config: &ProviderConfig, selector: &[Key]) -> Origin {
    let mut trace = Trace::new(tree);
    if let Some(block) = tree.provider_block(config) {
        trace.add_body(&Context::of_module(&config.module), &block.body, selector);
    }

    let mut origin = Origin::default();
    while let Some(used) = trace.next_use() {
        match &used.reference.subject {
            Subject::Terraform(name) => origin.uses_applying |= &**name == "applying",
            Subject::Resource(resource) => {
                let is_new = origin
                    .resources
                    .insert(resource.within_config(used.module.clone()));
                if is_new && resource.mode != Mode::Managed {
                    trace.follow(&used);
                }
            }
            _ => trace.follow(&used),
        }
    }
    origin
}

/// `known` caches, for each provider configuration, whether it depends on `terraform.applying`.
fn is_read_with_applying(tree: &Tree, origin: &Origin, known: &mut BTreeMap<ProviderConfig, bool>) -> bool {
    let read = origin
        .resources
        .iter()
        .filter(|resource| resource.resource.mode != Mode::Managed);
    read.filter_map(|resource| tree.resource(resource)).any(|config| {
        let provider = &config.provider_config;
        if let Some(&is_dependent) = known.get(provider) {
            return is_dependent;
        }

        // The entry ends the recursion in a configuration with a cycle.
        known.insert(provider.clone(), false);
        let origin = trace(tree, provider, &[]);
        let is_dependent = origin.uses_applying || is_read_with_applying(tree, &origin, known);
        known.insert(provider.clone(), is_dependent);
        is_dependent
    })
}
