//! Resources and their instances.

use std::{cmp::Ordering, fmt, sync::Arc};

use crate::{
    InstanceKey, Module, ModuleInstance,
    parse::{ParseError, Reader},
};

/// The kind of block that declares a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Mode {
    /// A `data` block, which is only read.
    Data,
    /// A `resource` block, whose objects are created, updated and destroyed.
    Managed,
    /// An `ephemeral` block, which is opened and closed during a run and never stored.
    Ephemeral,
    /// A `list` block, whose query results are never stored.
    List,
}

impl Mode {
    /// The name used in state files and JSON plans.
    pub fn as_str(self) -> &'static str {
        match self {
            Mode::Data => "data",
            Mode::Managed => "managed",
            Mode::Ephemeral => "ephemeral",
            Mode::List => "list",
        }
    }

    fn read(reader: &mut Reader<'_>) -> Self {
        for mode in [Mode::Data, Mode::Ephemeral, Mode::List] {
            if reader.eat(mode.prefix()) {
                return mode;
            }
        }

        // A managed resource can be written with this prefix, but usually has none.
        reader.eat("resource.");
        Mode::Managed
    }

    /// The text that precedes the type in an address.
    fn prefix(self) -> &'static str {
        match self {
            Mode::Data => "data.",
            Mode::Managed => "",
            Mode::Ephemeral => "ephemeral.",
            Mode::List => "list.",
        }
    }
}

/// A resource within its module.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Resource {
    /// Managed, data, ephemeral or list.
    pub mode: Mode,
    /// The resource type.
    pub kind: Arc<str>,
    /// The resource's name.
    pub name: Arc<str>,
}

/// Orders by mode, type and name. Addresses of the same type usually share one string for it, so comparing the pointers
/// avoids most comparisons of the text.
impl Ord for Resource {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        let kinds = || {
            if Arc::ptr_eq(&self.kind, &other.kind) {
                Ordering::Equal
            } else {
                self.kind.cmp(&other.kind)
            }
        };
        // Names usually differ within a few bytes, for which a loop is faster than `memcmp`.
        let names = || self.name.bytes().cmp(other.name.bytes());
        self.mode.cmp(&other.mode).then_with(kinds).then_with(names)
    }
}

impl PartialOrd for Resource {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Resource {
    /// Creates a module-relative address.
    pub fn new(mode: Mode, kind: impl Into<Arc<str>>, name: impl Into<Arc<str>>) -> Self {
        Self {
            mode,
            kind: kind.into(),
            name: name.into(),
        }
    }

    /// The default local name of the provider, which is the part of the type before the first `_`.
    pub fn implied_provider(&self) -> &str {
        self.kind.split('_').next().unwrap_or(&self.kind)
    }

    /// The address of this resource in a module instance.
    pub fn within(&self, module: ModuleInstance) -> AbsResource {
        AbsResource {
            module,
            resource: self.clone(),
        }
    }

    /// The address of this resource in a module of the configuration.
    pub fn within_config(&self, module: Module) -> ConfigResource {
        ConfigResource {
            module,
            resource: self.clone(),
        }
    }
}

impl fmt::Display for Resource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let parts = [self.mode.prefix(), &self.kind, ".", &self.name];
        parts.into_iter().try_for_each(|part| f.write_str(part))
    }
}

/// A resource in the configuration, without instance keys.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ConfigResource {
    /// The module that declares the resource.
    pub module: Module,
    /// The module-relative address.
    pub resource: Resource,
}

impl ConfigResource {
    /// Compares the printed addresses without printing them. The state lists dependencies in this order.
    pub fn cmp_printed(&self, other: &Self) -> Ordering {
        let left = &self.resource;
        let right = &other.resource;
        if left.mode == right.mode && left.kind == right.kind && self.module == other.module {
            return left.name.cmp(&right.name);
        }

        let bytes = |address| Self::parts(address).flat_map(str::bytes);
        bytes(self).cmp(bytes(other))
    }

    /// Appends the printed address to `text`.
    pub fn print_to(&self, text: &mut String) {
        self.parts().for_each(|part| text.push_str(part));
    }

