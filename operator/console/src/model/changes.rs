//! Splits a diff into one entry for each object.
//!
//! The entries show the text that the plugin prints, because only the text says what forces a replacement. The JSON
//! classifies them. User text cannot start an entry, because the diff indents it further than a heading.

use std::{collections::BTreeMap, fmt::Write as _, ops::Range};

use ashlar_api::{ChangeCause, PlanDiff, PlanReview, PlanStatus};
use serde::{Deserialize, de::IgnoredAny};

use super::action::Action;

const HEADING: &str = "  # ";
const ENTRY_OVERHEAD_BYTES: usize = 200;
/// The starts of paragraphs whose content a review shows in another form. Any other text is shown as a note.
const REDUNDANT: [&str; 10] = [
    "This plan uses the following symbols:",
    "Ashlar will perform the following actions:",
    "Plan: ",
    "Caused by ",
    "All changes are caused by ",
    "Note: Objects have changed outside",
    "Drift found during the refresh:",
    // Plans stored by earlier releases have this line instead.
    "The following objects have drifted",
    "The plan below may revert",
    "─",
];

#[derive(Default)]
pub(crate) struct ChangeList {
    pub(crate) review: Option<PlanReview>,
    /// Destructions first, and then by module.
    pub(crate) entries: Vec<Entry>,
    /// The text outside the entries, such as outputs and deferred changes.
    pub(crate) notes: String,
    /// The whole diff.
    pub(crate) text: String,
}

#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub(crate) address: String,
    pub(crate) action: Action,
    pub(crate) cause: Option<ChangeCause>,
    /// Its part of the text.
    pub(crate) range: Range<usize>,
}

#[derive(Deserialize)]
struct Document {
    #[serde(default)]
    resource_changes: Vec<Resource>,
}

#[derive(Deserialize)]
struct Resource {
    address: String,
    previous_address: Option<IgnoredAny>,
    deposed: Option<String>,
    cause: Option<ChangeCause>,
    change: Change,
}

#[derive(Deserialize)]
struct Change {
    actions: Vec<String>,
    importing: Option<IgnoredAny>,
}

impl ChangeList {
    pub(crate) fn of(diff: PlanDiff) -> serde_json::Result<Self> {
        let (review, changes) = PlanReview::split(&diff);
        let start = diff.text.len() - changes.len();
        let mut unseen = BTreeMap::<String, Entry>::new();
        for resource in serde_json::from_str::<Document>(&diff.json)?.resource_changes {
            let mut address = resource.address;
            if let Some(key) = resource.deposed {
                address += &format!(" (deposed object {key})");
            }
            let action = Action::parse(
                &Vec::from_iter(resource.change.actions.iter().map(String::as_str)),
                resource.change.importing.is_some(),
                resource.previous_address.is_some(),
            );
            let entry = Entry {
                address: address.clone(),
                action,
                cause: resource.cause,
                range: 0..0,
            };
            // An Operation can both forget and import an address.
            unseen
                .entry(address)
                .and_modify(|first| first.action = first.action.min(action))
                .or_insert(entry);
        }
        let mut list = Self {
            review,
            text: diff.text,
            ..Self::default()
        };
        list.split(start, &mut unseen);
        // A change is listed even if the text lacks it.
        list.entries.extend(unseen.into_values());
        Ok(list.sorted())
    }

    /// The changes that a status lists, for a user who cannot read the diff.
    pub(crate) fn of_status(plan: &PlanStatus) -> Self {
        let mut list = Self::default();
        for change in &plan.changes {
            let start = list.text.len();
            for path in &change.paths {
                let _ = writeln!(list.text, "  ~ {path}");
            }
            list.entries.push(Entry {
                address: change.address.clone(),
                action: Action::parse(&[&change.action], change.imports, change.moved_from.is_some()),
                cause: change.cause,
                range: start..list.text.len(),
            });
        }
        list.sorted()
    }

    fn split(&mut self, mut offset: usize, unseen: &mut BTreeMap<String, Entry>) {
        let (mut is_in_entry, mut is_redundant, mut follows_gap) = (false, false, true);
        for line in self.text[offset..].split_inclusive('\n') {
            let range = offset..offset + line.len();
            offset = range.end;
            let is_gap = line == "\n";
            if let Some(entry) = line
                .strip_prefix(HEADING)
                .and_then(|heading| begin_entry(heading.trim_end(), unseen))
            {
                self.entries.push(Entry {
                    range: range.clone(),
                    ..entry
                });
                is_in_entry = true;
            } else if follows_gap && !is_gap && !line.starts_with(' ') {
                is_in_entry = false;
                is_redundant = REDUNDANT.iter().any(|start| line.starts_with(start));
            }
            follows_gap = is_gap;
            match self.entries.last_mut().filter(|_| is_in_entry) {
                Some(entry) => entry.range.end = range.end,
                None if is_redundant && !line.starts_with(HEADING) => {}
                None => self.notes.push_str(line),
            }
        }
        self.notes = self.notes.trim_matches('\n').to_owned();
    }

    fn sorted(mut self) -> Self {
        self.entries
            .sort_by_cached_key(|entry| (entry.action.section(), entry.module().to_owned(), entry.action));
        self
    }

    pub(crate) fn body(&self, entry: &Entry) -> &str {
        self.text[entry.range.clone()].trim_end()
    }

