//! Error messages name the offending input, and never a sensitive or ephemeral value.

use std::sync::Arc;

use ashlar_addr::Provider;
use ashlar_diag::Diags;
use ashlar_funcs::{FileError, FileKind, FuncError, FunctionContext};
use ashlar_value::{
    Dialect, Marks, Type, Value,
    schema::{Function, Parameter, ProviderSchema},
};

use crate::{
    ConstantContext, MapScope, Reference, Scope, Variable, VariableInput, evaluate, evaluate_constant,
    fixture, with_budget,
};

/// Valid as a number and as part of a name, and unaffected by escaping or case conversion.
const CANARY: &str = "73914";

struct Files;

impl FunctionContext for Files {
    fn read_file(&self, path: &str) -> Result<Vec<u8>, FileError> {
        match path {
            "utf16" => Ok(b"\xff\xfea\0".to_vec()),
            "latin1" => Ok(b"a\nb\xe9".to_vec()),
            "template" => Ok(b"${tonumber(x)}".to_vec()),
            _ => Err(FileError::Refused(format!("{path} is denied"))),
        }
    }
    fn file_kind(&self, path: &str) -> Result<FileKind, FileError> {
        self.read_file(path).map(|_| FileKind::Regular)
    }
    fn list_dir(&self, path: &str) -> Result<Vec<(String, FileKind)>, FileError> {
        self.read_file(path).map(|_| Vec::new())
    }
    fn call_provider(&self, _: &Provider, name: &str, args: &[Value]) -> Result<Value, FuncError> {
        if name != "reject" {
            return Err(FuncError {
                fault: ashlar_funcs::FuncErrorKind::Argument,
                arg: Some(args.len()),
                message: "rejected".to_owned(),
            });
        }
        Err(FuncError {
            fault: ashlar_funcs::FuncErrorKind::Call,
            arg: None,
            message: format!("rejected {}", crate::source_text(&args[0])),
        })
    }
    fn cwd(&self) -> Result<String, FileError> {
        Err(FileError::Absent)
    }
    fn home(&self) -> Result<String, FileError> {
        Err(FileError::Absent)
    }
    fn timestamp(&self) -> Option<String> {
        None
    }
    fn plan_timestamp(&self) -> Option<String> {
        None
    }
    fn random(&self) -> Option<[u8; 16]> {
        None
    }
}

/// Evaluates a constant in which `@` is the canary.
fn constant(text: &str) -> Value {
    let (value, diags) = evaluate_constant(&fixture::expr(&text.replace('@', CANARY)));
    assert!(diags.is_empty(), "{text}: {diags}");
    value
}

/// A scope with the marked value as `var.x`, and as the only element of the marked tuple `var.xs`.
fn scope(value: &Value, marks: Marks) -> MapScope {
    let variables = [("x", value.clone()), ("xs", Value::tuple(vec![value.clone()]))];
    MapScope::with_caps(
        [(
            "var",
            Value::object(variables.map(|(name, value)| (name, value.with_marks(marks)))),
        )],
        Files,
    )
}

/// Asserts that marks hide the canary, and returns whether it is shown without them.
fn shown_only_when_unmarked(case: &str, run: impl Fn(Marks) -> Diags) -> bool {
    for marks in [Marks::SENSITIVE, Marks::EPHEMERAL] {
        for diag in run(marks) {
            let in_values = diag
                .values
                .iter()
                .flatten()
                .any(|named| named.is.contains(CANARY));
            assert!(!in_values && !diag.to_string().contains(CANARY), "{case}: {diag}");
        }
    }
    run(Marks::NONE).to_string().contains(CANARY)
}

