//! The operations of GitLab's API, written from its documentation. Only parameters that the stand-in honours are listed.

use serde_json::{Map, Value, json};

use super::commits::STATES;
use crate::git_hosts::stand_in::description::Operation;

pub(in crate::git_hosts::stand_in) fn operations() -> Vec<Operation> {
    let string = |name: &'static str| (name, json!({"type": "string"}));
    let one_of = |name: &'static str, values: &[&str]| (name, json!({"type": "string", "enum": values}));
    let (page, per_page) = (
        ("page", json!({"type": "integer"})),
        ("per_page", json!({"type": "integer"})),
    );
    let pages = [page.clone(), per_page.clone()];
    let sort = one_of("sort", &["asc", "desc"]);
    let listing = [
        page.clone(),
        per_page.clone(),
        sort.clone(),
        one_of("order_by", &["created_at", "updated_at"]),
    ];
    let filters = [
        one_of("state", &["opened", "closed", "locked", "merged", "all"]),
        one_of("scope", &["all"]),
        string("source_branch"),
        string("target_branch"),
    ];
    let status_filters = [
        page,
        per_page,
        sort,
        one_of("order_by", &["id"]),
        string("ref"),
        string("name"),
        ("all", json!({"type": "boolean"})),
    ];
    let status = [
        one_of("state", &STATES),
        string("ref"),
        string("name"),
        string("context"),
        string("description"),
        string("target_url"),
        ("pipeline_id", json!({"type": "integer"})),
    ];
    let merge_request = "/projects/{id}/merge_requests/{iid}";
    let (notes, note) = (
        format!("{merge_request}/notes"),
        format!("{merge_request}/notes/{{note_id}}"),
    );
    vec![
        operation("GET", "/user", &[], &[]),
        operation("GET", "/projects/{id}", &[], &[]),
        operation(
            "GET",
            "/projects/{id}/merge_requests",
            &[listing.clone(), filters].concat(),
            &[],
        ),
        operation("GET", merge_request, &[], &[]),
        operation("GET", &format!("{merge_request}/approvals"), &[], &[]),
        operation("GET", &format!("{merge_request}/reviewers"), &pages, &[]),
        operation("GET", &format!("{merge_request}/diffs"), &pages, &[]),
        operation(
            "GET",
            &format!("{merge_request}/resource_state_events"),
            &pages,
            &[],
        ),
        operation(
            "GET",
            "/projects/{id}/repository/commits",
            &[pages.clone(), [string("ref_name"), string("path")]].concat(),
            &[],
        ),
        operation(
            "GET",
            "/projects/{id}/repository/files/{file_path}",
            &[string("ref")],
            &["ref"],
        ),
        operation("GET", &notes, &listing, &[]),
        operation("POST", &notes, &[string("body")], &["body"]),
        operation("GET", &note, &[], &[]),
        operation("PUT", &note, &[string("body")], &["body"]),
        operation(
            "GET",
            "/projects/{id}/repository/merge_base",
            &[string("refs[]")],
            &["refs[]"],
        ),
        operation(
            "GET",
            "/projects/{id}/repository/commits/{sha}/statuses",
            &status_filters,
            &[],
        ),
        operation("POST", "/projects/{id}/statuses/{sha}", &status, &["state"]),
    ]
}

/// A write accepts its parameters in the query or in the body.
fn operation(method: &str, template: &str, parameters: &[(&str, Value)], required: &[&str]) -> Operation {
    let query: Map<String, Value> = parameters
        .iter()
        .map(|(name, schema)| ((*name).to_owned(), schema.clone()))
        .collect();
    let integers = ["iid", "note_id"].map(|name| (name.to_owned(), json!({"type": "integer"})));
    Operation {
        method: method.to_owned(),
        template: template.to_owned(),
        multi_segment: None,
        path: Map::from_iter(integers),
        body: if method == "GET" {
            Value::Null
        } else {
            json!({"type": "object", "properties": query})
        },
        query,
        required: required.iter().map(|&name| name.to_owned()).collect(),
    }
}
