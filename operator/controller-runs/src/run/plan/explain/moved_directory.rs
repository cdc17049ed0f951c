//! Notices that the working directory has a new path, which changes the values of `path.cwd` and `abspath`.

use ashlar_controller_model::states::baseline::Baseline;
use ashlar_diag::Diag;
use ashlar_store::Recovered;

use super::lost_files;
use crate::run::{
    context::session::RunSession, inputs::workdir::count_format_1_names, plan::engine::Created,
};

/// Whether the working directory has a new path, and the configuration may have values that contain it.
pub(super) fn has_moved(
    session: &RunSession,
    created: &Created,
    stored: &Recovered,
    earlier: &Baseline,
) -> bool {
    let workspace = &session.workspace;
    let has_other_directory = earlier.has_other_directory(&workspace.namespace, &workspace.name)
        || leaves_format_1_directory(session, created, stored);
    has_other_directory && created.bundle.may_use_absolute_paths()
}

/// Whether the plan moves objects out of a working directory with an old kind of name.
///
/// The releases that stored plans in format 1 named the directory after a hash of the selected source files. An upgrade
/// of Ashlar can select other files, and so change the directory without any edit by a user.
fn leaves_format_1_directory(session: &RunSession, created: &Created, stored: &Recovered) -> bool {
    let uid = &session.workspace.uid;
    if !lost_files::removes_format_1_path(&created.plan, uid) {
        return false;
    }
    let current = session.workdir_name(&created.bundle, &stored.state);
    count_format_1_names(uid, &current.to_string_lossy()) == 0
}

pub(super) fn warning() -> Diag {
    Diag::warning(
        "The working directory has moved",
        "The state comes from an earlier release or a Workspace with another name, so path.cwd and abspath have new values. \
         The resulting deletions in this plan need approval.",
    )
}
