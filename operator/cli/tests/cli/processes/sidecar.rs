//! How `ashlar sidecar` responds to signals, with an echo server as its provider.

use std::{
    io::{Read, Write},
    os::unix::net::{UnixListener, UnixStream},
    path::PathBuf,
    process::{Child, Command},
    time::{Duration, Instant},
};

use crate::fixtures::ASHLAR;

/// A running sidecar.
struct Sidecar {
    dir: tempfile::TempDir,
    child: Child,
}

impl Sidecar {
    fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let provider_socket = dir.path().join("inside");
        // The provider's socket echoes its input.
        let listener = UnixListener::bind(&provider_socket).unwrap();
        std::thread::spawn(move || {
            for stream in listener.incoming() {
                let mut stream = stream.unwrap();
                std::thread::spawn(move || {
                    let mut byte = [0];
                    while stream.read_exact(&mut byte).is_ok() && stream.write_all(&byte).is_ok() {}
                });
            }
        });
        let script = format!(
            "echo '1|6|unix|{}|grpc'; exec sleep 600",
            provider_socket.display()
        );
        let mut command = Command::new(ASHLAR);
        command
            .arg("sidecar")
            .arg("--listen")
            .arg(format!("unix:{}", dir.path().join("s").display()))
            .args(["/bin/sh", "--", "-c", &script]);
        let child = command.spawn().unwrap();
        Self { dir, child }
    }

    fn socket(&self) -> PathBuf {
        self.dir.path().join("s")
    }

    fn connection(&self) -> UnixStream {
        let mut connection = None;
        wait_until("the sidecar accepts a connection", || {
            connection = UnixStream::connect(self.socket()).ok();
            connection.is_some()
        });
        let mut connection = connection.unwrap();
        assert_echoes(&mut connection);
        connection
    }

    fn send(&self, signal: &str) {
        let id = self.child.id().to_string();
        assert!(
            Command::new("kill")
                .args([signal, &id])
                .status()
                .unwrap()
                .success()
        );
    }

    fn assert_exits(&mut self) {
        let child = &mut self.child;
        wait_until("the sidecar exits", || child.try_wait().unwrap().is_some());
        assert!(self.child.wait().unwrap().success());
    }
}

impl Drop for Sidecar {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn wait_until(description: &str, mut reached: impl FnMut() -> bool) {
    let start = Instant::now();
    while !reached() {
        assert!(
            start.elapsed() < Duration::from_secs(30),
            "timed out waiting until {description}"
        );
        std::thread::sleep(Duration::from_millis(20));
    }
}

fn assert_echoes(connection: &mut UnixStream) {
    connection.write_all(b"x").unwrap();
    let mut byte = [0];
    connection.read_exact(&mut byte).unwrap();
    assert_eq!(&byte, b"x");
}

#[test]
fn sigterm_drains_open_connections_and_rejects_new_ones() {
    let mut sidecar = Sidecar::new();
    let mut connection = sidecar.connection();
    sidecar.send("-TERM");
    wait_until("the sidecar rejects new connections", || {
        UnixStream::connect(sidecar.socket()).is_err()
    });
    assert_echoes(&mut connection);
    assert!(sidecar.child.try_wait().unwrap().is_none());
    drop(connection);
    sidecar.assert_exits();
}

#[test]
fn a_second_sigterm_or_sigint_exits_immediately() {
    for signals in [["-TERM", "-TERM"], ["-TERM", "-INT"]] {
        let mut sidecar = Sidecar::new();
        let mut connection = sidecar.connection();
        sidecar.send(signals[0]);
        wait_until("the sidecar rejects new connections", || {
            UnixStream::connect(sidecar.socket()).is_err()
        });
        assert_echoes(&mut connection);
        sidecar.send(signals[1]);
        sidecar.assert_exits();
    }
    let mut sidecar = Sidecar::new();
    let _connection = sidecar.connection();
    sidecar.send("-INT");
    sidecar.assert_exits();
    // Without connections, SIGTERM ends the sidecar immediately.
    let mut sidecar = Sidecar::new();
    drop(sidecar.connection());
    sidecar.send("-TERM");
    sidecar.assert_exits();
}

#[cfg(target_os = "linux")]
#[test]
fn the_provider_exits_when_the_sidecar_is_killed() {
    let mut sidecar = Sidecar::new();
    let _connection = sidecar.connection();
    let providers = ashlar_testkit::process::Process::descendants(sidecar.child.id()).unwrap();
    assert_eq!(providers.len(), 1);
    sidecar.child.kill().unwrap();
    wait_until("the provider exits", || !providers[0].is_running());
}
