//! Compares the results of a scenario with Terraform's. `tests/oracle/scenarios/README.md` lists the compared fields.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value as Json, json};

use super::facts::is_compared;
use crate::exception::{Exception, Exceptions};
use crate::report::{Mismatch, Verdict};

const PHASES: &[&str] = &["init", "validate", "command", "plan", "apply"];

/// Returns the first difference, or the exceptions that the steps needed in order to match.
pub(super) fn compare(expected: &Json, got: &[Json]) -> Verdict {
    let mut used = Exceptions::new();
    let steps = expected.as_array().map_or(&[][..], Vec::as_slice);
    for (wanted, step) in steps.iter().zip(got) {
        let name = wanted["name"].as_str().unwrap_or_default();
        compare_step(wanted, step, &mut used).map_err(|miss| {
            Mismatch::new(
                format!("[{name}] {}", miss.expected),
                format!("[{name}] {}", miss.got),
            )
        })?;
    }
    if steps.len() == got.len() {
        Ok(used)
    } else {
        Err(Mismatch::new(
            format!("{} steps", steps.len()),
            format!("{} steps", got.len()),
        ))
    }
}

fn compare_step(wanted: &Json, got: &Json, used: &mut Exceptions) -> Result<(), Mismatch> {
    let wanted = &without_repeated_warnings(wanted, got, used);
    for phase in PHASES {
        match (wanted.get(*phase), got.get(*phase)) {
            (None, None) => {}
            (Some(wanted), Some(got)) => compare_phase(phase, wanted, got, used)?,
            (None, Some(got)) => {
                return Err(Mismatch::new(
                    format!("no {phase}"),
                    format!("{phase}: {}", brief(got)),
                ));
            }
            (Some(wanted), None) => {
                return Err(Mismatch::new(
                    format!("{phase}: {}", brief(wanted)),
                    format!("no {phase}"),
                ));
            }
        }
    }
    check_equal("state", &without_empty_resources(&wanted["state"]), &got["state"])?;
    check_equal(
        "workspace_states",
        &workspaces_without_empty_resources(&wanted["workspace_states"]),
        &got["workspace_states"],
    )?;
    if ["state", "workspace_states"]
        .iter()
        .any(|name| wanted[name] != got[name])
    {
        used.insert(Exception::EmptyResource);
    }
    check_equal("world", &wanted["world"], &got["world"])
}

/// Removes the deprecation warnings that Terraform reports in both phases and Ashlar reports only in the plan.
fn without_repeated_warnings(wanted: &Json, got: &Json, used: &mut Exceptions) -> Json {
    const SUMMARIES: [&str; 4] = [
        "Quoted references are deprecated",
        "Quoted keywords are deprecated",
        "Version constraints inside provider configuration blocks are deprecated",
        "Deprecated variable got a value",
    ];
    let contains = |phase: &Json, warning: &Json| {
        let mut diags = phase["diagnostics"].as_array().into_iter().flatten();
        diags.any(|diag| {
            ["severity", "summary", "range"]
                .iter()
                .all(|name| diag[name] == warning[name])
        })
    };
    let mut step = wanted.clone();
    if let Some(Json::Array(diags)) = step.pointer_mut("/apply/diagnostics") {
        diags.retain(|diag| {
            let is_repeat = SUMMARIES.iter().any(|summary| diag["summary"] == *summary)
                && contains(&wanted["plan"], diag)
                && !contains(&got["apply"], diag);
            used.extend(is_repeat.then_some(Exception::WarningRepeatedByApply));
            !is_repeat
        });
    }
    step
}

/// After a failed run, Terraform retains resources without instances until the next successful run. Ashlar omits them,
/// because they carry no information and would make an empty state look non-empty.
fn without_empty_resources(state: &Json) -> Json {
    let mut state = state.clone();
    if let Some(resources) = state.get_mut("resources").and_then(Json::as_array_mut) {
        resources.retain(|resource| resource["instances"] != json!([]));
    }
    state
}

