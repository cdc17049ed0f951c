//! Omits the parts of a state that make earlier releases of Terraform 1.x reject the whole file.
//!
//! Those releases skip unknown fields, but reject unknown kinds of checks and the addresses of ephemeral resources.
//! Omitting both is harmless: the next apply records them again, and the order of destruction is unaffected because
//! dependencies are recorded transitively.
//!
//! Ashlar can keep a copy of a state in a Terraform backend. That copy has this portable form, so a state is converted
//! to the same form before it is compared with the copy.

use std::{borrow::Cow, sync::Arc};

use ashlar_addr::{ConfigResource, Mode};
use ashlar_diag::Diags;
use serde::de::IgnoredAny;
use serde_json::Value as Json;

use super::{wire::File, write};
use crate::State;

/// The part of a state that every Terraform 1.x can read.
pub fn portable_state(state: &State) -> State {
    let mut state = state.clone();
    if let Some(Json::Array(mut results)) = state.check_results.take() {
        results.retain(is_portable_check);
        state.check_results = (!results.is_empty()).then_some(Json::Array(results));
    }

    let is_portable = |address: &ConfigResource| matches!(address.resource.mode, Mode::Managed | Mode::Data);
    let instances = state
        .resources
        .values_mut()
        .flat_map(|resource| resource.instances.values_mut());
    for instance in instances {
        for object in instance.current.iter_mut().chain(instance.deposed.values_mut()) {
            if !object.dependencies.iter().all(is_portable) {
                let dependencies = object.dependencies.iter().filter(|address| is_portable(address));
                Arc::make_mut(object).dependencies = dependencies.cloned().collect();
            }
        }
    }
    state
}

/// Encodes [`portable_state`] for a `state` that was read from `file`. If nothing is omitted, the result is `file`.
pub fn portable_file<'a>(file: &'a [u8], state: &State) -> Result<Cow<'a, [u8]>, Diags> {
    let portable = portable_state(state);
    if portable == *state {
        return Ok(Cow::Borrowed(file));
    }

    let version = serde_json::from_slice::<File<'_, IgnoredAny>>(file).map(|file| file.terraform_version);
    write(&portable, &version.unwrap_or_default()).map(Cow::Owned)
}

fn is_portable_check(result: &Json) -> bool {
    let address = result["config_addr"].as_str().unwrap_or_default();
    // Skip the `module.NAME` pairs. In `module.a.ephemeral.b.c`, the first word after them is `ephemeral`.
    let mode = address.split('.').step_by(2).find(|word| *word != "module");
    matches!(result["object_kind"].as_str(), Some("resource" | "output")) && mode != Some("ephemeral")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::read;

    fn file(checks: &[(&str, &str)], dependencies: &[&str]) -> Vec<u8> {
        let check = |(kind, address): &(&str, &str)| json!({"object_kind": kind, "config_addr": address, "status": "pass"});
        let object = |deposed: Option<&str>| json!({"attributes": {}, "deposed": deposed, "dependencies": dependencies});
        let file = json!({
            "version": 4, "terraform_version": "1.12.1", "serial": 3, "lineage": "l",
            "check_results": Json::from_iter(checks.iter().map(check)),
            "resources": [{
                "mode": "managed", "type": "a", "name": "b", "provider": "provider[\"example.com/a/a\"]",
                "instances": [object(None), object(Some("00000001"))],
            }],
        });
        file.to_string().into()
    }

    /// Terraform 1.3.9 was observed to reject each omitted form.
    #[test]
    fn only_what_earlier_releases_reject_is_omitted() {
        let checks = [
            ("resource", "module.ephemeral.a.b"),
            ("output", "output.ephemeral"),
            ("var", "var.a"),
            ("check", "check.a"),
            ("resource", "module.m.ephemeral.a.b"),
        ];
        let dependencies = ["a.c", "data.a.b", "ephemeral.a.b", "module.m.ephemeral.a.b"];
        let portable = |file: &[u8]| portable_file(file, &read(file).unwrap()).unwrap().into_owned();
        let old = file(&checks[..2], &dependencies[..2]);
        assert_eq!(portable(&old), old);
        for new in [
            file(&checks, &dependencies[..2]),
            file(&checks[..2], &dependencies),
        ] {
            assert_eq!(portable(&new), write(&read(&old).unwrap(), "1.12.1").unwrap());
        }
    }
}
