//! Splits a diff into one entry for each object.
//!
//! The diff is the masked plan that a run publishes, both as text and as JSON. An entry starts at its *heading*, a line
//! such as `# aws_instance.a will be created`.
//!
//! The entries show the text that the plugin prints, because only the text says what forces a replacement. The action
//! and cause of an entry come from the JSON. User text cannot start an entry, because the diff indents it further than
//! a heading.

use std::{collections::BTreeMap, fmt::Write as _};

use ashlar_api::{PlanDiff, PlanReview, PlanStatus};

use crate::{
    action::Action,
    address::split_address,
    document::{Document, Resource},
    entry::{Entry, HEADING},
    group::Group,
    grouping,
};

/// Starts the line for each changed path in a list that comes from a status.
const STATUS_PATH: &str = "  ~ ";
/// The approximate size of an entry.
const ENTRY_OVERHEAD_BYTES: usize = 200;
/// The starts of the paragraphs that are dropped, because the front ends show their content in another form. Any other
/// text outside the entries becomes part of the notes.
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

/// The changes of a plan. No text is escaped.
#[derive(Default)]
pub struct ChangeList {
    /// The part of a diff that precedes the changes, such as the provisioners and actions. Absent from a status, and
    /// from a diff of an earlier release.
    pub review: Option<PlanReview>,
    /// The changes, ordered by *section* (destructions, other changes, drift), and then by module.
    pub entries: Vec<Entry>,
    /// The *groups* of equal or similar changes to one resource block, ordered by section. Within a section, the
    /// *outliers*, which differ from a much larger group of their block, come first. Smaller groups precede larger
    /// ones.
    pub groups: Vec<Group>,
    /// The text outside the entries, such as outputs and deferred changes.
    pub notes: String,
    /// The whole diff.
    pub text: String,
    /// The position in `text` at which `review` ends and the changes start.
    start: usize,
}

impl ChangeList {
    /// Fails if the diff's JSON is not a plan.
    pub fn of(diff: PlanDiff) -> serde_json::Result<Self> {
        let (review, changes) = PlanReview::split(&diff);
        let start = diff.text.len() - changes.len();
        let document: Document = serde_json::from_str(&diff.json)?;
        let mut unseen = entries_by_address(&document.resource_changes);

        let mut list = Self {
            review,
            text: diff.text,
            start,
            ..Self::default()
        };
        list.split(start, &mut unseen);

        // A change is listed even if the text lacks it.
        list.entries.extend(unseen.into_values());

        list.sort();
        list.groups = grouping::group(&list.entries, &list.text, &document);
        Ok(list)
    }

    /// The changes that a status lists, for a user who cannot read the diff. They have no values, so each is its own group.
    pub fn of_status(plan: &PlanStatus) -> Self {
        let mut list = Self::default();
        for change in &plan.changes {
            let start = list.text.len();
            for path in &change.paths {
                let _ = writeln!(list.text, "{STATUS_PATH}{path}");
            }
            list.entries.push(Entry {
                address: change.address.clone(),
                action: Action::parse(&[&change.action], change.imports, change.moved_from.is_some()),
                cause: change.cause,
                is_import: change.imports,
                is_move: change.moved_from.is_some(),
                range: start..list.text.len(),
            });
        }

        list.sort();
        for (index, entry) in list.entries.iter().enumerate() {
            let mut group = Group::single(index, entry, list.body(entry));
            if entry.action.has_two_sides() {
                let paths = list
                    .body(entry)
                    .lines()
                    .filter_map(|line| line.strip_prefix(STATUS_PATH));
                group.attributes = paths.map(str::to_owned).collect();
            }
            list.groups.push(group);
        }
        list
    }

    /// Divides the text from `offset` on among the entries and the notes. `unseen` has the entries of the JSON whose
    /// heading has not been found yet. Each moves to `self.entries` when its heading is found.
    fn split(&mut self, mut offset: usize, unseen: &mut BTreeMap<String, Entry>) {
        let mut is_in_entry = false;
        let mut is_redundant = false;
        let mut follows_gap = true;

        for line in self.text[offset..].split_inclusive('\n') {
            let range = offset..offset + line.len();
            offset = range.end;

            // An entry lasts until the next heading, or the next paragraph that is not indented.
            let is_gap = line == "\n";
            if let Some(heading) = line.strip_prefix(HEADING)
                && let Some(entry) = begin_entry(heading.trim_end(), unseen)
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

            if is_in_entry && let Some(entry) = self.entries.last_mut() {
                entry.range.end = range.end;
            } else if !is_redundant || line.starts_with(HEADING) {
                self.notes.push_str(line);
            }
        }
        self.notes = self.notes.trim_matches('\n').to_owned();
    }

