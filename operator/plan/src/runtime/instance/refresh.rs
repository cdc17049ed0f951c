//! Reads an object's current attributes from its provider, and validates the response.

use std::fmt;

use ashlar_addr::ResourceInstance;
use ashlar_diag::{Diag, Diags};
use ashlar_port::{Activity, Provider, ReadRequest};
use ashlar_syntax::Body;
use ashlar_value::{Value, schema::Schema};

use super::{
    DecodedObject,
    response::{ObjectDefect, accept_object},
};
use crate::{
    objchange::{mark_sensitive, normalize_null_blocks},
    runtime::{Engine, display_id, into_result, locate_optional},
};

/// Returns the refreshed object and any warnings. A deleted object has a null value, but retains the private data and
/// identity for planning its replacement.
pub async fn refresh(
    engine: &Engine<'_>,
    provider: &dyn Provider,
    address: &ResourceInstance,
    schema: &Schema,
    object: &DecodedObject,
    body: Option<&Body>,
) -> Result<(DecodedObject, Diags), Diags> {
    // A provider whose configuration is deferred might query the wrong endpoint, and report the object as deleted.
    if engine.deferrals.lock().is_unreadable(address) {
        return Ok((object.clone(), Diags::new()));
    }

    let (current, marks) = object.value.clone().unmark_deep_with_paths();
    let meta = engine.provider_meta(&address.resource)?;
    let request = ReadRequest {
        kind: &address.resource.resource.kind,
        current: &current,
        private: &object.private,
        identity: object.identity.as_ref(),
        deferral_allowed: engine.may_defer,
        meta: meta.as_ref(),
    };
    let response = {
        let _permit = engine.permit().await;
        let id = display_id(&schema.block, &object.value);
        let reporter = engine.start_progress(address, None, Activity::Refresh, id.clone());
        let response = provider.read(request).await;
        if !response.has_errors() {
            reporter.completed(id);
        }
        response
    };
    let diags = into_result(locate_optional(response.diags, body, address))?;
    if engine.record_deferral(provider, address, response.value.deferred)? {
        // A deferred response says nothing about the object.
        return Ok((object.clone(), diags));
    }

    let invalid = |problem: &str| {
        let detail = format!(
            "The provider returned {problem} when refreshing {address}. Report this bug to the provider's developers."
        );
        Diag::error("Provider produced invalid object", detail)
    };
    let state = response.value.state.ok_or_else(|| invalid("no object"))?;
    let identity = response.value.identity.filter(|identity| !identity.is_null());
    let is_identity_known = identity.as_ref().is_none_or(Value::is_wholly_known);
    let private = response.value.private.into();
    if state.is_null() {
        let deleted = DecodedObject {
            value: state,
            private,
            // An unknown identity is no error for a deleted object. It is dropped.
            identity: identity.filter(|_| is_identity_known),
            ..object.clone()
        };
        return Ok((deleted, diags));
    }

    let defects = [ObjectDefect::Unknown, ObjectDefect::WriteOnly];
    let state = accept_object(Some(state), &schema.block, &defects, invalid)?;
    if !is_identity_known {
        return Err(unknown_identity(address).into());
    }

    let state = normalize_null_blocks(&schema.block, &state);
    let value = mark_sensitive(&schema.block, state.mark_paths(&marks));
    let refreshed = DecodedObject {
        value,
        private,
        identity,
        ..object.clone()
    };
    Ok((refreshed, diags))
}

/// The error for a provider that returns an identity with unknown values.
pub fn unknown_identity(address: &ResourceInstance) -> Diag {
    let detail = format!(
        "The identity of {address} cannot be recorded, because the provider left part of it unknown. Ask \
         the provider's maintainers for a fix."
    );
    Diag::error("Provider produced invalid identity", detail)
}

/// The error for a provider that defers a change when deferral is not allowed.
pub fn unexpected_deferral(address: &dyn fmt::Display) -> Diags {
    let detail = format!(
        "Expected an immediate result for {address}, because this run has deferral turned off. The provider \
         postponed it instead, which is a bug to report to its developers."
    );
    Diag::error(
        "Provider deferred changes when Terraform did not allow deferrals",
        detail,
    )
    .into()
}

#[doc(hidden)]
pub use self::unexpected_deferral as deferred_fault;
