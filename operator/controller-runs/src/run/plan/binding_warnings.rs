//! Warns about the settings that an approval cannot bind, and about changed destinations.

use std::collections::BTreeSet;

use ashlar_controller_model::request::PlanParams;
use ashlar_diag::Diag;
use ashlar_store::Recovered;

use super::{
    create::{Created, Variant, create},
    further_reads::FurtherReads,
    identity::EarlierDestinations,
};
use crate::run::{
    bound_arguments::{BoundDestinations, Unbound, list},
    session::RunSession,
};

pub(super) fn unbound(bound: &BoundDestinations) -> impl Iterator<Item = Diag> + use<> {
    bound.unbound_names().into_iter().map(|(cause, names)| {
        let cause = match cause {
            Unbound::Unknown => "are not known until the apply",
            Unbound::Applying => "depend on terraform.applying",
            Unbound::Varying => "differ at every read",
        };
        let detail = format!(
            "These arguments {cause}, so the apply accepts any value for them: {}.",
            list(names)
        );
        Diag::warning("An approval cannot bind some provider arguments", detail)
    })
}

pub(super) fn changed(bound: &BoundDestinations, earlier: &EarlierDestinations) -> Option<Diag> {
    let (names, since) = match bound.moved.is_empty() {
        true => (bound.changes(earlier.applied.as_ref()?, true), "the last apply"),
        false => (bound.moved.clone(), "an earlier plan, which was not applied"),
    };
    let detail = format!(
        "These settings differ from those of {since}: {}. Check that the providers reach the intended destination.",
        list(&names)
    );
    (!names.is_empty()).then(|| Diag::warning("Provider settings have changed", detail))
}

/// Warns if a preview may have reached another destination than the Workspace will. `elsewhere` names the settings that prove it.
pub(super) fn of_preview(
    elsewhere: &[&str],
    bound: &BoundDestinations,
    earlier: &EarlierDestinations,
) -> Option<Diag> {
    let detail = if elsewhere.is_empty() {
        let changed = Some(bound.changed_arguments(earlier.applied.as_ref()?, true))
            .filter(|names| !names.is_empty())?;
        format!(
            "These settings differ from those of the last apply: {}. If the preview's identity is the cause, the merge needs \
             approval again.",
            list(changed)
        )
    } else {
        format!(
            "The preview's identity selects another destination in {}, so the merge needs approval again.",
            list(elsewhere)
        )
    };
    Some(Diag::warning("The preview reached another destination", detail))
}

/// Warns if a value that differs at every read reaches a resource. A failed read only omits the warning.
pub(super) async fn varying_data(
    session: &RunSession,
    stored: &Recovered,
    params: &PlanParams,
    created: &Created,
    further: &mut FurtherReads<'_>,
) -> Option<Diag> {
    let varying = further
        .varying()
        .await
        .ok()
        .filter(|varying| !varying.is_empty())?;

    // A change can refer to a whole document and use only its stable parts, so compare the results.
    let variant = Variant {
        preserved: created.preserved.clone(),
        is_hypothetical: true,
        uses_new_processes: true,
        ..Variant::default()
    };
    let again = Box::pin(create(session, &session.slot().ok()?, stored, params, variant))
        .await
        .ok()?;
    let (first, second) = (&created.provenance, &again.provenance);
    let affected = first.arguments.iter();
    let affected =
        affected.filter(|(address, hash)| second.arguments.get(address).is_some_and(|other| other != *hash));
    let affected = match Vec::from_iter(affected.map(|(address, _)| address)) {
        addresses if !addresses.is_empty() => list(addresses),
        _ if first.arguments == second.arguments && first.fingerprint != second.fingerprint => {
            "the apply".to_owned()
        }
        _ => return None,
    };

    let sources = BTreeSet::from_iter(varying.iter().map(|attribute| &attribute.address));
    let detail = format!(
        "A value of {} differs at every read, and reaches {affected}. The apply uses the value in this plan, which may have \
         expired by then. For a credential, use an ephemeral resource and a write-only argument.",
        list(sources)
    );
    Some(Diag::warning(
        "A resource uses a value that keeps changing",
        detail,
    ))
}
