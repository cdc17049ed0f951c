//! The `Ready` condition of a Repository or Notifier. Pure.

use ashlar_api::{Reason, escape_line};
use ashlar_controller_model::reporting::{message::truncate, time::status_time};
use ashlar_controller_reconciler::policy::Problem;
use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;

const READY: &str = "Ready";

/// The condition that replaces those in `before`. `health` is the message of a ready object, or its problem.
pub(crate) fn ready_condition(
    before: &[Condition],
    health: Result<&str, &Problem>,
    generation: Option<i64>,
    now: Timestamp,
) -> Condition {
    let (status, reason, message) = match health {
        Ok(message) => ("True", Reason::Valid, message),
        Err(problem) => ("False", problem.reason, &*problem.message),
    };

    let unchanged = before
        .iter()
        .find(|condition| condition.type_ == READY && condition.status == status);

    Condition {
        type_: READY.to_owned(),
        status: status.to_owned(),
        reason: reason.as_str().to_owned(),
        message: truncate(&escape_line(message)),
        observed_generation: generation,
        last_transition_time: match unchanged {
            Some(before) => before.last_transition_time.clone(),
            None => status_time(now),
        },
    }
}
