//! The requests and responses of provider calls.

use std::fmt;

use ashlar_diag::Severity;
use ashlar_value::{Path, Value};

/// A diagnostic from a provider. The engine adds the source location.
#[derive(Clone, Debug, PartialEq)]
pub struct ProviderDiag {
    /// Error or warning.
    pub severity: Severity,
    /// A short description of the problem.
    pub summary: String,
    /// The full explanation, which may be empty.
    pub detail: String,
    /// The attribute that the diagnostic refers to.
    pub path: Option<Path>,
    /// Set if the call itself failed, for example because the plugin crashed or its response was malformed.
    pub fault: Option<CallFailure>,
}

/// How a provider call failed. Crash safety: an implementation that is in doubt must report `NotHeard`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallFailure {
    /// The request was never sent, so the provider changed nothing.
    NotAsked,
    /// The request may have been sent, but no valid response arrived. The provider may have changed infrastructure.
    NotHeard,
}

/// Whether a call either received a response, even an error, or was never sent.
///
/// Crash safety: if this is `false`, the provider may have made a change that the engine cannot see.
pub fn is_outcome_known(diags: &[ProviderDiag]) -> bool {
    diags.iter().all(|diag| diag.fault != Some(CallFailure::NotHeard))
}

/// The result of a provider call and its diagnostics. After an error, `value` may contain a partial result.
#[derive(Clone, Debug)]
pub struct ProviderResponse<T> {
    /// The result.
    pub value: T,
    /// The diagnostics, in the provider's order.
    pub diags: Vec<ProviderDiag>,
}

impl<T> ProviderResponse<T> {
    /// Creates a response without diagnostics.
    pub fn ok(value: T) -> Self {
        let diags = Vec::new();
        Self { value, diags }
    }

    /// Whether any diagnostic is an error.
    pub fn has_errors(&self) -> bool {
        self.diags.iter().any(|diag| diag.severity == Severity::Error)
    }
}

/// The reason why a provider deferred an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the plugin protocol defines these names")]
pub enum Deferred {
    Unknown,
    ResourceConfigUnknown,
    ProviderConfigUnknown,
    AbsentPrereq,
}

/// A request to upgrade a stored object to the current schema.
#[derive(Clone)]
pub struct UpgradeRequest<'a> {
    /// Resource type.
    pub kind: &'a str,
    /// Schema version the object was stored with.
    pub version: i64,
    /// The object as JSON, in that schema version.
    pub json: &'a [u8],
    /// Whether `json` is a flat map of strings from Terraform 0.11 or earlier.
    pub is_flat: bool,
}

/// A request to convert an object from another resource type or provider.
#[derive(Clone)]
pub struct MoveRequest<'a> {
    /// The address of the provider that currently manages the object.
    pub source_provider: &'a str,
    /// The current resource type.
    pub source_kind: &'a str,
    /// Schema version the object was stored with.
    pub version: i64,
    /// The object as JSON, in that schema version.
    pub json: &'a [u8],
    /// The provider's private data.
    pub private: &'a [u8],
    /// The schema version and JSON encoding of the object's identity.
    pub identity: Option<(i64, &'a [u8])>,
    /// The target resource type.
    pub kind: &'a str,
}

/// An object that was moved to another type.
#[derive(Clone, Default)]
pub struct MovedObject {
    /// The converted object, or `None` if the provider omitted it.
    pub state: Option<Value>,
    /// Private data to store with the object.
    pub private: Vec<u8>,
    /// The resource identity.
    pub identity: Option<Value>,
}

/// A request to import an existing object.
#[derive(Clone)]
pub struct ImportRequest<'a> {
    /// Resource type.
    pub kind: &'a str,
    /// The object to import.
    pub of: ImportKey<'a>,
    /// Whether the provider may defer.
    pub deferral_allowed: bool,
}

/// Identifies an object to import.
#[derive(Clone, Copy)]
pub enum ImportKey<'a> {
    /// An import ID.
    Id(&'a str),
    /// A resource identity.
    Identity(&'a Value),
}

/// An object that was found for an import.
#[derive(Clone)]
pub struct ImportedObject {
    /// Resource type.
    pub kind: String,
    /// The attributes, which may be incomplete, or `None` if the provider omitted them.
    pub state: Option<Value>,
    /// Private data to store with the object.
    pub private: Vec<u8>,
    /// The resource identity.
    pub identity: Option<Value>,
}

/// A request to refresh an object.
#[derive(Clone)]
pub struct ReadRequest<'a> {
    /// Resource type.
    pub kind: &'a str,
    /// The object as last known.
    pub current: &'a Value,
    /// The provider's private data.
    pub private: &'a [u8],
    /// The resource identity.
    pub identity: Option<&'a Value>,
    /// Whether the provider may defer.
    pub deferral_allowed: bool,
    /// The `provider_meta` block of the declaring module, if it has one.
    pub meta: Option<&'a Value>,
}

/// The result of refreshing an object.
#[derive(Clone, Default)]
pub struct RefreshedObject {
    /// The object: null if it no longer exists, or `None` if the provider omitted it.
    pub state: Option<Value>,
    /// Private data to store with the object.
    pub private: Vec<u8>,
    /// The resource identity.
    pub identity: Option<Value>,
    /// The reason, if the provider deferred the operation.
    pub deferred: Option<Deferred>,
}

