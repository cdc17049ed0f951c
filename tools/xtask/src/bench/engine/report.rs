//! The tables and the chart of the engine benchmark.

use super::results::{Key, Outcome, Results};
use crate::bench::measure::{self, Cost};
use crate::bench::shapes::Shape;
use crate::bench::table::{mark, megabytes, seconds, thousands};
use crate::bench::workdir::{Program, Step};

/// The size that the ratio targets apply to. Tables of other sizes are folded.
const MAIN_SIZE: usize = 10_000;
const WALL_TARGET: f64 = 50.0;
const PEAK_TARGET: f64 = 10.0;
/// How much faster than the number of resources the cost may grow.
const GROWTH_TARGET: f64 = 1.2;

/// The section of the page, or `None` if nothing was measured. `sizes` must be ascending.
pub(super) fn markdown(results: &Results, shapes: &[Shape], sizes: &[usize]) -> Option<String> {
    let report = Report { results, shapes };
    let tables = sizes.iter().filter_map(|&size| Some((size, report.table(size)?)));
    let mut tables: Vec<_> = tables.collect();
    let position = tables.iter().position(|(size, _)| *size == MAIN_SIZE);
    let (size, table) = tables.remove(position.or(tables.len().checked_sub(1))?);

    let mut parts = vec![format!("{}\n", results.machine)];
    parts.push(format!("**{} resources**\n\n{table}", thousands(size)));
    parts.extend(report.chart(size));
    parts.extend(tables.iter().map(|(size, table)| {
        let size = thousands(*size);
        format!("<details><summary>{size} resources</summary>\n\n{table}\n</details>\n")
    }));
    parts.extend(report.growth(sizes));
    Some(parts.join("\n"))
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

    /// The cells with the peers' figures and the ratios, or `None` if the peers were not asked to run.
    fn comparison(&self, shape: Shape, size: usize, step: Step) -> Option<String> {
        let skipped = |peer| self.results.get(Key::new(shape, size, step, peer)) == Some(&Outcome::Skipped);
        let skipped: Vec<_> = Program::PEERS.into_iter().filter(|&peer| skipped(peer)).collect();
        let Some((fastest, smallest)) = self.best_peers(shape, size, step) else {
            return (!skipped.is_empty()).then(|| "skipped | - | - | -".into());
        };
        let has_target = shape == Shape::Layers && size == MAIN_SIZE && !step.writes_state();
        let ratios = self.ashlar(shape, size, step).map_or("- | -".into(), |ours| {
            let wall = fastest.cost.wall.div_duration_f64(ours.wall);
            let peak = smallest.cost.peak as f64 / ours.peak as f64;
            let wall = fastest.ratio(wall, has_target.then_some(WALL_TARGET));
            format!(
                "{wall} | {}",
                smallest.ratio(peak, has_target.then_some(PEAK_TARGET))
            )
        });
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
            let (ours, peers) = (self.ashlar(shape, size, step), self.comparison(shape, size, step));
            if ours.is_none() && peers.is_none() {
                return None;
            }
            let mut cells = ours.map_or("- | - | -".into(), |cost| {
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

    fn chart(&self, size: usize) -> Option<String> {
        let bars = self.shapes.iter().filter_map(|&shape| {
            let (peer, _) = self.best_peers(shape, size, Step::Plan)?;
            let ratio = peer
                .cost
                .wall
                .div_duration_f64(self.ashlar(shape, size, Step::Plan)?.wall);
            let suffix = if peer.timed_out { "*" } else { "" };
            Some((format!("\"{}{suffix}\"", shape.name()), ratio))
        });
        let (labels, ratios): (Vec<String>, Vec<f64>) = bars.unzip();
        let top = ratios.iter().copied().reduce(f64::max)? * 1.1;
        let ratios: Vec<String> = ratios.iter().map(|ratio| format!("{ratio:.1}")).collect();
        let note = if labels.concat().contains('*') {
            " (* lower bound)"
        } else {
            ""
        };
        Some(format!(
            "```mermaid\nxychart-beta\n  title \"Plan of {} resources{note}\"\n  x-axis [{}]\n  \
             y-axis \"times faster than the better peer\" 0 --> {top:.0}\n  bar [{}]\n```\n",
            thousands(size),
            labels.join(", "),
            ratios.join(", "),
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
        let state = bytes as f64 / self.results.state_bytes(shape, from)? as f64;
        let limit = state.max(GROWTH_TARGET * to as f64 / from as f64);
        let factor = |factor: f64| mark(format!("{factor:.1}"), factor > limit);
        let cells = Step::ALL.map(|step| {
            let costs = self.ashlar(shape, from, step).zip(self.ashlar(shape, to, step));
            costs.map_or("-".into(), |(small, large)| {
                let cpu = factor(large.cpu.div_duration_f64(small.cpu));
                format!("{cpu} / {}", factor(large.peak as f64 / small.peak as f64))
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
        check(&results, "x-axis [\"layers\"]");
        check(&results, "bar [60.0]");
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
        check(&results, "x-axis [\"layers*\"]");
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
        check(&results, "<summary>1,000 resources</summary>");
    }
}
