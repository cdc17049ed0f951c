//! Addresses and their text.

use std::{fmt, str::FromStr, sync::Arc};

use ashlar_addr::{
    ActionInstance, DeposedKey, InstanceKey, Mode, ModuleInstance, ParseError, Provider, ProviderConfig,
    Resource, ResourceInstance, Target,
};

use crate::random::{Random, check};

/// Any identifier that the configuration syntax accepts, including words that have a meaning in addresses.
pub(crate) fn name(random: &mut Random) -> Arc<str> {
    let words = [
        "a",
        "_",
        "a-1",
        "module",
        "data",
        "resource",
        "provider",
        "action",
        "größe",
        "ชื่อ",
    ];
    let mut name = random.pick(&words).to_owned();
    if random.flag() {
        name.clear();
    }
    let mut candidates = random.below(4);
    while name.is_empty() || candidates > 0 {
        candidates = candidates.saturating_sub(1);
        let limit = random.pick(&[0x80, 0x3100, 0x2_0000]);
        name.extend(char::from_u32(random.bits32() % limit));
        if !ashlar_syntax::is_identifier(&name) {
            name.pop();
        }
    }
    name.into()
}

pub(crate) fn key(random: &mut Random) -> InstanceKey {
    match random.below(4) {
        0 => InstanceKey::None,
        1 => InstanceKey::Int(random.natural()),
        _ => InstanceKey::String(random.text().into()),
    }
}

pub(crate) fn module(random: &mut Random) -> ModuleInstance {
    ModuleInstance(random.up_to(3, |random| (name(random), key(random))))
}

pub(crate) fn instance(random: &mut Random) -> ResourceInstance {
    let mode = random.pick(&[Mode::Managed, Mode::Data]);
    let resource = Resource::new(mode, format!("kiln_{}", name(random)), name(random));
    resource.within(module(random)).instance(key(random))
}

pub(crate) fn action(random: &mut Random) -> ActionInstance {
    ActionInstance {
        module: module(random),
        kind: name(random),
        name: name(random),
        key: key(random),
    }
}

pub(crate) fn provider(random: &mut Random) -> ProviderConfig {
    let hosts = [
        Provider::DEFAULT_HOST,
        "terraform.io",
        "forge.test:8443",
        "bücher.test",
    ];
    let alias = random.maybe(name);
    ProviderConfig {
        module: module(random).config(),
        provider: Provider {
            host: random.pick(&hosts).into(),
            namespace: random.pick(&["hashicorp", "builtin", "a-1"]).into(),
            name: random.pick(&["kiln", "terraform", "google-beta"]).into(),
        },
        // Only a configuration with an alias can have `for_each`.
        key: alias.as_ref().map_or(InstanceKey::None, |_| key(random)),
        alias,
    }
}

pub(crate) fn target(random: &mut Random) -> Target {
    let instance = instance(random);
    match (random.flag(), &instance.key) {
        (true, _) => Target::Module(module(random).child(name(random), key(random))),
        (false, InstanceKey::None) => Target::Resource(instance.resource),
        (false, _) => Target::Instance(instance),
    }
}

fn round_trip<T: FromStr<Err = ParseError> + fmt::Display + fmt::Debug + PartialEq>(address: &T) {
    assert_eq!(
        address.to_string().parse::<T>().as_ref(),
        Ok(address),
        "{address}"
    );
}

#[test]
fn addresses_round_trip() {
    check(2000, |random| {
        let mut instance = instance(random);
        instance.resource.resource.mode =
            random.pick(&[Mode::Managed, Mode::Data, Mode::Ephemeral, Mode::List]);
        round_trip(&instance);
        round_trip(&instance.resource.config());
        round_trip(&instance.resource.module);
        let action = action(random);
        round_trip(&action);
        round_trip(&action.config());
        let provider = provider(random);
        round_trip(&provider);
        round_trip(&provider.provider);
        round_trip(&target(random));
        round_trip(&DeposedKey(random.bits32()));
    });
}
