//! Applies random mutations to inputs. The seed determines each mutant.

use super::judge::{Input, Kind};
use crate::rng::Rng;

/// The size in bytes above which a mutant is derived from an excerpt of the file.
const EXCERPT_BYTES: usize = 2_500;

/// Tokens to insert into native syntax.
const NATIVE: [&str; 104] = [
    "{",
    "}",
    "[",
    "]",
    "(",
    ")",
    "\"",
    "\"",
    "${",
    "%{",
    "${~",
    "%{~",
    "~}",
    "<<EOT\n",
    "<<-EOT\n",
    "EOT",
    "\nEOT\n",
    "=",
    "==",
    "!=",
    "=>",
    ">",
    "<",
    ">=",
    "<=",
    "&&",
    "||",
    "!",
    "&",
    "|",
    "^",
    "~",
    "+",
    "-",
    "*",
    "/",
    "%",
    "?",
    ":",
    "::",
    ",",
    ";",
    ".",
    "..",
    "...",
    ".*",
    "[*]",
    ".0",
    ".0.1",
    "[0]",
    "[\"k\"]",
    "#",
    "//",
    "/*",
    "*/",
    "'",
    "`",
    "\\",
    "\\n",
    "\\u00e9",
    "\\u12",
    "\\U0001F600",
    "$",
    "%",
    "$$",
    "%%",
    "$${",
    "%%{",
    "\n",
    "\r\n",
    "\r",
    " ",
    "\t",
    "for",
    "in",
    "if",
    "else",
    "endif",
    "endfor",
    "null",
    "true",
    "0",
    "1.5",
    "1e3",
    "0x1F",
    "1.5.2",
    "1e",
    "x",
    "x-y",
    "-",
    "%{ if x }",
    "%{ else }",
    "%{ endif ~}",
    "%{ for k, v in x }",
    "%{ endfor }",
    "[for x in y : x]",
    "{for k, v in y : k => v...}",
    "f(",
    "x...)",
    "a ? b : c",
    "provider::n::f(x)",
    "x = 1",
    "x {",
    "x \"y\" {",
];

/// Tokens to insert into JSON syntax.
const JSON: [&str; 34] = [
    "{",
    "}",
    "[",
    "]",
    "\"",
    ",",
    ":",
    "=",
    ";",
    "'",
    "\\",
    "\\\"",
    "\\n",
    "\\u00e9",
    "\\ud83d\\ude00",
    "\\ud83d",
    "\\x",
    "\n",
    "\r\n",
    "\t",
    " ",
    "null",
    "true",
    "tru",
    "1",
    "-1",
    "01",
    "1.",
    "1e5",
    "-",
    "\"//\": 1,",
    "${x}",
    "%{ if x }",
    "/*",
];

/// Characters that rarely occur in real files.
const UNUSUAL_CHARS: [char; 22] = [
    '\0',
    '\u{1}',
    '\u{b}',
    '\u{7f}',
    '\u{85}',
    '\u{a0}',
    'é',
    '\u{301}',
    '“',
    '’',
    '\u{200b}',
    '\u{200d}',
    '\u{2028}',
    '\u{feff}',
    '\u{fffd}',
    '€',
    '語',
    '\u{1f1e9}',
    '\u{1f469}',
    '\u{1f3fd}',
    '\u{10ffff}',
    '\u{37a}',
];

/// Returns a mutated excerpt of the input.
pub(crate) fn mutant(original: &Input, random: &mut Rng) -> Input {
    let mut tokens = tokenize(window(&original.text, random));
    let kind = match (original.kind, random.below(20)) {
        (Kind::Native, 0 | 1) => Kind::Expression,
        (Kind::Native, 2 | 3) => Kind::Template,
        (Kind::Native, 4) => Kind::Path,
        (kind, _) => kind,
    };
    if matches!(kind, Kind::Expression | Kind::Path) {
        let start = random.below(tokens.len());
        let length = 1 + random.below(if kind == Kind::Path { 12 } else { 60 });
        tokens = tokens.into_iter().skip(start).take(length).collect();
    }
    for _ in 0..=random.below(4) {
        edit(&mut tokens, kind, random);
    }
    let mut text = tokens.concat();
    if random.below(12) == 0 {
        let end = text.floor_char_boundary(random.below(text.len() + 1));
        text.truncate(end);
    }
    Input {
        name: original.name.clone(),
        kind,
        text,
    }
}

