//! The timings, log and diagnostics of a run, for its Run object. They are bounded and contain no sensitive values.

use std::collections::VecDeque;

use ashlar_api::{RunDiagnostic, escape_line};
use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::{
    reporting::message::truncate,
    run::{measurements::Measurements, timeline::Timeline},
};

const MAX_LOG_BYTES: usize = 64 << 10;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Transcript {
    pub started_at: Option<Timestamp>,
    pub finished_at: Option<Timestamp>,
    pub diagnostics: Vec<RunDiagnostic>,
    #[serde(default)]
    pub measurements: Measurements,
    #[serde(default)]
    pub timeline: Timeline,
    lines: VecDeque<String>,
    bytes: usize,
    omitted: usize,
}

impl Transcript {
    /// Appends a line, and discards the oldest ones beyond the size limit.
    pub fn push(&mut self, time: Timestamp, text: &str) {
        let line = truncate(&format!("{time:.0} {}", escape_line(&text.replace('\t', " "))));
        self.bytes += line.len();
        self.lines.push_back(line);

        while self.bytes > MAX_LOG_BYTES
            && let Some(oldest) = self.lines.pop_front()
        {
            self.bytes -= oldest.len();
            self.omitted += 1;
        }
    }

    pub fn lines(&self) -> Vec<String> {
        self.lines.iter().cloned().collect()
    }

    pub fn omitted(&self) -> usize {
        self.omitted
    }

    /// The number of lines that were logged, including discarded ones.
    pub fn line_count(&self) -> usize {
        self.omitted + self.lines.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_log_retains_its_last_lines_and_escapes_them() {
        let mut transcript = Transcript::default();
        for _ in 0..500 {
            transcript.push(Timestamp::UNIX_EPOCH, &"é".repeat(5000));
        }
        transcript.push(Timestamp::UNIX_EPOCH, "a\x1b[2K\nb");
        let lines = transcript.lines();
        assert!(lines.concat().len() <= MAX_LOG_BYTES && lines.len() > 60);
        assert_eq!(lines.last().unwrap(), r"1970-01-01T00:00:00Z a\u001b[2K\u000ab");
        assert_eq!(transcript.line_count(), 501);
    }
}
