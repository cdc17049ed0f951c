//! Reads the headers and the payload of a delivery.

use std::borrow::Cow;

use http::HeaderMap;

pub(super) fn header<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    headers.get(name)?.to_str().ok()
}

/// The JSON in a body. GitHub and Gitea can send it as the only field of a form.
pub(super) fn payload(body: &[u8]) -> Cow<'_, [u8]> {
    if !body.starts_with(b"payload=") {
        return Cow::Borrowed(body);
    }
    let value = url::form_urlencoded::parse(body)
        .next()
        .map(|(_, value)| value.into_owned());
    Cow::Owned(value.unwrap_or_default().into_bytes())
}

#[cfg(test)]
pub(super) fn headers(pairs: &[(&'static str, &str)]) -> HeaderMap {
    let mut headers = HeaderMap::new();
    for &(name, value) in pairs {
        headers.append(name, http::HeaderValue::from_str(value).unwrap());
    }
    headers
}
