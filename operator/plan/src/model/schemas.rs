//! Provider schemas and their lookup.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::{Mode as ResourceMode, Provider, Resource};
use ashlar_value::schema::{ProviderSchema, Schema};

use super::Change;

/// Schemas by provider.
pub type Schemas = BTreeMap<Provider, Arc<ProviderSchema>>;

/// The schema of the object that changes.
pub(crate) fn schema_of<'s>(change: &Change, schemas: &'s Schemas) -> Option<&'s Schema> {
    find_schema(
        &change.provider.provider,
        &change.address.resource.resource,
        schemas,
    )
}

pub(crate) fn find_schema<'s>(
    provider: &Provider,
    resource: &Resource,
    schemas: &'s Schemas,
) -> Option<&'s Schema> {
    let schemas = schemas.get(provider)?;
    match resource.mode {
        ResourceMode::Managed => schemas.resources.get(&resource.kind),
        ResourceMode::Data => schemas.data_sources.get(&resource.kind),
        ResourceMode::Ephemeral => schemas.ephemeral_resources.get(&resource.kind),
        ResourceMode::List => schemas.lists.get(&resource.kind),
    }
}
