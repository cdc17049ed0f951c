//! Each case evaluates an expression for the variable `v`.

use cel::common::value::CowVal;
use serde_json::json;

use super::{value::attributes, *};

struct Resolver(value::Value);

impl VariableResolver for Resolver {
    fn resolve<'b>(&'b self, name: &str) -> Option<CowVal<'b, 'b>> {
        (name == "v").then(|| CowVal::Borrowed(&*self.0))
    }
}

fn evaluate(source: &str) -> Result<bool, String> {
    let values = json!({
        "port": 22, "ratio": 0.5, "name": "Web-1", "none": null, "hidden": "(sensitive value)", "secret": "hunter2",
        "cidrs": ["10.0.0.0/8", null], "tags": {"team": "a"}, "many": Vec::from_iter(0..300), "long": "a".repeat(50_000),
    });
    let unknown = json!({"id": true, "hidden": true, "cidrs": [false, true], "tags": {"late": true}});
    let variable = Resolver(attributes(
        "v",
        &values,
        &unknown,
        [&json!({"secret": true}), &json!(false)],
    ));
    Evaluator::new(100_000)
        .evaluate(&Expression::compile(source, &[("v", &[])])?, &variable)
        .map_err(|error| error.message)
}

#[track_caller]
fn check_errors(sources: &[&str], message: &str) {
    for source in sources {
        let result = evaluate(source);
        assert!(
            result.as_ref().is_err_and(|error| error.contains(message)),
            "{source}: {result:?}"
        );
    }
}

#[test]
fn known_values_evaluate_as_in_cel() {
    for source in [
        "v.port == 22 && v.port == 22.0 && v.ratio < 1 && -v.port < 0",
        "v.name.lowerAscii().split('-') == ['web', '1'] && v.name.upperAscii().trim().startsWith('WEB')",
        r"v.name.matches('^\\w{1,63}-\\d+$') && !matches(v.name, 'x')",
        "v.none == null && v.cidrs != null && size(v.cidrs) == 2 && type(v.name) == string",
        "has(v.id) && !has(v.other) && v.?other.orValue(1) == 1 && v.tags[?'team'].hasValue()",
        "v.many.filter(n, n % 2 == 0).map(n, n + 1).all(n, n % 2 == 1) && v.many.exists_one(n, n == 7)",
        "{'a': [v.port]}.a[0] in v.many && (v.port > 1 ? true : v.id)",
        "v.many.all(a, size(v) > 0 && 'é'.matches('^é$'))",
        "isUnknown(v.id) && isUnknown(v.cidrs[1]) && !isUnknown(v.cidrs)",
    ] {
        assert_eq!(evaluate(source), Ok(true), "{source}");
    }
}

#[test]
fn a_result_that_does_not_depend_on_an_unavailable_value_is_conclusive() {
    assert_eq!(evaluate("v.id == 'a' && v.port == 80"), Ok(false));
    assert_eq!(evaluate("v.secret == 'a' || v.port == 22"), Ok(true));
    assert_eq!(evaluate("v.cidrs.exists(c, c == '10.0.0.0/8')"), Ok(true));
    assert_eq!(evaluate("v.tags.team == 'a'"), Ok(true));
}

#[test]
fn unknown_values_are_errors() {
    check_errors(
        &[
            "v.id == 'a'",
            "v.id != 'a'",
            "v.id == null",
            "v.id",
            "!v.id",
            "v['id'] in ['a']",
            "has(v.id.x)",
            "v.?id.orValue('') == 'a'",
            "v.?id.?x.hasValue()",
            "v.id[?0].hasValue()",
            "size(v.id) > 0",
            "[v.id] == []",
            "type(v.id) == string",
            "v.id.all(x, true)",
            "v.tags[?v.id].hasValue()",
            "(true ? v.id : 1) == 1",
        ],
        "v.id is known only after apply",
    );
    check_errors(
        &[
            "'0.0.0.0/0' in v.cidrs",
            "v.cidrs == ['a', 'b']",
            "v.cidrs.exists(c, c == 'a')",
            "'a' in v.cidrs + []",
            "v.cidrs.all(c, c != 'a')",
            "v.cidrs.filter(c, true).size() == 2 && false || v.cidrs[1] == ''",
            "'a' in v.?cidrs.orValue([])",
        ],
        "v.cidrs[1] is known only after apply",
    );
    check_errors(
        &["v.tags.late == 'a'", "v.tags == {'team': 'a'}"],
        "v.tags.late is known",
    );
}

