//! Combines the record of an adopted state with the holds of the Workspace that adopts it.
//!
//! The *record* is the JSON object that the operator stores with a state. It has a copy of the holds, and their version.

use serde_json::{Map, Value as Json, json};

/// The key of the record's *holds*: changes that need approval in any later plan, for example after a rejection.
const HOLDS: &str = "holds";
const HOLDS_VERSION_KEY: &str = "holdsVersion";

/// Adds the holds of the Workspace's `existing` record to the `adopted` record. Preserves all other fields of
/// `adopted`, including those that a newer operator wrote.
///
/// The operator takes the holds from a state only if their version is higher than `status_version`, the version in the
/// Workspace's status. It then combines them with the holds in the status. The result therefore gets a version above
/// `status_version`, and above the versions of both records.
pub(super) fn merge(adopted: Option<&str>, existing: Option<&str>, status_version: i32) -> Option<String> {
    let parse = |text: Option<&str>| serde_json::from_str::<Map<String, Json>>(text?).ok();
    let Some(mut record) = parse(adopted) else {
        return existing.map(str::to_owned);
    };

    let existing = parse(existing).unwrap_or_default();
    let existing_version = version(&existing).max(status_version.into());
    // The Workspace has never had a hold, so there is nothing to merge.
    if existing_version == 0 {
        return adopted.map(str::to_owned);
    }

    let mut all = holds(&record);
    for hold in holds(&existing) {
        if !all.contains(&hold) {
            all.push(hold);
        }
    }

    let next = version(&record)
        .max(existing_version)
        .saturating_add(1)
        .min(i32::MAX.into());
    record.insert(HOLDS.to_owned(), Json::Array(all));
    record.insert(HOLDS_VERSION_KEY.to_owned(), json!(next));
    Some(Json::Object(record).to_string())
}

fn version(record: &Map<String, Json>) -> i64 {
    record.get(HOLDS_VERSION_KEY).and_then(Json::as_i64).unwrap_or(0)
}

fn holds(record: &Map<String, Json>) -> Vec<Json> {
    record
        .get(HOLDS)
        .and_then(Json::as_array)
        .cloned()
        .unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_sides_keep_their_holds() {
        let record =
            |holds: &[&str], version: i32| json!({"future": true, HOLDS: holds, HOLDS_VERSION_KEY: version});
        let existing = json!({HOLDS: ["a", "b"], HOLDS_VERSION_KEY: 3, "providers": []});
        for (adopted, existing, status_version, expected) in [
            (record(&["a"], 2), Json::Null, 0, record(&["a"], 2)),
            (record(&["a"], 2), Json::Null, 5, record(&["a"], 6)),
            (record(&["a"], 2), existing.clone(), 0, record(&["a", "b"], 4)),
            (
                record(&["c"], 7),
                existing.clone(),
                4,
                record(&["c", "a", "b"], 8),
            ),
            (Json::Null, existing.clone(), 3, existing),
        ] {
            let text = |record: &Json| (!record.is_null()).then(|| record.to_string());
            let merged = merge(
                text(&adopted).as_deref(),
                text(&existing).as_deref(),
                status_version,
            );
            assert_eq!(serde_json::from_str::<Json>(&merged.unwrap()).unwrap(), expected);
        }
    }
}
