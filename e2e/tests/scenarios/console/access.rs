//! What users without a permission see of a hosted console. The checks are the same whether or not it is read-only.

use anyhow::Result;
use ashlar_e2e::Namespace;
use ashlar_testkit::browser::Browser;
use serde_json::json;

use super::{app_path, deployment::HostedConsole, list};

/// It occurs only in the diff.
pub(super) const VALUE: &str = "value-in-the-diff";
/// The name of a resource, which the status also has.
pub(super) const RESOURCE: &str = "confidential_name";

/// Requests a page as a script does. A stream's body is not read.
fn fetch(browser: &Browser, path: &str) -> Result<(u64, String)> {
    let script = format!(
        "return (async () => {{
            const response = await fetch({});
            const isStream = response.headers.get('content-type') === 'text/event-stream';
            return [response.status, isStream ? `${{await response.body.cancel()}}` : await response.text()];
        }})()",
        json!(path)
    );
    Ok(serde_json::from_value(browser.run(&script)?)?)
}

/// An approver must have opened the plan before, so that the console has cached its diff.
pub(super) fn check(
    console: &HostedConsole,
    browser: &Browser,
    namespace: &Namespace,
    digest: &str,
) -> Result<()> {
    let (name, hex) = (&namespace.name, digest.trim_start_matches("sha256:"));
    let run = list(namespace, "runs")?[0]["metadata"]["name"]
        .as_str()
        .unwrap_or_default()
        .to_owned();
    let (review, text) = (
        app_path(namespace, &format!("/plans/{hex}")),
        app_path(namespace, &format!("/plans/{hex}/text")),
    );
    let mut pages = Vec::from(
        [
            "",
            "/plan",
            "/runs",
            "/failed-apply",
            "/resources",
            "/outputs",
            "/pull-requests",
        ]
        .map(|tab| app_path(namespace, tab)),
    );
    pages.extend(
        ["/", "/workspaces", "/graph", "/drift", "/activity", "/events"]
            .map(|path| format!("{path}?namespace={name}")),
    );
    pages.extend(
        [
            "workspace=app",
            &format!("run={run}"),
            "pullRequests=true",
            "activity=true",
        ]
        .map(|topic| format!("/events?namespace={name}&{topic}")),
    );
    pages.extend([
        review.clone(),
        format!("{review}?since={digest}"),
        format!("/namespaces/{name}/runs/{run}"),
    ]);

    console.sign_in(browser, "viewer", &review)?;
    browser.wait_for("main", "The diff is not available")?;
    assert!(browser.text("main")?.contains(RESOURCE));
    assert!(!browser.has("#approve, #reject, #reconcile, #suspend")?);
    assert_eq!(fetch(browser, &text)?.0, 403);
    check_forms_are_denied(console, browser, namespace, digest)?;
    for page in &pages {
        let (status, body) = fetch(browser, page)?;
        assert!(status == 200 && !body.contains(VALUE), "{page}: {status} {body}");
    }

    console.sign_in(browser, "outsider", "/?namespace=default")?;
    browser.wait_for("main", "There are no Workspaces here yet")?;
    pages.extend([
        text,
        format!("/namespaces/{name}/pull-requests/infra-1"),
        format!("/namespaces/{name}/workspaces/absent"),
    ]);
    for page in &pages {
        let (status, body) = fetch(browser, page)?;
        assert!(
            status == 403 && !body.contains(VALUE) && !body.contains(RESOURCE),
            "{page}: {status} {body}"
        );
    }
    for page in [
        "/",
        "/workspaces",
        "/workspaces?search=app",
        "/graph",
        "/drift",
        "/activity",
    ] {
        let (status, body) = fetch(browser, page)?;
        assert!(
            status == 200 && !body.contains(name.as_str()),
            "{page}: {status} {body}"
        );
    }
    // The stream of the user's own fleet has its initial event, and none for a change in the other namespace.
    browser.run("window.seen = 0; new EventSource('/events').onmessage = () => window.seen++")?;
    let settle =
        || browser.run("return new Promise((resolve) => setTimeout(() => resolve(window.seen), 2500))");
    let before = settle()?;
    namespace.patch(
        "app",
        &json!({"metadata": {"labels": {"probe": console.namespace.name}}}),
    )?;
    assert_eq!(settle()?, before);
    Ok(())
}

/// The forms are valid, so only the missing permission can stop them.
fn check_forms_are_denied(
    console: &HostedConsole,
    browser: &Browser,
    namespace: &Namespace,
    digest: &str,
) -> Result<()> {
    let csrf = browser.run("return document.querySelector('[name=csrf]').value")?;
    let csrf = csrf.as_str().unwrap_or_default();
    let form = format!("csrf={csrf}&decision=Reject&digest={digest}&action=suspend");

    for target in ["/decision", "/action"] {
        let path = app_path(namespace, target);
        let reply = console.post(&path, &browser.cookie_header()?, &console.url(""), &form)?;

        let text = reply.text();
        assert_eq!(reply.status, 403, "{target}: {text}");
        assert!(text.contains("You do not have access"), "{target}: {text}");
    }

    Ok(())
}
