//! The record of the released API, and the merge that adds a release to it.
//!
//! A merge only adds lines to the record's files. `render` writes those files, and `parse` reads them.

pub(super) mod parse;
pub(super) mod render;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet, HashSet};

use super::assertion::{Assertion, Frame};

/// The name of the file that lists the commits and the modules.
pub(super) const INDEX: &str = "mod.rs";

/// Precedes each commit in the index.
const COMMIT_PREFIX: &str = "//! - ";

/// Precedes each assertion in a block.
const INDENT: &str = "    ";

/// The assertions of one release, by exported path.
pub(super) type Assertions = BTreeMap<String, Vec<Assertion>>;

/// The contents of the record's files, by file name.
pub(super) type Files = BTreeMap<String, String>;

/// The assertions of all releases.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Record {
    /// The released commits, in the order in which they were recorded.
    commits: Vec<String>,
    /// The checks of each exported path. The key is also an assertion: the path can be imported.
    paths: BTreeMap<String, Vec<Check>>,
}

/// One Rust item in the record: a frame with the text of its assertions.
#[derive(Clone, Debug, PartialEq)]
struct Check {
    frame: Frame,
    texts: Vec<String>,
}

/// What a merge added to the record.
#[derive(Debug, Default, PartialEq)]
pub(super) struct Additions {
    /// The paths that no recorded release exported.
    pub(super) new_paths: Vec<String>,
    /// The recorded paths that gained assertions, for example about a new method.
    pub(super) extended_paths: Vec<String>,
}

impl Record {
    /// The paths that are not recorded as an alias of another path.
    pub(super) fn primary_paths(&self) -> BTreeSet<&str> {
        self.paths
            .iter()
            .filter(|(_, checks)| checks.iter().all(|check| check.frame != Frame::Alias))
            .map(|(path, _)| path.as_str())
            .collect()
    }

    /// Adds the commit, and each of its assertions that the record lacks.
    pub(super) fn merge(&mut self, commit: &str, release: Assertions) -> Additions {
        if !self.covers(commit) {
            self.commits.push(commit.to_owned());
        }

        let mut known = self.identities();
        let mut additions = Additions::default();

        for (path, mut assertions) in release {
            assertions.retain(|assertion| known.insert(assertion.frame.identity(&assertion.text)));

            if !self.paths.contains_key(&path) {
                additions.new_paths.push(path.clone());
            } else if !assertions.is_empty() {
                additions.extended_paths.push(path.clone());
            }

            append(self.paths.entry(path).or_default(), assertions);
        }

        additions
    }

    /// Two abbreviations of one hash can differ in length.
    fn covers(&self, commit: &str) -> bool {
        let mut commits = self.commits.iter();
        commits.any(|recorded| recorded.starts_with(commit) || commit.starts_with(recorded))
    }

    /// Spans all paths, because both a type and a trait report that the type implements the trait.
    fn identities(&self) -> HashSet<Assertion> {
        let checks = self.paths.values().flatten();
        checks
            .flat_map(|check| check.texts.iter().map(|text| check.frame.identity(text)))
            .collect()
    }
}

/// Groups the assertions by frame, without changing a line of the recorded checks.
fn append(checks: &mut Vec<Check>, assertions: Vec<Assertion>) {
    let recorded = checks.len();

    for Assertion { frame, text } in assertions {
        let candidates = match frame {
            // Each assertion has its own line, so a recorded block can grow.
            Frame::Statements { .. } | Frame::AllMethods(_) => &mut checks[..],
            // The assertions share a line, so those of this release start a new one.
            Frame::Variants { .. } | Frame::Traits { .. } => &mut checks[recorded..],
            Frame::Alias | Frame::Constant | Frame::Function { .. } | Frame::RequiredMethods(_) => &mut [],
        };

        match candidates.iter_mut().find(|check| check.frame == frame) {
            Some(check) => check.texts.push(text),
            None => checks.push(Check {
                frame,
                texts: vec![text],
            }),
        }
    }
}
