//! Plans and applies ephemeral resources and write-only arguments. The `how` argument controls the fake provider.

mod unknown_variables;

use std::task::Poll;

use ashlar_plan::{FunctionResults, Mode, fetch_schemas, wire};
use ashlar_port::{
    ApplyRequest, CallFailure, Deferred, ImportRequest, ImportedObject, MoveRequest, MovedObject,
    OpenedResource, PlanRequest, PlannedObject, ProviderDiag, ProviderFunctionError, ProviderResponse,
    ReadDataRequest, ReadRequest, RefreshedObject, RenewedResource, UpgradeRequest,
};
use ashlar_value::{
    Type, json,
    schema::{Attribute, AttributeType, Block, Schema},
};
use parking_lot::Mutex;

use super::*;

const PREAMBLE: &str = "terraform {\n  required_providers {\n    f = { source = \"t.test/t/f\" }\n  }\n}\n";

/// Records provider calls and writes. Its clock advances only while a task waits.
#[derive(Default)]
struct TestHost {
    calls: Mutex<Vec<String>>,
    /// All bytes written to the journal and the state.
    stored: Mutex<Vec<u8>>,
    now: Mutex<u64>,
    stop: StopFlag,
    /// The subjects of intents without an outcome.
    pending: Mutex<Vec<String>>,
}

impl TestHost {
    fn record(&self, call: impl Into<String>) {
        self.calls.lock().push(call.into());
    }

    async fn wait(&self, ms: u64) {
        let until = *self.now.lock() + ms;
        futures::future::poll_fn(|context| {
            let mut now = self.now.lock();
            if *now >= until {
                return Poll::Ready(());
            }
            *now += 10;
            context.waker().wake_by_ref();
            Poll::Pending
        })
        .await;
    }
}

#[async_trait]
impl HostServices for TestHost {
    fn now(&self) -> String {
        "2026-01-02T03:04:05Z".to_owned()
    }

    fn unix_ms(&self) -> u64 {
        *self.now.lock()
    }

    fn uuid(&self) -> String {
        "u".to_owned()
    }

    fn deposed_key(&self) -> ashlar_addr::DeposedKey {
        ashlar_addr::DeposedKey(7)
    }

    fn monotonic_ms(&self) -> u64 {
        *self.now.lock()
    }

    async fn pause(&self, ms: u64) {
        self.wait(ms).await;
    }
}

#[async_trait]
impl RunStore for TestHost {
    async fn journal(&self, records: Vec<Record>) -> Result<(), Diags> {
        for record in records {
            match record {
                Record::Intent(intent) => self.pending.lock().push(format!("{:?}", intent.subject)),
                Record::Outcome(outcome) => {
                    let subject = format!("{:?}", outcome.subject);
                    self.pending.lock().retain(|pending| *pending != subject);
                    self.stored.lock().extend(outcome.object.unwrap_or_default());
                }
                Record::Moved(_) => {}
            }
        }
        Ok(())
    }

    async fn save(&self, state: Vec<u8>, _: usize) -> Result<(), Diags> {
        self.stored.lock().extend(state);
        Ok(())
    }
}

struct FakeProvider(Arc<TestHost>);

#[async_trait]
impl Providers for FakeProvider {
    async fn schema(&self, _: &ashlar_addr::Provider) -> Result<Arc<ProviderSchema>, Diags> {
        Ok(schema())
    }

    async fn start(&self, _: &ashlar_addr::Provider) -> Result<Arc<dyn Provider>, Diags> {
        Ok(Arc::new(FakeProvider(self.0.clone())))
    }
}

fn schema() -> Arc<ProviderSchema> {
    let block = |names: &[&str]| {
        let attribute = |name: &str| Attribute {
            ty: AttributeType::Plain(Type::String),
            required: false,
            optional: name != "token",
            computed: name == "token",
            sensitive: false,
            write_only: name == "secret",
            deprecated: None,
        };
        Schema {
            block: Block {
                attributes: names
                    .iter()
                    .map(|name| (Arc::from(*name), attribute(name)))
                    .collect(),
                ..Block::default()
            },
            ..Schema::default()
        }
    };
    Arc::new(ProviderSchema {
        provider: block(&["key"]),
        resources: [("f_box".into(), block(&["name", "how", "secret"]))].into(),
        ephemeral_resources: [("f_key".into(), block(&["name", "how", "token"]))].into(),
        ..ProviderSchema::default()
    })
}

