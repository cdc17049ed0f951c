//! Checks `required_version` and `compatible_with` against the releases that a dialect implements.
//!
//! Only a new plan enforces these constraints. The caller selects their effect with [`VersionCheck`].

use std::{ops::RangeInclusive, sync::LazyLock};

use ashlar_addr::{Constraints, Version};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_value::Dialect;

use crate::model::Module;

/// The effect of a version constraint that excludes every implemented release.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum VersionCheck {
    /// The constraint is an error.
    #[default]
    Enforce,
    /// The constraint is a warning.
    Warn,
}

/// Stands for the last patch number of an older series. Such a series still receives fixes, so the real number is not
/// known.
const ANY_PATCH: u8 = 99;

/// The implemented releases, oldest first.
fn releases(dialect: Dialect) -> &'static [Version] {
    static TERRAFORM: LazyLock<Vec<Version>> =
        LazyLock::new(|| expand(&[("1.15", 5..=ANY_PATCH), ("1.16", 0..=ANY_PATCH), ("1.17", 0..=2)]));
    static OPENTOFU: LazyLock<Vec<Version>> =
        LazyLock::new(|| expand(&[("1.12", 6..=ANY_PATCH), ("1.13", 0..=10)]));
    match dialect {
        Dialect::Terraform => &TERRAFORM,
        Dialect::OpenTofu => &OPENTOFU,
    }
}

fn expand(series: &[(&str, RangeInclusive<u8>)]) -> Vec<Version> {
    series
        .iter()
        .flat_map(|(minor, patches)| patches.clone().map(move |patch| format!("{minor}.{patch}")))
        .filter_map(|text| text.parse().ok())
        .collect()
}

/// Describes the releases that a dialect implements, in the form `Terraform 1.15.5 to 1.17.2`.
pub fn implemented_releases(dialect: Dialect) -> String {
    let all = releases(dialect);
    let ends = all.first().into_iter().chain(all.last()).map(ToString::to_string);
    let ends: Vec<String> = ends.collect();
    format!("{dialect} {}", ends.join(" to "))
}

/// The module's constraints that exclude every release that its dialect implements, with their source ranges.
pub fn unmet_version_constraints(module: &Module) -> impl Iterator<Item = &(Constraints, Span)> {
    let all = module.core_versions.iter();
    all.filter(|(constraints, _)| !is_met(constraints, module.dialect))
}

fn is_met(constraints: &Constraints, dialect: Dialect) -> bool {
    releases(dialect).iter().any(|release| constraints.allow(release))
}

pub(super) fn check_core_version(module: &Module, check: VersionCheck) -> Diags {
    let mut diags = Diags::new();
    for (constraints, span) in &module.core_versions {
        if constraints.has_prerelease() {
            let detail = "required_version cannot specify a pre-release. Remove the pre-release suffix.";
            diags.push(Diag::error("Invalid required_version constraint", detail).at(*span));
        } else if !is_met(constraints, module.dialect) {
            diags.push(mismatch(constraints, module.dialect, check).at(*span));
        }
    }
    diags
}

fn mismatch(constraints: &Constraints, dialect: Dialect, check: VersionCheck) -> Diag {
    let summary = match dialect {
        Dialect::Terraform => "Unsupported Terraform Core version",
        Dialect::OpenTofu => "Incompatible module",
    };
    let cause = format!(
        "Ashlar implements {}, and the constraint \"{constraints}\" excludes all of these releases.",
        implemented_releases(dialect)
    );

    match check {
        VersionCheck::Enforce => Diag::error(
            summary,
            format!(
                "{cause} Update the constraint, or make this error a warning with spec.requiredVersion: Warn in a \
                 Workspace or --required-version=warn on the command line."
            ),
        ),
        VersionCheck::Warn => Diag::warning(
            summary,
            format!("{cause} The module may behave differently than with the version that it requires."),
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_constraint_must_admit_an_implemented_release() {
        for (dialect, met, unmet) in [
            (
                Dialect::Terraform,
                "1.15.5; 1.15.9; = 1.16.5; ~> 1.15.0; ~> 1.16.0; ~> 1.17; 1.17.2; != 1.15.5; > 1.16.1, < 1.16.3",
                "1.15.4; ~> 1.9.0; < 1.15.5; > 1.17.2; ~> 1.18; > 1.16.1, < 1.16.2; < 1.16, >= 1.17",
            ),
            (
                Dialect::OpenTofu,
                "1.12.6; 1.12.9; ~> 1.12.0; ~> 1.13.0; 1.13.10",
                "1.12.5; >= 1.14; 1.15.5",
            ),
        ] {
            for (texts, expected) in [(met, true), (unmet, false)] {
                for text in texts.split(';') {
                    assert_eq!(is_met(&text.parse().unwrap(), dialect), expected, "{text}");
                }
            }
        }
    }

    #[test]
    fn the_reported_version_is_the_oldest_release() {
        for dialect in Dialect::ALL {
            assert_eq!(releases(dialect)[0].to_string(), dialect.version());
        }
    }
}
