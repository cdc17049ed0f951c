//! Encodes and decodes the values of one call, with errors that name the provider and the call.

use ashlar_port::{ProviderDiag, ProviderResponse};
use ashlar_value::{Type, Value, json::WireError};

use crate::{
    diagnostics::{CallResult, mark_not_sent, not_sent},
    proto::{
        tfplugin::{DynamicValue, ResourceIdentityData},
        wire,
    },
    rpc::{Plugin, error::CallError},
    schema::{BlockType, LoadedSchema, ResourceTypes},
};

type Encoded = Option<DynamicValue>;
type EncodedIdentity = Option<ResourceIdentityData>;

/// One call to a plugin. An encoding error prevents the call, whereas a decoding error is added to `diags`.
pub(super) struct Call<'a> {
    pub(super) plugin: &'a Plugin,
    /// The name of the RPC, for error messages.
    name: &'static str,
    pub(super) diags: Vec<ProviderDiag>,
}

impl<'a> Call<'a> {
    pub(super) fn new(plugin: &'a Plugin, name: &'static str) -> Self {
        let diags = Vec::new();
        Self { plugin, name, diags }
    }

    /// Returns the provider's schema, and the object and identity types of the resource type `kind`.
    pub(super) async fn resource_types(&self, kind: &str) -> CallResult<(&'a LoadedSchema, ResourceTypes)> {
        let loaded = self.plugin.load_schema().await.map_err(mark_not_sent)?;
        let unknown = || unknown_type(BlockType::Resource(kind).labels());
        Ok((loaded, loaded.resource(kind).ok_or_else(unknown)?))
    }

    /// Returns the provider's schema, and the type of a block's configuration.
    pub(super) async fn config_type(&self, block: BlockType<'_>) -> CallResult<(&'a LoadedSchema, Type)> {
        let loaded = self.plugin.load_schema().await.map_err(mark_not_sent)?;
        let unknown = || unknown_type(block.labels());
        Ok((loaded, loaded.config_type(block).ok_or_else(unknown)?))
    }

    pub(super) fn encode(&self, value: &Value, ty: &Type) -> CallResult<Encoded> {
        wire::encode(value, ty).map_err(|error| self.encode_error(&error))
    }

    pub(super) async fn encode_config(&self, block: BlockType<'_>, config: &Value) -> CallResult<Encoded> {
        let (_, ty) = self.config_type(block).await?;
        self.encode(config, &ty)
    }

    pub(super) fn encode_meta(&self, meta: Option<&Value>, loaded: &LoadedSchema) -> CallResult<Encoded> {
        loaded.meta(meta).map_err(|error| self.encode_error(&error))
    }

    pub(super) fn encode_identity(
        &self,
        identity: Option<&Value>,
        types: &ResourceTypes,
    ) -> CallResult<EncodedIdentity> {
        wire::encode_identity(identity, types.identity.as_ref()).map_err(|error| self.encode_error(&error))
    }

    /// Returns the response, or the diagnostics for a call that has none.
    pub(super) fn check<T>(&self, response: Result<T, CallError>) -> CallResult<T> {
        self.plugin.check_response(self.name, response)
    }

    pub(super) fn decode(&mut self, raw: Encoded, ty: &Type) -> Option<Value> {
        self.ok_or_report(wire::decode(raw, ty))
    }

    pub(super) fn decode_identity(&mut self, raw: EncodedIdentity, types: &ResourceTypes) -> Option<Value> {
        self.ok_or_report(wire::decode_identity(raw, types.identity.as_ref()))?
    }

    pub(super) fn finish<T>(self, value: T) -> CallResult<ProviderResponse<T>> {
        let diags = self.diags;
        Ok(ProviderResponse { value, diags })
    }

    pub(super) fn decode_error(&self, error: &WireError) -> Vec<ProviderDiag> {
        let call = self.name;
        let problem = describe(error);
        self.plugin.provider_bug(format!(
            "responded to {call} with a value that does not match its schema ({problem})"
        ))
    }

    fn encode_error(&self, error: &WireError) -> Vec<ProviderDiag> {
        let call = self.name;
        let provider = &self.plugin.name;
        let problem = describe(error);
        let detail = format!(
            "A value in the {call} request does not match the schema of provider {provider} ({problem})."
        );
        vec![not_sent("Plugin error", detail)]
    }

    fn ok_or_report<T>(&mut self, decoded: Result<T, WireError>) -> Option<T> {
        match decoded {
            Ok(value) => Some(value),
            Err(error) => {
                self.diags.extend(self.decode_error(&error));
                None
            }
        }
    }
}

/// Creates the error for a type that is not in the provider's schema, such as `unknown data source "x"`. The summary
/// matches Terraform's.
pub(super) fn unknown_type((kind, name): (&str, &str)) -> Vec<ProviderDiag> {
    vec![not_sent(format!("unknown {kind} {name:?}"), "")]
}

fn describe(error: &WireError) -> String {
    if error.path.is_root() {
        error.message.clone()
    } else {
        format!("{}: {}", error.path, error.message)
    }
}
