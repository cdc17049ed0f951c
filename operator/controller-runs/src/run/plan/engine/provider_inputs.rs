//! Hashes everything that can select a provider's account, and compares it with the stored hashes. Pure.
//!
//! A provider that uses the wrong account reports every object as missing, and the plan would create them all again. To
//! detect this, a hash of each provider configuration's inputs is stored in the *baseline*, the data that is stored
//! with the state for later plans. Missing objects are suspect if that hash has changed.
//!
//! A stored hash has the form `ALL[.STABLE][@LIMITS]`:
//!
//! - `ALL` covers every input.
//! - `STABLE` leaves out the sensitive arguments, which a data source may renew in every run.
//! - `LIMITS` is a hash of the targets, exclusions and refresh setting. A plan is *limited* if these keep it from
//!   reading every object. `LIMITS` is present if only limited plans have used the inputs.
//!
//! These hashes must stay comparable with those of earlier releases.
//!
//! `engine::create` calls [`hashes`] for each plan. `explain` then uses a [`Comparison`] to judge the missing objects,
//! and to select the hashes for the next baseline.

use std::{
    cell::LazyCell,
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

use ashlar_addr::ProviderConfig;
use ashlar_controller_model::{
    settings::inputs::{CREDENTIALS_VERSION, RunInputs},
    sources::bundle::Bundle,
};
use ashlar_plan::{Plan, digest::keyed_hash, unmarked};
use ashlar_store::kube::WorkspaceKeys;
use ashlar_value::{Mark, Value, ops::OpError};
use serde_json::json;

use crate::run::inputs::variables::listed_ephemeral;

/// Stored in place of the hash if a limited plan has used new inputs and found no existing object with them. Its apply
/// may have created objects in the wrong account, so finding objects with those inputs later proves nothing.
const UNVERIFIED: &str = "unverified";

const STABLE_SEPARATOR: char = '.';
const LIMITS_SEPARATOR: char = '@';

/// Whether a key of [`RunInputs::variables`] stands for a variables file instead of one variable.
pub(crate) fn is_variables_file(key: &str) -> bool {
    key.starts_with('\0')
}

/// A hash of everything that can select the account of each provider configuration.
pub(crate) fn hashes(
    keys: &WorkspaceKeys,
    service_account: Option<&str>,
    inputs: &RunInputs,
    plan: &Plan,
    bundle: &Bundle,
    workdir: &Path,
    arguments: BTreeMap<ProviderConfig, Value>,
) -> BTreeMap<String, String> {
    let shared = shared_inputs(service_account, inputs);
    let ephemeral = ephemeral_variables(inputs, plan, bundle);
    let variable_hashes = LazyCell::new(|| {
        let values = plan.variables.values();
        let hashes: Vec<_> = values
            .map(|value| keyed_hash(keys.hash_key(), &unmarked(value)))
            .collect();
        json!(hashes)
    });

    let hash = |(config, arguments): (ProviderConfig, Value)| {
        let provider = config.provider.to_string();
        let own: Vec<_> = inputs
            .providers
            .iter()
            .filter(|entry| entry.provider == provider)
            .collect();
        let marks = arguments.marks_deep();
        let variables = marks.contains(Mark::Ephemeral).then_some(&ephemeral);
        let hash_with = |arguments: &Value, further: Vec<serde_json::Value>| {
            let arguments = keyed_hash(keys.hash_key(), &without_ephemeral(arguments));
            let mut parts = vec![json!(shared), json!(own), json!(variables), json!(arguments)];
            parts.extend(further);
            format!("{:.24}", keys.keyed_hash(json!(parts).to_string().as_bytes()))
        };

        let files = named_files(&arguments, bundle, workdir).into_iter();
        let file_hashes = files.map(|content| json!(keys.keyed_hash(content))).collect();
        let mut hash = hash_with(&arguments, file_hashes);
        if marks.contains(Mark::Sensitive) {
            let stable = hash_with(
                &without(Mark::Sensitive, &arguments),
                vec![json!(*variable_hashes)],
            );
            hash = format!("{hash}{STABLE_SEPARATOR}{stable}");
        }
        (config.to_string(), hash)
    };
    arguments.into_iter().map(hash).collect()
}

/// The environment, the credential files and the identity that all providers receive.
fn shared_inputs(service_account: Option<&str>, inputs: &RunInputs) -> serde_json::Value {
    let env: BTreeMap<_, _> = inputs
        .env
        .iter()
        .filter(|var| var.name != CREDENTIALS_VERSION && !var.name.starts_with("TF_VAR_"))
        .map(|var| (&var.name, &var.value))
        .collect();
    // The files that the operator adds itself have names that start with a dot. They follow from the ServiceAccount.
    let files: Vec<_> = inputs
        .files
        .iter()
        .filter(|file| !file.name.starts_with('.'))
        .collect();
    json!([env, files, service_account, inputs.sidecars])
}

/// The texts that may set an ephemeral variable. A variables file can set any variable.
fn ephemeral_variables(inputs: &RunInputs, plan: &Plan, bundle: &Bundle) -> serde_json::Value {
    let given = inputs
        .variables
        .iter()
        .filter(|(name, _)| plan.given_again.contains(name.as_str()) || is_variables_file(name));
    let listed = listed_ephemeral(plan, bundle);
    let texts: Vec<_> = given
        .map(|(_, value)| &value.text)
        .chain(listed.values())
        .collect();
    json!(texts)
}

/// The contents of the source files that arguments name, such as a kubeconfig.
fn named_files<'a>(arguments: &Value, bundle: &'a Bundle, workdir: &Path) -> Vec<&'a [u8]> {
    let mut contents = Vec::new();
    without_ephemeral(arguments).walk(&mut |_, part| {
        if let Some(text) = part.as_str() {
            contents.extend(match Path::new(&**text).strip_prefix(workdir) {
                Ok(inner) => inner
                    .to_str()
                    .and_then(|path| bundle.files.get(path))
                    .map(|bytes| &**bytes),
                Err(_) => bundle.relative_file(text),
            });
        }
        true
    });
    contents
}

