//! Reads the sensitive attributes of a stored object without its schema.
//!
//! The state stores the attributes as plain JSON, and lists the paths of the sensitive ones separately. This file
//! combines the two. For example, the attributes `{"name": "a", "password": "b"}` and the path `password` give the
//! *flags* `{"password": true}`.

use ashlar_value::{Data, PathStep};
use serde_json::{Value as Json, json};

use crate::{Object, UnconfirmedUpdate};

/// The attributes of an object, and a parallel tree in which `true` marks the sensitive parts.
///
/// The two results have the form of `before` and `before_sensitive` in `terraform show -json`. If a sensitive path
/// cannot be followed to its end, the last value that it reaches is marked. A path to a missing attribute marks
/// nothing.
pub fn attributes_and_sensitivity(object: &Object) -> (Json, Json) {
    let mut attributes = serde_json::from_slice(&object.attributes).unwrap_or(Json::Null);
    unwrap_dynamic(&mut attributes);

    let mut flags = json!({});
    for path in &object.sensitive {
        mark(&mut flags, &attributes, &path.0);
    }

    // In `terraform_data`, `store.output` is a copy of the write-only `store.input`. The state lists only the input as
    // sensitive, although only the output has the value.
    if flags["store"]["input"] == true && !attributes["store"]["output"].is_null() {
        flags["store"]["output"] = true.into();
    }
    (attributes, flags)
}

/// The strings and numbers in the sensitive attributes of an object, including those of an unconfirmed update.
pub fn sensitive_texts(object: &Object) -> Vec<String> {
    let mut texts = Vec::new();
    if !object.sensitive.is_empty() {
        let (attributes, flags) = attributes_and_sensitivity(object);
        collect(&attributes, &flags, &mut texts);
    }

    if let Ok(Some(update)) = UnconfirmedUpdate::of(object) {
        texts.extend(sensitive_texts(&update.before));
        texts.extend(sensitive_texts(&update.attempted));
    }
    texts
}

/// Removes the wrappers of dynamic values. The state stores such a value as `{"value": …, "type": …}`, but sensitive
/// paths do not include that wrapper.
fn unwrap_dynamic(json: &mut Json) {
    match json {
        Json::Object(members) => {
            for member in members.values_mut() {
                if is_dynamic(member) {
                    *member = member["value"].take();
                } else {
                    unwrap_dynamic(member);
                }
            }
        }
        Json::Array(items) => items.iter_mut().for_each(unwrap_dynamic),
        _ => {}
    }
}

fn is_dynamic(json: &Json) -> bool {
    let is_type = match &json["type"] {
        Json::String(name) => matches!(&**name, "string" | "number" | "bool"),
        other => other.is_array(),
    };
    is_type
        && json
            .as_object()
            .is_some_and(|members| members.len() == 2 && members.contains_key("value"))
}

/// Sets the flag of the part of `value` at `path`.
fn mark(flags: &mut Json, value: &Json, path: &[PathStep]) {
    if *flags == true {
        return;
    }
    let Some((step, rest)) = path.split_first() else {
        *flags = true.into();
        return;
    };

    let key = match step {
        PathStep::Attr(name) => name.to_string(),
        PathStep::Index(key) => match key.data() {
            Data::String(name) => name.to_string(),
            Data::Number(number) => number.to_string(),
            _ => {
                *flags = true.into();
                return;
            }
        },
    };

    match value {
        Json::Object(members) => {
            // An attribute that the object lacks has nothing to hide.
            if let Some(member) = members.get(&key) {
                mark(&mut flags[&key], member, rest);
            }
        }
        Json::Array(items) => match key.parse::<usize>().ok().filter(|index| *index < items.len()) {
            Some(index) => {
                if !flags.is_array() {
                    *flags = vec![Json::Null; items.len()].into();
                }
                mark(&mut flags[index], &items[index], rest);
            }
            None => *flags = true.into(),
        },
        _ => *flags = true.into(),
    }
}

/// Adds the strings and numbers in `value` that `flags` marks as sensitive.
fn collect(value: &Json, flags: &Json, texts: &mut Vec<String>) {
    if flags.is_null() {
        return;
    }

    // Every part of a sensitive value is sensitive.
    let is_sensitive = *flags == true;
    match value {
        Json::String(text) if is_sensitive => texts.push(text.clone()),
        Json::Number(number) if is_sensitive => texts.push(number.to_string()),
        Json::Array(items) => {
            for (index, item) in items.iter().enumerate() {
                let item_flags = if is_sensitive { flags } else { &flags[index] };
                collect(item, item_flags, texts);
            }
        }
        Json::Object(members) => {
            for (name, member) in members {
                let member_flags = if is_sensitive { flags } else { &flags[name] };
                collect(member, member_flags, texts);
            }
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_marked_parts_are_sensitive() {
        let attribute = |name: &str| json!({"type": "get_attr", "value": name});
        let index = |value: u8| json!({"type": "index", "value": {"value": value, "type": "number"}});
        let instance = json!({
            "schema_version": 0,
            "attributes": {
                "open": "public",
                "keys": ["first", "second"],
                "input": {"value": {"pin": 1234, "user": "app"}, "type": ["object", {"pin": "number", "user": "string"}]},
                "short": ["only"],
            },
            "sensitive_attributes": [
                [attribute("keys"), index(1)],
                [attribute("input"), attribute("pin")],
                [attribute("short"), index(7)],
                [attribute("absent")],
            ],
        });
        let resource = json!({
            "mode": "managed", "type": "a", "name": "b", "provider": "provider[\"h.example/n/a\"]", "instances": [instance],
        });
        let file = json!({"version": 4, "serial": 1, "lineage": "l", "outputs": {}, "resources": [resource]});
        let state = crate::read(file.to_string().as_bytes()).unwrap();
        let (.., object) = state.objects().next().unwrap();
        let mut texts = sensitive_texts(object);
        texts.sort();
        assert_eq!(texts, ["1234", "only", "second"]);
        let (attributes, flags) = attributes_and_sensitivity(object);
        assert_eq!(attributes["input"]["user"], "app");
        assert_eq!(
            flags,
            json!({"keys": [null, true], "input": {"pin": true}, "short": true})
        );
    }
}
