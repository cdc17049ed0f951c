//! Finds the validations and mutations of the admission policies in a chart template.
//!
//! A template is not YAML until it is rendered, and no single set of values renders every rule, so this reads lines. The line
//! above a rule names it in a template comment. Helm trims that comment with its line, so the rendered policy does not change.

use super::promise::{Definition, Kind, Place};
use super::violation::{Problem, Violation};

const LIST_KEYS: [&str; 2] = ["validations:", "mutations:"];
const NAME_START: &str = "{{- /* Rule: ";
const NAME_END: &str = " */}}";

pub(super) fn rules(path: &str, text: &str) -> Vec<Result<Definition, Violation>> {
    let lines = Vec::from_iter(text.lines());
    let place = |index: usize| Place::line(path, index + 1);
    let mut found = Vec::new();

    let mut items = Vec::new();
    for key in (0..lines.len()).filter(|index| is_list_key(lines[*index])) {
        let own = list_items(&lines, key);
        if own.is_empty() {
            found.push(Err(Problem::UnreadableAdmissionRules.at(place(key))));
        }
        items.extend(own);
    }

    for &item in &items {
        found.push(match name(lines[item - 1]) {
            Some(name) => Ok(Definition::new(Kind::Admission, name, place(item))),
            None => Err(Problem::UnnamedAdmissionRule.at(place(item))),
        });
    }

    for (index, line) in lines.iter().enumerate() {
        if name(line).is_some() && !items.contains(&(index + 1)) {
            found.push(Err(Problem::DetachedAdmissionName.at(place(index))));
        }
    }

    found
}

fn is_list_key(line: &str) -> bool {
    LIST_KEYS.iter().any(|key| line.trim_start().starts_with(key))
}

/// The index of the first line of each item in the list whose key is at the index `key`.
fn list_items(lines: &[&str], key: usize) -> Vec<usize> {
    let key_indent = indent(lines[key]);
    let mut item_indent = None;
    let mut items = Vec::new();

    for (index, line) in lines.iter().enumerate().skip(key + 1) {
        let content = line.trim();
        if content.is_empty() || content.starts_with('#') || content.starts_with("{{") {
            continue;
        }

        // YAML allows an item to have the indent of its key.
        let is_item = content == "-" || content.starts_with("- ");
        let is_inside = indent(line) > key_indent || (is_item && indent(line) == key_indent);
        if !is_inside {
            break;
        }

        if is_item && *item_indent.get_or_insert(indent(line)) == indent(line) {
            items.push(index);
        }
    }

    items
}

fn indent(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

fn name(line: &str) -> Option<&str> {
    let name = line.trim().strip_prefix(NAME_START)?.strip_suffix(NAME_END)?;

    (!name.is_empty() && !name.contains([' ', ','])).then_some(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(lines: &[&str], expected: &[Result<&str, (usize, Problem)>]) {
        let found = rules("a.yaml", &lines.join("\n")).into_iter();
        let found = found.map(|result| result.map(|definition| definition.promise.name));

        let expected = expected.iter().cloned().map(|result| match result {
            Ok(name) => Ok(name.to_owned()),
            Err((line, problem)) => Err(problem.at(Place::line("a.yaml", line))),
        });
        assert_eq!(Vec::from_iter(found), Vec::from_iter(expected));
    }

    #[test]
    fn only_the_items_of_validations_and_mutations_are_rules() {
        let lines = [
            "  variables:",
            "    - name: a",
            "  validations:",
            "    # A comment.",
            "    {{- /* Rule: a/first */}}",
            "    - expression: >-",
            "        - 1 < 0",
            "{{- if .Values.a }}",
            "    {{- /* Rule: a/second */}}",
            "    - message: b",
            "{{- end }}",
            "  matchConditions:",
            "    - name: c",
            "  mutations:",
            "  {{- /* Rule: a/third */}}",
            "  - patchType: JSONPatch",
            "---",
            "  - d",
        ];

        check(&lines, &[Ok("a/first"), Ok("a/second"), Ok("a/third")]);
    }

    #[test]
    fn a_name_that_would_change_the_rendered_text_is_not_accepted() {
        for comment in ["# Rule: a", "{{/* Rule: a */}}", "{{- /* Rule: a */ -}}"] {
            let lines = ["validations:", comment, "  - expression: a"];

            check(&lines, &[Err((3, Problem::UnnamedAdmissionRule))]);
        }
    }

    #[test]
    fn a_name_needs_a_rule() {
        let lines = ["variables:", "  {{- /* Rule: a */}}", "  - name: a"];

        check(&lines, &[Err((2, Problem::DetachedAdmissionName))]);
    }

    #[test]
    fn a_list_without_visible_items_is_reported() {
        for lines in [
            ["validations: [{expression: a}]", ""],
            ["validations:", "  {{- include \"rules\" . | nindent 2 }}"],
        ] {
            check(&lines, &[Err((1, Problem::UnreadableAdmissionRules))]);
        }
    }
}
