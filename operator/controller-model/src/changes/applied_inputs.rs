//! The inputs of a plan as reviewers see them. They are stored with the plan, so that later plans can show what changed.

use std::collections::BTreeMap;

use ashlar_api::{InputChange, truncate_to};
use serde::{Deserialize, Serialize};

use crate::{
    changes::moves::relative_to,
    reporting::message::{REDACTED, Redactor},
};

const MAX_SHOWN_BYTES: usize = 300;
/// How much of a long value is shown before its first difference.
const CONTEXT_BYTES: usize = 60;

/// The source revision and input values of a plan. A stored format.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct AppliedInputs {
    pub revision: Option<String>,
    /// The inputs by group and name. Each provider configuration has a group for its arguments, and the group with the
    /// empty name has all other inputs. A map or object is split into one input for each part, such as `var.tags.team`.
    pub groups: BTreeMap<String, BTreeMap<String, Input>>,
    /// The whole value of each variable that `groups` splits into parts. `groups` has no entry for a null or empty
    /// part, so only the whole value reveals that such a part was added or removed. `None` if an earlier release stored
    /// these inputs.
    #[serde(default)]
    pub collections: Option<BTreeMap<String, Input>>,
}

/// The value of one variable or provider setting.
#[derive(Clone, Serialize, Deserialize)]
pub struct Input {
    /// A keyed hash of the whole value.
    pub hash: String,
    /// The start of the value as text. `None` if the value is masked.
    pub text: Option<String>,
}

impl AppliedInputs {
    /// Lists the inputs that differ from `earlier`, ignoring provider configurations that this plan does not use.
    pub fn changes_since(&self, earlier: &Self, redactor: &Redactor) -> Vec<InputChange> {
        let mut changes = Vec::new();
        let no_inputs = BTreeMap::new();
        for (group, current) in &self.groups {
            let earlier_inputs = earlier.groups.get(group).unwrap_or(&no_inputs);
            let mut found = differences(group, earlier_inputs, current, redactor);
            // If `collections` is absent, an earlier release stored `earlier`. Those releases stored the text of every
            // provider argument that was not declared sensitive, so the text can be a credential.
            if earlier.collections.is_none() && !group.is_empty() {
                mask_possible_credentials(&mut found);
            }
            changes.extend(found);
        }

        // A whole collection is listed only if none of its parts explains the change.
        if let (Some(earlier), Some(current)) = (&earlier.collections, &self.collections) {
            let mut whole = differences("", earlier, current, redactor);
            whole.retain(|variable| {
                !changes
                    .iter()
                    .any(|part| relative_to(&part.name, &variable.name).is_some())
            });
            changes.extend(whole);
        }
        changes
    }
}

/// Masks the earlier value of each input that is now masked or removed.
fn mask_possible_credentials(changes: &mut [InputChange]) {
    for change in changes {
        let may_be_credential = change.after.as_ref().is_none_or(|after| after.contains(REDACTED));
        if may_be_credential && let Some(before) = &mut change.before {
            REDACTED.clone_into(before);
        }
    }
}

/// The inputs of one group that were changed, added or removed.
fn differences(
    group: &str,
    earlier: &BTreeMap<String, Input>,
    current: &BTreeMap<String, Input>,
    redactor: &Redactor,
) -> Vec<InputChange> {
    let removed_names = earlier.keys().filter(|name| !current.contains_key(*name));

    let mut changes = Vec::new();
    for name in current.keys().chain(removed_names) {
        let before = earlier.get(name);
        let after = current.get(name);
        if before.map(|input| &input.hash) == after.map(|input| &input.hash) {
            continue;
        }

        let mut change = InputChange::default();
        change.name = format!("{group} {name}").trim_start().to_owned();
        [change.before, change.after] = shown_texts(before, after, redactor);
        changes.push(change);
    }
    changes
}

/// The earlier and the current value as a reviewer sees them: masked if necessary, and shortened around their first difference.
fn shown_texts(before: Option<&Input>, after: Option<&Input>, redactor: &Redactor) -> [Option<String>; 2] {
    // If one value is masked, mask both, because the other is often similar enough to reveal it. Also mask both if the
    // earlier text contains something that is now a secret.
    let inputs = [before, after];
    let earlier_text = before.and_then(|input| input.text.as_ref());
    let is_masked = inputs.iter().flatten().any(|input| input.text.is_none())
        || earlier_text.is_some_and(|text| redactor.finds_secret(text));
    let texts = inputs.map(|input| match &input?.text {
        Some(text) if !is_masked => Some(text.as_str()),
        _ => Some(REDACTED),
    });

    let skipped = match texts {
        [Some(before), Some(after)] => skipped_prefix_length(before, after),
        _ => 0,
    };
    let ellipsis = if skipped > 0 { "…" } else { "" };
    let shorten = |text: &str| format!("{ellipsis}{}", truncate_to(&text[skipped..], MAX_SHOWN_BYTES));
    texts.map(|text| text.map(shorten))
}

/// How many bytes to omit at the start of two values, so that their first difference is visible.
fn skipped_prefix_length(before: &str, after: &str) -> usize {
    if before.len().max(after.len()) <= MAX_SHOWN_BYTES {
        return 0;
    }

    let pairs = before.bytes().zip(after.bytes());
    let common_length = pairs.take_while(|(one, other)| one == other).count();
    before.floor_char_boundary(common_length.saturating_sub(CONTEXT_BYTES))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn compare(texts: [&str; 2], redactor: &Redactor) -> [String; 2] {
        let inputs = texts.map(|text| Input {
            hash: String::new(),
            text: Some(text.to_owned()),
        });
        shown_texts(Some(&inputs[0]), Some(&inputs[1]), redactor).map(Option::unwrap)
    }

    #[test]
    fn a_long_value_is_shown_from_its_first_difference() {
        let common = "é".repeat(400);
        let [before, after] = compare(
            [&format!("{common}a"), &format!("{common}b")],
            &Redactor::default(),
        );
        assert!(before.starts_with('…') && before.ends_with("éa") && after.ends_with("éb"));
    }

    #[test]
    fn an_earlier_value_that_has_become_a_secret_is_masked() {
        let mut redactor = Redactor::default();
        redactor.add("hunter22");
        assert_eq!(
            compare(["\"hunter22\"", "key a of Secret b"], &redactor)[0],
            REDACTED
        );
    }
}
