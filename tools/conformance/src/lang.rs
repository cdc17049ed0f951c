//! Compares the diagnostics, source ranges and planned values of configurations with Terraform's recorded results.
//!
//! `tests/lang/README.md` describes the case format. Each case runs as a single `plan` step of a scenario.

use std::path::{Path, PathBuf};

use ashlar_runner::Settings;
use serde_json::{Map, Value as Json, json};

use crate::{
    report::{Mismatch, Report, Verdict},
    scenarios::{run_case_directories, step::Fixture},
    validate::same_diagnostics,
};

const EXPECTED: &str = "expected.json";

/// Runs all cases under `cases`.
pub(crate) fn run(cases: &Path, report: &mut Report) -> anyhow::Result<()> {
    run_case_directories(cases, EXPECTED, report, run_one)
}

async fn run_one(dir: PathBuf, settings: Settings) -> anyhow::Result<Verdict> {
    let expected: Json = serde_json::from_slice(&std::fs::read(dir.join(EXPECTED))?)?;
    let root = tempfile::Builder::new().prefix("ashlar-lang-").tempdir()?;
    let fixture = Fixture::new(root.path(), settings)?;
    for entry in std::fs::read_dir(&dir)? {
        let entry = entry?;
        if entry.file_name() != EXPECTED {
            std::fs::copy(entry.path(), fixture.work.join(entry.file_name()))?;
        }
    }
    let step = json!({"name": "plan", "action": "plan"});
    Ok(match fixture.run(&step).await? {
        Ok(result) => compare(&expected, &result),
        Err(unsupported) => Err(Mismatch::new("a plan", unsupported)),
    })
}

fn compare(expected: &Json, result: &Json) -> Verdict {
    let phase = if result["init"].is_null() {
        &result["plan"]
    } else {
        &result["init"]
    };
    let list = |items: &Json, render: fn(&Json) -> String| -> Vec<String> {
        items.as_array().into_iter().flatten().map(render).collect()
    };
    let wanted = list(&expected["diagnostics"], Json::to_string);
    let got = list(&phase["diagnostics"], |diag| {
        let mut out = json!({ "severity": diag["severity"], "summary": diag["summary"] });
        if let Some(range) = diag["range"].as_object() {
            let position =
                |end: &str, index: usize| range.get(end).map_or(Json::Null, |end| end[index].clone());
            let file = range.get("file").cloned();
            out["range"] = json!([
                file,
                position("start", 0),
                position("start", 1),
                position("end", 0),
                position("end", 1)
            ]);
        }
        out.to_string()
    });
    let used = same_diagnostics(wanted, got)?;
    if expected["valid"] == false {
        return Ok(used);
    }
    let resources = phase["resource_changes"].as_array().into_iter().flatten();
    let resources = resources.map(|item| (item["address"].as_str().unwrap_or_default(), &item["change"]));
    compare_planned_values("resources", &expected["resources"], resources)?;
    let outputs = phase["output_changes"].as_object().into_iter().flatten();
    compare_planned_values(
        "outputs",
        &expected["outputs"],
        outputs.map(|(name, change)| (&**name, change)),
    )?;
    Ok(used)
}

fn compare_planned_values<'c>(
    kind: &str,
    expected: &Json,
    got: impl Iterator<Item = (&'c str, &'c Json)>,
) -> Result<(), Mismatch> {
    let planned = |change: &Json| -> Json {
        let keys = ["after", "after_unknown"].into_iter();
        let pairs = keys.filter_map(|key| Some((key.to_owned(), change.get(key)?.clone())));
        Json::Object(pairs.collect())
    };
    let got: Map<String, Json> = got
        .map(|(name, change)| (name.to_owned(), planned(change)))
        .collect();
    let empty = Map::new();
    let expected = expected.as_object().unwrap_or(&empty);
    for name in expected.keys().chain(got.keys()) {
        let (wanted, found) = (expected.get(name), got.get(name));
        if wanted != found {
            let text = |value: Option<&Json>| format!("{kind} {name}: {}", value.unwrap_or(&Json::Null));
            return Err(Mismatch::new(text(wanted), text(found)));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::exception::edited;

    #[test]
    fn planned_values_are_ignored_only_for_invalid_configurations() {
        let error = json!({"severity": "error", "summary": "Invalid"});
        let expected = json!({"valid": false, "diagnostics": [error]});
        let got = json!({"plan": {"diagnostics": [error], "output_changes": {"a": {"after": 1}}}});
        assert!(compare(&expected, &got).is_ok());
        assert!(compare(&edited(&expected, "/valid", true), &got).is_err());
        assert!(compare(&expected, &edited(&got, "/plan/diagnostics", json!([]))).is_err());
    }
}
