//! Applies built-in functions and templates to every combination of possible strings.
//!
//! The path analysis represents each operand by the set of values that it can have, [`Values`]. If `x` can be `a` or
//! `b`, then `"${x}.txt"` can be `a.txt` or `b.txt`. A function on collections is approximated, because the sets do not
//! track positions: `sort` returns its argument, and `element` returns all elements. A pure function on strings is
//! really called, once for each combination.
//!
//! A *placeholder* is a character that stands for a part of a string that the analysis does not have. `UNKNOWN` stands
//! for any unknown text, and `TOP_NAME` for the absolute path of the source.

use ashlar_funcs::{Builtin, FunctionContext, Purity};
use ashlar_value::{Data, Value};

use super::{
    context::Context,
    values::{MAX_COMBINATIONS, TOP_NAME, Text, UNKNOWN, Values},
};

/// Limits the total size of a template's possible results, whose number doubles with each condition. Above this size,
/// [`last_line`] shortens them.
const MAX_VARIANT_BYTES: usize = 32 << 10;
/// Pairs each placeholder with a private-use character that stands in for it while a function such as `jsondecode` runs.
/// The placeholders themselves are control characters, which those functions reject.
const PLACEHOLDER_SUBSTITUTES: [(char, char); 2] = [(UNKNOWN, '\u{f7a1}'), (TOP_NAME, '\u{f7a2}')];

/// The result of a function that does not access files.
pub(super) fn call(context: &Context<'_>, builtin: &Builtin, args: &[Values]) -> Values {
    let arg = |index: usize| args.get(index).cloned().unwrap_or_default();
    match builtin.name {
        "try" | "coalesce" | "coalescelist" | "merge" | "concat" | "setunion" => Values::union(args.to_vec()),
        "tostring" | "tolist" | "toset" | "tomap" | "convert" | "sensitive" | "nonsensitive"
        | "ephemeralasnull" | "compact" | "distinct" | "reverse" | "slice" | "sort" | "setintersection"
        | "setsubtract" | "matchkeys" => arg(0),
        "assumeequal" => arg(1),
        name if name.starts_with("assume") => arg(0),
        "element" | "one" => arg(0).elements(),
        "lookup" => arg(0).index(&arg(1)).or(arg(2)),
        "keys" => Values::list(arg(0).keys()),
        "values" => Values::list(arg(0).elements()),
        "flatten" => Values::list(arg(0).flattened()),
        "zipmap" => Values::map(&arg(0).elements(), &arg(1).elements()),
        "setproduct" => Values::list(Values::union(args.to_vec())),
        "formatlist" => {
            let elements: Vec<_> = args.iter().map(Values::elements).collect();
            Values::list(format(context, &elements))
        }
        "format" => format(context, args),
        "jsonencode" | "yamlencode" => Values::transformed(args),
        "can" | "length" | "contains" | "index" | "alltrue" | "anytrue" => Values::unknown(),
        _ if builtin.purity == Purity::Pure => evaluate(context, builtin, args),
        _ => Values::unknown(),
    }
}

/// Every concatenation of one string from each part.
pub(super) fn concatenate(context: &Context<'_>, parts: &[Values]) -> Values {
    let mut prefixes = Values::text("");
    let mut lines = Vec::new();

    // Adjacent parts with only one string each are appended in one step.
    for run in parts.chunk_by(|a, b| a.texts().len() == 1 && b.texts().len() == 1) {
        let operands = [std::slice::from_ref(&prefixes), run].concat();
        let texts = combinations(context, &operands)
            .into_iter()
            .map_while(|parts| join(context, &parts));
        prefixes = Values::of_texts(texts);

        if prefixes.texts().len() > 1 && prefixes.bytes() > MAX_VARIANT_BYTES {
            prefixes = Values::of_texts(prefixes.texts().iter().map(|text| last_line(text, &mut lines)));
        }
    }
    prefixes.or(Values::of_texts(lines))
}

/// Concatenates strings, unless that exceeds the memory limit.
fn join(context: &Context<'_>, parts: &[Text]) -> Option<Text> {
    let bytes = parts.iter().map(|part| part.text.len()).sum();
    context.grant(bytes).then(|| Text {
        text: parts.iter().map(|part| &*part.text).collect::<String>().into(),
        is_from_file: parts.iter().any(|part| part.is_from_file),
    })
}

/// Replaces all lines of a text except the last with unknown text. A replaced line is added to `lines` if it can
/// contain a path that leaves its directory, such as one with `..`.
///
/// Only the last line can still be extended by the next part of the template. Variants that differ only in earlier
/// lines therefore become equal, which shrinks the set.
fn last_line(text: &Text, lines: &mut Vec<Text>) -> Text {
    let with = |content: &str| Text {
        text: content.into(),
        ..*text
    };
    let Some((complete, last)) = text.text.rsplit_once('\n') else {
        return text.clone();
    };
    lines.extend(complete.lines().map(with).filter(Text::can_leave));
    with(&format!("{UNKNOWN}\n{last}"))
}

