//! A protobuf codec that limits the memory of decoded messages.
//!
//! Two encoded bytes can represent a diagnostic, an attribute or a path step that takes a hundred bytes in memory, so a
//! size limit alone is not enough. The codec counts the fields of a message before it decodes them. It does not inspect
//! encoded values, whose decoders have their own limits.

use std::{marker::PhantomData, sync::Arc};

use bytes::Buf;
use prost::{
    Message,
    encoding::{DecodeContext, WireType, decode_key, decode_varint, skip_field},
};
use tonic::{
    Status,
    codec::{BufferSettings, Codec, DecodeBuf, Decoder},
};
use tonic_prost::{ProstCodec, ProstEncoder};

use crate::proto::{goplugin, tfplugin, tfplugin5, tfplugin6};

/// The source of the status for a message that exceeds its field limit.
#[derive(Debug, thiserror::Error)]
#[error("the message has too many fields")]
pub(crate) struct TooManyFields;

/// Maximum number of fields in a response. Normal responses have less than 1% of this.
const MAX_FIELDS: usize = 100_000;
/// Maximum number of fields in a schema. The largest provider has about 20% of this.
const MAX_SCHEMA_FIELDS: usize = 2_000_000;
/// Equals prost's recursion limit.
const MAX_DEPTH: usize = 100;

/// Describes which fields of a message are submessages whose own fields must also be counted. Each pair is a field
/// number from the files in `proto/`, and the shape of that submessage.
///
/// For example, `DIAGNOSTIC` says that field 4 of a diagnostic is an attribute path.
pub(crate) struct Shape(&'static [(u32, &'static Shape)]);

const LEAF: Shape = Shape(&[]);
const PATH: Shape = Shape(&[(1, &LEAF)]);
const DIAGNOSTIC: Shape = Shape(&[(4, &PATH)]);
const COMPLETED: Shape = Shape(&[(1, &DIAGNOSTIC)]);
const IDENTITY: Shape = Shape(&[(2, &LEAF)]);
// In protocol 6, field 10 of an attribute holds its nested attributes. In protocol 5, that field is not a message, so
// the count does not descend into it. The same shape therefore works for both versions.
static ATTRIBUTE: Shape = Shape(&[(10, &OBJECT)]);
static OBJECT: Shape = Shape(&[(1, &ATTRIBUTE)]);
static BLOCK: Shape = Shape(&[(2, &ATTRIBUTE), (3, &NESTED)]);
static NESTED: Shape = Shape(&[(2, &BLOCK)]);
static SCHEMA: Shape = Shape(&[(2, &BLOCK)]);
static SCHEMAS: Shape = Shape(&[(2, &SCHEMA)]);
static ACTIONS: Shape = Shape(&[(2, &Shape(&[(1, &SCHEMA)]))]);
static FUNCTIONS: Shape = Shape(&[(2, &Shape(&[(1, &LEAF)]))]);
static PROVIDER_SCHEMA: Shape = Shape(&[
    (1, &SCHEMA),
    (2, &SCHEMAS),
    (3, &SCHEMAS),
    (4, &DIAGNOSTIC),
    (5, &SCHEMA),
    (7, &FUNCTIONS),
    (8, &SCHEMAS),
    (9, &SCHEMAS),
    (11, &ACTIONS),
]);

/// The shape and field limit of a response message.
pub(crate) trait FieldLimit {
    const SHAPE: &'static Shape;
    const MAX_FIELDS: usize = MAX_FIELDS;
}

/// Implements [`FieldLimit`] for each `message: field-number SHAPE, ...;`.
macro_rules! field_limits {
    ($($message:ty: $($field:literal $shape:ident),*;)*) => {$(
        impl FieldLimit for $message {
            const SHAPE: &'static Shape = &Shape(&[$(($field, &$shape)),*]);
        }
    )*};
}

