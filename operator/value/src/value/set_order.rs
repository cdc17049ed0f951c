//! Deduplicates and sorts the members of a set. The order is visible to users, so it must match go-cty's.
//!
//! Known members come first, then unknown ones, then null. Strings sort by bytes, numbers by value, and false before
//! true. Other values sort by a text key, in which numbers have ten significant digits, strings are quoted as in Go,
//! and attributes are ordered by name.
//!
//! Behavior reference: go-cty `cty/set_internals.go`.

use std::{cmp::Ordering, collections::HashSet, fmt::Write};

use crate::{Data, Marks, Value};

/// Returns the sorted, distinct, unmarked elements and the union of their marks. The first of any duplicates is
/// retained.
pub(super) fn set_elements(items: Vec<Value>) -> (Vec<Value>, Marks) {
    let mut marks = Marks::NONE;
    let mut known = Vec::with_capacity(items.len());
    let mut unknown = Vec::new();
    let mut null = None;
    for item in items {
        let (item, item_marks) = item.unmark_deep();
        marks = marks.union(item_marks);
        match item.data() {
            Data::Unknown(..) => unknown.push(item),
            Data::Null(_) => null = null.or(Some(item)),
            _ => known.push(item),
        }
    }
    let mut members = match known.first().map(Value::data) {
        Some(Data::Bool(_) | Data::String(_) | Data::Number(_)) => distinct_primitives(known),
        _ => distinct_compounds(known),
    };
    members.append(&mut unknown);
    members.extend(null);
    (members, marks)
}

fn distinct_primitives(mut members: Vec<Value>) -> Vec<Value> {
    // Fractions are equal if their text is, so duplicates are not always adjacent after sorting by value.
    let mut seen = HashSet::new();
    members.retain(|member| match member.data() {
        Data::Number(number) if !number.is_integer() => seen.insert(number.equality_key()),
        _ => true,
    });
    members.sort_by(compare_primitives);
    members.dedup_by(|later, first| compare_primitives(later, first).is_eq() && later == first);
    members
}

/// Use this with a stable sort, so that equal numbers of different precision stay in input order.
fn compare_primitives(a: &Value, b: &Value) -> Ordering {
    match (a.data(), b.data()) {
        (Data::Bool(a), Data::Bool(b)) => a.cmp(b),
        (Data::String(a), Data::String(b)) => a.cmp(b),
        (Data::Number(a), Data::Number(b)) => {
            // Negative zero is a distinct member. go-cty puts it first because of the CRC-32 hashes of "-0" and "0".
            a.compare(b)
                .then_with(|| b.is_negative_zero().cmp(&a.is_negative_zero()))
        }
        _ => Ordering::Equal,
    }
}

fn distinct_compounds(members: Vec<Value>) -> Vec<Value> {
    let mut keyed: Vec<(String, Value)> = members
        .into_iter()
        .map(|member| {
            let mut key = String::new();
            write_key(&member, Digits::Ten, &mut key);
            (key, member)
        })
        .collect();
    keyed.sort_by(|(a, _), (b, _)| a.cmp(b));
    let mut distinct: Vec<Value> = Vec::with_capacity(keyed.len());
    let mut keyed = keyed.into_iter().peekable();
    while let Some((key, first)) = keyed.next() {
        if keyed.peek().is_none_or(|(next, _)| *next != key) {
            distinct.push(first);
            continue;
        }
        let mut seen = HashSet::new();
        let mut keep = |member: Value| {
            // A member that contains an unknown equals no other member.
            if !member.is_wholly_known() || seen.insert(exact_key(&member)) {
                distinct.push(member);
            }
        };
        keep(first);
        while let Some((_, member)) = keyed.next_if(|(next, _)| *next == key) {
            keep(member);
        }
    }
    distinct
}

/// How numbers are written in a key.
#[derive(Clone, Copy)]
enum Digits {
    /// Ten significant digits, for go-cty's ordering.
    Ten,
    /// All digits, for detecting duplicates.
    All,
}

fn exact_key(member: &Value) -> String {
    let mut key = String::new();
    write_key(member, Digits::All, &mut key);
    key
}

fn write_key(value: &Value, digits: Digits, key: &mut String) {
    match value.data() {
        Data::Unknown(..) => key.push('?'),
        Data::Null(_) => key.push('~'),
        Data::Bool(boolean) => key.push(if *boolean { 'T' } else { 'F' }),
        Data::Number(number) => match digits {
            Digits::Ten => key.push_str(&number.to_general(10)),
            Digits::All => key.push_str(&number.equality_key()),
        },
        Data::String(text) => write_quoted(text, key),
        Data::Map(_, entries) => {
            key.push('{');
            for (name, item) in entries.iter() {
                write_quoted(name, key);
                key.push(':');
                write_key(item, digits, key);
                key.push(';');
            }
            key.push('}');
        }
        Data::List(_, items) | Data::Set(_, items) => write_items(items.iter(), ['[', ']'], digits, key),
        Data::Tuple(items) => write_items(items.iter(), ['<', '>'], digits, key),
        Data::Object(attrs) => write_items(attrs.values(), ['<', '>'], digits, key),
    }
}

fn write_items<'a>(
    items: impl Iterator<Item = &'a Value>,
    [open, close]: [char; 2],
    digits: Digits,
    key: &mut String,
) {
    key.push(open);
    for item in items {
        write_key(item, digits, key);
        key.push(';');
    }
    key.push(close);
}

/// Quotes text like Go's `%q`.
fn write_quoted(text: &str, key: &mut String) {
    key.push('"');
    for c in text.chars() {
        match c {
            '"' => key.push_str("\\\""),
            '\\' => key.push_str("\\\\"),
            '\x07' => key.push_str("\\a"),
            '\x08' => key.push_str("\\b"),
            '\x0c' => key.push_str("\\f"),
            '\n' => key.push_str("\\n"),
            '\r' => key.push_str("\\r"),
            '\t' => key.push_str("\\t"),
            '\x0b' => key.push_str("\\v"),
            ' '..='~' => key.push(c),
            c if c < ' ' || c == '\x7f' => write_escape(key, 'x', 2, c),
            c if is_printable(c) => key.push(c),
            c if c < '\u{10000}' => write_escape(key, 'u', 4, c),
            c => write_escape(key, 'U', 8, c),
        }
    }
    key.push('"');
}

fn write_escape(key: &mut String, kind: char, width: usize, c: char) {
    // Writing to a String cannot fail.
    let _ = write!(key, "\\{kind}{:0width$x}", u32::from(c));
}

/// Whether Go prints the character unescaped. Rust's `escape_debug` agrees, except that it escapes a leading combining
/// mark, so the character is tested after a letter.
fn is_printable(c: char) -> bool {
    let mut text = [0; 5];
    text[0] = b'a';
    let length = c.encode_utf8(&mut text[1..]).len();
    std::str::from_utf8(&text[..=length]).is_ok_and(|text| text.escape_debug().nth(1) == Some(c))
}
