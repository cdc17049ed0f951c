//! Encodes the engine's requests as protocol messages, and decodes the responses.
//!
//! This file has the calls for validation, provider configuration, data sources and functions. The other calls are in:
//!
//! - `managed`: reading, planning and applying managed resources
//! - `existing`: state upgrades, moves, imports and configuration generation
//! - `ephemeral`: ephemeral resources and actions
//! - `list`: list resources
//!
//! All of them encode and decode their values through `context`.

mod context;
mod ephemeral;
mod existing;
mod list;
mod managed;

use ashlar_port::{Deferred, ProviderFunctionError, ProviderResponse, ReadDataRequest};
use ashlar_value::{Type, Value, schema::Block};

use self::context::{Call, unknown_type};
use super::{Plugin, secrets::sensitive_values};
use crate::{
    diagnostics::{CallResult, mark_not_sent},
    proto::{
        tfplugin::{self, ClientCapabilities, Diagnostic},
        wire,
    },
    schema::BlockType,
};

/// The result of a call that returns only diagnostics.
pub(super) type DiagsResult = CallResult<Vec<Diagnostic>>;
/// The result of a call that returns a value with diagnostics.
pub(super) type ValueResult<T> = CallResult<ProviderResponse<T>>;

/// The features that this client announces in a request. `deferral_allowed` lets the provider postpone a change.
fn capabilities(deferral_allowed: bool) -> Option<ClientCapabilities> {
    Some(ClientCapabilities {
        deferral_allowed,
        write_only_attributes_allowed: true,
    })
}

impl Plugin {
    pub(crate) async fn try_validate(&self, block: BlockType<'_>, config: &Value) -> DiagsResult {
        let call = Call::new(self, validation_call(block));
        let config = call.encode_config(block, config).await?;
        let (_, type_name) = block.labels();
        let type_name = type_name.to_owned();
        let client = &self.client;

        Ok(match block {
            BlockType::Provider => {
                let request = tfplugin::validate_provider_config::Request { config };
                call.check(client.validate_provider(request).await)?.diagnostics
            }
            BlockType::Resource(_) => {
                let request = tfplugin::validate_resource_config::Request {
                    type_name,
                    config,
                    client_capabilities: capabilities(false),
                };
                call.check(client.validate_resource(request).await)?.diagnostics
            }
            BlockType::Data(_) => {
                let request = tfplugin::validate_data_resource_config::Request { type_name, config };
                call.check(client.validate_data(request).await)?.diagnostics
            }
            BlockType::Ephemeral(_) => {
                let request = tfplugin::validate_ephemeral_resource_config::Request { type_name, config };
                call.check(client.validate_ephemeral(request).await)?.diagnostics
            }
            BlockType::List(_) => {
                let request = tfplugin::validate_list_resource_config::Request { type_name, config };
                call.check(client.validate_list(request).await)?.diagnostics
            }
            BlockType::Action(_) => {
                let request = tfplugin::validate_action_config::Request { type_name, config };
                call.check(client.validate_action(request).await)?.diagnostics
            }
        })
    }

    pub(crate) async fn try_configure(&self, config: &Value, deferral_allowed: bool) -> DiagsResult {
        let call = Call::new(self, "ConfigureProvider");
        let request = tfplugin::configure_provider::Request {
            terraform_version: self.terraform_version.clone(),
            config: call.encode_config(BlockType::Provider, config).await?,
            client_capabilities: capabilities(deferral_allowed),
        };
        Ok(call.check(self.client.configure(request).await)?.diagnostics)
    }

    pub(crate) async fn try_read_data(
        &self,
        input: &ReadDataRequest<'_>,
    ) -> ValueResult<(Option<Value>, Option<Deferred>)> {
        let mut call = Call::new(self, "ReadDataSource");
        let (loaded, ty) = call.config_type(BlockType::Data(input.kind)).await?;
        let request = tfplugin::read_data_source::Request {
            type_name: input.kind.to_owned(),
            config: call.encode(input.config, &ty)?,
            provider_meta: call.encode_meta(input.meta, loaded)?,
            client_capabilities: capabilities(input.deferral_allowed),
        };

        let response = call.check(self.client.read_data(request).await)?;
        call.diags = wire::diags(response.diagnostics);
        let state = call.decode(response.state, &ty);
        let schema = loaded.schema.data_sources.get(input.kind);
        let state = self.report_secrets(schema.map(|schema| &schema.block), state);
        call.finish((state, wire::deferred(response.deferred)))
    }

    /// Calls a provider function. The outer error is a failure of the call, and the inner error comes from the function.
    pub(crate) async fn try_call_function(
        &self,
        name: &str,
        args: &[Value],
    ) -> CallResult<Result<Value, ProviderFunctionError>> {
        let call = Call::new(self, "CallFunction");
        let loaded = self.load_schema().await.map_err(mark_not_sent)?;
        let signature = loaded.schema.functions.get(name);
        let signature = signature.ok_or_else(|| unknown_type(("function", name)))?;

        // An argument without a parameter has no type to be encoded with, so it is not sent.
        let arguments = args.iter().enumerate().filter_map(|(index, value)| {
            let param = signature.param(index)?;
            call.encode(value, &param.ty).transpose()
        });
        let request = tfplugin::call_function::Request {
            name: name.to_owned(),
            arguments: arguments.collect::<CallResult<_>>()?,
        };

        let response = call.check(self.client.call_function(request).await)?;
        if let Some(error) = response.error {
            return Ok(Err(ProviderFunctionError {
                argument: error.function_argument,
                message: wire::truncate(error.text, wire::MAX_DETAIL_BYTES),
            }));
        }
        let result = wire::decode(response.result, &signature.result);
        result.map(Ok).map_err(|error| call.decode_error(&error))
    }

    /// Reports the sensitive values in `object` for redaction, and returns the object unchanged.
    fn report_secrets(&self, block: Option<&Block>, object: Option<Value>) -> Option<Value> {
        if let (Some(block), Some(object)) = (block, &object) {
            for part in sensitive_values(block, object) {
                // The first argument is the configuration of an ephemeral resource, and null for any other object.
                (self.secrets)(&Value::null(Type::Dynamic), &part);
            }
        }
        object
    }
}

fn validation_call(block: BlockType<'_>) -> &'static str {
    match block {
        BlockType::Provider => "ValidateProviderConfig",
        BlockType::Resource(_) => "ValidateResourceConfig",
        BlockType::Data(_) => "ValidateDataResourceConfig",
        BlockType::Ephemeral(_) => "ValidateEphemeralResourceConfig",
        BlockType::List(_) => "ValidateListResourceConfig",
        BlockType::Action(_) => "ValidateActionConfig",
    }
}
