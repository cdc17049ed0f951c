//! The judge's own record of the objects that exist, and of those that the Workspace manages.

use std::collections::{BTreeMap, BTreeSet};

use crate::stories::single::commit::{Move, Values, new_pot};
use crate::stories::single::event::{Account, Event};
use crate::stories::single::history::{State, Subject};
use crate::stories::single::lifecycle::{ADOPTED, ADOPTED_ID};
use crate::stories::single::setup::Setup;

#[derive(Clone, Default)]
pub(super) struct Inventory {
    /// The objects that exist, by ID.
    pub(super) objects: BTreeMap<String, (Account, Values)>,
    /// The instances in the state, by address.
    pub(super) managed: BTreeMap<String, Managed>,
    /// The instances that left the state because their objects were not found, by address.
    pub(super) vanished: BTreeMap<String, Managed>,
    /// The IDs of objects that may exist without being in the state.
    pub(super) released: BTreeSet<String>,
    /// The addresses of creations whose outcome the operator did not learn.
    pub(super) uncertain: BTreeSet<String>,
}

#[derive(Clone, Default)]
pub(super) struct Managed {
    pub(super) id: String,
    pub(super) is_tainted: bool,
    /// The result of the last read. `None` if the object was not found.
    pub(super) found: Option<Values>,
    /// The values that the state may contain. The provider's log does not show when a refresh is saved.
    pub(super) records: Vec<Record>,
}

#[derive(Clone, Default, PartialEq)]
pub(super) struct Record {
    /// `None` if the instance may have left the state.
    pub(super) values: Option<Values>,
    /// The attributes whose drift was ignored when they were saved. While it is ignored, it remains drift.
    pub(super) ignored: BTreeSet<String>,
    /// `Observe` mode saved it, so its differences from the other records remain drift.
    pub(super) is_observed: bool,
}

impl Managed {
    pub(super) fn new(id: &str, values: Option<Values>) -> Self {
        Self {
            id: id.to_owned(),
            is_tainted: false,
            found: values.clone(),
            records: vec![Record {
                values,
                ..Record::default()
            }],
        }
    }

    /// Notes that the last read may have been saved.
    pub(super) fn allow_refresh(&mut self, ignored: BTreeSet<String>, is_observed: bool) {
        let record = Record {
            values: self.found.clone(),
            ignored,
            is_observed,
        };
        if !self.records.contains(&record) {
            self.records.push(record);
        }
    }
}

impl Inventory {
    pub(super) fn address_of(&self, id: &str) -> Option<String> {
        let (address, _) = self.managed.iter().find(|(_, managed)| managed.id == id)?;
        Some(address.clone())
    }

    /// Whether the object was released, or the last plan did not find it. Its apply then drops it without a call.
    pub(super) fn may_be_unmanaged(&self, id: &str) -> bool {
        self.released.contains(id)
            || self
                .managed
                .values()
                .any(|managed| managed.id == id && managed.found.is_none())
    }

    /// Removes an instance that left the state without a request. That is legitimate only if its object was not found.
    pub(super) fn drop_instance(&mut self, address: &str) {
        let dropped = self
            .managed
            .remove(address)
            .filter(|managed| managed.found.is_none());
        self.released.extend(dropped.map(|managed| managed.id));
    }

    /// Whether a `moved` block applies to the state.
    pub(super) fn can_move(&self, moved: &Move) -> bool {
        self.managed.contains_key(&moved.from) && !self.managed.contains_key(&moved.to)
    }

    pub(super) fn relocate(&mut self, from: &str, to: &str) {
        let moved = self.managed.remove(from);
        self.managed.extend(moved.map(|managed| (to.to_owned(), managed)));
        self.vanished.remove(to);
    }

    /// Notes that a later creation at the selected addresses need not count as the correction of drift.
    pub(super) fn doubt_vanished(&mut self, is_selected: impl Fn(&str) -> bool) {
        for (_, managed) in self
            .vanished
            .iter_mut()
            .filter(|(address, _)| is_selected(address))
        {
            managed.records = vec![Record::default()];
        }
    }

