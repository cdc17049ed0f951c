//! Deduplicates and sorts the members of a set. The order is visible to users, so it must match go-cty's.
//!
//! Known members come first, then unknown ones, then null. Strings sort by bytes, numbers by value, and false before
//! true. Other values sort by a text key, in which numbers have ten significant digits, strings are quoted as in Go,
//! and attributes are ordered by name.
//!
//! Behavior reference: go-cty `cty/set_internals.go`.

use std::{cmp::Ordering, collections::HashSet, fmt::Write};

use ashlar_diag::is_printable;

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
    // Two fractions are equal if they have the same decimal text, even if their binary values differ. Sorting by value
    // therefore does not always make duplicates adjacent, so they are removed first.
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
            write_key(&member, KeyDigits::Ten, &mut key);
            (key, member)
        })
        .collect();
    keyed.sort_by(|(a, _), (b, _)| a.cmp(b));

    // Members with the same sort key are adjacent, but can still differ after their tenth digit.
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
enum KeyDigits {
    /// Ten significant digits, for go-cty's ordering.
    Ten,
    /// All digits, for detecting duplicates.
    All,
}

fn exact_key(member: &Value) -> String {
    let mut key = String::new();
    write_key(member, KeyDigits::All, &mut key);
    key
}

/// Appends the sort key. Its exact text determines the order of members, so it must not change.
fn write_key(value: &Value, digits: KeyDigits, key: &mut String) {
    match value.data() {
        Data::Null(_) => key.push('~'),
        Data::Unknown(..) => key.push('?'),
        Data::Bool(boolean) => key.push(if *boolean { 'T' } else { 'F' }),
        Data::Number(number) => match digits {
            KeyDigits::Ten => key.push_str(&number.to_general(10)),
            KeyDigits::All => key.push_str(&number.equality_key()),
        },
        Data::String(text) => write_quoted(text, key),
        Data::List(_, items) | Data::Set(_, items) => write_members(['[', ']'], items.iter(), digits, key),
        Data::Tuple(items) => write_members(['<', '>'], items.iter(), digits, key),
        Data::Object(attrs) => write_members(['<', '>'], attrs.values(), digits, key),
        Data::Map(_, entries) => {
            key.push('{');
            for (name, member) in entries.iter() {
                write_quoted(name, key);
                key.push(':');
                write_key(member, digits, key);
                key.push(';');
            }
            key.push('}');
        }
    }
}

fn write_members<'v>(
    [open, close]: [char; 2],
    members: impl Iterator<Item = &'v Value>,
    digits: KeyDigits,
    key: &mut String,
) {
    key.push(open);
    for member in members {
        write_key(member, digits, key);
        key.push(';');
    }
    key.push(close);
}

fn write_quoted(text: &str, key: &mut String) {
    let is_plain = |byte: &u8| matches!(byte, b' '..=b'~') && !matches!(byte, b'"' | b'\\');
    let (plain, rest) = text.split_at(text.bytes().take_while(is_plain).count());
    key.push('"');
    key.push_str(plain);

    for c in rest.chars() {
        let code = c as usize;
        // Writing to a string cannot fail.
        let _ = match c {
            '"' | '\\' => key.write_char('\\').and(key.write_char(c)),
            ' '..='~' => key.write_char(c),
            // The characters from 7 to 13 have the escapes `\a`, `\b`, `\t`, `\n`, `\v`, `\f` and `\r`.
            '\x07'..='\r' => write!(key, "\\{}", char::from(b"abtnvfr"[code - 7])),
            ..='\x7f' => write!(key, "\\x{code:02x}"),
            _ if is_printable(c) => key.write_char(c),
            ..='\u{ffff}' => write!(key, "\\u{code:04x}"),
            _ => write!(key, "\\U{code:08x}"),
        };
    }
    key.push('"');
}
