//! Checks that formatting a parsed address and parsing it again returns the same address.

use std::{fmt, str::FromStr};

use ashlar_addr::{
    ConfigResource, Constraints, DeposedKey, ModuleInstance, Provider, ProviderConfig, ResourceInstance,
    Version,
};

/// Parses the input as every kind of address.
pub(crate) fn check(input: &[u8]) -> bool {
    let Ok(text) = std::str::from_utf8(input) else {
        return false;
    };
    let parsed = [
        round_trip::<ModuleInstance>(text),
        round_trip::<ConfigResource>(text),
        round_trip::<ResourceInstance>(text),
        round_trip::<DeposedKey>(text),
        round_trip::<Provider>(text),
        round_trip::<ProviderConfig>(text),
        round_trip::<Version>(text),
    ];
    // Constraints have no round trip to check, because messages show their original text.
    parsed.contains(&true) || text.parse::<Constraints>().is_ok()
}

fn round_trip<T>(text: &str) -> bool
where
    T: FromStr + fmt::Display + fmt::Debug + PartialEq,
{
    let Ok(address) = text.parse::<T>() else {
        return false;
    };
    let formatted = address.to_string();
    match formatted.parse::<T>() {
        Ok(reparsed) => assert_eq!(reparsed, address, "{text:?} is formatted as {formatted:?}"),
        Err(_) => panic!("{text:?} is formatted as {formatted:?}, which fails to parse"),
    }
    true
}
