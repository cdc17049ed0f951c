//! Parses, formats and evaluates version constraints.

use std::{cmp::Ordering, fmt, str::FromStr, sync::Arc};

use super::{Version, VersionError, parse_version};

/// Constraints that a version must all satisfy.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Constraints(Vec<Term>);

/// The variants are in the order that a lock file uses for equal bounds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Operator {
    Above,
    AtLeast,
    Exactly,
    Compatible,
    AtMost,
    Below,
    Except,
}

/// Each symbol precedes any that is a prefix of it.
const SYMBOLS: [(&str, Operator); 7] = [
    ("!=", Operator::Except),
    ("<=", Operator::AtMost),
    ("<", Operator::Below),
    ("=", Operator::Exactly),
    (">=", Operator::AtLeast),
    (">", Operator::Above),
    ("~>", Operator::Compatible),
];

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Term {
    operator: Operator,
    bound: Version,
    /// How many components of the bound were written. It is at least one.
    components: usize,
}

impl Term {
    fn parse(text: &str) -> Option<Self> {
        let (operator, version) = SYMBOLS
            .iter()
            .find_map(|(symbol, operator)| Some((*operator, text.trim_start().strip_prefix(symbol)?)))
            .unwrap_or((Operator::Exactly, text));
        let (bound, components) = parse_version(version.trim())?;
        Some(Self {
            operator,
            bound,
            components,
        })
    }

    /// Whether this is `~>` without a patch component.
    fn is_minor_range(&self) -> bool {
        self.operator == Operator::Compatible && self.components < 3
    }

    /// Tests precedence alone, without the upper limit of `~>`.
    fn accepts_order(&self, version: &Version) -> bool {
        use Operator::{Above, AtLeast, AtMost, Below, Compatible, Exactly, Except};
        match version.precedence(&self.bound) {
            Ordering::Less => matches!(self.operator, Below | AtMost | Except),
            Ordering::Equal => matches!(self.operator, AtMost | Exactly | AtLeast | Compatible),
            Ordering::Greater => matches!(self.operator, Above | AtLeast | Compatible | Except),
        }
    }

    /// The first provider release that `~>` excludes.
    fn ceiling(&self) -> Version {
        let (major, minor) = (self.bound.numbers[0], self.bound.numbers[1]);
        let numbers = if self.is_minor_range() {
            [major.saturating_add(1), 0, 0]
        } else {
            [major, minor.saturating_add(1), 0]
        };
        Version {
            numbers: numbers.into(),
            pre: Arc::default(),
            build: Arc::default(),
        }
    }

    /// Formats the term without the last `omitted` period-separated parts of its bound.
    fn text(&self, omitted: usize) -> String {
        let bound = self.bound.to_string();
        let bound = bound.rsplitn(omitted + 1, '.').last().unwrap_or_default();
        match SYMBOLS.iter().find(|(_, operator)| *operator == self.operator) {
            Some((_, Operator::Exactly)) | None => bound.to_owned(),
            Some((symbol, _)) => format!("{symbol} {bound}"),
        }
    }
}

impl Constraints {
    /// Adds the constraints of `other`, omitting duplicates.
    #[must_use]
    pub fn and(mut self, other: &Self) -> Self {
        for term in &other.0 {
            if !self.0.contains(term) {
                self.0.push(term.clone());
            }
        }
        self
    }

    /// Formats the constraints for a lock file: sorted by version, deduplicated and padded with zero components.
    pub fn canonical(&self) -> String {
        let mut terms: Vec<&Term> = self.0.iter().collect();
        terms.sort_by_key(|term| (&term.bound, term.operator, term.is_minor_range()));
        let text = |term: &Term| term.text(usize::from(term.is_minor_range() && !term.bound.is_prerelease()));
        let mut texts: Vec<String> = terms.into_iter().map(text).collect();
        texts.dedup();
        texts.join(", ")
    }

    /// Whether there are no constraints.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether any constraint names a prerelease.
    pub fn has_prerelease(&self) -> bool {
        self.0.iter().any(|term| term.bound.is_prerelease())
    }

    /// Whether a provider version is allowed. A prerelease requires an exact `=` constraint, and `~> 1` implies `< 2`.
    pub fn allow_provider(&self, version: &Version) -> bool {
        let pins = |term: &Term| term.operator == Operator::Exactly && term.bound == *version;
        let accepts = |term: &Term| match term.operator {
            Operator::Exactly | Operator::Except if term.bound.build != version.build => {
                term.operator == Operator::Except
            }
            Operator::Compatible if version.precedence(&term.ceiling()).is_ge() => false,
            _ => term.accepts_order(version),
        };
        self.0.iter().all(accepts) && (!version.is_prerelease() || self.0.iter().any(pins))
    }

    /// Whether a module or Terraform version is allowed. A prerelease satisfies a range only if its bound is a
    /// prerelease of the same version. `~> 1` has no upper bound.
    pub fn allow(&self, version: &Version) -> bool {
        self.0.iter().all(|term @ Term { bound, .. }| {
            let eligible = match (term.operator, version.is_prerelease()) {
                (Operator::Exactly | Operator::Except, _) => true,
                (_, true) => bound.is_prerelease() && bound.numbers == version.numbers,
                (Operator::Compatible, false) => {
                    !bound.is_prerelease()
                        && version.numbers.starts_with(&bound.numbers[..term.components - 1])
                }
                (_, false) => true,
            };
            eligible && term.accepts_order(version)
        })
    }
}

/// Formats the constraints in their original order, with a space after each operator and without `=`.
impl fmt::Display for Constraints {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let texts = self
            .0
            .iter()
            .map(|term| match (&*term.bound.pre, &*term.bound.build) {
                ("", "") => term.text(term.bound.numbers.len() - term.components),
                _ => term.text(0),
            });
        f.write_str(&texts.collect::<Vec<_>>().join(", "))
    }
}

/// Parses comma-separated constraints, such as `>= 1.2, < 2`. The default operator is `=`.
impl FromStr for Constraints {
    type Err = VersionError;

    fn from_str(text: &str) -> Result<Self, VersionError> {
        let terms: Option<_> = text.split(',').map(Term::parse).collect();
        terms.map(Self).ok_or_else(|| VersionError {
            text: text.to_owned(),
            reason: "expected comma-separated versions, each with an optional operator \
                     (=, !=, >, >=, <, <= or ~>)",
        })
    }
}
