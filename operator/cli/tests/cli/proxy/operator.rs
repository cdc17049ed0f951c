//! The operator's code paths: in-process git, OCI, Flux artifacts, address checks and sandboxed processes.
//!
//! They read the process environment, so the test runs itself again as a child process with the proxy variables set.

use std::{env, fs, path::Path, sync::Arc, time::Duration};

use ashlar_provider::{Environment, LaunchOptions, Launcher, ProcessLimits, Program, SandboxMode};
use ashlar_sources::{
    Client, Credentials, EgressPolicy, FetchErrorKind, Fetcher, GitSource, Keyring, Limits, Reference,
};

use super::{git_host, host, run, tinyproxy::Tinyproxy};
use crate::{
    fixtures::ASHLAR,
    git_server,
    server::{Server, answer},
};

const CHILD_HOSTS: &str = "ASHLAR_TEST_PROXY_HOSTS";

#[tokio::test(flavor = "multi_thread")]
async fn the_operator_uses_the_proxy_and_the_ca_bundle() {
    if let Ok(hosts) = env::var(CHILD_HOSTS) {
        let root = env::current_dir().unwrap();
        fetch_sources(&root, serde_json::from_str(&hosts).unwrap()).await;
        return check_sandboxed_process(&root).await;
    }
    let Some(proxy) = Tinyproxy::start() else { return };
    let directory = tempfile::tempdir().unwrap();
    let root = directory.path();
    let (git, git_ca) = git_host(root).await;
    let plain_git = git_server::serve(root, None).await;
    let (oci, oci_ca) = Server::start_tls(|_| answer(200, r#"{"tags":["v1"]}"#)).await;
    let flux = Server::start(|_| answer(404, "")).await;
    fs::create_dir(root.join("ca")).unwrap();
    fs::write(root.join("ca/ca.crt"), [git_ca, oci_ca].concat()).unwrap();

    let hosts = [&git, &plain_git, &oci, &flux].map(host);
    let mut child = proxy.client(env::current_exe().unwrap());
    child
        .arg("the_operator_uses_the_proxy_and_the_ca_bundle")
        .current_dir(root);
    child.env(CHILD_HOSTS, serde_json::to_string(&hosts).unwrap());
    run(child.env("SSL_CERT_DIR", root.join("ca")), true);

    let log = proxy.log();
    assert!(
        proxy.tunnels_to(&host(&git)) > 0 && proxy.tunnels_to(&host(&oci)) > 0,
        "{log}"
    );
    assert!(
        log.contains(&format!("POST http://{}/repo/git-upload-pack", host(&plain_git))),
        "{log}"
    );
    assert!(!log.contains("/blocked") && !log.contains("/artifact"), "{log}");
    assert_eq!(flux.asked().len(), 1);
    for request in [git, plain_git, oci, flux].iter().flat_map(Server::asked) {
        assert_eq!(request.header("proxy-authorization"), None);
    }
}

async fn fetch_sources(root: &Path, [git, plain_git, oci, flux]: [String; 4]) {
    // Allows the servers, but not the proxy.
    let reach = EgressPolicy::restricted(vec!["127.0.0.1/32".parse().unwrap()]);
    let fetcher =
        |reach: &EgressPolicy| Fetcher::new(root.join("cache"), Limits::default(), reach.clone()).unwrap();
    let clone = async |reach: &EgressPolicy, url: String| {
        fetcher(reach)
            .git(&GitSource::new(url, Reference::Head), &Credentials::default())
            .await
    };
    for url in [format!("https://{git}/repo"), format!("http://{plain_git}/repo")] {
        assert!(clone(&reach, url).await.unwrap().folder.join("main.tf").is_file());
    }
    let blocked = clone(
        &EgressPolicy::restricted(Vec::new()),
        format!("http://{plain_git}/blocked"),
    )
    .await;
    assert_eq!(blocked.unwrap_err().kind, FetchErrorKind::Refused);

    let (url, digest) = (format!("http://{flux}/artifact"), format!("sha256:{:064}", 0));
    assert_eq!(
        fetcher(&reach)
            .artifact(&url, &digest, "r")
            .await
            .unwrap_err()
            .kind,
        FetchErrorKind::Absent
    );

    let client = Client::new(Limits::default(), reach, Keyring::default()).unwrap();
    assert_eq!(
        client
            .repository(&format!("{oci}/m"))
            .unwrap()
            .tags()
            .await
            .unwrap(),
        ["v1"]
    );
}

/// Providers and `local-exec` commands share the launcher, so a shell shows what a provider receives.
async fn check_sandboxed_process(root: &Path) {
    let options = LaunchOptions {
        launcher: Launcher {
            program: ASHLAR.into(),
            arguments: vec!["launch".into()],
        },
        fence: SandboxMode::BestEffort,
        bounds: ProcessLimits::default(),
        environment: Environment::Only(vec![("http_proxy".into(), "own".into())]),
        working_folder: root.to_owned(),
        scratch: root.join("scratch"),
        readable: Vec::new(),
        writable: Vec::new(),
        redact: Arc::new(str::to_owned),
        handshake: Duration::from_secs(60),
    };
    let script = r#"echo "$https_proxy,$HTTP_PROXY,$http_proxy"; cat "$SSL_CERT_DIR"/*"#;
    let program = Program {
        binary: "/bin/sh".into(),
        arguments: vec!["-c".into(), script.into()],
        folder: root.to_owned(),
        variables: Vec::new(),
    };
    let mut output = Vec::new();
    program
        .run(
            &options,
            |bytes| output.extend_from_slice(bytes),
            std::future::pending(),
        )
        .await
        .unwrap();
    let output = String::from_utf8(output).unwrap();
    let (proxy, bundle) = (
        env::var("HTTPS_PROXY").unwrap(),
        fs::read_to_string("ca/ca.crt").unwrap(),
    );
    assert!(output.ends_with(&format!("{proxy},,own\n{bundle}")), "{output}");
}
