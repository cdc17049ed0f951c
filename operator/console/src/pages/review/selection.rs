//! The changes that a review's filters select. Pure.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::{
    model::{
        action::{Action, cause_names},
        changes::{ChangeList, Entry},
        filter::contains_words,
    },
    pages::{layout::link, paging::Page},
};

const PAGE_SIZE: usize = 100;
const MAX_MODULE_BYTES: usize = 500;
const MAX_LISTED_MODULES: usize = 200;
/// Names the root module in a query. No module has this address.
pub(super) const ROOT: &str = "root";

#[derive(Clone, Default, Deserialize, Serialize)]
#[serde(default, rename_all = "camelCase")]
pub(in crate::pages) struct ReviewQuery {
    /// The name of the PullRequest whose preview is reviewed.
    pub(super) pull_request: Option<String>,
    /// The digest of a plan to compare with.
    pub(super) since: Option<String>,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) search: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) action: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) module: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) cause: String,
    /// The position of one entry, for its text.
    pub(super) entry: Option<usize>,
    #[serde(skip_serializing)]
    pub(super) page: usize,
}

impl ReviewQuery {
    pub(super) fn without_filters(&self) -> Self {
        Self {
            pull_request: self.pull_request.clone(),
            since: self.since.clone(),
            ..Self::default()
        }
    }

    fn matches(&self, entry: &Entry) -> bool {
        let is = |wanted: &str, actual: &str| wanted.is_empty() || wanted == actual;
        is(&self.action, entry.action.id())
            && is(&self.module, module_id(entry))
            && is(&self.cause, entry.cause.map_or("", |cause| cause_names(cause).0))
            && contains_words(&entry.address, &self.search)
    }
}

fn module_id(entry: &Entry) -> &str {
    Some(entry.module())
        .filter(|module| !module.is_empty())
        .unwrap_or(ROOT)
}

pub(super) struct Selection<'a> {
    /// Each entry with its position in the whole list.
    pub(super) page: Page<(usize, &'a Entry)>,
    /// The counts of the whole plan, whatever the filters.
    pub(super) actions: BTreeMap<Action, usize>,
    pub(super) modules: BTreeSet<&'a str>,
    /// The causes that occur in the plan, each as its ID in the query string and its display label.
    pub(super) causes: BTreeSet<(&'static str, &'static str)>,
    pub(super) is_filtered: bool,
}

impl<'a> Selection<'a> {
    pub(super) fn of(list: &'a ChangeList, query: &'a ReviewQuery, url: &str) -> Self {
        let numbered = list.entries.iter().enumerate();
        let selected = Vec::from_iter(numbered.filter(|(_, entry)| query.matches(entry)));
        let (mut actions, mut causes) = (BTreeMap::new(), BTreeSet::new());
        for entry in &list.entries {
            *actions.entry(entry.action).or_default() += 1;
            causes.extend(entry.cause.map(cause_names));
        }
        let modules = BTreeSet::from_iter(list.entries.iter().map(module_id))
            .into_iter()
            .filter(|module| module.len() <= MAX_MODULE_BYTES)
            .take(MAX_LISTED_MODULES);
        Self {
            is_filtered: selected.len() < list.entries.len(),
            page: Page::of(selected, query.page, PAGE_SIZE, &link(url, query)),
            actions,
            modules: modules
                .chain((!query.module.is_empty()).then_some(&*query.module))
                .collect(),
            causes,
        }
    }

    /// The page's entries, by section and then by module.
    pub(super) fn groups(&self) -> Vec<Vec<&[(usize, &'a Entry)]>> {
        let sections = self
            .page
            .items
            .chunk_by(|a, b| a.1.action.section() == b.1.action.section());
        sections
            .map(|section| section.chunk_by(|a, b| a.1.module() == b.1.module()).collect())
            .collect()
    }
}
