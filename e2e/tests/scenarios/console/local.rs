//! `kubectl ashlar ui`.

use std::{fs, os::unix::process::CommandExt as _, process::Command};

use anyhow::Result;
use ashlar_e2e::{Namespace, eventually};
use ashlar_testkit::{browser::Browser, http, local_console::LocalConsole, skip};
use serde_json::json;

use super::{app_path, approval_form, check_page, list, open_local, start_browser};
use crate::team::{APP, Team};

const MARKUP: &str = "<img src=x id=injected>'</pre></textarea>";

// Guards: console session, console local-link, console local-user, console host, console names
// Guards: console markup, route local::redeem
#[test]
fn a_link_signs_in_once_and_only_on_loopback() -> Result<()> {
    let bench = ashlar_e2e::Bench::open()?;
    let mut console = LocalConsole::start(&bench.ashlar, &bench.kubeconfig, &[])?;
    let replaced = console.new_link()?.replace(&console.url(""), "GET ");
    let line = console.new_link()?.replace(&console.url(""), "GET ");
    let send = |line: &str, headers: &[(&str, &str)]| http::send(console.port, line, headers, "");
    let listener = format!("0100007F:{:04X} 00000000:0000 0A", console.port);
    eventually("the console listens only on 127.0.0.1", || {
        Ok(fs::read_to_string("/proc/net/tcp")?.contains(&listener))
    })?;
    assert_eq!(send("GET /", &[])?.status, 401);
    assert_eq!(send(&replaced, &[])?.status, 401);
    assert_eq!(send(&line, &[("Host", "rebound.example")])?.status, 421);
    let first = send(&line, &[])?;
    assert_eq!((first.status, send(&line, &[])?.status), (303, 401));
    let (cookie, attributes) = first.header("set-cookie").split_once(';').unwrap_or_default();
    assert!(attributes.contains("HttpOnly"));
    let page = send("GET /?namespace=default", &[("Cookie", cookie)])?;
    assert!(
        page.status == 200
            && page
                .header("content-security-policy")
                .starts_with("default-src 'none'; script-src 'self';")
    );
    for (path, status) in [
        ("/namespaces/a%2F..%2Fb/runs/c", 400),
        ("/?namespace=A", 400),
        ("/workspaces?page=x", 400),
        ("/namespaces/default/workspaces/absent", 404),
    ] {
        let reply = send(&format!("GET {path}"), &[("Cookie", cookie)])?;
        assert_eq!(
            (reply.status, reply.header("content-type")),
            (status, "text/html; charset=utf-8"),
            "{path}"
        );
    }
    Ok(())
}

// Guards: console local-user
#[test]
fn another_user_of_the_computer_is_refused() -> Result<()> {
    const ROOT: u32 = 0;
    const NOBODY: u32 = 65534;

    if !rustix::process::geteuid().is_root() {
        skip::report("changing the user requires root");
        return Ok(());
    }

    let bench = ashlar_e2e::Bench::open()?;
    let console = LocalConsole::start(&bench.ashlar, &bench.kubeconfig, &[])?;
    let script = format!(
        r"exec 3<>/dev/tcp/127.0.0.1/{} && echo connected && printf 'GET /healthz HTTP/1.0\r\n\r\n' >&3 && cat <&3",
        console.port
    );
    let request_as = |uid| -> Result<String> {
        let mut bash = Command::new("bash");
        bash.args(["-c", &script]).current_dir("/").uid(uid);
        Ok(String::from_utf8(bash.output()?.stdout)?)
    };

    assert!(request_as(ROOT)?.contains("200 OK"));
    let refusal = request_as(NOBODY)?;
    assert!(
        refusal.starts_with("connected\nHTTP/1.1 403 Forbidden\r\n"),
        "{refusal}"
    );
    assert!(refusal.ends_with("without a proxy for 127.0.0.1.\n"), "{refusal}");
    Ok(())
}

