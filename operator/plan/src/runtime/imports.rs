//! Evaluates `import` blocks. They are in the root module, and are expanded when their target resource is visited.
//!
//! Behavior reference: Terraform `internal/terraform/eval_import.go`, `node_resource_plan.go`.

use std::collections::BTreeMap;

use ashlar_addr::{ConfigResource, ModuleInstance, ProviderConfig, ResourceInstance};
use ashlar_config::{Import, Tree, import_elements, import_target};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Blame, Scope, evaluate_as, named};
use ashlar_graph::Graph;
use ashlar_port::{Activity, ImportRequest, Imported, KnownBy, Provider};
use ashlar_state::{State, Status};
use ashlar_syntax::Expr;
use ashlar_value::{Marks, Type, Value};

use crate::{
    graph::node::Node,
    model::{DeferredReason, Importing},
    objchange::{mark_sensitive, non_null_write_only},
    runtime::{
        argument::{Argument, Defect, Rule},
        engine::{Engine, lock, resource_schema},
        instance::{
            Instance, Live,
            refresh::{deferred_fault, refresh},
        },
        limits::BlockRef,
        progress::identity_text,
        provider_diags::place_all,
        values::{Expansion, Repetition},
    },
};

/// The pending imports into one resource.
#[derive(Default)]
pub(crate) struct Targets {
    pub(crate) known: BTreeMap<ResourceInstance, Importing>,
    /// Whether an import has an unknown `for_each` value.
    open: bool,
}

impl Targets {
    /// The import for an instance without an object. If some targets are unknown, the instance may be one of them and
    /// must not be created, so its import ID is unknown.
    pub(crate) fn of(&self, address: &ResourceInstance) -> Option<Importing> {
        let unknown = || self.open.then(|| Importing::Id(Value::unknown(Type::String)));
        self.known.get(address).cloned().or_else(unknown)
    }
}

/// Evaluates the imports into a resource, omitting instances for which `is_managed` is true.
pub(crate) fn targets(
    engine: &Engine<'_>,
    resource: &ConfigResource,
    provider: &ProviderConfig,
    is_managed: impl Fn(&ResourceInstance) -> bool,
) -> Result<Targets, Diags> {
    let mut found = Targets::default();
    let mut diags = Diags::new();
    let imports = &engine.tree.root().imports;
    let own =
        |import: &&Import| import.resource.0 == resource.module && import.resource.1 == resource.resource;
    for import in imports.iter().filter(own) {
        let root = engine.values.root();
        let name = std::fmt::from_fn(|f| write!(f, "The import into {resource}"));
        let block = BlockRef {
            name: &name,
            span: import.to.span,
        };
        let elements = match &import.for_each {
            None => vec![None],
            Some(for_each) => match import_elements(for_each, &root.scope()) {
                Ok(Some(elements)) => {
                    let count = Expansion::Count(i64::try_from(elements.len()).unwrap_or(i64::MAX));
                    let span = for_each.span;
                    root.charge_instances(BlockRef { span, ..block }, &count)?;
                    elements.into_iter().map(Some).collect()
                }
                Ok(None) if engine.defers => {
                    found.open = true;
                    continue;
                }
                Ok(None) => {
                    diags.push(unknown_for_each(for_each, &root.scope()));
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
            let scope = root.instance_scope(repetition, None);
            let one = import_target(&import.to, each.as_ref(), &scope)
                .and_then(|to| Ok((to, object(engine, import, resource, provider, &scope)?)));
            if let Some((to, object)) = diags.take(one) {
                let (Importing::Id(value) | Importing::Identity(value)) = &object;
                root.charge_planned(block, value.expanded_size())?;
                found.known.insert(to, object);
            }
        }
    }
    found.known.retain(|address, _| !is_managed(address));
    if diags.has_errors() { Err(diags) } else { Ok(found) }
}

fn unknown_for_each(for_each: &Expr, scope: &dyn Scope) -> Diag {
    let detail = "The for_each value contains values that are unknown until apply, so Ashlar cannot determine \
        what to import. Use values that are known during planning, or defer the import with \
        --allow-deferral (spec.plan.allowDeferral in a Workspace).";
    let error = Diag::error("Invalid for_each argument", detail).at(for_each.span);
    error.naming(named(for_each, scope, Blame::Unknown))
}

/// The target resource of an import.
fn target(import: &Import) -> ConfigResource {
    let (module, resource) = &import.resource;
    resource.within_config(module.clone())
}

/// The import targets that are in neither the configuration nor the state. Their configuration can be generated.
pub(crate) fn made_up<'a>(
    tree: &'a Tree,
    state: &'a State,
) -> impl Iterator<Item = (ConfigResource, ProviderConfig)> {
    let imports = tree.root().imports.iter().map(target);
    let lost = imports.filter(|resource| {
        let managed = resource.resource.within(ModuleInstance::root());
        tree.resource(resource).is_none() && !state.resources.contains_key(&managed)
    });
    lost.filter_map(|resource| {
        let provider = tree.provider_of_made_up(&resource)?;
        Some((resource, provider))
    })
}

/// Reports imports into undeclared resources that the walk did not visit.
pub(crate) fn lost(tree: &Tree, visited: &Graph<Node>) -> Diags {
    let imports = tree.root().imports.iter();
    let lost = imports.filter(|import| {
        let resource = target(import);
        tree.resource(&resource).is_none() && !visited.contains(&Node::Resource(resource))
    });
    lost.map(undeclared).collect()
}

pub(crate) fn undeclared(import: &Import) -> Diag {
    let detail = format!(
        "The import target {} is not declared. Add a resource block, or generate one with `ashlar plan \
         --generate-config-out=FILE`.",
        target(import)
    );
    Diag::error("Configuration for import target does not exist", detail).at(import.to.span)
}

/// Reports an import into an instance that the configuration does not have.
pub(crate) fn missing<'a>(targets: impl IntoIterator<Item = &'a ResourceInstance>) -> Diags {
    // Terraform reports only the first.
    let first = targets.into_iter().next();
    let fault = first.map(|address| {
        let detail = format!(
            "The import target {address} is not an instance in the configuration. Check the instance key, \
             or remove the import block."
        );
        Diag::error("Configuration for import target does not exist", detail)
    });
    fault.into_iter().collect()
}

