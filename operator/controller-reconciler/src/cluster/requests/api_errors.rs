//! Handles the errors of API requests.

use ashlar_controller_model::reporting::message::api_error;

/// Discards the response to a write, and treats a missing object as success.
pub fn ignore_not_found<T>(result: kube::Result<T>) -> kube::Result<()> {
    match result {
        Err(kube::Error::Api(status)) if status.code == 404 => Ok(()),
        result => result.map(drop),
    }
}

/// Turns an error into the status message "Failed to ACTION: CAUSE."
pub fn failed_to(action: &'static str) -> impl FnOnce(kube::Error) -> String {
    move |error| format!("Failed to {action}: {}.", api_error(&error))
}
