//! Lines of a journal: JSON, each with its number and a checksum.
//!
//! A line is a *record* or a *basis*. A record is an intent, which precedes a provider call, an outcome, which follows
//! the call, or a move. A basis names a saved state over which the records can be replayed.
//!
//! ```text
//! {"n":1,"sum":"...","line":{"intent":{"address":"random_pet.name","action":"create"}}}
//! ```

use ashlar_addr::{DeposedKey, ResourceInstance};
use ashlar_diag::{Diag, Diags};
use ashlar_port::{ActionInvocation, Intent, Moved, Outcome, Record, Subject};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use sha2::{Digest, Sha256};

#[derive(Serialize, Deserialize)]
struct Envelope<'a> {
    #[serde(rename = "n")]
    number: u64,
    sum: String,
    #[serde(borrow)]
    line: &'a RawValue,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Line<'a> {
    Intent {
        address: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        deposed: Option<String>,
        action: String,
    },
    Outcome {
        address: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        deposed: Option<String>,
        #[serde(borrow, default, skip_serializing_if = "Option::is_none")]
        object: Option<&'a RawValue>,
    },
    /// An object was deposed or restored. `from` and `to` are deposed keys, and `None` means the current object.
    Moved {
        address: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        from: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        to: Option<String>,
        #[serde(borrow)]
        object: &'a RawValue,
    },
    /// The state with the digest `state` already contains the records up to the number `covered`.
    Basis { state: String, covered: u64 },
    /// An action is about to be invoked. `by` is the resource instance whose change triggers the action, if any.
    Invoking {
        action: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        by: Option<String>,
    },
    /// An action has finished.
    Invoked {
        action: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        by: Option<String>,
    },
}

/// The value of [`Intent::action`] for an action invocation.
pub(super) const INVOKE: &str = "invoke";

pub(super) fn basis(number: u64, state: &str, covered: u64) -> Result<Vec<u8>, Diags> {
    let state = state.to_owned();
    write(number, &Line::Basis { state, covered })
}

pub(super) fn record(number: u64, record: &Record) -> Result<Vec<u8>, Diags> {
    let line = match record {
        Record::Intent(Intent { subject, action }) => match subject {
            Subject::Object(address, deposed) => Line::Intent {
                address: address.to_string(),
                deposed: deposed.map(|key| key.to_string()),
                action: action.clone(),
            },
            Subject::Action(ActionInvocation { action, by }) => Line::Invoking {
                action: action.to_string(),
                by: by.as_ref().map(ToString::to_string),
            },
        },
        Record::Outcome(Outcome { subject, object }) => match subject {
            Subject::Object(address, deposed) => Line::Outcome {
                address: address.to_string(),
                deposed: deposed.map(|key| key.to_string()),
                object: object
                    .as_deref()
                    .map(serde_json::from_slice)
                    .transpose()
                    .map_err(|_| encoding_error())?,
            },
            Subject::Action(ActionInvocation { action, by }) => Line::Invoked {
                action: action.to_string(),
                by: by.as_ref().map(ToString::to_string),
            },
        },
        Record::Moved(moved) => Line::Moved {
            address: moved.address.to_string(),
            from: moved.from.map(|key| key.to_string()),
            to: moved.to.map(|key| key.to_string()),
            object: serde_json::from_slice(&moved.object).map_err(|_| encoding_error())?,
        },
    };
    write(number, &line)
}

fn write(number: u64, line: &Line<'_>) -> Result<Vec<u8>, Diags> {
    let line = serde_json::value::to_raw_value(line).map_err(|_| encoding_error())?;
    // An indented object would split the record across lines.
    if line.get().contains('\n') {
        return Err(encoding_error());
    }

    let envelope = Envelope {
        number,
        sum: checksum(number, line.get()),
        line: &line,
    };
    let mut bytes = Vec::with_capacity(line.get().len() + 64);
    serde_json::to_writer(&mut bytes, &envelope).map_err(|_| encoding_error())?;
    bytes.push(b'\n');
    Ok(bytes)
}

/// A state that the journal can be replayed over.
pub(super) struct Basis {
    pub(super) digest: String,
    /// The number of the last record that the state contains.
    pub(super) covered: u64,
}

impl Basis {
    pub(super) fn new(digest: &str, covered: u64) -> Self {
        let digest = digest.to_owned();
        Self { digest, covered }
    }
}

/// A decoded line.
pub(super) enum Entry {
    Record(Record),
    Basis(Basis),
}

/// Verifies and decodes a line. Returns its sequence number and content. The error completes a sentence about the line.
pub(super) fn read(bytes: &[u8]) -> Result<(u64, Entry), &'static str> {
    let Envelope { number, sum, line } =
        serde_json::from_slice(bytes).map_err(|_| "is not a journal record")?;
    if checksum(number, line.get()) != sum {
        return Err("has an incorrect checksum");
    }

    let line: Line<'_> = serde_json::from_str(line.get()).map_err(|_| "contains an unrecognized record")?;
    let record = match line {
        Line::Basis {
            state: digest,
            covered,
        } => return Ok((number, Entry::Basis(Basis { digest, covered }))),
        Line::Intent {
            address,
            deposed,
            action,
        } => {
            let subject = Subject::Object(read_address(&address)?, read_deposed(deposed.as_deref())?);
            Record::Intent(Intent { subject, action })
        }
        Line::Outcome {
            address,
            deposed,
            object,
        } => {
            let object = object.map(|object| object.get().as_bytes().to_vec());
            let subject = Subject::Object(read_address(&address)?, read_deposed(deposed.as_deref())?);
            Record::Outcome(Outcome { subject, object })
        }
        Line::Invoking { action, by } => {
            let subject = read_invocation(&action, by.as_deref())?;
            let action = INVOKE.to_owned();
            Record::Intent(Intent { subject, action })
        }
        Line::Invoked { action, by } => {
            let subject = read_invocation(&action, by.as_deref())?;
            let object = None;
            Record::Outcome(Outcome { subject, object })
        }
        Line::Moved {
            address,
            from,
            to,
            object,
        } => Record::Moved(Moved {
            address: read_address(&address)?,
            from: read_deposed(from.as_deref())?,
            to: read_deposed(to.as_deref())?,
            object: object.get().as_bytes().to_vec(),
        }),
    };
    Ok((number, Entry::Record(record)))
}

fn read_invocation(action: &str, by: Option<&str>) -> Result<Subject, &'static str> {
    let action = action.parse().map_err(|_| "has an invalid action address")?;
    let by = by.map(read_address).transpose()?;
    Ok(Subject::Action(ActionInvocation { action, by }))
}

fn read_address(text: &str) -> Result<ResourceInstance, &'static str> {
    text.parse()
        .map_err(|_| "has an invalid resource instance address")
}

fn read_deposed(key: Option<&str>) -> Result<Option<DeposedKey>, &'static str> {
    key.map(str::parse)
        .transpose()
        .map_err(|_| "has an invalid deposed key")
}

fn checksum(number: u64, line: &str) -> String {
    let digest = Sha256::new()
        .chain_update(number.to_be_bytes())
        .chain_update(line)
        .finalize();
    let prefix = u64::from_be_bytes(std::array::from_fn(|index| digest[index]));
    format!("{prefix:016x}")
}

fn encoding_error() -> Diags {
    Diag::error(
        "Failed to write the journal",
        "A journal record could not be encoded as one line of JSON. This is a bug in Ashlar.",
    )
    .into()
}