#[test]
fn sensitive_values_are_errors() {
    check_errors(
        &[
            "v.secret == 'hunter2'",
            "v.secret.startsWith('h')",
            "isUnknown(v.secret)",
        ],
        "v.secret is masked",
    );
    check_errors(&["v.hidden != 'a'", "isUnknown(v.hidden)"], "v.hidden is masked");
}

#[test]
fn cost_is_limited() {
    let doubling = format!("['aa']{}.size() > 0", ".map(s, s + s + s + s)".repeat(20));
    check_errors(&[&doubling], "cost limit");
    check_errors(
        &[
            "v.many.all(a, v.many.all(b, v.many.all(c, v.many.all(d, true))))",
            "v.many.all(a, v.many.all(b, v.many.all(c, true))) || true",
            "v.many.map(a, v.many.map(b, v.many)).size() > 0",
            "v.many.all(a, v.long + v.long != '')",
            "v.many.all(a, v.?many.hasValue() && v.?many[0].hasValue())",
            "v.many.all(a, size(v.long.split('')) > 0)",
            "v.many.all(a, !v.name.matches(string(a) + 'x'))",
            "v.many.all(a, !v.long.matches('b'))",
        ],
        "cost limit of 100000",
    );
    check_errors(&["v.name.matches('((a{100}){100}){100}')"], "too complex");
}

#[test]
fn expensive_patterns_are_rejected() {
    check_errors(&[r"v.name.matches('\\pL')"], "without Unicode classes");
    check_errors(
        &[
            "v.name.matches(['a'].map(s, s+s+s+s+s+s+s+s+s).map(s, s+s+s+s+s+s+s+s+s).map(s, s+s+s+s+s+s+s+s+s)[0])",
            "v.name.matches('(?iu:a)')",
        ],
        "matches",
    );
}

#[test]
fn errors_quote_no_values() {
    for source in [
        "v.name - 1 == 0",
        "int(v.name) == 0",
        "{'a': 1}[v.name] == 1",
        "v.name.matches(v.name + '(')",
        "[1][v.name] == 1",
        "v.name < 1",
        "v.name.x",
        "{v.name: 1, v.name: 2} == {}",
        "v.name.size(1) == 1",
    ] {
        assert!(!evaluate(source).unwrap_err().contains("Web"), "{source}");
    }
}

#[test]
fn mistakes_are_named() {
    check_errors(&["v.port ==", "v.port = 1", "'", ""], "invalid expression");
    check_errors(
        &["w.port == 1", "v.many.all(n, true) && n > 0"],
        "there is no variable",
    );
    check_errors(
        &["v.name.replace('a', 'b') == ''", "foo(1)"],
        "there is no function",
    );
    check_errors(&["v.prot == 1"], "there is no field \"prot\"");
    check_errors(&["v.port"], "has type int");
    check_errors(&["v.name.matches('(')"], "not a valid regular expression");
    check_errors(&["Message{a: 1} == 1"], "not supported");
}

/// A run's thread has twice this stack.
#[test]
fn deep_expressions_do_not_overflow_the_stack() {
    let thread = std::thread::Builder::new().stack_size(4 << 20);
    thread.spawn(check_deep_expressions).unwrap().join().unwrap();
}

fn check_deep_expressions() {
    for (prefix, suffix) in [
        ("(", ")"),
        ("[", "]"),
        ("", "+1"),
        ("", ".a"),
        ("", "[0]"),
        ("-(", ")"),
        ("true?1:", ""),
        ("[1].map(a,", ")"),
    ] {
        for depth in [15, 30, 38, 300, 4000 / (prefix.len() + suffix.len())] {
            let source = format!("{}v.port{}", prefix.repeat(depth), suffix.repeat(depth));
            assert!(evaluate(&source).is_err(), "{source}");
        }
    }
}

#[test]
fn random_token_sequences_do_not_panic() {
    let tokens: Vec<_> = "v v.id v.many v.tags . .? [ [? ] ( ) { } , : ? ! - + * / % == < in && || 1 0 -9223372036854775808 1u 1.5 'a' \
        b'a' null true has size int .all(x, .map(x, .split( .matches( x é"
        .split_whitespace()
        .collect();
    let (mut state, mut compiled) = (1_u64, 0);
    let mut next = |bound: usize| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (state >> 33) as usize % bound
    };
    for _ in 0..20_000 {
        let source = Vec::from_iter((0..=next(7)).map(|_| tokens[next(tokens.len())])).join(" ");
        if Expression::compile(&source, &[("v", &[])]).is_ok() {
            compiled += 1;
            drop(evaluate(&source));
        }
    }
    assert!(compiled > 500, "{compiled}");
}