    /// The approximate memory use, in bytes.
    pub(crate) fn size(&self) -> usize {
        self.text.len() + self.notes.len() + self.entries.len() * ENTRY_OVERHEAD_BYTES
    }
}

/// Returns `None` for a line that continues a heading, and for a deferred change.
fn begin_entry(heading: &str, unseen: &mut BTreeMap<String, Entry>) -> Option<Entry> {
    let (source, rest) = split_address(heading);
    let destination = rest.strip_prefix(" has moved to ");
    let address = destination.unwrap_or(source);
    let action = match rest {
        // A refresh-only plan has its moves in the drift section.
        _ if destination.is_some() && !unseen.contains_key(address) => Action::Move,
        " has changed" | " has been deleted" => Action::Drift,
        " will be invoked" => Action::Invoke,
        _ => return unseen.remove(address),
    };
    Some(Entry {
        address: address.to_owned(),
        action,
        cause: None,
        range: 0..0,
    })
}

/// Splits after the address, which includes the key of a deposed object.
fn split_address(text: &str) -> (&str, &str) {
    let end = unquoted(text, ' ').next().unwrap_or(text.len());
    let deposed = text[end..]
        .starts_with(" (deposed object ")
        .then(|| text[end..].find(')'))
        .flatten();
    text.split_at(end + deposed.map_or(0, |close| close + 1))
}

/// The positions of `wanted` outside quoted instance keys.
fn unquoted(text: &str, wanted: char) -> impl Iterator<Item = usize> {
    let (mut is_quoted, mut is_escaped) = (false, false);
    text.char_indices().filter_map(move |(index, character)| {
        is_quoted ^= character == '"' && !is_escaped;
        is_escaped = character == '\\' && !is_escaped;
        (character == wanted && !is_quoted).then_some(index)
    })
}

/// Splits an address into its module, which is empty for the root module, and the rest.
pub(crate) fn split_module(address: &str) -> (&str, &str) {
    let (mut dots, mut start) = (unquoted(address, '.'), 0);
    while address[start..].starts_with("module.")
        && let Some(dot) = dots.nth(1)
    {
        start = dot + 1;
    }
    (&address[..start.saturating_sub(1)], &address[start..])
}

impl Entry {
    pub(crate) fn module(&self) -> &str {
        split_module(&self.address).0
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const TEXT: &str = r#"Note: Objects have changed outside of Ashlar

  # a.b has changed
  ~ resource "a" "b" {
    }

Ashlar will perform the following actions:

  # a.b will be updated in-place
  ~ resource "a" "b" {
      ~ text = <<-EOT

            # a.c will be created
        EOT
    }

  # module.m["x. \"y"].a.c must be replaced
  # (moved from a.c)
-/+ resource "a" "c" {
    }

  # a.old has moved to a.new
    resource "a" "new" {
    }

  # a.b (deposed object 0f) will be destroyed
  - resource "a" "b" {
    }

Plan: 1 to add.

Changes to Outputs:
  + id = 1

Note: This is a partial plan.

  # a.later is deferred

Caused by drift:
  a.b
"#;

    #[test]
    fn current_and_earlier_drift_sections_are_recognized() {
        for introduction in [
            "Drift found during the refresh:",
            "The following objects have drifted since the last apply, which may affect this plan:",
        ] {
            let entry = "  # a.b has changed\n  ~ resource \"a\" \"b\" {\n    }";
            let outputs = "Changes to Outputs:\n  + id = 1";
            let paragraphs = [
                "Note: Objects have changed outside of Ashlar",
                introduction,
                entry,
                "The plan below may revert these changes.",
                "───",
                outputs,
            ];
            let text = paragraphs.join("\n\n") + "\n";
            let list = ChangeList::of(PlanReview::default().prepend_to(&text, json!({}))).unwrap();
            let bodies = list.entries.iter().map(|entry| list.body(entry));
            assert_eq!(Vec::from_iter(bodies), [entry]);
            assert_eq!(list.notes, outputs);
        }
    }

    #[test]
    fn entries_are_classified_and_destructions_come_first() {
        let change =
            |address: &str, actions: &[&str]| json!({"address": address, "change": {"actions": actions}});
        let mut deposed = change("a.b", &["delete"]);
        deposed["deposed"] = "0f".into();
        let changes = [
            change("a.b", &["update"]),
            change("a.c", &["create"]),
            change(r#"module.m["x. \"y"].a.c"#, &["delete", "create"]),
            change("a.tainted", &["no-op"]),
            deposed,
        ];
        let list =
            ChangeList::of(PlanReview::default().prepend_to(TEXT, json!({"resource_changes": changes})))
                .unwrap();
        let entries = list.entries.iter().map(|entry| {
            (
                entry.action,
                split_module(&entry.address),
                list.body(entry).lines().count(),
            )
        });
        assert_eq!(
            Vec::from_iter(entries),
            [
                (Action::Destroy, ("", "a.b (deposed object 0f)"), 3),
                (Action::Replace, (r#"module.m["x. \"y"]"#, "a.c"), 4),
                (Action::Edit, ("", "a.tainted"), 0),
                (Action::Update, ("", "a.b"), 7),
                (Action::Create, ("", "a.c"), 0),
                (Action::Move, ("", "a.new"), 3),
                (Action::Drift, ("", "a.b"), 3),
            ]
        );
        assert_eq!(
            list.notes,
            "Changes to Outputs:\n  + id = 1\n\nNote: This is a partial plan.\n\n  # a.later is deferred"
        );
    }
}
