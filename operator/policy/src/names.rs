//! Compares the resource types, attributes and providers that a rule names with those that exist.
//!
//! A rule with a misspelled name is valid, but silently never matches. The plan run and the kubectl plugin therefore
//! pass the names that they know to [`RuleName::intended`], which finds the probable correction.

use std::collections::BTreeSet;

use crate::expression::NameKind;

/// A name in the selector or expression of a rule.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct RuleName<'a> {
    /// The kind of object that is named.
    pub kind: NameKind,
    /// The name. A prefix of resource types ends in `*`.
    pub text: &'a str,
    /// All names in the same rule.
    pub(crate) all: &'a BTreeSet<(NameKind, String)>,
}

impl RuleName<'_> {
    /// Whether the name selects one of the `known` names.
    pub fn is_among(&self, known: &[&str]) -> bool {
        known.iter().any(|name| is_match(self.text, name))
    }

    fn types(&self) -> impl Iterator<Item = &str> {
        let types = self
            .all
            .iter()
            .filter(|(kind, _)| *kind == NameKind::ResourceType);
        types.map(|(_, text)| &**text)
    }

    /// Whether the rule names at least one resource type, and all are in `known`. A pattern never counts as known.
    pub fn has_only_types(&self, known: &[&str]) -> bool {
        self.types().next().is_some() && self.types().all(|ty| known.contains(&ty))
    }

    /// Whether the rule names this resource type, or names no type.
    pub fn may_select(&self, ty: &str) -> bool {
        self.types().next().is_none() || self.types().any(|pattern| is_match(pattern, ty))
    }

    /// The `known` name that this name probably misspells. A name is not suggested if the same rule already has it,
    /// because the rule then probably means both.
    pub fn intended<'k>(&self, known: &[&'k str]) -> Option<&'k str> {
        if self.is_among(known) {
            return None;
        }

        let is_named = |name: &str| {
            let mut all = self.all.iter();
            all.any(|(kind, text)| *kind == self.kind && is_match(text, name))
        };
        let mut known = known.iter().copied();
        match self.kind {
            NameKind::ResourceType | NameKind::Attribute => {
                known.find(|ty| is_typo(self.text, ty) && !is_named(ty))
            }
            NameKind::Provider => {
                let provider_type = self.text.rsplit('/').next();
                let similar: Vec<_> = known
                    .filter(|address| address.rsplit('/').next() == provider_type)
                    .collect();
                if similar.iter().any(|address| is_named(address)) {
                    return None;
                }
                similar.first().copied()
            }
            NameKind::Namespace => None,
        }
    }
}

/// Whether one of the patterns matches `name`. A final `*` in a pattern matches any suffix.
pub fn matches_any(patterns: &[String], name: &str) -> bool {
    patterns.iter().any(|pattern| is_match(pattern, name))
}

fn is_match(pattern: &str, name: &str) -> bool {
    match pattern.strip_suffix('*') {
        Some(prefix) => name.starts_with(prefix),
        None => name == pattern,
    }
}

/// Whether one extra, missing or wrong character, or one swap, keeps the pattern from matching the type.
///
/// Two edits are too many, because they turn the valid `awscc_s3_bucket` into `aws_s3_bucket`.
fn is_typo(pattern: &str, ty: &str) -> bool {
    let Some(prefix) = pattern.strip_suffix('*') else {
        return Edit::ALL.iter().any(|edit| {
            edit.rests(pattern, ty)
                .is_some_and(|(given, known)| given == known)
        });
    };

    let provider = prefix.trim_end_matches('_');
    if provider.contains('_') {
        return Edit::ALL.iter().any(|edit| {
            edit.rests(prefix, ty)
                .is_some_and(|(given, known)| known.starts_with(given))
        });
    }

    // The pattern names only a provider. A wrong letter does not count, because both `oci_*` and `aci_*` are valid.
    let known_provider = ty.split('_').next().unwrap_or(ty);
    [Edit::Extra, Edit::Missing, Edit::Swapped].iter().any(|edit| {
        edit.rests(provider, known_provider)
            .is_some_and(|(given, known)| given == known)
    })
}

/// A typo of one character, or of two adjacent ones.
#[derive(Clone, Copy)]
enum Edit {
    Extra,
    Missing,
    Wrong,
    Swapped,
}

impl Edit {
    const ALL: [Self; 4] = [Self::Extra, Self::Missing, Self::Wrong, Self::Swapped];

    /// Assumes this typo at the first difference between two names, and returns the rest of each name after it.
    ///
    /// The typo explains the whole difference if both rests are equal. For example, `aws_vvpc` and `aws_vpc` first
    /// differ after `aws_v`. `Extra` skips the second `v`, which leaves `pc` of both.
    fn rests<'a>(self, given: &'a str, known: &'a str) -> Option<(&'a [u8], &'a [u8])> {
        let pairs = given.bytes().zip(known.bytes());
        let common = pairs.take_while(|(one, other)| one == other).count();
        let given = &given.as_bytes()[common..];
        let known = &known.as_bytes()[common..];

        match self {
            Self::Extra => Some((given.get(1..)?, known)),
            Self::Missing => Some((given, known.get(1..)?)),
            Self::Wrong => given.get(1..).zip(known.get(1..)),
            Self::Swapped if given.first() == known.get(1) && given.get(1) == known.first() => {
                given.get(2..).zip(known.get(2..))
            }
            Self::Swapped => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks the first of the names in a rule.
    fn intended(kind: NameKind, names: &[&str], known: &[&'static str]) -> Option<&'static str> {
        let all = BTreeSet::from_iter(names.iter().map(|name| (kind, (*name).to_owned())));
        let name = RuleName {
            kind,
            text: names[0],
            all: &all,
        };
        name.intended(known)
    }

    #[test]
    fn a_type_with_one_typo_is_recognized() {
        let check = |names: &[&str]| intended(NameKind::ResourceType, names, &["aci_tenant", "aws_instance"]);
        for typo in [
            "asw_instance",
            "awsinstance",
            "awz_instance",
            "aws_instances",
            "aws_isnt*",
            "asw_*",
            "asw*",
        ] {
            assert_eq!(check(&[typo]), Some("aws_instance"), "{typo}");
        }
        for other in [
            "aws_instance",
            "aws*",
            "*",
            "google_x",
            "awscc_instance",
            "awscc_*",
            "oci_*",
            "go*",
            "é*",
            "",
        ] {
            assert_eq!(check(&[other]), None, "{other}");
        }
        assert_eq!(check(&["asw_instance", "aws_instance"]), None);
    }

    #[test]
    fn a_rule_can_list_several_addresses_of_a_provider() {
        let used = "registry.terraform.io/hashicorp/aws";
        let other = "registry.opentofu.org/hashicorp/aws";
        let check = |names: &[&str]| intended(NameKind::Provider, names, &[used]);
        assert_eq!(check(&[other]), Some(used));
        assert_eq!(check(&[other, used]), None);
        assert_eq!(check(&["registry.terraform.io/hashicorp/google"]), None);
    }
}
