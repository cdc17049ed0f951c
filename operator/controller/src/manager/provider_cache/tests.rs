//! A server and its clients on loopback.

use std::{convert::Infallible, fs, io::Write as _, os::unix::fs::PermissionsExt, time::Duration};

use ashlar_addr::Provider;
use ashlar_controller_model::run::{job, provider_cache::Claims};
use ashlar_install::{Cache, CacheMiss, Hashes, Installer, Platform};
use ashlar_provider::{SchemaCache, UpstreamSchemas};
use ashlar_runner::AllowedProviders;
use jiff::Timestamp;
use kube::client::Body;
use serde_json::json;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt, duplex},
    net::{TcpListener, TcpStream},
    time::timeout,
};
use zip::{ZipWriter, write::SimpleFileOptions};

use super::{
    channel::{Channel, IDLE_TIMEOUT, MAX_MESSAGE_BYTES, Reply, Request},
    server::{MAX_ACTIVE_PER_NAMESPACE, MAX_HANDSHAKES},
    *,
};

struct Operator {
    root: tempfile::TempDir,
    tickets: TicketIssuer,
    _server: JoinSet<()>,
}

impl Operator {
    /// Every Secret exists, with the UID `current`.
    async fn start() -> Self {
        let root = tempfile::tempdir().unwrap();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let tickets = TicketIssuer {
            host: "127.0.0.1".to_owned(),
            port: listener.local_addr().unwrap().port(),
            key: [7; 32],
        };
        let api = tower::service_fn(|_: ::http::Request<Body>| async {
            let secret = json!({"metadata": {"uid": "current"}}).to_string();
            Ok::<_, Infallible>(::http::Response::new(Body::from(secret.into_bytes())))
        });
        let server = CacheServer {
            tickets: tickets.clone(),
            client: Client::new(api, "default"),
            installer: installer(root.path(), "operator"),
            allowed: AllowedProviders::default(),
            schemas: Arc::new(SchemaCache::with_directory(root.path().join("schemas"))),
            slots: Default::default(),
        };
        Self {
            root,
            tickets,
            _server: JoinSet::from_iter([Arc::new(server).serve(listener)]),
        }
    }

    fn client(&self, claims: Claims) -> CacheClient {
        CacheClient(self.tickets.issue(&claims))
    }
}

fn installer(root: &std::path::Path, cache: &str) -> Installer {
    Installer::from_mirror_dirs(vec![root.join("mirror")], Cache::new(root.join(cache), 1 << 30))
}

fn claims(scope: &str) -> Claims {
    Claims {
        namespace: "team".to_owned(),
        secret_name: "job".to_owned(),
        secret_uid: "current".to_owned(),
        expires_at: Timestamp::MAX,
        schema_scope: scope.to_owned(),
        may_store_schemas: true,
    }
}

#[tokio::test]
async fn a_job_receives_a_copy_of_a_package() {
    let operator = Operator::start().await;
    let (root, provider) = (operator.root.path(), Provider::implied("kiln"));
    let (mirror, platform) = (root.join(format!("mirror/{provider}")), Platform::current());
    let content = Vec::from_iter((0..700_001_u32).map(|index| (index % 251) as u8));
    fs::create_dir_all(&mirror).unwrap();
    let archive = mirror.join(format!("terraform-provider-kiln_1.0.0_{platform}.zip"));
    let mut archive = ZipWriter::new(fs::File::create(archive).unwrap());
    let options = SimpleFileOptions::default().unix_permissions(0o755);
    archive.start_file("docs/empty", options).unwrap();
    archive.start_file("terraform-provider-kiln", options).unwrap();
    archive.write_all(&content).unwrap();
    archive.finish().unwrap();

    let job = installer(root, "job").with_upstream(Arc::new(operator.client(claims("a"))));
    let version = job.versions(&provider).await.unwrap().remove(0);
    let installed = job.install(&provider, &version, &Hashes::new()).await.unwrap();
    assert!(installed.folder.starts_with(root.join("job")));
    assert_eq!(job.upstream_failure(), None);
    assert!(fs::read(installed.binary().unwrap()).unwrap() == content);
    assert!(installed.folder.join("docs/empty").is_file());
}

