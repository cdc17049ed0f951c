//! Fills the operator's apply queue with Workspaces whose provider withholds its response.
//!
//! They have their own provider directory, and are destroyed before the step ends, so the judge never sees them.

use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use ashlar_testkit::testbed::kiln::{self, World};
use serde_json::json;

use super::Play;
use crate::stories::api::{list, text};
use crate::stories::mixed::event::Stack;
use crate::stories::operator::{QUIET_POLLS, STEP_TIMEOUT};

/// The default of the chart value `concurrency.apply`.
const APPLY_SLOTS: usize = 8;
/// Exceeds the time in the queue after which the operator checks the source again.
const LONG_WAIT: Duration = Duration::from_secs(6);
const NAME_PREFIX: &str = "blocker-";

pub(super) struct FullQueue {
    world: World,
    /// The path of the collection that has the blocking Workspaces.
    workspaces: String,
}

impl Play<'_> {
    /// Takes every slot in the stack's own namespace. Another namespace could borrow one.
    pub(super) fn fill_apply_queue(&mut self, stack: Stack) -> Result<FullQueue> {
        let directory = self.unique_name(&format!("{}-queue", self.site.namespaces[0]));
        let world = World::create(self.environment.worlds.join(directory))?;
        world.faults(&json!([{"op": "create", "block": true}]))?;

        for index in 0..APPLY_SLOTS {
            let name = format!("{NAME_PREFIX}{index}");
            let spec = json!({
                "source": kiln::source(&format!("resource \"kiln_pot\" \"main\" {{ name = \"{name}\" }}")),
                "env": [{"name": "KILN_DIR", "value": world.path()}],
                "approval": {"policy": "Auto"},
                "deletionPolicy": "Destroy",
            });
            self.api.create_workspace(self.namespace(stack), &name, &spec)?;
        }

        self.wait_for("fill its apply queue", |_| {
            Ok(world.count("blocked", "create", "")? == APPLY_SLOTS)
        })?;
        Ok(FullQueue {
            world,
            workspaces: self.collection(stack.namespace(), "workspaces"),
        })
    }

    /// Waits until any apply has been queued for long. The status does not show the queue, so `settle` would not return.
    pub(super) fn wait_in_queue(&mut self) -> Result<()> {
        let start = Instant::now();
        while !self
            .operator
            .is_quiet_since(&self.operator.wait_until_quiet(QUIET_POLLS))
        {
            self.operator.check_running()?;
            ensure!(
                start.elapsed() < STEP_TIMEOUT,
                "the operator is still busy after {STEP_TIMEOUT:?}"
            );
        }

        sleep(LONG_WAIT);
        Ok(())
    }

    /// Returns when the blocking Workspaces are gone. Their destroys follow the queued apply.
    pub(super) fn empty_apply_queue(&mut self, queue: &FullQueue) -> Result<()> {
        queue.world.faults(&json!([]))?;
        for index in 0..APPLY_SLOTS {
            self.api
                .delete(&format!("{}/{NAME_PREFIX}{index}", queue.workspaces))?;
        }

        self.wait_for("empty its apply queue", |play| {
            let workspaces = list(play.api, &queue.workspaces)?;
            let mut names = workspaces
                .iter()
                .map(|workspace| text(&workspace["metadata"]["name"]));
            Ok(!names.any(|name| name.starts_with(NAME_PREFIX)))
        })
    }
}