fn workspaces_without_empty_resources(states: &Json) -> Json {
    let Json::Object(states) = states else {
        return states.clone();
    };
    let states = states
        .iter()
        .map(|(name, state)| (name.clone(), without_empty_resources(state)));
    Json::Object(states.collect())
}

/// Summarises a phase that ran on only one side.
fn brief(phase: &Json) -> String {
    json!({ "exit": phase["exit"], "diagnostics": phase["diagnostics"] }).to_string()
}

/// The parts of a phase that come from `show -json`.
const PLAN_FIELDS: [&str; 9] = [
    "resource_changes",
    "resource_drift",
    "output_changes",
    "checks",
    "applyable",
    "complete",
    "errored",
    "action_invocations",
    "deferred_changes",
];

fn compare_phase(phase: &str, wanted: &Json, got: &Json, used: &mut Exceptions) -> Result<(), Mismatch> {
    compare_diagnostics(phase, &wanted["diagnostics"], &got["diagnostics"], used)?;
    let errored = errored_by_cycle(wanted);
    used.extend(errored.is_some().then_some(Exception::ApplyCycle));
    let wanted = errored.as_ref().unwrap_or(wanted);
    let check_field = |name: &str| check_equal(&format!("{phase}.{name}"), &wanted[name], &got[name]);
    check_field("exit")?;
    if wanted["show_error"].is_null() {
        PLAN_FIELDS.into_iter().try_for_each(check_field)?;
    } else if wanted["exit"] == 0 {
        used.insert(Exception::NoReferenceResult);
    } else {
        used.insert(Exception::UnshowableFailedPlan);
    }
    check_field("outputs")?;
    check_field("exec_log")?;
    let generated = [&wanted["generated_config"], &got["generated_config"]].map(uncommented);
    check_equal(&format!("{phase}.generated_config"), &generated[0], &generated[1])?;
    let failed = got["exit"] != 0;
    check_equal(
        &format!("{phase}.ops"),
        &compared_calls(&wanted["ops"], failed),
        &compared_calls(&got["ops"], failed),
    )?;
    check_all_closed(phase, &got["ops"])?;
    if compared_calls(&wanted["ops"], false) != compared_calls(&got["ops"], false) {
        used.insert(Exception::UnclosedEphemeral);
    }
    if phase == "apply" {
        let before = got["before"].as_array().map_or(&[][..], Vec::as_slice);
        for pair in wanted["order"].as_array().into_iter().flatten() {
            if !before.contains(pair) {
                return Err(Mismatch::new(
                    format!("{} before {}", pair[0], pair[1]),
                    "a different order, or a missing call".to_owned(),
                ));
            }
        }
    }
    Ok(())
}

/// The calls that must match. `close` calls of a failed phase are excluded, because Terraform leaves ephemeral
/// resources open after an error and Ashlar closes them.
fn compared_calls(ops: &Json, failed: bool) -> Json {
    let mut found: Vec<Json> = calls(ops)
        .filter(|call| is_compared(call) && !(failed && operation(call) == "close"))
        .cloned()
        .collect();
    found.sort_by_cached_key(Json::to_string);
    found.into()
}

fn calls(ops: &Json) -> impl Iterator<Item = &Json> {
    ops.as_array().into_iter().flatten()
}

fn operation(call: &Json) -> &str {
    let label = call["call"].as_str().unwrap_or_default();
    label.split(' ').next().unwrap_or_default()
}

