//! Plans the removal of orphaned and deposed objects.
//!
//! An *orphan* is in the state but no longer in the configuration. A *deposed* object has been replaced, but not
//! destroyed yet.

use std::sync::Arc;

use ashlar_addr::{AbsResource, DeposedKey, InstanceKey, ProviderConfig, ResourceInstance};
use ashlar_config::ResourceConfig;
use ashlar_diag::Diags;
use ashlar_state::{Object, ResourceState};

use super::{
    PlanWalk,
    concurrent::join_limited,
    results::{Record, Visit, merge_visits},
};
use crate::{
    graph::Node,
    model::{DeferredReason, Mode, Reason},
    runtime::{
        Expansion,
        instance::{
            removal::{Removal, SkippedDestroy},
            stored::to_object,
        },
        into_result,
    },
};

/// The instances that the configuration declares for a stored resource.
#[derive(Clone, Copy)]
pub(crate) enum Configured<'c> {
    /// The resource block does not exist.
    NoResource,
    /// The resource block exists, but the module instance does not.
    NoModule(&'c ResourceConfig),
    /// The keys of the resource or its module are unknown, so the objects are only refreshed.
    Unknown(&'c ResourceConfig),
    /// The resource has these instances.
    Instances(&'c ResourceConfig, &'c Expansion),
}

impl<'c> Configured<'c> {
    pub(super) fn config(self) -> Option<&'c ResourceConfig> {
        match self {
            Configured::NoResource => None,
            Configured::NoModule(config) | Configured::Unknown(config) | Configured::Instances(config, _) => {
                Some(config)
            }
        }
    }

    pub(super) fn contains(self, key: &InstanceKey) -> bool {
        matches!(self, Configured::Instances(_, expansion) if expansion.contains(key))
    }

    fn has_unknown_keys(self) -> bool {
        matches!(self, Configured::Unknown(_))
    }
}

/// A stored object that is orphaned or deposed.
struct ObjectToRemove<'s> {
    key: &'s InstanceKey,
    deposed: Option<DeposedKey>,
    object: &'s Arc<Object>,
}

impl PlanWalk<'_, '_> {
    /// Plans the removal of a resource's orphaned and deposed objects. If the resource is still declared, its
    /// configured provider takes precedence over the one in the state.
    pub(super) async fn visit_removals(&self, address: &AbsResource, configured: Configured<'_>) -> Visit {
        let mut records = Vec::new();
        let Some(state) = self.state.resources.get(address) else {
            return Visit::new(Ok(Diags::new()), records);
        };
        if self.engine.hooks.only_reads() {
            return Visit::new(Ok(Diags::new()), records);
        }

        let provider = configured
            .config()
            .map_or(&state.provider, |config| &config.provider_config);
        let removals = self.objects_to_remove(address, state, configured);
        // A data source only has to leave the state.
        if address.resource.mode == ashlar_addr::Mode::Data || removals.is_empty() {
            for ObjectToRemove { key, deposed, .. } in removals {
                let address = address.instance(key.clone());
                records.push(Record::state(&address, deposed, provider, None));
            }
            return Visit::new(Ok(Diags::new()), records);
        }

        let schema = match self.engine.resource_schema(&provider.provider, &address.resource) {
            Ok(schema) => schema,
            Err(errors) => return Visit::new(Err(errors), records),
        };
        // `None` if no `removed` block applies. Otherwise that block decides whether the objects are destroyed or
        // forgotten, even if the state records `destroy = false`.
        let removed_block_destroys = match configured.config() {
            None => self.removed.destroys(address),
            Some(_) => None,
        };

        let visits = removals
            .into_iter()
            .map(|ObjectToRemove { key, deposed, object }| async move {
                let address = address.instance(key.clone());
                let mut records = Vec::new();
                let provider =
                    self.provider_of_removed(&address, deposed, &state.provider_of(key), configured);
                let provider = match provider {
                    Ok(provider) => provider,
                    Err(errors) => return Visit::new(Err(errors), records),
                };

                let skipped = SkippedDestroy::of(self.engine, configured.config(), object);
                let forgets = removed_block_destroys.map_or(skipped.is_some(), |destroys| !destroys);
                // Only OpenTofu reports a reason for `destroy = false`. Otherwise the reason says why the instance is
                // no longer configured, which does not apply to a deposed object.
                let reason = match skipped {
                    Some(SkippedDestroy { reason: Some(reason) }) if forgets => Some(reason),
                    _ if deposed.is_none() => Some(self.delete_reason(configured, &address)),
                    _ => None,
                };

                let removal = Removal {
                    engine: self.engine,
                    address,
                    deposed,
                    provider,
                    schema,
                    reason,
                    forgets,
                };
                let result = self.remove(removal, object, configured, &mut records).await;
                Visit::new(result, records)
            });
        let visits = join_limited(self.engine.max_started(), visits).await;
        Visit::new(merge_visits(visits, &mut records), records)
    }

    /// Whether a target depends on the whole module that contains the orphan. All instances of the orphan are then
    /// selected.
    fn is_module_required(&self, orphan: &AbsResource) -> bool {
        self.options.selection.excludes.is_empty()
            && self
                .graph
                .dependents(&Node::Orphan(orphan.clone()))
                .any(|node| matches!(node, Node::Close(_)))
    }

