//! Ashlar and Terraform share states in moto, Azurite and fake-gcs-server. To include the last two, run
//! `cargo test --workspace --all-features --test cli backends::emulators -- --include-ignored`.

use std::{
    env, fs,
    io::{Read, Write},
    net::{SocketAddr, TcpListener, TcpStream},
    path::Path,
    process::{Child, Command, Stdio},
    time::{Duration, Instant},
};

use ashlar_sources::{
    StateObject,
    WriteOutcome::{Conflict, Written},
};
use ashlar_testkit::{process, testbed::moto::Moto, tools::Group};
use base64::{Engine, engine::general_purpose::STANDARD};
use serde_json::{Value, json};

use super::{
    network::isolated,
    remote::{KEY, Remote, azure_cloud, azurerm, gcs, merged, s3},
};
use crate::{
    fixtures::{run_ok, write_file},
    server::Server,
};

/// A process that is killed when it is dropped.
struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        // It may have exited already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

impl Running {
    async fn until<T>(&mut self, condition: impl AsyncFn() -> Option<T>) -> T {
        let deadline = Instant::now() + Duration::from_secs(120);
        loop {
            if let Some(value) = condition().await {
                return value;
            }
            assert!(self.0.try_wait().unwrap().is_none(), "the process exited");
            assert!(Instant::now() < deadline, "timed out");
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }
}

/// Starts an emulator, replacing `PORT` in its arguments.
async fn start(command: &mut Command, arguments: &str) -> (Running, SocketAddr) {
    let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    command.args(arguments.replace("PORT", &address.port().to_string()).split(' '));
    let mut server = Running(command.stdin(Stdio::null()).spawn().unwrap());
    server.until(async || TcpStream::connect(address).ok()).await;
    (server, address)
}

/// Sends a request that must succeed, and returns the whole response.
fn request(server: SocketAddr, line: &str, headers: &str, body: &str) -> String {
    let (mut stream, mut response) = (TcpStream::connect(server).unwrap(), String::new());
    write!(
        stream,
        "{line} HTTP/1.0\r\n{headers}\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    )
    .unwrap();
    stream.read_to_string(&mut response).unwrap();
    assert!(
        response.split(' ').nth(1).unwrap().starts_with('2'),
        "{line}: {response}"
    );
    response
}

fn tool(variable: &str) -> Command {
    Command::new(env::var(variable).unwrap())
}

#[track_caller]
fn terraform(arguments: &str) -> String {
    process::output(tool("ASHLAR_TERRAFORM").args(arguments.split(' ')))
        .unwrap()
        .trim()
        .to_owned()
}

/// Applies the state's configuration with Ashlar, and returns the new state.
fn apply_with_ashlar(state: &StateObject, value: &str) -> Vec<u8> {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("terraform.tfstate");
    fs::copy("main.tf", dir.path().join("main.tf")).unwrap();
    fs::write(&file, &state.bytes).unwrap();
    run_ok(
        dir.path(),
        &["apply", "-auto-approve", "-var", &format!("value={value}")],
    );
    fs::read(file).unwrap()
}

/// Terraform and Ashlar write one state in turn. It ends with the output `third`.
async fn exchange_states(kind: &str, arguments: &Value) {
    let module = "variable \"value\" {}\nresource \"terraform_data\" \"a\" { input = var.value }\n\
                  output \"value\" { value = terraform_data.a.output }\n";
    fs::write("main.tf", module).unwrap();
    fs::write(
        "backend.tf.json",
        json!({"terraform": {"backend": {kind: arguments}}}).to_string(),
    )
    .unwrap();
    let mut remote = Remote::new(kind, arguments);
    assert_eq!((remote.read().await, remote.lock().await), (Ok(None), Ok(None)));
    terraform("init");
    terraform("apply -auto-approve -var value=first");
    let first = remote.state().await;

    let reader = json!({
        "data": {"terraform_remote_state": {"a": {"backend": kind, "config": arguments}}},
        "output": {"read": {"value": "${data.terraform_remote_state.a.outputs.value}"}},
    });
    write_file(Path::new("reader/main.tf.json"), &reader.to_string());
    assert!(run_ok(Path::new("reader"), &["plan"]).contains("read = \"first\""));

    // A plan changes the ETag on Azure, but not the content.
    terraform("plan -detailed-exitcode -var value=first");
    let bytes = apply_with_ashlar(&first, "second");
    assert_eq!(remote.write(&bytes, None).await, Ok(Conflict));
    assert_eq!(remote.write(&bytes, Some(&first)).await, Ok(Written));
    terraform("plan -detailed-exitcode -var value=second");

    let second = remote.state().await;
    terraform("apply -auto-approve -var value=third");
    assert_eq!(remote.write(&first.bytes, Some(&second)).await, Ok(Conflict));
    assert_eq!(terraform("output -raw value"), "third");

    remote.workspace = "blue";
    assert_eq!(remote.write(&bytes, Some(&first)).await, Ok(Conflict));
    assert_eq!(remote.write(&bytes, None).await, Ok(Written));
    terraform("workspace select blue");
    assert_eq!(terraform("output -raw value"), "second");
    terraform("workspace select default");
}

/// Kills an apply that waits for confirmation, and returns the ID of the lock that remains.
async fn leave_lock(remote: &Remote) -> String {
    let mut command = tool("ASHLAR_TERRAFORM");
    command
        .args(["apply", "-var", "value=never"])
        .stdin(Stdio::piped());
    let mut apply = Running(command.spawn().unwrap());
    let held = async || {
        remote
            .lock()
            .await
            .unwrap()
            .filter(|lock| lock.operation == "OperationTypeApply")
    };
    let lock = apply.until(held).await;
    assert!(lock.who.contains('@') && lock.created.ends_with('Z'), "{lock}");
    lock.id
}

async fn unlock(remote: &Remote, id: &str) {
    terraform(&format!("force-unlock -force {id}"));
    assert_eq!(remote.lock().await, Ok(None));
}

#[test]
fn s3_states_are_shared_with_terraform() {
    isolated(&[Group::Terraform, Group::Moto], async |_| {
        let packages = env::var("ASHLAR_MOTO").unwrap();
        let moto = Moto::start_with(Path::new(&packages), &Default::default()).unwrap();
        let address = moto.address;
        let headers = |service: &str| {
            format!(
                "Host: {address}\r\nAuthorization: AWS4-HMAC-SHA256 \
                 Credential=id/20260101/us-east-1/{service}/aws4_request, SignedHeaders=host, Signature=0"
            )
        };
        let dynamodb = |operation: &str, body: Value| {
            let headers = format!(
                "{}\r\nContent-Type: application/x-amz-json-1.0\r\nX-Amz-Target: DynamoDB_20120810.{operation}",
                headers("dynamodb")
            );
            request(
                address,
                "POST /",
                &headers,
                &merged(body, json!({"TableName": "locks"})).to_string(),
            )
        };
        let with_table = Remote::new("s3", &s3(address, json!({"dynamodb_table": "locks"})));
        with_table.assert_fails("NoSuchBucket").await;
        assert!(
            with_table
                .lock()
                .await
                .unwrap_err()
                .text
                .contains("ResourceNotFoundException")
        );
        request(address, "PUT /states", &headers("s3"), "");
        let table = json!({
            "KeySchema": [{"AttributeName": "LockID", "KeyType": "HASH"}], "BillingMode": "PAY_PER_REQUEST",
            "AttributeDefinitions": [{"AttributeName": "LockID", "AttributeType": "S"}],
        });
        dynamodb("CreateTable", table);
        let arguments = json!({"dynamodb_table": "locks", "use_lockfile": true, "encrypt": true});
        exchange_states("s3", &s3(address, arguments)).await;

        let with_file = Remote::new("s3", &s3(address, json!({"use_lockfile": true})));
        let id = leave_lock(&with_table).await;
        assert_eq!(with_file.lock().await.unwrap().unwrap().id, id);
        unlock(&with_table, &id).await;

        // Repeating a write restores the digest that Terraform computed.
        let key = json!({"LockID": {"S": "states/team a/app-md5"}});
        let digest = || {
            dynamodb("GetItem", json!({"Key": key}))
                .split_once("\"Digest\"")
                .unwrap()
                .1[..40]
                .to_owned()
        };
        let correct = digest();
        dynamodb(
            "PutItem",
            json!({"Item": merged(key.clone(), json!({"Digest": {"S": "0".repeat(32)}}))}),
        );
        assert_eq!(
            with_table.write(&with_table.state().await.bytes, None).await,
            Ok(Written)
        );
        assert_eq!(digest(), correct);
    });
}

#[test]
#[ignore = "needs a build of fake-gcs-server"]
fn gcs_states_are_shared_with_terraform() {
    isolated(&[Group::Terraform, Group::FakeGcs], async |_| {
        let options = "-scheme http -host 127.0.0.1 -port PORT -backend memory -public-host 127.0.0.1:PORT \
                       -external-url http://127.0.0.1:PORT";
        let (_server, address) = start(&mut tool("ASHLAR_FAKE_GCS"), options).await;
        let arguments = gcs(address, json!({"access_token": "CANARY"}));
        let remote = Remote::new("gcs", &arguments);
        remote.assert_fails("Check the bucket").await;
        request(
            address,
            "POST /storage/v1/b",
            &format!("Host: {address}"),
            r#"{"name": "states"}"#,
        );
        exchange_states("gcs", &arguments).await;
        unlock(&remote, &leave_lock(&remote).await).await;
    });
}

/// An account SAS that is signed with [`KEY`].
fn sas_token() -> String {
    fs::write(
        "message",
        "acct\nrwlc\nb\nco\n\n2099-01-01T00:00:00Z\n\n\n2019-12-12\n",
    )
    .unwrap();
    let mut openssl = Command::new("openssl");
    openssl.args(["dgst", "-sha256", "-binary", "-hmac", &"k".repeat(32), "message"]);
    let signature = STANDARD
        .encode(openssl.output().unwrap().stdout)
        .replace('+', "%2B");
    format!("sv=2019-12-12&ss=b&srt=co&sp=rwlc&se=2099-01-01T00:00:00Z&sig={signature}")
}

#[test]
#[ignore = "needs Azurite"]
fn azurerm_states_are_shared_with_terraform() {
    isolated(&[Group::Terraform, Group::Azurite], async |network| {
        let mut node = tool("ASHLAR_NODEJS");
        node.arg(env::var("ASHLAR_AZURITE").unwrap())
            .env("AZURITE_ACCOUNTS", format!("acct:{KEY}"));
        let options = "--blobHost 127.0.0.1 --blobPort PORT --disableTelemetry --inMemoryPersistence";
        let (_azurite, address) = start(&mut node, options).await;
        let cloud = Server::start(|_| azure_cloud()).await;
        network.route("azure", cloud.address);
        network.route("acct.blob", address);
        let sas = sas_token();
        let call = |line: &str| {
            request(
                address,
                &format!("{line}&{sas}"),
                "Host: acct.blob.cloud.test",
                "",
            )
        };
        let remote = Remote::new("azurerm", &azurerm(json!({"snapshot": true})))
            .with("ARM_SAS_TOKEN", format!("?{sas}"));
        remote.assert_fails("ContainerNotFound").await;
        call("PUT /states?restype=container");
        Remote::new("azurerm", &azurerm(json!({"access_key": "CANARY00"})))
            .assert_fails("403")
            .await;
        exchange_states("azurerm", &azurerm(json!({"access_key": KEY, "snapshot": true}))).await;

        let snapshots = || {
            call("GET /states?restype=container&comp=list&include=snapshots")
                .matches("<Snapshot>")
                .count()
        };
        let (state, before) = (remote.state().await, snapshots());
        let bytes = apply_with_ashlar(&state, "fourth");
        let id = leave_lock(&remote).await;
        let error = remote.write(&bytes, Some(&state)).await.unwrap_err();
        assert!(
            error.is_transient() && error.text.contains(&id) && !error.text.contains("sig="),
            "{error}"
        );
        unlock(&remote, &id).await;
        assert_eq!(remote.write(&bytes, Some(&state)).await, Ok(Written));
        assert_eq!(snapshots(), before + 1);
        terraform("plan -detailed-exitcode -var value=fourth");
    });
}
