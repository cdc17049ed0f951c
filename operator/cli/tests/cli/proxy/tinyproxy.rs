//! A tinyproxy process that requires credentials and logs its requests.
//!
//! Loopback URLs are never proxied, so nss_wrapper maps `origin.test` to the test servers.

use std::{
    ffi::OsStr,
    fs::{self, File},
    net::{TcpListener, TcpStream},
    path::Path,
    process::{Child, Command},
    time::Duration,
};

use tempfile::TempDir;

pub(crate) const PASSWORD: &str = "proxy-s3cret";
/// Differs from the servers' address, so that a test can allow the servers without allowing the proxy.
const ADDRESS: &str = "127.0.0.2";

pub(crate) struct Tinyproxy {
    directory: TempDir,
    process: Child,
    port: u16,
}

impl Tinyproxy {
    /// Reports the test as skipped and returns `None` if the tools are not installed.
    pub(crate) fn start() -> Option<Self> {
        let directory = tempfile::tempdir().unwrap();
        let root = directory.path();
        fs::write(
            root.join("hosts"),
            format!("127.0.0.1 origin.test\n{ADDRESS} proxy.test\n"),
        )
        .unwrap();
        // The dynamic loader writes to stderr if nss_wrapper is missing.
        let probe = with_test_hosts("tinyproxy", root).arg("-v").output();
        if !probe.is_ok_and(|output| output.stderr.is_empty()) {
            ashlar_testkit::skip::report("needs the Debian packages tinyproxy-bin and libnss-wrapper");
            return None;
        }
        let port = TcpListener::bind((ADDRESS, 0))
            .unwrap()
            .local_addr()
            .unwrap()
            .port();
        let config = format!("Listen {ADDRESS}\nPort {port}\nLogLevel Connect\nBasicAuth user {PASSWORD}\n");
        fs::write(root.join("config"), config).unwrap();
        let process = with_test_hosts("tinyproxy", root)
            .args(["-d", "-c"])
            .arg(root.join("config"))
            .stdout(File::create(root.join("log")).unwrap())
            .spawn()
            .unwrap();
        let mut proxy = Self {
            directory,
            process,
            port,
        };
        while TcpStream::connect((ADDRESS, port)).is_err() {
            assert!(proxy.process.try_wait().unwrap().is_none(), "{}", proxy.log());
            std::thread::sleep(Duration::from_millis(20));
        }
        Some(proxy)
    }

    pub(crate) fn url(&self, password: &str) -> String {
        format!("http://user:{password}@proxy.test:{}", self.port)
    }

    /// A command with a clean environment that selects this proxy.
    pub(crate) fn client(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = with_test_hosts(program, self.directory.path());
        command.envs(["HTTPS_PROXY", "http_proxy"].map(|name| (name, self.url(PASSWORD))));
        command
    }

    pub(crate) fn log(&self) -> String {
        fs::read_to_string(self.directory.path().join("log")).unwrap()
    }

    pub(crate) fn tunnels_to(&self, host: &str) -> usize {
        self.log().matches(&format!("CONNECT {host} ")).count()
    }
}

impl Drop for Tinyproxy {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn with_test_hosts(program: impl AsRef<OsStr>, root: &Path) -> Command {
    let mut command = Command::new(program);
    command
        .env_clear()
        .env("PATH", std::env::var_os("PATH").unwrap())
        .env("HOME", root)
        .env("LD_PRELOAD", "libnss_wrapper.so")
        .env("NSS_WRAPPER_HOSTS", root.join("hosts"));
    command
}
