//! Expands a block into instances according to `count`, `for_each` or `enabled`.
//!
//! If the instances depend on an unknown value, the block is either rejected or deferred to a later plan.

use std::{collections::BTreeMap, fmt::Display, sync::Arc};

use ashlar_config::{ModuleCall, ResourceConfig};
use ashlar_diag::{Diag, DiagKind, Diags};
use ashlar_eval::{ErrorCause, describe_references};
use ashlar_syntax::Expr;
use ashlar_value::{Type, Value};

use super::{Argument, BlockRef, Defect, Expansion, ModuleValues, Rule};

/// The meta-arguments of a block that can determine its instances.
#[derive(Clone, Copy)]
pub(crate) struct RepetitionArguments<'e> {
    pub(crate) count: Option<&'e Expr>,
    pub(crate) for_each: Option<&'e Expr>,
    pub(crate) enabled: Option<&'e Expr>,
}

/// A meta-argument that determines the instances of a block.
struct Repeater {
    error_summary: &'static str,
    /// The type to convert the argument to, if any.
    ty: Option<Type>,
    /// The defects that make the argument invalid, each with its error message.
    rules: &'static [Rule],
    /// Derives the instances from an argument that satisfies the rules.
    instances: fn(&Argument) -> Expansion,
}

const ENABLED: Repeater = Repeater {
    error_summary: "Invalid enabled argument",
    ty: Some(Type::Bool),
    rules: &[
        (
            Defect::Sensitive,
            "The enabled value is sensitive, and the plan would reveal it. Use a non-sensitive value.",
        ),
        (
            Defect::Ephemeral,
            "The enabled value is ephemeral and could change between plan and apply. Use a non-ephemeral value.",
        ),
        (
            Defect::Null,
            "The enabled value is null; it must be true or false.",
        ),
        (
            Defect::Unknown,
            "Planning needs true or false for enabled, but this value is unknown until apply. Apply its \
             dependencies first, or derive it from values that are already known.",
        ),
        (
            Defect::Inconvertible,
            "The enabled value must be true or false: {}.",
        ),
    ],
    instances: |argument| Expansion::Switched(argument.is_true()),
};

const COUNT: Repeater = Repeater {
    error_summary: DiagKind::InvalidCount.summary(),
    ty: Some(Type::Number),
    rules: &[
        (
            Defect::Ephemeral,
            "The count value is ephemeral and could change between plan and apply. Use a non-ephemeral value.",
        ),
        (
            Defect::Null,
            "The count value must be a whole number, but it is null.",
        ),
        (
            Defect::Unknown,
            "Planning needs an exact number for count, but this value is unknown until apply. Apply its \
             dependencies first, or derive it from values that are already known.",
        ),
        (
            Defect::Inconvertible,
            "The count value must be a whole number: {}.",
        ),
        (Defect::Negative, "The count value must not be negative."),
        (
            Defect::OutOfRange,
            "The count value must be a whole number within the supported range.",
        ),
    ],
    instances: |argument| argument.integer().map_or(Expansion::Unknown, Expansion::Count),
};

const FOR_EACH: Repeater = Repeater {
    error_summary: DiagKind::InvalidForEach.summary(),
    ty: None,
    rules: &[
        (
            Defect::Ephemeral,
            "The for_each value is ephemeral and could change between plan and apply. Use a non-ephemeral value.",
        ),
        (
            Defect::Sensitive,
            "The for_each value is sensitive, and instance addresses would reveal its keys. Use a map \
             with non-sensitive keys; its values can be sensitive.",
        ),
        (
            Defect::Null,
            "Found null where for_each needs a collection. Use a map or a string set; an empty one declares no \
             instances.",
        ),
        (
            Defect::Unkeyed,
            "A value of type {} provides no instance keys. Give for_each a map or a string set instead.",
        ),
        (
            Defect::UnknownKeys,
            "Planning needs every key of for_each to address the instances, but the keys are unknown until \
             apply. Use a map with fixed keys, and put the unknown parts in its values.",
        ),
        (
            Defect::NonStringKeys,
            "A for_each set must contain strings, but its element type is {}. Convert the elements to \
             strings, or use a map.",
        ),
        (
            Defect::NullKey,
            "Remove null from this set, for example with toset(compact(...)): for_each names an instance \
             after each element.",
        ),
    ],
    instances: |argument| Expansion::ForEach(by_key(&argument.value)),
};

