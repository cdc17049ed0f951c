//! Reads response bodies within size and time limits, and restarts interrupted downloads.

use std::{
    fs::File,
    io::{Seek, SeekFrom, Write},
};

use ashlar_net::address::Address;
use bytes::Bytes;
use http::{HeaderMap, StatusCode, header::AsHeaderName};

use super::{
    retry::{Attempts, retry_after},
    turns::SMALL_BYTES,
};
use crate::{
    error::{FetchError, FetchErrorKind, Result, storage_error},
    limits::format_bytes,
};

/// A response whose body has not been read yet.
pub(crate) struct Response {
    /// The address after redirects.
    pub(crate) address: Address,
    pub(crate) status: StatusCode,
    pub(crate) headers: HeaderMap,
    body: reqwest::Response,
    /// The request and its remaining retries, with which an interrupted download is restarted.
    attempts: Box<Attempts>,
}

impl Response {
    pub(super) async fn receive(address: Address, mut attempts: Box<Attempts>) -> Result<Self> {
        let body = attempts.send().await?;
        Ok(Self {
            address,
            status: body.status(),
            headers: body.headers().clone(),
            body,
            attempts,
        })
    }

    /// Returns the next chunk, or `None` at the end. The caller limits the size, and errors are not retried.
    pub(crate) async fn chunk(&mut self) -> Result<Option<Bytes>> {
        let chunk = self.attempts.before_deadline(self.body.chunk()).await?;
        chunk.map_err(|error| self.attempts.explain(error))
    }

    /// Reads a body of at most `limit` bytes into memory.
    pub(crate) async fn read_limited(&mut self, limit: usize) -> Result<Vec<u8>> {
        loop {
            match self.read_body(limit).await {
                Ok(body) => return Ok(body),
                Err(error) => self.restart(error).await?,
            }
        }
    }

    /// Writes a package to a file.
    pub(crate) async fn save(&mut self, file: &mut File) -> Result<()> {
        self.save_part(file, self.attempts.limits.package_bytes)
            .await
            .map(drop)
    }

    /// Writes part of a package to a file and returns its size, which may not exceed `remaining`.
    pub(crate) async fn save_part(&mut self, file: &mut File, remaining: u64) -> Result<u64> {
        // A pipe has no position, so a download into one cannot be restarted.
        let Ok(start) = file.stream_position() else {
            return self.write_body(file, remaining).await;
        };
        loop {
            match self.write_body(file, remaining).await {
                Ok(size) => return Ok(size),
                Err(error) => self.restart(error).await?,
            }
            file.set_len(start)
                .and_then(|()| file.seek(SeekFrom::Start(start)))
                .map_err(storage_error)?;
        }
    }

    /// Requests the body again, or returns `error` if it cannot be retried.
    async fn restart(&mut self, error: FetchError) -> Result<()> {
        if error.kind != FetchErrorKind::Unreachable || !self.attempts.back_off(None).await {
            return Err(error);
        }

        let body = self.attempts.send().await?;
        if body.status() != self.status {
            return Err(error);
        }
        self.headers.clone_from(body.headers());
        self.body = body;
        Ok(())
    }

    /// Makes one attempt to read the body into memory. If the client has [`Turns`](super::Turns), a large body first
    /// waits for a *turn*: a reservation of the memory that it needs.
    pub(super) async fn read_body(&mut self, limit: usize) -> Result<Vec<u8>> {
        let declared = self.body.content_length();
        let limit = limit as u64;
        if declared.is_some_and(|declared| declared > limit) {
            return Err(self.too_large("response", limit));
        }

        let mut body = Vec::new();
        let mut turn = None;
        while let Some(chunk) = self.chunk().await? {
            let size = (body.len() + chunk.len()) as u64;
            if size > limit {
                return Err(self.too_large("response", limit));
            }
            let is_large = declared.unwrap_or(size) > SMALL_BYTES;
            if is_large
                && turn.is_none()
                && let Some(turns) = &self.attempts.turns
            {
                let next = turns.take(declared.unwrap_or(limit));
                turn = Some(self.attempts.before_deadline(next).await?);
            }
            body.extend_from_slice(&chunk);
        }
        Ok(body)
    }

    /// Makes one attempt to write the body to a file, and returns its size.
    async fn write_body(&mut self, file: &mut File, remaining: u64) -> Result<u64> {
        let limit = self.attempts.limits.package_bytes;
        if self.body.content_length().unwrap_or(0) > remaining {
            return Err(self.too_large("package", limit));
        }

        let mut size = 0;
        while let Some(chunk) = self.chunk().await? {
            size += chunk.len() as u64;
            if size > remaining {
                return Err(self.too_large("package", limit));
            }
            // Small writes to the page cache do not need a blocking thread.
            file.write_all(&chunk).map_err(storage_error)?;
        }
        Ok(size)
    }

    fn too_large(&self, subject: &str, limit: u64) -> FetchError {
        FetchError::refused(format!(
            "The {subject} from {} exceeds the limit of {}.",
            self.address,
            format_bytes(limit)
        ))
    }

    /// The value of a header, if it is present and is ASCII text.
    pub(crate) fn header(&self, name: impl AsHeaderName) -> Option<&str> {
        self.headers.get(name)?.to_str().ok()
    }

    pub(crate) fn error_for_status(self) -> Result<Self> {
        if self.status.is_success() {
            Ok(self)
        } else {
            Err(self.failure())
        }
    }

    /// Converts an unsuccessful status to an error.
    pub(crate) fn failure(&self) -> FetchError {
        let (kind, hint) = match self.status.as_u16() {
            401 | 403 => (FetchErrorKind::Denied, " Check the credentials for this host."),
            407 => (FetchErrorKind::Denied, " Check the credentials in the proxy URL."),
            404 | 410 => (
                FetchErrorKind::Absent,
                " Check the URL, and the credentials if it is private.",
            ),
            408 | 429 | 500..=599 => (FetchErrorKind::Unreachable, ""),
            _ => (FetchErrorKind::Absent, ""),
        };
        let hint = match retry_after(self.status, &self.headers).map(|delay| delay.as_secs()) {
            Some(seconds @ 2..) => format!(" Try again in {seconds} seconds."),
            _ => hint.to_owned(),
        };
        let text = format!("{} returned {}.{hint}", self.attempts.target, self.status);
        FetchError::new(kind, text)
    }
}
