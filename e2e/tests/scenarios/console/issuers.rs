//! Sign-in with the token responses of common issuers. Their fields and types follow each issuer's documentation, and are not recorded.

use std::net::TcpListener;

use anyhow::{Context, Result};
use ashlar_e2e::Bench;
use ashlar_testkit::{git_hosts::OidcClient, http::Reply, oidc::ScriptedIssuer};
use base64::{Engine as _, prelude::BASE64_URL_SAFE_NO_PAD as BASE64};
use serde_json::{Value, json};

use super::deployment::{HostedConsole, email};

/// Each issuer with the fields of its response, and the claims of its ID token.
fn issuers() -> [(&'static str, Value, Value); 7] {
    [
        (
            "Entra ID v1",
            json!({"expires_in": "3599", "ext_expires_in": "3599", "expires_on": "1900000000", "resource": "console"}),
            json!({"ver": "1.0", "amr": ["pwd", "mfa"], "upn": email("first"), "pwd_exp": "86400"}),
        ),
        (
            "Entra ID v2",
            json!({"expires_in": 3599, "ext_expires_in": 3599, "scope": "openid email profile"}),
            json!({"ver": "2.0", "_claim_names": {"groups": "src1"}, "preferred_username": email("first")}),
        ),
        (
            "Auth0",
            json!({"expires_in": 86400}),
            json!({"updated_at": "2026-05-04T03:02:01.000Z", "email_verified": true, "https://example.test/groups": ["dev"]}),
        ),
        (
            "Okta",
            json!({"expires_in": 3600, "scope": "openid email groups"}),
            json!({"ver": 1, "amr": ["pwd"], "auth_time": 1_700_000_000, "groups": ["Everyone"]}),
        ),
        (
            "Google",
            json!({"expires_in": 3599}),
            json!({"azp": "console", "hd": "example.test", "email_verified": "true"}),
        ),
        (
            "Keycloak",
            json!({"expires_in": 300, "refresh_expires_in": 0, "not-before-policy": 0, "session_state": "s"}),
            json!({"typ": "ID", "acr": "1", "address": {}, "groups": ["/dev"]}),
        ),
        (
            "Dex",
            json!({"token_type": "bearer", "expires_in": 86399}),
            json!({"aud": ["kubernetes", "console"], "azp": "console", "federated_claims": {"connector_id": "ldap"}}),
        ),
    ]
}

// Guards: console id-token, console tokens, route hosted::finish_sign_in
#[test]
fn the_responses_of_common_issuers_are_accepted_and_an_error_names_its_field() -> Result<()> {
    let (bench, issuer) = (Bench::open()?, ScriptedIssuer::start()?);
    let client = OidcClient {
        id: "console".to_owned(),
        secret: "secret".to_owned(),
    };
    let (port, values) = (
        TcpListener::bind(ashlar_testkit::ports::reserve()?)?,
        "console.readOnly=true".to_owned(),
    );
    let console = HostedConsole::start(&bench, (&issuer.url, &issuer.certificate), &client, port, values)?;
    let mut rejected = Vec::new();
    for (name, fields, claims) in issuers() {
        let reply = sign_in(&console, &issuer, 200, &fields, &claims)?;
        if reply.status != 303
            || !console
                .get("/", &cookies(&reply))?
                .text()
                .contains(&email("first"))
        {
            rejected.push(name);
        }
    }
    assert!(rejected.is_empty(), "{rejected:?}\n{}", console.log()?);

    let unsigned = [r#"{"alg":"none"}"#, "{}", ""]
        .map(|part| BASE64.encode(part))
        .join(".");
    let foreign = ScriptedIssuer::start()?.sign(&json!({}))?;
    for (status, fields, expected) in [
        (200, json!({"id_token": ["CANARY"]}), "no field id_token"),
        (200, json!({"id_token": unsigned}), "its signature matches none"),
        (200, json!({"id_token": foreign}), "its signature matches none"),
        (
            400,
            json!({"error": "invalid_grant", "error_description": "Expired."}),
            "invalid_grant: Expired.",
        ),
        (
            401,
            json!({"errorCode": "invalid_client", "errorSummary": "Unknown."}),
            "invalid_client: Unknown.",
        ),
    ] {
        let reply = sign_in(&console, &issuer, status, &fields, &json!({}))?;
        assert_eq!(reply.status, 401);
        for text in [reply.text(), console.log()?] {
            assert!(
                text.contains(expected) && !text.contains("CANARY") && !text.contains("eyJ"),
                "{text}"
            );
        }
    }
    Ok(())
}

/// Returns the response of the console's callback.
pub(super) fn sign_in(
    console: &HostedConsole,
    issuer: &ScriptedIssuer,
    status: u16,
    fields: &Value,
    claims: &Value,
) -> Result<Reply> {
    let start = console.get("/", "")?;
    let parameter = |prefix: &str| {
        let mut pairs = start.header("location").split(['?', '&']);
        pairs
            .find_map(|pair| pair.strip_prefix(prefix))
            .with_context(|| start.text())
    };
    let now = jiff::Timestamp::now().as_second();
    let common = json!({
        "iss": issuer.url, "aud": "console", "sub": "1", "iat": now, "exp": now + 3600,
        "nonce": parameter("nonce=")?, "email": email("first"),
    });
    let token = issuer.sign(&extend(common, claims))?;
    let common = json!({"token_type": "Bearer", "access_token": "CANARY", "refresh_token": "CANARY", "id_token": token});
    issuer.respond(status, extend(common, fields));
    console.get(
        &format!("/auth/callback?code=1&state={}", parameter("state=")?),
        &cookies(&start),
    )
}

fn extend(mut object: Value, members: &Value) -> Value {
    for (name, value) in members.as_object().into_iter().flatten() {
        object[name] = value.clone();
    }
    object
}

pub(super) fn cookies(reply: &Reply) -> String {
    let headers = reply.headers.iter().filter(|(name, _)| name == "set-cookie");
    Vec::from_iter(headers.filter_map(|(_, value)| value.split(';').next())).join("; ")
}
