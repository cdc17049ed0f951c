//! Parses, formats and evaluates version constraints.

use std::{fmt, str::FromStr};

use super::{Version, VersionError, parse_version};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Operator {
    Equal,
    NotEqual,
    Greater,
    Less,
    AtLeast,
    AtMost,
    /// `~>`, which allows only the last specified component to increase.
    Pessimistic,
}

impl Operator {
    /// Longer operators come first, so that `>=` is not parsed as `>`.
    const ALL: [(&'static str, Operator); 7] = [
        ("!=", Operator::NotEqual),
        (">=", Operator::AtLeast),
        ("<=", Operator::AtMost),
        ("~>", Operator::Pessimistic),
        ("=", Operator::Equal),
        (">", Operator::Greater),
        ("<", Operator::Less),
    ];

    fn text(self) -> &'static str {
        Self::ALL
            .iter()
            .find(|(_, operator)| *operator == self)
            .map_or("", |(text, _)| text)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Constraint {
    operator: Operator,
    bound: Version,
    /// The number of components that the constraint specifies, such as 2 for `1.2`.
    components: usize,
}

/// Constraints that a version must all satisfy.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Constraints(Vec<Constraint>);

impl Constraints {
    /// Adds the constraints of `other`, omitting duplicates.
    #[must_use]
    pub fn and(mut self, other: &Self) -> Self {
        for constraint in &other.0 {
            if !self.0.contains(constraint) {
                self.0.push(constraint.clone());
            }
        }
        self
    }

    /// Formats the constraints for a lock file: sorted by version, deduplicated and padded with zero components.
    pub fn canonical(&self) -> String {
        let mut constraints: Vec<&Constraint> = self.0.iter().collect();
        constraints.sort_by_key(|constraint| (&constraint.bound, constraint.canonical_rank()));
        let mut parts: Vec<String> = constraints.into_iter().map(Constraint::canonical).collect();
        parts.dedup();
        parts.join(", ")
    }

    /// Whether there are no constraints.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether any constraint names a prerelease.
    pub fn has_prerelease(&self) -> bool {
        self.0.iter().any(|constraint| constraint.bound.is_prerelease())
    }

    /// Whether a provider version is allowed. A prerelease requires an exact `=` constraint, and `~> 1` implies `< 2`.
    pub fn allow_provider(&self, version: &Version) -> bool {
        let is_exact =
            |constraint: &Constraint| constraint.operator == Operator::Equal && constraint.bound == *version;
        (!version.is_prerelease() || self.0.iter().any(is_exact))
            && self
                .0
                .iter()
                .all(|constraint| constraint.allows_provider(version))
    }

    /// Whether a module or Terraform version is allowed. A prerelease satisfies a range only if its bound is a
    /// prerelease of the same version. `~> 1` has no upper bound.
    pub fn allow(&self, version: &Version) -> bool {
        self.0.iter().all(|constraint| constraint.allows(version))
    }
}

impl Constraint {
    /// Whether this is a `~>` constraint that fixes only the major version.
    fn pins_major(&self) -> bool {
        self.operator == Operator::Pessimistic && self.components < 3
    }

    fn canonical_rank(&self) -> u8 {
        match self.operator {
            Operator::Greater => 1,
            Operator::AtLeast => 2,
            Operator::Equal => 3,
            Operator::Pessimistic => 4 + u8::from(self.pins_major()),
            Operator::AtMost => 6,
            Operator::Less => 7,
            Operator::NotEqual => 8,
        }
    }

    fn canonical(&self) -> String {
        let bound = self.bound.to_string();
        let version = match bound.rsplit_once('.') {
            Some((minor, _)) if self.pins_major() && !self.bound.is_prerelease() => minor,
            _ => &bound,
        };
        match self.operator {
            Operator::Equal => version.to_owned(),
            operator => format!("{} {version}", operator.text()),
        }
    }

    fn allows_provider(&self, version: &Version) -> bool {
        let order = version.precedence(&self.bound);
        match self.operator {
            Operator::Equal => order.is_eq() && version.build == self.bound.build,
            Operator::NotEqual => order.is_ne() || version.build != self.bound.build,
            Operator::Greater => order.is_gt(),
            Operator::Less => order.is_lt(),
            Operator::AtLeast => order.is_ge(),
            Operator::AtMost => order.is_le(),
            Operator::Pessimistic => {
                // The upper limit is a release, so its own prereleases are below it.
                let fixed = if self.components >= 3 { 2 } else { 1 };
                let number = |index: usize| match self.bound.numbers.get(index) {
                    Some(number) if index < fixed => number.saturating_add(u64::from(index + 1 == fixed)),
                    _ => 0,
                };
                let limit = Version {
                    numbers: (0..3).map(number).collect(),
                    pre: "".into(),
                    build: "".into(),
                };
                order.is_ge() && version.precedence(&limit).is_lt()
            }
        }
    }

    fn allows(&self, version: &Version) -> bool {
        let order = version.precedence(&self.bound);
        let comparable = match (version.is_prerelease(), self.bound.is_prerelease()) {
            (true, true) => version.numbers == self.bound.numbers,
            (true, false) => false,
            (false, _) => true,
        };
        match self.operator {
            Operator::Equal => order.is_eq(),
            Operator::NotEqual => order.is_ne(),
            Operator::Greater => comparable && order.is_gt(),
            Operator::Less => comparable && order.is_lt(),
            Operator::AtLeast => comparable && order.is_ge(),
            Operator::AtMost => comparable && order.is_le(),
            Operator::Pessimistic => {
                let fixed = self.components - 1;
                comparable
                    && (version.is_prerelease() || !self.bound.is_prerelease())
                    && order.is_ge()
                    && version
                        .numbers
                        .iter()
                        .take(fixed)
                        .eq(self.bound.numbers.iter().take(fixed))
            }
        }
    }
}

/// Formats the constraints in their original order, with a space after each operator and without `=`.
impl fmt::Display for Constraints {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, constraint) in self.0.iter().enumerate() {
            if index > 0 {
                f.write_str(", ")?;
            }
            if constraint.operator != Operator::Equal {
                write!(f, "{} ", constraint.operator.text())?;
            }
            if constraint.bound.pre.is_empty() && constraint.bound.build.is_empty() {
                for (index, number) in constraint
                    .bound
                    .numbers
                    .iter()
                    .take(constraint.components)
                    .enumerate()
                {
                    write!(f, "{}{number}", if index > 0 { "." } else { "" })?;
                }
            } else {
                write!(f, "{}", constraint.bound)?;
            }
        }
        Ok(())
    }
}

/// Parses comma-separated constraints, such as `>= 1.2, < 2`. The default operator is `=`.
impl FromStr for Constraints {
    type Err = VersionError;

    fn from_str(text: &str) -> Result<Self, VersionError> {
        let constraints = text.split(',').map(|part| {
            let part = part.trim();
            let (operator, rest) = Operator::ALL
                .iter()
                .find_map(|(sign, operator)| Some((*operator, part.strip_prefix(sign)?)))
                .unwrap_or((Operator::Equal, part));
            let (bound, components) = parse_version(rest.trim_start())?;
            Some(Constraint {
                operator,
                bound,
                components,
            })
        });
        constraints
            .collect::<Option<Vec<_>>>()
            .map(Self)
            .ok_or_else(|| VersionError {
                text: text.to_owned(),
                reason: "expected comma-separated versions, each with an optional operator (=, !=, >, \
                    >=, <, <= or ~>)",
            })
    }
}
