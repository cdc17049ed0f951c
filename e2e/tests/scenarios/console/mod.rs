//! The web console, in headless Chromium.

mod access;
mod activity;
mod checks;
mod deployment;
mod details;
mod groups;
mod hosted;
mod issuers;
mod local;
mod plans;
mod sessions;

use anyhow::{Result, ensure};
use ashlar_e2e::Namespace;
use ashlar_testkit::{browser::Browser, local_console::LocalConsole, skip};
use serde_json::Value;

use crate::team::APP;

/// Reports the test as skipped if there is no browser.
pub(crate) fn start_browser() -> Result<Option<Browser>> {
    let browser = Browser::start()?;
    if browser.is_none() {
        skip::report("chromium and chromium-driver are not installed");
    }
    Ok(browser)
}

/// Starts `kubectl ashlar ui` as `user`, and signs the browser in.
pub(crate) fn open_local(browser: &Browser, namespace: &Namespace, user: &str) -> Result<LocalConsole> {
    let bench = &namespace.bench;
    let mut console = LocalConsole::start(
        &bench.ashlar,
        &bench.kubeconfig,
        &["-n", &namespace.name, "--as", user],
    )?;
    browser.open(&console.new_link()?)?;
    Ok(console)
}

/// The path of a page of the Workspace `app`.
pub(crate) fn app_path(namespace: &Namespace, rest: &str) -> String {
    format!("/namespaces/{}/workspaces/{APP}{rest}", namespace.name)
}

/// Checks the page with axe-core, on a desktop in the light theme and on a phone in the dark one. No script may have failed.
pub(crate) fn check_page(browser: &Browser) -> Result<()> {
    let url = browser.url()?;
    for (width, theme) in [(390, "dark"), (1280, "light")] {
        browser.emulate(width, theme)?;
        let violations = browser.accessibility_violations()?;
        ensure!(violations.is_empty(), "{url} at {width} pixels: {violations:#?}");
        let is_too_wide = browser.run("return document.documentElement.scrollWidth > innerWidth")?;
        ensure!(is_too_wide == false, "{url} is wider than {width} pixels");
    }
    let errors = browser.errors()?;
    ensure!(errors.is_empty(), "{url}: {errors:#?}");
    Ok(())
}

fn list(namespace: &Namespace, resource: &str) -> Result<Vec<Value>> {
    let path = format!(
        "/apis/ashlar.dev/v1alpha1/namespaces/{}/{resource}",
        namespace.name
    );
    Ok(serde_json::from_value(
        namespace.api().get(&path)?["items"].take(),
    )?)
}

/// The body that the decision form on the page would submit for an approval.
fn approval_form(browser: &Browser) -> Result<String> {
    let body = browser
        .run("return `${new URLSearchParams(new FormData(document.getElementById('decision').form))}`")?;
    Ok(format!("{}&decision=Approve", body.as_str().unwrap_or_default()))
}
