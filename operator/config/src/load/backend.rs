//! Evaluates the root module's `backend` or `cloud` block together with its *partial configuration*, which is the
//! arguments that are supplied separately, as with `-backend-config`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diag, Diags, Sources};
use ashlar_eval::{Shape, evaluate_constant, only_arguments};
use ashlar_funcs::FunctionContext;
use ashlar_syntax::{Attribute, Body, Expr, parse_file};
use ashlar_value::{Dialect, Value};

use super::{early::EarlyScope, root_constants};
use crate::{
    inputs::Input,
    model::Module,
    module::{Files, build_root},
};

/// The nested block of a `cloud` block and of the `remote` backend.
const WORKSPACES: Shape = Shape {
    required: &[],
    optional: &[],
    blocks: &[("workspaces", &[])],
};

/// The type of the root module's backend, such as `s3`, or `cloud` for a `cloud` block. Errors in the files are
/// ignored.
pub fn backend_type(root_files: &Files, dialect: Dialect) -> Option<String> {
    let (block, _) = BackendBlock::read(root_files, dialect, &mut Sources::new());
    Some(block?.kind)
}

/// A `backend` or `cloud` block. Each added file or value replaces whole arguments, as `-backend-config` does.
pub struct BackendBlock {
    kind: String,
    module: Module,
    arguments: BTreeMap<Arc<str>, Argument>,
}

enum Argument {
    Expression(Box<Expr>),
    Text(Arc<str>),
    /// A nested block, whose value is an object.
    Block(Vec<Attribute>),
}

impl BackendBlock {
    /// Finds the block that applies after overrides.
    pub fn read(root_files: &Files, dialect: Dialect, sources: &mut Sources) -> (Option<Self>, Diags) {
        Self::read_or(root_files, dialect, None, sources)
    }

    /// Like [`Self::read`], but a module without a block gets an empty one of the type `default`.
    pub fn read_or(
        root_files: &Files,
        dialect: Dialect,
        default: Option<&str>,
        sources: &mut Sources,
    ) -> (Option<Self>, Diags) {
        let builder = build_root(root_files, dialect, sources);
        let module = builder.module;
        let mut diags = builder.diags;
        let (kind, body) = match (builder.backend, default) {
            (Some(backend), _) => backend,
            (None, Some(kind)) => (kind.to_owned(), Body::default()),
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
        let mut diags = Diags::new();
        match &*self.kind {
            // The `exec` block names a credential command for a user's machine. It is dropped, so that it is not
            // reported as an unexpected block.
            "kubernetes" => body.blocks.retain(|block| &*block.kind.name != "exec"),
            "cloud" | "remote" => body = self.add_workspaces(body, &mut diags),
            _ => {}
        }

        let (attributes, errors) = only_arguments(body);
        diags.extend(errors);
        for attribute in attributes {
            let argument = Argument::Expression(Box::new(attribute.expr));
            self.arguments.insert(attribute.name.name, argument);
        }
        diags
    }

    /// Stores the `workspaces` block as an argument, and returns the rest of the body.
    fn add_workspaces(&mut self, body: Body, diags: &mut Diags) -> Body {
        let content = WORKSPACES.split(body, None, diags);
        if let Some(second) = content.blocks.get(1) {
            let detail = "Only one workspaces block is allowed. Remove this one or the earlier one.";
            diags.push(Diag::error("Duplicate workspaces block", detail).at(second.header()));
        }

        if let Some(block) = content.blocks.into_iter().next() {
            let (attributes, errors) = only_arguments(block.body);
            diags.extend(errors);
            self.arguments
                .insert(block.kind.name, Argument::Block(attributes));
        }
        content.rest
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
                Argument::Block(attributes) => {
                    let mut entries = BTreeMap::new();
                    for Attribute { name, expr, .. } in attributes {
                        entries.insert(name.name.clone(), known_value(&name.name, expr, &scope)?);
                    }
                    Value::object_of(entries)
                }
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
