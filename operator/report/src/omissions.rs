//! What the report on a pull request does not cover.

/// The maximum number of dependents that are previewed with planned outputs for one change.
pub const MAX_DEPENDENTS: usize = 50;

/// What the report on a pull request does not cover. It names no Workspace of another namespace.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Omissions {
    /// The Workspaces that use the repository, but that this Repository does not preview.
    pub unpreviewed: Vec<String>,
    /// The Workspaces that follow the target branch, but are being deleted.
    pub terminating: Vec<String>,
    /// The direct and indirect dependents of Workspaces whose outputs may change, unless their previews use those outputs.
    pub dependents: Vec<String>,
    /// The other namespaces with which such outputs are shared.
    pub namespaces: Vec<String>,
    /// Whether some of the `dependents` were not previewed with planned outputs because the number of such previews is
    /// limited.
    pub exceeds_limit: bool,
    pub manifests: ManifestCoverage,
}

impl Omissions {
    /// Whether no Workspace or namespace is omitted.
    pub fn is_empty(&self) -> bool {
        !self.justify_comment() && self.terminating.is_empty() && !self.exceeds_limit
    }

    /// Whether these omissions alone are a reason to create a comment.
    ///
    /// A Workspace that is being deleted is no such reason. A deletion is usually brief, and must not leave a comment
    /// on every open pull request. The commit status names that Workspace instead.
    pub fn justify_comment(&self) -> bool {
        !(self.unpreviewed.is_empty() && self.dependents.is_empty() && self.namespaces.is_empty())
    }
}

/// How a branch relates to those that the previewed Workspaces follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Following {
    /// A Workspace follows this branch, or none has a known branch.
    Target,
    /// They follow only other branches.
    Others,
}

/// Whether a Repository previews the manifests of its Workspaces.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ManifestCoverage {
    Previewed,
    /// It has no `manifestPaths`.
    #[default]
    Ignored,
}
