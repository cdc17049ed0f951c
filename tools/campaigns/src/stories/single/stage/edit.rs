//! The events that edit the state.

use anyhow::{Result, bail, ensure};
use ashlar_testkit::testbed::kiln::World;
use serde_json::{Value, json};

use super::Stage;
use super::inspect::instances;
use super::request::Outcome;
use crate::stories::single::commit::full_address;
use crate::stories::single::event::Event;
use crate::stories::single::history::Subject;
use crate::stories::single::lifecycle::{ADOPTED, ADOPTED_ID};

impl Stage<'_> {
    /// Creates the Operation for an event that edits the state.
    pub(super) fn edit_state(&mut self, event: &Event) -> Outcome {
        let at = |kind: &str, address: &str| json!({"type": kind, "address": full_address(address)});
        let with = |mut spec: Value, field: &str, value: Value| {
            spec[field] = value;
            spec
        };
        let (spec, subject) = match event {
            // The `import` block would give the object a second address.
            Event::StateMove { from, .. } if from == ADOPTED => return Ok(None),
            Event::StateMove { from, to } => (
                with(at("StateMove", from), "destination", full_address(to).into()),
                Subject::None,
            ),
            Event::StateRemove { address } => (at("StateRemove", address), Subject::None),
            Event::Taint { address } => (at("Taint", address), Subject::None),
            Event::Untaint { address } => (at("Untaint", address), Subject::None),
            Event::Import { address } if self.now.state.contains_key(address) => return Ok(None),
            // During an apply, the state Secret lacks the objects that are only in the journal.
            Event::Import { address } if !self.now.view.is_paused && !self.now.setup.is_operator_down => {
                let Some(id) = self.unmanaged(
                    self.current_world(),
                    "name",
                    self.now.setup.head.pot_name(address),
                )?
                else {
                    return Ok(None);
                };
                (
                    with(at("Import", address), "importID", json!(id)),
                    Subject::Object(id),
                )
            }
            Event::Restore { index } => {
                let serial = self.status["stateHistory"][index]["serial"].clone();
                let Some(state) = self.archived_state(&serial)? else {
                    return Ok(None);
                };
                (
                    json!({"type": "RestoreState", "serial": serial}),
                    Subject::State(state),
                )
            }
            // The operator could replace any other content before the copy.
            Event::Recover => match self.bucket.state()? {
                Some(state) if self.now.has_conflict() => {
                    (json!({"type": "Recover"}), Subject::State(instances(&state)))
                }
                _ => return Ok(None),
            },
            Event::ResolveImport | Event::ResolveAbsent if !self.now.view.is_paused => {
                let Some(address) = self.uncertain_creation() else {
                    return Ok(None);
                };
                match (self.unmanaged(self.current_world(), "color", &address)?, event) {
                    (Some(id), Event::ResolveImport) => (
                        with(at("Resolve", &address), "importID", json!(id)),
                        Subject::Resolved(address, Some(id)),
                    ),
                    (None, Event::ResolveImport) => return Ok(None),
                    _ => {
                        let id = self.delete_unmanaged(&address)?;
                        (
                            with(at("Resolve", &address), "absent", true.into()),
                            Subject::Resolved(address, id),
                        )
                    }
                }
            }
            Event::Import { .. } | Event::ResolveImport | Event::ResolveAbsent => return Ok(None),
            _ => bail!("{event:?} has no Operation"),
        };
        self.edit = Some(self.create_operation(spec)?);
        Ok(Some(subject))
    }

    /// Adds `skip_destroy` to an object, with `ashlar state pull` and `ashlar state push`.
    pub(super) fn mark_retained(&self, address: &str) -> Outcome {
        let instance = self.now.state.get(address);
        let Some(instance) = instance.filter(|instance| !self.now.view.retained.contains(&instance.id))
        else {
            return Ok(None);
        };
        let run = |arguments: &[&str]| {
            let testbed = self.environment.testbed;
            testbed.state_command(arguments, &self.name, &self.name).output()
        };

        let pulled = run(&["pull"])?;
        ensure!(
            pulled.status.success(),
            "state pull failed: {}",
            String::from_utf8_lossy(&pulled.stderr)
        );
        let mut state: Value = serde_json::from_slice(&pulled.stdout)?;
        state["serial"] = json!(state["serial"].as_u64().unwrap_or_default() + 1);
        let resources = state["resources"].as_array_mut().into_iter().flatten();
        let mut objects = resources
            .filter_map(|resource| resource["instances"].as_array_mut())
            .flatten();
        // The journal of a killed apply may have removed the object.
        let Some(object) = objects.find(|object| object["attributes"]["id"] == instance.id) else {
            return Ok(None);
        };
        object["skip_destroy"] = true.into();

        let file = self.main.path().with_file_name("retained.tfstate");
        std::fs::write(&file, state.to_string())?;
        // The push fails while the state is locked.
        let pushed = run(&["push", &file.to_string_lossy()])?;
        Ok(pushed
            .status
            .success()
            .then(|| Subject::Object(instance.id.clone())))
    }

    /// Deletes the object that an uncertain creation left, and returns its ID.
    fn delete_unmanaged(&self, address: &str) -> Result<Option<String>> {
        let mut newest = Vec::new();
        for world in [&self.main, &self.other] {
            newest.extend(self.unmanaged(world, "color", address)?.map(|id| (id, world)));
        }
        let newest = newest.into_iter().max_by_key(|(id, _)| (id.len(), id.clone()));
        newest
            .map(|(id, world)| world.break_pot(&id).map(|()| id))
            .transpose()
    }

    /// The ID of the newest object with this value that is not in the state.
    fn unmanaged(&self, world: &World, attribute: &str, value: &str) -> Result<Option<String>> {
        let ids = world.read_pots()?.into_iter().map(|pot| pot.id);
        // The provider's log cannot distinguish an Operation from the `import` block if both use one ID.
        Ok(ids
            .filter(|id| id != ADOPTED_ID)
            .filter(|id| self.now.state.values().all(|instance| instance.id != *id))
            .filter(|id| {
                world
                    .attributes(id)
                    .is_some_and(|attributes| attributes[attribute] == value)
            })
            .max_by_key(|id| (id.len(), id.clone())))
    }
}
