//! The meta-arguments that refer to other objects: `depends_on` and `provider`.

use std::sync::Arc;

use ashlar_addr::{LocalProvider, Resource};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_eval::Reference;
use ashlar_syntax::{Expr, ExprKind, Ident, Step, Traversal};
use ashlar_value::Dialect;

use super::reader::Reader;
use crate::model::{DependsOn, ProviderRef, resource::implied_provider};
use crate::parse::{provider_name::check_local_name, static_expr};

/// Returns the valid entries of `depends_on` if it is set, and the errors that are deferred until validation.
pub(super) fn depends_on(block: &mut Reader<'_>) -> (Option<Vec<DependsOn>>, Diags) {
    let mut deferred = Diags::new();
    let Some(list) = block.expr("depends_on") else {
        return (None, deferred);
    };

    let diags = block.diags();
    let mut entries = Vec::new();
    for entry in static_expr::list_items(&list, diags) {
        let Some(traversal) = static_expr::reference(entry, diags) else {
            continue;
        };
        if &*traversal.root.name == "action" {
            let detail = "This entry is an action, which is not a valid dependency. To wait for it, list the \
                          resource whose action_trigger runs it.";
            diags.push(Diag::error("Invalid depends_on Action Reference", detail).at(entry.span));
        } else {
            entries.extend(deferred.take(dependency(traversal)));
        }
    }
    (Some(entries), deferred)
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

/// Returns the provider configuration of a block, and its `provider` argument if that is valid. Without a valid
/// argument, the resource type implies the configuration.
pub(super) fn provider(block: &mut Reader<'_>, resource: &Resource) -> (LocalProvider, Option<ProviderRef>) {
    let named = block.expr("provider").and_then(|expr| provider_ref(block, &expr));
    let local = match &named {
        Some(named) => named.local.clone(),
        None => implied_provider(resource),
    };
    (local, named)
}

const INVALID_PROVIDER: &str = "Invalid provider configuration reference";

/// Parses `NAME`, `NAME.ALIAS` or, in OpenTofu, `NAME.ALIAS[KEY]`.
pub(super) fn provider_ref(block: &mut Reader<'_>, expr: &Expr) -> Option<ProviderRef> {
    let dialect = block.dialect;
    parse_provider_ref(expr, dialect, block.diags())
}

fn parse_provider_ref(expr: &Expr, dialect: Dialect, diags: &mut Diags) -> Option<ProviderRef> {
    let parsed = split(expr, dialect, diags).and_then(|(name, parts)| interpret(name, &parts));
    diags.take(parsed.map_err(Diags::from))
}

/// A part of a provider reference that follows the name.
enum Part {
    Attr(Arc<str>, Span),
    /// The key, and the range of its index step.
    ConstantKey(Expr, Span),
    ComputedKey(Expr),
}

/// Splits a reference into its name and the parts that follow. Fails if it has more parts than the dialect allows.
/// Adds to `diags` only on success.
fn split(expr: &Expr, dialect: Dialect, diags: &mut Diags) -> Result<(Ident, Vec<Part>), Diag> {
    let (max_parts, forms) = match dialect {
        Dialect::Terraform => (1, "NAME or NAME.ALIAS"),
        Dialect::OpenTofu => (2, "NAME, NAME.ALIAS or NAME.ALIAS[KEY]"),
    };
    let (reference, computed) = match (dialect, &expr.kind) {
        (Dialect::OpenTofu, ExprKind::Index { collection, key, .. }) => {
            (&**collection, Some(Part::ComputedKey(Expr::clone(key))))
        }
        _ => (expr, None),
    };
    let malformed = || {
        let fix = if static_expr::is_quoted(reference) {
            "Remove the quotes and write"
        } else {
            "Write"
        };
        let detail = format!("This expression does not identify a provider configuration. {fix} {forms}.");
        Diag::error(INVALID_PROVIDER, detail).at(reference.span)
    };

    // If the reference is malformed, that one error replaces the diagnostics from parsing it.
    let mut pending = Diags::new();
    let traversal = static_expr::reference(reference, &mut pending).ok_or_else(malformed)?;
    let whole = traversal.span();
    let steps = traversal.steps.into_iter().map(|step| match step {
        Step::Attr { name, span } => Part::Attr(name, span),
        Step::Index { key, span } => {
            let kind = ExprKind::Literal(key);
            Part::ConstantKey(Expr { kind, span: whole }, span)
        }
    });
    let parts: Vec<Part> = steps.chain(computed).collect();
    if parts.len() > max_parts {
        return Err(malformed());
    }

    diags.extend(pending);
    Ok((traversal.root, parts))
}

/// Matches the result of [`split`] against `NAME.ALIAS[KEY]` and its prefixes.
fn interpret(Ident { name, span }: Ident, parts: &[Part]) -> Result<ProviderRef, Diag> {
    use Part::{Attr, ComputedKey, ConstantKey};

    if let Some(error) = check_local_name(&name, span) {
        return Err(error);
    }

    let invalid = |detail: &str, subject: Span| Err(Diag::error(INVALID_PROVIDER, detail).at(subject));
    let (alias, key) = match parts {
        [] => (None, None),
        [Attr(alias, _)] => (Some(alias), None),
        [Attr(alias, _), ConstantKey(key, _) | ComputedKey(key), ..] => (Some(alias), Some(key)),
        [ComputedKey(_), ..] => {
            let detail = "This reference has a key but no alias. Add the alias, as in NAME.ALIAS[KEY].";
            return invalid(detail, span);
        }
        [ConstantKey(_, index), ..] => {
            let detail = "Found an index where the alias belongs. Write NAME.ALIAS.";
            return invalid(detail, *index);
        }
        [Attr(..), Attr(_, attr), ..] => {
            let detail = "Found an attribute where the key belongs. Remove it, or write NAME.ALIAS[KEY].";
            return invalid(detail, *attr);
        }
    };

    Ok(ProviderRef {
        local: LocalProvider {
            name,
            alias: alias.cloned(),
        },
        key: key.cloned(),
        span,
    })
}

#[cfg(test)]
mod tests {
    use ashlar_diag::Sources;
    use ashlar_syntax::{Literal, parse_expression};
    use ashlar_value::Dialect::{OpenTofu, Terraform};

    use super::*;

    const QUOTED: &str = "Quoted references are deprecated";

    fn parse(dialect: Dialect, text: &str) -> (Option<ProviderRef>, Diags, Sources) {
        let mut sources = Sources::new();
        let file = sources.add("main.tf", text);
        let (expr, mut diags) = parse_expression(&sources, file);
        (parse_provider_ref(&expr, dialect, &mut diags), diags, sources)
    }

    /// `expected` has the summary and the source text of each diagnostic.
    #[track_caller]
    fn check(dialect: Dialect, text: &str, local: Option<&str>, expected: &[(&str, &str)]) {
        let (parsed, diags, sources) = parse(dialect, text);
        let actual = diags
            .iter()
            .map(|diag| (&*diag.summary, sources.text(diag.subject.unwrap()).unwrap()));
        assert_eq!(Vec::from_iter(actual), expected, "{text}");
        assert_eq!(
            parsed.map(|parsed| parsed.local.to_string()).as_deref(),
            local,
            "{text}"
        );
    }

    #[test]
    fn both_dialects_accept_a_name_and_an_alias() {
        for dialect in Dialect::ALL {
            check(dialect, "k", Some("k"), &[]);
            check(dialect, "k.a", Some("k.a"), &[]);
            check(dialect, r#""k.a""#, Some("k.a"), &[(QUOTED, r#""k.a""#)]);
        }
    }

    #[test]
    fn opentofu_keys_are_not_evaluated() {
        let (parsed, _, sources) = parse(OpenTofu, r#"k.a["x"]"#);
        let ProviderRef { key, span, .. } = parsed.unwrap();
        let key = key.unwrap();
        assert_eq!(sources.text(span), Some("k"));
        assert_eq!(sources.text(key.span), Some(r#"k.a["x"]"#));
        assert!(matches!(&key.kind, ExprKind::Literal(Literal::String(text)) if &**text == "x"));

        let (parsed, _, sources) = parse(OpenTofu, "k.a[each.key]");
        assert_eq!(sources.text(parsed.unwrap().key.unwrap().span), Some("each.key"));
    }

    #[test]
    fn first_matching_error_selects_the_range() {
        for (dialect, text, subject) in [
            (Terraform, "f()", "f()"),
            (Terraform, "K.a.b", "K.a.b"),
            (Terraform, "k.a[0]", "k.a[0]"),
            (Terraform, "k.a[var.x]", "k.a[var.x]"),
            (Terraform, "k[0]", "[0]"),
            (OpenTofu, "f()[var.x]", "f()"),
            (OpenTofu, "k.a[0].b", "k.a[0].b"),
            (OpenTofu, "k.a.b[var.x]", "k.a.b"),
            (OpenTofu, "k[var.x]", "k"),
            (OpenTofu, "k[0][var.x]", "[0]"),
            (OpenTofu, "k[0].a", "[0]"),
            (OpenTofu, "k.a.b", ".b"),
        ] {
            check(dialect, text, None, &[(INVALID_PROVIDER, subject)]);
        }
        check(
            OpenTofu,
            "K[var.x]",
            None,
            &[("Invalid provider local name", "K")],
        );
    }

    #[test]
    fn only_a_malformed_reference_drops_the_warning_about_quotes() {
        let text = r#""k[0]""#;
        check(
            Terraform,
            text,
            None,
            &[(QUOTED, text), (INVALID_PROVIDER, "[0]")],
        );
        for text in [r#""k.a.b""#, r#""1""#] {
            check(Terraform, text, None, &[(INVALID_PROVIDER, text)]);
            let (_, diags, _) = parse(Terraform, text);
            assert!(diags.iter().all(|diag| diag.detail.contains("Remove the quotes")));
        }
    }
}
