//! Fetches over Git's smart HTTP protocol, served by `git upload-pack`. Pushes are not supported.

use std::sync::Mutex;

use super::state::{Account, FORK_REFERENCES, State};
use super::{github, lock};
use crate::git_hosts::git;
use crate::git_hosts::host::{OWNER, REPOSITORY};
use crate::http::{Request, Response};

const SERVICE_LINE: &[u8] = b"001e# service=git-upload-pack\n0000";

pub(super) fn answer(state: &Mutex<State>, request: &Request) -> Response {
    let (mut command, repository) = {
        let state = lock(state);
        if state.is_git_down {
            // A client does not wait this long, so it fails without retries.
            return Response::new(503, "text/plain", "unavailable").with("Retry-After", 3600);
        }
        if !request.password().is_some_and(|token| may_fetch(&state, &token)) {
            let challenge = format!("Basic realm=\"{}\"", state.provider.name());
            return Response::new(401, "text/plain", "authentication failed")
                .with("WWW-Authenticate", challenge);
        }
        (state.git.command(), state.git.path().to_owned())
    };
    command
        .env("GIT_PROTOCOL", request.header("git-protocol").unwrap_or_default())
        .args(["-c", &format!("uploadpack.hideRefs={FORK_REFERENCES}")])
        .args([
            "-c",
            "uploadpack.allowAnySHA1InWant=true",
            "-c",
            "uploadpack.allowFilter=true",
        ])
        .args(["upload-pack", "--stateless-rpc"])
        .arg(repository);

    let path = request.path().strip_prefix(&format!("/{OWNER}/{REPOSITORY}"));
    let path = path.unwrap_or_default().trim_start_matches(".git");
    let is_fetch = request.parameter("service").as_deref() == Some("git-upload-pack");
    let (kind, prefix) = match (request.method.as_str(), path) {
        ("GET", "/info/refs") if is_fetch => {
            command.arg("--advertise-refs");
            ("advertisement", SERVICE_LINE)
        }
        ("POST", "/git-upload-pack") => ("result", b"".as_slice()),
        _ => return Response::new(404, "text/plain", "not found"),
    };
    match git::pipe(command, &request.body) {
        Ok(output) => {
            let content_type = format!("application/x-git-upload-pack-{kind}");
            Response::new(200, &content_type, [prefix, output.as_slice()].concat())
        }
        Err(error) => Response::new(500, "text/plain", format!("{error:#}")),
    }
}

fn may_fetch(state: &State, token: &str) -> bool {
    Account::with_token(token).is_some() || github::may_fetch(state, token)
}
