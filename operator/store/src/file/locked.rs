//! The blocking operations on a locked state file and its journal.
//!
//! Journal records are numbered. A saved state *covers* the records whose changes it includes, and the journal drops
//! those records.
//!
//! Two locks are held. *Ashlar's lock* is an `flock` on a separate file. *Terraform's lock* is an `fcntl` lock on the
//! state file itself. Closing any descriptor of the state file releases Terraform's lock, so the file is opened only
//! once.

use std::{
    fs::{File, OpenOptions},
    io::{self, Read, Seek, Write},
    path::Path,
};

use ashlar_diag::{Diag, Diags};
use ashlar_port::{Record, StateEncoder};
use ashlar_state::Journal;

use super::{
    disk::{self, DiskError, NewFile},
    lock::{self, Lock, OpenError},
    paths::{Paths, create_ignored_directory},
};
use crate::{
    LockInfo, Recovered,
    recovery::{digest, digest_streamed, recover},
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
    /// The digest of the state file that this run started with, which the first save uses to decide whether a backup is
    /// needed. `None` after that save, or if the file was missing or empty.
    initial_digest: Option<String>,
    pub(super) journal: Journal,
    /// The journal file, if it is open.
    log: Option<JournalFile>,
    /// The number of the last journal record before this run. [`Self::save`] counts the run's records from here.
    pub(super) base_record: u64,
    /// Declared last, so that it is released after the files are closed.
    _lock: Lock,
}

/// A journal file that is open for appending.
struct JournalFile {
    file: File,
    /// The length of its complete lines, in bytes.
    valid_len: u64,
}

/// A state file that has been locked and read, but not decoded.
struct LockedFile {
    /// The content of the state file. `None` if the file does not exist.
    prior: Option<Vec<u8>>,
    state_file: Option<File>,
    /// Declared last, so that it is released after the file is closed.
    lock: Lock,
}

impl LockedFile {
    fn open(paths: &Paths, info: &LockInfo) -> Result<Self, OpenError> {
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
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            Err(error) => {
                return Err(DiskError::new("open", &paths.state, error)
                    .diags(READ_FAILED)
                    .into());
            }
        };
        lock.write_info(info)?;

        let prior = match &state_file {
            Some(file) => Some(read_locked(file, &paths.state)?),
            None => None,
        };
        Ok(Self {
            prior,
            state_file,
            lock,
        })
    }
}

impl LockedState {
    pub(super) fn open(paths: Paths, info: &LockInfo) -> Result<(Self, Recovered), OpenError> {
        let file = LockedFile::open(&paths, info)?;
        Ok(Self::recover(paths, file)?)
    }

    /// Like [`Self::open`], but returns only a guard for the lock. Without a journal, the state need not be hashed.
    pub(super) fn open_read_only(
        paths: Paths,
        info: &LockInfo,
    ) -> Result<(Box<dyn Send>, Recovered), OpenError> {
        let mut file = LockedFile::open(&paths, info)?;
        if matches!(paths.journal.try_exists(), Ok(false)) {
            let recovered = recover_files(&paths, file.prior.take().as_deref(), &Journal::default())?;
            return Ok((Box::new(file), recovered));
        }

        let (locked, recovered) = Self::recover(paths, file)?;
        Ok((Box::new(locked), recovered))
    }

