//! The blocking operations on a state file and its journal.

use std::{
    fs::{File, OpenOptions},
    io::{Read, Seek, Write},
    path::Path,
};

use ashlar_diag::{Diag, Diags};
use ashlar_port::Record;
use ashlar_state::Journal;

use super::{
    disk::{self, DiskError},
    lock::{self, Lock},
    paths::{Paths, create_ignored_directory},
};
use crate::{
    LockInfo, Recovered,
    recovery::{digest, recover},
};

/// How many times a reader without the lock tries to get a consistent state and journal.
const MAX_READ_ATTEMPTS: u32 = 5;
pub(super) const SAVE_FAILED: &str = "Failed to save state";
const READ_FAILED: &str = "Failed to read state file";

/// The open files of a locked state.
pub(super) struct LockedState {
    pub(super) paths: Paths,
    /// The open state file, which holds Terraform's lock. `None` if it does not exist yet.
    state_file: Option<File>,
    /// Whether the state file is still the one that this run started with.
    needs_backup: bool,
    pub(super) journal: Journal,
    /// The open journal file, and the length of its complete lines.
    log: Option<(File, u64)>,
    /// The number of the last record before this run.
    pub(super) base_record: u64,
    /// Declared last, so that it is released after the files are closed.
    _lock: Lock,
}

impl LockedState {
    pub(super) fn open(paths: Paths, info: &LockInfo) -> Result<(Self, Recovered), Diags> {
        let create_error = |error| DiskError::new("create", &paths.data_dir, error).diags(lock::SUMMARY);
        create_ignored_directory(&paths.data_dir).map_err(create_error)?;
        // Take Ashlar's lock first. If this process already had the state open, a second descriptor would release
        // Terraform's lock when it is closed.
        let mut lock = Lock::acquire(&paths.data_dir.join("lock"), paths.lock_info.clone())?;
        let state_file = match OpenOptions::new().read(true).write(true).open(&paths.state) {
            Ok(file) => {
                lock::lock_state(&file).map_err(|_| lock::locked_error(&paths.lock_info))?;
                Some(file)
            }
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => None,
            Err(error) => return Err(DiskError::new("open", &paths.state, error).diags(READ_FAILED)),
        };
        lock.write_info(info)?;
        let prior = match &state_file {
            Some(file) => Some(read_locked(file, &paths.state)?),
            None => None,
        };
        let lines = disk::read(&paths.journal).map_err(|error| error.diags(READ_FAILED))?;
        let (journal, valid_len) = Journal::read(&lines.unwrap_or_default())?;
        let mut recovered = recover_files(&paths, prior.as_deref(), &journal)?;
        let mut stored = digest(prior.as_deref().unwrap_or_default());
        let mut inner = Self {
            paths,
            state_file,
            needs_backup: true,
            log: None,
            base_record: journal.last(),
            journal,
            _lock: lock,
        };
        if inner.paths.journal.exists() {
            inner.open_log(valid_len as u64)?;
        }
        if let Some(bytes) = recovered.take_unsaved()? {
            inner.save(&bytes, 0)?;
            stored = digest(&bytes);
        }
        inner
            .journal
            .rebase(&stored, &recovered.uncertain, inner.base_record);
        inner.base_record = inner.journal.last();
        if inner.log.is_some() {
            inner.rewrite_journal()?;
        }
        Ok((inner, recovered))
    }

    /// Replaces the journal file with the journal in memory, or deletes it if there are no records.
    fn rewrite_journal(&mut self) -> Result<(), Diags> {
        let save_error = |error: DiskError| error.diags(SAVE_FAILED);
        self.log = None;
        if self.journal.is_empty() {
            return disk::remove(&self.paths.journal).map_err(save_error);
        }
        let bytes = self.journal.bytes()?;
        disk::write(&self.paths.journal, &bytes, |_| Ok(())).map_err(save_error)?;
        self.open_log(bytes.len() as u64).map(drop)
    }