    /// The pieces of text that make up the printed address.
    fn parts(&self) -> impl Iterator<Item = &str> {
        let Resource { mode, kind, name } = &self.resource;
        let calls = self.module.0.iter().flat_map(|call| ["module.", call, "."]);
        calls.chain([mode.prefix(), kind, ".", name])
    }
}

impl fmt::Display for ConfigResource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.parts().try_for_each(|part| f.write_str(part))
    }
}

impl std::str::FromStr for ConfigResource {
    type Err = ParseError;

    fn from_str(text: &str) -> Result<Self, ParseError> {
        let instance: ResourceInstance = text.parse()?;
        if instance.key != InstanceKey::None || instance.resource.module.has_keys() {
            return Err(ParseError::new(text, 0, "instance keys are not allowed here"));
        }
        Ok(instance.resource.config())
    }
}

/// A resource of one module instance.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct AbsResource {
    /// The module instance.
    pub module: ModuleInstance,
    /// The module-relative address.
    pub resource: Resource,
}

impl AbsResource {
    /// The address of the instance with the given key.
    pub fn instance(&self, key: InstanceKey) -> ResourceInstance {
        ResourceInstance {
            resource: self.clone(),
            key,
        }
    }

    /// The address without module instance keys.
    pub fn config(&self) -> ConfigResource {
        ConfigResource {
            module: self.module.config(),
            resource: self.resource.clone(),
        }
    }
}

impl fmt::Display for AbsResource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.module.is_root() {
            write!(f, "{}.", self.module)?;
        }
        self.resource.fmt(f)
    }
}

/// The absolute address of one resource instance.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ResourceInstance {
    /// The resource.
    pub resource: AbsResource,
    /// The instance key.
    pub key: InstanceKey,
}

impl fmt::Display for ResourceInstance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.resource.fmt(f)?;
        self.key.fmt(f)
    }
}

impl std::str::FromStr for ResourceInstance {
    type Err = ParseError;

    fn from_str(text: &str) -> Result<Self, ParseError> {
        Self::read(Reader::new(text))
    }
}

impl ResourceInstance {
    /// Reads the address of a deferred change, whose keys may be [`InstanceKey::Wildcard`].
    pub fn parse_with_wildcards(text: &str) -> Result<Self, ParseError> {
        Self::read(Reader::new(text).with_wildcards())
    }

    fn read(mut reader: Reader<'_>) -> Result<Self, ParseError> {
        let module = ModuleInstance::read_prefix(&mut reader)?;
        let mode = Mode::read(&mut reader);
        let (kind, name) = reader.type_and_name()?;
        let resource = Resource { mode, kind, name };
        let key = reader.key()?;
        reader.finish(ResourceInstance {
            resource: resource.within(module),
            key,
        })
    }
}

/// Names an object that was replaced but not yet destroyed; printed as eight hex digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct DeposedKey(pub u32);

impl fmt::Display for DeposedKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:08x}", self.0)
    }
}

impl std::str::FromStr for DeposedKey {
    type Err = ParseError;

    fn from_str(text: &str) -> Result<Self, ParseError> {
        let is_canonical = text.len() == 8
            && text
                .bytes()
                .all(|byte| byte.is_ascii_digit() || (b'a'..=b'f').contains(&byte));
        match u32::from_str_radix(text, 16) {
            Ok(key) if is_canonical => Ok(Self(key)),
            _ => Err(ParseError::new(
                text,
                0,
                "a deposed key must be eight lowercase hexadecimal digits",
            )),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cmp_printed_agrees_with_the_printed_order() {
        let texts = [
            "a.b",
            "a.b-c",
            "a-b.a",
            "a_b.a",
            "data.a.b",
            "data-x.b",
            "module.a.a.b",
            "module.a-b.a.b",
            "module.a.module.b.data.a.b",
            "n.a",
        ];
        for (one, other) in texts.iter().flat_map(|one| texts.map(|other| (*one, other))) {
            let parse = |text: &str| text.parse::<ConfigResource>().unwrap();
            assert_eq!(parse(one).to_string(), one);
            assert_eq!(parse(one).cmp_printed(&parse(other)), one.cmp(other));
        }
    }
}
