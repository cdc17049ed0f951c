//! URLs, proxy selection, the cryptography of TLS and the error type of downloads.
//!
//! This crate is internal. `ashlar-sources` exports its stable items.

#![expect(
    missing_docs,
    reason = "the crate is internal, so only items that need an explanation have one"
)]

pub mod address;
pub mod error;
pub mod proxy;
pub mod tls;
