//! A checker for reconciler tests. It runs nothing: the test ends each check.

use ashlar_api::{CheckPhase, CheckResult};
use ashlar_controller_model::gate::check::{CheckProgress, CheckRequest, CheckRule, CheckScope, Checker};
use async_trait::async_trait;
use parking_lot::Mutex;

#[derive(Default)]
pub(super) struct FakeChecker(pub(super) Mutex<State>);

#[derive(Default)]
pub(super) struct State {
    /// The outcome of an attempt, which the next call of `advance` collects.
    pub(super) ended: Option<CheckPhase>,
    /// The version of the rules' files.
    pub(super) files: u8,
    pub(super) is_export_missing: bool,
    pub(super) advances: usize,
    pub(super) confirmations: usize,
    pub(super) released: Vec<String>,
}

impl State {
    fn seal(&self, request: &CheckRequest, phase: CheckPhase) -> String {
        format!("{} {} {} {phase:?}", request.digest, request.round, self.files)
    }

    fn current(&self, request: &CheckRequest) -> CheckProgress {
        let results = request.rules.iter().map(|check| {
            let mut recorded = request.recorded.iter();
            let valid = recorded
                .find(|result| result.rule == check.name && result.seal == self.seal(request, result.phase));
            valid.cloned().unwrap_or_else(|| CheckResult {
                rule: check.name.clone(),
                effect: Some(check.rule.effect),
                digest: request.digest.clone(),
                ..CheckResult::default()
            })
        });
        CheckProgress {
            results: results.collect(),
            is_export_missing: self.is_export_missing,
        }
    }
}

#[async_trait]
impl Checker for FakeChecker {
    async fn advance(&self, request: &CheckRequest) -> CheckProgress {
        let mut state = self.0.lock();
        state.advances += 1;
        let mut progress = state.current(request);
        if let Some(phase) = state.ended.take() {
            let result = &mut progress.results[0];
            (result.phase, result.seal) = (phase, state.seal(request, phase));
            result.attempts += 1;
        }
        progress
    }

    async fn confirm(&self, request: &CheckRequest) -> CheckProgress {
        let mut state = self.0.lock();
        state.confirmations += 1;
        state.current(request)
    }

    async fn release(&self, _: &CheckScope, digest: &str) {
        self.0.lock().released.push(digest.to_owned());
    }

    async fn version(&self, _: &[CheckRule]) -> String {
        self.0.lock().files.to_string()
    }
}
