//! Plans and applies configurations against a provider in memory.

pub(super) mod provider;

use std::collections::BTreeSet;

use ashlar_addr::ResourceInstance;
use ashlar_config::{ModuleRequest, ModuleResolver, ResolvedModule};
use ashlar_plan::{Engine, Hooks, PlanResult, Values, fetch_schemas, plan_with_hooks};
use futures::executor::block_on;

use self::provider::{Backend, FakeProvider};
use super::*;
use crate::{apply_with_hooks, find_missing_objects};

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

#[derive(Default)]
pub(super) struct Stack<B> {
    pub(super) provider: FakeProvider<B>,
    pub(super) state: State,
    pub(super) options: Options,
}

impl<B: Backend> Stack<B> {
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

    pub(super) fn plan_with(&self, text: &str, hooks: &dyn Hooks) -> PlanResult {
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
        block_on(plan_with_hooks(inputs, hooks))
    }

    /// Applies a plan of `text`, and continues with the resulting state.
    pub(super) fn apply_with(
        &mut self,
        text: &str,
        plan: &Plan,
        hooks: &dyn Hooks,
        store: &dyn RunStore,
        stop: &StopFlag,
    ) -> ApplyResult {
        let (tree, schemas) = self.load(text);
        let inputs = Inputs {
            plan,
            variables: &plan.variables,
            tree: &tree,
            schemas: &schemas,
            providers: &self.provider,
            provisioners: &NoProvisioners,
            caps: &EmptyContext,
            outside: &NullHost,
            progress: &NoProgress,
            store,
            stop,
            patience: GracePeriods::default(),
            terraform_version: "1.15.5",
        };
        let applied = block_on(apply_with_hooks(inputs, hooks));
        self.state = applied.state.clone();
        applied
    }

    pub(super) fn find_missing(&self, text: &str, plan: &Plan) -> Result<Vec<ResourceInstance>, Diags> {
        let (tree, schemas) = self.load(text);
        let options = &plan.options;
        let values = Values::new(
            &tree,
            &plan.variables,
            &schemas,
            &options.workspace,
            None,
            &EmptyContext,
        );
        let engine = Engine::new(
            &tree,
            values,
            &schemas,
            &self.provider,
            &NullHost,
            &NoProgress,
            options,
        );
        block_on(find_missing_objects(&engine, plan, None))
    }
}
