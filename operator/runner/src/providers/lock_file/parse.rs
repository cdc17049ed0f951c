//! Parses the dependency lock file. Like Terraform, it rejects unknown content and values that are not normalized.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{Constraints, Provider, Version};
use ashlar_diag::{Diag, Diags, FileId, Sources, Span};
use ashlar_eval::{Shape, evaluate_constant};
use ashlar_syntax::{Block, Expr, ExprKind, Ident, parse_file};
use ashlar_value::{Type, convert};

use super::LockEntry;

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
        let kind = block.kind.clone();
        if &*kind.name == "provider"
            && let Some((provider, locked)) = entry(block, &mut diags)
            && entries.insert(provider.clone(), locked).is_some()
        {
            let problem = format!("Provider {provider} has more than one entry");
            diags.extend(error("Duplicate provider lock", &problem, kind.span));
        }
    }
    if diags.has_errors() {
        Err(diags)
    } else {
        Ok(entries)
    }
}

fn entry(block: Block, diags: &mut Diags) -> Option<(Provider, LockEntry)> {
    let provider = diags.take(source(block.labels.first()?))?;
    let mut content = ENTRY.content(block.body, Some(block.open), diags);
    let mut argument = |name| content.take(name).map(|attribute| attribute.expr);
    let version = argument("version").and_then(|expr| diags.take(version(&expr)));
    let constraints = argument("constraints").and_then(|expr| diags.take(constraints(&expr)));
    let hashes = argument("hashes").and_then(|expr| diags.take(hashes(&expr)));
    let locked = LockEntry {
        version: version?,
        constraints: constraints.unwrap_or_default(),
        hashes: hashes.unwrap_or_default(),
    };
    Some((provider, locked))
}

fn source(label: &Ident) -> Result<Provider, Diags> {
    const INVALID: &str = "Invalid provider source address";
    let (summary, problem) = match label.name.parse::<Provider>() {
        Err(_) => (
            INVALID,
            "The source address must have the form HOST/NAMESPACE/TYPE".to_owned(),
        ),
        Ok(provider) if provider.is_builtin() || provider.is_legacy() => (
            INVALID,
            format!("Provider {provider} is never installed, so it cannot be locked"),
        ),
        Ok(provider) if provider.to_string() == *label.name => return Ok(provider),
        Ok(provider) => (
            "Non-normalized provider source address",
            format!("The source address must be written as \"{provider}\""),
        ),
    };
    Err(error(summary, &problem, label.span))
}

fn version(expr: &Expr) -> Result<Version, Diags> {
    let text = string(expr, "Missing required argument")?;
    let version = text
        .parse::<Version>()
        .ok()
        .filter(|version| version.to_string() == text);
    let problem = "The version must be exact and complete, such as \"1.2.0\"";
    version.ok_or_else(|| error("Invalid provider version number", problem, expr.span))
}

fn constraints(expr: &Expr) -> Result<String, Diags> {
    let text = string(expr, UNSUITABLE)?;
    let problem = match text.parse::<Constraints>() {
        _ if text.is_empty() => return Ok(text),
        // Terraform can write a prerelease with fewer numbers than `canonical` does.
        Ok(parsed) if parsed.has_prerelease() || parsed.canonical() == text => return Ok(text),
        Ok(parsed) => format!("The constraints must be written as {:?}", parsed.canonical()),
        Err(error) => format!("The constraints are invalid: {error}"),
    };
    Err(error("Invalid provider version constraints", &problem, expr.span))
}

fn hashes(expr: &Expr) -> Result<BTreeSet<String>, Diags> {
    let ExprKind::Tuple { items, .. } = &expr.kind else {
        return Err(error(
            "Invalid expression",
            "The hashes must be a list in square brackets",
            expr.span,
        ));
    };
    if items.is_empty() {
        let problem = "The hashes argument must contain at least one hash, or be omitted";
        return Err(error("Invalid provider hash set", problem, expr.span));
    }
    let hash = |item: &Expr| match string(item, UNSUITABLE)? {
        text if text.find(':').is_some_and(|at| at > 0) => Ok(text),
        _ => {
            let problem = "A hash must start with its scheme, such as \"h1:\"";
            Err(error("Invalid provider hash string", problem, item.span))
        }
    };
    items.iter().map(hash).collect()
}

const UNSUITABLE: &str = "Unsuitable value type";

/// Evaluates a constant string. `if_null` is the summary of the error for null.
fn string(expr: &Expr, if_null: &'static str) -> Result<String, Diags> {
    let (value, diags) = evaluate_constant(expr);
    if diags.has_errors() {
        return Err(diags);
    }
    let summary = if value.is_null() { if_null } else { UNSUITABLE };
    let text = convert(&value, &Type::String)
        .ok()
        .and_then(|value| value.as_str().map(ToString::to_string));
    text.ok_or_else(|| error(summary, "The value must be a string", expr.span))
}

fn error(summary: &'static str, problem: &str, span: Span) -> Diags {
    let detail = format!("{problem}. Correct the lock file, or delete it to select the providers again.");
    Diag::error(summary, detail).at(span).into()
}
