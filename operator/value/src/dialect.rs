//! Selects Terraform's or OpenTofu's behavior where the two differ.

use std::{error::Error, fmt, str::FromStr};

/// A variant of the configuration language. It is defined here because the language crates all depend on this one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Dialect {
    /// The Terraform language.
    #[default]
    Terraform,
    /// The OpenTofu language.
    OpenTofu,
}

impl Dialect {
    /// All dialects.
    pub const ALL: [Self; 2] = [Dialect::Terraform, Dialect::OpenTofu];

    /// The product's name.
    pub fn name(self) -> &'static str {
        match self {
            Dialect::Terraform => "Terraform",
            Dialect::OpenTofu => "OpenTofu",
        }
    }

    /// The oldest release of the product that Ashlar implements. States, plans and provider requests report this version.
    /// It is part of encoded states and therefore of their hashes, so it is not updated for newer releases.
    pub const fn version(self) -> &'static str {
        match self {
            Dialect::Terraform => "1.15.5",
            Dialect::OpenTofu => "1.12.6",
        }
    }

    /// The other dialect.
    pub fn other(self) -> Self {
        match self {
            Dialect::Terraform => Dialect::OpenTofu,
            Dialect::OpenTofu => Dialect::Terraform,
        }
    }
}

impl fmt::Display for Dialect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// The error for an unrecognized dialect name.
#[derive(Debug, PartialEq, Eq)]
pub struct UnknownDialect;

impl fmt::Display for UnknownDialect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the dialect must be terraform or opentofu")
    }
}

impl Error for UnknownDialect {}

/// Parses a product name, ignoring case.
impl FromStr for Dialect {
    type Err = UnknownDialect;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::ALL
            .into_iter()
            .find(|dialect| dialect.name().eq_ignore_ascii_case(text))
            .ok_or(UnknownDialect)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_round_trip() {
        for dialect in Dialect::ALL {
            assert_eq!(dialect.to_string().parse(), Ok(dialect));
            assert_eq!(dialect.name().to_lowercase().parse(), Ok(dialect));
            assert_eq!(dialect.other().other(), dialect);
        }
        assert_eq!("tofu".parse::<Dialect>(), Err(UnknownDialect));
    }
}