    /// Lists the orphaned and deposed objects that targeting selects. If the resource's instance keys are unknown, this
    /// also marks its stored instances as deferred to a later plan.
    fn objects_to_remove<'s>(
        &self,
        address: &AbsResource,
        state: &'s ResourceState,
        configured: Configured<'_>,
    ) -> Vec<ObjectToRemove<'s>> {
        let mut removals = Vec::new();
        for (key, instance) in &state.instances {
            let instance_address = address.instance(key.clone());
            if configured.has_unknown_keys() && self.options.mode != Mode::RefreshOnly {
                self.engine
                    .deferrals
                    .lock()
                    .defer(&instance_address, DeferredReason::InstanceCountUnknown);
            }

            let is_selected = match configured {
                Configured::NoResource => {
                    self.options.selection.includes_directly(&instance_address)
                        || self.is_module_required(address)
                }
                // As in Terraform, targeting does not filter the objects of a removed module instance.
                Configured::NoModule(_) => true,
                Configured::Unknown(_) | Configured::Instances(..) => {
                    self.options.selection.includes(&instance_address)
                }
            };
            let is_orphan = is_selected && !configured.contains(key);
            if is_orphan && let Some(object) = &instance.current {
                removals.push(ObjectToRemove {
                    key,
                    deposed: None,
                    object,
                });
            }

            if self.options.selection.includes_directly(&instance_address) {
                for (&deposed, object) in &instance.deposed {
                    removals.push(ObjectToRemove {
                        key,
                        deposed: Some(deposed),
                        object,
                    });
                }
            }
        }
        removals
    }

    fn delete_reason(&self, configured: Configured<'_>, address: &ResourceInstance) -> Reason {
        match configured {
            Configured::NoResource if self.moves.from.contains_key(address) => {
                Reason::DeleteBecauseNoMoveTarget
            }
            Configured::NoResource => Reason::DeleteBecauseNoResourceConfig,
            Configured::NoModule(_) | Configured::Unknown(_) => Reason::DeleteBecauseNoModule,
            Configured::Instances(_, expansion) => match (expansion, &address.key) {
                (Expansion::Count(_), InstanceKey::Int(_)) => Reason::DeleteBecauseCountIndex,
                (Expansion::ForEach(_), InstanceKey::String(_)) => Reason::DeleteBecauseEachKey,
                (Expansion::Switched(_), InstanceKey::None) => Reason::DeleteBecauseEnabledFalse,
                _ => Reason::DeleteBecauseWrongRepetition,
            },
        }
    }

    /// The provider configuration that refreshes and removes an object. `stored` is the one that the state records.
    fn provider_of_removed(
        &self,
        address: &ResourceInstance,
        deposed: Option<DeposedKey>,
        stored: &ProviderConfig,
        configured: Configured<'_>,
    ) -> Result<ProviderConfig, Diags> {
        let engine = self.engine;
        let Some(config) = configured.config() else {
            return engine.provider_from_state(None, address, deposed, stored);
        };
        let Configured::Instances(_, expansion) = configured else {
            return engine.provider_of_orphan(config, address, deposed, stored, None);
        };

        let module = engine.values.instance(&address.resource.module);
        let repetition = expansion.repetition(&address.key);
        // The key in `provider = aws.name[KEY]` can be evaluated only for an instance that is still configured. That is
        // the case when only a deposed object of the instance is removed.
        let scope = match module.as_deref() {
            Some(module) if expansion.contains(&address.key) => Some((module, &repetition)),
            _ => None,
        };
        engine.provider_of_orphan(config, address, deposed, stored, scope)
    }

    /// Refreshes one object and, if this walk plans changes for it, plans its removal.
    async fn remove(
        &self,
        removal: Removal<'_, '_>,
        object: &Object,
        configured: Configured<'_>,
        records: &mut Vec<Record>,
    ) -> Result<Diags, Diags> {
        let plans_removal = self.options.mode != Mode::RefreshOnly && !configured.has_unknown_keys();
        let mut outcome = self
            .read_removal(&removal, object, plans_removal, records)
            .await?;
        let refreshed = outcome
            .refreshed
            .as_ref()
            .map(|decoded| to_object(decoded, removal.schema))
            .transpose()?;

        let Removal {
            address, provider, ..
        } = &removal;
        let deposed = removal.deposed;
        // The result of the refresh is reported even if planning the removal fails.
        records.push(Record::state(address, deposed, provider, refreshed));
        if deposed.is_none() {
            records.extend(self.drift(address, provider, &outcome.previous, outcome.refreshed.as_ref()));
        }

        if !plans_removal {
            return Ok(outcome.diags);
        }

        let change = removal
            .plan_change(outcome.refreshed.as_ref(), &mut outcome.diags)
            .await?;
        if let Some(mut change) = change {
            let is_destroyed = change.action.destroys() && !self.engine.is_deferred(address);
            change.previous_address = self.moves.from.get(address).cloned();
            records.push(Record::Change(Box::new(change)));
            if let (Some(config), None) = (configured.config(), deposed) {
                into_result(self.engine.check_prevent_destroy(address, config, is_destroyed))?;
            }
        }
        Ok(outcome.diags)
    }
}
