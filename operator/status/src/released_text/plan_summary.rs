//! The one-line summary of a plan, such as `+1 ~2 -3, 4 imported`. A Run and a preview have no other record of its counts.

/// The parts of a one-line summary.
#[derive(Clone, Debug, PartialEq)]
pub struct SummaryLine {
    /// The number after `+`, which includes replacements.
    pub add: i64,
    /// The number after `~`.
    pub change: i64,
    /// The number after `-`, which includes replacements.
    pub destroy: i64,
    /// The rest of the line, such as imports.
    pub others: String,
}

impl SummaryLine {
    /// Reads the summary of an applied plan. A count that the line lacks is zero.
    pub fn of_applied(text: &str) -> Self {
        let mut rest = text;
        let add = take_count(&mut rest, '+');
        let change = take_count(&mut rest, '~');
        let destroy = take_count(&mut rest, '-');

        Self {
            add,
            change,
            destroy,
            others: rest.trim_start_matches([' ', ',']).to_owned(),
        }
    }

    /// Reads the summary of a plan that is not applied yet. For example, `4 imported` becomes `4 to import`.
    pub fn of_planned(text: &str) -> Self {
        let planned = text
            .replace(" imported", " to import")
            .replace(" forgotten", " to forget")
            .replace(" invoked", " to invoke");
        Self::of_applied(&planned)
    }
}

/// Removes a count such as `+1` from the start of `text`. Returns 0 if there is none.
fn take_count(text: &mut &str, sign: char) -> i64 {
    let unsigned = text.trim_start().strip_prefix(sign).unwrap_or_default();
    let rest = unsigned.trim_start_matches(|character: char| character.is_ascii_digit());
    let Ok(count) = unsigned[..unsigned.len() - rest.len()].parse() else {
        return 0;
    };

    *text = rest;
    count
}
