//! Places the operations of a run on a time axis.

use ashlar_api::{RunOutcome, RunReport, RunStep};
use jiff::Timestamp;

/// The minimum width of a bar, so that a short operation remains visible.
const MIN_WIDTH_PERCENT: f64 = 0.6;

#[derive(Default)]
pub(crate) struct Timeline<'a> {
    pub(crate) bars: Vec<Bar<'a>>,
    pub(crate) total_millis: i64,
}

pub(crate) struct Bar<'a> {
    pub(crate) step: &'a RunStep,
    /// `Interrupted` for an operation that was in progress when its run ended.
    pub(crate) outcome: RunOutcome,
    pub(crate) millis: i64,
    pub(crate) left_percent: f64,
    pub(crate) width_percent: f64,
}

impl<'a> Timeline<'a> {
    pub(crate) fn of(report: &'a RunReport, now: Timestamp) -> Self {
        let is_running = report.outcome == RunOutcome::Running;
        // The axis extends to the end of the last operation, or to the present while the run is in progress.
        let elapsed = match &report.started_at {
            Some(start) if is_running => now.as_millisecond() - start.0.as_millisecond(),
            _ => 0,
        };
        let ends = report.steps.iter().map(|step| {
            step.start_millis
                .saturating_add(step.duration_millis.unwrap_or(0))
        });
        let total_millis = ends.fold(elapsed.max(1), i64::max);
        let percent = |millis: i64| (millis as f64 * 100.0 / total_millis as f64).clamp(0.0, 100.0);

        let bar = |step: &'a RunStep| {
            // An operation without a duration has not ended, so its bar reaches the end of the axis.
            let millis = step
                .duration_millis
                .unwrap_or(total_millis.saturating_sub(step.start_millis));
            let width_percent = percent(millis).max(MIN_WIDTH_PERCENT);
            Bar {
                step,
                outcome: match step.outcome {
                    RunOutcome::Running if !is_running => RunOutcome::Interrupted,
                    outcome => outcome,
                },
                millis,
                left_percent: percent(step.start_millis).min(100.0 - width_percent),
                width_percent,
            }
        };

        Self {
            bars: report.steps.iter().map(bar).collect(),
            total_millis,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_unfinished_operation_extends_to_the_end() {
        let steps = json!([
            {"address": "a.b", "action": "create", "outcome": "Succeeded", "startMillis": 0, "durationMillis": 2000},
            {"address": "a.c", "action": "create", "outcome": "Running", "startMillis": 1000},
        ]);
        for (outcome, expected) in [
            ("Running", (RunOutcome::Running, 25.0, 75.0)),
            ("Interrupted", (RunOutcome::Interrupted, 50.0, 50.0)),
        ] {
            let report = json!({"outcome": outcome, "startedAt": Timestamp::UNIX_EPOCH, "steps": steps});
            let report = serde_json::from_value(report).unwrap();
            let bar = Timeline::of(&report, Timestamp::from_second(4).unwrap())
                .bars
                .remove(1);
            assert_eq!((bar.outcome, bar.left_percent, bar.width_percent), expected);
        }
    }
}
