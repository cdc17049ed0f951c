//! Verifies an ID token. Pure.
//!
//! Like the API server, it reads only the claims that it checks. The verifier of `openidconnect` also requires the standard
//! type for every profile claim, which issuers such as Auth0 do not guarantee.

use anyhow::{Context, Result, ensure};
use base64::{Engine, prelude::BASE64_URL_SAFE_NO_PAD as BASE64};
use jiff::Timestamp;
use openidconnect::{
    JsonWebKey, JwsSigningAlgorithm,
    core::{CoreJsonWebKey, CoreJwsSigningAlgorithm, CoreProviderMetadata},
};
use serde::Deserialize;
use serde_json::Value as Json;

/// The values that a token is checked against.
pub(super) struct Verifier<'a> {
    pub(super) metadata: &'a CoreProviderMetadata,
    pub(super) client_id: &'a str,
    pub(super) client_secret: Option<&'a str>,
    /// The nonce that the token must contain. It is `None` for a refresh, in which no browser takes part.
    pub(super) nonce: Option<&'a str>,
    pub(super) now: Timestamp,
}

/// The decoded parts of a signed JWT.
struct Jwt<'a> {
    /// The encoded header and claims, which the signature covers.
    message: &'a str,
    header: Json,
    claims: Json,
    signature: Vec<u8>,
}

impl<'a> Jwt<'a> {
    fn parse(token: &'a str) -> Option<Self> {
        let (message, signature) = token.rsplit_once('.')?;
        let (header, claims) = message.split_once('.')?;
        Some(Self {
            message,
            header: decode(header)?,
            claims: decode(claims)?,
            signature: BASE64.decode(signature).ok()?,
        })
    }
}

impl Verifier<'_> {
    /// Returns the claims and their expiry.
    pub(super) fn verify(&self, token: &str) -> Result<(Json, Timestamp)> {
        let claims = self.signed_claims(token)?;
        let text = |name: &str| claims[name].as_str().unwrap_or_default();

        let issuer = self.metadata.issuer().as_str();
        ensure!(
            is_issuer(text("iss"), issuer),
            "the claim iss is {:?}, not {issuer:?}",
            text("iss")
        );

        // Like the API server, accept a token that has further audiences.
        let has_audience = match &claims["aud"] {
            Json::Array(audiences) => audiences.iter().any(|audience| audience == self.client_id),
            audience => audience == self.client_id,
        };
        ensure!(has_audience, "the claim aud does not include the client ID");

        ensure!(!text("sub").is_empty(), "the claim sub is missing");
        ensure!(
            self.nonce.is_none_or(|nonce| claims["nonce"] == nonce),
            "the claim nonce does not belong to this sign-in"
        );

        let expiry = timestamp(&claims["exp"]).context("the claim exp is not a number of seconds")?;
        ensure!(
            self.now < expiry,
            "it expired at {expiry}. Check the clocks of the console and the issuer"
        );
        Ok((claims, expiry))
    }

    fn signed_claims(&self, token: &str) -> Result<Json> {
        let Jwt {
            message,
            header,
            claims,
            signature,
        } = Jwt::parse(token).context("it is not a signed JWT. Encrypted tokens are not supported")?;
        ensure!(header["crit"].is_null(), "the header crit is not supported");

        let algorithm = CoreJwsSigningAlgorithm::deserialize(&header["alg"])
            .ok()
            .filter(|algorithm| {
                self.metadata
                    .id_token_signing_alg_values_supported()
                    .contains(algorithm)
            })
            .with_context(|| {
                format!(
                    "the issuer's configuration does not list the algorithm {}",
                    header["alg"]
                )
            })?;

        // This also checks that the key is meant for the algorithm, and no key is meant for `none`.
        let has_signed = |key: &CoreJsonWebKey| {
            key.verify_signature(&algorithm, message.as_bytes(), &signature)
                .is_ok()
        };
        let is_signed = if algorithm.uses_shared_secret() {
            // An empty client secret, as a public client has, is not accepted as a key: anyone could sign with it.
            self.client_secret
                .filter(|secret| !secret.is_empty())
                .is_some_and(|secret| has_signed(&CoreJsonWebKey::new_symmetric(secret.into())))
        } else {
            self.metadata.jwks().keys().iter().any(has_signed)
        };
        ensure!(is_signed, "its signature matches none of the issuer's keys");
        Ok(claims)
    }
}

