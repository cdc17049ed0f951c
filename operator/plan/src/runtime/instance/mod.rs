//! The provider calls for one resource instance, and the validation of their responses.
//!
//! | Module | Contents |
//! |---|---|
//! | [`managed`] | Plans a managed instance, using the next five modules |
//! | [`stored`] | Upgrades and decodes a stored object, and encodes a new one |
//! | `import` | Imports a remote object |
//! | [`refresh`] | Reads an object's current attributes |
//! | [`change`] | Has the provider plan the change, applies `ignore_changes`, and chooses the action |
//! | [`conditions`] | Preconditions and postconditions |
//! | `unconfirmed`, [`locate`] | Plans an instance whose last update did not succeed, and finds its object |
//! | [`removal`] | Plans to destroy or forget an object |
//! | [`data`], `open` | Reads a data source, and opens an ephemeral resource |
//! | `response` | The rules for the objects that providers return |
//! | `data_store` | A special case for `terraform_data` |
//!
//! `prevent_destroy` is implemented in `runtime/engine/prevent_destroy.rs`.
//!
//! Behavior reference: Terraform `internal/terraform/node_resource_abstract_instance.go`.

pub mod change;
pub mod conditions;
pub mod data;
mod data_store;
mod import;
pub mod locate;
pub mod managed;
mod open;
pub mod refresh;
pub mod removal;
pub(crate) mod response;
pub mod stored;
mod unconfirmed;

use std::sync::Arc;

use ashlar_addr::{ConfigResource, ProviderConfig, ResourceInstance};
use ashlar_config::ResourceConfig;
use ashlar_diag::Diags;
use ashlar_eval::{Scope, decode_block};
use ashlar_port::ProviderDiag;
use ashlar_state::{Object, Status};
use ashlar_value::{Value, schema::Schema};

use super::{BlockRef, Engine, ModuleValues, Repetition, extend_or_fail, limits::arguments_size, locate_all};
use crate::model::{Action, Change};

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

impl Instance<'_, '_> {
    /// Counts the size of `value`, which is the instance's arguments or its result, towards the run's budget.
    fn charge_planned(&self, value: &Value) -> Result<(), Diags> {
        let block = BlockRef {
            name: &self.address.resource.resource,
            span: self.config.header,
        };
        self.module
            .charge_planned(block, arguments_size(value, &self.schema.block))
    }

    fn kind(&self) -> &str {
        &self.address.resource.resource.kind
    }

    /// The scope of the instance's expressions, with `this` as the value of `self`.
    fn scope(&self, this: Option<&Value>) -> impl Scope {
        self.module.instance_scope(self.repetition.clone(), this.cloned())
    }

    /// Evaluates the arguments and charges them to the run's budget.
    fn evaluate_arguments(&self, diags: &mut Diags) -> Result<Value, Diags> {
        let (config, new_diags) = decode_block(&self.config.body, &self.schema.block, &self.scope(None));
        self.engine.report_arguments(&self.schema.block, &config);
        extend_or_fail(diags, new_diags)?;
        self.charge_planned(&config)?;
        Ok(config)
    }

    /// Locates a provider's diagnostics in the resource block and adds them. Fails if there is an error.
    fn add_diags(&self, diags: &mut Diags, reported: Vec<ProviderDiag>) -> Result<(), Diags> {
        extend_or_fail(diags, locate_all(reported, &self.config.body, &self.address))
    }

    fn new_change(&self, action: Action, before: Value, after: Value) -> Change {
        Change::new(self.address.clone(), self.provider.clone(), action, before, after)
    }
}

/// A state object with decoded attributes. Its `Debug` output hides sensitive values.
#[derive(Clone, Debug)]
pub struct DecodedObject {
    /// The attributes, with their marks, such as `sensitive`.
    pub value: Value,
    /// The provider's private data.
    pub private: Arc<[u8]>,
    /// Ready or tainted.
    pub status: Status,
    /// The recorded dependencies.
    pub dependencies: Arc<[ConfigResource]>,
    /// The recorded `create_before_destroy` flag.
    pub create_before_destroy: bool,
    /// Whether the OpenTofu dialect forgets the object instead of destroying it.
    pub skip_destroy: bool,
    /// Its identity.
    pub identity: Option<Value>,
}

impl DecodedObject {
    fn new(value: Value) -> Self {
        Self {
            value,
            private: Arc::default(),
            status: Status::Ready,
            dependencies: Arc::default(),
            create_before_destroy: false,
            skip_destroy: false,
            identity: None,
        }
    }

    /// Combines a decoded value and identity with the metadata of the stored object.
    pub fn from_stored(object: &Object, value: Value, identity: Option<Value>) -> Self {
        Self {
            value,
            private: object.provider_private(),
            status: object.status,
            dependencies: object.dependencies.clone(),
            create_before_destroy: object.create_before_destroy,
            skip_destroy: object.skip_destroy,
            identity,
        }
    }

    /// Returns `None` if the value is null, which means that the object no longer exists.
    pub fn present(self) -> Option<Self> {
        (!self.value.is_null()).then_some(self)
    }
}

#[doc(hidden)]
pub use self::DecodedObject as Live;
