//! Finds the sources of a provider's arguments.
//!
//! A *read* is a data source or an ephemeral resource. A read that a provider's argument refers to, directly or through
//! other values, *supplies* that provider.
//!
//! The operator uses the result to decide how an apply treats each argument. For example, `host =
//! data.aws_eks_cluster.a.endpoint` has that data source as its [`Origin`], so the apply may read another host than the
//! plan did. A constant has no origin, and cannot change.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use ashlar_addr::{ConfigResource, Mode, ProviderConfig, ResourceInstance};
use ashlar_config::Tree;
use ashlar_eval::Subject;
use ashlar_value::{Data, Mark, Path, Value};

use crate::{
    selector::{self, Key},
    trace::{Context, Trace},
};

/// If a map has a longer key than this, the whole map counts as one argument. Otherwise the search would copy that key
/// into the path of every value below it.
const MAX_KEY_BYTES: usize = 256;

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

/// A block whose arguments can select the destination of a change.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Block {
    /// An instance of a provider configuration.
    Provider(ProviderConfig),
    /// An instance of a data source or an ephemeral resource, which may supply the arguments of a provider.
    Read(ResourceInstance),
}

/// The evaluated arguments of some blocks, with their marks.
pub type BlockArguments = BTreeMap<Block, Value>;

impl fmt::Display for Block {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Provider(config) => config.fmt(formatter),
            Self::Read(address) => address.fmt(formatter),
        }
    }
}

/// The origins of the arguments of all provider configurations, and of the reads that supply them.
#[derive(Clone, Debug, Default)]
pub struct Origins {
    /// For each block, the path and the origin of each argument that is not a constant.
    arguments: BTreeMap<Block, Vec<(Path, Origin)>>,
    /// The provider of each data source and ephemeral resource that any argument refers to.
    providers: BTreeMap<ConfigResource, ProviderConfig>,
}

impl Origins {
    /// Traces the arguments of all providers, and of the reads that supply them. `tree` must be the one with which
    /// `arguments` were evaluated.
    pub fn find(tree: &Tree, arguments: &BlockArguments) -> Self {
        let mut origins = Self::default();
        let mut applying_cache = BTreeMap::new();

        // Only the reads that supply a provider are traced. `Block::Provider` sorts before `Block::Read`, so all
        // providers have been traced when the loop reaches the first read.
        for (block, value) in arguments {
            if let Block::Read(address) = block
                && !origins.is_supplier(&address.resource.config())
            {
                continue;
            }

            let mut found = Vec::new();
            for Leaf { path, is_ephemeral } in leaves(value) {
                let mut origin = trace(tree, block, &selector::of_path(&path));
                origin.is_read_with_applying = is_read_with_applying(tree, &origin, &mut applying_cache);
                origin.uses_applying |= origin.is_read_with_applying && is_ephemeral;

                if origin != Origin::default() {
                    let read = origin
                        .reads(tree)
                        .map(|(resource, provider)| (resource.clone(), provider.clone()));
                    origins.providers.extend(read);
                    found.push((path, origin));
                }
            }
            origins.arguments.insert(block.clone(), found);
        }
        origins
    }

    /// The origin of the argument at `path`, or of the collection that contains it. `None` for a constant.
    pub fn of(&self, block: &Block, path: &Path) -> Option<&Origin> {
        let mut origins = self.arguments.get(block)?.iter();
        let (_, origin) = origins.find(|(leaf, _)| path.starts_with(leaf))?;
        Some(origin)
    }

    /// The paths of the arguments that can differ between a plan and its apply because of `terraform.applying`.
    pub fn applying(&self, block: &Block) -> impl Iterator<Item = &Path> {
        let origins = self.arguments.get(block).into_iter().flatten();
        origins
            .filter(|(_, origin)| origin.uses_applying)
            .map(|(path, _)| path)
    }

