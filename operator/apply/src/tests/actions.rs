//! Tests of action invocations.

use ashlar_diag::Severity;
use ashlar_funcs::EmptyContext;
use ashlar_plan::{Invocation, Trigger};
use ashlar_port::{
    AppliedObject, ApplyRequest, CallFailure, Deferred, ImportRequest, ImportedObject, MoveRequest,
    MovedObject, NoProgress, OpenedResource, OutputSink, PlanRequest, PlannedObject, ProviderDiag,
    ProviderFunctionError, ProviderResponse, Providers, ReadDataRequest, ReadRequest, RefreshedObject,
    RenewedResource, StopFlag, UpgradeRequest,
};
use ashlar_value::{
    Type, Value,
    schema::{Attribute, AttributeType, Block, ProviderSchema, Schema},
};
use async_trait::async_trait;

use super::*;

/// A provider whose only action returns the given diagnostics.
#[derive(Clone)]
struct ActionProvider(Vec<ProviderDiag>);

fn schema() -> Arc<ProviderSchema> {
    let target = Attribute {
        ty: AttributeType::Plain(Type::String),
        required: true,
        optional: false,
        computed: false,
        sensitive: false,
        write_only: false,
        deprecated: None,
    };
    let block = Block {
        attributes: [(Arc::from("target"), target)].into(),
        ..Block::default()
    };
    let pot = Schema {
        version: 0,
        block: Block::default(),
        identity: None,
    };
    Arc::new(ProviderSchema {
        actions: [(Arc::from("kiln_fire"), block)].into(),
        resources: [(Arc::from("kiln_pot"), pot)].into(),
        ..ProviderSchema::default()
    })
}

#[async_trait]
impl Providers for ActionProvider {
    async fn schema(&self, _: &ashlar_addr::Provider) -> Result<Arc<ProviderSchema>, Diags> {
        Ok(schema())
    }

    async fn start(&self, _: &ashlar_addr::Provider) -> Result<Arc<dyn Provider>, Diags> {
        Ok(Arc::new(self.clone()))
    }
}

#[async_trait]
impl Provider for ActionProvider {
    async fn schema(&self) -> Result<Arc<ProviderSchema>, Diags> {
        Ok(schema())
    }

    async fn validate_provider(&self, _: &Value) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn configure(&self, _: &Value, _: bool) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn validate_resource(&self, _: &str, _: &Value) -> Vec<ProviderDiag> {
        unreachable!()
    }

    async fn validate_data(&self, _: &str, _: &Value) -> Vec<ProviderDiag> {
        unreachable!()
    }

    async fn validate_ephemeral(&self, _: &str, _: &Value) -> Vec<ProviderDiag> {
        unreachable!()
    }

    async fn open_ephemeral(&self, _: &str, _: &Value, _: bool) -> ProviderResponse<OpenedResource> {
        unreachable!()
    }

    async fn renew_ephemeral(&self, _: &str, _: &[u8]) -> ProviderResponse<RenewedResource> {
        unreachable!()
    }

    async fn close_ephemeral(&self, _: &str, _: &[u8]) -> Vec<ProviderDiag> {
        unreachable!()
    }

    async fn validate_action(&self, _: &str, _: &Value) -> Vec<ProviderDiag> {
        unreachable!()
    }

    async fn plan_action(&self, _: &str, _: &Value) -> ProviderResponse<Option<Deferred>> {
        unreachable!()
    }

    async fn invoke_action(&self, _: &str, config: &Value, output: OutputSink<'_>) -> Vec<ProviderDiag> {
        assert!(config.is_wholly_known());
        output("working");
        self.0.clone()
    }

