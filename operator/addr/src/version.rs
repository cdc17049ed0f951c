//! Version numbers and constraints on them.
//!
//! Terraform uses two libraries with different rules. [`Constraints::allow_provider`] follows
//! apparentlymart/go-versions, for providers. [`Constraints::allow`] follows hashicorp/go-version, for modules and
//! Terraform's own version.

mod constraint;

use std::{cmp::Ordering, fmt, str::FromStr, sync::Arc};

pub use self::constraint::Constraints;

/// An invalid version or version constraint.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VersionError {
    text: String,
    reason: &'static str,
}

impl fmt::Display for VersionError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "cannot parse {:?}: {}", self.text, self.reason)
    }
}

impl std::error::Error for VersionError {}

/// A version. Ordered by precedence (semver); build metadata only breaks ties.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Version {
    /// The numeric components, padded with zeros to at least three.
    numbers: Arc<[u64]>,
    /// The prerelease suffix without its `-`, or empty.
    pre: Arc<str>,
    /// The build metadata without its `+`, or empty.
    build: Arc<str>,
}

impl Version {
    /// Whether the version is a prerelease, such as `1.0.0-beta1`.
    pub fn is_prerelease(&self) -> bool {
        !self.pre.is_empty()
    }

    /// Compares as in section 11 of SemVer 2.0, but with any number of components.
    fn precedence(&self, other: &Self) -> Ordering {
        self.release_key()
            .cmp(&other.release_key())
            .then_with(|| self.identifier_keys().cmp(other.identifier_keys()))
    }

    /// The components without trailing zeros, and a flag that sorts a release after its prereleases.
    fn release_key(&self) -> (&[u64], bool) {
        let last = self.numbers.iter().rposition(|number| *number != 0);
        (&self.numbers[..=last.unwrap_or(0)], !self.is_prerelease())
    }

    /// Sort keys for the prerelease identifiers. Numbers can have any size, so they are compared by their number of digits
    /// and then as text. Any other identifier gets the largest length, so that it sorts after all numbers.
    fn identifier_keys(&self) -> impl Iterator<Item = (usize, &str)> {
        self.pre
            .split_terminator('.')
            .map(|part| match part.trim_start_matches('0') {
                digits if is_number(part) => (digits.len(), digits),
                _ => (usize::MAX, part),
            })
    }
}

impl Ord for Version {
    fn cmp(&self, other: &Self) -> Ordering {
        self.precedence(other)
            .then_with(|| self.build.cmp(&other.build))
            .then_with(|| self.numbers.len().cmp(&other.numbers.len()))
    }
}

impl PartialOrd for Version {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

fn is_number(part: &str) -> bool {
    !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit())
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, number) in self.numbers.iter().enumerate() {
            write!(f, "{}{number}", if index > 0 { "." } else { "" })?;
        }
        if !self.pre.is_empty() {
            write!(f, "-{}", self.pre)?;
        }
        if !self.build.is_empty() {
            write!(f, "+{}", self.build)?;
        }
        Ok(())
    }
}

/// Parses `[v]1[.2[.3…]][-pre][+build]`. Missing components are zero.
impl FromStr for Version {
    type Err = VersionError;

    fn from_str(text: &str) -> Result<Self, VersionError> {
        parse_version(text)
            .map(|(version, _)| version)
            .ok_or_else(|| VersionError {
                text: text.to_owned(),
                reason: "expected a version such as 1.2.3 or 1.2.3-beta1",
            })
    }
}

/// Returns the version and the number of components that the text specifies.
fn parse_version(text: &str) -> Option<(Version, usize)> {
    let body = text.strip_prefix('v').unwrap_or(text);
    let (body, build) = match body.split_once('+') {
        Some((body, build)) => (body, Some(build)),
        None => (body, None),
    };
    let digits = body
        .find(|c: char| !c.is_ascii_digit() && c != '.')
        .unwrap_or(body.len());
    let (numbers, pre) = body.split_at(digits);

    // go-version also accepts a prerelease without the dash.
    let pre_text = pre.strip_prefix('-').unwrap_or(pre);
    let has_valid_pre = pre.is_empty() || is_valid_suffix(pre_text);
    if !has_valid_pre || !build.is_none_or(is_valid_suffix) {
        return None;
    }

    // `numbers` has only digits and periods.
    let mut parsed = numbers
        .split('.')
        .map(|number| number.parse().ok())
        .collect::<Option<Vec<u64>>>()?;
    let components = parsed.len();
    parsed.resize(components.max(3), 0);
    let version = Version {
        numbers: parsed.into(),
        pre: pre_text.into(),
        build: build.unwrap_or_default().into(),
    };
    Some((version, components))
}

/// Whether a prerelease or build suffix consists of period-separated identifiers.
fn is_valid_suffix(suffix: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '~';
    suffix
        .split('.')
        .all(|part| !part.is_empty() && part.chars().all(is_allowed))
}

#[cfg(test)]
mod tests;
