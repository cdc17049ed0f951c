//! Validates a provider's response to a create or update, and records the resulting object.
//!
//! Behavior reference, for the diagnostic summaries: Terraform `node_resource_abstract_instance.go`.

use std::sync::Arc;

use ashlar_diag::{Diag, Diags};
use ashlar_plan::{
    Action, Change,
    instance::{DecodedObject, Instance, refresh::unknown_identity, stored::to_object},
    objchange::{Problem, assert_object_compatible, mark_sensitive, non_null_write_only, null_write_only},
    provider_diags::locate_all,
    unknown_as_null,
};
use ashlar_port::{AppliedObject, Provider, ProviderResponse, is_outcome_known};
use ashlar_state::Status;
use ashlar_value::{Mark, Path, Value, schema::Block};

use super::{attempt::Attempt, context::ApplyContext};
use crate::state_writer::Effects;

/// A create or update that has been planned again and is ready to be applied.
pub(super) struct PreparedWrite<'w, 'a> {
    pub(super) instance: &'w Instance<'w, 'a>,
    pub(super) provider: &'w dyn Provider,
    /// The change in the plan.
    pub(super) approved: &'w Change,
    /// The change with the values that are known during apply.
    pub(super) actual: Change,
    /// The object that is updated.
    pub(super) prior: Option<DecodedObject>,
}

impl ApplyContext<'_> {
    /// Validates the response to a create or update, and records the object even if the change failed. If the provider
    /// reports an error, the object retains `attempt`.
    pub(super) async fn record_response(
        &self,
        write: &PreparedWrite<'_, '_>,
        response: ProviderResponse<AppliedObject>,
        attempt: Option<&Attempt>,
        diags: &mut Diags,
    ) -> Result<DecodedObject, Diags> {
        let PreparedWrite {
            instance,
            provider,
            approved: change,
            actual,
            prior,
        } = write;
        let block = &instance.schema.block;
        let outcome_known = is_outcome_known(&response.diags);
        diags.extend(locate_all(response.diags, &instance.config.body, &change.address));

        // Check the object and its identity.
        let applied = response.value;
        let call = if diags.has_errors() {
            CallStatus::Failed
        } else {
            CallStatus::Succeeded
        };
        let strictness = if applied.legacy_type_system {
            Strictness::Legacy
        } else {
            Strictness::Strict
        };
        let (value, violations) = validate_response(block, &actual.after, applied.state, call, strictness);
        diags.extend(violations.iter().map(|violation| violation.error(change)));
        let is_identity_known = applied.identity.as_ref().is_none_or(Value::is_wholly_known);
        if !is_identity_known {
            diags.push(unknown_identity(&change.address));
        }
        let failed = diags.has_errors();

        let has_provisioners = runs_provisioners(instance, change);
        let effects = if has_provisioners {
            Effects::External
        } else {
            Effects::of(*provider)
        };
        if value.is_null() {
            // Crash safety: the provider returned no object, so the previous one stays in the state. If the call's
            // outcome is unknown, the journal gets no outcome. Recovery then reports the change as uncertain.
            if outcome_known {
                let old = self.state_writer.object(&change.address, None);
                self.state_writer
                    .record_outcome(&change.address, None, &change.provider, old, effects)
                    .await?;
            }
            return Err(std::mem::take(diags));
        }

        // Build the new object.
        let status = if !failed {
            Status::Ready
        } else if change.action == Action::Update {
            prior.as_ref().map_or(Status::Ready, |prior| prior.status)
        } else {
            Status::Tainted
        };
        let value = mark_sensitive(block, with_planned_marks(value, &actual.after));
        let identity = match applied.identity {
            Some(identity) if is_identity_known => Some(identity),
            _ => prior.as_ref().and_then(|prior| prior.identity.clone()),
        };
        let decoded = self.new_object(instance, change, value, applied.private.into(), status, identity);

        // Crash safety: the object is tainted until its provisioners finish, so the next plan replaces it after a crash.
        let mut stored = decoded.clone();
        if has_provisioners {
            stored.status = Status::Tainted;
        }
        let mut object = to_object(&stored, instance.schema)?;
        if let (Some(attempt), CallStatus::Failed) = (attempt, call) {
            object = attempt.after_failure(&object)?.into();
        }
        self.state_writer
            .record_outcome(&change.address, None, &change.provider, Some(object), effects)
            .await?;

        if failed {
            Err(std::mem::take(diags))
        } else {
            Ok(decoded)
        }
    }

    /// Combines the value that results from `change` with the metadata that the configuration determines.
    pub(super) fn new_object(
        &self,
        instance: &Instance<'_, '_>,
        change: &Change,
        value: Value,
        private: Arc<[u8]>,
        status: Status,
        identity: Option<Value>,
    ) -> DecodedObject {
        // The Terraform dialect records no `skip_destroy`, but must not drop one that the plan has kept. A replacement
        // inherits it only if the configuration still retains its objects.
        let prior = self.plan.prior_state.current(&change.address);
        let inherits_skip_destroy = matches!(change.action, Action::Update | Action::ForgetThenCreate)
            && prior.is_some_and(|prior| prior.skip_destroy);
        DecodedObject {
            value,
            private,
            status,
            dependencies: instance.dependencies.clone(),
            create_before_destroy: instance.create_before_destroy,
            skip_destroy: instance.stores_skip_destroy() || inherits_skip_destroy,
            identity,
        }
    }
}

