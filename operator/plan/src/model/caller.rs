//! The object for which an action is invoked.
//!
//! A [`Caller`] describes that object, but an invocation stores a [`Trigger`], which has fewer fields and events.
//! `Trigger` is part of the released API, so it cannot gain the missing ones. The conversions in this file therefore
//! pack them into the upper bytes of [`Trigger::at`]. No other code or stored format uses that layout.

use ashlar_addr::{DeposedKey, ResourceInstance};
use ashlar_config::{LifecycleEvent, OnFailure, TriggerEvent};

/// The object, the `action_trigger` entry and the event that cause an invocation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub struct Caller {
    /// The calling instance.
    pub resource: ResourceInstance,
    /// Set if the destruction of an object that was already deposed triggers the action.
    pub deposed: Option<DeposedKey>,
    /// The zero-based index of the `action_trigger` block.
    pub block: usize,
    /// The zero-based index in the block's `actions` list.
    pub entry: usize,
    /// The triggering event, or `None` if the user requested the invocation.
    pub event: Option<LifecycleEvent>,
    /// What happens if the action fails.
    ///
    /// This field also records when the action runs:
    ///
    /// - It is set for every trigger of a resource that uses `on_failure`, a destroy event or the `caller` symbol. The
    ///   actions of such a resource run as part of each object's change.
    /// - It is `None` for other resources, whose actions run before or after the changes of the whole resource.
    pub on_failure: Option<OnFailure>,
}

impl Caller {
    /// The caller of an invocation that the user requested.
    pub fn requested(resource: ResourceInstance) -> Self {
        Self {
            resource,
            deposed: None,
            block: 0,
            entry: 0,
            event: None,
            on_failure: None,
        }
    }

    /// Whether the object's destruction triggers the action.
    pub fn is_destroyed(&self) -> bool {
        self.event.is_some_and(LifecycleEvent::is_destroy)
    }

    /// Whether the action runs before the object changes.
    pub fn is_before(&self) -> bool {
        self.event.is_some_and(LifecycleEvent::is_before)
    }

    /// The event as a [`TriggerEvent`], or `None` if the invocation has no event or needs a feature that Terraform 1.15
    /// lacks.
    pub(crate) fn basic_event(&self) -> Option<TriggerEvent> {
        if self.on_failure.is_some() || self.deposed.is_some() {
            return None;
        }
        self.event?.as_trigger_event()
    }

    /// Describes the cause of the invocation, for a step of the plan. The text is part of the plan digest.
    pub(crate) fn describe(&self) -> String {
        let event = self.event.map_or("for", LifecycleEvent::keyword);
        let mut text = format!("{event} {}", self.resource);
        if let Some(key) = self.deposed {
            text += &format!(" deposed {key}");
        }
        if let Some(setting) = self.on_failure {
            text += &format!(" on_failure {}", setting.keyword());
        }
        text
    }
}

/// The compact form of a [`Caller`].
///
/// If the resource uses `on_failure`, a destroy event or `caller`, the fields `at` and `event` do not have their plain
/// meaning. Convert the trigger to a [`Caller`] to read the entry and the event.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Trigger {
    /// The instance whose change triggers the action.
    pub resource: ResourceInstance,
    /// The zero-based index of the `action_trigger` block.
    pub block: usize,
    /// The zero-based index in the block's `actions` list, in the lower three bytes.
    pub at: usize,
    /// The triggering event. A destroy event appears as the update event with the same timing.
    pub event: TriggerEvent,
}

// In little-endian order, `Trigger::at` has three bytes for the entry, one for the flags below, and four for the
// deposed key.
const ENTRY_MASK: usize = 0x00ff_ffff;

/// The bits that hold the one-based position in [`OnFailure::ALL`], or zero without a setting.
const ON_FAILURE: u8 = 0x0f;
const DESTROYED: u8 = 0x10;
const DEPOSED: u8 = 0x20;
const REQUESTED: u8 = 0x40;

/// Builds the flags byte of [`Trigger::at`].
fn encode_flags(caller: &Caller) -> u8 {
    let mut settings = (1..).zip(OnFailure::ALL);
    let on_failure = settings.find(|(_, setting)| Some(**setting) == caller.on_failure);

    let mut flags = on_failure.map_or(0, |(position, _)| position);
    if caller.is_destroyed() {
        flags |= DESTROYED;
    }
    if caller.deposed.is_some() {
        flags |= DEPOSED;
    }
    if caller.event.is_none() {
        flags |= REQUESTED;
    }
    flags
}

impl From<Caller> for Trigger {
    fn from(caller: Caller) -> Self {
        let mut bytes = caller.entry.to_le_bytes();
        let [_, _, _, flags, key @ ..] = &mut bytes;
        *flags = encode_flags(&caller);
        *key = caller.deposed.map_or(0, |key| key.0).to_le_bytes();

        let event = match caller.event.and_then(LifecycleEvent::as_trigger_event) {
            Some(event) => event,
            None if caller.is_before() => TriggerEvent::BeforeUpdate,
            None => TriggerEvent::AfterUpdate,
        };
        Self {
            resource: caller.resource,
            block: caller.block,
            at: usize::from_le_bytes(bytes),
            event,
        }
    }
}

impl From<&Trigger> for Caller {
    fn from(trigger: &Trigger) -> Self {
        let [_, _, _, flags, key @ ..] = trigger.at.to_le_bytes();
        let event = if flags & DESTROYED == 0 {
            trigger.event.into()
        } else if trigger.event.is_before() {
            LifecycleEvent::BeforeDestroy
        } else {
            LifecycleEvent::AfterDestroy
        };
        let on_failure = usize::from(flags & ON_FAILURE).checked_sub(1);

        Self {
            resource: trigger.resource.clone(),
            deposed: (flags & DEPOSED != 0).then_some(DeposedKey(u32::from_le_bytes(key))),
            block: trigger.block,
            entry: trigger.at & ENTRY_MASK,
            event: (flags & REQUESTED == 0).then_some(event),
            on_failure: on_failure.and_then(|index| OnFailure::ALL.get(index)).copied(),
        }
    }
}
