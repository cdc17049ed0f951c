//! Tests of the conversion of moved objects.

use std::sync::atomic::{AtomicUsize, Ordering};

use ashlar_addr::ProviderConfig;
use ashlar_diag::{Severity, Sources};
use ashlar_port::ProviderDiag;
use ashlar_state::{Identity, Status};
use ashlar_value::{
    Type, Value,
    schema::{Attribute, AttributeType, Block, ProviderSchema},
};
use async_trait::async_trait;

use super::*;

const UNSUPPORTED: &str = "Unsupported `moved` across resource types";
const FLAT: &str = "Unsupported state for a move";
const INVALID: &str = "Provider returned invalid value";
const NOT_STARTED: &str = "Not started";

/// Counts the attempts to start a provider, all of which fail.
#[derive(Default)]
struct FailingProviders(AtomicUsize);

#[async_trait]
impl Providers for FailingProviders {
    async fn schema(&self, _: &Provider) -> Result<Arc<ProviderSchema>, Diags> {
        unreachable!()
    }

    async fn start(&self, _: &Provider) -> Result<Arc<dyn ashlar_port::Provider>, Diags> {
        self.0.fetch_add(1, Ordering::Relaxed);
        Err(Diag::error(NOT_STARTED, "").into())
    }
}

fn span() -> Span {
    let mut sources = Sources::new();
    let file = sources.add("main.tf", "a");
    Span::new(file, 0, 1)
}

fn provider(name: &str) -> Provider {
    format!("x.test/a/{name}").parse().unwrap()
}

fn address(text: &str) -> ResourceInstance {
    text.parse().unwrap()
}

fn schema() -> Schema {
    let attribute = |write_only| Attribute {
        ty: AttributeType::Plain(Type::String),
        required: false,
        optional: true,
        computed: false,
        sensitive: false,
        write_only,
        deprecated: None,
    };
    let attributes = [
        (Arc::from("id"), attribute(false)),
        (Arc::from("secret"), attribute(true)),
    ];
    Schema {
        version: 7,
        block: Block {
            attributes: attributes.into(),
            ..Block::default()
        },
        identity: None,
    }
}

fn stored() -> Object {
    Object {
        schema_version: 2,
        attributes: br#"{"old":"x"}"#.to_vec().into(),
        is_flat: false,
        sensitive: Vec::new(),
        private: b"old".to_vec().into(),
        status: Status::Tainted,
        dependencies: vec![address("pot.other").resource.config()].into(),
        create_before_destroy: true,
        skip_destroy: true,
        identity: Some(Identity {
            version: 3,
            json: br#"{"name":"x"}"#.to_vec().into(),
        }),
    }
}

fn summaries(diags: &Diags) -> Vec<&str> {
    diags.iter().map(|diag| &*diag.summary).collect()
}

/// Moves instances of `pot.a` from provider `kiln` to `to`, and asserts the errors and the number of provider starts.
/// `flat` has an element for each instance.
#[track_caller]
fn check(flat: &[bool], (destination, to): (&str, &str), expected: &[&str], starts: usize) {
    let source: ProviderConfig = r#"provider["x.test/a/kiln"]"#.parse().unwrap();
    let mut state = State::default();
    let mut routes = Vec::new();
    for (index, &is_flat) in flat.iter().enumerate() {
        let from = address(&format!("pot.a[{index}]"));
        state.set(
            &from,
            None,
            &source,
            Some(Arc::new(Object { is_flat, ..stored() })),
        );
        routes.push((from, address(&format!("{to}[{index}]"))));
    }
    let schemas = [("kiln", true), ("oven", true), ("plain", false)].map(|(name, move_resource_state)| {
        let offered = ProviderSchema {
            resources: [(Arc::from("pot"), schema()), (Arc::from("jar"), schema())].into(),
            move_resource_state,
            ..ProviderSchema::default()
        };
        (provider(name), Arc::new(offered))
    });
    let providers = FailingProviders::default();
    let (converted, errors) = futures::executor::block_on(convert_objects(
        &routes,
        &provider(destination),
        span(),
        &state,
        &Schemas::from(schemas),
        &mut LastProcess::new(&providers),
    ));
    assert!(converted.is_empty());
    assert_eq!(summaries(&errors), expected);
    assert_eq!(providers.0.load(Ordering::Relaxed), starts);
}