fn error(summary: &str) -> ProviderDiag {
    ProviderDiag {
        severity: ashlar_diag::Severity::Error,
        summary: summary.to_owned(),
        detail: String::new(),
        path: None,
        fault: None,
    }
}

fn text(object: &Value, name: &str) -> String {
    let attribute = object.attr(name);
    let attribute = attribute.as_ref().and_then(Value::as_str);
    attribute.map_or_else(String::new, ToString::to_string)
}

fn with_attribute(object: &Value, name: &str, value: Value) -> Value {
    let mut attrs = object.as_entries().cloned().unwrap_or_default();
    attrs.insert(name.into(), value);
    Value::object_of(attrs)
}

/// Sets the write-only attribute to null, unless `how` requests a leak in this phase.
fn response_object(object: &Value, phase: &str) -> Value {
    let leaks = text(object, "how") == phase;
    let secret = if leaks {
        Value::string("leaked")
    } else {
        Value::null(Type::String)
    };
    if object.is_null() {
        object.clone()
    } else {
        with_attribute(object, "secret", secret)
    }
}

#[async_trait]
impl Provider for FakeProvider {
    async fn schema(&self) -> Result<Arc<ProviderSchema>, Diags> {
        Ok(schema())
    }

    async fn validate_provider(&self, _: &Value) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn configure(&self, config: &Value, _: bool) -> Vec<ProviderDiag> {
        let key = text(config, "key");
        if !key.is_empty() {
            self.0.record(format!("configure {key}"));
        }
        Vec::new()
    }

    async fn validate_resource(&self, _: &str, _: &Value) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn validate_data(&self, _: &str, _: &Value) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn validate_ephemeral(&self, _: &str, _: &Value) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn open_ephemeral(&self, _: &str, config: &Value, _: bool) -> ProviderResponse<OpenedResource> {
        let (name, how) = (text(config, "name"), text(config, "how"));
        self.0.record(format!("open {name}"));
        let result = if how == "invalid" {
            with_attribute(config, "name", Value::string("x"))
        } else {
            config.clone()
        };
        let renews = how.starts_with("renew");
        ProviderResponse {
            value: OpenedResource {
                result: Some(with_attribute(
                    &result,
                    "token",
                    Value::string(format!("token-{name}")),
                )),
                private: format!("{name} {how}").into_bytes(),
                renew_at: renews.then(|| self.0.unix_ms() + 200),
                deferred: (how == "defers").then_some(Deferred::AbsentPrereq),
            },
            diags: (how == "fails")
                .then(|| error("Cannot open"))
                .into_iter()
                .collect(),
        }
    }

    async fn renew_ephemeral(&self, _: &str, private: &[u8]) -> ProviderResponse<RenewedResource> {
        let private = String::from_utf8_lossy(private).into_owned();
        self.0.record(format!("renew {private}"));
        ProviderResponse {
            diags: private
                .ends_with("renew-fails")
                .then(|| error("Cannot renew"))
                .into_iter()
                .collect(),
            value: RenewedResource {
                private: format!("{private}!").into_bytes(),
                // Always request another renewal immediately.
                renew_at: Some(0),
            },
        }
    }

    async fn close_ephemeral(&self, _: &str, private: &[u8]) -> Vec<ProviderDiag> {
        self.0
            .record(format!("close {}", String::from_utf8_lossy(private)));
        Vec::new()
    }

    async fn validate_action(&self, _: &str, _: &Value) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn plan_action(&self, _: &str, _: &Value) -> ProviderResponse<Option<Deferred>> {
        ProviderResponse::ok(None)
    }

    async fn invoke_action(&self, _: &str, _: &Value, _: ashlar_port::OutputSink<'_>) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn upgrade_state(&self, request: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>> {
        let ty = schema().resources.get("f_box").unwrap().block.ty();
        let object = json::decode(request.json, &ty).unwrap();
        ProviderResponse::ok(Some(response_object(&object, "leaks in upgrade")))
    }

