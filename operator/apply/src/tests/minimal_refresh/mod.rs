//! Compares plans that have a minimal refresh with full ones, over states that real applies have written.

mod cases;
mod generated;
mod remote;

use std::collections::BTreeSet;

use ashlar_plan::{
    Hooks, NoHooks, RefreshReport, RefreshScope,
    digest::{Seed, digest},
};
use parking_lot::Mutex;

use self::remote::Remote;
use super::*;

struct ScopeHooks(RefreshScope, Mutex<RefreshReport>);

impl Hooks for ScopeHooks {
    fn refresh_scope(&self) -> RefreshScope {
        self.0
    }

    fn refresh_finished(&self, report: RefreshReport) {
        *self.1.lock() = report;
    }
}

type Stack = stack::Stack<Remote>;

struct Planned {
    plan: Plan,
    diags: Diags,
    report: RefreshReport,
    calls: Vec<String>,
    starts: usize,
}

impl Planned {
    fn reads(&self) -> BTreeSet<&str> {
        self.calls
            .iter()
            .map(String::as_str)
            .filter(|call| *call != "close")
            .collect()
    }
}

impl Stack {
    fn plan(&self, text: &str, scope: RefreshScope) -> Planned {
        self.provider.0.lock().calls.clear();
        self.provider.0.lock().starts = 0;
        let hooks = ScopeHooks(scope, Mutex::default());
        let result = self.plan_with(text, &hooks);
        let remote = self.provider.0.lock();
        Planned {
            plan: result.plan.unwrap_or_else(|| panic!("{}\n{text}", result.diags)),
            diags: result.diags,
            report: hooks.1.into_inner(),
            calls: remote.calls.clone(),
            starts: remote.starts,
        }
    }

    fn apply(&mut self, text: &str, scope: RefreshScope) {
        let Planned { plan, diags, .. } = self.plan(text, scope);
        assert!(!plan.errored, "{diags}\n{text}");
        let applied = self.apply_with(text, &plan, &NoHooks, &NullHost, &StopFlag::new());
        assert!(!applied.diags.has_errors(), "{}\n{text}", applied.diags);
    }

    /// Plans with [`RefreshScope::Referenced`], and asserts that an approval of that plan covers the full one.
    #[track_caller]
    fn plan_like_full(&self, text: &str) -> Planned {
        let full = self.plan(text, RefreshScope::All).plan;
        let minimal = self.plan(text, RefreshScope::Referenced);
        assert!(!minimal.report.needs_full_plan, "{}\n{text}", minimal.diags);
        let seed = Seed {
            workspace_uid: "uid",
            last_begun: None,
            key: b"key",
        };
        assert_eq!(digest(&minimal.plan, seed), digest(&full, seed), "{text}");
        for mode in [ashlar_addr::Mode::Managed, ashlar_addr::Mode::Data] {
            assert!(full.found_same_objects(&minimal.plan, mode), "{text}");
        }
        assert_eq!(minimal.report.read, minimal.reads().len(), "{text}");
        minimal
    }
}
