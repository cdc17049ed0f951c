//! Decodes the arguments of any backend. A `backend` block has the same arguments as the `config` object of
//! `terraform_remote_state`, so both use this module.

use ashlar_diag::Sources;
use ashlar_eval::evaluate_constant;
use ashlar_port::{BackendLocation, ObjectBackend, ProviderDiag, RemoteStateLocation};
use ashlar_syntax::parse_expression;
use ashlar_value::{Dialect, Value};

use super::{
    arguments::{Arguments, INVALID, attribute_error},
    azure, basic, gcs, hcp, http, s3,
};

/// The arguments, across all backends, that take a collection or an object. A string in one of them is parsed as HCL.
const COLLECTIONS: [&str; 16] = [
    "allowed_account_ids",
    "assume_role",
    "assume_role_policy_arns",
    "assume_role_tags",
    "assume_role_transitive_tag_keys",
    "assume_role_with_web_identity",
    "config_paths",
    "endpoints",
    "forbidden_account_ids",
    "headers",
    "impersonate_service_account_delegates",
    "lock_tags",
    "shared_config_files",
    "shared_credentials_files",
    "state_tags",
    "workspaces",
];

/// Decodes the `arguments` object of a backend of type `kind`. An error names the argument, but never its value.
///
/// Any argument may be a string in the syntax of `-backend-config=NAME=VALUE`.
pub fn decode_backend(kind: &str, arguments: &Value, dialect: Dialect) -> Result<BackendLocation, String> {
    let (arguments, _) = arguments.clone().unmark_deep();
    let mut entries = arguments.as_entries().cloned().unwrap_or_default();
    for (name, value) in &mut entries {
        let invalid = |problem: &str| format!("The argument {name:?} of backend {kind:?} {problem}.");
        if !value.is_wholly_known() {
            return Err(invalid("must be known before planning"));
        }
        if COLLECTIONS.contains(&&**name)
            && let Some(text) = value.as_str()
        {
            *value = parse_constant(text)
                .ok_or_else(|| invalid("must be an HCL constant, such as [\"a\"] or { name = \"a\" }"))?;
        }
    }

    decode(kind, &Value::object_of(entries), dialect).map_err(|diag| diag.detail)
}

/// Passes known, unmarked `values` to the decoder of their backend.
pub fn decode(backend: &str, values: &Value, dialect: Dialect) -> Result<BackendLocation, ProviderDiag> {
    let arguments = Arguments::new(backend, values);
    let object = |backend| BackendLocation::Object(Box::new(backend));
    Ok(match backend {
        "local" => BackendLocation::Basic(basic::decode_local(values)?),
        "kubernetes" => BackendLocation::Basic(basic::decode_kubernetes(values)?),
        "http" => BackendLocation::Basic(RemoteStateLocation::Http(http::decode(arguments)?.into())),
        "s3" => object(ObjectBackend::S3(s3::decode(arguments, dialect)?.into())),
        "gcs" => object(ObjectBackend::Gcs(gcs::decode(arguments, dialect)?.into())),
        "azurerm" => object(ObjectBackend::Azure(azure::decode(arguments, dialect)?.into())),
        "remote" => BackendLocation::Hcp(hcp::decode_remote(arguments)?.into()),
        "cloud" => BackendLocation::Hcp(hcp::decode_cloud(arguments)?.into()),
        other => {
            let detail = format!(
                "Ashlar does not support backend {other:?}. Use \"s3\", \"gcs\", \"azurerm\", \"http\", \
                 \"remote\", \"kubernetes\" or \"local\"."
            );
            return Err(attribute_error("backend", INVALID, detail));
        }
    })
}

fn parse_constant(text: &str) -> Option<Value> {
    let mut sources = Sources::new();
    let file = sources.add("argument", text.trim());
    let (expression, syntax) = parse_expression(&sources, file);
    if syntax.has_errors() {
        return None;
    }

    let (value, diags) = evaluate_constant(&expression);
    (!diags.has_errors()).then_some(value)
}

#[cfg(test)]
mod tests {
    use super::*;

    const S3: &str = r#"bucket = "b", key = "k""#;

    fn decode(kind: &str, arguments: &str, dialect: Dialect) -> Result<BackendLocation, String> {
        decode_backend(
            kind,
            &parse_constant(&format!("{{ {arguments} }}")).unwrap(),
            dialect,
        )
    }