    async fn upgrade_identity(&self, _: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>> {
        ProviderResponse::ok(None)
    }

    async fn read(&self, request: ReadRequest<'_>) -> ProviderResponse<RefreshedObject> {
        ProviderResponse::ok(RefreshedObject {
            state: Some(response_object(request.current, "leaks in read")),
            private: Vec::new(),
            identity: None,
            deferred: None,
        })
    }

    async fn move_state(&self, _: MoveRequest<'_>) -> ProviderResponse<MovedObject> {
        ProviderResponse::ok(MovedObject::default())
    }

    async fn import(
        &self,
        request: ImportRequest<'_>,
    ) -> ProviderResponse<(Vec<ImportedObject>, Option<Deferred>)> {
        let object = Value::object([
            ("name", Value::string("b")),
            ("how", Value::null(Type::String)),
            ("secret", Value::string("leaked")),
        ]);
        let imported = ImportedObject {
            kind: request.kind.to_owned(),
            state: Some(object),
            private: Vec::new(),
            identity: None,
        };
        ProviderResponse::ok((vec![imported], None))
    }

    async fn plan(&self, request: PlanRequest<'_>) -> ProviderResponse<PlannedObject> {
        ProviderResponse::ok(PlannedObject {
            state: Some(response_object(request.proposed, "leaks in plan")),
            requires_replace: Vec::new(),
            private: Vec::new(),
            identity: None,
            legacy_type_system: false,
            deferred: None,
        })
    }

    async fn apply(&self, request: ApplyRequest<'_>) -> ProviderResponse<ashlar_port::AppliedObject> {
        let object = if request.planned.is_null() {
            request.prior
        } else {
            request.planned
        };
        let (name, how) = (text(object, "name"), text(object, "how"));
        self.0
            .record(format!("change {name} with {:?}", text(request.config, "secret")));
        match &*how {
            "is slow" => self.0.wait(900).await,
            "is stopped" => {
                self.0.stop.set();
                self.0.wait(900).await;
            }
            _ => {}
        }
        let fault = match &*how {
            "is not sent" => Some(CallFailure::NotAsked),
            "is not answered" => Some(CallFailure::NotHeard),
            _ => None,
        };
        if fault.is_some() {
            return ProviderResponse {
                value: ashlar_port::AppliedObject {
                    state: None,
                    private: Vec::new(),
                    identity: None,
                    legacy_type_system: false,
                },
                diags: vec![ProviderDiag {
                    fault,
                    ..error("Cannot ask")
                }],
            };
        }
        self.0.record(format!("changed {name}"));
        let fails = how == "fails";
        let state = response_object(request.planned, "leaks in apply");
        ProviderResponse {
            value: ashlar_port::AppliedObject {
                state: Some(if fails { Value::null(object.ty()) } else { state }),
                private: Vec::new(),
                identity: None,
                legacy_type_system: false,
            },
            diags: fails.then(|| error("Cannot change")).into_iter().collect(),
        }
    }

    async fn read_data(&self, _: ReadDataRequest<'_>) -> ProviderResponse<(Option<Value>, Option<Deferred>)> {
        ProviderResponse::ok((None, None))
    }

    async fn call_function(&self, _: &str, _: &[Value]) -> Result<Value, ProviderFunctionError> {
        Ok(Value::dynamic())
    }

    async fn stop(&self) {
        self.0.record("stop");
    }

    async fn close(&self) {}
}

/// The result of a plan and, if it succeeded, of its apply.
struct TestRun {
    calls: Vec<String>,
    summaries: Vec<String>,
    state: State,
    uncertain: usize,
}

fn plan_text(
    text: &str,
    state: &State,
    options: Options,
    variables: BTreeMap<Arc<str>, Value>,
    providers: &FakeProvider,
) -> (Tree, Schemas, Option<Plan>, Diags) {
    let mut sources = Sources::new();
    let files = vec![("main.tf".into(), format!("{PREAMBLE}{text}").into())];
    let (tree, errors) = ashlar_config::load(
        files,
        Dialect::Terraform,
        &Default::default(),
        &mut (),
        &mut sources,
    );
    assert!(errors.is_empty(), "{errors}");
    let schemas = futures::executor::block_on(fetch_schemas(&tree, state, providers)).unwrap();
    let planned = futures::executor::block_on(ashlar_plan::plan(ashlar_plan::Inputs {
        query: false,
        tree: &tree,
        files: Vec::new(),
        packages: BTreeMap::new(),
        variables,
        given_again: Default::default(),
        state: state.clone(),
        options,
        schemas: &schemas,
        providers,
        pins: Vec::new(),
        caps: &EmptyContext,
        outside: &*providers.0,
        progress: &NoProgress,
        timestamp: String::new(),
        generate: None,
        checked: Default::default(),
        refused: BTreeMap::new(),
        places: Default::default(),
    }));
    (tree, schemas, planned.plan, planned.diags)
}

/// Plans and applies, and asserts that no ephemeral or write-only value was stored.
fn run(text: &str, state: State, mode: Mode) -> TestRun {
    let host = Arc::new(TestHost::default());
    let (providers, variables) = (FakeProvider(host.clone()), BTreeMap::new());
    let options = Options {
        mode,
        ..Options::default()
    };
    let (tree, schemas, plan, diags) = plan_text(text, &state, options, variables.clone(), &providers);
    let mut summaries: Vec<String> = diags.iter().map(|diag| diag.summary.to_string()).collect();
    let mut after = state;
    let bytes = plan.as_ref().map(|plan| wire::encode(plan, "1.15.5").unwrap());
    if let Some(plan) = plan.filter(|plan| !plan.errored) {
        assert_eq!(plan.functions, FunctionResults::default());
        host.record("applying");
        let plan = wire::decode(bytes.as_ref().unwrap()).unwrap();
        let applied = futures::executor::block_on(apply(Inputs {
            plan: &plan,
            variables: &variables,
            tree: &tree,
            schemas: &schemas,
            providers: &providers,
            provisioners: &crate::tests::fake::NoProvisioners,
            caps: &EmptyContext,
            outside: &*host,
            progress: &NoProgress,
            store: &*host,
            stop: &host.stop,
            patience: GracePeriods::default(),
            terraform_version: "1.15.5",
        }));
        summaries.extend(applied.diags.iter().map(|diag| diag.summary.to_string()));
        after = applied.state;
    }
    let stored = [
        bytes.unwrap_or_default(),
        std::mem::take(&mut *host.stored.lock()),
    ]
    .concat();
    let stored = String::from_utf8_lossy(&stored);
    assert!(!stored.contains("token-"), "a token is stored");
    assert!(!stored.contains("leaked"), "a write-only value is stored");
    let calls = std::mem::take(&mut *host.calls.lock());
    TestRun {
        calls,
        summaries,
        state: after,
        uncertain: host.pending.lock().len(),
    }
}

const KEY: &str = "ephemeral \"f_key\" \"k\" {\n  name = \"k\"\n  how = \"HOW\"\n}\n";
const BOX: &str =
    "resource \"f_box\" \"b\" {\n  name = \"b\"\n  secret = ephemeral.f_key.k.token\n  how = \"HOW\"\n}\n";

fn key(how: &str) -> String {
    KEY.replace("HOW", how)
}

fn with_box(how: &str) -> String {
    BOX.replace("HOW", how)
}

fn run_from_empty_state(text: &str) -> TestRun {
    run(text, State::default(), Mode::Normal)
}

#[test]
fn resource_is_opened_and_closed_in_both_phases_and_never_stored() {
    let result = run_from_empty_state(&format!("{}{}", key(""), with_box("")));
    assert_eq!(result.summaries, [""; 0]);
    let expected = [
        "open k",
        "close k ",
        "applying",
        "open k",
        "change b with \"token-k\"",
        "changed b",
        "close k ",
    ];
    assert_eq!(result.calls, expected);
}

#[test]
fn resource_is_renewed_during_a_slow_change_and_closed_with_its_original_data() {
    let result = run_from_empty_state(&format!("{}{}", key("renews"), with_box("is slow")));
    assert_eq!(result.summaries, [""; 0]);
    let started = result
        .calls
        .iter()
        .position(|call| call.starts_with("change b"))
        .unwrap();
    let done = result.calls.iter().position(|call| call == "changed b").unwrap();
    let renewals = done - started - 1;
    // Renewals are rate-limited, although the provider requests them continuously.
    assert!((2..=9).contains(&renewals), "{:?}", result.calls);
    let renewed = format!("renew k renews{}", "!".repeat(renewals - 1));
    assert!(result.calls.contains(&renewed), "{:?}", result.calls);
    assert_eq!(result.calls.last().map(String::as_str), Some("close k renews"));
}

#[test]
fn failed_renewal_is_not_retried() {
    let result = run_from_empty_state(&format!("{}{}", key("renew-fails"), with_box("is slow")));
    assert_eq!(result.summaries, [""; 0]);
    let count = |call: &str| result.calls.iter().filter(|entry| *entry == call).count();
    assert_eq!(
        (count("renew k renew-fails"), count("close k renew-fails")),
        (1, 2)
    );
}

#[test]
fn resources_are_closed_after_an_error() {
    let result = run_from_empty_state(&format!("{}{}", key(""), with_box("fails")));
    assert_eq!(result.summaries, ["Cannot change"]);
    assert_eq!(result.calls.last().map(String::as_str), Some("close k "));
    // A resource with an invalid result was still opened, and must be closed.
    let result = run_from_empty_state(&key("invalid"));
    assert_eq!(
        result.summaries,
        ["Provider produced invalid ephemeral resource instance"]
    );
    assert_eq!(result.calls, ["open k", "close k invalid"]);
    for (how, summary) in [
        ("fails", "Cannot open"),
        (
            "defers",
            "Provider deferred changes when Terraform did not allow deferrals",
        ),
    ] {
        let result = run_from_empty_state(&key(how));
        assert_eq!(
            (result.summaries, result.calls),
            (vec![summary.to_owned()], vec!["open k".to_owned()])
        );
    }
}

#[test]
fn only_an_unanswered_call_is_uncertain() {
    for (how, uncertain) in [("is not sent", 0), ("is not answered", 1), ("fails", 0)] {
        let result = run_from_empty_state(&with_box(how).replace("ephemeral.f_key.k.token", "null"));
        assert_eq!(
            (result.summaries.len(), result.uncertain),
            (1, uncertain),
            "{how}: {:?}",
            result.summaries
        );
        assert!(result.state.resources.is_empty(), "{how}");
    }
}

#[test]
fn only_an_unanswered_delete_is_uncertain() {
    for (how, uncertain) in [("is not sent", 0), ("is not answered", 1), ("fails", 0)] {
        let mut state = run_from_empty_state(&BOX.replace("ephemeral.f_key.k.token", "null")).state;
        // Set `how` only in the state, because it would also fail the creation.
        let resource = state.resources.values_mut().next().unwrap();
        let instance = resource.instances.values_mut().next().unwrap();
        let object = Arc::make_mut(instance.current.as_mut().unwrap());
        let attributes = String::from_utf8_lossy(&object.attributes).replace("HOW", how);
        object.attributes = attributes.into_bytes().into();
        let result = run("", state, Mode::Normal);
        assert_eq!(
            (result.summaries.len(), result.uncertain),
            (1, uncertain),
            "{how}: {:?}",
            result.summaries
        );
        assert_eq!(result.state.objects().count(), 1, "{how}");
    }
}

#[test]
fn resources_are_closed_after_a_stop() {
    let after = "resource \"f_box\" \"c\" {\n  name = f_box.b.name\n  secret = ephemeral.f_key.k.token\n}\n";
    let result = run_from_empty_state(&format!("{}{}{after}", key("renews"), with_box("is stopped")));
    assert!(
        !result.calls.iter().any(|call| call.starts_with("change c")),
        "{:?}",
        result.calls
    );
    assert_eq!(result.calls.last().map(String::as_str), Some("close k renews"));
    assert!(result.calls.contains(&"stop".to_owned()));
}

#[test]
fn destroy_reopens_resources_that_configure_a_provider() {
    let text = format!(
        "{}provider \"f\" {{\n  alias = \"k\"\n  key = ephemeral.f_key.k.token\n}}\n\
         resource \"f_box\" \"b\" {{\n  provider = f.k\n  name = \"b\"\n}}\n",
        key("")
    );
    let first = run_from_empty_state(&text);
    assert_eq!(first.summaries, [""; 0]);
    let result = run(&text, first.state, Mode::Destroy);
    assert_eq!(result.summaries, [""; 0]);
    let once = ["open k", "configure token-k"];
    let expected = [
        &once[..],
        &["close k "],
        &once,
        &["close k ", "applying"],
        &once,
        &["change b with \"\"", "changed b", "close k "],
    ];
    assert_eq!(result.calls, expected.concat());
}

#[test]
fn provider_must_not_return_write_only_values() {
    let config = |how: &str| {
        format!("resource \"f_box\" \"b\" {{\n  name = \"b\"\n  secret = \"s\"\n  how = \"{how}\"\n}}\n")
    };
    for (how, summary) in [
        ("leaks in plan", "Provider produced invalid plan"),
        ("leaks in apply", "Provider produced invalid object"),
    ] {
        assert_eq!(run_from_empty_state(&config(how)).summaries, [summary], "{how}");
    }
    for (how, summary) in [
        ("leaks in read", "Provider produced invalid object"),
        ("leaks in upgrade", "Invalid resource state upgrade"),
    ] {
        let first = run_from_empty_state(&config(how));
        assert_eq!(first.summaries, [""; 0], "{how}");
        assert_eq!(
            run(&config(how), first.state, Mode::Normal).summaries,
            [summary],
            "{how}"
        );
    }
    let import = format!("{}import {{\n  to = f_box.b\n  id = \"b\"\n}}\n", config(""));
    let summaries = run_from_empty_state(&import).summaries;
    assert_eq!(
        summaries,
        ["Import returned a non-null value for a write-only attribute"]
    );
}
