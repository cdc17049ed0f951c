//! Objects whose first read after a write changes them, as with providers of the legacy SDK.

use std::collections::BTreeMap;

use ashlar_port::{AppliedObject, ApplyRequest, ProviderResponse, ReadRequest, RefreshedObject};
use ashlar_value::Value;

use crate::tests::stack::provider::{Backend, block};

#[derive(Default)]
pub(super) struct Remote {
    /// The names of the objects that were read, and `close` for each closed ephemeral resource.
    pub(super) calls: Vec<String>,
    pub(super) starts: usize,
    pub(super) schema_version: i64,
    /// The attribute that has changed remotely, by the name of its object. `None` means that the object is missing.
    pub(super) drift: BTreeMap<String, Option<&'static str>>,
}

impl Backend for Remote {
    const ARGUMENTS: &[&str] = &["name", "input", "size"];

    fn read(&mut self, request: ReadRequest<'_>) -> ProviderResponse<RefreshedObject> {
        let mut attributes = request.current.as_entries().unwrap().clone();
        let name = attributes["name"].as_str().unwrap().to_string();
        attributes.insert("status".into(), Value::string(""));
        let drift = self.drift.get(&name).copied();
        if let Some(Some(attribute)) = drift {
            attributes.insert(attribute.into(), Value::string("drifted"));
        }
        self.calls.push(name);
        ProviderResponse::ok(RefreshedObject {
            state: Some(match drift {
                Some(None) => Value::null(block::<Self>().ty()),
                _ => Value::object_of(attributes),
            }),
            private: b"read".to_vec(),
            identity: None,
            deferred: None,
        })
    }

    fn apply(&mut self, request: ApplyRequest<'_>) -> ProviderResponse<AppliedObject> {
        ProviderResponse::ok(AppliedObject {
            state: Some(request.planned.clone()),
            private: Vec::new(),
            identity: None,
            legacy_type_system: true,
        })
    }

    fn schema_version(&self) -> i64 {
        self.schema_version
    }

    fn provider_started(&mut self) {
        self.starts += 1;
    }

    fn ephemeral_closed(&mut self) {
        self.calls.push("close".to_owned());
    }
}
