//! The results of provider and filesystem functions, so that a call has the same result throughout a plan and its apply.
//!
//! Only hashes are stored, because results may be large or secret. Behavior reference: Terraform
//! `lang/function_results.go`.

use std::collections::BTreeMap;

use ashlar_addr::Provider;
use ashlar_value::Value;
use sha2::{Digest, Sha256};

use super::encoding::fingerprint_bytes;

const HASH_LEN: usize = 32;

type Hash = [u8; HASH_LEN];

/// Maps the hash of each call to the hash of its result.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FunctionResults {
    hashes: BTreeMap<Hash, Hash>,
    /// Present if the files can be edited between plan and apply. It is not part of the digest.
    pub local_files: Option<LocalFiles>,
}

/// The information needed to detect edits in the directory of a local plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LocalFiles {
    /// The end of planning, in nanoseconds since the Unix epoch.
    pub planned_at: i64,
    /// Distinguishes the root module's directory from its copies.
    pub directory_id: String,
    /// The calls of filesystem functions, by name and arguments.
    pub calls: BTreeMap<(String, Vec<String>), CallSite>,
}

/// Where a filesystem function was called.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CallSite {
    /// The configuration file and line.
    pub location: Option<(String, usize)>,
    /// Whether messages must omit the arguments.
    pub is_sensitive: bool,
}

impl FunctionResults {
    /// Records the result of a provider function. Returns `false` if the same call had a different result before.
    /// Unknown results are not recorded.
    pub fn record_call(&mut self, provider: &Provider, name: &str, args: &[Value], result: &Value) -> bool {
        if !result.is_known() {
            return true;
        }

        let function = [provider.to_string().into_bytes(), name.as_bytes().to_vec()];
        let call = hash_parts(function.into_iter().chain(args.iter().map(fingerprint_bytes)));
        let result: Hash = Sha256::digest(fingerprint_bytes(result)).into();
        let recorded = self.hashes.entry(call).or_insert(result);
        *recorded == result
    }

    /// Records the result of a filesystem function. `call` identifies the call. A `result` of `None` means that it
    /// failed.
    pub fn record_file(&mut self, call: &[&str], result: Option<&Value>) {
        self.hashes.insert(hash_file_call(call), hash_file_result(result));
    }

    /// Whether this is the recorded result, or `None` if the call is not recorded.
    pub fn matches_file(&self, call: &[&str], result: Option<&Value>) -> Option<bool> {
        let recorded = self.hashes.get(&hash_file_call(call))?;
        Some(*recorded == hash_file_result(result))
    }

    /// Adds the calls of another table.
    pub fn merge(&mut self, other: Self) {
        self.hashes.extend(other.hashes);
        self.local_files = other.local_files.or(self.local_files.take());
    }

    /// Whether a call in both tables has different results.
    pub fn contradicts(&self, other: &Self) -> bool {
        self.hashes
            .iter()
            .any(|(call, result)| other.hashes.get(call).is_some_and(|theirs| theirs != result))
    }

    /// Serializes the hashes.
    pub fn to_bytes(&self) -> Vec<u8> {
        let pairs = self.hashes.iter().flat_map(|(call, result)| [*call, *result]);
        pairs.flatten().collect()
    }

    /// The inverse of [`Self::to_bytes`]. Returns `None` if the length is invalid.
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (hashes, rest) = bytes.as_chunks::<HASH_LEN>();
        let (pairs, odd) = hashes.as_chunks::<2>();
        let is_valid = rest.is_empty() && odd.is_empty();
        is_valid.then(|| Self {
            hashes: pairs.iter().map(|[call, result]| (*call, *result)).collect(),
            local_files: None,
        })
    }
}

/// Hashes the call of a filesystem function. The hash of a provider function's call starts with the provider's address,
/// and an empty part takes its place here, so the two kinds cannot collide.
fn hash_file_call(call: &[&str]) -> Hash {
    hash_parts([""].iter().chain(call))
}

/// Prefixes each part with its length, so that the boundaries between parts are unambiguous.
fn hash_parts(parts: impl Iterator<Item: AsRef<[u8]>>) -> Hash {
    let mut hash = Sha256::new();
    for part in parts {
        hash.update((part.as_ref().len() as u64).to_be_bytes());
        hash.update(part);
    }
    hash.finalize().into()
}

fn hash_file_result(result: Option<&Value>) -> Hash {
    Sha256::digest(result.map(fingerprint_bytes).unwrap_or_default()).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stored_call_has_a_stable_layout() {
        let provider: Provider = "x.test/b/c".parse().unwrap();
        let (arg, result) = (Value::string("x"), Value::bool(true));
        let fingerprint = fingerprint_bytes(&arg);
        let mut call = b"\0\0\0\0\0\0\0\x0ax.test/b/c\0\0\0\0\0\0\0\x01f".to_vec();
        call.extend((fingerprint.len() as u64).to_be_bytes());
        call.extend(fingerprint);
        let expected: [Hash; 2] = [
            Sha256::digest(call).into(),
            Sha256::digest(fingerprint_bytes(&result)).into(),
        ];
        let mut results = FunctionResults::default();
        assert!(results.record_call(&provider, "f", &[arg], &result));
        assert_eq!(results.to_bytes(), expected.concat());
    }

    #[test]
    fn the_first_known_result_is_never_replaced() {
        let provider: Provider = "x.test/b/c".parse().unwrap();
        let partly_unknown = Value::object([("a", Value::dynamic())]);
        let mut results = FunctionResults::default();
        assert!(results.record_call(&provider, "f", &[], &partly_unknown));
        let first = results.clone();
        assert!(!results.record_call(&provider, "f", &[], &Value::bool(true)));
        assert!(results.record_call(&provider, "f", &[], &Value::dynamic()));
        assert_eq!(results, first);
    }

    #[test]
    fn only_a_shared_call_can_contradict() {
        let table = |path, text| {
            let mut results = FunctionResults::default();
            results.record_file(&["file", path], Some(&Value::string(text)));
            results
        };
        assert!(table("f", "reviewed").contradicts(&table("f", "edited")));
        assert!(!table("f", "reviewed").contradicts(&table("f", "reviewed")));
        assert!(!table("f", "reviewed").contradicts(&table("g", "edited")));
    }

    #[test]
    fn a_changed_result_is_detected_after_serialization() {
        let provider: Provider = "x.test/b/c".parse().unwrap();
        let (x, y) = ([Value::string("x")], [Value::string("y")]);
        let mut results = FunctionResults::default();
        assert!(results.record_call(&provider, "f", &x, &Value::bool(true)));
        assert!(results.record_call(&provider, "f", &x, &Value::bool(true)));
        assert!(results.record_call(&provider, "f", &y, &Value::bool(false)));
        assert!(results.record_call(&provider, "g", &x, &Value::dynamic()));
        assert!(results.record_call(&provider, "g", &x, &Value::bool(false)));
        let mut stored = FunctionResults::from_bytes(&results.to_bytes()).unwrap();
        assert_eq!(stored, results);
        assert!(!stored.record_call(&provider, "f", &x, &Value::bool(false)));
        assert!(!stored.record_call(&provider, "g", &x, &Value::bool(true)));
        assert_eq!(FunctionResults::from_bytes(&[0; 33]), None);
        assert_eq!(FunctionResults::from_bytes(&[0; 32]), None);
    }
}
