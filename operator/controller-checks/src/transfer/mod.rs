//! Transfers an exported plan from the operator to the Pod of a check.
//!
//! A ticket has *claims*, which name one attempt and one plan, and a key that any replica can derive from them. The init container
//! sends the claims, and a random ID that it encrypts with the key. The operator records that ID on the attempt's Secret, and
//! responds with the plan, encrypted with the same key. The key is never sent, so the connection needs no TLS.
//!
//! Only the process that redeemed a ticket can use it again, which it does if a response is lost.
//!
//! `ticket` has the messages and keys, `client` is the Pod's side, `endpoint` is the operator's side, and `rejection`
//! lists the errors that the endpoint returns.

mod client;
mod endpoint;
mod rejection;
#[cfg(test)]
mod tests;
mod ticket;

pub use self::{
    client::fetch_plan,
    endpoint::{MAX_REQUEST_BYTES, router},
    ticket::{Issuer, TICKET_KEY, Ticket},
};