const ID_RULES: &[Rule] = &[
    (
        Defect::Null,
        "The import id is null. Set it to the ID of an existing object.",
    ),
    (
        Defect::Unknown,
        "The import id is unknown until apply. Use a value that is known during planning.",
    ),
    (Defect::Inconvertible, "The import id must be a string."),
    (
        Defect::EmptyString,
        "The import id is empty. Set it to the ID of an existing object.",
    ),
];

const IDENTITY_RULES: &[Rule] = &[
    (
        Defect::Null,
        "The import identity is null. Set it to the identity of an existing object.",
    ),
    (
        Defect::PartlyUnknown,
        "The import identity is unknown until apply. Use a value that is known during planning.",
    ),
];

/// Evaluates the `id` or `identity` argument, which selects the remote object.
fn object(
    engine: &Engine<'_>,
    import: &Import,
    resource: &ConfigResource,
    provider: &ProviderConfig,
    scope: &dyn Scope,
) -> Result<Importing, Diags> {
    let accept = |argument: Argument, rules, name: &str, expr: &Expr| match argument.violation(rules) {
        None => Ok(hidden(argument.value)),
        Some((Defect::PartlyUnknown, _)) if engine.defers => Ok(hidden(argument.value)),
        Some((Defect::Unknown, _)) if engine.defers => Ok(Value::unknown(Type::String)),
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
            Ok(Importing::Identity(accept(
                identity,
                IDENTITY_RULES,
                "identity",
                expr,
            )?))
        }
        (None, None) => Err(Diags::new()),
    }
}

/// Marks the whole value as sensitive if any part is sensitive or ephemeral. The plan stores it for apply but never shows it.
fn hidden(value: Value) -> Value {
    match value.unmark_deep() {
        (plain, marks) if marks.is_empty() => plain,
        (plain, _) => plain.with_marks(Marks::SENSITIVE),
    }
}

impl Importing {
    /// The ID or identity for progress messages, unless it is sensitive.
    pub fn known_by(&self) -> Option<KnownBy> {
        let (key, value) = match self {
            Self::Id(id) => ("id", id),
            Self::Identity(identity) => ("identity", identity),
        };
        let (plain, marks) = value.clone().unmark_deep();
        if marks != Marks::NONE {
            return None;
        }
        let value = match self {
            Self::Id(_) => plain.as_str()?.clone(),
            Self::Identity(_) => identity_text(&plain).into(),
        };
        Some(KnownBy { key, value })
    }
}

impl Instance<'_, '_> {
    /// Imports and refreshes the remote object.
    pub(crate) async fn import(
        &self,
        provider: &dyn Provider,
        of: &Importing,
    ) -> Result<(Live, Diags), Diags> {
        let mut diags = Diags::new();
        let imported = self.take_in(provider, of, &mut diags).await?;
        let imported = imported.ok_or_else(|| deferred_fault(&self.address))?;
        let (live, remarks) = self.read_imported(provider, &imported).await?;
        diags.extend(remarks);
        Ok((live.ok_or_else(|| self.not_there())?, diags))
    }

