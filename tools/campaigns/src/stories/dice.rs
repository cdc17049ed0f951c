//! The random numbers of a story, which depend only on its seed. Pure.

use sha2::{Digest as _, Sha256};

pub(super) struct Dice {
    seed: u64,
    draws: u64,
}

impl Dice {
    pub(super) fn new(seed: u64) -> Self {
        Self { seed, draws: 0 }
    }

    pub(super) fn below(&mut self, limit: usize) -> usize {
        self.draws += 1;
        let hash = Sha256::digest(format!("{}/{}", self.seed, self.draws));
        hash[..4]
            .iter()
            .fold(0, |number, byte| number << 8 | usize::from(*byte))
            % limit
    }
}
