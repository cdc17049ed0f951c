//! Hashes everything that can select a provider's account, and compares it with the stored hashes. Pure.
//!
//! A stored hash has the form `ALL[.STABLE][@LIMITS]`. `STABLE` leaves out the sensitive arguments, which a data source may renew in
//! every run. `LIMITS` means that only plans with these limits have used the inputs.

use std::{
    cell::LazyCell,
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

use ashlar_addr::ProviderConfig;
use ashlar_controller_model::{
    bundle::Bundle,
    inputs::{CREDENTIALS_VERSION, RunInputs},
};
use ashlar_plan::{Plan, digest::keyed_hash, unmarked};
use ashlar_store::kube::WorkspaceKeys;
use ashlar_value::{Mark, Value, ops::OpError};
use serde_json::json;

use crate::run::variables::listed_ephemeral;

/// Replaces the hash after a limited plan has used new inputs without finding an object. It may have created objects in the
/// wrong account, so finding some of them later proves nothing.
const UNVERIFIED: &str = "unverified";

/// A hash of everything that can select the account of each provider configuration.
pub(super) fn hashes(
    keys: &WorkspaceKeys,
    service_account: Option<&str>,
    inputs: &RunInputs,
    plan: &Plan,
    bundle: &Bundle,
    workdir: &Path,
    arguments: BTreeMap<ProviderConfig, Value>,
) -> BTreeMap<String, String> {
    let env = inputs
        .env
        .iter()
        .filter(|var| var.name != CREDENTIALS_VERSION && !var.name.starts_with("TF_VAR_"));
    let env = BTreeMap::from_iter(env.map(|var| (&var.name, &var.value)));
    // The operator's own files follow from the ServiceAccount.
    let files = Vec::from_iter(inputs.files.iter().filter(|file| !file.name.starts_with('.')));
    let shared = json!([env, files, service_account, inputs.sidecars]);
    // A variables file can set any variable.
    let ephemeral = inputs
        .variables
        .iter()
        .filter(|(name, _)| plan.given_again.contains(name.as_str()) || name.starts_with('\0'));
    let listed = listed_ephemeral(plan, bundle);
    let ephemeral = json!(Vec::from_iter(
        ephemeral.map(|(_, value)| &value.text).chain(listed.values())
    ));
    let configuration = LazyCell::new(|| {
        let values = plan
            .variables
            .values()
            .map(|value| keyed_hash(keys.hash_key(), &unmarked(value)));
        json!(Vec::from_iter(values))
    });
    let hash = |(config, arguments): (ProviderConfig, Value)| {
        let provider = config.provider.to_string();
        let own = Vec::from_iter(inputs.providers.iter().filter(|own| own.provider == provider));
        let marks = arguments.marks_deep();
        let variables = marks.contains(Mark::Ephemeral).then_some(&ephemeral);
        let hash_with = |arguments: &Value, further: Vec<serde_json::Value>| {
            let arguments = keyed_hash(keys.hash_key(), &without_ephemeral(arguments));
            let mut parts = vec![json!(shared), json!(own), json!(variables), json!(arguments)];
            parts.extend(further);
            format!("{:.24}", keys.keyed_hash(json!(parts).to_string().as_bytes()))
        };
        let files = named_files(&arguments, bundle, workdir).into_iter();
        let mut hash = hash_with(
            &arguments,
            files.map(|content| json!(keys.keyed_hash(content))).collect(),
        );
        if marks.contains(Mark::Sensitive) {
            let stable = hash_with(&without(Mark::Sensitive, &arguments), vec![json!(*configuration)]);
            hash = format!("{hash}.{stable}");
        }
        (config.to_string(), hash)
    };
    arguments.into_iter().map(hash).collect()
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
pub(super) fn without_ephemeral(arguments: &Value) -> Value {
    unmarked(&without(Mark::Ephemeral, arguments))
}

/// Replaces the parts that have this mark with null.
fn without(mark: Mark, arguments: &Value) -> Value {
    let rest = arguments.transform::<OpError>(&mut |_, value| {
        Ok(match value.marks().contains(mark) {
            true => Value::null(value.ty()),
            false => value,
        })
    });
    rest.unwrap_or_else(|_| arguments.clone())
}

/// How the inputs of a provider configuration differ from the stored ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Difference {
    None,
    /// Only sensitive or renewed arguments differ, although the variables and the environment are the same.
    Token,
    /// Anything else differs, or is not known to be the same.
    Inputs,
}

/// The hashes of a plan and the stored ones, by provider configuration.
pub(super) struct Comparison<'a> {
    pub(super) current: &'a BTreeMap<String, String>,
    pub(super) earlier: &'a BTreeMap<String, String>,
    /// The configurations whose hash differed between two plans of this run, as with a token that is not sensitive.
    pub(super) renewed: BTreeSet<String>,
    /// Set unless the plan reads every object.
    pub(super) limits: Option<String>,
}

impl Comparison<'_> {
    pub(super) fn difference(&self, config: &str) -> Difference {
        let Some((earlier, current)) = self.earlier.get(config).zip(self.current.get(config)) else {
            return Difference::Inputs;
        };
        match earlier.split_once('@') {
            Some((_, limits)) if Some(limits) != self.limits.as_deref() => Difference::Inputs,
            _ if self.renewed.contains(config) && earlier != UNVERIFIED => Difference::Token,
            _ => compare(earlier, current),
        }
    }

    /// The hashes to store with the state. `successful` has the configurations with which the plan found an object.
    pub(super) fn verified(&self, successful: &BTreeSet<ProviderConfig>) -> BTreeMap<String, String> {
        let Some(limits) = &self.limits else {
            return self.current.clone();
        };
        let successful = BTreeSet::from_iter(successful.iter().map(ToString::to_string));
        let mut hashes = self.earlier.clone();
        for (name, hash) in self.current {
            let stored = match self.earlier.get(name) {
                Some(old) if old == UNVERIFIED => continue,
                Some(old) if compare(old, hash) != Difference::None && !successful.contains(name) => {
                    UNVERIFIED.to_owned()
                }
                Some(old) if compare(old, hash) != Difference::Inputs && !old.contains('@') => hash.clone(),
                _ => format!("{hash}@{limits}"),
            };
            hashes.insert(name.clone(), stored);
        }
        hashes
    }
}

/// The configurations in which an argument that is not sensitive differs between two plans of one run.
pub(super) fn renewed(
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
    let [(earlier, earlier_stable), (current, stable)] = [earlier, current].map(parts);
    if earlier == current {
        Difference::None
    } else if !stable.is_empty() && earlier_stable == stable {
        Difference::Token
    } else {
        Difference::Inputs
    }
}

fn parts(stored: &str) -> (&str, &str) {
    let hashes = stored.split_once('@').map_or(stored, |(hashes, _)| hashes);
    hashes.split_once('.').unwrap_or((hashes, ""))
}

#[cfg(test)]
mod tests {
    use ashlar_addr::{InstanceKey, Module, Provider};
    use ashlar_plan::Options;
    use ashlar_state::State;
    use ashlar_store::kube::OperatorKey;
    use ashlar_value::Marks;

    use super::*;
    use crate::run::plan::drift::tests::plan_without_changes;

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
