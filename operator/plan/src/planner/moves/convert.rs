//! Converts objects that move to another resource type or provider.
//!
//! Behavior reference: Terraform `internal/refactoring/cross_provider_move.go`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::{Provider as ProviderAddr, ResourceInstance};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_port::{MoveRequest, MovedObject, Provider, Providers};
use ashlar_state::{Object, ObjectParts, State, encode_object};
use ashlar_value::schema::Schema;

use super::Statement;
use crate::{
    model::{Schemas, resource_schema},
    runtime::{
        instance::{
            refresh::unknown_identity,
            response::{ObjectDefect, accept_identity, accept_object},
        },
        locate_optional,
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
        let parts = ObjectParts {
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