/// Checks that opens and closes balance for each ephemeral resource type. The log omits the key of a close.
fn check_all_closed(phase: &str, ops: &Json) -> Result<(), Mismatch> {
    let mut open: BTreeMap<&str, i64> = BTreeMap::new();
    for call in calls(ops) {
        let times = call["times"].as_i64().unwrap_or(1);
        let mut words = call["call"].as_str().unwrap_or_default().split(' ');
        match words.next().zip(words.next()) {
            Some(("open", resource)) if call["result"] == "ok" => *open.entry(resource).or_default() += times,
            Some(("close", resource)) => *open.entry(resource).or_default() -= times,
            _ => {}
        }
    }
    open.retain(|_, balance| *balance != 0);
    if open.is_empty() {
        return Ok(());
    }
    Err(Mismatch::new(
        format!("{phase}: one close for each open"),
        format!("{phase}: opens minus closes: {open:?}"),
    ))
}

/// Compares diagnostics in any order. Severity, summary, address and range must be equal, and the detail must contain
/// the recorded text.
fn compare_diagnostics(
    phase: &str,
    wanted: &Json,
    got: &Json,
    used: &mut Exceptions,
) -> Result<(), Mismatch> {
    let mismatch = || {
        Mismatch::new(
            format!("{phase}.diagnostics {wanted}"),
            format!("{phase}.diagnostics {got}"),
        )
    };
    let mut unmatched = without_repeats(got);
    let distinct = without_repeats(wanted);
    let total = |diags: &Json| diags.as_array().map_or(0, Vec::len);
    if total(wanted) - distinct.len() != total(got) - unmatched.len() {
        used.insert(Exception::RepeatedDiagnostic);
    }
    for want in distinct {
        let text = want["summary"].as_str().unwrap_or_default();
        if phase == "init" && text.starts_with("Terraform encountered problems") {
            used.insert(Exception::InitPreamble);
            continue;
        }
        if *file_range(want) != want["range"] {
            used.insert(Exception::FilelessRange);
        }
        let matches = |have: &&Json| {
            let equal = ["severity", "address"]
                .iter()
                .all(|name| want[*name] == have[*name]);
            let equal = equal && (summary(want) == summary(have) || is_same_apply_cycle(want, have));
            let equal = equal && *file_range(want) == have["range"];
            let detail = have["detail"].as_str().unwrap_or_default();
            let is_in_detail = |line: &Json| line.as_str().is_none_or(|line| detail.contains(line.trim()));
            let contained = match &want["detail_contains"] {
                Json::Array(lines) => lines.iter().all(is_in_detail),
                Json::Null => true,
                line => is_in_detail(line),
            };
            equal && contained
        };
        match unmatched.iter().position(matches) {
            Some(index) => {
                if summary(unmatched.remove(index)) != summary(want) {
                    used.insert(Exception::ApplyCycle);
                }
            }
            None => return Err(mismatch()),
        }
    }
    if unmatched.is_empty() {
        Ok(())
    } else {
        Err(mismatch())
    }
}

/// Removes duplicate "Deprecated value used" warnings. Terraform reports each one during validation, and again for
/// every instance that it plans.
fn without_repeats(diags: &Json) -> Vec<&Json> {
    let mut unique: Vec<&Json> = Vec::new();
    for diag in diags.as_array().into_iter().flatten() {
        if diag["summary"] != "Deprecated value used" || !unique.contains(&diag) {
            unique.push(diag);
        }
    }
    unique
}

/// Whether Terraform reports a cycle through a deletion, which only the graph of an apply can have.
fn is_apply_cycle(diag: &Json) -> bool {
    let members = summary(diag);
    members.contains(&"Cycle") && members.iter().any(|member| member.contains(" (destroy"))
}

fn is_same_apply_cycle(want: &Json, have: &Json) -> bool {
    is_apply_cycle(want)
        && cycle_resources(want) == cycle_resources(have)
        && deleted_instances(want) == deleted_instances(have)
}

/// The instances that the steps of a cycle delete, in the wording of either program.
fn deleted_instances(diag: &Json) -> BTreeSet<&str> {
    let deleted = summary(diag)
        .into_iter()
        .filter_map(|member| match member.strip_prefix("delete ") {
            Some(object) => object.split(" deposed ").next(),
            None => member.split_once(" (destroy").map(|(address, _)| address),
        });
    deleted.collect()
}

