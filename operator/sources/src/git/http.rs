//! Implements the HTTP transport of `gix` with this crate's client.
//!
//! `gix` is synchronous, so it runs on a blocking thread that submits requests to the Tokio runtime.

use std::{
    io::{self, BufRead, Read, Write},
    sync::Arc,
};

use ashlar_net::address::Address;
use bytes::{Buf, Bytes};
use gix_error::ErrorExt;
use gix_transport::{
    Protocol,
    client::blocking_io::{
        Transport,
        http::{GetResponse, Http, PostBodyDataKind, PostResponse, Transport as HttpTransport},
    },
};
use http::{HeaderName, HeaderValue, Method};
use parking_lot::Mutex;

use super::monitor::TransferMonitor;
use crate::{
    auth::CredentialScope,
    error::{FetchError, Result},
    http::{HttpClient, Request, Response},
};

pub(crate) fn transport(
    http: &HttpClient,
    auth: &CredentialScope,
    address: &Address,
    monitor: &TransferMonitor,
) -> Result<Box<dyn Transport + Send>> {
    let client = Connection {
        http: http.clone(),
        auth: auth.clone(),
        repository: address.clone(),
        monitor: monitor.clone(),
        base: None,
    };
    let url = gix_url::parse(gix_error::bstr::BStr::new(&address.without_userinfo()))
        .map_err(|_| FetchError::invalid(format!("{address} is not a valid git repository URL.")))?;
    let trace_packets = false;
    let transport = HttpTransport::new_http(client, url, Protocol::V2, trace_packets);
    Ok(Box::new(transport))
}

/// Sends the HTTP requests of `gix` for one repository.
#[derive(Clone)]
struct Connection {
    http: HttpClient,
    auth: CredentialScope,
    /// The repository URL. Its user and password are sent only to its origin.
    repository: Address,
    monitor: TransferMonitor,
    /// The repository URL after a redirect.
    base: Option<String>,
}

impl Connection {
    /// A request with `headers`, which are lines of the form `NAME: VALUE`.
    fn request(&self, method: Method, headers: impl IntoIterator<Item = impl AsRef<str>>) -> Request {
        let mut request = Request::get(self.monitor.deadline);
        request.method = method;
        for line in headers {
            if let Some((name, value)) = line.as_ref().split_once(':')
                && let Ok(name) = HeaderName::from_bytes(name.as_bytes())
                && let Ok(value) = HeaderValue::from_str(value.trim())
            {
                request.headers.insert(name, value);
            }
        }
        request
    }

    /// Parses `url`, and adds the repository's user and password if it has the same origin.
    fn address(&self, url: &str) -> Result<Address> {
        let mut address = Address::parse(url)?;
        if address.origin() == self.repository.origin() {
            address.user.clone_from(&self.repository.user);
            address.password.clone_from(&self.repository.password);
        }
        Ok(address)
    }

    fn exchange(&self, unsent: Option<(Address, Request)>, response: Option<Response>) -> SharedExchange {
        Arc::new(Mutex::new(Exchange {
            connection: self.clone(),
            unsent,
            request_body: Vec::new(),
            response,
        }))
    }

    /// Requests `url`, which starts with the repository URL `base`. After a redirect, records the new repository URL.
    fn get_blocking(&mut self, url: &str, base: &str, request: Request) -> Result<Response> {
        let address = self.address(url)?;
        let sending = self.http.send(&address, &self.auth, request);
        let response = self.monitor.handle.block_on(sending)?.error_for_status()?;

        let final_url = response.address.without_userinfo();
        let tail = url.strip_prefix(base).unwrap_or(url);
        if final_url != address.without_userinfo() {
            let new_base = final_url.strip_suffix(tail).ok_or_else(|| {
                FetchError::refused(format!(
                    "{address} redirects to {}, which is not a git repository. Check the URL and the \
                     credentials.",
                    response.address
                ))
            })?;
            self.base = Some(new_base.to_owned());
        }
        Ok(response)
    }
}

impl Http for Connection {
    type Headers = Reader;
    type ResponseBody = Reader;
    type PostBody = RequestBody;

