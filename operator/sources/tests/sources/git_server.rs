//! Creates repositories with `git`, and serves them over HTTP with `git http-backend`.

use std::{
    fs,
    io::Write,
    os::unix::fs::{PermissionsExt, symlink},
    path::{Path, PathBuf},
    process::{Command, Output, Stdio},
};

use ashlar_sources::{Content, Credentials, Fetcher, GitSource, Reference};

use crate::server::{MockResponse, RecordedRequest, Server, answer};

/// A repository with a working tree.
pub(crate) struct Work {
    pub(crate) dir: PathBuf,
}

/// A change to a working tree.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Edit<'a> {
    /// Writes text to a path.
    Put(&'a str, &'a str),
    /// Creates a symbolic link at a path, with a target.
    Link(&'a str, &'a str),
    Executable(&'a str),
    Remove(&'a str),
    Rename(&'a str, &'a str),
}

impl Work {
    pub(crate) fn new(dir: PathBuf) -> Self {
        fs::create_dir_all(&dir).unwrap();
        let repo = Self { dir };
        repo.git(&["init", "--quiet", "--initial-branch=main"]);
        repo.git(&["config", "uploadpack.allowAnySHA1InWant", "false"]);
        repo
    }

    pub(crate) fn git(&self, arguments: &[&str]) -> String {
        let output = self.try_git(arguments);
        let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(output.status.success(), "git {arguments:?}: {stderr}");
        String::from_utf8(output.stdout).unwrap().trim().to_owned()
    }

    pub(crate) fn try_git(&self, arguments: &[&str]) -> Output {
        Command::new("git")
            .args([
                "-c",
                "user.name=x",
                "-c",
                "user.email=x@x.test",
                "-c",
                "protocol.file.allow=always",
            ])
            .args(arguments)
            .current_dir(&self.dir)
            .env("GIT_CONFIG_GLOBAL", "/dev/null")
            .output()
            .unwrap()
    }

    pub(crate) fn write(&self, name: &str, text: &str) {
        let path = self.dir.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    /// Commits the edits and returns the commit ID.
    pub(crate) fn commit_edits(&self, edits: &[Edit<'_>]) -> String {
        let with_parents = |name: &str| {
            let path = self.dir.join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            path
        };
        for edit in edits {
            match *edit {
                Edit::Put(name, text) => self.write(name, text),
                Edit::Link(name, target) => symlink(target, with_parents(name)).unwrap(),
                Edit::Executable(name) => {
                    fs::set_permissions(self.dir.join(name), fs::Permissions::from_mode(0o755)).unwrap();
                }
                Edit::Remove(name) => fs::remove_file(self.dir.join(name)).unwrap(),
                Edit::Rename(from, to) => fs::rename(self.dir.join(from), with_parents(to)).unwrap(),
            }
        }
        self.commit()
    }

    /// Commits all files and returns the commit ID.
    pub(crate) fn commit(&self) -> String {
        self.git(&["add", "--all"]);
        self.git(&["commit", "--quiet", "--allow-empty", "--message", "x"]);
        self.git(&["rev-parse", "HEAD"])
    }
}

/// Downloads the tip of a branch.
pub(crate) async fn download(fetcher: &Fetcher, url: &str, branch: &str) -> Content {
    let source = GitSource::new(url, Reference::Branch(branch.to_owned()));
    fetcher.git(&source, &Credentials::default()).await.unwrap()
}

/// Serves the repositories in `root`. If `account` is set, requests must authenticate with that `USER:PASSWORD`.
pub(crate) async fn serve(root: &Path, account: Option<&'static str>) -> Server {
    let root = root.to_owned();
    Server::start(move |request| {
        if let Some(account) = account {
            use base64::Engine;
            let want = format!(
                "Basic {}",
                base64::engine::general_purpose::STANDARD.encode(account)
            );
            if request.header("authorization") != Some(&want) {
                return crate::server::with(answer(401, "who?"), "www-authenticate", "Basic realm=\"x\"");
            }
        }
        http_backend(&root, request)
    })
    .await
}

/// Handles a request by running `git http-backend` as a CGI program.
pub(crate) fn http_backend(root: &Path, request: &RecordedRequest) -> MockResponse {
    let mut child = Command::new("git")
        .arg("http-backend")
        .env("GIT_PROJECT_ROOT", root)
        .env("GIT_HTTP_EXPORT_ALL", "1")
        .env("GIT_CONFIG_COUNT", "1")
        .env("GIT_CONFIG_KEY_0", "safe.directory")
        .env("GIT_CONFIG_VALUE_0", "*")
        .env("PATH_INFO", &request.path)
        .env("QUERY_STRING", &request.query)
        .env("REQUEST_METHOD", &request.method)
        .env("CONTENT_TYPE", request.header("content-type").unwrap_or_default())
        .env("GIT_PROTOCOL", request.header("git-protocol").unwrap_or_default())
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    child.stdin.take().unwrap().write_all(&request.body).unwrap();
    let output = child.wait_with_output().unwrap().stdout;
    let end = output.windows(4).position(|w| w == b"\r\n\r\n").unwrap();
    let (head, body) = output.split_at(end);
    let mut status = 200;
    let mut headers = Vec::new();
    for line in std::str::from_utf8(head).unwrap().lines() {
        let (name, value) = line.split_once(": ").unwrap();
        match name {
            "Status" => status = value[..3].parse().unwrap(),
            _ => headers.push((name.to_owned(), value.to_owned())),
        }
    }
    let mut response = answer(status, body[4..].to_vec());
    for (name, value) in headers {
        let name = http::HeaderName::from_bytes(name.as_bytes()).unwrap();
        response.headers_mut().insert(name, value.parse().unwrap());
    }
    response
}
