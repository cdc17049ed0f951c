//! Advances the wall clock and the monotonic clock of a running operator, with libfaketime.
//!
//! The API server, the Git host and the providers keep the real time.

use std::env::consts::ARCH;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};

pub(super) struct Clock {
    /// Contains the offset. The library reads it again every second.
    file: PathBuf,
    seconds: u64,
}

impl Clock {
    pub(super) fn new(file: PathBuf) -> Result<Self> {
        let library = library();
        ensure!(
            Path::new(&library).exists(),
            "mixed stories need {library} to advance the operator's clock. Install the Debian package libfaketime"
        );
        let mut clock = Self { file, seconds: 0 };
        clock.advance(0)?;
        Ok(clock)
    }

    /// The environment of a dynamically linked process that follows this clock.
    pub(super) fn variables(&self) -> Vec<(&'static str, String)> {
        vec![
            ("LD_PRELOAD", library()),
            ("FAKETIME_TIMESTAMP_FILE", self.file.display().to_string()),
            ("FAKETIME_CACHE_DURATION", "0".to_owned()),
            ("FAKETIME_DONT_FAKE_MONOTONIC", "0".to_owned()),
            ("NO_FAKE_STAT", "1".to_owned()),
        ]
    }

    pub(super) fn advance(&mut self, seconds: u64) -> Result<()> {
        self.seconds += seconds;
        let draft = self.file.with_extension("draft");
        fs::write(&draft, format!("+{}\n", self.seconds))?;
        Ok(fs::rename(draft, &self.file)?)
    }
}

fn library() -> String {
    format!("/usr/lib/{ARCH}-linux-gnu/faketime/libfaketimeMT.so.1")
}