#[tokio::test]
async fn a_job_with_the_same_mirror_ends_the_transfer_and_frees_its_slot() {
    let operator = Operator::start().await;
    let (root, provider) = (operator.root.path(), Provider::implied("kiln"));
    let package = root.join(format!("mirror/{provider}/1.0.0/{}", Platform::current()));
    fs::create_dir_all(&package).unwrap();
    let binary = fs::File::create(package.join("terraform-provider-kiln")).unwrap();
    // This exceeds the socket's buffers.
    binary.set_len(16 << 20).unwrap();
    binary.set_permissions(fs::Permissions::from_mode(0o755)).unwrap();

    let job = installer(root, "job").with_upstream(Arc::new(operator.client(claims("a"))));
    let (version, locked) = ("1.0.0".parse().unwrap(), Hashes::new());
    for _ in 0..=MAX_ACTIVE_PER_NAMESPACE {
        let installed = timeout(IDLE_TIMEOUT / 2, job.install(&provider, &version, &locked)).await;
        assert_eq!(installed.unwrap().unwrap().folder, package);
    }
    assert_eq!(job.upstream_failure(), None);
}

#[tokio::test]
async fn a_schema_reaches_only_running_jobs_of_its_scope() {
    let (operator, digest) = (Operator::start().await, "1".repeat(64));
    operator.client(claims("a")).put(&digest, b"schema").await;
    let preview = operator.client(Claims {
        may_store_schemas: false,
        ..claims("a")
    });
    preview.put(&digest, b"other").await;
    assert_eq!(preview.get(&digest).await.unwrap(), b"schema");

    let ended = Claims {
        secret_uid: "earlier".to_owned(),
        ..claims("a")
    };
    let expired = Claims {
        expires_at: Timestamp::UNIX_EPOCH,
        ..claims("a")
    };
    let mut altered = operator.client(claims("b"));
    altered.0.claims = job::encode(&claims("a")).0;
    let others = [claims("b"), ended, expired].map(|claims| operator.client(claims));
    for client in others.into_iter().chain([altered]) {
        assert_eq!(client.get(&digest).await, None);
    }
}

#[tokio::test]
async fn idle_connections_give_way_to_a_job() {
    let (operator, digest) = (Operator::start().await, "1".repeat(64));
    let address = ("127.0.0.1", operator.tickets.port);
    let mut idle = Vec::new();
    for _ in 0..MAX_HANDSHAKES {
        idle.push(TcpStream::connect(address).await.unwrap());
    }
    let job = operator.client(claims("a"));
    assert_eq!(job.get(&digest).await, None);
    // This is sooner than the time limit for authentication.
    let read = timeout(Duration::from_secs(2), idle[0].read_u8()).await;
    assert!(read.unwrap().is_err(), "the oldest connection is closed");
    job.put(&digest, b"schema").await;
    assert_eq!(job.get(&digest).await.unwrap(), b"schema");
}

#[tokio::test]
async fn a_reply_is_valid_only_unaltered_and_for_its_request() {
    let tickets = TicketIssuer {
        host: String::new(),
        port: 0,
        key: [7; 32],
    };
    let ticket = tickets.issue(&claims("a"));
    let ask = async |digest: &str| {
        let (near, far) = duplex(4096);
        let mut job = Channel::open(near, &ticket).await.unwrap();
        job.send(&Request::Schema(digest.to_owned())).await.unwrap();
        (job, Channel::accept(far, &tickets).await.unwrap().0)
    };
    let (mut job, mut operator) = ask("first").await;
    operator
        .send(&Reply::<u8>::Done(Err(CacheMiss::NotFound)))
        .await
        .unwrap();
    drop(operator);
    let mut recorded = Vec::new();
    job.stream.read_to_end(&mut recorded).await.unwrap();

    let is_accepted = async |digest: &str, bytes: &[u8]| {
        let (mut job, mut operator) = ask(digest).await;
        operator.stream.write_all(bytes).await.unwrap();
        drop(operator);
        job.receive::<Reply<u8>>(MAX_MESSAGE_BYTES).await.is_ok()
    };
    assert!(is_accepted("first", &recorded).await);
    assert!(!is_accepted("second", &recorded).await);
    for index in 0..recorded.len() {
        let mut altered = recorded.clone();
        altered[index] ^= 1;
        assert!(!is_accepted("first", &altered).await, "byte {index}");
    }
}
