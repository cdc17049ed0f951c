//! The full tables of the engine benchmark, and their summary for the page.

use super::results::{Key, Outcome, Results};
use crate::cli::shapes::Shape;
use crate::harness::measure::{self, Cost};
use crate::harness::table::{mark, megabytes, seconds, thousands};
use crate::harness::workdir::{Program, Step};

/// The size that the ratio targets apply to, and that the summary shows.
pub(super) const MAIN_SIZE: usize = 10_000;
const WALL_TARGET: f64 = 50.0;
const PEAK_TARGET: f64 = 10.0;
/// How much faster than the number of resources the cost may grow.
const GROWTH_TARGET: f64 = 1.2;
/// The highest acceptable peak of an apply or destroy of the large-state shape, as a multiple of the state's size.
const MEMORY_TARGET: f64 = 3.0;

/// All tables, or `None` if nothing was measured. `sizes` must be ascending.
pub(super) fn markdown(results: &Results, shapes: &[Shape], sizes: &[usize]) -> Option<String> {
    let report = Report { results, shapes };
    let tables = sizes.iter().filter_map(|&size| {
        let table = report.table(size)?;
        Some(format!("**{} resources**\n\n{table}", thousands(size)))
    });
    let mut parts: Vec<String> = tables.collect();
    if parts.is_empty() {
        return None;
    }
    parts.extend(report.memory(sizes));
    parts.extend(report.growth(sizes));
    Some(format!("{}\n\n{}", results.machine, parts.join("\n")))
}

/// The section of the page, or `None` if Ashlar was not measured at [`MAIN_SIZE`]. `sizes` must be ascending.
pub(super) fn summary(results: &Results, shapes: &[Shape], sizes: &[usize]) -> Option<String> {
    let report = Report { results, shapes };
    let mut parts = vec![report.overview()?];
    parts.extend(report.memory(sizes));
    let largest = sizes.last().filter(|&&size| size > MAIN_SIZE);
    parts.extend(largest.and_then(|&size| report.worst_growth(MAIN_SIZE, size)));
    Some(format!("{}\n\n{}", results.machine, parts.join("\n")))
}

/// The factor by which one figure of a step grows between two sizes.
struct Growth {
    shape: Shape,
    step: Step,
    figure: &'static str,
    factor: f64,
    limit: f64,
}

impl Growth {
    fn is_missed(&self) -> bool {
        self.factor > self.limit
    }

    fn cell(&self) -> String {
        mark(format!("{:.1}", self.factor), self.is_missed())
    }

    fn describe(&self) -> String {
        let (shape, step) = (self.shape.name(), self.step.name());
        format!(
            "{} {} ({shape} {step}, limit {:.1})",
            self.figure,
            self.cell(),
            self.limit
        )
    }
}

/// One peer's cost.
#[derive(Clone, Copy)]
struct Peer {
    program: Program,
    cost: Cost,
    timed_out: bool,
}

impl Peer {
    /// The prefix of a figure that may be a lower bound.
    fn bound(self) -> &'static str {
        if self.timed_out { "> " } else { "" }
    }

    /// A lower bound below the target does not show whether the target was missed.
    fn ratio(self, ratio: f64, target: Option<f64>) -> String {
        let missed = !self.timed_out && target.is_some_and(|target| ratio < target);
        mark(format!("{}{ratio:.1}", self.bound()), missed)
    }
}

struct Report<'a> {
    results: &'a Results,
    shapes: &'a [Shape],
}

