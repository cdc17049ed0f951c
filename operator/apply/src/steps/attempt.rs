//! Describes an update that is about to start, so that the state can remember it unless it succeeds.
//!
//! The record is stored before the provider is called. It therefore also survives a crash of the provider or of Ashlar.

use std::sync::Arc;

use ashlar_diag::Diags;
use ashlar_plan::instance::{DecodedObject, locate::taken_names, stored::to_object};
use ashlar_state::{Object, UnconfirmedUpdate};
use ashlar_value::Value;

use super::{context::ApplyContext, response::PreparedWrite};

/// An update that is about to start.
pub(super) struct Attempt {
    pub(super) update: UnconfirmedUpdate,
    /// Whether the update renames the object to a name that another one may have.
    is_name_taken: bool,
}

impl Attempt {
    /// The object to store if the provider returns `returned` together with an error.
    pub(super) fn after_failure(&self, returned: &Object) -> Result<Object, Diags> {
        // The response can have the new name as its ID, with which later runs would manage the other object.
        let object = if self.is_name_taken {
            &self.update.before
        } else {
            returned
        };
        self.update.attach_to(object)
    }
}

impl ApplyContext<'_> {
    /// Describes `write`. The result is `None` for a creation, and if the caller does not want failures to be remembered.
    pub(super) async fn attempt(&self, write: &PreparedWrite<'_, '_>) -> Result<Option<Attempt>, Diags> {
        let Some(prior) = &write.prior else {
            return Ok(None);
        };
        if !self.remembers_failures || !write.provider.has_effects() {
            return Ok(None);
        }

        // An attribute that the provider has yet to compute does not count as a change.
        let planned = &write.actual;
        let mut attempted = DecodedObject {
            value: with_prior(&planned.after, &prior.value, |_, value| !value.is_known()),
            private: planned.private.clone(),
            identity: planned.after_identity.clone().or_else(|| prior.identity.clone()),
            ..prior.clone()
        };

        let schema = write.instance.schema;
        let taken = taken_names(
            &self.engine,
            write.provider,
            &planned.address,
            schema,
            [prior, &attempted],
        )
        .await;
        let is_name_taken = !taken.is_empty();
        if is_name_taken {
            // The plan can also have derived computed attributes, such as the ID, from the new name.
            let is_identifying = |name: &Arc<str>, _: &Value| {
                let attribute = schema.block.attributes.get(name);
                taken.contains(name)
                    || attribute.is_some_and(|attribute| attribute.computed && !attribute.optional)
            };
            attempted.value = with_prior(&attempted.value, &prior.value, is_identifying);
            attempted.identity.clone_from(&prior.identity);
        }

        let encode = |version| to_object(version, schema).map(Arc::<Object>::unwrap_or_clone);
        Ok(Some(Attempt {
            update: UnconfirmedUpdate::new(encode(prior)?, encode(&attempted)?),
            is_name_taken,
        }))
    }
}

/// Gives the selected top-level attributes of `planned` their prior values.
fn with_prior(planned: &Value, prior: &Value, is_selected: impl Fn(&Arc<str>, &Value) -> bool) -> Value {
    let mut attributes = planned.as_entries().cloned().unwrap_or_default();
    for (name, value) in &mut attributes {
        if let (true, Some(old)) = (is_selected(name, value), prior.attr(name)) {
            *value = old;
        }
    }
    Value::object_of(attributes).with_marks(planned.marks())
}
