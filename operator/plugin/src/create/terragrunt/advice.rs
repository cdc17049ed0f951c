//! Notes about the parts of a Terragrunt *unit*, a directory with a `terragrunt.hcl`, that the Workspace does not
//! reproduce.
//!
//! The notes are the last step in the conversion of a unit, and do not change the Workspace. `Note::need` marks
//! something that the user must supply or decide, and `Note::info` is only advice.

use super::{
    paths,
    provenance::Origin,
    unit::{Dependencies, Unit, entries, strings},
};
use crate::{create::note::Note, generated::is_empty};

/// Describes what Terragrunt does and the Workspace does not.
pub(super) fn advise(unit: &Unit, dependencies: &Dependencies, notes: &mut Vec<Note>) {
    let rendered = &unit.rendered;
    let list = |names: Vec<&String>| names.into_iter().cloned().collect::<Vec<_>>().join(", ");

    if !dependencies.workspaces.is_empty() {
        notes.push(Note::need(
            "cut-over of dependencies",
            format!(
                "Cut over the dependencies first, because a PlanOnly Workspace publishes no outputs: {}. Pass --replica \
                 to `cutover`, so that Terragrunt still reads their current outputs.",
                list(dependencies.workspaces.iter().collect())
            ),
        ));
    }

    let hooks = ["before_hook", "after_hook", "error_hook"]
        .into_iter()
        .flat_map(|kind| entries(&rendered["terraform"][kind]));
    let hooks = list(hooks.map(|(label, _)| label).collect());
    if !hooks.is_empty() {
        notes.push(Note::info(format!(
            "The operator does not run these hooks: {hooks}. Check that the module works without them."
        )));
    }

    if !is_empty(&rendered["iam_role"]) {
        notes.push(Note::info(
            "The operator does not assume iam_role. Give the Workspace the credentials of that role.",
        ));
    }
    if rendered["prevent_destroy"] == true || rendered["skip"] == true || rendered["exclude"]["if"] == true {
        notes.push(Note::info("prevent_destroy, skip and exclude do not apply to the Workspace. See spec.deletionPolicy and spec.suspend."));
    }

    if !unit.trace.environment.is_empty() {
        notes.push(Note::info(format!(
            "The configuration reads these environment variables: {}. If they select files or the source, check \
             that they are set for this unit's environment.",
            list(unit.trace.environment.iter().collect())
        )));
    }

    notes.push(Note::info(
        "Later edits of terragrunt.hcl, and of the files that it includes, reads or copies, have no effect on the \
         Workspace. Edit the Workspace instead: applying a new manifest from this command resets it to PlanOnly.",
    ));
}

/// Adds a note for each input that can affect a run of Terragrunt, but is not in the output of `terragrunt render`.
pub(super) fn note_unseen_inputs(unit: &Unit, notes: &mut Vec<Note>) {
    let checkout = unit.checkout;
    let terraform = &unit.rendered["terraform"];

    let optional =
        entries(&terraform["extra_arguments"]).flat_map(|(_, block)| strings(&block["optional_var_files"]));
    let mut optional = optional.map(|file| paths::join(&checkout.directory, file));
    if unit.trace.lacks_ignored_file
        || optional.any(|file| !file.exists() && paths::is_ignored(checkout, &file))
    {
        notes.push(Note::need(
            "ignored file",
            "The configuration reads an optional file that Git ignores and this checkout lacks, so fallback values \
             were used. If the unit usually has that file, add it and run this command again.",
        ));
    }

    if unit.trace.ignores_autoinclude {
        notes.push(Note::need(
            "Terragrunt 1.1",
            "Your Terragrunt ignores terragrunt.autoinclude.hcl, so its settings were not converted. If the unit \
             usually runs with Terragrunt 1.1 or later, run this command again with that version.",
        ));
    }

    // `rest` has the origins of the inputs whose names could not be determined from the configuration.
    let inputs = unit.trace.config.get("inputs").as_object();
    if inputs
        .rest
        .iter()
        .flatten()
        .any(|origin| matches!(origin, Origin::Environment | Origin::Sops))
    {
        notes.push(Note::need(
            "further inputs",
            "The names of some inputs depend on the environment or SOPS. Add any that Terragrunt could not set \
             here to spec.variables, or the module's defaults apply.",
        ));
    }

    let hooks = entries(&terraform["before_hook"]).chain(entries(&terraform["after_hook"]));
    let mut words = hooks
        .flat_map(|(_, hook)| strings(&hook["execute"]))
        .flat_map(str::split_whitespace);
    let may_select = unit.ambient.contains("TF_WORKSPACE") || words.any(|word| word == "workspace");
    if may_select && !unit.has_workspace_option {
        notes.push(Note::need(
            "--terraform-workspace",
            "A hook or TF_WORKSPACE may select a Terraform workspace. Name it with --terraform-workspace.",
        ));
    }

    if unit.ambient.contains("TG_SOURCE") || unit.ambient.contains("TG_SOURCE_MAP") {
        notes.push(Note::need(
            "source",
            "TG_SOURCE and TG_SOURCE_MAP were ignored. Check spec.source.",
        ));
    }
}
