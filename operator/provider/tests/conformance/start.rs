//! A plugin that fails to start causes one diagnostic, which names the provider and its binary.

use std::{fs, os::unix::fs::PermissionsExt, time::Duration};

use crate::{fixture::Fixture, harness::cases, mock::Script};

cases![
    early_exit_is_reported,
    invalid_handshake_is_rejected,
    unsupported_protocol_or_address_is_rejected,
    invalid_certificate_is_rejected,
    unresponsive_plugin_times_out,
    missing_binary_is_reported,
    wrong_platform_is_reported,
];

async fn assert_start_fails(start: &str, expected: &[&str]) {
    let error = start_error(start, Duration::from_secs(30)).await;
    for part in expected {
        assert!(error.contains(part), "{start}: no {part:?} in: {error}");
    }
}

/// Returns the error of a start that has `limit` for its handshake, and for its connection.
async fn start_error(start: &str, limit: Duration) -> String {
    let mut fixture = Fixture::mock(Script {
        start: start.to_owned(),
        ..Script::healthy(6)
    });
    fixture.handshake = limit;
    let Err(error) = fixture.start().await else {
        panic!("{start}: the start succeeded")
    };
    let (name, binary) = (fixture.name(), fixture.binary());
    for part in [name.as_str(), binary.as_str(), "Failed to instantiate provider"] {
        assert!(error.contains(part), "{start}: no {part:?} in: {error}");
    }
    assert_eq!(
        error.matches("Failed to instantiate provider").count(),
        1,
        "{error}"
    );
    assert!(!error.contains("token-1"), "{error}");
    error
}

async fn early_exit_is_reported() {
    assert_start_fails("exit", &["it exited before the handshake: exit status: 3"]).await;
    // The error includes the plugin's last output.
    assert_start_fails("cookie", &["exit status: 1", "needs a plugin host"]).await;
    assert_start_fails("panic", &["exit status: 2", "panic: no luck with ***"]).await;
    assert_start_fails("die-after-handshake", &[]).await;
}

async fn invalid_handshake_is_rejected() {
    for start in ["garbage", "endless"] {
        assert_start_fails(start, &["not a plugin handshake"]).await;
    }
}

async fn unsupported_protocol_or_address_is_rejected() {
    assert_start_fails(
        "core",
        &[
            "it uses handshake version 2",
            "requires version 1",
            "another version",
        ],
    )
    .await;
    assert_start_fails(
        "protocol",
        &[
            "it uses plugin protocol 4",
            "requires protocol 5 or 6",
            "another version",
        ],
    )
    .await;
    assert_start_fails("netrpc", &["does not support gRPC"]).await;
    assert_start_fails("network", &["a network type other than unix or tcp"]).await;
    assert_start_fails("elsewhere", &["an address that is not a loopback address"]).await;
}

async fn invalid_certificate_is_rejected() {
    assert_start_fails("no-certificate", &["contains no certificate"]).await;
    assert_start_fails(
        "bad-certificate",
        &["the certificate in its handshake is not valid base64"],
    )
    .await;
    for start in ["malformed-certificate", "other-certificate"] {
        assert_start_fails(start, &["certificate differs from the one in its handshake"]).await;
    }
    assert_start_fails("no-tls", &["failed to start"]).await;
}

async fn unresponsive_plugin_times_out() {
    let mut limit = Duration::from_millis(700);
    let error = start_error("silent", limit).await;
    assert!(
        error.contains("it did not complete the handshake within 700ms"),
        "{error}"
    );
    // On a busy machine, the handshake itself can exceed a short limit.
    let mut error = start_error("unresponsive", limit).await;
    while error.contains("did not complete the handshake") && limit < Duration::from_secs(30) {
        limit *= 4;
        error = start_error("unresponsive", limit).await;
    }
    assert!(
        error.contains(&format!("did not accept a connection within {limit:?}")),
        "{error}"
    );
    assert_start_fails("nobody", &["failed to start"]).await;
}

async fn missing_binary_is_reported() {
    let fixture = Fixture::mock(Script::healthy(6));
    let missing = fixture.work_dir().join("terraform-provider-gone");
    let fixture = fixture.with_binary(missing.clone());
    let error = fixture.start().await.err().unwrap();
    assert!(
        error.contains(&missing.display().to_string()) && error.contains(&fixture.name()),
        "{error}"
    );
    // The file exists, but is not executable.
    std::fs::write(&missing, "no program").unwrap();
    let error = fixture.start().await.err().unwrap();
    assert!(
        error.contains("it exited before the handshake") && error.contains("cannot be run"),
        "{error}"
    );
}

async fn wrong_platform_is_reported() {
    let s390x = [b"\x7fELF\x02\x02\x01".as_slice(), &[0; 12], &[22]].concat();
    for (header, target) in [(s390x.as_slice(), "s390x"), (b"\xcf\xfa\xed\xfe", "macOS")] {
        let fixture = Fixture::mock(Script::healthy(6));
        let path = fixture.work_dir().join("terraform-provider-foreign");
        fs::write(&path, header).unwrap();
        fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).unwrap();
        let error = fixture.with_binary(path).start().await.err().unwrap();
        let expected = format!("cannot be run: the program was built for {target}");
        assert!(error.contains(&expected), "{error}");
    }
}
