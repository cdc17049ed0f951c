//! Converts an object between its stored JSON and a typed value.
//!
//! The state stores sensitive marks as a list of paths. It cannot store unknown values, so they become null, and the
//! caller must report them. Behavior reference: Terraform `internal/states/instance_object.go`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::ConfigResource;
use ashlar_diag::{Diag, Diags};
use ashlar_value::{
    Mark, Marks, Path, Type, Value, json,
    ops::OpError,
    schema::{IdentitySchema, Schema},
};
use serde_json::value::RawValue;

use crate::{Identity, Object, Status, flat, layout};

/// The fields of an object other than its attributes.
#[derive(Clone, Debug)]
pub struct ObjectMetadata<'a> {
    /// The resource identity. It is stored only if it is wholly known.
    pub identity: Option<&'a Value>,
    /// The provider's private data.
    pub private: Arc<[u8]>,
    /// Ready or tainted.
    pub status: Status,
    /// The object's dependencies, in any order.
    pub dependencies: Vec<ConfigResource>,
    /// Whether a replacement must be created before this object is destroyed.
    pub create_before_destroy: bool,
    /// Whether the object is removed from the state instead of being destroyed. OpenTofu only.
    pub skip_destroy: bool,
}

/// Encodes a value of the schema's type. Fails if any part is ephemeral, because such values must never be stored.
pub fn encode_object(value: &Value, schema: &Schema, parts: ObjectMetadata<'_>) -> Result<Object, Diags> {
    if let Some(path) = marked_paths(value, Mark::Ephemeral).first() {
        return Err(encode_error(format!(
            "The value at {path} is ephemeral and cannot be stored in the state."
        )));
    }

    let mut sensitive = marked_paths(value, Mark::Sensitive);
    sensitive.sort_by_cached_key(Path::to_string);
    Ok(Object {
        schema_version: schema.version,
        attributes: encode(&storable(value)?, &schema.block.ty())?,
        is_flat: false,
        sensitive,
        private: parts.private,
        status: parts.status,
        dependencies: sorted_dependencies(parts.dependencies.into()),
        create_before_destroy: parts.create_before_destroy,
        skip_destroy: parts.skip_destroy,
        identity: encode_identity(parts.identity, schema)?,
    })
}

/// The paths of the parts that have `mark` themselves, parents first.
fn marked_paths(value: &Value, mark: Mark) -> Vec<Path> {
    let mut paths = Vec::new();
    value.walk(&mut |path, part| {
        if part.marks().contains(mark) {
            paths.push(path.clone());
        }
        part.marks_deep().contains(mark)
    });
    paths
}

/// Removes all marks and replaces unknown values with null.
fn storable(value: &Value) -> Result<Value, Diags> {
    let (value, _) = value.clone().unmark_deep();
    if value.is_wholly_known() {
        return Ok(value);
    }

    value
        .transform::<OpError>(&mut |_, part| {
            Ok(if part.is_known() {
                part
            } else {
                Value::null(part.ty())
            })
        })
        .map_err(|_| encode_error("The unknown values in the object could not be replaced with null."))
}

/// Encodes an identity if it is known and not null. Otherwise the result has only the version of the identity schema,
/// or is `None` if that version is zero.
fn encode_identity(value: Option<&Value>, schema: &Schema) -> Result<Option<Identity>, Diags> {
    let usable = value.filter(|value| !value.is_null() && value.is_wholly_known());
    let (version, json) = match (&schema.identity, usable) {
        (Some(schema), Some(value)) => (schema.version, encode(value, &schema.ty())?),
        (Some(schema), None) if schema.version != 0 => (schema.version, Arc::default()),
        _ => return Ok(None),
    };
    Ok(Some(Identity { version, json }))
}

fn encode(value: &Value, ty: &Type) -> Result<Arc<[u8]>, Diags> {
    let json = json::encode(value, ty)
        .map_err(|error| encode_error(format!("At {}: {}.", error.path, error.message)))?;
    if layout::is_too_deep(&json) {
        return Err(encode_error(
            "The value is nested too deeply to be stored in the state.",
        ));
    }
    // The encoder's output is already in the compact layout.
    Ok(json.into())
}

fn encode_error(detail: impl Into<String>) -> Diags {
    Diag::error("Failed to encode object for state", detail).into()
}

/// Sorts dependencies as the state stores them, without duplicates. A list that is in order remains shared.
pub fn sorted_dependencies(dependencies: Arc<[ConfigResource]>) -> Arc<[ConfigResource]> {
    if dependencies.is_sorted_by(|one, next| one.cmp_printed(next).is_lt()) {
        return dependencies;
    }

    let mut sorted = dependencies.to_vec();
    sorted.sort_by(ConfigResource::cmp_printed);
    sorted.dedup();
    sorted.into()
}

