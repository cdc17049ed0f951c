//! Adds source ranges and addresses to provider diagnostics.

use std::fmt;

use ashlar_diag::{Diag, Diags, Severity};
use ashlar_port::ProviderDiag;
use ashlar_syntax::Body;
use ashlar_value::Path;

/// Points each diagnostic at its argument in `body`, or at the block itself.
pub fn place_all(remarks: Vec<ProviderDiag>, body: &Body, address: &dyn fmt::Display) -> Diags {
    remarks
        .into_iter()
        .map(|remark| place(remark, Some(body), Some(address)))
        .collect()
}

/// As [`place_all`], for calls that are about no configuration: neither place nor address, as in Terraform.
pub fn unplaced(remarks: Vec<ProviderDiag>) -> Diags {
    remarks
        .into_iter()
        .map(|remark| place(remark, None, None))
        .collect()
}

/// Like [`place_all`]. Without a body, diagnostics have no range or address, except that a failed call always names
/// `address`.
pub fn place_in(remarks: Vec<ProviderDiag>, body: Option<&Body>, address: &dyn fmt::Display) -> Diags {
    remarks
        .into_iter()
        .map(|remark| place(remark, body, Some(address)))
        .collect()
}

fn place(remark: ProviderDiag, body: Option<&Body>, address: Option<&dyn fmt::Display>) -> Diag {
    let mut diag = match remark.severity {
        Severity::Error => Diag::error(remark.summary, remark.detail),
        Severity::Warning => Diag::warning(remark.summary, remark.detail),
    };
    if remark.fault.is_some() {
        // The address goes in the detail because Terraform's JSON diagnostic for a failed call has no address field.
        // It comes first because the detail can end with a long crash log.
        if let Some(address) = address {
            diag.detail = format!("The provider call for {address} failed. {}", diag.detail);
        }
        return diag;
    }
    if let Some(body) = body {
        let path = remark.path.as_ref().cloned().unwrap_or_default();
        let found = if path.is_root() {
            None
        } else {
            ashlar_eval::locate(body, &path)
        };
        diag.subject = found.or_else(|| body.missing_item());
    }
    if diag.subject.is_none() {
        diag.attribute = remark
            .path
            .as_ref()
            .filter(|path| !path.is_root())
            .map(Path::to_string);
    }
    match body.and(address) {
        Some(address) => diag.about(address),
        None => diag,
    }
}

#[cfg(test)]
mod tests {
    use ashlar_diag::Sources;
    use ashlar_port::CallFault;

    use super::*;

    fn response(fault: Option<CallFault>) -> Vec<ProviderDiag> {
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
        for fault in [CallFault::NotHeard, CallFault::NotAsked] {
            for diags in [
                place_all(response(Some(fault)), &body, &"t.n[1]"),
                place_in(response(Some(fault)), None, &"t.n[1]"),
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
        let diags = place_in(response(None), None, &"t.n");
        let diag = diags.iter().next().unwrap();
        assert_eq!((diag.detail.as_str(), &diag.address), ("Cause.", &None));
    }
}
