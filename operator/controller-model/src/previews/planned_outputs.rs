//! The outputs that the plan of a preview would change, encrypted for the previews of its dependents.
//!
//! Only the request for another preview decrypts them, so they cannot reach a plan that can be applied.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_store::kube::WorkspaceKeys;
use ashlar_value::Value;
use base64::prelude::{BASE64_STANDARD, Engine};
use serde::{Deserialize, Serialize};

use crate::{
    settings::variables::{Syntax, decode_output, encode_output},
    states::withheld::NamedSecret,
};

const PURPOSE: &str = "planned outputs";
/// The size limits of the values, and of the whole encoding. The outputs are part of a Job's result, which must fit
/// into a Secret together with the Job's log.
const MAX_VALUE_BYTES: usize = 128 << 10;
const MAX_BYTES: usize = 192 << 10;

/// An output after the apply.
#[derive(Clone)]
pub struct PlannedOutput {
    /// It can be wholly or partly unknown, and is null if the apply removes the output.
    pub value: Value,
    pub sensitive: bool,
    /// The secrets that `value` contains although the output is not declared sensitive. The Workspace would *withhold*
    /// such an output from its status; see [`crate::states::withheld`].
    pub withheld: Vec<NamedSecret>,
}

/// The outputs that a preview would change, in encrypted form. The default value means that no output changes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PlannedOutputs {
    /// The names of the outputs that the apply adds, changes or removes, or whose changes are deferred.
    pub changed: BTreeSet<String>,
    /// A keyed hash of the content. Unlike `encrypted`, it is equal for equal outputs.
    pub fingerprint: String,
    pub encrypted: String,
}

#[derive(Serialize, Deserialize)]
struct Encoded {
    name: String,
    /// `None` stands for an unknown value.
    value: Option<(Syntax, String)>,
    sensitive: bool,
    withheld: Vec<NamedSecret>,
}

impl Encoded {
    fn size(&self) -> usize {
        let value = self.value.as_ref().map_or(0, |(_, text)| text.len());
        let secrets = self
            .withheld
            .iter()
            .map(|secret| secret.name.len() + secret.text.len());
        value + secrets.sum::<usize>()
    }
}

impl PlannedOutputs {
    /// Encrypts the changed outputs. Beyond the size limit, the largest values are replaced with unknown ones. Returns
    /// `None` if the result is still too large.
    pub fn encrypt(outputs: BTreeMap<String, PlannedOutput>, keys: &WorkspaceKeys) -> Option<Self> {
        if outputs.is_empty() {
            return Some(Self::default());
        }

        let changed = outputs.keys().cloned().collect();
        let mut all: Vec<_> = outputs
            .into_iter()
            .map(|(name, output)| Encoded {
                name,
                value: encode_output(&output.value),
                sensitive: output.sensitive,
                withheld: output.withheld,
            })
            .collect();

        all.sort_by_cached_key(Encoded::size);
        let mut total = 0;
        for output in &mut all {
            total += output.size();
            if total > MAX_VALUE_BYTES {
                output.value = None;
                output.withheld = Vec::new();
            }
        }

        let bytes = rmp_serde::to_vec_named(&all).ok()?;
        if bytes.len() > MAX_BYTES {
            return None;
        }
        Some(Self {
            changed,
            fingerprint: format!("{:.16}", keys.keyed_hash(&[PURPOSE.as_bytes(), &bytes].concat())),
            encrypted: BASE64_STANDARD.encode(keys.encrypt(PURPOSE, &bytes)?),
        })
    }

    /// Returns `None` if the content was modified, or if `keys` belong to another Workspace.
    pub fn decrypt(&self, keys: &WorkspaceKeys) -> Option<BTreeMap<String, PlannedOutput>> {
        if self.changed.is_empty() {
            return Some(BTreeMap::new());
        }

        let encrypted = BASE64_STANDARD.decode(&self.encrypted).ok()?;
        let bytes = keys.decrypt(PURPOSE, &encrypted)?;
        let all: Vec<Encoded> = rmp_serde::from_slice(&bytes).ok()?;

        let decode = |encoded: Encoded| {
            let output = PlannedOutput {
                value: match &encoded.value {
                    Some((syntax, text)) => decode_output(*syntax, text)?,
                    None => Value::dynamic(),
                },
                sensitive: encoded.sensitive,
                withheld: encoded.withheld,
            };
            Some((encoded.name, output))
        };
        all.into_iter().map(decode).collect()
    }
}

#[cfg(test)]
mod tests {
    use ashlar_store::kube::OperatorKey;
    use ashlar_value::Type;

    use super::*;

    fn keys(uid: &str) -> WorkspaceKeys {
        OperatorKey::new([1; 32]).workspace(uid)
    }

    fn encrypt(values: &[Value]) -> Option<PlannedOutputs> {
        let output = |value: &Value| PlannedOutput {
            value: value.clone(),
            sensitive: true,
            withheld: Vec::new(),
        };
        let named = values
            .iter()
            .enumerate()
            .map(|(index, value)| (format!("output{index}"), output(value)));
        PlannedOutputs::encrypt(named.collect(), &keys("network"))
    }

    fn values(planned: &PlannedOutputs) -> Vec<Value> {
        let outputs = planned.decrypt(&keys("network")).unwrap();
        assert!(outputs.values().all(|output| output.sensitive));
        outputs.into_values().map(|output| output.value).collect()
    }

    #[test]
    fn only_their_workspace_can_read_the_values() {
        let partial = Value::list(
            Type::String,
            vec![Value::string("CANARY"), Value::unknown(Type::String)],
        );
        let all = [
            Value::string("CANARY"),
            partial,
            Value::dynamic(),
            Value::null(Type::Dynamic),
        ];
        let planned = encrypt(&all).unwrap();
        assert_eq!(values(&planned), all);
        let bytes = BASE64_STANDARD.decode(&planned.encrypted).unwrap();
        assert!(!String::from_utf8_lossy(&bytes).contains("CANARY"));
        assert!(planned.decrypt(&keys("recreated")).is_none());
        assert_eq!(planned.fingerprint, encrypt(&all).unwrap().fingerprint);
        assert_ne!(planned.fingerprint, encrypt(&all[1..]).unwrap().fingerprint);
    }

    #[test]
    fn the_largest_values_become_unknown_beyond_the_limit() {
        let (large, small) = (Value::string("x".repeat(MAX_VALUE_BYTES)), Value::number(1));
        assert_eq!(
            values(&encrypt(&[large, small.clone()]).unwrap()),
            [Value::dynamic(), small.clone()]
        );
        assert_eq!(encrypt(&vec![small; 5000]), None);
    }
}
