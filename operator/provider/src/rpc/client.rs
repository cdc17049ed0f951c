//! The gRPC client for protocols 5 and 6. Every call ends with a response, the exit of the process, or a timeout.
//!
//! The two services differ only in their method names and schema messages.
//!
//! `GetMetadata` and `GetFunctions` are not used, because the full schema is requested once per binary and includes
//! their results. The state store RPCs are not used, because Ashlar stores states itself and rejects `state_store`
//! blocks.

use std::{error::Error, future::Future, ops::ControlFlow, time::Duration};

use ashlar_port::OutputSink;
use prost::Message;
use tokio::task::AbortHandle;
use tonic::{Code, Response, Status, client::Grpc, codegen::http::uri::PathAndQuery, transport::Channel};

use super::{
    Timeouts,
    error::{CallError, MESSAGE_LIMIT},
};
use crate::{
    process::{PluginLog, Process},
    proto::{
        codec::{Bounded, FieldLimit, SCHEMA_DIAGNOSTICS, Shape, TooManyFields},
        goplugin::{Empty, grpc_controller_client::GrpcControllerClient, grpc_stdio_client::GrpcStdioClient},
        handshake::ProtocolVersion,
        tfplugin::{self, Diagnostic, invoke_action::event::Type as ActionEvent},
        tfplugin5::provider_client::ProviderClient as Client5,
        tfplugin6::{SchemaResponse, provider_client::ProviderClient as Client6},
    },
};

/// Maximum number of progress messages, and of final diagnostics, for one action.
const ACTION_LIMIT: usize = 10_000;
/// The start of tonic's message for an oversized response. tonic has no typed error for it.
const TOO_LARGE: &str = "Error, decoded message length too large";
/// How long to wait for a plugin to exit. go-plugin uses the same period.
const SHUTDOWN_GRACE: Duration = Duration::from_secs(2);

/// A schema response of which only the diagnostics are decoded.
#[derive(Clone, PartialEq, prost::Message)]
struct SchemaDiagnostics {
    #[prost(message, repeated, tag = "4")]
    diagnostics: Vec<Diagnostic>,
}

impl FieldLimit for SchemaDiagnostics {
    const SHAPE: &'static Shape = &SCHEMA_DIAGNOSTICS;
}

enum Service {
    V5(Client5<Channel>),
    V6(Client6<Channel>),
}

/// The connection to one plugin.
pub(crate) struct Client {
    service: Service,
    channel: Channel,
    controller: GrpcControllerClient<Channel>,
    process: Process,
    timeouts: Timeouts,
    /// The task that logs the plugin's stdio stream.
    output_task: AbortHandle,
}

/// Stops logging the stdio stream. A *sidecar*, which is a provider in its own container, outlives the client, and its
/// later output belongs to the next run.
impl Drop for Client {
    fn drop(&mut self) {
        self.output_task.abort();
    }
}

/// Defines a method for each unary call. Each line has the form
/// `method: module of the messages = protocol 5 RPC | protocol 6 RPC, field of Timeouts;`.
macro_rules! calls {
    ($($name:ident: $message:ident = $five:ident | $six:ident, $time:ident;)*) => {$(
        pub(crate) async fn $name(
            &self,
            request: tfplugin::$message::Request,
        ) -> Result<tfplugin::$message::Response, CallError> {
            check_size(&request)?;
            let call = async {
                match &self.service {
                    Service::V5(client) => client.clone().$five(request).await,
                    Service::V6(client) => client.clone().$six(request).await,
                }
            };
            self.run_call(self.timeouts.$time, call).await
        }
    )*};
}

