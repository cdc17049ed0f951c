//! Parses, formats and evaluates version constraints.

use std::{cmp::Ordering, fmt, str::FromStr, sync::Arc};

use super::{Version, VersionError, parse_version};

/// Constraints that a version must all satisfy.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Constraints(Vec<Term>);

/// The comparison in a constraint. The variants are in the order in which a lock file lists constraints with equal bounds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Operator {
    Above,
    AtLeast,
    Exactly,
    /// `~>`, which allows only the last written component to increase.
    Compatible,
    AtMost,
    Below,
    Except,
}

/// The symbol of each operator. The first match is used, so `<=` must precede `<`, and `>=` must precede `>`.
const SYMBOLS: [(&str, Operator); 7] = [
    ("!=", Operator::Except),
    ("<=", Operator::AtMost),
    ("<", Operator::Below),
    ("=", Operator::Exactly),
    (">=", Operator::AtLeast),
    (">", Operator::Above),
    ("~>", Operator::Compatible),
];

/// One constraint, such as `>= 1.2`.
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

    /// Whether `version` is on an allowed side of the bound. This ignores the upper limit of `~>`, and the rules for
    /// prereleases and build metadata.
    fn accepts_order(&self, version: &Version) -> bool {
        use Operator::{Above, AtLeast, AtMost, Below, Compatible, Exactly, Except};
        match version.precedence(&self.bound) {
            Ordering::Less => matches!(self.operator, Below | AtMost | Except),
            Ordering::Equal => matches!(self.operator, AtMost | Exactly | AtLeast | Compatible),
            Ordering::Greater => matches!(self.operator, Above | AtLeast | Compatible | Except),
        }
    }

    /// The rule of [`Constraints::allow_provider`] for one term.
    fn allows_provider(&self, version: &Version) -> bool {
        let has_other_build = self.bound.build != version.build;
        match self.operator {
            Operator::Exactly if has_other_build => false,
            Operator::Except if has_other_build => true,
            Operator::Compatible if version.precedence(&self.ceiling()).is_ge() => false,
            _ => self.accepts_order(version),
        }
    }

    /// The rule of [`Constraints::allow`] for one term.
    fn allows(&self, version: &Version) -> bool {
        let bound = &self.bound;
        let is_eligible = match self.operator {
            Operator::Exactly | Operator::Except => true,
            _ if version.is_prerelease() => bound.is_prerelease() && bound.numbers == version.numbers,
            Operator::Compatible => {
                let fixed_numbers = &bound.numbers[..self.components - 1];
                !bound.is_prerelease() && version.numbers.starts_with(fixed_numbers)
            }
            _ => true,
        };
        is_eligible && self.accepts_order(version)
    }

    /// The first provider release that `~>` excludes.
    fn ceiling(&self) -> Version {
        let major = self.bound.numbers[0];
        let minor = self.bound.numbers[1];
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

    /// Formats the term without the last `omitted` period-separated parts of its bound. For example, `~> 1.2.0` becomes
    /// `~> 1.2` if `omitted` is 1.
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

        let text = |term: &Term| {
            let omits_patch = term.is_minor_range() && !term.bound.is_prerelease();
            term.text(usize::from(omits_patch))
        };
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
        self.0.iter().all(|term| term.allows_provider(version))
            && (!version.is_prerelease() || self.0.iter().any(pins))
    }

    /// Whether a module or Terraform version is allowed. A prerelease satisfies a range only if its bound is a
    /// prerelease of the same version. `~> 1` has no upper bound.
    pub fn allow(&self, version: &Version) -> bool {
        self.0.iter().all(|term| term.allows(version))
    }
}

/// Formats the constraints in their original order, with a space after each operator and without `=`.
impl fmt::Display for Constraints {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let as_written = |term: &Term| {
            let has_suffix = !term.bound.pre.is_empty() || !term.bound.build.is_empty();
            let padding = term.bound.numbers.len() - term.components;
            term.text(if has_suffix { 0 } else { padding })
        };
        let texts: Vec<String> = self.0.iter().map(as_written).collect();
        f.write_str(&texts.join(", "))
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
