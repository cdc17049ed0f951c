//! A BIND server on loopback, with one zone that accepts signed updates. It sends no queries or notifications.

use std::fs::{self, File};
use std::net::{SocketAddr, TcpListener};
use std::path::PathBuf;
use std::process::Command;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use tempfile::TempDir;

use crate::process::{self, ExitHook};

/// The name of the zone.
pub const ZONE: &str = "example.test.";
/// The name of the key that signs updates with HMAC-SHA256.
pub const KEY_NAME: &str = "terraform.";
/// That key, in Base64.
pub const KEY: &str = "b25seS1mb3ItdGVzdHMtb25seS1mb3ItdGVzdHMtMDE=";

const RECORDS: &str = "$TTL 60\n@ SOA ns admin 1 60 60 60 60\n@ NS ns\nns A 127.0.0.1\n";

/// It stops when it is dropped.
pub struct Bind {
    /// The address for TCP and UDP.
    pub address: SocketAddr,
    dig: PathBuf,
    _group: ExitHook,
    _directory: TempDir,
}

impl Bind {
    /// Returns when the zone is served, or `None` if `named` or `dig` is not on PATH. conda-forge does not have them.
    pub fn start() -> Result<Option<Self>> {
        let (Some(named), Some(dig)) = (process::find("named"), process::find("dig")) else {
            return Ok(None);
        };
        // `ports::reserve` would hold the UDP port, which the server needs too.
        let address = TcpListener::bind("127.0.0.1:0")?.local_addr()?;
        let (group, directory) = (ExitHook::kill_group()?, tempfile::tempdir()?);
        let [settings, zone, log] = ["named.conf", "zone", "log"].map(|name| directory.path().join(name));
        fs::write(&settings, configuration(address.port()))?;
        fs::write(zone, RECORDS)?;

        let mut command = Command::new(named);
        command.args(["-g", "-4", "-n", "1", "-c"]).arg(settings);
        group.spawn_in_group(command.current_dir(&directory).stderr(File::create(&log)?))?;

        let server = Self {
            address,
            dig,
            _group: group,
            _directory: directory,
        };
        let deadline = Instant::now() + process::TIMEOUT;
        while !fs::read_to_string(&log)?
            .lines()
            .any(|line| line.ends_with(" running"))
        {
            let text = process::tail(&log, 2000)?;
            let may_start = Instant::now() < deadline && !text.contains("exiting");
            ensure!(may_start, "BIND did not start: {text}");
            sleep(Duration::from_millis(200));
        }
        Ok(Some(server))
    }

    /// The sorted records that updates have added, as `NAME TTL IN TYPE DATA`.
    pub fn records(&self) -> Result<Vec<String>> {
        let mut dig = Command::new(&self.dig);
        dig.args(["@127.0.0.1", "-p", &self.address.port().to_string()]);
        let transfer = process::output(dig.args(["+noall", "+answer", ZONE, "AXFR"]))?;

        let added = transfer
            .lines()
            .filter(|line| !line.starts_with(ZONE) && !line.starts_with("ns."));
        let mut records = Vec::from_iter(added.map(|line| Vec::from_iter(line.split_whitespace()).join(" ")));
        records.sort();
        Ok(records)
    }
}

/// Without recursion and validation, the server contacts neither the root servers nor any other.
fn configuration(port: u16) -> String {
    format!(
        r#"
options {{
  listen-on port {port} {{ 127.0.0.1; }};
  listen-on-v6 {{ none; }};
  recursion no;
  dnssec-validation no;
  notify no;
  pid-file none;
  session-keyfile none;
}};
controls {{ }};
key "{KEY_NAME}" {{ algorithm hmac-sha256; secret "{KEY}"; }};
zone "{ZONE}" {{
  type primary;
  file "zone";
  allow-update {{ key "{KEY_NAME}"; }};
  allow-transfer {{ 127.0.0.1; }};
}};
"#
    )
}
