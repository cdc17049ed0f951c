//! Notes on what a user must still supply for a module with a `cloud` block or the `remote` backend.

use ashlar_port::{HCP_HOSTNAME, token_host, token_variable};

use super::supplied::Supplied;
use crate::create::{
    module::RootModule,
    note::Note,
    values::{Assignments, text},
};

pub(in crate::create) fn uses_hcp(module: &RootModule) -> bool {
    matches!(module.backend.as_deref(), Some("cloud" | "remote"))
}

/// The host of HCP Terraform: the `hostname` argument, or for a `cloud` block `TF_CLOUD_HOSTNAME`, or else the default.
fn host<'a>(module: &RootModule, values: &'a Assignments, supplied: &Supplied<'a>) -> &'a str {
    if let Some(host) = text(values, "hostname") {
        return host;
    }
    if module.backend.as_deref() == Some("cloud")
        && let Some(variable) = supplied.env.get("TF_CLOUD_HOSTNAME")
        && let Some(host) = variable["value"].as_str()
    {
        return host;
    }
    HCP_HOSTNAME
}

/// Returns a note about the variables that HCP Terraform stores, and another if no API token is supplied.
pub(super) fn missing(module: &RootModule, values: &Assignments, supplied: &Supplied) -> Vec<Note> {
    let host = host(module, values, supplied);

    // The note names the token's environment variable, whose name contains the host. An invalid host is replaced with
    // `HOST`, because it can be a URL with a credential.
    let is_host = host
        .chars()
        .all(|character| character.is_alphanumeric() || ".-:".contains(character));
    let variable = token_variable(if is_host { host } else { "HOST" });
    let has_token = values.contains_key("token")
        || supplied.may_set(&variable)
        || supplied
            .env
            .keys()
            .any(|name| token_host(name).is_some_and(|other| other.eq_ignore_ascii_case(host)));

    let mut notes = vec![Note::info(
        "Ashlar does not read the variables and credentials that HCP Terraform stores in a workspace or a variable \
         set, including those that override a default. Pass them with --vars-from and --env-from.",
    )];
    if !has_token {
        notes.push(Note::need(
            format!("credentials: {variable}"),
            format!("The state is in HCP Terraform. Pass --env-from with a Secret that has an API token in {variable}."),
        ));
    }
    notes
}
