//! Lays out the dependencies between Workspaces in columns, with each to the right of those that it depends on.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use ashlar_api::WorkspaceKey;

use super::summary::Summary;

pub(crate) const NODE_WIDTH: usize = 224;
pub(crate) const NODE_HEIGHT: usize = 56;
const COLUMN_GAP: usize = 72;
const COLUMN_PITCH: usize = NODE_WIDTH + COLUMN_GAP;
const ROW_PITCH: usize = NODE_HEIGHT + 20;
const MARGIN: usize = 16;
const MAX_NODES: usize = 300;

#[derive(Default)]
pub(crate) struct Graph<'a> {
    pub(crate) nodes: Vec<Node<'a>>,
    /// SVG paths, each from a dependency to its dependent.
    pub(crate) edges: Vec<String>,
    pub(crate) width: usize,
    pub(crate) height: usize,
    /// The number of connected Workspaces beyond the size limit.
    pub(crate) omitted: usize,
}

pub(crate) struct Node<'a> {
    pub(crate) key: &'a WorkspaceKey,
    /// Absent for a dependency that the user cannot see or that does not exist.
    pub(crate) summary: Option<&'a Summary>,
    pub(crate) x: usize,
    pub(crate) y: usize,
}

#[derive(Clone, Copy)]
struct Point {
    x: usize,
    y: usize,
}

type Neighbors<'a> = BTreeMap<&'a WorkspaceKey, Vec<&'a WorkspaceKey>>;

impl<'a> Graph<'a> {
    /// Lays out the selected Workspaces, and all that are connected to them. A Workspace with neither dependencies nor
    /// dependents is left out.
    pub(crate) fn of(all: &[&'a Summary], is_selected: impl Fn(&Summary) -> bool) -> Self {
        let summaries: BTreeMap<_, _> = all.iter().map(|summary| (&summary.key, *summary)).collect();
        let mut neighbors = Neighbors::new();
        for summary in all {
            for dependency in &summary.dependencies {
                neighbors.entry(&summary.key).or_default().push(dependency);
                neighbors.entry(dependency).or_default().push(&summary.key);
            }
        }

        let mut graph = Self {
            height: MARGIN,
            ..Self::default()
        };
        let mut seen = BTreeSet::new();
        for summary in all
            .iter()
            .filter(|summary| neighbors.contains_key(&summary.key) && is_selected(summary))
        {
            let mut keys = component(&summary.key, &neighbors, &mut seen);
            let capacity = MAX_NODES - graph.nodes.len();
            graph.omitted += keys.len().saturating_sub(capacity);
            keys.truncate(capacity);
            graph.place(keys.into_iter().collect(), &summaries);
        }
        graph
    }

    /// Adds a connected group below the others. It fills one column at a time, with the nodes whose dependencies are all placed.
    fn place(
        &mut self,
        mut unplaced: BTreeSet<&'a WorkspaceKey>,
        summaries: &BTreeMap<&WorkspaceKey, &'a Summary>,
    ) {
        let dependencies = |key: &WorkspaceKey| {
            summaries
                .get(key)
                .copied()
                .into_iter()
                .flat_map(|summary| &summary.dependencies)
        };
        let mut positions = BTreeMap::<&WorkspaceKey, Point>::new();
        let top = self.height;
        let mut x = MARGIN;

        while let Some(&first) = unplaced.first() {
            let is_free =
                |key: &&WorkspaceKey| dependencies(key).all(|dependency| !unplaced.contains(dependency));
            let mut column: Vec<_> = unplaced.iter().copied().filter(is_free).collect();
            // If a cycle blocks every remaining node, place the first one.
            if column.is_empty() {
                column.push(first);
            }

            // A node prefers the average vertical position of its dependencies. It moves down if that place is taken.
            let preferred_y = |key: &WorkspaceKey| {
                let placed = dependencies(key).filter_map(|dependency| positions.get(dependency));
                let rows: Vec<_> = placed.map(|point| point.y).collect();
                rows.iter().sum::<usize>().checked_div(rows.len()).unwrap_or(top)
            };
            let ordered: BTreeSet<_> = column.into_iter().map(|key| (preferred_y(key), key)).collect();

            let mut next_y = top;
            for (y, key) in ordered {
                let y = y.max(next_y);
                next_y = y + ROW_PITCH;
                unplaced.remove(key);
                positions.insert(key, Point { x, y });
                self.nodes.push(Node {
                    key,
                    summary: summaries.get(key).copied(),
                    x,
                    y,
                });
            }

            self.width = self.width.max(x + NODE_WIDTH + MARGIN);
            self.height = self.height.max(next_y);
            x += COLUMN_PITCH;
        }

        for (key, to) in &positions {
            let sources = dependencies(key).filter_map(|dependency| positions.get(dependency));
            self.edges.extend(sources.map(|from| edge(*from, *to)));
        }
    }
}

/// The keys that are connected to `start`, nearest first. The result is empty if `start` is already in `seen`.
fn component<'a>(
    start: &'a WorkspaceKey,
    neighbors: &Neighbors<'a>,
    seen: &mut BTreeSet<&'a WorkspaceKey>,
) -> Vec<&'a WorkspaceKey> {
    let mut keys = Vec::new();
    let mut pending = VecDeque::from([start]);
    while let Some(key) = pending.pop_front() {
        if seen.insert(key) {
            keys.push(key);
            pending.extend(neighbors.get(key).into_iter().flatten());
        }
    }
    keys
}

