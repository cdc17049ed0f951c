//! Selects the provider sidecars of a Workspace.
//!
//! A *sidecar* is a provider that is already running in a container of its own. The administrator configures its
//! network address and the namespaces to which it is offered. A Workspace names only providers, never network
//! addresses, so it can reach only the sidecars offered to its namespace.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::Provider;
use ashlar_api::WorkspaceSpec;
use ashlar_controller_model::settings::inputs::InputError;
use ashlar_provider::Sidecar;

/// The sidecars that the administrator has configured.
pub(crate) type Sidecars = BTreeMap<Provider, Sidecar>;

/// Parses `spec.providers.sidecars`. Returns `None` if the field is not set.
pub(super) fn requested(spec: &WorkspaceSpec) -> Result<Option<BTreeSet<Provider>>, InputError> {
    let names = spec
        .providers
        .as_ref()
        .and_then(|providers| providers.sidecars.as_ref());
    let Some(names) = names else { return Ok(None) };

    let providers = names
        .iter()
        .map(|name| parse_address(name))
        .collect::<Result<_, _>>()?;
    Ok(Some(providers))
}

fn parse_address(name: &str) -> Result<Provider, InputError> {
    name.parse().map_err(|_| {
InputError::Invalid(format!(
            "spec.providers.sidecars contains {name:?}, which is not a provider source address. Use an address such \
             as hashicorp/random or registry.example.com/acme/cloud."
))
})
}

/// The source addresses of the providers that the Workspace uses as sidecars. If `spec.providers.sidecars` is not set,
/// the Workspace uses every sidecar that is offered to its namespace.
pub(super) fn select(
    sidecars: &Sidecars,
    namespace: &str,
    spec: &WorkspaceSpec,
) -> Result<BTreeSet<String>, InputError> {
    let offered = sidecars.iter().filter(|(_, sidecar)| sidecar.serves(namespace));
    let offered: BTreeSet<String> = offered.map(|(provider, _)| provider.to_string()).collect();
    let Some(requested) = requested(spec)? else {
        return Ok(offered);
    };

    let requested: BTreeSet<String> = requested.iter().map(ToString::to_string).collect();
    let Some(provider) = requested.difference(&offered).next().cloned() else {
        return Ok(requested);
    };

    let available = if offered.is_empty() {
        "none".to_owned()
    } else {
        offered.into_iter().collect::<Vec<_>>().join(", ")
    };
    Err(InputError::Invalid(format!(
        "spec.providers.sidecars contains {provider}, which is not offered to this namespace as a sidecar (available: \
     {available}). Remove the entry to run the provider as a subprocess, or ask an administrator to add it to the \
     chart's sidecars value."
    )))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value as Json, json};

    use super::*;

    fn check(sidecars: Json, namespace: &str, expected: Result<&[&str], &str>) {
        let entry = |namespaces: &[&str]| json!({"network": "unix", "address": "/x", "protocol": 6, "version": "1.0.0", "namespaces": namespaces});
        let offered = json!({
            "hashicorp/random": entry(&[]),
            "forge.test/studio/kiln": entry(&["a"]),
            "hashicorp/aws": entry(&["b"]),
        });
        let offered = Sidecar::parse_config(&offered.to_string()).unwrap();
        let mut spec = json!({"source": {"inline": {"files": {"main.tf": ""}}}});
        if sidecars != Json::Null {
            spec["providers"] = json!({"sidecars": sidecars});
        }
        let got = select(&offered, namespace, &serde_json::from_value(spec).unwrap());
        let got = got.map(Vec::from_iter).map_err(|error| error.to_string());
        match expected {
            Ok(expected) => assert_eq!(got.unwrap(), expected),
            Err(expected) => {
                assert!(got.as_ref().unwrap_err().starts_with(expected), "{got:?}");
            }
        }
    }

    #[test]
    fn a_workspace_uses_all_offered_sidecars_or_those_it_names() {
        const RANDOM: &str = "registry.terraform.io/hashicorp/random";
        const KILN: &str = "forge.test/studio/kiln";
        check(Json::Null, "a", Ok(&[KILN, RANDOM]));
        check(Json::Null, "c", Ok(&[RANDOM]));
        check(json!([]), "a", Ok(&[]));
        check(json!(["hashicorp/random"]), "a", Ok(&[RANDOM]));
        check(
            json!([KILN, RANDOM, "hashicorp/random"]),
            "a",
            Ok(&[KILN, RANDOM]),
        );
    }

    #[test]
    fn errors_do_not_reveal_the_sidecars_of_other_namespaces() {
        check(
            json!(["hashicorp/aws"]),
            "a",
            Err(
                "spec.providers.sidecars contains registry.terraform.io/hashicorp/aws, which is not offered to this namespace as a \
                 sidecar (available: forge.test/studio/kiln, registry.terraform.io/hashicorp/random).",
            ),
        );
        check(
            json!(["studio/kiln"]),
            "b",
            Err("spec.providers.sidecars contains registry.terraform.io/studio/kiln, which is not offered"),
        );
        check(
            json!(["unix:/run/x.sock"]),
            "a",
            Err(
                "spec.providers.sidecars contains \"unix:/run/x.sock\", which is not a provider source address",
            ),
        );
    }
}
