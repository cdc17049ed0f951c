//! What reviewers see of a plan.
//!
//! | Module | Contents |
//! |---|---|
//! | `object` | The `Plan` kind |
//! | `diff` | Stores a diff in Plan objects, and reads it back |
//! | `review` | The context that precedes a diff, such as revisions and changed inputs |
//! | `comparison` | The differences between two plans |
//! | `attribution`, `commit` | The users, inputs and commit that led to a plan |

pub(crate) mod attribution;
pub(crate) mod commit;
pub(crate) mod comparison;
pub(crate) mod diff;
pub(crate) mod object;
pub(crate) mod review;