    /// Opens the journal file and removes any incomplete last line.
    fn open_log(&mut self, valid_len: u64) -> Result<&mut (File, u64), Diags> {
        let path = &self.paths.journal;
        let file = disk::open_log(path).map_err(|error| error.diags(SAVE_FAILED))?;
        file.set_len(valid_len)
            .map_err(|error| DiskError::new("truncate", path, error).diags(SAVE_FAILED))?;
        Ok(self.log.insert((file, valid_len)))
    }

    pub(super) fn append(&mut self, records: Vec<Record>) -> Result<(), Diags> {
        let mut lines = self.journal.lines(&records)?;
        if self.log.is_none() {
            // A new file starts with the header that identifies its base state.
            lines.splice(0..0, self.journal.bytes()?);
        }
        self.append_lines(&lines)?;
        self.journal.push(records);
        Ok(())
    }

    fn append_lines(&mut self, lines: &[u8]) -> Result<(), Diags> {
        let path = self.paths.journal.clone();
        let (file, valid_len) = match self.log {
            Some(ref mut log) => log,
            None => self.open_log(0)?,
        };
        // Truncate first, because a failed append may have left part of a line.
        let written = file
            .set_len(*valid_len)
            .and_then(|()| file.write_all(lines))
            .and_then(|()| file.sync_data());
        written.map_err(|error| DiskError::new("append to", &path, error).diags(SAVE_FAILED))?;
        *valid_len += lines.len() as u64;
        Ok(())
    }

    pub(super) fn save(&mut self, state: &[u8], covered: usize) -> Result<(), Diags> {
        let covered = self.base_record + covered as u64;
        if covered > self.journal.last() {
            return Err(Diag::error(
                SAVE_FAILED,
                "The state refers to journal entries that do not exist. This is a bug in Ashlar; please \
                 report it.",
            )
            .into());
        }
        let digest = digest(state);
        if !self.journal.is_empty() {
            // If the process crashes before it rewrites the journal, this marker shows which records the new state
            // includes.
            let marker = self.journal.saving(&digest, covered)?;
            self.append_lines(&marker)?;
        }
        let save_error = |error: DiskError| error.diags(SAVE_FAILED);
        if let Some(state_file) = self.state_file.as_ref().filter(|_| self.needs_backup) {
            let prior = read_locked(state_file, &self.paths.state)?;
            if !prior.is_empty() && prior != state {
                disk::write(&self.paths.backup, &prior, |_| Ok(())).map_err(save_error)?;
            }
        }
        let file = disk::write(&self.paths.state, state, lock::lock_state).map_err(save_error)?;
        self.needs_backup = false;
        self.state_file = Some(file);
        let has_records = !self.journal.is_empty();
        self.journal.drop_covered(&digest, covered);
        if has_records {
            self.rewrite_journal()?;
        }
        Ok(())
    }
}

/// Reads through the handle that holds the lock.
fn read_locked(mut file: &File, path: &Path) -> Result<Vec<u8>, Diags> {
    let mut bytes = Vec::new();
    file.rewind()
        .and_then(|()| file.read_to_end(&mut bytes))
        .map_err(|error| DiskError::new("read", path, error).diags(READ_FAILED))?;
    Ok(bytes)
}

pub(super) fn read_unlocked(paths: &Paths) -> Result<(Recovered, Option<Vec<u8>>), Diags> {
    let read = |path: &Path| disk::read(path).map_err(|error| error.diags(READ_FAILED));
    let mut attempts = 0;
    loop {
        let lines = read(&paths.journal)?;
        let state = read(&paths.state)?;
        attempts += 1;
        // A save between the two reads would pair the state with the wrong journal.
        if attempts < MAX_READ_ATTEMPTS && read(&paths.journal)? != lines {
            continue;
        }
        let (journal, _) = Journal::read(&lines.unwrap_or_default())?;
        return Ok((recover_files(paths, state.as_deref(), &journal)?, state));
    }
}

fn recover_files(paths: &Paths, state: Option<&[u8]>, journal: &Journal) -> Result<Recovered, Diags> {
    let begun = disk::read(&paths.begun).map_err(|error| error.diags(READ_FAILED))?;
    let begun = begun.and_then(|bytes| String::from_utf8(bytes).ok());
    Ok(Recovered {
        begun,
        ..recover(state, journal, None)?
    })
}
