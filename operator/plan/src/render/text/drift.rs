//! Selects and writes the drift that a plan shows.
//!
//! A refresh-only plan shows all drift. Other plans show drift in the attributes that planned changes refer to, and
//! deleted objects that would otherwise leave the state without being mentioned.

use std::{
    collections::{HashMap, HashSet},
    fmt::Write as _,
};

use ashlar_config::Tree;
use serde_json::Value as Json;

use super::{
    compare,
    node::Node,
    painter::Painter,
    resource::{self, Origin},
};
use crate::{
    Action, Change, Mode, Plan, Schemas,
    model::schema_of,
    render::show::{is_visible, relevant},
};

const SEPARATOR_WIDTH: usize = 77;

/// Writes the drift section and returns whether there is one.
pub(super) fn write(
    plan: &Plan,
    config: Option<&Tree>,
    schemas: &Schemas,
    plan_is_empty: bool,
    painter: Painter,
    out: &mut String,
) -> bool {
    let drifted = select(plan, config, schemas, plan_is_empty);
    if drifted.is_empty() {
        return false;
    }
    let label = painter.bold_cyan("Note:");
    let title = painter.bold("Objects have changed outside of Ashlar");
    let _ = writeln!(out, "\n{label} {title}\n");
    out.push_str("The following objects have drifted since the last apply, which may affect this plan:\n");
    for (change, diff) in drifted {
        out.push_str(&resource::render(change, diff.as_ref(), Origin::Drift, painter));
    }
    let _ = writeln!(out, "\n{}", advice(plan, plan_is_empty));
    if !plan_is_empty {
        let _ = writeln!(out, "\n{}", "─".repeat(SEPARATOR_WIDTH));
    }
    true
}

/// Explains how applying the plan affects the drifted objects.
fn advice(plan: &Plan, plan_is_empty: bool) -> &'static str {
    if plan.options.mode == Mode::RefreshOnly {
        "This refresh-only plan does not modify infrastructure. Apply it to record these changes in the state."
    } else if plan_is_empty {
        "Applying this plan removes these objects from the state."
    } else {
        "The plan below may revert these changes. To keep them, update the configuration or add the \
         attributes to ignore_changes."
    }
}

fn select<'p>(
    plan: &'p Plan,
    config: Option<&Tree>,
    schemas: &Schemas,
    plan_is_empty: bool,
) -> Vec<(&'p Change, Option<Node>)> {
    if plan.drift.is_empty() {
        return Vec::new();
    }
    let mut paths: HashMap<String, Vec<Json>> = HashMap::new();
    for (address, path) in config
        .into_iter()
        .flat_map(|tree| relevant::attributes(plan, tree, schemas))
    {
        paths.entry(address).or_default().push(path);
    }
    let planned: HashSet<_> = plan
        .changes
        .iter()
        .filter(|change| is_visible(change))
        .map(|change| (&change.address, change.deposed))
        .collect();
    let shown = |change: &'p Change| {
        let mut diff = schema_of(change, schemas).map(|schema| compare::change(change, &schema.block));
        let is_shown = match change.action {
            action if plan.options.mode == Mode::RefreshOnly => {
                action != Action::NoOp || change.previous_address.is_some()
            }
            Action::NoOp => false,
            Action::Delete if !plan.errored && !planned.contains(&(&change.address, change.deposed)) => true,
            _ if plan_is_empty => false,
            _ if config.is_none() => true,
            _ => {
                let paths: Vec<_> = paths
                    .get(&change.address.to_string())?
                    .iter()
                    .filter_map(Json::as_array)
                    .map(Vec::as_slice)
                    .collect();
                diff.as_mut().is_none_or(|diff| diff.restrict(&paths))
            }
        };
        is_shown.then_some((change, diff))
    };
    plan.drift.iter().filter_map(shown).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::render::text::sample;

    #[test]
    fn paths_select_nested_changes() {
        let before = r#"{"id": "a", "size": 1, "origin": {"depth": 1, "quarry": "1"}, "parts": ["1"],
            "rule": [{"port": 1, "via": "1"}], "zone": {"y": {"via": "1"}, "z": {"port": 1}}}"#;
        let change = sample::change("kiln_pot.a", Action::Update, before, &before.replace('1', "2"));
        let schemas = sample::schemas();
        for (path, expected) in [
            (r#"["id"]"#, ""),
            (r#"["origin", "depth"]"#, "origin.depth"),
            (r#"["parts", 0]"#, "parts"),
            (r#"["rule", 0, "via"]"#, "rule.via"),
            (r#"["zone"]"#, "zone.port zone.via"),
            (r#"["zone", "z"]"#, "zone.port"),
            (r#"["zone", "z", "via"]"#, ""),
        ] {
            let path: Vec<Json> = serde_json::from_str(path).unwrap();
            let mut diff = compare::change(&change, &schema_of(&change, &schemas).unwrap().block);
            assert_eq!(diff.restrict(&[&path]), !expected.is_empty(), "{path:?}");
            assert_eq!(Vec::from_iter(diff.changed_names()).join(" "), expected);
        }
    }
}
