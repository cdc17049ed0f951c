//! Decides whether `terraform_data` has the `store` block of Terraform 1.16 in a run. Pure.
//!
//! The block adds an attribute to every object. That changes plan digests, states and the value of a reference to a whole
//! object, so a run has the block only if its results depend on it.

use std::collections::BTreeMap;

use ashlar_addr::{Mode, Provider, Resource};
use ashlar_config::{ResourceConfig, Tree};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_eval::{Reference, Subject, block_references, references, static_items};
use ashlar_plan::Plan;
use ashlar_provider::Builtin;
use ashlar_state::State;
use ashlar_syntax::{Body, Step};
use ashlar_value::{Dialect, schema::Block};
use serde_json::value::RawValue;

const KIND: &str = "terraform_data";
const STORE: &str = "store";

/// Whether the run needs the block. A stored `plan` keeps the schema with which it was created.
pub(super) fn is_needed<'s>(
    tree: &Tree,
    state: &State,
    plan: Option<&Plan>,
    schema_of: &impl Fn(&Resource, &ResourceConfig) -> Option<&'s Block>,
) -> bool {
    if tree.root().dialect != Dialect::Terraform {
        return false;
    }
    if let Some(has_attribute) = plan.and_then(has_planned_attribute) {
        return has_attribute;
    }
    if declarations(tree).next().is_some() {
        return true;
    }

    // The configuration has no such block, but an earlier one may have left the attribute in the state.
    // `true` is greater than `false`, so the maximum says whether any of those attributes is not null.
    let has_non_null_block = stored_blocks(state).max();
    match has_non_null_block {
        // No object has the attribute.
        None => false,
        Some(true) => true,
        // The attribute is null everywhere, so it can be dropped unless an expression would notice.
        Some(false) => can_observe_attribute(tree, schema_of),
    }
}

/// Reports each `store` block if the dialect lacks it.
pub(super) fn dialect_errors(tree: &Tree) -> Diags {
    if tree.root().dialect == Dialect::Terraform {
        return Diags::new();
    }

    let detail = "The store block of terraform_data is a feature of Terraform 1.16, which the OpenTofu dialect \
        lacks. To use it, set spec.dialect: Terraform (or --dialect terraform on the command line).";
    declarations(tree)
        .map(|span| Diag::error("Unsupported block type", detail).at(span))
        .collect()
}

fn is_data(provider: &Provider, resource: &Resource) -> bool {
    &*resource.kind == KIND && resource.mode == Mode::Managed && provider.is_builtin()
}

/// Whether the plan's `terraform_data` objects have the `store` attribute, or `None` if it has no such object.
fn has_planned_attribute(plan: &Plan) -> Option<bool> {
    plan.changes
        .iter()
        .filter(|change| is_data(&change.provider.provider, &change.address.resource.resource))
        .find_map(|change| change.after.as_entries().or(change.before.as_entries()))
        .map(|attributes| attributes.contains_key(STORE))
}

/// The location of each `store` block in the configuration.
fn declarations(tree: &Tree) -> impl Iterator<Item = Span> {
    let resources = tree.members.values().flat_map(|member| &member.module.resources);
    resources
        .filter(|(resource, config)| is_data(&config.provider_config.provider, resource))
        .filter_map(|(_, config)| declaration(&config.body))
}

/// Returns the location of the `store` block in a resource's body, which may be a `dynamic` block. Also finds an argument
/// named `store`, so that its error can suggest a block.
fn declaration(body: &Body) -> Option<Span> {
    // A JSON body is decoded only when it is first read with a schema, and then retains that result. The run's schema is not
    // chosen yet, so decode a copy.
    let copy = body.unread.as_ref().map(|_| body.clone());
    if let Some(copy) = &copy {
        static_items(
            copy,
            &Builtin::provider_schema_with_store().resources.get(KIND)?.block,
        );
    }
    let body = copy.as_ref().map_or(body, Body::decoded);

    let kinds = body.blocks.iter().filter_map(|block| match &*block.kind.name {
        "dynamic" => block.labels.first(),
        _ => Some(&block.kind),
    });
    let mut names = kinds.chain(body.attributes.iter().map(|argument| &argument.name));
    names.find(|name| &*name.name == STORE).map(|name| name.span)
}

/// For each stored object that has the attribute, whether it is other than null.
fn stored_blocks(state: &State) -> impl Iterator<Item = bool> {
    state.objects().filter_map(|(address, _, object)| {
        if &*address.resource.resource.kind != KIND {
            return None;
        }
        let json = str::from_utf8(&object.attributes).ok()?;
        // This avoids parsing most objects.
        if !json.contains(STORE) {
            return None;
        }

        let attributes: BTreeMap<&str, &RawValue> = serde_json::from_str(json).ok()?;
        Some(attributes.get(STORE)?.get() != "null")
    })
}

/// Whether dropping a null `store` from the objects could change the value of an expression.
fn can_observe_attribute<'s>(
    tree: &Tree,
    schema_of: &impl Fn(&Resource, &ResourceConfig) -> Option<&'s Block>,
) -> bool {
    tree.members.iter().any(|(path, member)| {
        let module = &member.module;
        let expressions = tree
            .arguments(path)
            .into_values()
            .chain(module.locals.values().map(|local| &local.expr))
            .chain(module.outputs.values().map(|output| &output.value))
            .chain(module.calls.values().flat_map(|call| &call.for_each))
            .chain(module.resources.values().flat_map(|config| &config.for_each));

        let in_bodies = module.resources.iter().filter_map(|(resource, config)| {
            Some(block_references(&config.body, schema_of(resource, config)?).0)
        });

        let mut all = expressions
            .map(|expr| references(expr).0)
            .chain(in_bodies)
            .flatten();
        all.any(|reference| includes_attribute(&reference))
    })
}

/// Whether the value of a reference contains the `store` attribute of a `terraform_data` object.
fn includes_attribute(reference: &Reference<'_>) -> bool {
    let selects_another =
        matches!(reference.remaining.first(), Some(Step::Attr { name, .. }) if &**name != STORE);
    matches!(&reference.subject, Subject::Resource(resource) if &*resource.kind == KIND) && !selects_another
}
