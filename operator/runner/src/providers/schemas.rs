//! Obtains the schemas of a run, in the variants that its configuration and state need.
//!
//! Schemas are shared between runs, so they come from a provider process that has no tenant's environment variables.
//! However, some providers make an argument optional if an environment variable supplies it. If a block omits an
//! argument that the shared schema requires, the schema is therefore read again in the run's environment. That second
//! schema is not shared.

use std::collections::BTreeSet;

use ashlar_addr::{Mode, Provider, Resource};
use ashlar_config::{ResourceConfig, Tree};
use ashlar_diag::Diags;
use ashlar_eval::{nested_bodies, static_items};
use ashlar_plan::{Plan, Schemas, fetch_schemas};
use ashlar_provider::{Builtin, Plugins};
use ashlar_state::State;
use ashlar_syntax::Body;
use ashlar_value::schema::Block;

use super::data_store;

/// Returns the schemas of all providers in the configuration and the state. `plan` is the plan to apply or show, if any.
pub(crate) async fn load_schemas(
    plugins: &Plugins,
    tree: &Tree,
    state: &State,
    plan: Option<&Plan>,
) -> Result<Schemas, Diags> {
    let mut schemas = fetch_schemas(tree, state, plugins).await?;
    for provider in with_omitted_arguments(tree, &schemas) {
        let schema = plugins.schema_in_environment(&provider).await?;
        schemas.insert(provider, schema);
    }

    // The `store` block of `terraform_data` changes plan digests and states, so only a run that needs it gets it.
    let schema_of = |resource: &Resource, config: &ResourceConfig| block_schema(&schemas, resource, config);
    if data_store::is_needed(tree, state, plan, &schema_of) {
        plugins.enable_data_store();
        schemas.insert(Provider::builtin(), Builtin::provider_schema_with_store());
    }
    Ok(schemas)
}

/// The plugins for which the configuration omits a required argument, which their environment may supply.
fn with_omitted_arguments(tree: &Tree, schemas: &Schemas) -> BTreeSet<Provider> {
    let mut providers = BTreeSet::new();
    let mut check = |provider: &Provider, body: &Body, schema: Option<&Block>| {
        if !provider.is_builtin() && schema.is_some_and(|schema| omits_required(body, schema)) {
            providers.insert(provider.clone());
        }
    };

    // Collects the providers that have no default configuration in the root module. They are configured with an empty
    // block, which omits every required argument.
    let mut without_default = schemas.clone();
    for (path, member) in &tree.members {
        for (local, block) in &member.module.providers {
            let provider = member.module.source_of(&local.name);
            let schema = schemas.get(&provider).map(|schema| &schema.provider.block);
            check(&provider, &block.body, schema);
            if path.is_root() && local.alias.is_none() {
                without_default.remove(&provider);
            }
        }
        for (resource, config) in &member.module.resources {
            let schema = block_schema(schemas, resource, config);
            check(&config.provider_config.provider, &config.body, schema);
        }
    }

    for (provider, schema) in &without_default {
        check(provider, &Body::default(), Some(&schema.provider.block));
    }
    providers
}

/// Whether `body`, or a block nested in it, lacks an argument that `schema` requires.
fn omits_required(body: &Body, schema: &Block) -> bool {
    let (arguments, _) = static_items(body, schema);
    let blocks = |kind: &str| nested_bodies(body, schema, kind).0;
    // As in Terraform, an argument that only an override file sets does not count as set.
    let only_in_override = body.decoded().overridden.as_deref().unwrap_or_default();

    let omits_argument = schema.attributes.iter().any(|(name, attribute)| {
        let is_set = || arguments.iter().any(|argument| argument.name.name == *name);
        let is_absent = || !is_set() && blocks(name).is_empty();
        attribute.required && (only_in_override.contains(name) || is_absent())
    });

    omits_argument
        || schema.blocks.iter().any(|(kind, nested)| {
            blocks(kind)
                .iter()
                .any(|body| omits_required(body, &nested.block))
        })
}

fn block_schema<'s>(schemas: &'s Schemas, resource: &Resource, config: &ResourceConfig) -> Option<&'s Block> {
    let provider = schemas.get(&config.provider_config.provider)?;
    let by_type = match resource.mode {
        Mode::Managed => &provider.resources,
        Mode::Data => &provider.data_sources,
        Mode::Ephemeral => &provider.ephemeral_resources,
        Mode::List => &provider.lists,
    };
    by_type.get(&resource.kind).map(|schema| &schema.block)
}
