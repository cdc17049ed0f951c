//! Compares plans that have a minimal refresh with full ones, over states that real applies have written.

mod cases;
mod generated;
mod provider;

use std::collections::BTreeSet;

use ashlar_config::{ModuleRequest, ModuleResolver, ResolvedModule};
use ashlar_plan::{
    Hooks, RefreshReport, RefreshScope,
    digest::{Seed, digest},
    fetch_schemas, plan_with_hooks,
};
use futures::executor::block_on;
use parking_lot::Mutex;

use self::provider::FakeProvider;
use super::*;

const CHILD: &str = r#"
variable "name" {}
variable "input" { default = null }
resource "f_box" "inner" {
  name  = var.name
  input = var.input
}
output "constant" { value = 1 }
output "name" { value = f_box.inner.name }
"#;

struct ChildResolver;

impl ModuleResolver for ChildResolver {
    fn find(&mut self, _: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags> {
        Ok(ResolvedModule {
            files: vec![("m/main.tf".into(), CHILD.into())],
            folder: "m".into(),
        })
    }
}

struct ScopeHooks(RefreshScope, Mutex<RefreshReport>);

impl Hooks for ScopeHooks {
    fn refresh_scope(&self) -> RefreshScope {
        self.0
    }

    fn refresh_finished(&self, report: RefreshReport) {
        *self.1.lock() = report;
    }
}

#[derive(Default)]
struct Stack {
    provider: FakeProvider,
    state: State,
    options: Options,
}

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
    /// A semicolon in `text` stands for a line break.
    fn load(&self, text: &str) -> (Tree, Schemas) {
        let files = vec![("main.tf".into(), text.replace(';', "\n").into())];
        let (tree, errors) = ashlar_config::load(
            files,
            Dialect::Terraform,
            &BTreeMap::new(),
            &mut ChildResolver,
            &mut Sources::new(),
        );
        assert!(!errors.has_errors(), "{errors}\n{text}");
        let schemas = block_on(fetch_schemas(&tree, &self.state, &self.provider)).unwrap();
        (tree, schemas)
    }

    fn plan(&self, text: &str, scope: RefreshScope) -> Planned {
        let (tree, schemas) = self.load(text);
        let inputs = ashlar_plan::Inputs {
            query: false,
            tree: &tree,
            files: Vec::new(),
            packages: BTreeMap::new(),
            variables: BTreeMap::new(),
            given_again: BTreeSet::new(),
            state: self.state.clone(),
            options: self.options.clone(),
            schemas: &schemas,
            providers: &self.provider,
            pins: Vec::new(),
            caps: &EmptyContext,
            outside: &FakeStore::default(),
            progress: &NoProgress,
            timestamp: String::new(),
            generate: None,
            checked: Diags::new(),
            refused: BTreeMap::new(),
            places: Default::default(),
        };
        self.provider.0.lock().calls.clear();
        self.provider.0.lock().starts = 0;
        let hooks = ScopeHooks(scope, Mutex::default());
        let result = block_on(plan_with_hooks(inputs, &hooks));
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
        let (tree, schemas) = self.load(text);
        let Planned { plan, diags, .. } = self.plan(text, scope);
        assert!(!plan.errored, "{diags}\n{text}");
        let applied = block_on(apply(Inputs {
            plan: &plan,
            variables: &plan.variables,
            tree: &tree,
            schemas: &schemas,
            providers: &self.provider,
            provisioners: &NoProvisioners,
            caps: &EmptyContext,
            outside: &NullHost,
            progress: &NoProgress,
            store: &NullHost,
            stop: &StopFlag::new(),
            patience: GracePeriods::default(),
            terraform_version: "1.15.5",
        }));
        assert!(!applied.diags.has_errors(), "{}\n{text}", applied.diags);
        self.state = applied.state;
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
