//! Plans the removal of orphaned and deposed objects.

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
            removal::{Removal, skips_destroy},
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

impl PlanWalk<'_, '_> {
    /// Plans the removal of a resource's orphaned and deposed objects. If the resource is still declared, its
    /// configured provider takes precedence over the one in the state.
    pub(super) async fn visit_removals(&self, address: &AbsResource, configured: Configured<'_>) -> Visit {
        let mut records = Vec::new();
        let stored = self.state.resources.get(address);
        let Some(state) = stored.filter(|_| !self.engine.hooks.only_reads()) else {
            return Visit::new(Ok(Diags::new()), records);
        };
        let provider = configured
            .config()
            .map_or(&state.provider, |config| &config.provider_config);
        let removals = self.objects_to_remove(address, state, configured);
        if address.resource.mode == ashlar_addr::Mode::Data || removals.is_empty() {
            for (key, deposed, _) in removals {
                let address = address.instance(key.clone());
                records.push(Record::state(&address, deposed, provider, None));
            }
            return Visit::new(Ok(Diags::new()), records);
        }
        let schema = match self.engine.resource_schema(&provider.provider, &address.resource) {
            Ok(schema) => schema,
            Err(errors) => return Visit::new(Err(errors), records),
        };
        let destroy_setting = match configured.config() {
            None => self.removed.destroys(address),
            Some(_) => None,
        };
        let visits = removals.into_iter().map(|(key, deposed, object)| async move {
            let (address, mut records) = (address.instance(key.clone()), Vec::new());
            let provider =
                match self.provider_of_removed(&address, deposed, &state.provider_of(key), configured) {
                    Ok(provider) => provider,
                    Err(errors) => return Visit::new(Err(errors), records),
                };
            let (is_skipped, forget_reason) = skips_destroy(self.engine, configured.config(), object);
            let forgets = destroy_setting.map_or(is_skipped, |destroys| !destroys);
            let delete_reason = deposed
                .is_none()
                .then(|| self.delete_reason(configured, &address));
            let removal = Removal {
                engine: self.engine,
                address,
                deposed,
                provider,
                schema,
                reason: forget_reason.filter(|_| forgets).or(delete_reason),
                forgets,
            };
            Visit::new(
                self.remove(removal, object, configured, &mut records).await,
                records,
            )
        });
        let visits = join_limited(self.engine.max_started(), visits).await;
        Visit::new(merge_visits(visits, &mut records), records)
    }

    /// Whether a target depends on the whole module of an orphan, which selects all instances of the orphan.
    fn is_module_required(&self, orphan: &AbsResource) -> bool {
        self.options.selection.excludes.is_empty()
            && self
                .graph
                .dependents(&Node::Orphan(orphan.clone()))
                .any(|node| matches!(node, Node::Close(_)))
    }

    /// Lists the selected objects that are orphaned or deposed, and defers the instances if their keys are unknown.
    fn objects_to_remove<'s>(
        &self,
        address: &AbsResource,
        state: &'s ResourceState,
        configured: Configured<'_>,
    ) -> Vec<(&'s InstanceKey, Option<DeposedKey>, &'s Arc<Object>)> {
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
            let orphan = is_selected && !configured.contains(key);
            if let (Some(object), true) = (&instance.current, orphan) {
                removals.push((key, None, object));
            }
            if self.options.selection.includes_directly(&instance_address) {
                let deposed = instance.deposed.iter();
                removals.extend(deposed.map(|(deposed, object)| (key, Some(*deposed), object)));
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
        let declared_in = module.as_deref().filter(|_| expansion.contains(&address.key));
        let configured = declared_in.map(|module| (module, &repetition));
        engine.provider_of_orphan(config, address, deposed, stored, configured)
    }

    async fn remove(
        &self,
        removal: Removal<'_, '_>,
        object: &Object,
        configured: Configured<'_>,
        records: &mut Vec<Record>,
    ) -> Result<Diags, Diags> {
        let plans = self.options.mode != Mode::RefreshOnly && !configured.has_unknown_keys();
        let mut outcome = self.read_removal(&removal, object, plans, records).await?;
        let refreshed = outcome
            .refreshed
            .as_ref()
            .map(|decoded| to_object(decoded, removal.schema))
            .transpose()?;
        let (address, deposed, provider) = (&removal.address, removal.deposed, &removal.provider);
        // The result of the refresh is reported even if planning the removal fails.
        records.push(Record::state(address, deposed, provider, refreshed));
        if deposed.is_none() {
            records.extend(self.drift(address, provider, &outcome.previous, outcome.refreshed.as_ref()));
        }
        if plans
            && let Some(mut change) = removal
                .plan_change(outcome.refreshed.as_ref(), &mut outcome.diags)
                .await?
        {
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
