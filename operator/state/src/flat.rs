//! Flat attributes, the encoding of objects before Terraform 0.12.
//!
//! Every primitive value is a string under a dotted key such as `rule.0.port`. The keys `#` and `%` hold the length
//! of a list or set and of a map. Providers upgrade such objects during planning; this module decodes them for
//! display.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_value::Type;
use serde_json::Value as Json;

type Attributes = BTreeMap<String, String>;

/// The remainder of each key that starts with `prefix`, except for lengths directly under it. For example, the prefix
/// `rule.` selects `0.port` from the keys `rule.#` and `rule.0.port`.
pub(crate) fn members<'a>(attributes: &'a Attributes, prefix: &str) -> Vec<&'a str> {
    let keys = attributes
        .range(prefix.to_owned()..)
        .map_while(|(key, _)| key.strip_prefix(prefix));
    keys.filter(|rest| !matches!(*rest, "#" | "%")).collect()
}

/// The distinct names of the members under `prefix`, each up to its first dot.
fn member_names<'a>(attributes: &'a Attributes, prefix: &str) -> BTreeSet<&'a str> {
    let members = members(attributes, prefix).into_iter();
    members
        .map(|rest| rest.split('.').next().unwrap_or(rest))
        .collect()
}

/// Returns the object as nested JSON. Numbers and bools remain strings, which the JSON decoder converts.
pub(crate) fn unflatten(flat: &[u8], ty: &Type) -> Vec<u8> {
    let attributes = serde_json::from_slice(flat).unwrap_or_default();
    decode_value(&attributes, "", ty).to_string().into_bytes()
}

/// Builds the JSON of one value. `prefix` is the key of the value followed by a dot, or empty for the whole object.
fn decode_value(attributes: &Attributes, prefix: &str, ty: &Type) -> Json {
    let member = |name: &str, ty: &Type| decode_value(attributes, &format!("{prefix}{name}."), ty);
    let has_length = |marker: char| attributes.contains_key(&format!("{prefix}{marker}"));

    match ty {
        Type::Object(object) => {
            let fields = object.attrs().iter();
            fields
                .map(|field| (field.name.to_string(), member(&field.name, &field.ty)))
                .collect()
        }
        Type::Map(element) if has_length('%') => {
            // The key of a primitive element can contain dots.
            let names = if element.is_primitive() {
                members(attributes, prefix).into_iter().collect()
            } else {
                member_names(attributes, prefix)
            };
            names
                .into_iter()
                .map(|name| (name, member(name, element)))
                .collect()
        }
        Type::List(element) | Type::Set(element) if has_length('#') => {
            // The names are sorted as text, so a stable sort by length puts them in numeric order.
            let mut indexes: Vec<&str> = member_names(attributes, prefix).into_iter().collect();
            indexes.sort_by_key(|index| index.len());
            indexes.into_iter().map(|index| member(index, element)).collect()
        }
        _ if ty.is_primitive() => attributes
            .get(prefix.strip_suffix('.').unwrap_or(prefix))
            .cloned()
            .into(),
        _ => Json::Null,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn keys_are_nested_by_type() {
        let ty = Type::object([
            ("absent", Type::list(Type::String)),
            ("rules", Type::list(Type::object([("port", Type::Number)]))),
            ("tags", Type::map(Type::String)),
        ]);
        let flat = json!({"rules.#": "2", "rules.2.port": "1", "rules.10.port": "2", "tags.%": "1", "tags.a.b": "c"});
        let got: Json = serde_json::from_slice(&unflatten(flat.to_string().as_bytes(), &ty)).unwrap();
        assert_eq!(
            got,
            json!({"absent": null, "rules": [{"port": "1"}, {"port": "2"}], "tags": {"a.b": "c"}})
        );
    }
}
