//! Searches the addresses in `status.state`, which needs no access to Secrets. Pure.

use std::{str::FromStr, sync::Arc};

use ashlar_addr::{InstanceKey, Mode, ResourceInstance, Target};
use ashlar_api::Workspace;

/// The address of a module, resource or instance. It matches in any parent module, and an omitted key matches every key.
#[derive(Clone, Debug)]
pub struct AddressQuery(Target);

impl FromStr for AddressQuery {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let target = text.trim().parse().map_err(|error| format!("{error}"))?;
        let mode = match &target {
            Target::Module(_) => Mode::Managed,
            Target::Resource(address) => address.resource.mode,
            Target::Instance(instance) => instance.resource.resource.mode,
        };

        if mode != Mode::Managed {
            return Err(
                "the status lists only managed resources; give the address of a resource block or a module"
                    .to_owned(),
            );
        }
        Ok(Self(target))
    }
}

impl AddressQuery {
    /// Whether the query selects the instance at `address`. For example, `aws_vpc.main` selects
    /// `module.network.aws_vpc.main[0]`, and so does `module.network`.
    fn matches(&self, address: &str) -> bool {
        let (wanted, key) = match &self.0 {
            Target::Module(module) => return is_in_module(address, &module.0),
            Target::Resource(resource) => (resource, &InstanceKey::None),
            Target::Instance(instance) => (&instance.resource, &instance.key),
        };

        parse_if_contains(address, &wanted.resource.kind).is_some_and(|found| {
            found.resource.resource == wanted.resource
                && has_key(&found.key, key)
                && ends_with(&found.resource.module.0, &wanted.module.0)
        })
    }
}

/// The name and the key of one call in a module path.
type ModuleCall = (Arc<str>, InstanceKey);

/// Whether the module path of `address` contains the `wanted` calls.
fn is_in_module(address: &str, wanted: &[ModuleCall]) -> bool {
    let Some((innermost, _)) = wanted.last() else {
        return false;
    };

    parse_if_contains(address, innermost).is_some_and(|found| {
        let mut parts = found.resource.module.0.windows(wanted.len());
        parts.any(|part| ends_with(part, wanted))
    })
}

/// Parses `address`, unless its text lacks `name`. This saves parsing the many addresses that cannot match a query.
fn parse_if_contains(address: &str, name: &str) -> Option<ResourceInstance> {
    if !address.contains(name) {
        return None;
    }
    address.parse().ok()
}

/// Whether the module path `calls` ends with the `wanted` calls.
fn ends_with(calls: &[ModuleCall], wanted: &[ModuleCall]) -> bool {
    let mut pairs = calls.iter().rev().zip(wanted.iter().rev());
    calls.len() >= wanted.len()
        && pairs
            .all(|((name, key), (wanted_name, wanted_key))| name == wanted_name && has_key(key, wanted_key))
}

/// Whether `key` is the `wanted` one. A query without a key accepts every key.
fn has_key(key: &InstanceKey, wanted: &InstanceKey) -> bool {
    *wanted == InstanceKey::None || key == wanted
}

/// The managed resource instances that a Workspace's status lists. The default is an unknown list.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ListedAddresses {
    /// One address per line. A single string saves memory, because the console holds the lists of thousands of Workspaces.
    lines: String,
    /// The number of instances that the status does not list, or `None` if that is unknown.
    omitted: Option<i64>,
}

impl ListedAddresses {
    /// Reads `status.state`.
    pub fn of(workspace: &Workspace) -> Self {
        let status = workspace.status.as_ref();
        let Some(state) = status.and_then(|status| status.state.as_ref()) else {
            // If a plan exists and has found no state, the list is known to be empty. Before the first plan, a state may
            // exist that the operator has not read yet.
            let omitted = status.and_then(|status| status.plan.as_ref()).map(|_| 0);
            return Self {
                omitted,
                ..Self::default()
            };
        };

        // An older operator or CRD omits the list.
        let is_listed = !state.addresses.is_empty() || state.resource_count == 0;
        Self {
            lines: state.addresses.join("\n"),
            omitted: state.omitted_addresses.or(is_listed.then_some(0)),
        }
    }

    /// All listed addresses.
    pub fn all(&self) -> impl Iterator<Item = &str> {
        self.lines.lines()
    }

    /// The listed addresses that match.
    pub fn find(&self, query: &AddressQuery) -> impl Iterator<Item = &str> {
        self.all().filter(move |address| query.matches(address))
    }

    /// Explains why the list may be incomplete, as the rest of a sentence that starts with the Workspace's name.
    /// Returns `None` if the list is complete.
    pub fn gap(&self) -> Option<String> {
        match self.omitted {
            Some(0) => None,
            Some(count) => Some(format!("omits {count} of its addresses from its status")),
            None => Some("lists no addresses in its status".to_owned()),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn parent_modules_and_keys_are_optional() {
        let nested = r#"module.m["x.y"].module.n[0].a.b["c d"]"#;
        for (query, address, expected) in [
            (" a.b ", "a.b", true),
            ("a.b", "a.bc", false),
            ("a.b", "aa.b", false),
            ("a.b[1]", "a.b[10]", false),
            ("a.b[1]", r#"a.b["1"]"#, false),
            ("module.m.a.b", "a.b", false),
            (nested, nested, true),
            ("a.b", nested, true),
            ("x.y", nested, false),
            ("module.m", nested, true),
            ("module.n[0]", nested, true),
            ("module.n[1]", nested, false),
            ("module.m.module.n.a.b", nested, true),
            ("module.m.a.b", nested, false),
        ] {
            assert_eq!(
                query.parse::<AddressQuery>().unwrap().matches(address),
                expected,
                "{query} {address}"
            );
        }
        for query in ["", "a", "a.b[c]", "data.a.b"] {
            assert!(query.parse::<AddressQuery>().is_err(), "{query}");
        }
    }

    #[test]
    fn a_truncated_or_absent_list_is_incomplete() {
        let spec = serde_json::from_value(json!({"source": {}})).unwrap();
        let mut workspace = Workspace::new("app", spec);
        assert!(ListedAddresses::of(&workspace).gap().is_some());
        for (listed, count, omitted, is_complete) in [
            (1, 2, None, true),
            (0, 0, None, true),
            (1, 2, Some(1), false),
            (0, 2, None, false),
        ] {
            let state = workspace
                .status
                .get_or_insert_default()
                .state
                .get_or_insert_default();
            state.addresses = vec!["a.b".to_owned(); listed];
            (state.resource_count, state.omitted_addresses) = (count, omitted);
            assert_eq!(
                ListedAddresses::of(&workspace).gap().is_none(),
                is_complete,
                "{listed} {count}"
            );
        }
    }
}
