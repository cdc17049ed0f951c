//! Recognizes the replacements that a provider asks for, such as that of a certificate which is about to expire. Pure.
//!
//! A provider signals a renewal through its read, so it looks like drift. `spec.driftDetection` treats it as drift too,
//! but it is not described as a change that someone has made.

use ashlar_controller_model::reporting::message::join_truncated;
use ashlar_diag::Diag;
use ashlar_plan::{Action, Change, Reason, Schemas};

use super::attributes::{is_read_only, schema_of};

const MAX_LIST_BYTES: usize = 300;

/// Whether the provider alone asks for `change`, which reverts drift.
pub(in crate::run::plan) fn is_renewal(change: &Change, schemas: &Schemas) -> bool {
    // The objects of these providers exist only in the state. One that is reported as missing has expired.
    if change.action == Action::Create {
        return ["time", "tls"].contains(&&*change.provider.provider.name);
    }

    let Some(block) = schema_of(change, schemas) else {
        return false;
    };
    let mut forcing = change.replace_paths.iter();
    change.reason == Some(Reason::ReplaceBecauseCannotUpdate)
        && forcing.all(|path| block.attribute_at(&path.0).is_some_and(is_read_only))
}

pub(super) fn warning(addresses: &[String]) -> Option<Diag> {
    let detail = format!(
        "{}. The provider reports that a renewal is due. It waits for an approval if spec.driftDetection.mode is \
         Report, and does not happen if spec.driftDetection.ignore covers it.",
        join_truncated(addresses, ", ", MAX_LIST_BYTES)
    );
    (!addresses.is_empty()).then(|| Diag::warning("The provider asks for a replacement", detail))
}
