//! The calls that validate, read, plan and apply managed resources.

use ashlar_port::{
    AppliedObject, ApplyRequest, PlanRequest, PlannedObject, ProviderResponse, ReadRequest, RefreshedObject,
};

use super::{ValueResult, capabilities, context::Call};
use crate::{
    proto::{tfplugin, wire},
    rpc::Plugin,
};

impl Plugin {
    pub(crate) async fn try_read(&self, input: &ReadRequest<'_>) -> ValueResult<RefreshedObject> {
        let mut call = Call::new(self, "ReadResource");
        let (loaded, types) = call.resource_types(input.kind).await?;
        let request = tfplugin::read_resource::Request {
            type_name: input.kind.to_owned(),
            current_state: call.encode(input.current, &types.object)?,
            private: input.private.to_vec(),
            provider_meta: call.encode_meta(input.meta, loaded)?,
            client_capabilities: capabilities(input.deferral_allowed),
            current_identity: call.encode_identity(input.identity, &types)?,
        };

        let response = call.check(self.client.read(request).await)?;
        call.diags = wire::diags(response.diagnostics);
        let read = call.decode(response.new_state, &types.object);
        let value = RefreshedObject {
            state: self.report_secrets(loaded.resource_block(input.kind), read),
            private: response.private,
            identity: call.decode_identity(response.new_identity, &types),
            deferred: wire::deferred(response.deferred),
        };
        call.finish(value)
    }

    pub(crate) async fn try_plan(&self, input: &PlanRequest<'_>) -> ValueResult<PlannedObject> {
        let mut call = Call::new(self, "PlanResourceChange");
        let (loaded, types) = call.resource_types(input.kind).await?;
        // A provider is asked to plan a deletion only if it has declared that it can.
        if input.proposed.is_null() && !loaded.schema.plan_destroy {
            return Ok(ProviderResponse::ok(PlannedObject {
                state: Some(input.proposed.clone()),
                private: input.private.to_vec(),
                ..PlannedObject::default()
            }));
        }

        let request = tfplugin::plan_resource_change::Request {
            type_name: input.kind.to_owned(),
            prior_state: call.encode(input.prior, &types.object)?,
            proposed_new_state: call.encode(input.proposed, &types.object)?,
            config: call.encode(input.config, &types.object)?,
            prior_private: input.private.to_vec(),
            provider_meta: call.encode_meta(input.meta, loaded)?,
            client_capabilities: capabilities(input.deferral_allowed),
            prior_identity: call.encode_identity(input.identity, &types)?,
        };

        let response = call.check(self.client.plan(request).await)?;
        call.diags = wire::diags(response.diagnostics);
        let planned = call.decode(response.planned_state, &types.object);
        let value = PlannedObject {
            state: self.report_secrets(loaded.resource_block(input.kind), planned),
            requires_replace: response.requires_replace.into_iter().map(wire::path).collect(),
            private: response.planned_private,
            identity: call.decode_identity(response.planned_identity, &types),
            legacy_type_system: response.legacy_type_system,
            deferred: wire::deferred(response.deferred),
        };
        call.finish(value)
    }

    pub(crate) async fn try_apply(&self, input: &ApplyRequest<'_>) -> ValueResult<AppliedObject> {
        let mut call = Call::new(self, "ApplyResourceChange");
        let (loaded, types) = call.resource_types(input.kind).await?;
        let request = tfplugin::apply_resource_change::Request {
            type_name: input.kind.to_owned(),
            prior_state: call.encode(input.prior, &types.object)?,
            planned_state: call.encode(input.planned, &types.object)?,
            config: call.encode(input.config, &types.object)?,
            planned_private: input.private.to_vec(),
            provider_meta: call.encode_meta(input.meta, loaded)?,
            planned_identity: call.encode_identity(input.identity, &types)?,
        };

        let response = call.check(self.client.apply(request).await)?;
        call.diags = wire::diags(response.diagnostics);
        let applied = call.decode(response.new_state, &types.object);
        let value = AppliedObject {
            state: self.report_secrets(loaded.resource_block(input.kind), applied),
            private: response.private,
            identity: call.decode_identity(response.new_identity, &types),
            legacy_type_system: response.legacy_type_system,
        };
        call.finish(value)
    }
}
