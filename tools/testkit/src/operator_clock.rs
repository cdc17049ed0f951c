//! Advances the clock of a running operator, through its hidden flag `--test-clock`.
//!
//! The API server, Git hosts, Jobs and providers keep the real time. To the operator, everything that they date afterwards
//! looks older by the offset.

use std::fs;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use anyhow::{Context, Result};

/// The clock of the operators that are started with [`Self::argument`].
pub struct Clock {
    file: PathBuf,
    offset: Mutex<Duration>,
}

impl Clock {
    /// Creates a clock that shows the real time, and stores its offset in `file`.
    pub fn new(file: PathBuf) -> Result<Self> {
        let clock = Self {
            file,
            offset: Mutex::default(),
        };
        clock.advance(Duration::ZERO)?;
        Ok(clock)
    }

    /// The operator's argument for following this clock.
    pub fn argument(&self) -> String {
        format!("--test-clock={}", self.file.display())
    }

    /// Lets time pass, in whole seconds. A running operator notices that shortly afterwards.
    pub fn advance(&self, duration: Duration) -> Result<()> {
        let mut offset = self.offset.lock().unwrap_or_else(PoisonError::into_inner);
        *offset += duration;

        // The rename is atomic, so the operator never reads a partial file.
        let draft = self.file.with_extension("draft");
        fs::write(&draft, offset.as_secs().to_string())?;
        fs::rename(draft, &self.file).with_context(|| format!("cannot replace {}", self.file.display()))
    }
}
