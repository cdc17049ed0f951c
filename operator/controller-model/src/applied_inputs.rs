//! The inputs of a plan as reviewers see them. They are stored with the plan, so that later plans can show what changed.

use std::collections::BTreeMap;

use ashlar_api::InputChange;
use serde::{Deserialize, Serialize};

use crate::{
    message::{REDACTED, Redactor, truncate_to},
    moves::relative_to,
};

const MAX_SHOWN_BYTES: usize = 300;
/// How much of a long value is shown before its first difference.
const CONTEXT_BYTES: usize = 60;

/// The source revision and input values of a plan. A stored format.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct AppliedInputs {
    pub revision: Option<String>,
    /// By provider configuration and name. The empty group has the inputs that belong to no provider block.
    pub groups: BTreeMap<String, BTreeMap<String, Input>>,
    /// The whole values of the variables that `groups` splits, because it omits their null and empty parts.
    #[serde(default)]
    pub collections: Option<BTreeMap<String, Input>>,
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Input {
    /// A keyed hash of the whole value.
    pub hash: String,
    /// The start of the value, unless it is masked.
    pub text: Option<String>,
}

impl AppliedInputs {
    /// Lists the inputs that differ from `earlier`, ignoring provider configurations that this plan does not use.
    pub fn changes_since(&self, earlier: &Self, redactor: &Redactor) -> Vec<InputChange> {
        let (mut changes, none) = (Vec::new(), BTreeMap::new());
        for (group, current) in &self.groups {
            let mut found = differences(
                group,
                [earlier.groups.get(group).unwrap_or(&none), current],
                redactor,
            );
            // Earlier releases stored the text of any provider argument that was not declared sensitive.
            if earlier.collections.is_none() && !group.is_empty() {
                let may_have_credential = |change: &&mut InputChange| {
                    change.after.as_ref().is_none_or(|after| after.contains(REDACTED))
                };
                for before in found
                    .iter_mut()
                    .filter(may_have_credential)
                    .flat_map(|change| &mut change.before)
                {
                    REDACTED.clone_into(before);
                }
            }
            changes.extend(found);
        }

        if let (Some(earlier), Some(current)) = (&earlier.collections, &self.collections) {
            let mut whole = differences("", [earlier, current], redactor);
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

fn differences(
    group: &str,
    [earlier, current]: [&BTreeMap<String, Input>; 2],
    redactor: &Redactor,
) -> Vec<InputChange> {
    let mut changes = Vec::new();
    for name in current
        .keys()
        .chain(earlier.keys().filter(|name| !current.contains_key(*name)))
    {
        let sides = [earlier.get(name), current.get(name)];
        let [before, after] = sides.map(|side| side.map(|input| &input.hash));
        if before == after {
            continue;
        }

        let mut change = InputChange::default();
        change.name = format!("{group} {name}").trim_start().to_owned();
        [change.before, change.after] = shown(sides, redactor);
        changes.push(change);
    }
    changes
}

fn shown(sides: [Option<&Input>; 2], redactor: &Redactor) -> [Option<String>; 2] {
    // Mask both values if either is masked: they are often similar, and the earlier value may now be a secret.
    let is_masked = sides.iter().flatten().any(|input| input.text.is_none())
        || sides[0]
            .and_then(|input| input.text.as_ref())
            .is_some_and(|text| redactor.finds_secret(text));
    let texts =
        sides.map(|side| side.map(|input| input.text.as_deref().filter(|_| !is_masked).unwrap_or(REDACTED)));
    let skipped = match texts {
        [Some(before), Some(after)] if before.len().max(after.len()) > MAX_SHOWN_BYTES => {
            let common = before
                .bytes()
                .zip(after.bytes())
                .take_while(|(one, other)| one == other);
            before.floor_char_boundary(common.count().saturating_sub(CONTEXT_BYTES))
        }
        _ => 0,
    };
    let ellipsis = if skipped > 0 { "…" } else { "" };
    texts.map(|text| {
        Some(format!(
            "{ellipsis}{}",
            truncate_to(&text?[skipped..], MAX_SHOWN_BYTES)
        ))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn compare(texts: [&str; 2], redactor: &Redactor) -> [String; 2] {
        let inputs = texts.map(|text| Input {
            hash: String::new(),
            text: Some(text.to_owned()),
        });
        shown(inputs.each_ref().map(Some), redactor).map(Option::unwrap)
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
