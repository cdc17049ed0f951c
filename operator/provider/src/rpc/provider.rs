//! Implements the engine's `Provider` trait for a plugin.
//!
//! The object in a response is `None` if the call failed. If the call succeeded and the provider sent no object, it is a
//! null value, as in Terraform.

use std::sync::Arc;

use ashlar_diag::Diags;
use ashlar_port::{
    AppliedObject, ApplyRequest, Deferred, ImportRequest, ImportedObject, ListRequest, ListedObject,
    MoveRequest, MovedObject, OpenedResource, OutputSink, PlanRequest, PlannedObject, Provider, ProviderDiag,
    ProviderFunctionError, ProviderResponse, ReadDataRequest, ReadRequest, RefreshedObject, RenewedResource,
    UpgradeRequest,
};
use ashlar_value::{Value, schema::ProviderSchema};
use async_trait::async_trait;

use super::{
    Plugin,
    calls::{DiagsResult, ValueResult},
};
use crate::{
    diagnostics::{CallResult, not_sent, to_diags, to_function_error},
    proto::{
        tfplugin,
        wire::{self, encoded_config_digest},
    },
    schema::BlockType,
};

fn into_diags(response: DiagsResult) -> Vec<ProviderDiag> {
    match response {
        Ok(diags) => wire::diags(diags),
        Err(failed) => failed,
    }
}

/// Returns the response, or an empty one with the diagnostics of the failure.
fn or_empty<T: Default>(result: ValueResult<T>) -> ProviderResponse<T> {
    let value = T::default();
    result.unwrap_or_else(|diags| ProviderResponse { value, diags })
}

impl Plugin {
    /// Records the run's configuration of an *exclusive* sidecar, which supports only one configuration at a time.
    /// Fails if the run has already given the sidecar a different one. Does nothing for other providers.
    async fn claim_sidecar(&self, config: &Value) -> CallResult<()> {
        let Some(attached) = self
            .attached
            .as_ref()
            .filter(|attached| attached.sidecar.is_exclusive)
        else {
            return Ok(());
        };

        // A configuration that cannot be encoded counts as different.
        let loaded = self.load_schema().await?;
        if let Some(digest) = encoded_config_digest(&loaded.schema, config)
            && *attached.config.get_or_init(|| digest) == digest
        {
            return Ok(());
        }

        let detail = format!(
            "Provider {} runs as a sidecar at {}, which supports one configuration at a time, but \
             this run has several. Use a single provider block, or exclude the provider from \
             spec.providers.sidecars.",
            self.name, attached.sidecar
        );
        Err(vec![not_sent("Conflicting sidecar configurations", detail)])
    }
}

#[async_trait]
impl Provider for Plugin {
    async fn schema(&self) -> Result<Arc<ProviderSchema>, Diags> {
        Ok(self.load_schema().await.map_err(to_diags)?.schema.clone())
    }

    async fn validate_provider(&self, config: &Value) -> Vec<ProviderDiag> {
        into_diags(self.try_validate(BlockType::Provider, config).await)
    }

    async fn configure(&self, config: &Value, deferral_allowed: bool) -> Vec<ProviderDiag> {
        if let Err(failed) = self.claim_sidecar(config).await {
            return failed;
        }
        into_diags(self.try_configure(config, deferral_allowed).await)
    }

    async fn validate_resource(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        into_diags(self.try_validate(BlockType::Resource(kind), config).await)
    }

    async fn validate_data(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        into_diags(self.try_validate(BlockType::Data(kind), config).await)
    }

    async fn validate_ephemeral(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        into_diags(self.try_validate(BlockType::Ephemeral(kind), config).await)
    }

    async fn open_ephemeral(
        &self,
        kind: &str,
        config: &Value,
        deferral_allowed: bool,
    ) -> ProviderResponse<OpenedResource> {
        or_empty(self.try_open_ephemeral(kind, config, deferral_allowed).await)
    }

    async fn renew_ephemeral(&self, kind: &str, private: &[u8]) -> ProviderResponse<RenewedResource> {
        or_empty(self.try_renew_ephemeral(kind, private).await)
    }

    async fn close_ephemeral(&self, kind: &str, private: &[u8]) -> Vec<ProviderDiag> {
        into_diags(self.try_close_ephemeral(kind, private).await)
    }

    async fn validate_action(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        into_diags(self.try_validate(BlockType::Action(kind), config).await)
    }

    async fn plan_action(&self, kind: &str, config: &Value) -> ProviderResponse<Option<Deferred>> {
        or_empty(self.try_plan_action(kind, config).await)
    }

    async fn invoke_action(
        &self,
        kind: &str,
        config: &Value,
        on_progress: OutputSink<'_>,
    ) -> Vec<ProviderDiag> {
        into_diags(self.try_invoke_action(kind, config, on_progress).await)
    }

    async fn upgrade_state(&self, request: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>> {
        or_empty(self.try_upgrade_state(&request).await)
    }

    async fn upgrade_identity(&self, request: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>> {
        or_empty(self.try_upgrade_identity(&request).await)
    }

    async fn move_state(&self, request: MoveRequest<'_>) -> ProviderResponse<MovedObject> {
        or_empty(self.try_move(&request).await)
    }

    async fn import(
        &self,
        request: ImportRequest<'_>,
    ) -> ProviderResponse<(Vec<ImportedObject>, Option<Deferred>)> {
        or_empty(self.try_import(&request).await)
    }

    async fn generate_config(&self, kind: &str, state: &Value) -> ProviderResponse<Option<Value>> {
        or_empty(self.try_generate_config(kind, state).await)
    }

    async fn validate_list(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        into_diags(self.try_validate(BlockType::List(kind), config).await)
    }

    async fn list(&self, request: ListRequest<'_>) -> ProviderResponse<Vec<ListedObject>> {
        or_empty(self.try_list(&request).await)
    }

    async fn read(&self, request: ReadRequest<'_>) -> ProviderResponse<RefreshedObject> {
        or_empty(self.try_read(&request).await)
    }

    async fn plan(&self, request: PlanRequest<'_>) -> ProviderResponse<PlannedObject> {
        or_empty(self.try_plan(&request).await)
    }

    async fn apply(&self, request: ApplyRequest<'_>) -> ProviderResponse<AppliedObject> {
        or_empty(self.try_apply(&request).await)
    }

    async fn read_data(
        &self,
        request: ReadDataRequest<'_>,
    ) -> ProviderResponse<(Option<Value>, Option<Deferred>)> {
        or_empty(self.try_read_data(&request).await)
    }

    async fn call_function(&self, name: &str, args: &[Value]) -> Result<Value, ProviderFunctionError> {
        let response = self.try_call_function(name, args).await;
        response.unwrap_or_else(|failed| Err(to_function_error(&failed)))
    }

    async fn stop(&self) {
        match self.client.stop(tfplugin::stop_provider::Request {}).await {
            Ok(response) if response.error.is_empty() => {}
            Ok(response) => {
                tracing::warn!(provider = %self.name, "provider failed to stop: {}", response.error)
            }
            Err(error) => {
                let reason = self.failure("StopProvider", &error).detail;
                tracing::warn!(provider = %self.name, "failed to send the stop request to the provider: {reason}")
            }
        }
    }

    async fn close(&self) {
        match &self.attached {
            None => {
                // The *admission* is the process's reservation of memory. Hold it until the process has exited, so that
                // providers that wait to start still see that this run is about to free memory.
                let _admission = self.take_admission();
                self.client.close().await;
            }
            // The sidecar keeps running for other runs. Pending calls fail.
            Some(attached) => attached.notifier.notify("the run closed the connection"),
        }
    }
}