/// Copies the marks of the planned object, except the ephemeral ones, to the value that the provider returned.
fn with_planned_marks(value: Value, planned: &Value) -> Value {
    let (_, marks) = planned.clone().unmark_deep_with_paths();
    let marks: Vec<_> = marks
        .into_iter()
        .map(|(path, marks)| (path, marks.without(Mark::Ephemeral)))
        .collect();
    value.mark_paths(&marks)
}

/// Whether creation-time provisioners run after this change.
pub(super) fn runs_provisioners(instance: &Instance<'_, '_>, change: &Change) -> bool {
    change.action != Action::Update && instance.config.provisioners.iter().any(|block| !block.on_destroy)
}

/// Whether the provider reported an error. The result of a failed call need not match the plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CallStatus {
    Failed,
    Succeeded,
}

/// Whether the result must match the plan. Providers built on the legacy SDK are exempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Strictness {
    Strict,
    Legacy,
}

/// A way in which a response breaks the plugin protocol.
struct Violation {
    summary: &'static str,
    /// Describes what the provider returned.
    returned: String,
}

impl Violation {
    fn new(summary: &'static str, returned: impl Into<String>) -> Self {
        Self {
            summary,
            returned: returned.into(),
        }
    }

    fn error(&self, change: &Change) -> Diag {
        let detail = format!(
            "Provider {} applied the change to {} and returned {}. Report this bug to the provider's developers.",
            change.provider.provider.for_display(),
            change.address,
            self.returned
        );
        Diag::error(self.summary, detail)
    }
}

/// Returns the value to store and the protocol violations. The value is wholly known, and is null if the response has
/// no object.
fn validate_response(
    block: &Block,
    planned: &Value,
    response: Option<Value>,
    status: CallStatus,
    strictness: Strictness,
) -> (Value, Vec<Violation>) {
    let errors = violations(block, planned, response.as_ref(), status, strictness);
    // Whatever the errors, the object may exist, so every part that the state can hold is stored.
    let storable = response.map_or_else(
        || Value::null(block.ty()),
        |value| unknown_as_null(null_write_only(block, value)),
    );
    (storable, errors)
}

/// Returns the violations of the most serious kind that the response has.
fn violations(
    block: &Block,
    planned: &Value,
    response: Option<&Value>,
    status: CallStatus,
    strictness: Strictness,
) -> Vec<Violation> {
    const MALFORMED: &str = "Provider produced invalid object";
    const INCOMPLETE: &str = "Provider returned invalid result object after apply";
    const INCONSISTENT: &str = "Provider produced inconsistent result after apply";

    let leaked = response.map_or_else(Vec::new, |value| non_null_write_only(block, value));
    if !leaked.is_empty() {
        let leak =
            |path: &Path| Violation::new(MALFORMED, format!("a value for the write-only attribute {path}"));
        return leaked.iter().map(leak).collect();
    }
    if response.is_some_and(|value| !value.is_wholly_known()) {
        return vec![Violation::new(INCOMPLETE, "unknown values")];
    }
    if status == CallStatus::Failed {
        return Vec::new();
    }

    let Some(value) = response else {
        return vec![Violation::new(MALFORMED, "no object")];
    };
    if value.is_null() && (strictness == Strictness::Legacy || planned.is_null()) {
        return vec![Violation::new(INCOMPLETE, "a null object")];
    }
    if strictness == Strictness::Legacy {
        return Vec::new();
    }

    let difference = |Problem { path, message }| {
        let subject = if path.is_root() {
            "result".to_owned()
        } else {
            format!("value for {path}")
        };
        Violation::new(INCONSISTENT, format!("an unexpected {subject}: {message}"))
    };
    assert_object_compatible(block, planned, value)
        .into_iter()
        .map(difference)
        .collect()
}

