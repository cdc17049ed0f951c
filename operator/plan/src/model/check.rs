//! Results of conditions.

use std::fmt;

use ashlar_addr::ModuleInstance;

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
    /// Whether this entry stands for a declaration none of whose instances was checked, such as a resource with
    /// `count = 0`.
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

    /// Combines two results.
    #[must_use]
    pub fn and(mut self, other: Check) -> Check {
        self.status = self.status.worse(other.status);
        self.problems.extend(other.problems);
        self
    }
}

/// Splits a [`check_address`] into its module, keyword and name. Returns `None` for any other address.
pub fn parse_check_address(text: &str) -> Option<(ModuleInstance, &str, &str)> {
    let (rest, name) = text.rsplit_once('.')?;
    let (module, keyword) = match rest.rsplit_once('.') {
        Some((module, keyword)) => (module.parse().ok()?, keyword),
        None => (ModuleInstance::root(), rest),
    };
    let is_check = matches!(keyword, "output" | "check" | "var") && ashlar_syntax::is_identifier(name);
    is_check.then_some((module, keyword, name))
}

/// Formats the address of a checked output, variable or `check` block: `[MODULE.]KEYWORD.NAME`.
pub fn check_address(module: &impl fmt::Display, keyword: &str, name: &str) -> String {
    let module = module.to_string();
    let dot = if module.is_empty() { "" } else { "." };
    format!("{module}{dot}{keyword}.{name}")
}
