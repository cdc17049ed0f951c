//! Request parameters that identify Ashlar in `metadata.managedFields`.

use kube::api::{PatchParams, PostParams};

const FIELD_MANAGER: &str = "ashlar";

pub fn post_params() -> PostParams {
    PostParams {
        field_manager: Some(FIELD_MANAGER.to_owned()),
        ..PostParams::default()
    }
}

pub fn patch_params() -> PatchParams {
    PatchParams {
        field_manager: Some(FIELD_MANAGER.to_owned()),
        ..PatchParams::default()
    }
}
