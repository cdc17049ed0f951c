//! Rejects requests that another site may have caused, and tells the browser what a page may do.

use axum::{
    body::to_bytes,
    extract::{Request, State},
    http::{HeaderMap, HeaderValue, Method, StatusCode},
    middleware::Next,
    response::{IntoResponse, Response},
};
use serde::Deserialize;

use super::cookies::is_same_token;
use crate::problem::{Problem, Result};

const MAX_FORM_BYTES: usize = 32 << 10;
const RESPONSE_HEADERS: [(&str, &str); 6] = [
    (
        "content-security-policy",
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; \
         form-action 'self'; frame-ancestors 'none'; base-uri 'none'",
    ),
    ("x-content-type-options", "nosniff"),
    // With `no-referrer`, a form would send no origin.
    ("referrer-policy", "same-origin"),
    ("cross-origin-opener-policy", "same-origin"),
    ("cross-origin-resource-policy", "same-origin"),
    ("cache-control", "no-store"),
];

/// The middleware that checks a request's host and origin, and adds each of [`RESPONSE_HEADERS`] that the response lacks.
pub(crate) async fn check_request(State(origin): State<String>, request: Request, next: Next) -> Response {
    let mut response = match obstacle(&origin, request.method(), request.headers()) {
        Some(rejection) => rejection.into_response(),
        None => next.run(request).await,
    };

    for (name, value) in RESPONSE_HEADERS {
        response
            .headers_mut()
            .entry(name)
            .or_insert(HeaderValue::from_static(value));
    }
    response
}

/// Why the request is rejected, if it is.
fn obstacle(origin: &str, method: &Method, headers: &HeaderMap) -> Option<(StatusCode, String)> {
    let header = |name| headers.get(name).map(|value| value.to_str().unwrap_or_default());

    // This prevents DNS rebinding: a site can make its own name resolve to the console's address, and its scripts could
    // then read the console's pages. Such a request has that site's name as its host.
    let own_host = origin.split_once("//").map(|(_, host)| host);
    let is_own_host = header("host")
        .zip(own_host)
        .is_some_and(|(given, own)| given.eq_ignore_ascii_case(own));
    if !is_own_host {
        return Some((
            StatusCode::MISDIRECTED_REQUEST,
            format!("Open the console at {origin}.\n"),
        ));
    }

    // A request comes from the console if at least one of these headers says so, and neither names another site.
    let evidence = [
        header("sec-fetch-site").map(|site| site == "same-origin"),
        header("origin").map(|given| given == origin),
    ];
    let is_own = evidence.contains(&Some(true)) && !evidence.contains(&Some(false));
    if method.is_safe() || is_own {
        return None;
    }
    Some((
        StatusCode::FORBIDDEN,
        "The form was not sent from the console. Nothing was changed.\n".to_owned(),
    ))
}

/// Returns the request if its form has the session's CSRF token.
pub(super) async fn check_form(request: Request, token: &str) -> Result<Request> {
    #[derive(Deserialize)]
    struct Form {
        csrf: String,
    }

    let (head, body) = request.into_parts();
    let body = to_bytes(body, MAX_FORM_BYTES).await;
    let body = body.map_err(|_| Problem::invalid("The form is too large. Nothing was changed."))?;
    match serde_urlencoded::from_bytes::<Form>(&body) {
        Ok(form) if is_same_token(&form.csrf, token) => Ok(Request::from_parts(head, body.into())),
        _ => Err(Problem::new(
            StatusCode::FORBIDDEN,
            "The form is out of date",
            "It belongs to another session. Nothing was changed. Go back, reload the page and try again.",
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    // Guards: console forms, console host
    #[test]
    fn a_change_needs_the_consoles_own_origin() {
        for (method, headers, expected) in [
            ("GET", "host=a.test sec-fetch-site=cross-site", None),
            ("GET", "host=b.test", Some(421)),
            ("GET", "", Some(421)),
            ("POST", "host=a.test origin=https://a.test", None),
            ("POST", "host=a.test sec-fetch-site=same-origin", None),
            ("POST", "host=a.test", Some(403)),
            ("POST", "host=a.test origin=null", Some(403)),
            ("POST", "host=a.test origin=https://a.test:444", Some(403)),
            (
                "POST",
                "host=a.test origin=https://a.test sec-fetch-site=same-site",
                Some(403),
            ),
        ] {
            let pairs = headers.split(' ').filter_map(|pair| pair.split_once('='));
            let map = HeaderMap::from_iter(
                pairs.map(|(name, value)| (name.parse().unwrap(), value.parse().unwrap())),
            );
            let found = obstacle("https://a.test", &method.parse().unwrap(), &map);
            assert_eq!(
                found.map(|(status, _)| status.as_u16()),
                expected,
                "{method} {headers}"
            );
        }
    }
}
