//! Values and types in JSON and MessagePack.

use ashlar_value::{Bound, Data, Marks, Number, Path, Refinement, Type, Value, json, msgpack, ops};

use crate::random::{Random, check};

/// What a generated value may contain in addition to known, finite, unmarked data.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub(crate) enum Format {
    Json,
    /// Unknown values, refinements and infinities.
    MessagePack,
    /// Those and marks.
    Plan,
}

/// The limits of the integer encodings, and numbers beyond the range or precision of `f64`.
const EXTREMES: &[&str] = &[
    "0",
    "127",
    "128",
    "-32",
    "-33",
    "65536",
    "4294967296",
    "9007199254740993",
    "9223372036854775807",
    "9223372036854775808",
    "-9223372036854775808",
    "-9223372036854775809",
    "18446744073709551616",
    "0.1",
    "-0.5",
    "1e400",
    "-1e-400",
    "3.14159265358979323846264338327950288419716939937510582097494459",
];

fn number(random: &mut Random, format: Format) -> Number {
    match random.below(6) {
        0 => Number::parse(random.pick(EXTREMES)).unwrap(),
        1 => Number::parse(&format!("{}7e{}", random.bits(), random.natural() % 120 - 80)).unwrap(),
        2 => Number::from_f64(f64::from_bits(random.bits()))
            .filter(|number| !number.is_integer() && !number.is_infinite())
            .unwrap_or_else(|| Number::from_f64(f64::MIN_POSITIVE).unwrap()),
        3 if format > Format::Json => Number::infinity(random.flag()),
        _ => Number::from(random.natural() * random.pick(&[1, -1])),
    }
}

/// `dynamic` is false inside collections, whose elements must have one concrete type.
fn ty(random: &mut Random, depth: usize, dynamic: bool) -> Type {
    let inner = depth.saturating_sub(1);
    match random.below(if depth == 0 { 4 } else { 12 }) {
        0 if dynamic => Type::Dynamic,
        0 | 1 => Type::String,
        2 => Type::Number,
        3 => Type::Bool,
        4 => Type::list(ty(random, inner, false)),
        5 | 6 => Type::set(ty(random, inner, false)),
        7 => Type::map(ty(random, inner, false)),
        8 | 9 => Type::tuple(random.up_to::<_, Vec<_>>(3, |random| ty(random, inner, dynamic))),
        _ => {
            let attrs: Vec<_> = random.up_to(3, |random| {
                (random.text(), Value::null(ty(random, inner, dynamic)))
            });
            // The constructor of values normalizes the names.
            Value::object(attrs).ty()
        }
    }
}

fn refinement(random: &mut Random) -> Refinement {
    // The encoder deliberately omits very long bounds.
    let bound = |random: &mut Random| {
        let (value, inclusive) = (number(random, Format::MessagePack), random.flag());
        Some(Bound { value, inclusive }).filter(|bound| bound.value.to_string().len() < 200)
    };
    Refinement {
        not_null: random.flag(),
        prefix: random.maybe(|random| random.text().into()),
        min: random.maybe(bound).flatten(),
        max: random.maybe(bound).flatten(),
        length_min: random.maybe(|random| random.bits() % 3),
        length_max: random.maybe(|random| random.pick(&[0, 1, 2, 300, 1 << 40])),
    }
}

fn value_of(random: &mut Random, ty: &Type, format: Format) -> Value {
    let inner = |random: &mut Random, ty: &Type| value_of(random, ty, format);
    let value = match (random.below(8), ty) {
        (0 | 1, _) if format > Format::Json => ops::unknown_refined(ty.clone(), refinement(random)),
        (2, _) | (_, Type::Dynamic) => Value::null(ty.clone()),
        (_, Type::Bool) => Value::bool(random.flag()),
        (_, Type::Number) => Value::number(number(random, format)),
        (_, Type::String) => Value::string(random.text().repeat(random.pick(&[1, 1, 1, 40]))),
        (_, Type::List(of)) => Value::list(Type::clone(of), random.up_to(3, |random| inner(random, of))),
        (_, Type::Set(of)) => Value::set(Type::clone(of), random.up_to(4, |random| inner(random, of))),
        (_, Type::Map(of)) => {
            let entries: Vec<_> = random.up_to(3, |random| (random.text(), inner(random, of)));
            Value::map(Type::clone(of), entries)
        }
        (_, Type::Tuple(types)) => Value::tuple(types.iter().map(|ty| inner(random, ty)).collect()),
        (_, Type::Object(object)) => Value::object(
            object
                .attrs()
                .iter()
                .map(|attr| (&attr.name, inner(random, &attr.ty))),
        ),
    };
    if format == Format::Plan && random.below(5) == 0 {
        value.with_marks(random.pick(&[Marks::SENSITIVE, Marks::EPHEMERAL]))
    } else {
        value
    }
}

