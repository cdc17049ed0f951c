//! Flux's version ranges for tags: `>=1.0.0 <2.0.0`, `1.x`, `^1.2`, `~1.2.3`, `1.0 - 2.0`, `a || b`.
//!
//! The syntax differs from Terraform's constraints. A pre-release matches only a range that mentions a pre-release.

use semver::{Comparator, Op, Prerelease, Version};

use crate::error::{FetchError, Result};

/// The alternatives that `||` separates. A version matches if it meets all conditions of any alternative.
#[derive(Clone, Debug)]
pub(crate) struct SemverRange(Vec<Vec<Condition>>);

#[derive(Clone, Debug)]
struct Condition {
    comparator: Comparator,
    /// Whether the operator is `!=`, which `semver` lacks. The comparator is then `=`.
    is_negated: bool,
}

impl SemverRange {
    pub(crate) fn parse(text: &str) -> Result<Self> {
        let malformed = || {
            FetchError::invalid(format!(
                "Invalid semantic version range {text:?}. Use a range such as \">=1.0.0 <2.0.0\"."
            ))
        };
        let alternatives = text
            .split("||")
            .map(|part| parse_conditions(part).ok_or_else(malformed));
        Ok(Self(alternatives.collect::<Result<_, _>>()?))
    }

    pub(crate) fn allows(&self, version: &Version) -> bool {
        self.0.iter().any(|conditions| {
            let allows_prereleases = conditions
                .iter()
                .any(|condition| !condition.comparator.pre.is_empty());
            if !version.pre.is_empty() && !allows_prereleases {
                return false;
            }
            conditions
                .iter()
                .all(|condition| satisfies(&condition.comparator, version) != condition.is_negated)
        })
    }

    /// Returns the tag with the newest matching version. Tags may start with `v`.
    pub(crate) fn newest<'a>(&self, names: impl Iterator<Item = &'a str>) -> Option<&'a str> {
        let versions = names.filter_map(|name| Some((parse_tag(name)?, name)));
        let allowed = versions.filter(|(version, _)| self.allows(version));
        allowed.max().map(|(_, name)| name)
    }
}

/// Parses a tag as a version. Missing components are 0.
fn parse_tag(name: &str) -> Option<Version> {
    let text = name.strip_prefix('v').unwrap_or(name);
    let end = text.find(['-', '+']).unwrap_or(text.len());
    let (core, rest) = text.split_at(end);
    let dots = core.matches('.').count();
    let padding = [".0.0", ".0", ""].get(dots)?;
    Version::parse(&format!("{core}{padding}{rest}")).ok()
}

/// Whether `version` meets `comparator`.
///
/// `Comparator::matches` accepts a pre-release only if the comparator names a pre-release of the same version. This
/// function compares any pre-release, so `>=1.0.0-0` also accepts `1.2.0-rc.1`.
fn satisfies(comparator: &Comparator, version: &Version) -> bool {
    let released = Version {
        pre: Prerelease::EMPTY,
        ..version.clone()
    };
    let bound = bound(comparator);

    if comparator.pre.is_empty() {
        // A pre-release comes before its release.
        return match comparator.op {
            Op::Greater | Op::GreaterEq if !version.pre.is_empty() => *version > bound,
            Op::Less if !version.pre.is_empty() => *version < bound,
            _ => comparator.matches(&released),
        };
    }

    match comparator.op {
        Op::Greater => *version > bound,
        Op::GreaterEq => *version >= bound,
        Op::Less => *version < bound,
        Op::LessEq => *version <= bound,
        Op::Exact => version.cmp_precedence(&bound).is_eq(),
        _ => {
            let without_prerelease = Comparator {
                pre: Prerelease::EMPTY,
                ..comparator.clone()
            };
            *version >= bound && without_prerelease.matches(&released)
        }
    }
}

/// The version that a comparator names. Missing components are 0.
fn bound(comparator: &Comparator) -> Version {
    Version {
        major: comparator.major,
        minor: comparator.minor.unwrap_or(0),
        patch: comparator.patch.unwrap_or(0),
        pre: comparator.pre.clone(),
        build: semver::BuildMetadata::EMPTY,
    }
}

