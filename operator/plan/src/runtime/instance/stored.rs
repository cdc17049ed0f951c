//! Converts between stored and decoded objects.
//!
//! The provider is asked to upgrade every object, even at the current schema version, so that it can repair data from
//! its older releases. Behavior reference: Terraform `upgrade_resource_state.go`.

use std::{borrow::Cow, cmp::Ordering, collections::BTreeMap, sync::Arc};

use ashlar_addr::ResourceInstance;
use ashlar_diag::{Diag, Diags};
use ashlar_port::{Provider, UpgradeRequest};
use ashlar_state::{Object, ObjectMetadata, decode_identity, encode_object, sorted_dependencies};
use ashlar_syntax::Body;
use ashlar_value::{
    Marks, Type, Value,
    schema::{IdentitySchema, Schema},
};
use serde_json::{Value as Json, value::RawValue};

use super::{
    DecodedObject,
    response::{ObjectDefect, accept_identity, accept_object},
};
use crate::{
    objchange::mark_sensitive,
    runtime::{Engine, into_result, locate_optional},
};

const REJECTED_DEFECTS: &[ObjectDefect] =
    &[ObjectDefect::Null, ObjectDefect::Unknown, ObjectDefect::WriteOnly];

/// One of the two JSON documents of a stored object: its attributes or its resource identity. Each has its own schema
/// version.
#[derive(Clone, Copy)]
enum Document<'s> {
    Attributes,
    Identity(&'s IdentitySchema),
}

/// A document as the state has it.
struct StoredDocument<'s> {
    document: Document<'s>,
    version: i64,
    json: &'s [u8],
}

/// Lists the documents of `object`.
fn documents<'s>(object: &'s Object, schema: &'s Schema) -> Vec<StoredDocument<'s>> {
    let mut documents = vec![StoredDocument {
        document: Document::Attributes,
        version: object.schema_version,
        json: &object.attributes,
    }];
    if let (Some(stored), Some(schema)) = (&object.identity, &schema.identity)
        && !stored.json.is_empty()
    {
        documents.push(StoredDocument {
            document: Document::Identity(schema),
            version: stored.version,
            json: &stored.json,
        });
    }
    documents
}

/// Upgrades a stored object to the current schema and decodes it. Also returns any warnings.
pub async fn read_stored(
    engine: &Engine<'_>,
    provider: &dyn Provider,
    address: &ResourceInstance,
    schema: &Schema,
    object: &Object,
    body: Option<&Body>,
) -> Result<(DecodedObject, Diags), Diags> {
    let mut decoded = DecodedObject::from_stored(object, Value::null(Type::Dynamic), None);
    let mut warnings = Diags::new();

    for StoredDocument {
        document,
        version,
        json,
    } in documents(object, schema)
    {
        let (name, current) = match document {
            Document::Attributes => ("schema", schema.version),
            Document::Identity(schema) => ("identity", schema.version),
        };
        // The flat format is that of Terraform 0.11. Its keys do not match the schema, so `declared_only` is skipped.
        let is_flat = object.is_flat && matches!(document, Document::Attributes);
        let json = match (version.cmp(&current), document) {
            (Ordering::Less, _) => Cow::Borrowed(json),
            (Ordering::Equal, _) if is_flat => Cow::Borrowed(json),
            (Ordering::Equal, Document::Attributes) => declared_only(json, &engine.object_type(schema)),
            // Providers reject a request to upgrade an identity that is already current.
            (Ordering::Equal, Document::Identity(schema)) => {
                decoded.identity = decode_identity(object, schema)?;
                continue;
            }
            (Ordering::Greater, _) => return Err(too_new(address, name, version, current)),
        };

        let request = UpgradeRequest {
            kind: &address.resource.resource.kind,
            version,
            json: &json,
            is_flat,
        };
        let response = {
            let _permit = engine.permit().await;
            match document {
                Document::Attributes => provider.upgrade_state(request).await,
                Document::Identity(_) => provider.upgrade_identity(request).await,
            }
        };
        let diags = into_result(locate_optional(response.diags, body, address))?;
        warnings.extend(diags);

        match document {
            Document::Attributes => {
                decoded.value = accept_object(response.value, &schema.block, REJECTED_DEFECTS, |problem| {
                    invalid_object(address, problem)
                })?;
            }
            Document::Identity(_) => {
                decoded.identity = accept_identity(response.value, || invalid_identity(address))?
            }
        }
    }

    let marks: Vec<_> = object
        .sensitive
        .iter()
        .map(|path| (path.clone(), Marks::SENSITIVE))
        .collect();
    decoded.value = mark_sensitive(&schema.block, decoded.value.mark_paths(&marks));
    Ok((decoded, warnings))
}

fn too_new(address: &ResourceInstance, document: &str, stored: i64, supported: i64) -> Diags {
    let detail = format!(
        "{address} was stored with {document} version {stored}, but the installed provider only supports \
         versions up to {supported}. Upgrade the provider."
    );
    Diag::error("Resource instance managed by newer provider version", detail).into()
}

