//! Reduces the diff of one object to what changes, without its address and its unchanged context.
//!
//! `grouping` calls [`read`] for each object, so that the instances of a block with equal changes can be shown as one
//! group. A *heading* is a comment line above the object's block, such as `# aws_instance.a will be created`. A *sign*
//! is the `+`, `-` or `~` that starts a changed line.
//!
//! The result is a list of *facts*: one for each heading, changed attribute and other piece of text. Text that is not
//! recognized also becomes a fact. Two objects that differ only in such text are therefore not treated as equal.
//!
//! The *outcome* of a fact is its text without any old value whose new value is unknown. For example, the lines
//! `~ id = "a" -> (known after apply)` and `~ id = "b" -> (known after apply)` are different facts with the same
//! outcome.

use std::{borrow::Cow, collections::BTreeSet};

use serde_json::Value as Json;

use crate::{
    address::{split_address, without_keys},
    document::{is_repeated, remaining, write_differences},
    entry::HEADING,
    outline::{self, INDENT, Line, UNKNOWN},
};

/// The depth limit for splitting containers into facts. A container at this depth is one fact.
const MAX_DEPTH: usize = 16;
/// The heading of an import by identity, or by a masked ID.
const HIDDEN_IMPORT: &str = "# (imported)";
/// The headings whose text differs for each instance, such as by an import ID. Each pair has the start of the heading,
/// and a name for the part that differs.
const VARIABLE_HEADINGS: [(&str, &str); 5] = [
    ("(imported from ", "import ID"),
    ("(moved from ", "previous address"),
    ("has moved to ", "previous address"),
    ("will be the new address of ", "previous address"),
    ("will be invoked for ", "resource"),
];

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Kind {
    /// A comment without a value of one particular instance. Changes with different headings are not grouped.
    Heading,
    /// A changed attribute or block.
    Attribute,
    /// Other text, such as an import ID or the triggered actions.
    Detail,
    /// The differences between the old and new JSON values of a top-level attribute. They are used to compare objects,
    /// and are not shown.
    Json,
}

pub(crate) struct Fact {
    pub(crate) kind: Kind,
    pub(crate) name: String,
    /// Lines of a diff, such as `~ tags["a"] = "b" -> "c"`.
    pub(crate) text: String,
    /// The fact's outcome, as the module documentation defines it. `None` if no value becomes unknown. Empty if the
    /// fact consists only of old values that become unknown.
    outcome: Option<String>,
    /// Whether the change forces a replacement.
    pub(crate) forces: bool,
    /// Whether a changed value is not shown.
    pub(crate) is_masked: bool,
}

impl Fact {
    fn new(kind: Kind, name: impl Into<String>, text: String, lines: &[Line]) -> Self {
        Self {
            kind,
            name: name.into(),
            text,
            outcome: outline::outcome(lines),
            forces: lines.iter().any(|line| line.forces),
            is_masked: lines.iter().any(|line| line.is_masked),
        }
    }

    /// A [`Kind::Heading`] that does not come from an attribute's lines.
    fn heading(text: String) -> Self {
        Self::new(Kind::Heading, "", text, &[])
    }

    /// The top-level attribute to which the fact belongs, such as `tags` for `tags["a"]`.
    pub(crate) fn root(&self) -> &str {
        self.name.split(['.', '[']).next().unwrap_or_default()
    }
}

/// Replaces the text of each fact with its outcome, and drops the facts that become empty. The result is used to
/// compare objects, and is not shown.
pub(crate) fn outcomes(mut facts: Vec<Fact>) -> Vec<Fact> {
    for fact in &mut facts {
        if let Some(outcome) = fact.outcome.take() {
            fact.text = outcome;
        }
    }
    facts.retain(|fact| !fact.text.is_empty());
    facts
}

/// Returns the facts in `body`, which is the diff of one object. `before` and `after` are the object's JSON values.
/// Both may be null if `body` shows the whole object.
pub(crate) fn read(body: &str, [before, after]: &[Json; 2]) -> Vec<Fact> {
    let lines = outline::lines(body);
    let heading_count = lines
        .iter()
        .take_while(|line| line.text.starts_with(HEADING))
        .count();
    let (headings, rest) = lines.split_at(heading_count);

    let mut reader = Reader {
        facts: heading_facts(headings),
        path: Vec::new(),
        before,
        has_hidden_import: headings.iter().any(|line| line.content == HIDDEN_IMPORT),
    };
    let rest = reader.object(rest);

    let mut facts = reader.facts;
    if !rest.is_empty() {
        let texts: Vec<&str> = rest.iter().map(|line| line.text).collect();
        facts.push(Fact::new(Kind::Detail, "actions", texts.join("\n"), rest));
    }
    if before.is_object() && after.is_object() {
        add_json_facts(&mut facts, before, after);
    }
    facts
}

