//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_notify::Destination as _;
use ashlar_notify::DestinationError as _;
use ashlar_notify::DestinationError::{InvalidSigningKey as _, InvalidUrl as _, MissingUrl as _};
use ashlar_notify::Outcome as _;
use ashlar_notify::Outcome::{Delivered as _, Rejected as _, Unavailable as _};
use ashlar_notify::Request as _;
use ashlar_notify::send_interval as _;

// ashlar_notify::Destination
const _: () = {
    fn call_from_secret(
        a0: ashlar_api::NotifierType,
        a1: &std::collections::BTreeMap<String, Vec<u8>>,
    ) -> Result<ashlar_notify::Destination, ashlar_notify::DestinationError> {
        <ashlar_notify::Destination>::from_secret(a0, a1)
    }
    fn call_request(
        a0: &ashlar_notify::Destination,
        a1: &str,
        a2: &ashlar_api::Notification,
        a3: Option<&ashlar_api::ConsoleUrl>,
        a4: jiff::Timestamp,
    ) -> ashlar_notify::Request {
        <ashlar_notify::Destination>::request(a0, a1, a2, a3, a4)
    }
    fn traits_0(value: ashlar_notify::Destination) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_notify::DestinationError
const _: () = {
    fn variants(value: &ashlar_notify::DestinationError) {
        match value {
            ashlar_notify::DestinationError::MissingUrl => {}
            ashlar_notify::DestinationError::InvalidUrl => {}
            ashlar_notify::DestinationError::InvalidSigningKey => {}
        }
    }
    fn traits_0(
        value: ashlar_notify::DestinationError,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + PartialEq
    + Eq
    + std::error::Error
    + std::fmt::Display {
        value
    }
};

// ashlar_notify::Outcome
const _: () = {
    fn variants(value: &ashlar_notify::Outcome) {
        match value {
            ashlar_notify::Outcome::Delivered => {}
            ashlar_notify::Outcome::Unavailable {
                error: f_error,
                retry_after: f_retry_after,
            } => {
                let _: *const String = f_error;
                let _: *const Option<std::time::Duration> = f_retry_after;
            }
            ashlar_notify::Outcome::Rejected(f_0) => {
                let _: *const String = f_0;
            }
        }
    }
    fn call_of_response(a0: u16, a1: Option<std::time::Duration>) -> ashlar_notify::Outcome {
        <ashlar_notify::Outcome>::of_response(a0, a1)
    }
    fn traits_0(
        value: ashlar_notify::Outcome,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_notify::Request
const _: () = {
    fn fields(value: ashlar_notify::Request) {
        let _: *const String = &value.url;
        let _: *const Vec<(&'static str, String)> = &value.headers;
        let _: *const Vec<u8> = &value.body;
        let _: *const Option<Vec<u8>> = &value.authorities;
        let _ = ashlar_notify::Request {
            url: value.url,
            headers: value.headers,
            body: value.body,
            authorities: value.authorities,
        };
    }
    fn traits_0(value: ashlar_notify::Request) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_notify::send_interval
const _: () = {
    fn call_send_interval(a0: ashlar_api::NotifierType) -> std::time::Duration {
        ashlar_notify::send_interval(a0)
    }
};
