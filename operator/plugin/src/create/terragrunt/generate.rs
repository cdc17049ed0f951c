//! Converts `generate` blocks to entries of `spec.source.extraFiles`. In a configuration file, a new variable replaces each
//! withheld value, so `token = "${get_env("TOKEN")}"` becomes `token = "${var.terragrunt_token}"`.
//!
//! A value is *withheld* if it does not come from committed files, and so may be a secret. `terragrunt render` returns
//! the text with such values filled in, and `redact` locates them. Each becomes a *hole*, which a marker fills so that
//! the text can be parsed. The syntax around the hole then determines its replacement. If no replacement is possible,
//! as in a block's label, the whole file is withheld.

use std::{collections::BTreeMap, ops::Range};

use anyhow::bail;
use ashlar_config::read_root;
use ashlar_diag::Sources;
use ashlar_eval::traversals;
use ashlar_syntax::{Body, parse_file};
use ashlar_value::Dialect;

use super::{
    provenance::{Origin, Origins, Part, Provenance, describe},
    redact::{self, Segment},
    unit::{Unit, entries},
    workdir::Workdir,
};
use crate::create::{note::Note, words::words};
use crate::paths::is_rooted;

/// The values that were removed from generated files.
#[derive(Clone, Default)]
pub(super) struct Extracted {
    /// The provenance of each value that a new variable replaces, by the variable's name.
    pub(super) variables: BTreeMap<String, Provenance>,
    /// The arguments that were removed from a `backend` block, each with the reasons to withhold it. That block cannot
    /// use variables.
    pub(super) backend: BTreeMap<String, Origins>,
}

pub(super) fn convert(
    unit: &Unit,
    workdir: &mut Workdir,
    notes: &mut Vec<Note>,
) -> anyhow::Result<Extracted> {
    let mut extracted = Extracted::default();
    for (label, block) in entries(&unit.rendered["generate"]) {
        let provenance = unit.provenance(&["generate", label]);
        // Whether the file is generated must depend only on committed files and environment variables.
        let is_decided = ["disable", "if_exists"]
            .iter()
            .all(|name| provenance.get(name).may_select());
        let path = unit.public_text(&["generate", label, "path"]);
        let Some(path) = path.filter(|path| is_decided && !is_rooted(path)) else {
            workdir.is_complete = false;
            workdir.withhold(
                label,
                "is generated with an absolute or withheld path, or a withheld condition",
                notes,
            );
            continue;
        };
        let path = path.trim_start_matches("./");

        if block["disable"] == true {
            let is_removed = block["if_disabled"]
                .as_str()
                .is_some_and(|action| action.starts_with("remove"));
            // An entry of `extraFiles` cannot remove a file, so it empties the file.
            if is_removed && (workdir.contains(path) || workdir.module.is_none()) {
                let empty = if path.ends_with(".json") { "{}" } else { "" };
                workdir.add(path, empty.to_owned(), notes);
            }
            continue;
        }

        match block["if_exists"].as_str() {
            Some("skip") if workdir.contains(path) => continue,
            Some("skip") if workdir.module.is_none() => notes.push(Note::info(format!(
                "If the module has a file {path}, Terragrunt does not generate one: remove it from spec.source.extraFiles."
            ))),
            Some("error") if workdir.contains(path) => {
                bail!("The block generate {label:?} has if_exists = \"error\", and {path} exists. Remove the block or the file.")
            }
            _ => {}
        }

        // The extracted values count only if the whole file can be converted.
        let mut attempt = extracted.clone();
        match contents(unit, label, path, workdir, &mut attempt) {
            Ok(text) => {
                extracted = attempt;
                workdir.add(path, text, notes);
            }
            Err(origins) => workdir.withhold(path, &format!("depends on {}", describe(&origins)), notes),
        }
    }
    Ok(extracted)
}

/// The text of a generated file without its withheld values, or the reasons to withhold the whole file.
fn contents(
    unit: &Unit,
    label: &str,
    path: &str,
    workdir: &Workdir,
    extracted: &mut Extracted,
) -> Result<String, Origins> {
    let (rendered, provenance) = unit.get(&["generate", label, "contents"]);
    let segments = redact::split(rendered.as_str().unwrap_or_default(), &provenance);
    let Some(text) = segments.and_then(|segments| parameterize(path, &segments, extracted)) else {
        return Err(provenance.origins);
    };
    workdir
        .relocate(unit, &text)
        .ok_or(Origins::from([Origin::Machine]))
}

/// The text that temporarily replaces a withheld value, so that the file can be parsed. It is an identifier, which is valid
/// both inside a string and as an expression.
const MARKER: &str = "withheld";

/// A withheld value in a generated file.
struct Hole<'a> {
    /// The position of its [`MARKER`].
    range: Range<usize>,
    part: &'a Part,
    /// The text that must not be printed.
    value: &'a str,
}

