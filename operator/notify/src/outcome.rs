//! Classifies the result of an attempt to send a message: delivered, to be retried, or failed.

use std::time::Duration;

/// The result of one attempt. Each error consists of whole sentences.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The receiver acknowledged the message.
    Delivered,
    /// A later attempt may succeed.
    Unavailable {
        /// Why the attempt failed.
        error: String,
        /// The delay that the receiver asked for.
        retry_after: Option<Duration>,
    },
    /// The message cannot be delivered with the current configuration, for this reason.
    Rejected(String),
}

impl Outcome {
    /// Classifies a response. Its body is not quoted, because it could repeat the URL or reveal an internal service.
    pub fn of_response(status: u16, retry_after: Option<Duration>) -> Self {
        let error = format!("The receiver answered with HTTP status {status}.");
        match status {
            200..300 => Self::Delivered,
            408 | 429 | 500..600 => Self::Unavailable { error, retry_after },
            300..400 => Self::Rejected(format!(
                "{error} Redirects are not followed, so put the final URL in the Secret."
            )),
            _ => Self::Rejected(format!("{error} Check the Secret and spec.type.")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_timeouts_rate_limits_and_server_errors_are_retried() {
        let delay = Some(Duration::from_secs(3));
        for status in [200, 202, 204] {
            assert_eq!(Outcome::of_response(status, delay), Outcome::Delivered);
        }
        for status in [408, 429, 500, 503] {
            let outcome = Outcome::of_response(status, delay);
            assert!(matches!(outcome, Outcome::Unavailable { retry_after, .. } if retry_after == delay));
        }
        for status in [301, 307, 400, 403, 404, 410] {
            assert!(matches!(
                Outcome::of_response(status, delay),
                Outcome::Rejected(_)
            ));
        }
    }
}
