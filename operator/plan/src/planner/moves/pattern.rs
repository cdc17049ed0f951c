//! The endpoints of a move, as patterns over flattened addresses.
//!
//! An address is a sequence of names and keys: `module.a[0].t.n` is call `a`, key `0`, resource `t.n`. Containment is
//! then a prefix test, and a move replaces one prefix with another.
//! Must select the same objects as Terraform's `addrs/move_endpoint_module.go`.

use std::{cmp::Ordering, fmt, sync::Arc};

use ashlar_addr::{
    AbsResource, InstanceKey, Module as ModuleAddr, ModuleInstance, Resource, ResourceInstance,
};
use ashlar_config::Endpoint;

/// The source or destination of a move.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct MovePattern {
    /// The module that declares the move. The move applies in each of its instances.
    pub(crate) declared: ModuleAddr,
    /// The full address, with [`Segment::AnyKey`] for each key of the declaring module.
    pattern: Vec<Segment>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Segment {
    Call(Arc<str>),
    Resource(Resource),
    Key(InstanceKey),
    AnyKey,
}

/// The absolute address of something that can be moved.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum MoveAddress {
    Call(ModuleInstance, Arc<str>),
    Module(ModuleInstance),
    Resource(AbsResource),
    Instance(ResourceInstance),
}

impl fmt::Display for MoveAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            MoveAddress::Call(module, name) => {
                let dot = if module.is_root() { "" } else { "." };
                write!(f, "{module}{dot}module.{name}")
            }
            MoveAddress::Module(module) => write!(f, "{module}"),
            MoveAddress::Resource(resource) => write!(f, "{resource}"),
            MoveAddress::Instance(instance) => write!(f, "{instance}"),
        }
    }
}

/// The segments of a module instance's path, followed by `tail`.
fn flatten(calls: &[(Arc<str>, InstanceKey)], tail: impl IntoIterator<Item = Segment>) -> Vec<Segment> {
    calls
        .iter()
        .flat_map(|(name, key)| [Segment::Call(name.clone()), Segment::Key(key.clone())])
        .chain(tail)
        .collect()
}

fn segments(address: &MoveAddress) -> Vec<Segment> {
    match address {
        MoveAddress::Module(module) => flatten(&module.0, []),
        MoveAddress::Call(module, name) => flatten(&module.0, [Segment::Call(name.clone())]),
        MoveAddress::Resource(address) => {
            flatten(&address.module.0, [Segment::Resource(address.resource.clone())])
        }
        MoveAddress::Instance(ResourceInstance { resource, key }) => flatten(
            &resource.module.0,
            [
                Segment::Resource(resource.resource.clone()),
                Segment::Key(key.clone()),
            ],
        ),
    }
}

/// The inverse of [`segments`]. Names and keys always alternate.
fn assemble<'s>(segments: impl Iterator<Item = &'s Segment>) -> MoveAddress {
    segments.fold(
        MoveAddress::Module(ModuleInstance::root()),
        |address, segment| match (address, segment) {
            (MoveAddress::Module(module), Segment::Call(name)) => MoveAddress::Call(module, name.clone()),
            (MoveAddress::Module(module), Segment::Resource(name)) => {
                MoveAddress::Resource(name.within(module))
            }
            (MoveAddress::Call(module, name), Segment::Key(key)) => {
                MoveAddress::Module(module.child(name, key.clone()))
            }
            (MoveAddress::Resource(resource), Segment::Key(key)) => {
                MoveAddress::Instance(resource.instance(key.clone()))
            }
            (address, _) => address,
        },
    )
}

/// The segments of an endpoint that is declared in a module. They always end with a key, which can be `None`.
fn endpoint_segments(declared: &ModuleAddr, endpoint: &Endpoint) -> Vec<Segment> {
    let scope = declared
        .0
        .iter()
        .flat_map(|name| [Segment::Call(name.clone()), Segment::AnyKey]);
    let tail = endpoint
        .resource
        .iter()
        .flat_map(|(name, key)| [Segment::Resource(name.clone()), Segment::Key(key.clone())]);
    scope.chain(flatten(&endpoint.module, tail)).collect()
}

