//! Applies that fail, with a caller that wants the state to remember it.

mod missing;
mod server;
mod updates;

use ashlar_plan::{Action, Hooks, NoHooks};

use self::server::Server;
use super::*;

type Stack = stack::Stack<Server>;

struct Unattended;

impl Hooks for Unattended {
    fn remembers_failures(&self) -> bool {
        true
    }
}

impl Stack {
    fn applied(text: &str) -> Self {
        let mut stack = Self::default();
        assert!(stack.converge(text));
        stack
    }

    fn server(&self) -> parking_lot::MutexGuard<'_, Server> {
        self.provider.0.lock()
    }

    fn planned(&self, text: &str) -> Plan {
        let result = self.plan_with(text, &Unattended);
        assert!(!result.diags.has_errors(), "{}\n{text}", result.diags);
        result.plan.unwrap()
    }

    /// Plans and applies once. Returns whether that succeeded.
    fn converge(&mut self, text: &str) -> bool {
        self.converge_with(text, &Unattended)
    }

    fn converge_with(&mut self, text: &str, hooks: &dyn Hooks) -> bool {
        let plan = self.plan_with(text, hooks).plan.unwrap();
        let applied = self.apply_with(text, &plan, hooks, &NullHost, &StopFlag::new());
        self.state = ashlar_state::read(&ashlar_state::write(&self.state, "1.15.5").unwrap()).unwrap();
        !applied.diags.has_errors()
    }

    fn addresses(&self) -> Vec<String> {
        self.state
            .objects()
            .map(|(address, ..)| address.to_string())
            .collect()
    }

    fn has_unconfirmed_update(&self) -> bool {
        self.state
            .objects()
            .any(|(.., object)| object.has_unconfirmed_update())
    }
}

fn actions(plan: &Plan) -> Vec<Action> {
    plan.changes.iter().map(|change| change.action).collect()
}