    /// Calls `ImportResourceState`. Returns `None` if the import is deferred.
    pub(crate) async fn take_in(
        &self,
        provider: &dyn Provider,
        of: &Importing,
        warnings: &mut Diags,
    ) -> Result<Option<Live>, Diags> {
        if !of.is_known() {
            lock(&self.engine.deferrals).defer(&self.address, DeferredReason::ResourceConfigUnknown);
            return Ok(None);
        }
        if lock(&self.engine.deferrals).is_unread(&self.address) {
            return Ok(None);
        }
        let kind = &*self.address.resource.resource.kind;
        let request = ImportRequest {
            kind,
            of: match of {
                Importing::Id(id) => Imported::Id(id.as_str().map_or("", |id| &**id)),
                Importing::Identity(identity) => Imported::Identity(identity),
            },
            deferral_allowed: self.engine.defers,
        };
        let answer = {
            let _permit = self.engine.permit().await;
            let watch = self
                .engine
                .watch(&self.address, None, Activity::Find, of.known_by());
            let answer = provider.import(request).await;
            if !answer.has_errors() {
                watch.completed(None);
            }
            answer
        };
        let mut diags = place_all(answer.diags, &self.config.body, &self.address);
        // Import diagnostics do not refer to an argument of the resource block.
        diags = diags
            .into_iter()
            .map(|mut diag| {
                diag.subject = None;
                diag.address = None;
                let space = if diag.detail.is_empty() { "" } else { " " };
                diag.detail = format!("{}{space}(Importing into {}.)", diag.detail, self.address);
                diag
            })
            .collect();
        if diags.has_errors() {
            return Err(diags);
        }
        let (found, deferred) = answer.value;
        warnings.extend(diags);
        if self.engine.note_deferred(provider, &self.address, deferred)? {
            return Ok(None);
        }
        let fail = |summary: &'static str, what: &str| -> Diags {
            let detail = format!(
                "Provider {} was asked to import {} and returned {what}.",
                self.provider.provider.for_display(),
                self.address
            );
            Diag::error(summary, detail).into()
        };
        let object = match &*found {
            [] => return Err(fail("Import returned no resources", "no object")),
            [object] => object,
            [..] => return Err(fail("Multiple import states not supported", "several")),
        };
        if object.kind != kind {
            let what = format!("an object of type {:?}", object.kind);
            return Err(fail("Import returned an object of another type", &what));
        }
        let Some(state) = object.state.clone().filter(|state| !state.is_null()) else {
            return Err(fail("Import returned null resource", "a null object"));
        };
        if matches!(of, Importing::Identity(_)) && object.identity.as_ref().is_none_or(Value::is_null) {
            return Err(fail(
                "Import returned no identity",
                "an object without an identity",
            ));
        }
        let leaked = non_null_write_only(&self.schema.block, &state);
        if !leaked.is_empty() {
            let fault = |path| {
                let what = format!("a value for the write-only attribute {path}");
                fail(
                    "Import returned a non-null value for a write-only attribute",
                    &what,
                )
            };
            return Err(leaked.iter().flat_map(fault).collect());
        }
        let imported = Live {
            value: mark_sensitive(&self.schema.block, state),
            private: object.private.clone().into(),
            status: Status::Ready,
            dependencies: std::sync::Arc::default(),
            create_before_destroy: false,
            skip_destroy: false,
            identity: object.identity.clone().filter(|identity| !identity.is_null()),
        };
        Ok(Some(imported))
    }

    /// Refreshes a newly imported object. Returns `None` if it does not exist.
    pub(crate) async fn read_imported(
        &self,
        provider: &dyn Provider,
        imported: &Live,
    ) -> Result<(Option<Live>, Diags), Diags> {
        let (live, diags) =
            refresh(self.engine, provider, &self.address, self.schema, imported, None).await?;
        Ok((live.present(), diags))
    }

    pub(crate) fn not_there(&self) -> Diags {
        let detail = format!(
            "The provider did not find the object to import into {}. Check the id or identity, and the \
             provider's region or endpoint.",
            self.address
        );
        Diag::error("Cannot import non-existent remote object", detail).into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_missing_instance_is_told_of() {
        let instance = |text: &str| text.parse::<ResourceInstance>().unwrap();
        let missing = missing(&[instance("a.b[1]"), instance("a.b[2]")]);
        assert_eq!(missing.iter().count(), 1);
        assert!(super::missing(&[]).is_empty());
    }
}
