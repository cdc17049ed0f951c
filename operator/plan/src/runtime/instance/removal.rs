//! Plans the removal of an orphaned or deposed object, or of any object in destroy mode.

use std::sync::Arc;

use ashlar_addr::{DeposedKey, ProviderConfig, ResourceInstance};
use ashlar_config::ResourceConfig;
use ashlar_diag::{Diag, Diags};
use ashlar_port::{PlanRequest, Provider};
use ashlar_state::Object;
use ashlar_value::{Dialect, Value, schema::Schema};

use super::{DecodedObject, locate::Reader, refresh::refresh, stored::read_stored};
use crate::{
    model::{Action, Change, Options, Reason, unmarked},
    runtime::{Engine, extend_or_fail, locate_optional},
};

/// An object to destroy or forget.
pub struct Removal<'w, 'a> {
    /// The context of the walk.
    pub engine: &'w Engine<'a>,
    /// Its address.
    pub address: ResourceInstance,
    /// Its key, if it is deposed.
    pub deposed: Option<DeposedKey>,
    /// Its provider's configuration.
    pub provider: ProviderConfig,
    /// Its schema.
    pub schema: &'w Schema,
    /// The reason for the removal.
    pub reason: Option<Reason>,
    /// Whether the object is forgotten instead of destroyed.
    pub forgets: bool,
}

/// The result of planning a removal.
pub struct RemovalOutcome {
    /// The upgraded object, before the refresh.
    pub previous: DecodedObject,
    /// The refreshed object, or `None` if it no longer exists.
    pub refreshed: Option<DecodedObject>,
    /// The change, unless the object no longer exists or was only refreshed.
    pub change: Option<Change>,
    /// Warnings.
    pub diags: Diags,
}

/// Indicates that `lifecycle { destroy = false }` applies to an object, so the object is forgotten instead of
/// destroyed.
#[derive(Clone, Copy)]
pub(crate) struct SkippedDestroy {
    /// The reason that the change reports. Terraform reports none.
    pub(crate) reason: Option<Reason>,
}

impl SkippedDestroy {
    /// Returns `None` if the object is to be destroyed. Both dialects honor `destroy = false` in the configuration.
    /// OpenTofu also honors the copy of that setting in the state, `skip_destroy`.
    pub(crate) fn of(engine: &Engine<'_>, config: Option<&ResourceConfig>, object: &Object) -> Option<Self> {
        let is_configured = config.is_some_and(|config| config.lifecycle.skips_destroy());
        let reason = match engine.tree.root().dialect {
            Dialect::Terraform if is_configured => None,
            Dialect::OpenTofu if is_configured => Some(Reason::ForgotBecauseLifecycleDestroyInConfig),
            Dialect::OpenTofu if object.skip_destroy => Some(Reason::ForgotBecauseLifecycleDestroyInState),
            Dialect::OpenTofu | Dialect::Terraform => return None,
        };
        Some(Self { reason })
    }
}

impl Removal<'_, '_> {
    /// Upgrades and refreshes the object, and plans its removal if `plan` is set.
    pub async fn plan(
        &self,
        stored: &Object,
        options: &Options,
        plan: bool,
    ) -> Result<RemovalOutcome, Diags> {
        let mut outcome = self.read(stored, options, plan).await?;
        if plan {
            outcome.change = self
                .plan_change(outcome.refreshed.as_ref(), &mut outcome.diags)
                .await?;
        }
        Ok(outcome)
    }

    /// Upgrades and refreshes the object. The outcome has no change.
    pub(crate) async fn read(
        &self,
        stored: &Object,
        options: &Options,
        plans_removal: bool,
    ) -> Result<RemovalOutcome, Diags> {
        let provider = &*self.engine.provider(&self.provider)?;
        if stored.has_unconfirmed_update()
            && self.engine.hooks.remembers_failures()
            && self.needs_refresh(plans_removal)
            && let Some(outcome) = Box::pin(self.read_unconfirmed(provider, stored)).await?
        {
            return Ok(outcome);
        }

        let (previous, mut diags) =
            read_stored(self.engine, provider, &self.address, self.schema, stored, None).await?;

        let mut refreshed = Some(previous.clone());
        if options.refresh && self.needs_refresh(plans_removal) {
            let (decoded, new_diags) =
                refresh(self.engine, provider, &self.address, self.schema, &previous, None).await?;
            diags.extend(new_diags);
            refreshed = decoded.present();
        }

        Ok(RemovalOutcome {
            previous,
            refreshed,
            change: None,
            diags,
        })
    }

