//! Requests to the API server: their cache, their errors, and reading objects that may not decode.
//!
//! | Module | Purpose |
//! |---|---|
//! | `cache` | Answers reads from memory |
//! | `api_errors` | Ignores an error, or turns it into a message |
//! | `identity` | Decodes only the name and version of an object |
//! | `custom` | Reads Ashlar's kinds, and skips the objects that do not decode |
//! | `optional_kind` | Lists a kind whose CRD or permissions may be missing |

pub mod api_errors;
pub mod cache;
pub mod custom;
pub mod identity;
pub(crate) mod optional_kind;
