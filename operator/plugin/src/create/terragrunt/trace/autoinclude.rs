//! Traces `terragrunt.autoinclude.hcl`, which Terragrunt 1.1 merges without an `include` block.
//!
//! The *autoinclude* overrides every configuration file in its directory: the unit's own, an included file, or one that
//! `read_terragrunt_config` reads. The merge is shallow, and precedes that of the file's `include` blocks.
//!
//! Behavior reference: Terragrunt `pkg/config/config.go`.

use std::path::Path;

use super::{Role, Strategy, Tracer, merge};
use crate::create::terragrunt::{paths::AUTOINCLUDE_FILE, provenance::Provenance};

/// The files that get no autoinclude, because Terragrunt does not read them as the configuration of a unit.
const EXEMPT_FILES: [&str; 4] = [
    AUTOINCLUDE_FILE,
    "terragrunt.autoinclude.stack.hcl",
    "terragrunt.stack.hcl",
    "terragrunt.values.hcl",
];

impl Tracer<'_> {
    /// Merges the autoinclude of `file`, if it has one, into the file's content `own`.
    pub(super) fn with_autoinclude(
        &mut self,
        own: Provenance,
        file: &Path,
        directory: &Path,
        is_of_unit: bool,
    ) -> Provenance {
        let path = file.with_file_name(AUTOINCLUDE_FILE);
        let name = file.file_name().unwrap_or_default().to_string_lossy();
        let is_nested = self.autoinclude.is_some();
        let is_exempt = EXEMPT_FILES.iter().any(|exempt| name.ends_with(exempt))
            || (is_nested && self.active.contains(&path));
        if is_exempt || !path.exists() {
            return own;
        }

        self.trace.has_autoinclude = true;
        if !self.context.merges_autoincludes {
            return own;
        }

        let outer = self.autoinclude.replace(path.clone());
        let overrides = self.enter(&path, |tracer| {
            tracer.config(&path, directory, is_of_unit, Role::Autoinclude)
        });
        self.autoinclude = outer;

        // Locals are not merged.
        let overrides = overrides.as_object();
        let mut attributes = overrides.attributes.clone();
        attributes.remove("locals");
        let overrides = Provenance::object(attributes, overrides.rest.clone());
        let merged = merge(&own, &overrides, Strategy::Shallow);

        // The files that an autoinclude uses get no autoinclude in Terragrunt 1.1, but do with the experiment of 1.0.
        if is_nested { own.either(&merged) } else { merged }
    }

    /// Whether the `dependency` blocks that the current file sees are those of the rendered unit. An autoinclude resolves
    /// its own blocks. If it belongs to an included file, the unit can replace them with others of the same name.
    pub(super) fn sees_unit_dependencies(&self, is_of_unit: bool) -> bool {
        let is_beside_unit = |file: &Path| file.parent() == Some(&self.context.unit.directory);
        is_of_unit && self.autoinclude.as_deref().is_none_or(is_beside_unit)
    }
}
