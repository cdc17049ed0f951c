//! Compares the requests that `tools/recorder` logged for two engines.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_plan::show::{Difference, compare_values};
use serde_json::Value as Json;

/// The distinct requests, as JSON text, by RPC and resource type. Engines may repeat and reorder calls.
pub(super) type Requests = BTreeMap<String, BTreeSet<String>>;

pub(super) fn parse(log: &str) -> anyhow::Result<Requests> {
    let mut requests = Requests::new();
    for line in log.lines() {
        let request: Json = serde_json::from_str(line)?;
        let subject = request["subject"].as_str().unwrap_or_default().to_owned();
        requests
            .entry(subject)
            .or_default()
            .insert(request["values"].to_string());
    }
    Ok(requests)
}

/// A request has no resource address, so each one that only Terraform made is compared with the most similar one that only
/// Ashlar made.
pub(super) fn compare(terraform: &Requests, ashlar: &Requests) -> Vec<Difference> {
    let (mut found, none) = (Vec::new(), BTreeSet::new());
    for subject in BTreeSet::from_iter(terraform.keys().chain(ashlar.keys())) {
        let [terraform, ashlar] = [terraform, ashlar].map(|requests| requests.get(subject).unwrap_or(&none));
        let decode = |text: &String| serde_json::from_str::<Json>(text).unwrap_or_default();
        let mut unmatched = Vec::from_iter(ashlar.difference(terraform).map(decode));
        for request in terraform.difference(ashlar).map(decode) {
            let candidates = unmatched
                .iter()
                .map(|other| compare_values(subject, &request, other));
            match candidates
                .enumerate()
                .min_by_key(|(_, differences)| differences.len())
            {
                Some((index, differences)) => {
                    unmatched.swap_remove(index);
                    found.extend(differences);
                }
                None => found.push(unpaired(subject, [&request.to_string(), "none"])),
            }
        }
        found.extend(
            unmatched
                .iter()
                .map(|request| unpaired(subject, ["none", &request.to_string()])),
        );
    }
    found
}

fn unpaired(subject: &str, requests: [&str; 2]) -> Difference {
    let [terraform, ashlar] = requests.map(|text| format!("{text:.400}"));
    Difference {
        subject: subject.to_owned(),
        path: "request".to_owned(),
        terraform,
        ashlar,
        is_extra_masking: false,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn check(terraform: &[Json], ashlar: &[Json]) -> Vec<String> {
        let [terraform, ashlar] = [terraform, ashlar].map(|requests| {
            let lines = requests
                .iter()
                .map(|values| json!({"subject": "Plan t", "values": values}).to_string());
            parse(&Vec::from_iter(lines).join("\n")).unwrap()
        });
        compare(&terraform, &ashlar)
            .iter()
            .map(ToString::to_string)
            .collect()
    }

    #[test]
    fn requests_are_paired_by_similarity() {
        let request = |name, slot| json!({"name": name, "slot": slot});
        let (a, b) = (request("a", json!(null)), request("b", json!(null)));
        assert!(check(&[a.clone(), b.clone()], &[b.clone(), a.clone(), a.clone()]).is_empty());
        assert_eq!(
            check(&[b], &[request("a", json!([])), request("b", json!([]))]),
            [
                "Plan t: slot: Terraform has null, Ashlar has a collection of length 0",
                r#"Plan t: request: Terraform has none, Ashlar has {"name":"a","slot":[]}"#
            ]
        );
        assert_eq!(check(&[a], &[]).len(), 1);
    }
}