/// Adds a [`Kind::Json`] fact for each top-level attribute that changes.
fn add_json_facts(facts: &mut Vec<Fact>, before: &Json, after: &Json) {
    let roots = |wanted: fn(&&Fact) -> bool| -> BTreeSet<String> {
        facts
            .iter()
            .filter(wanted)
            .map(|fact| fact.root().to_owned())
            .collect()
    };
    let becoming_unknown = roots(|fact| fact.outcome.is_some());
    let changed = roots(|fact| fact.kind == Kind::Attribute);

    for name in changed {
        let old = &before[&name];
        let new = &after[&name];
        let differences = |old: &Json| {
            let mut text = String::new();
            write_differences(old, new, &mut text);
            text
        };

        let mut fact = Fact::new(Kind::Json, &name, differences(old), &[]);
        if becoming_unknown.contains(&name) {
            fact.outcome = Some(differences(&remaining(old, new)));
        }
        facts.push(fact);
    }
}

fn heading_facts(headings: &[Line]) -> Vec<Fact> {
    let fact = |(index, line): (usize, &Line)| {
        let line = &line.text[HEADING.len()..];
        // Only the first heading starts with the address.
        let text = if index == 0 {
            split_address(line).1.trim_start()
        } else {
            line
        };
        heading_fact(line, text)
    };
    headings.iter().enumerate().map(fact).collect()
}

/// `text` is `line` without the object's address.
fn heading_fact(line: &str, text: &str) -> Fact {
    if let Some((_, name)) = VARIABLE_HEADINGS
        .iter()
        .find(|(start, _)| text.starts_with(start))
    {
        return Fact::new(Kind::Detail, *name, format!("# {line}"), &[]);
    }

    // A reason can contain the instance keys of the address. The keys are removed, so that instances with the same
    // reason have equal facts. For example, `(because count no longer includes [2])` becomes
    // `(because count no longer includes its key)`.
    if text.starts_with("(because ") {
        let mut reason = without_keys(text).replace(" )", " its key)");
        if text.contains("] is ") {
            reason = reason.replacen("because", "because its instance of", 1);
        }
        return Fact::heading(format!("# {reason}"));
    }

    let mut fact = Fact::heading(format!("# {text}"));
    fact.is_masked = fact.text == HIDDEN_IMPORT;
    fact
}

/// An attribute, nested block or comment in a container.
struct Member<'l, 'a> {
    /// The name, or `#` for a comment.
    key: &'a str,
    /// The rest of the first line, such as `= 1` or `{`.
    value: &'a str,
    /// There is at least one.
    lines: &'l [Line<'a>],
}

impl<'l, 'a> Member<'l, 'a> {
    fn new(lines: &'l [Line<'a>]) -> Self {
        let (key, value) = lines[0].split_name();
        Self { key, value, lines }
    }

    /// The lines between the braces, if this is a container whose members become separate facts.
    fn changed_contents(&self, parent_sign: char) -> Option<&'l [Line<'a>]> {
        let [first, inner @ .., last] = self.lines else {
            return None;
        };

        // A container that is added or removed as a whole stays one fact. Otherwise it would equal an existing container in
        // which every member is added or removed.
        let has_own_change = first.sign != '~' && (first.sign != parent_sign || first.sign == ' ');
        let has_braces = matches!((self.value, last.content), ("{" | "= {", "}" | "} -> null"));
        if has_own_change || !has_braces {
            return None;
        }

        let is_indented = inner.iter().all(|line| line.column() >= first.column() + INDENT);
        (is_indented && inner.iter().any(|line| line.sign != ' ')).then_some(inner)
    }
}

/// Collects the facts in the body of an object.
struct Reader<'a> {
    facts: Vec<Fact>,
    /// The names of the containers that are being read.
    path: Vec<&'a str>,
    before: &'a Json,
    /// Whether the object is imported without a visible ID. Its unchanged attributes then become facts too, because
    /// nothing else identifies the imported object.
    has_hidden_import: bool,
}

