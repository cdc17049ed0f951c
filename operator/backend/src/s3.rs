//! Decodes the `config` of the `s3` backend.

use ashlar_port::{
    AccessKey, AssumeRole, ProviderDiag, S3Backend, S3Storage, SecretString, WebIdentityToken,
};
use ashlar_value::Dialect;

use super::arguments::Arguments;

/// Arguments that are accepted and ignored. They affect only checks and services that Ashlar does not use.
const IGNORED: [&str; 8] = [
    "ec2_metadata_service_endpoint",
    "ec2_metadata_service_endpoint_mode",
    "iam_endpoint",
    "retry_mode",
    "skip_credentials_validation",
    "skip_metadata_api_check",
    "skip_region_validation",
    "skip_requesting_account_id",
];
const WEB_IDENTITY: &str = "assume_role_with_web_identity";
const ONE_TOKEN: &str = "or web_identity_token_file must be set, but not both";

/// The `endpoints` object. Each entry takes precedence over the older top-level argument for the same service.
#[derive(Default)]
struct Endpoints {
    s3: Option<SecretString>,
    sts: Option<SecretString>,
    dynamodb: Option<SecretString>,
}

pub(super) fn decode(mut arguments: Arguments<'_>, dialect: Dialect) -> Result<S3Storage, ProviderDiag> {
    arguments.ignore(&IGNORED);
    arguments.unsupported(
        &["insecure"],
        "Set custom_ca_bundle to a file with the server's CA certificate instead",
    )?;
    arguments.unsupported(
        &["http_proxy", "https_proxy", "no_proxy"],
        "Requests use the proxy settings of the operator or the CLI, so remove the argument",
    )?;

    let endpoints = arguments.object("endpoints", endpoints)?.unwrap_or_default();
    let backend = decode_location(&mut arguments, &endpoints)?;
    check_paths(&arguments, &backend, dialect)?;

    let mut storage = S3Storage::from(backend);
    storage.acl = arguments.string("acl")?;
    storage.kms_key_id = arguments.string("kms_key_id")?;
    storage.skip_checksum = arguments.bool("skip_s3_checksum")?.unwrap_or(false);
    storage.use_lockfile = arguments.bool("use_lockfile")?.unwrap_or(false);
    storage.dynamodb_table = arguments.string("dynamodb_table")?;
    storage.dynamodb_endpoint = endpoints.dynamodb.or(arguments.secret("dynamodb_endpoint")?);

    match dialect {
        Dialect::Terraform => decode_terraform(&mut arguments, &mut storage)?,
        Dialect::OpenTofu => decode_opentofu(&mut arguments, &mut storage)?,
    }
    arguments.finish().map(|()| storage)
}

fn endpoints(arguments: &mut Arguments<'_>) -> Result<Endpoints, ProviderDiag> {
    arguments.ignore(&["iam", "sso"]);
    Ok(Endpoints {
        s3: arguments.secret("s3")?,
        sts: arguments.secret("sts")?,
        dynamodb: arguments.secret("dynamodb")?,
    })
}

/// Decodes the arguments that locate the state and give access to it.
fn decode_location(arguments: &mut Arguments<'_>, endpoints: &Endpoints) -> Result<S3Backend, ProviderDiag> {
    let mut shared_credentials_files = arguments.list("shared_credentials_files")?;
    shared_credentials_files.extend(arguments.string("shared_credentials_file")?);

    Ok(S3Backend {
        bucket: arguments.required("bucket")?,
        key: arguments.required("key")?,
        workspace_key_prefix: arguments
            .string_allowing_empty("workspace_key_prefix")?
            .unwrap_or_else(|| "env:".to_owned()),
        region: arguments.string("region")?,
        sts_region: arguments.string("sts_region")?,
        s3_endpoint: endpoints.s3.clone().or(arguments.secret("endpoint")?),
        sts_endpoint: endpoints.sts.clone().or(arguments.secret("sts_endpoint")?),
        use_path_style: arguments
            .bool("use_path_style")?
            .or(arguments.bool("force_path_style")?)
            .unwrap_or(false),
        use_fips_endpoint: arguments.bool("use_fips_endpoint")?,
        use_dualstack_endpoint: arguments.bool("use_dualstack_endpoint")?,
        access_key: access_key(arguments)?,
        profile: arguments.string("profile")?,
        shared_config_files: arguments.list("shared_config_files")?,
        shared_credentials_files,
        // The dialects differ in this argument, so `decode_terraform` and `decode_opentofu` read it.
        web_identity: None,
        assume_role: arguments.object("assume_role", assume_role)?,
        allowed_account_ids: arguments.list("allowed_account_ids")?,
        forbidden_account_ids: arguments.list("forbidden_account_ids")?,
        encrypt: arguments.bool("encrypt")?.unwrap_or(false),
        sse_customer_key: arguments.secret("sse_customer_key")?,
        custom_ca_bundle: arguments.string("custom_ca_bundle")?,
        retries: arguments.count("max_retries")?,
    })
}

