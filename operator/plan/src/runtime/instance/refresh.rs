//! Reads an object's current attributes from its provider, and validates the response.

use std::fmt;

use ashlar_addr::ResourceInstance;
use ashlar_diag::{Diag, Diags};
use ashlar_port::{Activity, Provider, ReadRequest};
use ashlar_syntax::Body;
use ashlar_value::{Value, schema::Schema};

use super::Live;
use crate::{
    objchange::{mark_sensitive, non_null_write_only, normalize_null_blocks},
    runtime::{
        engine::{Engine, lock},
        progress::known_by,
        provider_diags::place_in,
    },
};

/// Returns the refreshed object and any warnings. A deleted object has a null value, but retains the private data and
/// identity for planning its replacement.
pub async fn refresh(
    engine: &Engine<'_>,
    provider: &dyn Provider,
    address: &ResourceInstance,
    schema: &Schema,
    object: &Live,
    body: Option<&Body>,
) -> Result<(Live, Diags), Diags> {
    if lock(&engine.deferrals).is_unread(address) {
        return Ok((object.clone(), Diags::new()));
    }
    let (current, marks) = object.value.clone().unmark_deep_with_paths();
    let meta = engine.meta(&address.resource)?;
    let request = ReadRequest {
        kind: &address.resource.resource.kind,
        current: &current,
        private: &object.private,
        identity: object.identity.as_ref(),
        deferral_allowed: engine.defers,
        meta: meta.as_ref(),
    };
    let answer = {
        let _permit = engine.permit().await;
        let by = known_by(&schema.block, &object.value);
        let watch = engine.watch(address, None, Activity::Refresh, by.clone());
        let answer = provider.read(request).await;
        if !answer.has_errors() {
            watch.completed(by);
        }
        answer
    };
    let diags = place_in(answer.diags, body, address);
    if diags.has_errors() {
        return Err(diags);
    }
    let invalid = |what: &str| -> Diags {
        let detail = format!(
            "The provider returned {what} when refreshing {address}. Report this bug to the provider's developers."
        );
        Diag::error("Provider produced invalid object", detail).into()
    };
    if engine.note_deferred(provider, address, answer.value.deferred)? {
        // A deferred response says nothing about the object.
        return Ok((object.clone(), diags));
    }
    let Some(state) = answer.value.state else {
        return Err(invalid("no object"));
    };
    let identity = answer.value.identity.filter(|identity| !identity.is_null());
    let is_known = identity.as_ref().is_none_or(Value::is_wholly_known);
    let private = answer.value.private.into();
    if state.is_null() {
        let gone = Live {
            value: state,
            private,
            identity: identity.filter(|_| is_known),
            ..object.clone()
        };
        return Ok((gone, diags));
    }
    if !state.is_wholly_known() {
        return Err(invalid("unknown values"));
    }
    let leaked = non_null_write_only(&schema.block, &state);
    if !leaked.is_empty() {
        let fault = |path| invalid(&format!("a non-null value for the write-only attribute {path}"));
        return Err(leaked.iter().flat_map(fault).collect());
    }
    if !is_known {
        return Err(unknown_identity(address).into());
    }
    let state = normalize_null_blocks(&schema.block, &state);
    let value = mark_sensitive(&schema.block, state.mark_paths(&marks));
    let fresh = Live {
        value,
        private,
        identity,
        ..object.clone()
    };
    Ok((fresh, diags))
}

/// The error for a provider that returns an identity with unknown values.
pub fn unknown_identity(address: &ResourceInstance) -> Diag {
    let detail = format!(
        "The provider returned an identity with unknown values for {address}. Report this bug to the \
         provider's developers."
    );
    Diag::error("Provider produced invalid identity", detail)
}

/// The error for a provider that defers a change when deferral is not allowed.
pub fn deferred_fault(address: &dyn fmt::Display) -> Diags {
    let detail = format!(
        "The provider deferred {address}, but deferral is not enabled for this run. Report this bug to \
         the provider's developers."
    );
    Diag::error(
        "Provider deferred changes when Terraform did not allow deferrals",
        detail,
    )
    .into()
}
