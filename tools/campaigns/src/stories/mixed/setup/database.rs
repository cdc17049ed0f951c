//! The faults of the database, and the settings under which each incident applies. Pure.

use super::{Setup, edited};
use crate::stories::mixed::event::{Edit, Incident, Object, Part, Stack, Verb};

/// The faults that last until `recover`.
#[derive(Clone, Copy, Default, PartialEq)]
pub(in crate::stories) struct Faults {
    /// The role whose updates fail.
    pub(in crate::stories) failing: Option<Object>,
    /// The object that an outage hides.
    pub(in crate::stories) hidden: Option<Object>,
}

impl Faults {
    pub(in crate::stories) fn is_empty(self) -> bool {
        self == Self::default()
    }
}

impl Setup {
    /// The version of a setting of the database, on the default branch.
    pub(in crate::stories) fn version(&self, part: Part) -> usize {
        let file = self.options.database.stack.map(|stack| (stack, part));
        file.and_then(|file| self.main.get(&file))
            .copied()
            .unwrap_or_default()
    }

    /// Whether no setting or decision of a user keeps the stack from applying a plan.
    pub(in crate::stories) fn is_unrestricted(&self, stack: Stack) -> bool {
        let restricted = [&self.manual, &self.closed_windows, &self.rejected];
        self.is_active(stack)
            && self.is_active(Stack::Net)
            && !restricted.iter().any(|stacks| stacks.contains(&stack))
    }

    pub(super) fn have_incident(&mut self, incident: Incident) -> Option<bool> {
        let stack = self.options.database.stack?;
        // Both plays must notice the incident in the same step.
        if self.suspended.contains(&stack) {
            return None;
        }

        let can_vanish = |object| matches!(object, Object::Release | Object::Volume | Object::Copy);
        let applies = match incident {
            Incident::FailUpdates { object, .. } => {
                matches!(object, Object::Owner | Object::Copy)
                    && self.is_managed(stack)
                    && self.faults.failing.replace(object).is_none()
            }
            Incident::Outage { object } => can_vanish(object) && self.faults.hidden.replace(object).is_none(),
            Incident::Interrupt { .. } => {
                let edit = Edit {
                    verb: Verb::Update,
                    stack,
                    part: Part::Password,
                };
                let applies = self.faults.is_empty() && self.is_unrestricted(stack);
                (self.main, self.reverted) = (edited(&self.main, edit)?, None);
                self.faults.hidden = Some(Object::Release);
                applies
            }
            Incident::Recover => !std::mem::take(&mut self.faults).is_empty(),
            Incident::Lose { object } => can_vanish(object) && self.is_managed(stack),
            Incident::Drift { .. } | Incident::Renew | Incident::CheckDrift => self.is_managed(stack),
        };

        self.has_replacements |= match incident {
            Incident::Outage { object } | Incident::Lose { object } => object == Object::Volume,
            _ => incident == Incident::Renew,
        };
        Some(applies && !(self.has_replacements && self.denies_deletions))
    }
}
