//! Lists the workspaces that a `cloud` block or a `remote` backend admits, by their tags, project or name prefix.
//!
//! A block *admits* the HCP Terraform workspaces that its `workspaces` block selects. The list is used to verify the
//! selected workspace, and to suggest names in errors.
//!
//! The tags are sent to the server as filters instead of being compared here, because workspaces also inherit the tags of
//! their project.

use ashlar_net::address::{encode, encode_pairs};
use ashlar_port::HcpWorkspaces;
use serde_json::Value;

use super::{
    api::Api,
    locate::{HcpState, is_name},
};
use crate::error::{FetchError, Result};

const MAX_PAGES: u32 = 50;
const MAX_SUGGESTIONS: usize = 10;

/// Fails if the workspace `name` lacks the block's tags, because it then belongs to another stack.
pub(super) async fn check_tags(api: &Api<'_>, state: &HcpState, name: &str) -> Result<()> {
    if !matches!(
        state.selector,
        HcpWorkspaces::Tags(_) | HcpWorkspaces::TagValues(_)
    ) {
        return Ok(());
    }

    let names = list(api, state, name, MAX_PAGES).await?;
    if names.iter().any(|listed| listed.eq_ignore_ascii_case(name)) {
        return Ok(());
    }
    Err(FetchError::absent(format!(
        "The workspace does not have the tags or project of the cloud block, so it may belong to another stack. Check \
         spec.terraformWorkspace.{}",
        suggestions(api, state).await
    )))
}

/// A sentence for the end of an error message that names some of the admitted workspaces. It starts with a space, and is
/// empty if none can be listed.
pub(super) async fn suggestions(api: &Api<'_>, state: &HcpState) -> String {
    let prefix = match &state.selector {
        HcpWorkspaces::Name(_) | HcpWorkspaces::Any => return String::new(),
        HcpWorkspaces::Prefix(prefix) => prefix.as_str(),
        HcpWorkspaces::Tags(_) | HcpWorkspaces::TagValues(_) => "",
    };

    let mut names = list(api, state, prefix, 1).await.unwrap_or_default();
    names.retain(|name| name.starts_with(prefix));
    names.truncate(MAX_SUGGESTIONS);
    if names.is_empty() {
        return String::new();
    }
    format!(" The matching workspaces include: {}.", names.join(", "))
}

/// The names that contain `text`, among the workspaces with the block's tags and project.
async fn list(api: &Api<'_>, state: &HcpState, text: &str, max_pages: u32) -> Result<Vec<String>> {
    let mut query = tag_filters(&state.selector);
    query.push(("search[name]".to_owned(), text.to_owned()));
    if let Some(id) = project_id(api, state).await? {
        query.push(("filter[project][id]".to_owned(), id));
    }
    query.retain(|(_, value)| !value.is_empty());

    let mut names = Vec::new();
    for page in 1..=max_pages {
        let page = page.to_string();
        let filters = query.iter().map(|(name, value)| (name.as_str(), value.as_str()));
        let query = encode_pairs(filters.chain([("page[size]", "100"), ("page[number]", page.as_str())]));
        let path = format!("organizations/{}/workspaces?{query}", state.organization);

        let document = api.document(&path).await?.ok_or_else(|| api.invalid_response())?;
        let listed = items(&document).filter_map(|item| item["attributes"]["name"].as_str());
        names.extend(listed.filter(|name| is_name(name)).map(str::to_owned));
        if document["meta"]["pagination"]["next-page"].is_null() {
            break;
        }
    }
    Ok(names)
}

fn tag_filters(selector: &HcpWorkspaces) -> Vec<(String, String)> {
    let mut filters = Vec::new();
    match selector {
        HcpWorkspaces::Tags(tags) => filters.push(("search[tags]".to_owned(), tags.join(","))),
        HcpWorkspaces::TagValues(tags) => {
            for (index, (key, value)) in tags.iter().enumerate() {
                filters.push((format!("filter[tagged][{index}][key]"), key.clone()));
                filters.push((format!("filter[tagged][{index}][value]"), value.clone()));
            }
        }
        HcpWorkspaces::Any | HcpWorkspaces::Name(_) | HcpWorkspaces::Prefix(_) => {}
    }
    filters
}

/// The ID of the block's project. Returns `None` if the block names none, or if the project is not found. A token that
/// is limited to certain workspaces may be unable to see their project. The listing is then not restricted to a
/// project.
async fn project_id(api: &Api<'_>, state: &HcpState) -> Result<Option<String>> {
    let Some(name) = &state.project else {
        return Ok(None);
    };
    let path = format!(
        "organizations/{}/projects?{}={}",
        state.organization,
        encode("filter[names]"),
        encode(name)
    );
    let document = api.document(&path).await?.unwrap_or_default();
    let project = items(&document).find(|project| project["attributes"]["name"] == name.as_str());
    Ok(project
        .and_then(|project| project["id"].as_str())
        .map(str::to_owned))
}

fn items(document: &Value) -> impl Iterator<Item = &Value> {
    document["data"].as_array().into_iter().flatten()
}
