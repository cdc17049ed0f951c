//! Two hosted consoles with Gitea as their issuer. The API server trusts only the tokens of the first.

use std::{
    fs::{self, File},
    net::TcpListener,
    process::Child,
};

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, eventually};
use ashlar_testkit::{
    browser::Browser,
    git_hosts::{Issuer, OidcClient},
    http::{self, Reply},
};
use tempfile::TempDir;

/// Short, so that the tests also refresh tokens and outlast them.
const TOKEN_SECONDS: u32 = 20;
pub(super) const USERS: [&str; 4] = ["first", "second", "viewer", "outsider"];

pub(super) fn email(user: &str) -> String {
    format!("{user}@example.test")
}

pub(super) struct HostedConsole {
    /// The namespace of its release.
    pub(super) namespace: Namespace,
    port: u16,
    process: Child,
    directory: TempDir,
}

/// Returns the issuer, the console that it can approve with, and the read-only console. Both show the first one's namespace.
pub(super) fn start(bench: &Bench) -> Result<(Issuer, HostedConsole, HostedConsole)> {
    let cluster = bench.private_cluster()?;
    let listeners = [
        TcpListener::bind(ashlar_testkit::ports::reserve()?)?,
        TcpListener::bind(ashlar_testkit::ports::reserve()?)?,
    ];
    let ports = [
        listeners[0].local_addr()?.port(),
        listeners[1].local_addr()?.port(),
    ];
    let redirects = ports.map(|port| format!("{}/auth/callback", origin(port)));
    let issuer = Issuer::start(
        &ashlar_e2e::tool("ASHLAR_GITEA")?,
        &cluster.serving_certificate(),
        &USERS,
        &redirects,
        TOKEN_SECONDS,
    )?;
    cluster.trust_issuer(&issuer.url, &issuer.clients[0].id)?;
    let ca = fs::read_to_string(cluster.certificate_authority())?;
    let [first, second] = listeners;
    let trusted = HostedConsole::start(
        bench,
        (&issuer.url, &ca),
        &issuer.clients[0],
        first,
        String::from("console.readOnly=false"),
    )?;
    // The Roles of two releases with the same name would collide in the watched namespace.
    let values = format!(
        "console.readOnly=true,fullnameOverride=second,watchNamespaces={{{},default}}",
        trusted.namespace.name
    );
    let read_only = HostedConsole::start(bench, (&issuer.url, &ca), &issuer.clients[1], second, values)?;
    Ok((issuer, trusted, read_only))
}

/// The issuer is on 127.0.0.1, which is another site.
fn origin(port: u16) -> String {
    format!("http://localhost:{port}")
}

impl HostedConsole {
    pub(super) fn start(
        bench: &Bench,
        (issuer, ca): (&str, &str),
        client: &OidcClient,
        reserved: TcpListener,
        values: String,
    ) -> Result<Self> {
        let (port, directory) = (reserved.local_addr()?.port(), tempfile::tempdir()?);
        let all = [
            format!(
                "console.enabled=true,console.url={},console.oidc.issuer={issuer},console.oidc.clientID={}",
                origin(port),
                client.id
            ),
            values,
        ];
        let namespace = Namespace::with_values(bench, "console", &all)?;
        fs::write(directory.path().join("clientSecret"), &client.secret)?;
        fs::write(directory.path().join("ca.crt"), ca)?;
        let mut command = namespace
            .release()
            .console(&bench.ashlar, directory.path(), port)?;
        drop(reserved);
        let process = command
            .stderr(File::create(directory.path().join("log"))?)
            .spawn()?;
        let console = Self {
            namespace,
            port,
            process,
            directory,
        };
        eventually("the console is ready", || {
            Ok(http::send(port, "GET /healthz", &[], "").is_ok())
        })?;
        Ok(console)
    }

    pub(super) fn url(&self, path: &str) -> String {
        origin(self.port) + path
    }

    pub(super) fn log(&self) -> Result<String> {
        Ok(fs::read_to_string(self.directory.path().join("log"))?)
    }

    /// Opens a page in a new session, which leads through the issuer's form and back.
    pub(super) fn sign_in(&self, browser: &Browser, user: &str, path: &str) -> Result<()> {
        browser.open("about:blank")?;
        browser.clear_cookies()?;
        browser.open(&self.url(path))?;
        browser.type_text("#user_name", user)?;
        browser.type_text("#password", &format!("{}\n", Issuer::PASSWORD))?;
        browser.wait_for("#authorize-app, .brand", "")?;
        if browser.has("#authorize-app")? {
            browser.click("#authorize-app")?;
        }
        browser.wait_for(".brand", "Ashlar")?;
        // The API server reads the issuer's keys some seconds after its start.
        eventually("the user is signed in", || {
            if !browser.has(".user")? {
                browser.open(&self.url(path))?;
            }
            Ok(browser.text(".user")? == email(user))
        })
    }

    pub(super) fn get(&self, path: &str, cookies: &str) -> Result<Reply> {
        let host = format!("localhost:{}", self.port);
        http::send(
            self.port,
            &format!("GET {path}"),
            &[("Host", &host), ("Cookie", cookies)],
            "",
        )
    }

    /// Sends a form with the given cookies and origin.
    pub(super) fn post(&self, path: &str, cookies: &str, origin: &str, form: &str) -> Result<Reply> {
        let host = format!("localhost:{}", self.port);
        let headers = [
            ("Host", &*host),
            ("Cookie", cookies),
            ("Origin", origin),
            ("Content-Type", "application/x-www-form-urlencoded"),
        ];
        http::send(self.port, &format!("POST {path}"), &headers, form)
    }
}

impl Drop for HostedConsole {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
