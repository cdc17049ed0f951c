//! Downloads and Kubernetes requests through a real forward proxy, verified from the proxy's log.

mod operator;
mod tinyproxy;

use std::{
    fs,
    io::{Cursor, Write},
    path::Path,
    process::Command,
};

use serde_json::json;
use tinyproxy::Tinyproxy;

use crate::{
    fixtures::{ASHLAR, combined_output},
    git_server,
    server::{Server, answer, with},
    site,
};

fn host(server: &Server) -> String {
    format!("origin.test:{}", server.address.port())
}

#[track_caller]
fn run(command: &mut Command, succeeds: bool) -> String {
    let text = combined_output(command, succeeds);
    assert!(!text.contains("s3cret"), "{text}");
    text
}

/// Serves `/repo` over HTTPS, and returns the server with its certificate.
async fn git_host(root: &Path) -> (Server, Vec<u8>) {
    let repository = git_server::Work::new(root.join("repo"));
    repository.write("main.tf", "output \"o\" { value = \"from-git\" }");
    repository.commit();
    let root = root.to_owned();
    Server::start_tls(move |request| git_server::http_backend(&root, request)).await
}

async fn module_registry() -> (Server, Vec<u8>) {
    let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
    zip.start_file("main.tf", zip::write::SimpleFileOptions::default())
        .unwrap();
    zip.write_all(b"output \"o\" { value = \"from-registry\" }")
        .unwrap();
    let zip = zip.finish().unwrap().into_inner();
    Server::start_tls(move |request| {
        let body = match &*request.path {
            "/.well-known/terraform.json" => json!({"modules.v1": "/m/"}),
            "/m/a/b/c/versions" => json!({"modules": [{"versions": [{"version": "1.0.0"}]}]}),
            "/m/a/b/c/1.0.0/download" => json!({"location": "/module.zip"}),
            _ => return answer(200, zip.clone()),
        };
        with(answer(200, body.to_string()), "content-type", "application/json")
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_registry_module_and_a_git_module_are_fetched_through_the_proxy() {
    let Some(proxy) = Tinyproxy::start() else { return };
    let directory = tempfile::tempdir().unwrap();
    let root = directory.path();
    let ((git, git_ca), (registry, registry_ca)) = (git_host(root).await, module_registry().await);
    let (git, registry) = (host(&git), host(&registry));
    fs::write(root.join("git.pem"), git_ca).unwrap();
    fs::write(root.join("ca.pem"), registry_ca).unwrap();
    let config = json!({
        "module": {
            "git": {"source": format!("git::https://{git}/repo")},
            "registry": {"source": format!("{registry}/a/b/c")},
        },
        "output": {"both": {"value": "${module.git.o} ${module.registry.o}"}},
    });
    fs::write(root.join("main.tf.json"), config.to_string()).unwrap();
    let mut plan = proxy.client(ASHLAR);
    plan.arg("plan").current_dir(root);
    plan.env("SSL_CERT_FILE", root.join("ca.pem"))
        .env("GIT_SSL_CAINFO", root.join("git.pem"));
    let output = run(&mut plan, true);
    assert!(output.contains("from-git from-registry"), "{output}");
    assert!(
        proxy.tunnels_to(&git) > 0 && proxy.tunnels_to(&registry) > 0,
        "{}",
        proxy.log()
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_provider_is_fetched_through_the_proxy_unless_its_host_is_exempt() {
    let Some(proxy) = Tinyproxy::start() else { return };
    let world = site::World::new().await;
    let (root, registry) = (world.root.path(), host(&world.server));
    let source = format!("{registry}/studio/kiln");
    let config = json!({"terraform": {"required_providers": {"kiln": {"source": source}}}});
    fs::write(root.join("main.tf.json"), config.to_string()).unwrap();
    fs::write(root.join("ca.pem"), &world.authority).unwrap();
    let mirror = |name: &str| {
        let mut command = proxy.client(ASHLAR);
        command.args(["providers", "mirror", name]).current_dir(root);
        command
            .env("SSL_CERT_FILE", root.join("ca.pem"))
            .env("HOME", root.join("homes").join(name));
        command
    };

    run(mirror("direct").env("no_proxy", ".test"), true);
    assert_eq!(proxy.tunnels_to(&registry), 0);
    run(&mut mirror("proxied"), true);
    assert!(proxy.tunnels_to(&registry) > 0, "{}", proxy.log());
    assert_eq!(world.times(&site::World::zip("1.1.0")), 2);

    let denied = run(
        mirror("denied").env("HTTPS_PROXY", proxy.url("wrong-s3cret")),
        false,
    );
    assert!(
        denied.contains("proxy.test") && denied.contains("credentials"),
        "{denied}"
    );
    let untrusted = run(mirror("untrusted").env_remove("SSL_CERT_FILE"), false);
    assert!(untrusted.contains("SSL_CERT_FILE"), "{untrusted}");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_kubernetes_client_matches_no_proxy_against_the_api_server() {
    let Some(proxy) = Tinyproxy::start() else { return };
    let directory = tempfile::tempdir().unwrap();
    let root = directory.path();
    let (api, ca) = Server::start_tls(|_| answer(403, "")).await;
    fs::write(root.join("ca.pem"), ca).unwrap();
    let cluster = json!({"server": format!("https://{}", host(&api)), "certificate-authority": "ca.pem"});
    let config = json!({
        "current-context": "c",
        "clusters": [{"name": "c", "cluster": cluster}],
        "contexts": [{"name": "c", "context": {"cluster": "c"}}],
    });
    fs::write(root.join("kubeconfig"), config.to_string()).unwrap();
    for (no_proxy, is_proxied) in [("origin.test", false), ("proxy.test", true)] {
        let before = api.asked().len();
        let mut pull = proxy.client(ASHLAR);
        pull.args(["state", "pull", "--namespace", "n", "--suffix", "w"])
            .current_dir(root);
        let output = run(
            pull.env("KUBECONFIG", root.join("kubeconfig"))
                .env("NO_PROXY", no_proxy),
            false,
        );
        assert!(api.asked().len() > before, "{output}");
        assert_eq!(proxy.tunnels_to(&host(&api)) > 0, is_proxied, "{no_proxy}");
    }
}
