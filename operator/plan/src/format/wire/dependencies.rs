//! The stored form of a change's dependencies: a list of addresses. Many changes have the same list.

use std::{collections::HashMap, fmt, sync::Arc};

use ashlar_addr::ConfigResource;
use ashlar_diag::Diags;
use foldhash::fast::RandomState;
use serde::{
    Deserialize, Deserializer, Serialize, Serializer,
    de::{SeqAccess, Visitor},
    ser::SerializeSeq as _,
};

use super::convert::parse_cached;

/// A list of dependencies. It is written from the parsed form, and read as text, so that equal lists are parsed only once.
pub(crate) enum DependenciesWire {
    Parsed(Arc<[ConfigResource]>),
    /// One address per line.
    Unparsed(String),
}

impl Serialize for DependenciesWire {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let addresses = match self {
            Self::Parsed(addresses) => addresses,
            Self::Unparsed(lines) => return lines.lines().collect::<Vec<_>>().serialize(to),
        };

        let mut list = to.serialize_seq(Some(addresses.len()))?;
        let mut text = String::new();
        for address in addresses.iter() {
            text.clear();
            address.print_to(&mut text);
            list.serialize_element(&text)?;
        }
        list.end()
    }
}

impl<'de> Deserialize<'de> for DependenciesWire {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_seq(Lines).map(Self::Unparsed)
    }
}

/// Reads a list of addresses into one string, with a line for each.
struct Lines;

impl<'de> Visitor<'de> for Lines {
    type Value = String;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a list of addresses")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<String, A::Error> {
        let mut lines = String::new();
        while let Some(address) = list.next_element::<&str>()? {
            lines.extend([address, "\n"]);
        }
        lines.shrink_to_fit();
        Ok(lines)
    }
}

/// The lists and addresses that have been parsed, by their text.
#[derive(Default)]
pub(super) struct DependencyCache {
    lists: HashMap<String, Arc<[ConfigResource]>, RandomState>,
    addresses: HashMap<String, ConfigResource, RandomState>,
}

impl DependencyCache {
    pub(super) fn parse(&mut self, wire: &DependenciesWire) -> Result<Arc<[ConfigResource]>, Diags> {
        let lines = match wire {
            DependenciesWire::Parsed(list) => return Ok(list.clone()),
            DependenciesWire::Unparsed(lines) => lines,
        };
        if let Some(list) = self.lists.get(lines) {
            return Ok(list.clone());
        }

        let list: Arc<[_]> = lines
            .lines()
            .map(|line| parse_cached(&mut self.addresses, line))
            .collect::<Result<_, _>>()?;
        self.lists.insert(lines.clone(), list.clone());
        Ok(list)
    }
}
