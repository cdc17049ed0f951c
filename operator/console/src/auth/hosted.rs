//! Sessions of the hosted console. A session is an encrypted cookie, so any replica can serve it.
//!
//! A browser without a session is sent to the OIDC issuer by `start_sign_in`, and returns to `finish_sign_in`, which
//! sets the cookie. For each later request, `Hosted::visitor` decrypts the cookie and refreshes an expired token.
//! Requests to the API server normally carry the user's ID token. A *read-only* console uses its own ServiceAccount
//! instead, and checks the user's permissions with SubjectAccessReviews.

use std::{io::ErrorKind, sync::Arc};

use anyhow::{Context, ensure};
use ashlar_api::ConsoleUrl;
use ashlar_client::user::current_user;
use axum::{
    extract::{Query, State},
    http::{HeaderMap, HeaderValue, Method, StatusCode, header::SET_COOKIE, request::Parts},
    response::{AppendHeaders, IntoResponse, Redirect, Response},
};
use jiff::{SignedDuration, Timestamp};
use kube::Client;
use quick_cache::sync::Cache;
use serde::{Deserialize, Serialize};

use super::{
    Visitor, claims,
    cookies::{self, Jar, is_same_token, random_token},
    issuer::{Challenge, Issuer, Tokens},
};
use crate::{
    args::{ClaimMapping, HostedArgs},
    cluster::{access::Access, user::User},
    problem::{Problem, Result},
};

pub(super) const CALLBACK_PATH: &str = "/auth/callback";
pub(super) const SIGNED_OUT_PATH: &str = "/auth/signed-out";
const SESSION_COOKIE: &str = "ashlar";
const SESSION_LIFETIME: SignedDuration = SignedDuration::from_hours(12);
const SIGN_IN_COOKIE: &str = "ashlar-sign-in";
const SIGN_IN_SECONDS: i64 = 600;
/// The number of unfinished sign-ins that a browser retains. Each tab has its own, in a separate cookie, and too many
/// cookies would exceed a proxy's limit on headers.
const MAX_SIGN_INS: usize = 4;
const MAX_RETURN_PATH_BYTES: usize = 700;
/// A token counts as expired this much earlier, so that it outlasts the requests of one page.
const EXPIRY_MARGIN: SignedDuration = SignedDuration::from_secs(2);
const MIN_COOKIE_KEY_BYTES: usize = 32;
const CACHED_SUCCESSORS: usize = 256;

pub(crate) struct Hosted {
    pub(super) url: ConsoleUrl,
    issuer: Issuer,
    jar: Jar,
    /// The client for the API server. It has credentials only if the console is read-only.
    client: Client,
    /// How to derive the user from a token's claims. Set only if the console is read-only.
    mapping: Option<ClaimMapping>,
    /// The results of recent refreshes. The key is the old session's CSRF token and expiry, and the value is the new
    /// session. An issuer may accept a refresh token only once, but a page sends several requests with the same cookie,
    /// so those requests share one refresh.
    successors: Cache<(String, Timestamp), Session>,
}

/// The content of the session cookie.
#[derive(Clone, Serialize, Deserialize)]
struct Session {
    user: User,
    /// The claim `sub`, which a refresh must not change.
    subject: String,
    /// The ID token. A read-only console does not retain it.
    token: Option<String>,
    refresh_token: Option<String>,
    /// When the ID token expires, and the session must be refreshed.
    expires_at: Timestamp,
    /// No refresh extends the session beyond this time.
    ends_at: Timestamp,
    csrf: String,
}

/// The content of the cookie that exists while the user is at the issuer's sign-in page.
#[derive(Serialize, Deserialize)]
struct SignIn {
    challenge: Challenge,
    return_path: String,
}

/// The query with which the issuer sends the browser back.
#[derive(Deserialize)]
pub(super) struct Callback {
    state: String,
    code: Option<String>,
    error: Option<String>,
    error_description: Option<String>,
}