    /// Replays the journal and saves the recovered changes. The journal then restarts from the stored state. It retains
    /// only the *uncertain* changes, which started but have no recorded outcome.
    fn recover(paths: Paths, mut file: LockedFile) -> Result<(Self, Recovered), Diags> {
        let prior = file.prior.take();
        let lines = disk::read(&paths.journal).map_err(|error| error.diags(READ_FAILED))?;
        let (journal, valid_len) = Journal::read(&lines.unwrap_or_default())?;

        let (mut recovered, mut stored_digest) = recover_and_hash(&paths, prior.as_deref(), &journal)?;

        let has_state = prior.is_some_and(|bytes| !bytes.is_empty());
        let mut locked = Self {
            paths,
            state_file: file.state_file,
            initial_digest: has_state.then(|| stored_digest.clone()),
            log: None,
            base_record: journal.last(),
            journal,
            _lock: file.lock,
        };
        if locked.paths.journal.exists() {
            locked.open_log(valid_len as u64)?;
        }

        if let Some(bytes) = recovered.take_unsaved()? {
            stored_digest = digest(&bytes);
            locked.save(encoder_of(bytes), 0)?;
        }

        locked
            .journal
            .rebase(&stored_digest, &recovered.uncertain, locked.base_record);
        locked.base_record = locked.journal.last();
        if locked.log.is_some() {
            locked.rewrite_journal()?;
        }
        Ok((locked, recovered))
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
    fn open_log(&mut self, valid_len: u64) -> Result<&mut JournalFile, Diags> {
        let path = &self.paths.journal;
        let file = disk::open_log(path).map_err(|error| error.diags(SAVE_FAILED))?;
        file.set_len(valid_len)
            .map_err(|error| DiskError::new("truncate", path, error).diags(SAVE_FAILED))?;
        Ok(self.log.insert(JournalFile { file, valid_len }))
    }

    /// Adds records to the journal file, which is created if necessary, and then to the journal in memory.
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
        let JournalFile { file, valid_len } = match self.log {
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

    /// Replaces the state file with one that includes the first `covered` records of this run.
    pub(super) fn save(&mut self, encode: StateEncoder, covered: usize) -> Result<(), Diags> {
        let covered = self.base_record + covered as u64;
        if covered > self.journal.last() {
            return Err(Diag::error(
                SAVE_FAILED,
                "The state refers to journal entries that do not exist. This is a bug in Ashlar; please \
                 report it.",
            )
            .into());
        }

        let (new_state, digest) = write_state(&self.paths.state, encode)?;
        if !self.journal.is_empty() {
            // If the process crashes before it rewrites the journal, this marker shows which records the new state
            // includes.
            let marker = self.journal.saving(&digest, covered)?;
            self.append_lines(&marker)?;
        }

        let save_error = |error: DiskError| error.diags(SAVE_FAILED);
        // Only the first save of a run creates a backup, and only if it changes the state.
        let needs_backup = self
            .initial_digest
            .as_ref()
            .is_some_and(|initial| *initial != digest);
        if needs_backup && let Some(state_file) = &self.state_file {
            back_up(state_file, &self.paths.backup).map_err(save_error)?;
        }

        // Terraform's lock belongs to a file, not to its path, so the new file is locked before it replaces the old one.
        let file = new_state.commit(lock::lock_state).map_err(save_error)?;
        self.initial_digest = None;
        self.state_file = Some(file);

        let has_records = !self.journal.is_empty();
        self.journal.drop_covered(&digest, covered);
        if has_records {
            self.rewrite_journal()?;
        }
        Ok(())
    }
}

/// Replays the journal, and returns the result with the digest of the state file.
///
/// Hashing a large state can take as long as decoding it, so it runs on a second thread if one is available.
fn recover_and_hash(
    paths: &Paths,
    state: Option<&[u8]>,
    journal: &Journal,
) -> Result<(Recovered, String), Diags> {
    let hash = || digest(state.unwrap_or_default());
    std::thread::scope(|scope| {
        let hashing = std::thread::Builder::new().spawn_scoped(scope, hash);
        let recovered = recover_files(paths, state, journal);
        let hashed = hashing.ok().and_then(|thread| thread.join().ok());
        Ok((recovered?, hashed.unwrap_or_else(hash)))
    })
}

/// An encoder for a state file that is already in memory.
pub(super) fn encoder_of(bytes: Vec<u8>) -> StateEncoder {
    Box::new(move |sink: &mut dyn FnMut(&[u8])| {
        sink(&bytes);
        Ok(())
    })
}

/// Writes the file that is to replace `path`, and returns it with its digest.
fn write_state(path: &Path, encode: StateEncoder) -> Result<(NewFile, String), Diags> {
    let save_error = |error: DiskError| error.diags(SAVE_FAILED);
    let mut new = NewFile::create(path).map_err(save_error)?;

    // The encoder's sink cannot return an error. Store the first one, and skip the remaining pieces.
    let mut written = Ok(());
    let digest = digest_streamed(encode, |piece| {
        if written.is_ok() {
            written = new.fill(|file| file.write_all(piece));
        }
    })?;

    written.map_err(save_error)?;
    Ok((new, digest))
}

/// Copies the state to `backup`. `state` is the locked handle, because closing a second handle would release
/// Terraform's lock.
fn back_up(mut state: &File, backup: &Path) -> Result<(), DiskError> {
    let mut new = NewFile::create(backup)?;
    new.fill(|file| {
        state.rewind()?;
        io::copy(&mut state, file).map(drop)
    })?;
    new.commit(|_| Ok(())).map(drop)
}

/// Reads the whole state file. `file` is the locked handle, because closing a second handle would release Terraform's
/// lock.
fn read_locked(mut file: &File, path: &Path) -> Result<Vec<u8>, Diags> {
    let mut bytes = Vec::new();
    file.rewind()
        .and_then(|()| file.read_to_end(&mut bytes))
        .map_err(|error| DiskError::new("read", path, error).diags(READ_FAILED))?;
    Ok(bytes)
}

/// Reads the state and its journal without the lock. Also returns the state file as it is stored.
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

/// Replays the journal over the state, and adds the digest of the last plan whose apply started.
fn recover_files(paths: &Paths, state: Option<&[u8]>, journal: &Journal) -> Result<Recovered, Diags> {
    let begun = disk::read(&paths.begun).map_err(|error| error.diags(READ_FAILED))?;
    let begun = begun.and_then(|bytes| String::from_utf8(bytes).ok());
    Ok(Recovered {
        begun,
        ..recover(state, journal, None)?
    })
}
