//! Handles plans and configurations from the releases that ignored `import` blocks in child modules.
//!
//! Such a plan can create an object that it should import. A creation alone does not show that, because the `for_each`
//! of the import may omit the instance. A new plan therefore records that it evaluated the blocks. The record is stored
//! with the function results, and only if it is needed, so the format and all other digests are unchanged.

use ashlar_config::{Import, Tree};
use ashlar_diag::Diag;
use ashlar_plan::{Action, Change, Plan};

/// The key of the record. No function can have this name.
const EVALUATED: &[&str] = &["<child imports>"];

/// Records that a new plan evaluated the imports of child modules.
pub(super) fn record_evaluation(plan: &mut Plan, tree: &Tree) {
    if created_target(plan, tree).is_some() {
        plan.functions.record_file(EVALUATED, None);
    }
}

/// Rejects a plan that may create a duplicate of an object.
pub(super) fn check_evaluated(plan: &Plan, tree: &Tree) -> Option<Diag> {
    let is_recorded = plan.functions.matches_file(EVALUATED, None).is_some();
    if is_recorded {
        return None;
    }

    let (change, import) = created_target(plan, tree)?;
    let detail = format!(
        "The plan comes from an earlier release of Ashlar, which ignored this import block, so creating {} \
         could duplicate an existing object. Nothing was applied. Create a new plan.",
        change.address
    );
    Some(Diag::error("Saved plan ignores an import", detail).at(import.header))
}

/// Removes the imports of child modules. A deleted Workspace is destroyed with its last applied configuration, in which
/// they may be invalid.
pub(super) fn discard(tree: &mut Tree) {
    for (_, member) in tree.members.iter_mut().filter(|(path, _)| !path.is_root()) {
        member.module.imports.clear();
    }
}

/// The first creation in a resource that a child module imports into.
fn created_target<'a>(plan: &'a Plan, tree: &'a Tree) -> Option<(&'a Change, &'a Import)> {
    let is_candidate =
        |change: &&Change| change.action == Action::Create && !change.address.resource.module.is_root();
    plan.changes.iter().filter(is_candidate).find_map(|change| {
        let (module, import) = tree.imports_into(&change.address.resource.config()).pop()?;
        (!module.is_root()).then_some((change, import))
    })
}
