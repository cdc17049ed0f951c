//! Advances the clock by the number of seconds in a file, which a test replaces while the operator runs.

use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, io};

use crate::offset::OFFSET;

const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The file cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum OffsetError {
    /// The file cannot be read.
    #[error("failed to read the clock offset from {}", path.display())]
    Read {
        /// The file.
        path: PathBuf,
        /// The cause.
        source: io::Error,
    },
    /// The content is not a number of seconds.
    #[error("{} must contain the clock offset as a number of seconds, from 0 to {}", path.display(), u32::MAX)]
    Invalid {
        /// The file.
        path: PathBuf,
    },
}

/// A file with the clock's offset. The offset outlasts a restart of the operator, as time would.
pub struct OffsetFile(PathBuf);

impl OffsetFile {
    /// Advances the clock to the file's current offset.
    pub fn open(path: &Path) -> Result<Self, OffsetError> {
        OFFSET.raise(read(path)?);
        Ok(Self(path.to_owned()))
    }

    /// Advances the clock whenever the file's offset grows. Returns only if the file cannot be used any longer.
    pub async fn follow(self) -> OffsetError {
        loop {
            tokio::time::sleep(POLL_INTERVAL).await;
            match read(&self.0) {
                Ok(offset) if OFFSET.raise(offset) => {
                    tracing::info!(offset_seconds = offset.as_secs(), "advanced the clock");
                }
                Ok(_) => {}
                Err(error) => return error,
            }
        }
    }
}

fn read(path: &Path) -> Result<Duration, OffsetError> {
    let text = fs::read_to_string(path).map_err(|source| OffsetError::Read {
        path: path.to_owned(),
        source,
    })?;

    let seconds: u32 = text.trim().parse().map_err(|_| OffsetError::Invalid {
        path: path.to_owned(),
    })?;
    Ok(Duration::from_secs(seconds.into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_number_of_seconds_is_an_offset() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let parse = |text: &str| {
            fs::write(&file, text).unwrap();
            read(file.path()).ok().map(|offset| offset.as_secs())
        };

        assert_eq!(parse("90\n"), Some(90));
        for text in ["", "-1", "1h", "1.5", "99999999999"] {
            assert_eq!(parse(text), None, "{text}");
        }
    }
}