#[test]
fn errors_name_the_offending_input() {
    let mut failures = Vec::new();
    for (text, expected) in [
        (r#"{ for x in ["a", "a"] : x => x }"#, r#"the key "a""#),
        (r#"{ a = 1 }["b"]"#, r#"its attributes, but was given "b""#),
        ("[1][7]", "its length, but was given 7"),
        (r#""1x" + 1"#, r#"the value is "1x""#),
        (
            r#"jsondecode("{\"a\":1,}")"#,
            "column 8: expected a double-quoted JSON string, found '}'",
        ),
        (
            r#"jsondecode("[\n // c\n]")"#,
            "line 2, column 2: unexpected character in JSON, found '/'",
        ),
        (
            r#"jsondecode("[\"é\", NaN]")"#,
            "column 7: unexpected character in JSON, found 'N'",
        ),
        (r#"jsondecode("[trué]")"#, "found 'é'"),
        (r#"jsondecode("[1.x]")"#, "found 'x'"),
        (r#"jsondecode("\"ab\\q\"")"#, "column 4: invalid escape"),
        (r#"jsondecode("\"ab")"#, "column 4: the JSON text is incomplete."),
        (r#"jsondecode("\ufeff{}")"#, "byte order mark"),
        (r#"jsondecode("{\u0000}\u0000")"#, "UTF-16"),
        (
            r#"csvdecode("a,b\n\"1\n\",2\n\n  \n")"#,
            "line 5: expected 2 fields",
        ),
        (r#"csvdecode("a,b\n1,\"2\n3\n")"#, "line 2, column 3"),
        (r#"csvdecode("\ufeff\"a\"\n1")"#, "byte order mark"),
        (r#"csvdecode("\ufeffa\n1")[0].a"#, "byte order mark"),
        (
            r#"yamldecode("a: 1\nb: !Ref c")"#,
            r#"line 2, column 4: remove the tag "!Ref""#,
        ),
        (r#"base64decode("ab-d")"#, "found '-'"),
        (r#"textencodebase64("a€", "latin1")"#, "found '€'"),
        (r#"cidrsubnet("10.0.0.0/24", 2, 9)"#, "netnum is 9"),
        (r#"cidrsubnet(sensitive("10.0.0.0/24"), 2, 9)"#, "netnum is 9"),
        (r#"regex("ab(?=c)", "")"#, "at character 3"),
        (r#"sum([1, "x"])"#, r#"element 1 must be a number, but is "x""#),
        (r#"convert({ a = ["x"] }, map(list(number)))"#, r#"at ["a"][0]"#),
        (r#"tonumber("\u001b")"#, r#""\u{1b}""#),
        (r#"tonumber(format("%999s", ""))"#, "(string of 999 characters)"),
        (r#"file("utf16")"#, "UTF-16"),
        (r#"file("latin1")"#, "byte 0xe9 at line 2, column 2"),
        (
            r#"[[for x in sensitive([1]) : x], tonumber("after")]"#,
            r#""after""#,
        ),
    ] {
        let (_, diags) = evaluate(&fixture::expr(text), &MapScope::with_caps::<&str>([], Files));
        if !diags.to_string().contains(expected) {
            failures.push(format!("{text}: {diags}"));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn no_function_error_shows_a_marked_argument() {
    let canaries = [
        "-@",
        "@.5",
        r#""a@""#,
        r#""%[@]d""#,
        r#""/\\p{a@}/""#,
        r#""!a@ b""#,
        r#""@,@""#,
        r#""$${a@}""#,
        r#""{\"@\":1,\"@\":[]}""#,
        r#""-----BEGIN @----------END @-----""#,
        r#"["a@"]"#,
        r#"{ "@" = null }"#,
        r#"{ "@" = {}, b = 1 }"#,
    ]
    .map(constant);
    let mut shown = 0;
    for builtin in ashlar_funcs::all() {
        let dialect = builtin.only.unwrap_or_default();
        let count = builtin.params.len() + usize::from(builtin.variadic.is_some());
        for position in 0..count {
            for first in ["2", r#""10.0.0.0/8""#, "[1]", "{}"] {
                let mut args = vec![if first == "{}" { first } else { "2" }; count];
                args[0] = first;
                args[position] = "var.x";
                let call = format!("{}({})", builtin.name, args.join(", "));
                let text = format!("[{call}, [for x in var.xs : {}]]", call.replace("var.x", "x"));
                let expr = fixture::expr(&text);
                for canary in &canaries {
                    let run = |marks| evaluate(&expr, &scope(canary, marks).in_dialect(dialect)).1;
                    shown += usize::from(shown_only_when_unmarked(&text, run));
                }
            }
        }
    }
    assert!(shown > 1000, "only {shown} calls name an unmarked canary");
}

#[test]
fn no_expression_error_shows_a_marked_value() {
    for text in [
        "X + 1",
        "!X",
        "X ? 1 : 2",
        "{}[X]",
        "tomap({})[X]",
        "[][X]",
        "max(X...)",
        "try(-X)",
        "[for y in [1] : y if X]",
        "[for y in [1] : -X]",
        "{ for y in [1, 2] : X => y }",
        "true ? { (X) = [], z = 1 } : { z = 1 }",
        r#"templatefile("template", { x = X })"#,
        r#"[for t in ["$${${X}()}"] : templatestring(t, {})]"#,
        r#"[for t in ["%%{${X}}"] : templatestring(t, {})]"#,
    ] {
        for text in [text.replace('X', "var.x"), format!("[for X in var.xs : {text}]")] {
            for dialect in Dialect::ALL {
                let run = |marks| {
                    evaluate(
                        &fixture::expr(&text),
                        &scope(&constant("\"a@\""), marks).in_dialect(dialect),
                    )
                    .1
                };
                assert!(shown_only_when_unmarked(&text, run), "{text}");
            }
        }
    }
}

#[test]
fn no_variable_error_shows_a_marked_key_or_value() {
    for value in ["{ a = \"a@\" }", "{ a@ = \"x\" }", "{ a@ = [] }"] {
        assert!(shown_only_when_unmarked(value, |marks| {
            let (sensitive, ephemeral) = (marks == Marks::SENSITIVE, marks == Marks::EPHEMERAL);
            let arguments = format!("type = map(number)\nsensitive = {sensitive}\nephemeral = {ephemeral}");
            let body = fixture::body(&format!("variable \"v\" {{\n{arguments}\n}}"));
            let variable = Variable::read(&body.blocks[0]).0.unwrap();
            variable
                .value(Some(&VariableInput {
                    value: constant(value),
                    place: None,
                }))
                .1
        }));
    }
}

#[test]
fn a_memory_limit_is_the_only_error() {
    for text in [
        r#"format("%99999s", "")"#,
        r#"try(format("%99999s", ""), 1)"#,
        r#"try(format("%99999s", ""))"#,
        "[for a in range(30) : [for b in range(30) : [a, b]]]",
        r#"[for t in ["$${range(1000)}"] : templatestring(t, {})]"#,
    ] {
        let scope = MapScope::with_caps::<&str>([], ConstantContext);
        let (_, diags) = with_budget(10_000, || evaluate(&fixture::expr(text), &scope));
        let summaries: Vec<_> = diags.iter().map(|diag| &*diag.summary).collect();
        assert_eq!(summaries, ["Module uses too much memory"], "{text}");
    }
}

/// Adds a provider whose function `reject` fails with a message that quotes its argument. The errors of `fixed`
/// and `variadic` name an index beyond the arguments.
struct ProviderScope(MapScope);

impl Scope for ProviderScope {
    fn lookup(&self, reference: &Reference<'_>) -> Result<Value, Diags> {
        self.0.lookup(reference)
    }
    fn caps(&self) -> &dyn FunctionContext {
        self.0.caps()
    }
    fn dialect(&self) -> Dialect {
        self.0.dialect()
    }
    fn provider(&self, local: &str) -> Option<(Provider, Arc<ProviderSchema>)> {
        let input = || Parameter {
            name: "input".to_owned(),
            ty: Type::Dynamic,
            null: false,
            unknown: false,
        };
        let function = |variadic| Function {
            params: vec![input()],
            variadic,
            result: Type::String,
        };
        let schema = ProviderSchema {
            functions: [
                ("reject".into(), function(None)),
                ("fixed".into(), function(None)),
                ("variadic".into(), function(Some(input()))),
            ]
            .into(),
            ..ProviderSchema::default()
        };
        Some((Provider::implied(local), Arc::new(schema)))
    }
}

#[test]
fn provider_function_errors_are_hidden_for_marked_arguments() {
    for dialect in [Dialect::Terraform, Dialect::OpenTofu] {
        for text in [
            "provider::test::reject(var.x)",
            "provider::test::reject({ nested = [var.x] })",
            "provider::test::reject(var.xs...)",
            "[for x in var.xs : provider::test::reject(x)]",
        ] {
            let run = |marks| {
                let scope = ProviderScope(scope(&Value::string(CANARY), marks).in_dialect(dialect));
                let (_, diags) = evaluate(&fixture::expr(text), &scope);
                let hidden = diags.to_string().contains("the provider's message is hidden");
                assert_eq!(hidden, marks != Marks::NONE, "{text}: {diags}");
                diags
            };
            assert!(shown_only_when_unmarked(text, run), "{text}");
        }
    }
}

#[test]
fn a_provider_error_can_name_an_index_beyond_the_arguments() {
    for (name, expected) in [
        ("fixed", "Cannot evaluate provider::test::fixed(...): rejected."),
        (
            "variadic",
            r#"Invalid "input" argument in the call to provider::test::variadic: rejected."#,
        ),
    ] {
        let scope = ProviderScope(MapScope::with_caps::<&str>([], Files));
        let (_, diags) = evaluate(&fixture::expr(&format!("provider::test::{name}(1)")), &scope);
        assert!(diags.to_string().contains(expected), "{diags}");
    }
}
