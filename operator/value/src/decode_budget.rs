//! Limits the memory used by a decoded value. A value can be fifty times larger than its encoding, so limiting the size
//! of the input is not enough.
//!
//! Charges are estimates in bytes, and depend only on the value, not on its encoding. A provider's response that was
//! accepted as MessagePack must also be accepted when it is read back from the state as JSON.

use crate::Number;

/// The limit for a value decoded from MessagePack.
const LIMIT: u64 = 512 << 20;
/// The size of one element, including a growing vector's spare capacity.
const ELEMENT_BYTES: u64 = 64;
/// The fixed overhead of a list, map or object.
const CONTAINER_BYTES: u64 = 128;
/// The size of a B-tree node.
const NODE_BYTES: u64 = 800;
/// The minimum number of entries per node if keys are inserted in order.
const ENTRIES_PER_NODE: u64 = 6;
/// The fixed overhead of a string.
const STRING_BYTES: u64 = 32;
/// The size of a number that does not fit in `i64`.
const NUMBER_BYTES: u64 = 192;
/// The fixed overhead of a refinement.
const REFINEMENT_BYTES: u64 = 256;
/// The maximum ratio of a type's size to the length of its JSON encoding.
const TYPE_EXPANSION: u64 = 8;

/// The value exceeds the memory limit.
pub(crate) struct BudgetExceeded;

impl BudgetExceeded {
    pub(crate) fn message(&self) -> String {
        format!(
            "the value is too large: decoding it would use more than {} MiB of memory",
            LIMIT >> 20
        )
    }
}

/// The remaining bytes that a decoder may allocate. Each method charges one kind of allocation.
pub(crate) struct DecodeBudget(u64);

impl DecodeBudget {
    pub(crate) fn for_msgpack() -> Self {
        Self(LIMIT)
    }

    /// The JSON limit is slightly higher, so that any value accepted from a provider can be read back from the state.
    pub(crate) fn for_json() -> Self {
        Self(LIMIT + LIMIT / 8)
    }

    fn charge(&mut self, bytes: u64) -> Result<(), BudgetExceeded> {
        self.0 = self.0.checked_sub(bytes).ok_or(BudgetExceeded)?;
        Ok(())
    }

    pub(crate) fn container(&mut self) -> Result<(), BudgetExceeded> {
        self.charge(CONTAINER_BYTES)
    }

    /// Charges the elements of a list, set or tuple.
    pub(crate) fn elements(&mut self, count: usize) -> Result<(), BudgetExceeded> {
        self.charge(ELEMENT_BYTES.saturating_mul(count as u64))
    }

    /// Charges the attributes of an object. Their names are shared with its type.
    pub(crate) fn attributes(&mut self, count: usize) -> Result<(), BudgetExceeded> {
        let nodes = (count as u64).div_ceil(ENTRIES_PER_NODE);
        self.charge(NODE_BYTES.saturating_mul(nodes))
    }

    /// Charges a new entry in a map that already has `count` entries.
    pub(crate) fn entry(&mut self, count: usize, key: &str) -> Result<(), BudgetExceeded> {
        if (count as u64).is_multiple_of(ENTRIES_PER_NODE) {
            self.charge(NODE_BYTES)?;
        }
        self.text(key)
    }

    pub(crate) fn text(&mut self, text: &str) -> Result<(), BudgetExceeded> {
        self.charge(STRING_BYTES + text.len() as u64)
    }

    /// Corrects the charge for text after normalization, which can make it longer or shorter.
    pub(crate) fn resize(&mut self, charged: usize, actual: usize) -> Result<(), BudgetExceeded> {
        self.0 += charged as u64;
        self.charge(actual as u64)
    }

    pub(crate) fn number(&mut self, number: &Number) -> Result<(), BudgetExceeded> {
        if number.to_i64().is_some() {
            return Ok(());
        }
        self.charge(NUMBER_BYTES)
    }

    /// Charges a refinement whose encoding is `bytes` long.
    pub(crate) fn refinement(&mut self, bytes: usize) -> Result<(), BudgetExceeded> {
        self.charge(REFINEMENT_BYTES + bytes as u64)
    }

    /// Charges a type, given its JSON encoding.
    pub(crate) fn encoded_type(&mut self, text: &[u8]) -> Result<(), BudgetExceeded> {
        self.charge(TYPE_EXPANSION.saturating_mul(text.len() as u64))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Type, Value, json, msgpack};

