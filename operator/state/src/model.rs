//! The state model.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_addr::{
    AbsResource, ConfigResource, DeposedKey, InstanceKey, ModuleInstance, ProviderConfig, ResourceInstance,
};
use ashlar_value::{Marks, Path, Value};

/// The objects and outputs of a workspace, as last recorded.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct State {
    /// Identifies the history this state belongs to; empty until it is first written.
    pub lineage: String,
    /// Increases with each save.
    pub serial: u64,
    /// The resources by address, in Terraform's order.
    pub resources: BTreeMap<AbsResource, ResourceState>,
    /// Root outputs.
    pub outputs: BTreeMap<Arc<str>, OutputState>,
    /// The `check_results` field of the state file.
    pub check_results: Option<serde_json::Value>,
}

/// The stored instances of a resource.
#[derive(Clone, Debug, PartialEq)]
pub struct ResourceState {
    /// The provider configuration that last managed the resource, without its [`InstanceState::provider_key`].
    pub provider: ProviderConfig,
    /// The instances by key.
    pub instances: BTreeMap<InstanceKey, InstanceState>,
}

/// One instance: its current object and those replaced but not yet destroyed.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct InstanceState {
    /// The current object.
    pub current: Option<Arc<Object>>,
    /// Objects waiting to be destroyed.
    pub deposed: BTreeMap<DeposedKey, Arc<Object>>,
    /// The `for_each` key of the provider configuration that last managed the instance. OpenTofu only.
    pub provider_key: InstanceKey,
}

impl InstanceState {
    /// The current object, followed by the deposed objects with their keys.
    pub(crate) fn objects(&self) -> impl Iterator<Item = (Option<DeposedKey>, &Arc<Object>)> {
        let deposed = self.deposed.iter().map(|(key, object)| (Some(*key), object));
        self.current.iter().map(|object| (None, object)).chain(deposed)
    }

    /// Sets or removes the current or a deposed object, and returns the previous one.
    fn replace(&mut self, deposed: Option<DeposedKey>, object: Option<Arc<Object>>) -> Option<Arc<Object>> {
        match (deposed, object) {
            (None, object) => std::mem::replace(&mut self.current, object),
            (Some(key), Some(object)) => self.deposed.insert(key, object),
            (Some(key), None) => self.deposed.remove(&key),
        }
    }
}

impl ResourceState {
    pub(crate) fn new(provider: ProviderConfig) -> Self {
        Self {
            provider,
            instances: BTreeMap::new(),
        }
    }

    /// The provider configuration that an instance was last managed with.
    pub fn provider_of(&self, key: &InstanceKey) -> ProviderConfig {
        let instance = self.instances.get(key);
        let provider_key = instance.map_or(InstanceKey::None, |instance| instance.provider_key.clone());
        self.provider.with_key(provider_key)
    }
}

/// One remote object as last known. Its attributes may be secrets: `Debug` does not show them.
#[derive(Clone)]
pub struct Object {
    /// Version of the schema the attributes follow.
    pub schema_version: i64,
    /// The attributes as JSON, which need not be compact.
    pub attributes: Arc<[u8]>,
    /// Whether `attributes` is a flat map of strings from Terraform 0.11 or earlier, which the provider must upgrade.
    pub is_flat: bool,
    /// The paths of the sensitive attributes.
    pub sensitive: Vec<Path>,
    /// The provider's private data. In a state that the operator has written, the record of an
    /// [`UnconfirmedUpdate`](crate::UnconfirmedUpdate) can precede it; see [`Object::provider_private`].
    pub private: Arc<[u8]>,
    /// Ready or tainted.
    pub status: Status,
    /// The transitive dependencies at the last apply, sorted.
    pub dependencies: Arc<[ConfigResource]>,
    /// Whether a replacement must be created before this object is destroyed.
    pub create_before_destroy: bool,
    /// Whether the object is removed from the state instead of being destroyed. OpenTofu only.
    pub skip_destroy: bool,
    /// The resource identity.
    pub identity: Option<Identity>,
}

impl PartialEq for Object {
    fn eq(&self, other: &Self) -> bool {
        let Self {
            schema_version,
            attributes,
            is_flat,
            sensitive,
            private,
            status,
            dependencies,
            create_before_destroy,
            skip_destroy,
            identity,
        } = self;
        *schema_version == other.schema_version
            && *attributes == other.attributes
            && *is_flat == other.is_flat
            && *sensitive == other.sensitive
            && *private == other.private
            && *status == other.status
            // This list can be long, and objects usually share it. For an `Arc` of a slice, `==` has no shortcut for
            // equal pointers, so they are compared here first.
            && (Arc::ptr_eq(dependencies, &other.dependencies) || *dependencies == other.dependencies)
            && *create_before_destroy == other.create_before_destroy
            && *skip_destroy == other.skip_destroy
            && *identity == other.identity
    }
}

/// With `Eq`, two `Arc`s of one object are equal without a comparison of its fields.
impl Eq for Object {}

/// The identity of an object.
#[derive(Clone, PartialEq)]
pub struct Identity {
    /// Version of the identity schema.
    pub version: i64,
    /// The identity as JSON. Empty if the resource type has an identity schema but this object has no identity.
    pub json: Arc<[u8]>,
}

/// Whether an object is usable or must be replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// The object was created successfully.
    Ready,
    /// The next plan replaces the object, because its creation failed or a user tainted it.
    Tainted,
}

/// A root output.
#[derive(Clone, Debug, PartialEq)]
pub struct OutputState {
    /// The value, without marks. Its type is stored with it.
    pub value: Value,
    /// Whether the output is declared sensitive.
    pub sensitive: bool,
}

