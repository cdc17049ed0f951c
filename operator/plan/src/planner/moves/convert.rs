//! Converts objects that move to another resource type or provider.
//!
//! Behavior reference: Terraform `internal/refactoring/cross_provider_move.go`.

use std::sync::Arc;

use ashlar_addr::{Provider, ResourceInstance};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_port::{MoveRequest, MovedObject, ProviderResponse, Providers};
use ashlar_state::{Object, ObjectMetadata, State, encode_object};
use ashlar_value::schema::Schema;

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

const REJECTED_DEFECTS: &[ObjectDefect] =
    &[ObjectDefect::Null, ObjectDefect::WriteOnly, ObjectDefect::Unknown];

/// The most recently used provider process. Consecutive `moved` blocks share it, because a start can take a second.
pub(super) struct LastProcess<'a> {
    providers: &'a dyn Providers,
    open: Option<(Provider, Arc<dyn ashlar_port::Provider>)>,
}

impl<'a> LastProcess<'a> {
    pub(super) fn new(providers: &'a dyn Providers) -> Self {
        Self {
            providers,
            open: None,
        }
    }

    async fn switch_to(&mut self, provider: &Provider) -> Result<Arc<dyn ashlar_port::Provider>, Diags> {
        if let Some((_, process)) = self.open.as_ref().filter(|(open, _)| open == provider) {
            return Ok(process.clone());
        }

        self.close().await;
        let process = self.providers.start(provider).await?;
        self.open = Some((provider.clone(), process.clone()));
        Ok(process)
    }

    pub(super) async fn close(&mut self) {
        if let Some((_, process)) = self.open.take() {
            process.close().await;
        }
    }
}

/// Converts the objects that one `moved` block moves. `routes` are their old and new addresses, and `span` is the
/// source range of the block.
///
/// Returns the converted objects by new address, and the errors for the objects that failed. `destination`, the
/// provider of the new addresses, is started only if there is a request to send.
pub(super) async fn convert_objects(
    routes: &[(ResourceInstance, ResourceInstance)],
    destination: &Provider,
    span: Span,
    state: &State,
    schemas: &Schemas,
    process: &mut LastProcess<'_>,
) -> (Vec<(ResourceInstance, Arc<Object>)>, Diags) {
    let mut errors = Diags::new();
    let mut pending = Vec::new();
    for (from, to) in routes {
        if let Some(conversion) = Conversion::if_needed(from, to, destination, span, state)
            && let Some(schema) = errors.take(conversion.check(schemas))
        {
            pending.push((conversion, schema));
        }
    }

    let mut converted = Vec::new();
    if pending.is_empty() {
        return (converted, errors);
    }

    let started = process.switch_to(destination).await;
    if let Some(provider) = errors.take(started) {
        for (conversion, schema) in pending {
            let private = conversion.object.provider_private();
            let response = provider.move_state(conversion.request(&private)).await;
            if let Some(object) = errors.take(conversion.accept(response, schema)) {
                converted.push((conversion.to.clone(), Arc::new(object)));
            }
        }
    }
    (converted, errors)
}

/// A current object whose move changes its resource type or provider.
struct Conversion<'a> {
    object: &'a Object,
    from: &'a ResourceInstance,
    to: &'a ResourceInstance,
    /// The source address of the provider that stored the object.
    source: String,
    destination: &'a Provider,
    span: Span,
}

impl<'a> Conversion<'a> {
    fn if_needed(
        from: &'a ResourceInstance,
        to: &'a ResourceInstance,
        destination: &'a Provider,
        span: Span,
        state: &'a State,
    ) -> Option<Self> {
        let object: &Object = state.current(from)?;
        let source = &state.resources.get(&from.resource)?.provider.provider;
        let is_needed = source != destination || from.resource.resource.kind != to.resource.resource.kind;

        is_needed.then(|| Self {
            object,
            from,
            to,
            source: source.to_string(),
            destination,
            span,
        })
    }

    /// Performs the checks that need no provider process, and returns the schema of the destination type.
    fn check<'s>(&self, schemas: &'s Schemas) -> Result<&'s Schema, Diags> {
        let Self { from, to, .. } = self;
        let provider = schemas.get(self.destination);
        if !provider.is_some_and(|provider| provider.move_resource_state) {
            let detail = format!(
                "{from} needs a conversion to become {to}, and {} offers none. Use a provider version that \
                 converts objects, or replace the move with a removed block and an import block.",
                self.destination.for_display()
            );
            let error = Diag::error("Unsupported `moved` across resource types", detail);
            return Err(error.at(self.span).into());
        }

        let schema = resource_schema(schemas, self.destination, &to.resource.resource)?;
        if self.object.is_flat {
            let detail = format!(
                "{from} is stored in the flat format of Terraform 0.11, which cannot be converted to {to}. \
                 Apply once without the moved block to upgrade the object, then add the block again."
            );
            return Err(Diag::error("Unsupported state for a move", detail).into());
        }
        Ok(schema)
    }

    fn request<'r>(&'r self, private: &'r [u8]) -> MoveRequest<'r> {
        let identity = self.object.identity.as_ref();
        MoveRequest {
            source_provider: &self.source,
            source_kind: &self.from.resource.resource.kind,
            version: self.object.schema_version,
            json: &self.object.attributes,
            private,
            identity: identity
                .filter(|identity| !identity.json.is_empty())
                .map(|identity| (identity.version, &*identity.json)),
            kind: &self.to.resource.resource.kind,
        }
    }

    /// Validates the response and encodes the object that replaces the stored one.
    fn accept(&self, response: ProviderResponse<MovedObject>, schema: &Schema) -> Result<Object, Diags> {
        let Self { object, from, to, .. } = self;
        into_result(locate_optional(response.diags, None, from))?;
        let moved = response.value;

        let value = accept_object(moved.state, &schema.block, REJECTED_DEFECTS, |problem| {
            let detail = format!(
                "Converting {from} to {to} produced {problem}. Report this bug to the developers of {}.",
                self.destination.for_display()
            );
            Diag::error("Provider returned invalid value", detail).at(self.span)
        })?;
        let identity = accept_identity(moved.identity, || unknown_identity(to))?;

        let metadata = ObjectMetadata {
            identity: identity.as_ref(),
            private: moved.private.into(),
            status: object.status,
            dependencies: object.dependencies.to_vec(),
            create_before_destroy: object.create_before_destroy,
            skip_destroy: object.skip_destroy,
        };
        encode_object(&value, schema, metadata)
    }
}

#[cfg(test)]
mod tests;
