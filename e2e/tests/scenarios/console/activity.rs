//! The activity page, the origin of a Run, and the search for an address.

use anyhow::Result;
use ashlar_e2e::Hosts;
use serde_json::json;

use super::{check_page, open_local, start_browser};
use crate::{
    kubectl::plugin_state::apply_searchable,
    observability::attribution::{MODULE, edit, size},
    team::{APP, Team},
};

#[test]
fn a_viewer_finds_who_changed_what_and_where() -> Result<()> {
    let Some(browser) = start_browser()? else {
        return Ok(());
    };
    let (team, hosts) = (Team::new("activity", &[])?, Hosts::start()?);
    let namespace = &team.namespace;
    let commit = hosts.commit("infra", &[("main.tf", MODULE)])?;
    let url = format!("http://{}/git/infra.git", hosts.address("http"));
    namespace.apply_workspace(
        APP,
        &json!({"source": {"git": {"url": url}}, "approval": {"policy": "Auto"}}),
    )?;
    team.wait_applied(1)?;
    apply_searchable(&team)?;
    let _console = open_local(&browser, namespace, "viewer")?;
    browser.wait_for("h1", "Inbox")?;
    let open = |path: &str| {
        let origin = browser.run("return location.origin")?;
        browser.open(&format!("{}{path}", origin.as_str().unwrap_or_default()))
    };

    open("/activity")?;
    browser.wait_for("#activity", "Apply of large")?;
    edit(&team, "author", size(13))?;
    browser.wait_for("#activity", "Failed")?;
    check_page(&browser)?;
    for (query, expected) in [
        ("status=failed&search=var.size", "var.size"),
        ("status=applies&search=author", "By author"),
        ("status=applies&search=terraform_data.b", "Apply of small"),
        ("status=applies&search=another+state", "Unverified"),
    ] {
        open(&format!("/activity?{query}"))?;
        browser.wait_for("#activity", expected)?;
        assert!(!browser.text("#activity")?.contains("large"), "{query}");
        assert_eq!(
            browser.has("#incomplete")?,
            query.contains("terraform_data"),
            "{query}"
        );
    }
    for (link, page) in [("#activity .name", "#log"), ("#heading .button", "#summary")] {
        browser.click(link)?;
        browser.wait_for(page, "")?;
        browser.wait_for("#attribution", "Unverified")?;
        assert!(browser.has(&format!("#attribution a[href$='/infra/commit/{commit}']"))?);
        check_page(&browser)?;
    }

    open("/workspaces?search=terraform_data.b")?;
    browser.wait_for(".fleet", "terraform_data.b[1]")?;
    assert!(!browser.has(".fleet tbody tr + tr .name")?);
    browser.wait_for("#incomplete", "/large omits 4 of its addresses")?;
    browser.wait_for("#incomplete", "Only these namespaces")?;
    check_page(&browser)?;

    namespace.kubectl(&[
        "create",
        "role",
        "lister",
        "--verb=list,watch",
        "--resource=workspaces",
    ])?;
    namespace.kubectl(&[
        "create",
        "rolebinding",
        "lister",
        "--role=lister",
        "--user=lister",
    ])?;
    let _console = open_local(&browser, namespace, "lister")?;
    browser.wait_for("h1", "Inbox")?;
    open("/activity")?;
    browser.wait_for("#results", "you may not list Runs")?;
    assert!(!browser.has("#activity")?);
    Ok(())
}