/// Rejects a leading or trailing slash in a path. Terraform also rejects a repeated slash in `key`.
fn check_paths(arguments: &Arguments<'_>, backend: &S3Backend, dialect: Dialect) -> Result<(), ProviderDiag> {
    for (name, path) in [
        ("key", &backend.key),
        ("workspace_key_prefix", &backend.workspace_key_prefix),
    ] {
        let may_repeat = name != "key" || dialect == Dialect::OpenTofu;
        let has_outer_slash = path.starts_with('/') || path.ends_with('/');
        if has_outer_slash || (path.contains("//") && !may_repeat) {
            let problem = "has an empty path segment. Remove each leading, trailing or repeated \"/\"";
            return Err(ProviderDiag {
                summary: "Invalid Value".to_owned(),
                ..arguments.error(name, problem)
            });
        }
    }
    Ok(())
}

fn decode_terraform(arguments: &mut Arguments<'_>, storage: &mut S3Storage) -> Result<(), ProviderDiag> {
    arguments.unsupported(
        &["role_arn", "session_name", "external_id"],
        "Move it into the assume_role object",
    )?;
    arguments.unsupported(&["state_tags", "lock_tags"], "Select the OpenTofu dialect")?;
    storage.backend.web_identity = arguments.object(WEB_IDENTITY, web_identity)?;
    Ok(())
}

fn decode_opentofu(arguments: &mut Arguments<'_>, storage: &mut S3Storage) -> Result<(), ProviderDiag> {
    arguments.ignore(&["lock_tags"]);
    storage.tags = arguments.map("state_tags")?;
    storage.partial_web_identity = arguments.object(WEB_IDENTITY, |arguments| {
        let arn = arguments.string("role_arn")?.unwrap_or_default();
        Ok((role(arn, arguments)?, web_identity_token(arguments)?))
    })?;

    // OpenTofu still accepts the arguments of `assume_role` at the top level.
    let top_level_role = AssumeRole {
        role_arn: arguments.string("role_arn")?.unwrap_or_default(),
        session_name: arguments.string("session_name")?,
        duration: arguments
            .count("assume_role_duration_seconds")?
            .map(|seconds| format!("{seconds}s")),
        external_id: arguments.secret("external_id")?,
        policy: arguments.string("assume_role_policy")?,
        policy_arns: arguments.list("assume_role_policy_arns")?,
        source_identity: None,
        tags: arguments.map("assume_role_tags")?,
        transitive_tag_keys: arguments.list("assume_role_transitive_tag_keys")?,
    };
    if storage.backend.assume_role.is_some() && top_level_role != AssumeRole::default() {
        let problem = "conflicts with top-level role arguments such as role_arn. Move them into the object";
        return Err(arguments.error("assume_role", problem));
    }
    if !top_level_role.role_arn.is_empty() {
        storage.backend.assume_role = Some(top_level_role);
    }
    Ok(())
}

fn access_key(arguments: &mut Arguments<'_>) -> Result<Option<AccessKey>, ProviderDiag> {
    let token = arguments.secret("token")?;
    match (arguments.secret("access_key")?, arguments.secret("secret_key")?) {
        (Some(id), Some(secret)) => Ok(Some(AccessKey { id, secret, token })),
        (None, None) if token.is_none() => Ok(None),
        (None, _) => Err(arguments.error("access_key", "is required with secret_key or token")),
        (Some(_), None) => Err(arguments.error("secret_key", "is required with access_key")),
    }
}

/// Decodes the arguments that the `assume_role` and `assume_role_with_web_identity` objects have in common.
fn role(role_arn: String, arguments: &mut Arguments<'_>) -> Result<AssumeRole, ProviderDiag> {
    Ok(AssumeRole {
        role_arn,
        session_name: arguments.string("session_name")?,
        duration: arguments.string("duration")?,
        policy: arguments.string("policy")?,
        policy_arns: arguments.list("policy_arns")?,
        ..AssumeRole::default()
    })
}

fn assume_role(arguments: &mut Arguments<'_>) -> Result<AssumeRole, ProviderDiag> {
    Ok(AssumeRole {
        external_id: arguments.secret("external_id")?,
        source_identity: arguments.string("source_identity")?,
        tags: arguments.map("tags")?,
        transitive_tag_keys: arguments.list("transitive_tag_keys")?,
        ..role(arguments.required("role_arn")?, arguments)?
    })
}

fn web_identity(arguments: &mut Arguments<'_>) -> Result<(AssumeRole, WebIdentityToken), ProviderDiag> {
    let token =
        web_identity_token(arguments)?.ok_or_else(|| arguments.error("web_identity_token", ONE_TOKEN))?;
    Ok((role(arguments.required("role_arn")?, arguments)?, token))
}

fn web_identity_token(arguments: &mut Arguments<'_>) -> Result<Option<WebIdentityToken>, ProviderDiag> {
    let value = arguments.secret("web_identity_token")?;
    match (value, arguments.string("web_identity_token_file")?) {
        (Some(_), Some(_)) => Err(arguments.error("web_identity_token", ONE_TOKEN)),
        (Some(value), None) => Ok(Some(WebIdentityToken::Value(value))),
        (None, file) => Ok(file.map(WebIdentityToken::File)),
    }
}