/// The SVG path between the nodes at `from` and `to`. An edge that skips a column runs through the gap between two rows, so
/// that it does not seem to end at a node in that column.
fn edge(from: Point, to: Point) -> String {
    let start = Point {
        x: from.x + NODE_WIDTH,
        y: from.y + NODE_HEIGHT / 2,
    };
    let end = Point {
        x: to.x,
        y: to.y + NODE_HEIGHT / 2,
    };
    if end.x <= start.x + COLUMN_GAP {
        return format!("M{} {} {}", start.x, start.y, curve(start, end));
    }

    let lane = from.y.max(to.y) + (NODE_HEIGHT + ROW_PITCH) / 2;
    let lane_start = Point {
        x: start.x + COLUMN_GAP,
        y: lane,
    };
    let lane_end = Point {
        x: end.x - COLUMN_GAP,
        y: lane,
    };
    format!(
        "M{} {} {} H{} {}",
        start.x,
        start.y,
        curve(start, lane_start),
        lane_end.x,
        curve(lane_end, end)
    )
}

/// The SVG command for a curve that is horizontal at both ends.
fn curve(from: Point, to: Point) -> String {
    let first_control_x = from.x + COLUMN_GAP / 2;
    let second_control_x = to.x.saturating_sub(COLUMN_GAP / 2);
    format!(
        "C{first_control_x} {} {second_control_x} {} {} {}",
        from.y, to.y, to.x, to.y
    )
}

#[cfg(test)]
mod tests {
    use kube::api::ObjectMeta;

    use super::*;

    #[test]
    fn dependents_follow_their_dependencies_and_no_nodes_overlap() {
        let key = |name: char| WorkspaceKey::new(&name.to_string(), None, "");
        // Each word is a Workspace and its dependencies. `x` is not listed, and `e` and `f` form a cycle.
        let summaries = Vec::from_iter("a ba ca dabx ef fe g".split(' ').map(|word| Summary {
            key: key(word.chars().next().unwrap()),
            dependencies: word.chars().skip(1).map(key).collect(),
            ..Summary::undecodable(&ObjectMeta::default())
        }));
        let all = Vec::from_iter(&summaries);
        let graph = Graph::of(&all, |_| true);
        let columns = String::from_iter(
            graph
                .nodes
                .iter()
                .map(|node| format!("{}{} ", node.key.name, node.x / COLUMN_PITCH)),
        );
        assert_eq!(
            (columns.trim_end(), graph.edges.len()),
            ("a0 x0 b1 c1 d2 e0 f1", 7)
        );
        assert_eq!(
            BTreeSet::from_iter(graph.nodes.iter().map(|node| (node.x, node.y))).len(),
            7
        );
        assert_eq!(Graph::of(&all, |summary| summary.key.name == "f").nodes.len(), 2);
    }
}