impl std::fmt::Debug for Object {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Object")
            .field("schema_version", &self.schema_version)
            .field("status", &self.status)
            .field("dependencies", &self.dependencies)
            .field("create_before_destroy", &self.create_before_destroy)
            .finish_non_exhaustive()
    }
}

impl std::fmt::Debug for Identity {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Identity")
            .field("version", &self.version)
            .finish_non_exhaustive()
    }
}

impl State {
    /// The values of the root outputs, with sensitive ones marked.
    pub fn marked_outputs(&self) -> BTreeMap<Arc<str>, Value> {
        let outputs = self.outputs.iter();
        let marked = outputs.map(|(name, output)| {
            let value = output.value.clone();
            let value = if output.sensitive {
                value.with_marks(Marks::SENSITIVE)
            } else {
                value
            };
            (name.clone(), value)
        });
        marked.collect()
    }

    /// One instance, if it has any object.
    pub fn instance(&self, address: &ResourceInstance) -> Option<&InstanceState> {
        self.resources.get(&address.resource)?.instances.get(&address.key)
    }

    pub(crate) fn instance_mut(&mut self, address: &ResourceInstance) -> Option<&mut InstanceState> {
        let resource = self.resources.get_mut(&address.resource)?;
        resource.instances.get_mut(&address.key)
    }

    /// The current object of an instance.
    pub fn current(&self, address: &ResourceInstance) -> Option<&Arc<Object>> {
        self.instance(address)?.current.as_ref()
    }

    /// An object of an instance: the current one, or a deposed one.
    pub fn object(&self, address: &ResourceInstance, deposed: Option<DeposedKey>) -> Option<&Arc<Object>> {
        let instance = self.instance(address)?;
        match deposed {
            None => instance.current.as_ref(),
            Some(key) => instance.deposed.get(&key),
        }
    }

    /// Sets the current or a deposed object, or removes it if `object` is `None`. An instance or resource that becomes
    /// empty is removed too.
    pub fn set(
        &mut self,
        address: &ResourceInstance,
        deposed: Option<DeposedKey>,
        provider: &ProviderConfig,
        object: Option<Arc<Object>>,
    ) {
        if object.is_some() {
            let resource = self
                .resources
                .entry(address.resource.clone())
                .and_modify(|resource| resource.provider = provider.without_key())
                .or_insert_with(|| ResourceState::new(provider.without_key()));
            let instance = resource.instances.entry(address.key.clone()).or_default();
            instance.provider_key = provider.key.clone();
            instance.replace(deposed, object);
        } else if let Some(instance) = self.instance_mut(address) {
            instance.replace(deposed, None);
            if instance.objects().next().is_none() {
                self.take_instance(address);
            }
        }
    }

    /// Removes an instance, and its resource if that becomes empty. Also returns the resource's provider.
    fn take_instance(&mut self, address: &ResourceInstance) -> Option<(InstanceState, ProviderConfig)> {
        let resource = self.resources.get_mut(&address.resource)?;
        let instance = resource.instances.remove(&address.key)?;
        let provider = if resource.instances.is_empty() {
            self.resources.remove(&address.resource)?.provider
        } else {
            resource.provider.clone()
        };
        Some((instance, provider))
    }

    /// Deposes the current object, or restores a deposed one if `to` is `None`. Never overwrites an object: does
    /// nothing if the destination is occupied or the source is missing.
    pub fn relocate(&mut self, address: &ResourceInstance, from: Option<DeposedKey>, to: Option<DeposedKey>) {
        if self.object(address, to).is_some() {
            return;
        }
        let Some(instance) = self.instance_mut(address) else {
            return;
        };

        if let Some(object) = instance.replace(from, None) {
            instance.replace(to, Some(object));
        }
    }

    /// The module instances that directly contain resources.
    pub fn modules(&self) -> BTreeSet<ModuleInstance> {
        self.resources
            .keys()
            .map(|resource| resource.module.clone())
            .collect()
    }

    /// Moves a whole resource, overwriting any resource at the destination.
    pub fn move_resource(&mut self, from: &AbsResource, to: AbsResource) {
        if let Some(resource) = self.resources.remove(from) {
            self.resources.insert(to, resource);
        }
    }

    /// Moves an instance with all its objects, overwriting any instance at the destination.
    pub fn move_instance(&mut self, from: &ResourceInstance, to: &ResourceInstance) {
        if let Some((instance, provider)) = self.take_instance(from) {
            let entry = self.resources.entry(to.resource.clone());
            let resource = entry.or_insert_with(|| ResourceState::new(provider));
            resource.instances.insert(to.key.clone(), instance);
        }
    }

    /// Every object with its address, current ones before deposed ones.
    pub fn objects(&self) -> impl Iterator<Item = (ResourceInstance, Option<DeposedKey>, &Arc<Object>)> {
        self.resources.iter().flat_map(|(resource, state)| {
            state.instances.iter().flat_map(move |(key, instance)| {
                let objects = instance.objects();
                objects.map(move |(deposed, object)| (resource.instance(key.clone()), deposed, object))
            })
        })
    }

    /// Makes each instance share its objects with the instance at the same address in `other`, if the two are equal.
    /// This only saves memory.
    pub fn share_objects(&mut self, other: &State) {
        for (address, resource) in &mut self.resources {
            let Some(others) = other.resources.get(address) else {
                continue;
            };
            for (key, instance) in &mut resource.instances {
                if let Some(equal) = others.instances.get(key).filter(|other| **other == *instance) {
                    instance.clone_from(equal);
                }
            }
        }
    }

    /// Whether the state has no resources and no outputs.
    pub fn is_empty(&self) -> bool {
        self.resources.is_empty() && self.outputs.is_empty()
    }
}
