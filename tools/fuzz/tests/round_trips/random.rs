//! The source of random choices, and the loop that runs a property.

use std::{env, panic, sync::Arc};

const SEED_VARIABLE: &str = "ASHLAR_TEST_SEED";

/// Text that needs escaping or normalization in at least one format.
const FRAGMENTS: &[&str] = &[
    "a", "Z", "0", " ", ".", "\"", "\\", "\n", "\r", "\t", "\0", "\u{7f}", "$", "%", "{", "}", "${", "%{",
    "$${", "[", "]", "*", "<", "&", "\\u0041", "é", "e\u{301}", "\u{a0}", "\u{2028}", "\u{feff}", "😀",
];

/// Runs `property` on `count` cases. A failure names its seed and case.
pub(crate) fn check(count: u64, property: fn(&mut Random)) {
    let seed = env::var(SEED_VARIABLE).map_or(1, |text| {
        text.parse()
            .unwrap_or_else(|_| panic!("{SEED_VARIABLE} must be a non-negative whole number"))
    });
    let mut seeds = Random(seed);
    for case in 0..count {
        let start = seeds.bits();
        let result = panic::catch_unwind(|| property(&mut Random(start)));
        assert!(result.is_ok(), "case {case} fails with {SEED_VARIABLE}={seed}");
    }
}

/// A `SplitMix64` generator. Unlike those in `rand`, its sequence cannot change with a dependency update.
pub(crate) struct Random(u64);

impl Random {
    pub(crate) fn bits(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }

    pub(crate) fn bits32(&mut self) -> u32 {
        u32::try_from(self.bits() >> 32).unwrap()
    }

    /// A non-negative integer, with each magnitude equally likely.
    pub(crate) fn natural(&mut self) -> i64 {
        i64::try_from(self.bits() >> (1 + self.below(63))).unwrap()
    }

    pub(crate) fn below(&mut self, limit: usize) -> usize {
        usize::try_from(self.bits32()).unwrap() % limit
    }

    pub(crate) fn flag(&mut self) -> bool {
        self.below(2) == 0
    }

    pub(crate) fn pick<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())].clone()
    }

    pub(crate) fn maybe<T>(&mut self, item: impl FnOnce(&mut Self) -> T) -> Option<T> {
        self.flag().then(|| item(self))
    }

    /// Collects between zero and `most` items.
    pub(crate) fn up_to<T, C: FromIterator<T>>(
        &mut self,
        most: usize,
        mut item: impl FnMut(&mut Self) -> T,
    ) -> C {
        (0..self.below(most + 1)).map(|_| item(self)).collect()
    }

    pub(crate) fn bytes(&mut self) -> Arc<[u8]> {
        self.up_to(20, |random| random.bits().to_le_bytes()[0])
    }

    pub(crate) fn text(&mut self) -> String {
        self.up_to(6, |random| {
            if random.below(4) > 0 {
                return random.pick(FRAGMENTS).to_owned();
            }
            let limit = random.pick(&[0x100, 0x3000, 0x11_0000]);
            char::from_u32(random.bits32() % limit)
                .unwrap_or('\u{fffd}')
                .to_string()
        })
    }
}
