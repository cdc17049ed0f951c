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
    /// Where the user may list Workspaces, but not Runs.
    forbidden: Vec<&'a str>,
}

impl Activity<'_> {
    fn count(&self, status: &str) -> usize {
        self.matching.iter().filter(|run| run.has_status(status)).count()
    }

    /// A name such as `env.REGION` or `jane.doe` is also a valid address.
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
    let (access, filter) = (&listing.visitor.access, &listing.filter);
    let fleets = scope::open_runs(&console, access, listing.scope.clone()).await?;
    let mut forbidden = Vec::new();
    for (namespace, fleet) in listing.scope.iter().zip(&fleets) {
        let name = if namespace.is_empty() {
            "all namespaces"
        } else {
            namespace
        };
        forbidden.extend(fleet.is_none().then_some(name));
    }
    let lists = try_join_all(fleets.into_iter().flatten().map(Fleet::summaries)).await?;
    let mut matching = Vec::from_iter(lists.iter().flat_map(|(runs, _)| runs).map(|run| &**run));
    matching.sort_by_key(|run| Reverse(run.time));
    let is_truncated = matching.len() > MAX_RUNS;
    matching.truncate(MAX_RUNS);

    let labelled = listing.all.iter().filter(|summary| filter.has_labels(summary));
    let workspaces = BTreeMap::from_iter(labelled.map(|summary| {
        (
            (&*summary.key.namespace, &*summary.key.name),
            filter.matches(summary),
        )
    }));
    matching.retain(|run| match workspaces.get(&(&*run.namespace, run.workspace())) {
        Some(is_found) => *is_found || run.mentions(&filter.search),
        None => filter.label.is_empty() && run.mentions(&filter.search),
    });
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
        is_loading: lists.iter().any(|(_, is_complete)| !is_complete),
        is_truncated,
        forbidden,
    })
}
