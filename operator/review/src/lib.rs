//! The review model that the console, the kubectl plugin and pull request comments share. The crate performs no I/O.
//!
//! [`ChangeList`] splits a published diff into one [`Entry`] for each object, and partitions the entries into [`Group`]s.
//!
//! A group has the equal or similar changes of one *block*, which is a resource block without its instance keys. An
//! *outlier* is a small group whose block also has a much larger one. If 200 instances change a tag and one also
//! changes its size, a reviewer thus reads two groups, and the outlier comes first.
//!
//! # Modules
//!
//! - `entry`, `group` and `action` have the public types.
//! - `changes` splits the diff, with `document` for its JSON and `address` for its addresses.
//! - `outline` and `facts` reduce the text of one entry to what changes.
//! - `variants` compares those facts by their `fingerprint`, `grouping` builds the groups, and `outliers` marks the unusual ones.
//! - `overview` prints the groups.
//!
//! # Invariants
//!
//! - The only input is the masked diff, so a group cannot depend on a masked value.
//! - Each entry is in exactly one group.
//! - The members of a group have the same visible changes, except in what [`Group::varying`] names.

mod action;
mod address;
mod changes;
mod document;
mod entry;
mod facts;
mod fingerprint;
mod group;
mod grouping;
mod outliers;
mod outline;
mod overview;
mod variants;

pub use action::{Action, Section, cause_names};
pub use address::{block_of, split_module};
pub use changes::ChangeList;
pub use entry::Entry;
pub use group::Group;
