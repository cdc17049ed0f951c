//! Verifies and parses webhook deliveries, without I/O.
//!
//! An event is only a hint to fetch or poll. A replay is therefore harmless, and the age of a delivery is not checked.
//!
//! `signature` verifies a delivery, `event` parses it, and `delivery` reads its headers and payload for both.

mod delivery;
mod event;
mod signature;

pub use self::{
    event::{Event, parse},
    signature::verify,
};
