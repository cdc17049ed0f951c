//! Turns a queued [`Notification`](ashlar_api::Notification) into an HTTP request, and a response into an [`Outcome`].
//!
//! | Module | Responsibility |
//! |---|---|
//! | `destination` | A [`Destination`] from the keys of a Secret, its [`Request`]s, and its rate limit |
//! | `content`, `summary` | The wording that the formats share, for one event and for several |
//! | `slack`, `teams`, `webhook` | One format each |
//! | `signature` | Standard Webhooks signatures |
//! | `outcome` | Whether a response means delivered, retry or failed |
//!
//! # Invariants
//!
//! - This crate does no I/O and reads no clock.
//! - User text is never interpreted as markup or a mention, and no message exceeds its receiver's size limit.
//! - A message contains no values, errors or resource addresses.
//! - No error contains the URL, the signing key or the body of a response.

mod content;
mod destination;
mod outcome;
mod signature;
mod slack;
mod summary;
mod teams;
#[cfg(test)]
mod tests;
mod webhook;

pub use destination::{Destination, DestinationError, Request, send_interval};
pub use outcome::Outcome;
