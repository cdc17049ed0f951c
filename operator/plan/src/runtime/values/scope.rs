//! Resolves references to values.

use std::sync::Arc;

use ashlar_addr::{InstanceKey, Mode, Provider, Resource};
use ashlar_diag::{Diag, DiagKind, Diags};
use ashlar_eval::{ExprCache, Reference, Scope, Subject, reference_errors};
use ashlar_funcs::FunctionContext;
use ashlar_value::{Dialect, Marks, Value, schema::ProviderSchema};

use super::{ModuleValues, Repetition};

/// The values of a module instance, together with `each`, `count` and `self` for one instance of a block.
pub struct InstanceScope<'v, 'a> {
    values: &'v ModuleValues<'a>,
    repetition: Repetition,
    /// The value of `self`.
    this: Option<Value>,
    /// The value of `caller` in an action's configuration.
    caller: Option<Value>,
    /// Whether the instance has no object, which makes a reference to `self` an error.
    absent: bool,
    /// Whether the apply must get the same results from filesystem functions as the plan.
    tracks_files: bool,
}

impl<'v, 'a> InstanceScope<'v, 'a> {
    pub(super) fn new(values: &'v ModuleValues<'a>, repetition: Repetition, this: Option<Value>) -> Self {
        Self {
            values,
            repetition,
            this,
            caller: None,
            absent: false,
            tracks_files: true,
        }
    }

    /// The scope of a `provider` block or provisioner, which may read files that changed after planning.
    #[must_use]
    pub fn with_changing_files(self) -> Self {
        Self {
            tracks_files: false,
            ..self
        }
    }

    /// The scope of an action's configuration, with the value of `caller`.
    pub(crate) fn with_caller(self, caller: Value) -> Self {
        Self {
            caller: Some(caller),
            ..self
        }
    }

    /// Makes a reference to `self` an error.
    pub(super) fn without_self(self) -> Self {
        Self { absent: true, ..self }
    }
}

impl Scope for InstanceScope<'_, '_> {
    fn check(&self, reference: &Reference<'_>) -> Diags {
        if self.caller.is_some() && matches!(reference.subject, Subject::Caller) {
            return Diags::new();
        }
        ashlar_config::check_reference(self.values.module(), reference)
    }

    fn lookup(&self, reference: &Reference<'_>) -> Result<Value, Diags> {
        let values = self.values;
        let value = match &reference.subject {
            Subject::Var(name) => values.variables.get(name).and_then(|cell| cell.get().cloned()),
            Subject::Local(name) => values.locals.get(name).and_then(|cell| cell.get().cloned()),
            Subject::Resource(resource) => values
                .resource(resource)
                .cloned()
                .or_else(|| values.partial_value(resource, &reference.key)),
            Subject::List { kind, name } => {
                let list = Resource::new(Mode::List, kind.clone(), name.clone());
                values.resource(&list).cloned()
            }
            Subject::Module { call, .. } => values.call_value(call),
            Subject::Path(name) => match &**name {
                "module" => Some(Value::string(&values.member.folder)),
                "root" => Some(Value::string(".")),
                "cwd" => values.shared.caps.original_cwd().ok().map(Value::string),
                _ => None,
            },
            Subject::Terraform(name) => match &**name {
                "workspace" => Some(Value::string(values.shared.workspace)),
                "applying" => {
                    let applying = values.shared.final_values.is_some();
                    Some(Value::bool(applying).with_marks(Marks::APPLYING))
                }
                _ => None,
            },
            Subject::Each(name) => match (&**name, &self.repetition.each) {
                ("key", Some((key, _))) => Some(key.clone()),
                ("value", Some((_, value))) => Some(value.clone()),
                _ => None,
            },
            Subject::Count(name) if &**name == "index" => self.repetition.count_index.clone(),
            Subject::SelfRef if self.absent => {
                let detail = "self is not available because the instance could not be created.";
                return Err(Diag::error("Invalid index", detail).at(reference.span).into());
            }
            Subject::SelfRef => self.this.clone(),
            Subject::Caller => self.caller.clone(),
            _ => None,
        };
        value.ok_or_else(|| unresolved_error(values, reference))
    }

    fn caps(&self) -> &dyn FunctionContext {
        self.values.shared.caps
    }

    fn tracks_files(&self) -> bool {
        self.tracks_files
    }

    fn cache(&self) -> Option<&ExprCache> {
        // Only an expression that is evaluated for several instances can benefit from the cache.
        let mut path = self.values.address.0.iter();
        let is_repeated = self.repetition.count_index.is_some()
            || self.repetition.each.is_some()
            || path.any(|(_, key)| *key != InstanceKey::None);
        is_repeated.then_some(&self.values.shared.cache)
    }

    fn dialect(&self) -> Dialect {
        self.values.module().dialect
    }

    fn provider(&self, local: &str) -> Option<(Provider, Arc<ProviderSchema>)> {
        let values = self.values;
        values.module().function_provider(local, values.shared.schemas)
    }

    fn is_console(&self) -> bool {
        self.values.shared.is_console
    }
}

fn unresolved_error(values: &ModuleValues<'_>, reference: &Reference<'_>) -> Diags {
    let (summary, detail) = match &reference.subject {
        Subject::Var(name) if !values.variables.contains_key(name) => {
            let known = values.variables.keys().map(|known| &**known);
            return reference_errors::variable(reference, name, known).into();
        }
        Subject::Local(name) if !values.locals.contains_key(name) => {
            let known = values.locals.keys().map(|known| &**known);
            return reference_errors::local(reference, name, known).into();
        }
        Subject::Path(name) => return reference_errors::path(reference, name).into(),
        Subject::Terraform(name) => return reference_errors::terraform(reference, name).into(),
        Subject::Each(_) => (
            "Reference to \"each\" in context without for_each",
            "each.key and each.value are only available in a block that sets for_each.",
        ),
        Subject::Count(_) => (
            "Reference to \"count\" in non-counted context",
            "count.index is only available in a block that sets count.",
        ),
        Subject::SelfRef => (
            DiagKind::InvalidSelf.summary(),
            "self is only available in the postcondition, provisioner and connection blocks of a resource.",
        ),
        _ => (
            "Invalid reference",
            "The referenced object is not declared or cannot be used in this context.",
        ),
    };
    Diag::error(summary, detail).at(reference.span).into()
}
