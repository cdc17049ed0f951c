//! The name of a promise, and the place that defines it.

use std::fmt;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Kind {
    /// A numbered guarantee of the manual.
    Guarantee,
    /// A case of the upgrade fixtures.
    Format,
    /// A validation or mutation of an admission policy.
    Admission,
    /// An access rule of the console.
    Console,
    /// A handler of the console. Each is responsible for its own authorization.
    Route,
    /// A way in which the console reaches the API server for a user.
    Credentials,
}

impl Kind {
    pub(super) const ALL: [Self; 6] = [
        Self::Guarantee,
        Self::Format,
        Self::Admission,
        Self::Console,
        Self::Route,
        Self::Credentials,
    ];

    /// The word that precedes a name in a link.
    pub(super) fn keyword(self) -> &'static str {
        match self {
            Self::Guarantee => "guarantee",
            Self::Format => "format",
            Self::Admission => "admission",
            Self::Console => "console",
            Self::Route => "route",
            Self::Credentials => "credentials",
        }
    }

    /// The file or directory that defines the promises of this kind. A directory ends with a slash.
    pub(super) fn source(self) -> &'static str {
        match self {
            Self::Guarantee => "docs/reference/guarantees.md",
            Self::Format => "tests/upgrade/",
            Self::Admission => "charts/ashlar/templates/",
            Self::Console => "docs/console.md",
            Self::Route => "operator/console/src/",
            Self::Credentials => "operator/console/src/cluster/access.rs",
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Promise {
    pub(super) kind: Kind,
    pub(super) name: String,
}

impl Promise {
    /// Parses `KIND NAME`.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let words = Vec::from_iter(text.split_whitespace());
        let [keyword, name] = words[..] else { return None };
        let kind = Kind::ALL.into_iter().find(|kind| kind.keyword() == keyword)?;

        Some(Self {
            kind,
            name: name.to_owned(),
        })
    }
}

impl fmt::Display for Promise {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {}", self.kind.keyword(), self.name)
    }
}

/// A line of a file, or a whole file or directory.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Place {
    path: String,
    line: Option<usize>,
}

impl Place {
    pub(super) fn path(path: &str) -> Self {
        Self {
            path: path.to_owned(),
            line: None,
        }
    }

    /// The first line of a file is 1.
    pub(super) fn line(path: &str, line: usize) -> Self {
        Self {
            path: path.to_owned(),
            line: Some(line),
        }
    }
}

impl fmt::Display for Place {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            Some(line) => write!(formatter, "{}:{line}", self.path),
            None => formatter.write_str(&self.path),
        }
    }
}

#[derive(Debug)]
pub(super) struct Definition {
    pub(super) promise: Promise,
    pub(super) place: Place,
}

impl Definition {
    pub(super) fn new(kind: Kind, name: &str, place: Place) -> Self {
        let name = name.to_owned();

        Self {
            promise: Promise { kind, name },
            place,
        }
    }
}
