//! An OIDC issuer whose token responses the test supplies, to imitate issuers that cannot run locally.

use std::net::TcpListener;
use std::sync::{Arc, Mutex, PoisonError};

use anyhow::Result;
use base64::{Engine as _, prelude::BASE64_URL_SAFE_NO_PAD as BASE64};
use rcgen::{KeyPair, SigningKey as _};
use serde_json::{Value, json};

use crate::http::Response;

/// Serves its configuration, its key and a token endpoint until the process ends.
pub struct ScriptedIssuer {
    /// The issuer's URL. It ends with a slash, like those of Auth0 and Entra ID v1.
    pub url: String,
    /// The server's certificate, in PEM format.
    pub certificate: String,
    key: KeyPair,
    response: Arc<Mutex<(u16, Value)>>,
}

impl ScriptedIssuer {
    /// Listens on a free port.
    pub fn start() -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0")?;
        let url = format!("https://{}/", listener.local_addr()?);
        let key = KeyPair::generate_for(&rcgen::PKCS_ED25519)?;
        let keys =
            json!({"keys": [{"kty": "OKP", "crv": "Ed25519", "x": BASE64.encode(key.public_key_raw())}]});
        let configuration = json!({
            "issuer": url,
            "authorization_endpoint": format!("{url}authorize"),
            "token_endpoint": format!("{url}token"),
            "jwks_uri": format!("{url}keys"),
            "response_types_supported": ["code"],
            "subject_types_supported": ["public"],
            "id_token_signing_alg_values_supported": ["EdDSA", "none"],
        });
        let response = Arc::new(Mutex::new((500, Value::Null)));
        let shared = response.clone();
        let certificate = crate::https::serve(listener, move |request| match request.path() {
            // Like a web application firewall in front of an issuer.
            _ if request.header("user-agent").is_none() => Response::empty(403),
            "/.well-known/openid-configuration" => Response::json(200, &configuration),
            "/keys" => Response::json(200, &keys),
            _ => {
                let response = shared.lock().unwrap_or_else(PoisonError::into_inner);
                Response::json(response.0, &response.1)
            }
        })?;
        Ok(Self {
            url,
            certificate,
            key,
            response,
        })
    }

    /// Returns an ID token.
    pub fn sign(&self, claims: &Value) -> Result<String> {
        let message = [&json!({"alg": "EdDSA"}), claims]
            .map(|part| BASE64.encode(part.to_string()))
            .join(".");
        Ok(format!(
            "{message}.{}",
            BASE64.encode(self.key.sign(message.as_bytes())?)
        ))
    }

    /// Sets the response of the token endpoint.
    pub fn respond(&self, status: u16, body: Value) {
        *self.response.lock().unwrap_or_else(PoisonError::into_inner) = (status, body);
    }
}
