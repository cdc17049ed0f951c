//! Functions that add, remove or test the sensitive and ephemeral marks.

use ashlar_value::{Dialect, Mark, Marks, Type, Value};

use crate::{
    Args, Builtin, Code, FuncError, Ty, TypeRule,
    builtin::{PURE, Param, any},
};

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "ephemeralasnull",
        doc: "Replaces the ephemeral parts of a value with null, so that the value can be stored.",
        examples: &[r#"ephemeralasnull({ a = 1 }) == { a = 1 }"#],
        code: Code::Run(ephemeral_as_null),
        ..MARK_FUNCTION
    },
    Builtin {
        name: "issensitive",
        doc: "Returns true if the value itself is marked sensitive, even if it is unknown. Nested \
            values are not checked.",
        only: Some(Dialect::Terraform),
        result: TypeRule::Is(Ty::Bool),
        examples: &[
            r#"issensitive(sensitive("token"))"#,
            r#"!issensitive([sensitive("token")])"#,
        ],
        code: Code::Run(|args| {
            let value = args.get(0);
            Ok(if value.marks().contains(Mark::Sensitive) {
                Value::bool(true)
            } else if value.is_known() {
                Value::bool(false)
            } else {
                Value::unknown(Type::Bool)
            })
        }),
        ..MARK_FUNCTION
    },
    Builtin {
        name: "issensitive",
        doc: "Returns true if the value itself is marked sensitive. The result is unknown if the value is unknown.",
        only: Some(Dialect::OpenTofu),
        result: TypeRule::Is(Ty::Bool),
        not_null: true,
        examples: &[
            r#"issensitive(sensitive("token"))"#,
            r#"!issensitive([sensitive("token")])"#,
        ],
        code: Code::Run(|args| {
            let value = args.get(0);
            Ok(if value.is_known() {
                Value::bool(value.marks().contains(Mark::Sensitive))
            } else {
                Value::unknown(Type::Bool)
            })
        }),
        ..MARK_FUNCTION
    },
    Builtin {
        name: "nonsensitive",
        doc: "Removes the sensitive mark from a value. Nested sensitive values remain sensitive.",
        examples: &[r#"!issensitive(nonsensitive(sensitive("token")))"#],
        code: Code::Run(|args| {
            let value = args.get(0);
            Ok(value
                .clone()
                .with_only_marks(value.marks().without(Mark::Sensitive)))
        }),
        ..MARK_FUNCTION
    },
    Builtin {
        name: "sensitive",
        doc: "Marks a value as sensitive, which hides it in plans and messages.",
        examples: &["issensitive(sensitive(4711))"],
        code: Code::Run(|args| Ok(args.get(0).clone().with_marks(Marks::SENSITIVE))),
        ..MARK_FUNCTION
    },
];

const VALUE: Param = any("value")
    .allow_unknown()
    .allow_dynamic()
    .allow_null()
    .allow_marked();

const MARK_FUNCTION: Builtin = Builtin {
    params: &[VALUE],
    result: TypeRule::By(|args| Ok(args.get(0).ty())),
    not_null: false,
    ..PURE
};

fn ephemeral_as_null(args: &Args<'_>) -> Result<Value, FuncError> {
    let value = args.get(0);
    if !value.marks_deep().contains(Mark::Ephemeral) {
        return Ok(value.clone());
    }

    value.transform(&mut |_, part| {
        let marks = part.marks();
        let storable = if !marks.contains(Mark::Ephemeral) {
            part
        } else if part.is_known() {
            Value::null(part.ty())
        } else {
            Value::unknown(part.ty())
        };
        Ok(storable.with_marks(marks.without(Mark::Ephemeral)))
    })
}
