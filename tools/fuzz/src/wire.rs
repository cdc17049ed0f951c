//! Checks the MessagePack and JSON encodings of values, which providers and state files use.
//!
//! An input consists of a type in JSON, a line feed, and the bytes to decode as a value of that type.

use ashlar_value::{Number, Type, Value, json, msgpack};

pub(crate) fn msgpack(input: &[u8]) -> bool {
    check_codec(input, msgpack::decode, msgpack::encode)
}

/// Decodes JSON both with the given type and with its implied type.
pub(crate) fn json(input: &[u8]) -> bool {
    let is_accepted = check_codec(input, json::decode, json::encode);
    let Some((_, bytes)) = split(input) else {
        return false;
    };
    if let Ok(value) = json::decode_implied(bytes) {
        assert!(value.is_wholly_known() && value.marks_deep().is_empty());
        assert_round_trip(&value, &value.ty(), json::decode, json::encode);
        return true;
    }
    is_accepted
}

type Decode = fn(&[u8], &Type) -> Result<Value, json::WireError>;
type Encode = fn(&Value, &Type) -> Result<Vec<u8>, json::WireError>;

fn split(input: &[u8]) -> Option<(Type, &[u8])> {
    let end = input.iter().position(|byte| *byte == b'\n')?;
    let ty = json::type_from_text(&input[..end]).ok()?;
    let encoded = json::type_to_text(&ty);
    match json::type_from_text(encoded.as_bytes()) {
        Ok(decoded) => assert_eq!(decoded, ty, "the type is encoded as {encoded}"),
        Err(error) => panic!("the type is encoded as {encoded}, which fails to decode: {error:?}"),
    }
    Some((ty, &input[end + 1..]))
}

fn check_codec(input: &[u8], decode: Decode, encode: Encode) -> bool {
    let Some((ty, bytes)) = split(input) else {
        return false;
    };
    let Ok(value) = decode(bytes, &ty) else {
        return false;
    };
    assert!(value.marks_deep().is_empty());
    assert!(
        conforms(&value.ty(), &ty),
        "{} does not conform to {ty}",
        value.ty()
    );
    assert_round_trip(&value, &ty, decode, encode);
    true
}

/// Checks that a decoded value can be encoded, and that the result decodes to the same value.
fn assert_round_trip(value: &Value, ty: &Type, decode: Decode, encode: Encode) {
    let bytes = match encode(value, ty) {
        Ok(bytes) => bytes,
        // A string can decode to an infinite number, which JSON cannot represent.
        Err(_) if any_part(value, |part| part.as_number().is_some_and(Number::is_infinite)) => return,
        Err(error) => panic!("failed to encode {value:?} of {ty}: {error:?}"),
    };
    // Negative zero is encoded as zero, which the same set may already contain.
    let has_negative_zero = |part: &Value| {
        let bounds = part
            .refinement()
            .into_iter()
            .flat_map(|refinement| [&refinement.min, &refinement.max]);
        let mut numbers = bounds.flatten().map(|bound| &bound.value).chain(part.as_number());
        numbers.any(Number::is_negative_zero)
    };
    if any_part(value, has_negative_zero) {
        return;
    }
    let second = match decode(&bytes, ty) {
        Ok(second) => second,
        Err(error) => panic!("failed to decode the encoding of {value:?} of {ty}: {error:?}"),
    };
    assert_eq!(encode(&second, ty).ok(), Some(bytes), "{value:?} of {ty}");
    // The encoder truncates long prefixes and omits long bounds. It also writes a large integer with only the digits that
    // its precision requires, which can decode to a different number.
    let is_lossy = |part: &Value| {
        let long = part.refinement().is_some_and(|refinement| {
            let bounds = [&refinement.min, &refinement.max].into_iter().flatten();
            refinement
                .prefix
                .as_ref()
                .is_some_and(|prefix| prefix.len() >= LONG_REFINEMENT)
                || bounds
                    .map(|bound| bound.value.to_string())
                    .any(|text| text.len() >= LONG_REFINEMENT)
        });
        long || part
            .as_number()
            .is_some_and(|number| number.is_integer() && number.to_i64().is_none())
    };
    assert!(
        second == *value || format!("{second:?}") == format!("{value:?}") || any_part(value, is_lossy),
        "{value:?} of {ty} became {second:?} after a round trip"
    );
}

/// Prefixes and bounds with fewer bytes than this are encoded unchanged.
const LONG_REFINEMENT: usize = 250;

fn any_part(value: &Value, predicate: impl Fn(&Value) -> bool) -> bool {
    let mut found = false;
    value.walk(&mut |_, part| {
        found = found || predicate(part);
        !found
    });
    found
}

/// Whether the type `actual` conforms to the constraint `ty`, which may have dynamic parts.
fn conforms(actual: &Type, ty: &Type) -> bool {
    match (actual, ty) {
        (_, Type::Dynamic) => true,
        (Type::List(a), Type::List(b)) | (Type::Set(a), Type::Set(b)) | (Type::Map(a), Type::Map(b)) => {
            conforms(a, b)
        }
        (Type::Tuple(a), Type::Tuple(b)) => {
            a.len() == b.len() && a.iter().zip(b.iter()).all(|(a, b)| conforms(a, b))
        }
        (Type::Object(a), Type::Object(b)) => {
            let (a, b) = (a.attrs(), b.attrs());
            a.len() == b.len()
                && a.iter()
                    .zip(b)
                    .all(|(a, b)| a.name == b.name && conforms(&a.ty, &b.ty))
        }
        (a, b) => a == b,
    }
}
