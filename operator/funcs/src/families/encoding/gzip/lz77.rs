//! LZ77 parsing with hash chains and lazy matching, as outlined in RFC 1951, section 4.
//!
//! This is the first stage of `base64gzip`. It replaces bytes that occurred earlier with a *match*, their length and
//! distance. A *hash chain* lists the earlier positions whose next four bytes have the same hash, newest first. *Lazy
//! matching* writes a single byte instead of a short match if a longer match starts at the next position.
//!
//! The constants, the hash function and [`Dictionary::window_start`] determine which matches are found. Their values
//! are those of Go's `compress/flate`, and changing any of them changes the output.

use std::iter::{from_fn, successors};

const WINDOW: usize = 1 << 15;
const MIN_LENGTH: usize = 4;
const MAX_LENGTH: usize = 258;
/// A match of `MIN_LENGTH` bytes is only used within this distance.
const MAX_SHORT_DISTANCE: usize = 4096;
/// A shorter match is dropped if the next position has a longer one.
const LAZY_MATCH_LIMIT: usize = 16;
/// The nearest match of at least this length wins over longer ones.
const SUFFICIENT_LENGTH: usize = 128;
const MAX_CANDIDATES: usize = 128;
const HASH_BITS: u32 = 17;
const HASH_MULTIPLIER: u32 = 0x1e35_a7bd;

/// A byte, or a reference to earlier bytes.
#[derive(Clone, Copy)]
pub(super) enum Token {
    Literal(u8),
    Match { length: usize, distance: usize },
}

impl Token {
    /// The number of input bytes that the token covers.
    pub(super) fn length(self) -> usize {
        match self {
            Token::Literal(_) => 1,
            Token::Match { length, .. } => length,
        }
    }
}

/// Splits the input into tokens.
pub(super) fn tokens(input: &[u8]) -> impl Iterator<Item = Token> {
    let mut dictionary = Dictionary {
        input,
        indexed: 0,
        newest: vec![None; 1 << HASH_BITS],
        older: vec![None; WINDOW],
    };

    let mut position = 0;
    from_fn(move || {
        let literal = Token::Literal(*input.get(position)?);
        let mut token = dictionary.best_match(position).unwrap_or(literal);
        if (MIN_LENGTH..LAZY_MATCH_LIMIT).contains(&token.length())
            && dictionary
                .best_match(position + 1)
                .is_some_and(|next| next.length() > token.length())
        {
            token = literal;
        }

        position += token.length();
        Some(token)
    })
}

/// The positions before `indexed`, in one linked list per hash bucket.
struct Dictionary<'a> {
    input: &'a [u8],
    indexed: usize,
    newest: Vec<Option<u32>>,
    /// List links, indexed by position modulo the window size.
    older: Vec<Option<u32>>,
}

impl Dictionary<'_> {
    fn bucket(&self, position: usize) -> Option<usize> {
        let word = u32::from_be_bytes(*self.input.get(position..)?.first_chunk()?);
        Some((word.wrapping_mul(HASH_MULTIPLIER) >> (32 - HASH_BITS)) as usize)
    }

    /// The earliest position that a match may refer to. Terraform discards history a whole window at a time, shortly
    /// before the input crosses a window boundary, so slightly less than a window is available there.
    fn window_start(&self, position: usize) -> usize {
        let last_needed = (position + MIN_LENGTH + MAX_LENGTH).min(self.input.len()) - 1;
        position
            .max(last_needed - last_needed % WINDOW)
            .saturating_sub(WINDOW)
    }

    /// The longest match at `position`, the nearest among equals. Positions must not decrease between calls.
    fn best_match(&mut self, position: usize) -> Option<Token> {
        let bucket = self.bucket(position)?;
        for earlier in self.indexed..position {
            let bucket = self.bucket(earlier)?;
            self.older[earlier % WINDOW] = self.newest[bucket].replace(earlier as u32);
        }
        self.indexed = position;

        let window_start = self.window_start(position);
        let lookahead = &self.input[position..self.input.len().min(position + MAX_LENGTH)];
        let matches = successors(self.newest[bucket], |start| self.older[*start as usize % WINDOW])
            .map(|start| start as usize)
            .take_while(|start| *start >= window_start)
            .take(MAX_CANDIDATES)
            .filter_map(|start| {
                let length = lookahead
                    .iter()
                    .zip(&self.input[start..])
                    .take_while(|(a, b)| a == b)
                    .count();
                let distance = position - start;
                let required = MIN_LENGTH + usize::from(distance > MAX_SHORT_DISTANCE);
                (length >= required).then_some(Token::Match { length, distance })
            });

        let mut best = None;
        for candidate in matches {
            if candidate.length() >= SUFFICIENT_LENGTH {
                return Some(candidate);
            }
            if candidate.length() > best.map_or(0, Token::length) {
                best = Some(candidate);
            }
        }
        best
    }
}
