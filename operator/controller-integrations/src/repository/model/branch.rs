//! The branch that a Workspace's source follows.

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Branch {
    Named(String),
    /// The repository's default branch, until its name is known.
    Default,
    /// The source follows no branch, so no pull request can change it. Holds the cause, such as "its source is not in Git".
    None(String),
    /// The source cannot be read, and may follow any branch. Holds the error message.
    Unknown(String),
}

/// The settings of a GitRepository that select the files of its artifact.
#[derive(Clone, Debug, Default, PartialEq, serde::Serialize)]
pub(crate) struct FluxFilter {
    pub(crate) ignore: Option<String>,
    pub(crate) sparse_checkout: Vec<String>,
    pub(crate) submodules: bool,
    pub(crate) has_includes: bool,
}

impl Branch {
    /// Whether a merge into `name` can reach the source.
    pub(crate) fn may_be(&self, name: &str, default_branch: Option<&str>) -> bool {
        match self {
            Self::Named(own) => own == name,
            Self::Default => default_branch.is_none_or(|own| own == name),
            Self::None(_) => false,
            Self::Unknown(_) => true,
        }
    }
}