impl Hosted {
    pub(crate) fn new(args: &HostedArgs, client: Client) -> anyhow::Result<Self> {
        if let Some(directory) = &args.secret_dir {
            ensure!(
                directory.is_dir(),
                "--secret-dir {} is not a directory",
                directory.display()
            );
        }
        let read = |name| read_secret_file(args, name);

        let key = read("cookieKey")?.unwrap_or_else(|| {
            tracing::warn!("there is no cookieKey, so a restart ends all sessions");
            random_token().into()
        });
        ensure!(
            key.len() >= MIN_COOKIE_KEY_BYTES,
            "cookieKey must have at least {MIN_COOKIE_KEY_BYTES} bytes; generate it with: openssl rand -base64 32"
        );

        let secret = read("clientSecret")?.map(|secret| String::from_utf8_lossy(&secret).trim().to_owned());
        let redirect = format!("{}{CALLBACK_PATH}", args.url.origin());
        let mapping = args.read_only.then(|| args.claims.clone());
        Ok(Self {
            url: args.url.clone(),
            issuer: Issuer::new(args, redirect, secret, read("ca.crt")?.as_deref())?,
            jar: Jar::new(
                &key,
                &format!("{:?}", (&args.url, &args.issuer, &args.client_id, &mapping)),
            ),
            client,
            mapping,
            successors: Cache::new(CACHED_SUCCESSORS),
        })
    }

    /// Logs a warning if the issuer cannot be reached, to reveal a wrong address or CA before anyone signs in. It does not
    /// fail, because an outage of the issuer must not prevent the console from starting.
    pub(crate) async fn check_issuer(self: Arc<Self>) {
        if let Err(error) = self.issuer.challenge().await {
            tracing::warn!(error = format!("{error:#}"), "sign-in is not possible yet");
        }
    }

    /// Returns the visitor of the request's session, or `None` if the user must sign in. If the session had to be refreshed,
    /// the result includes its new cookies.
    pub(super) async fn visitor(&self, headers: &HeaderMap) -> Result<Option<(Visitor, Vec<HeaderValue>)>> {
        let is_future = |time: Timestamp| Timestamp::now() + EXPIRY_MARGIN < time;
        let session = self.jar.read::<Session>(headers, SESSION_COOKIE);
        let Some(mut session) = session.filter(|session| is_future(session.ends_at)) else {
            return Ok(None);
        };

        let mut cookies = Vec::new();
        if !is_future(session.expires_at) {
            let key = (session.csrf.clone(), session.expires_at);
            self.successors
                .remove_if(&key, |successor| !is_future(successor.expires_at));
            let successor = self
                .successors
                .get_or_insert_async(&key, self.refresh(&session))
                .await;
            let Ok(successor) = successor else { return Ok(None) };
            cookies = self.store(&successor)?;
            session = successor;
        }

        let access = match &session.token {
            Some(token) => Access::with_token(&self.client, session.user, token)?,
            None => Access::read_only(&self.client, session.user),
        };
        let visitor = Visitor {
            access,
            csrf: session.csrf,
            expires_at: Some(session.expires_at.min(session.ends_at)),
        };
        Ok(Some((visitor, cookies)))
    }

    async fn refresh(&self, session: &Session) -> Result<Session, ()> {
        let token = session.refresh_token.as_ref().ok_or(())?;
        let tokens = self.issuer.refresh(token).await;
        let tokens = tokens
            .map_err(|error| tracing::info!(error = format!("{error:#}"), "failed to refresh a session"))?;
        let successor = self.new_session(tokens).await.map_err(drop)?;

        if successor.subject != session.subject {
            return Err(());
        }
        Ok(Session {
            ends_at: session.ends_at,
            csrf: session.csrf.clone(),
            ..successor
        })
    }

    async fn new_session(&self, tokens: Tokens) -> Result<Session> {
        let (user, token) = match &self.mapping {
            Some(mapping) => (claims::user(&tokens.claims, mapping).map_err(failed)?, None),
            None => (self.identify(&tokens.id).await?, Some(tokens.id)),
        };
        Ok(Session {
            user,
            subject: tokens.claims["sub"].to_string(),
            token,
            refresh_token: tokens.refresh,
            expires_at: tokens.expires_at,
            ends_at: Timestamp::now() + SESSION_LIFETIME,
            csrf: random_token(),
        })
    }

