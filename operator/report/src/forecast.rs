//! A prediction of what the gate would do with the plan of a preview.

use ashlar_api::{ChangeSet, Obstacle};

/// What a merge would do in one Workspace.
#[derive(Debug, Default)]
pub struct Forecast {
    pub obstacles: Vec<Obstacle>,
    /// The changes of the preview that a hold covers.
    pub held: ChangeSet,
    /// The changes of the preview that the Workspace's own pending plan also has.
    pub pending: ChangeSet,
    /// Whether reviews on the Git host could take the place of the missing approval.
    pub accepts_reviews: bool,
}

impl Forecast {
    /// Describes [`Self::accepts_reviews`] to a user.
    pub const REVIEWS: &str =
        "Reviews on the Git host can also approve the plan. They are counted after the merge.";
}
