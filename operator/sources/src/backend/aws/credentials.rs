//! Selects the source of AWS credentials, in Terraform's order of precedence. Sends no requests.

use ashlar_port::{AccessKey, AssumeRole, S3Storage, SecretString, WebIdentityToken};

use super::profiles::{Profile, Profiles};
use crate::{
    backend::{BackendEnvironment, read_required},
    error::{FetchError, Result, quoted},
};

const TOKEN_FILE: &str = "AWS_WEB_IDENTITY_TOKEN_FILE";
/// The maximum length of a chain of `source_profile` settings. It also ends a cycle.
const MAX_PROFILE_DEPTH: usize = 8;
/// Profile settings that need a program, a prompt or a metadata service.
const UNSUPPORTED: [&str; 6] = [
    "credential_process",
    "credential_source",
    "login_session",
    "mfa_serial",
    "sso_session",
    "sso_start_url",
];

/// The initial credentials, and the roles to assume with them in order.
pub(super) struct CredentialChain {
    pub(super) source: CredentialSource,
    pub(super) roles: Vec<AssumeRole>,
}

pub(super) enum CredentialSource {
    Key(AccessKey),
    WebIdentity(Box<AssumeRole>, SecretString),
}

pub(super) fn resolve(
    storage: &S3Storage,
    environment: &dyn BackendEnvironment,
    profiles: &Profiles,
) -> Result<CredentialChain> {
    let backend = &storage.backend;
    let mut roles = Vec::new();
    let source = if let Some((role, token)) = storage.partial_web_identity.clone() {
        complete_web_identity(role, token, environment)?
    } else if let Some((role, token)) = &backend.web_identity {
        match token {
            WebIdentityToken::Value(token) => {
                CredentialSource::WebIdentity(role.clone().into(), token.clone())
            }
            WebIdentityToken::File(path) => web_identity(role.clone(), environment, path, None)?,
        }
    } else if let Some(key) = &backend.access_key {
        CredentialSource::Key(key.clone())
    } else if backend.profile.is_none()
        && let Some(source) = from_variables(environment)?
    {
        source
    } else if profiles.selected().is_some() {
        from_profile(&profiles.selected_name, profiles, environment, &mut roles)?
    } else {
        return Err(no_credentials());
    };

    // `from_profile` collected the roles in reverse order. The backend's `assume_role` is assumed last.
    roles.reverse();
    roles.extend(backend.assume_role.clone());
    Ok(CredentialChain { source, roles })
}

fn no_credentials() -> FetchError {
    FetchError::denied(
        "No AWS credentials were found for the s3 backend. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, \
         AWS_ROLE_ARN and AWS_WEB_IDENTITY_TOKEN_FILE, or AWS_SHARED_CREDENTIALS_FILE. Instance and container \
         metadata services are never used. In a Workspace, the IRSA annotation eks.amazonaws.com/role-arn and EKS Pod \
         Identity have no effect. Instead, set spec.serviceAccountName, put AWS_ROLE_ARN in spec.env, and add to \
         spec.credentialFiles {name: aws-token, env: AWS_WEB_IDENTITY_TOKEN_FILE, serviceAccountToken: {audience: \
         sts.amazonaws.com}}. The role must trust the cluster's OIDC provider. See docs/identity.md.",
    )
}

/// Reads an access key from settings, which `get` looks up by their lowercase names.
fn access_key(get: impl Fn(&str) -> Option<String>) -> Option<AccessKey> {
    // A value from a Secret often ends with a newline.
    let get = |name| get(name).map(|value| SecretString(value.trim().to_owned()));
    Some(AccessKey {
        id: get("aws_access_key_id")?,
        secret: get("aws_secret_access_key")?,
        token: get("aws_session_token"),
    })
}

fn key_from_variables(environment: &dyn BackendEnvironment) -> Option<CredentialSource> {
    access_key(|name| environment.variable(&name.to_ascii_uppercase())).map(CredentialSource::Key)
}

fn from_variables(environment: &dyn BackendEnvironment) -> Result<Option<CredentialSource>> {
    if let Some(key) = key_from_variables(environment) {
        return Ok(Some(key));
    }
    let Some(path) = environment.variable(TOKEN_FILE) else {
        return Ok(None);
    };

    let role = AssumeRole {
        role_arn: environment.variable("AWS_ROLE_ARN").ok_or_else(|| {
            FetchError::invalid(format!("{TOKEN_FILE} is set, so AWS_ROLE_ARN must be set too."))
        })?,
        session_name: environment.variable("AWS_ROLE_SESSION_NAME"),
        ..AssumeRole::default()
    };
    web_identity(role, environment, &path, Some(TOKEN_FILE)).map(Some)
}

