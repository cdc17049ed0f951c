//! The stored form of a plan: MessagePack, versioned.
//!
//! The model's types do not implement serde traits, so changing them does not change the format. The `…Wire` types
//! define it. A struct is stored as an array of its fields, so their order matters and their names do not.
//!
//! The bytes contain secrets in plain text, which the caller must protect. A plan with another format version is rejected.
//!
//! | Module | Contents |
//! |---|---|
//! | `change`, `change_list` | One change, output or invocation, and a streamed list of changes |
//! | `dependencies` | The lists of dependencies that many changes share |
//! | `op` | The operations of steps |
//! | `convert` | Addresses, enums and maps |

use std::{cell::Cell, collections::BTreeMap, mem::take, sync::Arc};

use ashlar_diag::{Diag, Diags};
use ashlar_state::State;
use ashlar_value::Dialect;
use serde::{Deserialize, Serialize};

use crate::model::{
    CallSite, Change, Check, CheckStatus, FunctionResults, LocalFiles, Mode, Options, PackagePin, Plan,
    ProviderPin, Selection, Step, StepId,
    encoding::{ValueWire, corrupt_plan_error, decode_value, encode_value},
};

mod change;
mod change_list;
mod convert;
mod dependencies;
mod op;
#[cfg(test)]
mod tests;

use change::{
    ChangeDecoder, ChangeWire, InvocationWire, OutputWire, decode_deferred, decode_invocation, decode_output,
    encode_change, encode_deferred, encode_invocation, encode_output,
};
use change_list::{ChangeListEncoder, DecodedChanges};
use convert::{
    decode_map, decode_module, decode_variant, encode_map, encode_module, encode_variant, parse, parse_all,
    to_strings,
};
pub(crate) use dependencies::DependenciesWire;
use op::{OpWire, decode_op, encode_op};

/// Increment this for every format change, except for appending a field that has a default.
const FORMAT_VERSION: u32 = 8;
/// The nesting limit, which prevents a corrupt plan from overflowing the stack. Values are embedded as bytes, and have
/// their own limit.
const MAX_DEPTH: usize = 64;

/// The stored form of a plan. `C` is a list of changes: [`ChangeListEncoder`] for writing, and [`DecodedChanges`] for
/// reading.
#[derive(Serialize, Deserialize)]
struct PlanWire<'a, C> {
    format: u32,
    mode: u8,
    refresh: bool,
    replace: Vec<String>,
    parallelism: usize,
    workspace: String,
    dialect: u8,
    config: Vec<(String, String)>,
    modules: Vec<(Vec<String>, String)>,
    packages: Vec<(Vec<String>, PackageWire)>,
    variables: Vec<(String, ValueWire)>,
    #[serde(borrow, with = "serde_bytes")]
    previous_state: &'a [u8],
    #[serde(borrow, with = "serde_bytes")]
    prior_state: &'a [u8],
    changes: C,
    drift: C,
    outputs: Vec<(String, OutputWire)>,
    checks: Vec<CheckWire>,
    /// Each operation, with the steps that it waits for.
    steps: Vec<(OpWire, Vec<u32>)>,
    providers: Vec<ProviderWire>,
    /// The concatenated hashes of function calls and their results.
    #[serde(with = "serde_bytes")]
    functions: Vec<u8>,
    timestamp: String,
    errored: bool,
    invoke: Vec<String>,
    invocations: Vec<InvocationWire>,
    targets: Vec<String>,
    excludes: Vec<String>,
    generated: Vec<(String, String)>,
    /// The names of the ephemeral variables that must be supplied again for the apply.
    given_again: Vec<String>,
    /// The variable values as they were supplied, for display only.
    #[serde(default)]
    given: Vec<(String, ValueWire)>,
    #[serde(default)]
    module_outputs: Vec<(String, Vec<String>)>,
    #[serde(default)]
    allow_deferral: bool,
    #[serde(default)]
    deferred: Vec<(u8, ChangeWire)>,
    #[serde(default)]
    local_files: Option<LocalFilesWire>,
}

#[derive(Serialize, Deserialize)]
struct CheckWire {
    address: String,
    status: u8,
    problems: Vec<String>,
    /// Whether no instance of the declaration was checked, for example because it has `count = 0`.
    vacant: bool,
}

#[derive(Serialize, Deserialize)]
struct ProviderWire {
    provider: String,
    version: String,
    digest: String,
}

