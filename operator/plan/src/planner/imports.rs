//! Evaluates `import` blocks. When the graph walk visits a resource, the blocks that import into it are evaluated once
//! for each instance of the module that declares them.
//!
//! Behavior reference: Terraform `internal/terraform/eval_import.go`, `node_resource_plan.go`.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use ashlar_addr::{
    AbsResource, ConfigResource, InstanceKey, ModuleInstance, ProviderConfig, ResourceInstance,
};
use ashlar_config::{Import, Tree, import_elements, import_target};
use ashlar_diag::{Diag, DiagKind, Diags};
use ashlar_eval::{ErrorCause, Scope, describe_references, evaluate_as};
use ashlar_graph::Graph;
use ashlar_syntax::Expr;
use ashlar_value::{Marks, Type, Value};

use crate::{
    graph::{Node, import_resource},
    model::{Importing, Selection, resource_schema},
    runtime::{Argument, BlockRef, Defect, Engine, Expansion, ModuleValues, Repetition, Rule, into_result},
};

/// The pending imports into one resource.
#[derive(Default)]
pub(crate) struct ImportTargets {
    /// The instances to import into, with the ID or identity of each.
    pub(crate) known: BTreeMap<ResourceInstance, Importing>,
    /// The module instances in which an import has an unknown `for_each` value.
    unknown_in: BTreeSet<ModuleInstance>,
}

impl ImportTargets {
    /// The import for an instance that has no object, if there is one.
    ///
    /// If the targets of an `import` block are unknown, the instance may be one of them and must not be created. The
    /// result is then an import with an unknown ID, which defers the instance to a later plan.
    pub(crate) fn of(&self, address: &ResourceInstance) -> Option<Importing> {
        if let Some(importing) = self.known.get(address) {
            return Some(importing.clone());
        }
        let may_be_target = self.has_unknown_targets(&address.resource.module);
        may_be_target.then(|| Importing::Id(Value::unknown(Type::String)))
    }

    /// Fails if an import names an instance of `resource` that its expansion does not have.
    pub(crate) fn check_keys(&self, resource: &AbsResource, expansion: &Expansion) -> Result<(), Diags> {
        // The instances of a resource are adjacent in the map, and the one without a key sorts first.
        let first = resource.instance(InstanceKey::None);
        let targets = self.known.range(first..).map(|(target, _)| target);
        let own_targets = targets.take_while(|target| target.resource == *resource);
        reject_missing(own_targets.filter(|target| !expansion.contains(&target.key)))
    }

    /// Whether an import in the module instance or one of its ancestors has unknown targets.
    fn has_unknown_targets(&self, module: &ModuleInstance) -> bool {
        let mut ancestors = (0..=module.0.len()).map(|depth| ModuleInstance(module.0[..depth].into()));
        !self.unknown_in.is_empty() && ancestors.any(|ancestor| self.unknown_in.contains(&ancestor))
    }
}

/// Evaluates the imports into a resource, omitting instances for which `is_managed` is true. If several modules import
/// into one instance, the outermost takes precedence.
pub(crate) fn targets(
    engine: &Engine<'_>,
    resource: &ConfigResource,
    provider: &ProviderConfig,
    selection: &Selection,
    is_managed: impl Fn(&ResourceInstance) -> bool,
) -> Result<ImportTargets, Diags> {
    let mut result = ImportTargets::default();
    let mut diags = Diags::new();

    let all_blocks = engine.tree.imports_into(resource);
    for blocks in all_blocks.chunk_by(|(module, _), (next_module, _)| module == next_module) {
        let (declaring_module, _) = blocks[0];
        let addresses = addresses_by_ancestor(engine, resource, declaring_module.0.len(), selection);
        for module in engine.values.known_instances(declaring_module) {
            // An import in the root module is always evaluated. An import in a child module is skipped if an outer
            // module already imports into its target. It is also skipped if targeting excludes its target, because the
            // values that it refers to can then be unknown. That includes `for_each`, which is needed to find the
            // targets, so a module instance without any selected target is skipped as a whole.
            let known = addresses.get(&module.address).map_or(&[][..], Vec::as_slice);
            if !module.address.is_root() && !selection.may_include_within(&module.address, resource, known) {
                continue;
            }
            let is_needed = |to: &ResourceInstance| {
                module.address.is_root() || (selection.includes(to) && result.of(to).is_none())
            };
            let imports = blocks.iter().map(|(_, import)| *import);
            let mut errors = Diags::new();
            let own = targets_in(
                engine,
                &module,
                imports,
                resource,
                provider,
                is_needed,
                &mut errors,
            )?;
            diags.extend(in_module(errors, &module.address, &module.address));
            result.known.extend(own.known);
            result.unknown_in.extend(own.unknown_in);
        }
    }

    result.known.retain(|address, _| !is_managed(address));
    into_result(diags).map(|_| result)
}

