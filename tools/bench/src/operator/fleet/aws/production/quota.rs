//! Measures how long new Workspaces take to be planned and applied under a quota of one Pod.

use std::time::{Duration, Instant};

use anyhow::Result;
use ashlar_testkit::cluster::quota;
use serde_json::json;

use super::site::Site;
use crate::harness::table::{mark, seconds};

const WORKSPACES: usize = 10;
/// The highest acceptable ratio of the time under the quota to the sum of the runs.
const TARGET: f64 = 1.5;

pub(super) fn measure(site: &Site) -> Result<String> {
    for namespace in ["warm-up", "alone", "queued"] {
        site.onboard(namespace)?;
    }
    // The operator downloads the provider now.
    apply_all(site, "warm-up", 0..1)?;
    site.end_jobs()?;

    let mut sum = Duration::ZERO;
    for index in 0..WORKSPACES {
        sum += apply_all(site, "alone", index..index + 1)?;
        site.end_jobs()?;
    }

    quota::create(&site.api, "queued", "one-pod", &[("pods", "1")])?;
    let queued = apply_all(site, "queued", 0..WORKSPACES)?;
    let ratio = queued.div_duration_f64(sum);
    Ok(format!(
        "\nUnder a quota of one Pod, {WORKSPACES} new Workspaces are planned and applied in {}, without a failure. One after \
         the other and without a quota, their runs take {}. The ratio is {}, and the target at most {TARGET}.\n",
        seconds(queued),
        seconds(sum),
        mark(format!("{ratio:.2}"), ratio > TARGET),
    ))
}

/// Creates Workspaces, and returns the time until all are applied.
fn apply_all(site: &Site, namespace: &str, indices: std::ops::Range<usize>) -> Result<Duration> {
    let names = Vec::from_iter(indices.map(|index| format!("{namespace}-{index}")));
    let files = json!({"main.tf": r#"resource "random_pet" "it" {}"#});
    let spec = json!({"source": {"inline": {"files": files}}, "approval": {"policy": "Auto"}});

    let start = Instant::now();
    for name in &names {
        site.create_workspace(namespace, name, spec.clone())?;
    }
    for name in &names {
        site.wait_for(name, |workspace| workspace.reason() == Some("Applied"))?;
    }
    Ok(start.elapsed())
}
