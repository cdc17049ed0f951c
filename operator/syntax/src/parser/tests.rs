//! Tests that deeply nested, long and malformed input uses bounded stack and linear time.

use crate::{
    lexer::StartMode, origin::Origin, parse_expression, parse_file, parse_template, parse_traversal,
    parser::Parser,
};
use ashlar_diag::{Diags, FileId, Sources};

/// Runs every parser on a 2 MiB stack, and returns the diagnostics of `parse_file`.
fn parse_all(text: String) -> Diags {
    let run = move || {
        let mut sources = Sources::new();
        let file = sources.add("case.tf", text);
        drop(parse_expression(&sources, file));
        drop(parse_template(&sources, file));
        drop(parse_traversal(&sources, file));
        parse_file(&sources, file).1
    };
    let thread = std::thread::Builder::new()
        .stack_size(2 << 20)
        .spawn(run)
        .unwrap();
    thread.join().unwrap()
}

/// A repeated prefix, the innermost expression, and a repeated suffix.
type NestingPattern = (&'static str, &'static str, &'static str);

/// Patterns that add one nesting level per repetition.
const ONE_LEVEL: [NestingPattern; 11] = [
    ("(", "1", ")"),
    ("[", "1", "]"),
    ("{ a = ", "1", "}"),
    ("f(", "1", ")"),
    ("p::f(", "1", "...)"),
    ("a ? b : ", "c", ""),
    ("a ? ", "b", " : c"),
    ("-", "1", ""),
    ("a[", "b", "]"),
    ("", "a", "[b]"),
    ("", "a", "[*]"),
];

/// Patterns that add two or three levels per repetition.
const FEW_LEVELS: [NestingPattern; 10] = [
    ("\"${", "1", "}\""),
    ("<<E\n${", "1", "}\nE\n"),
    ("(1 + ", "a", ")"),
    ("[for x in ", "y", " : x]"),
    ("{for x in ", "y", " : x => x}"),
    ("[for x in a : [", "x", "]]"),
    ("{ (", "a", ") = 1 }"),
    ("\"%{ if ", "a", " }%{ endif }\""),
    ("\"%{ for x in ", "a", " }%{ endfor }\""),
    ("a[*][", "b", "]"),
];

/// Patterns that add the most levels per repetition.
const MANY_LEVELS: [NestingPattern; 3] = [
    ("1 || 1 && 1 == 1 < 1 + 1 * (", "1", ")"),
    ("f([for k in {a = \"%{ if [", "b", "] }%{ endif }\"} : k])"),
    ("[for k, v in a : k if ", "x", "]"),
];

fn check(levels: usize, is_within_limit: bool, patterns: &[NestingPattern]) {
    let nested = patterns
        .iter()
        .map(|(open, core, close)| format!("a = {}{core}{}\n", open.repeat(levels), close.repeat(levels)));
    let blocks = format!(
        "{}a = 1\n{}",
        "b {\n".repeat(levels / 2),
        "}\n".repeat(levels / 2)
    );
    let directives = format!(
        "a = \"{}x{}\"\n",
        "%{ if a }".repeat(levels / 3),
        "%{ endif }".repeat(levels / 3)
    );
    for text in nested.chain([blocks, directives]) {
        let excerpt: String = text.chars().take(20).collect();
        let diags = parse_all(text);
        assert_eq!(diags.is_empty(), is_within_limit, "{excerpt}: {diags:?}");
        if !is_within_limit {
            assert_eq!(
                diags.iter().map(|diag| &*diag.summary).collect::<Vec<_>>(),
                ["Excessive nesting"],
                "{excerpt}"
            );
        }
    }
}

#[test]
fn nesting_below_the_limit_is_accepted() {
    check(35, true, &MANY_LEVELS);
    check(95, true, &FEW_LEVELS);
    check(390, true, &ONE_LEVEL);
}

#[test]
fn deeper_nesting_is_one_error() {
    for levels in [410, 2_000] {
        check(levels, false, &ONE_LEVEL);
        check(levels, false, &FEW_LEVELS);
        check(levels, false, &MANY_LEVELS);
    }
}

#[test]
fn operator_chains_can_be_much_longer_than_the_nesting_limit() {
    for link in ["a || ", "1 * 2 - ", "-(a + b) == "] {
        let chain = |length| format!("a = {}b\n", link.repeat(length));
        let mut sources = Sources::new();
        let file = sources.add("case.tf", chain(12_000));
        drop(parse_file(&sources, file).0.clone());
        assert!(parse_all(chain(12_000)).is_empty(), "{link}");
        assert!(
            parse_all(chain(100_000))
                .iter()
                .any(|diag| &*diag.summary == "Excessive nesting"),
            "{link}"
        );
    }
}

/// A prefix, a repeated part in which `#` becomes the repetition number, and a suffix.
type RepeatedInput = (&'static str, &'static str, &'static str);

const LONG_INPUTS: [RepeatedInput; 24] = [
    ("a = {\n", "  key_# = \"value #\"\n", "}\n"),
    ("a = { ", "k# = 1, ", "}\n"),
    ("a = <<E\n", "line # of ${text}\n", "E\n"),
    ("a = <<-E\n", "    line #\n", "    E\n"),
    ("a = <<-E\n", "  ${a} %{ if b ~}\n x\n %{ endif }\n", "    E\n"),
    ("a = \"", "${x} # ", "\"\n"),
    ("a = \"", "\\n$${ # %%{", "\"\n"),
    ("a = [", "#,\n", "]\n"),
    ("a = [", "[#, x.y[z]], f(g) // comment\n,", "]\n"),
    ("a = x", ".y#", "\n"),
    ("a = f(", "#, ", "1)\n"),
    ("", "a# = #\n", ""),
    ("", "b \"l#\" {\n  a = #\n}\n", ""),
    ("", "// comment #\n", ""),
    ("a = (", "// comment #\n", "1)\n"),
    ("a = (", "\n", "1)\n"),
    ("a = 1", " /* # */", "\n"),
    // Invalid input.
    ("", "a# = ]\n", ""),
    ("", "a { b = 1, \n", ""),
    ("", "a# = \"${\n", ""),
    ("a = ", "<<E#\n", ""),
    ("", "} ] ) # ", ""),
    ("a = ", "/* ", ""),
    ("a = \"", "%{ else }", "\"\n"),
];

/// The number of tokens that the parser examines.
fn tokens_examined(text: &str) -> usize {
    let mut parser = Parser::new(text, Origin::file(FileId(0)), StartMode::Code);
    parser.body();
    parser.cursor.tokens_examined.get()
}

#[test]
fn parsing_time_is_linear() {
    for (before, part, after) in LONG_INPUTS {
        let text = |parts: usize| {
            let mut text = before.to_owned();
            (0..parts).for_each(|index| text.push_str(&part.replace('#', &index.to_string())));
            text + after
        };
        let (half, whole) = (tokens_examined(&text(2_000)), tokens_examined(&text(4_000)));
        assert!(whole <= 2 * half + 100, "{part:?}: {half}, then {whole}");
    }
}

#[test]
fn invalid_character_errors_are_capped() {
    assert_eq!(parse_all("@".repeat(500)).len(), 501);
    assert_eq!(parse_all("@".repeat(500_000)).len(), 1_001);
}

#[test]
fn long_inputs_are_accepted() {
    let keys: String = (0..32_000)
        .map(|index| format!("  key_{index} = {{ a = [{index}] }}\n"))
        .collect();
    let lines: String = (0..40_000)
        .map(|index| format!("  line {index} ${{var.x}}\n"))
        .collect();
    assert!(parse_all(format!("a = {{\n{keys}}}\n")).is_empty());
    assert!(parse_all(format!("a = <<-E\n{lines}  E\n")).is_empty());
}

#[test]
fn repeated_invalid_characters_are_reported_selectively() {
    for (text, expected) in [
        ("^~&|^~", &[0, 1, 2, 3][..]),
        ("''''''", &[0, 2]),
        ("`'`'`'`'`'", &[0, 1, 4, 5]),
        (";;@;@", &[0, 2, 4]),
    ] {
        let diags = parse_all(text.to_owned());
        let offsets = diags
            .iter()
            .filter(|diag| matches!(&*diag.summary, "Invalid character" | "Unsupported operator"))
            .map(|diag| diag.subject.unwrap().start);
        assert_eq!(offsets.collect::<Vec<_>>(), expected, "{text}");
    }
}