fn invalid_object(address: &ResourceInstance, problem: &str) -> Diag {
    let detail = format!(
        "The provider returned {problem} when upgrading {address} to its current schema. Report this bug to the \
         provider's developers."
    );
    Diag::error("Invalid resource state upgrade", detail)
}

fn invalid_identity(address: &ResourceInstance) -> Diag {
    let detail = format!(
        "The provider returned unknown values when upgrading the identity of {address}. Report this bug to \
         the provider's developers."
    );
    Diag::error("Invalid resource identity upgrade", detail)
}

/// Encodes an object for the state.
pub fn to_object(decoded: &DecodedObject, schema: &Schema) -> Result<Arc<Object>, Diags> {
    let parts = ObjectMetadata {
        identity: decoded.identity.as_ref(),
        private: decoded.private.clone(),
        status: decoded.status,
        dependencies: Vec::new(),
        create_before_destroy: decoded.create_before_destroy,
        skip_destroy: decoded.skip_destroy,
    };
    Ok(Arc::new(Object {
        dependencies: sorted_dependencies(decoded.dependencies.clone()),
        ..encode_object(&decoded.value, schema, parts)?
    }))
}

/// Removes the attributes that `ty` does not declare from the JSON. If there are none, the bytes are unchanged.
fn declared_only<'a>(bytes: &'a [u8], ty: &Type) -> Cow<'a, [u8]> {
    if is_declared(bytes, ty) {
        return Cow::Borrowed(bytes);
    }

    let rewritten = serde_json::from_slice::<Json>(bytes).ok().and_then(|stored| {
        let projected = project(&stored, ty);
        (projected != stored).then(|| projected.to_string().into_bytes())
    });
    rewritten.map_or(Cow::Borrowed(bytes), Cow::Owned)
}

/// Whether `ty` certainly declares all attributes in `json`. This is a fast check that does not parse primitive values.
fn is_declared(json: &[u8], ty: &Type) -> bool {
    let members = || serde_json::from_slice::<BTreeMap<&str, &RawValue>>(json);
    let check = |json: &RawValue, ty: &Type| is_declared(json.get().as_bytes(), ty);

    match ty {
        _ if json == b"null" => true,
        Type::Object(object) => members().is_ok_and(|members| {
            let mut members = members.into_iter();
            members.all(|(name, member)| {
                object
                    .get(name)
                    .is_some_and(|attribute| check(member, &attribute.ty))
            })
        }),
        Type::List(element) | Type::Set(element) | Type::Map(element) if element.is_primitive() => true,
        Type::Map(element) => {
            members().is_ok_and(|members| members.values().all(|member| check(member, element)))
        }
        Type::List(element) | Type::Set(element) => serde_json::from_slice::<Vec<&RawValue>>(json)
            .is_ok_and(|items| items.iter().all(|item| check(item, element))),
        // Tuples are left to the complete comparison in `declared_only`.
        Type::Tuple(_) => false,
        Type::Dynamic | Type::Bool | Type::Number | Type::String => true,
    }
}

/// Copies the parts of `json` that `ty` declares. A part whose shape does not match its type is copied whole.
fn project(json: &Json, ty: &Type) -> Json {
    let member_type = |name: &str| match ty {
        Type::Object(object) => object.get(name).map(|attribute| &attribute.ty),
        Type::Map(element) => Some(&**element),
        _ => Some(&Type::Dynamic),
    };
    let item_type = |index: usize| match ty {
        Type::Tuple(types) => types.get(index).unwrap_or(&Type::Dynamic),
        Type::List(element) | Type::Set(element) => &**element,
        _ => &Type::Dynamic,
    };

    match json {
        Json::Object(members) => members
            .iter()
            .filter_map(|(name, member)| Some((name.clone(), project(member, member_type(name)?))))
            .collect(),
        Json::Array(items) => (0..)
            .zip(items)
            .map(|(index, item)| project(item, item_type(index)))
            .collect(),
        scalar => scalar.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_undeclared_attributes_are_removed() {
        let inner = || Type::object([("a", Type::Number)]);
        let ty = Type::object([
            ("any", Type::Dynamic),
            ("list", Type::list(inner())),
            ("map", Type::map(inner())),
        ]);
        let check = |json: &str, want: &str| {
            assert_eq!(
                String::from_utf8_lossy(&declared_only(json.as_bytes(), &ty)),
                want
            );
        };
        check(r#"{"old": 1, "any": {"b": 1.50}}"#, r#"{"any":{"b":1.50}}"#);
        check(r#"{"list": [{"a": 1, "b": 2}]}"#, r#"{"list":[{"a":1}]}"#);
        check(r#"{"map": {"k": {"b": 2}}}"#, r#"{"map":{"k":{}}}"#);
        for unchanged in [r#"{"map": null, "list": {"b": 2}}"#, "not JSON"] {
            check(unchanged, unchanged);
        }
    }
}