/// Every choice of one string for each operand. There is none if an operand is always null or an error.
///
/// For example, the operands `{a, b}` and `{c}` yield `[a, c]` and `[b, c]`. To stay near [`MAX_COMBINATIONS`], an
/// operand with too many strings is approximated by [`Values::at_most`].
pub(super) fn combinations(context: &Context<'_>, operands: &[Values]) -> Vec<Vec<Text>> {
    let mut all = vec![Vec::new()];
    for operand in operands {
        let max_texts = (MAX_COMBINATIONS / all.len().max(1)).max(1);
        let texts = operand.at_most(max_texts);
        if !context.grant(all.len() * texts.len() * size_of::<Text>()) {
            return Vec::new();
        }

        // With only one choice, the combinations grow in place.
        if texts.len() == 1
            && let Some(text) = texts.first()
        {
            for start in &mut all {
                start.push(text.clone());
            }
            continue;
        }

        let bytes_per_copy: usize = all.iter().map(|start| size_of_val(&start[..])).sum();
        if context.grant(bytes_per_copy * texts.len()) {
            let pairs = all
                .iter()
                .flat_map(|start| texts.iter().map(move |text| (start, text)));
            all = pairs
                .map(|(start, text)| [start, std::slice::from_ref(text)].concat())
                .collect();
        }
    }

    if context.is_exhausted() { Vec::new() } else { all }
}

/// Calls the real function for each combination of arguments. An argument can contain the placeholder for unknown text,
/// which most string functions copy to their result.
fn evaluate(context: &Context<'_>, builtin: &Builtin, args: &[Values]) -> Values {
    if !args.iter().all(Values::is_primitive) {
        return Values::transformed(args);
    }

    let results = combinations(context, args).into_iter().map_while(|texts| {
        let bytes = texts.iter().map(|text| text.text.len()).sum();
        context
            .grant(bytes)
            .then(|| evaluate_once(context, builtin, &texts))
    });
    Values::union(results)
}

fn evaluate_once(context: &Context<'_>, builtin: &Builtin, texts: &[Text]) -> Values {
    let is_decoder = matches!(builtin.name, "jsondecode" | "yamldecode" | "csvdecode");
    let argument = |text: &Text| {
        if is_decoder {
            Value::string(translate(&text.text, PLACEHOLDER_SUBSTITUTES))
        } else {
            Value::shared_string(&text.text)
        }
    };
    let args: Vec<Value> = texts.iter().map(argument).collect();

    let Ok(result) = ashlar_funcs::call(builtin, &args, context) else {
        // Any word of a document that could not be decoded can be one of its values.
        let texts = texts.iter().map(|text| Text {
            text: text.text.clone(),
            is_from_file: text.is_from_file && !is_decoder,
        });
        return Values::transformed(&[Values::of_texts(texts)]);
    };
    if matches!(result.data(), Data::Bool(_)) {
        return Values::unknown();
    }

    let mut values = Values::of_value(&result, texts.iter().any(|text| text.is_from_file));
    if is_decoder {
        let restoration = PLACEHOLDER_SUBSTITUTES.map(|(from, to)| (to, from));
        values = values.map_texts(&|text| translate(text, restoration));
    }

    // If an argument had unknown parts, the function has treated the placeholder as ordinary text:
    // - A string that still contains the placeholder is reliable.
    // - A string without it, such as a hash, is wrong. The result is then unknown.
    // - A collection or the result of `dirname` can still hold real parts of the argument, so it remains possible in
    //   addition to an unknown value.
    let retains_unknown = result.as_str().is_some() && !values.texts().iter().all(Text::is_known);
    if retains_unknown || texts.iter().all(Text::is_known) {
        values
    } else if result.as_str().is_some() && builtin.name != "dirname" {
        Values::unknown()
    } else {
        values.or(Values::unknown())
    }
}

/// Replaces the first character of each pair with the second.
fn translate(text: &str, pairs: [(char, char); 2]) -> String {
    let replacement = |c| pairs.iter().find(|(from, _)| *from == c).map_or(c, |(_, to)| *to);
    text.chars().map(replacement).collect()
}

/// The possible results of `format`. Only `%s` and `%v` insert an argument unchanged. Any other verb yields the
/// argument's strings or unknown text.
fn format(context: &Context<'_>, args: &[Values]) -> Values {
    let Some((patterns, args)) = args.split_first() else {
        return Values::default();
    };
    Values::union(
        patterns
            .texts()
            .iter()
            .map(|pattern| format_once(context, pattern, args)),
    )
}

fn format_once(context: &Context<'_>, pattern: &Text, args: &[Values]) -> Values {
    let literal = |text: &str| {
        Values::of_texts([Text {
            text: text.into(),
            ..*pattern
        }])
    };
    let mut parts = Vec::new();
    let mut rest = &*pattern.text;
    // The position of the argument that was used last. Positions start at 1.
    let mut position: usize = 0;

    while let Some((before, after)) = rest.split_once('%')
        && let Some(end) = after.find(|c: char| c.is_ascii_alphabetic() || c == '%')
    {
        let (verb, after) = after.split_at(end + 1);
        rest = after;
        parts.push(literal(before));
        if verb == "%" {
            parts.push(literal(verb));
            continue;
        }

        position = explicit_position(verb).unwrap_or(position + 1);
        let arg = args.get(position.wrapping_sub(1)).or(args.last());
        let arg = arg.cloned().unwrap_or_default();
        let is_plain = matches!(verb.rsplit(']').next(), Some("s" | "v")) && arg.is_primitive();
        parts.push(if is_plain {
            arg
        } else {
            Values::transformed(&[arg])
        });
    }

    parts.push(literal(rest));
    concatenate(context, &parts)
}

/// The position in a verb such as `[2]s`.
fn explicit_position(verb: &str) -> Option<usize> {
    verb.split(['[', ']']).nth(1)?.parse().ok()
}