/// Excludes ephemeral values from the hash, because an ephemeral resource can return a new token in every run.
pub(crate) fn without_ephemeral(arguments: &Value) -> Value {
    unmarked(&without(Mark::Ephemeral, arguments))
}

/// Replaces the parts that have this mark with null.
fn without(mark: Mark, arguments: &Value) -> Value {
    let rest = arguments.transform::<OpError>(&mut |_, value| {
        if value.marks().contains(mark) {
            Ok(Value::null(value.ty()))
        } else {
            Ok(value)
        }
    });
    rest.unwrap_or_else(|_| arguments.clone())
}

/// How the inputs of a provider configuration differ from the stored ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Difference {
    None,
    /// Only sensitive or renewed arguments differ, although the variables and the environment are the same.
    Token,
    /// Anything else differs, or is not known to be the same.
    Inputs,
}

/// The hashes of a plan and the stored ones, by provider configuration.
pub(crate) struct Comparison<'a> {
    pub(crate) current: &'a BTreeMap<String, String>,
    pub(crate) earlier: &'a BTreeMap<String, String>,
    /// The configurations whose hash differed between two plans of this run. For example, a data source may return a
    /// new token each time without marking it as sensitive.
    pub(crate) renewed: BTreeSet<String>,
    /// The hash of the plan's limits. `None` if the plan reads every object.
    pub(crate) limits: Option<String>,
}

