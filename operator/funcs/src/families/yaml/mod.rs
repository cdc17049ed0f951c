//! YAML: `yamlencode` writes exactly Terraform's text, `yamldecode` reads one document with YAML 1.1 scalars.
//!
//! `encode` and `decode` implement the two functions. `scalar` decides which value a scalar such as `yes` or `0x1F` has.

mod decode;
mod encode;
mod scalar;

use ashlar_value::{Dialect, Type, Value};

use crate::{
    Args, Builtin, Code, FuncError, Ty, TypeRule,
    args::ELEMENT_BYTES,
    builtin::{PURE, any, text},
};

pub(crate) const TABLE: &[Builtin] = &[
    YAML_DECODE,
    Builtin {
        doc: "Parses a single YAML document. A merge key can list several mappings, as in `<<: [*a, *b]`, \
              and later keys override earlier ones.",
        only: Some(Dialect::OpenTofu),
        code: Code::Run(|args| decode(args, Dialect::OpenTofu)),
        ..YAML_DECODE
    },
    Builtin {
        name: "yamlencode",
        doc: "Serializes a value as block-style YAML with sorted keys.",
        params: &[any("value").allow_null().allow_dynamic()],
        result: TypeRule::Is(Ty::String),
        not_null: false,
        examples: &[r#"yamlencode({ a = [1, "x"] }) == "\"a\":\n- 1\n- \"x\"\n""#],
        code: Code::Run(encode),
        ..PURE
    },
];

const YAML_DECODE: Builtin = Builtin {
    name: "yamldecode",
    doc: "Parses a single YAML document into a value.",
    only: Some(Dialect::Terraform),
    params: &[text("src")],
    result: TypeRule::By(|_| Ok(Type::Dynamic)),
    not_null: false,
    examples: &[
        r#"yamldecode("flags: [1, ~, yes]") == { flags = [1, null, true] }"#,
        r#"yamldecode("a: &x {k: v}\nb: {<<: *x, z: 1}").b == { k = "v", z = 1 }"#,
    ],
    code: Code::Run(|args| decode(args, Dialect::Terraform)),
    ..PURE
};

fn decode(args: &Args<'_>, dialect: Dialect) -> Result<Value, FuncError> {
    let text = args.text(0)?;
    // Reserve memory for an upper bound on the number of values: every value except the last ends at one of these
    // characters. An alias needs no more than that, because it shares the memory of its anchor.
    let max_values = text.bytes().filter(|byte| b"\n,:[{?-".contains(byte)).count() + 1;
    args.reserve(
        text.len()
            .saturating_add(max_values.saturating_mul(ELEMENT_BYTES)),
    )?;

    decode::decode(text, dialect).map_err(|reason| args.malformed("YAML", reason))
}

fn encode(args: &Args<'_>) -> Result<Value, FuncError> {
    let value = args.get(0);
    Ok(if value.is_wholly_known() {
        Value::string(encode::encode(value))
    } else {
        Value::unknown(Type::String)
    })
}
