//! The calls for ephemeral resources and actions.

use ashlar_port::{Deferred, OpenedResource, OutputSink, ProviderResponse, RenewedResource};
use ashlar_value::Value;

use super::{DiagsResult, ValueResult, capabilities, context::Call};
use crate::{
    proto::{tfplugin, wire},
    rpc::Plugin,
    schema::BlockType,
};

impl Plugin {
    pub(crate) async fn try_open_ephemeral(
        &self,
        kind: &str,
        config: &Value,
        deferral_allowed: bool,
    ) -> ValueResult<OpenedResource> {
        let mut call = Call::new(self, "OpenEphemeralResource");
        let (_, ty) = call.config_type(BlockType::Ephemeral(kind)).await?;
        let request = tfplugin::open_ephemeral_resource::Request {
            type_name: kind.to_owned(),
            config: call.encode(config, &ty)?,
            client_capabilities: capabilities(deferral_allowed),
        };

        let response = call.check(self.client.open_ephemeral(request).await)?;
        call.diags = wire::diags(response.diagnostics);

        let value = OpenedResource {
            result: call.decode(response.result, &ty),
            private: response.private.unwrap_or_default(),
            renew_at: response.renew_at.map(wire::unix_ms),
            deferred: wire::deferred(response.deferred),
        };
        if let Some(result) = &value.result {
            (self.secrets)(config, result);
        }
        call.finish(value)
    }

    pub(crate) async fn try_renew_ephemeral(
        &self,
        kind: &str,
        private: &[u8],
    ) -> ValueResult<RenewedResource> {
        let call = Call::new(self, "RenewEphemeralResource");
        let request = tfplugin::renew_ephemeral_resource::Request {
            type_name: kind.to_owned(),
            private: Some(private.to_vec()),
        };

        let response = call.check(self.client.renew_ephemeral(request).await)?;
        let value = RenewedResource {
            // The previous private data remains valid unless the provider replaces it.
            private: response.private.unwrap_or_else(|| private.to_vec()),
            renew_at: response.renew_at.map(wire::unix_ms),
        };
        let diags = wire::diags(response.diagnostics);
        Ok(ProviderResponse { value, diags })
    }

    pub(crate) async fn try_close_ephemeral(&self, kind: &str, private: &[u8]) -> DiagsResult {
        let call = Call::new(self, "CloseEphemeralResource");
        let request = tfplugin::close_ephemeral_resource::Request {
            type_name: kind.to_owned(),
            private: Some(private.to_vec()),
        };
        let response = call.check(self.client.close_ephemeral(request).await)?;
        Ok(response.diagnostics)
    }

    pub(crate) async fn try_plan_action(&self, kind: &str, config: &Value) -> ValueResult<Option<Deferred>> {
        let mut call = Call::new(self, "PlanAction");
        let request = tfplugin::plan_action::Request {
            action_type: kind.to_owned(),
            config: call.encode_config(BlockType::Action(kind), config).await?,
            // Terraform never allows a provider to defer an action.
            client_capabilities: capabilities(false),
        };

        let response = call.check(self.client.plan_action(request).await)?;
        call.diags = wire::diags(response.diagnostics);
        call.finish(wire::deferred(response.deferred))
    }

    pub(crate) async fn try_invoke_action(
        &self,
        kind: &str,
        config: &Value,
        on_progress: OutputSink<'_>,
    ) -> DiagsResult {
        let call = Call::new(self, "InvokeAction");
        let request = tfplugin::invoke_action::Request {
            action_type: kind.to_owned(),
            config: call.encode_config(BlockType::Action(kind), config).await?,
            client_capabilities: capabilities(false),
        };

        let redacted = |text: &str| on_progress(&(self.redact)(text));
        let completion = call.check(self.client.invoke_action(request, &redacted).await)?;
        let problem = "closed the InvokeAction stream without reporting the result of the action";
        completion.ok_or_else(|| self.provider_bug(problem.to_owned()))
    }
}