#[derive(Serialize, Deserialize)]
struct LocalFilesWire {
    planned_at: i64,
    directory_id: String,
    calls: Vec<FileCallWire>,
}

#[derive(Serialize, Deserialize)]
struct FileCallWire {
    function: String,
    args: Vec<String>,
    location: Option<(String, usize)>,
    is_sensitive: bool,
}

#[derive(Serialize, Deserialize)]
struct PackageWire {
    source: String,
    version: Option<String>,
    revision: String,
    digest: String,
}

const MODES: [Mode; 3] = [Mode::Normal, Mode::Destroy, Mode::RefreshOnly];

const STATUSES: [CheckStatus; 4] = [
    CheckStatus::Pass,
    CheckStatus::Fail,
    CheckStatus::Error,
    CheckStatus::Unknown,
];

/// Writes a plan.
pub fn encode(plan: &Plan, terraform_version: &str) -> Result<Vec<u8>, Diags> {
    write(plan, terraform_version).map_err(write_error)
}

/// Checks that a plan could be stored, usually without encoding it.
///
/// Like [`encode`], it reports outputs that a state cannot contain, and changes, outputs and variables that nest too
/// deeply. It encodes the whole plan only if a value is deeply nested.
pub fn check(plan: &Plan, terraform_version: &str) -> Result<(), Diags> {
    /// Well within the nesting limits of all formats.
    const SAFE_DEPTH: u32 = 16;

    let changes = plan.changes.iter().chain(&plan.drift);
    let objects = changes.flat_map(|change| [&change.before, &change.after]);
    let outputs = plan.outputs.values().map(|output| &output.after);
    let mut values = objects.chain(outputs).chain(plan.variables.values());
    if values.any(|value| value.depth() > SAFE_DEPTH) {
        return encode(plan, terraform_version).map(drop);
    }

    let outputs = State {
        outputs: plan.prior_state.outputs.clone(),
        ..State::default()
    };
    ashlar_state::write(&outputs, terraform_version)
        .map(drop)
        .map_err(write_error)
}

/// Returns the result of encoding and decoding a plan, without ever holding its stored form.
///
/// The stored form omits details of values, such as the precision of numbers. An apply must behave the same whether or
/// not its plan was saved, so a plan that was not saved must lose these details too.
pub fn round_trip(mut plan: Plan, terraform_version: &str) -> Result<Plan, Diags> {
    // Encoding does not alter objects or steps, so they are taken over as they are. It is only necessary to check that
    // the refreshed objects can be encoded.
    if plan.prior_state.resources != plan.previous_state.resources {
        ashlar_state::write_streamed(&plan.prior_state, terraform_version, &mut |_| {})
            .map_err(write_error)?;
    }

    // Only the small remainder of the plan is encoded as a whole.
    let previous_resources = take(&mut plan.previous_state.resources);
    let prior_resources = take(&mut plan.prior_state.resources);
    let changes = take(&mut plan.changes);
    let drift = take(&mut plan.drift);
    let steps = take(&mut plan.steps);

    let mut decoded = Plan {
        changes: round_trip_changes(changes)?,
        drift: round_trip_changes(drift)?,
        steps,
        ..decode(&encode(&plan, terraform_version)?)?
    };
    decoded.previous_state.resources = previous_resources;
    decoded.prior_state.resources = prior_resources;
    Ok(decoded)
}

fn round_trip_changes(mut changes: Vec<Change>) -> Result<Vec<Change>, Diags> {
    let mut decoder = ChangeDecoder::default();
    for change in &mut changes {
        *change = decoder.decode(&encode_change(change).map_err(write_error)?)?;
    }
    Ok(changes)
}

fn write_error(errors: Diags) -> Diags {
    errors.map(|error| {
        let detail = format!("The plan cannot be saved or applied: {}", error.detail);
        Diag::error("Failed to write plan file", detail)
    })
}

