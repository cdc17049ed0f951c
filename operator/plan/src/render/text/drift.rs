//! Selects and writes the drift that a plan shows.
//!
//! A refresh-only plan shows all drift. Other plans show drift in the attributes that planned changes refer to, and
//! deleted objects that would otherwise leave the state without being mentioned.

use std::collections::{HashMap, HashSet};

use ashlar_config::Tree;
use serde_json::Value as Json;

use super::{
    content,
    node::Node,
    note,
    painter::Painter,
    resource::{self, Origin},
    visible_changes,
    writer::Writer,
};
use crate::{Action, Change, Mode, Plan, Schemas, render::show::relevant};

/// The width of the line between the drift and the planned changes.
const RULE_COLUMNS: usize = 77;

/// Writes the drift section, and returns whether there is one.
pub(super) fn write(
    plan: &Plan,
    config: Option<&Tree>,
    schemas: &Schemas,
    plan_is_empty: bool,
    painter: Painter,
    out: &mut Writer<'_>,
) -> bool {
    // Return early, because `select` would analyze all references even without any drift.
    if plan.drift.is_empty() {
        return false;
    }

    let title = note("Objects have changed outside of Ashlar", painter);
    let objects = select(plan, config, schemas, plan_is_empty)
        .map(|(change, diff)| resource::render(change, diff.as_ref(), Origin::Drift, painter));
    let is_shown = out.section(&format!("{title}\n\nDrift found during the refresh:"), objects);
    if is_shown {
        out.paragraph(advice(plan.options.mode, plan_is_empty));
        if !plan_is_empty {
            out.paragraph(&"─".repeat(RULE_COLUMNS));
        }
    }
    is_shown
}

fn advice(mode: Mode, plan_is_empty: bool) -> &'static str {
    match (mode, plan_is_empty) {
        (Mode::RefreshOnly, _) => {
            "To store the refreshed values, apply this plan. Only the state is written."
        }
        (_, true) => "Applying this plan removes these objects from the state.",
        (_, false) => {
            "The plan below may revert these changes. To keep them, update the configuration or add the \
             attributes to ignore_changes."
        }
    }
}

/// The drifted objects to show, with their diffs. Each object is compared only when the iterator reaches it.
fn select<'p>(
    plan: &'p Plan,
    config: Option<&Tree>,
    schemas: &Schemas,
    plan_is_empty: bool,
) -> impl Iterator<Item = (&'p Change, Option<Node>)> {
    // The attribute paths that planned changes refer to, by resource address.
    let mut paths: HashMap<String, Vec<Json>> = HashMap::new();
    if let Some(tree) = config {
        for (address, path) in relevant::attributes(plan, tree, schemas) {
            paths.entry(address).or_default().push(path);
        }
    }
    let planned: HashSet<_> = visible_changes(plan)
        .map(|change| (&change.address, change.deposed))
        .collect();

    let shown = move |change: &'p Change| {
        let mut diff = content(change, schemas);
        let is_shown = match change.action {
            action if plan.options.mode == Mode::RefreshOnly => {
                action != Action::NoOp || change.previous_address.is_some()
            }
            Action::NoOp => false,
            // A deleted object without a planned change is shown, because nothing else would mention that it leaves the
            // state.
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
    plan.drift.iter().filter_map(shown)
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
            let mut diff = content(&change, &schemas).unwrap();
            assert_eq!(diff.restrict(&[&path]), !expected.is_empty(), "{path:?}");
            assert_eq!(Vec::from_iter(diff.changed_names()).join(" "), expected);
        }
    }
}