pub(crate) fn value(random: &mut Random, format: Format) -> Value {
    let ty = ty(random, 3, true);
    value_of(random, &ty, format)
}

pub(crate) fn path(random: &mut Random) -> Path {
    (0..random.below(4)).fold(Path::root(), |path, _| match random.below(4) {
        0 => path.index(Value::number(random.natural())),
        1 => path.index(Value::string(random.text())),
        2 => path.index(Value::object([("set element", Value::string(random.text()))])),
        _ => path.attr(random.text()),
    })
}

/// The value's type with random parts replaced by `dynamic`, where the encoding still records the exact type.
fn constraint(random: &mut Random, value: &Value) -> Type {
    match (random.below(4), value.data()) {
        (0, _) => Type::Dynamic,
        (1, Data::List(_, items)) if !items.is_empty() => Type::list(Type::Dynamic),
        (1, Data::Set(_, items)) if !items.is_empty() => Type::set(Type::Dynamic),
        (1, Data::Map(_, entries)) if !entries.is_empty() => Type::map(Type::Dynamic),
        (_, Data::Tuple(items)) => Type::tuple(items.iter().map(|item| constraint(random, item))),
        (_, Data::Object(attrs)) => Type::object(
            attrs
                .iter()
                .map(|(name, attr)| (name.clone(), constraint(random, attr))),
        ),
        _ => value.ty(),
    }
}

#[test]
fn types_round_trip() {
    check(500, |random| {
        let ty = ty(random, 4, true);
        assert_eq!(
            json::type_from_text(json::type_to_text(&ty).as_bytes()).unwrap(),
            ty
        );
        assert_eq!(json::type_from_json(&json::type_to_json(&ty)).unwrap(), ty);
    });
}

#[test]
fn values_round_trip_through_json() {
    check(2000, |random| {
        let value = value(random, Format::Json);
        let ty = constraint(random, &value);
        let bytes = json::encode(&value, &ty).unwrap();
        let decoded = json::decode(&bytes, &ty).unwrap();
        assert_eq!(decoded, value, "as {ty}");
        assert_eq!(json::encode(&decoded, &ty).unwrap(), bytes, "{value:?} as {ty}");
    });
}

#[test]
fn values_round_trip_through_messagepack() {
    check(2000, |random| {
        let value = value(random, Format::MessagePack);
        let ty = constraint(random, &value);
        let bytes = msgpack::encode(&value, &ty).unwrap();
        let decoded = msgpack::decode(&bytes, &ty).unwrap();
        assert_eq!(decoded, value, "as {ty}");
        assert_eq!(
            msgpack::encode(&decoded, &ty).unwrap(),
            bytes,
            "{value:?} as {ty}"
        );
    });
}

/// As in Terraform, a large whole `f64` is encoded as its shortest decimal text, which is a slightly different integer.
#[test]
fn floats_round_trip_at_their_own_precision() {
    check(500, |random| {
        let float = f64::from_bits(random.bits());
        let Some(number) = Number::from_f64(float).filter(|_| float.is_normal()) else {
            return;
        };
        let (value, ty) = (Value::number(number), Type::Number);
        for decoded in [
            json::decode(&json::encode(&value, &ty).unwrap(), &ty),
            msgpack::decode(&msgpack::encode(&value, &ty).unwrap(), &ty),
        ] {
            let decoded = decoded.unwrap().as_number().unwrap().to_f64();
            assert_eq!(decoded.to_bits(), float.to_bits(), "{float:e} became {decoded:e}");
        }
    });
}

#[test]
fn marks_round_trip_through_paths() {
    check(1000, |random| {
        let value = value(random, Format::Plan);
        let (plain, marks) = value.clone().unmark_deep_with_paths();
        assert!(plain.marks_deep().is_empty());
        assert_eq!(plain.mark_paths(&marks), value);
    });
}