impl Client {
    calls! {
        identity_schemas: get_resource_identity_schemas = get_resource_identity_schemas | get_resource_identity_schemas, schema;
        validate_provider: validate_provider_config = prepare_provider_config | validate_provider_config, check;
        configure: configure_provider = configure | configure_provider, configure;
        validate_resource: validate_resource_config = validate_resource_type_config | validate_resource_config, check;
        validate_data: validate_data_resource_config = validate_data_source_config | validate_data_resource_config, check;
        validate_ephemeral: validate_ephemeral_resource_config = validate_ephemeral_resource_config | validate_ephemeral_resource_config, check;
        open_ephemeral: open_ephemeral_resource = open_ephemeral_resource | open_ephemeral_resource, read;
        renew_ephemeral: renew_ephemeral_resource = renew_ephemeral_resource | renew_ephemeral_resource, read;
        close_ephemeral: close_ephemeral_resource = close_ephemeral_resource | close_ephemeral_resource, read;
        validate_action: validate_action_config = validate_action_config | validate_action_config, check;
        plan_action: plan_action = plan_action | plan_action, plan;
        validate_list: validate_list_resource_config = validate_list_resource_config | validate_list_resource_config, check;
        upgrade_state: upgrade_resource_state = upgrade_resource_state | upgrade_resource_state, check;
        upgrade_identity: upgrade_resource_identity = upgrade_resource_identity | upgrade_resource_identity, check;
        move_state: move_resource_state = move_resource_state | move_resource_state, check;
        import: import_resource_state = import_resource_state | import_resource_state, read;
        generate_config: generate_resource_config = generate_resource_config | generate_resource_config, check;
        read: read_resource = read_resource | read_resource, read;
        plan: plan_resource_change = plan_resource_change | plan_resource_change, plan;
        apply: apply_resource_change = apply_resource_change | apply_resource_change, apply;
        read_data: read_data_source = read_data_source | read_data_source, read;
        call_function: call_function = call_function | call_function, check;
        stop: stop_provider = stop | stop_provider, check;
    }

    /// Creates the client, and starts logging the plugin's stdio stream.
    pub(crate) fn new(
        protocol: ProtocolVersion,
        channel: Channel,
        process: Process,
        log: &PluginLog,
        timeouts: Timeouts,
    ) -> Self {
        let service = match protocol {
            ProtocolVersion::V5 => Service::V5(
                Client5::new(channel.clone())
                    .max_decoding_message_size(MESSAGE_LIMIT)
                    .max_encoding_message_size(MESSAGE_LIMIT),
            ),
            ProtocolVersion::V6 => Service::V6(
                Client6::new(channel.clone())
                    .max_decoding_message_size(MESSAGE_LIMIT)
                    .max_encoding_message_size(MESSAGE_LIMIT),
            ),
        };

        let output_task = tokio::spawn(follow_output(GrpcStdioClient::new(channel.clone()), log.clone()));
        Self {
            output_task: output_task.abort_handle(),
            service,
            controller: GrpcControllerClient::new(channel.clone()),
            channel,
            process,
            timeouts,
        }
    }

    /// Requests the schema, and converts it to the protocol 6 form.
    pub(crate) async fn schema(&self) -> Result<SchemaResponse, CallError> {
        let request = tfplugin::get_provider_schema::Request {};
        let call = async {
            match &self.service {
                Service::V5(client) => client
                    .clone()
                    .get_schema(request)
                    .await
                    .map(|response| response.map(SchemaResponse::from)),
                Service::V6(client) => client.clone().get_provider_schema(request).await,
            }
        };
        self.run_call(self.timeouts.schema, call).await
    }

    /// Requests the schema, but decodes only the diagnostics of the response.
    pub(crate) async fn schema_diagnostics(&self) -> Result<Vec<Diagnostic>, CallError> {
        let path = match &self.service {
            Service::V5(_) => "/tfplugin5.Provider/GetSchema",
            Service::V6(_) => "/tfplugin6.Provider/GetProviderSchema",
        };
        let mut service = Grpc::new(self.channel.clone()).max_decoding_message_size(MESSAGE_LIMIT);

        let call = async move {
            let not_ready = |error| Status::unavailable(format!("{error}"));
            service.ready().await.map_err(not_ready)?;
            let request = tonic::Request::new(tfplugin::get_provider_schema::Request {});
            let codec = Bounded::<_, SchemaDiagnostics>::default();
            service
                .unary(request, PathAndQuery::from_static(path), codec)
                .await
        };
        let response = self.run_call(self.timeouts.schema, call).await?;
        Ok(response.diagnostics)
    }

