//! Charges instances and planned values to the run's [`Budget`], before they are allocated or encoded.
//!
//! The budget limits the instances, the size of the plan and the memory of one run, so that one configuration cannot
//! exhaust an operator that many tenants share. To *charge* is to add an amount to the budget's totals. A charge that
//! exceeds a limit returns an error that points at the responsible block or expression.

use std::{fmt::Display, sync::Arc};

use ashlar_addr::InstanceKey;
use ashlar_diag::{Diags, Span};
use ashlar_eval::Scope;
use ashlar_funcs::{Budget, Exhausted};
use ashlar_value::{
    Value,
    schema::{AttributeType, Block},
};

use super::{Expansion, ModuleValues};

/// The approximate memory that a module instance needs for each of its declarations.
const DECLARATION_BYTES: usize = 160;

/// A block that has instances, for error messages.
#[derive(Clone, Copy)]
pub(crate) struct BlockRef<'a> {
    /// The address within the module.
    pub(crate) name: &'a dyn Display,
    pub(crate) span: Span,
}

impl ModuleValues<'_> {
    /// Runs `check` on the budget, if the run has one, and reports an exceeded limit at `span`.
    fn enforce(&self, span: Span, check: impl FnOnce(&Budget) -> Result<(), Exhausted>) -> Result<(), Diags> {
        match self.scope().caps().budget() {
            Some(budget) if check(&budget).is_err() => Err(budget.error_at(span).into_iter().collect()),
            _ => Ok(()),
        }
    }

    /// Prefixes a block's name with the address of this module instance.
    fn qualified(&self, name: &dyn Display) -> impl Display {
        std::fmt::from_fn(move |f| {
            if self.address.is_root() {
                write!(f, "{name}")
            } else {
                write!(f, "{}.{name}", self.address)
            }
        })
    }

    /// Charges for the instances of a block, and for their keys, which every stored address repeats.
    pub(crate) fn charge_instances(&self, block: BlockRef<'_>, expansion: &Expansion) -> Result<(), Diags> {
        let count = instance_count(expansion);
        let own_keys = match expansion {
            Expansion::ForEach(each) => each.keys().map(|key| key.len() as u64).sum(),
            _ => 0,
        };
        let module_keys = self.address.0.iter().map(|(_, key)| match key {
            InstanceKey::String(key) => key.len() as u64,
            _ => 0,
        });
        let key_bytes = count.saturating_mul(module_keys.sum()).saturating_add(own_keys);

        let name = self.qualified(block.name);
        self.enforce(block.span, |budget| {
            budget.add_instances(count, &name)?;
            budget.add_planned(key_bytes, &name)
        })
    }

    /// Charges for a value that the plan or the state will contain.
    pub(crate) fn charge_planned(&self, block: BlockRef<'_>, bytes: u64) -> Result<(), Diags> {
        self.enforce(block.span, |budget| {
            budget.add_planned(bytes, &self.qualified(block.name))
        })
    }

    /// Charges for memory that is allocated outside expressions.
    pub(crate) fn charge_memory(&self, bytes: u64, span: Span) -> Result<(), Diags> {
        // The result of `grant` is ignored, because `Budget::check` reports an exceeded limit.
        self.scope()
            .caps()
            .grant(usize::try_from(bytes).unwrap_or(usize::MAX));
        self.enforce(span, Budget::check)
    }

    /// Charges for the parts of a value that a type conversion has copied. The charge lasts as long as the value is in
    /// use.
    pub(crate) fn charge_copy(&self, value: &Value, span: Span) -> Result<(), Diags> {
        // `reservations` collects the memory that is charged from here on, and `assign` ties that memory to `value`.
        let budget = self.scope().caps().budget();
        let reservations = budget.as_deref().map(Budget::reservations);
        let result = self.charge_memory(value.own_size(), span);
        if let Some(reservations) = reservations {
            reservations.assign(Some(value), 0);
        }
        result
    }

    /// Charges for the tables that hold the values of each instance of a called module.
    pub(crate) fn charge_modules(
        &self,
        called: &ashlar_config::Module,
        expansion: &Expansion,
        span: Span,
    ) -> Result<(), Diags> {
        let declarations = called.variables.len()
            + called.locals.len()
            + called.resources.len()
            + called.actions.len()
            + called.outputs.len()
            + called.calls.len();
        let bytes = instance_count(expansion).saturating_mul((declarations * DECLARATION_BYTES) as u64);
        self.charge_memory(bytes, span)
    }
}

fn instance_count(expansion: &Expansion) -> u64 {
    match expansion {
        Expansion::Switched(false) => 0,
        Expansion::Single | Expansion::Switched(true) | Expansion::Unknown => 1,
        Expansion::Count(count) => count.unsigned_abs(),
        Expansion::ForEach(each) => each.len() as u64,
    }
}

/// The size of a block's arguments.
///
/// A null argument normally does not count. The schema fixes the number of arguments, so the limit on instances already
/// bounds the total size of the nulls. An argument with a dynamic type always counts, because its value is encoded
/// together with its actual type, which can be large.
pub(super) fn arguments_size(object: &Value, schema: &Block) -> u64 {
    let has_dynamic_type = |name: &str| {
        let ty = schema.attributes.get(name).map(|attribute| &attribute.ty);
        matches!(ty, Some(AttributeType::Plain(ty)) if ty.has_dynamic())
    };
    let size = |(name, value): (&Arc<str>, &Value)| {
        if has_dynamic_type(name) {
            value.expanded_size_with_type()
        } else if value.is_null() {
            0
        } else {
            value.expanded_size()
        }
    };

    object
        .as_entries()
        .into_iter()
        .flatten()
        .map(size)
        .fold(0, u64::saturating_add)
}
