//! Explains the errors for features that the selected dialect lacks.
//!
//! Decoders reject such a feature like any other mistake, with the summary and range that the real tool reports.
//! [`explain_missing_features`] then changes only the detail, so that it names the dialect that has the feature.

mod features;
mod position;
#[cfg(test)]
mod tests;

use std::collections::HashMap;

use ashlar_diag::{Diag, Diags, Sources};
use ashlar_syntax::parse_file;
use ashlar_value::Dialect;

use self::features::{FEATURES, Feature, Symptom};
use self::position::path_to;

/// The maximum number of errors to examine. It limits the time for a file with very many errors, of which far fewer
/// are displayed.
const MAX_EXPLAINED: usize = 1000;

/// States that only `owner` has a feature, and how to select that dialect.
pub(crate) fn only_in(owner: Dialect, feature: &str) -> String {
    format!(
        "{feature} is available only in {owner}, but this module uses the {} dialect. To switch, set \
         spec.dialect: {owner} (or --dialect {} on the command line).",
        owner.other(),
        owner.name().to_lowercase()
    )
}

/// Rewrites the errors that [`FEATURES`] lists. Only files that have errors are parsed again.
pub(crate) fn explain_missing_features(mut diags: Diags, dialect: Dialect, sources: &Sources) -> Diags {
    let mut files = HashMap::new();
    for error in diags.since(0).filter(|diag| diag.is_error()).take(MAX_EXPLAINED) {
        let Some(span) = error.subject else { continue };
        let body = files
            .entry(span.file)
            .or_insert_with(|| parse_file(sources, span.file).0);
        let path = path_to(body, span);
        let text = sources.text(span).unwrap_or_default();

        let mut features = FEATURES.iter().filter(|feature| feature.is_at(&path));
        if let Some(detail) = features.find_map(|feature| feature.explain(error, text, dialect)) {
            error.detail = detail;
        }
    }
    diags
}

impl Feature {
    /// Whether `path` starts with the feature's pattern.
    fn is_at(&self, path: &[impl AsRef<str>]) -> bool {
        let mut names = path.iter().map(AsRef::as_ref);
        self.path.split('.').all(|pattern| {
            names
                .next()
                .is_some_and(|name| pattern == "*" || pattern.split('|').any(|option| option == name))
        })
    }

    /// Returns the new detail if this feature caused the error. `text` is the source text of the error's subject.
    fn explain(&self, error: &Diag, text: &str, dialect: Dialect) -> Option<String> {
        let has_summary = |prefixes: &[&str]| prefixes.iter().any(|prefix| error.summary.starts_with(prefix));
        let is_unknown_name = has_summary(&["Unsupported ", "Reserved ", "Extraneous JSON "]);
        let advice = only_in(self.owner, self.description);

        match self.symptom {
            Symptom::Experiment(version) => is_unknown_name.then(|| {
                format!(
                    "{} is an experiment of {} {version}. Ashlar implements no experiments, in either \
                     dialect.",
                    self.description, self.owner
                )
            }),
            _ if self.owner == dialect => None,
            Symptom::Name => is_unknown_name.then_some(advice),
            Symptom::Value { summaries, texts } => {
                let has_text = texts.is_empty() || texts.iter().any(|part| text.contains(part));
                let is_cause = has_summary(summaries) && has_text;
                is_cause.then(|| format!("{} {advice}", error.detail))
            }
        }
    }
}