    /// Invokes an action. Returns its final diagnostics, or `None` if the stream had no completion event.
    pub(crate) async fn invoke_action(
        &self,
        request: tfplugin::invoke_action::Request,
        on_progress: OutputSink<'_>,
    ) -> Result<Option<Vec<Diagnostic>>, CallError> {
        check_size(&request)?;
        let call = async {
            let stream = match &self.service {
                Service::V5(client) => client.clone().invoke_action(request).await?,
                Service::V6(client) => client.clone().invoke_action(request).await?,
            };
            let mut stream = stream.into_inner();

            let mut result: Option<Vec<Diagnostic>> = None;
            let mut count = 0;
            while let Some(event) = stream.message().await? {
                match event.r#type {
                    Some(ActionEvent::Progress(progress)) => {
                        count += 1;
                        if count <= ACTION_LIMIT {
                            on_progress(&progress.message);
                        }
                    }
                    Some(ActionEvent::Completed(completed)) => {
                        let result = result.get_or_insert_default();
                        let capacity = ACTION_LIMIT.saturating_sub(result.len());
                        result.extend(completed.diagnostics.into_iter().take(capacity));
                    }
                    // Ignore event types from newer protocol versions.
                    None => {}
                }
            }
            Ok(Response::new(result))
        };
        self.run_call(self.timeouts.apply, call).await
    }

    /// Passes each list event to `on_event`. If that returns `Break`, the rest of the stream is canceled.
    pub(crate) async fn list(
        &self,
        request: tfplugin::list_resource::Request,
        mut on_event: impl FnMut(tfplugin::list_resource::Event) -> ControlFlow<()> + Send,
    ) -> Result<(), CallError> {
        check_size(&request)?;
        let call = async {
            let stream = match &self.service {
                Service::V5(client) => client.clone().list_resource(request).await?,
                Service::V6(client) => client.clone().list_resource(request).await?,
            };
            let mut stream = stream.into_inner();
            while let Some(event) = stream.message().await? {
                if on_event(event).is_break() {
                    break;
                }
            }
            Ok(Response::new(()))
        };
        self.run_call(self.timeouts.read, call).await
    }

    pub(crate) fn process(&self) -> &Process {
        &self.process
    }

    /// Shuts the plugin down, and kills it after the grace period. Returns once the process has exited.
    pub(crate) async fn close(&self) {
        let mut controller = self.controller.clone();
        let shutdown = async {
            // The plugin may exit before it responds.
            let _ = controller.shutdown(Empty {}).await;
            self.process.exited().await;
        };
        if tokio::time::timeout(SHUTDOWN_GRACE, shutdown).await.is_err() {
            self.process.kill();
            self.process.exited().await;
        }
    }

    /// Awaits a call until it completes, the process exits, or `limit` passes.
    async fn run_call<T>(
        &self,
        limit: Duration,
        call: impl Future<Output = Result<Response<T>, Status>>,
    ) -> Result<T, CallError> {
        // A sidecar is abandoned, rather than killed, when a call times out. All later calls then fail.
        if let Some(exceeded_limit) = self.process.abandoned_after() {
            return Err(CallError::Abandoned(exceeded_limit));
        }
        if let Some(cause) = self.process.exit_cause() {
            return Err(CallError::AlreadyExited(cause));
        }

        let status = tokio::select! {
            biased;
            response = call => match response {
                Ok(response) => return Ok(response.into_inner()),
                Err(status) => status,
            },
            cause = self.process.exited() => return Err(CallError::Exited(cause)),
            () = tokio::time::sleep(limit) => {
                self.process.abandon(limit);
                return Err(if self.process.is_sidecar() {
                    CallError::SidecarTimedOut(limit)
                } else {
                    CallError::TimedOut(limit)
                });
            }
        };
        Err(self.classify(status).await)
    }

    /// Determines why a call ended with an error status.
    async fn classify(&self, status: Status) -> CallError {
        if status.code() == Code::OutOfRange && status.message().starts_with(TOO_LARGE) {
            return CallError::ResponseTooLarge;
        }
        if status.source().is_some_and(|source| source.is::<TooManyFields>()) {
            return CallError::TooManyFields;
        }

        // A status that the plugin sent has no source error.
        let is_transport_error = status.source().is_some() || status.code() == Code::Unavailable;
        // The connection often breaks before the exit of the process is detected.
        if is_transport_error
            && let Ok(cause) = tokio::time::timeout(SHUTDOWN_GRACE, self.process.exited()).await
        {
            return CallError::Exited(cause);
        }
        CallError::Rpc(status)
    }
}

/// Logs go-plugin's stdio stream until the connection closes.
async fn follow_output(mut stdio: GrpcStdioClient<Channel>, log: PluginLog) {
    // Older plugins do not have this service.
    let Ok(stream) = stdio.stream_stdio(Empty {}).await else {
        return;
    };
    let mut stream = stream.into_inner();
    while let Ok(Some(part)) = stream.message().await {
        String::from_utf8_lossy(&part.data)
            .lines()
            .for_each(|line| log.line(line));
    }
}

fn check_size(request: &impl Message) -> Result<(), CallError> {
    if request.encoded_len() > MESSAGE_LIMIT {
        return Err(CallError::RequestTooLarge);
    }
    Ok(())
}
