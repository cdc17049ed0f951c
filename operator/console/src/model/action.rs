//! The kinds of change in a review.

use ashlar_api::ChangeCause;

/// In the order of a review, which begins with what is hardest to undo.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Action {
    Destroy,
    Replace,
    Forget,
    /// An Operation taints, untaints or restores an object.
    Edit,
    Update,
    Create,
    Import,
    Move,
    Invoke,
    Read,
    /// A change that happened outside Ashlar.
    Drift,
}

impl Action {
    /// Reads the `actions` of Terraform's JSON plan, or the single `action` of a status. An unknown one counts as an update.
    pub(crate) fn parse(actions: &[&str], is_import: bool, is_move: bool) -> Self {
        match actions {
            ["delete"] => Self::Destroy,
            ["replace"] | [_, _] => Self::Replace,
            ["forget"] => Self::Forget,
            ["create"] => Self::Create,
            ["read"] => Self::Read,
            ["import"] => Self::Import,
            ["no-op"] if is_import => Self::Import,
            ["no-op" | "move"] if is_move => Self::Move,
            ["no-op" | "taint" | "untaint" | "restore"] => Self::Edit,
            _ => Self::Update,
        }
    }

    /// The value in a URL and the CSS class, the label, and the symbol.
    fn names(self) -> [&'static str; 3] {
        match self {
            Self::Destroy => ["destroy", "Destroy", "−"],
            Self::Replace => ["replace", "Replace", "±"],
            Self::Forget => ["forget", "Forget", "·"],
            Self::Edit => ["edit", "State edit", "*"],
            Self::Update => ["update", "Update", "~"],
            Self::Create => ["create", "Create", "+"],
            Self::Import => ["import", "Import", "←"],
            Self::Move => ["move", "Move", "→"],
            Self::Invoke => ["invoke", "Invoke", "!"],
            Self::Read => ["read", "Read", "≤"],
            Self::Drift => ["drift", "Drift", "≠"],
        }
    }

    pub(crate) fn id(self) -> &'static str {
        self.names()[0]
    }

    pub(crate) fn label(self) -> &'static str {
        self.names()[1]
    }

    pub(crate) fn symbol(self) -> &'static str {
        self.names()[2]
    }

    pub(crate) fn section(self) -> Section {
        match self {
            Self::Destroy | Self::Replace => Section::Destructions,
            Self::Drift => Section::Drift,
            _ => Section::Changes,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Section {
    Destructions,
    Changes,
    Drift,
}

impl Section {
    pub(crate) fn is_destructive(self) -> bool {
        self == Self::Destructions
    }

    pub(crate) fn title(self) -> &'static str {
        match self {
            Self::Destructions => "Destroyed or replaced",
            Self::Changes => "Changes",
            Self::Drift => "Changed outside Ashlar",
        }
    }
}

/// The value in a URL, and the label.
pub(crate) fn cause_names(cause: ChangeCause) -> (&'static str, &'static str) {
    match cause {
        ChangeCause::Configuration => ("configuration", "Configuration"),
        ChangeCause::Drift => ("drift", "Drift"),
        ChangeCause::Missing => ("missing", "Missing object"),
        ChangeCause::Request => ("request", "Requested"),
        ChangeCause::StateEdit => ("state-edit", "State edit"),
    }
}
