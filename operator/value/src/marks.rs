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

/// Accompanies [`Mark::Ephemeral`], unless the value is ephemeral only because of `terraform.applying`.
const CONFIDENTIAL_BIT: u8 = 8;

impl Mark {
    const fn bit(self) -> u8 {
        match self {
            Mark::Sensitive => 1,
            Mark::Ephemeral => 2 | CONFIDENTIAL_BIT,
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
    /// [`Mark::Ephemeral`] for `terraform.applying`, which must not be stored, but is no secret.
    pub const APPLYING: Marks = Marks(Mark::Ephemeral.bit() & !CONFIDENTIAL_BIT);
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

    /// Whether the value can be a secret: it is sensitive, or derives from an ephemeral variable or resource.
    pub fn may_be_secret(self) -> bool {
        self.0 & (Mark::Sensitive.bit() | CONFIDENTIAL_BIT) != 0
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_phase_is_ephemeral_but_becomes_secret_only_with_another_mark() {
        assert!(Marks::APPLYING.contains(Mark::Ephemeral) && !Marks::APPLYING.may_be_secret());
        assert!(Marks::APPLYING.without(Mark::Ephemeral).is_empty());

        for other in [Marks::EPHEMERAL, Marks::SENSITIVE] {
            assert!(Marks::APPLYING.union(other).may_be_secret());
        }
    }
}
