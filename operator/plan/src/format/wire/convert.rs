//! Conversions of addresses, enums and maps to and from their stored form.

use std::{
    collections::{BTreeMap, HashMap},
    str::FromStr,
    sync::Arc,
};

use ashlar_addr::{Module, ParseError};
use ashlar_diag::Diags;
use foldhash::fast::RandomState;

use crate::model::encoding::corrupt_plan_error;

/// Encodes an enum variant as its index in a table, so tables may only be appended to. A variant that the table lacks
/// gets a code that [`decode_variant`] rejects.
pub(super) fn encode_variant<T: PartialEq>(table: &[T], item: &T) -> u8 {
    table
        .iter()
        .position(|variant| variant == item)
        .and_then(|index| u8::try_from(index).ok())
        .unwrap_or(u8::MAX)
}

pub(super) fn decode_variant<T: Copy>(table: &[T], code: u8) -> Result<T, Diags> {
    let variant = table.get(usize::from(code)).copied();
    variant.ok_or_else(|| corrupt_plan_error("it contains an unknown code"))
}

pub(super) fn parse<T: FromStr<Err = ParseError>>(text: &str) -> Result<T, Diags> {
    T::from_str(text).map_err(|error| corrupt_plan_error(&error.to_string()))
}

/// Parses each distinct text only once.
pub(super) fn parse_cached<T: FromStr<Err = ParseError> + Clone>(
    cache: &mut HashMap<String, T, RandomState>,
    text: &str,
) -> Result<T, Diags> {
    if let Some(parsed) = cache.get(text) {
        return Ok(parsed.clone());
    }
    Ok(cache.entry(text.to_owned()).or_insert(parse(text)?).clone())
}

pub(super) fn parse_all<T: FromStr<Err = ParseError>>(texts: &[String]) -> Result<Vec<T>, Diags> {
    texts.iter().map(|text| parse(text)).collect()
}

pub(super) fn to_strings(items: impl IntoIterator<Item = impl ToString>) -> Vec<String> {
    items.into_iter().map(|item| item.to_string()).collect()
}

pub(super) fn encode_map<T, W>(
    map: &BTreeMap<Arc<str>, T>,
    encode: fn(&T) -> Result<W, Diags>,
) -> Result<Vec<(String, W)>, Diags> {
    map.iter()
        .map(|(name, item)| Ok((name.to_string(), encode(item)?)))
        .collect()
}

pub(super) fn decode_map<T, W>(
    entries: Vec<(String, W)>,
    decode: fn(&W) -> Result<T, Diags>,
) -> Result<BTreeMap<Arc<str>, T>, Diags> {
    let entry = |(name, wire): (String, W)| Ok((name.into(), decode(&wire)?));
    entries.into_iter().map(entry).collect()
}

pub(super) fn encode_module(module: &Module) -> Vec<String> {
    to_strings(module.0.iter())
}

pub(super) fn decode_module(names: Vec<String>) -> Module {
    Module(names.into_iter().map(Arc::from).collect())
}
