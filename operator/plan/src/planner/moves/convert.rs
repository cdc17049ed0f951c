//! Converts objects that move to another resource type or provider.
//!
//! Behavior reference: Terraform `internal/refactoring/cross_provider_move.go`.

use std::{
    collections::{BTreeMap, btree_map::Entry},
    sync::Arc,
};

use ashlar_addr::{Provider as ProviderAddr, ResourceInstance};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_port::{MoveRequest, MovedObject, Provider, Providers};
use ashlar_state::{Object, ObjectMetadata, State, encode_object};
use ashlar_value::schema::Schema;

use super::Statement;
use crate::{
    model::{Schemas, resource_schema},
    runtime::{
        instance::{
            refresh::unknown_identity,
            response::{ObjectDefect, accept_identity, accept_object},
        },
        into_result, locate_optional,
    },
};

const REJECTED_DEFECTS: &[ObjectDefect] = &[ObjectDefect::WriteOnly("a value"), ObjectDefect::Unknown];

/// A move that changes the resource type or the provider of a current object.
#[derive(Clone, Copy)]
pub(super) struct Conversion<'s> {
    from: &'s ResourceInstance,
    to: &'s ResourceInstance,
    source: &'s ProviderAddr,
    target: &'s ProviderAddr,
    object: &'s Object,
    span: Span,
}

impl<'s> Conversion<'s> {
    /// Returns the conversion that moving `from` to `to` requires, if any.
    pub(super) fn required(
        statement: &'s Statement,
        from: &'s ResourceInstance,
        to: &'s ResourceInstance,
        state: &'s State,
    ) -> Option<Self> {
        let conversion = Self {
            from,
            to,
            source: &state.resources.get(&from.resource)?.provider.provider,
            target: &statement.provider.as_ref()?.provider,
            object: state.current(from)?,
            span: statement.span,
        };
        let before = (conversion.source, &from.resource.resource.kind);
        (before != (conversion.target, &to.resource.resource.kind)).then_some(conversion)
    }

    /// Returns the schema of the new type, if its provider supports conversion.
    fn target_schema(self, schemas: &Schemas) -> Result<&Schema, Diags> {
        let Self { from, to, target, .. } = self;
        if schemas
            .get(target)
            .is_some_and(|schema| schema.move_resource_state)
        {
            return resource_schema(schemas, target, &to.resource.resource);
        }
        let detail = format!(
            "Cannot move {from} to {to}: provider {} does not support moves from other resource types or \
             providers.",
            target.for_display()
        );
        Err(Diag::error("Unsupported `moved` across resource types", detail)
            .at(self.span)
            .into())
    }

    /// Combines the provider's response with the metadata of the old object.
    fn encode(self, response: MovedObject, schema: &Schema) -> Result<Object, Diags> {
        let Self { from, to, object, .. } = self;
        let value = accept_object(response.state, &schema.block, REJECTED_DEFECTS, |subject| {
            let detail = format!(
                "Provider {} returned {subject} when moving {from} to {to}. Report this bug to the provider's \
                 developers.",
                self.target.for_display()
            );
            Diag::error("Provider returned invalid value", detail).at(self.span)
        })?;
        let identity = accept_identity(response.identity, || unknown_identity(to))?;
        let parts = ObjectMetadata {
            identity: identity.as_ref(),
            private: response.private.into(),
            status: object.status,
            dependencies: object.dependencies.to_vec(),
            create_before_destroy: object.create_before_destroy,
            skip_destroy: object.skip_destroy,
        };
        encode_object(&value, schema, parts)
    }
}

/// Performs conversions, starting each target provider when it is first needed.
pub(super) struct Converter<'a> {
    schemas: &'a Schemas,
    providers: &'a dyn Providers,
    started: BTreeMap<ProviderAddr, Arc<dyn Provider>>,
}

impl<'a> Converter<'a> {
    pub(super) fn new(schemas: &'a Schemas, providers: &'a dyn Providers) -> Self {
        Self {
            schemas,
            providers,
            started: BTreeMap::new(),
        }
    }

    pub(super) async fn convert(&mut self, conversion: Conversion<'_>) -> Result<Object, Diags> {
        let Conversion { from, to, object, .. } = conversion;
        let schema = conversion.target_schema(self.schemas)?;
        if object.is_flat {
            let detail = format!(
                "{from} is stored in the format of Terraform 0.11, which providers cannot move to another \
                 type. Apply once without the moved block to upgrade it."
            );
            return Err(Diag::error("Unsupported state for a move", detail).into());
        }
        let provider = match self.started.entry(conversion.target.clone()) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => entry.insert(self.providers.start(conversion.target).await?),
        };
        let request = MoveRequest {
            source_provider: &conversion.source.to_string(),
            source_kind: &from.resource.resource.kind,
            version: object.schema_version,
            json: &object.attributes,
            private: &object.private,
            identity: object.identity.as_ref().map(|id| (id.version, &*id.json)),
            kind: &to.resource.resource.kind,
        };
        let response = provider.move_state(request).await;
        into_result(locate_optional(response.diags, None, from))?;
        conversion.encode(response.value, schema)
    }

    pub(super) async fn close(self) {
        for provider in self.started.into_values() {
            provider.close().await;
        }
    }
}
