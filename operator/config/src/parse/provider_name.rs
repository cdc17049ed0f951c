//! Names and source addresses of providers.
//!
//! In `aws = { source = "hashicorp/aws" }`, the key `aws` is the *local name*, by which one module refers to the
//! provider. The *source address* `[HOST/][NAMESPACE/]TYPE` identifies the provider in all modules.

use ashlar_addr::Provider;
use ashlar_diag::{Diag, Span};

/// Explains why a name is not a valid type or namespace, or returns `None` if it is valid. A valid name consists of
/// alphanumeric words joined by single hyphens.
pub(crate) fn invalid_name_reason(name: &str) -> Option<&'static str> {
    let is_word = |word: &str| !word.is_empty() && word.chars().all(char::is_alphanumeric);
    if name.split('-').all(is_word) {
        None
    } else if name.contains('.') {
        Some("it contains a period")
    } else if name.contains("--") {
        Some("it contains a double hyphen")
    } else if name.is_empty() {
        Some("it must not be empty")
    } else {
        Some("expected alphanumeric words joined by single hyphens")
    }
}

/// The error for a local name that is not a lowercase provider type.
pub(crate) fn check_local_name(name: &str, span: Span) -> Option<Diag> {
    let detail = match (invalid_name_reason(name), name.to_lowercase()) {
        (Some(reason), _) => format!("{name:?} is not a valid provider local name: {reason}."),
        (None, lower) if lower == name => return None,
        (None, lower) => format!("Provider local name {name:?} is not normalized. Use {lower:?}."),
    };
    Some(Diag::error("Invalid provider local name", detail).at(span))
}

/// Parses a source address in `required_providers`.
pub(crate) fn source(text: &str, span: Span) -> Result<Provider, Diag> {
    let invalid =
        |part: &str, detail: String| Diag::error(format!("Invalid provider {part}"), detail).at(span);

    if text.split('/').count() > 3 || text.split('/').any(str::is_empty) {
        let detail = format!(
            "Provider source {text:?} must have the form [HOST/][NAMESPACE/]TYPE, such as hashicorp/aws."
        );
        return Err(invalid("source string", detail));
    }

    let mut segments = text.rsplit('/');
    let kind = segments.next().unwrap_or_default();
    if let Some(reason) = invalid_name_reason(kind) {
        return Err(invalid(
            "type",
            format!("The type {kind:?} is invalid: {reason}."),
        ));
    }

    // A namespace can also have underscores between its words. The legacy namespace `-` is accepted here, because a
    // separate error reports it.
    if let Some(namespace) = segments.next()
        && namespace != Provider::LEGACY_NAMESPACE
        && let Some(reason) = invalid_name_reason(&namespace.replace('_', "-"))
    {
        let detail = format!("The namespace {namespace:?} is invalid: {reason}.");
        return Err(invalid("namespace", detail));
    }

    if kind.starts_with("terraform-") {
        let detail = format!(
            "A provider type must not include the package prefix. Use {:?} instead of {kind:?}.",
            kind.trim_start_matches("terraform-provider-")
        );
        return Err(invalid("type", detail));
    }

    text.parse().map_err(|_| {
        let host = text.split('/').next().unwrap_or_default();
        invalid("source hostname", format!("{host:?} is not a valid hostname."))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use ashlar_diag::FileId;

    fn check(text: &str, expected: Result<&str, &str>) {
        let actual = source(text, Span::new(FileId(0), 0, 1)).map(|provider| provider.to_string());
        assert_eq!(
            actual.as_deref().map_err(|diag| &*diag.summary),
            expected,
            "{text}"
        );
    }

    #[test]
    fn each_invalid_part_of_a_source_has_its_own_error() {
        check("null", Ok("registry.terraform.io/hashicorp/null"));
        check("Forge.test/Studio/kiln", Ok("forge.test/studio/kiln"));
        check("a/b/c/d", Err("Invalid provider source string"));
        check("a//c", Err("Invalid provider source string"));
        check("not a source", Err("Invalid provider type"));
        // Not recorded: from the changelog of Terraform 1.16.
        check("a_b/c", Ok("registry.terraform.io/a_b/c"));
        check("_a/c", Err("Invalid provider namespace"));
        check("a/b_c", Err("Invalid provider type"));
        check("x/terraform-provider-y", Err("Invalid provider type"));
        check("a b/c/d", Err("Invalid provider source hostname"));
    }
}
