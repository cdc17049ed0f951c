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

impl Engine<'_> {
    /// The provider configuration, including its key, of a resource instance that is in the configuration.
    ///
    /// The key comes from the resource's `provider` argument, or else from the `providers` argument of a module call.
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
            let key = self.key_from_call(called.0.len(), expr, address);
            key.unwrap_or_else(|| Err(fallback_error(config, None, address)))?
        } else {
            InstanceKey::None
        };

        let provider = config.provider_config.with_key(key);
        check_exists(self.tree, &provider, address, None)?;
        Ok(provider)
    }

    /// The provider configuration for an orphaned or deposed object of a declared resource. An object is *orphaned* if
    /// its instance is no longer in the configuration, and `scope` is then `None`.
    ///
    /// `stored` is the provider configuration that the state records for the object. It is the fallback if the key
    /// cannot be evaluated because its resource instance or module instance is gone.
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

    /// The provider configuration for an object that is destroyed without evaluating a key. If a key is needed, it
    /// comes from `stored`. That fails if the resource now uses another provider block than `stored` does.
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
            Some(config) if stored.without_key() == config.provider_config => stored.clone(),
            Some(config) => return Err(fallback_error(config, Some(stored), address)),
        };
        check_exists(self.tree, &provider, address, deposed)?;
        Ok(provider)
    }

    /// Evaluates the key in the `providers` argument of an enclosing module call. The first `depth` steps of the module
    /// path in `address` identify the called module instance. Returns `None` if that instance does not exist.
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

const KEY_RULES: &[Rule] = &[
    (
        Defect::Sensitive,
        "The key is sensitive, and the state would reveal it.",
    ),
    (
        Defect::Ephemeral,
        "The key is ephemeral, so the state cannot store it.",
    ),
    (
        Defect::Unknown,
        "The key is unknown until apply, so its dependencies must be applied first.",
    ),
    (Defect::Null, "The key is null."),
];

/// Evaluates the key in a provider reference. Numbers and bools convert to strings.
fn evaluate_key(expr: &Expr, scope: &dyn Scope, address: &ResourceInstance) -> Result<InstanceKey, Diags> {
    let key = Argument::evaluate(expr, scope, Some(&Type::String))?;
    let detail = match (key.violation(KEY_RULES), key.value.as_str()) {
        (None, Some(text)) => return Ok(InstanceKey::String(text.clone())),
        (None, None) => "The key must be a string from the provider block's for_each value.".to_owned(),
        (Some((_, problem)), _) => format!("Cannot select a provider instance for {address}. {problem}"),
    };
    let error = Diag::error("Invalid provider instance key", detail);
    Err(error.at(expr.span).into())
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

/// The error for an object whose provider key can neither be evaluated nor be taken from the state.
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

#[cfg(test)]
mod tests {
    use ashlar_diag::Sources;
    use ashlar_eval::MapScope;
    use ashlar_value::{Marks, Value};

    use super::*;

    fn key_of(value: Value) -> Result<InstanceKey, Diags> {
        let mut sources = Sources::new();
        let file = sources.add("main.tf", "local.key");
        let (expr, _) = ashlar_syntax::parse_expression(&sources, file);
        let scope = MapScope::new([("local", Value::object([("key", value)]))]);
        evaluate_key(&expr, &scope, &"pot.a".parse().unwrap())
    }

    #[test]
    fn primitive_keys_convert_to_strings() {
        assert_eq!(key_of(Value::bool(true)), Ok(InstanceKey::String("true".into())));
    }

    #[test]
    fn invalid_keys_are_reported_without_their_values() {
        let secret = || Value::string("hunter2");
        for (value, problem) in [
            (secret().with_marks(Marks::SENSITIVE), "sensitive"),
            (secret().with_marks(Marks::EPHEMERAL), "ephemeral"),
            (Value::dynamic(), "unknown"),
            (Value::null(Type::Dynamic), "null"),
            (Value::object([("a", secret())]), "must be a string"),
        ] {
            let errors = Vec::from_iter(key_of(value).unwrap_err());
            let [error] = errors.as_slice() else {
                panic!("{errors:?}");
            };
            assert_eq!(&*error.summary, "Invalid provider instance key");
            assert!(error.subject.is_some());
            assert!(error.detail.contains(problem));
            assert!(!error.detail.contains("hunter2"));
        }
    }
}
