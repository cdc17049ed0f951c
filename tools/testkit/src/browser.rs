//! Headless Chromium, driven through WebDriver. It can reach only loopback.

use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};
use std::{fs, thread};

use anyhow::{Context, Result, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rustix::process::{Pid, Signal, kill_process_group};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::tools::{self, Group};
use crate::{http, process};

/// The member of a WebDriver response that identifies an element.
const ELEMENT: &str = "element-6066-11e4-a52e-4f735466cecf";
const TIMEOUT: Duration = Duration::from_secs(120);
/// The builds of Chromium, in order of preference. The shell has the same engine, and needs about half the CPU time.
const PROGRAMS: [&str; 2] = ["chromium-headless-shell", "chromium"];
const FLAGS: [&str; 11] = [
    "--headless",
    // CI runs as root.
    "--no-sandbox",
    "--disable-gpu",
    "--disable-dev-shm-usage",
    "--disable-crash-reporter",
    "--disable-quic",
    "--disable-background-networking",
    "--disable-component-update",
    "--no-proxy-server",
    "--hide-scrollbars",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
];

/// One browser with an empty profile. Dropping it ends its processes.
pub struct Browser {
    driver: Child,
    port: u16,
    session: String,
    _directory: TempDir,
}

impl Browser {
    /// Returns `None` if the Debian packages `chromium` and `chromium-driver` are not installed.
    pub fn start() -> Result<Option<Self>> {
        let chromium = PROGRAMS.into_iter().find_map(process::find);
        let Some((chromium, driver)) = chromium.zip(process::find("chromedriver")) else {
            return Ok(None);
        };
        let (directory, port) = (tempfile::tempdir()?, crate::ports::reserve()?.port());
        let mut command = Command::new(driver);
        command
            .arg(format!("--port={port}"))
            .envs(["HOME", "TMPDIR"].map(|name| (name, directory.path())));
        command
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .process_group(0);
        let mut browser = Self {
            driver: command.spawn()?,
            port,
            session: String::new(),
            _directory: directory,
        };
        let start = Instant::now();
        while http::send(port, "GET /status", &[], "").is_err() {
            ensure!(start.elapsed() < TIMEOUT, "chromedriver did not start");
            thread::sleep(Duration::from_millis(50));
        }
        // Test servers have certificates from a temporary CA.
        let capabilities = json!({
            "acceptInsecureCerts": true,
            "timeouts": {"script": TIMEOUT.as_millis() as u64},
            "goog:chromeOptions": {"binary": chromium, "args": FLAGS},
            "goog:loggingPrefs": {"browser": "SEVERE"},
        });
        let session = browser.call("POST", "", json!({"capabilities": {"alwaysMatch": capabilities}}))?;
        browser.session = format!(
            "/{}",
            session["sessionId"].as_str().context("no session was created")?
        );
        browser.emulate(1280, "light")?;
        Ok(Some(browser))
    }

    fn call(&self, method: &str, path: &str, body: Value) -> Result<Value> {
        let line = format!("{method} /session{}{path}", self.session);
        let body = if body.is_null() {
            String::new()
        } else {
            body.to_string()
        };
        let reply = http::send(self.port, &line, &[("Content-Type", "application/json")], &body)?;
        let value = serde_json::from_slice::<Value>(&reply.body)?["value"].take();
        ensure!(reply.status == 200, "{line}: {}", value["message"]);
        Ok(value)
    }

    /// Sends a command of the Chrome DevTools Protocol.
    fn devtools(&self, command: &str, params: Value) -> Result<Value> {
        self.call(
            "POST",
            "/goog/cdp/execute",
            json!({"cmd": command, "params": params}),
        )
    }

    /// Waits until the page has loaded.
    pub fn open(&self, url: &str) -> Result<()> {
        self.call("POST", "/url", json!({"url": url})).map(drop)
    }

    /// Runs the body of a function in the page, and awaits its result.
    pub fn run(&self, script: &str) -> Result<Value> {
        self.call("POST", "/execute/sync", json!({"script": script, "args": []}))
    }

    /// The visible text of all elements that match a CSS selector.
    pub fn text(&self, selector: &str) -> Result<String> {
        let script = format!(
            "return Array.from(document.querySelectorAll({}), (e) => e.innerText ?? e.textContent).join('\\n')",
            json!(selector)
        );
        Ok(self.run(&script)?.as_str().unwrap_or_default().to_owned())
    }

    /// Whether any element matches a CSS selector.
    pub fn has(&self, selector: &str) -> Result<bool> {
        Ok(self.run(&format!(
            "return document.querySelector({}) !== null",
            json!(selector)
        ))? == true)
    }

    /// Waits until an element that matches `selector` shows `text`, without reloading the page.
    pub fn wait_for(&self, selector: &str, text: &str) -> Result<()> {
        let start = Instant::now();
        // A script fails while the page is being replaced.
        while !(self.has(selector).unwrap_or(false)
            && self.text(selector).is_ok_and(|found| found.contains(text)))
        {
            ensure!(
                start.elapsed() < TIMEOUT,
                "{selector} does not show {text:?} at {}:\n{}",
                self.url()?,
                self.text("body")?
            );
            // Each script takes CPU time in three processes, so long waits poll less often.
            thread::sleep(
                (start.elapsed() / 2).clamp(Duration::from_millis(200), Duration::from_millis(1500)),
            );
        }
        Ok(())
    }

    /// The address of the current page.
    pub fn url(&self) -> Result<String> {
        Ok(self
            .call("GET", "/url", Value::Null)?
            .as_str()
            .unwrap_or_default()
            .to_owned())
    }

    fn act(&self, selector: &str, action: &str, body: Value) -> Result<()> {
        self.wait_for(selector, "")?;
        let attempt = || {
            let element = self.call(
                "POST",
                "/element",
                json!({"using": "css selector", "value": selector}),
            )?;
            let id = element[ELEMENT].as_str().unwrap_or_default();
            self.call("POST", &format!("/element/{id}/{action}"), body.clone())
                .map(drop)
        };
        match attempt() {
            // A live update has replaced the element.
            Err(error) if error.to_string().contains("stale element") => attempt(),
            result => result,
        }
    }

    /// Clicks with the mouse, which fails if the element is hidden or covered.
    pub fn click(&self, selector: &str) -> Result<()> {
        self.act(selector, "click", json!({}))
    }

    /// Focuses the element and presses keys. `\t` is Tab, and `\n` is Enter.
    pub fn type_text(&self, selector: &str, text: &str) -> Result<()> {
        self.act(selector, "value", json!({"text": text}))
    }

    /// The cookies for the current page, with their attributes.
    pub fn cookies(&self) -> Result<Vec<Value>> {
        Ok(serde_json::from_value(self.call(
            "GET",
            "/cookie",
            Value::Null,
        )?)?)
    }

    /// The value of the header `Cookie` for the current page.
    pub fn cookie_header(&self) -> Result<String> {
        let pair = |cookie: &Value| {
            ["name", "value"]
                .map(|field| cookie[field].as_str().unwrap_or_default())
                .join("=")
        };
        Ok(Vec::from_iter(self.cookies()?.iter().map(pair)).join("; "))
    }

    /// Removes the cookies of all sites.
    pub fn clear_cookies(&self) -> Result<()> {
        self.devtools("Network.clearBrowserCookies", json!({})).map(drop)
    }

    /// Sets the width of the window, and the system's color scheme to `light` or `dark`.
    pub fn emulate(&self, width: u32, scheme: &str) -> Result<()> {
        let metrics = json!({"width": width, "height": 860, "deviceScaleFactor": 1, "mobile": false});
        self.devtools("Emulation.setDeviceMetricsOverride", metrics)?;
        let features = json!([{"name": "prefers-color-scheme", "value": scheme}]);
        self.devtools("Emulation.setEmulatedMedia", json!({"features": features}))
            .map(drop)
    }

    /// Saves the page as a PNG file, up to a height in pixels.
    pub fn screenshot(&self, file: &Path, max_height: u32) -> Result<()> {
        let size = format!(
            "const page = document.documentElement; return [page.clientWidth, Math.min(page.scrollHeight, {max_height})]"
        );
        let size = self.run(&size)?;
        let clip = json!({"x": 0, "y": 0, "width": size[0], "height": size[1], "scale": 1});
        let image = self.devtools(
            "Page.captureScreenshot",
            json!({"captureBeyondViewport": true, "clip": clip}),
        )?;
        Ok(fs::write(
            file,
            STANDARD.decode(image["data"].as_str().unwrap_or_default())?,
        )?)
    }

    /// The serious and critical violations that axe-core finds in the page.
    pub fn accessibility_violations(&self) -> Result<Vec<String>> {
        if self.run("return typeof axe")? == "undefined" {
            let source = fs::read_to_string(tools::build(&[Group::Web])?.path("ASHLAR_AXE")?)?;
            self.devtools("Runtime.evaluate", json!({"expression": source + ";0"}))?;
        }
        let violations = self.run(
            "return axe.run({resultTypes: ['violations'], preload: false}).then(({violations}) => violations
                .filter(({impact}) => ['serious', 'critical'].includes(impact))
                .map(({id, nodes}) => `${id}: ${nodes[0].html} ${nodes[0].failureSummary}`))",
        )?;
        Ok(serde_json::from_value(violations)?)
    }

    /// The script errors and violations of the content security policy since the last call.
    pub fn errors(&self) -> Result<Vec<Value>> {
        let mut entries: Vec<Value> =
            serde_json::from_value(self.call("POST", "/se/log", json!({"type": "browser"}))?)?;
        entries.retain(|entry| entry["source"] != "network");
        Ok(entries)
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        let _ = self.call("DELETE", "", Value::Null);
        let _ = kill_process_group(Pid::from_child(&self.driver), Signal::KILL);
        let _ = self.driver.wait();
    }
}
