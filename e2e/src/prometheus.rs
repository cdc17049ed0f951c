//! A real Prometheus server that scrapes operators and evaluates rules, and `promtool`.

use std::{
    env,
    fs::{self, File},
    io::{Read, Write},
    net::TcpStream,
    process::{Child, Command},
};

use anyhow::{Context, Result, ensure};
use ashlar_testkit::{process, skip};
use serde_json::{Value, json};
use tempfile::TempDir;

/// A server on loopback, which is stopped when this is dropped.
pub struct Prometheus {
    child: Child,
    address: String,
    _directory: TempDir,
}

impl Prometheus {
    /// Scrapes `target` twice a second.
    pub fn start(target: &str) -> Result<Self> {
        let scrape_config = json!({"job_name": "ashlar", "static_configs": [{"targets": [target]}]});
        Self::with_rules(&scrape_config, &json!({"groups": []}))
    }

    /// Scrapes the targets of one entry of `scrape_configs`, and evaluates the rules, twice a second.
    pub fn with_rules(scrape_config: &Value, rules: &Value) -> Result<Self> {
        let directory = tempfile::tempdir()?;
        let address = ashlar_testkit::ports::reserve()?.to_string();
        let config = json!({
            "global": {"scrape_interval": "500ms", "evaluation_interval": "500ms"},
            "scrape_configs": [scrape_config],
            "rule_files": ["rules.json"],
        });
        fs::write(directory.path().join("rules.json"), rules.to_string())?;
        fs::write(directory.path().join("prometheus.yml"), config.to_string())?;
        let program = env::var_os("ASHLAR_PROMETHEUS")
            .context("ASHLAR_PROMETHEUS is not set: run `cargo xtask e2e`")?;
        let child = Command::new(program)
            .arg(format!("--web.listen-address={address}"))
            .current_dir(directory.path())
            .stderr(File::create(directory.path().join("log"))?)
            .spawn()
            .context("failed to start Prometheus")?;
        Ok(Self {
            child,
            address,
            _directory: directory,
        })
    }

    /// The value of each series that an instant query returns.
    pub fn query(&self, expression: &str) -> Result<Vec<f64>> {
        let encoded: String = expression.bytes().map(|byte| format!("%{byte:02X}")).collect();
        let response: Value =
            serde_json::from_str(&get(&self.address, &format!("/api/v1/query?query={encoded}"))?)?;
        let series = response["data"]["result"].as_array().context("no result")?;
        series
            .iter()
            .map(|series| Ok(series["value"][1].as_str().context("no value")?.parse()?))
            .collect()
    }

    /// The alerts that are firing, each with its `labels`, `annotations` and `activeAt`.
    pub fn firing_alerts(&self) -> Result<Vec<Value>> {
        let mut response: Value = serde_json::from_str(&get(&self.address, "/api/v1/alerts")?)?;
        let mut alerts: Vec<Value> = serde_json::from_value(response["data"]["alerts"].take())?;
        alerts.retain(|alert| alert["state"] == "firing");
        Ok(alerts)
    }
}

impl Drop for Prometheus {
    fn drop(&mut self) {
        drop(self.child.kill());
        drop(self.child.wait());
    }
}

/// Finds `promtool` on PATH, because conda-forge's Prometheus lacks it. Reports the test as skipped if it is missing.
pub fn promtool() -> Option<Command> {
    let program = process::find("promtool");
    if program.is_none() {
        skip::report("needs promtool, from the Debian package prometheus");
    }
    program.map(Command::new)
}

/// The metrics that an operator serves at `address`.
pub fn scrape(address: &str) -> Result<String> {
    get(address, "/metrics")
}

/// Uses HTTP/1.0, so that the response is not chunked.
fn get(address: &str, path: &str) -> Result<String> {
    let mut stream = TcpStream::connect(address)?;
    stream.write_all(format!("GET {path} HTTP/1.0\r\nHost: {address}\r\n\r\n").as_bytes())?;
    let mut response = String::new();
    stream.read_to_string(&mut response)?;
    let (head, body) = response.split_once("\r\n\r\n").context("incomplete response")?;
    ensure!(head.split(' ').nth(1) == Some("200"), "{response}");
    Ok(body.to_owned())
}
