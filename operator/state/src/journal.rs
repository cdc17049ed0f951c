//! The journal of changes since the state was last saved, and recovery from it. `ashlar-store` stores the bytes.
//!
//! A journal consists of JSON lines, each with a sequence number and a checksum. An *intent* is written before a
//! provider call, and an *outcome* after it. Both name a *subject*: the object or action that the call affects. An
//! intent is *pending* until an outcome with the same subject follows it. A *move* records that an object was deposed
//! or restored. Intents, outcomes and moves are the journal's *records*.
//!
//! The records are meaningful only on top of the right state. A *basis* line therefore gives the digest of a state, and
//! the number of the last record that this state *covers*, or already contains. A journal is replayed only over a state
//! that it names as a basis.
//!
//! ```text
//! 0  basis    state A, covers 0
//! 1  intent   create x
//! 2  outcome  x
//! 2  basis    state B, covers 2    written before state B is saved
//! 3  intent   create y             pending
//! ```
//!
//! After a crash, [`replay`] rebuilds the state from A or B, whichever was saved. Each pending intent is reported as an
//! *uncertain change*, which a later run resolves by appending its outcome.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{DeposedKey, ResourceInstance};
use ashlar_diag::{Diag, Diags};
use ashlar_port::{Intent, Outcome, Record, Subject};

use self::line::{Basis, Entry};
use crate::{
    State,
    file::{decode::decode_journal_object, encode::encode_journal_object},
};

mod line;

/// Applies records to a state. Returns the new state and the pending intents, in order.
pub fn replay(mut state: State, records: &[Record]) -> Result<(State, Vec<Intent>), Diags> {
    for record in records {
        match record {
            Record::Intent(_) => {}
            Record::Outcome(Outcome { subject, object }) => {
                let Subject::Object(address, deposed) = subject else {
                    continue;
                };
                if let Some(json) = object {
                    restore_object(&mut state, address, *deposed, json)?;
                } else if let Some(stored) = state.resources.get(&address.resource) {
                    let provider = stored.provider.clone();
                    state.set(address, *deposed, &provider, None);
                }
            }
            // Crash safety: if the state was saved while this record was being written, it already contains the move,
            // although its basis does not cover the record. Replaying the move would then duplicate the object.
            Record::Moved(moved) if state.object(&moved.address, moved.to).is_some() => {}
            Record::Moved(moved) => {
                // Use the recorded object, because the saved state may lack the result of a refresh.
                restore_object(&mut state, &moved.address, moved.from, &moved.object)?;
                state.relocate(&moved.address, moved.from, moved.to);
            }
        }
    }
    Ok((state, pending_intents(records)))
}

/// Stores a record's object in the state.
fn restore_object(
    state: &mut State,
    address: &ResourceInstance,
    deposed: Option<DeposedKey>,
    json: &[u8],
) -> Result<(), Diags> {
    let (object_address, key, provider, object) = decode_journal_object(json)?;
    if (&object_address, key) != (address, deposed) {
        return Err(damaged_error("the address of a record does not match its object").into());
    }
    state.set(address, deposed, &provider, Some(object.into()));
    Ok(())
}

/// Builds the outcome that resolves an uncertain change by accepting `state` as correct. The outcome has the subject's
/// object from `state`. It has no object if `state` has none, or if the subject is an action.
pub fn outcome_from_state(state: &State, subject: &Subject) -> Result<Outcome, Diags> {
    let object = match subject {
        Subject::Action(_) => None,
        Subject::Object(address, deposed) => {
            let resource = state.resources.get(&address.resource);
            let stored = resource.zip(state.object(address, *deposed));
            let encoded = stored.map(|(resource, object)| {
                encode_journal_object(address, *deposed, &resource.provider_of(&address.key), object)
            });
            encoded.transpose()?
        }
    };
    Ok(Outcome {
        subject: subject.clone(),
        object,
    })
}