    /// Asks the API server who owns the token, so that a user has the same name here and in kubectl.
    async fn identify(&self, token: &str) -> Result<User> {
        let access = Access::with_token(&self.client, User::default(), token)?;
        match current_user(&access.client("default"))
            .await
            .map_err(Problem::from)
        {
            // Only a read-only console needs the groups, and they can be too many for a cookie.
            Ok(user) => Ok(User {
                groups: Vec::new(),
                ..user.into()
            }),
            Err(problem) if problem.status == StatusCode::UNAUTHORIZED => Err(failed(
                "The API server does not accept the issuer's token. An administrator must add the issuer and the client ID \
                 to its authentication settings, or set the chart value console.readOnly.",
            )),
            Err(problem) => Err(problem),
        }
    }

    /// Returns the `Set-Cookie` headers that store the session in the browser.
    fn store(&self, session: &Session) -> Result<Vec<HeaderValue>> {
        let seconds = session.ends_at.duration_since(Timestamp::now()).as_secs();
        let cookies = self.jar.write(SESSION_COOKIE, session, seconds);
        cookies.ok_or_else(|| {
            failed("Your tokens exceed 11 KB. An administrator must limit the groups that they list.")
        })
    }

    /// Sends a browser that opens a page to the issuer. A form or a script gets an error instead.
    pub(super) async fn start_sign_in(&self, head: &Parts) -> Result<Response> {
        let mode = head.headers.get("sec-fetch-mode");
        if head.method != Method::GET || mode.is_some_and(|mode| mode != "navigate") {
            let message = "Nothing was changed. Go back and reload the page to sign in again.";
            return Err(Problem::new(
                StatusCode::UNAUTHORIZED,
                "Your session has ended",
                message,
            ));
        }

        let (url, challenge) = self.issuer.challenge().await.map_err(issuer_error)?;
        let path = head.uri.path_and_query().map(|path| path.as_str());
        let return_path = path.filter(|path| path.starts_with('/') && path.len() <= MAX_RETURN_PATH_BYTES);
        let name = sign_in_cookie(&challenge.state);
        let sign_in = SignIn {
            challenge,
            return_path: return_path.unwrap_or("/").to_owned(),
        };
        let mut cookies = self
            .jar
            .write(&name, &sign_in, SIGN_IN_SECONDS)
            .unwrap_or_default();

        cookies.extend(remove_oldest_sign_ins(&head.headers));
        Ok(redirect(&url, cookies))
    }
}

/// Returns `None` if there is no `--secret-dir`, or no such file in it.
fn read_secret_file(args: &HostedArgs, name: &str) -> anyhow::Result<Option<Vec<u8>>> {
    let Some(directory) = &args.secret_dir else {
        return Ok(None);
    };

    match std::fs::read(directory.join(name)) {
        Ok(content) => Ok(Some(content)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error).with_context(|| format!("failed to read {name} in --secret-dir")),
    }
}

/// Returns the headers that remove the oldest sign-in cookies, so that one more stays within [`MAX_SIGN_INS`].
fn remove_oldest_sign_ins(headers: &HeaderMap) -> Vec<HeaderValue> {
    let names =
        cookies::all(headers).filter_map(|(name, _)| name.strip_prefix("__Host-")?.strip_suffix(".0"));
    let earlier: Vec<_> = names.filter(|name| name.starts_with(SIGN_IN_COOKIE)).collect();

    // A browser sends its oldest cookies first.
    let surplus = earlier.iter().rev().skip(MAX_SIGN_INS - 1);
    surplus.flat_map(|name| cookies::remove(name)).collect()
}