    async fn upgrade_state(&self, _: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>> {
        unreachable!()
    }

    async fn upgrade_identity(&self, _: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>> {
        unreachable!()
    }

    async fn read(&self, _: ReadRequest<'_>) -> ProviderResponse<RefreshedObject> {
        unreachable!()
    }

    async fn move_state(&self, _: MoveRequest<'_>) -> ProviderResponse<MovedObject> {
        unreachable!()
    }

    async fn import(
        &self,
        _: ImportRequest<'_>,
    ) -> ProviderResponse<(Vec<ImportedObject>, Option<Deferred>)> {
        unreachable!()
    }

    async fn plan(&self, _: PlanRequest<'_>) -> ProviderResponse<PlannedObject> {
        unreachable!()
    }

    async fn apply(&self, _: ApplyRequest<'_>) -> ProviderResponse<AppliedObject> {
        unreachable!()
    }

    async fn read_data(&self, _: ReadDataRequest<'_>) -> ProviderResponse<(Option<Value>, Option<Deferred>)> {
        unreachable!()
    }

    async fn call_function(&self, _: &str, _: &[Value]) -> Result<Value, ProviderFunctionError> {
        unreachable!()
    }

    async fn stop(&self) {}

    async fn close(&self) {}
}

const CONFIG: &str = "action \"kiln_fire\" \"f\" {\n  config {\n    target = \"x\"\n  }\n}\nresource \"kiln_pot\" \"a\" {\n  \
                      lifecycle {\n    action_trigger {\n      events = [before_create]\n      actions = \
                      [action.kiln_fire.f]\n      condition = 1 == 2\n    }\n  }\n}\n";

/// Invokes an action that was planned with `target`, and asserts the diagnostic summaries and the journal.
fn check(
    response: Vec<ProviderDiag>,
    target: &str,
    trigger: Option<Trigger>,
    expected: &[&str],
    journal: &str,
) {
    let tree = load(CONFIG);
    let invocation = Invocation {
        action: "action.kiln_fire.f".parse().unwrap(),
        trigger,
        provider: "provider[\"registry.terraform.io/hashicorp/kiln\"]"
            .parse()
            .unwrap(),
        config: Value::object([("target", Value::string(target))]),
    };
    let ops = [
        Op::Configure(invocation.provider.clone()),
        Op::Action(invocation.action.config()),
        Op::Invoke(0),
    ];
    let step = |(at, op): (u32, Op)| Step {
        op,
        after: (0..at).map(StepId).collect(),
    };
    let state = ashlar_state::State {
        lineage: "l".to_owned(),
        serial: 1,
        ..Default::default()
    };
    let schemas: Schemas = [(invocation.provider.provider.clone(), schema())].into();
    let plan = Plan {
        previous_state: state.clone(),
        prior_state: state,
        invocations: vec![invocation],
        ..plan((0..).zip(ops).map(step).collect())
    };
    let store = FakeStore::default();
    let applied = futures::executor::block_on(apply(Inputs {
        plan: &plan,
        variables: &plan.variables,
        tree: &tree,
        schemas: &schemas,
        providers: &ActionProvider(response),
        provisioners: &NoProvisioners,
        caps: &EmptyContext,
        outside: &store,
        progress: &NoProgress,
        store: &store,
        stop: &StopFlag::new(),
        patience: GracePeriods::default(),
        terraform_version: "1.15.5",
    }));
    let summaries: Vec<_> = applied.diags.iter().map(|diag| &*diag.summary).collect();
    assert_eq!((&*summaries, &*store.journal_summary()), (expected, journal));
    assert_eq!(applied.counts.invoked, usize::from(!applied.diags.has_errors()));
}

fn diag(severity: Severity, fault: Option<CallFailure>) -> ProviderDiag {
    ProviderDiag {
        severity,
        summary: "Hot".to_owned(),
        detail: String::new(),
        path: None,
        fault,
    }
}

#[test]
fn intent_stays_pending_unless_the_outcome_is_known() {
    let ended = "action.kiln_fire.f? action.kiln_fire.f";
    check(Vec::new(), "x", None, &[], ended);
    let warned = vec![diag(Severity::Warning, None)];
    check(warned, "x", None, &["Warning when invoking action"], ended);
    let failed = vec![diag(Severity::Error, None)];
    check(failed, "x", None, &["Error when invoking action"], ended);
    let not_sent = vec![diag(Severity::Error, Some(CallFailure::NotAsked))];
    check(not_sent, "x", None, &["Error when invoking action"], ended);
    let died = vec![diag(Severity::Error, Some(CallFailure::NotHeard))];
    check(
        died,
        "x",
        None,
        &["Error when invoking action"],
        "action.kiln_fire.f?",
    );
}

#[test]
fn action_that_differs_from_the_plan_is_not_invoked() {
    let differs = "Provider produced inconsistent final plan";
    check(Vec::new(), "y", None, &[differs], "");
    let trigger = Trigger {
        resource: "kiln_pot.a".parse().unwrap(),
        block: 0,
        at: 0,
        event: ashlar_config::TriggerEvent::BeforeCreate,
    };
    let changed = "Condition changed evaluation during apply";
    check(Vec::new(), "x", Some(trigger), &[changed], "");
}
