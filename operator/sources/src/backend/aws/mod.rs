//! The `s3` backend: resolves the settings, obtains credentials from STS if necessary, and downloads one object.

mod credentials;
mod endpoints;
mod profiles;
mod sts;

use std::time::Instant;

use ashlar_port::{AccessKey, S3Backend};
use base64::{Engine, engine::general_purpose::STANDARD};
use http::{HeaderMap, HeaderValue};
use md5::{Digest, Md5};

use self::{credentials::read_required, endpoints::Endpoints, profiles::Profiles, sts::Sts};
use super::{BackendClient, BackendEnvironment};
use crate::{
    address::Address,
    auth::{CredentialScope, Credentials},
    error::{FetchError, Result, quoted},
    http::{HttpClient, Request, Response, sigv4::sign},
};

/// Size limit for STS responses and error documents.
const MAX_XML_BYTES: usize = 64 << 10;

/// Sends the requests for one state.
struct Connection {
    client: HttpClient,
    /// Contains only CA certificates.
    trust: Credentials,
    deadline: Instant,
}

impl Connection {
    /// Never follows a redirect, which would pass the session token or web identity token to another URL.
    async fn send(
        &self,
        address: &Address,
        mut request: Request,
        (service, region): (&str, &str),
        key: Option<&AccessKey>,
    ) -> Result<Response> {
        if let Some(AccessKey { id, secret, token }) = key.cloned() {
            let key = (id.0, secret.0, token.map(|token| token.0));
            sign(&mut request, address, service, region, key).await?;
        }
        let auth = CredentialScope::for_origin(address, self.trust.clone());
        self.client.send_without_redirects(address, &auth, &request).await
    }
}

impl BackendClient {
    /// Downloads the state of a workspace from an `s3` backend.
    pub async fn read_s3(
        &self,
        backend: &S3Backend,
        workspace: &str,
        environment: &dyn BackendEnvironment,
    ) -> Result<Option<Vec<u8>>> {
        let profiles = Profiles::load(backend, environment)?;
        let endpoints = Endpoints::resolve(backend, workspace, environment, profiles.selected())?;
        let chain = credentials::resolve(backend, environment, &profiles)?;
        let headers = encryption_headers(backend, environment)?;
        let trust = Credentials {
            authorities: ca_bundle(backend, environment, &profiles)?.map(String::into_bytes),
            ..Credentials::default()
        };
        self.check_authorities(&trust, "The CA bundle of the s3 backend")?;
        let connection = Connection {
            client: self.with_retries(backend.retries),
            trust,
            deadline: self.deadline(),
        };
        let sts = Sts {
            connection: &connection,
            address: &endpoints.sts,
            region: &endpoints.sts_region,
        };
        let key = sts.obtain(chain).await?;
        if !backend.allowed_account_ids.is_empty() || !backend.forbidden_account_ids.is_empty() {
            check_account(backend, &sts.account_id(&key).await?)?;
        }
        let request = Request {
            headers,
            ..Request::get(connection.deadline)
        };
        let scope = ("s3", &*endpoints.region);
        let mut response = connection
            .send(&endpoints.object, request, scope, Some(&key))
            .await?;
        if response.status == 200 {
            return Ok(
                Some(response.read_limited(self.max_state_bytes()).await?).filter(|body| !body.is_empty())
            );
        }
        match error_code(&mut response).await.as_deref() {
            Some("NoSuchKey") => Ok(None),
            code => Err(s3_error(&response, code, &endpoints.region)),
        }
    }
}

fn ca_bundle(
    backend: &S3Backend,
    environment: &dyn BackendEnvironment,
    profiles: &Profiles,
) -> Result<Option<String>> {
    const VARIABLE: &str = "AWS_CA_BUNDLE";
    let in_profile = || Some((profiles.selected()?.get("ca_bundle")?.clone(), None));
    let file = backend.custom_ca_bundle.clone().map(|path| (path, None));
    file.or_else(|| Some((environment.variable(VARIABLE)?, Some(VARIABLE))))
        .or_else(in_profile)
        .map(|(path, variable)| read_required(environment, &path, variable))
        .transpose()
}

/// The headers for server-side encryption with a customer-provided key.
fn encryption_headers(backend: &S3Backend, environment: &dyn BackendEnvironment) -> Result<HeaderMap> {
    let key = backend.sse_customer_key.clone().map(|key| key.0);
    let key = key.or_else(|| environment.variable("AWS_SSE_CUSTOMER_KEY"));
    let mut headers = HeaderMap::new();
    let Some(key) = key.filter(|_| backend.encrypt) else {
        return Ok(headers);
    };
    let invalid = || FetchError::invalid("The SSE customer key must be 32 bytes, encoded in base64.");
    let bytes = STANDARD.decode(&key).ok().filter(|bytes| bytes.len() == 32);
    let digest = STANDARD.encode(Md5::digest(bytes.ok_or_else(invalid)?));
    for (name, value) in [
        ("x-amz-server-side-encryption-customer-algorithm", "AES256"),
        ("x-amz-server-side-encryption-customer-key", &key),
        ("x-amz-server-side-encryption-customer-key-md5", &digest),
    ] {
        let mut value = HeaderValue::from_str(value).map_err(|_| invalid())?;
        value.set_sensitive(true);
        headers.insert(name, value);
    }
    Ok(headers)
}

fn check_account(backend: &S3Backend, account: &String) -> Result<()> {
    let is_allowed = backend.allowed_account_ids.is_empty() || backend.allowed_account_ids.contains(account);
    if is_allowed && !backend.forbidden_account_ids.contains(account) {
        return Ok(());
    }
    Err(FetchError::denied(format!(
        "The credentials belong to the AWS account {}, which allowed_account_ids or forbidden_account_ids excludes.",
        quoted(account)
    )))
}

/// The `Code` of an S3 or STS error document. The rest of the document can repeat credentials from the request.
async fn error_code(response: &mut Response) -> Option<String> {
    #[derive(serde::Deserialize)]
    #[serde(rename_all = "PascalCase")]
    struct Details {
        code: String,
    }
    #[derive(serde::Deserialize)]
    #[serde(rename_all = "PascalCase")]
    struct Document {
        code: Option<String>,
        error: Option<Details>,
    }
    let body = response.read_limited(MAX_XML_BYTES).await.ok()?;
    let document: Document = quick_xml::de::from_reader(&*body).ok()?;
    let code = document.code.or(document.error.map(|error| error.code))?;
    is_identifier(&code).then_some(code)
}

fn is_identifier(text: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
    (1..=63).contains(&text.len()) && text.bytes().all(is_allowed)
}

fn s3_error(response: &Response, code: Option<&str>, region: &str) -> FetchError {
    let actual = response.header("x-amz-bucket-region");
    let advice = match actual.filter(|actual| *actual != region && is_identifier(actual)) {
        Some(actual) => format!("The bucket is in the region {actual}. Set the region argument."),
        None if code == Some("NoSuchBucket") => "Check the bucket argument.".to_owned(),
        None if response.status == 403 => {
            "Check the credentials, the key, and the permissions s3:GetObject and s3:ListBucket.".to_owned()
        }
        None => "Check the region, the endpoint and the encryption settings.".to_owned(),
    };
    service_error(response, code, &advice)
}

fn service_error(response: &Response, code: Option<&str>, advice: &str) -> FetchError {
    let code = code.map(|code| format!(" ({code})")).unwrap_or_default();
    FetchError::new(
        response.failure().kind,
        format!(
            "{} returned {}{code}. {advice}",
            response.address, response.status
        ),
    )
}
