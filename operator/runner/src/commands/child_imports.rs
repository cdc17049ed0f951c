//! Handles plans and configurations from the releases that ignored `import` blocks in child modules.
//!
//! A plan from such a release can create an object that it should import. The plan's changes do not reveal that: a
//! creation can also be correct, because the `for_each` of the import may omit the instance. A new plan therefore has a
//! marker which says that the blocks were evaluated, and an apply rejects a suspicious plan without the marker.
//!
//! A plan records the results of function calls, and the marker is stored as one more such result. Only plans that need
//! the marker have it. The plan format and the digests of all other plans are therefore unchanged.

use ashlar_config::{Import, Tree};
use ashlar_diag::Diag;
use ashlar_plan::{Action, Change, Plan};

/// The key of the marker among the function results. No function can have this name.
const EVALUATED: &[&str] = &["<child imports>"];

/// Adds the marker to a new plan, if [`check_evaluated`] would reject the plan without it.
pub(super) fn record_evaluation(plan: &mut Plan, tree: &Tree) {
    if created_target(plan, tree).is_some() {
        plan.functions.record_file(EVALUATED, None);
    }
}

/// Returns an error if the plan has no marker and may create a duplicate of an object that it should import.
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

/// Removes the imports of child modules. A deleted Workspace is destroyed with its last applied configuration. If the
/// release that applied it ignored these imports, they may be invalid, and must not prevent the destroy.
pub(super) fn discard(tree: &mut Tree) {
    for (_, member) in tree.members.iter_mut().filter(|(path, _)| !path.is_root()) {
        member.module.imports.clear();
    }
}

/// Finds the first planned creation in a resource that is the target of a child module's `import` block. Returns the
/// change and that block.
fn created_target<'a>(plan: &'a Plan, tree: &'a Tree) -> Option<(&'a Change, &'a Import)> {
    let is_candidate =
        |change: &&Change| change.action == Action::Create && !change.address.resource.module.is_root();
    plan.changes.iter().filter(is_candidate).find_map(|change| {
        let (module, import) = tree.imports_into(&change.address.resource.config()).pop()?;
        (!module.is_root()).then_some((change, import))
    })
}