impl Comparison<'_> {
    /// How the inputs of one provider configuration differ from the stored ones. If the stored hash has limits other
    /// than this plan's, the inputs count as different, because they were not tested on the same objects.
    pub(crate) fn difference(&self, config: &str) -> Difference {
        let (Some(earlier), Some(current)) = (self.earlier.get(config), self.current.get(config)) else {
            return Difference::Inputs;
        };
        if let Some((_, limits)) = earlier.split_once(LIMITS_SEPARATOR)
            && Some(limits) != self.limits.as_deref()
        {
            return Difference::Inputs;
        }
        if self.renewed.contains(config) && earlier != UNVERIFIED {
            return Difference::Token;
        }
        compare(earlier, current)
    }

    /// The hashes to store with the state. `successful` has the configurations with which the plan found an object.
    ///
    /// A plan that reads every object replaces all hashes. A limited plan appends its limits to the hashes of
    /// new inputs, or stores `UNVERIFIED` if it found no object with changed inputs.
    pub(crate) fn verified(&self, successful: &BTreeSet<ProviderConfig>) -> BTreeMap<String, String> {
        let Some(limits) = &self.limits else {
            return self.current.clone();
        };

        let successful: BTreeSet<_> = successful.iter().map(ToString::to_string).collect();
        let mut hashes = self.earlier.clone();
        for (name, hash) in self.current {
            let stored = match self.earlier.get(name) {
                Some(old) if old == UNVERIFIED => continue,
                Some(old) if compare(old, hash) != Difference::None && !successful.contains(name) => {
                    UNVERIFIED.to_owned()
                }
                // A plan without limits has already used these inputs.
                Some(old) if compare(old, hash) != Difference::Inputs && !old.contains(LIMITS_SEPARATOR) => {
                    hash.clone()
                }
                _ => format!("{hash}{LIMITS_SEPARATOR}{limits}"),
            };
            hashes.insert(name.clone(), stored);
        }
        hashes
    }
}

/// The configurations in which an argument that is not sensitive differs between two plans of one run.
pub(crate) fn renewed(
    first: &BTreeMap<String, String>,
    second: &BTreeMap<String, String>,
) -> BTreeSet<String> {
    let renewed = second.iter().filter(|(name, hash)| {
        first
            .get(*name)
            .is_none_or(|first| compare(first, hash) == Difference::Inputs)
    });
    renewed.map(|(name, _)| name.clone()).collect()
}

/// Compares two hashes, without regard to their limits.
fn compare(earlier: &str, current: &str) -> Difference {
    let (earlier, earlier_stable) = parts(earlier);
    let (current, stable) = parts(current);
    if earlier == current {
        Difference::None
    } else if !stable.is_empty() && earlier_stable == stable {
        Difference::Token
    } else {
        Difference::Inputs
    }
}

/// Splits a stored hash into `ALL` and `STABLE`, which may be empty.
fn parts(stored: &str) -> (&str, &str) {
    let hashes = stored
        .split_once(LIMITS_SEPARATOR)
        .map_or(stored, |(hashes, _)| hashes);
    hashes.split_once(STABLE_SEPARATOR).unwrap_or((hashes, ""))
}

#[cfg(test)]
mod tests {
    use ashlar_addr::{InstanceKey, Module, Provider};
    use ashlar_plan::Options;
    use ashlar_state::State;
    use ashlar_store::kube::OperatorKey;
    use ashlar_value::Marks;

    use super::*;
    use crate::run::plan::explain::drift::tests::plan_without_changes;

    fn kiln() -> ProviderConfig {
        ProviderConfig {
            module: Module::root(),
            provider: Provider::implied("kiln"),
            alias: None,
            key: InstanceKey::None,
        }
    }

    /// Stores the hashes of a plan with the limits `a`. Returns how later plans with the same inputs compare: one with those
    /// limits, and a complete one.
    fn after_limited_plan(earlier: Option<&str>, current: &str, finds_object: bool) -> [Difference; 2] {
        let config = kiln();
        let name = config.to_string();
        let [earlier, current] = [earlier, Some(current)]
            .map(|hash| BTreeMap::from_iter(hash.map(|hash| (name.clone(), hash.to_owned()))));
        let limited = Comparison {
            current: &current,
            earlier: &earlier,
            renewed: BTreeSet::new(),
            limits: Some("a".to_owned()),
        };
        let stored = limited.verified(&BTreeSet::from_iter(finds_object.then_some(config)));
        [Some("a".to_owned()), None].map(|limits| {
            let later = Comparison {
                current: &current,
                earlier: &stored,
                renewed: BTreeSet::new(),
                limits,
            };
            later.difference(&name)
        })
    }

