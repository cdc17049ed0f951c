//! Turns a request's cookies into a [`Visitor`].
//!
//! | Module | Purpose |
//! |---|---|
//! | `local` | Sessions of `kubectl ashlar ui`, which start with a one-time link |
//! | `peer` | Closes connections to the local console that come from other users of the computer |
//! | `hosted` | Sessions of the hosted console, which start with an OIDC sign-in |
//! | `issuer`, `id_token` | Requests to the OIDC issuer, and the verification of its tokens |
//! | `claims` | The Kubernetes user that a read-only console derives from a token |
//! | `cookies` | Reading cookies, and encrypting their values |
//! | `guard` | The checks of a request's host, origin and CSRF token, and the security headers |

#[cfg(feature = "hosted")]
mod claims;
mod cookies;
pub(crate) mod guard;
#[cfg(feature = "hosted")]
pub(crate) mod hosted;
#[cfg(feature = "hosted")]
mod id_token;
#[cfg(feature = "hosted")]
mod issuer;
pub(crate) mod local;
pub(crate) mod peer;

use std::sync::Arc;

use axum::{
    Extension, Router,
    extract::{Request, State},
    http::{HeaderValue, Method, header::SET_COOKIE},
    middleware::Next,
    response::{IntoResponse, Response},
    routing::get,
};
use jiff::Timestamp;

pub(crate) use self::cookies::find as find_cookie;
use self::local::Local;
use crate::{cluster::access::Access, problem::Result};

#[derive(Clone)]
pub(crate) enum Authenticator {
    Local(Arc<Local>),
    #[cfg(feature = "hosted")]
    Hosted(Arc<hosted::Hosted>),
}

/// The signed-in user of a request.
#[derive(Clone)]
pub(crate) struct Visitor {
    pub(crate) access: Access,
    /// Every form must submit this value.
    pub(crate) csrf: String,
    /// When the user's token expires. A local session has no token.
    pub(crate) expires_at: Option<Timestamp>,
}

impl Authenticator {
    pub(crate) fn origin(&self) -> &str {
        match self {
            Self::Local(local) => &local.origin,
            #[cfg(feature = "hosted")]
            Self::Hosted(hosted) => hosted.url.origin(),
        }
    }
}

pub(crate) fn sign_in_routes(authenticator: &Authenticator) -> Router {
    match authenticator {
        Authenticator::Local(local) => Router::new()
            .route(local::LINK_PATH, get(local::redeem))
            .with_state(local.clone()),
        #[cfg(feature = "hosted")]
        Authenticator::Hosted(hosted) => Router::new()
            .route(hosted::CALLBACK_PATH, get(hosted::finish_sign_in))
            .route(hosted::SIGNED_OUT_PATH, get(hosted::signed_out))
            .with_state(hosted.clone()),
    }
}

pub(crate) fn sign_out_route(authenticator: &Authenticator) -> Router {
    match authenticator {
        Authenticator::Local(_) => Router::new(),
        #[cfg(feature = "hosted")]
        Authenticator::Hosted(_) => {
            Router::new().route("/auth/sign-out", axum::routing::post(hosted::sign_out))
        }
    }
}

/// The middleware that requires a session, and a CSRF token for a form. It adds the [`Visitor`] to the request for the
/// handler, and to the response so that an error page can show the user too.
pub(crate) async fn require_session(
    State(authenticator): State<Authenticator>,
    request: Request,
    next: Next,
) -> Result<Response> {
    let (head, body) = request.into_parts();
    let (visitor, refreshed_cookies): (_, Vec<HeaderValue>) = match &authenticator {
        Authenticator::Local(local) => (local.visitor(&head.headers)?, Vec::new()),
        #[cfg(feature = "hosted")]
        Authenticator::Hosted(hosted) => match hosted.visitor(&head.headers).await? {
            Some(found) => found,
            None => return hosted.start_sign_in(&head).await,
        },
    };

    let mut request = Request::from_parts(head, body);
    request.extensions_mut().insert(visitor.clone());
    let checked = match *request.method() {
        Method::GET | Method::HEAD => Ok(request),
        _ => guard::check_form(request, &visitor.csrf).await,
    };
    let mut response = match checked {
        Ok(request) => next.run(request).await,
        Err(problem) => problem.into_response(),
    };

    // A browser applies the last header for each cookie. The handler's cookies go last, so that a sign-out also removes a
    // session that this request has refreshed.
    let handler_cookies: Vec<_> = response.headers().get_all(SET_COOKIE).iter().cloned().collect();
    response.headers_mut().remove(SET_COOKIE);
    for cookie in refreshed_cookies.into_iter().chain(handler_cookies) {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok((Extension(visitor), response).into_response())
}
