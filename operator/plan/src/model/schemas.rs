//! Provider schemas and their lookup.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::{Mode as ResourceMode, Provider, Resource};
use ashlar_diag::{Diag, Diags};
use ashlar_value::schema::{ProviderSchema, Schema};

use super::Change;

/// Schemas by provider.
pub type Schemas = BTreeMap<Provider, Arc<ProviderSchema>>;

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

/// Looks up the schema of a resource type, or reports that the provider has no such type.
pub(crate) fn resource_schema<'a>(
    schemas: &'a Schemas,
    provider: &Provider,
    resource: &Resource,
) -> Result<&'a Schema, Diags> {
    find_schema(provider, resource, schemas).ok_or_else(|| {
        let (what, summary) = match resource.mode {
            ResourceMode::Managed => ("resource type", "Invalid resource type"),
            ResourceMode::Data => ("data source", "Invalid data source"),
            ResourceMode::Ephemeral => ("ephemeral resource type", "Invalid ephemeral resource"),
            ResourceMode::List => ("list resource", "Invalid list resource"),
        };
        let detail = format!(
            "Provider {} has no {what} {:?}. Check the type name and the provider version.",
            provider.for_display(),
            &*resource.kind
        );
        Diag::error(summary, detail).into()
    })
}