    fn get(
        &mut self,
        url: &str,
        base_url: &str,
        headers: impl IntoIterator<Item = impl AsRef<str>>,
    ) -> gix_error::Result<GetResponse<Reader, Reader>> {
        let request = self.request(Method::GET, headers);
        let response = self
            .get_blocking(url, base_url, request)
            .map_err(|error| self.monitor.fail(error).raise())?;
        let exchange = self.exchange(None, Some(response));
        Ok(GetResponse {
            headers: Reader::new(&exchange, Exchange::take_headers),
            body: Reader::new(&exchange, Exchange::next_chunk),
        })
    }

    fn post(
        &mut self,
        url: &str,
        _: &str,
        headers: impl IntoIterator<Item = impl AsRef<str>>,
        _: PostBodyDataKind,
    ) -> gix_error::Result<PostResponse<Reader, Reader, RequestBody>> {
        let request = self.request(Method::POST, headers);
        let address = self
            .address(url)
            .map_err(|error| self.monitor.fail(error).raise())?;
        let exchange = self.exchange(Some((address, request)), None);
        Ok(PostResponse {
            headers: Reader::new(&exchange, Exchange::take_headers),
            body: Reader::new(&exchange, Exchange::next_chunk),
            post_body: RequestBody(exchange),
        })
    }

    fn configure(&mut self, _: &dyn std::any::Any) -> gix_error::Result {
        Ok(())
    }

    fn redirected_base_url(&self) -> Option<String> {
        self.base.clone()
    }
}

type SharedExchange = Arc<Mutex<Exchange>>;

/// A request and its response, shared by the body writer and the response readers.
struct Exchange {
    connection: Connection,
    /// A POST request whose body is being written. The first read of the response sends it.
    unsent: Option<(Address, Request)>,
    request_body: Vec<u8>,
    /// `None` before the request is sent, and after it has failed.
    response: Option<Response>,
}

impl Exchange {
    fn send(&mut self) -> io::Result<()> {
        if let Some((address, mut request)) = self.unsent.take() {
            let connection = &self.connection;
            let monitor = &connection.monitor;
            request.body = std::mem::take(&mut self.request_body).into();
            // Only the initial GET request of a fetch may be redirected.
            let sending = connection
                .http
                .send_without_redirects(&address, &connection.auth, &request);
            let response = monitor.handle.block_on(sending);
            let response = response.and_then(Response::error_for_status);
            self.response = Some(response.map_err(|error| monitor.fail(error))?);
        }
        Ok(())
    }

    /// Returns the response headers as lines. Later calls return nothing.
    fn take_headers(&mut self) -> io::Result<Bytes> {
        let mut lines = Vec::new();
        if let Some(response) = &mut self.response {
            for (name, value) in &std::mem::take(&mut response.headers) {
                lines.extend([name.as_str().as_bytes(), b": ", value.as_bytes(), b"\n"].concat());
            }
        }
        Ok(lines.into())
    }

    fn next_chunk(&mut self) -> io::Result<Bytes> {
        let Some(response) = &mut self.response else {
            return Ok(Bytes::new());
        };
        let monitor = &self.connection.monitor;
        let chunk = monitor.handle.block_on(response.chunk());
        let chunk = chunk.map_err(|error| monitor.fail(error))?.unwrap_or_default();
        monitor.count(chunk.len() as u64)?;
        Ok(chunk)
    }
}

struct RequestBody(SharedExchange);

impl Write for RequestBody {
    fn write(&mut self, data: &[u8]) -> io::Result<usize> {
        self.0.lock().request_body.write(data)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Reads the headers or the body of a response, depending on `refill`.
struct Reader {
    exchange: SharedExchange,
    refill: fn(&mut Exchange) -> io::Result<Bytes>,
    unread: Bytes,
}

impl Reader {
    fn new(exchange: &SharedExchange, refill: fn(&mut Exchange) -> io::Result<Bytes>) -> Self {
        Self {
            exchange: exchange.clone(),
            refill,
            unread: Bytes::new(),
        }
    }
}

impl Read for Reader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.fill_buf()?.read(buffer)?;
        self.consume(count);
        Ok(count)
    }
}

impl BufRead for Reader {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        if self.unread.is_empty() {
            let mut exchange = self.exchange.lock();
            exchange.send()?;
            self.unread = (self.refill)(&mut exchange)?;
        }
        Ok(&self.unread)
    }

    fn consume(&mut self, count: usize) {
        self.unread.advance(count.min(self.unread.len()));
    }
}
