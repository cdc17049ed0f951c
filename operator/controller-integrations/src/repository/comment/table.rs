//! The tables that have a row for each Workspace.

use super::{
    budget::Section,
    markdown::{name, row},
    repeats::{MAX_NAMES, combine},
};

/// Each row is a Workspace's name and its other cells. Many equal rows become one, and the whole table then follows
/// collapsed. Rows are compared without the cell at `unique`.
pub(super) fn sections(
    title: &str,
    header: &str,
    rows: &[(&str, Vec<String>)],
    unique: Option<usize>,
) -> [Section; 2] {
    let render = |subject: String, cells: &[String]| row(&[&[subject], cells].concat());
    let single = |index: usize| render(name(rows[index].0), &rows[index].1);
    let keyed = rows.iter().enumerate().map(|(index, (_, cells))| {
        let mut cells = cells.clone();
        if let Some(unique) = unique {
            cells[unique].clear();
        }
        (cells, index)
    });
    let mut shown = Vec::new();
    for (cells, indexes) in combine(keyed) {
        match indexes.len() {
            0..=MAX_NAMES => shown.extend(indexes.into_iter().map(|index| (index, single(index)))),
            count => shown.push((indexes[0], render(format!("{count} Workspaces"), &cells))),
        }
    }
    shown.sort();
    let collapsed = if shown.len() < rows.len() { rows.len() } else { 0 };
    [
        Section::new(
            &format!("{title}{header}"),
            shown.into_iter().map(|(_, text)| text),
        ),
        Section::new(header, (0..collapsed).map(single)).collapsed("Each Workspace"),
    ]
}
