//! The software bill of materials of the binary, in CycloneDX 1.5 JSON.
//!
//! It lists the same crates as the third-party notices. It has no timestamp, so it is reproducible.

use ashlar_notices::Package;
use serde_json::{Value, json};

use super::VERSION;

/// Describes the binary with the SHA-256 hash `digest`.
pub(super) fn document(digest: &str, packages: &[Package]) -> Value {
    let components: Vec<_> = packages
        .iter()
        .map(|package| component(&package.name, &package.version, package.license.as_deref()))
        .collect();
    json!({
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {"component": {
            "type": "application",
            "name": "ashlar",
            "version": VERSION,
            "licenses": [{"expression": env!("CARGO_PKG_LICENSE")}],
            "hashes": [{"alg": "SHA-256", "content": digest}],
        }},
        "components": components,
    })
}

fn component(name: &str, version: &str, license: Option<&str>) -> Value {
    let purl = format!("pkg:cargo/{name}@{}", version.replace('+', "%2B"));
    let mut component =
        json!({"type": "library", "bom-ref": purl, "purl": purl, "name": name, "version": version});
    if let Some(license) = license {
        // Older crates separate alternatives with a slash, which SPDX does not allow.
        let alternatives: Vec<_> = license.split('/').map(str::trim).collect();
        component["licenses"] = json!([{"expression": alternatives.join(" OR ")}]);
    }
    component
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn components_have_package_urls_and_spdx_expressions() {
        let licensed = component("a-sys", "2.0.1+a.1.5", Some("MIT / Apache-2.0"));
        assert_eq!(licensed["purl"], "pkg:cargo/a-sys@2.0.1%2Ba.1.5");
        assert_eq!(licensed["licenses"], json!([{"expression": "MIT OR Apache-2.0"}]));
        assert_eq!(component("b", "1.0.0", None).get("licenses"), None);
    }
}