/// Marks a plan whose changes form a cycle as errored. Terraform fails, but saves such a plan as applyable.
fn errored_by_cycle(plan: &Json) -> Option<Json> {
    let mut diags = plan["diagnostics"].as_array()?.iter();
    let is_unmarked = plan["errored"] == false && diags.any(is_apply_cycle);
    is_unmarked.then(|| {
        let mut plan = plan.clone();
        for (flag, value) in [("applyable", false), ("complete", false), ("errored", true)] {
            plan[flag] = value.into();
        }
        plan
    })
}

/// The addresses in the summary of a cycle, without their final instance keys.
fn cycle_resources(diag: &Json) -> BTreeSet<&str> {
    // Only Terraform orders a forgotten object like a destroyed one.
    let members = summary(diag)
        .into_iter()
        .filter(|member| !member.ends_with(" (forget)"));
    let words = members.flat_map(|member| member.split(' '));
    let addresses = words.filter(|word| word.contains('.') || *word == "Cycle");
    let unkeyed = addresses.map(|address| match address.rsplit_once('[') {
        Some((resource, _)) if address.ends_with(']') => resource,
        _ => address,
    });
    unkeyed.collect()
}

/// The summary, or the sorted members of a cycle.
fn summary(diag: &Json) -> Vec<&str> {
    let text = diag["summary"].as_str().unwrap_or_default();
    match text.strip_prefix("Cycle: ") {
        Some(members) => {
            let mut members: Vec<&str> = members.split(", ").collect();
            members.sort_unstable();
            members.insert(0, "Cycle");
            members
        }
        None => vec![text],
    }
}

/// The range of a diagnostic, or null if it has no file. Terraform reports such a range for a provider without a block.
fn file_range(diag: &Json) -> &Json {
    match &diag["range"] {
        range if range["file"] == "<empty>" => &Json::Null,
        range => range,
    }
}

/// The sorted blocks of generated configuration, without comments. The programs differ in block order and comments.
fn uncommented(text: &Json) -> Json {
    let Some(text) = text.as_str() else {
        return Json::Null;
    };
    let lines: Vec<&str> = text.lines().filter(|line| !line.starts_with('#')).collect();
    let whole = lines.join("\n");
    let blocks = whole.split("\n\n").map(str::trim);
    let mut blocks: Vec<&str> = blocks.filter(|block| !block.is_empty()).collect();
    blocks.sort_unstable();
    json!(blocks)
}

fn check_equal(field: &str, wanted: &Json, got: &Json) -> Result<(), Mismatch> {
    if wanted == got {
        return Ok(());
    }
    let (path, wanted, got) = first_difference(field.to_owned(), wanted, got);
    Err(Mismatch::new(
        format!("{path} = {wanted}"),
        format!("{path} = {got}"),
    ))
}

/// The path of the first difference between two values, and the value on each side.
fn first_difference<'a>(path: String, wanted: &'a Json, got: &'a Json) -> (String, &'a Json, &'a Json) {
    match (wanted, got) {
        (Json::Object(a), Json::Object(b)) => {
            let names = a.keys().chain(b.keys());
            for name in names {
                let (one, other) = (&wanted[name.as_str()], &got[name.as_str()]);
                if one != other || a.contains_key(name) != b.contains_key(name) {
                    return first_difference(format!("{path}.{name}"), one, other);
                }
            }
            (path, wanted, got)
        }
        (Json::Array(a), Json::Array(b)) if a.len() == b.len() => {
            match a.iter().zip(b).enumerate().find(|(_, (one, other))| one != other) {
                Some((index, (one, other))) => first_difference(format!("{path}[{index}]"), one, other),
                None => (path, wanted, got),
            }
        }
        _ => (path, wanted, got),
    }
}

#[cfg(test)]
mod tests;
