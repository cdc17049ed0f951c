//! Progress lines for long steps.

use std::time::{Duration, Instant};

const FIRST_REPORT: Duration = Duration::from_secs(3);
const INTERVAL: Duration = Duration::from_secs(15);
/// The most characters of a detail, so that a line fits a terminal.
const DETAIL_WIDTH: usize = 90;

/// Reports on standard error that a step is still running.
pub struct Progress<'a> {
    label: &'a str,
    start: Instant,
    next: Duration,
}

impl<'a> Progress<'a> {
    /// Starts the clock.
    pub fn new(label: &'a str) -> Self {
        Self {
            label,
            start: Instant::now(),
            next: FIRST_REPORT,
        }
    }

    /// Prints a line if one is due. Call it often.
    pub fn tick(&mut self) {
        self.tick_with(String::new);
    }

    /// Like [`Self::tick`], with a description of the current activity.
    pub fn tick_with(&mut self, detail: impl FnOnce() -> String) {
        let elapsed = self.start.elapsed();
        if elapsed >= self.next {
            let detail = Vec::from_iter(detail().split_whitespace().map(str::to_owned)).join(" ");
            let line = format!(
                "[{}, {} s] {detail:.DETAIL_WIDTH$}",
                self.label,
                elapsed.as_secs()
            );
            eprintln!("{}", line.trim_end());
            self.next = elapsed + INTERVAL;
        }
    }

    /// Prints the duration, unless the step was too short for a progress line.
    pub fn done(&self) {
        let elapsed = self.start.elapsed();
        if elapsed >= FIRST_REPORT {
            eprintln!("[{}, {} s] done", self.label, elapsed.as_secs());
        }
    }
}
