//! Deflate blocks (RFC 1951, 3.2.3 to 3.2.7). Each block is encoded in every form, and the smallest is written.
//!
//! This is the last stage of `base64gzip`, whose output must equal Terraform's byte for byte. It writes the tokens from
//! `lz77` in one of three forms: *stored* without compression, with the *fixed* Huffman codes of the RFC, or with
//! *dynamic* codes that `huffman` computes for this block and that its header declares.
//!
//! These rules make the choice agree with Go's `compress/flate`: ties go to fixed codes, then dynamic codes; a stored
//! block counts five bytes of overhead; a block without matches declares one distance code and counts one use of it.

use super::{
    huffman::{Bits, canonical, lengths},
    lz77::Token,
};

const END_OF_BLOCK: usize = 256;
/// The order of the code length alphabet in a dynamic header.
const HEADER_ORDER: [usize; 19] = [16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15];
/// The distance alphabet is numbered after the literal/length alphabet, so that one table holds both.
const FIRST_DISTANCE: usize = 288;
const SYMBOLS: usize = FIRST_DISTANCE + 30;
const STORED_OVERHEAD_BYTES: usize = 5;

/// The symbols of the code length alphabet that stand for runs.
const REPEAT_PREVIOUS: usize = 16;
const SHORT_ZERO_RUN: usize = 17;
const LONG_ZERO_RUN: usize = 18;

/// Whether a block ends the stream. The value is the block's `BFINAL` bit.
#[derive(Clone, Copy)]
pub(super) enum Position {
    Inner = 0,
    Final = 1,
}

/// A symbol number and its extra bits.
type Symbol = (usize, Bits);

/// The compressed output.
pub(super) struct BitStream {
    bytes: Vec<u8>,
    /// Unused high bits of the last byte.
    free_bits: usize,
}

impl BitStream {
    pub(super) fn with_header(header: &[u8]) -> Self {
        Self {
            bytes: header.to_vec(),
            free_bits: 0,
        }
    }

    pub(super) fn into_bytes(self) -> Vec<u8> {
        self.bytes
    }

    fn write(&mut self, field: Bits) {
        if let Some(last) = self.bytes.last_mut() {
            *last |= (field.value << (8 - self.free_bits)) as u8;
        }

        let added = field.width.saturating_sub(self.free_bits).div_ceil(8);
        self.bytes
            .extend(&(field.value >> self.free_bits).to_le_bytes()[..added]);
        self.free_bits = self.free_bits + 8 * added - field.width;
    }

    /// Writes at most 65,535 bytes without compression.
    pub(super) fn write_stored(&mut self, input: &[u8], position: Position) {
        self.write(bits(position as usize, 3));

        // The length starts at a byte boundary.
        self.free_bits = 0;
        let length = input.len() as u16;
        self.bytes
            .extend([length, !length].into_iter().flat_map(u16::to_le_bytes));
        self.bytes.extend(input);
    }

    /// Writes one non-final block. `input` is the data that `tokens` cover.
    pub(super) fn write_smallest(&mut self, tokens: &[Token], input: &[u8]) {
        let symbols = symbols(tokens);
        let mut weights = histogram(&symbols, SYMBOLS);
        // Go's rule for a block without matches: count one use of the first distance code, here and in the size below.
        let no_matches = tokens.len() == input.len();
        weights[FIRST_DISTANCE] += u32::from(no_matches);

        let [fixed, dynamic] = [Coding::fixed(), Coding::dynamic(&weights)].map(|coding| {
            let table = [canonical(&coding.literals), canonical(&coding.distances)].concat();
            let mut fields = coding.header;
            fields.extend(encode(&symbols, &table));
            let size: usize = fields.iter().map(|field| field.width).sum();
            (size + usize::from(no_matches) * coding.distances[0], fields)
        });
        let (size, fields) = std::cmp::min_by_key(fixed, dynamic, |(size, _)| *size);

        let stored_size = 8 * (input.len() + STORED_OVERHEAD_BYTES);
        if size > stored_size && u16::try_from(input.len()).is_ok() {
            self.write_stored(input, Position::Inner);
        } else {
            fields.into_iter().for_each(|field| self.write(field));
        }
    }
}

/// The code lengths of both alphabets, and the block header that declares them.
struct Coding {
    header: Vec<Bits>,
    literals: Vec<usize>,
    distances: Vec<usize>,
}

impl Coding {
    /// The code lengths that section 3.2.6 defines.
    fn fixed() -> Self {
        let mut literals = vec![8; FIRST_DISTANCE];
        literals[144..256].fill(9);
        literals[256..280].fill(7);
        Self {
            header: vec![bits(0b010, 3)],
            literals,
            distances: vec![5; SYMBOLS - FIRST_DISTANCE],
        }
    }