    fn s3(arguments: &str, dialect: Dialect) -> Result<BackendLocation, String> {
        decode("s3", &format!("{S3}, {arguments}"), dialect)
    }

    #[test]
    fn each_workspace_has_an_object() {
        let azure = r#"storage_account_name = "a", container_name = "c", key = "k", access_key = "CANARY""#;
        for (kind, arguments, workspace, expected) in [
            ("s3", S3, "default", "s3://b/k"),
            ("s3", S3, "a\nb", "s3://b/env:/a\\nb/k"),
            (
                "gcs",
                r#"bucket = "b", access_token = "CANARY""#,
                "default",
                "gs://b/default.tfstate",
            ),
            (
                "gcs",
                r#"bucket = "b", prefix = "/a/./x/..//c/""#,
                "blue",
                "gs://b/a/c/blue.tfstate",
            ),
            ("azurerm", azure, "default", "azurerm://a/c/k"),
            ("azurerm", azure, "blue", "azurerm://a/c/kenv:blue"),
        ] {
            let Ok(BackendLocation::Object(backend)) = decode(kind, arguments, Dialect::Terraform) else {
                panic!("{arguments}");
            };
            assert_eq!((backend.kind(), &*backend.describe(workspace)), (kind, expected));
            assert!(!format!("{backend:?}").contains("CANARY"));
        }
    }

    #[test]
    fn strings_are_converted_as_in_backend_config() {
        let s3 = |arguments| s3(arguments, Dialect::Terraform);
        let typed = s3(r#"encrypt = true, max_retries = 1, endpoints = { s3 = "a" }"#).unwrap();
        assert_eq!(
            s3(r#"encrypt = "true", max_retries = "1", endpoints = "{s3=\"a\"}""#),
            Ok(typed)
        );
        for invalid in [
            r#"endpoints = "CANARY""#,
            r#"encrypt = "CANARY""#,
            r#"typo = "CANARY""#,
        ] {
            assert!(!s3(invalid).unwrap_err().contains("CANARY"));
        }
        let kubernetes = r#"secret_suffix = "s", in_cluster_config = "true""#;
        assert!(decode("kubernetes", kubernetes, Dialect::Terraform).is_ok());
    }

    #[test]
    fn hcp_workspaces_have_one_selector() {
        for (kind, workspaces, expected) in [
            ("remote", "'{ name = 1 }'", "Name("),
            ("remote", "{ name = 'a', prefix = 'b' }", "exactly one"),
            ("remote", "null", "exactly one"),
            ("remote", "{ tags = ['a'] }", "does not exist"),
            ("cloud", "null", "Any"),
            ("cloud", "{ tags = ['a'] }", "Tags("),
            ("cloud", "{ tags = { a = 'b' } }", "TagValues("),
            ("cloud", "{ tags = 'a' }", "must be a list"),
            ("cloud", "{ name = 'a', tags = ['a'] }", "conflicts"),
            ("cloud", "{ prefix = 'a' }", "does not exist"),
        ] {
            let arguments = format!("organization = 'o', token = 'CANARY', workspaces = {workspaces}")
                .replace('\'', "\"");
            let actual = format!("{:?}", decode(kind, &arguments, Dialect::Terraform));
            assert!(
                actual.contains(expected) && !actual.contains("CANARY"),
                "{actual}"
            );
        }
    }

    #[test]
    fn opentofu_has_more_s3_arguments() {
        for arguments in [
            r#"role_arn = "r""#,
            r#"state_tags = { a = "b" }"#,
            r#"lock_tags = { a = "b" }"#,
            "assume_role_with_web_identity = {}",
        ] {
            assert!(s3(arguments, Dialect::OpenTofu).is_ok(), "{arguments}");
            assert!(s3(arguments, Dialect::Terraform).is_err(), "{arguments}");
        }
        let flat = r#"role_arn = "r", external_id = "e", assume_role_duration_seconds = 900"#;
        let nested = r#"assume_role = { role_arn = "r", external_id = "e", duration = "900s" }"#;
        assert_eq!(
            s3(flat, Dialect::OpenTofu).unwrap(),
            s3(nested, Dialect::OpenTofu).unwrap()
        );
        assert!(s3(&format!("{flat}, {nested}"), Dialect::OpenTofu).is_err());
    }
}
