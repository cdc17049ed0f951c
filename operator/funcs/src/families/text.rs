//! Functions on strings. Lengths and positions count grapheme clusters.

use ashlar_value::{Refinement, Type, Value, ops};
use unicode_segmentation::UnicodeSegmentation;

use crate::{
    Args, Builtin, Code, FuncError, Ty, TypeRule,
    args::ELEMENT_BYTES,
    builtin::{PURE, Param, RETURNS_STRING, number, param, text},
    families::regex,
};

const STRINGS: Ty = Ty::List(&Ty::String);

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "chomp",
        doc: "Strips trailing line feeds and carriage returns.",
        params: &[text("str")],
        examples: &[
            r#"chomp("a\n\n") == "a""#,
            r#"chomp("a\r\n") == "a""#,
            r#"chomp("a\nb") == "a\nb""#,
        ],
        code: Code::Run(|args| Ok(Value::string(args.text(0)?.trim_end_matches(['\r', '\n'])))),
        ..RETURNS_STRING
    },
    Builtin {
        name: "endswith",
        doc: "Tests for a suffix. The comparison is case-sensitive.",
        params: &[text("str"), text("suffix")],
        examples: &[r#"endswith("main.tf", ".tf")"#, r#"!endswith("main.tf", "x")"#],
        code: Code::Run(|args| Ok(Value::bool(args.text(0)?.ends_with(args.text(1)?)))),
        ..RETURNS_BOOL
    },
    Builtin {
        name: "indent",
        doc: "Indents every line except the first by the given number of spaces.",
        params: &[number("spaces"), text("str")],
        examples: &[r#"indent(2, "a\nb") == "a\n  b""#],
        code: Code::Run(indent),
        ..RETURNS_STRING
    },
    Builtin {
        name: "join",
        doc: "Joins the strings in one or more lists with a separator.",
        params: &[text("separator")],
        variadic: Some(param("lists", STRINGS)),
        examples: &[
            r#"join("-", ["a", "b"], ["c"]) == "a-b-c""#,
            r#"join(",", []) == """#,
        ],
        code: Code::Run(join),
        ..RETURNS_STRING
    },
    Builtin {
        name: "lower",
        doc: "Lowercases a string, using Unicode's one-to-one case mappings.",
        params: &[STR],
        examples: &[r#"lower("EU-North") == "eu-north""#, r#"lower("İ") == "i""#],
        code: Code::Run(|args| {
            Ok(Value::string(
                args.text(0)?.chars().map(to_lower).collect::<String>(),
            ))
        }),
        ..RETURNS_STRING
    },
    Builtin {
        name: "replace",
        doc: "Replaces every occurrence of a substring. A substring enclosed in slashes is a regular expression.",
        params: &[text("str"), text("substr"), text("replace")],
        examples: &[
            r#"replace("v3.8.1", ".", "_") == "v3_8_1""#,
            r#"replace("node-17", "/\\d+$/", "N") == "node-N""#,
            r#"replace("ab", "/(a)(b)/", "$2$${1}") == "ba""#,
        ],
        code: Code::Run(replace),
        ..RETURNS_STRING
    },
    Builtin {
        name: "sort",
        doc: "Sorts a list of strings in byte order.",
        params: &[param("list", STRINGS).allow_unknown()],
        result: TypeRule::Is(STRINGS),
        examples: &[
            r#"sort(["web", "api", "DB"]) == tolist(["DB", "api", "web"])"#,
            r#"sort([10, 9]) == tolist(["10", "9"])"#,
        ],
        code: Code::Run(sort),
        ..PURE
    },
    Builtin {
        name: "split",
        doc: "Splits a string at every occurrence of a separator.",
        params: &[text("separator"), text("str")],
        result: TypeRule::Is(STRINGS),
        examples: &[
            r#"split(":", "/bin:/sbin:") == tolist(["/bin", "/sbin", ""])"#,
            r#"split(":", "") == tolist([""])"#,
            r#"split("", "rw") == tolist(["r", "w"])"#,
        ],
        code: Code::Run(split),
        ..PURE
    },
    Builtin {
        name: "startswith",
        doc: "Tests for a prefix. The comparison is case-sensitive.",
        params: &[text("str").allow_unknown(), text("prefix")],
        examples: &[r#"startswith("vpc-1", "vpc")"#, r#"!startswith("", "x")"#],
        code: Code::Run(starts_with),
        ..RETURNS_BOOL
    },
    Builtin {
        name: "strcontains",
        doc: "Tests for a substring at any position. The comparison is case-sensitive.",
        params: &[text("str"), text("substr")],
        not_null: false,
        examples: &[
            r#"strcontains("eu-north-1", "north")"#,
            r#"!strcontains("eu-north-1", "North")"#,
        ],
        code: Code::Run(|args| Ok(Value::bool(args.text(0)?.contains(args.text(1)?)))),
        ..RETURNS_BOOL
    },
    Builtin {
        name: "strrev",
        doc: "Writes a string backward, keeping each grapheme cluster intact.",
        params: &[STR],
        examples: &[r#"strrev("drawer") == "reward""#],
        code: Code::Run(|args| {
            Ok(Value::string(
                args.text(0)?.graphemes(true).rev().collect::<String>(),
            ))
        }),
        ..RETURNS_STRING
    },
    Builtin {
        name: "substr",
        doc: "Extracts a substring. A negative offset counts from the end, and a length of -1 selects the rest.",
        params: &[
            STR,
            number("offset").allow_dynamic(),
            number("length").allow_dynamic(),
        ],
        examples: &[
            r#"substr("eu-north-1", 3, 5) == "north""#,
            r#"substr("eu-north-1", -7, 2) == "no""#,
            r#"substr("eu-north-1", 3, -1) == "north-1""#,
        ],
        code: Code::Run(substr),
        ..RETURNS_STRING
    },
    Builtin {
        name: "title",
        doc: "Capitalizes words. White space and ASCII punctuation other than `_` separate them.",
        params: &[text("str")],
        examples: &[
            r#"title("cost center") == "Cost Center""#,
            r#"title("a-b_c") == "A-B_c""#,
        ],
        code: Code::Run(|args| Ok(Value::string(title(args.text(0)?)))),
        ..RETURNS_STRING
    },
    Builtin {
        name: "trim",
        doc: "Strips leading and trailing characters that occur in `cutset`.",
        params: &[text("str"), text("cutset")],
        examples: &[r#"trim("./charts/web/", "/.") == "charts/web""#],
        code: Code::Run(|args| {
            let cutset = args.text(1)?;
            Ok(Value::string(args.text(0)?.trim_matches(|c| cutset.contains(c))))
        }),
        ..RETURNS_STRING
    },
    Builtin {
        name: "trimprefix",
        doc: "Removes a prefix from a string once, if present.",
        params: &[text("str"), text("prefix")],
        examples: &[
            r#"trimprefix("refs/heads/main", "refs/heads/") == "main""#,
            r#"trimprefix("007", "0") == "07""#,
        ],
        code: Code::Run(|args| {
            let text = args.text(0)?;
            Ok(Value::string(text.strip_prefix(args.text(1)?).unwrap_or(text)))
        }),
        ..RETURNS_STRING
    },
    Builtin {
        name: "trimspace",
        doc: "Removes white space from both ends of a string.",
        params: &[text("str")],
        examples: &[r#"trimspace("\tcost center ") == "cost center""#],
        code: Code::Run(|args| Ok(Value::string(args.text(0)?.trim()))),
        ..RETURNS_STRING
    },
    Builtin {
        name: "trimsuffix",
        doc: "Removes a suffix from a string once, if present.",
        params: &[text("str"), text("suffix")],
        examples: &[r#"trimsuffix("example.org.", ".") == "example.org""#],
        code: Code::Run(|args| {
            let text = args.text(0)?;
            Ok(Value::string(text.strip_suffix(args.text(1)?).unwrap_or(text)))
        }),
        ..RETURNS_STRING
    },
    Builtin {
        name: "upper",
        doc: "Uppercases a string, using Unicode's one-to-one case mappings.",
        params: &[STR],
        examples: &[r#"upper("eu-north") == "EU-NORTH""#, r#"upper("ß") == "ß""#],
        code: Code::Run(|args| {
            Ok(Value::string(
                args.text(0)?.chars().map(to_upper).collect::<String>(),
            ))
        }),
        ..RETURNS_STRING
    },
];

const RETURNS_BOOL: Builtin = Builtin {
    result: TypeRule::Is(Ty::Bool),
    ..PURE
};

const STR: Param = text("str").allow_dynamic();

fn indent(args: &Args<'_>) -> Result<Value, FuncError> {
    let text = args.text(1)?;
    let spaces = usize::try_from(args.int(0)?)
        .map_err(|_| FuncError::call("the number of spaces must not be negative"))?;

    let lines = text.bytes().filter(|byte| *byte == b'\n').count();
    // An allocation cannot exceed `isize::MAX` bytes.
    let added = spaces
        .checked_mul(lines)
        .filter(|added| isize::try_from(*added).is_ok() && u32::try_from(spaces).is_ok())
        .ok_or_else(|| FuncError::call("the result would be too long"))?;
    args.reserve(text.len().saturating_add(added))?;

    if lines == 0 {
        return Ok(args.get(1).clone());
    }
    let newline = format!("\n{}", " ".repeat(spaces));
    Ok(Value::string(text.replace('\n', &newline)))
}

fn reject_nulls(list: &Value) -> Result<(), FuncError> {
    let items = list.as_items().unwrap_or_default();
    match items.iter().position(Value::is_null) {
        Some(index) => Err(FuncError::call(format!(
            "found a null at index {index}; filter the list first, for example with compact"
        ))),
        None => Ok(()),
    }
}

fn join(args: &Args<'_>) -> Result<Value, FuncError> {
    let separator = args.text(0)?;
    let lists = args.rest(1);
    if lists.is_empty() {
        return Err(FuncError::call("pass one or more lists after the separator"));
    }
    if !lists.iter().all(Value::is_wholly_known) {
        return Ok(Value::unknown(Type::String));
    }
    for (index, list) in (1..).zip(lists) {
        reject_nulls(list).map_err(|error| error.at(index))?;
    }

    let parts: Vec<&str> = lists
        .iter()
        .filter_map(Value::as_items)
        .flatten()
        .map(|item| item.as_str().map_or("", |text| text))
        .collect();
    let lengths = parts.iter().map(|part| part.len() + separator.len());
    args.reserve(lengths.fold(0, usize::saturating_add))?;
    Ok(Value::string(parts.join(separator)))
}

fn replace(args: &Args<'_>) -> Result<Value, FuncError> {
    let text = args.text(0)?;
    let needle = args.text(1)?;
    let replacement = args.text(2)?;

    let pattern = needle.strip_prefix('/').and_then(|rest| rest.strip_suffix('/'));
    Ok(Value::string(match pattern {
        Some(pattern) => {
            let pattern = regex::compile(pattern).map_err(|reason| {
                FuncError::call(format!("invalid regular expression: {}", args.redact(1, reason)))
            })?;
            args.reserve(text.len())?;
            pattern.replace_all(text, replacement, &|bytes| args.reserve(bytes))?
        }
        None => {
            let added = text.matches(needle).count().saturating_mul(replacement.len());
            args.reserve(text.len().saturating_add(added))?;
            text.replace(needle, replacement)
        }
    }))
}

fn sort(args: &Args<'_>) -> Result<Value, FuncError> {
    let list = args.get(0);
    match list.as_items() {
        Some(items) if list.is_wholly_known() => {
            reject_nulls(list)?;
            let mut sorted = items.to_vec();
            sorted.sort_unstable_by(|a, b| a.as_str().cmp(&b.as_str()));
            Ok(Value::list(Type::String, sorted))
        }
        _ => {
            let same_length = Refinement {
                not_null: true,
                ..ops::range(list)
            };
            Ok(ops::unknown_refined(Type::list(Type::String), same_length))
        }
    }
}

fn split(args: &Args<'_>) -> Result<Value, FuncError> {
    let separator = args.text(0)?;
    let text = args.text(1)?;

    let count = if separator.is_empty() {
        text.chars().count()
    } else {
        text.matches(separator).count() + 1
    };
    args.reserve(text.len().saturating_add(count.saturating_mul(ELEMENT_BYTES)))?;

    let parts = if separator.is_empty() {
        text.chars()
            .map(|c| Value::string(c.encode_utf8(&mut [0; 4])))
            .collect()
    } else {
        text.split(separator).map(Value::string).collect()
    };
    Ok(Value::list(Type::String, parts))
}

fn starts_with(args: &Args<'_>) -> Result<Value, FuncError> {
    let value = args.get(0);
    let wanted = args.text(1)?;

    // An unknown string can have a known prefix.
    let known: &str = value
        .as_str()
        .or_else(|| value.refinement()?.prefix.as_ref())
        .map_or("", |text| text);
    Ok(if value.is_known() || known.len() >= wanted.len() {
        Value::bool(known.starts_with(wanted))
    } else {
        Value::unknown(Type::Bool)
    })
}

fn substr(args: &Args<'_>) -> Result<Value, FuncError> {
    let text = args.text(0)?;
    let offset = args.int(1)?;
    let length = args.int(2)?;

    let distance = offset.unsigned_abs() as usize;
    let skipped = match offset {
        0.. => distance,
        _ => text.graphemes(true).count().saturating_sub(distance),
    };
    let limit = match (offset, length) {
        // As in Terraform, a zero length is unlimited if the offset is negative.
        (_, ..0) | (..0, 0) => usize::MAX,
        _ => length as usize,
    };

    Ok(Value::string(
        text.graphemes(true).skip(skipped).take(limit).collect::<String>(),
    ))
}

fn title(text: &str) -> String {
    let is_separator =
        |c: char| c.is_whitespace() || (c.is_ascii() && !c.is_ascii_alphanumeric() && c != '_');
    text.split_inclusive(is_separator)
        .flat_map(|word| word.chars().take(1).map(to_title).chain(word.chars().skip(1)))
        .collect()
}

/// Applies Unicode's simple (one-to-one) uppercase mapping, as Go does.
fn to_upper(c: char) -> char {
    let mut upper = c.to_uppercase();
    match (upper.next(), upper.next()) {
        (Some(single), None) => single,
        // Greek letters with an iota subscript have a simple mapping in addition to their multi-character one.
        _ => match u32::from(c) {
            code @ (0x1f80..=0x1f87 | 0x1f90..=0x1f97 | 0x1fa0..=0x1fa7) => {
                char::from_u32(code + 8).unwrap_or(c)
            }
            code @ (0x1fb3 | 0x1fc3 | 0x1ff3) => char::from_u32(code + 9).unwrap_or(c),
            _ => c,
        },
    }
}

/// Applies Unicode's simple (one-to-one) lowercase mapping, as Go does.
fn to_lower(c: char) -> char {
    c.to_lowercase().next().unwrap_or(c)
}

/// Converts to title case, which equals uppercase except for a few digraphs and the Georgian letters.
fn to_title(c: char) -> char {
    match c {
        '\u{1c4}'..='\u{1c6}' => '\u{1c5}',
        '\u{1c7}'..='\u{1c9}' => '\u{1c8}',
        '\u{1ca}'..='\u{1cc}' => '\u{1cb}',
        '\u{1f1}'..='\u{1f3}' => '\u{1f2}',
        '\u{10d0}'..='\u{10fa}' | '\u{10fd}'..='\u{10ff}' => c,
        _ => to_upper(c),
    }
}
