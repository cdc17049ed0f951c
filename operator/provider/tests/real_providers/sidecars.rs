//! Real providers as sidecars, over Unix sockets and TCP.

use std::{collections::BTreeMap, fs, net::TcpListener, path::PathBuf, sync::Arc, time::Duration};

use ashlar_addr::Provider as Address;
use ashlar_port::{Provider, Providers};
use ashlar_provider::{LaunchOptions, Launcher, ListenAddress, Plugins, Sidecar, SidecarLocks, relay};
use ashlar_value::Value;
use tokio::task::JoinHandle;

use crate::{
    KILN, mirror,
    setup::{
        change::{Object, change, configure, validated_config},
        directories::{self, TestDirectories},
        values::{assert_no_diags, config},
    },
};

/// A sidecar and the settings of the runs that use it.
struct Setup {
    directories: TestDirectories,
    source: Address,
    binary: PathBuf,
    listen: ListenAddress,
    locks: Arc<SidecarLocks>,
}

impl Setup {
    fn new(source: &str, listen: Option<ListenAddress>) -> Self {
        let directories = TestDirectories::new();
        let source: Address = source.parse().unwrap();
        let binary = directories.binary(mirror(), &source);
        let listen = listen.unwrap_or_else(|| ListenAddress::Unix(directories.path("socket")));
        Self {
            directories,
            source,
            binary,
            listen,
            locks: Arc::default(),
        }
    }

    fn serve(&self) -> JoinHandle<()> {
        let (listen, binary) = (self.listen.clone(), self.binary.clone());
        tokio::spawn(async move {
            relay(&listen, &binary, &[], std::future::pending())
                .await
                .unwrap();
        })
    }

    fn run(&self, protocol: u8, timeout: Duration) -> Plugins {
        let endpoint = match &self.listen {
            ListenAddress::Unix(path) => format!(r#""network":"unix","address":"{}""#, path.display()),
            ListenAddress::Tcp(address) => format!(r#""network":"tcp","address":"{address}""#),
        };
        let text = format!(
            r#"{{"{}": {{{endpoint},"protocol":{protocol},"version":"1.0.0"}}}}"#,
            self.source
        );
        // These runs launch no process.
        let unused = Launcher {
            program: "/none".into(),
            arguments: Vec::new(),
        };
        let launch = LaunchOptions {
            handshake: timeout,
            ..self.directories.launch(unused, Vec::new())
        };
        directories::plugins(BTreeMap::new(), directories::options(launch), Arc::default())
            .with_sidecars(Sidecar::parse_config(&text).unwrap(), self.locks.clone())
    }
}

const LONG: Duration = Duration::from_secs(30);

async fn configured(setup: &Setup, run: &Plugins) -> Arc<dyn Provider> {
    let provider = run
        .start(&setup.source)
        .await
        .unwrap_or_else(|diags| panic!("{diags}"));
    configure(&*provider).await;
    provider
}

async fn create_random_id(provider: &dyn Provider) -> Value {
    let kind = "random_id";
    let settings = validated_config(provider, kind, &[("byte_length", Value::number(4_u64))]).await;
    let created = change(provider, kind, &Object::absent(&settings), &settings).await;
    created.attr("hex")
}

async fn check_consecutive_runs(listen: Option<ListenAddress>) {
    let setup = Setup::new("hashicorp/random", listen);
    let serving = setup.serve();
    let mut created = Vec::new();
    for _ in 0..2 {
        let run = setup.run(5, LONG);
        let provider = configured(&setup, &run).await;
        created.push(create_random_id(&*provider).await);
        provider.close().await;
        run.close().await;
        assert!(!serving.is_finished(), "the sidecar outlives the run");
    }
    assert!(created[0] != created[1]);
    serving.abort();
}

#[tokio::test(flavor = "multi_thread")]
async fn serves_consecutive_runs_over_a_unix_socket() {
    check_consecutive_runs(None).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn serves_consecutive_runs_over_tcp() {
    let free = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    check_consecutive_runs(Some(ListenAddress::Tcp(free))).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn run_waits_for_a_starting_sidecar() {
    let setup = Setup::new("hashicorp/random", None);
    let run = setup.run(5, Duration::from_secs(1));
    let error = run
        .schema(&setup.source)
        .await
        .map(|_| ())
        .unwrap_err()
        .to_string();
    assert!(error.contains("Failed to connect to the sidecar"), "{error}");
    // The run holds the sidecar's lock until it is dropped.
    drop(run);
    let run = setup.run(5, LONG);
    let mut serving = None;
    let delayed_start = async {
        tokio::time::sleep(Duration::from_millis(500)).await;
        serving = Some(setup.serve());
    };
    let (schema, ()) = tokio::join!(run.schema(&setup.source), delayed_start);
    assert!(schema.is_ok());
    serving.unwrap().abort();
}

#[tokio::test(flavor = "multi_thread")]
async fn protocol_mismatch_is_reported() {
    let setup = Setup::new("hashicorp/random", None);
    let serving = setup.serve();
    let run = setup.run(6, LONG);
    let rejected = run
        .schema(&setup.source)
        .await
        .map(|_| ())
        .unwrap_err()
        .to_string();
    assert!(
        rejected.contains("does not support the configured protocol 6"),
        "{rejected}"
    );
    serving.abort();
}

#[tokio::test(flavor = "multi_thread")]
async fn lost_connection_is_not_reopened() {
    let setup = Setup::new("hashicorp/random", None);
    let serving = setup.serve();
    let run = setup.run(5, LONG);
    let provider = configured(&setup, &run).await;
    serving.abort();
    // The replacement at the same address is not configured.
    let _ = serving.await;
    let next = setup.serve();
    let again = setup.run(5, LONG);
    let schema = again.schema(&setup.source);
    let block = {
        // The second run waits, because the first still holds the lock.
        let waiting = tokio::time::timeout(Duration::from_millis(300), schema).await;
        assert!(waiting.is_err());
        run.schema(&setup.source)
            .await
            .unwrap()
            .resources
            .get("random_id")
            .unwrap()
            .block
            .clone()
    };
    let diags = provider
        .validate_resource("random_id", &config(&block, &[]))
        .await;
    let detail = diags.iter().map(|diag| &*diag.detail).collect::<String>();
    assert!(diags.iter().any(|diag| diag.fault.is_some()), "{diags:?}");
    assert!(detail.contains("the connection to its sidecar"), "{detail}");
    drop((provider, run));
    let provider = configured(&setup, &again).await;
    create_random_id(&*provider).await;
    next.abort();
}

#[tokio::test(flavor = "multi_thread")]
async fn second_configuration_is_rejected() {
    let setup = Setup::new(KILN, None);
    let serving = setup.serve();
    let run = setup.run(6, LONG);
    let schema = run
        .schema(&setup.source)
        .await
        .unwrap_or_else(|diags| panic!("{diags}"));
    let block = &schema.provider.block;
    let (dir, other) = (setup.directories.path("w"), setup.directories.path("v"));
    fs::create_dir_all(&dir).unwrap();
    let config_for = |dir: &std::path::Path| config(block, &[("dir", Value::string(dir.to_str().unwrap()))]);
    let first = run.start(&setup.source).await.unwrap();
    assert_no_diags(first.configure(&config_for(&dir), false).await);
    let second = run.start(&setup.source).await.unwrap();
    assert_no_diags(second.configure(&config_for(&dir), false).await);
    let third = run.start(&setup.source).await.unwrap();
    let diags = third.configure(&config_for(&other), false).await;
    assert_eq!(diags[0].summary, "Conflicting sidecar configurations");
    serving.abort();
}
