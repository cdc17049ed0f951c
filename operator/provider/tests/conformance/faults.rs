//! Injects faults into every call. Each must cause an error that names the provider and the call.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use ashlar_diag::Severity;
use ashlar_port::{CallFailure, Provider, ProviderDiag, Providers};
use ashlar_provider::{RelayOutcome, SidecarLocks};
use tokio::sync::oneshot;

use crate::{
    drive::{THING, drive, list_block, thing},
    fixture::Fixture,
    harness::cases,
    mock::Script,
    rpcs::CALLS,
};

cases![
    crash_fails_each_call,
    each_call_times_out,
    hung_sidecar_is_abandoned,
    waiting_for_a_locked_sidecar_times_out,
    stopping_sidecar_serves_open_connections,
    malformed_value_fails_each_call,
    malformed_message_fails_each_call,
    truncated_response_fails_each_call,
    non_grpc_response_fails_each_call,
    error_status_fails_each_call,
    unimplemented_call_is_reported,
    action_without_a_completion_event_fails,
    listed_object_requires_an_identity,
    unknown_resource_types_are_rejected,
    plugin_that_ignores_shutdown_is_killed,
    later_errors_name_the_call_that_crashed,
];

/// The calls whose responses contain a value.
const WITH_VALUES: [&str; 12] = [
    "ListResource",
    "OpenEphemeralResource",
    "UpgradeResourceState",
    "UpgradeResourceIdentity",
    "MoveResourceState",
    "ImportResourceState",
    "GenerateResourceConfig",
    "ReadResource",
    "PlanResourceChange",
    "ApplyResourceChange",
    "ReadDataSource",
    "CallFunction",
];

fn faulty(protocol: u8, fault: &str, call: &str) -> Fixture {
    Fixture::mock(Script {
        fault: format!("{fault} {call}"),
        ..Script::healthy(protocol)
    })
}

/// Sends a call that must fail, and returns the text of its errors.
async fn error_text(fixture: &Fixture, call: &str) -> String {
    let provider = match fixture.start().await {
        Ok(provider) => provider,
        Err(error) => return error,
    };
    let diags = drive(call, &*provider).await;
    if call == "StopProvider" {
        // A failed stop request is only logged.
        assert!(diags.is_empty());
        let lines: Vec<_> = fixture
            .log()
            .into_iter()
            .filter(|line| line.text.contains("stop"))
            .collect();
        assert_eq!(lines.len(), 1, "{lines:?}");
        return lines[0].text.clone();
    }
    assert!(
        diags
            .iter()
            .all(|diag| diag.severity == Severity::Error && diag.fault == Some(CallFailure::NotHeard)),
        "{diags:?}"
    );
    // A response with several invalid values has one error for each.
    assert!(!diags.is_empty(), "{call}: no diagnostics");
    diags
        .iter()
        .map(|diag| format!("{}: {}\n", diag.summary, diag.detail))
        .collect()
}

/// Returns the time of the quickest case.
async fn check_each_call(fault: &str, calls: &[&str], limit: Duration, expected: &[&str]) -> Duration {
    let mut quickest = Duration::MAX;
    for protocol in [5, 6] {
        for call in calls {
            let fixture = faulty(protocol, fault, call).with_timeout(limit);
            let start_time = Instant::now();
            let error = error_text(&fixture, call).await;
            quickest = quickest.min(start_time.elapsed());
            for part in expected.iter().chain([call, &fixture.name().as_str()]) {
                assert!(
                    error.contains(part),
                    "{fault} {call} ({protocol}): no {part:?} in: {error}"
                );
            }
            assert!(!error.contains("token-1"), "{error}");
        }
    }
    quickest
}

fn all() -> Vec<&'static str> {
    CALLS.iter().map(|rpc| rpc.v6).collect()
}

const LONG: Duration = Duration::from_secs(60);

async fn crash_fails_each_call() {
    check_each_call(
        "die",
        &all(),
        LONG,
        &[
            "stopped during",
            "exit status: 2",
            "panic: injected crash with ***",
        ],
    )
    .await;
}

/// Shortens one timeout at a time, to check that each call has the right one.
async fn each_call_times_out() {
    for protocol in [5, 6] {
        for call in all() {
            // The request for the provider's schema comes first, and must succeed within the same timeout.
            let is_second = call == "GetResourceIdentitySchemas";
            let limit = Duration::from_millis(if is_second { 5000 } else { 300 });
            let fixture = faulty(protocol, "hang", call).with_timeout_for(call, limit);
            let start_time = Instant::now();
            let error = error_text(&fixture, call).await;
            assert!(start_time.elapsed() >= limit, "{call}");
            for part in [call, &fixture.name(), &format!("within {limit:?} and was killed")] {
                assert!(error.contains(part), "{call}: no {part:?} in: {error}");
            }
        }
    }
}

