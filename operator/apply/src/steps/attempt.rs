//! Describes an update that is about to start, so that the state can remember it unless it succeeds.
//!
//! The record is stored before the provider is called. It therefore also survives a crash of the provider or of Ashlar.

use std::sync::Arc;

use ashlar_diag::Diags;
use ashlar_plan::instance::{DecodedObject, stored::to_object};
use ashlar_state::{Object, UnconfirmedUpdate};
use ashlar_value::Value;

use super::{context::ApplyContext, response::PreparedWrite};

impl ApplyContext<'_> {
    /// The record for `write`. It is `None` for a creation, and if the caller does not want failures to be remembered.
    pub(super) fn attempt(&self, write: &PreparedWrite<'_, '_>) -> Result<Option<UnconfirmedUpdate>, Diags> {
        let Some(prior) = &write.prior else {
            return Ok(None);
        };
        if !self.remembers_failures || !write.provider.has_effects() {
            return Ok(None);
        }

        let planned = &write.actual;
        let attempted = DecodedObject {
            value: with_prior_for_unknown(&planned.after, &prior.value),
            private: planned.private.clone(),
            identity: planned.after_identity.clone().or_else(|| prior.identity.clone()),
            ..prior.clone()
        };
        let encode = |version| to_object(version, write.instance.schema).map(Arc::<Object>::unwrap_or_clone);
        Ok(Some(UnconfirmedUpdate::new(encode(prior)?, encode(&attempted)?)))
    }
}

/// Gives each top-level attribute that the provider has yet to compute its prior value, so that it does not count as a
/// change.
fn with_prior_for_unknown(planned: &Value, prior: &Value) -> Value {
    let mut attributes = planned.as_entries().cloned().unwrap_or_default();
    for (name, value) in &mut attributes {
        if let (false, Some(old)) = (value.is_known(), prior.attr(name)) {
            *value = old;
        }
    }
    Value::object_of(attributes).with_marks(planned.marks())
}