#[test]
fn provider_starts_once_and_only_for_a_new_type_or_provider() {
    check(&[false, true], ("kiln", "pot.b"), &[], 0);
    check(&[false; 3], ("kiln", "jar.a"), &[NOT_STARTED], 1);
    check(&[false; 3], ("oven", "pot.b"), &[NOT_STARTED], 1);
}

#[test]
fn each_object_reports_its_first_failed_check() {
    check(&[true], ("plain", "cup.a"), &[UNSUPPORTED], 0);
    check(&[true], ("kiln", "cup.a"), &["Invalid resource type"], 0);
    check(&[true, true], ("kiln", "jar.a"), &[FLAT, FLAT], 0);
    check(&[true, false], ("kiln", "jar.a"), &[FLAT, NOT_STARTED], 1);
}

fn with_conversion(object: &Object, test: impl FnOnce(&Conversion<'_>)) {
    test(&Conversion {
        object,
        from: &address("pot.a"),
        to: &address("jar.a"),
        source: "x.test/a/kiln".to_owned(),
        destination: &provider("oven"),
        span: span(),
    });
}

fn response(id: Value, secret: Option<&str>, identity: Option<Value>) -> ProviderResponse<MovedObject> {
    let secret = secret.map_or_else(|| Value::null(Type::String), Value::string);
    ProviderResponse::ok(MovedObject {
        state: Some(Value::object([("id", id), ("secret", secret)])),
        private: b"new".to_vec(),
        identity,
    })
}

#[test]
fn request_describes_the_stored_object() {
    let mut object = stored();
    with_conversion(&object, |conversion| {
        let request = conversion.request(&object.private);
        assert_eq!(request.source_provider, "x.test/a/kiln");
        assert_eq!(
            (request.source_kind, request.kind, request.version),
            ("pot", "jar", 2)
        );
        assert_eq!(
            (request.json, request.private),
            (&*object.attributes, &*object.private)
        );
        assert_eq!(request.identity, Some((3, br#"{"name":"x"}"#.as_slice())));
    });
    object.identity.as_mut().unwrap().json = Arc::default();
    with_conversion(&object, |conversion| {
        assert_eq!(conversion.request(&object.private).identity, None)
    });
}

#[test]
fn converted_object_retains_its_lifecycle_metadata() {
    let expected = Object {
        schema_version: 7,
        attributes: br#"{"id":"x","secret":null}"#.to_vec().into(),
        private: b"new".to_vec().into(),
        identity: None,
        ..stored()
    };
    with_conversion(&stored(), |conversion| {
        let converted = conversion.accept(response(Value::string("x"), None, None), &schema());
        assert_eq!(converted.unwrap(), expected);
    });
}

#[test]
fn invalid_responses_are_rejected() {
    with_conversion(&stored(), |conversion| {
        let rejects = |response: ProviderResponse<MovedObject>, summary: &str| {
            let errors = conversion.accept(response, &schema()).unwrap_err();
            assert_eq!(summaries(&errors), [summary]);
            assert!(
                errors
                    .iter()
                    .all(|error| error.subject.is_some() == (summary == INVALID))
            );
        };
        let (known, unknown) = (|| Value::string("x"), || Value::unknown(Type::String));
        let mut empty = ProviderResponse::ok(MovedObject::default());
        rejects(empty.clone(), INVALID);
        empty.value.state = Some(Value::null(schema().block.ty()));
        rejects(empty.clone(), INVALID);
        empty.diags.push(ProviderDiag {
            severity: Severity::Error,
            summary: "Rejected".into(),
            detail: String::new(),
            path: None,
            fault: None,
        });
        rejects(empty, "Rejected");
        rejects(response(known(), Some("s"), None), INVALID);
        rejects(response(unknown(), None, Some(unknown())), INVALID);
        rejects(
            response(known(), None, Some(unknown())),
            "Provider produced invalid identity",
        );
    });
}