    /// Reads an object whose last update did not succeed, and may have renamed it. Returns `None` if it is not found.
    async fn read_unconfirmed(
        &self,
        provider: &dyn Provider,
        stored: &Object,
    ) -> Result<Option<RemovalOutcome>, Diags> {
        let reader = Reader {
            engine: self.engine,
            provider,
            address: &self.address,
            schema: self.schema,
            body: None,
        };
        let found = reader.locate(&reader.versions(stored).await?).await?;
        Ok(found.map(|found| RemovalOutcome {
            previous: found.version,
            refreshed: Some(found.current),
            change: None,
            diags: Diags::new(),
        }))
    }

    /// Whether to read the object. Terraform does not refresh an object that it plans to forget, but OpenTofu does.
    pub(crate) fn needs_refresh(&self, plans_removal: bool) -> bool {
        let plans_to_forget = self.forgets && plans_removal;
        !plans_to_forget || self.engine.tree.root().dialect == Dialect::OpenTofu
    }

    /// Plans to forget or destroy the refreshed object, if it still exists.
    pub(crate) async fn plan_change(
        &self,
        refreshed: Option<&DecodedObject>,
        diags: &mut Diags,
    ) -> Result<Option<Change>, Diags> {
        let Some(object) = refreshed else { return Ok(None) };
        if self.forgets {
            return Ok(Some(self.forget(object)));
        }
        let provider = &*self.engine.provider(&self.provider)?;
        self.plan_delete(provider, object, diags).await.map(Some)
    }

    /// Plans to destroy `object`. The provider is called only if it has the `plan_destroy` capability.
    pub async fn plan_delete(
        &self,
        provider: &dyn Provider,
        object: &DecodedObject,
        diags: &mut Diags,
    ) -> Result<Change, Diags> {
        let capabilities = self.engine.schemas.get(&self.provider.provider);
        if !capabilities.is_some_and(|capabilities| capabilities.plan_destroy) {
            return Ok(self.removal_change(Action::Delete, object));
        }

        let null = Value::null(self.engine.object_type(self.schema));
        let prior = unmarked(&object.value);
        let meta = self.engine.provider_meta(&self.address.resource)?;
        let request = PlanRequest {
            kind: &self.address.resource.resource.kind,
            prior: &prior,
            proposed: &null,
            config: &null,
            private: &object.private,
            identity: object.identity.as_ref(),
            deferral_allowed: self.engine.may_defer,
            meta: meta.as_ref(),
        };
        let response = self.engine.with_permit(provider.plan(request)).await;

        let config = self.engine.tree.resource(&self.address.resource.config());
        let body = config.map(|config| &config.body);
        extend_or_fail(diags, locate_optional(response.diags, body, &self.address))?;

        let planned = response.value;
        if self
            .engine
            .record_deferral(provider, &self.address, planned.deferred)?
        {
            return Ok(self.removal_change(Action::Delete, object));
        }
        if !planned.state.as_ref().is_some_and(Value::is_null) {
            let detail = format!(
                "The provider did not return null when planning to destroy {}. Report this bug to the \
                 provider's developers.",
                self.address
            );
            return Err(Diag::error("Provider produced invalid plan", detail).into());
        }

        Ok(Change {
            private: planned.private.into(),
            after_identity: planned.identity,
            ..self.removal_change(Action::Delete, object)
        })
    }

    /// Plans to forget `object`. As in Terraform, the change omits the identity.
    pub(crate) fn forget(&self, object: &DecodedObject) -> Change {
        Change {
            before_identity: None,
            ..self.removal_change(Action::Forget, object)
        }
    }

    fn removal_change(&self, action: Action, object: &DecodedObject) -> Change {
        let address = self.address.clone();
        let provider = self.provider.clone();
        let null = Value::null(self.engine.object_type(self.schema));
        Change {
            deposed: self.deposed,
            reason: self.reason,
            private: Arc::clone(&object.private),
            before_identity: object.identity.clone(),
            dependencies: object.dependencies.clone(),
            create_before_destroy: object.create_before_destroy,
            ..Change::new(address, provider, action, object.value.clone(), null)
        }
    }
}

#[doc(hidden)]
pub use self::RemovalOutcome as Removed;
