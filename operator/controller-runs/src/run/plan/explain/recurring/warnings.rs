//! Names the recurring changes of a plan, with their likely causes and the usual remedies. Pure.

use std::collections::BTreeMap;

use ashlar_controller_model::reporting::message::join_truncated;
use ashlar_diag::Diag;

use super::{Recurrence, Recurring, Source};

/// Leaves room in a warning for the cause and the remedy.
const MAX_LIST_BYTES: usize = 220;

const RETURNS: &str = "A change returns after every apply";

impl Recurrence {
    /// One warning for each likely cause.
    pub(in crate::run::plan::explain) fn warnings(&self) -> Vec<Diag> {
        let mut by_source = BTreeMap::<_, Vec<_>>::new();
        for change in &self.changes {
            by_source.entry(change.source).or_default().push(describe(change));
        }

        let warning = |(source, names): (Source, Vec<String>)| {
            let list = join_truncated(&names, "; ", MAX_LIST_BYTES);
            let (summary, cause, remedy) = explain(source);
            let detail = format!(
                "{list}. {cause} {remedy}, or list the attribute in lifecycle.ignore_changes or \
                 spec.driftDetection.ignore."
            );
            Diag::warning(summary, detail)
        };
        by_source.into_iter().map(warning).collect()
    }
}

fn describe(change: &Recurring) -> String {
    let paths = change.attributes.iter().filter(|path| !path.is_empty());
    let paths: Vec<_> = paths.map(String::as_str).collect();
    match (paths.is_empty(), change.source) {
        (false, _) => format!("{} ({})", change.name, paths.join(", ")),
        (true, Source::Drift) => format!("{} (deleted)", change.name),
        (true, _) => change.name.clone(),
    }
}

/// The summary, the likely cause and the first remedy.
fn explain(source: Source) -> (&'static str, &'static str, &'static str) {
    match source {
        Source::Function => (
            RETURNS,
            "The value differs in every plan, probably because of timestamp(), plantimestamp(), uuid() or bcrypt().",
            "Use a stable value, such as that of a time_static resource",
        ),
        Source::Read => (
            RETURNS,
            "The value probably comes from a data source that returns something new at every read, such as a token.",
            "Pass it to the provider block or to a write-only argument instead",
        ),
        Source::Provider => (
            RETURNS,
            "The last apply wrote the same value. The provider or its API probably stores the value in another form.",
            "Configure the value as it is stored",
        ),
        Source::Drift => (
            "Drift keeps returning",
            "The same drift is back after its correction. Another resource in this configuration, a controller or the \
             API itself probably changes it.",
            "Manage it in only one place",
        ),
    }
}
