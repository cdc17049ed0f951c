//! What the operator reports: the status, events, Runs, metrics, alerts and notifications.

mod alerts;
pub(crate) mod attribution;
mod error_locations;
mod monitoring;
mod notifiers;
mod reporting;
mod runs;