impl MovePattern {
    /// Returns both endpoints of a `moved` block. If neither ends with a key, the move covers all instances.
    pub(crate) fn pair(declared: &ModuleAddr, from: &Endpoint, to: &Endpoint) -> (Self, Self) {
        let mut from = endpoint_segments(declared, from);
        let mut to = endpoint_segments(declared, to);

        let no_key = [Segment::Key(InstanceKey::None)];
        if from.ends_with(&no_key) && to.ends_with(&no_key) {
            from.pop();
            to.pop();
        }

        let endpoint = |pattern| Self {
            declared: declared.clone(),
            pattern,
        };
        (endpoint(from), endpoint(to))
    }

    /// Returns the endpoint that matches exactly one instance.
    pub(crate) fn of(instance: &ResourceInstance) -> Self {
        Self {
            declared: ModuleAddr::root(),
            pattern: segments(&MoveAddress::Instance(instance.clone())),
        }
    }

    fn resource(&self) -> Option<&Resource> {
        match &*self.pattern {
            [.., Segment::Resource(name)] | [.., Segment::Resource(name), _] => Some(name),
            _ => None,
        }
    }

    pub(crate) fn is_module(&self) -> bool {
        self.resource().is_none()
    }

    pub(crate) fn is_instance(&self) -> bool {
        matches!(self.pattern.last(), Some(Segment::Key(_)))
    }

    /// Returns the number of segments that belong to the declaring module: a name and a key for each call.
    fn scope_len(&self) -> usize {
        2 * self.declared.0.len()
    }

    /// The segments without the keys. Names and keys alternate, so every second segment is a name.
    fn names(&self) -> impl Iterator<Item = &Segment> {
        self.pattern.iter().step_by(2)
    }

    /// Returns whether one of the two addresses is a prefix of the other.
    fn overlaps(&self, other: &[Segment]) -> bool {
        self.pattern
            .iter()
            .zip(other)
            .all(|(a, b)| a == b || *a == Segment::AnyKey || *b == Segment::AnyKey)
    }

    /// Resolves the endpoint in one instance of the declaring module.
    pub(crate) fn within(&self, outer: &ModuleInstance) -> MoveAddress {
        let scope = flatten(&outer.0, []);
        let relative = &self.pattern[self.scope_len()..];
        assemble(scope.iter().chain(relative))
    }

    /// Returns the address relative to the declaring module.
    pub(crate) fn relative(&self) -> MoveAddress {
        self.within(&ModuleInstance::root())
    }

    /// Returns whether this endpoint names `resource` or one of its instances.
    pub(crate) fn selects(&self, resource: &AbsResource) -> bool {
        self.resource() == Some(&resource.resource)
            && self.overlaps(&segments(&MoveAddress::Resource(resource.clone())))
    }

    /// Orders two endpoints by containment: `Less` means that `self` is inside `other`, `None` that they are disjoint.
    pub(crate) fn containment(&self, other: &Self) -> Option<Ordering> {
        self.overlaps(&other.pattern)
            .then(|| other.pattern.len().cmp(&self.pattern.len()))
    }

    /// Returns whether `other` matches a proper prefix of this endpoint.
    pub(crate) fn is_inside(&self, other: &Self) -> bool {
        self.containment(other) == Some(Ordering::Less)
    }

    /// Returns whether both endpoints name the same module call, ignoring keys.
    pub(crate) fn same_call(&self, other: &Self) -> bool {
        self.is_module() && self.names().eq(other.names())
    }

    /// Returns the address after a move from `self` to `to`, or `None` if the move does not affect it.
    pub(crate) fn rewrite(&self, to: &Self, address: &MoveAddress) -> Option<MoveAddress> {
        let address = segments(address);
        let suffix = address.get(self.pattern.len()..)?;
        if !self.overlaps(&address) {
            return None;
        }

        let scope = &address[..self.scope_len()];
        let destination = &to.pattern[to.scope_len()..];
        Some(assemble(scope.iter().chain(destination).chain(suffix)))
    }
}
