use super::*;

fn files(files: &[(&str, &str)]) -> Files {
    files
        .iter()
        .map(|(name, text)| ((*name).into(), (*text).into()))
        .collect()
}

fn module() -> Files {
    let text = "variable \"text\" { type = string }\nvariable \"list\" { type = list(number) }\n\
                variable \"any\" {}\n";
    files(&[("main.tf", text)])
}

fn value(input: &Input) -> Value {
    let InputValue::Value(value, _) = &input.value else {
        panic!("not parsed")
    };
    value.clone()
}

fn parsed(name: &str, syntax: Syntax, text: &str, sensitive: bool) -> Result<Value, String> {
    let raw = RawValue {
        syntax,
        sensitive,
        ..RawValue::of_text(text)
    };
    let result = parse(
        &module(),
        Dialect::Terraform,
        &[(name.to_owned(), raw)].into(),
        Vec::new(),
    );
    result
        .map(|parsed| value(&parsed[name]))
        .map_err(|diags| diags.to_string())
}

#[test]
fn files_override_the_environment_and_objects_override_files() {
    let tfvars = [
        ("terraform.tfvars", "text = \"first\""),
        ("a.auto.tfvars.json", r#"{"text": "second"}"#),
    ];
    for (precedence, want) in [
        (Precedence::Environment, "second"),
        (Precedence::VariablesFrom(0), "spec"),
        (Precedence::Variables, "spec"),
    ] {
        let raw = RawValue {
            precedence,
            ..RawValue::of_text("spec")
        };
        let parsed = parse(
            &module(),
            Dialect::Terraform,
            &[("text".to_owned(), raw)].into(),
            files(&tfvars),
        );
        assert_eq!(value(&parsed.unwrap()["text"]), Value::string(want));
    }
}

#[test]
fn each_syntax_is_parsed() {
    let list = || Value::tuple(vec![Value::number(1)]);
    for (name, syntax, text, want) in [
        ("text", Syntax::Text, "[1]", Value::string("[1]")),
        ("list", Syntax::Text, "[1]", list()),
        (
            "text",
            Syntax::Expression,
            "\"a${1}\" # comment",
            Value::string("a1"),
        ),
        ("any", Syntax::Json, "[1]", list()),
        ("list", Syntax::Tfvars, "list = [1]\n", list()),
        ("text", Syntax::JsonObject, r#"{"text":"x"}"#, Value::string("x")),
    ] {
        assert_eq!(parsed(name, syntax, text, false), Ok(want), "{text}");
    }
    let secret = parsed("list", Syntax::Text, "[1]", true).unwrap();
    assert!(secret.marks().contains(ashlar_value::Mark::Sensitive));
}

#[test]
fn errors_give_the_location_and_never_the_value() {
    for (syntax, text, want) in [
        (Syntax::Text, "hunter22,b", "constant HCL expression"),
        (Syntax::Expression, "1)\nhunter22 = (2", "more than one"),
        (Syntax::Tfvars, "a = 1\nb = hunter22\n", "line 2"),
        (Syntax::JsonObject, "{\n hunter22}", "line 2, column 2"),
        (Syntax::JsonObject, "\u{feff}{}", "byte order mark"),
        (Syntax::JsonObject, "\"hunter22\"", "JSON object"),
    ] {
        let error = parsed("list", syntax, text, true).unwrap_err();
        assert!(
            error.contains("in a test") && error.contains(want) && !error.contains("hunter22"),
            "{error}"
        );
    }
}

#[test]
fn an_apply_receives_only_the_ephemeral_values() {
    let plan = Plan {
        options: ashlar_plan::Options::default(),
        config: module(),
        modules: BTreeMap::new(),
        packages: BTreeMap::new(),
        variables: BTreeMap::new(),
        given_again: ["text", "list"].into_iter().map(Arc::from).collect(),
        given: BTreeMap::new(),
        previous_state: Default::default(),
        prior_state: Default::default(),
        changes: Vec::new(),
        drift: Vec::new(),
        outputs: BTreeMap::new(),
        checks: BTreeMap::new(),
        steps: Vec::new(),
        providers: Vec::new(),
        functions: Default::default(),
        timestamp: String::new(),
        errored: false,
        invocations: Vec::new(),
        generated: BTreeMap::new(),
        deferred: Vec::new(),
        module_outputs: BTreeMap::new(),
    };
    let mut values =
        RawValues::from(["text", "any"].map(|name| (name.to_owned(), RawValue::of_text("token"))));
    let tfvars = files(&[("a.auto.tfvars", "list = [1]\n")]);
    let all = ephemeral(&plan, &values, tfvars.clone()).unwrap();
    assert_eq!(
        Vec::from_iter(all.values().map(value)),
        [Value::tuple(vec![Value::number(1)]), Value::string("token")]
    );
    values.remove("text");
    let remaining = remaining_ephemeral(&plan, &values, tfvars);
    assert_eq!(
        Vec::from_iter(remaining.values().map(is_unavailable)),
        [false, true]
    );
}
