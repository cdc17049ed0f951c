//! The calls for list resources. Results are limited in number and in total size.

use std::ops::ControlFlow;

use ashlar_port::{ListRequest, ListedObject, ProviderDiag, ProviderResponse};
use ashlar_value::schema::Block;
use prost::Message;

use super::{ValueResult, context::Call};
use crate::{
    diagnostics::plugin_error,
    proto::{
        tfplugin::{self, Diagnostic, diagnostic::Severity, list_resource::Event},
        wire,
    },
    rpc::Plugin,
    schema::{BlockType, ResourceTypes},
};

/// Maximum total size of one list, which equals the limit for a single response.
const MAX_BYTES: usize = 256 << 20;
/// Maximum number of diagnostics collected from one list. [`wire::diags`] then applies its own, lower limit.
const MAX_DIAGNOSTICS: usize = 10_000;

impl Plugin {
    pub(crate) async fn try_list(&self, input: &ListRequest<'_>) -> ValueResult<Vec<ListedObject>> {
        let call = Call::new(self, "ListResource");
        let config = call
            .encode_config(BlockType::List(input.kind), input.config)
            .await?;
        let (loaded, types) = call.resource_types(input.kind).await?;
        if types.identity.is_none() {
            return Err(self.provider_bug(format!(
                "supports listing resource type {:?}, which has no identity schema",
                input.kind
            )));
        }

        // Terraform also reads no results if the limit is zero.
        if input.limit == 0 {
            return Ok(ProviderResponse::ok(Vec::new()));
        }

        let request = tfplugin::list_resource::Request {
            type_name: input.kind.to_owned(),
            config,
            include_resource_object: input.with_objects,
            limit: i64::try_from(input.limit).unwrap_or(i64::MAX),
        };

        let mut list = ListCollector {
            call: &call,
            input,
            block: loaded.resource_block(input.kind),
            types,
            objects: Vec::new(),
            bytes: 0,
            diags: Vec::new(),
            failure: None,
        };
        let result = self.client.list(request, |event| list.add(event)).await;

        let value = list.objects;
        let mut diags = wire::diags(list.diags);
        diags.extend(list.failure.into_iter().flatten());
        if let Err(errors) = call.check(result) {
            diags.extend(errors);
        }
        Ok(ProviderResponse { value, diags })
    }
}

/// Collects the events of a `ListResource` stream.
struct ListCollector<'a> {
    call: &'a Call<'a>,
    input: &'a ListRequest<'a>,
    block: Option<&'a Block>,
    types: ResourceTypes,
    objects: Vec<ListedObject>,
    bytes: usize,
    diags: Vec<Diagnostic>,
    /// The error that ended the collection early.
    failure: Option<Vec<ProviderDiag>>,
}

impl ListCollector<'_> {
    /// Adds the object and diagnostics of one event. Returns `Break` after an error, or once a limit is reached.
    fn add(&mut self, event: Event) -> ControlFlow<()> {
        self.bytes = self.bytes.saturating_add(event.encoded_len());
        if self.bytes > MAX_BYTES {
            return self.fail(plugin_error(format!(
                "Provider {} listed resources of type {:?} that total more than {} MiB. Lower the limit \
                 argument, or set include_resource = false.",
                self.call.plugin.name,
                self.input.kind,
                MAX_BYTES >> 20
            )));
        }

        let has_error = event
            .diagnostic
            .iter()
            .any(|diag| diag.severity() != Severity::Warning);
        if has_error {
            // Errors are exempt from the limit, so that warnings cannot displace them.
            self.diags.extend(event.diagnostic);
            return ControlFlow::Break(());
        }
        let capacity = MAX_DIAGNOSTICS.saturating_sub(self.diags.len());
        self.diags.extend(event.diagnostic.into_iter().take(capacity));

        let identity_type = self.types.identity.as_ref();
        let identity = match wire::decode_identity(event.identity, identity_type) {
            Ok(Some(identity)) => identity,
            // As in Terraform, an event may carry diagnostics without an object.
            Ok(None) if !self.diags.is_empty() => return ControlFlow::Continue(()),
            Ok(None) => {
                let problem = format!(
                    "responded to ListResource with an object of type {:?} that has no identity",
                    self.input.kind
                );
                return self.fail(self.call.plugin.provider_bug(problem));
            }
            Err(error) => return self.fail(self.call.decode_error(&error)),
        };

        let is_requested = self.input.with_objects;
        let object = match event.resource_object {
            Some(encoded) if is_requested => match wire::decode(Some(encoded), &self.types.object) {
                Ok(object) => self.call.plugin.report_secrets(self.block, Some(object)),
                Err(error) => return self.fail(self.call.decode_error(&error)),
            },
            // An object that was not requested is ignored.
            _ => None,
        };

        let display_name =
            (self.call.plugin.redact)(&wire::truncate(event.display_name, wire::MAX_SUMMARY_BYTES));
        self.objects.push(ListedObject {
            identity,
            display_name,
            object,
        });

        if u64::try_from(self.objects.len()).is_ok_and(|count| count >= self.input.limit) {
            return ControlFlow::Break(());
        }
        ControlFlow::Continue(())
    }

    fn fail(&mut self, reason: Vec<ProviderDiag>) -> ControlFlow<()> {
        self.failure = Some(reason);
        ControlFlow::Break(())
    }
}
