//! A plugin's diagnostics and log output.

use ashlar_diag::Severity;
use tracing::Level;

use crate::{
    drive::drive,
    fixture::{Fixture, SECRET},
    harness::cases,
    mock::Script,
    rpcs::{CALLS, WITHOUT_DIAGNOSTICS},
};

cases![
    diagnostics_have_severities_and_paths,
    log_preserves_levels_and_redacts_secrets
];

async fn diagnostics_have_severities_and_paths() {
    for protocol in [5, 6] {
        for rpc in CALLS.iter().filter(|rpc| !WITHOUT_DIAGNOSTICS.contains(&rpc.v6)) {
            let fixture = Fixture::mock(Script {
                fault: format!("diagnostics {}", rpc.v6),
                ..Script::healthy(protocol)
            });
            let provider = fixture.started().await;
            let got = drive(rpc.v6, &*provider).await;
            let got: Vec<_> = got
                .iter()
                .map(|diag| {
                    assert_eq!(
                        (diag.summary.as_str(), diag.detail.as_str()),
                        ("A summary", "A detail.")
                    );
                    assert!(diag.fault.is_none());
                    (diag.severity, diag.path.as_ref().map(ToString::to_string))
                })
                .collect();
            let expected = [
                (Severity::Warning, Some(".name".to_owned())),
                (Severity::Error, Some(".tags[\"a key\"]".to_owned())),
                (Severity::Error, Some(".list[3]".to_owned())),
                // A diagnostic without a severity is an error.
                (Severity::Error, None),
            ];
            assert_eq!(got, expected, "{}", rpc.v6);
            provider.close().await;
        }
    }
}

async fn log_preserves_levels_and_redacts_secrets() {
    let fixture = Fixture::mock(Script {
        fault: "logs".to_owned(),
        ..Script::healthy(6)
    });
    let provider = fixture.started().await;
    assert!(drive("ReadResource", &*provider).await.is_empty());
    provider.close().await;
    let log = fixture.log();
    let has = |level: Level, text: &str| log.iter().any(|line| line.level == level && line.text == text);
    for level in [Level::ERROR, Level::WARN, Level::INFO, Level::DEBUG, Level::TRACE] {
        let name = level.as_str().to_lowercase();
        assert!(has(level, &format!("at {name} with *** key=\"***\"")), "{log:?}");
    }
    assert!(has(Level::DEBUG, "plain text with ***"), "{log:?}");
    assert!(has(Level::WARN, "from the stdio stream key=\"***\""), "{log:?}");
    assert!(log.iter().all(|line| !line.text.contains(SECRET)), "{log:?}");
}
