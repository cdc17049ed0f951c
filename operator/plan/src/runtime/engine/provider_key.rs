//! Selects the provider instance for a resource instance, if the provider block uses `for_each`. OpenTofu only.
//!
//! The selection is stored in the change and in the state, and apply does not repeat it. Behavior reference: OpenTofu
//! `internal/tofu/node_resource_abstract_instance.go`, `eval_provider.go`.

use ashlar_addr::{DeposedKey, InstanceKey, ModuleInstance, ProviderConfig, ResourceInstance};
use ashlar_config::{ResourceConfig, Tree};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::Scope;
use ashlar_syntax::Expr;
use ashlar_value::Type;

use super::Engine;
use crate::runtime::{Argument, Defect, ModuleValues, Repetition, Rule};

/// `{address}` is replaced with the address of the resource instance.
const KEY_RULES: &[Rule] = &[
    (
        Defect::Sensitive,
        "The provider instance key for {address} is stored in the state and shown in plans, so it cannot be \
         sensitive.",
    ),
    (
        Defect::Ephemeral,
        "The provider instance key for {address} is stored in the state and shown in plans, so it cannot be \
         ephemeral.",
    ),
    (
        Defect::Null,
        "The provider instance key for {address} must not be null.",
    ),
    (
        Defect::Unknown,
        "The provider instance key for {address} is unknown until apply. Use a value that is known during \
         planning, or apply its dependencies first.",
    ),
    (
        Defect::Inconvertible,
        "The provider instance key must be a string: {}.",
    ),
];

impl Engine<'_> {
    /// The provider configuration of an instance that is configured.
    pub fn provider_of(
        &self,
        config: &ResourceConfig,
        module: &ModuleValues<'_>,
        address: &ResourceInstance,
        repetition: &Repetition,
    ) -> Result<ProviderConfig, Diags> {
        let key = if let Some(expr) = &config.provider_key {
            evaluate_key(expr, &module.instance_scope(repetition.clone(), None), address)?
        } else if let Some((called, expr)) = &config.passed_key {
            self.key_from_call(called.0.len(), expr, address)
                .ok_or_else(|| fallback_error(config, None, address))??
        } else {
            InstanceKey::None
        };
        let provider = config.provider_config.with_key(key);
        check_exists(self.tree, &provider, address, None)?;
        Ok(provider)
    }

    /// The provider configuration for an orphaned or deposed object of a declared resource. Falls back to `stored` if
    /// the key can no longer be evaluated.
    pub(crate) fn provider_of_orphan(
        &self,
        config: &ResourceConfig,
        address: &ResourceInstance,
        deposed: Option<DeposedKey>,
        stored: &ProviderConfig,
        scope: Option<(&ModuleValues<'_>, &Repetition)>,
    ) -> Result<ProviderConfig, Diags> {
        let evaluated_key = match (&config.provider_key, &config.passed_key) {
            (Some(expr), _) => scope.map(|(module, repetition)| {
                evaluate_key(expr, &module.instance_scope(repetition.clone(), None), address)
            }),
            (None, Some((called, expr))) => self.key_from_call(called.0.len(), expr, address),
            (None, None) => Some(Ok(InstanceKey::None)),
        };
        let provider = match evaluated_key {
            Some(key) => config.provider_config.with_key(key?),
            None => return self.provider_from_state(Some(config), address, deposed, stored),
        };
        check_exists(self.tree, &provider, address, deposed)?;
        Ok(provider)
    }

    /// The provider configuration for an object that is destroyed without evaluating a key. Any key comes from
    /// `stored`.
    pub(crate) fn provider_from_state(
        &self,
        config: Option<&ResourceConfig>,
        address: &ResourceInstance,
        deposed: Option<DeposedKey>,
        stored: &ProviderConfig,
    ) -> Result<ProviderConfig, Diags> {
        let provider = match config {
            None => stored.clone(),
            Some(config) if config.provider_key.is_none() && config.passed_key.is_none() => {
                config.provider_config.clone()
            }
            Some(config) if stored.whole() == config.provider_config => stored.clone(),
            Some(config) => return Err(fallback_error(config, Some(stored), address)),
        };
        check_exists(self.tree, &provider, address, deposed)?;
        Ok(provider)
    }

    /// Evaluates the key in the `providers` argument of the enclosing module call at `depth`. Returns `None` if that
    /// module instance does not exist.
    fn key_from_call(
        &self,
        depth: usize,
        expr: &Expr,
        address: &ResourceInstance,
    ) -> Option<Result<InstanceKey, Diags>> {
        let steps = address.resource.module.0.get(..depth)?;
        let (_, outer) = steps.split_last()?;
        let called = self.values.instance(&ModuleInstance(steps.into()))?;
        let caller = self.values.instance(&ModuleInstance(outer.into()))?;
        let scope = caller.instance_scope(called.repetition.clone(), None);
        Some(evaluate_key(expr, &scope, address))
    }
}

fn evaluate_key(expr: &Expr, scope: &dyn Scope, address: &ResourceInstance) -> Result<InstanceKey, Diags> {
    let key = Argument::evaluate(expr, scope, Some(&Type::String))?;
    let Some((_, detail)) = key.violation(KEY_RULES) else {
        return Ok(InstanceKey::String(
            key.value.as_str().cloned().unwrap_or_default(),
        ));
    };
    let detail = detail.replace("{address}", &address.to_string());
    Err(Diag::error("Invalid provider instance key", detail)
        .at(expr.span)
        .into())
}

/// Fails if the provider instance does not exist, because its key was removed or `for_each` was added or removed.
fn check_exists(
    tree: &Tree,
    provider: &ProviderConfig,
    address: &ResourceInstance,
    deposed: Option<DeposedKey>,
) -> Result<(), Diags> {
    let block = tree.provider_block(provider);
    let instances = block.and_then(|block| block.instances.as_ref());
    let deposed_suffix = deposed
        .map(|key| format!(" (deposed object {key})"))
        .unwrap_or_default();
    let detail = match (&provider.key, instances) {
        (InstanceKey::None, None) => return Ok(()),
        (InstanceKey::String(key), Some(instances)) if instances.contains_key(key) => return Ok(()),
        (InstanceKey::None, Some(_)) => format!(
            "{address}{deposed_suffix} is managed by {provider}, but that provider block now uses for_each. Select \
             a provider instance in the resource block, or remove for_each until the object is removed \
             from the state."
        ),
        _ => format!(
            "{address}{deposed_suffix} is managed by {provider}, which is not in the configuration. Add its key to \
             the provider's for_each value, and keep the key until the object is destroyed."
        ),
    };
    Err(Diag::error("Provider instance not present", detail).into())
}

fn fallback_error(
    config: &ResourceConfig,
    stored: Option<&ProviderConfig>,
    address: &ResourceInstance,
) -> Diags {
    let now = &config.provider_config;
    let before = stored.map_or_else(
        || "a different provider configuration".to_owned(),
        ToString::to_string,
    );
    let detail = format!(
        "Cannot select a provider instance to destroy {address}: the state records {before}, but the \
         resource now uses {now}. Restore the previous provider argument until the object is destroyed."
    );
    Diag::error("Unable to use fallback provider from state", detail).into()
}
