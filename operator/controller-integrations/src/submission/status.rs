//! Writes the status of a PlanRequest, which includes its expiry.

use ashlar_api::{PlanRequest, PlanRequestPhase, PlanRequestStatus};
use ashlar_controller_model::{kubernetes::field_manager::patch_params, reporting::time::status_time};
use ashlar_controller_reconciler::cluster::requests::identity::Identity;
use jiff::Timestamp;
use kube::api::Patch;
use serde_json::json;

use crate::task::Task;

/// The time at which the request is deleted.
pub(crate) fn expiry(request: &PlanRequest) -> Timestamp {
    let created = request.metadata.creation_timestamp.as_ref();
    let expiry = created.and_then(|time| time.0.checked_add(request.spec.lifetime()).ok());
    expiry.unwrap_or(Timestamp::UNIX_EPOCH)
}

pub(super) fn status(task: &Task, phase: PlanRequestPhase, expires_at: Timestamp) -> PlanRequestStatus {
    PlanRequestStatus {
        phase,
        shard: task.services.label_selector.clone(),
        expires_at: Some(status_time(expires_at)),
        ..PlanRequestStatus::default()
    }
}

/// Replaces the status. Fails if another request has taken the name, or if the request no longer has this `version`.
pub(super) async fn save(task: &Task, status: &PlanRequestStatus, version: Option<&str>) -> kube::Result<()> {
    let (field, expected) =
        version.map_or(("uid", task.uid.as_str()), |version| ("resourceVersion", version));
    let patch = json!([
        {"op": "test", "path": format!("/metadata/{field}"), "value": expected},
        {"op": "add", "path": "/status", "value": status},
    ]);
    let patch = Patch::<()>::Json(serde_json::from_value(patch).map_err(kube::Error::SerdeError)?);
    let api = task.api::<Identity<PlanRequest>>();
    api.patch_status(&task.name, &patch_params(), &patch)
        .await
        .map(drop)
}
