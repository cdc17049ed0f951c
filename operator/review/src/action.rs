//! The kinds of change in a review.

use ashlar_api::ChangeCause;

/// What happens to an object. The variants are in the order of a review, which begins with what is hardest to undo.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Action {
    /// The object is destroyed.
    Destroy,
    /// Another object takes its place.
    Replace,
    /// The object leaves the state, and is not destroyed.
    Forget,
    /// An Operation taints, untaints or restores an object.
    Edit,
    /// The object is updated in place.
    Update,
    /// The object is created.
    Create,
    /// An existing object enters the state.
    Import,
    /// The object gets another address.
    Move,
    /// An action is invoked directly.
    Invoke,
    /// A data source is read during the apply.
    Read,
    /// A change that happened outside Ashlar.
    Drift,
}

/// How an action is presented.
struct Names {
    id: &'static str,
    label: &'static str,
    symbol: &'static str,
}

impl Action {
    /// Reads the `actions` of Terraform's JSON plan, or the single `action` of a status. An unknown one counts as an update.
    pub fn parse(actions: &[&str], is_import: bool, is_move: bool) -> Self {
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

    fn names(self) -> Names {
        let names = |id, label, symbol| Names { id, label, symbol };
        match self {
            Self::Destroy => names("destroy", "Destroy", "−"),
            Self::Replace => names("replace", "Replace", "±"),
            Self::Forget => names("forget", "Forget", "·"),
            Self::Edit => names("edit", "State edit", "*"),
            Self::Update => names("update", "Update", "~"),
            Self::Create => names("create", "Create", "+"),
            Self::Import => names("import", "Import", "←"),
            Self::Move => names("move", "Move", "→"),
            Self::Invoke => names("invoke", "Invoke", "!"),
            Self::Read => names("read", "Read", "≤"),
            Self::Drift => names("drift", "Drift", "≠"),
        }
    }

    /// The value in a URL, and the CSS class.
    pub fn id(self) -> &'static str {
        self.names().id
    }

    /// The name that users see.
    pub fn label(self) -> &'static str {
        self.names().label
    }

    /// One character that accompanies the label.
    pub fn symbol(self) -> &'static str {
        self.names().symbol
    }

    /// Whether the object exists before and after the change, so that only some of its attributes change.
    pub(crate) fn has_two_sides(self) -> bool {
        matches!(self, Self::Replace | Self::Update | Self::Drift)
    }

    /// The part of a review that lists this action.
    pub fn section(self) -> Section {
        match self {
            Self::Destroy | Self::Replace => Section::Destructions,
            Self::Drift => Section::Drift,
            _ => Section::Changes,
        }
    }
}

/// The parts of a review, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Section {
    /// Destroyed and replaced objects.
    Destructions,
    /// All other planned changes.
    Changes,
    /// Changes that happened outside Ashlar.
    Drift,
}

impl Section {
    /// Whether its changes destroy objects.
    pub fn is_destructive(self) -> bool {
        self == Self::Destructions
    }

    /// The heading that users see.
    pub fn title(self) -> &'static str {
        match self {
            Self::Destructions => "Destroyed or replaced",
            Self::Changes => "Changes",
            Self::Drift => "Changed outside Ashlar",
        }
    }
}

/// The names of a cause: its value in a URL, and the label that users see.
pub fn cause_names(cause: ChangeCause) -> (&'static str, &'static str) {
    match cause {
        ChangeCause::Configuration => ("configuration", "Configuration"),
        ChangeCause::Drift => ("drift", "Drift"),
        ChangeCause::Missing => ("missing", "Missing object"),
        ChangeCause::Request => ("request", "Requested"),
        ChangeCause::StateEdit => ("state-edit", "State edit"),
    }
}