    /// Follows an event that changes an object directly.
    pub(super) fn change_outside(&mut self, event: &Event, subject: &Subject, setup: &Setup) {
        match (event, subject) {
            (
                Event::OutsideChange { attribute, value, .. } | Event::ForeignApply { attribute, value, .. },
                Subject::Object(id),
            ) => {
                if let Some((_, values)) = self.objects.get_mut(id) {
                    values.insert(attribute.clone(), value.clone());
                }
            }
            (Event::OutsideCreate { address }, Subject::Object(id)) => {
                let values = new_pot(setup.head.pot_name(address));
                self.objects
                    .insert(id.clone(), (setup.credentials.account, values));
                self.released.insert(id.clone());
            }
            (Event::OutsideDelete { .. }, Subject::Object(id))
            | (Event::ResolveAbsent, Subject::Resolved(_, Some(id))) => drop(self.objects.remove(id)),
            _ => {}
        }
    }

    /// Follows a state edit that succeeded. Returns the addresses that it certainly touched.
    pub(super) fn edit(&mut self, event: &Event, subject: &Subject) -> Vec<String> {
        match (event, subject) {
            (Event::StateMove { from, to }, _) => {
                self.relocate(from, to);
                vec![from.clone(), to.clone()]
            }
            (Event::StateRemove { address } | Event::CliRemove { address }, _) => {
                self.released
                    .extend(self.managed.remove(address).map(|managed| managed.id));
                vec![address.clone()]
            }
            (Event::Import { address }, Subject::Object(id)) => self.import(address, id),
            (Event::ResolveImport, Subject::Resolved(address, Some(id))) => {
                self.uncertain.remove(address);
                self.import(address, id)
            }
            (Event::ResolveAbsent, Subject::Resolved(address, _)) => {
                self.uncertain.remove(address);
                vec![address.clone()]
            }
            (Event::Taint { address } | Event::Untaint { address }, _) => {
                if let Some(managed) = self.managed.get_mut(address) {
                    managed.is_tainted = matches!(event, Event::Taint { .. });
                }
                vec![address.clone()]
            }
            (Event::Restore { .. } | Event::Recover, Subject::State(state)) => self.restore(state),
            _ => Vec::new(),
        }
    }

    /// Follows the `import` block, which has no effect on an address that is in the state.
    pub(super) fn adopt(&mut self) {
        if !self.managed.contains_key(ADOPTED) {
            self.import(ADOPTED, ADOPTED_ID);
        }
    }

    /// Follows the objects that an apply imported or forgot, given the addresses in the state Secret by ID.
    pub(super) fn follow_lifecycle(
        &mut self,
        before: &BTreeMap<String, String>,
        after: &BTreeMap<String, String>,
    ) {
        if !before.contains_key(ADOPTED_ID)
            && after.contains_key(ADOPTED_ID)
            && self.released.contains(ADOPTED_ID)
        {
            self.adopt();
        }
        self.managed.retain(|_, Managed { id, found, .. }| {
            let has_left = before.contains_key(id) && !after.contains_key(id);
            !(has_left && found.is_some() && self.released.contains(id))
        });
    }

    fn import(&mut self, address: &str, id: &str) -> Vec<String> {
        let values = self.objects.get(id).map(|(_, values)| values.clone());
        let mut managed = Managed::new(id, values);
        // The object may have changed since the Operation read it.
        managed.records.push(Record::default());
        self.drop_instance(address);
        self.released.remove(id);
        self.managed.insert(address.to_owned(), managed);
        vec![address.to_owned()]
    }

    fn restore(&mut self, state: &State) -> Vec<String> {
        let before = std::mem::take(&mut self.managed);
        self.released
            .extend(before.values().map(|managed| managed.id.clone()));
        for (address, instance) in state {
            let mut managed = Managed::new(&instance.id, Some(instance.values.clone()));
            managed.is_tainted = instance.is_tainted;
            self.released.remove(&instance.id);
            self.managed.insert(address.clone(), managed);
        }
        let is_touched = |address: &&String| match (before.get(*address), state.get(*address)) {
            // An instance whose object is missing may already have left the state.
            (Some(old), None) => old.found.is_some(),
            (old, new) => old.map(|old| &old.id) != new.map(|new| &new.id),
        };
        before
            .keys()
            .chain(state.keys())
            .filter(is_touched)
            .cloned()
            .collect()
    }
}
