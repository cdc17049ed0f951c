//! Selects Workspaces by name, address, label and status.

use ashlar_client::addresses::AddressQuery;
use serde::{Deserialize, Serialize};

use super::summary::Summary;

/// The query of a page about many Workspaces.
#[derive(Clone, Default, Deserialize, Serialize)]
#[serde(default)]
pub(crate) struct Filter {
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) namespace: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) search: String,
    /// Comma-separated terms: `key`, `!key`, `key=value` or `key!=value`.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) label: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) status: String,
    #[serde(skip_serializing)]
    pub(crate) page: usize,
}

impl Filter {
    /// Whether the Workspace matches `label` and `search`. The search can match the Workspace's name, or the address of
    /// one of its resources. `status` is ignored, so that a page can count the matching Workspaces for each status.
    pub(crate) fn matches(&self, summary: &Summary) -> bool {
        let manages = |query| summary.addresses.find(&query).next().is_some();
        self.has_labels(summary)
            && (contains_words(&summary.key.to_string(), &self.search) || self.address().is_some_and(manages))
    }

    /// The search text as a resource address, or `None` if it is not one.
    pub(crate) fn address(&self) -> Option<AddressQuery> {
        self.search.parse().ok()
    }

    pub(crate) fn has_labels(&self, summary: &Summary) -> bool {
        let label = |key: &str| summary.labels.get(key.trim()).map(String::as_str);
        let has_term = |term: &str| {
            if let Some((key, value)) = term.split_once("!=") {
                label(key) != Some(value.trim())
            } else if let Some((key, value)) = term.split_once('=') {
                // As in kubectl, `==` is the same as `=`.
                label(key) == Some(value.trim_start_matches('=').trim())
            } else if let Some(key) = term.strip_prefix('!') {
                label(key).is_none()
            } else {
                term.is_empty() || label(term).is_some()
            }
        };

        self.label.split(',').map(str::trim).all(has_term)
    }

    /// Whether the filter has a condition other than the namespace.
    pub(crate) fn is_narrowed(&self) -> bool {
        !(self.search.is_empty() && self.label.is_empty() && self.status.is_empty())
    }
}

/// Whether each word of `search` occurs in `text`, in any case.
pub(crate) fn contains_words(text: &str, search: &str) -> bool {
    search
        .split_whitespace()
        .all(|word| text.to_lowercase().contains(&word.to_lowercase()))
}

#[cfg(test)]
mod tests {
    use kube::api::ObjectMeta;

    use super::*;

    #[test]
    fn every_term_must_match() {
        let summary = Summary::undecodable(&ObjectMeta {
            name: Some("network".to_owned()),
            namespace: Some("team".to_owned()),
            labels: Some([("env".to_owned(), "prod".to_owned())].into()),
            ..ObjectMeta::default()
        });
        for (search, label, expected) in [
            ("", "", true),
            ("NET team/", "env=prod, !tier,env!=dev,env,env==prod", true),
            ("net db", "", false),
            ("", "env=dev", false),
            ("", "!env", false),
            ("", "env,tier", false),
        ] {
            let filter = Filter {
                search: search.to_owned(),
                label: label.to_owned(),
                ..Filter::default()
            };
            assert_eq!(filter.matches(&summary), expected, "{search} {label}");
        }
    }
}
