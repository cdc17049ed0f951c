//! Results of conditions.

/// The result of checks on one object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CheckStatus {
    /// All conditions held.
    Pass,
    /// A condition did not hold.
    Fail,
    /// A condition could not be evaluated.
    Error,
    /// Not known before apply.
    Unknown,
}

impl CheckStatus {
    /// Returns the more severe of two statuses.
    #[must_use]
    pub fn worse(self, other: CheckStatus) -> CheckStatus {
        let rank = |status| match status {
            CheckStatus::Pass => 0,
            CheckStatus::Unknown => 1,
            CheckStatus::Fail => 2,
            CheckStatus::Error => 3,
        };
        if rank(other) > rank(self) { other } else { self }
    }

    /// The status as written in state files and JSON plans.
    pub fn as_str(self) -> &'static str {
        match self {
            CheckStatus::Pass => "pass",
            CheckStatus::Fail => "fail",
            CheckStatus::Error => "error",
            CheckStatus::Unknown => "unknown",
        }
    }
}

/// The result of one object's checks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Check {
    /// The worst of its conditions' results.
    pub status: CheckStatus,
    /// The error messages of the failed conditions, in order.
    pub problems: Vec<String>,
    /// Whether the result belongs to a declaration that has no checked instances.
    pub vacant: bool,
}

impl Check {
    /// Creates a result without error messages.
    pub fn of(status: CheckStatus) -> Self {
        Self {
            status,
            problems: Vec::new(),
            vacant: false,
        }
    }
}

/// Splits a [`check_address`] into its module, keyword and name. Returns `None` for any other address.
pub fn parse_check_address(text: &str) -> Option<(ashlar_addr::ModuleInstance, &str, &str)> {
    let (rest, name) = text.rsplit_once('.')?;
    let (module, word) = match rest.rsplit_once('.') {
        Some((module, word)) => (module.parse().ok()?, word),
        None => (ashlar_addr::ModuleInstance::root(), rest),
    };
    (matches!(word, "output" | "check" | "var") && ashlar_syntax::is_identifier(name))
        .then_some((module, word, name))
}
