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

/// Returns the table, in which many equal rows become one, and a collapsed table with every row. The second is empty unless
/// rows were combined.
///
/// Rows are compared without the cell at the index `ignored_cell`.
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

    // The text of each visible row, after the index that restores the original order.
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
