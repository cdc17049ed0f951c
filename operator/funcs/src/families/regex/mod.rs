//! Regular expressions for `regex`, `regexall` and `replace`.
//!
//! Patterns use Go's RE2 syntax. [`translate`] converts them for the `regex` crate, which finds the same leftmost-first
//! matches in linear time. Every user-supplied pattern must go through [`compile`].

mod class;
mod translate;

use std::{cell::RefCell, rc::Rc};

use ashlar_value::{Type, Value};

use crate::{
    Args, Builtin, Code, FuncError, TypeRule,
    args::ELEMENT_BYTES,
    builtin::{PURE, text},
    support::scan::Scanner,
};

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "regex",
        doc: "Returns the first match of a regular expression: a string, or a tuple or object if it has \
            capture groups.",
        params: &[text("pattern"), text("string")],
        result: TypeRule::By(|args| result_type(args).map(|ty| ty.unwrap_or(Type::Dynamic))),
        examples: &[
            r#"regex("\\d+", "node-17-rack-4") == "17""#,
            r#"regex("(\\w+):(\\d+)", "cache:6379") == ["cache", "6379"]"#,
            r#"regex("^v(?P<major>\\d+)", "v3.8.1").major == "3""#,
        ],
        code: Code::Run(regex),
        ..PURE
    },
    Builtin {
        name: "regexall",
        doc: "Finds every match, each in the form that `regex` returns. Finding none is not an error.",
        params: &[text("pattern"), text("string")],
        result: TypeRule::By(|args| result_type(args).map(|ty| Type::list(ty.unwrap_or(Type::Dynamic)))),
        examples: &[
            r#"regexall("\\d+", "node-17-rack-4") == tolist(["17", "4"])"#,
            r#"length(regexall("\\s", "node-17")) == 0"#,
        ],
        code: Code::Run(regexall),
        ..PURE
    },
];

/// The maximum size of a compiled pattern in bytes, which is comparable to Go's limit.
const SIZE_LIMIT: usize = 32 << 20;

/// The number of compiled patterns cached per thread, so that loops do not recompile them.
const CACHE_CAPACITY: usize = 16;

/// A compiled pattern.
pub(crate) struct Pattern {
    regex: ::regex::Regex,
    /// The names of the capture groups, in order.
    groups: Vec<Option<String>>,
}

thread_local! {
    static CACHE: RefCell<Vec<(String, Rc<Pattern>)>> = const { RefCell::new(Vec::new()) };
}

/// Compiles a pattern, or returns it from the cache.
pub(crate) fn compile(source: &str) -> Result<Rc<Pattern>, String> {
    CACHE.with_borrow_mut(|cache| {
        // The entries are ordered by their last use, the most recent one last.
        if let Some(index) = cache.iter().position(|(cached, _)| cached == source) {
            let entry = cache.remove(index);
            let pattern = entry.1.clone();
            cache.push(entry);
            return Ok(pattern);
        }

        let translate::Translated { pattern, groups } = translate::translate(source)?;
        let regex = ::regex::RegexBuilder::new(&pattern)
            .size_limit(SIZE_LIMIT)
            .nest_limit(1000)
            .build()
            .map_err(|error| match error {
                ::regex::Error::CompiledTooBig(_) => "the compiled pattern exceeds the size limit".to_owned(),
                _ => "unsupported syntax".to_owned(),
            })?;
        let pattern = Rc::new(Pattern { regex, groups });

        if cache.len() >= CACHE_CAPACITY {
            cache.remove(0);
        }
        cache.push((source.to_owned(), pattern.clone()));
        Ok(pattern)
    })
}

/// The type of one match, or `None` while the pattern is unknown.
fn result_type(args: &Args<'_>) -> Result<Option<Type>, FuncError> {
    let Some(source) = args.get(0).as_str() else {
        return Ok(None);
    };
    let pattern = compile_argument(args, source)?;

    // Either every group has a name, or none has.
    let names = pattern.groups.iter().flatten();
    Ok(Some(match pattern.groups.first() {
        None => Type::String,
        Some(None) => Type::tuple(pattern.groups.iter().map(|_| Type::String)),
        Some(Some(_)) => Type::object(names.map(|name| (name.as_str(), Type::String))),
    }))
}