// Guards: console decisions, console writes, credentials Kubeconfig
#[test]
fn a_form_keeps_its_digest_when_the_plan_is_replaced() -> Result<()> {
    let Some(browser) = start_browser()? else {
        return Ok(());
    };
    let team = Team::new("stale", &[])?;
    let namespace = &team.namespace;
    team.user("author").write("\"reviewed\"", json!({}))?;
    let reviewed = namespace.pending(APP, "")?;
    let console = open_local(&browser, namespace, "bob")?;
    browser.click(".rows .button")?;
    browser.wait_for(".change", "\"reviewed\"")?;
    assert!(!browser.has("#reconcile")?);
    let form = approval_form(&browser)?;

    team.user("author").write("\"unseen\"", json!({}))?;
    let replacement = namespace.pending(APP, &reviewed)?;
    browser.wait_for("#replaced a", "See what changed")?;
    assert!(browser.has("#approve[disabled]")?);
    browser.run("document.getElementById('decision').disabled = false")?;
    assert_eq!(approval_form(&browser)?, form);
    browser.run(
        "document.getElementById('decision').disabled = false; Object.assign(document.getElementById('approve'), {disabled: false}).click()",
    )?;
    browser.wait_for("h1", "Your decision was not recorded")?;
    assert!(list(namespace, "planapprovals")?.is_empty());

    browser.click("main a")?;
    browser.click("#replaced a")?;
    browser.wait_for(
        "#comparison",
        "terraform_data.rule: the planned value of input differs",
    )?;
    // From the comment, Tab leads to Approve and then to Reject.
    browser.type_text("textarea", "Not yet.\t\t\n")?;
    browser.wait_for("#summary", "Rejected")?;
    let spec = &list(namespace, "planapprovals")?[0]["spec"];
    assert_eq!(
        [&spec["digest"], &spec["approver"], &spec["comment"]],
        [&*replacement, "bob", "Not yet."]
    );

    // A modified diff is not shown to a new console, and cannot be approved.
    let name = namespace.workspace(APP)?["status"]["plan"]["diff"]["name"]
        .as_str()
        .unwrap_or_default()
        .to_owned();
    let mut plan = namespace.get("plans", &name)?.unwrap_or_default();
    namespace.kubectl(&["delete", "plan", &name])?;
    (plan["metadata"], plan["spec"]["text"]) = (json!({"name": name}), json!("No changes."));
    namespace.apply(&plan.to_string())?;
    drop(console);
    let console = open_local(&browser, namespace, "carol")?;
    browser.open(&console.url(&app_path(namespace, "/plan")))?;
    browser.wait_for("main", "Do not rely on Plan")?;
    assert!(browser.has("#reject")? && !browser.has("#approve")?);

    // Nor can a plan whose author has turned off the diff.
    team.user("author")
        .write("\"hidden\"", json!({"history": {"plans": 0}}))?;
    namespace.pending(APP, &replacement)?;
    browser.open(&console.url(&app_path(namespace, "/plan")))?;
    browser.wait_for("#decisions", "An approval here needs the diff")?;
    browser.run("Object.assign(document.getElementById('reject'), {value: 'Approve'}).click()")?;
    browser.wait_for(".problem", "It was not published")?;
    assert_eq!(list(namespace, "planapprovals")?.len(), 1);
    Ok(())
}

// Guards: console markup, console writes
#[test]
fn every_page_is_accessible_live_and_shows_markup_as_text() -> Result<()> {
    let Some(browser) = start_browser()? else {
        return Ok(());
    };
    let team = Team::new("pages", &["allowLocalExec=true"])?;
    let namespace = &team.namespace;
    team.grant("bob", "editor")?;
    let console = open_local(&browser, namespace, "bob")?;
    browser.wait_for("main", "There are no Workspaces here yet")?;
    let gate = namespace.world.path().join("gate");
    create_workspaces(namespace, &gate.to_string_lossy())?;
    browser.wait_for("main", "Needs approval")?;
    browser.wait_for("main", "Reference to undeclared input variable")?;
    browser.wait_for(".rows", "0 of 1 approval")?;
    let groups = browser.text("#results h2")?;
    assert!(groups.trim_start().starts_with("Failed"), "{groups}");
    check_page(&browser)?;

    browser.open(&console.url(&app_path(namespace, "/plan")))?;
    browser.type_text("textarea", MARKUP)?;
    browser.click("#approve")?;
    browser.wait_for("blockquote", MARKUP)?;
    check_markup(&browser, ".change")?;
    let review = browser.url()?;
    browser.click("#decisions a")?;
    browser.wait_for(".timeline", "Running")?;
    browser.wait_for("#log", &format!("(local-exec): {MARKUP}"))?;
    check_markup(&browser, ".timeline")?;
    browser.click(".confirm summary")?;
    browser.click(".confirm button")?;
    eventually("the operator has accepted the cancellation", || {
        let operations = list(namespace, "operations")?;
        Ok(operations
            .iter()
            .any(|cancel| matches!(cancel["status"]["phase"].as_str(), Some("Running" | "Succeeded"))))
    })?;
    assert_eq!(list(namespace, "operations")?[0]["spec"]["requester"], "bob");
    std::fs::write(gate, "")?;
    browser.wait_for("#tab", "Cancelled by bob")?;
    browser.click("#reconcile")?;
    browser.wait_for("#heading", "Needs approval")?;
    check_page(&browser)?;
    browser.open(&review)?;
    browser.wait_for("#summary", "Apply incomplete")?;

    browser.open(&console.url(&app_path(namespace, "/plan")))?;
    browser.click("#approve")?;
    browser.wait_for("#summary", "Applied")?;
    for tab in ["/resources", "/outputs"] {
        browser.open(&console.url(&app_path(namespace, tab)))?;
        check_markup(&browser, "#tab")?;
    }
    assert!(!browser.text("main")?.contains("hunter22"));
    use_buttons(&browser, namespace)?;
    visit_other_pages(&browser, &console, namespace)
}