fn decode(part: &str) -> Option<Json> {
    serde_json::from_slice(&BASE64.decode(part).ok()?).ok()
}

/// Whether the claim `iss` names the issuer. Google documents that its tokens may omit the scheme.
fn is_issuer(claim: &str, issuer: &str) -> bool {
    claim == issuer || (claim, issuer) == ("accounts.google.com", "https://accounts.google.com")
}

fn timestamp(seconds: &Json) -> Option<Timestamp> {
    let since_epoch = jiff::SignedDuration::try_from_secs_f64(seconds.as_f64()?).ok()?;
    Timestamp::from_duration(since_epoch).ok()
}

#[cfg(test)]
mod tests {
    use openidconnect::{PrivateSigningKey, core::CoreHmacKey};
    use serde_json::json;

    use super::*;

    const GOOGLE: &str = "https://accounts.google.com";

    fn check(header: &Json, changes: &Json, key: &str, client_secret: &str) -> String {
        let metadata = json!({
            "issuer": GOOGLE, "authorization_endpoint": GOOGLE, "jwks_uri": GOOGLE, "response_types_supported": ["code"],
            "subject_types_supported": ["public"], "id_token_signing_alg_values_supported": ["HS256", "RS256", "none"],
        });
        let mut claims = json!({"iss": GOOGLE, "aud": "console", "sub": "1", "nonce": "n", "exp": 101});
        claims
            .as_object_mut()
            .unwrap()
            .extend(changes.as_object().unwrap().clone());
        let message = [header, &claims]
            .map(|part| BASE64.encode(part.to_string()))
            .join(".");
        let signature = CoreHmacKey::new(key).sign(&CoreJwsSigningAlgorithm::HmacSha256, message.as_bytes());
        let verifier = Verifier {
            metadata: &serde_json::from_value(metadata).unwrap(),
            client_id: "console",
            client_secret: Some(client_secret),
            nonce: Some("n"),
            now: Timestamp::from_second(100).unwrap(),
        };
        let result = verifier.verify(&format!("{message}.{}", BASE64.encode(signature.unwrap())));
        result.map_or_else(|error| error.to_string(), |_| "accepted".to_owned())
    }

    // Guards: console id-token
    #[test]
    fn only_the_claims_that_authenticate_are_checked() {
        for (changes, expected) in [
            (
                json!({"iss": "accounts.google.com", "aud": ["other", "console"], "exp": 100.5}),
                "accepted",
            ),
            (
                json!({"updated_at": "yesterday", "locale": {}, "address": "x", "amr": "pwd"}),
                "accepted",
            ),
            (json!({"iss": "https://accounts.google.com/"}), "claim iss"),
            (json!({"iss": null}), "claim iss"),
            (json!({"aud": ["other"]}), "claim aud"),
            (json!({"aud": null}), "claim aud"),
            (json!({"sub": ""}), "claim sub"),
            (json!({"nonce": "other"}), "claim nonce"),
            (json!({"nonce": null}), "claim nonce"),
            (json!({"exp": null}), "claim exp"),
            (json!({"exp": 1e30}), "claim exp"),
            (json!({"exp": 100}), "expired"),
        ] {
            let result = check(&json!({"alg": "HS256"}), &changes, "secret", "secret");
            assert!(result.contains(expected), "{changes}: {result}");
        }
    }

    // Guards: console id-token
    #[test]
    fn a_token_needs_the_signature_of_the_issuer() {
        for (header, key, expected) in [
            (json!({"alg": "HS256"}), "other", "signature"),
            (json!({"alg": "RS256"}), "secret", "signature"),
            (json!({"alg": "none"}), "secret", "signature"),
            (json!({"alg": "HS512"}), "secret", "algorithm"),
            (json!({"alg": "HS256", "crit": ["b64"]}), "secret", "crit"),
        ] {
            let result = check(&header, &json!({}), key, "secret");
            assert!(result.contains(expected), "{header}: {result}");
        }
        assert!(check(&json!({"alg": "HS256"}), &json!({}), "", "").contains("signature"));
    }
}
