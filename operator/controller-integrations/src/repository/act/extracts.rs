//! Reads the diffs and the output of checks for the comment on a pull request.
//!
//! Each diff is reduced to an [`Extract`], the part that a comment can use. The extracts are cached, so that an update
//! of the comment reads only new diffs.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_api::{Plan, PlanDiff, PlanRef, PlanSpec, PullRequestStatus};
use ashlar_report::comment::{CheckOutputs, Extract, Extracts, affected, ranked_checks};
use kube::Api;

/// The number of diffs that one comment uses.
const MAX_DIFFS: usize = 500;
/// The limits of one diff: the number of Plan objects that store its parts, and its size after decompression.
const MAX_PARTS: i32 = 8;
const MAX_DIFF_BYTES: usize = 32 << 20;
/// Bounds the extracts of one comment, and the cache of one Repository.
const MAX_EXTRACT_BYTES: usize = 16 << 20;
/// The number of check outputs that one comment uses, and the size of each after decompression.
const MAX_OUTPUTS: usize = 20;
const MAX_OUTPUT_BYTES: usize = 1 << 20;

/// The extracts of one comment. The key is the diff's checksum, and whether the extract is for a detailed comment. The
/// value is `None` for a diff that is too large or invalid.
type Cached = BTreeMap<(String, bool), Option<Arc<Extract>>>;

#[derive(Default)]
pub(super) struct ExtractCache {
    /// The extracts of each pull request's latest comment.
    requests: BTreeMap<i64, Cached>,
}

impl ExtractCache {
    pub(super) fn retain(&mut self, is_needed: impl Fn(i64) -> bool) {
        self.requests.retain(|number, _| is_needed(*number));
    }

    /// Returns the extracts for the pull request `number`. Diffs are read in the order in which the comment lists their
    /// Workspaces, so the limits omit the least important ones. Missing and modified diffs are omitted too.
    pub(super) async fn read(
        &mut self,
        api: &Api<Plan>,
        number: i64,
        status: &PullRequestStatus,
        is_detailed: bool,
    ) -> kube::Result<Extracts> {
        let mut earlier = self.requests.remove(&number).unwrap_or_default();
        let mut current = Cached::new();
        let mut extracts = Extracts::new();
        let mut bytes = 0;

        for entry in affected(&status.workspaces) {
            let Some(plan) = &entry.plan else { continue };
            let Some(diff) = &plan.diff else { continue };
            if diff.parts > MAX_PARTS || current.len() >= MAX_DIFFS || bytes >= MAX_EXTRACT_BYTES {
                continue;
            }

            let key = (diff.checksum.clone(), is_detailed);
            let extract = match earlier.remove(&key) {
                Some(extract) => extract,
                None => match read_parts(api, diff).await? {
                    Some(parts) => decode(diff.clone(), plan.digest.clone(), parts, is_detailed).await,
                    None => continue,
                },
            };

            if let Some(extract) = &extract {
                bytes += extract.size();
                extracts.insert(entry.name.clone(), extract.clone());
            }
            current.insert(key, extract);
        }

        // The extracts of other pull requests stay cached as long as the total is within the limit.
        self.requests.retain(|_, cached| {
            bytes += cached
                .values()
                .flatten()
                .map(|extract| extract.size())
                .sum::<usize>();
            bytes <= MAX_EXTRACT_BYTES
        });
        self.requests.insert(number, current);
        Ok(extracts)
    }
}

/// Reads the output of at most `MAX_OUTPUTS` checks, starting with the checks that have not passed. Omits output that
/// is missing or modified.
pub(super) async fn read_check_outputs(
    api: &Api<Plan>,
    status: &PullRequestStatus,
) -> kube::Result<CheckOutputs> {
    let checks = ranked_checks(&affected(&status.workspaces)).into_iter();
    let mut published =
        Vec::from_iter(checks.filter_map(|(_, check)| Some((check.output.as_ref()?, &check.digest))));
    published.truncate(MAX_OUTPUTS);

    let mut outputs = CheckOutputs::new();
    for (reference, digest) in published {
        if let Some(parts) = read_parts(api, reference).await?
            && let Ok(output) = PlanDiff::unpack_within(reference, digest, &parts, MAX_OUTPUT_BYTES)
        {
            outputs.insert(reference.checksum.clone(), output.text);
        }
    }
    Ok(outputs)
}

async fn read_parts(api: &Api<Plan>, diff: &PlanRef) -> kube::Result<Option<Vec<PlanSpec>>> {
    let mut parts = Vec::new();
    for name in Vec::from_iter(diff.names()) {
        let Some(plan) = api.get_opt(&name).await? else {
            return Ok(None);
        };
        parts.push(plan.spec);
    }
    Ok(Some(parts))
}

async fn decode(
    diff: PlanRef,
    digest: String,
    parts: Vec<PlanSpec>,
    is_detailed: bool,
) -> Option<Arc<Extract>> {
    let plan = diff.name.clone();
    let work = move || {
        let diff = PlanDiff::unpack_within(&diff, &digest, &parts, MAX_DIFF_BYTES).ok()?;
        Extract::of(diff, is_detailed).map(Arc::new)
    };

    let extract = tokio::task::spawn_blocking(work).await.ok().flatten();
    if extract.is_none() {
        tracing::warn!(
            plan,
            "the comment omits a diff that is too large, modified or invalid"
        );
    }
    extract
}