/// The run sends the sidecar no further calls, but the next run connects again.
async fn hung_sidecar_is_abandoned() {
    let fixture = Fixture::mock(Script {
        start: "no-tls".to_owned(),
        fault: "hang ReadResource".to_owned(),
        ..Script::healthy(6)
    });
    let fixture = fixture.with_timeout_for("ReadResource", Duration::from_secs(2));
    let socket = fixture.work_dir().join("sidecar");
    let (_stop, stop) = oneshot::channel();
    let serving = fixture.serve(&socket, stop);
    let locks = Arc::<SidecarLocks>::default();
    let run = fixture.with_sidecars(&socket, locks.clone());
    let provider = run.start(fixture.address()).await.unwrap();
    let (slow, concurrent) = tokio::join!(
        drive("ReadResource", &*provider),
        drive("ReadResource", &*provider)
    );
    for diag in [&slow[0], &concurrent[0]] {
        assert_eq!(diag.fault, Some(CallFailure::NotHeard));
        assert!(!diag.detail.contains("was killed"), "{diag:?}");
    }
    let timed_out = [&slow[0].detail, &concurrent[0].detail]
        .map(|detail| detail.contains("within 2s. Ashlar cannot stop a sidecar"));
    assert!(timed_out.contains(&true), "{slow:?} {concurrent:?}");
    let later = drive("PlanResourceChange", &*provider).await;
    assert!(
        later[0]
            .detail
            .contains("did not respond to ReadResource within 2s"),
        "{later:?}"
    );
    assert_eq!(later[0].fault, Some(CallFailure::NotAsked));
    assert!(!fixture.calls().contains(&"PlanResourceChange".to_owned()));
    provider.close().await;
    run.close().await;
    let next = fixture.with_sidecars(&socket, locks);
    let provider = next.start(fixture.address()).await.unwrap();
    assert!(drive("PlanResourceChange", &*provider).await.is_empty());
    provider.close().await;
    next.close().await;
    serving.abort();
}

async fn waiting_for_a_locked_sidecar_times_out() {
    let mut fixture = Fixture::mock(Script {
        start: "no-tls".to_owned(),
        ..Script::healthy(6)
    });
    fixture.timeouts.turn = Duration::from_secs(2);
    let socket = fixture.work_dir().join("sidecar");
    let (_stop, stop) = oneshot::channel();
    let serving = fixture.serve(&socket, stop);
    let locks = Arc::<SidecarLocks>::default();
    let first = fixture.with_sidecars(&socket, locks.clone());
    let provider = first.start(fixture.address()).await.unwrap();
    let second = fixture.with_sidecars(&socket, locks);
    let rejected = second.start(fixture.address()).await.err().unwrap().to_string();
    assert!(rejected.contains("Provider in use by another run"), "{rejected}");
    assert!(rejected.contains("Timed out after 2s"), "{rejected}");
    provider.close().await;
    first.close().await;
    // The first run has released the lock.
    let provider = second.start(fixture.address()).await.unwrap();
    provider.close().await;
    second.close().await;
    serving.abort();
}