    /// The smallest budgets that can decode the value from MessagePack and from JSON.
    fn minimum_budgets(value: &Value, ty: &Type) -> (u64, u64) {
        let minimum = |decodes: &dyn Fn(u64) -> bool| {
            let (mut low, mut high) = (0, 1 << 30);
            while low < high {
                let middle = (low + high) / 2;
                if decodes(middle) {
                    high = middle;
                } else {
                    low = middle + 1;
                }
            }
            low
        };
        let (message, text) = (
            msgpack::encode(value, ty).unwrap(),
            json::encode(value, ty).unwrap(),
        );
        (
            minimum(&|budget| msgpack::decode_with_budget(&message, ty, DecodeBudget(budget)).is_ok()),
            minimum(&|budget| json::decode_with_budget(&text, ty, DecodeBudget(budget)).is_ok()),
        )
    }

    #[track_caller]
    fn check(value: Value, minimum: u64) {
        let ty = value.ty();
        let (message, text) = minimum_budgets(&value, &ty);
        assert_eq!(message, text);
        assert!(message >= minimum, "{message} of {minimum}");
        // With a dynamic type, both decoders also charge for the encoded type.
        let (message, text) = minimum_budgets(&value, &Type::Dynamic);
        assert_eq!(message, text);
    }

    #[test]
    fn both_decoders_charge_equally_and_cover_actual_usage() {
        let slot = size_of::<Value>() as u64;
        assert!(slot <= ELEMENT_BYTES);
        let many = |item: Value| Value::tuple(vec![item; 1000]);
        check(many(Value::bool(true)), 1000 * slot);
        check(
            Value::list(Type::Bool, vec![Value::bool(true); 1000]),
            1000 * slot,
        );
        check(
            many(Value::number(Number::parse("0.1").unwrap())),
            1000 * (slot + 150),
        );
        check(many(Value::string("x".repeat(100))), 1000 * (slot + 116));
        check(
            many(Value::tuple(vec![Value::bool(true)])),
            1000 * (2 * slot + 64),
        );
        // A B-tree node has capacity for eleven entries.
        let small = Value::object([("a", Value::bool(true))]);
        check(many(small), 1000 * (slot + 11 * (slot + 16)));
        let entries = (0..1000).map(|index| (format!("key{index:04}").into(), Value::bool(true)));
        check(
            Value::map_of(Type::Bool, entries.collect()),
            1000 * (2 * (slot + 16) + 23),
        );
    }

    #[test]
    fn oversized_list_is_rejected_before_allocation() {
        // A hundred million one-byte elements.
        let mut bytes = vec![0xdd, 0x05, 0xf5, 0xe1, 0x00];
        bytes.resize(5 + 100_000_000, 0xc3);
        let error = msgpack::decode(&bytes, &Type::list(Type::Bool)).unwrap_err();
        assert_eq!(
            error.message,
            "the value is too large: decoding it would use more than 512 MiB of memory"
        );
    }

    #[test]
    fn refinements_are_charged() {
        let refined = [0xc7, 3, 12, 0x81, 1, 0xc2];
        let many = [&[0xdc, 0, 100][..], &refined.repeat(100)].concat();
        let ty = Type::list(Type::String);
        let read = |budget| msgpack::decode_with_budget(&many, &ty, DecodeBudget(budget));
        assert!(read(1 << 20).is_ok());
        assert!(read(100 * REFINEMENT_BYTES).is_err());
    }

    #[test]
    fn text_must_fit_before_and_after_normalization() {
        // Each text has three bytes. Normalization shortens the second to two, and extends the third to six.
        for (text, bytes) in [("abc", 3), ("e\u{301}", 3), ("\u{958}", 6)] {
            for (encoded, ty, overhead) in [
                (format!("\"{text}\""), Type::String, 0),
                (
                    format!("{{\"{text}\":true}}"),
                    Type::map(Type::Bool),
                    CONTAINER_BYTES + NODE_BYTES,
                ),
            ] {
                let read = |budget| json::decode_with_budget(encoded.as_bytes(), &ty, DecodeBudget(budget));
                let needed = overhead + STRING_BYTES + bytes;
                assert!(read(needed).is_ok(), "{encoded}");
                assert!(read(needed - 1).is_err(), "{encoded}");
            }
        }
    }
}
