//! The provider calls for one resource instance, and the validation of their responses.
//!
//! Behavior reference: Terraform `internal/terraform/node_resource_abstract_instance.go`.

pub mod change;
pub mod conditions;
pub mod data;
pub mod managed;
mod open;
pub mod refresh;
pub mod removal;
pub(crate) mod response;
pub mod stored;

use ashlar_addr::{ConfigResource, ProviderConfig, ResourceInstance};
use ashlar_config::ResourceConfig;
use ashlar_value::{Value, schema::Schema};
use std::sync::Arc;

use crate::runtime::{
    engine::Engine,
    values::{ModuleValues, Repetition},
};

/// One instance of a resource in the configuration.
pub struct Instance<'w, 'a> {
    /// The context of the walk.
    pub engine: &'w Engine<'a>,
    /// Its address.
    pub address: ResourceInstance,
    /// The values of its module instance.
    pub module: Arc<ModuleValues<'a>>,
    /// Its resource's configuration.
    pub config: &'w ResourceConfig,
    /// Its provider's configuration.
    pub provider: ProviderConfig,
    /// Its schema.
    pub schema: &'w Schema,
    /// The values of `each` and `count`.
    pub repetition: Repetition,
    /// Its sorted transitive dependencies in the configuration.
    pub dependencies: Arc<[ConfigResource]>,
    /// Whether the resource or one of its dependents sets `create_before_destroy`.
    pub create_before_destroy: bool,
}

/// A state object with decoded attributes. Its `Debug` output hides sensitive values.
#[derive(Clone, Debug)]
pub struct Live {
    /// The attributes, marked.
    pub value: Value,
    /// The provider's private data.
    pub private: Arc<[u8]>,
    /// Ready or tainted.
    pub status: ashlar_state::Status,
    /// The recorded dependencies.
    pub dependencies: Arc<[ConfigResource]>,
    /// The recorded `create_before_destroy` flag.
    pub create_before_destroy: bool,
    /// Whether the object is forgotten instead of destroyed. OpenTofu only.
    pub skip_destroy: bool,
    /// Its identity.
    pub identity: Option<Value>,
}

impl Live {
    /// Returns `None` if the value is null, which means that the object no longer exists.
    pub fn present(self) -> Option<Self> {
        (!self.value.is_null()).then_some(self)
    }
}
