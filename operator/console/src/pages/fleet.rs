//! The pages about many Workspaces: the inbox, the list, the dependency graph and drift.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_client::drift::{self, Group};
use askama::Template;
use axum::{
    extract::{FromRequestParts, Query},
    http::request::Parts,
    response::{IntoResponse, Response},
};
use futures::future::try_join_all;

use super::{
    events::Topic,
    layout::{Layout, link, render},
    paging::Page,
    scope,
    state::Console,
};
use crate::{
    auth::Visitor,
    cluster::fleet::Fleet,
    model::{
        filter::Filter,
        graph::{Graph, NODE_HEIGHT, NODE_WIDTH},
        health::Health,
        summary::Summary,
        text,
    },
    problem::{Problem, Result},
};

pub(super) const PAGE_SIZE: usize = 50;
/// The maximum number of *gaps* to show. A gap is a line that explains why a search for a resource address may have
/// missed Workspaces.
const MAX_GAPS: usize = 6;
/// A row shows this many of the addresses that a search has found.
const MAX_ADDRESSES: usize = 3;
/// The inbox shows this many Workspaces of each status, and links to the rest.
const INBOX_GROUP_SIZE: usize = 10;

/// The Workspaces that the visitor may see, and the request's filter.
pub(super) struct Listing {
    pub(super) visitor: Visitor,
    pub(super) all: Vec<Arc<Summary>>,
    /// False while more Workspaces are being listed.
    pub(super) is_complete: bool,
    pub(super) filter: Filter,
    /// False if no namespace is known in which the user may list Workspaces.
    pub(super) has_access: bool,
    /// The namespaces that are shown. Set only if the user may have access to others, which could not be discovered.
    pub(super) found: Option<Vec<String>>,
    /// The namespaces that were listed. An empty name stands for the whole cluster.
    pub(super) scope: Vec<String>,
    /// The header that makes the browser remember the selected namespace, if it does not yet.
    cookie: Option<[(&'static str, String); 1]>,
}

impl FromRequestParts<Arc<Console>> for Listing {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, console: &Arc<Console>) -> Result<Self> {
        let visitor = parts
            .extensions
            .get::<Visitor>()
            .cloned()
            .ok_or_else(|| Problem::forbidden("Sign in first."))?;
        let Query(mut filter) =
            Query::<Filter>::try_from_uri(&parts.uri).map_err(|error| Problem::invalid(error.body_text()))?;
        filter.namespace = filter.namespace.trim().to_owned();

        let scope::Scope {
            fleets,
            namespaces,
            found,
        } = scope::open(console, &visitor.access, &parts.headers, &filter.namespace).await?;
        let lists = try_join_all(fleets.into_iter().map(Fleet::summaries)).await?;

        Ok(Self {
            visitor,
            has_access: !lists.is_empty(),
            is_complete: lists.iter().all(|list| list.is_complete),
            found,
            scope: namespaces,
            all: lists.into_iter().flat_map(|list| list.items).collect(),
            cookie: scope::remember(&parts.headers, &filter.namespace),
            filter,
        })
    }
}

impl Listing {
    pub(super) fn layout(&self, section: &'static str, title: &str) -> Layout {
        let namespace = &self.filter.namespace;
        let filter = Filter {
            namespace: namespace.clone(),
            ..Filter::default()
        };
        Layout {
            query: link("", &filter),
            ..Layout::new(&self.visitor, section, title, &Topic::of_namespace(namespace))
        }
    }

    pub(super) fn matching(&self) -> impl Iterator<Item = &Summary> {
        self.all
            .iter()
            .map(|summary| &**summary)
            .filter(|summary| self.filter.matches(summary))
    }

    pub(super) fn namespaces(&self) -> BTreeSet<&str> {
        self.all.iter().map(|summary| &*summary.key.namespace).collect()
    }

