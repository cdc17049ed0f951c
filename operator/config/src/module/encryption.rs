//! Determines whether OpenTofu would encrypt states and plans, so that Ashlar does not silently write them in plain
//! text.
//!
//! The settings can contain passphrases, so no diagnostic leaves this module. A setting that cannot be understood
//! counts as encryption.

use std::sync::Arc;

use ashlar_diag::{Diags, Sources};
use ashlar_eval::{Shape, evaluate_constant};
use ashlar_syntax::{Body, Expr, Step, parse_file};
use ashlar_value::{Dialect, Type, convert::convert};

use super::{Files, select_files};
use crate::blocks::{OPENTOFU_SHAPE, opentofu::ENCRYPTION};

const TERRAFORM: Shape = Shape {
    required: &[],
    optional: &[],
    blocks: &[("encryption", &[])],
};
const TARGET: Shape = Shape {
    required: &[],
    optional: &["enforced", "method"],
    blocks: &[],
};

/// The merged settings of the root module's `encryption` blocks and of [`Self::VARIABLE`].
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Encryption {
    /// The settings for states.
    pub state: EncryptionTarget,
    /// The settings for saved plans.
    pub plan: EncryptionTarget,
}

/// The settings of the `state` or `plan` block.
#[derive(Clone, Debug, Default)]
pub struct EncryptionTarget {
    is_declared: bool,
    has_unencrypted_method: bool,
    enforced_by: Option<Arc<str>>,
}

impl Encryption {
    /// The environment variable whose content overrides the `encryption` block.
    pub const VARIABLE: &str = "TF_ENCRYPTION";

    /// Reads the files as OpenTofu does, whichever dialect is selected. `variable` is empty if it is not set.
    pub fn read(files: &Files, variable: &str) -> Self {
        let mut encryption = Self::default();
        let mut sources = Sources::new();

        // Loading the module reports the errors in its files.
        let ignored = &mut Diags::new();
        let root_files = files.iter().filter(|(name, _)| !name.contains('/'));
        for (name, text) in select_files(root_files.cloned().collect(), Dialect::OpenTofu) {
            // Skip parsing a file that cannot contain the block. In JSON, a `\u` escape can spell the word differently.
            if !text.contains("encryption") && !text.contains("\\u") {
                continue;
            }

            let file = sources.add(name.clone(), text);
            let (body, _) = parse_file(&sources, file);
            let blocks = OPENTOFU_SHAPE.split(body, None, ignored).blocks;
            let terraform_blocks = blocks
                .into_iter()
                .filter(|block| &*block.kind.name == "terraform");
            for terraform in terraform_blocks {
                for block in TERRAFORM.split(terraform.body, None, ignored).blocks {
                    encryption.merge(block.body, &name, ignored);
                }
            }
        }

        // The parser selects the syntax by the name of the file.
        let is_json = variable.trim_start().starts_with('{');
        let file = sources.add(if is_json { "variable.json" } else { "variable" }, variable);
        let (body, mut diags) = parse_file(&sources, file);
        encryption.merge(body, Self::VARIABLE, &mut diags);
        if diags.has_errors() {
            for target in [&mut encryption.state, &mut encryption.plan] {
                target.enforced_by =
                    Some(format!("{} (which is invalid, so this is assumed)", Self::VARIABLE).into());
            }
        }
        encryption
    }

    /// Adds the settings of one `encryption` block. `origin` names its file or variable. A later `method` replaces an
    /// earlier one, but `enforced = false` does not undo an earlier `enforced = true`.
    fn merge(&mut self, body: Body, origin: &str, diags: &mut Diags) {
        for block in ENCRYPTION.content(body, None, diags).blocks {
            let target = match &*block.kind.name {
                "state" => &mut self.state,
                "plan" => &mut self.plan,
                _ => continue,
            };

            let mut content = TARGET.split(block.body, None, diags);
            target.is_declared = true;
            if let Some(method) = content.take_expr("method") {
                target.has_unencrypted_method = is_unencrypted(&method);
            }
            if content.take_expr("enforced").is_some_and(|expr| !is_false(&expr)) {
                target.enforced_by = Some(origin.into());
            }
        }
    }
}

impl EncryptionTarget {
    /// Whether OpenTofu would write the file encrypted.
    pub fn is_encrypted(&self) -> bool {
        self.enforced_by.is_some() || (self.is_declared && !self.has_unencrypted_method)
    }

    /// Describes the configuration file or the variable that forbids plain text, if any.
    pub fn enforced_by(&self) -> Option<&str> {
        self.enforced_by.as_deref()
    }
}

fn is_unencrypted(method: &Expr) -> bool {
    method.as_traversal().is_some_and(|reference| {
        &*reference.root.name == "method"
            && matches!(reference.steps.first(), Some(Step::Attr { name, .. }) if &**name == "unencrypted")
    })
}

fn is_false(expr: &Expr) -> bool {
    convert(&evaluate_constant(expr).0, &Type::Bool).is_ok_and(|value| value.as_bool() == Some(false))
}

#[cfg(test)]
mod tests {
    use super::*;

    const AES: &str = "state { method = method.aes_gcm.a }";
    const PLAIN: &str = "state { method = method.unencrypted.a }";
    const ENFORCED: &str = "state { enforced = true }";

    fn state(blocks: &[(&str, &str)], variable: &str) -> &'static str {
        let file = |&(name, body): &(&str, &str)| {
            let text = match body.starts_with('{') {
                true => format!(r#"{{"terraform": {{"encryption": {body}}}}}"#),
                false => format!("terraform {{\nencryption {{\n{body}\n}}\n}}"),
            };
            (name.into(), text.into())
        };
        let state = Encryption::read(&blocks.iter().map(file).collect(), variable).state;
        match (state.is_encrypted(), state.enforced_by()) {
            (false, _) => "plain",
            (true, None) => "encrypted",
            (true, Some(_)) => "enforced",
        }
    }

    #[test]
    fn the_block_and_the_variable_have_the_same_settings() {
        for (body, expected) in [
            ("", "plain"),
            (PLAIN, "plain"),
            ("plan { enforced = true }", "plain"),
            ("remote_state_data_sources {}", "plain"),
            (AES, "encrypted"),
            ("state { enforced = \"false\" }", "encrypted"),
            (ENFORCED, "enforced"),
            ("state { enforced = var.unknown }", "enforced"),
            (r#"{"state": {"enforced": true}}"#, "enforced"),
            (r#"{"state": {"method": "method.unencrypted.a"}}"#, "plain"),
        ] {
            let name = if body.starts_with('{') {
                "a.tf.json"
            } else {
                "a.tofu"
            };
            assert_eq!(
                [state(&[(name, body)], ""), state(&[], body)],
                [expected; 2],
                "{body}"
            );
        }
        assert_eq!(
            [state(&[], "state {"), state(&[], "encryption {}")],
            ["enforced"; 2]
        );
    }

    #[test]
    fn later_settings_replace_the_method_but_not_the_enforcement() {
        assert_eq!(state(&[("a.tf", AES)], PLAIN), "plain");
        assert_eq!(state(&[("a_override.tf", AES), ("b.tf", PLAIN)], ""), "encrypted");
        assert_eq!(
            state(&[("a.tf", ENFORCED)], "state { enforced = false }"),
            "enforced"
        );
        assert_eq!(
            state(
                &[("a.tf", ENFORCED), ("a.tofu", ""), ("child/a.tf", ENFORCED)],
                ""
            ),
            "plain"
        );
    }
}