/// Parses one alternative: `LOW - HIGH`, or conditions that commas or spaces separate.
fn parse_conditions(text: &str) -> Option<Vec<Condition>> {
    if let Some((low, high)) = text.split_once(" - ") {
        return Some(vec![
            parse_condition(&format!(">={}", low.trim()))?,
            parse_condition(&format!("<={}", high.trim()))?,
        ]);
    }

    // An operator may be separated from its version by spaces.
    let mut words = Vec::<String>::new();
    for word in text.split([',', ' ', '\t']).filter(|word| !word.is_empty()) {
        match words.last_mut() {
            Some(last) if last.ends_with(['=', '<', '>', '~', '^', '!']) => last.push_str(word),
            _ => words.push(word.to_owned()),
        }
    }
    if words.is_empty() {
        return None;
    }
    words.iter().map(|word| parse_condition(word)).collect()
}

fn parse_condition(word: &str) -> Option<Condition> {
    let start = word.find(|c: char| !"=<>~^!".contains(c))?;
    let (operator, version) = word.split_at(start);
    let version = version.strip_prefix('v').unwrap_or(version);
    // Drop wildcard components, because an omitted component matches anything.
    let version = if version.contains('-') {
        version.to_owned()
    } else {
        let fixed: Vec<&str> = version
            .split('.')
            .take_while(|part| !matches!(*part, "x" | "X" | "*"))
            .collect();
        fixed.join(".")
    };
    if version.is_empty() {
        // The version is only a wildcard. With these operators it matches every version, and with others it is invalid.
        return match operator {
            "" | "=" | "^" | "~" | ">=" => parse_condition(">=0"),
            _ => None,
        };
    }

    // Translate the operator to the syntax of the `semver` crate. That crate reads a bare `1.2` as `^1.2`, so a missing
    // operator becomes `=`. The condition `=1.2` matches every version `1.2.x`.
    let standard = match operator {
        "" | "=" | "==" | "!=" => "=",
        "~" | "~>" => "~",
        "^" | "<" | ">" | "<=" | ">=" => operator,
        "=<" => "<=",
        "=>" => ">=",
        _ => return None,
    };
    Some(Condition {
        comparator: format!("{standard}{version}").parse().ok()?,
        is_negated: operator == "!=",
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_matching_tag_is_selected() {
        let names = [
            "v0.9.0",
            "v1.0.0",
            "1.2.3",
            "v1.2.4-rc.1",
            "v1.3.0",
            "v2.0.0-beta.1",
            "v2.0.0",
            "v2.1",
            "main",
            "v3.0.0+b",
        ];
        let check = |range: &str, want: Option<&str>| {
            let got = SemverRange::parse(range).unwrap().newest(names.iter().copied());
            assert_eq!(got, want, "{range}");
        };
        check("*", Some("v3.0.0+b"));
        check("1.x", Some("v1.3.0"));
        check("1", Some("v1.3.0"));
        check("1.2", Some("1.2.3"));
        check("1.2.3", Some("1.2.3"));
        check("^1.0.0", Some("v1.3.0"));
        check("~1.2.0", Some("1.2.3"));
        check("~1.2.4-0", Some("v1.2.4-rc.1"));
        check(">=1.0.0 <2.0.0", Some("v1.3.0"));
        check(">= 1.0.0, < 1.3.0", Some("1.2.3"));
        check(">=1.0.0 !=1.3.0 <2", Some("1.2.3"));
        check("1.0.0 - 1.3.0", Some("v1.3.0"));
        check("0.9.0 || 2.0.x", Some("v2.0.0"));
        check(">=2.0.0-0 <2.0.0", Some("v2.0.0-beta.1"));
        check("<2.0.0", Some("v1.3.0"));
        check("9.x", None);
        for bad in ["", "main", "1.2.3.4", "<>1", "||"] {
            assert!(SemverRange::parse(bad).is_err(), "{bad}");
        }
    }
}
