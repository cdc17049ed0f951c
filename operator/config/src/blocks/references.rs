//! The meta-arguments that refer to other objects: `depends_on` and `provider`.

use ashlar_addr::{LocalProvider, Resource};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_eval::Reference;
use ashlar_syntax::{Expr, ExprKind, Step, Traversal};
use ashlar_value::Dialect;

use super::reader::Reader;
use crate::model::{DependsOn, ProviderRef};
use crate::parse::{provider_name::check_local_name, static_expr};

/// Returns the valid entries of `depends_on` if it is set, and the errors that are deferred until validation.
pub(super) fn depends_on(block: &mut Reader<'_>) -> (Option<Vec<DependsOn>>, Diags) {
    let mut deferred = Diags::new();
    let entries = block.read("depends_on", |list, diags| {
        let entries = static_expr::list_items(list, diags).iter().filter_map(|entry| {
            let traversal = static_expr::reference(entry, diags)?;
            if &*traversal.root.name != "action" {
                return deferred.take(dependency(traversal));
            }
            let detail =
                "depends_on cannot refer to an action. Refer to the resource that triggers it instead.";
            diags.push(Diag::error("Invalid depends_on Action Reference", detail).at(entry.span));
            None
        });
        Some(entries.collect())
    });
    (entries, deferred)
}

fn dependency(traversal: Traversal) -> Result<DependsOn, Diags> {
    let detail = "Expected a resource name after the resource type, in the form TYPE.NAME.";
    let incomplete = || Diag::error("Invalid reference", detail).at(traversal.span());
    let Reference { subject, span, .. } = Reference::parse(&traversal)?.ok_or_else(incomplete)?;
    Ok(DependsOn {
        subject,
        span,
        traversal,
    })
}

/// Returns the provider configuration of a block, and its `provider` argument if that is valid.
pub(super) fn provider(block: &mut Reader<'_>, resource: &Resource) -> (LocalProvider, Option<ProviderRef>) {
    let named = block.expr("provider").and_then(|expr| provider_ref(block, &expr));
    let implied = || LocalProvider {
        name: resource.implied_provider().into(),
        alias: None,
    };
    (
        named.as_ref().map_or_else(implied, |named| named.local.clone()),
        named,
    )
}

const INVALID_PROVIDER: &str = "Invalid provider configuration reference";

/// Parses `NAME`, `NAME.ALIAS` or, in OpenTofu, `NAME.ALIAS[KEY]`.
pub(super) fn provider_ref(block: &mut Reader<'_>, expr: &Expr) -> Option<ProviderRef> {
    let (base, computed_key, max_steps) = match (block.dialect, &expr.kind) {
        (Dialect::OpenTofu, ExprKind::Index { collection, key, .. }) => (&**collection, Some(&**key), 1),
        (Dialect::OpenTofu, _) => (expr, None, 2),
        (Dialect::Terraform, _) => (expr, None, 1),
    };
    let mut diags = Diags::new();
    let result = match static_expr::reference(base, &mut diags) {
        Some(traversal) if traversal.steps.len() <= max_steps => {
            block.diags().extend(diags);
            provider_from_traversal(&traversal, computed_key)
        }
        _ if static_expr::is_quoted(base) => {
            invalid_provider("Remove the quotes from the provider reference.", base.span)
        }
        _ => invalid_provider(
            "A provider reference must have the form NAME or NAME.ALIAS.",
            base.span,
        ),
    };
    block.diags().take(result)
}

/// Interprets a traversal whose length the caller has checked.
fn provider_from_traversal(traversal: &Traversal, computed_key: Option<&Expr>) -> Result<ProviderRef, Diags> {
    let (root, span) = (&traversal.root, traversal.span());
    if let Some(error) = check_local_name(&root.name, root.span) {
        return Err(error.into());
    }
    let valid = |alias, key| {
        let name = root.name.clone();
        Ok(ProviderRef {
            local: LocalProvider { name, alias },
            key,
            span: root.span,
        })
    };
    match traversal.steps.as_slice() {
        [] if computed_key.is_none() => valid(None, None),
        [Step::Attr { name, .. }] => valid(Some(name.clone()), computed_key.cloned()),
        [Step::Attr { name, .. }, Step::Index { key, .. }] => {
            let kind = ExprKind::Literal(key.clone());
            valid(Some(name.clone()), Some(Expr { kind, span }))
        }
        [] => invalid_provider(
            "A provider instance key requires an alias, in the form NAME.ALIAS[KEY].",
            span,
        ),
        [Step::Index { span, .. }, ..] => invalid_provider(
            "Only an alias can follow the provider name, in the form NAME.ALIAS.",
            *span,
        ),
        [_, step, ..] => invalid_provider(
            "Only an instance key can follow the alias, in the form NAME.ALIAS[KEY].",
            step.span(),
        ),
    }
}

fn invalid_provider(detail: &str, span: Span) -> Result<ProviderRef, Diags> {
    Err(Diag::error(INVALID_PROVIDER, detail).at(span).into())
}
