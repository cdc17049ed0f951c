//! A receiver's address and credentials, and the requests for it.

use std::{collections::BTreeMap, time::Duration};

use ashlar_api::{ConsoleUrl, Notification, NotifierType};
use jiff::Timestamp;
use url::Url;

use crate::{
    content::{Content, link},
    signature::SigningKey,
    slack, summary, teams, webhook,
};

/// A receiver. Its URL is a credential, so it does not implement `Debug`.
pub struct Destination {
    ty: NotifierType,
    url: Url,
    signing_key: Option<SigningKey>,
    authorities: Option<Vec<u8>>,
}

/// Why a Secret does not describe a receiver. The text completes a sentence that begins with the Secret's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DestinationError {
    /// The key `url` is absent.
    #[error("has no key \"url\"")]
    MissingUrl,
    /// The key `url` is malformed.
    #[error("must have an HTTP or HTTPS URL in the key \"url\"")]
    InvalidUrl,
    /// The key `signingKey` is malformed.
    #[error("has a \"signingKey\" that is empty, or is not base64 after the prefix whsec_")]
    InvalidSigningKey,
}

/// A POST request with a JSON body. Its URL is a credential, so it does not implement `Debug`.
pub struct Request {
    /// The receiver's URL.
    pub url: String,
    /// The headers, other than `Content-Type`.
    pub headers: Vec<(&'static str, String)>,
    /// The bytes that the signature covers.
    pub body: Vec<u8>,
    /// Additional CA certificates, in PEM format.
    pub authorities: Option<Vec<u8>>,
}

impl Destination {
    /// Reads the keys `url`, `signingKey` and `ca.crt`. Only a `Webhook` uses a signing key.
    pub fn from_secret(ty: NotifierType, data: &BTreeMap<String, Vec<u8>>) -> Result<Self, DestinationError> {
        let url = data.get("url").ok_or(DestinationError::MissingUrl)?;
        let url = str::from_utf8(url)
            .ok()
            .and_then(|text| Url::parse(text.trim()).ok())
            .filter(|url| matches!(url.scheme(), "http" | "https"))
            .ok_or(DestinationError::InvalidUrl)?;
        let signing_key = match data.get("signingKey") {
            Some(key) if ty == NotifierType::Webhook => {
                Some(SigningKey::parse(key).ok_or(DestinationError::InvalidSigningKey)?)
            }
            _ => None,
        };

        Ok(Self {
            ty,
            url,
            signing_key,
            authorities: data.get("ca.crt").cloned(),
        })
    }

    /// The request for an attempt that starts at `now`.
    pub fn request(
        &self,
        namespace: &str,
        notification: &Notification,
        console: Option<&ConsoleUrl>,
        now: Timestamp,
    ) -> Request {
        let link = console.map(|console| link(console, namespace, notification));
        let body = match self.ty {
            NotifierType::Slack => slack::render(&Content::of(namespace, notification), link),
            NotifierType::Teams => teams::render(&Content::of(namespace, notification), link),
            NotifierType::Webhook => webhook::render(namespace, notification, link),
        };
        let body = body.to_string().into_bytes();

        let mut headers = Vec::new();
        if self.ty == NotifierType::Webhook {
            headers.push(("webhook-id", notification.id.clone()));
            headers.push(("webhook-timestamp", now.as_second().to_string()));
        }
        if let Some(key) = &self.signing_key {
            headers.push((
                "webhook-signature",
                key.sign(&notification.id, now.as_second(), &body),
            ));
        }
        self.post(headers, body)
    }

    /// One request for several notifications with the same event. `None` for fewer than two, and for a `Webhook`.
    pub fn summary(
        &self,
        namespace: &str,
        notifications: &[Notification],
        console: Option<&ConsoleUrl>,
    ) -> Option<Request> {
        let [first, _, ..] = notifications else {
            return None;
        };

        let content = summary::content(namespace, first, notifications);
        let link = console.map(|console| summary::link(console, namespace));
        let body = match self.ty {
            NotifierType::Slack => slack::render(&content, link),
            NotifierType::Teams => teams::render(&content, link),
            NotifierType::Webhook => return None,
        };
        Some(self.post(Vec::new(), body.to_string().into_bytes()))
    }

    fn post(&self, headers: Vec<(&'static str, String)>, body: Vec<u8>) -> Request {
        Request {
            url: self.url.to_string(),
            headers,
            body,
            authorities: self.authorities.clone(),
        }
    }
}

/// The pause between two requests that stays within the receiver's documented rate limit.
pub fn send_interval(ty: NotifierType) -> Duration {
    match ty {
        NotifierType::Slack => Duration::from_secs(1),
        NotifierType::Teams => Duration::from_millis(250),
        NotifierType::Webhook => Duration::ZERO,
    }
}
