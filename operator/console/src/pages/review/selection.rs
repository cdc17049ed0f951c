//! The changes that a review's filters select. Pure.
//!
//! In a `ChangeList`, an *entry* is one change, and a *group* has the entries with identical changes as its *members*.
//! A row of the page shows the selected members of one group. URLs refer to entries and groups by their position in the
//! list.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_review::{Action, ChangeList, Entry, cause_names};
use serde::{Deserialize, Serialize};

use super::rows::Row;
use crate::pages::{layout::link, paging::Page};

const PAGE_SIZE: usize = 50;
/// The maximum number of members that one page lists, summed over its groups. This bounds the page's size. A group with
/// more members than it can list has a link to the rest.
const MAX_MEMBERS_PER_PAGE: usize = 150;
const MAX_MEMBERS_PER_GROUP: usize = 10;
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
    /// The position of a group. If set, only that group is shown, with one row for each member.
    pub(super) group: Option<usize>,
    /// The position of the entry whose diff text is requested.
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

    fn matches(&self, list: &ChangeList, entry: &Entry) -> bool {
        let is = |wanted: &str, actual: &str| wanted.is_empty() || wanted == actual;
        entry.actions().any(|action| is(&self.action, action.id()))
            && is(&self.module, module_id(entry))
            && is(&self.cause, entry.cause.map_or("", |cause| cause_names(cause).0))
            && list.matches(entry, &self.search)
    }
}

fn module_id(entry: &Entry) -> &str {
    match entry.module() {
        "" => ROOT,
        module => module,
    }
}

pub(super) struct Selection<'a> {
    pub(super) page: Page<Row<'a>>,
    /// The number of selected changes, on all pages.
    pub(super) count: usize,
    /// The number of members that each group lists.
    pub(super) listed_members: usize,
    /// The number of changes with each action in the whole plan, regardless of the filters.
    pub(super) actions: BTreeMap<Action, usize>,
    /// The modules that the module filter offers.
    pub(super) modules: BTreeSet<&'a str>,
    /// The causes that occur in the plan, each as its ID in the query string and its display label.
    pub(super) causes: BTreeSet<(&'static str, &'static str)>,
    pub(super) is_filtered: bool,
}

impl<'a> Selection<'a> {
    pub(super) fn of(list: &'a ChangeList, query: &'a ReviewQuery, url: &str) -> Self {
        let rows = select_rows(list, query);
        let count = rows.iter().map(|row| row.members.len()).sum();
        let page = Page::of(rows, query.page, PAGE_SIZE, &link(url, query));
        let groups = page.items.iter().filter(|row| row.is_group()).count();

        let mut actions = BTreeMap::new();
        let mut causes = BTreeSet::new();
        for entry in &list.entries {
            for action in entry.actions() {
                *actions.entry(action).or_default() += 1;
            }
            causes.extend(entry.cause.map(cause_names));
        }

        let all_modules: BTreeSet<_> = list.entries.iter().map(module_id).collect();
        let listed = all_modules
            .into_iter()
            .filter(|module| module.len() <= MAX_MODULE_BYTES);
        let mut modules: BTreeSet<_> = listed.take(MAX_LISTED_MODULES).collect();
        // The selected module is always listed.
        if !query.module.is_empty() {
            modules.insert(&query.module);
        }

        Self {
            is_filtered: count < list.entries.len() || query.group.is_some(),
            page,
            count,
            listed_members: (MAX_MEMBERS_PER_PAGE / groups.max(1)).min(MAX_MEMBERS_PER_GROUP),
            actions,
            modules,
            causes,
        }
    }

    /// The page's rows, by section.
    pub(super) fn sections(&self) -> Vec<&[Row<'a>]> {
        self.page
            .items
            .chunk_by(|a, b| a.section() == b.section())
            .collect()
    }
}

/// Returns a row for each group with a matching member. If the query names one group, each of its matches gets a row instead.
fn select_rows<'a>(list: &'a ChangeList, query: &ReviewQuery) -> Vec<Row<'a>> {
    let mut rows = Vec::new();
    for (position, group) in list.groups.iter().enumerate() {
        let members = group
            .members
            .iter()
            .map(|member| (*member, &list.entries[*member]));
        let members = members.filter(|(_, entry)| query.matches(list, entry));
        let row = |members| Row {
            position,
            group,
            members,
        };

        match query.group {
            None => rows.push(row(members.collect())),
            Some(wanted) if wanted == position => rows.extend(members.map(|member| row(vec![member]))),
            Some(_) => {}
        }
    }
    rows.retain(|row| !row.members.is_empty());
    rows
}

#[cfg(test)]
mod tests {
    use ashlar_api::PlanReview;
    use serde_json::json;

    use super::*;

    /// Each block has 60 equal updates. The very first is also an import.
    fn updates(blocks: usize) -> ChangeList {
        let (mut text, mut changes) = (String::new(), Vec::new());
        for index in 0..blocks * 60 {
            let (block, key) = (index / 60, index % 60);
            let (address, value) = (format!("a.b{block}[{key}]"), format!("new{block}"));
            text += &format!("  # {address} will be updated in-place\n  ~ resource \"a\" \"b{block}\" {{\n");
            text += &format!("      ~ c = \"old\" -> \"{value}\"\n    }}\n\n");
            let mut change = json!({"actions": ["update"], "before": {"c": "old"}, "after": {"c": value}});
            if index == 0 {
                change["importing"] = json!({"id": "1"});
            }
            changes.push(json!({"address": address, "change": change}));
        }
        ChangeList::of(PlanReview::default().prepend_to(&text, json!({"resource_changes": changes}))).unwrap()
    }

    #[test]
    fn filters_select_members_and_a_group_has_pages() {
        let list = updates(2);
        for (text, expected) in [
            ("", &[1, 59, 60][..]),
            ("action=update", &[1, 59, 60]),
            ("action=import", &[1]),
            ("search=NEW1", &[60]),
            ("search=new1+[5", &[11]),
            ("group=2&page=2", &[1; 10]),
            ("group=2&search=[5", &[1; 11]),
            ("group=3", &[]),
        ] {
            let query = serde_urlencoded::from_str(text).unwrap();
            let rows = Selection::of(&list, &query, "").page.items;
            assert_eq!(
                Vec::from_iter(rows.iter().map(|row| row.members.len())),
                expected,
                "{text}"
            );
        }
    }

    #[test]
    fn a_page_of_large_groups_is_bounded() {
        let (list, query) = (updates(60), ReviewQuery::default());
        let selection = Selection::of(&list, &query, "");
        assert_eq!(
            (
                selection.count,
                selection.page.items.len(),
                selection.listed_members
            ),
            (3600, PAGE_SIZE, 3)
        );
    }
}