fn edit(tokens: &mut Vec<String>, kind: Kind, random: &mut Rng) {
    let at = random.below(tokens.len());
    let other = random.below(tokens.len());
    let insertions: &[&str] = if kind == Kind::Json { &JSON } else { &NATIVE };
    let near = (at + 1 + random.below(3)).min(tokens.len().saturating_sub(1));
    match random.below(10) {
        _ if tokens.is_empty() => tokens.push("x".to_owned()),
        0 | 1 => {
            tokens.remove(at);
        }
        2 => tokens.insert(at, tokens[at].clone()),
        3 => tokens.swap(at, near),
        4 => tokens.swap(at, other),
        5 => tokens[at] = tokens[other].clone(),
        6 => tokens[at] = random.pick(insertions).unwrap_or("").to_owned(),
        7 => {
            let unusual = random.pick(&UNUSUAL_CHARS).unwrap_or(' ');
            let inside = tokens[at].floor_char_boundary(random.below(tokens[at].len() + 1));
            tokens[at].insert(inside, unusual);
        }
        8 => tokens.insert(
            at,
            random
                .pick(&["\n", " ", "\t", "\r\n", " # c\n", "/* c */"])
                .unwrap_or("")
                .to_owned(),
        ),
        _ => tokens.insert(at, random.pick(insertions).unwrap_or("").to_owned()),
    }
}

/// Selects a random range of whole lines.
fn window<'t>(text: &'t str, random: &mut Rng) -> &'t str {
    if text.len() <= EXCERPT_BYTES {
        return text;
    }
    let start = text.floor_char_boundary(random.below(text.len() - EXCERPT_BYTES / 2));
    let start = text
        .get(..start)
        .and_then(|before| before.rfind('\n'))
        .map_or(0, |at| at + 1);
    let end = text.ceil_char_boundary((start + 200 + random.below(EXCERPT_BYTES)).min(text.len()));
    let end = text
        .get(end..)
        .and_then(|after| after.find('\n'))
        .map_or(text.len(), |at| end + at + 1);
    let end = text.ceil_char_boundary(end.min(start + 2 * EXCERPT_BYTES));
    text.get(start..end).unwrap_or(text)
}

/// Splits text into approximate tokens: words, whitespace and punctuation.
fn tokenize(text: &str) -> Vec<String> {
    const SYMBOLS: [&str; 16] = [
        "${~", "%{~", "<<-", "...", "${", "%{", "~}", "<<", "&&", "||", "==", "!=", "=>", ">=", "<=", "\r\n",
    ];
    let mut out = Vec::new();
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let run = |predicate: fn(char) -> bool| rest.find(|c| !predicate(c)).unwrap_or(rest.len());
        let word = |c: char| c.is_alphanumeric() || c == '_' || c == '-';
        let length = match first {
            c if word(c) => run(word),
            ' ' | '\t' => run(|c| c == ' ' || c == '\t'),
            c => SYMBOLS
                .iter()
                .find(|symbol| rest.starts_with(**symbol))
                .map_or(c.len_utf8(), |symbol| symbol.len()),
        };
        let (token, after) = rest.split_at(length.max(first.len_utf8()));
        out.push(token.to_owned());
        rest = after;
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_seed_determines_the_mutant() {
        let text = Input {
            name: String::new(),
            kind: Kind::Native,
            text: "a = [1, \"${x}\"]\n".repeat(400),
        };
        let generate = |seed| mutant(&text, &mut Rng::new(seed)).text;
        assert_eq!(generate(7), generate(7));
        assert_ne!(generate(7), generate(8));
    }

    #[test]
    fn tokens_concatenate_to_the_input() {
        let text = "a-b = \"${~ x ~}\"\r\n<<-E\né 語\n";
        let tokens = tokenize(text);
        assert_eq!(tokens.concat(), text);
        assert!(tokens.iter().any(|token| token == "${~"));
        assert!(tokens.iter().any(|token| token == "a-b"));
    }
}
