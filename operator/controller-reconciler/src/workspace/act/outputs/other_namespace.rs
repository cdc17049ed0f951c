//! Writes outputs to an object in the namespace that `spec.outputs.namespace` names.
//!
//! That namespace consents by creating the object, and by letting the Workspace's ServiceAccount update it. An owner
//! reference cannot cross namespaces, so annotations say whose outputs the object has, and it outlasts the Workspace.

use ashlar_controller_model::kubernetes::field_manager::post_params;
use kube::{Api, Client, ResourceExt};

use super::{
    handover::OUTPUTS_OF,
    publication::{OutputObject, Publication, set_labels},
};
use crate::workspace::observation::{OutputsCause, OutputsFailure};

/// The annotation that names the state as `NAMESPACE/SECRET`, so that a renamed Workspace can continue to write.
const OUTPUTS_STATE: &str = "ashlar.dev/outputs-state";

/// Updates the object `name` in `publication.namespace`, whose data `fill` sets.
pub(super) async fn write<K: OutputObject>(
    client: &Client,
    publication: &Publication<'_>,
    name: &str,
    fill: impl FnOnce(&mut K),
) -> Result<(), OutputsFailure> {
    if publication.is_deleted {
        return Ok(());
    }
    // The operator's own permissions would not show any consent.
    if !publication.has_account {
        let problem = "is in another namespace, which needs spec.serviceAccountName";
        return Err(publication.error::<K>(name, problem, OutputsCause::Spec));
    }

    let api: Api<K> = Api::namespaced(client.clone(), publication.namespace);
    let failed = |cause| publication.request_error::<K>(name, &cause);
    let Some(found) = api.get_opt(name).await.map_err(failed)? else {
        let cause = OutputsCause::Forbidden(Some(publication.onboard_option::<K>(name)));
        return Err(publication.error::<K>(
            name,
            "does not exist, and is not created in another namespace",
            cause,
        ));
    };

    let workspace = publication.workspace;
    let writer = format!("{}/{}", workspace.namespace, workspace.name);
    let state = workspace.slot().ok();
    let state = state.map(|slot| format!("{}/{}", workspace.namespace, slot.secret()));

    let recorded = |annotation| found.annotations().get(annotation);
    let may_write = match recorded(OUTPUTS_OF) {
        Some(other) => *other == writer || (state.is_some() && recorded(OUTPUTS_STATE) == state.as_ref()),
        None => found.is_empty(),
    };
    if !may_write {
        let problem = format!(
            "does not belong to this Workspace. To overwrite it, set its annotation {OUTPUTS_OF} to {writer:?}"
        );
        return Err(publication.error::<K>(name, &problem, OutputsCause::Spec));
    }

    let mut object = found.clone();
    let annotations = object.annotations_mut();
    annotations.insert(OUTPUTS_OF.to_owned(), writer);
    annotations.extend(state.map(|state| (OUTPUTS_STATE.to_owned(), state)));
    set_labels(&mut object, &publication.spec.labels);
    fill(&mut object);

    if object != found {
        api.replace(name, &post_params(), &object).await.map_err(failed)?;
    }
    Ok(())
}
