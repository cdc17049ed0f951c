//! The provider contract: which object is proposed to a provider, what it may plan, and what it may return from apply.
//!
//! `node` presents blocks, nested attributes and plain values as one kind of tree. Each rule decides about a single
//! node and leaves the traversal to `SchemaNode::map` or `compare`. Messages omit sensitive values.
//!
//! | Module | Contents |
//! |---|---|
//! | `ignore` | Applies `ignore_changes` |
//! | `proposed` | Builds the object that a plan request proposes |
//! | `valid` | Checks a provider's plan against the configuration |
//! | `replace` | Finds the changed attributes that force a replacement |
//! | `compatible` | Checks a final plan or an apply result against the approved plan |
//! | `normalize` | Repairs the nested blocks that legacy SDK providers return |
//! | `schema_paths` | Finds sensitive and write-only attributes |
//! | `node`, `compare`, `values` | The traversal of schemas and values |
//!
//! Behavior reference: Terraform `internal/plans/objchange`, as recorded in `tests/oracle/scenarios`.

mod compare;
mod compatible;
mod ignore;
mod node;
mod normalize;
mod proposed;
mod replace;
mod schema_paths;
mod valid;
mod values;

use std::fmt;

use ashlar_value::Path;

pub use compatible::assert_object_compatible;
pub use ignore::{Ignore, ignore_in_config, ignore_in_planned};
pub use normalize::normalize_null_blocks;
pub use proposed::{empty_value, planned_data_resource, proposed_new};
pub use replace::required_replaces;
pub use schema_paths::{
    mark_sensitive, non_null_write_only, null_write_only, sensitive_paths, write_only_paths,
};
pub use valid::assert_plan_valid;

/// A violation of the provider contract.
#[derive(Clone, Debug, PartialEq)]
pub struct Problem {
    /// The path of the invalid value.
    pub path: Path,
    /// A description for the provider's developers, without a final period.
    pub message: String,
}

impl Problem {
    fn new(path: &Path, message: impl Into<String>) -> Self {
        Self {
            path: path.clone(),
            message: message.into(),
        }
    }
}

/// Formats the text that follows a resource address, such as `.tags["a"]: planned null, got "x"`.
impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.path, self.message)
    }
}

#[cfg(test)]
mod tests;