fn write(plan: &Plan, terraform_version: &str) -> Result<Vec<u8>, Diags> {
    let previous_state = ashlar_state::write(&plan.previous_state, terraform_version)?;
    let refreshed_state = if plan.prior_state == plan.previous_state {
        None
    } else {
        Some(ashlar_state::write(&plan.prior_state, terraform_version)?)
    };

    // Changes are converted during serialization, whose own error type cannot carry diagnostics.
    let error = &Cell::new(None);
    let wire = PlanWire {
        format: FORMAT_VERSION,
        mode: encode_variant(&MODES, &plan.options.mode),
        refresh: plan.options.refresh,
        allow_deferral: plan.options.allow_deferral,
        replace: to_strings(&plan.options.replace),
        parallelism: plan.options.parallelism,
        workspace: plan.options.workspace.clone(),
        dialect: encode_variant(&Dialect::ALL, &plan.options.dialect),
        config: plan
            .config
            .iter()
            .map(|(name, text)| (name.to_string(), text.to_string()))
            .collect(),
        modules: plan
            .modules
            .iter()
            .map(|(path, directory)| (encode_module(path), directory.to_string()))
            .collect(),
        packages: plan
            .packages
            .iter()
            .map(|(path, pin)| (encode_module(path), encode_package(pin.clone())))
            .collect(),
        variables: encode_map(&plan.variables, encode_value)?,
        previous_state: &previous_state,
        prior_state: refreshed_state.as_ref().unwrap_or(&previous_state),
        changes: ChangeListEncoder {
            changes: &plan.changes,
            error,
        },
        deferred: plan
            .deferred
            .iter()
            .map(encode_deferred)
            .collect::<Result<_, _>>()?,
        drift: ChangeListEncoder {
            changes: &plan.drift,
            error,
        },
        outputs: encode_map(&plan.outputs, encode_output)?,
        checks: plan
            .checks
            .iter()
            .map(|(address, check)| encode_check(address, check))
            .collect(),
        steps: plan
            .steps
            .iter()
            .map(|step| (encode_op(&step.op), step.after.iter().map(|id| id.0).collect()))
            .collect(),
        providers: plan.providers.iter().map(encode_provider).collect(),
        functions: plan.functions.to_bytes(),
        local_files: plan.functions.local_files.clone().map(encode_local_files),
        timestamp: plan.timestamp.clone(),
        errored: plan.errored,
        invoke: to_strings(&plan.options.invoke),
        invocations: plan
            .invocations
            .iter()
            .map(encode_invocation)
            .collect::<Result<_, _>>()?,
        targets: to_strings(&plan.options.selection.targets),
        excludes: to_strings(&plan.options.selection.excludes),
        generated: plan
            .generated
            .iter()
            .map(|(address, block)| (address.to_string(), block.to_string()))
            .collect(),
        given_again: to_strings(&plan.given_again),
        given: encode_map(&plan.given, encode_value)?,
        module_outputs: plan
            .module_outputs
            .iter()
            .map(|(module, names)| (module.to_string(), to_strings(names)))
            .collect(),
    };

    rmp_serde::to_vec(&wire).map_err(|cause| {
        error
            .take()
            .unwrap_or_else(|| corrupt_plan_error(&cause.to_string()))
    })
}