    /// The instances of these provider configurations, and all the reads and other providers that supply their
    /// arguments.
    pub fn with_suppliers(&self, mut providers: BTreeSet<ProviderConfig>) -> Vec<&Block> {
        let mut resources = BTreeSet::new();
        // Each iteration adds the reads that supply the blocks found so far, and the providers of those reads. The loop
        // ends when it finds no new resource.
        loop {
            let is_used = |block: &Block| match block {
                Block::Provider(config) => providers.contains(&config.without_key()),
                Block::Read(address) => resources.contains(&address.resource.config()),
            };
            let used: Vec<_> = self
                .arguments
                .iter()
                .filter(|(block, _)| is_used(block))
                .collect();

            let previous_count = resources.len();
            let origins = used.iter().flat_map(|(_, origins)| *origins);
            resources.extend(origins.flat_map(|(_, origin)| origin.resources.iter().cloned()));
            if resources.len() == previous_count {
                return used.into_iter().map(|(block, _)| block).collect();
            }

            providers.extend(
                resources
                    .iter()
                    .filter_map(|resource| self.providers.get(resource).cloned()),
            );
        }
    }

    /// Whether any argument refers to a data source or an ephemeral resource.
    pub fn has_suppliers(&self) -> bool {
        !self.providers.is_empty()
    }

    /// Whether any argument refers to this data source or ephemeral resource.
    pub(crate) fn is_supplier(&self, resource: &ConfigResource) -> bool {
        self.providers.contains_key(resource)
    }
}

impl Origin {
    /// The data sources and ephemeral resources, with their providers.
    fn reads<'a>(&'a self, tree: &'a Tree) -> impl Iterator<Item = (&'a ConfigResource, &'a ProviderConfig)> {
        let read = self
            .resources
            .iter()
            .filter(|resource| resource.resource.mode != Mode::Managed);
        read.filter_map(|resource| Some((resource, &tree.resource(resource)?.provider_config)))
    }
}

/// An argument that is traced as a whole.
struct Leaf {
    path: Path,
    is_ephemeral: bool,
}

/// Lists the arguments, including null and empty ones, which the apply may set.
///
/// A set counts as one argument. So does an ephemeral collection, whose keys can differ in the apply.
fn leaves(value: &Value) -> Vec<Leaf> {
    let mut leaves = Vec::new();
    value.walk(&mut |path, part| {
        let has_parts = match part.data() {
            Data::Object(entries) | Data::Map(_, entries) => {
                !entries.is_empty() && entries.keys().all(|key| key.len() <= MAX_KEY_BYTES)
            }
            Data::List(_, items) | Data::Tuple(items) => !items.is_empty(),
            _ => false,
        };
        let is_split = has_parts && !part.marks().contains(Mark::Ephemeral);
        if !is_split {
            leaves.push(Leaf {
                path: path.clone(),
                is_ephemeral: part.marks_deep().contains(Mark::Ephemeral),
            });
        }
        is_split
    });
    leaves
}

/// Adds the expressions that determine the selected arguments of a block.
pub(crate) fn add_block<'t>(trace: &mut Trace<'t>, tree: &'t Tree, block: &Block, selector: &[Key]) {
    match block {
        Block::Provider(config) => {
            if let Some(block) = tree.provider_block(config) {
                trace.add_body(&Context::of_module(&config.module), &block.body, selector);
            }
        }
        Block::Read(address) => {
            let resource = address.resource.config();
            if let Some(config) = tree.resource(&resource) {
                trace.add_body(
                    &Context::of_resource(&resource.module, config),
                    &config.body,
                    selector,
                );
            }
        }
    }
}

/// Finds the origin of the selected arguments of a block.
///
/// A managed resource has its planned or applied value, so the search ends there.
fn trace(tree: &Tree, block: &Block, selector: &[Key]) -> Origin {
    let mut trace = Trace::new(tree);
    add_block(&mut trace, tree, block, selector);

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

/// Computes [`Origin::is_read_with_applying`].
///
/// `known` caches, for each provider configuration, whether it depends on `terraform.applying`.
fn is_read_with_applying(tree: &Tree, origin: &Origin, known: &mut BTreeMap<ProviderConfig, bool>) -> bool {
    origin.reads(tree).any(|(_, provider)| {
        if let Some(&is_dependent) = known.get(provider) {
            return is_dependent;
        }

        // Cache `false` first, so that the recursion ends if the configuration has a cycle.
        known.insert(provider.clone(), false);
        let origin = trace(tree, &Block::Provider(provider.clone()), &[]);
        let is_dependent = origin.uses_applying || is_read_with_applying(tree, &origin, known);
        known.insert(provider.clone(), is_dependent);
        is_dependent
    })
}