/// Groups the addresses of a resource by their enclosing module instance at `depth`. Only exclusions need the result, so
/// it is empty without them.
fn addresses_by_ancestor(
    engine: &Engine<'_>,
    resource: &ConfigResource,
    depth: usize,
    selection: &Selection,
) -> BTreeMap<ModuleInstance, Vec<AbsResource>> {
    let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
    if !selection.excludes.is_empty() {
        for (_, address) in engine.values.resource_addresses(resource) {
            let ancestor = ModuleInstance(address.module.0[..depth].into());
            groups.entry(ancestor).or_default().push(address);
        }
    }
    groups
}

/// Adds `address` to the errors of an import in a child module, because all instances of that module share the block's
/// source range. As in Terraform, the errors of the root module's imports have no address.
fn in_module(errors: Diags, module: &ModuleInstance, address: &impl fmt::Display) -> Diags {
    if module.is_root() {
        errors
    } else {
        errors.map(|error| error.or_address(address))
    }
}

/// Evaluates the `import` blocks of one module instance. Fails only if an evaluation limit is exceeded, and adds all
/// other errors to `diags`.
fn targets_in<'i>(
    engine: &Engine<'_>,
    module: &ModuleValues<'_>,
    imports: impl Iterator<Item = &'i Import>,
    resource: &ConfigResource,
    provider: &ProviderConfig,
    is_needed: impl Fn(&ResourceInstance) -> bool,
    diags: &mut Diags,
) -> Result<ImportTargets, Diags> {
    let mut result = ImportTargets::default();
    for import in imports {
        let name = fmt::from_fn(|f| write!(f, "The import into {resource}"));
        let block = BlockRef {
            name: &name,
            span: import.to.span,
        };

        // The `each.key` and `each.value` of every instance of the block.
        let elements = match &import.for_each {
            None => vec![None],
            Some(for_each) => match import_elements(for_each, &module.scope()) {
                Ok(Some(elements)) => {
                    let count = Expansion::Count(i64::try_from(elements.len()).unwrap_or(i64::MAX));
                    let span = for_each.span;
                    module.charge_instances(BlockRef { span, ..block }, &count)?;
                    elements.into_iter().map(Some).collect()
                }
                Ok(None) if engine.may_defer => {
                    result.unknown_in.insert(module.address.clone());
                    continue;
                }
                Ok(None) => {
                    diags.push(unknown_for_each(for_each, &module.scope()));
                    continue;
                }
                Err(errors) => {
                    diags.extend(errors);
                    continue;
                }
            },
        };

        for each in elements {
            let repetition = Repetition {
                count_index: None,
                each: each.clone(),
            };
            let scope = module.instance_scope(repetition, None);
            let Some(mut to) = diags.take(import_target(&import.to, each.as_ref(), &scope)) else {
                continue;
            };
            to.resource.module = ModuleInstance([&*module.address.0, &*to.resource.module.0].concat().into());
            if !is_needed(&to) {
                continue;
            }

            let importing = evaluate_importing(engine, import, resource, provider, &scope)
                .map_err(|errors| in_module(errors, &module.address, &to));
            let Some(importing) = diags.take(importing) else {
                continue;
            };
            let (Importing::Id(value) | Importing::Identity(value)) = &importing;
            module.charge_planned(block, value.expanded_size())?;

            // Duplicates among literal addresses were reported when the configuration was loaded.
            let is_computed = import.for_each.is_none() && import.computed_keys().next().is_some();
            let is_duplicate = result.known.insert(to.clone(), importing).is_some();
            if is_duplicate && is_computed {
                diags.push(duplicate_error(import, &to));
            }
        }
    }
    Ok(result)
}

fn duplicate_error(import: &Import, to: &ResourceInstance) -> Diag {
    let summary = format!("Duplicate import configuration for \"{to}\"");
    let detail = "Another import block has the same target. Remove one of the blocks.";
    Diag::error(summary, detail).at(import.to.span)
}

fn unknown_for_each(for_each: &Expr, scope: &dyn Scope) -> Diag {
    let detail = "Every import must be listed in the plan, but part of this for_each value is unknown until \
        apply. Build it from values that planning can compute, or defer the import with --allow-deferral \
        (spec.plan.allowDeferral in a Workspace).";
    let error = Diag::error(DiagKind::InvalidForEach, detail).at(for_each.span);
    error.with_values(describe_references(for_each, scope, ErrorCause::Unknown))
}