/// `app` has markup in an address, a value, an output and its log, and its apply waits for the file `gate`.
fn create_workspaces(namespace: &Namespace, gate: &str) -> Result<()> {
    let module = format!(
        r#"locals {{ markup = "{MARKUP}" }}
        resource "terraform_data" "first" {{
          for_each = toset([local.markup])
          input    = local.markup
          provisioner "local-exec" {{
            command     = "echo \"$TEXT\"; while [ ! -e {gate} ]; do sleep 0.2; done"
            environment = {{ TEXT = local.markup }}
          }}
        }}
        resource "terraform_data" "slow" {{ input = terraform_data.first[local.markup].id }}
        output "markup" {{ value = local.markup }}
        output "password" {{
          value     = "hunter22"
          sensitive = true
        }}"#
    );
    let inline = |text: &str| json!({"source": {"inline": {"files": {"main.tf": text}}}});
    namespace.apply_workspace(APP, &inline(&module))?;
    namespace.apply_workspace(
        "broken",
        &inline("output \"a\" {\n  value = \"hunter22-${var.absent}\"\n}\n"),
    )?;
    let mut dependent = inline("");
    dependent["dependsOn"] = json!([{"name": APP}]);
    namespace.apply_workspace("dependent", &dependent)
}

fn check_markup(browser: &Browser, selector: &str) -> Result<()> {
    browser.wait_for(selector, MARKUP)?;
    assert!(!browser.has("#injected")?);
    check_page(browser)
}

fn use_buttons(browser: &Browser, namespace: &Namespace) -> Result<()> {
    browser.click("#suspend")?;
    browser.type_text("#suspension input[name=reason]", "maintenance")?;
    browser.click("#suspension button")?;
    browser.wait_for("#heading", "Suspended")?;
    let suspended = namespace.workspace(APP)?;
    assert_eq!(suspended["spec"]["suspend"], true);
    let record = suspended["metadata"]["annotations"]["ashlar.dev/suspension"].as_str();
    assert!(
        record.is_some_and(|record| record.ends_with("Z: maintenance")),
        "{record:?}"
    );
    browser.click("#resume")?;
    browser.wait_for("#heading", "Ready")
}

fn visit_other_pages(browser: &Browser, console: &LocalConsole, namespace: &Namespace) -> Result<()> {
    let broken = format!("/namespaces/{}/workspaces/broken", namespace.name);
    for (path, selector, expected) in [
        ("/workspaces?status=failed".to_owned(), "tbody", "broken"),
        (
            "/workspaces?search=nothing".to_owned(),
            "main",
            "No Workspace matches",
        ),
        ("/graph".to_owned(), ".node", "dependent"),
        ("/drift".to_owned(), "main", "No drift was detected"),
        (
            app_path(namespace, "/pull-requests"),
            "main",
            "Previews are not enabled",
        ),
        (app_path(namespace, "/plans/00"), "main", "no record of this plan"),
        (format!("{broken}/plan"), "main", "There is no plan"),
        (format!("{broken}/runs"), "#tab", "Failed"),
    ] {
        browser.open(&console.url(&path))?;
        browser.wait_for(selector, expected)?;
        check_page(browser)?;
    }
    browser.click("#tab a")?;
    browser.wait_for(".source", "value = \"…${var.absent}\"")?;
    check_page(browser)
}
