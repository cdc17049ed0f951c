//! What was last reported about a Workspace, and its stored form in `status.workspaces`.
//!
//! Each Workspace has one line of the form `NAME UID KEY=HEX…`, such as `network 5f0c… a=9be31c07 f=4`. Objects with named
//! fields would not fit thousands of Workspaces in one status.

use ashlar_status::FailureClass;
use serde_json::Value;
use sha2::{Digest, Sha256};

/// The UID identifies the Workspace. The name only helps a reader.
const MAX_NAME_CHARACTERS: usize = 40;

/// What was last reported about one Workspace. In each field, zero means that nothing was reported.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Record {
    /// The hash of the last applied plan.
    pub(super) applied: u32,
    /// The hash of the plan that awaits approval or is denied.
    pub(super) gate: u32,
    /// The hash of that plan's inputs and changes. Earlier releases omit it.
    pub(super) gate_changes: u32,
    /// The hash of the rules that deny that plan. Earlier releases omit it.
    pub(super) gate_denial: u32,
    /// The Unix time of the last message about `gate`.
    pub(super) gate_reported_at: u32,
    /// The hash of the drifted resources.
    pub(super) drift: u32,
    /// The hash of the *uncertain* changes, whose outcome is unknown after an interrupted apply.
    pub(super) uncertain: u32,
    pub(super) uncertain_count: u32,
    /// The hash of the plan whose apply had started last when the uncertain changes were seen. It shows whether a later
    /// list of uncertain changes comes from the same apply. Earlier releases omit it.
    pub(super) uncertain_attempt: u32,
    /// A bit set of the failures that were reported since the Workspace last succeeded. It has one bit for each
    /// [`FailureClass::id`], and the bit [`APPLY_FAILED`].
    pub(super) failures: u32,
}

/// The bit of [`Record::failures`] that is set if an apply has failed. While it is set, a successful plan does not count as
/// a recovery: the Workspace must apply a plan or become up to date.
pub(super) const APPLY_FAILED: u32 = 1 << FailureClass::ID_LIMIT;

impl Record {
    /// Each field with its key in the stored line.
    fn fields(&mut self) -> [(&'static str, &mut u32); 10] {
        [
            ("a", &mut self.applied),
            ("g", &mut self.gate),
            ("c", &mut self.gate_changes),
            ("b", &mut self.gate_denial),
            ("t", &mut self.gate_reported_at),
            ("d", &mut self.drift),
            ("u", &mut self.uncertain),
            ("n", &mut self.uncertain_count),
            ("r", &mut self.uncertain_attempt),
            ("f", &mut self.failures),
        ]
    }

    pub(super) fn clear_gate(&mut self) {
        self.gate = 0;
        self.gate_changes = 0;
        self.gate_denial = 0;
        self.gate_reported_at = 0;
    }

    pub(super) fn clear_uncertain(&mut self) {
        self.uncertain = 0;
        self.uncertain_count = 0;
        self.uncertain_attempt = 0;
    }

    pub(super) fn encode(mut self, name: &str, uid: &str) -> String {
        let mut line = format!("{name:.MAX_NAME_CHARACTERS$} {uid}");
        for (key, value) in self.fields() {
            if *value != 0 {
                line += &format!(" {key}={:x}", *value);
            }
        }
        line
    }

    /// Returns the UID and the record. Unknown keys are ignored, because a later version may add some.
    pub(super) fn decode(line: &str) -> Option<(&str, Self)> {
        let mut words = line.split(' ');
        let uid = words.nth(1)?;
        let mut record = Self::default();
        for (stored, text) in words.filter_map(|word| word.split_once('=')) {
            if let Some((_, value)) = record.fields().into_iter().find(|(key, _)| *key == stored) {
                *value = u32::from_str_radix(text, 16).ok()?;
            }
        }
        Some((uid, record))
    }
}

/// A short hash for a stored record. It is never zero, because a zero in a record means that nothing was reported.
pub(super) fn hash(value: &Value) -> u32 {
    let digest = Sha256::digest(value.to_string());
    u32::from_be_bytes([digest[0], digest[1], digest[2], digest[3]]).max(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stored_format_is_stable() {
        let record = Record {
            applied: 0xa1,
            gate: 2,
            gate_changes: 8,
            gate_denial: 9,
            gate_reported_at: 3,
            drift: 4,
            uncertain: 5,
            uncertain_count: 6,
            uncertain_attempt: 7,
            failures: APPLY_FAILED | 4,
        };
        let line = "app uid a=a1 g=2 c=8 b=9 t=3 d=4 u=5 n=6 r=7 f=80000004";
        assert_eq!(record.encode("app", "uid"), line);
        assert_eq!(Record::decode(line), Some(("uid", record)));
        assert_eq!(
            Record::decode("app uid z=later"),
            Some(("uid", Record::default()))
        );
        assert_eq!(Record::decode("app"), None);
    }
}