/// Expands a resource in one module instance. Unknown instance keys are an error unless `may_defer` is set.
pub fn expand_resource(
    config: &ResourceConfig,
    module: &ModuleValues<'_>,
    may_defer: bool,
) -> Result<Expansion, Diags> {
    let name = name_of(&module.module().resources, config);
    let block = BlockRef {
        name: &name,
        span: config.header,
    };
    let arguments = RepetitionArguments {
        count: config.count.as_ref(),
        for_each: config.for_each.as_ref(),
        enabled: config.lifecycle.enabled.as_ref().map(|enabled| &enabled.expr),
    };
    expand_block(block, arguments, module, may_defer)
}

/// Like [`expand_resource`], for a module call.
pub(crate) fn expand_call(
    call: &ModuleCall,
    module: &ModuleValues<'_>,
    may_defer: bool,
) -> Result<Expansion, Diags> {
    let name = name_of(&module.module().calls, call);
    let block = BlockRef {
        name: &format_args!("module.{name}"),
        span: call.header,
    };
    let arguments = RepetitionArguments {
        count: call.count.as_ref(),
        for_each: call.for_each.as_ref(),
        enabled: call.enabled.as_ref().map(|enabled| &enabled.expr),
    };
    expand_block(block, arguments, module, may_defer)
}

/// Finds the name under which `blocks` contains `block`. The search runs only when an error is formatted.
fn name_of<'a, K: Display, B>(blocks: &'a BTreeMap<K, B>, block: &'a B) -> impl Display {
    std::fmt::from_fn(
        move |f| match blocks.iter().find(|(_, other)| std::ptr::eq(*other, block)) {
            Some((name, _)) => name.fmt(f),
            None => f.write_str("The block"),
        },
    )
}

/// Expands a block, and counts its instances against the run's limit.
///
/// If the instances of the enclosing module are unknown, `module` is a *placeholder* for all of them. The result is
/// then always [`Expansion::Unknown`].
pub(crate) fn expand_block(
    block: BlockRef<'_>,
    arguments: RepetitionArguments<'_>,
    module: &ModuleValues<'_>,
    may_defer: bool,
) -> Result<Expansion, Diags> {
    let expansion = evaluate_expansion(arguments, module, may_defer)?;

    let span = arguments
        .count
        .or(arguments.for_each)
        .map_or(block.span, |expr| expr.span);
    module.charge_instances(BlockRef { span, ..block }, &expansion)?;
    Ok(expansion)
}

fn evaluate_expansion(
    arguments: RepetitionArguments<'_>,
    module: &ModuleValues<'_>,
    may_defer: bool,
) -> Result<Expansion, Diags> {
    if module.address.is_placeholder() {
        return Ok(Expansion::Unknown);
    }
    let (repeater, expr) = match arguments {
        RepetitionArguments {
            enabled: Some(expr), ..
        } => (ENABLED, expr),
        RepetitionArguments {
            count: Some(expr), ..
        } => (COUNT, expr),
        RepetitionArguments {
            for_each: Some(expr), ..
        } => (FOR_EACH, expr),
        _ => return Ok(Expansion::Single),
    };

    let scope = &module.scope();
    let argument = Argument::evaluate(expr, scope, repeater.ty.as_ref())?;
    let Some((defect, mut detail)) = argument.violation(repeater.rules) else {
        return Ok((repeater.instances)(&argument));
    };

    let cause = match defect {
        Defect::Unknown | Defect::UnknownKeys if may_defer => return Ok(Expansion::Unknown),
        Defect::Unknown | Defect::UnknownKeys => {
            detail.push_str(
                " To defer this block to a later plan, use --allow-deferral (spec.plan.allowDeferral in a \
                 Workspace).",
            );
            ErrorCause::Unknown
        }
        Defect::Sensitive => ErrorCause::Sensitive,
        Defect::Ephemeral => ErrorCause::Ephemeral,
        _ => ErrorCause::Content,
    };
    let summary = match defect {
        Defect::NonStringKeys | Defect::NullKey => "Invalid for_each set argument",
        _ => repeater.error_summary,
    };
    let diag = Diag::error(summary, detail).at(expr.span);
    Err(diag.with_values(describe_references(expr, scope, cause)).into())
}

/// The entries of a map or an object, or the elements of a set keyed by themselves.
fn by_key(collection: &Value) -> BTreeMap<Arc<str>, Value> {
    if let Some(entries) = collection.as_entries() {
        return BTreeMap::clone(entries);
    }
    let members = collection.as_items().unwrap_or_default().iter();
    members
        .filter_map(|member| Some((member.as_str()?.clone(), member.clone())))
        .collect()
}
