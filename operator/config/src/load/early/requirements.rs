//! Evaluates the `source` and `version` of a `required_providers` entry.
//!
//! In Terraform, these arguments can use variables, locals and functions. Decoding sets such a *dynamic* argument aside
//! as a [`DynamicRequirement`]. The loader evaluates it here, once it has the module's constant variables, and stores
//! the result in the entry.

use std::sync::Arc;

use ashlar_addr::Module as ModuleAddr;
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Subject, references};
use ashlar_syntax::Expr;

use super::{EarlyScope, referenced_locals};
use crate::blocks::{
    required_provider::{DynamicRequirement, INVALID_SOURCE},
    terraform::{INVALID_CONSTRAINT, parse_constraints},
};
use crate::model::RequiredProvider;
use crate::parse::provider_name;

impl EarlyScope<'_> {
    /// Sets the dynamic arguments of an entry of the module at `path`.
    pub(crate) fn complete_requirement(
        &self,
        path: &ModuleAddr,
        dynamic: &DynamicRequirement,
        entry: &mut RequiredProvider,
    ) -> Result<(), Diags> {
        if let Some(expr) = &dynamic.source {
            let text = self.requirement_text(path, expr, "Unknown provider source", INVALID_SOURCE)?;
            entry.source = provider_name::source(&text, expr.span)?;
        }
        if let Some(expr) = &dynamic.version {
            let text = self.requirement_text(path, expr, "Unknown provider version", INVALID_CONSTRAINT)?;
            entry.version = Some((parse_constraints(&text, expr.span)?.0, entry.declared));
        }
        Ok(())
    }

    /// Evaluates a dynamic `source` or `version` to a string. `unknown_summary` is the summary of the error for a value
    /// that is not known during loading, and `null_summary` that of the error for null.
    fn requirement_text(
        &self,
        path: &ModuleAddr,
        expr: &Expr,
        unknown_summary: &'static str,
        null_summary: &'static str,
    ) -> Result<Arc<str>, Diags> {
        let mut used = references(expr).0.into_iter();
        if let Some(other) = used.find(|used| !matches!(used.subject, Subject::Var(_) | Subject::Local(_))) {
            let detail = "Replace this reference with a literal, a local value or a const variable. Providers are \
                selected before other values exist.";
            return Err(Diag::error(unknown_summary, detail).at(other.span).into());
        }

        let locals = referenced_locals(expr);
        let cycles = self.cycles_from(&locals, path);
        if cycles.has_errors() {
            return Err(cycles);
        }
        if self.prepare_locals(&locals).is_err() {
            return Err(self.locals.lock().errors.clone());
        }

        let text = self.known_string(expr, unknown_summary)?.as_str().cloned();
        let detail = "The value is null. Set it to a string, or remove the argument.";
        text.ok_or_else(|| Diag::error(null_summary, detail).at(expr.span).into())
    }
}

/// These expectations are not recorded. They follow the changelog and diagnostic summaries of Terraform 1.17.
#[cfg(test)]
mod tests {
    use ashlar_diag::Sources;
    use ashlar_value::Dialect;

    use crate::{fixture::load_files, read_root};

    const VALUES: &str = r#"
        variable "org" {
          const   = true
          default = "acme"
        }
        variable "plain" { default = "1" }
        locals {
          major  = 2
          range  = "~> ${local.major}.0"
          broken = 1 + "x"
          ping   = local.pong
          pong   = local.ping
        }
        resource "p_thing" "it" {}"#;

    fn entry(arguments: &str) -> String {
        format!("terraform {{\n required_providers {{\n p = {{ {arguments} }}\n }}\n}}\n")
    }

    /// Compares the required providers, or else the summaries of the errors.
    #[track_caller]
    fn check(files: &[(&str, &str)], expected: &str) {
        let (tree, diags) = load_files(files, &mut Sources::new());
        let required = tree.requirements().into_iter();
        let lines = match diags.has_errors() {
            true => Vec::from_iter(diags.iter().map(|diag| diag.summary.to_string())),
            false => {
                Vec::from_iter(required.map(|(source, range)| format!("{} ({range})", source.for_display())))
            }
        };
        assert_eq!(lines.join("; "), expected, "{files:?}");
    }

    #[test]
    fn arguments_can_use_const_variables_and_locals() {
        for (arguments, expected) in [
            (
                r#"source = "${var.org}/q", version = local.range"#,
                "acme/q (~> 2.0)",
            ),
            (r#"source = lower("A/Q"), version = "1.0""#, "a/q (1.0)"),
            ("version = local.major", "hashicorp/p (2)"),
            (r#"source = var.plain, source = "a/q""#, "a/q ()"),
            ("source = var.plain", "Unknown provider source"),
            ("version = var.plain", "Unknown provider version"),
            ("source = p_thing.it.id", "Unknown provider source"),
            ("source = uuid()", "Unknown provider source"),
            ("source = var.absent", "Reference to undeclared input variable"),
            ("source = sensitive(var.org)", "Sensitive value not allowed"),
            ("source = tostring(null)", "Invalid source"),
            ("source = acme/q", "Invalid source"),
            (r#"source = "${var.org}/a/b/c""#, "Invalid provider source string"),
            ("version = var.org", "Invalid version constraint"),
            ("version = local.broken", "Invalid operand"),
            (
                "version = local.ping",
                "Cycle: local.ping (expand), local.pong (expand)",
            ),
        ] {
            check(&[("main.tf", &(entry(arguments) + VALUES))], expected);
        }
        let ephemeral = entry("source = var.e") + "variable \"e\" { ephemeral = true }";
        check(&[("main.tf", &ephemeral)], "Ephemeral value not allowed");
    }

    #[test]
    fn an_override_replaces_the_whole_entry() {
        let main = entry("version = var.plain") + VALUES;
        check(
            &[("main.tf", &main), ("override.tf", &entry(r#"source = "a/q""#))],
            "a/q ()",
        );
        let json = r#"{"terraform": {"required_providers": {"p": {"source": "${var.org}/q"}}}}"#;
        check(&[("main.tf", &main), ("override.tf.json", json)], "acme/q ()");
    }

    #[test]
    fn each_call_of_a_module_has_its_own_requirements() {
        let child = entry(r#"source = "${var.org}/q""#) + VALUES;
        for (org, expected) in [
            (r#""other""#, "acme/q (); other/q ()"),
            (r#"sensitive("other")"#, "Sensitive value not allowed"),
        ] {
            let root = format!(
                "module \"a\" {{ source = \"./m\" }}\nmodule \"b\" {{\nsource = \"./m\"\norg = {org}\n}}"
            );
            check(&[("main.tf", &root), ("m/main.tf", &child)], expected);
        }
    }

    #[test]
    fn the_opentofu_error_names_the_other_dialect() {
        let files = vec![("main.tf".into(), entry("version = local.range").into())];
        let (_, diags) = read_root(&files, Dialect::OpenTofu, &mut Sources::new());
        assert!(diags.has_errors() && diags.iter().all(|diag| diag.detail.contains("Terraform 1.17")));
    }
}
