//! Accepts a stand-in's connections, applies its outages, and logs and validates the API requests.

use std::io::{BufReader, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

use anyhow::Result;

use super::state::State;
use super::{Outage, github, gitlab, lock, smart_http};
use crate::clock;
use crate::git_hosts::host::{ApiRequest, OWNER, REPOSITORY};
use crate::http::{self, Request, Response};

const READ_TIMEOUT: Duration = Duration::from_secs(60);
const HANG_INTERVAL: Duration = Duration::from_millis(50);

pub(super) fn spawn(listener: TcpListener, state: Arc<Mutex<State>>) {
    thread::spawn(move || {
        for client in listener
            .incoming()
            .flatten()
            .take_while(|_| !lock(&state).is_closed)
        {
            let state = state.clone();
            // The client sees an error as a closed connection.
            thread::spawn(move || serve(client, &state));
        }
    });
}

fn serve(mut client: TcpStream, state: &Mutex<State>) -> Result<()> {
    client.set_read_timeout(Some(READ_TIMEOUT))?;
    let request = Request::read(&mut BufReader::new(&client))?;
    let response = if request.path().starts_with("/api/") {
        answer_api(&mut lock(state), &request)
    } else {
        lock(state).git_requests += 1;
        Some(smart_http::answer(state, &request))
    };
    if let Some(response) = response {
        client.write_all(&response.with("Date", clock::http_date(clock::now())).encode())?;
    } else {
        while is_hanging(&lock(state)) {
            thread::sleep(HANG_INTERVAL);
        }
    }
    Ok(())
}

fn is_hanging(state: &State) -> bool {
    state.outage == Some(Outage::Hanging) && !state.is_closed
}

/// Returns `None` if an outage withholds the response.
fn answer_api(state: &mut State, request: &Request) -> Option<Response> {
    let segments = segments(state, request);
    let path: Vec<&str> = segments.iter().map(String::as_str).collect();
    let problems = state
        .description
        .as_ref()
        .map(|description| description.check(request, &path));
    for problem in problems.unwrap_or_default() {
        state.record_violation(request, &problem);
    }
    let response = match state.outage {
        None => Some(dispatch(state, request, &path)),
        Some(Outage::Unavailable) => Some(Response::new(503, "text/html", "<h1>Service Unavailable</h1>")),
        Some(Outage::Hanging) => None,
        Some(Outage::LostResponse) => {
            let response = dispatch(state, request, &path);
            let has_written =
                request.method != "GET" && response.status < 300 && path.first() != Some(&"app");
            if has_written {
                state.outage = None;
            }
            (!has_written).then_some(response)
        }
    };
    state.requests.push(ApiRequest {
        method: request.method.clone(),
        target: request.target.clone(),
        status: response.as_ref().map(|response| response.status),
    });
    response
}

/// The decoded segments of the path after the API's prefix. With another prefix there are none, so no endpoint matches.
fn segments(state: &State, request: &Request) -> Vec<String> {
    let path = request
        .path()
        .strip_prefix(state.provider.api_path())
        .unwrap_or_default();
    let mut segments: Vec<String> = path.split('/').skip(1).map(http::decode).collect();
    // GitHub's description omits this form, which its paging links use.
    if state.is_github() && path.starts_with(&format!("/repositories/{}/", State::REPOSITORY_ID)) {
        segments.splice(..2, ["repos", OWNER, REPOSITORY].map(str::to_owned));
    }
    segments
}

fn dispatch(state: &mut State, request: &Request, path: &[&str]) -> Response {
    if let Some((text, status)) = &state.failure
        && request.target.contains(text.as_str())
    {
        return Response::new(*status, "text/plain", "The request failed.");
    }
    let answer = if state.is_github() {
        github::answer
    } else {
        gitlab::answer
    };
    answer(state, request, path).unwrap_or_else(|error| {
        state.record_violation(request, &format!("{error:#}"));
        Response::new(501, "text/plain", format!("{error:#}"))
    })
}
