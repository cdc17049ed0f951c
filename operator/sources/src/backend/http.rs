//! Reads the state of the `http` backend, with one GET request.

use ashlar_port::{HttpBackend, SecretString};
use http::{HeaderName, HeaderValue};

use super::{BackendClient, BackendEnvironment, parse_url};
use crate::{
    auth::{CredentialScope, Credentials},
    error::{FetchError, Result, quoted},
    http::Request,
};

impl BackendClient {
    /// Downloads the state of an `http` backend. Arguments take precedence over `TF_HTTP_*` variables. A missing or
    /// empty state is `None`.
    pub async fn read_http(
        &self,
        backend: &HttpBackend,
        workspace: &str,
        environment: &dyn BackendEnvironment,
    ) -> Result<Option<Vec<u8>>> {
        if workspace != "default" {
            return Err(FetchError::invalid(
                "The http backend has only the default workspace. Remove the workspace argument.",
            ));
        }
        let variable = |name: &str| environment.variable(&format!("TF_HTTP_{name}"));
        if variable("CLIENT_CERTIFICATE_PEM").is_some() {
            return Err(FetchError::invalid(
                "TF_HTTP_CLIENT_CERTIFICATE_PEM is not supported. Authenticate with a username and password instead.",
            ));
        }

        let from_variable = || variable("ADDRESS").map(SecretString);
        let url = backend.address.clone().or_else(from_variable).ok_or_else(|| {
            FetchError::invalid(
                "The http backend has no address. Set the address argument or TF_HTTP_ADDRESS.",
            )
        })?;
        let mut address = parse_url(&url, "address of the http backend")?;

        // A user name in an argument or a variable replaces the account in the URL.
        let in_url = (address.user.take(), address.password.take());
        let (username, password) = match backend.username.clone().or_else(|| variable("USERNAME")) {
            Some(username) => {
                let password = backend.password.clone().map(|password| password.0);
                (Some(username), password.or_else(|| variable("PASSWORD")))
            }
            None => in_url,
        };
        let authorities = backend.ca_certificates.clone();
        let credentials = Credentials {
            username,
            password,
            authorities: authorities
                .or_else(|| variable("CLIENT_CA_CERTIFICATE_PEM"))
                .map(String::into_bytes),
            ..Credentials::default()
        };
        self.check_authorities(&credentials, "client_ca_certificate_pem")?;
        let auth = CredentialScope::for_origin(&address, credentials);

        let client = self.with_retries(backend.retries.or_else(|| variable("RETRY_MAX")?.parse().ok()));
        let request = with_headers(Request::get(self.deadline()), backend)?;
        // The credentials in `auth` are sent only to the original host, but custom headers would follow a redirect to
        // any host. They can contain secrets, so a request with custom headers follows no redirects.
        let mut response = if backend.headers.is_empty() {
            client.send(&address, &auth, request).await?
        } else {
            client.send_without_redirects(&address, &auth, &request).await?
        };

        match response.status.as_u16() {
            200 => {
                let body = response.read_limited(self.max_state_bytes()).await?;
                Ok((!body.is_empty()).then_some(body))
            }
            204 | 404 => Ok(None),
            300..=399 if !backend.headers.is_empty() => Err(FetchError::refused(format!(
                "{address} redirects, but requests with custom headers do not follow redirects. Set the address \
                 to the final URL."
            ))),
            _ => Err(response.failure()),
        }
    }
}

fn with_headers(mut request: Request, backend: &HttpBackend) -> Result<Request> {
    for (name, value) in &backend.headers {
        let parsed = (HeaderName::try_from(name), HeaderValue::try_from(&value.0));
        let (name, mut value) = match parsed {
            (Ok(name), Ok(value)) if !is_reserved(&name) => (name, value),
            _ => {
                return Err(FetchError::invalid(format!(
                    "The header {} of the http backend is reserved or contains an invalid character.",
                    quoted(name)
                )));
            }
        };
        value.set_sensitive(true);
        request.headers.insert(name, value);
    }
    Ok(request)
}

/// Whether a header would change the destination or the framing of the request.
fn is_reserved(name: &HeaderName) -> bool {
    matches!(
        name.as_str(),
        "host" | "connection" | "content-length" | "transfer-encoding" | "upgrade"
    )
}