/// Returns the intents that are pending, or whose result differs from `state`.
///
/// Use this instead of [`replay`] if `state` is not a basis of the journal. Another writer may then have undone or
/// repeated any recorded change, so the changes are reported instead of applied.
pub fn uncertain_changes(state: &State, records: &[Record]) -> Result<Vec<Intent>, Diags> {
    let (replayed, pending) = replay(state.clone(), records)?;

    let mut seen = BTreeSet::new();
    let mut uncertain: Vec<Intent> = Vec::new();
    for record in records.iter().rev() {
        let Record::Intent(intent) = record else { continue };
        let matches_state = match &intent.subject {
            Subject::Object(address, deposed) => {
                state.object(address, *deposed) == replayed.object(address, *deposed)
            }
            // The state does not record actions, so there is nothing to compare. An action is uncertain only if its
            // intent is pending.
            Subject::Action(_) => true,
        };
        let is_latest = seen.insert(&intent.subject);
        if is_latest && (!matches_state || pending.contains(intent)) {
            uncertain.push(intent.clone());
        }
    }
    uncertain.reverse();
    Ok(uncertain)
}

/// The intents without a later outcome, in order.
fn pending_intents(records: &[Record]) -> Vec<Intent> {
    let mut pending: BTreeMap<&Subject, Vec<(usize, &Intent)>> = BTreeMap::new();
    for (index, record) in records.iter().enumerate() {
        match record {
            Record::Intent(intent) => pending.entry(&intent.subject).or_default().push((index, intent)),
            Record::Outcome(outcome) => {
                pending.remove(&outcome.subject);
            }
            Record::Moved(_) => {}
        }
    }

    let mut intents: Vec<_> = pending.into_values().flatten().collect();
    intents.sort_unstable_by_key(|(index, _)| *index);
    intents.into_iter().map(|(_, intent)| intent.clone()).collect()
}

/// The numbered records since the last save, preceded by the intents that were pending at that save.
#[derive(Default)]
pub struct Journal {
    /// The first record's sequence number minus one.
    offset: u64,
    records: Vec<Record>,
    /// The initial state, followed by each state whose save was started.
    bases: Vec<Basis>,
}

impl Journal {
    /// Parses a journal. Also returns the length of its valid part in bytes. The caller must truncate the stored
    /// journal to that length before appending.
    ///
    /// Crash safety: a crash can leave only the last line *torn*, or partly written. That line is dropped. Damage to an
    /// earlier line is an error.
    pub fn read(bytes: &[u8]) -> Result<(Self, usize), Diags> {
        let mut journal = Journal::default();
        let mut valid_length = 0;
        while valid_length < bytes.len() {
            let rest = &bytes[valid_length..];
            let end = rest.iter().position(|byte| *byte == b'\n');
            let line = &rest[..end.unwrap_or(rest.len())];
            let is_last = end.is_none_or(|end| end + 1 == rest.len());

            let is_first = valid_length == 0;
            match journal.read_line(line, is_first) {
                // A line and its newline are written together, so a line without one is torn even if it parses.
                Ok(()) if end.is_some() => valid_length += line.len() + 1,
                Ok(()) => {
                    journal.undo_line(line);
                    break;
                }
                Err(_) if is_last => break,
                Err(problem) => {
                    let earlier_lines = bytes[..valid_length]
                        .iter()
                        .filter(|byte| **byte == b'\n')
                        .count();
                    let number = earlier_lines + 1;
                    return Err(damaged_error(&format!("line {number} {problem}")).into());
                }
            }
        }
        Ok((journal, valid_length))
    }

    /// Adds one line to the journal. An error completes a sentence that starts with "line N".
    fn read_line(&mut self, bytes: &[u8], is_first: bool) -> Result<(), &'static str> {
        let (number, entry) = line::read(bytes)?;

        // A record has the next number, and a basis repeats the number of the last record.
        let increment = match entry {
            Entry::Record(_) => 1,
            Entry::Basis(_) => 0,
        };
        if is_first {
            self.offset = number.saturating_sub(increment);
        }
        if number != self.last() + increment {
            return Err("is out of sequence");
        }

