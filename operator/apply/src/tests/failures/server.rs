//! A server of named accounts, and a provider that misreports them in the ways that real providers do.
//!
//! An account has a readable `size`, and a `secret` and a `pin` that cannot be read. It is renamed in place. The computed
//! attribute `status` is its ID, which equals its name.

use std::collections::BTreeMap;

use ashlar_diag::Severity;
use ashlar_port::{
    AppliedObject, ApplyRequest, PlanRequest, ProviderDiag, ProviderResponse, ReadRequest, RefreshedObject,
};
use ashlar_value::{Path, Type, Value};

use crate::tests::stack::provider::{Backend, block};

/// The arguments of an account, other than its name.
pub(super) type Account = BTreeMap<&'static str, String>;

/// In this order, an update writes the arguments that it changes.
const WRITES: [&str; 4] = ["name", "size", "secret", "pin"];

#[derive(Default)]
pub(super) struct Server {
    pub(super) accounts: BTreeMap<String, Account>,
    /// Whether reads find nothing, and writes fail.
    pub(super) is_down: bool,
    /// Whether a read selects the account by its name instead of its ID.
    pub(super) reads_by_name: bool,
    /// Makes the next read fail.
    pub(super) drops_read: bool,
    /// Makes the next update fail.
    pub(super) failure: Option<Failure>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Failure {
    /// How many of [`WRITES`] take effect.
    pub(super) writes: usize,
    pub(super) response: Response,
}

/// What a failed update returns.
#[derive(Clone, Copy, Debug)]
pub(super) enum Response {
    /// The planned values, and the ID that the account has now.
    Planned,
    /// The planned values and the new ID, even if the rename was rolled back.
    PlannedWithNewId,
    Prior,
    Nothing,
}

impl Response {
    pub(super) const ALL: [Self; 4] = [Self::Planned, Self::PlannedWithNewId, Self::Prior, Self::Nothing];
}

fn text(object: &Value, name: &str) -> Option<String> {
    Some(object.attr(name)?.as_str()?.to_string())
}

fn with(object: &Value, name: &str, value: Option<&String>) -> Value {
    let mut attributes = object.as_entries().unwrap().clone();
    attributes.insert(
        name.into(),
        value.map_or(Value::null(Type::String), Value::string),
    );
    Value::object_of(attributes)
}

fn respond(state: Option<Value>, error: Option<&str>) -> ProviderResponse<AppliedObject> {
    let mut response = ProviderResponse::ok(AppliedObject {
        state,
        private: b"private".to_vec(),
        identity: None,
        legacy_type_system: true,
    });
    response.diags.extend(error.map(diagnostic));
    response
}

fn diagnostic(summary: &str) -> ProviderDiag {
    ProviderDiag {
        severity: Severity::Error,
        summary: summary.to_owned(),
        detail: String::new(),
        path: None,
        fault: None,
    }
}

impl Server {
    fn key(&self, object: &Value) -> String {
        text(object, if self.reads_by_name { "name" } else { "status" }).unwrap_or_default()
    }

    fn create(&mut self, planned: &Value) -> ProviderResponse<AppliedObject> {
        let name = text(planned, "name").unwrap();
        if self.is_down || self.accounts.contains_key(&name) {
            return respond(Some(Value::null(planned.ty())), Some("Cannot create"));
        }

        let arguments = WRITES[1..]
            .iter()
            .filter_map(|name| Some((*name, text(planned, name)?)));
        self.accounts.insert(name.clone(), arguments.collect());
        respond(Some(with(planned, "status", Some(&name))), None)
    }

    fn update(&mut self, prior: &Value, planned: &Value) -> ProviderResponse<AppliedObject> {
        let (old, new) = (text(prior, "name").unwrap(), text(planned, "name").unwrap());
        let is_taken = old != new && self.accounts.contains_key(&new);
        let mut failure = self.failure.take();
        if self.is_down || is_taken || !self.accounts.contains_key(&old) {
            let response = failure.map_or(Response::Planned, |failure| failure.response);
            failure = Some(Failure { writes: 0, response });
        }

        let mut id = old.clone();
        for name in &WRITES[..failure.map_or(WRITES.len(), |failure| failure.writes)] {
            if *name == "name" {
                let account = self.accounts.remove(&old).unwrap();
                self.accounts.insert(new.clone(), account);
                id.clone_from(&new);
            } else if text(prior, name) != text(planned, name) {
                let account = self.accounts.get_mut(&id).unwrap();
                account.insert(name, text(planned, name).unwrap());
            }
        }

        let state = match failure.map(|failure| failure.response) {
            None | Some(Response::Planned) => Some(with(planned, "status", Some(&id))),
            Some(Response::PlannedWithNewId) => Some(with(planned, "status", Some(&new))),
            Some(Response::Prior) => Some(prior.clone()),
            Some(Response::Nothing) => None,
        };
        respond(state, failure.map(|_| "Cannot update"))
    }
}

impl Backend for Server {
    const ARGUMENTS: &[&str] = &WRITES;

    fn read(&mut self, request: ReadRequest<'_>) -> ProviderResponse<RefreshedObject> {
        assert_eq!(request.private, b"private");
        let key = self.key(request.current);
        let state = match self.accounts.get(&key).filter(|_| !self.is_down) {
            Some(account) => {
                let named = with(&with(request.current, "name", Some(&key)), "status", Some(&key));
                with(&named, "size", account.get("size"))
            }
            None => Value::null(block::<Self>().ty()),
        };
        let mut response = ProviderResponse::ok(RefreshedObject {
            state: Some(state),
            private: request.private.to_vec(),
            identity: None,
            deferred: None,
        });
        if std::mem::take(&mut self.drops_read) {
            response.diags.push(diagnostic("Cannot read"));
        }
        response
    }

    fn apply(&mut self, request: ApplyRequest<'_>) -> ProviderResponse<AppliedObject> {
        if request.prior.is_null() {
            return self.create(request.planned);
        }
        assert_eq!(request.private, b"private");
        if !request.planned.is_null() {
            return self.update(request.prior, request.planned);
        }

        let key = self.key(request.prior);
        let is_refused = self.is_down || text(request.prior, "size").is_some_and(|size| size == "locked");
        if !is_refused {
            self.accounts.remove(&key);
        }
        respond(
            Some(request.planned.clone()),
            is_refused.then_some("Cannot delete"),
        )
    }

    /// The `pin` can only increase.
    fn requires_replace(&self, request: &PlanRequest<'_>) -> Vec<Path> {
        let decreases =
            !request.prior.is_null() && text(request.proposed, "pin") < text(request.prior, "pin");
        Vec::from_iter(decreases.then(|| Path::root().attr("pin")))
    }
}