/// Follows the profile's chain of `source_profile` settings, and returns the credentials at its end. Adds the roles
/// along the chain to `roles`, starting with the last one to assume.
fn from_profile(
    name: &str,
    profiles: &Profiles,
    environment: &dyn BackendEnvironment,
    roles: &mut Vec<AssumeRole>,
) -> Result<CredentialSource> {
    let profile = profiles.get(name)?;
    let key = access_key(|name| profile.get(name).cloned()).map(CredentialSource::Key);
    let role = profile_role(profile);
    // If `roles` has entries, another profile named this one as its `source_profile`. A key in such a profile ends the
    // chain, even if the profile also names a role.
    let is_source_profile = !roles.is_empty();
    let key = match key {
        Some(key) if role.is_none() || is_source_profile => return Ok(key),
        key => key,
    };

    let invalid = |problem: &str| FetchError::invalid(format!("The AWS profile {} {problem}.", quoted(name)));
    let uses_variables = profile
        .get("credential_source")
        .is_some_and(|source| source == "Environment");
    // `credential_source` is listed in `UNSUPPORTED`, but its value `Environment` is supported.
    let is_used = |setting: &&str| {
        profile.contains_key(*setting) && !(uses_variables && *setting == "credential_source")
    };
    if let Some(setting) = UNSUPPORTED.into_iter().find(is_used) {
        return Err(invalid(&format!(
            "uses {setting}, which is not supported. Use an access key or a web identity token, for example from \
             `aws configure export-credentials --format env`"
        )));
    }

    let role = role.ok_or_else(no_credentials)?;
    if let Some(path) = profile.get("web_identity_token_file") {
        return web_identity(role, environment, path, None);
    }
    roles.push(role);
    match profile.get("source_profile") {
        Some(_) if roles.len() > MAX_PROFILE_DEPTH => Err(invalid("is part of a source_profile cycle")),
        Some(source) => from_profile(source, profiles, environment, roles),
        None if uses_variables => key_from_variables(environment).ok_or_else(no_credentials),
        None => key.ok_or_else(|| invalid("has a role_arn, but no source_profile")),
    }
}

fn profile_role(profile: &Profile) -> Option<AssumeRole> {
    Some(AssumeRole {
        role_arn: profile.get("role_arn")?.clone(),
        session_name: profile.get("role_session_name").cloned(),
        duration: profile
            .get("duration_seconds")
            .map(|seconds| format!("{seconds}s")),
        external_id: profile.get("external_id").cloned().map(SecretString),
        ..AssumeRole::default()
    })
}

/// Reads a web identity token from the file at `path`. `variable` names the variable that supplied the path, if any.
fn web_identity(
    role: AssumeRole,
    environment: &dyn BackendEnvironment,
    path: &str,
    variable: Option<&str>,
) -> Result<CredentialSource> {
    let token = read_required(environment, path, variable)?.trim().to_owned();
    Ok(CredentialSource::WebIdentity(role.into(), SecretString(token)))
}

/// Takes the arguments that `assume_role_with_web_identity` omits from environment variables, as OpenTofu does. A token
/// value, from an argument or a variable, takes precedence over a token file.
fn complete_web_identity(
    mut role: AssumeRole,
    token: Option<WebIdentityToken>,
    environment: &dyn BackendEnvironment,
) -> Result<CredentialSource> {
    let required = |argument: &str, variable: &str| {
        environment.variable(variable).ok_or_else(|| {
            FetchError::invalid(format!(
                "Set {variable}, or {argument} in assume_role_with_web_identity of the s3 backend."
            ))
        })
    };

    if role.role_arn.is_empty() {
        role.role_arn = required("role_arn", "AWS_ROLE_ARN")?;
    }
    role.session_name = role
        .session_name
        .or_else(|| environment.variable("AWS_ROLE_SESSION_NAME"));

    match (token, environment.variable("AWS_WEB_IDENTITY_TOKEN")) {
        (Some(WebIdentityToken::Value(SecretString(token))), _) | (_, Some(token)) => {
            let token = SecretString(token.trim().to_owned());
            Ok(CredentialSource::WebIdentity(role.into(), token))
        }
        (Some(WebIdentityToken::File(path)), None) => web_identity(role, environment, &path, None),
        (None, None) => {
            let path = required("web_identity_token_file", TOKEN_FILE)?;
            web_identity(role, environment, &path, Some(TOKEN_FILE))
        }
    }
}
