//! Lists in which each entry must refer to exactly one object of a given kind: `replace_triggered_by` and `actions`.

use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Subject, references};
use ashlar_syntax::Expr;

use super::static_expr;

/// The summary and the detail of an error.
pub(crate) type Message = (&'static str, &'static str);

/// The rules for the entries of one list argument.
pub(crate) struct ReferenceList {
    /// Selects the kind of object that each entry must refer to.
    pub(crate) is_target: fn(&Subject) -> bool,
    /// Returns the error for an object that an entry must not refer to.
    pub(crate) forbidden: fn(&Subject) -> Option<Message>,
    /// The error for an entry that refers to no object of the required kind.
    pub(crate) no_target: Message,
    /// The error for an entry that refers to more than one such object.
    pub(crate) several_targets: Message,
}

impl ReferenceList {
    /// Returns the entries of a list, and reports their errors.
    ///
    /// The result stops at the first invalid entry. It excludes that entry if the entry has a syntax error, and
    /// includes it if the entry only breaks the rules of this list. As in Terraform, later entries are checked only
    /// for syntax errors.
    pub(crate) fn read(&self, list: &Expr, diags: &mut Diags) -> Vec<Expr> {
        let items = static_expr::list_items(list, diags);
        let parsed: Vec<_> = items.iter().map(static_expr::parse_json_string).collect();
        let mut entries: Vec<Expr> = parsed.iter().cloned().map_while(Result::ok).collect();

        let mut checked = entries.iter().map(|entry| self.check(entry)).enumerate();
        if let Some((index, errors)) = checked.find(|(_, errors)| errors.has_errors()) {
            entries.truncate(index + 1);
            diags.extend(errors);
        }

        diags.extend(parsed.into_iter().filter_map(Result::err).flatten());
        entries
    }

    fn check(&self, entry: &Expr) -> Diags {
        let (references, malformed) = references(entry);
        if malformed.has_errors() {
            return malformed.map(|diag| diag.at(entry.span));
        }

        let subjects = || references.iter().map(|reference| &reference.subject);
        let wrong_count = match subjects().filter(|subject| (self.is_target)(subject)).count() {
            0 => Some(self.no_target),
            1 => None,
            _ => Some(self.several_targets),
        };
        let messages = subjects().filter_map(self.forbidden).chain(wrong_count);
        messages
            .map(|(summary, detail)| Diag::error(summary, detail).at(entry.span))
            .collect()
    }
}
