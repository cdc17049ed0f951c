//! Chooses the [`Rule`] that the apply follows for each provider setting of a new plan. Pure.
//!
//! `plan::digest` calls this before it computes the digest. A setting is *bound* if the approval fixes its value. The
//! settings are those of the plan's providers, and of the data sources and ephemeral resources that supply their
//! arguments.
//!
//! Some settings, such as a value from a data source, differ at every evaluation and cannot be bound. One evaluation
//! does not show that, so [`Binder::draft`] records a [`Doubt`] for each candidate. The caller then evaluates the
//! arguments up to twice more, in *further reads*, and [`Draft::add_read`] resolves the doubts:
//!
//! | Value in the plan, and in the further reads | Conclusion | Rule |
//! |---|---|---|
//! | A, A or A, B, A | The plan's value is valid | [`Rule::Compared`] |
//! | A, B, B | The value changed once | [`Doubt::if_stable`] |
//! | A, B, C | The value differs at every read | [`Doubt::if_varying`] |

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{ConfigResource, Mode as ResourceMode, ProviderConfig};
use ashlar_controller_model::settings::variables::RawValues;
use ashlar_destination::Kind;
use ashlar_plan::{Mode, Op, Plan};
use ashlar_provenance::{Block, BlockArguments, Origin, Origins};
use ashlar_store::kube::WorkspaceKeys;
use ashlar_value::Path;

use super::{
    facts::{Fact, Facts},
    settings::{BoundArguments, BoundDestinations, Rule, Setting, Unbound},
};

/// Everything that the rules for a plan's arguments depend on.
pub(in crate::run) struct Binder<'a> {
    pub(in crate::run) keys: &'a WorkspaceKeys,
    pub(in crate::run) plan: &'a Plan,
    pub(in crate::run) origins: &'a Origins,
    pub(in crate::run) variables: &'a RawValues,
    /// The providers to bind even if no step of the plan depends on their results.
    pub(in crate::run) further_providers: BTreeSet<ProviderConfig>,
    /// The bound settings of an earlier plan of the same kind. If a setting has the same value in both plans, it is
    /// known to be stable.
    pub(in crate::run) earlier: Option<&'a BoundDestinations>,
}

/// The bound arguments of a plan, some of which may need further reads.
pub(in crate::run) struct Draft {
    pub(in crate::run) blocks: BTreeMap<String, BoundArguments>,
    doubts: Vec<Doubt>,
}

/// A compared setting that may differ at every read.
struct Doubt {
    block: Block,
    /// The key of the setting in its block.
    id: String,
    /// The rule if it differs at every read.
    if_varying: Rule,
    /// The rule if all further reads agree with each other, but not with the plan.
    if_stable: Rule,
    /// Set once the second read has differed from the plan, which was the first. The inner value is the setting's hash in
    /// the second read, or `None` if the setting was absent.
    second: Option<Option<String>>,
}

