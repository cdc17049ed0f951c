//! `action` and `action_trigger` blocks.

use ashlar_addr::{LocalProvider, ProviderConfig};
use ashlar_diag::Span;
use ashlar_syntax::{Body, Expr};

/// An `action` block.
#[derive(Clone, Debug)]
pub struct ActionConfig {
    /// The `count` argument.
    pub count: Option<Expr>,
    /// The `for_each` argument.
    pub for_each: Option<Expr>,
    /// The local name and alias of the provider configuration.
    pub local_provider: LocalProvider,
    /// Whether the `provider` argument is set. Otherwise the type implies the provider.
    pub is_provider_named: bool,
    /// The absolute address of the provider configuration, after inheritance is resolved.
    pub provider_config: ProviderConfig,
    /// The `config` block's content.
    pub body: Body,
    /// The opening brace of the `config` block, where a missing argument is reported.
    pub open: Option<Span>,
    /// The source range of the type label.
    pub kind: Span,
    /// The block's header.
    pub header: Span,
}

/// A lifecycle event that can trigger an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(missing_docs, reason = "the variant names are self-explanatory")]
pub enum TriggerEvent {
    BeforeCreate,
    AfterCreate,
    BeforeUpdate,
    AfterUpdate,
}

impl TriggerEvent {
    /// Every event.
    pub const ALL: [Self; 4] = [
        Self::BeforeCreate,
        Self::AfterCreate,
        Self::BeforeUpdate,
        Self::AfterUpdate,
    ];

    /// The keyword for the event in a configuration.
    pub fn keyword(self) -> &'static str {
        match self {
            Self::BeforeCreate => "before_create",
            Self::AfterCreate => "after_create",
            Self::BeforeUpdate => "before_update",
            Self::AfterUpdate => "after_update",
        }
    }

    /// Whether the action runs before the resource changes.
    pub fn is_before(self) -> bool {
        matches!(self, Self::BeforeCreate | Self::BeforeUpdate)
    }
}

/// An `action_trigger` block of a resource.
#[derive(Clone, Debug)]
pub struct ActionTrigger {
    /// The events that trigger the actions.
    pub events: Vec<TriggerEvent>,
    /// The actions run only if this condition is true.
    pub condition: Option<Expr>,
    /// References to actions.
    pub actions: Vec<Expr>,
    /// The block's header.
    pub header: Span,
}
