//! Warns about the provider settings that an approval cannot bind, and about changed *destinations*: the settings that
//! select a host, an account or a role.
//!
//! An approval *binds* a setting if it fixes its value, so that the apply cannot use another one. `digest` and
//! `preview` add these warnings to a plan with changes, for its approver.

use std::collections::BTreeSet;

use ashlar_controller_model::run::request::PlanParams;
use ashlar_diag::Diag;
use ashlar_provenance::Provenance;
use ashlar_store::Recovered;

use super::{further_reads::FurtherReads, identity::EarlierDestinations};
use crate::run::{
    context::session::RunSession,
    plan::engine::{Created, Variant, create},
    stored::bound_arguments::{BoundDestinations, Unbound, list},
};

/// One warning for each reason that leaves provider arguments unbound.
pub(crate) fn unbound(bound: &BoundDestinations) -> impl Iterator<Item = Diag> + use<> {
    bound.unbound_names().into_iter().map(|(cause, names)| {
        let cause = match cause {
            Unbound::Unknown => "are not known until the apply",
            Unbound::Applying => "depend on terraform.applying",
            Unbound::Varying => "differ at every read",
        };
        let detail = format!(
            "These arguments {cause}, so the apply accepts any value for them: {}. Review their expressions.",
            list(names)
        );
        Diag::warning("An approval cannot bind some provider arguments", detail)
    })
}

/// Warns if the providers may reach another destination than before.
///
/// If any setting has changed since an earlier plan that was not applied, `bound.moved` names it, and the warning is
/// about those settings. Otherwise, the plan is compared with the last apply. That comparison ignores provider
/// arguments other than *locations*, such as a host, a region or an account.
pub(crate) fn changed(bound: &BoundDestinations, earlier: &EarlierDestinations) -> Option<Diag> {
    let only_locations = true;
    let (names, since) = if bound.moved.is_empty() {
        (
            bound.changes(earlier.applied.as_ref()?, only_locations),
            "the last apply",
        )
    } else {
        (bound.moved.clone(), "an earlier plan, which was not applied")
    };
    if names.is_empty() {
        return None;
    }

    let detail = format!(
        "These settings differ from those of {since}: {}. Check that the providers reach the intended destination.",
        list(&names)
    );
    Some(Diag::warning("Provider settings have changed", detail))
}

/// Warns if a preview may have reached another destination than the Workspace will.
///
/// A preview can run with another identity than its Workspace. `elsewhere` names the environment variables and files in
/// which the two select different locations. If there are none, the locations in the providers' arguments are compared
/// with those of the last apply.
pub(crate) fn of_preview(
    elsewhere: &[&str],
    bound: &BoundDestinations,
    earlier: &EarlierDestinations,
) -> Option<Diag> {
    let detail = if elsewhere.is_empty() {
        let only_locations = true;
        let changed = bound.changed_arguments(earlier.applied.as_ref()?, only_locations);
        if changed.is_empty() {
            return None;
        }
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

/// Warns if a resource uses a value that differs at every read, such as a token from a data source. Finding such values
/// takes further reads and a second plan. If one of those fails, there is no warning and no error.
pub(crate) async fn varying_data(
    session: &RunSession,
    stored: &Recovered,
    params: &PlanParams,
    created: &Created,
    further: &mut FurtherReads<'_>,
) -> Option<Diag> {
    let varying = further.varying().await.ok()?;
    if varying.is_empty() {
        return None;
    }

    // A change can refer to a whole document and use only its stable parts. So plan once more, and warn only if the
    // arguments of a resource differ between the two plans.
    let variant = Variant {
        preserved: created.preserved.clone(),
        is_hypothetical: true,
        uses_new_processes: true,
        ..Variant::default()
    };
    let slot = session.slot().ok()?;
    let again = Box::pin(create(session, &slot, stored, params, variant))
        .await
        .ok()?;
    let affected = describe_differences(&created.provenance, &again.provenance)?;

    let sources: BTreeSet<_> = varying.iter().map(|attribute| &attribute.address).collect();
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

/// Names the resources whose arguments differ between two plans. Returns "the apply" if all arguments are equal but the
/// plans' fingerprints differ, which means that another evaluated value has changed.
fn describe_differences(first: &Provenance, second: &Provenance) -> Option<String> {
    let mut addresses = Vec::new();
    for (address, hash) in &first.arguments {
        if second.arguments.get(address).is_some_and(|other| other != hash) {
            addresses.push(address);
        }
    }

    if !addresses.is_empty() {
        Some(list(addresses))
    } else if first.arguments == second.arguments && first.fingerprint != second.fingerprint {
        Some("the apply".to_owned())
    } else {
        None
    }
}
