//! Reads the files that `render` wrote.
//!
//! Code in any other form is an error, because a merge would otherwise drop it.

use std::fmt;

use super::{COMMIT_PREFIX, Check, Files, INDENT, INDEX, Record};
use crate::release::record_api::assertion::{Frame, Implementation};

/// The error for code that `render` does not write.
#[derive(Debug, PartialEq)]
pub(in crate::release::record_api) struct Malformed {
    pub(super) file: String,
    /// The first line of the item, counted from 1.
    pub(super) line: usize,
}

impl fmt::Display for Malformed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { file, line } = self;
        write!(
            f,
            "line {line} of {file} was edited or reformatted; restore the file with Git"
        )
    }
}

impl std::error::Error for Malformed {}

pub(in crate::release::record_api) fn record(files: &Files) -> Result<Record, Malformed> {
    let mut record = Record::default();

    for (file, text) in files {
        if file == INDEX {
            let commits = text.lines().filter_map(|line| line.strip_prefix(COMMIT_PREFIX));
            record.commits.extend(commits.map(str::to_owned));
        } else {
            module(&mut record, file, text)?;
        }
    }

    Ok(record)
}

fn module(record: &mut Record, file: &str, text: &str) -> Result<(), Malformed> {
    let mut lines = text.lines().zip(1..);
    let mut checks = None;

    while let Some((head, line)) = lines.next() {
        if asserts_nothing(head) {
            continue;
        }
        if let Some(path) = between(head, "use ", " as _;") {
            checks = Some(record.paths.entry(path.to_owned()).or_default());
            continue;
        }

        let check = match head.strip_suffix(" {") {
            Some(head) => block(head, lines.by_ref().map(|(text, _)| text)),
            None => single_line(head),
        };
        let Some((checks, check)) = checks.as_mut().zip(check) else {
            let file = file.to_owned();
            return Err(Malformed { file, line });
        };
        checks.push(check);
    }

    Ok(())
}

/// Whether the line is blank, a header, or the type that an implementation needs.
fn asserts_nothing(line: &str) -> bool {
    line.is_empty() || line.starts_with("//!") || between(line, "struct ", "<T>(T);").is_some()
}

fn single_line(line: &str) -> Option<Check> {
    if let Some(import) = between(line, "use ", " as _};") {
        let (path, variants) = import.split_once("::{")?;
        let path = path.to_owned();
        return Some(check(Frame::Variants { path }, variants.split(" as _, ")));
    }
    if let Some(constant) = between(line, "const _: ", ";") {
        return Some(check(Frame::Constant, [constant]));
    }

    match function(line)? {
        ("", "alias", rest) => Some(check(Frame::Alias, [rest])),
        ("", "traits", rest) => traits(rest),
        (qualifiers, "check", rest) => {
            let qualifiers = qualifiers.to_owned();
            Some(check(Frame::Function { qualifiers }, [rest]))
        }
        _ => None,
    }
}

/// Splits a function into its qualifiers, the first word of its name, and the text after its name.
fn function(line: &str) -> Option<(&str, &str, &str)> {
    let (qualifiers, rest) = line.split_once("fn ")?;
    let (name, rest) = rest.split_at(rest.find(['<', '('])?);
    let (kind, _) = name.split_once('_')?;
    Some((qualifiers, kind, rest))
}

fn traits(function: &str) -> Option<Check> {
    let (signature, output) = function.strip_suffix(" { value }")?.split_once(" -> impl ")?;
    let (bounds, where_clause) = output.split_at(output.find(" where ").unwrap_or(output.len()));

    let frame = Frame::Traits {
        signature: signature.to_owned(),
        where_clause: where_clause.to_owned(),
    };
    Some(check(frame, split_bounds(bounds)))
}

/// Splits at each `+` that is not part of a generic argument, as the one in `From<Box<dyn Error + Send>>` is.
fn split_bounds(list: &str) -> Vec<&str> {
    let mut bounds = Vec::new();
    let mut start = 0;

    for (end, separator) in list.match_indices(" + ") {
        let bound = &list[start..end];
        let closing_brackets = bound.matches('>').count() - bound.matches("->").count();
        if bound.matches('<').count() == closing_brackets {
            bounds.push(bound);
            start = end + separator.len();
        }
    }

    bounds.push(&list[start..]);
    bounds
}

/// Consumes the lines up to the closing brace.
fn block<'a>(head: &str, mut lines: impl Iterator<Item = &'a str>) -> Option<Check> {
    let mut body = Vec::new();
    loop {
        match lines.next()? {
            "}" => break,
            line => body.push(line.strip_prefix(INDENT)?),
        }
    }

    if let Some(header) = head.strip_prefix("impl<T> ") {
        return implementation(header, body);
    }
    let ("", "members", signature) = function(head)? else {
        return None;
    };
    let signature = signature.to_owned();
    Some(check(Frame::Statements { signature }, body))
}

fn implementation(header: &str, methods: Vec<&str>) -> Option<Check> {
    let (path, rest) = header.split_once(" for ")?;
    let (name, where_clause) = rest.split_once("<T>")?;
    let header = Implementation {
        path: path.to_owned(),
        where_clause: where_clause.to_owned(),
    };

    match name.split_once('_')? {
        ("required", _) => Some(check(Frame::RequiredMethods(header), [methods.join("\n")])),
        ("all", _) => Some(check(Frame::AllMethods(header), methods)),
        _ => None,
    }
}

fn check(frame: Frame, texts: impl IntoIterator<Item = impl Into<String>>) -> Check {
    let texts = texts.into_iter().map(Into::into).collect();
    Check { frame, texts }
}

fn between<'a>(line: &'a str, prefix: &str, suffix: &str) -> Option<&'a str> {
    line.strip_prefix(prefix)?.strip_suffix(suffix)
}