fn compile_argument(args: &Args<'_>, source: &str) -> Result<Rc<Pattern>, FuncError> {
    let pattern = compile(source).map_err(|reason| {
        let reason = args.redact(0, reason);
        FuncError::argument(0, format!("invalid regular expression: {reason}"))
    })?;

    let named = pattern.groups.iter().flatten().count();
    if named > 0 && named < pattern.groups.len() {
        return Err(FuncError::argument(
            0,
            "name either every capture group or none; (?:...) groups without capturing",
        ));
    }
    Ok(pattern)
}

impl Pattern {
    fn match_value(&self, captures: &::regex::Captures<'_>, args: &Args<'_>) -> Result<Value, FuncError> {
        let group = |index: usize| -> Result<Value, FuncError> {
            let text = captures.get(index).map(|group| group.as_str());
            args.reserve(ELEMENT_BYTES + text.map_or(0, str::len))?;
            Ok(text.map_or_else(|| Value::null(Type::String), Value::string))
        };

        let mut items = Vec::with_capacity(self.groups.len());
        let mut attributes = Vec::new();
        for (index, name) in self.groups.iter().enumerate() {
            match name {
                None => items.push(group(index + 1)?),
                Some(name) => {
                    args.reserve(name.len())?;
                    attributes.push((name, group(index + 1)?));
                }
            }
        }

        Ok(match self.groups.first() {
            None => group(0)?,
            Some(None) => Value::tuple(items),
            Some(Some(_)) => Value::object(attributes),
        })
    }
}

fn regex(args: &Args<'_>) -> Result<Value, FuncError> {
    let pattern = compile_argument(args, args.text(0)?)?;
    match pattern.regex.captures(args.text(1)?) {
        Some(captures) => pattern.match_value(&captures, args),
        None => Err(FuncError::call(
            "the pattern does not match the string; use regexall if a match is optional",
        )),
    }
}

fn regexall(args: &Args<'_>) -> Result<Value, FuncError> {
    let pattern = compile_argument(args, args.text(0)?)?;
    let mut items = Vec::new();
    for captures in pattern.regex.captures_iter(args.text(1)?) {
        args.reserve(ELEMENT_BYTES)?;
        items.push(pattern.match_value(&captures, args)?);
    }
    let element = result_type(args)?.unwrap_or(Type::Dynamic);
    Ok(Value::list(element, items))
}

impl Pattern {
    /// Replaces each match with the expanded template. Calls `reserve` before the output grows.
    pub(crate) fn replace_all(
        &self,
        text: &str,
        template: &str,
        reserve: &dyn Fn(usize) -> Result<(), FuncError>,
    ) -> Result<String, FuncError> {
        let mut output = String::with_capacity(text.len());
        let mut copied = 0;
        for captures in self.regex.captures_iter(text) {
            let matched = captures.get_match();
            reserve(template.len())?;
            output.push_str(&text[copied..matched.start()]);
            copied = matched.end();

            for segment in segments(template) {
                let group = match segment {
                    Segment::Literal(literal) => {
                        output.push_str(literal);
                        continue;
                    }
                    Segment::Numbered(number) => captures.get(number),
                    Segment::Named(name) => (1..)
                        .zip(&self.groups)
                        .filter(|(_, group)| group.as_deref() == Some(name))
                        .find_map(|(number, _)| captures.get(number)),
                };
                let inserted = group.map_or("", |group| group.as_str());
                reserve(inserted.len())?;
                output.push_str(inserted);
            }
        }
        Ok(output + &text[copied..])
    }
}

/// A part of a replacement template: literal text, or a reference to a capture group.
enum Segment<'a> {
    Literal(&'a str),
    Numbered(usize),
    Named(&'a str),
}

/// Splits a template lazily, because a list of its segments could be much larger than the memory charged for it.
fn segments(template: &str) -> impl Iterator<Item = Segment<'_>> {
    let mut input = Scanner(template);
    std::iter::from_fn(move || {
        let literal = input.take_while(|c| c != '$');
        if !literal.is_empty() {
            Some(Segment::Literal(literal))
        } else if input.skip("$$") {
            Some(Segment::Literal("$"))
        } else if input.skip("$") {
            Some(input.attempt(reference).unwrap_or(Segment::Literal("$")))
        } else {
            None
        }
    })
}

