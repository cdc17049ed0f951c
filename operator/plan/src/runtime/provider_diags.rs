//! Adds source ranges and addresses to provider diagnostics.

use std::fmt;

use ashlar_diag::{Diag, Diags, Severity};
use ashlar_port::ProviderDiag;
use ashlar_syntax::Body;
use ashlar_value::Path;

/// Points each diagnostic at its argument in `body`, or at the block itself.
pub fn locate_all(diags: Vec<ProviderDiag>, body: &Body, address: &dyn fmt::Display) -> Diags {
    locate_optional(diags, Some(body), address)
}

/// Like [`locate_all`], but the block may be absent. Without a body, diagnostics get no range or address. The exception
/// is a call that had no valid response: its detail always names `address`.
pub fn locate_optional(diags: Vec<ProviderDiag>, body: Option<&Body>, address: &dyn fmt::Display) -> Diags {
    diags
        .into_iter()
        .map(|reported| locate(reported, body, Some(address)))
        .collect()
}

fn locate(reported: ProviderDiag, body: Option<&Body>, address: Option<&dyn fmt::Display>) -> Diag {
    let mut diag = match reported.severity {
        Severity::Error => Diag::error(reported.summary, reported.detail),
        Severity::Warning => Diag::warning(reported.summary, reported.detail),
    };

    // A call that failed, for example because the provider crashed, has no cause in the configuration.
    if reported.fault.is_some() {
        // The address goes in the detail because Terraform's JSON diagnostic for a failed call has no address field.
        // It comes first because the detail can end with a long crash log.
        if let Some(address) = address {
            diag.detail = format!("The provider call for {address} failed. {}", diag.detail);
        }
        return diag;
    }

    let path = reported.path.as_ref().filter(|path| !path.is_root());
    if let Some(body) = body {
        let span = path.and_then(|path| ashlar_eval::locate(body, path));
        diag.subject = span.or_else(|| body.missing_item());
    }
    if diag.subject.is_none() {
        diag.attribute = path.map(Path::to_string);
    }

    match address {
        Some(address) if body.is_some() => diag.or_address(address),
        _ => diag,
    }
}

#[doc(hidden)]
pub use self::{locate_all as place_all, locate_optional as place_in};

/// Converts diagnostics without adding ranges or addresses. Only the released API needs it.
#[doc(hidden)]
pub fn unplaced(diags: Vec<ProviderDiag>) -> Diags {
    diags.into_iter().map(|diag| locate(diag, None, None)).collect()
}

#[cfg(test)]
mod tests {
    use ashlar_diag::Sources;
    use ashlar_port::CallFailure;

    use super::*;

    fn response(fault: Option<CallFailure>) -> Vec<ProviderDiag> {
        vec![ProviderDiag {
            severity: Severity::Error,
            summary: "Failed".into(),
            detail: "Cause.".into(),
            path: None,
            fault,
        }]
    }

    #[test]
    fn failed_calls_name_the_resource_with_or_without_configuration() {
        let mut sources = Sources::new();
        let file = sources.add("main.tf", "a = 1");
        let (body, _) = ashlar_syntax::parse_file(&sources, file);
        for fault in [CallFailure::NotHeard, CallFailure::NotAsked] {
            for diags in [
                locate_all(response(Some(fault)), &body, &"t.n[1]"),
                locate_optional(response(Some(fault)), None, &"t.n[1]"),
            ] {
                assert_eq!(
                    diags.iter().next().unwrap().detail,
                    "The provider call for t.n[1] failed. Cause."
                );
            }
        }
    }

    #[test]
    fn errors_reported_by_the_provider_are_unchanged() {
        let diags = locate_optional(response(None), None, &"t.n");
        let diag = diags.iter().next().unwrap();
        assert_eq!((diag.detail.as_str(), &diag.address), ("Cause.", &None));
    }
}
