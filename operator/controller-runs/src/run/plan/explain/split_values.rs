//! Finds the generated ephemeral values that a plan writes to only some of the arguments that use them. Pure.
//!
//! A value is *generated* if two plans get different results from its ephemeral resource. The other arguments then keep
//! the value of an earlier apply, so that, for example, a database and its clients have different passwords.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::ResourceInstance;
use ashlar_api::ChangeCause;
use ashlar_controller_model::reporting::message::join_truncated;
use ashlar_diag::Diag;
use ashlar_provenance::{Delivery, Recipient, SharedValues};

/// Leaves room in a warning for a second list and the remedy.
const MAX_LIST_BYTES: usize = 130;

/// A value that a plan writes to only some of its recipients.
pub(super) struct Split<'a> {
    source: &'a ResourceInstance,
    written: Vec<&'a Recipient>,
    unwritten: Vec<&'a Recipient>,
    /// Whether a later plan writes another value to a deferred recipient.
    is_deferred: bool,
}

/// The splits among `shared`. `second` has the values of another plan. Without it, every value may be generated.
pub(super) fn find<'a>(shared: &'a SharedValues, second: Option<&SharedValues>) -> Vec<Split<'a>> {
    let mut splits = Vec::new();
    for (source, recipients) in shared {
        let is_stored = |recipient: &Recipient, delivery: &Delivery| {
            let again = second.and_then(|second| second.get(source)?.get(recipient));
            again.is_some_and(|again| again.hash == delivery.hash)
        };

        let mut split = Split {
            source,
            written: Vec::new(),
            unwritten: Vec::new(),
            is_deferred: recipients.values().any(|delivery| delivery.is_deferred),
        };
        for (recipient, delivery) in recipients {
            match delivery.is_written {
                _ if is_stored(recipient, delivery) => {}
                true => split.written.push(recipient),
                false => split.unwritten.push(recipient),
            }
        }
        if !split.written.is_empty() && !split.unwritten.is_empty() {
            splits.push(split);
        }
    }
    splits
}

/// The addresses whose writes need approval: all of them in a retry or after a deferral, and otherwise those that correct
/// drift.
pub(super) fn unintended(
    splits: &[Split<'_>],
    causes: &BTreeMap<String, ChangeCause>,
    is_retry: bool,
) -> BTreeSet<String> {
    let is_correction = |address: &String| {
        matches!(
            causes.get(address),
            Some(ChangeCause::Drift | ChangeCause::Missing)
        )
    };

    let mut addresses = BTreeSet::new();
    for split in splits {
        let written = split
            .written
            .iter()
            .map(|recipient| recipient.address.to_string());
        addresses.extend(written.filter(|address| is_retry || split.is_deferred || is_correction(address)));
    }
    addresses
}

impl Split<'_> {
    pub(super) fn warning(&self) -> Diag {
        let list = |recipients: &[&Recipient]| {
            let names = recipients
                .iter()
                .map(|Recipient { address, argument }| format!("{address}.{argument}"));
            join_truncated(&names.collect::<Vec<_>>(), ", ", MAX_LIST_BYTES)
        };
        let detail = format!(
            "{} returns a new value in every apply. The plan writes it to {}, but not to {}. To write one value to all \
             of them, increase the *_wo_version argument of each, or replace them together.",
            self.source,
            list(&self.written),
            list(&self.unwritten)
        );
        Diag::warning("A generated value is split", detail)
    }
}