/// Handles the browser's return from the issuer: redeems the code, starts a session, and redirects to the original page.
pub(super) async fn finish_sign_in(
    State(hosted): State<Arc<Hosted>>,
    Query(callback): Query<Callback>,
    headers: HeaderMap,
) -> Result<Response> {
    let name = sign_in_cookie(&callback.state);
    let sign_in = hosted.jar.read::<SignIn>(&headers, &name);
    let sign_in = sign_in.filter(|sign_in| is_same_token(&sign_in.challenge.state, &callback.state));
    let sign_in =
        sign_in.ok_or_else(|| failed("The sign-in has expired, or was started in another browser."))?;

    let code = callback.code.ok_or_else(|| {
        let cause = callback.error_description.or(callback.error).unwrap_or_default();
        failed(format!("The issuer did not sign you in: {cause:.300}"))
    })?;

    let tokens = hosted.issuer.redeem(code, sign_in.challenge).await;
    let session = hosted.new_session(tokens.map_err(issuer_error)?).await?;
    tracing::info!(user = session.user.name, "signed in");

    // The target starts with the origin, because a bare path such as `//example.com` would redirect to another host.
    let target = format!("{}{}", hosted.url.origin(), sign_in.return_path);
    Ok(redirect(
        &target,
        [hosted.store(&session)?, cookies::remove(&name)].concat(),
    ))
}

pub(super) async fn sign_out() -> Response {
    redirect(SIGNED_OUT_PATH, cookies::remove(SESSION_COOKIE))
}

pub(super) async fn signed_out() -> Problem {
    let message = "You may still be signed in at your identity provider.";
    Problem::new(StatusCode::OK, "You are signed out", message).with_link("Sign in", "/".to_owned())
}

fn sign_in_cookie(state: &str) -> String {
    format!("{SIGN_IN_COOKIE}-{state:.8}")
}

fn redirect(target: &str, cookies: Vec<HeaderValue>) -> Response {
    (
        AppendHeaders(cookies.into_iter().map(|cookie| (SET_COOKIE, cookie))),
        Redirect::to(target),
    )
        .into_response()
}

fn issuer_error(error: anyhow::Error) -> Problem {
    failed(format!("{error:#}"))
}

fn failed(message: impl Into<String>) -> Problem {
    let message = message.into();
    tracing::info!(error = ?message, "a sign-in failed");
    Problem::new(StatusCode::UNAUTHORIZED, "The sign-in failed", message)
        .with_link("Try again", "/".to_owned())
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use axum::http::{Request, Response, header::COOKIE};
    use clap::Parser;
    use kube::client::Body;

    use super::*;

    #[derive(Parser)]
    struct CommandLine {
        #[command(flatten)]
        args: HostedArgs,
    }

    /// Its sessions have no refresh token, so it never contacts the issuer.
    fn console() -> Hosted {
        let line =
            "console --url=https://console.test --issuer=https://issuer.test --client-id=a --read-only";
        let args = CommandLine::parse_from(line.split(' ')).args;
        let api_server =
            tower::service_fn(|_: Request<Body>| async { Ok::<_, Infallible>(Response::new(Body::empty())) });

        Hosted::new(&args, Client::new(api_server, "default")).unwrap()
    }

    /// The headers of a browser that sends the session's cookie even after its `Max-Age`.
    fn request(hosted: &Hosted, expires_at: Timestamp, ends_at: Timestamp) -> HeaderMap {
        let session = Session {
            user: User::default(),
            subject: String::new(),
            token: None,
            refresh_token: None,
            expires_at,
            ends_at,
            csrf: String::new(),
        };
        let cookies = hosted.store(&session).unwrap();
        let (cookie, _) = cookies[0].to_str().unwrap().split_once(';').unwrap();

        HeaderMap::from_iter([(COOKIE, HeaderValue::from_str(cookie).unwrap())])
    }

    // Guards: console session-end
    #[tokio::test]
    async fn a_session_ends_with_its_lifetime_or_with_a_token_that_cannot_be_refreshed() {
        let hosted = console();
        let past = Timestamp::now() - SignedDuration::from_hours(1);
        let future = Timestamp::now() + SignedDuration::from_hours(1);

        for (expires_at, ends_at, is_valid) in [
            (future, future, true),
            (future, past, false),
            (past, future, false),
        ] {
            let headers = request(&hosted, expires_at, ends_at);

            let visitor = hosted.visitor(&headers).await.unwrap();

            assert_eq!(visitor.is_some(), is_valid, "{expires_at} {ends_at}");
        }
    }
}
