//! The list of all built-in functions, and lookup by name.

use std::{collections::HashMap, sync::LazyLock};

use ashlar_value::Dialect;

use crate::Builtin;
use crate::families::{
    assume, collection, convert, digest, encoding, files, format, mapping, marks, net, numeric, regex,
    sequence, sets, text, time, yaml,
};

const FAMILIES: &[Family] = &[
    family("Numbers", numeric::TABLE),
    family("Strings", text::TABLE),
    family("Formatting", format::TABLE),
    family("Regular expressions", regex::TABLE),
    family("Collections", collection::TABLE),
    family("Sequences", sequence::TABLE),
    family("Maps and objects", mapping::TABLE),
    family("Sets", sets::TABLE),
    family("Encodings", encoding::TABLE),
    family("YAML", yaml::TABLE),
    family("Files and paths", files::TABLE),
    family("Dates and times", time::TABLE),
    family("Hashes, cryptography and UUIDs", digest::TABLE),
    family("IP networks", net::TABLE),
    family("Conversions, templates and error handling", convert::TABLE),
    family("Sensitive and ephemeral values", marks::TABLE),
    family("Assumptions about unknown values", assume::TABLE),
];

/// A group of related functions, which is one section of the manual.
#[derive(Clone, Copy)]
pub struct Family {
    /// The section title.
    pub title: &'static str,
    /// The functions, sorted by name.
    pub table: &'static [Builtin],
}

const fn family(title: &'static str, table: &'static [Builtin]) -> Family {
    Family { title, table }
}

/// All families, in the order of the manual.
pub fn families() -> &'static [Family] {
    FAMILIES
}

/// All functions, grouped by family. A function that differs between dialects has one entry for each.
pub fn all() -> impl Iterator<Item = &'static Builtin> {
    FAMILIES.iter().flat_map(|family| family.table)
}

/// Looks up a function by name, with or without the `core::` prefix.
pub fn find(name: &str, dialect: Dialect) -> Option<&'static Builtin> {
    static BY_NAME: LazyLock<HashMap<(Dialect, &'static str), &'static Builtin>> = LazyLock::new(|| {
        let entries = |dialect| {
            all()
                .filter(move |builtin| builtin.is_in(dialect))
                .map(move |builtin| ((dialect, builtin.name), builtin))
        };
        Dialect::ALL.into_iter().flat_map(entries).collect()
    });

    let name = name.strip_prefix("core::").unwrap_or(name);
    BY_NAME.get(&(dialect, name)).copied()
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, HashSet};

    use super::*;

    /// The function signatures reported by Terraform 1.15.5.
    const TERRAFORM_SIGNATURES: &str = include_str!("../../../tests/oracle/expressions/functions.json");

    fn terraform_signatures() -> BTreeMap<String, serde_json::Value> {
        serde_json::from_str(TERRAFORM_SIGNATURES).unwrap()
    }

    const TERRAFORM: Dialect = Dialect::Terraform;

    #[test]
    fn names_are_unique_and_sorted_within_a_family() {
        let mut seen = HashSet::new();
        for Family { title, table } in families() {
            assert!(
                table.is_sorted_by_key(|builtin| (builtin.name, builtin.only)),
                "the family of {title}"
            );
            for builtin in *table {
                for dialect in Dialect::ALL.into_iter().filter(|dialect| builtin.is_in(*dialect)) {
                    assert!(
                        seen.insert((dialect, builtin.name)),
                        "{} is defined twice",
                        builtin.name
                    );
                    for name in [builtin.name, &format!("core::{}", builtin.name)] {
                        let entry = find(name, dialect);
                        assert!(entry.is_some_and(|entry| std::ptr::eq(entry, builtin)), "{name}");
                    }
                }
            }
        }
        for dialect in Dialect::ALL {
            assert!(find("nope", dialect).is_none());
        }
    }

    #[test]
    fn dialect_specific_functions_exist_only_in_their_dialect() {
        for (name, only) in [
            ("assumenotnull", Dialect::OpenTofu),
            ("base64gunzip", Dialect::OpenTofu),
            ("cidrcontains", Dialect::OpenTofu),
            ("urldecode", Dialect::OpenTofu),
        ] {
            assert!(
                find(name, only).is_some() && find(name, only.other()).is_none(),
                "{name}"
            );
        }
    }

    #[test]
    fn names_match_terraform() {
        let names: Vec<&str> = all()
            .filter(|builtin| builtin.is_in(TERRAFORM))
            .map(|builtin| builtin.name)
            .collect();
        for name in terraform_signatures().keys() {
            assert!(names.contains(&name.as_str()), "{name} is missing");
        }
        // Terraform does not report the two removed functions or the one that exists only in the console.
        let unreported: Vec<&str> = names
            .into_iter()
            .filter(|name| !terraform_signatures().contains_key(*name))
            .collect();
        assert_eq!(unreported, ["list", "map", "type"]);
    }

    #[test]
    fn every_function_has_a_description_and_examples() {
        for builtin in all() {
            assert!(
                builtin.doc.ends_with('.') && !builtin.doc.contains('\n'),
                "the doc of {}",
                builtin.name
            );
            assert!(
                builtin.name == "type" || !builtin.examples.is_empty(),
                "{} has no example",
                builtin.name
            );
            for example in builtin.examples {
                assert!(
                    example.contains(&format!("{}(", builtin.name)),
                    "{example} does not call {}",
                    builtin.name
                );
            }
        }
    }
}
