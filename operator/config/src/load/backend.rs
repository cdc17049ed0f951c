//! Evaluates the root module's `backend` block together with its partial configuration.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diag, Diags, Sources};
use ashlar_eval::{evaluate_constant, only_arguments};
use ashlar_funcs::FunctionContext;
use ashlar_syntax::{Body, Expr, parse_file};
use ashlar_value::{Dialect, Value};

use super::{early::EarlyScope, root_constants};
use crate::{
    inputs::Input,
    model::Module,
    module::{Files, build_root},
};

/// The type of the root module's backend, such as `s3`, or `cloud` for a `cloud` block. Errors in the files are ignored.
pub fn backend_type(root_files: &Files, dialect: Dialect) -> Option<String> {
    let (block, _) = BackendBlock::read(root_files, dialect, &mut Sources::new());
    Some(block?.kind)
}

/// A `backend` block. Each added file or value replaces whole arguments, as `-backend-config` does.
pub struct BackendBlock {
    kind: String,
    module: Module,
    arguments: BTreeMap<Arc<str>, Argument>,
}

enum Argument {
    Expression(Box<Expr>),
    Text(Arc<str>),
}

impl BackendBlock {
    /// Finds the block that applies after overrides. A `cloud` block is returned without its arguments.
    pub fn read(root_files: &Files, dialect: Dialect, sources: &mut Sources) -> (Option<Self>, Diags) {
        let builder = build_root(root_files, dialect, sources);
        let (module, mut diags) = (builder.module, builder.diags);
        let (kind, body) = match (module.cloud, builder.backend) {
            (Some(_), _) => ("cloud".to_owned(), Body::default()),
            (None, Some(backend)) => backend,
            (None, None) => return (None, diags),
        };
        let mut block = Self {
            kind,
            module,
            arguments: BTreeMap::new(),
        };
        diags.extend(block.add_body(body));
        (Some(block), diags)
    }

    /// The type of the backend, or `cloud`.
    pub fn kind(&self) -> &str {
        &self.kind
    }

    /// The module that contains the block.
    pub fn module(&self) -> &Module {
        &self.module
    }

    /// Applies `-backend-config=FILE`. A name that ends in `.json` selects JSON syntax.
    pub fn add_file(&mut self, name: Arc<str>, text: Arc<str>, sources: &mut Sources) -> Diags {
        let file = sources.add(name, text);
        let (body, mut diags) = parse_file(sources, file);
        diags.extend(self.add_body(body));
        diags
    }

    /// Applies `-backend-config=NAME=VALUE`. The value remains a string, because only the backend knows its type.
    pub fn set(&mut self, name: &str, value: &str) {
        self.arguments.insert(name.into(), Argument::Text(value.into()));
    }

    fn add_body(&mut self, mut body: Body) -> Diags {
        // These are the only nested blocks that a backend has. Ashlar uses neither.
        body.blocks.retain(|block| {
            !matches!(
                (&*self.kind, &*block.kind.name),
                ("kubernetes", "exec") | ("remote", "workspaces")
            )
        });
        let (attributes, diags) = only_arguments(body);
        for attribute in attributes {
            let argument = Argument::Expression(Box::new(attribute.expr));
            self.arguments.insert(attribute.name.name, argument);
        }
        diags
    }

    /// Evaluates the arguments. The values keep their marks, null values are omitted, and an unknown value is an error.
    /// Only OpenTofu expressions can use `variables`, `workspace` and `files`; Terraform requires constants.
    pub fn evaluate(
        &self,
        variables: &BTreeMap<Arc<str>, Input>,
        workspace: &str,
        files: Option<Arc<dyn FunctionContext>>,
        sources: &mut Sources,
    ) -> Result<BTreeMap<Arc<str>, Value>, Diags> {
        // An invalid variable becomes unknown, which is an error only if an argument uses it.
        let constants = root_constants(&self.module, variables, sources, &mut Diags::new());
        let mut scope = EarlyScope::new(&self.module, &constants, ".", files);
        scope.workspace = Some(workspace);
        let mut values = BTreeMap::new();
        for (name, argument) in &self.arguments {
            let value = match argument {
                Argument::Text(text) => Value::string(&**text),
                Argument::Expression(expr) => known_value(name, expr, &scope)?,
            };
            if !value.is_null() {
                values.insert(name.clone(), value);
            }
        }
        Ok(values)
    }
}

fn known_value(name: &str, expr: &Expr, scope: &EarlyScope<'_>) -> Result<Value, Diags> {
    let (value, diags) = match scope.module.dialect {
        Dialect::Terraform => evaluate_constant(expr),
        Dialect::OpenTofu => scope.static_value(expr),
    };
    if diags.has_errors() {
        return Err(diags);
    }
    if !value.is_wholly_known() {
        let detail = format!(
            "The argument {name:?} must be known before planning. Set a valid value for each variable that it uses."
        );
        return Err(Diag::error("Unknown backend argument", detail)
            .at(expr.span)
            .into());
    }
    Ok(value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_type_follows_overrides_and_the_dialect() {
        let gcs = r#"{"terraform": {"backend": {"gcs": {}}}}"#;
        for (name, text, dialect, expected) in [
            ("child/override.tf.json", gcs, Dialect::Terraform, Some("s3")),
            ("a_override.tf.json", gcs, Dialect::Terraform, Some("gcs")),
            (
                "override.tf",
                "terraform {\n cloud {}\n}",
                Dialect::Terraform,
                Some("cloud"),
            ),
            ("main.tofu", "", Dialect::Terraform, Some("s3")),
            ("main.tofu", "", Dialect::OpenTofu, None),
        ] {
            let files = vec![
                ("main.tf".into(), "terraform {\n backend \"s3\" {}\n}".into()),
                (name.into(), text.into()),
            ];
            assert_eq!(backend_type(&files, dialect).as_deref(), expected, "{name}");
        }
    }
}
