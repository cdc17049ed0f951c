//! The options of the database, and the incidents that happen to it. Pure.

use clap::{Args, Subcommand, ValueEnum};

use super::Stack;

#[derive(Args, Clone, Copy, Debug, Default, PartialEq)]
pub(in crate::stories) struct DatabaseOptions {
    /// This stack also manages the database.
    #[arg(long = "database", conflicts_with = "login")]
    pub(in crate::stories) stack: Option<Stack>,
    /// The password of `login` and `copy` differs at every opening, instead of being stored.
    #[arg(long, requires = "stack")]
    pub(in crate::stories) generated: bool,
    /// The role `audit` has a change that always returns.
    #[arg(long, requires = "stack")]
    pub(in crate::stories) returning: Option<Returning>,
    /// The stack does not correct all drift.
    #[arg(long, requires = "stack")]
    pub(in crate::stories) drift: Option<DriftRule>,
    /// Creating an object again fails, instead of duplicating it.
    #[arg(long, requires = "stack")]
    pub(in crate::stories) unique_names: bool,
}

/// Both plays have each incident. Except after `fail-updates`, a drift check or a retry notices it.
#[derive(Clone, Copy, Debug, PartialEq, Subcommand)]
pub(in crate::stories) enum Incident {
    /// Until `recover`, the updates of a role fail, and return the planned values.
    FailUpdates { object: Object, failure: Failure },
    /// Until `recover`, reads report an object as missing, its writes fail, and its delete only pretends to succeed.
    Outage { object: Object },
    /// Begin an outage of `release`, commit a new password, and interrupt the apply before it recreates `release`.
    Interrupt { how: Interruption },
    /// End the failures and the outage.
    Recover,
    /// Delete an object outside Ashlar.
    Lose { object: Object },
    /// Change an attribute of `owner` outside Ashlar.
    Drift { attribute: Attribute },
    /// Let the provider ask for the renewal of `cert`.
    Renew,
    /// Only run the drift check.
    CheckDrift,
}

/// A resource of the database.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(in crate::stories) enum Object {
    Owner,
    /// A role with a write-only password from an ephemeral resource.
    Login,
    /// Another role with that password.
    Copy,
    Audit,
    /// It depends on `owner`.
    Release,
    Volume,
    /// A new `volume` replaces it.
    Mount,
    Cert,
}

/// The stages that `tests/providers/README.md` describes.
#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(in crate::stories) enum Failure {
    Unreachable,
    RolledBack,
    RenameUnanswered,
    AfterRename,
    AfterWrite,
}

#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(in crate::stories) enum Interruption {
    /// Kill the operator, and start another.
    Kill,
    /// Cancel the run, and then request a reconcile.
    Cancel,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(in crate::stories) enum Attribute {
    Limit,
    Comment,
}

#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(in crate::stories) enum Returning {
    /// An argument is `timestamp()`.
    Timestamp,
    /// The database stores an argument in another form.
    Normalized,
}

#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(in crate::stories) enum DriftRule {
    Report,
    /// Ignore the connection limit of `owner`.
    Ignore,
    /// Also ignore the argument of `audit` that always returns.
    IgnoreBoth,
}

impl DatabaseOptions {
    pub(in crate::stories) fn reports_drift(self) -> bool {
        self.drift == Some(DriftRule::Report)
    }

    /// Whether a drift check must leave an outside change of this attribute.
    pub(in crate::stories) fn spares(self, attribute: Attribute) -> bool {
        self.reports_drift() || (self.drift.is_some() && attribute == Attribute::Limit)
    }
}

impl Object {
    /// The name in its address. The name of the real object starts with it.
    pub(in crate::stories) fn name(self) -> String {
        format!("{self:?}").to_lowercase()
    }

    /// The resource of a real object, such as `owner-2`.
    pub(in crate::stories) fn of_name(name: &str) -> Option<Self> {
        Self::from_str(name.split('-').next()?, false).ok()
    }
}
