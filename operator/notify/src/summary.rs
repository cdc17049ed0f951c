//! The wording of one message about several events of the same type. Its size does not depend on their number.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use ashlar_api::{ConsoleUrl, Notification, NotifiedChanges, escape_line};
use url::form_urlencoded;

use crate::content::{Content, predicate};

// With these limits, a row fits Slack's 3,000 characters and a card fits Teams' 28 KB, even after escaping.
const MAX_ROWS: usize = 10;
const MAX_LABEL_BYTES: usize = 100;
const MAX_LIST_BYTES: usize = 350;

/// The message about `events`, which all have the type of `first`.
pub(crate) fn content(namespace: &str, first: &Notification, events: &[Notification]) -> Content {
    let namespace = shorten(namespace, MAX_LABEL_BYTES);
    let count = names(events).len();
    Content {
        title: format!(
            "{} in {namespace} {}",
            counted(count, "Workspace"),
            predicate(first, count)
        ),
        details: details(events),
        rows: rows(events),
        command: format!("kubectl ashlar get -n {namespace}"),
    }
}

/// The labeled values that describe all events together.
fn details(events: &[Notification]) -> Vec<(&'static str, String)> {
    let mut details = vec![("Reasons", reasons(events))];

    if events.iter().any(|event| event.changes.is_some()) {
        let creates = total(events, |changes| changes.creates.saturating_add(changes.replaces));
        let updates = total(events, |changes| changes.updates);
        let deletes = total(events, destroyed);
        details.push(("Total changes", format!("+{creates} ~{updates} -{deletes}")));
    }

    let destructive = names(events.iter().filter(|event| destroyed_by(event) > 0));
    if !destructive.is_empty() {
        details.push((
            "With deletions or replacements",
            counted(destructive.len(), "Workspace"),
        ));
    }

    let revisions: BTreeSet<&str> = events
        .iter()
        .filter_map(|event| event.revision.as_deref())
        .collect();
    if !revisions.is_empty() {
        details.push(("Revision", list(revisions.into_iter())));
    }
    details
}

/// The console's list of the Workspaces in a namespace.
pub(crate) fn link(console: &ConsoleUrl, namespace: &str) -> String {
    let namespace: String = form_urlencoded::byte_serialize(namespace.as_bytes()).collect();
    format!("{}/workspaces?namespace={namespace}", console.origin())
}

/// Each reason with its frequency, rarest first.
fn reasons(events: &[Notification]) -> String {
    let mut reasons = group(events, |event| event.reason.clone());
    reasons.sort_by_key(|(_, events)| events.len());
    list(
        reasons
            .iter()
            .map(|(reason, events)| format!("{reason} ({})", events.len())),
    )
}

/// One row for each combination of reason and change counts, with the names of the Workspaces that share it. Rows that
/// destroy more objects come first. Among equals, rows with fewer events come first.
fn rows(events: &[Notification]) -> Vec<String> {
    let mut groups = group(events, row_label);
    groups.sort_by_key(|(_, events)| {
        let destroyed = events.first().map_or(0, |event| destroyed_by(event));
        (Reverse(destroyed), events.len())
    });
    if groups.len() > MAX_ROWS {
        let others = groups
            .drain(MAX_ROWS - 1..)
            .flat_map(|(_, events)| events)
            .collect();
        groups.push(("Others".to_owned(), others));
    }

    let rows = groups.into_iter().map(|(label, events)| {
        format!(
            "{}: {}",
            shorten(&label, MAX_LABEL_BYTES),
            list(names(events).into_iter())
        )
    });
    rows.collect()
}

/// The reason and the counts of an event.
fn row_label(event: &Notification) -> String {
    let mut parts = vec![event.reason.clone()];
    if let Some(changes) = &event.changes {
        parts.push(changes.text.clone());
    }
    if let Some(count) = event.resources.and_then(|count| usize::try_from(count).ok()) {
        parts.push(counted(count, "resource"));
    }
    parts.join(", ")
}

/// Groups the events by their label.
fn group(events: &[Notification], label: fn(&Notification) -> String) -> Vec<(String, Vec<&Notification>)> {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for event in events {
        groups.entry(label(event)).or_default().push(event);
    }
    groups.into_iter().collect()
}

/// The distinct Workspaces, in the order of their events.
fn names<'a>(events: impl IntoIterator<Item = &'a Notification>) -> Vec<&'a str> {
    let mut seen = BTreeSet::new();
    let names = events.into_iter().map(|event| event.workspace.as_str());
    names.filter(|name| seen.insert(*name)).collect()
}

fn total<'a>(events: impl IntoIterator<Item = &'a Notification>, count: fn(&NotifiedChanges) -> i64) -> i64 {
    let changes = events.into_iter().filter_map(|event| event.changes.as_ref());
    changes.map(count).fold(0, i64::saturating_add)
}

fn destroyed(changes: &NotifiedChanges) -> i64 {
    changes.deletes.saturating_add(changes.replaces)
}

/// The number of objects that an event's plan deletes or replaces.
fn destroyed_by(event: &Notification) -> i64 {
    event.changes.as_ref().map_or(0, destroyed)
}

fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// Joins the items that fit into `MAX_LIST_BYTES`, and counts the rest, as in "a, b and 3 more".
fn list(items: impl ExactSizeIterator<Item = impl AsRef<str>>) -> String {
    let count = items.len();
    let mut text = String::new();
    for (index, item) in items.enumerate() {
        let item = shorten(item.as_ref(), MAX_LIST_BYTES);
        if text.len() + item.len() > MAX_LIST_BYTES {
            return format!("{text} and {} more", count - index);
        }
        if index > 0 {
            text += ", ";
        }
        text += &item;
    }
    text
}

/// Escapes text so that it remains on one line, and then shortens it.
fn shorten(text: &str, max_bytes: usize) -> String {
    let text = escape_line(text);
    let fitting = text
        .char_indices()
        .take_while(|(start, character)| start + character.len_utf8() <= max_bytes);
    fitting.map(|(_, character)| character).collect()
}