    /// The optimal code lengths for the frequencies of the symbols, declared as in section 3.2.7.
    fn dynamic(weights: &[u32]) -> Self {
        let literals = lengths(&weights[..FIRST_DISTANCE], 15);
        let distances = lengths(&weights[FIRST_DISTANCE..], 15);
        let declared = [trim_zeros(&literals), trim_zeros(&distances)];
        let runs = run_length_symbols(&declared.concat());
        let run_lengths = lengths(&histogram(&runs, HEADER_ORDER.len()), 7);
        let reordered = HEADER_ORDER.map(|symbol| run_lengths[symbol]);
        // The header must declare at least four entries. Trimming leaves them, because some symbol has a nonzero code
        // length, and the entries for those lengths start at the fifth position of `HEADER_ORDER`.
        let reordered = trim_zeros(&reordered);

        let mut header = vec![
            bits(0b100, 3),
            bits(declared[0].len() - 257, 5),
            bits(declared[1].len() - 1, 5),
            bits(reordered.len() - 4, 4),
        ];
        header.extend(reordered.iter().map(|length| bits(*length, 3)));
        header.extend(encode(&runs, &canonical(&run_lengths)));
        Self {
            header,
            literals,
            distances,
        }
    }
}

fn bits(value: usize, width: usize) -> Bits {
    Bits { value, width }
}

fn plain_symbol(symbol: usize) -> Symbol {
    (symbol, Bits::default())
}

fn symbols(tokens: &[Token]) -> Vec<Symbol> {
    let mut symbols = Vec::new();
    for token in tokens {
        match *token {
            Token::Literal(byte) => symbols.push(plain_symbol(byte.into())),
            Token::Match { length, distance } => {
                // The maximum length has a symbol of its own.
                let length_symbol = if length == 258 {
                    plain_symbol(285)
                } else {
                    range_symbol(END_OF_BLOCK + 1, length - 3, 2)
                };
                let distance_symbol = range_symbol(FIRST_DISTANCE, distance - 1, 1);
                symbols.extend([length_symbol, distance_symbol]);
            }
        }
    }
    symbols.push(plain_symbol(END_OF_BLOCK));
    symbols
}

/// Returns the symbol and the extra bits for a match length or a distance, which section 3.2.5 lists in tables. `value`
/// is the length minus 3, or the distance minus 1.
///
/// One symbol stands for a range of values: those that share their leading one and the `precision` bits after it. The
/// remaining low bits are the extra bits. For example, the lengths 11 and 12 have the values `0b1000` and `0b1001`.
/// With a precision of 2, both get the symbol 265, followed by one extra bit.
fn range_symbol(first_symbol: usize, value: usize, precision: u32) -> Symbol {
    let width = (value >> precision).checked_ilog2().unwrap_or(0) as usize;
    (
        first_symbol + (width << precision) + (value >> width),
        bits(value % (1 << width), width),
    )
}

/// Encodes code lengths, always using the longest repeat that fits.
fn run_length_symbols(lengths: &[usize]) -> Vec<Symbol> {
    let mut symbols = Vec::new();
    let mut position = 0;
    while let Some(&length) = lengths.get(position) {
        let longest = match length {
            0 => 138,
            _ if lengths[..position].ends_with(&[length]) => 6,
            _ => 1,
        };

        let run = lengths[position..]
            .iter()
            .take(longest)
            .take_while(|next| **next == length)
            .count();

        let symbol = match (length, run) {
            (_, ..3) => plain_symbol(length),
            (0, ..11) => (SHORT_ZERO_RUN, bits(run - 3, 3)),
            (0, _) => (LONG_ZERO_RUN, bits(run - 11, 7)),
            _ => (REPEAT_PREVIOUS, bits(run - 3, 2)),
        };
        symbols.push(symbol);
        position += if run < 3 { 1 } else { run };
    }
    symbols
}

fn histogram(symbols: &[Symbol], size: usize) -> Vec<u32> {
    let mut counts = vec![0; size];
    symbols.iter().for_each(|(symbol, _)| counts[*symbol] += 1);
    counts
}

fn encode(symbols: &[Symbol], table: &[Bits]) -> impl Iterator<Item = Bits> {
    symbols
        .iter()
        .flat_map(|(symbol, extra)| [table[*symbol], *extra])
}

fn trim_zeros(mut lengths: &[usize]) -> &[usize] {
    while let [rest @ .., 0] = lengths {
        lengths = rest;
    }
    lengths
}