/// Decodes an object and restores its sensitive marks. The caller must ensure that the schema version matches.
pub fn decode_object(object: &Object, schema: &Schema) -> Result<Value, Diags> {
    let ty = schema.block.ty();
    let nested = object.is_flat.then(|| flat::unflatten(&object.attributes, &ty));
    let value = decode(nested.as_deref().unwrap_or(&object.attributes), &ty).or_else(|errors| {
        match without_null_store(&object.attributes) {
            Some(json) => decode(&json, &ty),
            None => Err(errors),
        }
    })?;

    let marks: Vec<(Path, Marks)> = object
        .sensitive
        .iter()
        .map(|path| (path.clone(), Marks::SENSITIVE))
        .collect();
    Ok(value.mark_paths(&marks))
}

/// Removes the attribute `"store": null`, or returns `None` if the object does not have it.
///
/// Terraform 1.16 writes it in each `terraform_data` object. A run without a `store` block uses the earlier schema,
/// which lacks the attribute.
fn without_null_store(json: &[u8]) -> Option<Vec<u8>> {
    let mut attributes: BTreeMap<&str, &RawValue> = serde_json::from_slice(json).ok()?;
    if attributes.remove("store")?.get() != "null" {
        return None;
    }
    serde_json::to_vec(&attributes).ok()
}

/// Decodes an object's identity, if it has one.
pub fn decode_identity(object: &Object, schema: &IdentitySchema) -> Result<Option<Value>, Diags> {
    match &object.identity {
        Some(identity) if !identity.json.is_empty() => decode(&identity.json, &schema.ty()).map(Some),
        _ => Ok(None),
    }
}

