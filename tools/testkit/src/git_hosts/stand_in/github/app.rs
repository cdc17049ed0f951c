//! A GitHub App that is installed for the repository's owner. Its JWT's claims are checked, but not its signature.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Result, bail};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde_json::{Value, json};

use super::{error, is_repository, not_found, objects};
use crate::clock;
use crate::git_hosts::host::{OWNER, REPOSITORY};
use crate::git_hosts::stand_in::state::{Account, InstallationToken, State};
use crate::http::{Request, Response};

/// The ID of the GitHub App. The stand-in accepts any RSA key for it.
pub const APP_ID: u64 = 7;
/// The ID of the App's installation.
pub const INSTALLATION_ID: u64 = 42;
/// The author of the App's comments and statuses.
pub const APP_BOT: &str = "ashlar[bot]";

pub(super) const ACCOUNT: Account = Account {
    id: 100,
    name: APP_BOT,
};
const SLUG: &str = "ashlar";
const PERMISSIONS: [(&str, &str); 4] = [
    ("contents", "read"),
    ("metadata", "read"),
    ("pull_requests", "write"),
    ("statuses", "write"),
];
const MAX_JWT_SECONDS: u64 = 600;
const TOKEN_LIFETIME: Duration = Duration::from_secs(3600);

/// Serves the endpoints that need the App's JWT.
pub(super) fn answer(state: &mut State, request: &Request, path: &[&str]) -> Result<Response> {
    if request.authorization("Bearer").and_then(is_valid_jwt) != Some(true) {
        return Ok(error(401, "A JSON web token could not be decoded"));
    }
    let permissions = BTreeMap::from(PERMISSIONS);
    let installation = json!({
        "id": INSTALLATION_ID, "app_id": APP_ID, "app_slug": SLUG, "permissions": permissions,
        "account": objects::user(Account::named(OWNER)?), "target_type": "User",
    });
    Ok(match (request.method.as_str(), path) {
        ("GET", ["app"]) => Response::json(
            200,
            &json!({"id": APP_ID, "slug": SLUG, "name": "Ashlar", "permissions": permissions}),
        ),
        ("GET", ["users", OWNER, "installation"]) => Response::json(200, &installation),
        ("GET", ["repos", owner, name, "installation"]) if is_repository(owner, name) => {
            Response::json(200, &installation)
        }
        ("GET", [.., "installation"]) => not_found(),
        ("POST", ["app", "installations", id, "access_tokens"])
            if id.parse::<u64>() == Ok(INSTALLATION_ID) =>
        {
            create_token(state, &request.json())
        }
        ("POST", ["app", "installations", _, "access_tokens"]) => not_found(),
        _ => bail!("the stand-in has no such endpoint"),
    })
}

/// Returns `None` if the token cannot be decoded.
fn is_valid_jwt(token: &str) -> Option<bool> {
    let parts: Vec<&str> = token.split('.').collect();
    let [header, claims, signature] = parts[..] else {
        return None;
    };
    let decode = |part: &str| serde_json::from_slice::<Value>(&URL_SAFE_NO_PAD.decode(part).ok()?).ok();
    let (header, claims) = (decode(header)?, decode(claims)?);
    let now = clock::now().as_secs();
    let issuer = claims["iss"]
        .as_u64()
        .or_else(|| claims["iss"].as_str()?.parse().ok())?;
    let is_current = claims["iat"].as_u64()? <= now
        && (now + 1..=now + MAX_JWT_SECONDS).contains(&claims["exp"].as_u64()?);
    Some(header["alg"] == "RS256" && !signature.is_empty() && issuer == APP_ID && is_current)
}

fn create_token(state: &mut State, body: &Value) -> Response {
    let granted: BTreeMap<String, String> = PERMISSIONS
        .iter()
        .map(|&(name, level)| (name.to_owned(), level.to_owned()))
        .collect();
    let mut permissions: BTreeMap<String, String> =
        serde_json::from_value(body["permissions"].clone()).unwrap_or_else(|_| granted.clone());
    if !permissions
        .iter()
        .all(|(name, level)| allows(&granted, name, level))
    {
        return error(
            422,
            "The permissions requested are not granted to this installation.",
        );
    }
    if body["repositories"]
        .as_array()
        .into_iter()
        .flatten()
        .any(|name| name.as_str() != Some(REPOSITORY))
    {
        return error(
            422,
            "There is at least one repository that does not exist or is not accessible.",
        );
    }
    permissions.insert("metadata".to_owned(), "read".to_owned());
    let (token, expires) = (format!("ghs_{}", state.next_id()), clock::now() + TOKEN_LIFETIME);
    let response =
        json!({"token": token, "expires_at": clock::in_seconds(expires), "permissions": permissions});
    state
        .installation_tokens
        .insert(token, InstallationToken { expires, permissions });
    Response::json(201, &response)
}

/// The App's account, if this is a valid installation token.
pub(super) fn installation(state: &State, token: &str) -> Option<Account> {
    (state.installation_tokens.get(token)?.expires > clock::now()).then_some(ACCOUNT)
}

/// Whether an installation token has the permission that a request needs.
pub(super) fn permits(state: &State, token: &str, request: &Request, path: &[&str]) -> bool {
    let permission = match path {
        ["user"] => return false,
        ["repos", _, _, "pulls" | "issues", ..] => "pull_requests",
        ["repos", _, _, "statuses", ..] | ["repos", _, _, "commits", .., "status" | "statuses"] => "statuses",
        ["repos", _, _, _, ..] => "contents",
        _ => "metadata",
    };
    has_permission(
        state,
        token,
        permission,
        if request.method == "GET" { "read" } else { "write" },
    )
}

/// Whether this is a valid installation token that Git accepts.
pub(in crate::git_hosts::stand_in) fn may_fetch(state: &State, token: &str) -> bool {
    installation(state, token).is_some() && has_permission(state, token, "contents", "read")
}

fn has_permission(state: &State, token: &str, name: &str, level: &str) -> bool {
    let token = state.installation_tokens.get(token);
    token.is_some_and(|token| allows(&token.permissions, name, level))
}

fn allows(permissions: &BTreeMap<String, String>, name: &str, level: &str) -> bool {
    permissions
        .get(name)
        .is_some_and(|held| held == level || held == "write")
}
