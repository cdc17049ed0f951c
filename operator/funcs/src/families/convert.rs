//! Type conversion functions, and the signatures of functions such as `try` that the evaluator implements.

use ashlar_value::{Dialect, Value};

use crate::{
    Args, Builtin, Code, FuncError, Purity, Ty, TypeRule,
    builtin::{PURE, Param, any, text},
};

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "can",
        doc: "Returns true if an expression evaluates without an error.",
        params: &[any("expression")],
        result: TypeRule::Is(Ty::Bool),
        examples: &[r#"!can(tonumber("a"))"#, "can([1][0])"],
        ..SPECIAL_FORM
    },
    Builtin {
        name: "convert",
        doc: "Applies a type constraint to a value, including the defaults of optional attributes.",
        params: &[any("value").allow_dynamic().allow_null(), any("type")],
        examples: &[r#"convert(["1"], list(number))[0] == 1"#],
        ..SPECIAL_FORM
    },
    Builtin {
        name: "list",
        doc: "Removed from the language. Use `tolist([…])` instead.",
        variadic: Some(any("vals").allow_unknown().allow_dynamic().allow_null()),
        result: TypeRule::By(|_| Err(removed_error("list", "tolist([…])"))),
        code: Code::Run(|_| Err(removed_error("list", "tolist([…])"))),
        examples: &["!can(list(1))"],
        ..CONVERSION
    },
    Builtin {
        name: "map",
        doc: "Removed from the language. Use `tomap({…})` instead.",
        variadic: Some(any("vals").allow_unknown().allow_dynamic().allow_null()),
        result: TypeRule::By(|_| Err(removed_error("map", "tomap({…})"))),
        code: Code::Run(|_| Err(removed_error("map", "tomap({…})"))),
        examples: &[r#"!can(map("a", 1))"#],
        ..CONVERSION
    },
    Builtin {
        name: "templatefile",
        doc: "Renders a template file with the given variables. The template cannot call `templatefile` \
            or `templatestring`.",
        only: Some(Dialect::Terraform),
        params: &[text("path").allow_unknown().allow_marked(), VARS],
        purity: Purity::Files,
        examples: &[r#"!can(templatefile("no/such/file", {}))"#],
        ..SPECIAL_FORM
    },
    Builtin {
        name: "templatefile",
        doc: "Renders a template file with the given variables. The template can call any function, \
            including `templatefile`.",
        only: Some(Dialect::OpenTofu),
        params: &[text("path").allow_unknown().allow_marked(), VARS],
        purity: Purity::Files,
        examples: &[r#"!can(templatefile("no/such/file", {}))"#],
        ..SPECIAL_FORM
    },
    Builtin {
        name: "templatestring",
        doc: "Renders a template with the given variables. The first argument must be a reference to a \
            string, and the template cannot read files.",
        only: Some(Dialect::Terraform),
        params: &[text("template"), any("vars")],
        result: TypeRule::Is(Ty::String),
        not_null: true,
        examples: &[r#"!can(templatestring("literal", {}))"#],
        ..SPECIAL_FORM
    },
    Builtin {
        name: "templatestring",
        doc: "Renders a string as a template with the given variables; the template may call any function.",
        only: Some(Dialect::OpenTofu),
        params: &[text("data").allow_unknown().allow_marked(), VARS],
        examples: &[
            r#"templatestring("$${app}.internal", { app = "db" }) == "db.internal""#,
            r#"templatestring("$${n}", { n = [1] }) == [1]"#,
        ],
        ..SPECIAL_FORM
    },
    Builtin {
        name: "tobool",
        doc: "Converts a value to a bool. Accepts bools and the strings `true`, `false`, `1` and `0`.",
        params: &[VALUE],
        result: TypeRule::Is(Ty::Bool),
        examples: &[r#"tobool("0") == false"#, r#"!can(tobool("enabled"))"#],
        code: Code::Run(|args| convert_to(args, Ty::Bool)),
        ..CONVERSION
    },
    Builtin {
        name: "tolist",
        doc: "Converts a value to a list. The elements are converted to a common type.",
        params: &[VALUE],
        result: TypeRule::Is(Ty::List(&Ty::Any)),
        examples: &[r#"tolist(["http", 8080])[1] == "8080""#],
        code: Code::Run(|args| convert_to(args, Ty::List(&Ty::Any))),
        ..CONVERSION
    },
    Builtin {
        name: "tomap",
        doc: "Converts a value to a map. The elements are converted to a common type.",
        params: &[VALUE],
        result: TypeRule::Is(Ty::Map(&Ty::Any)),
        examples: &[r#"tomap({ tier = "cache", replicas = 3 })["replicas"] == "3""#],
        code: Code::Run(|args| convert_to(args, Ty::Map(&Ty::Any))),
        ..CONVERSION
    },
    Builtin {
        name: "tonumber",
        doc: "Converts a value to a number.",
        params: &[VALUE],
        result: TypeRule::Is(Ty::Number),
        examples: &[r#"tonumber("0.25") == 0.25"#, r#"!can(tonumber("8Gi"))"#],
        code: Code::Run(|args| convert_to(args, Ty::Number)),
        ..CONVERSION
    },
    Builtin {
        name: "toset",
        doc: "Converts a value to a set, removing duplicates. The elements are converted to a common type.",
        params: &[VALUE],
        result: TypeRule::Is(Ty::Set(&Ty::Any)),
        examples: &["length(toset([443, 80, 443])) == 2"],
        code: Code::Run(|args| convert_to(args, Ty::Set(&Ty::Any))),
        ..CONVERSION
    },
    Builtin {
        name: "tostring",
        doc: "Converts a value to a string.",
        params: &[VALUE],
        result: TypeRule::Is(Ty::String),
        examples: &[r#"tostring(8443) == "8443""#, r#"tostring(2 > 3) == "false""#],
        code: Code::Run(|args| convert_to(args, Ty::String)),
        ..CONVERSION
    },
    Builtin {
        name: "try",
        doc: "Falls back from each failing expression to the next, and yields the first successful result.",
        variadic: Some(any("expressions")),
        examples: &[r#"try(tonumber("a"), 2) == 2"#],
        ..SPECIAL_FORM
    },
    Builtin {
        name: "type",
        doc: "Returns the type of a value. Available only in the console.",
        params: &[any("value").allow_unknown().allow_dynamic().allow_null()],
        ..SPECIAL_FORM
    },
];

const CONVERSION: Builtin = Builtin {
    not_null: false,
    ..PURE
};

/// Defaults for functions that the evaluator implements.
const SPECIAL_FORM: Builtin = Builtin {
    code: Code::Form,
    ..CONVERSION
};

const VARS: Param = any("vars").allow_unknown().allow_marked();
const VALUE: Param = any("v")
    .allow_dynamic()
    .allow_unknown()
    .allow_null()
    .allow_marked();

fn removed_error(name: &str, replacement: &str) -> FuncError {
    FuncError::call(format!(
        "{name:?} was removed from the language; use {replacement} instead"
    ))
}

/// Converts the argument. As in Terraform, an unknown value loses its refinements.
fn convert_to(args: &Args<'_>, ty: Ty) -> Result<Value, FuncError> {
    let value = args.get(0);
    let target = ty.to_type();
    let converted = args.convert(0, &target)?;
    if value.is_known() {
        return Ok(converted);
    }
    Ok(Value::unknown(target).with_marks(value.marks()))
}