async fn stopping_sidecar_serves_open_connections() {
    let fixture = Fixture::mock(Script {
        start: "no-tls".to_owned(),
        ..Script::healthy(6)
    });
    let socket = fixture.work_dir().join("sidecar");
    let (stop, stopped) = oneshot::channel();
    let serving = fixture.serve(&socket, stopped);
    let run = fixture.with_sidecars(&socket, Arc::default());
    let provider = run.start(fixture.address()).await.unwrap();
    stop.send(()).unwrap();
    // The relay rejects new connections, but still serves the open one.
    let rejected = async {
        while tokio::net::UnixStream::connect(&socket).await.is_ok() {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    tokio::time::timeout(LONG, rejected).await.unwrap();
    assert!(drive("ApplyResourceChange", &*provider).await.is_empty());
    assert!(!serving.is_finished());
    provider.close().await;
    run.close().await;
    drop((provider, run));
    let ended = tokio::time::timeout(LONG, serving).await;
    assert_eq!(ended.unwrap().unwrap().unwrap(), RelayOutcome::Stopped);
}

async fn malformed_value_fails_each_call() {
    check_each_call(
        "invalid-value",
        &WITH_VALUES,
        LONG,
        &[
            "with a value that does not match its schema",
            "This is a bug in the provider.",
        ],
    )
    .await;
}

async fn malformed_message_fails_each_call() {
    check_each_call("garble", &all(), LONG, &["with an unexpected error"]).await;
}

/// Lists are excluded: tonic silently ignores a partial message before an OK status, which no real server sends.
async fn truncated_response_fails_each_call() {
    let mut calls = all();
    calls.retain(|call| *call != "ListResource");
    check_each_call("short", &calls, LONG, &["Provider"]).await;
}

async fn non_grpc_response_fails_each_call() {
    check_each_call("not-grpc", &all(), LONG, &["Provider"]).await;
}

/// Unknown (2), permission denied (7), internal (13), unavailable (14).
async fn error_status_fails_each_call() {
    let quickest = check_each_call(
        "status-2",
        &all(),
        LONG,
        &["with an unexpected error (Unknown", "injected error"],
    )
    .await;
    // The process is still running. Waiting for its exit would add a second to every case, but load delays only some.
    assert!(quickest < Duration::from_secs(1), "{quickest:?}");
    for (code, expected) in [
        (7, "PermissionDenied"),
        (13, "Internal"),
        (14, "Check the provider's log."),
    ] {
        check_each_call(
            &format!("status-{code}"),
            &["ReadResource", "InvokeAction"],
            LONG,
            &[expected],
        )
        .await;
    }
}

/// Only the identity schemas may be missing: older providers have none.
async fn unimplemented_call_is_reported() {
    let calls: Vec<&str> = all()
        .into_iter()
        .filter(|call| *call != "GetResourceIdentitySchemas")
        .collect();
    check_each_call("status-12", &calls, LONG, &["does not implement"]).await;
    let fixture = faulty(5, "status-12", "GetResourceIdentitySchemas");
    let provider = fixture.started().await;
    let schema = provider.schema().await.unwrap();
    assert!(schema.resources.get(THING).unwrap().identity.is_none());
    provider.close().await;
}

async fn action_without_a_completion_event_fails() {
    check_each_call(
        "unfinished",
        &["InvokeAction"],
        LONG,
        &["without reporting the result of the action"],
    )
    .await;
}

async fn listed_object_requires_an_identity() {
    check_each_call(
        "no-identity",
        &["ListResource"],
        LONG,
        &["with an object of type \"model_thing\" that has no identity"],
    )
    .await;
    let fixture = Fixture::mock(Script::healthy(6));
    let provider = fixture.started().await;
    let config = list_block(&provider.schema().await.unwrap());
    let diags = provider.validate_list("model_nope", &config).await;
    assert_eq!(diags[0].summary, "unknown list resource type \"model_nope\"");
    provider.close().await;
}

async fn unknown_resource_types_are_rejected() {
    check_each_call(
        "foreign",
        &["ImportResourceState"],
        LONG,
        &["an object of type \"model_elsewhere\""],
    )
    .await;
    let fixture = Fixture::mock(Script::healthy(6));
    let provider = fixture.started().await;
    let schema = provider.schema().await.unwrap();
    let diags = provider
        .validate_resource("model_nope", &thing(&schema, &[]))
        .await;
    assert_eq!(diags[0].summary, "unknown resource type \"model_nope\"");
    assert_eq!(diags[0].fault, Some(CallFailure::NotAsked));
    // A value that does not match the schema is not sent either.
    let before = fixture.calls();
    let diags = provider
        .validate_resource(THING, &ashlar_value::Value::bool(true))
        .await;
    assert_eq!(diags[0].fault, Some(CallFailure::NotAsked), "{diags:?}");
    assert_eq!(fixture.calls(), before);
    provider.close().await;
}

async fn plugin_that_ignores_shutdown_is_killed() {
    let fixture = Fixture::mock(Script {
        fault: "ignore-shutdown".to_owned(),
        ..Script::healthy(6)
    });
    let provider = fixture.started().await;
    let start_time = Instant::now();
    provider.close().await;
    let elapsed = start_time.elapsed();
    assert!((Duration::from_secs(2)..LONG).contains(&elapsed), "{elapsed:?}");
    // Dropping a provider also kills it.
    drop(fixture.started().await);
}

async fn later_errors_name_the_call_that_crashed() {
    let fixture = faulty(6, "die", "PlanResourceChange");
    let provider: Arc<dyn Provider> = fixture.started().await;
    assert!(drive("ReadResource", &*provider).await.is_empty());
    let first: Vec<ProviderDiag> = drive("PlanResourceChange", &*provider).await;
    assert!(
        first[0].detail.contains("stopped during PlanResourceChange"),
        "{first:?}"
    );
    assert_eq!(first[0].fault, Some(CallFailure::NotHeard));
    let later = drive("ApplyResourceChange", &*provider).await;
    assert_eq!(later[0].fault, Some(CallFailure::NotAsked), "{later:?}");
    let later = drive("ReadResource", &*provider).await;
    let detail = &later[0].detail;
    assert!(
        detail.contains("ReadResource was not sent")
            && detail.contains("during PlanResourceChange: exit status: 2"),
        "{detail}"
    );
}