impl<'a> Reader<'a> {
    /// Reads the object's block, if `lines` start with one. Returns the lines after it.
    fn object<'l>(&mut self, lines: &'l [Line<'a>]) -> &'l [Line<'a>] {
        let [opening, others @ ..] = lines else {
            return lines;
        };
        // The lines of an action invocation have no signs, but none of them is mere context. They are returned unread,
        // and `read` turns them into one fact.
        if opening.content.starts_with("action ") || opening.text.ends_with('}') {
            return lines;
        }
        let Some(end) = others.iter().position(|line| line.text == "    }") else {
            return lines;
        };

        // The symbol in the opening line shows the order of a replacement.
        self.facts
            .push(Fact::heading(opening.text.trim_start().replace(" {", "")));
        self.members(&others[..end], "", opening.sign);
        &others[end + 1..]
    }

    /// Reads the contents of the container at the path `parent`.
    fn members(&mut self, lines: &[Line<'a>], parent: &str, parent_sign: char) {
        let members: Vec<_> = outline::items(lines).into_iter().map(Member::new).collect();

        // Blocks of one type are adjacent, and have the same key.
        for siblings in members.chunk_by(|a, b| a.key == b.key) {
            // If the blocks of a type become unknown, the diff has one line for the type, followed by the
            // old blocks as removed.
            let has_unknown_blocks = siblings[0].value.starts_with(UNKNOWN);
            let can_descend = siblings.len() == 1 && self.path.len() < MAX_DEPTH;

            for member in siblings {
                let sign = member.lines[0].sign;
                let name = member_path(parent, member.key);
                if member.key == "#" {
                    self.comment(member.lines);
                } else if can_descend && let Some(inner) = member.changed_contents(parent_sign) {
                    self.path.push(member.key);
                    self.members(inner, &name, sign);
                    self.path.pop();
                } else if let Some(kind) = self.kind(member) {
                    let start = [&*sign.encode_utf8(&mut [0; 4]), &*name, member.value].join(" ");
                    let mut fact = Fact::new(kind, name, text(start, member.lines), member.lines);
                    if has_unknown_blocks && sign == '-' {
                        fact.outcome = Some(String::new());
                    }
                    self.facts.push(fact);
                }
            }
        }
    }

    fn comment(&mut self, lines: &[Line]) {
        if !lines[0].is_count() {
            let text = text(lines[0].content.to_owned(), lines);
            self.facts.push(Fact::new(Kind::Heading, "", text, lines));
        }
    }

    /// The kind of fact for a member, or `None` for unchanged context.
    fn kind(&self, member: &Member) -> Option<Kind> {
        if member.lines[0].sign != ' ' || member.lines.iter().any(|line| line.forces) {
            return Some(Kind::Attribute);
        }

        // If there are several blocks of one type, their unchanged `name` attribute counts, because it
        // says which block changes.
        let identifies_block = || member.key == "name" && is_repeated(self.before, &self.path);
        (self.has_hidden_import || identifies_block()).then_some(Kind::Detail)
    }
}

fn member_path<'a>(parent: &str, key: &'a str) -> Cow<'a, str> {
    match parent {
        "" => key.into(),
        _ if key.starts_with('"') => [parent, "[", key, "]"].concat().into(),
        _ => [parent, ".", key].concat().into(),
    }
}

/// Appends all lines of `item` except the first to `start`. Their indentation is reduced as if the item's sign were in
/// the first column.
fn text(mut start: String, item: &[Line]) -> String {
    let margin = item[0].column().saturating_sub("~ ".len());
    for line in &item[1..] {
        let spaces = line.text.bytes().take(margin).take_while(|byte| *byte == b' ');
        start.extend(["\n", &line.text[spaces.count()..]]);
    }
    start
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_outcome_omits_only_old_values_that_become_unknown() {
        for (attribute, is_omitted) in [
            ("~ a = OLD -> (known after apply) # forces replacement", true),
            ("~ a = [\n    ~ OLD -> (known after apply),\n  ]", true),
            ("~ a (known after apply)\n- a {\n    - b = OLD -> null\n  }", true),
            ("~ a = [\n    - OLD,\n    + (known after apply),\n  ]", false),
            ("~ a = OLD -> \"(known after apply)\"", false),
            ("~ a = <<-EOT\n    + OLD -> (known after apply)\n  EOT", false),
        ] {
            let [first, second] = ["1", "2"].map(|old| {
                let lines = attribute.replace("OLD", old).replace('\n', "\n      ");
                let body = format!("  ~ resource {{\n      {lines}\n    }}");
                let facts = outcomes(read(&body, &Default::default()));
                Vec::from_iter(facts.into_iter().map(|fact| fact.text))
            });
            assert_eq!(first == second, is_omitted, "{attribute}");
        }
    }

    #[test]
    fn the_configuration_of_an_action_is_a_fact() {
        let action = "    action \"a\" \"b\" {\n        config {\n            force = true\n        }\n    }";
        for start in [
            "  # action.a.b will be invoked\n",
            "  # a.b will be created\n  + resource \"a\" \"b\" {}\n\n",
            "  # a.b will be created\n  + resource \"a\" \"b\" {\n      + id = 1\n    }\n\n",
        ] {
            let facts = read(&[start, action].concat(), &Default::default());
            assert!(facts.iter().any(|fact| fact.text.ends_with(action)), "{start}");
        }
    }
}