    /// The addresses of a Workspace that the search has found.
    fn found_addresses<'a>(&self, summary: &'a Summary) -> Vec<&'a str> {
        let query = self.filter.address();
        query
            .iter()
            .flat_map(|query| summary.addresses.find(query))
            .collect()
    }

    /// Why a search for an address may have missed a Workspace.
    pub(super) fn search_gaps(&self) -> Vec<String> {
        let mut gaps = Vec::new();
        if self.filter.address().is_none() || !self.has_access {
            return gaps;
        }

        if self.filter.namespace.is_empty() && self.scope != [""] {
            gaps.push(format!(
                "Only these namespaces were searched: {}.",
                self.scope.join(", ")
            ));
        }
        for summary in &self.all {
            if self.filter.has_labels(summary)
                && let Some(gap) = summary.addresses.gap()
            {
                gaps.push(format!("{} {gap}.", summary.key));
            }
        }

        if gaps.len() > MAX_GAPS {
            let count = gaps.split_off(MAX_GAPS - 1).len();
            gaps.push(format!("{count} more Workspaces have incomplete lists."));
        }
        gaps
    }

    /// The URL of the list with the same filter and another status.
    fn with_status(&self, status: &str) -> String {
        let mut filter = self.filter.clone();
        filter.status = status.to_owned();
        link("/workspaces", &filter)
    }

    /// The matching Workspaces of each status that occurs, most urgent first.
    fn groups(&self) -> Vec<(Health, Vec<&Summary>)> {
        let mut groups = BTreeMap::<_, Vec<_>>::new();
        for summary in self.matching() {
            groups.entry(summary.health).or_default().push(summary);
        }

        let occurring = Health::ALL
            .into_iter()
            .filter_map(|health| Some((health, groups.remove(&health)?)));
        occurring.collect()
    }

    pub(super) fn respond(&self, page: impl Template) -> Result<Response> {
        Ok((self.cookie.clone(), render(page)?).into_response())
    }
}

#[derive(Template)]
#[template(path = "inbox.html")]
struct Inbox<'a> {
    layout: Layout,
    listing: &'a Listing,
    /// The title, the status and the Workspaces of each section.
    sections: Vec<(&'static str, Health, Vec<&'a Summary>)>,
}

pub(super) async fn inbox(listing: Listing) -> Result<Response> {
    let mut sections = Vec::new();
    // The Workspaces that need an approval which this user cannot give.
    let mut others = Vec::new();
    for (health, mut summaries) in listing.groups() {
        summaries.sort_by_key(|summary| summary.since);
        if health == Health::Approval
            && let Some(user) = listing.visitor.access.approver().await?
        {
            (others, summaries) = summaries
                .into_iter()
                .partition(|summary| summary.waits_for_others(&user));
        }
        sections.push((health.label(), health, summaries));
    }

    sections.push(("Waiting for other approvers", Health::Approval, others));
    sections.retain(|(_, health, summaries)| health.needs_person() && !summaries.is_empty());
    listing.respond(Inbox {
        layout: listing.layout("/", "Inbox"),
        listing: &listing,
        sections,
    })
}

#[derive(Template)]
#[template(path = "workspaces.html")]
struct Workspaces<'a> {
    layout: Layout,
    listing: &'a Listing,
    page: Page<&'a Summary>,
}

pub(super) async fn workspaces(listing: Listing) -> Result<Response> {
    let Filter { status, page, .. } = &listing.filter;
    let rows = listing
        .matching()
        .filter(|summary| status.is_empty() || summary.health.id() == status);
    listing.respond(Workspaces {
        layout: listing.layout("/workspaces", "Workspaces"),
        listing: &listing,
        page: Page::of(rows.collect(), *page, PAGE_SIZE, &listing.with_status(status)),
    })
}

#[derive(Template)]
#[template(path = "graph.html")]
struct Dependencies<'a> {
    layout: Layout,
    listing: &'a Listing,
    graph: Graph<'a>,
}

pub(super) async fn graph(listing: Listing) -> Result<Response> {
    let all: Vec<_> = listing.all.iter().map(|summary| &**summary).collect();
    let graph = Graph::of(&all, |summary| listing.filter.matches(summary));
    listing.respond(Dependencies {
        layout: listing.layout("/graph", "Dependencies"),
        listing: &listing,
        graph,
    })
}

#[derive(Template)]
#[template(path = "drift.html")]
struct Drift<'a> {
    layout: Layout,
    listing: &'a Listing,
    page: Page<Group<'a>>,
    omitted: usize,
}

pub(super) async fn drift(listing: Listing) -> Result<Response> {
    let with_drift = listing
        .matching()
        .filter_map(|summary| Some((&summary.key, summary.drift.as_ref()?)));
    let (groups, omitted) = drift::group(with_drift);
    let address = link("/drift", &listing.filter);
    let page = Page::of(groups, listing.filter.page, PAGE_SIZE, &address);
    listing.respond(Drift {
        layout: listing.layout("/drift", "Drift"),
        listing: &listing,
        page,
        omitted,
    })
}