    #[test]
    fn a_limited_plan_verifies_new_inputs_only_for_the_same_limits() {
        let (same, changed) = (Difference::None, Difference::Inputs);
        for (earlier, current, finds_object, expected) in [
            (Some("old"), "old", false, [same, same]),
            (Some("old"), "new", true, [same, changed]),
            (Some("old"), "new", false, [changed, changed]),
            (None, "new", false, [same, changed]),
            (Some("new@b"), "new", true, [same, changed]),
            (Some(UNVERIFIED), "new", true, [changed, changed]),
            (Some("old.stable"), "new.stable", true, [same, same]),
        ] {
            assert_eq!(
                after_limited_plan(earlier, current, finds_object),
                expected,
                "{earlier:?} {current}"
            );
        }
    }

    #[test]
    fn a_renewed_token_is_distinguished_from_other_inputs() {
        for (earlier, current, expected) in [
            ("a", "a.x", Difference::None),
            ("a.x", "a.y", Difference::None),
            ("a.x", "b.x", Difference::Token),
            ("a.x", "b.y", Difference::Inputs),
            ("a", "b", Difference::Inputs),
        ] {
            assert_eq!(compare(earlier, current), expected, "{earlier} {current}");
        }
    }

    #[test]
    fn a_renewed_token_hides_other_changes_only_if_it_is_not_sensitive() {
        let keys = OperatorKey::new([7; 32]).workspace("uid");
        let plan = plan_without_changes(Options::default(), State::default());
        // The source differs whenever the token does, as after an unrelated commit.
        let hashes_of = |region: &str, token: &str, is_sensitive: bool| {
            let bundle = Bundle::of_texts([("main.tf".to_owned(), format!("# {token}"))].into());
            let token = match is_sensitive {
                true => Value::string(token).with_marks(Marks::SENSITIVE),
                false => Value::string(token),
            };
            let arguments = Value::object([("region", Value::string(region)), ("token", token)]);
            let (inputs, arguments) = (RunInputs::default(), BTreeMap::from([(kiln(), arguments)]));
            hashes(
                &keys,
                None,
                &inputs,
                &plan,
                &bundle,
                Path::new("/source"),
                arguments,
            )
        };
        // The stored hashes are those of the region `north` and the token `a`.
        for (is_sensitive, region, [first, second], expected) in [
            (true, "north", ["a", "a"], Difference::None),
            (true, "north", ["b", "c"], Difference::Token),
            (true, "south", ["b", "c"], Difference::Inputs),
            (false, "north", ["b", "b"], Difference::Inputs),
            (false, "north", ["b", "c"], Difference::Token),
            (false, "south", ["b", "c"], Difference::Token),
        ] {
            let current = hashes_of(region, first, is_sensitive);
            let comparison = Comparison {
                current: &current,
                earlier: &hashes_of("north", "a", is_sensitive),
                renewed: renewed(&current, &hashes_of(region, second, is_sensitive)),
                limits: None,
            };
            let found = comparison.difference(&kiln().to_string());
            assert_eq!(found, expected, "{is_sensitive} {region} {first} {second}");
        }
    }

    #[test]
    fn a_file_that_an_argument_names_is_an_input() {
        let bundle = Bundle::of_texts([("kubeconfig".to_owned(), "north".to_owned())].into());
        for (argument, count) in [
            ("./kubeconfig", 1),
            ("/source/app/kubeconfig", 1),
            ("eu-west-1", 0),
        ] {
            let arguments = Value::object_of([("config_path".into(), Value::string(argument))].into());
            let found = named_files(&arguments, &bundle, Path::new("/source/app"));
            assert_eq!(found, vec![&b"north"[..]; count], "{argument}");
        }
    }
}
