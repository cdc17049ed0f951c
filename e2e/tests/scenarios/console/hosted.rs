//! The hosted console, with a real issuer and a private API server that trusts it.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator};
use ashlar_testkit::browser::Browser;
use serde_json::json;

use super::{
    access::{self, RESOURCE, VALUE},
    app_path, approval_form, check_page,
    deployment::{self, HostedConsole, email},
    list, start_browser,
};
use crate::team::{APP, User};

/// One scenario, because its control plane, issuer and browser are expensive.
// Guards: console reads, console diffs, console writes, console forms, console cookies, console session-end
// Guards: console tokens, console read-only, credentials Token, credentials Console, route fleet::inbox
// Guards: route fleet::workspaces, route fleet::graph, route fleet::drift, route activity::page
// Guards: route events::stream, route run::page, route pull_request::page, route workspace::overview
// Guards: route workspace::runs, route workspace::failed_apply, route workspace::resources
// Guards: route workspace::outputs, route workspace::pull_requests, route review::latest, route review::page
// Guards: route review::text, route review::decide, route actions::perform
#[test]
fn two_people_sign_in_and_approve_and_others_see_only_what_rbac_allows() -> Result<()> {
    let Some(browser) = start_browser()? else {
        return Ok(());
    };
    let bench = Bench::private()?;
    let (issuer, console, read_only) = deployment::start(&bench)?;
    let namespace = &console.namespace;
    let _operator = Operator::start(namespace, &[])?;
    let digest = prepare(namespace, "1")?;
    grant_roles(namespace)?;
    let review = app_path(namespace, "/plan");

    console.sign_in(&browser, "first", &review)?;
    browser.wait_for(".change", VALUE)?;
    check_cookies(&browser)?;
    reject_foreign_forms(&console, &browser, &issuer.url)?;
    browser.open(&console.url(&review))?;
    browser.type_text("textarea", "Looks right.")?;
    browser.click("#approve")?;
    browser.wait_for("#decisions", "1 of 2 approvals")?;
    browser.open(&console.url(&format!("/?namespace={}", namespace.name)))?;
    browser.wait_for("#results h2", "Waiting for other approvers")?;
    browser.wait_for(".rows", "1 of 2 approvals")?;

    // The same person approves with the plugin too, and counts once.
    User::new(namespace, &email("first")).approve(&digest)?;
    assert_eq!(list(namespace, "planapprovals")?.len(), 2);
    let status = &namespace.wait_reason(APP, "AwaitingApproval")?["status"];
    assert_eq!(status["approval"]["approvers"].as_array().map(Vec::len), Some(1));

    access::check(&console, &browser, namespace, &digest)?;
    check_read_only(&read_only, &browser, namespace, &digest)?;
    access::check(&read_only, &browser, namespace, &digest)?;

    console.sign_in(&browser, "second", &review)?;
    browser.click("#approve")?;
    browser.wait_for("#summary", "Applied")?;
    browser.click("#decisions a")?;
    browser.wait_for(".figures", &format!("by {}, {}", email("first"), email("second")))?;

    expire(&console, &browser, issuer)?;
    assert!(!console.log()?.contains("eyJ"), "the log contains a token");
    Ok(())
}

/// Returns the digest of a plan that needs two approvals.
fn prepare(namespace: &Namespace, version: &str) -> Result<String> {
    let module = format!("resource \"terraform_data\" \"{RESOURCE}\" {{ input = \"{VALUE}-{version}\" }}");
    let earlier = namespace.get("workspaces", APP)?.unwrap_or_default();
    namespace.apply_workspace(
        APP,
        &json!({"source": {"inline": {"files": {"main.tf": module}}}, "approval": {"require": {"count": 2}}}),
    )?;
    namespace.pending(
        APP,
        earlier["status"]["plan"]["digest"].as_str().unwrap_or_default(),
    )
}

fn grant_roles(namespace: &Namespace) -> Result<()> {
    let own = &*namespace.name;
    for (user, role, scope) in [
        ("first", "approver", own),
        ("second", "approver", own),
        ("viewer", "viewer", own),
        ("outsider", "approver", "default"),
    ] {
        let role = format!("--clusterrole=ashlar-{own}-{role}");
        namespace.bench.kubectl(&[
            "create",
            "rolebinding",
            user,
            &role,
            "--user",
            &email(user),
            "-n",
            scope,
        ])?;
    }
    Ok(())
}