/// Reports imports into undeclared resources that the walk did not visit. Only the imports of the root module are
/// checked here, because validation rejects such an import in a child module.
pub(crate) fn unvisited_errors(tree: &Tree, visited: &Graph<Node>) -> Diags {
    let imports = tree.root().imports.iter();
    let unvisited = imports.filter(|import| {
        let resource = import_resource(import);
        tree.resource(&resource).is_none() && !visited.contains(&Node::Resource(resource))
    });
    unvisited.map(undeclared_error).collect()
}

pub(crate) fn undeclared_error(import: &Import) -> Diag {
    let detail = format!(
        "The import target {} is not declared. Add a resource block, generate one with `ashlar plan \
         --generate-config-out=FILE`, or remove the import block.",
        import_resource(import)
    );
    Diag::error(DiagKind::UndeclaredImportTarget, detail).at(import.to.span)
}

/// Reports an import into an instance that the configuration does not have.
pub(crate) fn reject_missing<'a>(
    targets: impl IntoIterator<Item = &'a ResourceInstance>,
) -> Result<(), Diags> {
    // Terraform reports only the first.
    let Some(address) = targets.into_iter().next() else {
        return Ok(());
    };
    let detail = format!(
        "The import target {address} is not an instance in the configuration. Check the instance key, \
             or remove the import block."
    );
    Err(Diag::error(DiagKind::UndeclaredImportTarget, detail).into())
}

/// The rules for an import's `id`. The type is checked last, so that an unknown value of any type can be deferred.
const ID_RULES: &[Rule] = &[
    (
        Defect::Unknown,
        "The import id is unknown until apply. Use a value that is known during planning.",
    ),
    (
        Defect::EmptyString,
        "The import id is empty. Set it to the ID of an existing object.",
    ),
    (
        Defect::Null,
        "The import id is null. Set it to the ID of an existing object.",
    ),
    (Defect::Inconvertible, "The import id must be a string."),
];

const IDENTITY_RULES: &[Rule] = &[
    (
        Defect::PartlyUnknown,
        "The import identity is unknown until apply. Use a value that is known during planning.",
    ),
    (
        Defect::Null,
        "The import identity is null. Set it to the identity of an existing object.",
    ),
];

/// Evaluates the `id` or `identity` argument, which selects the remote object.
fn evaluate_importing(
    engine: &Engine<'_>,
    import: &Import,
    resource: &ConfigResource,
    provider: &ProviderConfig,
    scope: &dyn Scope,
) -> Result<Importing, Diags> {
    let accept = |argument: Argument, rules, name: &str, expr: &Expr| match argument.violation(rules) {
        None => Ok(mark_whole_if_sensitive(argument.value)),
        Some((Defect::PartlyUnknown, _)) if engine.may_defer => Ok(mark_whole_if_sensitive(argument.value)),
        Some((Defect::Unknown, _)) if engine.may_defer => Ok(Value::unknown(Type::String)),
        Some((_, detail)) => {
            Err(Diag::error(format!("Invalid import {name} argument"), detail).at(expr.span))
        }
    };

    match (&import.id, &import.identity) {
        (Some(expr), _) => {
            let id = Argument::evaluate(expr, scope, Some(&Type::String))?;
            Ok(Importing::Id(accept(id, ID_RULES, "id", expr)?))
        }
        (None, Some(expr)) => {
            let schema = resource_schema(engine.schemas, &provider.provider, &resource.resource)?;
            let schema = schema.identity.as_ref().ok_or_else(|| {
                let kind = &resource.resource.kind;
                let detail = "This resource type does not support import by identity. Use id instead.";
                Diag::error(format!("unknown identity type \"{kind}\""), detail)
            })?;
            let identity = Argument::new(evaluate_as(expr, &schema.import_type(), scope), None)?;
            let identity = accept(identity, IDENTITY_RULES, "identity", expr)?;
            Ok(Importing::Identity(identity))
        }
        (None, None) => Err(Diags::new()),
    }
}

/// Marks the whole value as sensitive if any part is sensitive or ephemeral. The plan stores the value for the apply,
/// but never shows it.
fn mark_whole_if_sensitive(value: Value) -> Value {
    match value.unmark_deep() {
        (plain, marks) if marks.is_empty() => plain,
        (plain, _) => plain.with_marks(Marks::SENSITIVE),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_first_missing_instance_is_reported() {
        let instance = |text: &str| text.parse::<ResourceInstance>().unwrap();
        let missing = reject_missing(&[instance("a.b[1]"), instance("a.b[2]")]).unwrap_err();
        assert_eq!(missing.iter().count(), 1);
        assert!(reject_missing(&[]).is_ok());
    }
}
