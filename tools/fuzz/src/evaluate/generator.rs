//! Generates the source text of expressions. Operands usually have the expected type, so most expressions are valid.

use super::choices::Choices;
use super::forms::{ANY, FORMS, Kind, LEAVES, entries};

/// The maximum nesting depth of forms.
const MAX_DEPTH: usize = 5;

pub(crate) fn expression(choices: &mut Choices<'_>) -> String {
    let mut generator = Generator {
        choices,
        text: String::new(),
        names: Vec::new(),
        declared: 0,
    };
    let kind = generator.choices.pick(ANY);
    generator.operand(kind, MAX_DEPTH);
    generator.text
}

struct Generator<'c, 'i> {
    choices: &'c mut Choices<'i>,
    text: String,
    /// The `for` variables in scope, with their kinds.
    names: Vec<(String, Kind)>,
    /// The number of variables declared so far, which makes each name unique.
    declared: usize,
}

impl Generator<'_, '_> {
    fn operand(&mut self, kind: Kind, depth: usize) {
        // Occasionally generate an operand of the wrong kind.
        let kind = if kind == 'x' || self.choices.below(24) == 23 {
            self.choices.pick(ANY)
        } else {
            kind
        };
        let forms = entries(FORMS, kind);
        let chosen = self.choices.below(forms.len() + forms.len() / 2 + 1);
        match forms.get(chosen.wrapping_sub(1 + forms.len() / 2)) {
            Some(form) if depth > 0 => self.form(form, depth - 1),
            _ => self.leaf(kind),
        }
    }

    fn leaf(&mut self, kind: Kind) {
        let innermost = self.names.iter().rev().find(|(_, other)| *other == kind);
        match innermost {
            Some((name, _)) if self.choices.flip() => self.text.push_str(name),
            _ => self.text.push_str(self.choices.pick(entries(LEAVES, kind))),
        }
    }

    fn form(&mut self, form: &str, depth: usize) {
        let outer = self.names.len();
        let mut pending = Vec::new();
        let mut letters = form.chars();
        while let Some(letter) = letters.next() {
            if letter != '@' {
                self.text.push(letter);
                continue;
            }
            match letters.next() {
                Some('^') => {
                    let name = format!("v{}", self.declared);
                    self.declared += 1;
                    self.text.push_str(&name);
                    pending.extend(letters.next().map(|kind| (name, kind)));
                }
                Some('!') => self.names.append(&mut pending),
                Some(kind) => self.operand(kind, depth),
                None => {}
            }
        }
        self.names.truncate(outer);
    }
}
