//! What can be wrong with a promise or a link, and how to fix it.

use std::fmt;

use super::promise::{Kind, Place, Promise};

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Violation {
    place: Place,
    problem: Problem,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Problem {
    NoTest(Promise),
    /// Each of the tests is ignored or not compiled.
    NoTestInCi {
        promise: Promise,
        tests: Vec<String>,
    },
    UnknownPromise(Promise),
    MalformedLink,
    /// Holds one item of a link's list.
    MalformedPromise(String),
    DetachedLink,
    DuplicateName {
        promise: Promise,
        first: Place,
    },
    /// The source of this kind has moved or has another layout, so its promises would go unchecked.
    EmptySource(Kind),
    UnnamedAdmissionRule,
    DetachedAdmissionName,
    UnreadableAdmissionRules,
    UnnamedConsoleRule,
}

impl Problem {
    pub(super) fn at(self, place: Place) -> Violation {
        Violation { place, problem: self }
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}: {}", self.place, self.problem)
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoTest(promise) => write!(
                formatter,
                "{promise} has no test; write `// Guards: {promise}` above a test that fails if the promise is broken"
            ),
            Self::NoTestInCi { promise, tests } => write!(
                formatter,
                "CI runs no test of {promise}; link another test, or make CI run one of these: {}",
                tests.join(", ")
            ),
            Self::UnknownPromise(promise) => write!(
                formatter,
                "{} does not define {promise}; correct the link with a name from `cargo xtask tidy --promises`",
                promise.kind.source()
            ),
            Self::MalformedLink => formatter.write_str("the link is malformed; start it with exactly `// Guards: `"),
            Self::MalformedPromise(item) => write!(
                formatter,
                "{item:?} is not a promise; write `KIND NAME, KIND NAME`, where KIND is one of {}",
                Kind::ALL.map(Kind::keyword).join(", ")
            ),
            Self::DetachedLink => formatter.write_str(
                "the link belongs to no test; put it directly above the attributes of a `#[test]` or `#[tokio::test]` \
                 function that is not inside a macro",
            ),
            Self::DuplicateName { promise, first } => {
                write!(formatter, "{first} already defines {promise}; choose another name")
            }
            Self::EmptySource(kind) => write!(
                formatter,
                "found no promise of the kind `{}`; if they have moved, update tools/tasks/src/repository/tidy/promises",
                kind.keyword()
            ),
            Self::UnnamedAdmissionRule => formatter.write_str(
                "the admission rule has no name; write `{{- /* Rule: POLICY/NAME */}}` on the line above it, which \
                 renders nothing",
            ),
            Self::DetachedAdmissionName => formatter.write_str(
                "the name belongs to no admission rule; put it directly above an item of `validations` or `mutations`",
            ),
            Self::UnreadableAdmissionRules => formatter.write_str(
                "cannot find the admission rules of this list; start each on its own line with `- `, below its name",
            ),
            Self::UnnamedConsoleRule => {
                formatter.write_str("the access rule has no name; start its row with one word in backticks")
            }
        }
    }
}