fn decode(json: &[u8], ty: &Type) -> Result<Value, Diags> {
    json::decode(json, ty).map_err(|error| {
        let location = if error.path.is_root() {
            String::new()
        } else {
            format!(" at {}", error.path)
        };
        Diag::error(
            "Failed to decode resource from state",
            format!(
                "The stored object does not match the provider's schema{location}: {}.",
                error.message
            ),
        )
        .into()
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use ashlar_value::schema::{Attribute, AttributeType, Block};

    use super::*;

    fn attribute(ty: Type) -> Attribute {
        Attribute {
            ty: AttributeType::Plain(ty),
            required: false,
            optional: true,
            computed: true,
            sensitive: false,
            write_only: false,
            deprecated: None,
        }
    }

    fn schema() -> Schema {
        let attributes = [
            ("any", Type::Dynamic),
            ("id", Type::String),
            ("list", Type::list(Type::Number)),
            ("tags", Type::map(Type::String)),
        ];
        let attributes = attributes
            .into_iter()
            .map(|(name, ty)| (Arc::from(name), attribute(ty)));
        let identity = IdentitySchema {
            version: 2,
            attributes: BTreeMap::from([(Arc::from("name"), (Type::String, true))]),
        };
        Schema {
            version: 3,
            block: Block {
                attributes: attributes.collect(),
                ..Block::default()
            },
            identity: Some(identity),
        }
    }

    fn parts(identity: Option<&Value>) -> ObjectMetadata<'_> {
        ObjectMetadata {
            identity,
            private: Arc::from(*b"p"),
            status: Status::Tainted,
            dependencies: ["t.b", "module.m.t.a", "t.b"]
                .map(|text| text.parse().unwrap())
                .to_vec(),
            create_before_destroy: true,
            skip_destroy: true,
        }
    }

    fn value(id: Value, tag: Value) -> Value {
        Value::object([
            ("any", Value::list(Type::Bool, vec![Value::bool(true)])),
            ("id", id),
            (
                "list",
                Value::list(Type::Number, vec![Value::number(1)]).with_marks(Marks::SENSITIVE),
            ),
            ("tags", Value::map(Type::String, [("k", tag)])),
        ])
    }

    /// Asserts that `value` encodes to `json`, which decodes to `decoded`.
    fn check(value: &Value, json: &str, decoded: &Value) -> Object {
        let object = encode_object(value, &schema(), parts(None)).unwrap();
        assert_eq!(String::from_utf8_lossy(&object.attributes), json);
        assert_eq!(decode_object(&object, &schema()).unwrap(), *decoded);
        object
    }

    #[test]
    fn sensitive_marks_round_trip_as_paths() {
        let secret = value(
            Value::string("a<b"),
            Value::string("x").with_marks(Marks::SENSITIVE),
        );
        let json = "{\"any\":{\"value\":[true],\"type\":[\"list\",\"bool\"]},\"id\":\"a\\u003cb\",\"list\":[1],\
                    \"tags\":{\"k\":\"x\"}}";
        let object = check(&secret, json, &secret);
        let paths: Vec<String> = object.sensitive.iter().map(ToString::to_string).collect();
        assert_eq!(paths, [".list", ".tags[\"k\"]"]);
        let dependencies: Vec<String> = object.dependencies.iter().map(ToString::to_string).collect();
        assert_eq!(dependencies, ["module.m.t.a", "t.b"]);
        assert_eq!((object.schema_version, object.status), (3, Status::Tainted));
    }

    #[test]
    fn unknown_parts_become_null_and_keep_their_marks() {
        let unknown = value(
            Value::unknown(Type::String).with_marks(Marks::SENSITIVE),
            Value::string("x"),
        );
        let null = value(
            Value::null(Type::String).with_marks(Marks::SENSITIVE),
            Value::string("x"),
        );
        let json = "{\"any\":{\"value\":[true],\"type\":[\"list\",\"bool\"]},\"id\":null,\"list\":[1],\
                    \"tags\":{\"k\":\"x\"}}";
        check(&unknown, json, &null);
    }

    #[test]
    fn ephemeral_value_is_rejected() {
        let value = value(
            Value::string("a").with_marks(Marks::EPHEMERAL),
            Value::string("x"),
        );
        let diags = encode_object(&value, &schema(), parts(None)).unwrap_err();
        assert!(diags.to_string().contains(".id is ephemeral"), "{diags}");
    }

    #[test]
    fn only_a_known_identity_is_stored() {
        let name = Value::object([("name", Value::string("n"))]);
        let value = value(Value::string("a"), Value::string("x"));
        let decode = |identity: Option<&Value>| {
            let object = encode_object(&value, &schema(), parts(identity)).unwrap();
            assert_eq!(object.identity.as_ref().map(|identity| identity.version), Some(2));
            decode_identity(&object, schema().identity.as_ref().unwrap()).unwrap()
        };
        assert_eq!(decode(Some(&name)), Some(name.clone()));
        assert_eq!(decode(None), None);
        assert_eq!(
            decode(Some(&Value::object([("name", Value::unknown(Type::String))]))),
            None
        );
    }

    #[test]
    fn schema_mismatch_is_an_error() {
        let value = value(Value::string("a"), Value::string("x"));
        let mut object = encode_object(&value, &schema(), parts(None)).unwrap();
        object.attributes = Arc::from(*b"{\"list\":{}}");
        assert!(decode_object(&object, &schema()).is_err());
    }

    /// Encodes an object whose only attribute, `a`, has type `ty`. The identity schema has version 0.
    fn encode_attribute(value: Value, ty: Type, identity: Option<&Value>) -> Result<Object, Diags> {
        let mut schema = schema();
        schema.block.attributes = [(Arc::from("a"), attribute(ty))].into_iter().collect();
        schema.identity.as_mut().unwrap().version = 0;
        encode_object(&Value::object([("a", value)]), &schema, parts(identity))
    }

    #[test]
    fn identity_version_zero_is_stored_only_with_a_value() {
        let stored = |identity: Option<&Value>| {
            encode_attribute(Value::bool(true), Type::Bool, identity)
                .unwrap()
                .identity
        };
        assert_eq!(stored(None), None);
        assert_eq!(stored(Some(&Value::null(Type::Dynamic))), None);
        let identity = stored(Some(&Value::object([("name", Value::string("n"))]))).unwrap();
        assert_eq!(String::from_utf8_lossy(&identity.json), r#"{"name":"n"}"#);
    }

    #[test]
    fn unknown_set_members_become_one_null() {
        let set = Value::set(Type::String, vec![Value::unknown(Type::String); 2]);
        let object = encode_attribute(set, Type::set(Type::String), None).unwrap();
        assert_eq!(String::from_utf8_lossy(&object.attributes), r#"{"a":[null]}"#);
    }

    #[test]
    fn nested_sensitive_paths_are_sorted_as_text() {
        let mut items = vec![Value::bool(true); 11];
        items[2] = Value::bool(true).with_marks(Marks::SENSITIVE);
        items[10] = items[2].clone();
        let list = Value::list(Type::Bool, items).with_marks(Marks::SENSITIVE);
        let object = encode_attribute(list, Type::Dynamic, None).unwrap();
        let paths: Vec<String> = object.sensitive.iter().map(ToString::to_string).collect();
        assert_eq!(paths, [".a", ".a[10]", ".a[2]"]);
    }

    #[test]
    fn value_errors_take_precedence_over_an_invalid_identity() {
        let mixed = Value::list(Type::Bool, vec![Value::bool(true), Value::unknown(Type::String)]);
        let deep = (0..128).fold(Value::bool(true), |inner, _| Value::tuple(vec![inner]));
        for (value, ty, want) in [
            (
                mixed.clone().with_marks(Marks::EPHEMERAL),
                Type::Bool,
                "is ephemeral",
            ),
            (mixed, Type::Bool, "could not be replaced with null"),
            (Value::string("x"), Type::Number, "At .a: "),
            (deep, Type::Dynamic, "nested too deeply to be stored"),
        ] {
            let diags = encode_attribute(value, ty, Some(&Value::bool(true))).unwrap_err();
            assert!(diags.to_string().contains(want), "{diags}");
        }
    }
}