/// A request to plan the change of one resource instance.
#[derive(Clone)]
pub struct PlanRequest<'a> {
    /// Resource type.
    pub kind: &'a str,
    /// Prior state; null to create.
    pub prior: &'a Value,
    /// Proposed new state; null to delete.
    pub proposed: &'a Value,
    /// Configuration; null to delete.
    pub config: &'a Value,
    /// The provider's private data from the prior state.
    pub private: &'a [u8],
    /// Identity of the prior state.
    pub identity: Option<&'a Value>,
    /// Whether the provider may defer.
    pub deferral_allowed: bool,
    /// The `provider_meta` block of the declaring module, if it has one.
    pub meta: Option<&'a Value>,
}

/// A provider's plan for one resource instance.
#[derive(Clone, Default)]
pub struct PlannedObject {
    /// The planned new state, or `None` if the provider omitted it.
    pub state: Option<Value>,
    /// Paths whose change forces replacement.
    pub requires_replace: Vec<Path>,
    /// Private data to pass to the apply call.
    pub private: Vec<u8>,
    /// The planned identity.
    pub identity: Option<Value>,
    /// Whether the provider uses the legacy SDK, whose inconsistent results are tolerated.
    pub legacy_type_system: bool,
    /// The reason, if the provider deferred the operation.
    pub deferred: Option<Deferred>,
}

/// A request to apply a planned change.
#[derive(Clone)]
pub struct ApplyRequest<'a> {
    /// Resource type.
    pub kind: &'a str,
    /// Prior state.
    pub prior: &'a Value,
    /// Planned state.
    pub planned: &'a Value,
    /// Configuration.
    pub config: &'a Value,
    /// The private data from the plan call.
    pub private: &'a [u8],
    /// The planned identity.
    pub identity: Option<&'a Value>,
    /// The `provider_meta` block of the declaring module, if it has one.
    pub meta: Option<&'a Value>,
}

/// The result of applying a change.
#[derive(Clone, Default)]
pub struct AppliedObject {
    /// The new state, or `None` if the provider omitted it.
    pub state: Option<Value>,
    /// Private data to store with the object.
    pub private: Vec<u8>,
    /// The resource identity.
    pub identity: Option<Value>,
    /// Whether the provider uses the legacy SDK, whose inconsistent results are tolerated.
    pub legacy_type_system: bool,
}

/// A request to read a data source.
#[derive(Clone)]
pub struct ReadDataRequest<'a> {
    /// Data source type.
    pub kind: &'a str,
    /// Configuration, wholly known.
    pub config: &'a Value,
    /// Whether the provider may defer.
    pub deferral_allowed: bool,
    /// The `provider_meta` block of the declaring module, if it has one.
    pub meta: Option<&'a Value>,
}

/// A request to list the existing objects of a type, including unmanaged ones.
#[derive(Clone)]
pub struct ListRequest<'a> {
    /// Resource type.
    pub kind: &'a str,
    /// The value of the `config` block, wholly known.
    pub config: &'a Value,
    /// Whether to return each object's attributes in addition to its identity.
    pub with_objects: bool,
    /// The maximum number of results. The call returns as soon as it has this many.
    pub limit: u64,
}

/// One result of a list request.
#[derive(Clone)]
pub struct ListedObject {
    /// The resource identity.
    pub identity: Value,
    /// A human-readable name from the provider.
    pub display_name: String,
    /// The attributes, if they were requested and the provider returned them.
    pub object: Option<Value>,
}

/// An ephemeral resource that was opened.
#[derive(Clone, Default)]
pub struct OpenedResource {
    /// The resource's value, or `None` if the provider omitted it.
    pub result: Option<Value>,
    /// Private data to pass to the first renewal and to the close call.
    pub private: Vec<u8>,
    /// The time of the next renewal, in milliseconds since the Unix epoch. `None` means that none is needed.
    pub renew_at: Option<u64>,
    /// The reason, if the provider deferred the operation.
    pub deferred: Option<Deferred>,
}

/// An ephemeral resource that was renewed.
#[derive(Clone, Default)]
pub struct RenewedResource {
    /// Private data to pass to the next renewal.
    pub private: Vec<u8>,
    /// The time of the next renewal, as in [`OpenedResource::renew_at`].
    pub renew_at: Option<u64>,
}

/// An error from a provider-defined function.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProviderFunctionError {
    /// The index of the invalid argument, as reported by the provider.
    pub argument: Option<i64>,
    /// The provider's message, or a description of why the call failed.
    pub message: String,
}

/// Implements `Debug` to print only the type name, because requests and responses may contain secrets.
macro_rules! redacted_debug {
    ($($name:ident $(<$lifetime:lifetime>)?),* $(,)?) => {
        $(impl fmt::Debug for $name $(<$lifetime>)? {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(concat!(stringify!($name), "(…)"))
            }
        })*
    };
}

redacted_debug! {
    UpgradeRequest<'_>, MoveRequest<'_>, ImportRequest<'_>, ImportKey<'_>, ReadRequest<'_>,
    PlanRequest<'_>, ApplyRequest<'_>, ReadDataRequest<'_>, ListRequest<'_>,
    MovedObject, ImportedObject, RefreshedObject, PlannedObject, AppliedObject, ListedObject,
    OpenedResource, RenewedResource,
}