field_limits! {
    tfplugin::get_resource_identity_schemas::Response: 1 IDENTITIES, 2 DIAGNOSTIC;
    tfplugin::validate_provider_config::Response: 2 DIAGNOSTIC;
    tfplugin::configure_provider::Response: 1 DIAGNOSTIC;
    tfplugin::validate_resource_config::Response: 1 DIAGNOSTIC;
    tfplugin::validate_data_resource_config::Response: 1 DIAGNOSTIC;
    tfplugin::validate_ephemeral_resource_config::Response: 1 DIAGNOSTIC;
    tfplugin::open_ephemeral_resource::Response: 1 DIAGNOSTIC;
    tfplugin::renew_ephemeral_resource::Response: 1 DIAGNOSTIC;
    tfplugin::close_ephemeral_resource::Response: 1 DIAGNOSTIC;
    tfplugin::validate_action_config::Response: 1 DIAGNOSTIC;
    tfplugin::invoke_action::Event: 1 LEAF, 2 COMPLETED;
    tfplugin::plan_action::Response: 1 DIAGNOSTIC;
    tfplugin::validate_list_resource_config::Response: 1 DIAGNOSTIC;
    tfplugin::list_resource::Event: 4 DIAGNOSTIC;
    tfplugin::upgrade_resource_state::Response: 2 DIAGNOSTIC;
    tfplugin::upgrade_resource_identity::Response: 2 DIAGNOSTIC;
    tfplugin::move_resource_state::Response: 2 DIAGNOSTIC;
    tfplugin::import_resource_state::Response: 1 LEAF, 2 DIAGNOSTIC;
    tfplugin::generate_resource_config::Response: 2 DIAGNOSTIC;
    tfplugin::read_resource::Response: 2 DIAGNOSTIC;
    tfplugin::plan_resource_change::Response: 2 PATH, 4 DIAGNOSTIC;
    tfplugin::apply_resource_change::Response: 3 DIAGNOSTIC;
    tfplugin::read_data_source::Response: 2 DIAGNOSTIC;
    tfplugin::call_function::Response: ;
    tfplugin::stop_provider::Response: ;
    goplugin::Empty: ;
    goplugin::StdioData: ;
}

/// The shape of a schema response of which only the diagnostics are decoded.
pub(crate) static SCHEMA_DIAGNOSTICS: Shape = Shape(&[(4, &DIAGNOSTIC)]);
static IDENTITIES: Shape = Shape(&[(2, &IDENTITY)]);

impl FieldLimit for tfplugin5::SchemaResponse {
    const SHAPE: &'static Shape = &PROVIDER_SCHEMA;
    const MAX_FIELDS: usize = MAX_SCHEMA_FIELDS;
}

impl FieldLimit for tfplugin6::SchemaResponse {
    const SHAPE: &'static Shape = &PROVIDER_SCHEMA;
    const MAX_FIELDS: usize = MAX_SCHEMA_FIELDS;
}

/// Whether the message has more than `limit` fields. A malformed message passes, and the decoder then rejects it.
fn has_too_many_fields(mut message: &[u8], shape: &Shape, limit: usize) -> bool {
    let mut budget = limit;
    !fits_budget(&mut message, shape, &mut budget, MAX_DEPTH)
}

/// Subtracts the message's fields from `budget`. Returns `false` only if the budget runs out.
fn fits_budget(message: &mut &[u8], shape: &Shape, budget: &mut usize, depth: usize) -> bool {
    while message.has_remaining() {
        let Ok((field, wire)) = decode_key(message) else {
            return true;
        };

        // Any field can be repeated, and each occurrence counts.
        let Some(remaining) = budget.checked_sub(1) else {
            return false;
        };
        *budget = remaining;

        let inner = shape.0.iter().find(|(number, _)| *number == field);
        match (inner, wire) {
            (Some((_, shape)), WireType::LengthDelimited) if depth > 0 => {
                let Some(mut submessage) = submessage(message) else {
                    return true;
                };
                if !fits_budget(&mut submessage, shape, budget, depth - 1) {
                    return false;
                }
            }
            _ => {
                if skip_field(wire, field, message, DecodeContext::default()).is_err() {
                    return true;
                }
            }
        }
    }
    true
}