/// Reads `name` or `{name}`.
fn reference<'a>(input: &mut Scanner<'a>) -> Option<Segment<'a>> {
    let closer = if input.skip("{") { "}" } else { "" };
    let name = input.take_while(|c| c == '_' || c.is_alphanumeric());
    if name.is_empty() || !input.skip(closer) {
        return None;
    }

    let mut digits = Scanner(name);
    match digits.unpadded_number() {
        Some(number) if digits.0.is_empty() => Some(Segment::Numbered(number)),
        _ => Some(Segment::Named(name)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(pattern: &str, text: &str, expected: Result<Option<&str>, ()>) {
        let actual = compile(pattern).map(|pattern| {
            pattern
                .regex
                .find(text)
                .map(|captures| captures.as_str().to_owned())
        });
        let actual = actual.as_ref().map(Option::as_deref).map_err(|_| ());
        assert_eq!(actual, expected, "{pattern:?} on {text:?}");
    }

    fn replace(pattern: &str, text: &str, template: &str) -> Result<String, FuncError> {
        compile(pattern).unwrap().replace_all(text, template, &|_| Ok(()))
    }

    #[test]
    fn matches_agree_with_re2() {
        check(r"\d+", "٣4", Ok(Some("4")));
        check(r"\w+", "é_a", Ok(Some("_a")));
        check(r"[^\W\d]+", "1ab", Ok(Some("ab")));
        check(r"a\b", "aé", Ok(Some("a")));
        check(r"\Ba", "ba", Ok(Some("a")));
        check(r"[a[b]+", "[ab", Ok(Some("[ab")));
        check(r"[]a]+", "]a", Ok(Some("]a")));
        check(r"[a&&b]+", "&b", Ok(Some("&b")));
        check(r"[[:alpha:]-]+", "1a-b", Ok(Some("a-b")));
        check(r"\Q.*\E+", "a.**", Ok(Some(".**")));
        check(r"a{,2}", "a{,2}", Ok(Some("a{,2}")));
        check(r"\<b\>", "<b>", Ok(Some("<b>")));
        check(r"\101\x41\x{41}", "AAA", Ok(Some("AAA")));
        check(r"a|ab", "ab", Ok(Some("a")));
        check(r"(?i)ÄB", "äb", Ok(Some("äb")));
        check(r"(?U)a+", "aaa", Ok(Some("a")));
        check(r"\p{Greek}\pL\p{^Lu}", "αBc", Ok(Some("αBc")));
        check(r"(?P<1a>x)(?<b>y)", "xy", Ok(Some("xy")));
        check(r"a # b", "a # b", Ok(Some("a # b")));
    }

    #[test]
    fn rejects_patterns_that_are_invalid_in_re2() {
        for pattern in [
            "(",
            ")",
            "[a",
            "a**",
            "*a",
            "a|*",
            "(?=a)",
            "(?<!a)",
            r"\1",
            r"\Z",
            r"\C",
            r"\e",
            "a{1001}",
            "a{2,1}",
            "[b-a]",
            r"[a-\d]",
            r"\p{Nope}",
            r"\p{Alphabetic}",
            "(?x)a b",
            "(?P<>.)",
            r"a\",
            "[[:nope:]]",
            r"\u0041",
            r"\xZ",
        ] {
            check(pattern, "", Err(()));
        }
    }

    #[test]
    fn expands_templates_as_go_does() {
        let check = |template: &str, expected: &str| {
            assert_eq!(
                replace("(?P<x>a)(b)?", "ac", template).as_deref(),
                Ok(expected),
                "{template:?}"
            );
        };
        check("[$1]", "[a]c");
        check("[$x]", "[a]c");
        check("[${x}y]", "[ay]c");
        check("[$1y]", "[]c");
        check("[$2$3$01]", "[]c");
        assert_eq!(replace("(?P<x>a)|(?P<x>b)", "b", "[$x]").as_deref(), Ok("[b]"));
        check("$$1", "$1c");
        check("$", "$c");
        check("${x", "${xc");
        assert_eq!(replace("a*", "baac", "-").as_deref(), Ok("-b-c-"));
    }
}