fn check_cookies(browser: &Browser) -> Result<()> {
    let cookies = browser.cookies()?;
    assert!(!cookies.is_empty());
    for cookie in cookies {
        assert!(
            cookie["name"]
                .as_str()
                .is_some_and(|name| name.starts_with("__Host-ashlar.")),
            "{cookie}"
        );
        assert_eq!(
            [&cookie["httpOnly"], &cookie["secure"], &cookie["sameSite"]],
            [&json!(true), &json!(true), &json!("Lax")]
        );
    }
    Ok(())
}

/// A form from another site fails even if it knows the CSRF token, and one from the console fails without that token.
fn reject_foreign_forms(console: &HostedConsole, browser: &Browser, other_site: &str) -> Result<()> {
    let (form, cookies, path) = (
        approval_form(browser)?,
        browser.cookie_header()?,
        app_path(&console.namespace, "/decision"),
    );
    assert_eq!(
        console
            .post(
                &path,
                &cookies,
                &console.url(""),
                &form.replace("csrf=", "csrf=x")
            )?
            .status,
        403
    );
    assert_eq!(
        console.post(&path, &cookies, "http://localhost:1", &form)?.status,
        403
    );
    browser.open(other_site)?;
    browser.run(&format!(
        "const form = Object.assign(document.createElement('form'), {{method: 'post', action: {}}});
         for (const [name, value] of new URLSearchParams({})) form.append(Object.assign(document.createElement('input'), {{name, value}}));
         document.body.append(form);
         form.submit();",
        json!(console.url(&path)),
        json!(form)
    ))?;
    browser.wait_for("body", "The form was not sent from the console")?;
    assert!(list(&console.namespace, "planapprovals")?.is_empty());
    browser.errors().map(drop)
}

/// An approver sees the diff and the command, and cannot write even with a valid form.
fn check_read_only(
    console: &HostedConsole,
    browser: &Browser,
    namespace: &Namespace,
    digest: &str,
) -> Result<()> {
    console.sign_in(browser, "second", &app_path(namespace, "/plan"))?;
    browser.wait_for(".change", VALUE)?;
    assert_eq!(
        browser.text("#decisions .command")?,
        format!(
            "kubectl ashlar approve {APP} --digest {digest} -n {}",
            namespace.name
        )
    );
    assert!(!browser.has("#decision")?);
    browser.errors()?;
    check_page(browser)?;
    let csrf = browser.run("return document.querySelector('[name=csrf]').value")?;
    let form = format!(
        "csrf={}&decision=Approve&digest={digest}&inputs=x&action=suspend",
        csrf.as_str().unwrap_or_default()
    );
    for target in ["/decision", "/action"] {
        let reply = console.post(
            &app_path(namespace, target),
            &browser.cookie_header()?,
            &console.url(""),
            &form,
        )?;
        assert!(
            reply.status == 403 && reply.text().contains("read-only"),
            "{}",
            reply.text()
        );
    }
    Ok(())
}

/// A page outlasts its token while the issuer refreshes it. Without the issuer, its updates end and its form fails.
fn expire<Issuer>(console: &HostedConsole, browser: &Browser, issuer: Issuer) -> Result<()> {
    let namespace = &console.namespace;
    prepare(namespace, "2")?;
    browser.open(&console.url(&app_path(namespace, "/plan")))?;
    let (form, first) = (approval_form(browser)?, browser.cookie_header()?);
    ashlar_e2e::eventually("the open page has refreshed its token", || {
        Ok(browser.cookie_header()? != first)
    })?;
    assert_eq!(browser.text("#connection")?, "");
    drop(issuer);
    browser.wait_for("#connection", "Your session has ended")?;
    assert!(browser.has("#decision[disabled]")?);
    let before = list(namespace, "planapprovals")?.len();
    let reply = console.post(
        &app_path(namespace, "/decision"),
        &browser.cookie_header()?,
        &console.url(""),
        &form,
    )?;
    assert_eq!(
        (reply.status, list(namespace, "planapprovals")?.len()),
        (401, before)
    );
    Ok(())
}
