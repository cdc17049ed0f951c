//! Marks, which annotate a value and propagate to the values computed from it.

/// One kind of mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Mark {
    /// The value must not be displayed.
    Sensitive,
    /// The value must not be stored in a plan or state.
    Ephemeral,
    /// The value derives from something deprecated. Using it causes a warning and removes the mark. It is set only
    /// during validation.
    Deprecated,
}

impl Mark {
    const fn bit(self) -> u8 {
        match self {
            Mark::Sensitive => 1,
            Mark::Ephemeral => 2,
            Mark::Deprecated => 4,
        }
    }
}

/// A set of marks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Marks(u8);

impl Marks {
    /// The empty set.
    pub const NONE: Marks = Marks(0);
    /// Only [`Mark::Sensitive`].
    pub const SENSITIVE: Marks = Marks(Mark::Sensitive.bit());
    /// Only [`Mark::Ephemeral`].
    pub const EPHEMERAL: Marks = Marks(Mark::Ephemeral.bit());
    /// Only [`Mark::Deprecated`].
    pub const DEPRECATED: Marks = Marks(Mark::Deprecated.bit());

    /// Whether the set is empty.
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Whether the set contains `mark`.
    pub fn contains(self, mark: Mark) -> bool {
        self.0 & mark.bit() != 0
    }

    /// Returns the marks that are in either set.
    #[must_use]
    pub fn union(self, other: Marks) -> Marks {
        Marks(self.0 | other.0)
    }

    /// Returns the set without `mark`.
    #[must_use]
    pub fn without(self, mark: Mark) -> Marks {
        Marks(self.0 & !mark.bit())
    }
}

impl From<Mark> for Marks {
    fn from(mark: Mark) -> Self {
        Marks(mark.bit())
    }
}
