//! A state in a cluster, with its journal and its history.
//!
//! [`state`], [`journal`] and [`history`] define how each is stored. A lock holder writes them through [`run`].
//! [`read`], [`entry`] and [`remote_state`] read them without the lock.

pub(super) mod entry;
pub(super) mod gzip;
pub(super) mod history;
pub(super) mod journal;
pub(super) mod read;
pub(super) mod remote_state;
pub(super) mod run;
pub(super) mod state;
pub(super) mod stored_keys;
