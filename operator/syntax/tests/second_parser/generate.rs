//! Generates HCL from a grammar and a seed, and mutates it.

/// A deterministic source of test input.
pub(crate) struct Generator<'g> {
    productions: Vec<(char, &'g str)>,
    state: u64,
    names: usize,
}

impl<'g> Generator<'g> {
    pub(crate) fn new(grammar: &'g str, seed: u64) -> Self {
        let productions = grammar
            .lines()
            .filter(|line| !line.starts_with('#'))
            .filter_map(|line| Some((line.chars().next()?, line.split_once(' ')?.1)))
            .collect();
        Self {
            productions,
            state: seed,
            names: 0,
        }
    }

    fn random_below(&mut self, bound: usize) -> usize {
        self.state = self.state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.state >> 33) as usize % bound
    }

    /// A valid file.
    pub(crate) fn file(&mut self) -> String {
        self.names = 0;
        self.expand('Ⓑ', 6).replace('¶', "\n")
    }

    fn expand(&mut self, symbol: char, depth: usize) -> String {
        if symbol == 'Ⓝ' {
            self.names += 1;
            return format!("n{}", self.names);
        }
        let choices: Vec<&str> = self
            .productions
            .iter()
            .filter(|(name, _)| *name == symbol)
            .map(|(_, text)| *text)
            .collect();
        if choices.is_empty() {
            return symbol.to_string();
        }
        let choice = if depth == 0 {
            0
        } else {
            self.random_below(choices.len())
        };
        choices[choice]
            .chars()
            .map(|next| self.expand(next, depth.saturating_sub(1)))
            .collect()
    }

    /// Deletes a character or inserts punctuation.
    pub(crate) fn mutate(&mut self, text: &str) -> String {
        const PUNCTUATION: &[u8] = b"{}[]()\",.=:?\n";
        let mut text = text.to_owned();
        let offset = text.floor_char_boundary(self.random_below(text.len()));
        match PUNCTUATION.get(self.random_below(2 * PUNCTUATION.len())) {
            Some(byte) => text.insert(offset, char::from(*byte)),
            None => {
                text.remove(offset);
            }
        }
        text
    }
}
