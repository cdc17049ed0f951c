//! Minimises an input on which the parsers differ.

use super::{
    judge::{self, Category, Input, Outcome},
    peer::Peer,
};

/// The maximum number of candidates to try for one difference.
const MAX_ATTEMPTS: usize = 3_000;

/// Returns the smallest input found that has a difference of the same category.
pub(crate) fn shrink(text: &Input, category: Category, peer: &mut Peer) -> anyhow::Result<Input> {
    let mut best = text.clone();
    let mut attempts = 0;
    let mut size = best.text.chars().count() / 2;
    while size > 0 {
        let mut shorter = false;
        let mut index = 0;
        loop {
            let chars: Vec<char> = best.text.chars().collect();
            if index >= chars.len() {
                break;
            }
            attempts += 1;
            if attempts > MAX_ATTEMPTS {
                return Ok(best);
            }
            let remaining = chars.iter().take(index).chain(chars.iter().skip(index + size));
            let candidate = Input {
                text: remaining.collect(),
                ..best.clone()
            };
            let outcome = judge::compare_parsers(&candidate, peer)?;
            if matches!(outcome, Outcome::Differ(difference) if difference.category == category) {
                best = candidate;
                shorter = true;
            } else {
                index += size;
            }
        }
        if !shorter || size > 1 {
            size /= 2;
        }
    }
    Ok(best)
}
