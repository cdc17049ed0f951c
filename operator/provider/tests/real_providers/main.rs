//! End-to-end tests with real providers, covering the launcher, sandbox, handshake, TLS and both protocol versions.
//!
//! They require the `real-providers` feature, and the `ASHLAR_PLUGIN_MIRROR` that `cargo xtask tools` creates.

#![expect(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    reason = "test helpers may panic"
)]

mod calls;
mod faults;
mod fleet;
mod lifecycle;
mod memory;
mod pool;
mod reuse;
mod sandbox;
#[path = "../setup/mod.rs"]
mod setup;
mod sidecars;
mod starts;
mod workspace;

use std::{
    path::PathBuf,
    time::{Duration, Instant},
};

use ashlar_provider::Launcher;

const KILN: &str = "forge.test/studio/kiln";

fn mirror() -> PathBuf {
    let mirror = std::env::var("ASHLAR_PLUGIN_MIRROR")
        .expect("ASHLAR_PLUGIN_MIRROR must name the plugin mirror that `cargo xtask tools` makes");
    mirror.into()
}

/// A substitute for `ashlar launch`.
fn launcher() -> Launcher {
    Launcher {
        program: env!("CARGO_BIN_EXE_ashlar-launch").into(),
        arguments: Vec::new(),
    }
}

/// Polls `done` for up to 30 seconds.
async fn until(done: impl Fn() -> bool) {
    let start = Instant::now();
    while !done() {
        assert!(
            start.elapsed() < Duration::from_secs(30),
            "timed out waiting for the condition"
        );
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// Whether the process exists and is not a zombie.
fn alive(pid: &str) -> bool {
    std::fs::read_to_string(format!("/proc/{pid}/stat")).is_ok_and(|stat| !stat.contains(") Z "))
}
