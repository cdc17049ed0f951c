//! Receives HTTP requests as a tower service, and dispatches them.

use std::future::poll_fn;
use std::pin::Pin;
use std::task::{Context, Poll};

use http::{Method, Response, StatusCode};
use http_body_util::BodyExt;
use serde_json::{Value, json};
use tower_service::Service;

use super::list::{list, metadata_only};
use super::store::Store;
use super::verbs::{self, Change};
use super::{ApiServer, Failure, Request, resources};

impl<B> Service<http::Request<B>> for ApiServer
where
    B: BodyExt + Send + 'static,
    B::Data: Send,
{
    type Response = Response<String>;
    type Error = B::Error;
    type Future = Pin<Box<dyn Future<Output = Result<Self::Response, Self::Error>> + Send>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Self::Error>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: http::Request<B>) -> Self::Future {
        let server = self.clone();
        Box::pin(async move {
            let (head, body) = request.into_parts();
            let body = body.collect().await?.to_bytes();

            // Concurrent clients alternate, so that both can read before either writes.
            yield_now().await;
            Ok(server.respond(&head, &body))
        })
    }
}

impl ApiServer {
    pub(super) fn respond(&self, head: &http::request::Parts, body: &[u8]) -> Response<String> {
        let (status, text) = match self.handle(head, body) {
            Ok(text) if head.method == Method::POST => (StatusCode::CREATED, text),
            Ok(text) => (StatusCode::OK, text),
            Err(failure) => (failure.status_code(), failure.to_json().to_string()),
        };

        let mut response = Response::new(text);
        *response.status_mut() = status;
        response
    }

    fn handle(&self, head: &http::request::Parts, body: &[u8]) -> Result<String, Failure> {
        let mut request = Request::decode(head, body)?;
        self.interfere(&mut request)?;

        let store = &mut self.state().store;
        match request.path.name {
            None => handle_collection(store, &request),
            Some(_) => handle_object(store, &request),
        }
    }
}

fn handle_collection(store: &mut Store, request: &Request) -> Result<String, Failure> {
    match request.method {
        Method::GET => Ok(list(store, request)?.to_string()),
        Method::POST => {
            let change = verbs::create(store, request)?;
            Ok(commit(store, request, change))
        }
        _ => Err(Failure::unsupported(405, "this method for a collection")),
    }
}

fn handle_object(store: &mut Store, request: &Request) -> Result<String, Failure> {
    let path = request.path.object();
    let stored = store.get(&path).ok_or_else(|| Failure::not_found(&path))?;

    match request.path.subresource.as_deref() {
        None => {}
        Some("status") if resources::has_status_subresource(&path.resource) => {}
        Some("status") => return Err(Failure::not_found(&path)),
        Some("log") => return Ok(store.log(&path).to_owned()),
        Some(other) => return Err(Failure::unsupported(405, &format!("the subresource {other}"))),
    }

    let change = match request.method {
        Method::GET => return Ok(encode(request, stored)),
        Method::PUT | Method::PATCH => verbs::update(stored, request)?,
        Method::DELETE => verbs::delete(stored, request)?,
        _ => return Err(Failure::unsupported(405, "this method for an object")),
    };
    Ok(commit(store, request, change))
}

/// Stores a change unless the request is a dry run, and returns the body of the response.
fn commit(store: &mut Store, request: &Request, change: Change) -> String {
    match change {
        Change::Write(path, object) if request.is_dry_run() => {
            encode(request, &store.complete(&path, object))
        }
        Change::Write(path, object) => encode(request, &store.write(&path, object)),
        Change::Remove(path) => {
            if !request.is_dry_run() {
                store.remove(&path);
            }
            json!({"apiVersion": "v1", "kind": "Status", "status": "Success"}).to_string()
        }
    }
}

fn encode(request: &Request, object: &Value) -> String {
    match request.is_for_metadata {
        true => metadata_only(object).to_string(),
        false => object.to_string(),
    }
}

/// Lets the executor poll other futures, without a dependency on a particular one.
async fn yield_now() {
    let mut has_yielded = false;
    poll_fn(|context| {
        if std::mem::replace(&mut has_yielded, true) {
            return Poll::Ready(());
        }
        context.waker().wake_by_ref();
        Poll::Pending
    })
    .await;
}
