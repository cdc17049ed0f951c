//! Collects the promises from the files that define them.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use pulldown_cmark::{Event, Parser, Tag, TagEnd};

use super::promise::{Definition, Kind, Place, Promise};
use super::violation::{Problem, Violation};
use super::{admission, console};

#[derive(Default)]
pub(super) struct Catalog {
    pub(super) definitions: Vec<Definition>,
    /// The definitions that are invalid.
    pub(super) violations: Vec<Violation>,
}

impl Catalog {
    pub(super) fn read(files: &BTreeMap<String, String>, paths: &[String]) -> Result<Self> {
        let mut catalog = Self::default();

        for kind in Kind::ALL {
            let found = find_definitions(kind, files, paths)?;
            if found.is_empty() {
                let place = Place::path(kind.source());
                catalog.violations.push(Problem::EmptySource(kind).at(place));
            }

            for result in found {
                match result {
                    Ok(definition) => catalog.add(definition),
                    Err(violation) => catalog.violations.push(violation),
                }
            }
        }

        Ok(catalog)
    }

    pub(super) fn find(&self, promise: &Promise) -> Option<&Definition> {
        self.definitions
            .iter()
            .find(|definition| definition.promise == *promise)
    }

    fn add(&mut self, definition: Definition) {
        let Some(first) = self.find(&definition.promise) else {
            return self.definitions.push(definition);
        };

        let problem = Problem::DuplicateName {
            promise: definition.promise,
            first: first.place.clone(),
        };
        self.violations.push(problem.at(definition.place));
    }
}

fn find_definitions(
    kind: Kind,
    files: &BTreeMap<String, String>,
    paths: &[String],
) -> Result<Vec<Result<Definition, Violation>>> {
    let sources = files.iter().filter(|(path, _)| path.starts_with(kind.source()));
    let mut found = Vec::new();

    match kind {
        Kind::Format => found.extend(formats(paths).map(Ok)),
        Kind::Guarantee => found.extend(sources.flat_map(|(path, text)| guarantees(path, text)).map(Ok)),
        Kind::Admission => found.extend(sources.flat_map(|(path, text)| admission::rules(path, text))),
        Kind::Console => found.extend(sources.flat_map(|(path, text)| console::rules(path, text))),
        Kind::Route => {
            for (path, text) in sources.filter(|(_, text)| text.contains(".route")) {
                found.extend(console::routes(path, text)?.into_iter().map(Ok));
            }
        }
        Kind::Credentials => {
            for (path, text) in sources {
                found.extend(console::credentials(path, text)?.into_iter().map(Ok));
            }
        }
    }

    Ok(found)
}

/// The items of the page's numbered lists, except nested ones.
fn guarantees(path: &str, text: &str) -> Vec<Definition> {
    let mut definitions = Vec::new();
    // Whether each open list is numbered.
    let mut lists = Vec::new();

    for (event, range) in Parser::new(text).into_offset_iter() {
        match event {
            Event::Start(Tag::List(first)) => lists.push(first.is_some()),
            Event::End(TagEnd::List(_)) => drop(lists.pop()),
            Event::Start(Tag::Item) if lists == [true] => {
                let place = Place::line(path, text[..range.start].matches('\n').count() + 1);
                let name = guarantee_name(&text[range]);
                definitions.push(Definition::new(Kind::Guarantee, &name, place));
            }
            _ => {}
        }
    }

    definitions
}

/// The first sentence of a list item, as hyphenated words. Unlike its number, this survives the insertion of another item.
fn guarantee_name(item: &str) -> String {
    let title = item.split('.').nth(1).unwrap_or_default().to_lowercase();
    let title = title.replace(|c: char| !c.is_alphanumeric() && !c.is_whitespace(), "");

    Vec::from_iter(title.split_whitespace()).join("-")
}

/// Each directory or file of a fixture set, and each file outside the sets. Markdown files only describe fixtures.
fn formats(paths: &[String]) -> impl Iterator<Item = Definition> {
    let directory = Kind::Format.source();
    let mut names = BTreeSet::new();

    for path in paths.iter().filter_map(|path| path.strip_prefix(directory)) {
        let set_and_case = Vec::from_iter(path.split('/').take(2));
        names.insert(set_and_case.join("/"));
    }
    names.retain(|name| !name.ends_with(".md"));

    names.into_iter().map(move |name| {
        let place = Place::path(&format!("{directory}{name}"));
        Definition::new(Kind::Format, &name, place)
    })
}