/// Reads a plan.
pub fn decode(bytes: &[u8]) -> Result<Plan, Diags> {
    let mut reader = rmp_serde::Deserializer::from_read_ref(bytes);
    reader.set_max_depth(MAX_DEPTH);
    let wire = PlanWire::<DecodedChanges>::deserialize(&mut reader)
        .map_err(|error| corrupt_plan_error(&error.to_string()))?;
    if wire.format != FORMAT_VERSION {
        return Err(corrupt_plan_error(&format!(
            "its format version is {}, but version {FORMAT_VERSION} is required",
            wire.format
        )));
    }

    let variables = decode_map(wire.variables, decode_value)?;
    let given = decode_map(wire.given, decode_value)?;
    let outputs = decode_map(wire.outputs, decode_output)?;
    let mut checks = BTreeMap::new();
    for check in wire.checks {
        let (address, check) = decode_check(check)?;
        checks.insert(address, check);
    }
    let providers = wire.providers.into_iter().map(decode_provider);
    let steps = wire.steps.into_iter().map(|(op, after)| {
        Ok(Step {
            op: decode_op(op)?,
            after: after.into_iter().map(StepId).collect(),
        })
    });

    let mut functions = FunctionResults::from_bytes(&wire.functions)
        .ok_or_else(|| corrupt_plan_error("the recorded function results are truncated"))?;
    functions.local_files = wire.local_files.map(decode_local_files);

    let previous_state = ashlar_state::read(wire.previous_state)?;
    let mut prior_state = if wire.prior_state == wire.previous_state {
        previous_state.clone()
    } else {
        ashlar_state::read(wire.prior_state)?
    };
    prior_state.share_objects(&previous_state);

    Ok(Plan {
        options: Options {
            mode: decode_variant(&MODES, wire.mode)?,
            refresh: wire.refresh,
            allow_deferral: wire.allow_deferral,
            replace: parse_all(&wire.replace)?,
            parallelism: wire.parallelism,
            workspace: wire.workspace,
            dialect: decode_variant(&Dialect::ALL, wire.dialect)?,
            invoke: parse_all(&wire.invoke)?,
            selection: Selection {
                targets: parse_all(&wire.targets)?,
                excludes: parse_all(&wire.excludes)?,
            },
        },
        config: wire
            .config
            .into_iter()
            .map(|(name, text)| (name.into(), text.into()))
            .collect(),
        modules: wire
            .modules
            .into_iter()
            .map(|(path, directory)| (decode_module(path), directory.into()))
            .collect(),
        packages: wire
            .packages
            .into_iter()
            .map(|(path, pin)| (decode_module(path), decode_package(pin)))
            .collect(),
        variables,
        previous_state,
        prior_state,
        changes: wire.changes.0?,
        deferred: wire
            .deferred
            .iter()
            .map(decode_deferred)
            .collect::<Result<_, _>>()?,
        drift: wire.drift.0?,
        outputs,
        checks,
        steps: steps.collect::<Result<_, Diags>>()?,
        providers: providers.collect::<Result<_, Diags>>()?,
        functions,
        timestamp: wire.timestamp,
        errored: wire.errored,
        invocations: wire
            .invocations
            .iter()
            .map(decode_invocation)
            .collect::<Result<_, _>>()?,
        generated: wire
            .generated
            .into_iter()
            .map(|(address, block)| Ok((parse(&address)?, block.into())))
            .collect::<Result<_, Diags>>()?,
        given_again: wire.given_again.into_iter().map(Arc::from).collect(),
        given,
        module_outputs: wire
            .module_outputs
            .into_iter()
            .map(|(module, names)| Ok((parse(&module)?, names.into_iter().map(Arc::from).collect())))
            .collect::<Result<_, Diags>>()?,
    })
}

fn encode_check(address: &str, check: &Check) -> CheckWire {
    CheckWire {
        address: address.to_owned(),
        status: encode_variant(&STATUSES, &check.status),
        problems: check.problems.clone(),
        vacant: check.vacant,
    }
}

fn decode_check(wire: CheckWire) -> Result<(String, Check), Diags> {
    let check = Check {
        status: decode_variant(&STATUSES, wire.status)?,
        problems: wire.problems,
        vacant: wire.vacant,
    };
    Ok((wire.address, check))
}

fn encode_provider(pin: &ProviderPin) -> ProviderWire {
    ProviderWire {
        provider: pin.provider.to_string(),
        version: pin.version.clone(),
        digest: pin.digest.clone(),
    }
}

fn decode_provider(wire: ProviderWire) -> Result<ProviderPin, Diags> {
    Ok(ProviderPin {
        provider: parse(&wire.provider)?,
        version: wire.version,
        digest: wire.digest,
    })
}

fn encode_local_files(files: LocalFiles) -> LocalFilesWire {
    let calls = files
        .calls
        .into_iter()
        .map(|((function, args), site)| FileCallWire {
            function,
            args,
            location: site.location,
            is_sensitive: site.is_sensitive,
        });
    LocalFilesWire {
        planned_at: files.planned_at,
        directory_id: files.directory_id,
        calls: calls.collect(),
    }
}

fn decode_local_files(wire: LocalFilesWire) -> LocalFiles {
    let calls = wire.calls.into_iter().map(|call| {
        let site = CallSite {
            location: call.location,
            is_sensitive: call.is_sensitive,
        };
        ((call.function, call.args), site)
    });
    LocalFiles {
        planned_at: wire.planned_at,
        directory_id: wire.directory_id,
        calls: calls.collect(),
    }
}

fn encode_package(pin: PackagePin) -> PackageWire {
    PackageWire {
        source: pin.source,
        version: pin.version,
        revision: pin.revision,
        digest: pin.digest,
    }
}

fn decode_package(wire: PackageWire) -> PackagePin {
    PackagePin {
        source: wire.source,
        version: wire.version,
        revision: wire.revision,
        digest: wire.digest,
    }
}
