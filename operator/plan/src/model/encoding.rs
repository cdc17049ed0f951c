//! Serializes paths, and values with their types and marks. Stored plans and hashes depend on the exact encoding.

use ashlar_diag::{Diag, Diags};
use ashlar_value::{Mark, Marks, Path, PathStep, Type, Value, json, msgpack};
use serde::{Deserialize, Serialize};

/// A value with its type and marks.
#[derive(PartialEq, Serialize, Deserialize)]
pub(crate) struct ValueWire {
    /// The type, as JSON.
    #[serde(with = "serde_bytes")]
    pub(crate) ty: Vec<u8>,
    /// The unmarked value, as MessagePack.
    #[serde(with = "serde_bytes")]
    pub(crate) data: Vec<u8>,
    pub(crate) marks: Vec<MarksWire>,
}

/// The marks at one path of a value.
#[derive(PartialEq, Serialize, Deserialize)]
pub(crate) struct MarksWire {
    path: PathWire,
    sensitive: bool,
    ephemeral: bool,
}

pub(crate) type PathWire = Vec<PathStepWire>;

#[derive(PartialEq, Serialize, Deserialize)]
pub(crate) enum PathStepWire {
    Attr(String),
    Key(String),
    /// An index of a list or tuple.
    At(i64),
    /// An element of a set.
    Member(Box<ValueWire>),
}

pub(crate) fn encode_value(value: &Value) -> Result<ValueWire, Diags> {
    let ty = value.ty();
    let (plain, marks) = value.clone().unmark_deep_with_paths();

    let mut ty_json = Vec::new();
    json::write_type(&ty, &mut ty_json);
    let data = msgpack::encode(&plain, &ty).map_err(|error| corrupt_plan_error(&error.message))?;
    let marks = marks
        .into_iter()
        .map(|(path, marks)| {
            Ok(MarksWire {
                path: encode_path(&path)?,
                sensitive: marks.contains(Mark::Sensitive),
                ephemeral: marks.contains(Mark::Ephemeral),
            })
        })
        .collect::<Result<_, Diags>>()?;

    Ok(ValueWire {
        ty: ty_json,
        data,
        marks,
    })
}

pub(crate) fn decode_value(wire: &ValueWire) -> Result<Value, Diags> {
    decode_value_as(wire, &decode_type(wire)?)
}

pub(crate) fn decode_type(wire: &ValueWire) -> Result<Type, Diags> {
    json::type_from_text(&wire.ty).map_err(|error| corrupt_plan_error(&error.message))
}

/// Like [`decode_value`], for a caller that already has the type. `ty` must equal the result of [`decode_type`].
pub(crate) fn decode_value_as(wire: &ValueWire, ty: &Type) -> Result<Value, Diags> {
    let value = msgpack::decode(&wire.data, ty).map_err(|error| corrupt_plan_error(&error.message))?;

    let mut marks = Vec::with_capacity(wire.marks.len());
    for MarksWire {
        path,
        sensitive,
        ephemeral,
    } in &wire.marks
    {
        let sensitive = if *sensitive { Marks::SENSITIVE } else { Marks::NONE };
        let ephemeral = if *ephemeral { Marks::EPHEMERAL } else { Marks::NONE };
        marks.push((decode_path(path)?, sensitive.union(ephemeral)));
    }
    Ok(value.mark_paths(&marks))
}

pub(crate) fn encode_path(path: &Path) -> Result<PathWire, Diags> {
    let step = |step: &PathStep| {
        Ok(match step {
            PathStep::Attr(name) => PathStepWire::Attr(name.to_string()),
            PathStep::Index(key) => {
                match (key.as_str(), key.as_number().and_then(|number| number.to_i64())) {
                    (Some(text), _) => PathStepWire::Key(text.to_string()),
                    (None, Some(index)) => PathStepWire::At(index),
                    (None, None) => PathStepWire::Member(Box::new(encode_value(key)?)),
                }
            }
        })
    };
    path.0.iter().map(step).collect()
}

pub(crate) fn decode_path(wire: &PathWire) -> Result<Path, Diags> {
    let step = |step: &PathStepWire| {
        Ok(match step {
            PathStepWire::Attr(name) => PathStep::Attr(name.as_str().into()),
            PathStepWire::Key(key) => PathStep::Index(Value::string(key)),
            PathStepWire::At(index) => PathStep::from(*index),
            PathStepWire::Member(value) => PathStep::Index(decode_value(value)?),
        })
    };
    wire.iter().map(step).collect()
}

/// Encodes a value's type, content and marks for hashing. The result is empty if the value cannot be encoded.
pub(crate) fn fingerprint_bytes(value: &Value) -> Vec<u8> {
    let serialize = |wire: ValueWire| {
        let mut bytes = Vec::with_capacity(wire.ty.len() + wire.data.len() + 16);
        rmp_serde::encode::write(&mut bytes, &wire).ok().map(|()| bytes)
    };
    encode_value(value).ok().and_then(serialize).unwrap_or_default()
}

pub(crate) fn corrupt_plan_error(cause: &str) -> Diags {
    let detail = format!(
        "The stored plan is damaged or was created by an incompatible version of Ashlar: {cause}. Create a new plan."
    );
    Diag::error("Stored plan cannot be read", detail).into()
}
