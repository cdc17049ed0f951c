//! The tables that have a row for each Workspace.

use super::{
    budget::Section,
    markdown::{name, row},
    repeats::{MAX_NAMES, combine},
};

pub(super) struct TableRow<'a> {
    /// The name in the first cell.
    pub(super) workspace: &'a str,
    pub(super) cells: Vec<String>,
}

/// Returns two tables. In the first, more than `MAX_NAMES` equal rows are combined into one row that counts their
/// Workspaces. The second table is collapsed and lists every row. It is empty if no rows were combined.
///
/// The comparison of rows ignores the cell at the index `ignored_cell`, and a combined row leaves that cell empty.
pub(super) fn sections(
    title: &str,
    header: &str,
    rows: &[TableRow<'_>],
    ignored_cell: Option<usize>,
) -> [Section; 2] {
    let render = |subject: String, cells: &[String]| row(&[&[subject], cells].concat());
    let render_single = |index: usize| render(name(rows[index].workspace), &rows[index].cells);
    let keyed = rows.iter().enumerate().map(|(index, row)| {
        let mut cells = row.cells.clone();
        if let Some(ignored) = ignored_cell {
            cells[ignored].clear();
        }
        (cells, index)
    });

    // Each row of the first table, as its index in `rows` and its text. Sorting by the index restores the order.
    let mut shown = Vec::new();
    for (cells, indexes) in combine(keyed) {
        match indexes.len() {
            0..=MAX_NAMES => shown.extend(indexes.into_iter().map(|index| (index, render_single(index)))),
            count => shown.push((indexes[0], render(format!("{count} Workspaces"), &cells))),
        }
    }
    shown.sort();

    let full_table = if shown.len() < rows.len() {
        Section::new(header, (0..rows.len()).map(render_single))
    } else {
        Section::new(header, [])
    };
    let table = Section::new(
        &format!("{title}{header}"),
        shown.into_iter().map(|(_, text)| text),
    );
    [table, full_table.collapsed("Each Workspace")]
}
