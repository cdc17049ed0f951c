//! The review model that the console, the kubectl plugin and pull request comments share. The crate performs no I/O.
//!
//! [`ChangeList`] splits a published diff into one [`Entry`] for each object, and partitions the entries into [`Group`]s.
//!
//! A *block* stands for all instances of one resource block, so its address has no instance keys. A *group* holds the
//! instances of one block that have equal or similar changes. An *outlier* is a small group whose block also has a much
//! larger group. For example, if 200 instances change a tag and one of them also changes its size, a reviewer reads two
//! groups, and the outlier comes first.
//!
//! # Modules
//!
//! - `entry`, `group` and `action` have the public types.
//! - `changes` splits the diff, with `document` for its JSON and `address` for its addresses.
//! - `outline` and `facts` reduce the text of one entry to its *facts*, such as the changed attributes.
//! - `variants` compares those facts by their `fingerprint`, `grouping` builds the groups, and `outliers` marks the unusual ones.
//! - `overview` prints the groups.
//!
//! # Invariants
//!
//! - The only input is the masked diff, so a group cannot depend on a masked value.
//! - Each entry is in exactly one group.
//! - The members of a group have the same visible changes, except for the values that [`Group::varying`] names.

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
