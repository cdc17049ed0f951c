//! A disagreement between the apply identity and a plan, which a run reports and `status.internal` remembers.

use serde::{Deserialize, Serialize};

/// Why the apply identity has stopped an apply before its first change. The cause is either a real change since the
/// plan, or that the two identities read different values. Only the next plan can show which.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Contradiction {
    /// A keyed hash of the provider settings and the missing objects in the plan.
    pub readings: String,
    pub kind: ContradictionKind,
    /// The arguments or objects, as a list for a message.
    pub names: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ContradictionKind {
    /// Provider arguments have other values than in the plan.
    Arguments,
    /// Objects exist that the plan did not find.
    Objects,
}
