//! The results of a query, which lists existing objects instead of planning changes.

use ashlar_addr::ResourceInstance;
use ashlar_port::ListedObject;
use ashlar_value::Value;

/// The result of one instance of a `list` block.
#[derive(Clone)]
pub struct Listing {
    /// The instance.
    pub address: ResourceInstance,
    /// The marked value of its `config` block, if it has one.
    pub config: Option<Value>,
    /// The version of the identities' schema.
    pub identity_version: i64,
    /// The objects in the provider's order, or `None` if listing failed.
    pub objects: Option<Vec<ListedObject>>,
}