#[cfg(test)]
mod tests {
    use ashlar_value::{
        Type,
        schema::{Attribute, AttributeType},
    };

    use super::*;

    fn block() -> Block {
        block_of(false)
    }

    fn block_of(write_only: bool) -> Block {
        let attribute = Attribute {
            ty: AttributeType::Plain(Type::String),
            required: false,
            optional: true,
            computed: !write_only,
            sensitive: false,
            write_only,
            deprecated: None,
        };
        Block {
            attributes: [("a".into(), attribute)].into(),
            ..Block::default()
        }
    }

    fn object(a: Value) -> Value {
        Value::object(vec![(Arc::from("a"), a)])
    }

    /// Validates a response against a plan of `a = "x"`. Returns the value to store and the error summaries.
    fn check(
        response: Option<Value>,
        status: CallStatus,
        strictness: Strictness,
    ) -> (Value, Vec<&'static str>) {
        let planned = object(Value::string("x"));
        let (stored, errors) = validate_response(&block(), &planned, response, status, strictness);
        (
            stored,
            errors.into_iter().map(|violation| violation.summary).collect(),
        )
    }

    const INVALID: &str = "Provider returned invalid result object after apply";
    const INCONSISTENT: &str = "Provider produced inconsistent result after apply";

    #[test]
    fn result_matching_the_plan_is_stored() {
        let response = object(Value::string("x"));
        let got = check(Some(response.clone()), CallStatus::Succeeded, Strictness::Strict);
        assert_eq!(got, (response, vec![]));
    }

    #[test]
    fn result_must_match_the_plan_unless_legacy_or_failed() {
        let response = object(Value::string("y"));
        let got = check(Some(response.clone()), CallStatus::Succeeded, Strictness::Strict);
        assert_eq!(got, (response.clone(), vec![INCONSISTENT]));
        let got = check(Some(response.clone()), CallStatus::Succeeded, Strictness::Legacy);
        assert_eq!(got, (response.clone(), vec![]));
        let got = check(Some(response.clone()), CallStatus::Failed, Strictness::Strict);
        assert_eq!(got, (response, vec![]));
    }

    #[test]
    fn missing_object_is_an_error() {
        let null = Value::null(block().ty());
        let got = check(Some(null.clone()), CallStatus::Succeeded, Strictness::Legacy);
        assert_eq!(got, (null.clone(), vec![INVALID]));
        let got = check(Some(null.clone()), CallStatus::Succeeded, Strictness::Strict);
        assert_eq!(got, (null.clone(), vec![INCONSISTENT]));
        let got = check(None, CallStatus::Succeeded, Strictness::Legacy);
        assert_eq!(got, (null.clone(), vec!["Provider produced invalid object"]));
        let got = check(None, CallStatus::Failed, Strictness::Strict);
        assert_eq!(got, (null, vec![]));
    }

    #[test]
    fn write_only_value_is_an_error_and_not_stored() {
        let block = block_of(true);
        let null = object(Value::null(Type::String));
        let response = object(Value::string("secret"));
        for (status, strictness) in [
            (CallStatus::Succeeded, Strictness::Legacy),
            (CallStatus::Failed, Strictness::Strict),
        ] {
            let (stored, errors) =
                validate_response(&block, &null, Some(response.clone()), status, strictness);
            assert_eq!(stored, null);
            let summaries: Vec<_> = errors.iter().map(|violation| violation.summary).collect();
            assert_eq!(summaries, ["Provider produced invalid object"]);
        }
    }

    #[test]
    fn unknown_value_is_an_error_and_stored_as_null() {
        for status in [CallStatus::Failed, CallStatus::Succeeded] {
            let response = object(Value::unknown(Type::String));
            let got = check(Some(response), status, Strictness::Legacy);
            assert_eq!(got, (object(Value::null(Type::String)), vec![INVALID]));
        }
    }
}
