//! Converts the `resources` of a state file one at a time, while the file is parsed or written.

use std::{cell::Cell, fmt};

use ashlar_addr::{AbsResource, Mode};
use ashlar_diag::Diags;
use serde::{
    Deserialize, Deserializer, Serialize, Serializer,
    de::{SeqAccess, Visitor},
    ser::{Error as _, SerializeSeq as _},
};

use super::{address_cache::AddressCache, decode, encode, wire};
use crate::{ResourceState, State};

/// The resources of a file, and the errors in them.
#[derive(Default)]
pub(crate) struct DecodedResources {
    pub(crate) state: State,
    pub(crate) diags: Diags,
}

impl<'de> Deserialize<'de> for DecodedResources {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_seq(Self::default())
    }
}

impl<'de> Visitor<'de> for DecodedResources {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a sequence")
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut list: A) -> Result<Self, A::Error> {
        let mut cache = AddressCache::default();
        while let Some(entry) = list.next_element::<wire::Resource<'de>>()? {
            decode::read_into(&mut self.state, &entry, &mut cache, &mut self.diags);
        }
        Ok(self)
    }
}

/// Serializes the resources of a state in Terraform's order.
pub(crate) struct ResourceEncoder<'a> {
    state: &'a State,
    /// Why a resource could not be converted.
    pub(crate) error: Cell<Option<Diags>>,
}

impl<'a> ResourceEncoder<'a> {
    pub(crate) fn new(state: &'a State) -> Self {
        let error = Cell::default();
        Self { state, error }
    }
}

impl Serialize for ResourceEncoder<'_> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let resources = self.state.resources.iter();
        let mut sorted: Vec<(String, &AbsResource, &ResourceState)> = resources
            .filter(|(address, _)| address.resource.mode != Mode::Ephemeral)
            .map(|(address, stored)| (address.module.to_string(), address, stored))
            .collect();
        // Terraform sorts by the printed module address, which is not the order of addresses.
        sorted.sort_by(|(a_module, a, _), (b_module, b, _)| {
            let a_key = (
                a_module,
                a.resource.mode.as_str(),
                &a.resource.kind,
                &a.resource.name,
            );
            let b_key = (
                b_module,
                b.resource.mode.as_str(),
                &b.resource.kind,
                &b.resource.name,
            );
            a_key.cmp(&b_key)
        });

        let mut list = to.serialize_seq(Some(sorted.len()))?;
        for (module, address, stored) in sorted {
            let resource = encode::to_wire(module, address, stored).map_err(|diags| {
                self.error.set(Some(diags));
                S::Error::custom("invalid resource")
            })?;
            list.serialize_element(&resource)?;
        }
        list.end()
    }
}