    fn sort(&mut self) {
        self.entries
            .sort_by_cached_key(|entry| (entry.action.section(), entry.module().to_owned(), entry.action));
    }

    /// The whole diff without the review.
    pub fn changes(&self) -> &str {
        &self.text[self.start..]
    }

    /// The full diff of one entry.
    pub fn body(&self, entry: &Entry) -> &str {
        self.text[entry.range.clone()].trim_end()
    }

    /// The name of a group: the address of its member if it has only one, or else the address of its resource block.
    pub fn name<'a>(&'a self, group: &'a Group) -> &'a str {
        match group.members[..] {
            [only] => &self.entries[only].address,
            _ => &group.block,
        }
    }

    /// Whether each word of `search` is in the entry's address or diff, ignoring case.
    pub fn matches(&self, entry: &Entry, search: &str) -> bool {
        if search.trim().is_empty() {
            return true;
        }

        let text = [entry.address.as_str(), self.body(entry)]
            .join("\n")
            .to_lowercase();
        search
            .to_lowercase()
            .split_whitespace()
            .all(|word| text.contains(word))
    }

    /// The approximate memory use, in bytes.
    pub fn size(&self) -> usize {
        let groups: usize = self.groups.iter().map(Group::size).sum();
        self.text.len() + self.notes.len() + groups + self.entries.len() * ENTRY_OVERHEAD_BYTES
    }
}

/// One entry for each address in the JSON. The entries have no text yet.
fn entries_by_address(changes: &[Resource<'_>]) -> BTreeMap<String, Entry> {
    let mut entries = BTreeMap::<String, Entry>::new();
    for resource in changes {
        let address = resource.object();
        let is_import = resource.change.importing.is_some();
        let is_move = resource.previous_address.is_some();
        let actions: Vec<&str> = resource.change.actions.iter().map(String::as_str).collect();
        let action = Action::parse(&actions, is_import, is_move);
        let entry = Entry {
            address: address.clone(),
            action,
            cause: resource.cause,
            is_import,
            is_move,
            range: 0..0,
        };

        // An address can occur twice, because an Operation can both forget and import it. The two changes become one entry.
        entries
            .entry(address)
            .and_modify(|first| {
                first.action = first.action.min(action);
                first.is_import |= is_import;
            })
            .or_insert(entry);
    }
    entries
}

/// The entry that a heading starts. Returns `None` for a line that continues a heading, and for a deferred change.
fn begin_entry(heading: &str, unseen: &mut BTreeMap<String, Entry>) -> Option<Entry> {
    let (source, rest) = split_address(heading);
    let destination = rest.strip_prefix(" has moved to ");
    let address = destination.unwrap_or(source);

    let action = match rest {
        // A refresh-only plan prints its moves in the drift section, and `unseen` has no entry for them.
        _ if destination.is_some() && !unseen.contains_key(address) => Action::Move,
        " has changed" | " has been deleted" => Action::Drift,
        _ if rest.starts_with(" will be invoked") => Action::Invoke,
        _ => return unseen.remove(address),
    };
    Some(Entry {
        address: address.to_owned(),
        action,
        cause: None,
        is_import: false,
        is_move: false,
        range: 0..0,
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::address::split_module;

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
            assert_eq!(list.changes(), text);
        }
    }

    #[test]
    fn changes_that_the_text_lacks_are_not_grouped() {
        let change = |index| json!({"address": format!("a.b[{index}]"), "change": {"actions": ["update"]}});
        let json = json!({"resource_changes": Vec::from_iter((0..20).map(change))});
        let list = ChangeList::of(PlanReview::default().prepend_to("", json)).unwrap();
        assert_eq!(list.groups.len(), 20);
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
