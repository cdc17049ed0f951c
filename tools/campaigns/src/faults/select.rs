//! Chooses the points of a campaign. Each choice depends only on the seed and the points. Pure.

use sha2::{Digest as _, Sha256};

use super::point::{Fault, Point};

/// Selects up to `count` points of one workload. Every request gets a fault before any gets another, and requests with
/// the same label get different faults.
pub(super) fn spread(points: Vec<Point>, count: usize, seed: u64) -> Vec<Point> {
    if points.len() <= count {
        return points;
    }
    let mut chosen = Vec::new();
    choose(points, count, seed, &mut chosen, |point, chosen| {
        let (request, fault) = (&point.request, point.fault);
        let with_fault = || chosen.iter().filter(move |other| other.fault == fault);
        let is_first_quota_conflict = fault == Fault::QuotaConflict && request.occurrence == 1;
        (
            !(point.delays_unfenced_write() || is_first_quota_conflict),
            chosen.iter().filter(|other| other.request == *request).count(),
            request.is_read(),
            with_fault()
                .filter(|other| other.request.label == request.label)
                .count(),
            with_fault().count(),
        )
    });
    chosen
}

/// Selects `count` points of each fault, evenly from all workloads.
pub(super) fn sample(points: &[Point], count: usize, seed: u64) -> Vec<Point> {
    let mut chosen = Vec::new();
    for fault in Fault::ALL {
        let candidates = points.iter().filter(|point| point.fault == fault);
        choose(
            candidates.cloned().collect(),
            count,
            seed,
            &mut chosen,
            |point, chosen| {
                let same = chosen.iter().filter(|other| other.workload == point.workload);
                (!point.request.is_deterministic(), same.count())
            },
        );
    }
    chosen
}

/// Moves the candidate with the lowest rank to `chosen`, `count` times. The seed breaks ties.
fn choose<R: Ord>(
    mut candidates: Vec<Point>,
    count: usize,
    seed: u64,
    chosen: &mut Vec<Point>,
    rank: impl Fn(&Point, &[Point]) -> R,
) {
    candidates.sort_by_cached_key(|point| Sha256::digest(format!("{seed}/{point}")));
    for _ in 0..count {
        let best = (0..candidates.len()).min_by_key(|&index| rank(&candidates[index], chosen.as_slice()));
        let Some(best) = best else { return };
        chosen.push(candidates.remove(best));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::faults::point::enumerate;
    use crate::faults::request::{Client, RequestId};
    use crate::faults::workload::Workload;

    fn requests() -> Vec<RequestId> {
        let mut requests = Vec::new();
        for label in ["GET secrets/chunk (list)", "PUT a", "POST a"].repeat(5) {
            requests.push(RequestId::after(&requests, Client::Operator, label.to_owned()));
        }
        requests
    }

    #[test]
    fn a_sample_is_reproducible_and_has_every_fault_and_workload() {
        let mut points = Workload::ALL
            .map(|workload| enumerate(workload, &requests()))
            .concat();
        assert_eq!(points.len(), 5 * (6 * 15 + 2 * 10 + 5));
        let first = sample(&points, 1, 1);
        assert_eq!(Vec::from_iter(first.iter().map(|point| point.fault)), Fault::ALL);
        for workload in Workload::ALL {
            assert!(first.iter().any(|point| point.workload == workload), "{workload}");
        }
        points.reverse();
        assert_eq!(first, sample(&points, 1, 1));
        assert_ne!(first, sample(&points, 1, 2));
    }

    #[test]
    fn a_limited_workload_covers_every_request_and_pauses_every_cleanup() {
        let points = enumerate(Workload::Encrypted, &requests());
        let chosen = spread(points.clone(), 15, 1);
        for request in requests() {
            let point = chosen.iter().find(|point| point.request == request).unwrap();
            assert!(!request.is_list() || point.fault == Fault::Pause, "{point}");
        }
        for fault in Fault::ALL {
            assert!(
                spread(points.clone(), 30, 1)
                    .iter()
                    .any(|point| point.fault == fault),
                "{fault}"
            );
        }
        assert_ne!(chosen, spread(points.clone(), 15, 2));
        assert_eq!(spread(points.clone(), usize::MAX, 1), points);
    }
}
