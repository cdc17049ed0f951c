//! The Runs of many Workspaces, newest first.

use std::{cmp::Reverse, collections::BTreeMap};

use askama::Template;
use axum::{extract::State, response::Response};
use futures::future::try_join_all;

use super::{
    events::Topic,
    fleet::{Listing, PAGE_SIZE},
    layout::{Layout, link},
    paging::Page,
    scope,
    state::Shared,
    tone::Tone,
};
use crate::{
    cluster::fleet::Fleet,
    model::{
        activity::{MAX_RUNS, RunSummary, STATUSES},
        filter::Filter,
        summary::Counts,
        text,
    },
    problem::Result,
};

const PATH: &str = "/activity";

#[derive(Template)]
#[template(path = "activity.html")]
struct Activity<'a> {
    layout: Layout,
    listing: &'a Listing,
    /// The Runs that match the filter, whatever their status.
    matching: Vec<&'a RunSummary>,
    page: Page<&'a RunSummary>,
    is_loading: bool,
    is_truncated: bool,
    /// The namespaces in which the user may list Workspaces, but not Runs.
    forbidden: Vec<&'a str>,
}

impl Activity<'_> {
    fn count(&self, status: &str) -> usize {
        self.matching.iter().filter(|run| run.has_status(status)).count()
    }

    /// Whether the search term occurs in the text of a Run. If so, the page omits its warning that a search for a
    /// resource address may be incomplete.
    ///
    /// The syntax of the term does not show what the user meant, because a name such as `env.REGION` or `jane.doe` is
    /// also a valid resource address.
    fn is_text_search(&self) -> bool {
        let search = &self.listing.filter.search;
        self.matching.iter().any(|run| run.mentions(search))
    }

    fn with_status(&self, status: &str) -> String {
        let status = status.to_owned();
        link(
            PATH,
            &Filter {
                status,
                ..self.listing.filter.clone()
            },
        )
    }
}

pub(super) async fn page(State(console): Shared, listing: Listing) -> Result<Response> {
    let access = &listing.visitor.access;
    let filter = &listing.filter;
    let fleets = scope::open_runs(&console, access, listing.scope.clone()).await?;
    let forbidden = forbidden_namespaces(&listing.scope, &fleets);
    let lists = try_join_all(fleets.into_iter().flatten().map(Fleet::summaries)).await?;

    let mut matching: Vec<_> = lists
        .iter()
        .flat_map(|list| &list.items)
        .map(|run| &**run)
        .collect();
    matching.sort_by_key(|run| Reverse(run.time));
    let is_truncated = matching.len() > MAX_RUNS;
    matching.truncate(MAX_RUNS);
    retain_matching(&mut matching, &listing);

    let rows = matching
        .iter()
        .copied()
        .filter(|run| run.has_status(&filter.status));
    let topic = Topic {
        activity: true,
        ..Topic::of_namespace(&filter.namespace)
    };
    listing.respond(Activity {
        layout: Layout {
            events: Some(link("/events", &topic)),
            ..listing.layout(PATH, "Activity")
        },
        listing: &listing,
        page: Page::of(rows.collect(), filter.page, PAGE_SIZE, &link(PATH, filter)),
        matching,
        is_loading: lists.iter().any(|list| !list.is_complete),
        is_truncated,
        forbidden,
    })
}

/// The namespaces of `scope` in which the user may not list Runs. `fleets` has `None` at their positions.
fn forbidden_namespaces<'a>(scope: &'a [String], fleets: &[Option<Fleet<RunSummary>>]) -> Vec<&'a str> {
    let mut forbidden = Vec::new();
    for (namespace, fleet) in scope.iter().zip(fleets) {
        if fleet.is_none() {
            forbidden.push(if namespace.is_empty() {
                "all namespaces"
            } else {
                namespace
            });
        }
    }
    forbidden
}

/// Keeps the Runs that meet two conditions: their Workspace has the filter's labels, and the search matches either the
/// Run or its Workspace.
fn retain_matching(runs: &mut Vec<&RunSummary>, listing: &Listing) {
    let filter = &listing.filter;
    let mut workspace_matches = BTreeMap::new();
    for summary in listing.all.iter().filter(|summary| filter.has_labels(summary)) {
        workspace_matches.insert(
            (&*summary.key.namespace, &*summary.key.name),
            filter.matches(summary),
        );
    }

    runs.retain(
        |run| match workspace_matches.get(&(&*run.namespace, run.workspace())) {
            Some(is_match) => *is_match || run.mentions(&filter.search),
            // The Workspace lacks the labels, or no longer exists.
            None => filter.label.is_empty() && run.mentions(&filter.search),
        },
    );
}
