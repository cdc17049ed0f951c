//! Length-limited prefix codes: package-merge (Larmore and Hirschberg) and canonical codes (RFC 1951, 3.2.2).
//!
//! `block` calls [`lengths`] to give frequent symbols short codes, and [`canonical`] to turn those lengths into bits.
//! The *weight* of a symbol is the number of times that it occurs.
//!
//! Several codes can be optimal. Two tie-breaking rules select the one that Go's `compress/flate` produces: a package
//! sorts before a symbol of the same weight, and symbols of the same weight sort by number.

/// A bit field, written least significant bit first.
#[derive(Clone, Copy, Default)]
pub(super) struct Bits {
    pub(super) value: usize,
    pub(super) width: usize,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Coin {
    /// Two adjacent coins of the next smaller denomination.
    Package,
    Symbol(usize),
}

/// The optimal code length of each symbol, at most `limit` bits. Unused symbols get 0.
///
/// Each of the n used symbols has one coin in each denomination from 2^-limit to 1/2. Its code length is the number of
/// its coins in the lightest selection worth n - 1.
///
/// A coin weighs as much as its symbol. From the smallest denomination up, the coins are sorted by weight and paired.
/// Each pair is a *package*, which competes with the coins of the next denomination.
///
/// For example, take the weights a = 1, b = 1 and c = 2, and a limit of 2. The coins of 1/4 yield the package (a, b). A
/// selection worth 2 needs four coins of 1/2: a, b, that package and c. The lengths are therefore 2, 2 and 1.
pub(super) fn lengths(weights: &[u32], limit: usize) -> Vec<usize> {
    let symbols: Vec<_> = weights
        .iter()
        .enumerate()
        .filter(|(_, weight)| **weight > 0)
        .map(|(symbol, weight)| (*weight, Coin::Symbol(symbol)))
        .collect();
    if symbols.len() < 2 {
        return weights.iter().map(|weight| usize::from(*weight > 0)).collect();
    }

    let mut denominations: Vec<Vec<(u32, Coin)>> = Vec::new();
    for _ in 0..limit {
        let pairs = denominations
            .last()
            .into_iter()
            .flat_map(|smaller| smaller.as_chunks::<2>().0);
        let mut coins = symbols.clone();
        coins.extend(pairs.map(|[first, second]| (first.0 + second.0, Coin::Package)));
        coins.sort_unstable();
        denominations.push(coins);
    }

    let mut lengths = vec![0; weights.len()];
    let mut selected = 2 * (symbols.len() - 1);
    for coins in denominations.iter().rev() {
        // Each selected package selects two coins of the next smaller denomination.
        let count = std::mem::take(&mut selected);
        for (_, coin) in coins.iter().take(count) {
            match coin {
                Coin::Package => selected += 2,
                Coin::Symbol(symbol) => lengths[*symbol] += 1,
            }
        }
    }
    lengths
}

/// Assigns codes in order of length, then symbol. A code is the sum of 2^-length over the codes before it.
///
/// For example, the lengths 2, 2 and 1 yield the codes `10`, `11` and `0`. `fraction` holds the sum as 16 binary
/// places. Its bits are reversed, because deflate writes a code with its most significant bit first.
pub(super) fn canonical(lengths: &[usize]) -> Vec<Bits> {
    let mut order: Vec<_> = (0..lengths.len()).filter(|symbol| lengths[*symbol] > 0).collect();
    order.sort_by_key(|symbol| lengths[*symbol]);

    let mut codes = vec![Bits::default(); lengths.len()];
    let mut fraction = 0_u16;
    for symbol in order {
        let width = lengths[symbol];
        codes[symbol] = Bits {
            value: fraction.reverse_bits().into(),
            width,
        };
        fraction = fraction.wrapping_add(1 << (16 - width));
    }
    codes
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(counts: &[u32], limit: usize, expected: &[usize]) {
        assert_eq!(lengths(counts, limit), expected, "{counts:?}");
    }

    #[test]
    fn frequent_symbols_get_short_codes() {
        check(&[0, 5, 0], 15, &[0, 1, 0]);
        check(&[1, 1, 2, 4], 15, &[3, 3, 2, 1]);
        check(&[1, 1, 1, 1], 15, &[2, 2, 2, 2]);
        check(&[1, 1, 2, 4, 8], 3, &[3, 3, 3, 3, 1]);
    }
}
