//! A state in a cluster, with its journal and its history.
//!
//! | Module | Contents |
//! |---|---|
//! | [`run`] | The store through which a lock holder writes all three |
//! | [`state`], [`journal`], [`history`] | How each of them is stored |
//! | [`read`] | Reads a state without the lock |
//! | [`entry`] | Lists states, and describes them from their metadata |
//! | [`remote_state`] | Reads outputs for `terraform_remote_state` |
//! | [`stored_keys`] | Finds the keys of an encrypted state |
//! | [`gzip`] | Compression, with a size limit |

pub(super) mod entry;
pub(super) mod gzip;
pub(super) mod history;
pub(super) mod journal;
pub(super) mod read;
pub(super) mod remote_state;
pub(super) mod run;
pub(super) mod state;
pub(super) mod stored_keys;
