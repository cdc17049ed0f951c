//! Finds the instances that match the address arguments of a `state` command.
//!
//! Behavior reference: Terraform `internal/command/state_meta.go`.

use std::sync::Arc;

use ashlar_addr::{ResourceInstance, Target};
use ashlar_diag::{Diag, Diags};
use serde::Deserialize;

use crate::{Object, State};

/// Returns the instances that match each target, in the order of the targets. A target without a match is an error.
pub fn select(state: &State, targets: &[Target]) -> Result<Vec<ResourceInstance>, Diags> {
    let mut selected = Vec::new();
    let mut diags = Diags::new();
    for target in targets {
        let matches = matching(state, target);
        if matches.is_empty() {
            diags.push(no_match_error(target));
        }
        selected.extend(matches);
    }
    if diags.has_errors() {
        Err(diags)
    } else {
        Ok(selected)
    }
}

pub(crate) fn matching(state: &State, target: &Target) -> Vec<ResourceInstance> {
    instances(state)
        .filter(|instance| target.contains(instance))
        .collect()
}

/// The addresses of all instances.
pub fn instances(state: &State) -> impl Iterator<Item = ResourceInstance> {
    state.resources.iter().flat_map(|(resource, stored)| {
        let keys = stored.instances.keys();
        keys.map(|key| resource.instance(key.clone()))
    })
}

fn no_match_error(target: &Target) -> Diag {
    let (summary, kind) = match target {
        Target::Module(_) => ("Unknown module", "module"),
        Target::Resource(_) => ("Unknown resource", "resource"),
        Target::Instance(_) => ("Unknown resource instance", "resource instance"),
    };
    let detail = format!(
        "The {kind} address {target} matches nothing. Choose one from the output of `ashlar state list`."
    );
    Diag::error(summary, detail)
}

/// The `id` attribute of an object, if it is a string.
/// Behavior reference: Terraform `internal/states/instance_object.go` (`LegacyInstanceObjectID`).
pub fn object_id(object: &Arc<Object>) -> Option<String> {
    #[derive(Deserialize)]
    struct Attributes {
        id: String,
    }

    let text = std::str::from_utf8(&object.attributes).ok()?;
    let Attributes { id } = serde_json::from_str(text).ok()?;
    Some(id)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::edit::fixture::{state, target};

    #[test]
    fn targets_select_their_instances_and_must_match() {
        let state = state(&[
            "a.b",
            "a.c[0]",
            "a.c[1]",
            "module.m[0].a.b",
            "module.m[1].module.n.a.b",
        ]);
        let check = |targets: &[&str], want: &str| {
            let targets: Vec<Target> = targets.iter().map(|text| target(text)).collect();
            let got = match select(&state, &targets) {
                Ok(selected) => selected
                    .iter()
                    .map(ToString::to_string)
                    .collect::<Vec<_>>()
                    .join(" "),
                Err(diags) => diags
                    .iter()
                    .map(|diag| diag.summary.to_string())
                    .collect::<Vec<_>>()
                    .join(", "),
            };
            assert_eq!(got, want);
        };
        check(&["a.c"], "a.c[0] a.c[1]");
        check(&["a.c[1]", "a.b"], "a.c[1] a.b");
        check(&["module.m"], "module.m[0].a.b module.m[1].module.n.a.b");
        check(
            &["a.x", "module.x", "a.c[7]"],
            "Unknown resource, Unknown module, Unknown resource instance",
        );
    }

    #[test]
    fn id_must_be_a_unique_top_level_string() {
        let mut object = Arc::clone(state(&["a.b"]).current(&"a.b".parse().unwrap()).unwrap());
        let deep = format!(r#"{{"a":{}1e999{},"id":"x"}}"#, "[".repeat(200), "]".repeat(200));
        for (json, want) in [
            (deep.as_str(), Some("x")),
            (r#"{"id":""}"#, Some("")),
            (r#"{"\u0069d":"a\nb"}"#, Some("a\nb")),
            (r#"["x"]"#, Some("x")),
            (r#"["x","y"]"#, None),
            (r#"{"ID":"x","a":{"id":"x"}}"#, None),
            (r#"{"id":1}"#, None),
            (r#"{"id":null}"#, None),
            (r#"{"id":"x","id":"x"}"#, None),
            (r#"{"id":"x""#, None),
        ] {
            Arc::make_mut(&mut object).attributes = json.as_bytes().into();
            assert_eq!(object_id(&object).as_deref(), want, "{json}");
        }
    }
}