/// Joins the segments, with a [`MARKER`] in place of each withheld one.
fn mark_holes<'a>(segments: &'a [Segment]) -> (String, Vec<Hole<'a>>) {
    let mut text = String::new();
    let mut holes = Vec::new();
    for segment in segments {
        match segment {
            Segment::Public(public) => text.push_str(public),
            Segment::Withheld(part, value) => {
                let range = text.len()..text.len() + MARKER.len();
                holes.push(Hole { range, part, value });
                text.push_str(MARKER);
            }
        }
    }
    (text, holes)
}

/// Replaces each withheld value with a new variable. Returns `None` if a value is in a place that allows no variable.
fn parameterize(file: &str, segments: &[Segment], extracted: &mut Extracted) -> Option<String> {
    let (mut text, holes) = mark_holes(segments);
    if holes.is_empty() {
        return Some(text);
    }

    let stem = file.strip_suffix(".tf").or(file.strip_suffix(".tofu"))?;
    let mut sources = Sources::new();
    let id = sources.add(file, text.as_str());
    let (body, diags) = parse_file(&sources, id);
    if diags.has_errors() || stem.contains('/') || stem.ends_with("override") {
        return None;
    }

    // The replacements to make in `text`: each start position, with the end position and the new text.
    let mut edits = BTreeMap::new();
    let mut names = BTreeMap::new();
    let mut declarations = String::new();
    for Hole { range, part, value } in holes {
        let is_expression = match place(&body, &range, "")? {
            Place::Backend(argument, whole) => {
                extracted
                    .backend
                    .entry(argument)
                    .or_default()
                    .extend(&part.value.origins);
                edits.insert(whole.start, (whole.end, String::new()));
                continue;
            }
            // The marker simply stays in a comment, unless the value has further lines, which would be outside the comment.
            Place::Comment if value.contains('\n') => return None,
            Place::Comment => continue,
            Place::Expression => true,
            Place::String => false,
        };

        // Holes with the same expression and value share a variable.
        let name = names
            .entry((&part.code, part.value.as_output(), value, is_expression))
            .or_insert_with(|| {
                let name = extracted.declare(&part.name, &part.value);
                let ty = if is_expression { "any" } else { "string" };
                declarations += &format!("\nvariable \"{name}\" {{ type = {ty} }}\n");
                name
            });
        let reference = if is_expression {
            format!("var.{name}")
        } else {
            format!("${{var.{name}}}")
        };
        edits.insert(range.start, (range.end, reference));
    }

    for (start, (end, replacement)) in edits.into_iter().rev() {
        // Give up if the range is invalid, because `replace_range` would panic.
        text.get(start..end)?;
        text.replace_range(start..end, &replacement);
    }
    text += &declarations;

    let files = vec![("generated.tf".into(), text.as_str().into())];
    let is_valid = |dialect| {
        let (_, diags) = read_root(&files, dialect, &mut Sources::new());
        !diags.has_errors()
    };
    (is_valid(Dialect::Terraform) || is_valid(Dialect::OpenTofu)).then_some(text)
}

impl Extracted {
    /// Records a variable for a value, and returns its unique name.
    fn declare(&mut self, subject: &str, value: &Provenance) -> String {
        let subject = words(subject).join("_");
        let base = format!(
            "terragrunt_{}",
            if subject.is_empty() { "value" } else { &subject }
        );

        let mut name = base.clone();
        let mut number = 1;
        while self.variables.contains_key(&name) {
            number += 1;
            name = format!("{base}_{number}");
        }
        self.variables.insert(name.clone(), value.clone());
        name
    }
}

/// The kind of syntax that surrounds a hole.
enum Place {
    Expression,
    String,
    Comment,
    /// An argument of the `backend` block, with its name and its whole range.
    Backend(String, Range<usize>),
}

/// Determines the syntax around a hole. Returns `None` where a variable is not allowed, such as in a block's label.
/// `parents` has the types of the enclosing blocks, as in `/terraform/backend`.
fn place(body: &Body, hole: &Range<usize>, parents: &str) -> Option<Place> {
    let range = |span: ashlar_diag::Span| span.start as usize..span.end as usize;
    let contains = |span| range(span).contains(&hole.start);
    if let Some(block) = body
        .blocks
        .iter()
        .find(|block| contains(block.kind.span.to(block.close)))
    {
        let parents = format!("{parents}/{}", block.kind.name);
        return place(&block.body, hole, &parents).filter(|_| !contains(block.header()));
    }

    let Some(argument) = body.attributes.iter().find(|argument| contains(argument.span)) else {
        return Some(Place::Comment);
    };
    let name = &*argument.name.name;
    if contains(argument.name.span) {
        return None;
    }
    if parents == "/terraform/backend" {
        return Some(Place::Backend(name.to_owned(), range(argument.span)));
    }
    if parents.starts_with("/terraform") || (parents == "/module" && matches!(name, "source" | "version")) {
        return None;
    }

    match traversals(&argument.expr)
        .into_iter()
        .find(|traversal| contains(traversal.root.span))
    {
        Some(traversal) => (range(traversal.span()) == *hole).then_some(Place::Expression),
        None => Some(Place::String),
    }
}