impl Binder<'_> {
    /// Gives each setting a provisional rule. `arguments` has the evaluated arguments of every provider, data source
    /// and ephemeral resource that the plan used.
    pub(in crate::run) fn draft(&self, arguments: &BlockArguments) -> Draft {
        let configured = self.plan.steps.iter().filter_map(|step| match &step.op {
            Op::Configure(config) => Some(config.clone()),
            _ => None,
        });
        let with_step: BTreeSet<_> = configured.collect();

        let mut draft = Draft {
            blocks: BTreeMap::new(),
            doubts: Vec::new(),
        };
        let blocks = self
            .origins
            .with_suppliers(&with_step | &self.further_providers)
            .into_iter();
        for (block, value) in blocks.filter_map(|block| arguments.get_key_value(block)) {
            let has_step =
                matches!(block, Block::Provider(config) if with_step.contains(&config.without_key()));
            let facts = Facts::of(block, value, self.keys);
            let bound = self.bind(block, has_step, &facts, &mut draft.doubts);
            draft.blocks.insert(block.to_string(), bound);
        }
        draft
    }

    /// Binds the settings of one block, and adds those that need further reads to `doubts`.
    ///
    /// `has_step` is set for a provider that a step of the plan configures. Only such a provider can be given its planned
    /// arguments during the apply.
    fn bind(&self, block: &Block, has_step: bool, facts: &Facts, doubts: &mut Vec<Doubt>) -> BoundArguments {
        let unknown = facts
            .unknown
            .iter()
            .map(|path| (path.to_string(), Unbound::Unknown));
        let applying = self
            .origins
            .applying(block)
            .map(|path| (path.to_string(), Unbound::Applying));
        let mut bound = BoundArguments {
            unbound: unknown.chain(applying).collect(),
            settings: BTreeMap::new(),
        };

        let none = Origin::default();
        let origin_of = |path: &Path| self.origins.of(block, path).unwrap_or(&none);
        let issuers: BTreeSet<_> = facts
            .credentials
            .iter()
            .flat_map(|path| data_sources(origin_of(path)))
            .collect();
        let earlier = self
            .earlier
            .and_then(|earlier| earlier.blocks.get(&block.to_string()));

        for (id, fact) in &facts.known {
            let path = fact.path.to_string();
            let origin = origin_of(&fact.path);
            if bound.is_unbound(&path) {
                continue;
            }

            let mut rule = first_rule(fact, origin, &issuers);
            // The setting was read through a provider that depends on `terraform.applying`, so the apply may read
            // another value. Without a step, the block cannot be given the planned value instead.
            if rule == Rule::Planned && !has_step {
                bound.unbound.insert(path, Unbound::Applying);
                continue;
            }
            if rule == Rule::Compared && self.may_differ(origin) {
                // If an earlier plan has bound the same value, the setting is stable and needs no further reads.
                let known = earlier.and_then(|earlier| earlier.settings.get(id));
                match known.filter(|known| known.hash == fact.hash && known.rule.is_bound()) {
                    Some(known) => rule = known.rule,
                    None => doubts.push(self.doubt(block, has_step, id, fact, origin)),
                }
            }

            let setting = Setting {
                path,
                rule,
                hash: fact.hash.clone(),
                is_location: fact.kind == Kind::Location,
                variable: self.role_variable(fact, origin),
            };
            bound.settings.insert(id.clone(), setting);
        }
        bound
    }

    /// Whether a value with this origin can differ between two evaluations.
    ///
    /// That is the case if it comes from a data source or an ephemeral resource. In a destroy, a managed resource
    /// counts too: the refresh evaluates its planned values, whereas the apply uses the stored ones.
    fn may_differ(&self, origin: &Origin) -> bool {
        let is_destroy = self.plan.options.mode == Mode::Destroy;
        let mut resources = origin.resources.iter();
        resources.any(|resource| is_destroy || resource.resource.mode != ResourceMode::Managed)
    }

    fn doubt(&self, block: &Block, has_step: bool, id: &str, fact: &Fact, origin: &Origin) -> Doubt {
        // The apply can use the planned value in two cases, unless that value is ephemeral and therefore not stored:
        // - The block is a provider that a step of the plan configures.
        // - The plan is a destroy, and the value comes from a managed resource. The refresh and the apply evaluate such
        //   a value differently (see `may_differ`), so a comparison could fail forever.
        let needs_planned = self.plan.options.mode == Mode::Destroy
            && origin
                .resources
                .iter()
                .any(|resource| resource.resource.mode == ResourceMode::Managed);
        let can_use_planned = !fact.is_ephemeral && (has_step || needs_planned);
        Doubt {
            block: block.clone(),
            id: id.to_owned(),
            if_varying: if can_use_planned && fact.kind == Kind::Tag {
                Rule::PlannedTag
            } else {
                Rule::Varying
            },
            if_stable: if can_use_planned {
                Rule::Planned
            } else {
                Rule::Compared
            },
            second: None,
        }
    }

    /// If the setting is a role, and equals the whole value of an ephemeral variable, returns the name of that
    /// variable. A preview may use another role, so the digest covers the Workspace's value of the variable instead of
    /// the setting.
    fn role_variable(&self, fact: &Fact, origin: &Origin) -> Option<String> {
        if fact.kind != Kind::Role || !fact.is_ephemeral || !origin.resources.is_empty() {
            return None;
        }

        let name = self.plan.given_again.iter().find(|name| {
            let value = self.variables.get(&***name);
            value.is_some_and(|value| fact.texts == [value.text.trim_matches('"')])
        });
        name.map(ToString::to_string)
    }
}

fn data_sources(origin: &Origin) -> impl Iterator<Item = &ConfigResource> {
    origin
        .resources
        .iter()
        .filter(|resource| resource.resource.mode == ResourceMode::Data)
}

/// The rule that a setting's origin implies. `issuers` has the data sources that supply the provider's credentials.
fn first_rule(fact: &Fact, origin: &Origin, issuers: &BTreeSet<&ConfigResource>) -> Rule {
    if origin.resources.is_empty() && !fact.is_ephemeral {
        Rule::Configured
    } else if fact.kind == Kind::User && data_sources(origin).any(|source| issuers.contains(source)) {
        Rule::Issued
    } else if origin.is_read_with_applying {
        Rule::Planned
    } else {
        Rule::Compared
    }
}

impl Doubt {
    /// Returns the final rule, or `None` if that takes another read.
    ///
    /// One difference could be a real change just after the plan, so it does not prove that the setting always varies.
    fn decide(&mut self, setting: &Setting, facts: &Facts) -> Option<Rule> {
        let hash = facts.hash(&self.id);
        if hash == Some(&setting.hash) || facts.is_unknown(&setting.path) {
            return Some(Rule::Compared);
        }

        // The second read is only recorded. The third shows whether the value keeps changing.
        let second = self.second.replace(hash.map(str::to_owned))?;
        Some(if second.as_deref() == hash {
            self.if_stable
        } else {
            self.if_varying
        })
    }
}

impl Draft {
    pub(in crate::run) fn needs_read(&self) -> bool {
        !self.doubts.is_empty()
    }

    /// Resolves the doubts that the `arguments` of a further read can decide. No doubt remains after two calls.
    pub(in crate::run) fn add_read(&mut self, arguments: &BlockArguments, keys: &WorkspaceKeys) {
        let mut facts = BTreeMap::new();
        self.doubts.retain_mut(|doubt| {
            let bound = self.blocks.get_mut(&doubt.block.to_string());
            let setting = bound.and_then(|bound| bound.settings.get_mut(&doubt.id));
            let (Some(setting), Some((block, value))) = (setting, arguments.get_key_value(&doubt.block))
            else {
                return false;
            };
            let facts = facts
                .entry(block)
                .or_insert_with(|| Facts::of(block, value, keys));

            match doubt.decide(setting, facts) {
                Some(rule) => {
                    setting.rule = rule;
                    false
                }
                None => true,
            }
        });
    }
}