impl Report<'_> {
    fn ashlar(&self, shape: Shape, size: usize, step: Step) -> Option<Cost> {
        match self.results.get(Key::new(shape, size, step, Program::Ashlar))? {
            Outcome::Finished(costs) => measure::median(costs),
            Outcome::TimedOut(_) | Outcome::Skipped => None,
        }
    }

    /// The peer with the lowest wall time, and the peer with the lowest peak.
    fn best_peers(&self, shape: Shape, size: usize, step: Step) -> Option<(Peer, Peer)> {
        let peers = Program::PEERS.into_iter().filter_map(|program| {
            let (cost, timed_out) = match self.results.get(Key::new(shape, size, step, program))? {
                Outcome::Finished(costs) => (measure::median(costs)?, false),
                Outcome::TimedOut(cost) => (*cost, true),
                Outcome::Skipped => return None,
            };
            Some(Peer {
                program,
                cost,
                timed_out,
            })
        });
        let fastest = peers.clone().min_by_key(|peer| peer.cost.wall)?;
        Some((fastest, peers.min_by_key(|peer| peer.cost.peak)?))
    }

    /// The ratios of wall time and of peak to the better peer.
    fn ratios(&self, shape: Shape, size: usize, step: Step) -> Option<[String; 2]> {
        let (fastest, smallest) = self.best_peers(shape, size, step)?;
        let ashlar = self.ashlar(shape, size, step)?;
        let has_target = shape == Shape::Layers && size == MAIN_SIZE && !step.writes_state();
        let wall = fastest.cost.wall.div_duration_f64(ashlar.wall);
        let peak = smallest.cost.peak as f64 / ashlar.peak as f64;
        Some([
            fastest.ratio(wall, has_target.then_some(WALL_TARGET)),
            smallest.ratio(peak, has_target.then_some(PEAK_TARGET)),
        ])
    }

    /// The cells with the peers' figures and the ratios, or `None` if no peer was selected.
    fn comparison(&self, shape: Shape, size: usize, step: Step) -> Option<String> {
        let skipped = |peer| self.results.get(Key::new(shape, size, step, peer)) == Some(&Outcome::Skipped);
        let skipped: Vec<_> = Program::PEERS.into_iter().filter(|&peer| skipped(peer)).collect();
        let Some((fastest, smallest)) = self.best_peers(shape, size, step) else {
            return (!skipped.is_empty()).then(|| "skipped | - | - | -".into());
        };
        let ratios = self
            .ratios(shape, size, step)
            .map_or("- | -".into(), |ratios| ratios.join(" | "));
        let note = skipped.first().map(|peer| format!("; {} skipped", peer.name()));
        Some(format!(
            "{}{} ({}{}) | {}{} ({}) | {ratios}",
            fastest.bound(),
            seconds(fastest.cost.wall),
            fastest.program.name(),
            note.unwrap_or_default(),
            smallest.bound(),
            megabytes(smallest.cost.peak),
            smallest.program.name(),
        ))
    }

    fn table(&self, size: usize) -> Option<String> {
        let cases = self
            .shapes
            .iter()
            .flat_map(|&shape| Step::ALL.map(|step| (shape, step)));
        let has_peers = cases
            .clone()
            .any(|(shape, step)| self.comparison(shape, size, step).is_some());
        let rows = cases.filter_map(|(shape, step)| {
            let (ashlar, peers) = (self.ashlar(shape, size, step), self.comparison(shape, size, step));
            if ashlar.is_none() && peers.is_none() {
                return None;
            }
            let mut cells = ashlar.map_or("- | - | -".into(), |cost| {
                format!(
                    "{} | {} | {}",
                    seconds(cost.wall),
                    seconds(cost.cpu),
                    megabytes(cost.peak)
                )
            });
            if has_peers {
                cells = format!("{cells} | {}", peers.as_deref().unwrap_or("- | - | - | -"));
            }
            Some(format!("| {} | {} | {cells} |\n", shape.name(), step.name()))
        });
        let rows: String = rows.collect();
        let (titles, alignments) = if has_peers {
            (
                " better peer: wall | peak | ratio: wall | peak |",
                "---:|---:|---:|---:|",
            )
        } else {
            ("", "")
        };
        (!rows.is_empty()).then(|| {
            format!("| shape | step | Ashlar: wall | CPU | peak |{titles}\n|---|---|---:|---:|---:|{alignments}\n{rows}")
        })
    }

    /// One row for each shape at [`MAIN_SIZE`].
    fn overview(&self) -> Option<String> {
        let rows = self.shapes.iter().filter_map(|&shape| {
            let cost = |step| self.ashlar(shape, MAIN_SIZE, step);
            let plan = |step| {
                let cost = cost(step)?;
                let ratios = self
                    .ratios(shape, MAIN_SIZE, step)
                    .map_or("-".into(), |ratios| ratios.join(", "));
                Some(format!(
                    "{}, {} | {ratios}",
                    seconds(cost.wall),
                    megabytes(cost.peak)
                ))
            };
            let wall = |step| cost(step).map_or("-".into(), |cost| seconds(cost.wall));
            Some(format!(
                "| {} | {} | {} | {} | {} |\n",
                shape.name(),
                plan(Step::Plan)?,
                plan(Step::NoChangePlan).unwrap_or_else(|| "- | -".into()),
                wall(Step::Apply),
                wall(Step::Destroy),
            ))
        });
        let rows: String = rows.collect();
        (!rows.is_empty()).then(|| {
            format!(
                "| {} resources | plan | ratios | no-change plan | ratios | apply | destroy |\n\
                 |---|---:|---:|---:|---:|---:|---:|\n{rows}",
                thousands(MAIN_SIZE)
            )
        })
    }

    /// The peaks of the large-state shape relative to its state. Below [`MAIN_SIZE`], the executable dominates the peak.
    fn memory(&self, sizes: &[usize]) -> Option<String> {
        let shape = Shape::LargeState;
        let sizes = sizes.iter().filter(|&&size| size >= MAIN_SIZE);
        let rows = sizes.filter_map(|&size| {
            let bytes = self.results.state_bytes(shape, size)?;
            let cells = [Step::Apply, Step::Destroy].map(|step| {
                self.ashlar(shape, size, step).map_or("-".into(), |cost| {
                    let multiple = cost.peak as f64 / bytes as f64;
                    let multiple = mark(format!("{multiple:.1}×"), multiple > MEMORY_TARGET);
                    format!("{}, {multiple}", megabytes(cost.peak))
                })
            });
            Some(format!(
                "| {} | {} | {} |\n",
                thousands(size),
                megabytes(bytes),
                cells.join(" | ")
            ))
        });
        let rows: String = rows.collect();
        (self.shapes.contains(&shape) && !rows.is_empty()).then(|| {
            format!("| large-state | state | apply: peak | destroy: peak |\n|---|---:|---:|---:|\n{rows}")
        })
    }

    fn state_growth(&self, shape: Shape, from: usize, to: usize) -> Option<f64> {
        Some(self.results.state_bytes(shape, to)? as f64 / self.results.state_bytes(shape, from)? as f64)
    }

    /// The growth of the CPU time and of the peak.
    fn step_growth(&self, shape: Shape, step: Step, from: usize, to: usize) -> Option<[Growth; 2]> {
        let (small, large) = (self.ashlar(shape, from, step)?, self.ashlar(shape, to, step)?);
        let limit = self
            .state_growth(shape, from, to)?
            .max(GROWTH_TARGET * to as f64 / from as f64);
        let factors = [
            ("CPU", large.cpu.div_duration_f64(small.cpu)),
            ("peak", large.peak as f64 / small.peak as f64),
        ];
        Some(factors.map(|(figure, factor)| Growth {
            shape,
            step,
            figure,
            factor,
            limit,
        }))
    }

    /// The highest factors of CPU time and of peak, and all others that miss their limit.
    fn worst_growth(&self, from: usize, to: usize) -> Option<String> {
        let (mut cpu, mut peak) = (Vec::new(), Vec::new());
        for &shape in self.shapes {
            for step in Step::ALL {
                if let Some([of_cpu, of_peak]) = self.step_growth(shape, step, from, to) {
                    cpu.push(of_cpu);
                    peak.push(of_peak);
                }
            }
        }
        let (mut highest, mut missed) = (Vec::new(), Vec::new());
        for mut factors in [cpu, peak] {
            factors.sort_by(|a, b| b.factor.total_cmp(&a.factor));
            let (first, others) = factors.split_first()?;
            highest.push(first.describe());
            missed.extend(
                others
                    .iter()
                    .filter(|growth| growth.is_missed())
                    .map(Growth::describe),
            );
        }
        let missed = if missed.is_empty() {
            "none".to_owned()
        } else {
            missed.join(", ")
        };
        Some(format!(
            "Highest growth from {} to {} resources: {}.\nOthers above their limit: {missed}.\n",
            thousands(from),
            thousands(to),
            highest.join(", ")
        ))
    }

    fn growth(&self, sizes: &[usize]) -> Option<String> {
        let pairs = sizes.iter().zip(sizes.iter().skip(1));
        let rows = pairs.flat_map(|(&from, &to)| {
            self.shapes
                .iter()
                .filter_map(move |&shape| self.growth_row(shape, from, to))
        });
        let rows: String = rows.collect();
        (!rows.is_empty()).then(|| {
            format!(
                "**Growth of Ashlar's CPU / peak**\n\n| shape | resources | state file | {} |\n\
                 |---|---|---:|---:|---:|---:|---:|\n{rows}",
                Step::ALL.map(Step::name).join(" | ")
            )
        })
    }

    fn growth_row(&self, shape: Shape, from: usize, to: usize) -> Option<String> {
        let bytes = self.results.state_bytes(shape, to)?;
        let state = self.state_growth(shape, from, to)?;
        let cells = Step::ALL.map(|step| {
            self.step_growth(shape, step, from, to)
                .map_or("-".into(), |[cpu, peak]| {
                    format!("{} / {}", cpu.cell(), peak.cell())
                })
        });
        Some(format!(
            "| {} | {} to {} | {state:.1} (to {}) | {} |\n",
            shape.name(),
            thousands(from),
            thousands(to),
            megabytes(bytes),
            cells.join(" | ")
        ))
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn cost(milliseconds: u64, megabytes: u64) -> Cost {
        let time = Duration::from_millis(milliseconds);
        Cost {
            wall: time,
            cpu: time,
            peak: megabytes * 1_000_000,
        }
    }

    fn finished(milliseconds: u64, megabytes: u64) -> Outcome {
        Outcome::Finished(vec![cost(milliseconds, megabytes)])
    }

    fn key(size: usize, program: Program) -> Key {
        Key::new(Shape::Layers, size, Step::Plan, program)
    }

    #[track_caller]
    fn check(results: &Results, expected: &str) {
        let text = markdown(results, &[Shape::Layers], &[1000, 10_000]).unwrap();
        assert!(text.contains(expected), "{text}");
    }

    #[track_caller]
    fn check_summary(results: &Results, expected: &str) {
        let text = summary(
            results,
            &[Shape::Layers, Shape::LargeState],
            &[1000, 10_000, 50_000],
        )
        .unwrap();
        assert!(text.contains(expected), "{text}");
    }

    #[test]
    fn compares_each_figure_with_the_better_peer() {
        let mut results = Results::default();
        assert_eq!(markdown(&results, &[Shape::Layers], &[1000]), None);
        results.set(key(10_000, Program::Ashlar), finished(500, 50));
        check(&results, "| layers | plan | 0.500 s | 0.500 s | 50 MB |\n");
        results.set(key(10_000, Program::Terraform), finished(30_000, 600));
        results.set(key(10_000, Program::Tofu), finished(40_000, 400));
        check(
            &results,
            "| 30.0 s (Terraform) | 400 MB (OpenTofu) | 60.0 | **8.0 (missed)** |\n",
        );
        check_summary(
            &results,
            "| layers | 0.500 s, 50 MB | 60.0, **8.0 (missed)** | - | - | - | - |\n",
        );
    }

    #[test]
    fn a_timeout_gives_lower_bounds() {
        let mut results = Results::default();
        results.set(key(10_000, Program::Ashlar), finished(500, 50));
        results.set(key(10_000, Program::Tofu), Outcome::Skipped);
        check(&results, "| 50 MB | skipped | - | - | - |\n");
        results.set(
            key(10_000, Program::Terraform),
            Outcome::TimedOut(cost(60_000, 300)),
        );
        check(
            &results,
            "| > 60.0 s (Terraform; OpenTofu skipped) | > 300 MB (Terraform) | > 120.0 | > 6.0 |\n",
        );
        check_summary(&results, "| 0.500 s, 50 MB | > 120.0, > 6.0 |");
    }

    #[test]
    fn cost_may_grow_as_fast_as_the_state() {
        let mut results = Results::default();
        results.set(key(1000, Program::Ashlar), finished(100, 10));
        results.set(key(10_000, Program::Ashlar), finished(1500, 110));
        results.set_state_bytes(Shape::Layers, 1000, 1_000_000);
        results.set_state_bytes(Shape::Layers, 10_000, 10_000_000);
        check(
            &results,
            "| 1,000 to 10,000 | 10.0 (to 10 MB) | **15.0 (missed)** / 11.0 | - | - | - |\n",
        );
        results.set_state_bytes(Shape::Layers, 10_000, 40_000_000);
        check(&results, "| 40.0 (to 40 MB) | 15.0 / 11.0 |");
        check(&results, "**1,000 resources**");
    }

    #[test]
    fn the_summary_has_the_memory_target_and_the_worst_growth() {
        let mut results = Results::default();
        assert_eq!(summary(&results, &[Shape::LargeState], &[10_000]), None);
        for (size, step, milliseconds, peak) in [
            (10_000, Step::Plan, 1000, 100),
            (10_000, Step::Apply, 1000, 300),
            (10_000, Step::Destroy, 1000, 400),
            (50_000, Step::Plan, 5000, 200),
            (50_000, Step::Apply, 7000, 1500),
            (50_000, Step::Destroy, 8000, 1600),
        ] {
            let key = Key::new(Shape::LargeState, size, step, Program::Ashlar);
            results.set(key, finished(milliseconds, peak));
            results.set_state_bytes(Shape::LargeState, size, size as u64 * 10_000);
        }
        for expected in [
            "| large-state | 1.00 s, 100 MB | - | - | - | 1.00 s | 1.00 s |\n",
            "| 10,000 | 100 MB | 300 MB, 3.0× | 400 MB, **4.0× (missed)** |\n",
            "CPU **8.0 (missed)** (large-state destroy, limit 6.0), peak 5.0 (large-state apply, limit 6.0).\n",
            "limit: CPU **7.0 (missed)** (large-state apply, limit 6.0).\n",
        ] {
            check_summary(&results, expected);
        }
    }
}