        match entry {
            Entry::Basis(basis) => self.bases.push(basis),
            Entry::Record(record) => self.records.push(record),
        }
        Ok(())
    }

    /// Removes the line that [`Self::read_line`] has just added.
    fn undo_line(&mut self, bytes: &[u8]) {
        if matches!(line::read(bytes), Ok((_, Entry::Basis(..)))) {
            self.bases.pop();
        } else {
            self.records.pop();
        }
    }

    /// The number of the last record; 0 if there never was one.
    pub fn last(&self) -> u64 {
        self.offset + self.records.len() as u64
    }

    /// Whether the journal has no records.
    pub fn is_empty(&self) -> bool {
        self.records.is_empty()
    }

    /// Encodes new records as the bytes to append to the stored journal.
    pub fn lines(&self, records: &[Record]) -> Result<Vec<u8>, Diags> {
        let mut bytes = Vec::new();
        for (number, record) in (self.last() + 1..).zip(records) {
            bytes.extend(line::record(number, record)?);
        }
        Ok(bytes)
    }

    /// Adds records after their [`Journal::lines`] have been stored.
    pub fn push(&mut self, records: Vec<Record>) {
        self.records.extend(records);
    }

    /// Adds a basis for a state that is about to be saved, and returns the bytes to append.
    ///
    /// Crash safety: append them before saving, so that recovery recognizes both the old and the new state.
    pub fn saving(&mut self, digest: &str, covered: u64) -> Result<Vec<u8>, Diags> {
        self.bases.push(Basis::new(digest, covered));
        line::basis(self.last(), digest, covered)
    }

    /// Returns the sequence number of the last record that the state with this digest includes. `None` means that the
    /// journal does not name this state and must not be replayed over it.
    pub fn covered_by(&self, digest: &str) -> Option<u64> {
        let basis = self.bases.iter().rfind(|basis| basis.digest == digest)?;
        Some(basis.covered)
    }

    /// Returns the sequence number of the last record that is already included in the state from which the journal
    /// starts.
    pub fn covered(&self) -> u64 {
        self.bases.first().map_or(self.offset, |basis| basis.covered)
    }

    /// The records to replay over a state that covers those up to `covered`: the intents pending at that point,
    /// followed by all later records.
    pub fn since(&self, covered: u64) -> Vec<Record> {
        let index = usize::try_from(covered.saturating_sub(self.offset))
            .unwrap_or(usize::MAX)
            .min(self.records.len());
        let (old, new) = self.records.split_at(index);
        pending_intents(old)
            .into_iter()
            .map(Record::Intent)
            .chain(new.iter().cloned())
            .collect()
    }

    /// Drops the records that a saved state covers. The caller then replaces the stored journal with
    /// [`Journal::bytes`].
    ///
    /// Crash safety: pending intents are retained, and sequence numbers never restart.
    pub fn drop_covered(&mut self, digest: &str, covered: u64) {
        let last = self.last();
        self.records = self.since(covered);
        self.offset = last.saturating_sub(self.records.len() as u64);
        self.bases = vec![Basis::new(digest, covered)];
    }

    /// Restarts the journal from the state with this digest, which covers all records so far. Only the `pending`
    /// intents are retained. The next record gets a sequence number above `number` and above all earlier ones.
    pub fn rebase(&mut self, digest: &str, pending: &[Intent], number: u64) {
        // The pending intents take the numbers that end at `last`, so `last` must be at least their count.
        let last = self.last().max(number).max(pending.len() as u64);
        self.records = pending.iter().cloned().map(Record::Intent).collect();
        self.offset = last - self.records.len() as u64;
        self.bases = vec![Basis::new(digest, last)];
    }

    /// Encodes the whole journal. The initial basis comes first, so that even an empty journal retains its numbering.
    pub fn bytes(&self) -> Result<Vec<u8>, Diags> {
        let mut bytes = Vec::new();
        let mut bases = self.bases.iter();
        if let Some(initial) = bases.next() {
            bytes.extend(line::basis(self.offset, &initial.digest, initial.covered)?);
        }
        for (index, record) in self.records.iter().enumerate() {
            bytes.extend(line::record(self.offset + 1 + index as u64, record)?);
        }
        for basis in bases {
            bytes.extend(line::basis(self.last(), &basis.digest, basis.covered)?);
        }
        Ok(bytes)
    }
}

fn damaged_error(problem: &str) -> Diag {
    Diag::error(
        "Damaged journal",
        format!(
            "The journal of an earlier run is damaged: {problem}. The journal records changes made after the \
             state was last saved. Compare it with the state before you remove it."
        ),
    )
}

#[cfg(test)]
mod tests;
