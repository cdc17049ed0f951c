//! Parses the dependency lock file. Like Terraform, it rejects unknown content and values that are not normalized.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{Constraints, Provider, Version};
use ashlar_diag::{Diag, Diags, FileId, Sources, Span};
use ashlar_eval::{Shape, evaluate_constant};
use ashlar_syntax::{Expr, ExprKind, Ident, parse_file};
use ashlar_value::{Type, Value, convert};

use super::LockEntry;

const UNSUITABLE: &str = "Unsuitable value type";

const FILE: Shape = Shape {
    required: &[],
    optional: &[],
    // Terraform reserves `module` blocks and ignores them.
    blocks: &[("provider", &["source_addr"]), ("module", &["path"])],
};

const ENTRY: Shape = Shape {
    required: &["version"],
    optional: &["constraints", "hashes"],
    blocks: &[],
};

pub(super) fn entries(sources: &Sources, file: FileId) -> Result<BTreeMap<Provider, LockEntry>, Diags> {
    let (body, mut diags) = parse_file(sources, file);
    let mut entries = BTreeMap::new();
    for block in FILE.content(body, None, &mut diags).blocks {
        let ("provider", [label]) = (&*block.kind.name, &*block.labels) else {
            continue;
        };
        let mut content = ENTRY.content(block.body, Some(block.open), &mut diags);
        // The shape reports a missing version.
        let Some(version_expr) = content.take_expr("version") else {
            continue;
        };

        let result = address(label).and_then(|provider| {
            let version = version(&version_expr)?;
            let constraints = content.take_expr("constraints").map(constraints).transpose()?;
            let hashes = content.take_expr("hashes").map(hashes).transpose()?;
            let entry = LockEntry {
                version,
                constraints: constraints.unwrap_or_default(),
                hashes: hashes.unwrap_or_default(),
            };

            if entries.insert(provider.clone(), entry).is_some() {
                let problem = format!("Provider {provider} has more than one entry");
                return Err(error("Duplicate provider lock", &problem, block.kind.span));
            }
            Ok(())
        });
        diags.take(result);
    }

    if diags.has_errors() {
        Err(diags)
    } else {
        Ok(entries)
    }
}

fn address(label: &Ident) -> Result<Provider, Diags> {
    let invalid = |problem: &str| Err(error("Invalid provider source address", problem, label.span));
    match label.name.parse::<Provider>() {
        Ok(provider) if provider.is_builtin() || provider.is_legacy() => invalid(&format!(
            "Provider {provider} is never installed, so it cannot be locked"
        )),
        Ok(provider) if provider.to_string() == *label.name => Ok(provider),
        Ok(provider) => Err(error(
            "Non-normalized provider source address",
            &format!("Expected the canonical spelling \"{provider}\" in this label"),
            label.span,
        )),
        Err(_) => invalid("This label does not parse as HOST/NAMESPACE/TYPE"),
    }
}

fn version(expr: &Expr) -> Result<Version, Diags> {
    let text = string(expr, "Missing required argument")?;
    match text.parse::<Version>() {
        Ok(parsed) if parsed.to_string() == text => Ok(parsed),
        _ => {
            let problem = "The version must be exact and complete, such as \"1.2.0\"";
            Err(error("Invalid provider version number", problem, expr.span))
        }
    }
}

fn constraints(expr: Expr) -> Result<String, Diags> {
    let text = string(&expr, UNSUITABLE)?;
    if text.is_empty() {
        return Ok(text);
    }

    let problem = match text.parse::<Constraints>() {
        // Terraform writes prerelease constraints in a shorter form than the canonical one.
        Ok(parsed) if parsed.has_prerelease() || parsed.canonical() == text => return Ok(text),
        Ok(parsed) => format!(
            "Expected the canonical spelling {:?} in this value",
            parsed.canonical()
        ),
        Err(error) => format!("This value does not parse as version constraints: {error}"),
    };
    Err(error("Invalid provider version constraints", &problem, expr.span))
}

fn hashes(expr: Expr) -> Result<BTreeSet<String>, Diags> {
    let (summary, problem) = match &expr.kind {
        ExprKind::Tuple { items, .. } if !items.is_empty() => return items.iter().map(hash).collect(),
        ExprKind::Tuple { .. } => ("Invalid provider hash set", "The list of hashes is empty"),
        _ => (
            "Invalid expression",
            "The hashes must be a list in square brackets",
        ),
    };
    Err(error(summary, problem, expr.span))
}

fn hash(expr: &Expr) -> Result<String, Diags> {
    let text = string(expr, UNSUITABLE)?;
    let has_scheme = text.split_once(':').is_some_and(|(scheme, _)| !scheme.is_empty());
    if !has_scheme {
        let problem = "A hash must start with its scheme, such as \"h1:\"";
        return Err(error("Invalid provider hash string", problem, expr.span));
    }
    Ok(text)
}

/// Evaluates a constant string. `null_summary` is the summary of the error for a null value.
fn string(expr: &Expr, null_summary: &'static str) -> Result<String, Diags> {
    let (value, diags) = evaluate_constant(expr);
    if diags.has_errors() {
        return Err(diags);
    }

    let summary = match convert(&value, &Type::String).as_ref().map(Value::as_str) {
        Ok(Some(text)) => return Ok(text.to_string()),
        Ok(None) => null_summary,
        Err(_) => UNSUITABLE,
    };
    Err(error(summary, "The value must be a string", expr.span))
}

fn error(summary: &'static str, problem: &str, span: Span) -> Diags {
    let detail = format!("{problem}. Correct the lock file, or delete it to select the providers again.");
    Diag::error(summary, detail).at(span).into()
}
