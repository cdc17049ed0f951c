//! Finds other state Secrets that belong to a Workspace name.

use ::kube::{Api, Client, ResourceExt, api::ListParams};
use ashlar_diag::Diags;
use k8s_openapi::api::core::v1::Secret;

use super::{
    call::persist,
    names::{OWNER, Slot},
};
use crate::StateOwner;

/// The suffixes of states, other than `slot`, whose suffix or last owner is `name`. Only the slot's namespace and Terraform
/// workspace are searched.
pub async fn related_suffixes(client: &Client, slot: &Slot, name: &str) -> Result<Vec<String>, Diags> {
    let api: Api<Secret> = Api::namespaced(client.clone(), slot.namespace());
    let params = ListParams::default().labels(&format!("tfstate=true,tfstateWorkspace={}", slot.workspace()));
    let what = format!("Secrets in {}", slot.namespace());
    let secrets = persist("list", &what, || api.list_metadata(&params))
        .await
        .map_err(|fault| fault.diags("Failed to list states"))?;
    let related = secrets.iter().filter_map(|secret| {
        let suffix = secret.labels().get("tfstateSecretSuffix")?;
        let owner = secret
            .annotations()
            .get(OWNER)
            .and_then(|text| serde_json::from_str::<StateOwner>(text).ok());
        let is_related = suffix == name || owner.is_some_and(|owner| owner.name == name);
        (is_related && suffix != slot.suffix()).then(|| suffix.clone())
    });
    Ok(related.collect())
}