/// Removes a length-prefixed submessage from the start of `message`, and returns it.
fn submessage<'a>(message: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = usize::try_from(decode_varint(message).ok()?).ok()?;
    let (submessage, rest) = message.split_at_checked(length)?;
    *message = rest;
    Some(submessage)
}

/// The prost codec, with a field limit for responses.
pub(crate) struct Bounded<T, U>(PhantomData<(T, U)>);

impl<T, U> Default for Bounded<T, U> {
    fn default() -> Self {
        Self(PhantomData)
    }
}

impl<T, U> Codec for Bounded<T, U>
where
    T: Message + Send + 'static,
    U: Message + FieldLimit + Default + Send + 'static,
{
    type Encode = T;
    type Decode = U;
    type Encoder = ProstEncoder<T>;
    type Decoder = BoundedDecoder<U>;

    fn encoder(&mut self) -> Self::Encoder {
        ProstCodec::<T, U>::raw_encoder(BufferSettings::default())
    }

    fn decoder(&mut self) -> Self::Decoder {
        BoundedDecoder(PhantomData)
    }
}

pub(crate) struct BoundedDecoder<U>(PhantomData<U>);

impl<U: Message + FieldLimit + Default> Decoder for BoundedDecoder<U> {
    type Item = U;
    type Error = Status;

    fn decode(&mut self, source: &mut DecodeBuf<'_>) -> Result<Option<U>, Status> {
        let message = source.copy_to_bytes(source.remaining());
        if has_too_many_fields(&message, U::SHAPE, U::MAX_FIELDS) {
            let mut status = Status::resource_exhausted(TooManyFields.to_string());
            status.set_source(Arc::new(TooManyFields));
            return Err(status);
        }

        U::decode(message)
            .map(Some)
            .map_err(|error| Status::internal(error.to_string()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(message: &impl Message, shape: &Shape, fields: usize) {
        let message = message.encode_to_vec();
        assert!(!has_too_many_fields(&message, shape, fields));
        assert!(has_too_many_fields(&message, shape, fields - 1));
    }

    #[test]
    fn fields_are_counted_at_any_depth() {
        use tfplugin::{AttributePath, Diagnostic, attribute_path::Step};
        let diagnostic = |steps: usize| Diagnostic {
            attribute: Some(AttributePath {
                steps: vec![Step::default(); steps],
            }),
            ..Diagnostic::default()
        };
        let response = tfplugin::validate_resource_config::Response {
            diagnostics: vec![diagnostic(0), diagnostic(3)],
        };
        // Two diagnostics, two paths and three steps.
        check(
            &response,
            tfplugin::validate_resource_config::Response::SHAPE,
            4 + 3,
        );
        let attribute = |inside: Vec<tfplugin6::schema::Attribute>| tfplugin6::schema::Attribute {
            nested_type: Some(tfplugin6::schema::Object {
                attributes: inside,
                ..Default::default()
            }),
            ..Default::default()
        };
        let block = tfplugin6::schema::Block {
            attributes: vec![attribute(vec![attribute(Vec::new()); 5])],
            ..Default::default()
        };
        let schema = tfplugin6::Schema {
            version: 0,
            block: Some(block),
        };
        let response = tfplugin6::SchemaResponse {
            resource_schemas: [("x".to_owned(), schema)].into(),
            ..Default::default()
        };
        // A map entry with its key and value, a block, an attribute with its object, and five nested such pairs.
        check(&response, &PROVIDER_SCHEMA, 3 + 1 + 2 + 10);
    }

    #[test]
    fn values_and_malformed_messages_are_left_to_the_decoder() {
        let state = tfplugin::DynamicValue {
            msgpack: [0x0a, 0x00].repeat(1000),
            json: Vec::new(),
        };
        let read = tfplugin::read_resource::Response {
            new_state: Some(state),
            ..Default::default()
        };
        check(&read, tfplugin::read_resource::Response::SHAPE, 1);
        for malformed in [&[0xff; 30][..], &[0x0a, 0xff], &[0x0a, 5, 1]] {
            assert!(!has_too_many_fields(malformed, &DIAGNOSTIC, 2));
        }
    }
}
