//! `action` and `action_trigger` blocks.
//!
//! [`ActionTrigger`] and [`TriggerEvent`] are part of the released Rust API, so they cannot gain fields or variants.
//! Destroy events and `on_failure` are therefore appended to [`ActionTrigger::actions`] as keyword expressions, and
//! read through the methods of `ActionTrigger`. For example, that list can be `[action.a.b, before_destroy, continue]`.

use std::sync::Arc;

use ashlar_addr::{LocalProvider, ProviderConfig};
use ashlar_diag::Span;
use ashlar_eval::{Subject, block_references, references};
use ashlar_syntax::{Body, Expr};
use ashlar_value::schema::Block;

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

impl ActionConfig {
    /// Whether the `config` block, which has this schema, refers to `caller`.
    pub fn uses_caller(&self, schema: &Block) -> bool {
        let (used, _) = block_references(&self.body, schema);
        used.iter()
            .any(|reference| matches!(reference.subject, Subject::Caller))
    }
}

/// A create or update event. [`LifecycleEvent`] also has the destroy events.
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
        LifecycleEvent::from(self).keyword()
    }

    /// Whether the action runs before the resource changes.
    pub fn is_before(self) -> bool {
        matches!(self, Self::BeforeCreate | Self::BeforeUpdate)
    }
}

/// A lifecycle event that can trigger an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(missing_docs, reason = "the variant names are self-explanatory")]
#[non_exhaustive]
pub enum LifecycleEvent {
    BeforeCreate,
    AfterCreate,
    BeforeUpdate,
    AfterUpdate,
    BeforeDestroy,
    AfterDestroy,
}

impl LifecycleEvent {
    /// Every event. Stored plans use the positions, so new events must be appended.
    pub const ALL: &[Self] = &[
        Self::BeforeCreate,
        Self::AfterCreate,
        Self::BeforeUpdate,
        Self::AfterUpdate,
        Self::BeforeDestroy,
        Self::AfterDestroy,
    ];

    /// The keyword for the event in a configuration.
    pub fn keyword(self) -> &'static str {
        match self {
            Self::BeforeCreate => "before_create",
            Self::AfterCreate => "after_create",
            Self::BeforeUpdate => "before_update",
            Self::AfterUpdate => "after_update",
            Self::BeforeDestroy => "before_destroy",
            Self::AfterDestroy => "after_destroy",
        }
    }

    /// The name of the event in JSON output.
    pub fn json_name(self) -> &'static str {
        match self {
            Self::BeforeCreate => "BeforeCreate",
            Self::AfterCreate => "AfterCreate",
            Self::BeforeUpdate => "BeforeUpdate",
            Self::AfterUpdate => "AfterUpdate",
            Self::BeforeDestroy => "BeforeDestroy",
            Self::AfterDestroy => "AfterDestroy",
        }
    }

    /// Whether the action runs before the resource changes.
    pub fn is_before(self) -> bool {
        matches!(
            self,
            Self::BeforeCreate | Self::BeforeUpdate | Self::BeforeDestroy
        )
    }

    /// Whether the destruction of an object causes the event.
    pub fn is_destroy(self) -> bool {
        matches!(self, Self::BeforeDestroy | Self::AfterDestroy)
    }

    /// The same event, unless it is a destroy event.
    pub fn as_trigger_event(self) -> Option<TriggerEvent> {
        TriggerEvent::ALL
            .into_iter()
            .find(|event| Self::from(*event) == self)
    }

    pub(crate) fn parse(expr: &Expr) -> Option<Self> {
        Self::ALL
            .iter()
            .copied()
            .find(|event| expr.keyword() == Some(event.keyword()))
    }
}

impl From<TriggerEvent> for LifecycleEvent {
    fn from(event: TriggerEvent) -> Self {
        match event {
            TriggerEvent::BeforeCreate => Self::BeforeCreate,
            TriggerEvent::AfterCreate => Self::AfterCreate,
            TriggerEvent::BeforeUpdate => Self::BeforeUpdate,
            TriggerEvent::AfterUpdate => Self::AfterUpdate,
        }
    }
}

/// The `on_failure` argument of an `action_trigger` block.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum OnFailure {
    /// The failure is an error, and everything that waits for the action is skipped.
    #[default]
    Halt,
    /// Like `Halt`. A failure after a creation also taints the new object.
    Taint,
    /// The failure is a warning.
    Continue,
}

impl OnFailure {
    /// Every setting. Stored plans use the positions, so new settings must be appended.
    pub const ALL: &[Self] = &[Self::Halt, Self::Taint, Self::Continue];

    /// The keyword for the setting in a configuration.
    pub fn keyword(self) -> &'static str {
        match self {
            Self::Halt => "halt",
            Self::Taint => "taint",
            Self::Continue => "continue",
        }
    }

    /// The name of the setting in JSON output.
    pub fn json_name(self) -> &'static str {
        match self {
            Self::Halt => "ActionOnFailureHalt",
            Self::Taint => "ActionOnFailureTaint",
            Self::Continue => "ActionOnFailureContinue",
        }
    }

    pub(crate) fn parse(expr: &Expr) -> Option<Self> {
        Self::ALL
            .iter()
            .copied()
            .find(|setting| expr.keyword() == Some(setting.keyword()))
    }
}

/// An `action_trigger` block of a resource.
#[derive(Clone, Debug)]
pub struct ActionTrigger {
    /// The create and update events. [`Self::all_events`] includes the destroy events.
    pub events: Vec<TriggerEvent>,
    /// The actions run only if this condition is true.
    pub condition: Option<Expr>,
    /// References to actions, followed by the keywords of the destroy events and of `on_failure`, because a released
    /// type cannot gain fields. Read it through [`Self::entries`] and the other methods.
    pub actions: Vec<Expr>,
    /// The block's header.
    pub header: Span,
}

impl ActionTrigger {
    /// The references in the `actions` list.
    pub fn entries(&self) -> &[Expr] {
        &self.actions[..self.entry_count()]
    }

    /// The events that trigger the actions.
    pub fn all_events(&self) -> impl Iterator<Item = LifecycleEvent> {
        self.events
            .iter()
            .copied()
            .map(LifecycleEvent::from)
            .chain(self.destroy_events())
    }

    /// The destroy events that trigger the actions.
    pub fn destroy_events(&self) -> impl Iterator<Item = LifecycleEvent> {
        self.keywords().iter().filter_map(LifecycleEvent::parse)
    }

    /// The `on_failure` argument, if it is set.
    pub fn on_failure(&self) -> Option<OnFailure> {
        self.keywords().iter().find_map(OnFailure::parse)
    }

    /// The type and name of each action in the `actions` list.
    pub fn action_names(&self) -> impl Iterator<Item = (Arc<str>, Arc<str>)> {
        let used = self.entries().iter().flat_map(|entry| references(entry).0);
        used.filter_map(|reference| match reference.subject {
            Subject::Action { kind, name } => Some((kind, name)),
            _ => None,
        })
    }

    /// The keywords that follow the references in `actions`.
    fn keywords(&self) -> &[Expr] {
        &self.actions[self.entry_count()..]
    }

    /// The number of references at the start of `actions`. All items after the last reference are keywords.
    fn entry_count(&self) -> usize {
        let last_entry = self.actions.iter().rposition(|expr| expr.keyword().is_none());
        last_entry.map_or(0, |index| index + 1)
    }
}
